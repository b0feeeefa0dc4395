#!/bin/sh
#
# `eddy lab grade` on classes as learning platforms export them, and as students make them.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
. tests/programs/class/lib.sh
about='a class: '
archives=$PWD/tests/programs/class/archives.py

# begin NAME: makes a class, and goes there.
begin() {
	mkdir "$scratch/$1" && cd "$scratch/$1" || exit 1
}

# grade STATUS SUMMARY CLASS [FLAG...]: marks it into $marks.
grade() {
	marks=$(mktemp -d "$scratch/marks.XXXXXX")/marks status=$1 summary=$2
	shift 2
	check "${1##*/}: $summary" says "$status" "$summary" \
		"$eddy" lab grade --lab "$lab" --confine limits --jobs 1 --out "$marks" "$@"
}

# row STUDENT POINTS [PATTERN]: the student has these points, and the pattern is in the rest of the row.
row() {
	check "$1: ${2:-no mark}${3:+, $3}" says 0 "^\"$1\",$2,.*${3:-}" grep -a -E "^\"$1\"," "$marks/marks.csv"
}

# pack ARCHIVE [FOLDER]: packs the solution, or another folder beside it.
pack() { bsdtar -a -cf "$1" -C "$scratch" "${2:-solved}"; }

# answers FOLDER: makes a folder with the answer to the break stage.
answers() { mkdir -p "$1" && cp "$solved/break-2.txt" "$1"; }

node=$solved/node.py scenario=$solved/break-2.txt other=$scratch/other.py
{ cat "$node" && echo '# another version'; } >"$other"

# ---- right submissions, in many shapes --------------------------------------

begin shapes
mkdir -p nested/a both/again macos/__MACOSX/solved && cp -R "$solved" nested/a/b
pack zip.zip && pack tarball.tar.gz && pack seven.7z
mkdir zip-in-zip && bsdtar -a -cf zip-in-zip/outer.zip zip.zip
cp -R "$solved/." both && pack both/again/lab.tgz
pack macos/lab.zip && cp "$other" macos/__MACOSX/solved/node.py && cp "$other" macos/._node.py
for litter in .git __pycache__ venv eddy-results/build my-env; do
	mkdir -p "litter/$litter" && cp "$other" "litter/$litter/node.py"
done
cp -R "$solved" litter/lab && touch litter/my-env/pyvenv.cfg
mkdir copies && cp "$node" 'copies/Node (2).py.txt' && cp "$scenario" copies/break-2-1.txt
cp -R "$started" beside-skeleton && cp "$node" beside-skeleton/mine.py && cp "$scenario" beside-skeleton/break2_ada.txt
cp -R "$solved" package && mkdir package/raft && cp "$node" package/raft/node.py && echo 'import raft.node' >package/node.py
mkdir "$scratch/crdt" && cp "$node" "$scratch/crdt/main.py"
answers zipped-package && echo 'import crdt.main' >zipped-package/node.py && pack zipped-package/crdt.zip crdt
answers latin1 && { printf '# Jos\351\n' && cat "$node"; } >latin1/node.py
answers declared && { printf '# coding: latin-1\nassert len("\351") == 1\n' && cat "$node"; } >declared/node.py
mkdir windows && { printf '\357\273\277' && sed 's/$/\r/' "$node"; } >windows/node.py
sed 's/$/\r/' "$scenario" | iconv -t UTF-16 >windows/break-2.txt
cp "$node" loose.py && cp "$node" ada_node.py && cp "$scenario" ada_break-2.txt
answers hinted && cp "$node" hinted && echo '{"hints": [3]}' >hinted/lab-1.json
mkdir old-editor && cp "$node" old-editor && tr '\n' '\r' <"$scenario" >old-editor/break-2.txt
echo '{"hints": [3],}' >old-editor/lab.json
touch .DS_Store ._zip.zip ._loose.py
grade 0 '^19 of 19 submissions' "$PWD"
for student in nested zip tarball seven zip-in-zip both macos litter package zipped-package declared windows ada; do
	row $student 100
done
row copies 100 'took Node \(2\).py.txt for node.py; took break-2-1.txt for break-2.txt'
row beside-skeleton 100 'took mine.py for node.py'
row latin1 100 'read node.py as Latin-1'
row loose 60
row hinted 88
row old-editor 100 'lab.json is not JSON'
check 'what was marked is kept' cmp "$node" "$marks/students/copies/submission/node.py"
check 'a package, without grade' says 0 '^100 of 100' "$eddy" lab --lab "$lab" --in package --out "$scratch/plain"

# ---- what needs a decision ----------------------------------------------------

