#!/bin/sh
#
# A failure names the lines of the program, in each language: who sent a message, what ran, and where threads wait.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='source: '
. tests/programs/source/lib.sh

# names_sender FILE FLAG...
names_sender() {
	file=$1 about="source: $*: "
	shift
	check 'fails' echoes 1 "$@"
	check 'a row names the handler' has_line " ($file)?:$(line_of "$file" SENDS)\$"
	check 'and its file' has_line " $file:[0-9]+\$"
	check 'and so does the listing' points_at "$file" SENDS '.*sends the reply in row 3$'
}

shows_lines() {
	names_sender "$@"
	check 'it has the faulty line, in another function' has_line "^ +$(line_of "$file" WRONG) \\* \\|"
}

# shows_waits FILE WORD PROGRAM
shows_waits() {
	about="source: $3: "
	check 'waits' echoes 1 --concurrency 2 --transcript --bin "$3" -- waits
	check 'at this line' points_at "$1" WAITS 'waits here'
	check 'two of them do' has_line "^At .* s, 2 $2 of n0 wait at $1:$(line_of "$1" WAITS) in handle"
	check 'and nothing else is listed' test "$(grep -c '^At .* of n0 wait' "$said")" -eq 1
}

# shows_end FILE PROGRAM STATUS MISTAKE MARK LABEL [FLAG...]
shows_end() {
	about="source: $2: " file=$1 program=$2 wanted_status=$3 mistake=$4 mark=$5 label=$6
	shift 6
	check "$mistake" echoes "$wanted_status" "$@" --bin "$program" -- "$mistake"
	check "$mistake at this line" points_at "$file" "$mark" "$label"
	check 'and does not wait' lacks 'waits? (here|at)'
}

# refuses REASON FLAG...: the screen says why it has no source lines, and has none.
refuses() {
	reason=$1
	shift
	echoes 1 "$@" && tr '\n' ' ' <"$said" | grep -E "No source lines: .*$reason" && lacks ':[0-9]+$| <- |^Debug'
}

shows_lines echo.py --bin ./echo.py -- wrong
check 'and what changed' under 3 '^> ' '.*count = 3, was 2'
check 'a line that has not run has no mark' lacks '\* \|.*(UNUSED|RETURNS)'
grep -E 'echo\.py:|\|' "$said" >first
check 'eddy why has the same lines' sh -c "'$eddy' why | grep -E 'echo\\.py:|\\|' | diff first -"
check 'and so has its transcript' says 0 " echo.py:$(line_of echo.py SENDS)\$" "$eddy" why --transcript
echo '{"senders": [7, {"message": "x"}], "listing": 3' >store/minimised/latest/source.json
check 'a damaged source.json does no harm' says 0 '^This is the whole run' "$eddy" why --transcript
shows_lines echo.py --races calls --bin ./echo.py -- wrong
printf '#!/bin/sh\nPYTHONPATH=%s exec python3 -m echo wrong\n' "$PWD" >wrapper && chmod +x wrapper
shows_lines echo.py --bin ./wrapper
shows_waits echo.py threads ./echo.py
shows_end echo.py ./echo.py 1 returns RETURNS 'gets as far as here'
shows_end echo.py ./echo.py 2 spins SPINS 'runs again and again' --turn-limit 3
check 'that is right when watched' refuses 'did not repeat the run .*"Please echo' --bin ./echo.py -- shy
check 'that is wrong with another value when watched' echoes 1 --bin ./echo.py -- differs
check 'has lines, and says so' has_line '^These lines are from a replay .* other values'
names_sender tasks.py --bin ./tasks.py -- wrong
check 'a reply that is returned was sent after that line' has_line ' after tasks.py:[0-9]+$'
shows_waits tasks.py tasks ./tasks.py
shows_end tasks.py ./tasks.py 1 returns RETURNS 'gets as far as here'

names_sender pool.py --bin ./pool.py -- wrong
"$eddy" why --code 3 >first
check "a worker's earlier requests have no mark" lacks '\* \|.*UNUSED' first
check 'and a long loop has no values' has_line '# LOOPS$' first
shows_end pool.py ./pool.py 1 returns RETURNS 'gets as far as here'
check 'waits' echoes 1 --bin ./pool.py -- waits
check 'for a lock that init has taken, too' points_at pool.py WAITS 'waits here'

sed "s/# WRONG/# $(printf '\033')[2J/" echo.py >escape.py && chmod +x escape.py
about='source: '
check 'a source with control characters' echoes 1 --bin ./escape.py -- wrong
check 'stays text' has_line '# \?\[2J'

shows_lines third.c --node third.c
shows_lines third.c --bin third.c
sleep 1 && touch third.c # the build gives the same bytes again
shows_lines third.c --bin third.c --cooperative --turn-limit 600
check 'C builds' build_threads cc -o in-c
check 'C++ builds' build_threads c++ -x c++ -o in-c++
for program in ./in-c ./in-c++; do
	shows_lines threads.c --bin $program -- wrong
	shows_waits threads.c threads $program
done
shows_end threads.c ./in-c 1 returns RETURNS 'gets as far as here'
shows_end threads.c ./in-c 255 crashes CRASHES 'crashes here'

strip -o stripped in-c
check 'without symbols' refuses 'no symbols.* -g ' --bin ./stripped
without_libdw() { EDDY_SYMBOLS=/nowhere refuses libdw --bin ./in-c; }
check 'without libdw' without_libdw
turned_off() { EDDY_SOURCE=off echoes 1 --bin ./in-c && lacks 'threads\.c|No source'; }
check 'EDDY_SOURCE=off' turned_off
# No replay of this node ends, so shrinking uses up the time on any machine.
too_late() {
	EDDY_SHOW_WITHIN=1 refuses 'no time' --turn-limit 1000000 --bin "$root/tests/programs/vtime/moody.py" -- once "$PWD/has-run"
}
has python3 && check 'a deadline that has passed' too_late
touch -d tomorrow threads.c
check 'a source that has changed' refuses 'threads.c has changed' --bin ./in-c

if has go; then
	check 'Go builds' go build -o optimised echo.go
	shows_lines echo.go --bin echo.go -- wrong
	names_sender echo.go --races locks --bin ./optimised -- wrong
	shows_waits echo.go goroutines ./optimised
	shows_end echo.go echo.go 1 returns RETURNS 'gets as far as here'
	shows_end echo.go echo.go 2 spins SPINS 'runs again and again' --turn-limit 3
fi
if has rustc; then
	check 'Rust builds' rustc -g -o in-rust echo.rs
	shows_lines echo.rs --bin ./in-rust -- wrong
	shows_waits echo.rs threads ./in-rust
fi
if has node; then
	names_sender echo.js --bin ./echo.js
fi

# A submission may claim that any file is its source.
about='source: a lab: '
printf 'SECRET %s\n' 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 >secret
mkdir class && "$eddy" lab start echo --lang c --out class/ann >/dev/null
{ echo "#line 1 \"$PWD/secret\"" && sed s/third_program/node_program/ third.c; } >class/ann/node.c
check 'a student gets source lines' says 1 'SECRET' sh -c "cd class/ann && '$eddy' lab"
check 'but none of the helper' lacks 'helper\.h'
rm -rf class/ann/eddy-results
"$eddy" lab grade --lab echo --confine limits --out marks class >graded 2>&1
check 'a class gets the rows' grep -r -q 'echo_ok {echo: null}' marks
check 'and no file that a submission names' expect 1 grep -r 'SECRET [0-9]' graded marks
finish
