#!/bin/sh
#
# Each workload that Maelstrom lacks can be deleted, and the rest still builds: no other source file includes a file of
# its folder, and no other object needs a symbol of its objects. The generated registry is left out, since the build
# writes it anew. Reading what the finished build has noted takes a moment, where nine builds would take minutes.

# Lists of files are meant to be split.
# shellcheck disable=SC2046,SC2086
set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='deletable: '

# built SUFFIX: prints the objects (o) or dependency files (d) of all that `make` builds from the tree's sources.
built() {
	find common harness nodes workloads tests/broken tests/programs/labs -name '*.c' | while read -r source; do
		[ ! -e "$build/obj/${source%.c}.$1" ] || echo "$build/obj/${source%.c}.$1"
	done
}

# Lines of the form "OBJECT: SYMBOL TYPE ...", where the type U marks a symbol that the object needs.
nm -A -g -P $(built o) >"$scratch/symbols" || exit 1
dependencies=$(built d)

# includers WORKLOAD: prints the dependency files outside its folder that name a file in it, also by way of "../".
includers() {
	grep -l -E "(workloads|\\.\\.)/$1/" $dependencies | grep -v -F "/obj/workloads/$1/"
}

# users WORKLOAD: prints the objects outside its folder that need one of its symbols.
users() {
	awk -v folder="/obj/workloads/$1/" '
	NR == FNR { if (index($1, folder) && $3 != "U") own[$2]; next }
	!index($1, folder) && $3 == "U" && $2 in own { print $1, $2 }' "$scratch/symbols" "$scratch/symbols"
}

# none COMMAND...: succeeds if the command prints nothing.
none() { ! "$@" | grep .; }
some() { "$@" | grep -q .; }

own=$(grep -l '\.maelstrom_lacks = true' workloads/*/workload.c | cut -d / -f 2)
check 'there are such workloads' test -n "$own"
for workload in $own; do
	check "nothing else includes a file of $workload" none includers "$workload"
	check "nothing else links with $workload" none users "$workload"
done

# g-counter is built on pn-counter, and both are Maelstrom's. So this is what a dependency looks like.
check 'an include would be seen' some includers pn-counter
check 'a symbol would be seen' some users pn-counter
finish
