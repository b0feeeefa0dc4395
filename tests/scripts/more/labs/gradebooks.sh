#!/bin/sh
#
# `eddy lab gradebook` on the files that Canvas, Moodle and Blackboard export, and as spreadsheets save them again.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
eddy=$(cd "$build/bin" && pwd)/eddy
about='a gradebook: '
cd "$scratch" && mkdir marks || exit 1

# marks 'ENTRY|NAME|ID|POINTS'...: writes the table of a class. Each student is called like the entry.
marks() {
	printf '%s\n' "$@" | awk -F '|' '{
		printf "%s{\"student\": \"%s\", \"entries\": [\"%s\"], \"name\": \"%s\", \"id\": \"%s\", ", NR == 1 ? "[" : ",", $1, $1, $2, $3
		printf "\"points\": %s, \"possible\": 100, \"reason\": \"not marked\"}\n", $4
	} END { print "]" }' >marks/marks.json
}

# fills NAME STATUS SED FLAG...: the result must be book.csv after this script of sed, byte by byte.
fills() {
	name=$1 status=$2
	LC_ALL=C sed "$3" book.csv >expected
	shift 3
	check "$name" says "$status" 'Import marks/gradebook.csv' "$eddy" lab gradebook book.csv "$@"
	check 'changes only the grades' diff expected marks/gradebook.csv
}

# refuses PATTERN FLAG...
refuses() {
	pattern=$1
	shift
	check "refuses: $pattern" says 254 "$pattern" "$eddy" lab gradebook book.csv "$@"
}

# ---- Canvas -------------------------------------------------------------------

marks 'kingada_11_1_node.c|kingada|11|85' 'leebo_12_2_node.c|leebo|12|100' 'leebo_13_3_node.c|leebo|13|0' \
	'kimjo_14_4_node.c|kimjo|14|null' 'oldal_99_5_node.c|oldal|99|50' 'wuli_16_6_node.c|wuli|16|70'
cat >canvas <<'END'
Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 (501),Lab 10 (510),Current Score
,,,,,Manual Posting,,
    Points Possible,,,,,10.00,100.00,(read only)
"King, Ada",11,99,aking,A,,1.00,5
"Lee, Bo",12,s2,blee,A,3.00,,5
"Lee, Bo",13,s3,blee2,"A and
B",,,5
"Kim, Jo",14,s4,jkim,A,,,5
"Roe, Ty",15,s5,troe,A,,,5
"Wu, Li",16,s6,lwu,A,EX,,5
END
cp canvas book.csv
fills 'Canvas' 2 '/aking/s/A,,/A,8.50,/; /blee,/s/3.00/10/; s/^B",,/B",0,/' --column 'lab 1'
check 'lists a submission without a row' has_line "^  oldal_99.*no row has the id '99'"
check 'one without a grade' has_line '^  kimjo_14.*not marked'
check 'a row without a submission' has_line '^  Ty Roe$'
check 'an excused student' has_line '^  Li Wu: EX'
check 'and a grade that is replaced' has_line '^  Bo Lee: 10, was 3.00'
refuses 'exactly one of these'
refuses 'exactly one of these' --column Lab
refuses 'Lab 10 \(510\)' --column 'Current Score'
for other in 'Lab 12' 'Lab 1b' 'Lab 1.2' 'Prelab 1'; do
	sed "s/Lab 1 (/$other (/" canvas >book.csv && refuses 'exactly one of these' --column 'Lab 1'
done
sed 's/Lab 1 (/Lab 1: Echo (/' canvas >book.csv
fills 'by whole words of a title' 2 '/aking/s/A,,/A,8.50,/; /blee,/s/3.00/10/; s/^B",,/B",0,/' --column 'Lab 1'
sed 's/3\.00/incomplete/' canvas >book.csv && refuses 'book.csv:5: .*on a scale' --column 'Lab 1'

# These rows are as an earlier release has stored them, which took the 11 of team_11 for an id.
cp canvas book.csv
marks 'team_11_12_1_node.c|team|11|85' 'roety_15_2_3_node.c|roety|15|50' 'anon_00013_4_node.c|anon|00013|10'
fills 'an id that may be the end of a name needs the name' 2 '/troe/s/A,,/A,5,/' --column 'Lab 1'
check 'says so' has_line "^  team_11.*11 may be a student's id, or the end of a group's name"
check 'and that a submission is anonymous' has_line '^  anon_.*it is anonymous'

