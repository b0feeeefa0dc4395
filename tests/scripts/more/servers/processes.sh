#!/bin/sh
#
# Programs of several processes under the tracer: the kernel's results, nothing shared, and nothing left behind.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
[ "$(id -u)" -ne 0 ] || export TEST_OUT=/tmp TMPDIR=/tmp # the user nobody must reach them
. tests/scripts/lib.sh
about='processes: '
. tests/programs/vtime/lib.sh
needs_tracing
has python3 || { finish; exit; }

program=$PWD/tests/programs/vtime/processes.py
SHM_DEVICE=$(stat -c %d /dev/shm/)
export SHM_DEVICE TMPDIR="$scratch/tmp" OUTSIDE="$scratch/outside"
mkdir "$TMPDIR" "$OUTSIDE"
chmod 755 "$scratch" "$TMPDIR"

on_the_kernel() { mkdir -m 755 "$scratch/$1" && (cd "$scratch/$1" && "$program" "$1"); }

# traced FUNCTION FLAG...: two nodes call it at the same time.
traced() {
	called=$1
	shift
	sim -w echo --node-count 2 --time-limit 1 --init-timeout 100 --env OUTSIDE --env SHM_DEVICE --minimise=false \
		--bin "$program" "$@" -- "$called" "$build_path/bin/echo"
}

# The segment of `litter` has a size that follows from the folder.
has_segment() { grep -q " 1600  *$(($(stat -c %i "$OUTSIDE") & 0xFFFFFF)) " /proc/sysvipc/shm; }

left_nothing() {
	! has_segment && [ -S "$OUTSIDE/taken" ] && [ "$(ls "$OUTSIDE")" = taken ] && [ -z "$(ls "$TMPDIR")" ] &&
		[ -z "$(find /dev/shm/ -name "*${scratch##*.}*" 2>/dev/null)" ]
}

killed_midway() {
	"$eddy" sim -q -w echo --time-limit 1000000 --turn-limit 600 --env OUTSIDE --bin "$program" -- litter "$build_path/bin/echo" &
	eventually has_segment
	kill -KILL $! && eventually left_nothing
}

# Those that matter here, of the capabilities that root has in a container.
of_docker=+chown,+dac_override,+fowner,+kill,+setgid,+setuid

with_capabilities() {
	setpriv --inh-caps -all --bounding-set "-all,$1" "$eddy" sim -w echo --node-count 1 --time-limit 1 --turn-limit 600 \
		--env OUTSIDE --env SHM_DEVICE --minimise=false --bin "$program" -- another_user "$build_path/bin/echo"
}

for function in $process_functions; do
	check "$function on the kernel" on_the_kernel $function
	check "$function under the tracer" traced $function
	check "$function as in Docker" in_docker traced $function
	check "$function with races" traced $function --races calls
done

python3 -c 'import socket, sys; socket.socket(socket.AF_UNIX).bind(sys.argv[1])' "$OUTSIDE/taken"
check 'nodes, incarnations and runs share no names' traced litter --nemesis kill --time-limit 8 --seeds 1..3 --jobs 1
check 'they leave nothing behind' left_nothing
check 'nor does a killed eddy' killed_midway

if may_change_user; then
	check 'another user on the kernel' on_the_kernel another_user
	check 'another user under the tracer' traced another_user --seeds 1..3 --jobs 1
	check 'another user as in Docker' in_docker traced another_user
	check 'two other users' traced two_users
	check 'a missing capability is named' says 2 'cap-add SYS_PTRACE' with_capabilities $of_docker
	check 'that one is enough' with_capabilities $of_docker,+sys_ptrace
	chmod 700 "$TMPDIR"
	check 'so is a folder that the user cannot enter' says 255 'set TMPDIR to another place' traced another_user
else
	echo "skipped ${about}to change the user takes root, CAP_SYS_PTRACE and an open TMPDIR"
fi
finish
