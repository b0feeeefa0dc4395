#!/bin/sh
#
# The files and variables of traced programs: power failures, leaks between runs, --store and --env.
# ALL=1, as in the soak, gives each right way of keeping data 300 seeds.
# shellcheck disable=SC2086,SC2016 # flags that are words; scripts for another shell

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='files: '
. tests/programs/vtime/lib.sh
needs_tracing

# keep FLAG... -- WAY [FILE]
keep() {
	"$eddy" sim -w g-set --node-count 1 --time-limit 15 --rate 20 --nemesis kill,disk --nemesis-interval 3 --jobs 1 \
		--turn-limit 600 --minimise-budget 3600 --scenario "$scratch/scenario" --bin tests/programs/files/keeper.py "$@"
}

# caught WAY: one of 30 seeds fails, and passes if the power does not.
caught() {
	keep -q --seeds 1..30 -- "$1" >"$said" 2>&1
	seed=$(sed -n 's/^first failing seed \([0-9]*\);.*/\1/p' "$said")
	[ -n "$seed" ] && keep -q --seed "$seed" --keep-unsynced -- "$1"
}

if has python3; then
	for way in journal-unsynced journal-trusts-tail whole-in-place whole-unsynced whole-rename-unsynced \
		mapped-unsynced sqlite sqlite-unsynced; do
		check "$way is caught" caught $way
	done
	for way in journal journal-dsync journal-sync-all whole mapped sqlite-extra sqlite-wal sqlite-truncate; do
		check "$way passes" keep -q --seeds "1..$([ -n "${ALL:-}" ] && echo 300 || echo 3)" -- $way
	done
	check 'kills alone lose nothing' keep -q --seeds 1..3 --nemesis kill -- journal-unsynced
	check 'the cause' says 1 'with --keep-unsynced the run is valid' unwrapped keep --time-limit 4 --rate 5 --seeds 1..30 -- journal-unsynced
	check 'its scenario shows the loss' says 1 'the power fails: set loses writes' "$eddy" sim --replay "$scratch/scenario" --trace

	old="$eddy sim -q --replay tests/programs/files/old-write.scenario"
	check 'a scenario of an earlier disk gets a seed that still fails' says 1 'now, use --seed 3$' $old
	check 'a seed that is given stays' says 0 'was recorded as' $old --seed 1
	check 'writeback saves its write' says 0 'nor the next 20 show its failure' $old --writeback 30
	check 'unless it comes too late' expect 1 $old --writeback 120

	for way in journal whole sqlite; do
		outside="--time-limit 2 --nemesis partition --strict -- $way $scratch/$way"
		check "$way: the first run with an absolute path" says 0 '^Valid' keep $outside
		check "$way: it is not warned of" lacks 'left from before'
		check "$way: the leak is named" says 255 "leaks between runs: n0 .*/$way," keep --rate 2 --seeds 2..9 $outside
		check "$way: and not minimised" lacks '^minimised'
	done
fi

check 'a seed in which the only node is always down fails no sweep' "$eddy" sim -q -w g-set --node g-set --node-count 1 \
	--time-limit 30 --rate 20 --nemesis kill,disk --nemesis-interval 3 --seeds 1..300 -- --data-dir data

# around SCRIPT FLAG...: runs a shell script before each node of a set.
around() {
	script=$1
	shift
	sim --node-count 2 --time-limit 1 "$@" --bin sh -- -c "$script; exec $build_path/bin/g-set"
}

check 'a log outside is no leak' says 0 'all valid' around "echo started >>$scratch/log" --seeds 1..3
check 'and is not warned of' lacks 'left from before'
check 'nor is a file that is emptied first' says 0 'all valid' around "echo new >$scratch/log; read -r x <$scratch/log" \
	--seeds 1..3
check 'it is not warned of either' lacks 'left from before'
if has python3; then
	check 'nor is a log that could be read' says 0 'all valid' around "python3 -c \"open('$scratch/log', 'a+')\"" --seeds 1..2
	check 'nor is that warned of' lacks 'left from before'
fi

# installed FLAG...: the nodes write a file once, and sync only its name. In seed 1 the first kill comes minutes later.
installed() {
	around "[ -e file ] || echo text >file; sync .; [ -s file ] && exec $build_path/bin/echo; exit 3" \
		-q -w echo --rate 0.1 --time-limit 3600 --nemesis kill,disk --nemesis-interval 600 --minimise=false "$@"
}

check 'old files survive' installed --seeds 1..1
check 'but not on the harsh disk' says 255 'again with: .* --writeback never ' installed --seeds 1..1 --writeback never
check '--writeback without power failures' says 0 'writeback has no effect' around : --writeback 5 --record "$scratch/plain"
check 'such a scenario does not name it' expect 1 grep -q writeback "$scratch/plain"
check '--writeback 0' says 254 'or never' around : --writeback 0

