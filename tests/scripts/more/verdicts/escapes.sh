#!/bin/sh
#
# Whatever a node prints or sends, eddy prints text. tests/unit/test_safe_output.c has the escapes themselves, and
# tests/scripts/more/verdicts/screen.sh eddy's own colours.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='escapes: '
. tests/programs/vtime/lib.sh
has python3 || { finish; exit; }
needs_tracing
shouter=$PWD/tests/scripts/more/verdicts/shouter.py terminal=$PWD/tests/tools/terminal.py
cd "$scratch" || exit 1

# shows_text COMMAND...: it shows what the node has shouted, in UTF-8 without control characters.
shows_text() {
	"$@" >shown 2>&1
	python3 - <<-'END'
		import re
		text = open("shown", "rb").read().decode()
		assert "SHOUT" in text and not re.search("[\0-\10\13-\37\x7f-\x9f]", text), ascii(text)
	END
}

# echoes COMMAND PLACE [FLAG...]
echoes() {
	command=$1 place=$2
	shift 2
	"$eddy" "$command" -w echo --bin "$shouter" --node-count 1 --time-limit 1 --rate 20 --store store "$@" -- "$place"
}

for place in exit stdout error reply type key; do
	check "$place" shows_text echoes sim $place --minimise-budget 0
	check "$place in a trace" shows_text echoes sim $place --minimise-budget 0 --trace --log-net-send
done
check '--log-stderr' shows_text echoes sim log --log-stderr
check 'a sweep' shows_text echoes sim exit --seeds 1..2 --jobs 2 --minimise-budget 0
check 'eddy test' shows_text echoes test exit --log-stderr --init-timeout 600
check 'eddy glomers' shows_text "$eddy" glomers 1 -v --search 0 --jobs 1 "$shouter" exit
check 'a terminal' shows_text env NO_COLOR=1 python3 "$terminal" 110 "$eddy" sim -w echo --bin "$shouter" \
	--node-count 1 --time-limit 1 --minimise-budget 0 -- reply

echoes sim reply --minimise-budget 0 >/dev/null 2>&1
check 'eddy why' shows_text "$eddy" why store/latest
check 'eddy check' shows_text "$eddy" check -w echo store/latest/history.edn
keeps_the_string() {
	shows_text "$eddy" check --json -w echo store/latest/history.edn && python3 - <<-'END'
		import json
		assert ascii("SHOUT\x1b[31m\x07\x08\r\x7f\x9b1m") in ascii(json.load(open("shown")))
	END
}
check 'JSON means the same' keeps_the_string
finish
