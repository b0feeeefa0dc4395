#!/bin/sh
#
# Tests how eddy reads and simulates real runs with kills and pauses, and that a simulation leaves their data alone.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='runs with kills: '
root=$(pwd) bin=$(cd "$build/bin" && pwd)
eddy=$bin/eddy echo=$root/workloads/echo/example.py
export XDG_CACHE_HOME="$scratch/cache" NO_COLOR=1
cd "$scratch" || exit 1
has python3 || skip_rest 'all of it'

# disguise FLAG...: writes the run own/latest as the folder `run`, as if Maelstrom had stored it with these flags.
disguise() { rm -rf run && "$root/tests/maelstrom/disguise.py" own/latest run "$@"; }
# play LINE...: simulates a scenario into own/latest.
play() { printf '%s\n' 'format 3' "$@" >scenario && "$eddy" sim scenario --minimise=false --store own; }
edit() { sed "$2" "$1" >edited && mv edited "$1"; }

# ---- the nemesis's results ----------------------------------------------------------

play 'run -w echo --node echo --node-count 1 --as-maelstrom' 'op 0.1 0 echo "a"' 'fault 0.2 pause n0' 'fault 2 resume n0' \
	'end 3' >/dev/null
# In a real run the node reads the request, and is paused before it has answered.
edit own/latest/messages.jsonl '/echo_ok/s/"time":[0-9]*/"time":2001000000/; s/,"cause":[^,}]*//'
# shellcheck disable=SC2016 # the dollar is for another program
edit own/latest/history.edn '/:type :ok/{s/:time [0-9]*/:time 2002000000/; h; d;}; ${p; x;}'
disguise -w echo --node-count 1 --bin node
check 'a pause explains a wait' says 0 'waited while n0 was paused' "$eddy" why run
edit run/history.edn 's/:paused/:not-running/'
check 'a pause that has missed its node does not' says 0 'waited for an unknown reason' "$eddy" why run
check 'and has no row' says 0 'c. -> n0  echo' "$eddy" why --transcript run
check 'at all' lacks 'is paused'

play 'run -w g-counter --node g-counter-plain --node-count 2 --as-maelstrom' 'op 0.1 1 add 1' 'fault 0.2 kill n0' \
	'fault 30 restart n0' 'final 35 0 read nil' 'final 35 1 read nil' >/dev/null
disguise -w g-counter --node-count 2 --nemesis kill --bin node
check 'a full queue loses messages' says 0 'n1 -> n0 .* lost .n0 was down.' "$eddy" why --transcript run
check 'which is their known cause' lacks 'cause unknown'

# ---- when a kill begins, and what it hides -------------------------------------------

are_true() { "$eddy" why run >screen && "$root/tests/tools/gallery/facts.py" run <screen; }
crashes() { printf '2020-01-01 00:00:09,000{GMT}\tWARN\t[main] jepsen.core: Test crashed!\n%s\n' "$1" >>run/jepsen.log; }

play 'run -w echo --node echo --node-count 1 --as-maelstrom' 'op 0.1 0 echo "a"' 'fault 0.2 kill n0' 'op 0.3 0 echo "b"' \
	'fault 6 restart n0' 'fault 7 kill n0' 'fault 8 restart n0' 'end 9' >/dev/null
slowly() { (export KILL_MS=900 && disguise -w echo --node-count 1 --availability total --bin node); }
slowly
check 'a kill is shown from its start' says 0 '0.200 s n0 is killed .takes effect by 1.100 s.* 0.300 s c. -> n0 echo' \
	unwrapped "$eddy" why run
check 'as the oracle expects' are_true

disguise -w echo --node-count 1 --bin node
check 'a run with kills may be valid' says 0 'the run is valid' "$eddy" why run
check 'without a warning' lacks '<<hidden-by-kill>>'
printf '%s\n' 'Traceback (most recent call last):' '  File "node", line 3, in <module>' 'IndexError: pop from empty list' \
	>run/node-logs/n0.log
check 'but a kill may have hidden a crash' says 0 '<<hidden-by-kill error=n0 .*IndexError.*>>.* the run is valid' \
	unwrapped "$eddy" why run

edit own/latest/messages.jsonl '/"time":[1-9][0-9]\{9\}.*init_ok/d'
slowly
rm run/results.edn
crashes 'clojure.lang.ExceptionInfo: Node n0 crashed with exit status 1.'
check 'a crash at a restart' says 0 '<<crash-at-restart before=n0 <<crash-exited status=1>>>> .* <<restarts-unanswered row=4>>' \
	unwrapped "$eddy" why run
check 'is not blamed on a request' lacks '<<silent-after>>|> [0-9]+ [0-9.]+ s c'
check 'and its facts are true' are_true

# ---- a late reply from Maelstrom's queue --------------------------------------------

