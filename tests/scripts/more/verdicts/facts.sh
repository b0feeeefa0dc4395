#!/bin/sh
#
# The facts of a finding are true: its rows, nodes, values, orders, counts and denials, and the faults on its screen
# (tests/tools/gallery/facts.py). This tries the broken nodes of the cases with several seeds, shrunk and not, all stored
# runs, and runs with kills as Maelstrom stores them. The gallery does it for the planted bugs.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='facts: '
has_python 10 || skip_rest "${about}no python3 from 3.10 on"
root=$PWD eddy=$(cd "$build/bin" && pwd)/eddy
export EDDY_SOURCE=off XDG_CACHE_HOME="$scratch/cache"

are_true() { "$root/tests/tools/gallery/facts.py" "$1" <"$said" || { cat "$said" && return 1; }; }

last_run() { ls -d "$scratch/store/disguised" 2>/dev/null || ls -d "$scratch/store/minimised/latest" 2>/dev/null || echo "$scratch/store/latest"; }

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
	check 'and cannot be old in a simulation' lacks '^Hint: '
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

	check 'replies with three unwritten values each' tempted is-filled -w broadcast --node-count 1 --rate 5 --time-limit 2
	check 'count once each' has_line "<<broke-rule node=n0 times=$(grep -c '"type":"send".*read_ok' "$(last_run)/messages.jsonl") times>>"
	check 'the oracle rejects another count' refutes 's/ ([0-9]+) times\./ 1\1 times./' 'is false: n0'
	check 'in real time such a value may be old' says 1 '^Hint: ' "$eddy" test -w broadcast --node-count 1 --rate 0 --time-limit 1 \
		--recovery 0.1 --store "$scratch/real" --bin tests/programs/causes/tempting.py -- is-filled

	refused() { tempted refuses-once -w unique-ids --node-count 2 --rate 50 --time-limit 3 --fail-on refused "$@"; }
	check 'a refusal without a fault' refused
	check 'is called so' has_line '<<request-refused excuse=<<there-was-no-fault>> count=2>>'
	check 'the oracle rejects another total' refutes 's/ 2 of ([0-9]+)/ 2 of 1\1/' 'is false: .* 2 of'
	check 'a refusal during a partition that loses nothing' refused --nemesis partition --nemesis-interval 0.05
	check 'is not' has_line '<<request-refused excuse=<<no-fault-explains>>>>'

	check 'a message that only a failed poll has returned' tempted hands-out-once -w kafka --node-count 1 --rate 100 \
		--time-limit 2 --as-maelstrom
	check 'comes with that poll' has_line '<<kafka-failed-poll node=n0>>'
	check 'the same if no later poll returns anything' tempted goes-blank -w kafka --node-count 1 --rate 100 --time-limit 2 \
		--as-maelstrom --key-count 1 --max-writes-per-key 1000
	check 'which is said only of the successful ones' has_line '<<kafka-nothing-polled>>\. <<kafka-failed-poll node=n0>>'
	check 'the oracle rejects another number of unseen messages' refutes 's/([0-9]+)( messages)/1\1\2/' 'is false: In all'

	check 'malformed replies' tempted misspells -w echo --node-count 1 --rate 10 --time-limit 1 --as-maelstrom
	malformed=$(grep -c malformed-rpc "$(last_run)/history.edn")
	tests/maelstrom/disguise.py "$(last_run)" "$scratch/store/disguised" -w echo --node-count 1 --bin node
	: >"$scratch/store/disguised/net-journal/2.fressian" # has what the node has sent
	check 'also count if a cut journal has them only once' says 0 "<<broke-rule times=at least $malformed times>>" \
		"$eddy" why "$(last_run)"
	check 'as the oracle expects' are_true "$(last_run)"

	check 'JSON on several lines' says 255 . "$eddy" sim -w echo --node-count 1 --store "$scratch/store" \
		--bin tests/programs/causes/tempting.py -- indents
	check 'is in the title' has_line '^<<bad-line-instead cause=<<unfinished-line>>>>'

	unaddressed() { (cd "$scratch" && unwrapped "$eddy" glomers 2 "$root/tests/programs/causes/tempting.py" -- omits-id); }
	check 'replies without in_reply_to, in a run that only the checkers judge' says 1 '<<broke-rule>>' unaddressed
	check 'are no further finding' lacks 'Warning: |fail-on'
