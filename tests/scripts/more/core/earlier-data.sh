#!/bin/sh
#
# Stored runs, parts of sweeps, links of the playground and code of its editor must still open
# (tests/recorded/data/README.md). The page's own scripts read them here, in Node.js, so this needs neither a browser
# nor emscripten.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='earlier data: '
eddy=$build/bin/eddy stored=tests/recorded/data/playground page=harness/playground/page

merge() { "$eddy" merge --seeds 2 "tests/recorded/data/parts/$1.part"; }

unpack_link() {
	node -e "$(cat $page/link.js)
		unpackScenario(process.argv[1]).then((text) => process.stdout.write(text));" "$(cat $stored/link)" |
		cmp - $stored/played
}

# The first lines stand in for the browser and the rest of the page.
load_draft() {
	node -e "const kept = require('./$stored/storage.json');
		const localStorage = { getItem: (key) => kept[key] ?? null }, window = { addEventListener() {} };
		const CodeMirror = { Doc: (text) => ({ text, on() {} }) };
		const textsMatching = () => [], choiceNamed = () => 'a skeleton', entry = (map, key, value) => value;
		$(cat $page/storage.js $page/drafts.js)
		require('assert').equal(new Drafts().of('echo').text, kept['eddy.code.echo']);
		console.log(kept['eddy.code.echo']);" >"$scratch/echo.js"
}

run_draft() {
	cp workloads/lab-kit/javascript/helper*.js "$scratch" &&
		"$eddy" sim -w echo --cooperative --bin "$(command -v node)" --node-count 1 --time-limit 2 \
			--turn-limit 600 -- "$scratch/echo.js"
}

check 'a valid part' says 0 '^seeds 1\.\.2: 2 runs, 66 messages .*all valid$' merge valid
check 'its version is named' has_line 'results of eddy 0\.2\+20270102'
check 'a part with a failure' says 1 '^Value 1 was acknowledged, but is missing at n1$' merge invalid
cp -R tests/recorded/data/runs "$scratch"
for run in "$scratch"/runs/broadcast/*; do
	check "the run of ${run##*/} is explained" says 0 'was acknowledged, but is missing at' "$eddy" why "$run"
	check 'it has its messages' says 0 'broadcast_ok' "$eddy" why --transcript "$run"
	check 'it is checked again' says 1 ':lost-count [1-9]' "$eddy" check "$run"
done
watched=$scratch/runs/broadcast/87ea02b9
check 'a stored screen keeps every change' says 0 '^ +n1: reads = 1, was 0 ' "$eddy" why "$watched"
check 'and its code' has_line '^ +[0-9]+ \* \| +node_send\('
check 'so do all its rows' says 0 '^ +n0: reads = 1, was 0 ' "$eddy" why --transcript "$watched"
check 'the code of a row' says 0 'in handle_broadcast' "$eddy" why --code "$watched" 4
check 'a played scenario' says 1 '<<missing-value value=1 node=n2>>' "$eddy" sim $stored/played

# moved FLAGS: a scenario of format 2 with these flags must run.
moved() { printf 'format 2\nrun %s --node-count 1 --turn-limit 600\nend 1\n' "$1" >"$scratch/moved" && "$eddy" sim "$scratch/moved"; }
check 'a scenario with the earlier path of a node' says 2 '^Unknown' moved '-w g-set --node nodes/g-set-plain.c'
! has python3 || check 'and of an example' says 0 ^Valid moved '-w docs/queue --bin ./docs/queue/one_owner.py'
node -e DecompressionStream 2>/dev/null || skip_rest "the playground's links and saved code: no Node.js from 18 on"
check 'its link' unpack_link
check 'saved code is found' load_draft
check 'and runs' run_draft
finish
