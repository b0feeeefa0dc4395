#!/bin/sh
#
# Budgets inside a run, progress, and interrupts. The runs here would take days, so the clock decides nothing.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
about='budgets: '
eddy=$build/bin/eddy
endless='-w g-set --node g-set --rate 0.01 --time-limit 100000000'
out=$scratch/out err=$scratch/err

has_line() { grep -e "$2" "$1" || ! cat "$1"; }

# says STATUS REGEX FLAG...
says() {
	says_status=$1 says_regex=$2
	shift 2
	expect "$says_status" "$eddy" sim "$@" >"$out" 2>&1 && has_line "$out" "$says_regex"
}

check 'time holds in a run' says 2 '^Unknown: --time-budget cut the run short ' $endless --time-budget 0.1
check 'time holds in a seed' says 2 ': 0 runs, .*no run has finished$' $endless --time-budget 0.1 --seeds 1..9 --jobs 1 \
	--summary "$scratch/summary"
check 'the summary says so' has_line "$scratch/summary" '"runs": 0, .*"failures": 0, "cut_short": 1'
check 'messages hold in the recovery' says 2 \
	'^Unknown: the limit of 100000 messages .* in the recovery phase at [0-9.]* s of simulated time' \
	-w members --node members-heartbeat --message-budget 100 --recovery 80000
check 'a limit of your own' says 2 '^Unknown: the limit of 500 messages .* in the main phase' $endless --message-limit 500
check 'and a sweep with such a run is not valid' says 2 ': unknown, since ' \
	-w members --node members-heartbeat --message-budget 100 --recovery 80000 --seeds 1..1

# interrupted FLAG...: waits for the first line of progress, and sends SIGTERM.
interrupted() {
	: >"$err"
	EDDY_PROGRESS='' "$eddy" sim "$@" >"$out" 2>"$err" &
	until grep -q '^eddy: \[[0-9]* s\] .* s simulated, main phase' "$err" || ! kill -0 $!; do
		sleep 0.2
	done
	kill -TERM $!
	wait $!
}

check 'a run shows progress, and can be interrupted' expect 143 interrupted $endless
check 'it says how far it came' has_line "$out" '^the run was interrupted in the main phase at '
check 'so does a sweep' expect 143 interrupted $endless --seeds 1..9 --jobs 1
check 'it counts its runs' has_line "$out" ': 0 runs, .*interrupted$'
finish
