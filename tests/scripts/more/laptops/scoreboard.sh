#!/bin/sh
#
# `eddy glomers FOLDER` finds a repository's programs by asking them, and agrees with the command for each of them.
# shellcheck disable=SC2016 # backticks are Markdown

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='scoreboard: '
eddy=$(cd "$build/bin" && pwd)/eddy
repository="$scratch/my solutions"
needs_confinement

# No name says what its program is for.
mkdir -p "$repository/kafka" "$repository/b|c" "$repository/node_modules/x" "$repository/scripts"
cp nodes/unique-ids.c "$repository/kafka/echo.c"
cp tests/programs/first-hour/first.py "$repository/wrong.py"
sed 's/reply\["echo"\] = body\["type"\]/reply["echo"] = body["echo"]/' "$repository/wrong.py" >"$repository/b|c/ids.py"
cp "$repository/wrong.py" "$repository/node_modules/x"
printf '#!/bin/sh\ntouch "%s/started"\n' "$scratch" >"$repository/scripts/clean" && chmod +x "$repository/scripts/clean"
cd "$repository" || exit 1

is_markdown() { awk -F '[^\\\\][|]' '/^[|]/ { counts[NF] } END { for (n in counts) kinds++; exit kinds != 1 }' "$said"; }

check 'a repository passes' says 0 '^2 of 2 challenges passed' "$eddy" glomers . --jobs 1 --junit report.xml
check 'echo has the program that answers it rightly' has_line '^\| 1 .*\| `b\\\|c/ids.py` +\| passed +\|'
check 'unique ids has its program, whatever its name' has_line '^\| 2 .*\| `kafka` +\| passed'
check 'a challenge without a program says so' has_line '^\| 3a .*\| no program'
check 'each row has the same columns' is_markdown
check 'the other program for echo has its finding' has_line '^    1, wrong.py: .*echo'
command=$(sed -n 's/^ *\(.* glomers 1 .*wrong.py.*\)/\1/p' "$said")
check 'the code of others is left out' lacks node_modules
check 'a shell script is not started' test ! -e "$scratch/started"
check 'the report has each challenge' test "$(grep -c '<testcase' report.xml)" -eq 14
check 'the command of a failure explains it' says 1 '<<echo-changed>>' sh -c "$command"

rm -r 'b|c'
check 'a challenge that no program passes fails the command' says 1 '^\| 1 .*`wrong.py` +\| FAILED' \
	"$eddy" glomers . --jobs 1 --junit report.xml
check 'and its report' has_line '<failure' report.xml
rm wrong.py
echo 'int main(void) { return }' >unfinished.c
check 'so does a program that does not build' says 1 '1 program did not build' "$eddy" glomers . --jobs 1

mkdir "$scratch/star" "$scratch/star/a" && cd "$scratch/star" || exit 1
cp "$project_root/nodes/broadcast-plain.c" a && echo 'print()' >notes.py
check 'the figures of 3d' says 0 '^\| 3d .*topology tree4 .*\| passed +\| +[0-9.]+ \| +[0-9]+ \| +[0-9]+ \|$' \
	"$eddy" glomers 3d . --topology tree4 --jobs 1
messages=$(awk -F '|' '/^\| 3d/ { print $5 + 0 }' "$said")
check 'are those of the single command' says 0 "messages between servers per operation +$messages " \
	"$eddy" glomers 3d a --topology tree4 --search 0 --jobs 1
check 'whose headline names the topology' has_line '^Challenge 3d \(.*topology tree4\): PASSED'
check 'a challenge without neighbours takes none' says 254 'only for the challenges 3b' "$eddy" glomers 1 a --topology line

# variant NAME SCRIPT: enters a new folder with a program that is changed in this way.
variant() {
	mkdir "$scratch/$1" && cd "$scratch/$1" && sed "$2" "$project_root/tests/programs/repository/no_retry.py" >"$1.py"
}
has_run() { test -e "eddy-results/glomers/program-1/$1"; }

variant alone 's/for peer in peers/for peer in []/'
check 'a solution to 3a fails 3b' says 1 '^\| 3b .*\| FAILED' "$eddy" glomers 3 . --jobs 1 --junit report.xml
check 'and does not reach the rest' test "$(grep -c '^| 3[cde] .*`alone.py` *| not reached' "$said")" -eq 3
check 'the total says so' has_line '^1 of 5 challenges passed. 3 were not reached.$'
check 'and so does the report' test "$(grep -c '<skipped.*not reached' report.xml)" -eq 3
check 'each has its command' has_line 'glomers 3d \./alone.py$'
check 'the whole test has not run' expect 1 has_run 3d-test
check 'a challenge that is named does run' says 1 '^\| 3c .*\| FAILED' "$eddy" glomers 3c . --jobs 1

variant large 's/^    if body\["type"\] == "init"/& and len(body["node_ids"]) == 25/'
check 'a program for 25 nodes does not reach 3c' says 1 '^\| 3c .*\| not reached' "$eddy" glomers 3 . --jobs 1
check 'but passes 3e' has_line '^\| 3e .*\| passed'
check 'with the run of 3d' has_run 3d-test
check 'and no run of its own' expect 1 has_run 3e-test

variant floods 's/for peer in peers/for peer in peers * 20/'
check 'a flood does not reach 3d' says 1 '^\| 3d .*\| not reached' "$eddy" glomers 3 . --jobs 1

mkdir "$scratch/slow" && cd "$scratch/slow" && cp "${eddy%/*}/broadcast" . || exit 1
check 'a missed bound skips nothing' says 1 '^\| 3e .*\| passed' "$eddy" glomers 3 . --jobs 1 -- --batch-ms 1100 --collect-ms 500
check 'so one run has two results' has_line '^\| 3d .*\| FAILED'
finish
