#!/bin/sh
#
# Sweeps in parts, and interrupted ones: stale results are never believed, `eddy merge` names what is missing or does
# not belong, and the same command goes on. tests/unit/test_sweep_merge.c compares merged parts with a single sweep.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='parts: '
root=$PWD eddy=$(cd "$build/bin" && pwd)/eddy
export XDG_CACHE_HOME="$scratch/cache" PYTHONDONTWRITEBYTECODE=1
cd "$scratch" || exit 1

# ---- what belongs together ----------------------------------------------------

right() { "$eddy" sim -q -w echo --node echo --time-limit 1 --jobs 1 "$@"; }
right --seeds 3..4 --part a.part >/dev/null && right --seeds 7..8 --part b.part >/dev/null

check 'missing seeds give no verdict' says 2 'unknown, since seeds are missing$' \
	"$eddy" merge --seeds 9 b.part never.part a.part --summary summary --junit report
check 'they are named' test "$(sed -n 's/^missing seeds //p' "$said" | xargs)" = '1..2 5..6 9..9'
check 'and counted' has_line '"runs": 4,.*"missing": 5' summary
check 'the report is not green' has_line 'errors="1"' report
check 'the seeds must be named' says 254 'needs the seeds' "$eddy" merge a.part

# beside STATUS REGEX FLAG...: merges a.part with a part that has these flags.
beside() {
	beside_status=$1 beside_pattern=$2
	shift 2
	rm -f c.part && right --seeds 2 --part c.part "$@"
	says "$beside_status" "$beside_pattern" "$eddy" merge --seeds 4 a.part c.part --summary summary
}
check 'another spelling' beside 0 'all valid' --rate=5 --jobs 2
check 'other flags' beside 254 'their flags differ' --rate 6
check 'leave no older summary' test ! -e summary
check 'other arguments' beside 254 'their flags differ' -- --data-dir disk
check 'a swarm' beside 254 'their flags differ' --swarm --rate 5
check 'another date' beside 254 'one --date' --date 2031-01-01

# edited SCRIPT REGEX: a copy of a.part that sed(1) has changed is refused.
edited() { sed "$1" a.part >c.part && says 254 "$2" "$eddy" merge --seeds 3..4 a.part c.part; }
check 'another version' edited 's/"version":"/&0/' 'use one version'
check 'another result' edited 's/"status":0/"status":1/' 'different results for seed 3'
check 'a damaged line' edited '3s/.$//' 'damaged in line 3'
check 'no part' edited 1d 'is not a file that'

keeps() { cp "$1" before && says 254 "$2" right --seeds 2 --rate 6 --part "$1" && cmp "$1" before; }
printf precious >notes
check '--part keeps another file' keeps notes 'is not a file that'
check 'and another sweep' keeps a.part 'belongs to another sweep'

named() { echo "$1" >names && right --swarm --rate 5 --nodes-file names --seeds 1 --part n.part; }
check 'a swarm with a file of nodes' named n1
check 'depends on its contents' says 254 'belongs to another sweep' named n2

cp "$eddy" eddy && echo >>eddy
check 'another build' says 0 'since the build of eddy has changed' \
	./eddy sim -q -w echo --node echo --time-limit 1 --seeds 3..4 --part a.part
check 'is not merged' says 254 'the build of eddy differs' "$eddy" merge --seeds 8 a.part b.part

# ---- interruptions ------------------------------------------------------------

