#!/bin/sh
#
# eddy-sweep(1) sweeps over seeds on several machines, with GNU parallel, and collects the seeds that fail. The same
# command continues where an earlier one stopped. If a machine is lost, others do its work.

set -u
# shellcheck disable=SC2016 # backquotes that are text
usage='usage: eddy-sweep [option]... [--] flag...
Sweeps seeds of `eddy sim flag...` over machines. In DIR are then:
  failing     one line a seed that failed: the seed, and the command that runs it again
  chunks/     what eddy printed for each chunk of seeds
  date        the default of --date, which is the same for all chunks
  joblog      which chunks are done; the same command goes on from there
  --seeds A..B     which (default 1..10000)
  --chunk N        seeds at a time (default 100)
  --sshlogin LIST  machines, as GNU parallel has them: "8/one,4/user@two,:" (default $SSHLOGIN, or this one)
  --remote DIR     where eddy runs on each of them (default: where it runs here). That is the top of its
                   checkout; an installed eddy runs in the current directory, and needs the same path everywhere
  --dir DIR        where the results go (default: sweep)
  --help           this
Exit status: 0 all valid, 1 some seeds are not, 2 some chunks are not done, 254 bad arguments.'

bad() {
	echo "eddy-sweep: $*" >&2
	exit 254
}

# simulate A..B flag...: sweeps these seeds here. What follows a "--" among the flags is the node's.
# shellcheck disable=SC2086 # $own is words
simulate() {
	own="--jobs 1 --failures 1000000 --minimise-budget 0 -q --seeds $1"
	shift
	for word; do
		shift
		if [ "$word" = -- ]; then
			set -- "$@" $own
			own=
		fi
		set -- "$@" "$word"
	done
	"$eddy" sim "$@" $own
}

# outcome A..B: reads what eddy printed for a chunk. If all its seeds have run, and each has a verdict, it prints
# "failing SEED COMMAND" for those that failed, and then "runs N". Otherwise it fails. Seeds are only text in here.
outcome() {
	LC_ALL=C awk -v range="$1" '
		{ end = $0 }
		sub(/^(first )?failing seed /, "") && sub(/; again with:/, "") { failing[++count] = $0 }
		# In this chunk a kind of operation never succeeded. Its first seed stands for it.
		sub(/^to see one run:/, "") { failing[++count] = substr(range, 1, index(range, ".") - 1) $0 }
		/^[0-9]+ runs? ha(s|ve) no verdict; / { cut = 1 }
		END {
			if (cut || index(end, "seeds " range ": ") != 1 || end !~ (count > 0 ? " not valid$" : " all valid$"))
				exit 1
			for (i = 1; i <= count; i++)
				print "failing", failing[i]
			split(end, words, " ")
			print "runs", words[3]
		}'
}

# GNU parallel calls `--run DIR EDDY DATE A..B flag...` on the machines. It succeeds if all seeds have run, also if some
# have failed. Otherwise another machine tries them again.
if [ "${1:-}" = --run ]; then
	cd "$2" || exit 1
	eddy=$3
	export EDDY_DATE="$4"
	shift 4
	output=$(simulate "$@" 2>&1)
	printf '%s\n' "$output"
	printf '%s\n' "$output" | outcome "$1" >/dev/null
	exit
fi

# ---- seeds --------------------------------------------------------------------

# Seeds go up to 2^64 - 1, which is more than awk and the shell can count. So a seed is $high * $billion + $low.
billion=1000000000 seed_max=18446744073709551615

