#!/bin/sh
#
# Tests eddy-sweep: it finds the seeds that fail, on whichever machine they run,
# continues where it stopped, and gives the work of a lost machine to another one.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
about='eddy-sweep: '

command -v parallel >/dev/null || skip_rest 'eddy-sweep: no GNU parallel'

# Replaces ssh(1): runs the command here, as after a login, and records the machine's name. The machine "lost" never
# answers, and "mute" reports success without running anything.
ssh=$scratch/ssh
cat >"$ssh" <<'END'
#!/bin/sh
host=$1
shift
[ "$1" != -- ] || shift
echo "$host" >>"$(dirname "$0")/asked"
[ "$host" != lost ] || exit 255
[ "$host" != mute ] || [ -e "$(dirname "$0")/speak" ] || exit 0
SHELL=/bin/sh exec sh -c "$*"
END
chmod +x "$ssh"

script=harness/search/eddy-sweep.sh
flags='-w g-set --node broken:g-set-once --time-limit 4 --rate 5 --nemesis partition --nemesis-interval 1 --availability 0.5'

# sweep DIR STATUS OPTION...: sweeps over seeds 1 to 23, seven at a time.
sweep() {
	dir=$scratch/$1 status=$2
	shift 2
	# shellcheck disable=SC2086 # words
	expect "$status" env PARALLEL_SSH="$ssh" "$script" --dir "$dir" --seeds 1..23 --chunk 7 "$@" -- $flags
}

seeds_of() { sed 's/ .*//' "$1"; }

# The sweep must find what eddy finds without it.
# shellcheck disable=SC2086 # words
"$build/bin/eddy" sim $flags -q --seeds 1..23 --failures 100 |
	sed -n 's/^\(first \)\{0,1\}failing seed \([0-9]*\);.*/\2/p' >"$scratch/expected"

finds_them() {
	sweep "$@" || return
	seeds_of "$dir/failing" | diff "$scratch/expected" -
}
check 'here' finds_them here 1
check 'two machines' finds_them two 1 --sshlogin 2/one,1/two
check 'both were asked' sh -c "grep -q one '$scratch/asked' && grep -q two '$scratch/asked'"
check 'a machine that is lost' finds_them lost 1 --sshlogin 1/lost,1/two

replays() { expect 1 sh -c "$(sed -n 's/^[0-9]* //p;q' "$scratch/here/failing") -q"; }
[ ! -s "$scratch/expected" ] || check 'a seed that failed fails again' replays

resumes() {
	cp "$scratch/here/joblog" "$scratch/before"
	sweep here 1 && cmp "$scratch/before" "$scratch/here/joblog"
}
check 'what is done is not done again' resumes

# Removes the third chunk, as if the sweep had stopped before it.
goes_on() {
	awk '$1 != 3' "$scratch/here/joblog" >"$scratch/shorter" && mv "$scratch/shorter" "$scratch/here/joblog"
	rm "$scratch/here/chunks/15..21"*
	finds_them here 1 && [ "$(wc -l <"$scratch/here/joblog")" -eq 5 ]
}
check 'it goes on where it stopped' goes_on

is_refused() { expect 254 "$script" "$@"; }
check 'another sweep in the same directory' is_refused --dir "$scratch/here" --seeds 1..5 -- -w echo --node echo
check 'bad flags' is_refused --dir "$scratch/bad" --seeds 1..5 -- -w echo --node bogus
check 'a bad range' is_refused --dir "$scratch/bad" --seeds 5 -- -w echo --node echo
check 'an empty range' is_refused --dir "$scratch/bad" --seeds 5..4 -- -w echo --node echo
check 'no machine at all' sweep gone 2 --sshlogin 1/lost
check 'all valid, by its old path' sh -c "tests/sweep.sh --dir '$scratch/valid' --seeds 1..20 --chunk 10 -- \
	-w echo --node echo --time-limit 1 | grep -q '^seeds 1..20: 20 passed, 0 failed'"

for seeds in ..5 1.. 1..2..3 -1..5 1..18446744073709551616 1..100000000000000000000 10000000000..9999999999; do
	check "the seeds $seeds" is_refused --dir "$scratch/bad" --seeds $seeds -- -w echo --node echo
done
for chunk in 0 '' 1x 1000000000000000000; do
	check "the chunk '$chunk'" is_refused --dir "$scratch/bad" --chunk "$chunk" -- -w echo --node echo
done
check "flags for the node" "$script" --dir "$scratch/own" --seeds 01..08 --chunk 08 -- \
	-w echo --node echo --time-limit 1 -- --data-dir disk

# ---- a sweep that has not run all seeds never succeeds ------------------------

check 'a machine that prints nothing' sweep mute 2 --sshlogin 1/mute
touch "$scratch/speak"
check 'its chunks are done again' finds_them mute 1 --sshlogin 1/mute

# with_eddy COMMANDS: sweeps seeds 1 to 3 with these commands in place of eddy.
with_eddy() {
	fake=$(mktemp -d "$scratch/fake.XXXXXX")
	printf '#!/bin/sh\n%s\n' "$1" >"$fake/eddy" && chmod +x "$fake/eddy" && cp $script "$fake" &&
		"$fake/${script##*/}" --dir "$fake/sweep" --seeds 1..3
}
check 'a stand-in for eddy' with_eddy 'echo "seeds 1..3: 3 runs: all valid"'
# shellcheck disable=SC2016 # for the stand-in
for commands in : 'kill -KILL $$' 'echo "seeds 1..2: 2 runs: all valid"' 'echo "seeds 1..3: 2 runs: all valid"' \
	'echo "seeds 1..3: 3 runs: not valid"' 'echo "seeds 1..3: 3 runs: the workload failed"'; do
	check "an eddy that does: $commands" expect 2 with_eddy "$commands"
done

for tool in awk parallel; do
	mkdir "$scratch/no-$tool" && printf '#!/bin/sh\n' >"$scratch/no-$tool/$tool"
	chmod +x "$scratch/no-$tool/$tool"
	check "$tool does nothing" expect 2 env PATH="$scratch/no-$tool:$PATH" \
		"$script" --dir "$scratch/no-$tool/sweep" --seeds 1..3 -- -w echo --node echo --time-limit 1
done

finish
