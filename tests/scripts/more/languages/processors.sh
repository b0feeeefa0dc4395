#!/bin/sh
#
# The simulated machine has several processors, earlier scenarios and runs keep theirs, and threads have causes.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='processors: '
./run.sh --deps languages >/dev/null 2>&1
. tests/programs/vtime/lib.sh
needs_tracing
has_python 8 || skip_rest "${about}no python3 from 3.8 on"
export XDG_CACHE_HOME="$scratch/cache"

# ---- their number

counter=$scratch/counter
# shellcheck disable=SC2016 # the script that is written expands it
printf '#!/bin/sh\necho "has $(nproc) processors" >&2\nexec "%s"\n' "$build_path/bin/echo" >"$counter"
chmod +x "$counter"
one='-w echo --node-count 1 --time-limit 1'

# counts N FLAG...: the program sees so many processors.
counts() { number=$1 && shift && says 0 "has $number processors" "$eddy" sim --log-stderr "$@"; }

check 'a new run has four' counts 4 $one --bin "$counter" --record "$scratch/new"
check 'also with races' counts 4 $one --bin "$counter" --races calls
check 'or as many as it asks for' counts 7 $one --bin "$counter" --processors 7 --record "$scratch/seven"
check 'but at least one' says 254 'from 1 to 32, or legacy' "$eddy" sim $one --bin "$counter" --processors 0
check 'a scenario records them' counts 4 --replay "$scratch/new"
check 'whatever their number' counts 7 --replay "$scratch/seven"
sed 's/^format 3/format 2/; s/ --processors 4//' "$scratch/new" >"$scratch/old"
check 'an earlier scenario has one' counts 1 --replay "$scratch/old"
check 'also for another program' counts 1 --replay "$scratch/old" --bin "$counter"
check 'or two with races' counts 2 --replay "$scratch/old" --races calls
"$eddy" sim -q $one --node echo --record "$scratch/linked" >/dev/null
check 'that of a linked node has no machine to keep' counts 4 --replay "$scratch/linked" --bin "$counter"

pool='--node-count 2 --time-limit 3 --nemesis-interval 100 --minimise=false --bin tests/programs/vtime/pool.py'
check 'a pool of workers passes' sim -q $pool --store "$scratch/pool"
check 'but not with one worker' expect 1 sim -q $pool --processors 1

# The replay for the lines must have the machine of the run, or it has other messages.
why() { unwrapped "$eddy" why "$1/latest"; }
check 'a stored run keeps its machine' says 0 ' merge .* pool\.py:[0-9]+' why "$scratch/pool"

# ---- causes

has go || finish
go build -o "$scratch/relay" tests/programs/costs/relay.go
relay="-q -w broadcast --node-count 2 --time-limit 3 --rate 10 --latency 20 --bin $scratch/relay"
"$eddy" sim $relay --store "$scratch/go" >/dev/null
values=$(grep -c ':type :invoke,.* :f :broadcast' "$scratch/go/latest/history.edn")
check 'the messages of goroutines stand under their request' says 0 \
	" $values broadcast $((14 * values)) [0-9]+ % [0-9]+ k?B 14\\.0 for each " why "$scratch/go"
check 'those of a ticker under timers' has_line ' timers [0-9]+ [0-9]+ % [0-9]+ B [0-9]+ tick '
check 'and none is unknown' lacks 'unknown'
check 'a write that changes its key is no repeat' lacks 'Repeats[^.]* write'
check 'half of the values go back' has_line "already had them: $values of $((2 * values)); $values went back .* $values relay\\."
if [ -x "$build_path/eddy-symbols" ]; then
	lines=$(grep -n -E '// (FIRST|SECOND|THIRD)$' tests/programs/costs/relay.go | cut -d : -f 1 | paste -s -d , - | sed 's/,/, /g')
	check 'a row names all its lines' has_line " write_ok relay\\.go:$lines "
fi

"$eddy" sim $relay --processors 1 --store "$scratch/single" >/dev/null
check 'with one processor Go reacts late, so causes are unknown' says 0 ' unknown [0-9]+ 100 % ' why "$scratch/single"

# turns FLAG...: how often the nodes were woken without a message.
turns() { "$eddy" sim $relay --trace "$@" 2>&1 | grep -c ' timer  '; }
check "the naps of Go's monitor take few turns" test "$(turns)" -lt $((2 * $(turns --processors legacy)))
finish