needs_tracing
check "it does not fail eddy's way, with that queue" says 0 'replies to clients that had given up 1' \
	play "run -w echo --bin $echo --node-count 1 --maelstrom-queue" 'op 0.1 0 echo "a"' 'fault 0.2 kill n0' \
	'op 0.3 0 echo "b"' 'op 6 0 echo "c"' 'fault 7 restart n0' 'end 12'
edit scenario 's/--maelstrom-queue/--as-maelstrom/'
check "Maelstrom's way ignores the node" says 0 'its messages are ignored' "$eddy" sim scenario --store own
check "and does not claim that eddy's fails it" lacks 'own rules'

disguise -w echo --node-count 1 --rate 1 --time-limit 30 --nemesis kill --nemesis-interval 9 --bin "$echo"
cp run/jepsen.log quiet.log
printf '2020-01-01 00:00:%s{GMT}\t%s\n' 01,000 'INFO	[jepsen test runner] jepsen.core: Relative time begins now' \
	08,010 'WARN	[n0 stdout] maelstrom.process: Error!' >>run/jepsen.log
echo 'java.lang.AssertionError: Assert failed: Invalid dest for message' \
	'#maelstrom.net.message.Message{:id 9, :src "n0", :dest "c2", :body {:type "echo_ok"}}' >>run/jepsen.log
check 'a stored run blames the queue' says 0 '<<kept-request downtime=n0 was down>>' unwrapped "$eddy" why run
check 'and not the node' lacks "invalid by eddy's"
check "it passes in eddy's way" expect 0 "$eddy" check -q --strict run
check 'a simulation finds that reply' says 0 'has the same late reply' unwrapped "$eddy" sim run --seeds 20 --store own
cp quiet.log run/jepsen.log
check 'any run with kills gets the queue' says 0 'Replay .* --maelstrom-queue' "$eddy" sim run --seeds 1 --store own

# ---- the data of a real run ---------------------------------------------------------

needs_confinement
is_unchanged() { cksum data/* | cmp - sums; }
real() { rm -rf data store && mkdir data && "$eddy" test -q --node-count 2 --time-limit 1 --recovery 1 --store store "$@"; }

real -w g-counter --bin "$bin/g-counter" --rate 50 -- --data-dir "$scratch/data" >/dev/null
cksum data/* >sums
check 'a simulation of a real run starts empty' says 0 '2 of them passed' "$eddy" sim store/latest --seeds 2
check 'and leaves its files alone' is_unchanged
for dir in "--data-dir $scratch/data" "--data-dir=$scratch/data" "--data-dir ../../../../../..$scratch/data"; do
	check "so does any traced node with ${dir%%/*}" says 0 'all valid' "$eddy" sim -w g-counter --bin "$bin/g-counter" \
		--node-count 2 --time-limit 5 --nemesis kill --nemesis-interval 1 --seeds 2 -- $dir
	check 'on a disk of its own' is_unchanged
done

# This program has the path of its data in its code, and changes the file in the way that `how` names.
cat >keeper <<END
#!/bin/sh
case \$(cat '$scratch/how') in
append) echo more >>'$scratch/data/file' ;;
replace) echo new >new && mv new '$scratch/data/file' ;;
remove) rm '$scratch/data/file' ;;
link) ln -s '$scratch/data/file' link && echo more >>link ;;
chmod) chmod 0 '$scratch/data/file' ;;
read) cat '$scratch/data/file' >&2 && exit 1 ;;
create) mkdir -p '$scratch/data/new' && echo new >'$scratch/data/new/file' && test -s '$scratch/data/new/file' || exit 1 ;;
esac
exec '$bin/echo'
END
chmod +x keeper
echo append >how
real -w echo --bin ./keeper >/dev/null
cksum data/* >sums
for how in append replace remove link chmod; do
	echo $how >how
	check "another program may not $how a file" says 255 'would change .*/data/file' "$eddy" sim store/latest --seeds 1
	check 'so it stays' is_unchanged
done
echo create >how
check 'a new folder gets a stand-in' says 0 '2 of them passed' "$eddy" sim store/latest --seeds 2
check 'and does not appear' test ! -e data/new
echo read >how
check 'a file that the real run wrote is named' says 255 'reads [^ ]*/data/file, which the real run wrote' \
	unwrapped "$eddy" sim store/latest --seeds 1 --store own
check 'and the failure counts for nothing' lacks 'in the same way|without any fault'
touch -d '1 hour ago' data/file
check 'an older file is no such data' says 255 'exited with status 1' "$eddy" sim store/latest --seeds 1 --store own
check 'so it is not named' lacks 'real run wrote'
echo nothing >how
forbidden() { "$root/tests/programs/vtime/forbid.py" landlock_create_ruleset "$eddy" sim store/latest --seeds 1 "$@"; }
check 'without Landlock the program must be named' says 254 'add --bin \./keeper$' forbidden
check 'and then it runs' says 0 '1 of them passed' forbidden --bin ./keeper
check 'but it is simulated if it leaves the file alone' says 0 '1 of them passed' "$eddy" sim store/latest --seeds 1
finish
