#!/bin/sh
#
# Runs a part of a submission with limits, in FOLDER:
#
#	confine.sh limits|user|sandbox FOLDER COMMAND...
#	confine.sh limits|user|sandbox FOLDER build SCRIPT SOURCE
#
# In the sandbox it sees only the system's programs, FOLDER (which only a build may write to) and a small /tmp of its
# own. It has no network, sees no other process, and all that it starts ends with it. If eddy invites a fork
# server (harness/vtime/fork_server.h), the sandbox gets one, which gives each node all that at a fraction of the cost.
#
# With `user`, which is for root where namespaces are refused, it runs as a user of its own without any rights.
# shellcheck disable=SC3045 # dash, bash and the BSDs' sh all have these flags of ulimit

# For each process.
cpu_s=30 data_kib=524288 address_kib=2097152 file_blocks=32768 descriptors=64
# For each node, in the sandbox; the first also for a user.
threads=32 tmp_bytes=16777216

set -eu
how=$1 folder=$2
shift 2
ulimit -c 0
[ "$(ulimit -f)" = 0 ] || ulimit -f $file_blocks # eddy may have forbidden files
[ "$1" != build ] || descriptors=256 # Go reads the files of many packages at once
ulimit -n $descriptors

# AddressSanitizer reserves terabytes. eddy guards the memory of such nodes itself (harness/lab/memory_guard.h).
if [ "${folder%-checked}" != "$folder" ] && [ "$1" != build ]; then
	data_kib=$((1 << 40)) address_kib=$((1 << 40))
	ulimit -S -d "$(ulimit -H -d)"
fi

if [ "$how" = limits ]; then
	ulimit -t $cpu_s
	{ ulimit -d $data_kib && ulimit -v $address_kib; } 2>/dev/null || : # macOS refuses both
	cd "$folder"
	[ "$1" != build ] || set -- "$2" "$3" program
	exec "$@"
fi

user=$((20000 + $$ % 40000))
programs=/usr/local/bin:/usr/bin:/bin
memory="--data=$((data_kib * 1024)) --as=$((address_kib * 1024))"

# The limit of threads counts for a user in a namespace, and not for root. So root gives each sandbox a user of its own.
as_user="setpriv --reuid $user --regid $user --clear-groups --inh-caps=-all"
if [ -O / ]; then
	rights='--cap-drop ALL --cap-add CAP_SETUID --cap-add CAP_SETGID --cap-add CAP_KILL' become="$as_user --"
else
	rights=--unshare-user become=
fi

# A GCC may lie outside /usr. A build needs its folders, and a checked program its library for AddressSanitizer.
compiler=
if [ "$1" = build ] || [ "${folder%-checked}" != "$folder" ]; then
	compiler=$(PATH=$programs cc -print-search-dirs 2>/dev/null | sed -n 's,/bin/\.\./,/,; s,^install: \(/.*\)/lib/gcc/.*,\1,p')
fi

