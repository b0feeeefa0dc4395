# shellcheck shell=sh disable=SC2154,SC2034 # variables of tests/scripts/lib.sh, and for the scripts that read this file
#
# The servers of examples/servers/README.md, for the scripts that read this file after tests/programs/vtime/lib.sh.

etcd='-w lin-kv --bin examples/servers/etcd.py --node-count 3'
sentinel='-w g-set --bin examples/servers/sentinel.py --node-count 3'
syncobj='-w lin-kv --bin examples/servers/syncobj.py --node-count 3'
postgres='-w txn-list-append --bin examples/servers/postgres.py --node-count 1'

# Debian's packages of the servers would start them as services. So Redis comes from redis-tools, whose program is the
# server under another name, and etcd's package is only unpacked. Returns false if they cannot be had.
find_servers() {
	servers=$build_path/servers
	mkdir -p "$servers/usr/bin"
	PATH=$PATH:$servers/usr/bin
	command -v dpkg >/dev/null && ./run.sh --deps servers >&2 || return
	for name in redis-server redis-sentinel; do
		ln -sf "$(command -v redis-check-rdb)" "$servers/usr/bin/$name"
	done
	command -v etcd >/dev/null || (cd "$scratch" && apt-get download etcd-server && dpkg -x etcd-server_*.deb "$servers") >&2
}

# The same for PostgreSQL. It is unpacked where the user nobody can reach it.
find_postgres() {
	command -v dpkg >/dev/null && ./run.sh --deps servers >&2 || return
	! ls /usr/lib/postgresql/*/bin/postgres >/dev/null 2>&1 || return 0
	major=$(apt-cache depends postgresql | sed -n 's/.*: postgresql-\([0-9]*\)$/\1/p')
	PATH=$scratch/usr/lib/postgresql/$major/bin:$PATH
	for package in "postgresql-$major" "postgresql-client-$major"; do
		(cd "$scratch" && apt-get download "$package" && dpkg -x "$package"_*.deb . && chmod 755 .) >&2 || return
	done
}

# serve FLAG...: `eddy sim` on a machine that may be slow.
serve() { "$eddy" sim --turn-limit 600 --scenario "$scratch/scenario" "$@"; }

# same_hash N FLAG...: so many runs have one hash, whatever their verdict.
same_hash() {
	runs=$1
	shift
	for _ in $(seq "$runs"); do
		serve -q "$@" | grep '^hash '
	done >"$scratch/hashes"
	cat "$scratch/hashes"
	[ "$(wc -l <"$scratch/hashes")" -eq "$runs" ] && [ "$(sort -u "$scratch/hashes" | wc -l)" -eq 1 ]
}
