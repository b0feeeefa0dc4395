#!/bin/sh
#
# Tests what `make` does while somebody writes a node: it prints a line a file, and
# a node that does not build leaves eddy and the other nodes as they were. Works on
# a copy of the tree with its build, so that only a few files are compiled.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='make: '
tree=$(pwd)

cp -a Makefile run.sh common harness nodes workloads "$scratch" &&
	mkdir -p "$scratch/tests" "$scratch/build" && cp -a tests/broken "$scratch/tests" &&
	(cd "$build" && cp -a config.mk obj main gen bin broken ./*.a "$scratch/build") || exit 1
cd "$scratch" || exit 1

# make_it STATUS: the exit status must be this. The file "output" gets what make prints.
make_it() {
	expect "$1" env MAKEFLAGS='' MAKELEVEL=0 BUILD=build make >output 2>&1
	met=$?
	cat output
	return $met
}

# Work for programs that are not named like a workload.
knows() { build/bin/eddy list | grep -q "^  $1 " && [ -x "build/bin/$1" ]; }
knows_nothing_of() { ! build/bin/eddy list | grep -q "^  $1 " && [ ! -e "build/bin/$1" ]; }

does_not_compile() {
	echo 'int unfinished = ;' >nodes/unfinished.c
	echo 'int unfinished = ;' >>nodes/gossip/broadcast-flood.c # was fine before
	make_it 2 && has_line '^nodes/unfinished.c:1:.* error: ' output && has_line '^nodes/gossip/broadcast-flood.c:.* error: ' output &&
		has_line 'not built.*: broadcast-flood unfinished ' output && knows lin-kv-proxy && knows_nothing_of unfinished && knows_nothing_of broadcast-flood
}

still_does_not() { make_it 2 && has_line '^nodes/unfinished.c:1:.* error: ' output && knows lin-kv-proxy; }

# People begin with a copy of another node, and call functions that do not exist yet.
does_not_link() {
	cp nodes/echo.c nodes/unfinished.c
	cp "$tree/nodes/gossip/broadcast-flood.c" nodes/gossip/broadcast-flood.c
	echo 'void not_yet(void); void begun(void); void begun(void) { not_yet(); }' >>nodes/gossip/broadcast-flood.c
	make_it 2 && has_line "nodes/unfinished.c:1: error: it must define 'const struct program unfinished_program'" output &&
		has_line 'undefined reference to .not_yet' output && knows lin-kv-proxy && knows_nothing_of unfinished && knows_nothing_of broadcast-flood
}

is_mended() {
	sed 's/echo_program/unfinished_program/' nodes/echo.c >nodes/unfinished.c
	cp "$tree/nodes/gossip/broadcast-flood.c" nodes/gossip/broadcast-flood.c
	make_it 0 && knows unfinished && knows broadcast-flood && has_line '^CC nodes/unfinished.c$' output && ! grep -q -e '-std=c23' output
}

# Two nodes have functions of the same name that are not static.
same_names() {
	for node in echo unfinished; do
		echo 'int helper(void); int helper(void) { return 1; }' >>nodes/$node.c
	done
	make_it 0 && knows lin-kv-proxy && knows unfinished
}

has_nothing_to_do() { make_it 0 && ! grep -q '^[A-Z][A-Z] ' output; }

# Of several pattern rules that match, make 3.81 (macOS) takes the first, and later versions the closest. They agree if
# no pattern matches one that comes after it.
special_rules_come_first() {
	LC_ALL=C MAKEFLAGS='' BUILD=build make -n -p help | awk '
		/^# Implicit Rules/ { inside = 1 }
		/^# .* implicit rules, / { inside = 0 }
		inside && /^[^#\t ]*%[^ ]*:/ {
			target = substr($1, 1, length($1) - 1)
			for (earlier in patterns) {
				if (target != earlier && target ~ patterns[earlier]) {
					print "the rule for " earlier " hides the one for " target
					hidden++
				}
			}
			pattern = "^" target "$"
			gsub(/\./, "[.]", pattern)
			sub(/%/, ".+", pattern)
			patterns[target] = pattern
			rules++
		}
		END { exit hidden > 0 || rules == 0 }'
}

# make 3.81 ignores a -r that the Makefile sets. Its built-in rules would then link each NAME.d from a NAME.d.o.
needs_no_flag_r() {
	mkdir -p without-r && sed '/^MAKEFLAGS += -r$/d' harness/make/main.mk >without-r/main.mk &&
		sed 's,^-include harness/make/,-include without-r/,' Makefile >without-r/Makefile &&
		MAKEFLAGS='' BUILD=build make -f without-r/Makefile -n -p help >output && has_line '^build/main/%.o:' output &&
		has_line '^test:' output && ! grep '^%: %.o' output
}

help_has_every_target() {
	LC_ALL=C MAKEFLAGS='' BUILD=build make -n -p help | sed -n 's/^\.PHONY: //p' | tr ' ' '\n' | grep -v -x FORCE |
		sort -u >targets && [ -s targets ] &&
		MAKEFLAGS='' MAKELEVEL=0 make help | awk 'NF > 1 { print $1 }' | sort | diff targets -
}

# flags_for FILE [VARIABLE=VALUE]...: prints the flags that optimise this file, and those that help to debug it.
flags_for() {
	file=$1
	shift
	env -u CFLAGS -u DEBUG_INFO -u SAVINGS MAKEFLAGS='' MAKELEVEL=0 BUILD=build \
		make -n -W "$file" "$@" "build/obj/${file%.c}.o" |
		grep -F " $file" | tr ' ' '\n' | grep -e '^-[Og]' | xargs
}

# compiled_for TARGET: prints the programs and the folders that a new build would compile for it.
compiled_for() {
	MAKEFLAGS='' MAKELEVEL=0 make -n BUILD=new "$1" | sed -n "s/^echo 'CC \([^']*\).*/\1/p" |
		sed '/^nodes\/[^/]*$/!s,/[^/]*$,,' | LC_ALL=C sort -u
}