# number TEXT DIGITS: prints a number without leading zeros. Fails if the text is no number, or has more digits.
number() {
	case $1 in *[!0-9]* | '') return 1 ;; esac
	digits=${1#"${1%%[!0]*}"}
	[ ${#digits} -le "$2" ] && echo "${digits:-0}"
}

# go_to SEED: sets $high, $low and $seed.
go_to() {
	seed=$1 high=0 low=$1
	if [ ${#1} -ge ${#billion} ]; then
		high=${1%?????????}
		low=$((1${1#"$high"} - billion))
	fi
}

# advance N: adds to them.
advance() {
	high=$((high + (low + $1) / billion)) low=$(((low + $1) % billion))
	padded=$((billion + low))
	if [ $high -gt 0 ]; then seed=$high${padded#1}; else seed=$low; fi
}

# is_at_most SEED: compares them with another seed.
is_at_most() {
	own_high=$high own_low=$low own_seed=$seed
	go_to "$1"
	at_most=$((own_high < high || (own_high == high && own_low <= low)))
	high=$own_high low=$own_low seed=$own_seed
	[ $at_most -eq 1 ]
}

# Prints A..B for each chunk.
ranges() {
	go_to "$first"
	while is_at_most "$last"; do
		from=$seed
		advance $((size - 1))
		is_at_most "$last" || go_to "$last"
		echo "$from..$seed" || return
		advance 1
	done
}

# ---- the sweep ----------------------------------------------------------------

# In an installation this script lies beside eddy. Relative paths begin at $here, or at --remote on the machines.
folder=$(cd "$(dirname "$0")" && pwd) || exit 1
if [ -x "$folder/eddy" ]; then
	here=$(pwd) eddy=$folder/eddy self=$folder/${0##*/}
else
	here=$(cd "$folder/../.." && pwd) eddy=${BUILD:-build}/bin/eddy self=
fi

seeds=1..10000 chunk=100 dir=sweep remote=$here sshlogin=${SSHLOGIN:-:}
while [ $# -gt 0 ]; do
	case $1 in
	--help) echo "$usage" && exit 0 ;;
	--seeds | --chunk | --sshlogin | --remote | --dir)
		[ $# -gt 1 ] || bad "$1: a value is missing"
		case $1 in
		--seeds) seeds=$2 ;;
		--chunk) chunk=$2 ;;
		--sshlogin) sshlogin=$2 ;;
		--remote) remote=$2 ;;
		--dir) dir=$2 ;;
		esac
		shift 2
		;;
	--)
		shift
		break
		;;
	*) break ;;
	esac
done
are_seeds() {
	[ "$seeds" = "${seeds%..*}..${seeds#*..}" ] &&
		first=$(number "${seeds%..*}" ${#seed_max}) && last=$(number "${seeds#*..}" ${#seed_max}) &&
		go_to "$first" && is_at_most "$last" && go_to "$last" && is_at_most $seed_max
}
are_seeds || bad "--seeds takes A..B with 0 <= A <= B <= $seed_max, not '$seeds'"
size=$(number "$chunk" 18) || size=0
[ "$size" -gt 0 ] || bad "--chunk takes a number from 1 to 10^18 - 1, not '$chunk'"
command -v parallel >/dev/null || bad "GNU parallel is missing: install the package parallel"
(cd "$here" && simulate "$first..$first" "$@" >/dev/null)
[ $? -ne 254 ] || bad "eddy does not take these flags"

mkdir -p "$dir/chunks" || exit 1
dir=$(cd "$dir" && pwd)
what="--seeds $seeds --chunk $chunk -- $*"
[ -e "$dir/command" ] || printf '%s\n' "$what" >"$dir/command"
[ "$(cat "$dir/command")" = "$what" ] || bad "$dir is of another sweep: $(cat "$dir/command")"

# All chunks simulate the same date, on whichever day they run. The second form of date(1) is that of the BSDs.
if [ ! -s "$dir/date" ]; then
	echo "${EDDY_DATE:-$(date -u -d tomorrow +%F 2>/dev/null || date -u -v+1d +%F)}" >"$dir/date" || exit 2
fi

began=$(date +%s)
ranges | parallel --will-cite --quote --sshlogin "$sshlogin" --joblog "$dir/joblog" --resume-failed --retries 3 \
	--results "$dir/chunks/{}" "${self:-$remote/harness/search/eddy-sweep.sh}" --run "$remote" "$eddy" \
	"$(cat "$dir/date")" '{}' "$@" >/dev/null 2>"$dir/errors"

# ---- what came of it ----------------------------------------------------------

# A chunk counts by what eddy printed for it, whatever its job's status was.
total=0 done=0
: >"$dir/found" && : >"$dir/undone" || exit 2
for range in $(ranges); do
	total=$((total + 1))
	if [ -f "$dir/chunks/$range" ] && outcome "$range" <"$dir/chunks/$range" >>"$dir/found"; then
		done=$((done + 1))
	else
		echo $total >>"$dir/undone"
	fi
done
runs=0
# shellcheck disable=SC2013 # each line is one word
for count in $(LC_ALL=C sed -n 's/^runs //p' "$dir/found"); do
	runs=$((runs + count))
done
LC_ALL=C sed -n 's/^failing //p' "$dir/found" >"$dir/failing" || exit 2
LC_ALL=C sort -n -o "$dir/failing" "$dir/failing" || exit 2
cat "$dir/failing"
failed=$(wc -l <"$dir/failing")

# The runs that eddy has counted must lead from the first seed to the last.
go_to "$first"
advance $runs
if is_at_most "$last"; then
	status=2
	# GNU parallel would not repeat a job that has ended with status 0, which is the seventh column of its log.
	awk -F '\t' 'FILENAME == ARGV[1] { undone[$1] = 1; next } !($1 in undone && $7 == 0)' \
		"$dir/undone" "$dir/joblog" >"$dir/found" && mv "$dir/found" "$dir/joblog"
	tail -n 5 "$dir/errors" >&2
	echo "$done of $total chunks are done: the same command goes on with the rest"
else
	status=$((failed > 0))
fi
rm -f "$dir/found" "$dir/undone"
echo "seeds $seeds: $((runs - failed)) passed, $((failed)) failed in $(($(date +%s) - began)) s; in $dir"
exit $status