begin unclear
cp -R "$solved" copy && cp "$other" copy/node-1.py
cp -R "$solved" archive && mkdir "$scratch/newer" && cp "$other" "$scratch/newer/node.py" && pack archive/new.zip newer
cp -R "$solved" inner && cp -R "$solved" inner/final && cp "$other" inner/final/node.py
cp -R "$solved" languages && echo 'int x;' >languages/node.c
cp -R "$solved" scenarios && echo 'op 1 0 read nil' >'scenarios/break-2 copy.txt'
for version in 1 2; do
	mkdir -p modules/$version && echo 'import part' >modules/$version/node.py && echo "# $version" >modules/$version/part.py
done
answers sources && cp "$node" sources/a.py && cp "$other" sources/b.py
answers guess && echo 'print(1)' >guess/plot.py
answers pdf && printf '%%PDF\0' >pdf/report.pdf
answers large && { cat "$node" && yes '#' | head -n 140000; } >large/node.py
cp -R "$started" other-lab && echo '{"lab": "bank"}' >other-lab/lab.json
cp "$node" node.py && echo 'ada,1' >students.csv && ln -s copy link
cp -R "$started" untouched && mkdir nothing
grade 2 '^2 of 16 submissions' "$PWD" --junit "$scratch/class.xml"
row copy '' 'not marked: node-1.py and node.py differ'
row archive '' 'new.zip/newer/node.py and node.py differ'
row inner '' 'final/node.py and node.py differ'
row languages '' 'node.c and node.py differ'
row scenarios '' 'each could be break-2.txt'
row modules '' 'different versions of part.py'
row sources '' 'a.py and b.py differ'
row guess '' 'took plot.py for node.py, and stage 1 fails'
row pdf '' 'no node, but report.pdf'
row large '' 'node.py: longer than'
row other-lab '' 'this is the lab bank'
row node.py '' 'does not say whose'
row students.csv '' 'does not say whose'
row link '' 'links are not followed'
row untouched 0
row nothing 0 'no source'
check 'JUnit has an error for each' test "$(grep -o '<error' "$scratch/class.xml" | wc -l)" -eq 14
check 'so has Gradescope' grep -q 'node.py differ.*is not a grade' "$marks/students/copy/results.json"

# ---- platforms ----------------------------------------------------------------

begin moodle
cp -R "$solved" 'José Müller, Jr._12_assignsubmission_file_' && cp -R "$solved" '=1+1'
mkdir 'José Müller, Jr._12_assignsubmission_onlinetext_' && touch 'José Müller, Jr._12_assignsubmission_onlinetext_/a.html'
cp "$node" 'Bo Lee_13_assignsubmission_file_node.py' && cp "$scenario" 'Bo Lee_13_assignsubmission_file_break-2.txt'
pack "$scratch/moodle.zip" moodle
grade 0 '^3 of 3 submissions' "$scratch/moodle.zip"
row 'José Müller, Jr._12_assignsubmission_file_' 100 '"José Müller, Jr.","12",,'
row 'Bo Lee_13' 100 '"Bo Lee","13",,'
row "'=1\\+1" 100

