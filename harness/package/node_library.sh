#!/bin/sh
#
# node_library.sh FROM TO makes the library that pkg-config names from the build's libcommon.a. No name in it can clash
# with a name of the user's:
#
# - Its objects call each other by names that C cannot spell: node_new becomes eddy.node_new.
# - A name that a public header declares is also a weak alias. A user who includes buffer.h gets our buffer_free().
#   A user who defines another gets that one, and the library still calls its own.
#
# It takes COMPILE, AR, OBJCOPY and ALGORITHM_HEADERS as install.sh does.
#
# shellcheck disable=SC2086 # commands are words

set -eu
from=$1 to=$2
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT

# Prints each word of the headers that nodes or their checked build may include.
# node_main() is for a program with its own main().
public_names() {
	printf '#include "%s"\n' common/*.h common/json/*.h common/replication/*.h common/toolkit/*.h \
		common/checked/checked.h common/checked/checked_main.h $ALGORITHM_HEADERS |
		grep -v '_internal\.h' | $COMPILE -DNODE_LIBRARY_MAIN -w -E -P -dD -x c - >"$work/headers"
	tr -c -s 'A-Za-z0-9_' '\n' <"$work/headers"
	echo node_main
}

# Puts the members into $work/objects. Several have the same name, so each gets a number.
unpack() {
	mkdir "$work/objects"
	$AR t "$from" | awk '{ print ++seen[$0], $0 }' | while read -r number member; do
		$AR xN --output "$work" "$number" "$from" "$member"
		mv "$work/$member" "$work/objects/$number-$member"
	done
}

# Writes the new names to $work/renamed, and the flags for an object's aliases to OBJECT.aliases.
plan() (
	cd "$work/objects"
	nm -A -g --defined-only -f sysv -- *.o | tr -d ' ' | awk -F '[:|]' '
	FILENAME == ARGV[1] { public[$0]; next }
	NF < 8 || $2 == "main" || $2 ~ /^_|\./ { next } # the compiler has such names
	{ print $2, "eddy." $2 }
	$2 in public {
		print "--add-symbol", $2 "=" $8 ":0x" $3 ",weak," ($5 == "FUNC" ? "function" : "object") >>($1 ".aliases")
		close($1 ".aliases")
	}' ../public - >../renamed
)

# objcopy cannot edit the intermediate code of -flto.
rm -f "$to"
if ! command -v "${OBJCOPY%% *}" >/dev/null || ! $OBJCOPY --redefine-sym a=b "$from" "$work/trial" 2>/dev/null; then
	cp "$from" "$to"
	exit
fi
public_names >"$work/public"
unpack
plan
for object in "$work"/objects/*.o; do
	: >>"$object.aliases"
	$OBJCOPY --redefine-syms "$work/renamed" "@$object.aliases" "$object"
done
$AR qcs "$to" "$work"/objects/*.o
