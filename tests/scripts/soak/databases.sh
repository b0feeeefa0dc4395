#!/bin/sh
#
# databases.sh [SERVER...] proves what examples/servers/README.md says of databases. Each anomaly is found within
# DATABASE_SEEDS (100) seeds and minimised, its cure passes as many, and a fifth of those repeat their hashes. `--list`
# names the servers, and `make soak` runs them all.
# shellcheck disable=SC2086,SC2317 # flags that are words, and functions that are called by their names

set -u
cd "$(dirname "$0")/../../.." || exit 1
all='postgres standby chapter mariadb nats zookeeper znodes'
[ "${1:-}" != --list ] || exec printf '%s\n' $all
[ "$(id -u)" -ne 0 ] || export TEST_OUT=/tmp TMPDIR=/tmp # the user nobody must reach them
. tests/scripts/lib.sh
end_together
. tests/programs/vtime/lib.sh
. tests/programs/vtime/servers.sh
. tests/scripts/quotes.sh

seeds=${DATABASE_SEEDS:-100}
repeated=$(((seeds + 4) / 5))

# ---- what is proved of each server ------------------------------------------------

# shows NAME REGEX FLAG...: a sweep fails and is minimised. The explanation of what is left has this line.
shows() {
	name=$1 line=$2
	shift 2
	rm -f "$scratch/scenario"
	check "$name" says 1 '^minimised .* still workload' serve --seeds "1..$seeds" "$@"
	check 'the scenario fits on a screen' awk '{ print } END { exit NR > 24 }' "$scratch/scenario"
	check 'and shows the anomaly' says 1 "$line" serve --replay "$scratch/scenario" --minimise-budget 0
}

# A server that refuses everything would be valid, too.
gets_work_done() { awk '$1 == "Tried:" { print; enough = 4 * $2 > $4 } END { exit !enough }' "$said"; }

# passes NAME FLAG...: all seeds are valid, and the first ones repeat.
passes() {
	name=$1
	shift
	for seed in $(seq $repeated); do
		check "$name repeats the hash of seed $seed" same_hash 2 --minimise-budget 0 --seed "$seed" "$@"
	done
	check "$name passes $seeds seeds" says 0 ': all valid$' serve --seeds "1..$seeds" --minimise-budget 0 "$@"
	check 'over a quarter of their operations succeed' gets_work_done
}

# ---- the servers --------------------------------------------------------------------

prepare_postgres() { [ -d "$scratch/pg" ] || { find_postgres && examples/servers/postgres.py --prepare "$scratch/pg"; }; }

prove_postgres() {
	check 'a folder is prepared' prepare_postgres
	run="$postgres --node-files $scratch/pg --concurrency 4 --rate 200 --time-limit 2 --key-count 3"
	shows 'read committed' 'violates snapshot isolation' $run --consistency-models snapshot-isolation
	shows 'repeatable read' 'write skew, G2-item' $run --consistency-models serializable -- --isolation repeatable-read
	passes serializable $run --consistency-models serializable -- --isolation serializable
	check 'read committed keeps its promise' serve $run --seeds "1..$repeated" --consistency-models read-committed
	check 'repeatable read is snapshot isolation' \
		serve $run --seeds "1..$repeated" --consistency-models snapshot-isolation -- --isolation repeatable-read
}

prove_standby() {
	check 'a folder is prepared' prepare_postgres
	pair='--bin examples/servers/standby.py --node-count 2 --latency 20'
	run="-w lin-kv $pair --node-files $scratch/pg --concurrency 2n --rate 100 --time-limit 2"
	shows 'a read is stale' '^<<register-read>>' $run
	passes remote_apply $run -- --commit remote_apply
	run="-w g-set $pair --node-files $scratch/pg --time-limit 15 --nemesis partition --nemesis-interval 2"
	shows 'a failover loses a commit' '<<missing-value how=acknowledged>>' $run
	passes 'synchronous commit' $run -- --commit on
	check 'a standby can start from a base backup' serve -w g-set $pair --time-limit 2 --availability total
}

# prints STEP: the command prints what the page quotes, or succeeds if that is nothing.
prints() {
	(cd "$scratch/reader" && sh "$1.command") >"$1.output" 2>&1 || [ -e "$1.quote" ] || return
	[ ! -e "$1.quote" ] || has_lines "$1.quote" "$1.output"
}

