#!/bin/sh
#
# A course from an installation: a built-in lab and a teacher's own are handed out, solved elsewhere and graded, and a
# student repeats a failure from the results. Then the files of an earlier release.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
about='a course: '
tree=$PWD teacher=$scratch/teacher homes=$scratch/homes secret=late-autumn

# Other tests use the build meanwhile, so it is taken as it is.
check 'make install' "${MAKE:-make}" -s -o all BUILD="$build" PREFIX="$teacher/prefix" install
PATH=$teacher/prefix/bin:/usr/local/bin:/usr/bin:$PATH
confine=limits
! bwrap --unshare-all --ro-bind / / --proc /proc env PATH=/usr/local/bin:/usr/bin:/bin cc -v >/dev/null 2>&1 ||
	confine=sandbox
chmod 755 "$scratch" && mkdir "$homes" && cd "$teacher" || exit 1

# grade LAB STUDENT...: collects their folders, and grades them into marks.
grade() {
	rm -rf class marks && mkdir class
	lab=$1
	shift
	for student; do cp -R "$homes/$student" class; done
	check "grades $lab" says 0 "^$# of $# submissions" \
		env EDDY_SECRET=$secret eddy lab grade class --lab "$lab" --confine $confine
}

# row STUDENT REST: the student's row begins so.
row() { check "$1 has $2" has_line "^\"$1\",$2" marks/marks.csv; }

# replay FOLDER RESULTS: runs the command of a report in a folder.
replay() (cd "$1" && sed -n 's/^Replay  *//p' "$2/report.txt" | sh)

# simulate FOLDER SCENARIO
simulate() (cd "$1" && eddy sim "$2")

# sent STUDENT OTHER: moves the student's results home, where they must stand alone.
sent() {
	results=$homes/results-of-$1
	mv "marks/students/$1" "$results"
	check "$1 learns nothing of the grader, or of $2" expect 1 grep -r -l -F -e "$teacher" -e $secret -e "$2" "$results"
	check 'the page has the command' has_line 'eddy lab --stage [0-9] --run 1 --with-seed' "$results/eddy-results/failure.html"
	check 'and needs no other file' lacks 'href="(history|results|messages)' "$results/eddy-results/failure.html"
}

# repeats STUDENT PATTERN: in the student's own folder the command finds the same shrunk run, which can be replayed.
repeats() {
	check "$1 repeats the failure at home" says 1 "$2" replay "$homes/$1" "$results"
	cp "$said" "$scratch/repeated"
	check 'it is the same shrunk run' test "$(grep -v '^run' "$results/eddy-results/failure.scenario")" = \
		"$(grep -v '^run' "$homes/$1"/eddy-results/runs/scenario-*)"
	check 'which has one operation' test "$(grep -c '^op ' "$results/eddy-results/failure.scenario")" -eq 1
	check 'and is a scenario for that folder' says 1 "$2" simulate "$homes/$1" "$results/eddy-results/failure.scenario"
}

# ---- a built-in lab ---------------------------------------------------------

check 'students hear of forbidden libraries' says 0 'may not use .*raft\.h' eddy lab start echo --lang c --out start
for student in adelaide barnaby cornelia; do cp -R start "$homes/$student"; done
(cd "$tree" && solve echo c "$homes/adelaide" && solve echo c "$homes/barnaby")
# This node answers at once. That fails only the second stage, which locks the third.
sed 's/if (!bug(n, BUG_AT_ONCE))/if (false)/' "$homes/adelaide/node.c" >"$homes/barnaby/node.c"
cat >>"$homes/cornelia/node.c" <<'END'
void raft_free(void *);
void (*const by_hand)(void *) = raft_free;
END
check 'a student hears of a forbidden library before the grader' says 1 '^ 1 .* 0/20 .*raft_free .*raft\.h' \
	eddy lab --in "$homes/cornelia" --stage 1
cp -R "$tree/workloads/echo/lab" lenient
sed 's/^without .*/& except raft.h/' "$tree/workloads/echo/lab/stages" >lenient/stages
cp -R "$homes/adelaide" "$homes/eleanor" && tail -n 2 "$homes/cornelia/node.c" >>"$homes/eleanor/node.c"
check 'a lab may make an exception' eddy lab --in "$homes/eleanor" --lab ./lenient --stage 1
printf '%s\n' 'void paxos_free(void *);' 'void (*const other)(void *) = paxos_free;' >>"$homes/eleanor/node.c"
check 'for that library alone' says 1 '^ 1 .* 0/20 .*paxos_free .*paxos\.h' eddy lab --in "$homes/eleanor" --lab ./lenient --stage 1
cp -R "$homes/adelaide" "$homes/dorothea"
sed 's/return json_pack/raft_free(n); &/' "$homes/adelaide/node.c" | sed '1a void raft_free(void *);' >"$homes/dorothea/node.c"
printf '%s\n' 'void' 'raft_free(void *own) { (void)own; }' >"$homes/dorothea/raft.c"
check 'but may use the same names for her own' eddy lab --in "$homes/dorothea" --stage 1

