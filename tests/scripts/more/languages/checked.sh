#!/bin/sh
#
# The checked build names each mistake of tests/programs/checked/mistakes.c with its lines, and accuses no right
# program.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='checked build: '
eddy=$(cd "$build/bin" && pwd)/eddy
cp tests/programs/checked/*.c "$scratch" && cd "$scratch" || exit 1

# simulate PROGRAM [ARGUMENT...]
simulate() {
	program=$1
	shift
	"$eddy" sim echo "./$program" --checked --cooperative --turn-limit 600 --node-count 1 --rate 20 --time-limit 1 \
		--minimise-budget 0 -- "$@"
}

# reports PROGRAM MISTAKE STATUS TEXT LINES
reports() {
	says_text "$3" "$4" unwrapped simulate "$1" --mistake "$2" && has_line 'mistakes\.c:[0-9]' &&
		lacks 'AddressSanitizer|Assertion' || return
	for line in $5; do
		has_line "mistakes\.c:${line}[: ]" || return
	done
}

is_clean() { says 0 '^Valid' simulate "$1" && lacks 'warning'; }
builds_silently() { "$eddy" build --checked "$1" >"$said" 2>&1 && lacks .; }

awk '
	/^\/\* (error|warning): / { status = $2 == "error:" ? 255 : 0; sub(/^[^:]*: /, ""); sub(/ \*\/$/, ""); text = $0 }
	/^MISTAKE\(/ { name = substr($0, 9, length($0) - 9); lines = "" }
	/\/\* named \*\// { lines = lines " " NR }
	/^}/ && name != "" { print name "|" status "|" text "|" lines; name = "" }' mistakes.c >expected

check 'the mistakes build with all checks' builds_silently mistakes.c
check 'without one, the node is clean' is_clean mistakes
while IFS='|' read -r name ending text lines; do
	check "$name" reports mistakes "$name" "$ending" "$text" "$lines"
done <expected
check 'unusual styles build with all checks' builds_silently unusual.c
check 'and are clean' is_clean unusual

# ---- with fewer checks --------------------------------------------------------

printf '#!/bin/sh\ncase "$*" in *-fsanitize=*) exit 1 ;; esac\nexec %s "$@"\n' "${CC:-cc}" >plain-cc
chmod +x plain-cc
check 'a compiler without sanitizers' says 0 'checked without AddressSanitizer' \
	env CC=./plain-cc "$eddy" build --checked -o bare mistakes.c
grep -E '^(hands_over|stores_borrowed|sends_twice|keeps_message|narrow_target|no_peer|stores_into)' expected >some
while IFS='|' read -r name ending text lines; do
	check "still finds $name" reports bare "$name" "$ending" "$text" "$lines"
done <some

# with_code STATUS REGEX CODE: builds the right node with one more line.
with_code() {
	mkdir -p other && { cat unusual.c && echo "$3"; } >other/unusual.c &&
		says "$1" "$2" "$eddy" build --checked other/unusual.c
}
check 'a comma in a compound literal' with_code 0 'without the types' \
	'json_t *f(void) { return json_pack("s", (char[]){65, 0}); }'
check 'a declaration of a function of jansson' with_code 0 'without its formats' 'json_t *json_array(void);'
check 'the node is still clean' is_clean unusual
check 'a second process' with_code 0 'only by the sanitizers.* calls fork' 'int fork(void); int f(void) { return fork(); }'

# ---- what the checked build must not change -------------------------------------

# builds_with CODE: the same, and the build has all checks.
builds_with() { { cat unusual.c && echo "$1"; } >other/unusual.c && builds_silently other/unusual.c; }

if has objcopy; then
	check 'functions with names from libc and the runtime' builds_with \
		'void read(void) { abort(); } void send_message(void) { abort(); }'
	check 'replace nothing there' is_clean unusual
fi

# shellcheck disable=SC3045 # dash, bash and the BSDs' sh all have this flag
as_in_class() (ulimit -v 2097152 && "$@")

if as_in_class "$eddy" --version >/dev/null 2>&1; then
	check 'a build under the limit of a class' as_in_class builds_with \
		'__attribute__((constructor)) static void begin(void) { fopen("has-run", "w"); }'
	check 'runs no code of the node' test ! -e has-run
fi
finish
