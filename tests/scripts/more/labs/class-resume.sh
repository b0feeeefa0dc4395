#!/bin/sh
#
# An interrupted grading keeps its marks, and the same command ends with those of a grading in one go.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
about='an interrupted grading: '
. tests/programs/class/lib.sh
class=$scratch/class marks=$scratch/marks

mkdir "$class"
for name in ada bob cy dan; do cp -R "$solved" "$class/$name"; done
printf '%s\n' 'import time' 'time.sleep(100000)' >"$class/dan/node.py"
sed 's/--availability total/& --turn-limit 100000/' "$lab/stages" >"$scratch/stages" && mv "$scratch/stages" "$lab"

# Replaces the shell, so that a signal reaches eddy.
grade() { exec "$eddy" lab grade "$class" --lab "$lab" --confine limits --jobs 1 "$@"; }

# stop SIGNAL: while dan's node hangs.
stop() {
	rm -rf "$marks/students/dan"
	grade --out "$marks" --junit "$scratch/report" &
	until [ -e "$marks/students/dan/report.txt" ]; do kill -0 $! && sleep 0.1 || return; done
	(grade --out "$marks") 2>"$scratch/second"
	kill "-$1" $!
	wait $!
}
check 'says how far it came' says 143 '^Interrupted: 3 of 4 submissions marked' stop TERM
check 'has the finished rows' has_line '^"cy",100,100,' "$marks/marks.csv"
check 'and the others without a mark' has_line '^"dan",,,.*has not finished' "$marks/marks.csv"
check 'which are errors in the report' has_line 'tests="4" failures="0" errors="1"' "$scratch/report"
check 'a second eddy was refused' has_line 'another eddy is grading' "$scratch/second"

echo untouched >>"$marks/students/ada/report.txt"
cp -R "$marks" "$scratch/secret"
check 'it is killed' expect 137 stop KILL
check 'and still has the rows' has_line '^"cy",100,100,' "$marks/marks.csv"

cp "$started/node.py" "$class/bob" && cp "$solved/node.py" "$class/dan" && rm -r "$class/cy"
check 'in one go' expect 0 grade --out "$scratch/whole"
unset EDDY_DATE
check 'it goes on, on another day' says 0 '^3 of 3 submissions graded' grade --out "$marks"
check 'with the same marks, also for changed submissions' diff "$scratch/whole/marks.json" "$marks/marks.json"
check 'without grading the others again' has_line untouched "$marks/students/ada/report.txt"
check 'and without a student who has left' test ! -e "$marks/students/cy"
check 'a finished one stays' says 254 'exists already' grade --out "$marks"
check 'another secret' expect 0 grade --out "$scratch/secret" --secret other
check 'grades all again' lacks untouched "$scratch/secret/students/ada/report.txt"

finish
