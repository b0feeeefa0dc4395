#!/bin/sh
#
# eddy-sweep(1) shares out the seeds of a sweep with GNU parallel. It judges nothing: machines run `eddy sim --part`,
# and `eddy merge` says which seeds are missing and gives the verdict. If a machine is lost, others do its work.

set -u
# shellcheck disable=SC2016 # backquotes that are text
usage='usage: eddy-sweep [option]... [--] flag...
Spreads the seeds of `eddy sim flag...` over several machines, and writes these files to DIR:
  failing     one line per failing seed: the seed, and the command that repeats it
  chunks/     what eddy printed for each chunk of seeds, and its part for `eddy merge`
  date        the default of --date, which is the same for all chunks
  joblog      which machine ran which chunk
Run the same command again to continue with the missing seeds.
  --seeds A..B     the seeds to run (default 1..10000)
  --chunk N        seeds per chunk (default 100)
  --sshlogin LIST  machines, in GNU parallel syntax: "8/one,4/user@two,:" (default $SSHLOGIN, or this one)
  --remote DIR     where eddy runs on each of them (default: where it runs here). That is the top of its
                   checkout; an installed eddy runs in the current directory, and needs the same path everywhere
  --dir DIR        where the results go (default: sweep)
  --junit FILE, --summary FILE   as for eddy sim, over all chunks
  --help           print this help
Exit status: 0 all valid, 1 some seeds are not, 2 some are missing or the verdict is unknown,
254 bad arguments, or DIR has results of another sweep or program.'

bad() {
	echo "eddy-sweep: $*" >&2
	exit 254
}

# GNU parallel replaces {} and its relatives in a command, and splits that at :::. So words travel with the escapes of
# printf's %b. The full stop keeps a word that is empty, or that ends with a newline.
escape() { printf '%s.\n' "$1" | LC_ALL=C sed 's/\\/&&/g; s/{/\\0173/g; s/:/\\0072/g'; }

# GNU parallel calls `--run A..B DIR EDDY DATE flag...` on the machines. The part and eddy's exit status come back on
# stderr, in marked lines, since a login may print there, too. If eddy was stopped, another machine tries again.
if [ "${1:-}" = --run ]; then
	range=$2
	shift 2
	for word; do
		shift
		word=$(printf %b "$word")
		set -- "$@" "${word%.}"
	done
	cd "$1" && part=$(mktemp) || exit 1
	trap 'rm -f "$part"' EXIT
	trap : INT TERM HUP
	eddy=$2
	export EDDY_DATE="$3"
	shift 3
	for word; do
		shift
		if [ "$word" = -- ] && [ -n "$range" ]; then
			set -- "$@" --jobs 1 --failures 1000000 --minimise-budget 0 -q --seeds "$range" --part "$part"
			seeds=$range range=
		fi
		set -- "$@" "$word"
	done
	"$eddy" sim "$@" 2>&1
	echo "eddy-status $?" >&2
	LC_ALL=C sed 's/^/eddy-part /' "$part" >&2
	[ -s "$part" ] && ! "$eddy" merge -q --seeds "$seeds" "$part" 2>&1 | grep -q '^missing seeds '
	exit
fi

# ---- seeds --------------------------------------------------------------------

# Seeds go up to 2^64 - 1, which is more than the shell can count. So a seed is $high * $billion + $low.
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

# Reads ranges of seeds, and prints A..B for each of their chunks.
chunks() {
	while read -r range; do
		go_to "${range%..*}"
		while is_at_most "${range#*..}"; do
			from=$seed
			advance $((size - 1))
			is_at_most "${range#*..}" || go_to "${range#*..}"
			echo "$from..$seed" || return
			advance 1
		done
	done
}

# ---- the command line ---------------------------------------------------------

