#!/bin/bash
#
# What a project meets that has an adapter for Maelstrom, and switches to eddy: its error codes, variables, temporary
# files, sizes of cluster, panics and scripts. It also types the commands of that section of docs/reference/maelstrom-runs.md.
# shellcheck disable=SC2016,SC2086 # scripts that are written; flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
./run.sh --deps languages >/dev/null 2>&1
. tests/programs/vtime/lib.sh
needs_tracing
has_python 8 || skip_rest 'adapters: no python3 from 3.8 on'
mkdir "$scratch/bin" && ln -s "$eddy" "$scratch/bin/eddy" || exit 1
export XDG_CACHE_HOME=$scratch/cache PATH=$scratch/bin:$PATH
unset ADAPTER_MODE RUST_BACKTRACE
sources=$project_root/tests/programs/adapters
cd "$scratch" && cp "$sources/adapter.py" adapter || exit 1

# script NAME LINE...: writes a script that does these lines, and then becomes the adapter.
script() { printf '%s\n' '#!/bin/sh' "${@:2}" "exec '$scratch/adapter' \"\$@\"" >"$1" && chmod +x "$1"; }

# ---- error codes

about='error codes: '
busy='lin-kv ./adapter --node-count 1 --concurrency 6 --clients crowd --rate 200 --time-limit 5 --latency 10'
busy+=' --minimise=false'
check '13 is allowed for an operation that overlaps another' eddy sim -q $busy -- 13
check "so is the program's own code" eddy sim -q $busy --store own -- 1000
check 'also when the stored run is judged again' eddy check own/latest
check 'a reserved code is a refusal, with its number' says 1 '<<request-refused error=999>>' eddy sim $busy --store \
	reserved -- 999
check 'also when it is judged again' expect 1 eddy check reserved/latest

# ---- variables

about='variables: '
ids='unique-ids --node-count 2 --rate 50 --time-limit 2'
with_mode() { ADAPTER_MODE=plain-ids UNRELATED_SETTING=sesame "$@"; }
hides() { ! grep -r -e "$1" "${@:2}"; }

check 'one that the program names gets a warning' says 0 'ADAPTER_MODE.* --env ADAPTER_MODE$' with_mode eddy sim $ids ./adapter
check 'without its value, and no other does' lacks 'plain-ids|UNRELATED'
check 'the flag passes it' says 1 INVALID with_mode eddy sim $ids ./adapter --env ADAPTER_MODE --minimise=false
check 'and ends the warning' lacks 'warning.*ADAPTER_MODE'
script wrapper
check 'it is found behind a wrapper, in a sweep' says 0 ' --env ADAPTER_MODE$' with_mode eddy sim $ids ./wrapper --seeds 3
check 'once' test "$(grep -c -e '--env ADAPTER_MODE' "$said")" = 1
check 'a real run has it' expect 1 with_mode eddy test $ids ./wrapper --store real
check 'so does one with --env' expect 1 with_mode eddy test $ids ./adapter --env ADAPTER_MODE --store passed
check 'neither stores a value' hides 'plain-ids\|sesame' real passed
check 'its simulation names it in another terminal' says 0 'Hint: .* --env ADAPTER_MODE=VALUE' \
	unwrapped eddy sim real/latest --seeds 2
check 'and fails with it' says 1 'in the same way' unwrapped eddy sim real/latest --env ADAPTER_MODE=plain-ids --minimise=false

# ---- temporary files

about='TMPDIR: '
set='g-set ./adapter --node-count 1 --rate 20 --time-limit 5 --minimise=false'
check 'it ends with the run' eddy sim -q $set --strict --seeds 4 --jobs 1 -- scratch
check 'it survives restarts' eddy sim -q $set --nemesis kill --nemesis-interval 1 --seeds 4 --jobs 1 -- scratch
check 'a power failure hits it' says 1 'the power fails: .*elements' \
	eddy sim $set --log-stderr --nemesis kill,disk --nemesis-interval 1 --seeds 9 -- scratch
check 'memory does not survive' expect 1 eddy sim -q $set --nemesis kill --nemesis-interval 1 --seeds 4

