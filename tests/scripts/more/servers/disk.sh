#!/bin/sh
#
# The model of the disk in docs/reference/tracing.md: what a sync saves, where kills come, and what eddy says of it.
# SQLite, LMDB and LevelDB judge it. ALL=1, as in the soak, gives each of their safe settings 300 seeds.
# shellcheck disable=SC2086,SC2016,SC2317 # flags that are words; scripts for awk; functions that `check` calls

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='disk: '
. tests/programs/vtime/lib.sh
needs_tracing
has python3 || skip_rest "${about}Python is missing"

seeds=$([ -n "${ALL:-}" ] && echo 300 || echo 3)
run='-w g-set --node-count 1 --turn-limit 600'
mkdir "$scratch/outside"
export TMPDIR="$scratch"

# ---- system calls -----------------------------------------------------------------

# restarts PROGRAM COUNT [COMMAND...]: the power fails so often after the program has started. The command wraps eddy.
restarts() {
	{
		printf '%s\n' 'format 2' "run $run --nemesis kill,disk --disk-model ordered" "end $(($2 + 1))"
		seq "$2" | sed 's/.*/fault & kill n0\nfault &.5 restart n0/'
		echo "final $(($2 + 2)) 0 read nil"
	} >"$scratch/restarts"
	program=$1
	shift 2
	"$@" "$eddy" sim -q --replay "$scratch/restarts" --seed 1 --log-stderr --bin "tests/programs/files/$program" \
		-- "$scratch/outside" >"$said" 2>&1
	grep -q '^hash ' "$said" && lacks Traceback
}

loses_only_unsafe() {
	restarts syncs.py 20 "$@" || return
	tests/programs/files/syncs.py --unsafe | sort >"$scratch/unsafe"
	sed -n 's/^n0: lost //p' "$said" | sort -u | diff "$scratch/unsafe" -
}

# Each start finds a state that the directory has had since the last sync: often the oldest, the newest, or neither.
keeps_a_prefix() {
	restarts churn.py $((40 + seeds)) "$@" && awk '
		$2 == "found" && starts++ {
			if (!($3 in states)) { print "start " starts " finds a state that never was"; wrong = 1 }
			found[$3 == newest ? "newest" : $3 == oldest ? "oldest" : "between"]++
		}
		$2 == "found" || $2 == "synced" { split("", states); oldest = $3 }
		$2 ~ /^(found|synced|state)$/ { states[newest = $3] }
		END { exit wrong || found["oldest"] < 3 || found["between"] < 3 || found["newest"] < 3 }' "$said"
}

check 'syncs save what they cover, and no more' loses_only_unsafe
check 'a power failure keeps a prefix of the log' keeps_a_prefix
check 'the same syncs in Docker' in_docker loses_only_unsafe
powerless='setpriv --bounding-set=-all --inh-caps=-all'
if [ "$(id -u)" -eq 0 ] && $powerless "$eddy" --version >/dev/null 2>&1; then
	check 'the same syncs without the rights of root' loses_only_unsafe $powerless
	check 'the same log without them' keeps_a_prefix $powerless
fi

# ---- kills, and what eddy says ------------------------------------------------------

# crash PROGRAM FLAG...
crash() {
	program=$1
	shift
	"$eddy" sim $run --time-limit 15 --rate 20 --concurrency 4 --nemesis kill,disk --nemesis-interval 2 --jobs 1 \
		--minimise-budget 0 --scenario "$scratch/scenario" --bin "tests/programs/files/$program" "$@"
}

# aimed CALL FLAG...: a kill waits for that call of the second addition.
aimed() {
	printf '%s\n' 'format 2' "run $run --seed 1 --bin tests/programs/files/keeper.py --nemesis kill --disk-model ordered" \
		'end 9' 'op 1 0 add 1' 'op 3 0 add 2' 'final 20 0 read nil' "fault 2 start kill one {\"n0\" [0 $1]}" \
		'fault 4 stop kill' >"$scratch/aimed"
	shift
	unwrapped "$eddy" sim --replay "$scratch/aimed" --minimise-budget 0 --transcript "$@"
}

replays_its_hash() {
	says 0 '^hash ' crash keeper.py -q --seed 1 --time-limit 40 --record "$scratch/recorded" -- whole &&
		grep 'start kill .*\[0 [0-9]' "$scratch/recorded" &&
		says_text 0 "$(grep '^hash ' "$said")" "$eddy" sim -q --replay "$scratch/recorded"
}

