#!/bin/sh
#
# Tests what the README shows. It must have all of echo.c, each `maelstrom test` command must be valid in simulation, also
# with the tuned node, and the failed run must draw docs/failed-run.svg. REWRITE=1 draws that picture anew.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/quotes.sh
about='front page: '
eddy=$build/bin/eddy
picture=docs/failed-run.svg

cut_out c README.md echo_program >"$scratch/echo.c"
check 'it has all of echo.c' cmp "$scratch/echo.c" nodes/echo.c

# A file that includes the header of another folder's algorithm only hands its work over, unless it applies the
# replicated entries itself.
has_its_algorithm() {
	grep -q 'struct replication_program .*\.apply = ' "$1" && return
	for header in nodes/*/*/*.h; do
		[ "${header%/*}" = "${1%/*}" ] || lacks "^#include \"${header##*/}\"" "$1" || return
	done
}

for workload in echo unique-ids broadcast g-counter kafka txn-rw-register; do
	row=$(grep "^| \[$workload\]" README.md)
	flags=$(echo "$row" | sed -n 's,.*.maelstrom test \(.*\) --bin build/bin/[^ ]*\(.*\). |$,\1\2,p')
	nodes=$(echo "$row" | grep -o '[a-z-]*](nodes/' | cut -d ']' -f 1)
	check "the command for $workload tests its plain node" \
		grep -q -F "maelstrom test -w $workload --bin build/bin/$(echo "$nodes" | head -n 1) " README.md
	for file in $(echo "$row" | grep -o '(nodes/[^)]*' | tr -d '('); do
		check "$file has its algorithm" has_its_algorithm "$file"
	done
	for node in $nodes; do
		check "$node is valid" "$eddy" sim --node "$node" $flags
	done
done

figures=$(sed -n 's/^|.*benchmarks\.md.* | //p' README.md | sed 's/Challenge.*//' | grep -o '[0-9][0-9.,]*')
check 'it has figures' test -n "$figures"
for figure in $figures; do
	check "the figure $figure is in the benchmarks" grep -q -w -F "$figure" docs/reference/benchmarks.md
done

take_apart README.md "$scratch/steps"
flags=$(sed 's,^build/bin/eddy sim \(.*\) --store .*,\1,' "$scratch/steps/001.command")
check 'the failed run fails' expect 1 "$eddy" sim $flags --minimise-budget 3600 --store "$scratch/store"
[ -z "${REWRITE:-}" ] || cp "$scratch/store/minimised/latest/messages.svg" $picture
check "it draws $picture (\`make renew\` writes it)" as_renewed cmp $picture "$scratch/store/minimised/latest/messages.svg"
finish