algorithms_for() { compiled_for "new/bin/$1" | grep '^nodes/.*/' | xargs; }

six_are_those_of_readme() {
	printf '%s\n' common/base common/json common/runtime >wanted
	sed -n 's,^| .*maelstrom test .* --bin build/bin/\([^ ]*\) .*,nodes/\1.c,p' "$tree/README.md" | LC_ALL=C sort >>wanted
	compiled_for six | diff wanted -
}

unknown_include_gets_all() {
	echo '#include "mine.h"' >nodes/mine.c
	algorithms_for mine >output
	rm nodes/mine.c && has_line 'nodes/consensus/paxos .*nodes/consensus/raft' output
}

check 'a plain node compiles only the runtime' \
	test "$(compiled_for new/bin/kafka-plain | xargs)" = 'common/base common/json common/runtime nodes/kafka-plain.c'
check 'another one compiles its algorithm, and what that uses' \
	test "$(algorithms_for zookeeper)" = 'nodes/systems/zab nodes/systems/zookeeper'
check 'a node with a header of its own may use any algorithm' unknown_include_gets_all
check 'a planted bug compiles only what its node uses' \
	test "$(compiled_for new/broken/txn-stale | grep '^nodes/' | xargs)" = nodes/consensus/raft
check 'six compiles only the nodes of the README' six_are_those_of_readme
check 'help has a line for each target' help_has_every_target
check 'a node can be debugged' test "$(flags_for nodes/echo.c)" = '-O2 -g -O1'
check 'the runtime is fast, and can be debugged' test "$(flags_for common/runtime/stdio.c)" = '-O2 -g'
check 'CFLAGS apply as they are' test "$(flags_for harness/lab/glomers/glomers.c CFLAGS=-O3)" = -O3
check 'DEBUG_INFO= leaves none' test "$(flags_for harness/value/value.c DEBUG_INFO=)" = -O2
check 'make 3.81 chooses the same rules' special_rules_come_first
check 'make 3.81 has no built-in rules to link with' needs_no_flag_r
check 'a node that does not compile is left out' does_not_compile
check 'its error is shown every time' still_does_not
check 'a node that does not link is left out' does_not_link
check 'once mended, they are in eddy' is_mended
command -v objcopy >/dev/null && check 'two nodes may have functions of one name' same_names
check 'what is built is left alone' has_nothing_to_do

# This comes last, since everything would be compiled again after it.
inner_build_begins_anew() {
	mkdir build/inner && touch build/inner/config.mk build/inner/a.d && touch -t 200001010000 build/config.mk &&
		MAKEFLAGS='' MAKELEVEL=0 BUILD=build make build/config.mk && [ -e build/config.mk ] &&
		[ ! -e build/inner/a.d ] && [ ! -e build/inner/config.mk ]
}
check 'a build that loses its dependencies begins anew' inner_build_begins_anew
finish
