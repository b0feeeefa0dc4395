#!/bin/sh
#
# Checks on Linux what eddy does for the sake of macOS.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='for macOS: '
eddy=$build/bin/eddy

# Its sed takes the word after -i for a suffix, and its kernel does not reset the handlers of SIGILL and SIGTRAP.
check 'nothing relies on sed -i or SA_RESETHAND' \
	expect 1 grep -r -E 'sed -i |sa_flags.*SA_RESETHAND' README.md run.sh common docs examples harness nodes workloads

# removes_returns FIRST-LINE: the command that eddy proposes must fix a script with the line ends of Windows.
removes_returns() {
	printf '%s\r\nexit 1\r\n' "$1" >"$scratch/node" && chmod +x "$scratch/node"
	"$eddy" test -w echo --bin "$scratch/node" --store "$scratch/store" 2>&1 | sed -n 's/.*; remove them[a-z ]*: //p' |
		head -n 1 | sh && printf '%s\nexit 1\n' "$1" | cmp - "$scratch/node"
}
check 'the advice for a script that does not start' removes_returns '#!/bin/sh'
check 'the advice for a script that fails' removes_returns '#!/usr/bin/env sh'

# This compiler also notes what clang would run for the same command on a Mac.
cat >"$scratch/cc" <<'END'
#!/bin/sh
clang --target=arm64-apple-macos12 '-###' "$@" 2>>"${0%/*}/planned"
exec cc "$@"
END
chmod +x "$scratch/cc"

# saves_debug_information COUNT ARGUMENT...: this command of eddy's must lead to so many runs of dsymutil.
saves_debug_information() {
	count=$1
	shift
	: >"$scratch/planned"
	CC=$scratch/cc "$eddy" "$@" && [ "$(grep -c 'dsymutil"' "$scratch/planned")" -eq "$count" ]
}

if command -v clang >/dev/null; then
	check 'eddy build keeps the debug information' saves_debug_information 1 build -o "$scratch/echo" nodes/echo.c
	export CFLAGS=-g
	export EDDY_CHECKED=off # the checked build keeps its own in the cache
	check 'eddy sim leaves none behind' saves_debug_information 0 sim -q -w echo --node nodes/echo.c --time-limit 1
else
	echo "skipped ${about}debug information: no clang"
fi
finish
