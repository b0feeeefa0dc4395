#!/bin/sh
#
# The facts of a finding are true: its rows, nodes, values and orders (tests/tools/gallery/facts.py). This tries the broken
# nodes of the cases with several seeds, shrunk and not, and all stored runs. The gallery does it for the planted bugs.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='facts: '
has_python 10 || skip_rest "${about}no python3 from 3.10 on"
root=$PWD eddy=$(cd "$build/bin" && pwd)/eddy
export EDDY_SOURCE=off XDG_CACHE_HOME="$scratch/cache"

are_true() { "$root/tests/tools/gallery/facts.py" "$1" <"$said" || { cat "$said" && return 1; }; }

last_run() { ls -d "$scratch/store/minimised/latest" 2>/dev/null || echo "$scratch/store/latest"; }

# fails FLAG...: the run is stored, and its facts are true.
fails() {
	rm -rf "$scratch/store"
	says 1 . "$eddy" sim --store "$scratch/store" "$@" || return
	are_true "$(last_run)"
}

# refutes SCRIPT REASON: the last run must no longer pass once sed has changed its screen.
refutes() {
	sed -E "$1" "$said" | expect 1 "$root/tests/tools/gallery/facts.py" "$(last_run)" 2>"$scratch/reason" &&
		has_line "$2" "$scratch/reason"
}

# ---- failures that tempt to a false sentence, and the oracle's answer to that sentence

tempted() {
	mistake=$1
	shift
	fails "$@" --minimise=false --seed 1 --bin tests/programs/causes/tempting.py -- "$mistake"
}

if can_trace; then
	check 'a value that nobody added' tempted invents -w broadcast --node-count 2 --rate 1 --time-limit 1
	check 'is the finding' has_line '^n0 <<unwritten-value value=1000>>' "$said"
	check 'and is not missing' lacks 'is missing at'
	check 'the oracle would reject that' refutes 's/^n0 answered .*/Value 1000 is missing at n1/' 'is false: Value 1000'

	check 'a value that is written later' tempted is-old -w lin-kv --node-count 1 --concurrency 2 --rate 20 --time-limit 3
	check 'had not been written' has_line '^n0 <<unwritten-value-of-key key=0 value=3>>' "$said"
	check 'and may be old' has_line '^Hint: .*' "$said"
	check 'the oracle rejects "never"' refutes 's/^(n0 answered .*, but 3) .*/\1 was never written/' \
		'is false: .* never written'

	check 'a commit without time in transit' tempted forgets -w kafka --node-count 1 --rate 20 --time-limit 1 --transit 0
	check 'is marked' has_line '^> .* commit_offsets ' "$said"
	poll=$(sed -En 's/^ +([0-9]+) .* n0 +poll .*/\1/p' "$said" | head -n 1)
	check 'the oracle rejects the row of a poll' refutes "s/(acknowledged at n0 \\(row )[0-9]+/\\1$poll/" 'is a poll'
	check 'another node' refutes 's/acknowledged at n0/acknowledged at n1/' 'is at n0'
	check 'and a restart' refutes 's/^( +[0-9]+ +[0-9.]+ s  )c[0-9]+ -> n0 +send .*/\1n0 restarts/' 'nothing has ended n0'

	check 'a node that answers nothing' tempted is-mute -w lin-kv --node-count 1 --concurrency 2 --time-limit 5 --as-maelstrom
	check 'is called so' has_line '<<none-answered>>' "$said"
	check 'the oracle rejects the result for another kind' refutes \
		's/^(n0 never replied to a read)$/\1 (row 1)./; s/^In this run, .*/As a result, no cas ever succeeded./' 'is false: never'
fi

# ---- stored runs

is_told_truly() { ! "$eddy" why "$1" >"$said" 2>/dev/null || ! grep -q -E '^(This is|These are) .*:$' "$said" || are_true "$1"; }

for run in tests/golden/*/*/ tests/maelstrom/*/ tests/recorded/data/runs/*/*/; do
	check "$run" is_told_truly "$run"
done

# ---- broken nodes

"$eddy" cases --list | awk '$2 ~ /^broken:/ && $3 == "invalid" && !seen[$2]++ {
	printf "%s %s", $1, $2
	for (i = 4; $i ~ /^--./; i++) {
		printf " %s%s", $i, $i ~ /^--strict/ ? "" : " " $(i + 1)
		i += $i !~ /^--strict/
	}
	print ""
}' >"$scratch/broken"
while read -r workload node flags; do
	first=1
	for shrinking in '--minimise-work 1' '--minimise-budget 0' '--minimise-budget 0'; do
		check "$node from seed $first on, with $shrinking" fails -w "$workload" --node "$node" $flags $shrinking \
			--seeds "$first..$((first + 999))" --jobs 1
		first=$((first + 1000))
	done
done <"$scratch/broken"
finish
