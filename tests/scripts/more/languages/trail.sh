#!/bin/sh
#
# The screen shows the step that went wrong, and not the read that witnesses it. Its commands need no argument.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='trail: '
. tests/programs/source/lib.sh
mkdir bin && ln -s "$eddy" bin/eddy
export NO_COLOR=1 PATH="$PWD/bin:$PATH"

# fails 'FLAGS': n1 gets one element, and a terminal must show the failure.
fails() {
	printf 'format 2\nrun -w g-set --node-count 2 --turn-limit 600 %s\nop 0.5 1 add 7\nconclude\n' "$1" >scenario
	says 1 '^Next: ' python3 "$root/tests/tools/terminal.py" 110x200 eddy sim scenario --store kept
}

tells() { tr -s ' \n' '  ' <"$said" | grep -E "$1"; }
is_unbroken() { awk '!/^ +[0-9]+ [* ] \|/ { last = 0; next } last && $1 != last + 1 { exit 1 } { last = $1 }' "$said"; }
row_of() { jq "[.rows[] | select($1)][0].row" kept/latest/explanation.json; }

# serves COMMAND PATTERN: the command must print this while it serves.
serves() {
	: >served
	timeout 600 eddy "$1" --port 0 >>served 2>&1 &
	while ! grep -E "$2" served && kill -0 $!; do sleep 0.1; done
	kill $!
}

check 'a value that a reply brings in vain' fails '--bin ./spread.py -- drops'
row=$(row_of '.outcome == "pull_ok {values: [7]}"')
check 'is followed there' tells "Row $row brought n0 a message with 7 in .values"
check 'its handler is shown' has_line '\* \|.*# DROPS'
check 'the source is unbroken' is_unbroken
check 'it says the finding once, and again at the end' test "$(grep -c acknowledged "$said")" -eq 2
check 'one row names the file' test "$(grep -c -E '^[> ] .* s .*spread.py' "$said")" -eq 1
check 'and there is no path' lacks /
check 'eddy debug stops in that handler' says 0 'DROPS' eddy debug
check 'so does --reply' says 0 'DROPS' eddy debug --reply "$row"
check 'the row itself is its request' says 0 'OFFERS' eddy debug "$row"
check 'which a timer has sent' says 0 '\)tick' eddy debug --sender "$row"
check '--reply needs a row' says 254 'need a row' eddy debug --reply
check 'eddy why has the paths' says 0 '^Diagram .*/kept/g-set/.*/report.html$' eddy why
check 'and finds a value there' says 0 '^<<subject-found subject=7 place=<<subject-in-value>>>>' eddy why 7
check 'eddy why --code has each function with its rows' says 0 "^on_pull_ok .* ran at rows.* ${row}[,:]" eddy why --code
check 'and marks what ran' has_line '\* \|.*ANSWERS'
check 'and nothing else' has_line '[0-9]   \|.*IDLES'
check 'eddy serve names its page' serves serve '^The last failure: http://.*/latest/report.html'
check 'eddy play opens it' serves play 'http://'
check 'another directory has no last failure' says 254 'eddy why' env -C bin eddy why
eddy sim echo --time-limit 1 --store store >/dev/null
check 'a newer run in the store comes first' says 0 'the run is valid' eddy why
check 'and has no code' says 1 'has no source lines' eddy why --code

check 'a value that is never sent' fails '--bin ./spread.py -- idles'
check 'is called so' tells 'n1 sent no message to a node or a service\.'
check 'the next timer is shown' has_line '\* \|.*# IDLES'
check 'and debugged' says 0 '\)tick' eddy debug --timer 1

check 'an old gossip that a newer one has overtaken' says 1 'went back' \
	env -C "$root" eddy sim harness/playground/tutorial/4-3.scenario --store "$PWD/kept"
check 'has a row of its own' tells " s n. -> n. gossip .counts: .n0: 0, n1: 0.. [^>]*arrives at"
check 'and its change' has_line '^ {10,}[^|]*counts[^ ]* = 0, was '

check 'a stray print without a newline' fails '--bin ./spread.py -- prints'
check 'is marked, and not the message that ends its line' points_at spread.py PRINTS 'writes that to stdout'
check 'and nothing after it is shown' lacks '  read '

for flag in --node --bin; do
	check "a message from the startup queue, $flag" fails "$flag early.c"
	check 'says when it was written' tells 'n1 -> n0 hello .written at 0\.[23][0-9]+ s, waited in the startup queue'
done

check 'without a cache' says 1 '^Diagram ' env XDG_CACHE_HOME=/dev/null python3 "$root/tests/tools/terminal.py" 110 \
	eddy sim -w echo --node broken:echo-wrong
check 'the screen keeps its paths' has_line '^Diagram '

if has tsc; then
	{ echo 'declare const require: any, process: any;' && sed 1,3d echo.js; } >typed.ts
	check 'TypeScript compiles' tsc --sourceMap --removeComments --skipLibCheck typed.ts
	check 'and fails' echoes 1 --transcript --bin node -- "$PWD/typed.js"
	check 'at a line of its source' points_at typed.ts SENDS 'sends the reply'
fi
finish
