#!/bin/sh
# Looks at a path without reading its content.
# usage: path.sh PATH [exactly]     with `exactly`, a path that leads through a symbolic link is a link
p=$1
if [ -L "$p" ]; then echo link
elif [ ! -e "$p" ]; then echo absent
elif [ "$2" = exactly ] && [ "$(realpath "$p")" != "$p" ]; then echo link
elif [ -d "$p" ]; then stat -c 'directory %a %U:%G' -- "$p"
elif [ -f "$p" ]; then stat -c 'file %a %U:%G %s' -- "$p" && sha256sum < "$p"
else echo other; fi
