#!/bin/sh
#
# compile_commands.sh FILE FLAG... writes a compilation database, unless the file is up to date. One entry is enough,
# since clangd gives every other file of the checkout the flags of the nearest entry.

set -eu
file=$1
shift

# strings WORD...: prints JSON strings with commas between them.
strings() { printf '%s\n' "$@" | sed 's/[\\"]/\\&/g; s/.*/"&"/' | paste -s -d , -; }

database=$(printf '[{"directory": %s, "file": "nodes/echo.c", "arguments": [%s]}]' \
	"$(strings "$(pwd)")" "$(strings cc "$@" -c nodes/echo.c)")
grep -qsxF "$database" "$file" || printf '%s\n' "$database" >"$file"