one='echo --node-count 1 --time-limit 1 --log-stderr'
script exclusive 'mkdir "$TMPDIR/lock" && cd /tmp && rmdir "./${TMPDIR##*/}/lock" && mkdir "$TMPDIR/lock" || exit' \
	'echo "in $TMPDIR." >&2'
check 'each node has its own' says 0 'in /tmp/eddy-node\.' eddy sim $one ./exclusive --node-count 3 --record new
mkdir elsewhere
same_elsewhere() { TMPDIR=$scratch/elsewhere says 0 'in /tmp/eddy-node\.' eddy sim new --log-stderr; }
check "its name does not depend on eddy's own" same_elsewhere
script teller 'echo "in ${TMPDIR:-none}." >&2'
check '--env sets another' says 0 'in /nowhere\.' eddy sim $one ./teller --env TMPDIR=/nowhere
sed 's/^format 3/format 2/; s/ --machine-model standard//' new >old
check 'an earlier scenario has none' says 0 'in none\.' eddy sim old --bin ./teller --log-stderr
eddy sim -q $one ./teller --machine-model legacy --record legacy >/dev/null 2>&1
check 'and is saved as it was' says 0 'in none\.' eddy sim legacy --log-stderr

# ---- the machine

about='machine: '
mkdir group plain && touch group/cgroup.procs
echo '50000 100000' | tee group/cpu.max >plain/cpu.max
echo 50000 >group/cpu.cfs_quota_us
script quota "cd '$scratch'" 'echo "has" $(cat group/cpu.max "$PWD/group/cpu.cfs_quota_us" plain/cpu.max) >&2'
check 'only a control group loses its quota' says 0 'has max 100000 -1 50000 100000$' eddy sim $one ./quota
check 'a thread that counts short sleeps still answers in time' eddy sim -q $one ./adapter --availability total -- naps

# ---- sizes

about='sizes: '
swarm='unique-ids ./adapter --swarm --time-limit 1 --minimise=false'
sizes() { cat "$1"/unique-ids/2*/jepsen.log | sed -n 's/.*Setting up n//p' | sort -n | uniq -c | awk '{ print $1 }' | xargs; }
# Of 12 runs, all have n0 to n2, some have n3, and none has more.
has_three_or_four() { sizes ranged | grep -E '^12 12 12 ([1-9]|1[01])$'; }
suggests_nothing() { says 255 'not valid' eddy sim $swarm --seeds 30 "$@" && lacks 'fails to start'; }

check 'eddy says which start' says 255 ' --node-count 3\.\.7$' eddy sim $swarm --seeds 30 -- quorum
check 'a swarm takes a range' eddy sim -q $swarm --node-count 3..4 --seeds 12 --store ranged -- quorum
check 'and draws each of its sizes' has_three_or_four
check 'the advice keeps its end' says 255 ' --node-count 3\.\.4$' eddy sim $swarm --node-count 2..4 --seeds 30 -- quorum
check 'none if large ones fail' suggests_nothing -- small
check 'none if the smallest starts' suggests_nothing -- odd
check 'none for a fixed size' suggests_nothing --node-count 2 -- quorum
check 'a range needs a swarm' says 254 'only a swarm' eddy sim echo ./adapter --node-count 3..5
for range in 5..3 0..3 3.. ..3 3..1001; do
	check "$range is refused" says 254 'expected a range' eddy sim $swarm --node-count $range
done

# ---- the order of messages

about='order: '
stream='g-set ./adapter --node-count 2 --rate 20 --time-limit 1 --latency 50 --latency-dist exponential --seeds 50'
# The rows that the cause names are shown, and are entries whose numbers follow each other.
shows_the_two() {
	python3 - "$(find order -path '*minimised*' -name explanation.json)" <<'END'
import json, re, sys
explanation = json.load(open(sys.argv[1]))
cause, rows = explanation["cause"], {row.get("row"): row for row in explanation["rows"]}
first, second = rows[cause["overtaking"]["overtaken"]], rows[cause["overtaking"]["by"]]
numbers = [int(re.search(r"number: (\d+)", row["what"])[1]) for row in (first, second)]
assert cause["without"]["order"] == "valid" and first["who"] == second["who"] and numbers[0] < numbers[1]
END
}
check 'the cause names the flag' says 1 'with --ordered-links' unwrapped eddy sim $stream --minimise-work 3 --store order
check 'and the two messages' shows_the_two
check 'the flag is the cure' eddy sim -q $stream --ordered-links --strict --seeds 10
check 'a loss is no overtaking' says 1 'It needs' unwrapped eddy sim $stream --nemesis partition --nemesis-interval 0.3 \
	--latency-dist constant --minimise-work 3