begin canvas
pack smithanna_11_101_lab-2.zip
echo 'import answer' >leebo_LATE_12_102_node-1.py && cp "$node" leebo_LATE_12_103_answer-3.py
cp "$scenario" leebo_LATE_12_104_break-2-1.txt && cp "$node" leebo_13_105_node.py && touch kimjo_14_text.html
bsdtar -a -cf ../submissions.zip ./*
grade 2 '^3 of 4 submissions' ../submissions.zip
row smithanna_11 100 '"smithanna","11",,'
row leebo_12 100 '"leebo","12",late,.*took answer-3.py for answer.py'
row leebo_13 60
row kimjo_14 '' 'no node, but text.html'
check 'marks.json lists every entry once' python3 -c 'import json, os, sys
assert sorted(sum((student["entries"] for student in json.load(open(sys.argv[1]))), [])) == sorted(os.listdir("."))' \
	"$marks/marks.json"

canvas_marks=$marks
begin canvas-groups
for prefix in anon_Kq7Zw LATE_anon_12345 lab3_team2_101 team_7_102; do
	echo 'import answer' >"${prefix}_9001_node.py" && cp "$node" "${prefix}_9002_answer.py"
done
grade 0 '^4 of 4 submissions' "$PWD"
row anon_Kq7Zw 60
row anon_12345 60 ',late,'
row lab3_team2_101 60 '"lab3_team2","101"'
row team_7_102 60 '"team_7","102"'
marks=$canvas_marks

# again STATUS PATTERN CLASS FLAG...: grades into the same folder.
again() {
	status=$1 pattern=$2
	shift 2
	check "again: $pattern" says "$status" "$pattern" "$eddy" lab grade --lab "$lab" --confine limits --out "$marks" "$@"
}
grep -v '^"kimjo' "$marks/marks.csv" >"$scratch/others" && cp "$marks/marks.csv" "$scratch/before"
begin resubmitted
cp "$node" kimjoanne_14_106_node.py && cp "$other" leebo_13_107_node.py
again 254 'update one row with --student' "$PWD"
again 254 "has no student 'nobody'" "$PWD" --student nobody
again 254 'a lab with other stages' "$PWD" --student 14 --lab echo
again 254 "several students called 'leebo'" ../canvas --student leebo
check 'which leaves the table alone' cmp "$scratch/before" "$marks/marks.csv"
again 0 '^4 of 4 submissions' "$PWD" --student 14
row kimjo_14 60
check 'the other rows stay' test "$(grep -v '^"kimjo' "$marks/marks.csv")" = "$(cat "$scratch/others")"
check 'and so do their folders' cmp "$node" "$marks/students/leebo_13/submission/node.py"

begin blackboard
first=attempt_2030-01-30-10-00-00 second=attempt_2030-01-31-10-00-00
printf 'Name: Ada King (a_king)\r\nAssignment: Lab 1\r\n' >"Lab 1_a_king_$first.txt"
cp "$node" "Lab 1_a_king_${first}_node.py" && cp "$scenario" "Lab 1_a_king_${first}_break-2.txt"
cp "$node" "Lab 1_bo_${first}_node.py" && cp "$scenario" "Lab 1_bo_${first}_break-2.txt"
cp "$other" "Lab 1_bo_${second}_node.py" && cp "$node" "Lab 1_cy_${second}_node.py"
grade 0 '^3 of 3 submissions' "$PWD"
row 'Lab 1_a_king' 100 '"Ada King","a_king",,""'
row 'Lab 1_bo' 60 'took attempt 2 of 2, dated 2030-01-31 10:00:00, the last one"'
check 'the student reads that, too' has_line 'took attempt 2 of 2' "$marks/students/Lab 1_bo/report.txt"
cp "$node" di.py
grade 2 'does not apply to 1 submission' "$PWD" --deadline '2030-01-31 09:59'
row 'Lab 1_bo' 100 'took attempt 1 of 2, dated 2030-01-30 10:00:00, the last one before the deadline'
row 'Lab 1_cy' '' 'no attempt met the deadline.*,late,'
again 2 'deadline of this grading is 2030-01-31 09:59:59' "$PWD" --student cy
check 'a grading without a secret says so' has_line 'used the public seeds'
row 'Lab 1_cy' '' 'no attempt met the deadline.*,late,'
again 254 'graded without a secret' "$PWD" --student cy --secret swordfish
again 0 '^4 of 4 submissions' "$PWD" --student cy --deadline 2030-02-01
again 0 '^4 of 4 submissions' "$PWD" --student bo
row 'Lab 1_bo' 100 'the last one before the deadline'
echo '{' >"$marks/grading.json"
again 254 'grading.json is damaged' "$PWD" --student bo
rm "$marks/grading.json" # as in earlier releases
again 254 'did not store the deadline' "$PWD" --student bo
again 0 'cannot check that the secret is the same' "$PWD" --student a_king
again 0 '^4 of 4 submissions' "$PWD" --student bo --deadline 2030-01-30
grade 0 '^1 of 1 submissions' "$PWD" --deadline 2030-01-31 --student cy
grade 254 'deadline takes' "$PWD" --deadline 2030-02-30

begin downloaded
cp "$node" "Lab 1_bo_${second}_Lab 0_bo_${first}_node.py"
cp "$node" "Lab 1_a_king_${first}_node.py" && cp "$node" "Lab 1_b_king_${first}_node.py"
grade 2 '^2 of 3 submissions' "$PWD" --deadline 2030-01-30 --secret swordfish
check 'a grading with a secret is silent about seeds' lacks 'public seeds'
row 'Lab 1_bo' '' 'no attempt met the deadline'
again 254 'graded with a secret' "$PWD" --student bo
again 254 'graded with another secret' "$PWD" --student bo --secret swordfisk
cp "$marks/marks.csv" "$scratch/before"
again 2 '^2 of 3 submissions' "$PWD" --student 'Lab 1_a_king' --secret swordfish
check 'a username that ends alike keeps its row' cmp "$scratch/before" "$marks/marks.csv"
check 'the secret is not stored' expect 1 grep -r -q swordfish "$marks"
digest=$(sed -n 's/.*"secret_digest": "\(.*\)".*/\1/p' "$marks/grading.json")
check 'its digest is as stored gradings have it' test "$digest" = 4147b02821c0fa99
check 'and is in no folder of a student' expect 1 grep -r -q "$digest" "$marks/students"

