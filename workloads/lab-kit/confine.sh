#!/bin/sh
#
# Runs a part of a submission with limits, in FOLDER:
#
#	confine.sh limits|user|sandbox FOLDER COMMAND...
#	confine.sh limits|user|sandbox FOLDER build SCRIPT SOURCE
#
# In the sandbox it sees only the system's programs, FOLDER (which only a build may write to) and a small /tmp of its
# own. It has no network, sees no other process, and all that it starts ends with it.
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
ulimit -t $cpu_s
[ "$(ulimit -f)" = 0 ] || ulimit -f $file_blocks # eddy may have forbidden files
[ "$1" != build ] || descriptors=256 # Go reads the files of many packages at once
ulimit -n $descriptors

if [ "$how" = limits ]; then
	{ ulimit -d $data_kib && ulimit -v $address_kib; } 2>/dev/null || : # macOS refuses both
	cd "$folder"
	[ "$1" != build ] || set -- "$2" "$3" program
	exec "$@"
fi

# A node must not start its own successors (docs/cooperation.md): they would share a sandbox, and what is in its /tmp.
exec 3>&-

script=
if [ "$1" = build ]; then
	script=$2
	if [ "$how" = user ]; then set -- sh "$2" "$3" program; else set -- sh /eddy/build.sh "$3" program; fi
fi
set -- prlimit --nproc=$threads --data=$((data_kib * 1024)) --as=$((address_kib * 1024)) -- "$@"
user=$((20000 + $$ % 40000))
programs=/usr/local/bin:/usr/bin:/bin

# The folder belongs to the user only while it builds. It has the compiler's temporary files, too.
if [ "$how" = user ]; then
	cd "$folder"
	set -- setpriv --reuid $user --regid $user --clear-groups --inh-caps=-all --no-new-privs -- env -i PATH=$programs \
		HOME="$folder" TMPDIR="$folder/.tmp" CCACHE_DISABLE=1 EDDY="${EDDY:-}" EDDY_SEED="${EDDY_SEED:-0}" "$@"
	[ -n "$script" ] || exec "$@"
	mkdir .tmp
	chown -hR $user .
	status=0
	"$@" || status=$?
	chown -hR 0 .
	exit $status
fi

# The limit of threads counts for a user in a namespace, and not for root. So root gives each node a user of its own.
if [ -O / ]; then
	set -- --cap-drop ALL --cap-add CAP_SETUID --cap-add CAP_SETGID --cap-add CAP_KILL \
		setpriv --reuid $user --regid $user --clear-groups --inh-caps=-all -- "$@"
else
	set -- --unshare-user "$@"
fi

set -- --remount-ro / "$@"

# The compiler gets an installation of eddy with only what a node needs.
if [ -n "$script" ]; then
	chmod 777 "$folder"
	for algorithm in "$EDDY_HEADERS"/nodes/*/; do
		set -- --ro-bind-try "$algorithm" "/eddy/include/eddy/${algorithm#"$EDDY_HEADERS"/}" "$@"
	done
	set -- --bind "$folder" /work --dir /eddy/share/eddy/workloads --dir /eddy/bin --dir /eddy/lib \
		--dir /eddy/include/eddy --dir /eddy/include/eddy/nodes \
		--ro-bind "$script" /eddy/build.sh --ro-bind "$EDDY" /eddy/bin/eddy \
		--ro-bind-try "$EDDY_HEADERS/common" /eddy/include/eddy/common --setenv EDDY /eddy/bin/eddy \
		--ro-bind-try "$EDDY_LIBRARY" /eddy/lib/libeddy-node.a --symlink libeddy-node.a /eddy/lib/libeddy.a \
		--setenv CCACHE_DISABLE 1 "$@"
else
	set -- --ro-bind "$folder" /work "$@"
fi
for path in /usr /bin /lib /lib64 /etc/alternatives /etc/ld.so.cache; do
	set -- --ro-bind-try $path $path "$@"
done
exec bwrap --unshare-pid --unshare-net --unshare-ipc --unshare-uts --new-session --die-with-parent \
	--clearenv --setenv PATH $programs --setenv HOME /tmp --setenv EDDY_SEED "${EDDY_SEED:-0}" \
	--dir /etc --proc /proc --dev /dev --remount-ro /dev --perms 1777 --size $tmp_bytes --tmpfs /tmp --chdir /work "$@"
