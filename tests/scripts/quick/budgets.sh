#!/bin/sh
#
# Budgets inside a run, progress, and interrupts. The runs here would take days, so the clock decides nothing.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='budgets: '
eddy=$build/bin/eddy
endless='-w g-set --node g-set --rate 0.01 --time-limit 100000000'
out=$scratch/out err=$scratch/err

sim() { "$eddy" sim "$@"; }

check 'time holds in a run' says 2 '^Unknown: --time-budget cut the run short ' sim $endless --time-budget 0.1
check 'time holds in a seed' says 2 ': 0 runs, .*no run has finished$' sim $endless --time-budget 0.1 --seeds 1..9 --jobs 1 \
	--summary "$scratch/summary"
check 'the summary says so' has_line '"runs": 0, .*"failures": 0, "cut_short": 1' "$scratch/summary"
check 'messages hold in the recovery' says 2 \
	'^Unknown: the limit of 100000 messages .* in the recovery phase at [0-9.]* s of simulated time' \
	sim -w members --node members-heartbeat --message-budget 100 --recovery 80000
check 'a limit of your own' says 2 '^Unknown: the limit of 500 messages .* in the main phase' sim $endless --message-limit 500
check 'and a sweep with such a run is not valid' says 2 ': unknown, since ' \
	sim -w members --node members-heartbeat --message-budget 100 --recovery 80000 --seeds 1..1

printf '%s\n' 'format 2' 'run -w members --node members-heartbeat' 'end 100000000' >"$scratch/endless"
check 'time holds in a scenario' says 2 '^Unknown: --time-budget cut the run short ' sim --replay "$scratch/endless" \
	--time-budget 0.1

# ends_either_way FLAG...: a slow machine may use up the time before it finds the failure.
ends_either_way() {
	"$eddy" sim "$@" >"$out" 2>&1
	grep -e ': not valid$' -e 'no run has finished$' "$out"
}

# shown_within SECONDS COMMAND...
shown_within() (
	export EDDY_SHOW_WITHIN="$1"
	shift
	"$@"
)

# The first smaller run of the stubborn node never ends.
moody='-w echo --bin tests/programs/vtime/moody.py --cooperative --turn-limit 1000000 --node-count 3 --time-limit 1 --jobs 1'
further='^to shrink the run further: .* --minimise --minimise-work 300'
if command -v python3 >/dev/null; then
	check 'time holds in one long turn' says 2 '^Unknown: --time-budget cut the run short ' \
		sim $moody --time-budget 0.1 -- busy
	check 'and while minimising' ends_either_way $moody --seeds 1..9 --time-budget 3 \
		--store "$scratch/store" -- stubborn
	check 'so does its own budget' says 1 "$further" sim $moody --minimise-budget 1 -- stubborn
	check 'and the time for showing a failure' shown_within 1 says 1 "$further" sim $moody -- stubborn
else
	echo 'skipped budgets of a program: no python3'
fi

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
check 'it says how far it came' has_line '^the run was interrupted in the main phase at ' "$out"
check 'so does a sweep' expect 143 interrupted $endless --seeds 1..9 --jobs 1
check 'it counts its runs' has_line ': 0 runs, .*interrupted$' "$out"
finish