begin gradescope
mkdir assignment_7_export && cp -R "$solved" assignment_7_export/submission_21
cat >assignment_7_export/submission_metadata.yml <<'END'
---
submission_21:
  :submitters:
  - :name: Zoë O'Neil
    :sid: '007'
    :email: zoe@example.org
  - :name: 'O''Hara: Al'
    :sid: '8'
  :history:
  - :name: not a submitter
END
grade 0 '^1 of 1 submissions' "$PWD"
row submission_21 100 "\"Zoë O'Neil; O'Hara: Al\",\"007; 8\""

begin github
mkdir -p tiny-submissions/tiny-ada/.git && cp -R "$solved/." tiny-submissions/tiny-ada
cp -R "$started" "tiny-submissions/$(printf 'tiny-jos\351')"
grade 0 '^2 of 2 submissions' "$PWD"
row tiny-ada 100
row 'tiny-jos\\xe9' 0

# ---- archives that are not what they should be ----------------------------------

begin outside
cp "$node" .
begin archives
python3 "$archives" "$node" "$scratch/outside" .
bsdtar -a -cf password.zip --options zip:encryption --passphrase word -C "$scratch" solved
grade 2 '^6 of 22 submissions' "$PWD"
for student in absolute backslash dots; do
	row $student '' 'leads out of its folder'
done
for student in checksum cut text; do
	row $student '' 'is damaged, or not an archive'
done
for student in device hard-link-inside long-name windows; do
	row $student 60
done
row bomb '' 'more than 256 MiB'
row deep '' 'nested more than 16 deep'
row empty '' 'is empty'
row entries '' 'more than 50000 entries'
row files '' 'more than 1000 files'
row hard-link 0 'links are not followed'
row link 0 'links are not followed'
row mtree '' 'is not a zip, tar'
row nested '' 'nested more than 3 deep'
row password '' 'has a password'
row through-link '' 'below a link'
row twice '' 'node.py twice'
check 'nothing has left its folder' test "$(ls "$scratch/outside")" = node.py
check 'nothing unpacked stays' test "$(cd "$marks" && echo *)" = 'grading.json marks.csv marks.json students'

grade 254 'dots.tgz has the path .* which leads out' dots.tgz
check 'no folder is left then' test ! -e "$marks"
grade 254 'is one submission' "$solved"
grade 254 'has no submissions' "$scratch/unclear/nothing"

# ---- a machine that lacks something -----------------------------------------------

# fake PROGRAM LINE [STATUS]: puts a program first in the PATH that prints the line, and fails.
fake() {
	mkdir "$scratch/fake-$1" && printf '#!/bin/sh\necho "%s" >&2\nexit %s\n' "$2" "${3:-1}" >"$scratch/fake-$1/$1"
	chmod +x "$scratch/fake-$1/$1" && PATH=$scratch/fake-$1:$PATH
}

begin machine
mkdir ada && echo 'import signal; signal.pause()' >ada/node.py
grade 2 'not marked: stage 1 had no result after 1 s' "$PWD" --stage-limit 1
cp "$node" ada

# This Node.js accepts the student's file, and then fails on the helper.
"$eddy" lab start "$lab" --lang javascript --out di >/dev/null
mkdir "$scratch/old-node" && cat >"$scratch/old-node/node" <<'END'
#!/bin/sh
case $1 in
--check) ;;
-p) printf '#!/bin/sh\nexec node helper.js\n' ;;
*) printf "helper.js:52\n\nSyntaxError: Unexpected token '?'\n" >&2 && exit 1 ;;
esac
END
chmod +x "$scratch/old-node/node" && PATH=$scratch/old-node:$PATH
grade 2 '^1 of 2 submissions' "$PWD"
row ada 60
row di '' 'not even an empty node.js runs here \(SyntaxError: Unexpected token .*install'
rm -r di && pack bo.zip
"$eddy" lab start "$lab" --lang go --out cy >/dev/null && mv cy/node.go cy/main.go && echo >>cy/main.go
fake go 'go: not found' 127
fake python3 'python3: not found' 127
fake bsdtar '' 127
grade 2 '^0 of 3 submissions' "$PWD"
row ada '' 'not even an empty node.py builds here.*python3: not found'
row cy '' 'not even an empty node.go.*took main.go for node.go"$'
row bo '' 'without bsdtar: install it'
for symptom in 'setting up uid map: Permission denied' 'loopback: Failed RTM_NEWADDR: Operation not permitted'; do
	rm -rf "$scratch/fake-bwrap" && fake bwrap "bwrap: $symptom"
	grade 255 "Ubuntu's AppArmor" "$PWD" --confine sandbox
done
grade 255 'sudo apparmor_parser' "$PWD" --confine sandbox
finish
