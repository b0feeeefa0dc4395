# shellcheck shell=sh disable=SC2154 # tests/scripts/lib.sh sets the variables
#
# What the tests of labs share. It ends the script if there is no Python, which most labs need.

eddy=$(cd "$build/bin" && pwd)/eddy
has_python 9 || skip_rest "$0: no python3 from 3.9 on"

# fails_at STAGE REASON FLAGS...: `eddy lab` must fail at this stage, for this reason.
fails_at() {
	fails_pattern="^ *$1 .* 0/[0-9]+ .*$2"
	shift 2
	says 1 "$fails_pattern" "$eddy" lab --minimise-budget 0 "$@"
}

# solve LAB SUFFIX FOLDER: puts the solution into a student's folder.
solve() {
	for file in "tests/programs/labs/$1/node.$2" "tests/programs/labs/$1"/*-[0-9]*; do
		[ ! -e "$file" ] || sed 's|"\.\./|"|' "$file" >"$3/${file##*/}"
	done
	[ "$2" != c ] || cp tests/programs/labs/*.h "$3"
	for file in "$3"/repair.*; do
		[ ! -e "$file" ] || { sed -f "tests/programs/labs/$1/repair.sed" "$file" >"$scratch/mended" && cp "$scratch/mended" "$file"; }
	done
}