kept=$scratch/store/g-set/latest/node-files
check '--store keeps files' around 'mkdir -p a/b; echo $$ >a/b/pid; ln -s /etc link' --store "$scratch/store"
check 'of each node' expect 1 cmp -s "$kept/n0/a/b/pid" "$kept/n1/a/b/pid"
check 'and follows no link' test ! -e "$kept/n0/link"
check 'a file beyond the limit is named' says 0 'not all in the store: large: ' \
	around 'truncate -s 300M large; echo >small' --store "$scratch/store"
check 'the others are kept' test -s "$kept/n0/small"

folder=$scratch/prepared
mkdir -p "$folder/empty" "$folder/locked"
echo first >"$folder/text"
echo inner >"$folder/locked/text"
truncate -s 8M "$folder/sparse"
ln -s text "$folder/link"
chmod 640 "$folder/text"
chmod 555 "$folder/locked"
touch -d 2001-02-03 "$folder/text" "$folder/locked"
[ "$(id -u)" -ne 0 ] || chown -h 65534:65534 "$folder/text" "$folder/link" "$folder/empty"
listing='stat -c "%n %F %a %u %g %Y" * */*; stat -c "%s %b" sparse; cat link'
(cd "$folder" && sh -c "$listing") >"$scratch/listing"
is_same="{ $listing; } | cmp - $scratch/listing >&2 || exit 1"

# prepared SCRIPT FLAG...
prepared() { around "$@" --node-files "$folder" --jobs 1; }

check '--node-files: each node and run has a true copy' prepared "$is_same; echo more >>link; rmdir empty" --seeds 1..3
check '--node-files: the folder stays' sh -c "cd $folder; $is_same"
check '--node-files: they are durable' prepared "$is_same; exec $build_path/bin/echo" -w echo --time-limit 6 \
	--nemesis kill,disk --nemesis-interval 1
check '--node-files: commands repeat it' says 255 "again with: .* --node-files $folder" prepared 'exit 3' --seeds 1..1 -q
check '--node-files: a run is recorded' prepared "$is_same" --record "$scratch/recorded"
check '--node-files: and replayed' "$eddy" sim --replay "$scratch/recorded"
check '--node-files: also on a linked node' "$eddy" sim --replay "$scratch/recorded" --node g-set --
if has python3; then
	for start in 'os.stat("text")' 'os.truncate("text", 2)' 'os.chdir("locked")'; do
		check "--node-files: a sweep after $start" as_in_sweep --node-files "$folder" --bin python3 -- -c "import os, select
$start
before = open('text').read()
select.select([], [], [], 0) # here the snapshot is taken
assert open('text').read() == before
os.execl('${eddy%eddy}g-set', 'g-set')"
	done
	check '--node-files: ten seeds' sim -q -w unique-ids --node-count 1 --time-limit 1 --seeds 1..10 --jobs 1 \
		--node-files "$folder" --bin tests/programs/vtime/ids.py "open('$scratch/starts', 'a').write('x')"
	check '--node-files: start from a snapshot' grep -qx xx "$scratch/starts"
	check '--node-files: in Docker' in_docker prepared "$is_same" --seeds 1..3
fi
chmod 755 "$folder/locked"

check '--node-files: missing' says 254 'No such file' around : --node-files "$folder/missing"
check '--node-files: a file' says 254 'is not a folder' around : --node-files "$folder/text"
check '--node-files: around TMPDIR' says 254 'set TMPDIR' around : --node-files "${TMPDIR:-/tmp}"
check '--node-files: cooperative' says 254 'is for a traced program' prepared : --cooperative
check '--node-files: linked' says 254 'is for a traced program' sim --node g-set --node-files "$folder"
check '--node-files: in real time' says 254 'is for a traced program' "$eddy" test --bin true --node-files "$folder"
mkfifo "$folder/odd"
check '--node-files: a pipe' says 254 'odd is a socket, pipe or device' prepared :
ln -sf "$folder/new" "$folder/odd"
check '--node-files: a link to the original' says 254 'make it relative' prepared :
rm "$folder/odd"
truncate -s 2G "$folder/sparse"
check '--node-files: too large' says 254 'more than 1 GiB' prepared :

export OURS='a secret' OTHER=unwanted
shows='echo "[${OURS:-}|${GIVEN:-}|${OTHER:-}]" >&2'
check '--env' says 0 '\[a secret\|x=y z\|\]' around "$shows" --log-stderr --env OURS --env GIVEN=old --env 'GIVEN=x=y z'
check '--env in real time' says 0 '\[a secret\|x\|unwanted\]' "$eddy" test -w g-set --node-count 1 --time-limit 2 --rate 50 \
	--recovery 0 --store "$scratch/store" --log-stderr --env GIVEN=x --bin sh -- -c "$shows; exec ${eddy%eddy}g-set"
check 'commands repeat it' says 255 'again with: .* --env OURS --env ' around 'exit 3' --seeds 1..1 -q --env OURS --env 'A=b c'
check 'but not the value of a name' lacks secret
check 'a name that is not set' says 254 'UNHEARD_OF is not set' around : --env UNHEARD_OF
check 'no name' says 254 'NAME or NAME=VALUE' around : --env =x
finish