# enter FLAG... COMMAND...: replaces this shell with a sandbox. The flags are further ones of bubblewrap.
# shellcheck disable=SC2086 # $rights is several words
enter() {
	for path in /usr /bin /lib /lib64 /etc/alternatives /etc/ld.so.cache; do
		set -- --ro-bind-try $path $path "$@"
	done
	[ "${compiler:-/usr}" = /usr ] || for path in "$compiler"/bin "$compiler"/lib* "$compiler"/*-linux-gnu; do
		set -- --dir "$compiler" --ro-bind-try "$path" "$path" "$@"
	done
	exec bwrap --unshare-pid --unshare-net --unshare-ipc --unshare-uts --new-session --die-with-parent $rights \
		--clearenv --setenv PATH $programs --setenv HOME /tmp \
		--dir /etc --proc /proc --dev /dev --remount-ro /dev --perms 1777 --size $tmp_bytes --tmpfs /tmp --chdir /work "$@"
}

# serve COMMAND...: replaces this shell with a fork server: sandbox.py for a program from python/build.sh, and for any
# other eddy itself (harness/lab/sandbox_server.h). That runs from a descriptor, so that nodes do not see its file.
# shellcheck disable=SC2086 # lists of words
serve() {
	# For root, bubblewrap covers parts of /proc. Linux then mounts no further one in a user namespace.
	inside="--remount-ro / ${become:+--cap-add CAP_SYS_ADMIN unshare --mount-proc} $become"
	if grep -qs '^PYTHONHASHSEED=0 exec ' "$folder/$1"; then
		enter --ro-bind "$folder" /work --file 4 /sandbox.py --setenv EDDY_FORK "$EDDY_FORK" \
			--setenv PYTHONHASHSEED 0 $inside prlimit $memory -- \
			python3 -B -S /sandbox.py $cpu_s $threads $tmp_bytes "$1" 4<"${0%/*}/sandbox.py"
	else
		enter --ro-bind "$folder" /work $inside /proc/self/fd/4 --sandbox-server \
			$cpu_s $threads $((data_kib * 1024)) $((address_kib * 1024)) $tmp_bytes "$@" 4<"$EDDY_FORK_PROGRAM"
	fi
}

# Unless a signal ends it, a server fails only before it answers eddy, such as for want of nested namespaces. Then this
# node and all later ones get a bubblewrap each.
if [ "$how" = sandbox ] && [ -n "${EDDY_FORK:-}" ]; then
	(serve "$@") 2>/dev/null && exit
	status=$?
	[ $status -lt 128 ] || exit $status
fi

# A node must not start its own successors (docs/reference/cooperation.md): they would share a sandbox, and what is in
# its /tmp.
exec 3>&-
ulimit -t $cpu_s

script=
if [ "$1" = build ]; then
	script=$2
	if [ "$how" = user ]; then set -- sh "$2" "$3" program; else set -- sh "/eddy/kit/${2##*/}" "$3" program; fi
fi
# shellcheck disable=SC2086 # two words
set -- prlimit --nproc=$threads $memory -- "$@"

# The folder belongs to the user only while it builds. It has the compiler's temporary files, too.
if [ "$how" = user ]; then
	cd "$folder"
	# shellcheck disable=SC2086 # several words
	set -- $as_user --no-new-privs -- env -i PATH=$programs \
		HOME="$folder" TMPDIR="$folder/.tmp" CCACHE_DISABLE=1 EDDY="${EDDY:-}" EDDY_SEED="${EDDY_SEED:-0}" "$@"
	[ -n "$script" ] || exec "$@"
	mkdir .tmp
	chown -hR $user .
	status=0
	"$@" || status=$?
	chown -hR 0 .
	exit $status
fi

# shellcheck disable=SC2086 # several words, or none
set -- --remount-ro / $become "$@"

# The compiler gets an installation of eddy with only what a node needs.
if [ -n "$script" ]; then
	chmod 777 "$folder"
	for algorithm in "$EDDY_HEADERS"/nodes/*/*/; do # the topics themselves have solutions
		inside=/eddy/include/eddy/${algorithm#"$EDDY_HEADERS"/}
		set -- --dir "${inside%/*/}" --ro-bind-try "$algorithm" "$inside" "$@"
	done
	set -- --bind "$folder" /work --dir /eddy/share/eddy/workloads --dir /eddy/bin --dir /eddy/lib \
		--dir /eddy/include/eddy --dir /eddy/include/eddy/nodes \
		--ro-bind "${script%/*}" /eddy/kit --ro-bind "$EDDY" /eddy/bin/eddy \
		--ro-bind-try "$EDDY_HEADERS/common" /eddy/include/eddy/common --setenv EDDY /eddy/bin/eddy \
		--ro-bind-try "$EDDY_LIBRARY" /eddy/lib/libeddy-common.a --symlink libeddy-common.a /eddy/lib/libeddy.a \
		--setenv CCACHE_DISABLE 1 "$@"
else
	set -- --ro-bind "$folder" /work "$@"
fi
enter --setenv EDDY_SEED "${EDDY_SEED:-0}" "$@"
