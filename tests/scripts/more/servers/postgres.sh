#!/bin/sh
#
# One short case of a real PostgreSQL: write skew, and its cure. tests/scripts/soak/databases.sh has the sweeps and the
# chapter.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
[ "$(id -u)" -ne 0 ] || export TEST_OUT=/tmp TMPDIR=/tmp # the user nobody must reach them
. tests/scripts/lib.sh
about='PostgreSQL: '
. tests/programs/vtime/lib.sh
. tests/programs/vtime/servers.sh
needs_tracing
[ "$(id -u)" -ne 0 ] || may_change_user || skip_rest "${about}as root it takes CAP_SYS_PTRACE and an open TMPDIR"
find_postgres || skip_rest "${about}Debian's packages are missing"

skew='--replay examples/servers/write-skew --minimise-budget 0'
prepared="--node-files $scratch/pg"
failures='--concurrency 10 --rate 10 --time-limit 30 --nemesis kill,disk --nemesis-interval 2'

# passes_twice FLAG...: a run is valid, and a second one has its hash.
passes_twice() {
	says 0 '^hash ' serve -q --minimise-budget 0 "$@" &&
		says_text 0 "$(grep '^hash ' "$said")" serve -q --minimise-budget 0 "$@"
}

check 'a folder is prepared' examples/servers/postgres.py --prepare "$scratch/pg"
check 'repeatable read has write skew' says 1 'write skew, G2-item' serve $skew $prepared -- --isolation repeatable-read
check 'the transcript has the SQL' has_line ' c3: UPDATE lists SET list = list \|\| 20 WHERE key = 1$'
check 'serializable aborts it, after initdb in the node' says 0 'c3: ERROR: could not serialize' \
	serve $skew --transcript -- --isolation serializable
check 'it survives power failures, twice with one hash' \
	passes_twice $postgres $prepared $failures --consistency-models serializable -- --isolation serializable
check 'a missing package gets its command' says 1 'sudo apt install postgresql python3-psycopg2$' \
	/usr/bin/python3 -S examples/servers/postgres.py
finish
