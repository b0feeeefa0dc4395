#!/bin/sh
#
# Commands that one might guess without reading a page: each works, or says what to type.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='guesses: '
root=$(pwd)
eddy=$(cd "$build/bin" && pwd)/eddy
wrong='-w echo --node broken:echo-wrong --time-limit 2 --jobs 1 -q'
cd "$scratch" || exit 1

# ---- help -------------------------------------------------------------------

# fits COLUMNS ARGUMENT...: eddy must print a usage that leaves one of 24 lines for the prompt.
fits() {
	columns=$1
	shift
	says 0 '^usage: eddy' "$eddy" "$@" && lacks "^.{$columns}." && [ "$(wc -l <"$said")" -lt 24 ]
}

check 'eddy help' fits 80 help
check 'it begins with what eddy is' test "$(sed -n '1s/ for .*//p' "$said")" = 'eddy is a test harness'
for command in $("$eddy" --help | sed -n 's/.* eddy \([a-z][a-z]*\) .*/\1/p' | uniq); do
	check "eddy help $command" fits 120 help "$command"
	check "eddy $command --help-all" says 0 '^usage: eddy' "$eddy" "$command" --help-all
done
for command in sim test play check; do
	check "eddy $command -h fits a narrow screen" fits 80 $command -h
	check "eddy $command --help-all has a rare flag" says 0 '^ +--search-budget ' "$eddy" $command --help-all
done
check 'eddy lab --help-all has a rare flag' says 0 '^ +--rates ' "$eddy" lab --help-all
check 'an abbreviation of --help' fits 120 why --hel
for flag in --min --minimize-budget; do
	check "eddy lab $flag" says 254 'minimise-budget does not apply to this command' "$eddy" lab list $flag 1
done

# ---- commands ---------------------------------------------------------------

check 'eddy version' test "$("$eddy" version)" = "$("$eddy" --version)"
check 'eddy run' says 254 '^Type: .*eddy sim NODE$' "$eddy" run
check 'eddy replay FILE' says 254 "^Type: .*eddy sim 'a file'\$" "$eddy" replay 'a file'
check 'a node without a command' says 254 '^Type: .*eddy sim kafka --rate 9$' "$eddy" kafka --rate 9
check 'a challenge without a command' says 254 '^Type: .*eddy glomers 3c PROGRAM$' "$eddy" 3c
check 'any other word gets the usage' says 254 '^usage: eddy' "$eddy" bogus
check 'eddy demo tests each workload' says 255 '^kafka +crashed' "$eddy" demo --bin ./none --store demo
check 'eddy analyze without a run' says 254 '^eddy analyze: no run in ./store' "$eddy" analyze
"$eddy" sim $wrong --store store >/dev/null
for words in analyze 'analyse store/latest' 'analyze store/latest/history.edn'; do
	check "eddy $words" says 1 ':valid\? false' "$eddy" $words
done

# ---- a secret ---------------------------------------------------------------

! can_trace || check 'a secret that looks like a range is a secret' says 0 ' --seed 821918 ' \
	"$eddy" glomers 1 "${eddy%/*}/echo" -v --search 0 --secret 1..100
check 'eddy glomers has no --seeds' says 254 '[-]-seeds' "$eddy" glomers 1 "${eddy%/*}/echo" --seeds 1..100

# ---- an edited scenario -----------------------------------------------------

# copies_only_other_text FLAG
copies_only_other_text() {
	rm -f own own.1 && expect 1 "$eddy" sim $wrong "$1" own && cp own wanted && touch own &&
		expect 1 "$eddy" sim $wrong "$1" own && [ ! -e own.1 ] &&
		expect 1 "$eddy" sim $wrong "$1" own --seed 2 && has_line ' --seed 2 ' own && cmp wanted own.1
}

# keeps_edited FLAG COPY
keeps_edited() {
	echo "# before $1" >>edited && cp edited wanted &&
		says 1 "^To replay that: .*eddy sim $2\$" "$eddy" sim $wrong "$1" edited &&
		cmp wanted "$2" && lacks '^# before' edited
}

# The name is as long as a name can be, so there is none for a copy.
stays_without_a_copy() {
	name=$(printf '%0255d' 0)
	echo '# mine' >"$name" && says 254 'name another file' "$eddy" sim $wrong --record "$name" && has_line mine "$name"
}

for flag in --scenario --record; do
	check "$flag keeps another run, but no copy of the same" copies_only_other_text $flag
done
check '--scenario keeps a copy of an edited file' keeps_edited --scenario edited.1
check '--record keeps one, and leaves the first copy alone' keeps_edited --record edited.2
check 'a file that cannot be copied is not overwritten' stays_without_a_copy

# ---- python3 -m -------------------------------------------------------------

has_python 10 || skip_rest 'python3 -m: no python3 from 3.10 on'
mkdir package && cp "$root/workloads/echo/example.py" package/node.py && cp package/node.py single.py
short='-w echo --node-count 1 --time-limit 1 --rate 50 --init-timeout 600 -q'

check 'a module in eddy test' "$eddy" test $short --bin python3 -m single
check 'a command in quotes' says 254 'end the command with: python3 -- -m single$' "$eddy" glomers 1 'python3 -m single'
needs_tracing
check 'a module in eddy sim' "$eddy" sim $short --turn-limit 600 --record module --bin python3 -- -u -m package.node
check 'its scenario works in another folder' env -C package "$eddy" sim --replay ../module
check 'a module in eddy glomers' says 0 PASSED "$eddy" glomers 1 python3 -m package.node --search 0
check 'a module in eddy lab' says 0 PASSED "$eddy" lab --lab glomers --stage 1 --search 0 --bin python3 -- -m single

finish
