#!/bin/sh
#
# eddy's own trouble gives no verdict and no grade, but one line and the exit status 255.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
about='trouble: '
. tests/programs/class/lib.sh
root=$PWD
moody=$root/tests/programs/vtime/moody.py
example=$root/workloads/echo/example.py

# limited OPTION VALUE COMMAND...: runs the command under this limit of ulimit.
limited() (
	ulimit "$1" "$2" && shift 2 && "$@"
)

# gives_up REASON COMMAND...
gives_up() {
	reason=$1
	shift
	gives_up_output=$("$@" 2>&1)
	gives_up_status=$?
	printf '%s\n' "$gives_up_output"
	[ $gives_up_status -eq 255 ] && printf '%s\n' "$gives_up_output" | grep -q -E "^eddy: cannot go on: .*$reason" &&
		! printf '%s\n' "$gives_up_output" | grep -q -E 'FAILED|[Ii]nvalid|not valid|failing seed|points'
}

# ---- files that cannot grow ---------------------------------------------------

short() { gives_up 'File too large' limited -f 4 "$eddy" "$@"; }
check 'files: test' short test -w echo --bin "$example" --time-limit 1 --rate 100 --store "$scratch/store"
check 'files: sim' short sim -w echo --node echo --store "$scratch/store"
check 'files: a sweep' short sim -w echo --node echo --seeds 1..3 --store "$scratch/store"
check 'files: cases' short cases --workload echo --brief --harness sim --jobs 1 --store "$scratch/cases"
check 'files: a challenge' short glomers 1 "$example" --search 0 --out "$scratch/challenge"

# ---- descriptors and memory ---------------------------------------------------

few() { gives_up '[Tt]oo many open files' limited -n 14 "$eddy" "$@"; }
check 'descriptors: test' few test -w echo --bin "$example" --time-limit 1 --store "$scratch/store"
check 'descriptors: a sweep' few sim -w echo --bin "$moody" --cooperative --seeds 1..3 --jobs 1 -- after 0
check 'descriptors: a search' few sim -w echo --bin "$moody" --cooperative --explore -- after 0
check 'descriptors: a lab' few lab --in "$solved" --lab "$lab" --jobs 1 --out "$scratch/results"
mkdir "$scratch/class" && cp -R "$solved" "$scratch/class/ada"
check 'descriptors: a class' says 2 '^0 of 1 submissions graded' limited -n 14 "$eddy" lab grade "$scratch/class" \
	--lab "$lab" --confine limits --jobs 1 --out "$scratch/marks"
check 'memory: a sweep' gives_up 'out of memory' limited -v 200000 "$eddy" sim -w echo --node echo --rate 100000 \
	--time-limit 100000 --seeds 1..2 --jobs 1

# ---- a node's own disk --------------------------------------------------------

# on_small_disk COMMAND...: its temporary directory has room for 64 KiB.
on_small_disk() {
	# shellcheck disable=SC2016 # for the inner shell
	TMPDIR=$scratch/small unshare -rm sh -c 'mount -t tmpfs -o size=64k small "$TMPDIR" && exec "$@"' sh "$@"
}

mkdir "$scratch/small"
writer="sim -w echo --bin $moody --turn-limit 600 --time-limit 5"
needs_tracing
if on_small_disk true 2>/dev/null; then
	check 'a node with room for its files' "$eddy" $writer -- writer
	check 'a node on a full disk' gives_up 'where nodes keep their files, is full' \
		on_small_disk "$eddy" $writer -- writer
else
	echo 'skipped a node on a full disk: no file system can be mounted here'
fi
finish
