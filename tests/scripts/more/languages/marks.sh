#!/bin/sh
#
# The marks beside the lines are true: they agree with gcov and with Go's coverage, and they show callbacks and races.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='marks: '
. tests/programs/source/lib.sh
marks="$root/tests/scripts/more/languages/marks.py"

# A node is killed in the end, so it must write its counts after each step.
cat >dump.c <<'EOF'
#include <stddef.h>
#include <stdint.h>
void __gcov_dump(void), __gcov_reset(void), __real_node_turn(void *, int64_t);
void __real_node_receive(void *, const char *, size_t);
static void save(void) { __gcov_dump(), __gcov_reset(); }
void __wrap_node_turn(void *n, int64_t now) { __real_node_turn(n, now), save(); }
void __wrap_node_receive(void *n, const char *s, size_t l) { __real_node_receive(n, s, l), save(); }
EOF

# observes WORKLOAD FLAG...: simulates a short run, whose lines are then in store/latest/source.json.
observes() {
	rm -rf store
	"$eddy" sim -w "$@" --seed 3 --date 2020-01-01 --store store --transcript >observed 2>&1
	[ -s store/latest/source.json ] || { cat observed && return 1; }
}

# counts WORKLOAD FLAG...: the same run of an instrumented program. It must have the same messages.
counts() {
	rm -rf counted
	"$eddy" sim -w "$@" --seed 3 --date 2020-01-01 --store counted >said-counted 2>&1
	python3 "$marks" same store/latest counted/latest
}

# with_gcov SOURCE WORKLOAD FLAG...: the source may include the files in $headers.
headers=
with_gcov() {
	name=$(basename "$1" .c) about="marks: $1: "
	cp "$root/$1" "$name.c" && shift
	set -- "$@" --cooperative --rate 15 --time-limit 2
	check 'is observed' observes "$@" --bin "$name.c"
	echo "#include \"node.h\"
int node_main(const struct program *, int, char **);
extern const struct program $(echo "$name" | tr - _)_program;
int main(int argc, char **argv) { return node_main(&$(echo "$name" | tr - _)_program, argc, argv); }" >main.c
	check 'builds for gcov' gcc -O0 --coverage -D_GNU_SOURCE -I"$root" -I"$root/common" -c "$name.c"
	check 'and links' gcc --coverage -I"$root" -I"$root/common" -o counting "$name.o" main.c dump.c \
		-Wl,--wrap=node_turn,--wrap=node_receive "$(dirname "$eddy")/../libcommon.a" -ljansson -lbsd -lz -lm
	check 'repeats the run' counts "$@" --bin ./counting
	rm "$name.gcda" # a stored run also calls describe()
	"$eddy" sim -w "$@" --bin ./counting --seed 3 --date 2020-01-01 -q --minimise=false >/dev/null 2>&1
	gcov -t "$name.c" >"$name.gcov" 2>/dev/null
	for file in "$name.c" $headers; do
		check "has the lines of gcov in $file" python3 "$marks" gcov store/latest "$file" "$name.gcov"
	done
}

# with_cover SOURCE WORKLOAD FLAG...
with_cover() {
	name=$(basename "$1") about="marks: $1: "
	cp "$root/$1" "$name" && shift
	check 'is observed' observes "$@" --bin "$name"
	go tool cover -mode=set -var=Cover "$name" | sed -E 's/Cover\.Count\[([0-9]+)\] = 1/covered(\1)/g' >covering.go
	cat >>covering.go <<-'EOF'
		func covered(i int) {
			if Cover.Count[i] == 0 {
				Cover.Count[i] = 1
				println("covered", i)
			}
		}
	EOF
	check 'repeats the run' counts "$@" --bin covering.go
	check "has the lines of Go's coverage" python3 "$marks" go store/latest "$name" covering.go counted/latest
}

if has gcov && has gcc; then
	faults='--node-count 3 --nemesis partition --nemesis-interval 1'
	# shellcheck disable=SC2086 # words
	{
		with_gcov nodes/echo.c echo --node-count 1
		with_gcov nodes/unique-ids.c unique-ids --node-count 2
		with_gcov nodes/broadcast-plain.c broadcast $faults
		with_gcov nodes/g-counter-plain.c g-counter --node-count 2
		with_gcov nodes/kafka-plain.c kafka $faults --strict # or the inspection is off the record
		with_gcov nodes/txn-rw-register-plain.c txn-rw-register $faults --consistency-models read-committed
		with_gcov nodes/consensus/lin-kv-plain.c lin-kv --node-count 3 --concurrency 6
		with_gcov tests/programs/source/third.c echo --node-count 1
		with_gcov tests/programs/source/shapes.c echo --node-count 2
		headers='parts-odd.h parts-even.h'
		with_gcov tests/programs/source/parts.c echo --node-count 1
	}
	check 'so has the listing' python3 "$marks" listing store/latest parts.gcov
fi
if has go; then
	with_cover tests/programs/source/echo.go echo --node-count 1 --rate 10 --time-limit 1
	with_cover tests/programs/source/later.go echo --node-count 2 --rate 10 --time-limit 1
	with_cover tests/bench/flood.go broadcast --node-count 2 --rate 5 --time-limit 1

	about='marks: '
	check 'a callback' says 1 . "$eddy" sim -w echo --node-count 2 --rate 10 --time-limit 1 --bin later.go -- wrong
	check 'has run in another step' has_line "^ +$(line_of later.go CALLED) \\* \\|"
	check 'but not all of it' has_line "^ +$(line_of later.go NEVER)   \\|"
fi

about='marks: '
check 'a data race' says 255 . "$eddy" sim -w echo --node-count 1 --rate 10 --time-limit 1 --race-detector \
	--store store --bin racing.c
check 'is marked at its line' points_at racing.c READS 'races here'
check 'with the other access' points_at racing.c WRITES 'is the other access'
check 'and no function twice' test -z "$(grep -E '^ +[0-9]+ . \|' "$said" | cut -c 1-5 | sort | uniq -d)"
finish
