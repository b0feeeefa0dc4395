# shellcheck shell=sh disable=SC2154 # variables of tests/scripts/lib.sh and tests/programs/vtime/lib.sh
#
# What the tests of workloads outside the tree share. They read this file after
# tests/programs/vtime/lib.sh, and are then in $scratch, which has a copy of ./register.

cp -R tests/programs/outside/register "$scratch"
cd "$scratch" || exit 1
export PIDS="$scratch/pids"

# register FLAG...: a short simulation of the workload in sh. Later flags override these.
register() {
	"$eddy" sim -w ./register --node lin-kv --node-count 2 --rate 10 --time-limit 3 --workload-limit 600 "$@"
}

# with NAME=VALUE... COMMAND...: runs the command with these settings of the workload. SAYS=LINE needs no MISTAKE.
with() (
	export MISTAKE=says
	while [ "${1#[A-Z]*=}" != "$1" ]; do
		export "${1?}"
		shift
	done
	"$@"
)

# blames STATUS REGEX NAME=VALUE...: with these settings eddy names the workload and this cause, and no node.
blames() {
	blames_status=$1 blames_regex=$2
	shift 2
	says "$blames_status" "the workload ./register .*$blames_regex" with "$@" register &&
		! grep -e '^node ' -e '^Valid' -e '^Invalid' "$said"
}

# Succeeds if none of the workload's processes runs any more. A zombie only waits for init.
all_have_ended() {
	test -s "$PIDS" && ! ps -o stat= -p "$(paste -s -d , "$PIDS")" | grep -q -v Z
}
