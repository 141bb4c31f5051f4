"""Simulates distant nodes without root or a kernel module: each relay delays every byte by half a round trip."""

import asyncio
import threading


class Relays:
    """Local ports that forward to addresses. A context manager: the relays stop on exit. Connecting costs one round trip too."""

    def __init__(self, addresses, port, round_trip):
        self.targets, self.port, self.delay = addresses, int(port), round_trip / 2
        self.ports = {}
        self.loop = asyncio.new_event_loop()
        self.thread = threading.Thread(target=self.loop.run_forever, daemon=True)

    def __enter__(self):
        self.thread.start()
        for address in self.targets:
            server = asyncio.run_coroutine_threadsafe(self.listen(address), self.loop).result(timeout=10)
            self.ports[address] = server.sockets[0].getsockname()[1]
        return self

    def __exit__(self, *_):
        asyncio.run_coroutine_threadsafe(self.end(), self.loop).result(timeout=10)
        self.loop.call_soon_threadsafe(self.loop.stop)
        self.thread.join()
        self.loop.close()

    @staticmethod
    async def end():
        """Connections that a program has left open end here."""
        left = asyncio.all_tasks() - {asyncio.current_task()}
        for task in left:
            task.cancel()
        await asyncio.gather(*left, return_exceptions=True)

    def listen(self, address):
        async def connected(reader, writer):
            await asyncio.sleep(self.delay * 2)
            there = await asyncio.open_connection(address, self.port)
            try:
                await asyncio.gather(
                    self.carry(reader, there[1]), self.carry(there[0], writer), return_exceptions=True)
            except asyncio.CancelledError:
                pass
            for end in (writer, there[1]):
                end.close()

        return asyncio.start_server(connected, "127.0.0.1", 0)

    async def carry(self, reader, writer):
        """Delays each chunk independently of the others in flight."""
        pieces = asyncio.Queue()

        async def deliver():
            while True:
                due, piece = await pieces.get()
                await asyncio.sleep(max(0, due - self.loop.time()))
                if not piece:
                    return writer.write_eof()
                writer.write(piece)
                await writer.drain()

        delivery = asyncio.ensure_future(deliver())
        piece = b"?"
        while piece:
            try:
                piece = await reader.read(1 << 16)
            except OSError:
                piece = b""
            pieces.put_nowait((self.loop.time() + self.delay, piece))
        await delivery