fi

check 'a slow network' fails -w kafka --node kafka --node-count 5 --concurrency 2n --rate 30 --time-limit 5 --latency 600 \
	--latency-dist exponential --availability total --seed 2 --minimise=false
check 'makes a node give up, which is a reply' has_line '<<too-few-succeeded>>: <<timed-out>>'
check 'the oracle rejects another number of successes' refutes 's/^([0-9]+) of /1\1 of /' 'is false: 1'
check 'the whole transcript shows that reply, too' says 0 '> [0-9]+ [0-9.]+ s c[0-9]+ -> n. [^>]* error .code: 0' \
	unwrapped "$eddy" why --transcript "$(last_run)"

# ---- stored runs

is_told_truly() { ! "$eddy" why "$1" >"$said" 2>/dev/null || are_true "$1"; }

for run in tests/golden/*/*/ tests/maelstrom/*/ tests/recorded/data/runs/*/*/; do
	check "$run" is_told_truly "$run"
done

# ---- kills and other faults, in eddy's own runs and as Maelstrom stores them

# disguised FLAG...: the same holds for the last run, if Maelstrom had stored it and had needed 0.7 s for each kill.
disguised() {
	KILL_MS=700 tests/maelstrom/disguise.py "$scratch/store/latest" "$scratch/store/disguised" "$@" --bin node &&
		says 0 . "$eddy" why "$scratch/store/disguised" && are_true "$scratch/store/disguised"
}

for test in 'kafka-plain -w kafka --concurrency 2n' 'g-counter-plain -w g-counter' 'broadcast-plain -w broadcast'; do
	flags="${test#* } --node-count 3 --rate 20 --time-limit 12 --nemesis kill,partition,pause --nemesis-interval 1.5"
	for seed in 3 2 1; do
		check "${test%% *} with kills, from seed ${seed}00 on" fails --node "${test%% *}" $flags --minimise=false \
			--seeds "${seed}00..${seed}99" --jobs 1
		check 'and as a run of Maelstrom' disguised $flags
	done
done
kill=$(sed -n '/^>/,$p' "$said" | sed -En 's/^ +([0-9]+) .* killed.*takes effect.*/\1/p' | head -n 1)
check 'the oracle misses a kill between the witnesses' refutes '/ killed /d' 'the kill at .* is left out'
check 'it rejects one that is late' refutes "/^ +$kill /s/[0-9.]+ s(.* by )([0-9.]+)/\\2 s\\1\\2/" 'no such fault begins'
check 'or hits another node' refutes "/^ +$kill /s/n[0-9]/n7/" 'hits other nodes'
check 'and a row that the journal lacks' refutes '/^>/s/-> n[0-9]/-> n7/' 'not the messages of the journal'

# ---- every denial is checked, or is listed with a reason

# Prints the sentences with "no", "never" or "without" that the oracle does not name. Meanings define a checker's terms.
unchecked() {
	tests/tools/sentences/sentences.sh list | awk -F '\t' '$2 !~ /\// && tolower($3) ~ /(^|[^a-z])(no|never|without)([^a-z]|$)/' |
		while IFS='	' read -r _ name text; do
			grep -q -E "<<${name%% *}[ >]" tests/tools/gallery/denials.py || printf '%s\n' "$text"
		done | LC_ALL=C sort -u
}
is_listed() { unchecked >"$scratch/unchecked" && grep '^	' tests/tools/gallery/unchecked | cut -c 2- | LC_ALL=C sort | diff - "$scratch/unchecked"; }
check 'each denial is in denials.py, or in tests/tools/gallery/unchecked' is_listed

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
