#!/bin/sh
#
# `eddy sim --bin` in a container: under a filter that refuses what Docker's default profile does, and under an emulator.
# tests/scripts/more/languages/traced-languages.sh tries each language under that filter.
# shellcheck disable=SC2046,SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='traced as in Docker: '
. tests/programs/vtime/lib.sh
needs_tracing
has python3 || { finish; exit; }

# same_inside FLAG...: a run has the hash that it has without the filter.
same_inside() { repeats 1 "$@" && in_docker says 0 "$hash" sim -q "$@"; }

fixed_addresses() {
	${CC:-cc} -pthread "$@" -o "$scratch/addresses" tests/programs/vtime/addresses.c &&
		prints_the_same addresses "$scratch/addresses"
}

check 'a sweep in two processes' in_docker says 0 'refuses personality' sim $(set_in cc) --time-limit 2 --seeds 1..8 --jobs 2
check 'warns once' test "$(grep -c 'refuses personality' "$said")" -eq 1
check 'Raft under all faults runs as outside' same_inside -w lin-kv --bin $build/bin/lin-kv --concurrency 2n --rate 20 \
	--nemesis partition,pause,kill,disk -- --data-dir data
check 'so does a pipeline' same_inside --time-limit 2 --bin sh -- -c "cat | $build_path/bin/g-set"
for function in $kernel_functions $hot_functions; do
	check $function in_docker calls $function
done
for kind in '-fPIE -pie' -no-pie -static '-fPIE -static-pie'; do
	check "addresses repeat with $kind" in_docker fixed_addresses $kind
done
check 'snapshots of Python' in_docker as_in_sweep $(set_in python3)
has ruby && check 'snapshots of Ruby' in_docker as_in_sweep $(set_in ruby)
check 'they are used' in_docker starts_twice
check 'a bug is found' in_docker says 1 'workload:lost' sim -w broadcast --bin tests/programs/vtime/broadcast.py --rate 20 \
	--node-count 2 --time-limit 3 --latency 50 --seeds 1..50 -- --hasty
check 'an older profile, without pidfd' tests/programs/vtime/forbid.py docker,pidfd_open,pidfd_send_signal \
	"$eddy" sim -w g-set --turn-limit 600 --nemesis kill $(set_in cc) -- --data-dir data

emulator=qemu-$(uname -m)
has "$emulator" && check 'emulation is named as the cause' says 255 "the cause is emulation \($emulator\)" \
	"$emulator" "$eddy" sim -w g-set $(set_in cc)
check 'but not otherwise' says 255 'with Yama' tests/programs/vtime/forbid.py ptrace "$eddy" sim -w g-set $(set_in cc)
check "the tests' probe sees a refusal, too" says 1 'cannot trace' \
	tests/programs/vtime/forbid.py ptrace /bin/sh -c '. tests/scripts/lib.sh && can_trace'
finish