echo '-I/home/teacher/include' >"$homes/barnaby/compile_flags.txt"
eddy lab --in "$homes/barnaby" --stage 1 >/dev/null
check "an editor gets the headers of the student's machine" has_line "$teacher/prefix" "$homes/barnaby/compile_flags.txt"

grade echo adelaide barnaby cornelia
row adelaide 100,100,
row barnaby '[0-9]+,100,20,0,'
row cornelia '0,100,.*raft\.h'
check 'no stage was locked' lacks locked marks/marks.json
sent barnaby adelaide
repeats barnaby '^(Stage 2|program on).* fastest answer'
check 'the command also works in the results' says 1 '^Stage 2 .*FAILED' replay "$results" "$results"
cp "$homes/adelaide/node.c" "$homes/barnaby"
check 'and passes once the node is fixed' says 0 'in this one run' replay "$homes/barnaby" "$results"

# ---- a teacher's own lab ----------------------------------------------------

cp -R "$tree/tests/programs/class/relay" . && cp relay/lab/programs/solution.c relay/answer.c
# variant MACRO FILE: writes the solution with this definition.
variant() { { echo "#define $1" && cat relay/answer.c; } >"$2"; }
variant 'SECRETIVE(word) ((word) == 13)' relay/lab/programs/mystery.c
check 'hands out a new lab' eddy lab start relay/lab --lang c --out new
check 'without a source of a solution' expect 1 grep -r -l -F -e 'json_object_get(m->body, "word")' new
check 'and without a path of the teacher' lacks "$teacher" new/lab.json
for student in edmund florence gregory; do cp -R new "$homes/$student"; done
cp relay/answer.c "$homes/edmund/node.c" && echo 'op 1 0 say 13' >"$homes/edmund/break-3.txt"
variant 'SECRETIVE(word) ((word) == 12)' "$homes/florence/node.c"
variant 'CHATTY(word) ((word) == 1)' "$homes/gregory/node.c"

mv relay away
check 'it is solved in another folder' says 0 '^100 of 100' eddy lab --in "$homes/edmund"
check 'its judge sees messages' says 1 '^ 1 .* 0/30 .*<<outside-judge why=untold>>' eddy lab --in "$homes/florence"
mv away relay

grade relay/lab edmund florence gregory
row edmund 100,100,
row florence 30,100,0,30,0, # the second stage counts although the first has failed
row gregory '30,100,30,0,0,"1 .* type chatter'
mv relay away
sent florence edmund
repeats florence 'untold'
sent gregory edmund
repeats gregory 'type chatter'
if can_trace; then
	check 'a missed budget shows the line that sends' has_line '\* \|.*node_send.*"chatter"' "$scratch/repeated"
fi
mv away relay

check "a budget may bound the judge's figure" says 1 '^[0-9]+ words never arrived; it must be at most 0' \
	eddy sim -w ./relay --node relay/answer.c --time-limit 5 --nemesis partition --nemesis-interval 1 \
	--budgets 'lost-words<=0' --store store
check 'a history alone is not enough for such a judge' says 2 'needs the messages' \
	eddy check -w ./relay store/latest/history.edn
# shellcheck disable=SC2016 # it is a script
mv relay/workload.py relay/model.py && printf '#!/bin/sh\nexec "${0%%/*}/model.py"\n' >relay/workload
chmod +x relay/workload
check 'a lab whose copy lacks a file is not handed out' says 254 'names begin with "workload"' \
	eddy lab start relay/lab --out lacking
check 'not even in part' test ! -e lacking

# ---- what an earlier release has written ------------------------------------

cp -R "$tree/tests/recorded/labs" earlier && cd earlier || exit 1
(cd "$tree" && cp workloads/lab-kit/python/helper*.py workloads/echo/lab/repair.py "$teacher/earlier/echo" &&
	solve echo py "$teacher/earlier/echo")
check "a student's place is kept" says 0 '^Stage 2' eddy lab hint --in echo
check 'and the free hint that she has read' has_line '^  2\. '
check 'and the one that she has paid for' says 0 '^16 of 20' eddy lab --in echo --stage 1
check "a teacher's lab that is gone is named" says 254 'the lab /home/teacher/tiny.*--lab' eddy lab --in own
sed "s,/home/teacher,$PWD," own/lab.json >notes && mv notes own/lab.json && cp echo/*.py own
check 'and one that is there still runs' says 0 '^92 of 100' eddy lab --in own
mkdir class && cp echo/node.py class/kingada_11_103_node.py
check 'an earlier table is updated' says 0 '^2 of 2 submissions' \
	eddy lab grade class --lab ./tiny --confine limits --student 11
row kingada_11 100,100,60,40,
row leebo_12 100,100,60,40,
finish