# In an installation this script lies beside eddy. Relative paths begin at $here, or at --remote on the machines.
folder=$(cd "$(dirname "$0")" && pwd) || exit 1
if [ -x "$folder/eddy" ]; then
	here=$(pwd) eddy=$folder/eddy self=$folder/${0##*/}
else
	here=$(cd "$folder/../.." && pwd) eddy=${BUILD:-build}/bin/eddy self=
fi

seeds=1..10000 chunk=100 dir=sweep remote=$here sshlogin=${SSHLOGIN:-:} junit='' summary=''
while [ $# -gt 0 ]; do
	case $1 in
	--help) echo "$usage" && exit 0 ;;
	--seeds | --chunk | --sshlogin | --remote | --dir | --junit | --summary)
		[ $# -gt 1 ] || bad "$1: a value is missing"
		case $1 in
		--seeds) seeds=$2 ;;
		--chunk) chunk=$2 ;;
		--sshlogin) sshlogin=$2 ;;
		--remote) remote=$2 ;;
		--dir) dir=$2 ;;
		--junit) junit=$2 ;;
		--summary) summary=$2 ;;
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
what="--seeds $seeds --chunk $chunk -- $*"

# The reports are for the merge, also if they stand among the flags. These then always have a "--", before the node's.
before=
for word; do
	shift
	case $before/$word in
	--/*) set -- "$@" "$word" && continue ;;
	--junit/*) junit=$word ;;
	--summary/*) summary=$word ;;
	/--junit=*) junit=${word#*=} ;;
	/--summary=*) summary=${word#*=} ;;
	/--junit | /--summary) ;;
	*) set -- "$@" "$word" ;;
	esac
	case $word in -- | --junit | --summary) before=$word ;; *) before= ;; esac
done
case $before in '') set -- "$@" -- ;; --?*) bad "$before: a value is missing" ;; esac

# ---- the sweep ----------------------------------------------------------------

absolute() { case $1 in /* | '') printf '%s\n' "$1" ;; *) printf '%s\n' "$PWD/$1" ;; esac }

# merge ARGUMENT...: the output goes to $dir/merged.
merge() { (cd "$here" && "$eddy" merge -q --seeds "$seeds" "$@" >"$dir/merged"); }

# said SCRIPT: picks lines of that output with sed(1).
said() { LC_ALL=C sed -n "$1" "$dir/merged"; }

# distribute RANGES FOLDER JOBLOG flag...: runs each chunk on some machine. A signal only ends GNU parallel.
distribute() {
	ranges=$1 results=$2 joblog=$3
	shift 3
	[ -n "$ranges" ] && [ -z "$stopped" ] || return
	[ ! -s "$joblog" ] || joblog=+$joblog
	set -- "$remote" "$eddy" "$date" "$@"
	for word; do
		shift
		set -- "$@" "$(escape "$word")"
	done
	echo "$ranges" | chunks | parallel --will-cite --quote --sshlogin "$sshlogin" --joblog "$joblog" --retries 3 \
		--results "$results/{}" "${self:-$remote/harness/search/eddy-sweep.sh}" --run '{}' "$@" \
		>/dev/null 2>"$dir/stderr" &
	trap 'stopped=yes; kill $! 2>/dev/null; wait $!' INT TERM HUP
	wait $!
	trap - INT TERM HUP
	grep -a -v -E '^eddy-(part|status) ' "$dir/stderr" >"$dir/errors"
	rm "$dir/stderr"
}

# collect FOLDER: takes the parts out of what the machines have sent.
collect() {
	for sent in "$1"/*.err; do
		[ ! -f "$sent" ] || { LC_ALL=C sed -n 's/^eddy-part //p' "$sent" >"${sent%.err}.part" && rm "$sent"; }
	done
}

# Runs the first seed. That tries the flags, and its part says what the program is and does now.
probe() {
	distribute "$first..$first" "$dir/probe" /dev/null "$@"
	if grep -q -s -x 'eddy-status 254' "$dir/probe/$first..$first.err"; then
		cat "$dir/probe/$first..$first" >&2
		bad "eddy does not take these flags"
	fi
	collect "$dir/probe"
	[ -s "$dir/probe/$first..$first.part" ]
}

merge_chunks() {
	collect "$dir/chunks"
	merge "$@" "$dir/chunks"
	status=$?
	[ $status -ne 254 ] || [ -s "$dir/merged" ] || bad "to start over, remove $dir or name another one with --dir"
}

began=$(date +%s) stopped=''
dir=$(absolute "${dir:-.}") junit=$(absolute "$junit") summary=$(absolute "$summary")
rm -rf "$dir/probe" && mkdir -p "$dir/chunks" "$dir/probe" || exit 2

# GNU parallel measures command lines with the first `echo` in PATH, and a checkout has a node of that name.
if [ "$(env echo works 2>&1 </dev/null)" != works ]; then
	ln -s /bin/echo "$dir/probe/echo" && PATH=$dir/probe:$PATH
fi

# Until the end, the reports say that all seeds are missing.
[ ! -f "$summary" ] || merge --summary "$summary" "$dir/probe"
[ -p "$junit" ] || [ -c "$junit" ] || merge ${junit:+--junit "$junit"} "$dir/probe" || [ $? -ne 254 ] || exit 254
[ ! -e "$dir/command" ] || [ "$(cat "$dir/command")" = "$what" ] ||
	bad "$dir belongs to another sweep: $(cat "$dir/command")"
rm -f "$dir/failing" "$dir/summary.json"

# All chunks simulate the same date, on whichever day they run. The second form of date(1) is that of the BSDs.
date=${EDDY_DATE:-$(date -u -d tomorrow +%F 2>/dev/null || date -u -v+1d +%F)}
[ ! -s "$dir/date" ] || date=$(cat "$dir/date")

if ! probe "$@"; then
	cat "$dir/probe/$first..$first" "$dir/errors" 2>/dev/null | tail -n 5 >&2
	echo "seeds $seeds: 0 passed, 0 failed, since no machine has run the first one; in $dir"
	exit 2
fi
printf '%s\n' "$what" >"$dir/command" && echo "$date" >"$dir/date" || exit 2

# Earlier chunks must agree with the probe. They alone say what is missing, so that chunks keep their bounds.
merge_chunks "$dir/probe"
merge_chunks
distribute "$(said 's/^missing seeds //p')" "$dir/chunks" "$dir/joblog" "$@"
merge_chunks --summary "$dir/summary.json" ${junit:+--junit "$junit"}

# ---- what came of it ----------------------------------------------------------

figure() { sed -n "s/.*\"$1\": \\([0-9]*\\).*/\\1/p" "$dir/summary.json"; }

[ -z "$summary" ] || cat "$dir/summary.json" >"$summary" || exit 2
# If a kind of operation never succeeded, the first seed stands for all.
said "s/^\\(first \\)\\{0,1\\}failing seed \\([0-9]*\\); again with:/\\2/p; s/^to see one run:/$first/p" >"$dir/failing"
cat "$dir/failing"
# shellcheck disable=SC2016 # sed's last line
said '/^\(first \)\{0,1\}failing seed /d; /^to see one run:/d; $!p; $s/.*: \(the workload failed\)$/\1/p'
runs=$(figure runs) failed=$(wc -l <"$dir/failing")
if [ -n "$(said '/^missing seeds /p; /: the workload failed$/p')" ]; then
	status=2
	tail -n 5 "$dir/errors" >&2
	[ -z "$(figure missing)" ] || echo "$(figure missing) seeds are missing: run the same command again to continue with them"
elif [ $status -ne 0 ]; then
	status=$((failed > 0 ? 1 : 2))
fi
echo "seeds $seeds: $((runs - failed)) passed, $((failed)) failed in $(($(date +%s) - began)) s; in $dir"
exit $status
