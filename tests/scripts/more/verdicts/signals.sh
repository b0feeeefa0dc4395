#!/bin/sh
#
# Runs, sweeps and builds treat signals alike, whatever eddy has inherited.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='signals: '
root=$PWD eddy=$(cd "$build" && pwd)/bin/eddy
export XDG_CACHE_HOME="$scratch/cache" TMPDIR="$scratch/tmp"
cd "$scratch" && mkdir tmp || exit 1
env --default-signal=INT true 2>/dev/null || skip_rest "${about}env cannot set signals"

ignoring_children() { env --ignore-signal=CHLD "$eddy" "$@"; }
{ echo '/* A copy. */' && cat "$root/nodes/echo.c"; } >echo.c
check 'a sweep with SIGCHLD ignored' says 0 'all valid' ignoring_children sim echo --time-limit 1 --seeds 3
check 'a build' says 0 '^Valid' ignoring_children sim echo ./echo.c --time-limit 1
check 'cases' says 0 ' 0 failed' ignoring_children cases --workloads-dir "$root/workloads" --harness sim --workload echo --node echo

# The compiler sends the signal to eddy, so it comes during the build. It then waits to be ended, or goes on.
cat >cc <<END
#!/bin/sh
echo \$\$ >'$scratch/compiler'
kill -s "\$SIGNAL" "\$(cat '$scratch/eddy')"
[ "\$SIGNAL" = HUP ] || exec sleep 1000
exec cc "\$@"
END
chmod +x cc
# signalled SIGNAL FLAG_OF_ENV ARGUMENT...
signalled() {
	signal=$1 setting=$2
	shift 2
	env "$setting" SIGNAL="$signal" CC="$scratch/cc" sh -c 'echo $$ >eddy; exec "$@"' - "$eddy" "$@"
}
has_ended() {
	for _ in $(seq 300); do
		ps -o stat= -p "$(cat compiler)" | grep -q -v Z || return 0
		sleep 0.1
	done
	return 1
}
for row in INT:130 TERM:143; do
	check "SIG${row%:*} ends a build" expect "${row#*:}" signalled "${row%:*}" --default-signal sim echo ./echo.c
	check 'and its compiler' has_ended
	check 'and leaves no folder' test -z "$(ls tmp)"
done
check 'nohup protects a build' says 0 '^Valid' signalled HUP --ignore-signal=HUP sim echo ./echo.c --time-limit 1

sweep_under_nohup() (
	trap '' HUP
	"$eddy" sim echo --seeds 1..100000000 --time-budget 2 --jobs 1 -q &
	while ps -o stat= -p $! | grep -q -v Z; do kill -s HUP $! && sleep 0.1; done
	wait $!
)
check 'and a sweep' says 0 'all valid' sweep_under_nohup
finish
