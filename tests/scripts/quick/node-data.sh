#!/bin/sh
#
# Each real run has a new working directory. A failure says if the nodes began with old data, or were killed without a
# disk.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='node data: '
bin=$(cd "$build/bin" && pwd)
cd "$scratch" || exit 1
mkdir tmp
export TMPDIR="$scratch/tmp"

counter() {
	"$bin/eddy" test -w g-counter --bin "$bin/g-counter" --node-count 1 --rate 50 --time-limit 1 --recovery 0.1 "$@"
}

check 'a relative directory' says 0 . counter -- --data-dir data
check 'is empty in the next run' says 0 . counter -- --data-dir data
check 'and nothing is left of it' test -z "$(ls tmp)"
mkdir kept
check 'an absolute directory' says 0 . counter -- --data-dir "$scratch/kept"
check 'keeps its files' test -s kept/n0.records
check 'and the next failure names it' says 1 '<<old-data>>' counter -- --data-dir="$scratch/kept"
check 'with its path' grep -qF "$scratch/kept" "$said"

cat >wrapper <<EOF
#!/bin/sh
exec "$bin/g-counter"
EOF
chmod +x wrapper
printf '%s\n' 'format 2' 'run -w g-counter --node-count 1 --node g-counter' 'op 0.1 0 add 5' 'fault 0.5 kill n0' \
	'fault 0.6 restart n0' 'final 1 0 read nil' >killed
check 'a kill without a disk' says 1 '<<no-disk nodes=n0>>' "$bin/eddy" sim killed
sed 's/--node g-counter/& -- --data-dir data/' killed >saved
check 'which that cures' says 0 . "$bin/eddy" sim saved
sed 's/--node g-counter/&-plain/' killed >plain
check 'a node that stores nothing' says 1 . "$bin/eddy" sim plain
check 'is not told to use a disk' lacks 'data-dir'
sed 's/--node g-counter/&-plain -- --data-dir data/' killed >earlier
check 'a scenario may give it the option' says 1 '<<counter-wrong>>' "$bin/eddy" sim earlier
check 'a command may not' says 254 'node g-counter can' "$bin/eddy" sim g-counter-plain -- --data-dir data
check 'a plain node refuses the option' says 2 'node kafka can' "$bin/kafka-plain" --data-dir data </dev/null
check 'and its help' says 0 log-level "$bin/kafka-plain" --help
check 'does not offer it' lacks data-dir

# A counter fails this test in any case. With this seed the first kill comes at once.
as_set() {
	! "$bin/eddy" test -w g-set --node-count 1 --time-limit 1 --recovery 0.1 --nemesis kill --nemesis-interval 0.2 \
		--seed 2 --bin "$1"
}

check 'the same in real time' says 0 '<<no-disk nodes=n0>>' as_set "$bin/g-counter"
check 'a program of unknown kind' says 0 . as_set ./wrapper
check 'is told nothing' lacks '<<no-disk>>'

# A run of Maelstrom, as if its first partition had been a kill.
cp -R "$project_root/tests/maelstrom/broadcast-lost" run && cp "$bin/broadcast" broadcast-plain
check 'a stored run without kills' says 0 . "$bin/eddy" why run
check 'needs no disk' lacks 'data-dir'
sed '4s/:f :start-partition.*/:f :kill, :value {"n1" :killed}}/' run/history.edn >edited && mv edited run/history.edn
check 'one with a kill does' says 0 '<<no-disk nodes=n1>>' "$bin/eddy" why run
sed '/^lein run test/s/$/ -- --data-dir data/' run/jepsen.log >edited && mv edited run/jepsen.log
check 'unless it had one' says 0 . "$bin/eddy" why run
check 'in its arguments' lacks '<<no-disk>>'
check 'but that may have held an earlier test' has_line '<<maybe-old-data directory=data>>'
cp "$bin/broadcast-plain" broadcast-plain
check 'a disk would not help a plain node' says 0 '<<no-survival nodes=n1>>' "$bin/eddy" why run
check 'and its directory is not suspected' lacks '<<maybe-old-data>>'
check 'a simulation of the run says the same' says 1 '<<no-survival nodes=n1>>' "$bin/eddy" sim run --node broken:broadcast-once \
	--minimise=false
cp "$bin/echo" broadcast-plain
sed 's/ -- --data-dir data$//' run/jepsen.log >edited && mv edited run/jepsen.log
check 'nor any other program that reads no records' says 0 . "$bin/eddy" why run
check 'so it is not told to use one' lacks 'data-dir'

# The same run with its partitions, as if it had tested a node that tolerates none.
cp -R "$project_root/tests/maelstrom/broadcast-lost" parted && cp "$bin/bank-3pc" .
sed '/^lein run test/s/broadcast-plain/bank-3pc/' parted/jepsen.log >edited && mv edited parted/jepsen.log
check 'other faults may break an assumption, too' says 0 '<<unclaimed-faults node=bank-3pc faults=partition>>' \
	"$bin/eddy" why parted

can_trace || finish
printf '%s\n' 'format 3' "run -w lin-kv --bin $bin/lin-kv-primary-backup --node-count 1 --concurrency 2 -- --data-dir d" \
	'op 3 0 write [0 1]' 'op 4 1 read [0 nil]' >backup
check 'a scenario from when a node took the option still runs' says 0 . "$bin/eddy" sim backup
finish
