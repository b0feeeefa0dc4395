#!/bin/sh
#
# clean.sh [FILE...]: our nodes, the tutorial's steps and the labs' solutions get all checks, and have neither an error
# in C nor a warning. SEEDS=n sets the runs of each (3).

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='clean in the checked build: '
eddy=$build/bin/eddy
export XDG_CACHE_HOME="$scratch/cache"

# is_clean STATUSES FILE ARGUMENT...: the first is a pattern for the exit status.
is_clean() {
	statuses=$1 name=${2##*/}
	shift 2
	"$eddy" sim --seeds "${SEEDS:-3}" --jobs 1 --minimise=false "$@" >"$said" 2>&1
	echo "status $?" >>"$said"
	has_line "^status $statuses\$" && lacks "error in C|^eddy: warning: [^ ]*\\.[ch]:|$name is (not checked|checked without)"
}

# Prints the workload of a lab's folder.
workload_of() { if [ -d "workloads/$1" ]; then echo "$1"; else echo "${1%-*}"; fi; }

[ $# -gt 0 ] || set -- nodes/*.c nodes/*/*.c docs/tutorial/steps/*/*.c tests/programs/labs/*/node.c
for file; do
	base=$(basename "$file" .c) folder=$(basename "${file%/*}")
	case $file in
	docs/tutorial/steps/1.3/*) ;; # the chapter shows its error
	docs/*/lin-kv-plain.c)
		check "$file" is_clean '[01]' "$file" lin-kv "$file" --node-count 3 --concurrency 2n --rate 20 \
			--time-limit 15 --nemesis partition,kill --nemesis-interval 3 -- --data-dir disk
		;;
	docs/*-kv.c) check "$file" is_clean '[01]' "$file" "${base%-kv}" "$file" --node-count 3 --rate 20 --time-limit 10 ;;
	docs/*) check "$file" is_clean '[01]' "$file" "${base%-plain}" "$file" --node-count 3 --rate 20 --time-limit 10 ;;
	nodes/*) check "$file" is_clean 0 "$file" "$file" --swarm ;;
	*) # a solution only promises to pass its stages
		check "$file" is_clean '[012]' "$file" "$(workload_of "$folder")" "$file" --node-count 3 --rate 20 \
			--time-limit 15 --nemesis partition,kill --nemesis-interval 3 -- --data-dir disk
		;;
	esac
done
finish