marks 'kingada_11_1_node.c|kingada|11|85'
printf '\357\273\277Student;ID;Section;Lab (1)\r\n  Points Possible;;;1.000,00\r\nKing, Ad\341;11\r\n;;;\r\n' >book.csv
fills 'with semicolons, a short row and a mark of its encoding' 0 's/;11/&;;850/'
printf 'Student,ID,Section,Lab (1)\nPoints Possible,,,"2,50"\nA,11,,' >book.csv
fills 'with a decimal comma' 0 's/^A.*/&"2,12"/'
printf 'Student,ID,Section,Lab\302\2401 (1)\nPunkte,,,10.0\nA,11.0,,' >book.csv
fills 'as a script has saved it' 0 's/^A.*/&8.50/' --column 'Lab 1'
{ echo 'Autumn term' && cat canvas; } >book.csv
fills 'below a heading' 0 '1d; /aking/s/1.00/85/' --column 510

sed 's/10\.00/"1,000"/' canvas >book.csv && refuses "how many points '1,000'" --column 501
sed 's/10\.00/NaN/' canvas >book.csv && refuses "how many points 'NaN'" --column 501
sed 's/"King, Ada"/King, Ada/' canvas >book.csv && refuses 'book.csv:4: .*more cells' --column 501
sed 's/Li",/Li,/' canvas >book.csv && refuses 'book.csv:10: a quote is not closed' --column 501
echo 'name,points' >book.csv && refuses 'is not a Canvas, Moodle or Blackboard gradebook'
printf 'PK\3\4\0\0\0' >book.csv && refuses 'not text'
refuses 'has no grades' --in nowhere

# ---- Moodle -------------------------------------------------------------------

marks 'Ada King_11_assignsubmission_file_|Ada King|11|85' 'Bo Lee_12_assignsubmission_file_|Bo Lee|12|100' \
	'José Müller_14_assignsubmission_file_|José Müller|14|40'
cat >book.csv <<'END'
Identifier,"Full name","Email address",Status,Grade,"Maximum Grade","Last modified (grade)","Feedback comments"
"Participant 11","Ada King",a@example.org,Submitted,,100.00,-,
"Participant 12","Bo Lee",b@example.org,Submitted,,100.00,-,"He said ""so"""
"Participant 13","Bo Lee",c@example.org,"No submission",,100.00,-,
"Participant 14","José Müller",d@example.org,Submitted,,100.00,-,
END
fills "Moodle's worksheet" 0 '/a@/s/d,,/d,85,/; /b@/s/d,,/d,100,/; /d@/s/d,,/d,40,/'
cp book.csv worksheet
sed 's/100\.00/20.000/' worksheet >book.csv
fills 'with three decimals' 0 '/a@/s/d,,/d,17,/; /b@/s/d,,/d,20,/; /d@/s/d,,/d,8,/'
sed 's/"Maximum Grade"/Scale/' worksheet >book.csv && refuses 'graded on a scale'
cat >book.csv <<'END'
"First name","Last name","ID number","Email address","Assignment: Lab (Real)","Course total (Real)"
Ada,King,14,a@example.org,-,-
Bo,Lee,12,b@example.org,-,-
Bo,Lee,13,c@example.org,-,-
José,Müller,11,d@example.org,-,-
END
fills "Moodle's gradebook, by names" 2 '/a@/s/,-,/,85,/; /d@/s/,-,/,40,/'
check 'never chooses between namesakes' has_line 'Bo Lee.*several rows fit'
tr , : <book.csv >colons && mv colons book.csv
fills 'with colons' 2 '/a@/s/:-:/:85:/; /d@/s/:-:/:40:/'
for name in 'Jose\0314\0201,Mu\0314\0210ller' 'Jos\0351,M\0374ller'; do
	printf "First name,Surname,Lab (Real)\n%b,-\n" "$name" >book.csv
	fills 'with the accents in another form' 2 's/,-$/,40/'