call=0
for words in 'creates set.new' 'writes set.new' 'syncs set.new' 'renames set.new' 'syncs its directory'; do
	check "a kill before it $words" says 0 "3.000 s +n0 dies before it $words" aimed $((call += 1)) -- whole
done
check 'a kill waits only until the next fault' says 0 '4.000 s +n0 is killed' aimed 6 -- whole
check 'a kill leaves a truncated file empty' says 1 'n0 dies before it writes set' aimed 2 -- whole-in-place
check 'a sweep finds that' says 1 'is missing' crash keeper.py --nemesis kill --seeds 1..50 -- whole-in-place
check 'and the same mistake in a recovery' says 1 'is missing' \
	crash keeper.py --nemesis kill --seeds 1..100 -- journal-rewritten
check 'but not with a rename' crash keeper.py -q --nemesis kill --seeds "1..$seeds" -- whole-unsynced
check 'a scenario repeats such kills' replays_its_hash

check 'the transcript names an undone rename' says 1 'n0 loses power.*: .*the rename of set.new to set is undone' \
	unwrapped crash keeper.py --seeds 1..50 --transcript -- whole-rename-unsynced
check 'and lost writes' says 1 'n0 loses power.*: set loses writes that were not synced \(it had [0-9]+ bytes' \
	unwrapped crash keeper.py --seeds 3..50 --transcript -- journal-unsynced
mkdir "$scratch/installed" && truncate -s 16K "$scratch/installed/set"
check 'also if no call has changed a file' says 1 'n0 loses power: set loses writes' \
	unwrapped crash keeper.py --node-files "$scratch/installed" --seeds 1..50 --transcript -- mapped-installed
check 'and a failure without a loss' says 0 'n0 loses power before it writes set: nothing is lost' \
	aimed 1 --nemesis kill,disk -- journal
check 'an exempt file is named' says 0 'power failures cannot undo writes: .*/outside/set' \
	crash keeper.py -q --seeds 1..1 -- journal-unsynced "$scratch/outside/set"

old="$eddy sim --replay tests/programs/files/old-journal.scenario --minimise-budget 0"
check 'an old scenario gets the same disk' says 1 'the removal of set-journal is undone' unwrapped $old

# ---- storage engines ----------------------------------------------------------------

/usr/bin/python3 -c 'import lmdb, plyvel' 2>/dev/null || skip_rest "${about}python3-lmdb or python3-plyvel is missing"

# LMDB does not sync the first two pages of a new file, and cannot open it if they are torn. So it gets an empty one.
mkdir "$scratch/lmdb" && /usr/bin/python3 -c 'import lmdb, sys; lmdb.open(sys.argv[1], lock=False)' "$scratch/lmdb/db"

# engine 'FLAG...' SETTING...
engine() {
	engine_flags=$1
	shift
	if [ "$1" = lmdb ]; then set -- --node-files "$scratch/lmdb" -- "$@"; else set -- -- "$@"; fi
	crash engines.py -q $engine_flags "$@"
}

# caught SETTING...: a seed fails, and passes if the power does not.
caught() {
	engine '--seeds 1..50' "$@" >"$said" 2>&1
	seed=$(sed -n 's/^first failing seed \([0-9]*\);.*/\1/p' "$said")
	[ -n "$seed" ] && engine "--seed $seed --keep-unsynced" "$@"
}

for setting in 'sqlite delete extra' 'sqlite truncate full' 'sqlite persist full' 'sqlite wal full' lmdb \
	'lmdb writemap=1' 'leveldb sync=1'; do
	check "$setting is safe" says 0 ': all valid$' engine "--seeds 1..$seeds" $setting
done
for setting in 'sqlite delete full' 'sqlite delete off' 'sqlite wal normal' 'sqlite wal off' 'lmdb sync=0' \
	'lmdb metasync=0' 'lmdb writemap=1 map_async=1' 'leveldb sync=0'; do
	check "$setting is not" caught $setting
done
check 'sqlite without a journal does not even survive kills' says 255 'AssertionError|malformed' \
	crash engines.py --nemesis kill --seeds 1..50 -- sqlite off extra
finish
