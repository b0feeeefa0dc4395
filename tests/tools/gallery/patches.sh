# shellcheck shell=bash
#
# What the scripts share that plant bugs: reading a patch's description, building an eddy with the patch, and running it.
# COMPILE and LIBRARIES come from the Makefile.

# patch_of NAME: prints the path of a patch of the gallery, of a mutant, or of a bug of the Raft in Python.
patch_of() {
	local folder

	for folder in tests/broken tests/broken/mutants tests/broken/raft; do
		[ ! -e "$folder/$1.patch" ] || { echo "$folder/$1.patch" && return; }
	done
	echo "There is no planted bug '$1' in tests/broken/." >&2
	return 1
}

# patch_field PATCH KEY: prints a field of a patch's description.
patch_field() { sed -n "/^--- /q;s/^$2:[[:space:]]*//p" "$1"; }

# patch_copies PATCH DIRECTORY: makes the directory anew, with patched copies of the files that the patch changes.
patch_copies() { rm -rf "$2" && tests/tools/gallery/plant.py "$1" "$2"; }

# patch_link DIRECTORY BUILD: compiles these copies, and links them before the libraries of BUILD to DIRECTORY/eddy.
# Headers that the patch does not change are found beside the original.
patch_link() {
	local directory=$1 built=$2 file object objects=() compile libraries

	read -ra compile <<<"${COMPILE:-}"
	read -ra libraries <<<"${LIBRARIES:-}"
	[ ${#compile[@]} -gt 0 ] || { echo 'to be called by make' && return 1; }
	while read -r file; do
		object=${file%.c}.o
		"${compile[@]}" -w -iquote "$(dirname "${file#"$directory/"}")" -c -o "$object" "$file" || return 1
		objects+=("$object")
	done < <(find "$directory" -name '*.c')
	"${compile[@]}" -o "$directory/eddy" "$built/obj/harness/main.o" "${objects[@]}" "$built/libharness.a" \
		"$built/libcommon.a" "${libraries[@]}"
}

# patch_simulate PATCH EDDY FLAG...: does the run of a patch, with further flags of eddy.
patch_simulate() {
	local run flags arguments=()

	run=$(patch_field "$1" Run)
	read -ra flags <<<"${run%% -- *}"
	[[ $run != *' -- '* ]] || read -ra arguments <<<"-- ${run#* -- }"
	"$2" sim --node "$(patch_field "$1" Node)" "${flags[@]}" "${@:3}" "${arguments[@]}" 2>&1
}

# Reads the output of a sweep, and prints its first failing seed.
first_failing_seed() { sed -n 's/^first failing seed \([0-9]*\).*/\1/p' | head -n 1; }

# Prints the gallery as a table in Markdown, from the descriptions of its patches.
patch_table() {
	local patch name

	echo '| name | bug | algorithm | workload | found by: as |'
	echo '|---|---|---|---|---|'
	for patch in $(printf '%s\n' tests/broken/*.patch | LC_ALL=C sort); do
		name=$(basename "$patch" .patch)
		awk -v name="$name" '
		/^--- / { exit }
		{ key = $1; sub(/^[^:]*:[ \t]*/, ""); field[key] = $0 }
		END {
			sub(/.*-w /, "", field["Run:"]); sub(/ .*/, "", field["Run:"])
			gsub(/[|]/, " or ", field["Found:"]); gsub(/\\/, "", field["Found:"])
			printf "| [%s](%s.patch) | %s | %s | %s | %s |\n", name, name, field["Bug:"],
			    field["Algorithm:"], field["Run:"], field["Found:"]
		}' "$patch"
	done
}
