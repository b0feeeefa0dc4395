#!/bin/sh
#
# Prints "GROUP SUITE PART" for each part that .ci/run has, and fails if a test belongs to no group.
# A script in tests/scripts/more/GROUP/ belongs to that group. Any other part belongs to the first row below that
# matches it.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/parts.sh

# A group, a suite of .ci/run, and patterns as for ONLY.
table() {
	cat <<'END'
core		tidy		*
core		run.sh		*
core		test		*
core		sanitize	echo unique-ids broadcast g-counter kafka txn-rw-register real test_plain
core		sanitize	test_buffer test_canonical test_core test_decode test_durable test_envelope test_framing
core		sanitize	test_init test_json test_message test_node test_out_of_memory test_record_file
core		sanitize	test_request test_rpc test_startup_queue test_stdio test_storage test_timer test_wire*
core		sanitize	fuzz_decode fuzz_node fuzz_wire
fuzz		test-more	fuzz
fuzz		sanitize	corpus
labs		test-more	lab
languages	test-more	languages python-example
search		test-more	planted more_explore more_planted
nodes		test-more	cases swarm unit
pages		test-more	pages
ports		portable	*
sanitizers	sanitize	unit quick determinism
sanitized-nodes	sanitize	cases swarm
END
}

rows_of_folders() { printf '%s\n' tests/scripts/more/*/*.sh | sed 's,^tests/scripts/more/\(.*\)/\(.*\)\.sh$,\1 test-more more/\2,'; }

parts_of() {
	case $1 in
	tidy) tests/tools/lint/tidy.sh --list ;;
	run.sh) echo run.sh ;;
	test-more) tests/scripts/run.sh more --list ;;
	*) tests/scripts/run.sh --list ;;
	esac
}

# assign SUITE: each row takes its parts from those that are left. Errors go to descriptor 3.
assign() {
	parts_of "$1" >"$scratch/left" || echo "The suite $1 cannot list its parts." >&3
	{ rows_of_folders && table; } | while read -r group suite patterns; do
		[ "$suite" = "$1" ] || continue
		matching "$patterns" <"$scratch/left" >"$scratch/taken"
		[ -s "$scratch/taken" ] || echo "No part is left for '$patterns' in $group. Is a name used twice?" >&3
		sed "s/^/$group $1 /" "$scratch/taken"
		grep -v -x -F -f "$scratch/taken" "$scratch/left" >"$scratch/rest"
		mv "$scratch/rest" "$scratch/left"
	done
	sed "s,.*,The part & of $1 is in no group. Give it a row in tests/scripts/groups.sh.," "$scratch/left" >&3
}

find tests/scripts/more -type f -name '*.sh' | grep -v -x 'tests/scripts/more/[^/]*/[^/]*' |
	sed 's,$, is in no group. Move it to tests/scripts/more/GROUP/.,' >"$scratch/errors"
for each in tidy run.sh test test-more sanitize portable; do
	assign $each 3>>"$scratch/errors"
done
! grep . "$scratch/errors" >&2