# The sweeps of examples/servers/isolation.md are those of prove_postgres.
prove_chapter() {
	find_postgres
	mkdir -p "$scratch/reader/build"
	ln -s "$build_path/bin" "$scratch/reader/build" && ln -s "$PWD/examples" "$scratch/reader"
	take_apart examples/servers/isolation.md "$scratch/steps"
	for command in "$scratch"/steps/*.command; do
		check "$(cat "$command")" prints "${command%.command}"
	done
}

prove_mariadb() {
	run='-w txn-list-append --bin examples/servers/mariadb.py --node-count 1 --concurrency 4 --rate 100 --key-count 3
		--time-limit 1 --recovery 0 --consistency-models repeatable-read'
	shows 'repeatable read is not' 'violates repeatable read' $run
	passes serializable $run --consistency-models strict-serializable -- --isolation serializable
	check 'it survives power failures' serve $run --rate 20 --time-limit 6 --nemesis kill,disk --nemesis-interval 1 \
		--seeds "1..$repeated" -- --isolation serializable
}

# nats_of RELEASE: prints the path of its server. To install the package would start a service.
nats_of() {
	[ -x "$build_path/$1/usr/sbin/nats-server" ] || harness/package/unpack.sh "$1" nats-server "$build_path/$1" >&2
	echo "$build_path/$1/usr/sbin/nats-server"
}

prove_nats() {
	run='-w g-set --bin examples/servers/jetstream.py --node-count 3 --concurrency 10n --time-limit 15
		--nemesis kill,disk --nemesis-interval 5 --recovery 30'
	shows 'a power failure loses a write' '<<missing-value how=acknowledged>>' $run -- --server "$(nats_of trixie)"
	passes 'sync_interval: always' $run -- --server "$(nats_of trixie)" --sync-always
	check 'an older server is refused' \
		says 2 'needs NATS 2.10' examples/servers/jetstream.py --server "$(nats_of bookworm)" --sync-always
}

prove_zookeeper() {
	run='-w lin-kv --bin examples/servers/zookeeper.py --node-count 3 --concurrency 2n --rate 100 --latency 20
		--time-limit 3 --recovery 0'
	shows 'a read is stale' '^<<register-read>>' $run --minimise-work 120
	passes 'a write before each read' $run -- --before-read write
	deposed='--replay examples/servers/deposed-leader --minimise-budget 0'
	check 'a sync is no cure' says 1 '<<register-should-hold before=<<register-read value=1>> value=2...>>' \
		serve $deposed
	check 'a write is one there, too' serve $deposed -- --before-read write
}

# answers FLAG...: prints what the client of a valid scenario got, without zxids and sessions.
answers() {
	says 0 '^Valid' serve --replay tests/scenarios/zookeeper/corners --trace "$@" &&
		sed -n 's/:zxid.*//; s/.* op  *process//p; s/.* deliver n0 -> c.*"code": *\([0-9]*\).*/error \1/p' "$said"
}

answers_agree() {
	answers >"$scratch/ours" && answers --bin examples/servers/znodes.py >"$scratch/theirs" &&
		diff "$scratch/ours" "$scratch/theirs"
}

# Apache ZooKeeper judges our checker and our node. These runs are long, so they get only a fifth of the seeds.
prove_znodes() {
	run="-w zookeeper --bin examples/servers/znodes.py --node-count 3 --concurrency 2n --rate 50 --latency 10
		--time-limit 20 --minimise-budget 0"
	check 'our node answers as Apache does' answers_agree
	deposed='--replay tests/scenarios/zookeeper/deposed-leader --minimise-budget 0'
	check "Apache's sync is weaker than ours" says 1 '^<<zookeeper/stale-read>>' serve $deposed
	check 'our node passes that scenario' serve $deposed --node zookeeper -- --data-dir disk
	check 'the checker accepts Apache' serve $run --availability total
	check 'also under faults' says 0 ': all valid$' \
		serve $run --nemesis partition,kill,pause --nemesis-interval 3 --seeds "1..$repeated"
	check 'over a quarter of the operations succeed' gets_work_done
}

./run.sh --deps databases || exit 1
[ $# -gt 0 ] || set -- $all
for server in "$@"; do
	about="$server: "
	if command -v "prove_$server" >/dev/null; then "prove_$server"; else fail "no such server. There are: $all"; fi
done
finish
