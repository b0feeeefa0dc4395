#!/bin/sh
#
# Proves examples/servers/README.md: etcd passes SERVER_SEEDS (200) seeds of a swarm, the failures are found and fit on
# a screen, and runs repeat. `make soak` runs it.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
end_together
about='servers: '
. tests/programs/vtime/lib.sh
. tests/programs/vtime/servers.sh
find_servers || exit 1

swarm='--swarm --nemesis partition,kill,pause --minimise-budget 0'
short='--swarm --nemesis partition --seeds 1..50 --minimise-work 120'
faults='--nemesis partition,kill,pause --nemesis-interval 3 --time-limit 15 --latency 2 --concurrency 2n'

fits_on_a_screen() { [ "$(wc -l <"$scratch/scenario")" -le 24 ] && expect 1 serve -q --replay "$scratch/scenario"; }

check 'etcd passes a swarm' says 0 ': all valid$' serve $etcd $swarm --seeds "1..${SERVER_SEEDS:-200}"
check 'its serializable reads are stale' says 1 '^minimised .* still workload' serve $etcd $short --concurrency 2n --time-limit 10 -- --serializable
check 'in a small scenario' fits_on_a_screen
check 'Redis loses a write' says 1 '^minimised .* still workload:lost' serve $sentinel $short --time-limit 15
check 'in a small scenario' fits_on_a_screen
check 'PySyncObj does, too' says 1 '^  workload  *invalid' serve $syncobj $swarm --seeds 1..50
for server in "$etcd" "$sentinel" "$syncobj"; do
	check "ten runs have one hash: $server" same_hash 10 $server $faults
done
finish