check 'so it does not name the flag' lacks 'ordered-links'

# ---- large cuts

about='shrinking: '
# The budget has room for five runs as long as the first one, and halving would need many more.
check 'a long run is cut to its last operations' says 255 '^minimised .* ([0-9]|1[0-2]) of [0-9]{4} operations' \
	eddy sim g-set ./adapter --node-count 3 --rate 100 --time-limit 30 --minimise --minimise-work 1 -- bounded

# ---- panics

about='panics: '
late='echo --node-count 2 --rate 20 --time-limit 2 --minimise --minimise-work 5 --scenario panic'
# keeps_panic PROGRAM SOURCE: shrinking does not go to the one node that panics elsewhere with the same words.
keeps_panic() {
	expect 255 eddy sim -q $late "$1" &&
		has_line "^# crash:[a-z0-9-]*:(panic-)?out-of-luck crash:at:$2:$(grep -n LATE "$sources/$2" | cut -d : -f 1)$" panic
}
with_backtrace() { RUST_BACKTRACE=full "$@"; }

if has rustc; then
	rustc -g --edition 2021 -o panics "$sources/panics.rs"
	check 'Rust' keeps_panic ./panics panics.rs
	check 'with a long backtrace' with_backtrace keeps_panic ./panics panics.rs
	check 'a scenario of an earlier release replays' says 255 'out of luck' eddy sim "$project_root/tests/recorded/data/traced/panic"
	check 'as it was recorded' lacks 'was recorded as'
	sed '1s/:out-of-luck.*/:out-of-time/' panic >other
	check 'but another reason is noticed' says 255 'was recorded as' eddy sim other
fi
if has go; then
	go build -o go-panics "$sources/panics.go"
	check 'Go' keeps_panic ./go-panics panics.go
	check 'its binary names a variable' says 255 ' --env ADAPTER_MODE$' with_mode eddy sim -q $late ./go-panics
fi

# ---- advice

about='flushing: '
asks() { says 255 'did not answer init' eddy "$1" echo ./adapter --node-count 1 --init-timeout "$2" -- "$3" && "${@:4}"; }
for mode in nameless trace; do
	check "no question of a node that is $mode" asks sim 5 $mode lacks 'flush([^=]|$)' # its source has flush=True
done
check 'but of a silent one' asks sim 5 mute has_line flush
printf '#!/bin/sh\necho %s\nexec cat >/dev/null\n' "'{\"src\":0,\"dest\":0,\"body\":{}}'" >numeric && chmod +x numeric
check 'nor in real time' says 255 'did not answer init' eddy test echo ./numeric --node-count 1 --init-timeout 3
check 'once its line has come' eval '! grep -q "not a string" "$said" || lacks flush'

# ---- the manual

about='manual: '
sed -n "/^## Switching a project's CI/,/^## Where/s/^    //p" "$project_root/docs/reference/maelstrom-runs.md" >steps
check 'its commands work' says 0 'all valid' bash -e steps
check 'a line has their path' test -f "$(sed -n 's/^INFO .* jepsen results - jepsen.store Wrote \(\/.*\/results.edn\)$/\1/p' "$said")"
check 'also in the log' has_line 'jepsen.store: Wrote /.*/results.edn$' store/latest/jepsen.log
check 'no variable is missing' lacks 'names the variable ADAPTER'
check 'the report is there' test -s report.xml
check 'bash starts the launcher' says 0 'Everything looks good' bash ./maelstrom test -w g-set --bin ./adapter \
	--node-count 1 --rate 50 --time-limit 2 --recovery 0.1
check 'a key of the results comes once' test "$(grep -c :stable-latencies "$said")" = 1
finish
