#!/bin/sh
#
# `eddy debug` with the real gdb, Delve and pdb: they stop at the row, print what the run had, and leave it unchanged.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='debug: '
. tests/programs/source/lib.sh
unchanged='all messages so far matched the run'

# typing 'COMMAND;...' ARGUMENT...
typing() {
	commands=$1
	shift
	echo "$commands" | tr ';' '\n' | "$eddy" debug "$@"
}

number_of() { line_of "$@" | tr -d '()'; }
# of_row ROW KEY: prints a text of that row in the explanation.
of_row() { jq -r ".rows[] | select(.row == $1) | .$2" store/minimised/latest/explanation.json | cut -d '"' -f 2; }

# raft TYPE FIELD FLAG...: simulates a Raft whose leaders are cut off. The file `wanted` gets the number and the term of
# the last such row that has arrived at one node, which must be after a second election.
raft() {
	kind=$1 field=$2
	shift 2
	rm -rf store
	"$eddy" sim -w lin-kv --node-count 3 --concurrency 2n --rate 2 --time-limit 30 --nemesis partition \
		--partitions majority --nemesis-interval 2 --latency 5 --store store -q "$@"
	"$eddy" why --transcript | "$root/tests/scripts/more/verdicts/rows.py" /dev/stdin | grep -v -e 'lost(' -e underway |
		sed -n -E "s/^([0-9]+) .*->n[0-9,n]+$kind\\{(.*[,{])?$field:([0-9]+).*/\\1 \\3/p" | tail -n 1 >wanted
	read -r row term <wanted && [ "$term" -ge 2 ]
}

about='debug: pdb: '
check 'a failure' echoes 1 --bin ./echo.py -- wrong
cp "$said" screen
check 'its command stops in the handler' says 0 "echo.py\\($(line_of echo.py FIRST)\\)handle_echo" \
	sh -c "$(sed -n 's/^Debug  *//p' screen)"
check 'at the deciding row' says_text 0 "(2, '$(of_row 3 what)')" typing 'p count, request["body"]["echo"]'
check 'or at another' says 0 '^0$' typing 'p count' 1
check 'random numbers and clocks are those of the run' says_text 0 "'$(of_row 3 outcome)'" \
	typing "b $(number_of echo.py WRONG);c;n;p text;c"
check 'which goes on unchanged' has_line "$unchanged"
check 'a changed variable departs from it' says 0 'no longer the stored run: at .* the replay has n0 -> c' typing '!request["body"]["echo"] = 7;c' 1
check 'it works from another folder' says 0 '^2$' sh -c "cd / && echo 'p count' | '$eddy' debug '$PWD/store'"
check 'it has no port' says 254 'pdb has no port' "$eddy" debug --port 2345
check 'a row that is not there' says 254 'only 3 rows' "$eddy" debug 4
check 'or no number' says 254 'a row is a positive number' "$eddy" debug store x
check 'a run that is not there' says 254 'there is no run' "$eddy" debug nowhere
sed -i 's/echo_ok/other_ok/' echo.py
check 'a program that has changed' says 1 'did not repeat the run.* where the run had n0 -> c' "$eddy" debug
rm store/minimised/latest/replay.json
check 'a run of an earlier release' says 254 'Simulate it again' "$eddy" debug

check 'a Raft' raft append_entries term --bin "$root/tests/programs/search/raft.py" --cooperative --turn-limit 600
read -r row term <wanted
check 'has its term' says 0 "^\\($term, 'leader'\\)" typing 'p self.current_term, self.role;c' --sender "$row"
check 'and goes on unchanged' has_line "$unchanged"

thinking() { { echo next && sleep 4 && echo continue; } | "$eddy" debug; }

if has gdb; then
	for flag in --node --bin; do
		about="debug: gdb, $flag: "
		check 'a failure' echoes 1 $flag third.c
		check 'stops in the handler' says 0 'FIRST' typing 'next;print *count;tbreak choose;continue;print count;continue'
		check 'prints' has_line '= 2$'
		check 'and has breakpoints' has_line '= 3$'
		check 'the run stays the same' has_line "$unchanged"

		program=lin-kv
		[ $flag = --node ] || program=${eddy%/*}/lin-kv
		check 'a Raft' raft raft_append term $flag "$program"
		read -r row term <wanted
		check 'has its term' says 0 "= $term\$" typing 'tbreak follower.c:follower_accepts;continue;print m->term;continue' "$row"
		check 'and goes on unchanged' has_line "$unchanged"
	done
	about='debug: gdb: '
	check 'a program with threads' build_threads cc -o in-c
	check 'fails' echoes 1 --turn-limit 2 --bin ./in-c
	check 'no time-out fires while the user thinks' says 0 "$unchanged" thinking
	check 'without gdb' says 255 'install.* gdb' env PATH=/nowhere "$eddy" debug
fi

about='debug: Delve: '
if has dlv; then
	check 'a failure' echoes 1 --bin echo.go -- wrong
	check 'stops in the handler' says 0 '^=>.*FIRST' \
		typing 'print request.Body["echo"];break main.choose;continue;print number;continue'
	check 'prints' has_line "\"$(of_row 3 what)\""
	check 'and has breakpoints' has_line '^3$'
	check 'the run stays the same' has_line "$unchanged"

	export GO111MODULE=off GOPATH=/usr/share/gocode
	mkdir hashicorp && cp "$root"/examples/libraries/*.go "$root"/examples/libraries/hashicorp/*.go hashicorp
	[ -d $GOPATH/src/github.com/hashicorp/raft-boltdb ] || skip_rest "${about}no Raft of HashiCorp"
	check "HashiCorp's Raft builds" env -C hashicorp go build -gcflags='github.com/hashicorp/raft=-N -l' -o node
	check 'and runs' raft append_entries Term --bin hashicorp/node
	read -r row term <wanted
	check 'has its term' says 0 "^$term\$" \
		typing 'break raft.(*Raft).appendEntries;continue;print a.Term;clearall;continue' "$row"
	check 'and goes on unchanged' has_line "$unchanged"
fi
finish