done
printf '%s\n' 'First name,Surname,Lab (Real)' 'Jose,Muller,-' 'King,Ada,-' >book.csv
fills 'but not without them, or in another order' 2 ''

marks 'Team A_12_assignsubmission_file|Team A|12|85' 'Default group_assignsubmission_file|Default group||10' \
	'Team B-Bo Lee_13_assignsubmission_file_|Team B-Bo Lee|13|20' 'Team C_11_assignsubmission_file|Team C|11|30'
cat >book.csv <<'END'
Identifier,"Full name",Group,Grade
"Participant 11","Ada King",Team_A,
"Participant 12","Al King","Default group",
"Participant 13","Bo Lee","Team B",
"Participant 14","Jo Kim",Team_A,
END
fills "Moodle's groups" 2 '/Team_A/s/$/85/; /Default/s/$/10/; /Team B/s/$/20/'
check 'lists a group without members' has_line "no row has the group 'Team C'"
cp worksheet book.csv
fills "a group's number is no participant's" 2 ''

# ---- Blackboard ---------------------------------------------------------------

marks 'Lab_a_king_attempt_2030-01-01-10-00-00.txt|Ada King|a_king|85'
cat >book.csv <<'END'
"Last Name","First Name","Username","Student ID","Total [Total Pts: up to 50 Score] |7","Lab [Total Pts: 50 Score] |8"
"King","Ada","a_king","1","","Needs Grading"
"King","Al","king","2","",""
"Lee","Bo 𠮷","blee","3","",""
END
fills 'Blackboard' 0 's/Needs Grading/42.50/'
cp book.csv blackboard
sed 's/Pts: 50/Pts: 1,000/' blackboard >book.csv
fills 'with a thousand points' 0 's/Needs Grading/850/'
sed 's/Total \[[^]]*\]/Lab 12 [Total Pts: 9 Score]/; s/"Lab \[[^]]*\]/"Lab 1 [Total Pts: 50 Letter]/' blackboard >book.csv
refuses 'Letter.*takes no points' --column 'Lab 1'
refuses 'exactly one of these'
cp blackboard book.csv
marks 'Lab_a_king_attempt_2030-01-01-10-00-00_node.c||king|85' 'Old_b_king_attempt_2030-01-01-10-00-00_node.c||king|10'
fills "without a receipt, by the column's title" 2 's/Needs Grading/42.50/'
check 'or not at all' has_line '^  Old_b_king.*not clear where its username begins'
marks 'Lab_a_king_attempt_2030-01-01-10-00-00.txt|Ada King|a_king|85'
# utf16 FILE: prints it as Blackboard's other format has it.
utf16() { printf '\377\376' && sed 's/","/"	"/g' "$1" | iconv -f UTF-8 -t UTF-16LE; }
utf16 book.csv >book.xls && utf16 expected >expected.xls
check 'with tabs, in UTF-16' "$eddy" lab gradebook book.xls
check 'stays so' cmp expected.xls marks/gradebook.xls

# ---- submissions from elsewhere -----------------------------------------------

marks 'A_King|||10' 'submission_1|Al King; Nobody Else|2; 77|20'
fills 'by a login, and each member of a group by a number' 2 's/Needs Grading/5/; /"Al"/s/""$/"10"/'
check 'lists the other member' has_line "Nobody Else.*no row has the student number '77'"
marks 'submission_1|Al King|77|20' 'submission_2|Somebody|blee|20' 'ada-king|||10' 'leebo_3_9_node.c|leebo|3|10'
fills 'never by an identifier of another kind, or against one' 2 ''
marks 'Ada King|||10' 'a_king|||20' 'King, Al|||30'
fills 'by a name' 2 '/"Al"/s/""$/"15"/'
check 'but not two submissions into one row' has_line 'Ada King, a_king: all fit the row of Ada King'

# ---- large files ----------------------------------------------------------------

{ cat blackboard && yes '' | head -n 3000000; } >book.csv
fills 'with millions of empty lines' 2 '/"Al"/s/""$/"15"/'
{ cat blackboard && yes x | head -n 100000; } >book.csv && refuses 'more than 100000 rows'
finish