endless='sim -q -w echo --node echo --time-limit 50 --jobs 1 --seeds 1000000000 --summary summary'
kept() { cat cache/eddy/sweeps/* 2>/dev/null | grep -c '^{"seed"'; }

# stop COMMAND...: runs the command with the pid of a sweep, once that has kept a further result.
stop() {
	before=$(kept)
	echo old >summary
	"$eddy" $endless &
	while [ "$(kept)" -le $((before + 1)) ] && kill -0 $!; do sleep 0.1; done
	"$@" $!
	wait $!
}
kill_children() { ps -A -o ppid= -o pid= | awk -v parent="$1" '$1 == parent { print $2 }' | xargs kill -KILL; }
how_far='^The sweep has finished seeds 1\.\.[0-9]+\. Run the same command to continue'
check 'a sweep is killed' expect 137 stop kill -KILL
check 'and leaves no older summary' test ! -e summary
check 'an interrupted one says how far it came' says 143 "$how_far" stop kill -TERM
check 'it had gone on' has_line '^eddy: resuming with the [0-9]+ results'
check 'its summary says so' has_line '"interrupted": true' summary
! has ps || check 'so does one that loses a worker' says 255 "$how_far" stop kill_children
check 'no seed has run twice' test -z "$(grep -h '^{"seed"' cache/eddy/sweeps/* | sort | uniq -d)"

ends() { "$eddy" $endless --time-budget 1.5; [ "$(find cache -type f | wc -l)" -eq 1 ]; }
check 'a sweep that ends leaves nothing in the cache' ends

without_cache() { XDG_CACHE_HOME=$scratch/notes "$eddy" $endless --time-budget 1.5 || [ $? -eq 2 ]; }
check 'a sweep needs no cache' says 0 '^seeds 1\.\.' without_cache

# ---- programs that change -----------------------------------------------------

# notices WHAT EDIT FLAG...: a part is believed until the command EDIT has broken the node.
notices() {
	what=$1 edit=$2
	shift 2
	set -- sim -q -w echo --node-count 1 --time-limit 2 --turn-limit 600 --jobs 1 --seeds 2 --part p.part "$@"
	rm -f p.part
	"$eddy" "$@" && says 0 'resuming with the 2 results' "$eddy" "$@" && "$eddy" merge --seeds 2 p.part &&
		cp p.part old.part && eval "$edit" && says_text 1 "since $what has changed" "$eddy" "$@" &&
		says 254 'is stale|do not belong' "$eddy" merge --seeds 2 old.part p.part
}

mkdir c && : >twist.h
printf '#include "%s"\n' node.h ../twist.h | cat - "$root/nodes/echo.c" >c/echo.c
check 'a header of a linked node' notices 'the program' \
	"echo '#define json_pack(form, a, b, key, value) json_pack(form, a, b, key, json_null())' >twist.h" \
	--node c/echo.c

# Like a sanitizer that has found a leak, this node fails only when its worker ends.
cat - "$root/nodes/echo.c" >c/echo.c <<'END'
#include <stdlib.h>
#include "node.h"
static void fail_at_exit(void) { _Exit(23); }
#define json_pack(...) (atexit(fail_at_exit), json_pack(__VA_ARGS__))
END
check 'it is only linked on request' says 0 'uses _Exit, atexit' "$eddy" build --sim c/echo.c
check 'a failure of no single seed' says 255 'not valid$' \
	./echo-sim sim -q -w echo --node c/echo.c --time-limit 1 --jobs 1 --seeds 2 --part l.part
check 'does not pass in a merge' says 2 '^missing seeds 1\.\.2$' "$eddy" merge --seeds 2 l.part

has_python 9 || skip_rest "${about}programs in Python"
python=$(python3 -c 'import sys; print(sys.executable)')
mkdir app conf.d lib files && cp "$root/workloads/lab-kit/python/helper.py" app
cat >app/node.py <<'END'
import glob, json, os, sys
home = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path.append(home + "/lib")
import twist
open(home + "/log", "a").write("started\n")
wrong = twist.WRONG or os.path.exists(home + "/wrong") or os.path.exists("planted-file") or os.getenv("WRONG")
wrong = wrong or glob.glob(home + "/conf.d/*.json")
if "EDDY_SEED" in os.environ:
    import helper
    helper.run({"echo": lambda src, body: helper.reply(src, body, {"type": "echo_ok", "echo": wrong or body["echo"]})})
for m in map(json.loads, sys.stdin):
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"]}
    if "echo" in m["body"]:
        body["echo"] = wrong or m["body"]["echo"]
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
END
PATH=${python%/*}:$PATH
node="--bin ${python##*/} -- app/node.py" twist="echo 'WRONG = True' >lib/twist.py"
mend() { echo 'WRONG = 0' >lib/twist.py && rm -f wrong conf.d/new.json app/twist.py; }
mend
needs_tracing

"$python" -m compileall -q lib
check 'an imported module' notices ./lib/twist.py "$twist" $node
check 'its old part alone is refused, too' says 254 'a different ./lib/twist.py' "$eddy" merge --seeds 2 old.part
mend
check 'one of a cooperative program' notices ./lib/twist.py "$twist" --cooperative $node
mend
check 'a file that was absent' notices ./wrong 'touch wrong' $node
mend
check 'a new file in a listed folder' notices './conf.d/*' 'touch conf.d/new.json' $node
mend
check 'a module that hides another' notices './app/*.py' "echo 'WRONG = True' >app/twist.py" $node
mend
check 'the files of the nodes' notices ./files/ 'touch files/planted-file' --node-files files $node
export WRONG=
check 'a variable' notices "\$WRONG" 'WRONG=yes' --env WRONG $node

traced() { "$eddy" sim -q -w echo --time-limit 1 --node-count 1 --turn-limit 600 --jobs 1 "$@" $node; }
keeps_its_date() {
	traced --seeds 1 --part d.part && touch app/notes && unset EDDY_DATE &&
		says 0 'resuming' traced --seeds 2 --part d.part
}
check 'a sweep goes on with its date, and in spite of notes beside the script' keeps_its_date

supplied() {
	rm lib/twist.py && ! traced --seeds 1 --part s.part && mend && traced --seeds 1 --part s.part &&
		"$eddy" merge --seeds 1 s.part
}
check 'a failure does not outlive its cause' supplied

elsewhere() {
	mkdir other bare && cp -R app lib other && (cd other && traced --seeds 3..3 --part ../e.part) && cd bare &&
		"$eddy" merge --seeds 3 ../d.part ../e.part
}
check 'parts from two folders merge in a third' elsewhere

edit_meanwhile() {
	"$eddy" sim -q -w echo --time-limit 1 --node-count 1 --jobs 1 --seeds 1000000000 --part m.part $node &
	until grep -q -s '^{"seed"' m.part; do kill -0 $! && sleep 0.1 || return; done
	echo '# edited' >>lib/twist.py
	until [ "$(grep -c 'twist.py"' m.part)" -gt 1 ]; do kill -0 $! && sleep 0.1 || return; done
	kill $!
	wait $!
	mend && says 254 'twist.py changed while it ran' "$eddy" merge --seeds 1 m.part
}
check 'an edit during the sweep, even if it is undone' edit_meanwhile

finish
