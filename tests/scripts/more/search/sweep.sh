#!/bin/sh
#
# Tests eddy-sweep: it finds the seeds that fail, on whichever machine they run,
# continues where it stopped, and gives the work of a lost machine to another one.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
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

# with_eddy COMMANDS: sweeps seeds 1 to 3 with these commands in place of `eddy sim`. They find the real one in $real.
real=$(cd "$build/bin" && pwd)/eddy
# shellcheck disable=SC2016 # for the stand-in
with_eddy() {
	fake=$(mktemp -d "$scratch/fake.XXXXXX")
	printf '#!/bin/sh\n[ "$1" = sim ] || exec "$real" "$@"\n%s\n' "$1" >"$fake/eddy" && chmod +x "$fake/eddy" &&
		cp $script "$fake" &&
		real=$real "$fake/${script##*/}" --dir "$fake/sweep" --seeds 1..3 echo --time-limit 1
}
# shellcheck disable=SC2016 # for the stand-in
check 'a stand-in for eddy' with_eddy '"$real" "$@"'
# shellcheck disable=SC2016 # for the stand-in
for commands in : 'kill -KILL $$' 'echo "seeds 1..3: 3 runs: all valid"' \
	'"$real" $(echo "$@" | sed s/1[.][.]3/1..2/)'; do
	check "an eddy that does: $commands" expect 2 with_eddy "$commands"
done

# with_part SCRIPT: eddy says that all seeds are valid, but sed(1) changes its part, which is its last flag.
# shellcheck disable=SC2016 # for the stand-in
with_part() {
	with_eddy '"$real" "$@"; shift $(($# - 2)); part=$(sed '"'$1'"' "$1"); printf "%s\n" "$part" >"$1"'
}
check 'a part that lacks a seed' says 2 '^missing seeds 2\.\.2$' with_part '/^{"seed":"2"/d'
check 'a part that is not valid, without a failing seed' says 1 '^no echo succeeded in any seed' \
	with_part '/^{"seed"/s/,[0-9]*,0]]/,0,5]]/'
check 'a part whose workload has failed' says 2 '^the workload failed$' \
	with_part 's/"3","status":0/"3","status":255,"workload_failed":true/'

for tool in sed parallel; do
	mkdir "$scratch/no-$tool" && printf '#!/bin/sh\n' >"$scratch/no-$tool/$tool"
	chmod +x "$scratch/no-$tool/$tool"
	check "$tool does nothing" expect 2 env PATH="$scratch/no-$tool:$PATH" \
		"$script" --dir "$scratch/no-$tool/sweep" --seeds 1..3 -- -w echo --node echo --time-limit 1
done

# ---- eddy judges --------------------------------------------------------------

# as_one STATUS SEEDS CHUNK FLAG...: the status, the summary and the report are those of a single sweep.
as_one() {
	out=$(mktemp -d "$scratch/one.XXXXXX") verdict=$1 seeds=$2 chunk=$3
	shift 3
	expect "$verdict" "$build/bin/eddy" sim "$@" -q --seeds "$seeds" --failures 100 --junit "$out/1.xml" \
		--summary "$out/1.json" &&
		says "$verdict" '^seeds ' "$script" --dir "$out" --seeds "$seeds" --chunk "$chunk" -- "$@" \
			--junit "$out/2.xml" --summary="$out/2.json" &&
		diff "$out/1.xml" "$out/2.xml" && diff "$out/1.json" "$out/2.json"
}
check 'failures beside seeds without a verdict' as_one 1 1..12 5 -w broadcast --node broken:broadcast-once --rate 20 \
	--nemesis partition --nemesis-interval 1 --node-count 5 --time-limit 6 --message-limit 500
check 'those are listed' has_line '^no verdict for seed [0-9]+$'
check 'only seeds without a verdict' as_one 2 1..2 1 echo --message-limit 20
check 'a right node in small chunks' as_one 0 1..6 1 lin-kv --node-count 1 --time-limit 4

edited() {
	set -- "$script" --dir "$scratch/edited" --seeds 1..2 -- -w echo --bin "$scratch/node" --cooperative \
		--time-limit 1 --junit "$scratch/edited.xml"
	cp "$build/bin/echo" "$scratch/node" && "$@" && cp "$build/bin/g-set" "$scratch/node" &&
		says 254 'is stale' "$@" && has_line 'errors="1"' "$scratch/edited.xml"
}
check 'the results of another program are refused' edited

keeps_arguments() {
	set -- '{}' '{.}' '{= 1 =}' ::: '' 'a\\nb c'
	printf '#!/bin/sh\nprintf "<%%s>" "$@" >"%s"\n' "$scratch/arguments" >"$scratch/teller" && chmod +x "$scratch/teller"
	"$script" --dir "$scratch/told" --seeds 1..1 -- -w echo --node-count 1 --bin "$scratch/teller" --cooperative -- "$@"
	printf '<%s>' "$@" | cmp - "$scratch/arguments"
}
check "a node's arguments arrive as they were typed" keeps_arguments

# No file that the node reads has changed: it only lists hidden ones.
unseen() {
	mkdir "$scratch/plugins" && touch "$scratch/plugins/.echo" || return
	# shellcheck disable=SC2016 # for the node
	printf '#!/bin/sh\nset -- "%s"/.[a-z]*\nexec "%s/${1##*/.}"\n' "$scratch/plugins" "${real%/*}" >"$scratch/lister"
	set -- "$script" --dir "$scratch/unseen" --seeds 1..2 -- -w echo --bin "$scratch/lister" --cooperative --time-limit 1
	chmod +x "$scratch/lister" && "$@" && mv "$scratch/plugins/.echo" "$scratch/plugins/.g-set" &&
		says 254 'different results for seed 1' "$@"
}
check 'so are those of one that only behaves differently' unseen

interrupted() {
	"$script" --dir "$scratch/long" --seeds 1..1000000000 --chunk 2 --sshlogin 1/: echo --time-limit 1 &
	until [ -e "$scratch/long/chunks/3..4" ]; do kill -0 $! && sleep 0.1 || return; done
	kill $!
	wait $!
}
check 'an interrupted sweep says how far it came' says 2 '^missing seeds ([3-9]|[0-9]{2,})\.\.1000000000$' interrupted

check 'the node echo in PATH' env HOME="$scratch" PATH="${real%/*}:$PATH" \
	"$script" --dir "$scratch/path" --seeds 1..1 echo --time-limit 1

finish
