#!/bin/sh
#
# Short runs of the real servers of examples/servers/README.md. tests/scripts/soak/servers.sh has the swarms.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='servers: '
. tests/programs/vtime/lib.sh
. tests/programs/vtime/servers.sh
needs_tracing
find_servers || { echo "skipped ${about}Debian's packages are missing" && finish; exit; }

faults='--nemesis partition,kill,pause --nemesis-interval 2 --time-limit 8 --latency 2'
check 'etcd is linearizable' says 0 'stats  *valid .* ok [1-9][0-9]' serve $etcd $faults --concurrency 2n --rate 20 \
	--seed 2
check 'its runs repeat' same_hash 2 $etcd $faults --concurrency 2n
check 'its serializable reads are stale' says 1 '^<<register-should-hold before=<<register-read>>>>' \
	serve $etcd --concurrency 2n --rate 20 --time-limit 10 --nemesis partition --nemesis-interval 2 --clients unique \
	--seeds 1..10 --minimise-budget 0 -- --serializable
check 'the stale read waits for no other node' has_line '^> .* read \{key: [0-9]+\} +read_ok \{value: [0-9]+\}$'
check 'Redis passes without faults' serve $sentinel --time-limit 5
check 'its runs repeat' same_hash 2 $sentinel $faults
check 'it loses a write' says 1 '<<missing-value how=acknowledged>>' serve --replay examples/servers/split-brain
check 'it is explained once' test "$(grep -c '^Expected: ' "$said")" -eq 1
check 'the explanation shows a command' grep -q 'tcp :6379 ".*SMEMBERS' "$said"
check 'PySyncObj passes without faults' serve $syncobj --concurrency 2n --rate 30 --time-limit 8
check 'its runs repeat' same_hash 2 $syncobj $faults --concurrency 2n
check 'it forgets its term' says 1 '<<register-should-hold before=<<register-read value=1>> value=2...>>' serve \
	--replay examples/servers/forgotten-term --minimise=false
finish
