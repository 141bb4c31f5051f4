"""Fast replacements for Python's modules. Importing the originals takes longer than the rest of a command,
and a run calls hundreds of commands.
"""
import _json, _socket


class Late:
    """A module that is imported once something uses it."""

    def __init__(self, name):
        self.name = name

    def __getattr__(self, what):
        return getattr(__import__(self.name), what)


class Connection(_socket.socket):
    """A TCP connection."""

    def __init__(self, host, port, timeout):
        super().__init__()
        self.settimeout(timeout)
        try:
            self.connect((host, int(port)))
        except OSError:
            self.close()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


class json:
    strict, object_hook, object_pairs_hook = True, None, None
    parse_float, parse_int, parse_constant = float, int, float

    def loads(text):
        text = (text if isinstance(text, str) else text.decode()).strip()
        try:
            value, end = _json.make_scanner(json)(text, 0)
        except StopIteration:
            end = -1
        if end != len(text):
            raise ValueError("this is not JSON")
        return value

    def load(file):
        return json.loads(file.read())

    def dumps(value, indent=None, sort_keys=False, margin="\n"):
        if isinstance(value, str):
            return _json.encode_basestring_ascii(value)
        if value is None or isinstance(value, bool):
            return {None: "null", True: "true", False: "false"}[value]
        if isinstance(value, (int, float)):
            return repr(value)
        inner, outer, comma = ("", "", ", ") if indent is None else (margin + " " * indent, margin, ",")
        if isinstance(value, dict):
            pairs = sorted(value.items()) if sort_keys else value.items()
            parts = [f"{json.dumps(str(key))}: {json.dumps(item, indent, sort_keys, inner)}" for key, item in pairs]
        else:
            parts = [json.dumps(item, indent, sort_keys, inner) for item in value]
        text = comma.join(inner + part for part in parts) + (outer if parts else "")
        return f"{{{text}}}" if isinstance(value, dict) else f"[{text}]"

    def dump(value, file):
        file.write(json.dumps(value))
