#!/bin/sh
#
# Neither a word in a program's text, nor a stall of the machine, nor a pipe changes what eddy says of the program.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='no guessing: '
root=$PWD eddy=$(cd "$build/bin" && pwd)/eddy
cd "$scratch" || exit 1
export XDG_CACHE_HOME="$scratch/cache"

# drawn SCRIPT: prints the run that a swarm draws for a copy of our counter without its record.
drawn() {
	sed "/\\.about = /d; $1" "$root/nodes/g-counter-plain.c" >g-counter-plain.c &&
		"$eddy" sim g-counter g-counter-plain.c --swarm --seed 1 2>/dev/null | grep '^drawn: '
}
summary_is_ignored() { drawn '' >same && drawn 's/\.summary = "/&a copy: /' | cmp - same && lacks monotonic same; }
check 'a summary promises nothing' summary_is_ignored

once() { "$eddy" sim broadcast broken:broadcast-once --node-count 3 --rate 20 --time-limit 5 --nemesis partition "$@"; }
check 'a stored failure' expect 1 "$eddy" sim echo broken:echo-wrong --store store
check 'and then another one in a pipe' expect 1 once --seeds 20
check 'is the one that eddy why explains' says 0 '<<missing-value how=acknowledged>>' "$eddy" why
check 'without a warning' lacks 'earlier run'
check 'a failure that is not stored' expect 1 "$eddy" sim echo broken:echo-wrong --minimise=false
check 'is not passed over in silence' says 0 'this is an earlier run' "$eddy" why

# The node stops eddy for longer than a turn may take, and is still silent when eddy goes on.
cat >stalls <<END
#!/bin/sh
sleep 0.1; kill -STOP \$PPID; sleep 6; kill -CONT \$PPID; sleep 0.1
exec '${eddy%/*}/echo'
END
chmod +x stalls
check 'a stall is not charged to a cooperative program' says 0 '^Valid' \
	"$eddy" sim -w echo --bin ./stalls --cooperative --node-count 1 --time-limit 2 --turn-limit 5

needs_tracing
for name in program_state program; do
	printf 'struct %s { int a; };\nint\nmain(void) { return 7; }\n' $name >own.c
	check "C with main() and a struct $name is a process" says 255 'status 7' "$eddy" sim echo own.c
done
finish
