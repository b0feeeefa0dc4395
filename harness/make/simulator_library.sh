#!/bin/sh
#
# simulator_library.sh FROM TO makes the library with which eddy links a user's node into a simulator
# (harness/cluster/compile/node_source.c), from an archive of the harness. That link is part of every edit-and-test
# loop, so the library has only what the link needs:
#
# - A simulator takes all of the harness, but for two files that it replaces. If PRELINKS is set, these become one
#   object, which lists each name once. Not every linker can do that.
# - It has no debug information and no names of static functions. With PRELINKS it also has no tables for unwinding.
#
# The Makefile sets CC, AR, STRIP and SANITIZERS.
#
# shellcheck disable=SC2086 # commands are words

set -eu
from=$1 to=$2
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
library=$work/libeddy.a

cp "$from" "$library"
$AR d "$library" node_source_none.o version_unknown.o
if [ -n "$PRELINKS" ]; then
	$CC -r -nostdlib -o "$work/eddy.o" -Wl,--whole-archive "$library"
	rm "$library"
	$AR qcs "$library" "$work/eddy.o"
fi
[ -n "$SANITIZERS" ] || ! command -v "${STRIP%% *}" >/dev/null || $STRIP -S -x ${PRELINKS:+-R .eh_frame} "$library"
cp "$library" "$to.new" && mv "$to.new" "$to"
