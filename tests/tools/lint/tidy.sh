#!/bin/sh
#
# `make tidy`: formatting, linters, and the project's own rules. What they find is
# printed with its file and line. Needs a finished build, since some rules are
# about object files, and in TIDY_FLAGS the compiler's -D and -I flags. The arguments
# choose parts, as in tests/scripts/parts.sh.

# Lists of files and flags are meant to be split.
# shellcheck disable=SC2086,SC2046,SC2016
set -u
cd "$(dirname "$0")/../../.." || exit 1
flags=${TIDY_FLAGS:-}
. tests/scripts/lib.sh
. tests/scripts/parts.sh
. tests/tools/lint/files.sh

sources=$(find common harness nodes workloads tests -type f -name '*.[ch]' | sort)
scripts=$(find_files -name '*.sh')
makefiles=$(echo Makefile harness/make/*.mk)
# With their headers, which are linted as files of their own: it may be that only old tests include them.
new_tests=$(printf '%s\n' $sources | grep '^tests/' | not_old)
# The core: it must not use clocks, randomness, output or global state.
core=$(find nodes common -type f -name '*.c' ! -path common/runtime/stdio.c ! -path common/runtime/turns.c \
	! -path 'common/runtime/*main.c' ! -path 'common/checked/*' | sort)

# ---- tools ------------------------------------------------------------------

formatted() { clang-format --dry-run -Werror $sources docs/tutorial/steps/*/*.[ch]; }

# Old unit tests are left out. DEPTH limits the paths that the analyzer follows in one function.
linted() {
	# The analyzer allocates much, and page faults are slow in a virtual machine.
	export GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=16777216
	clang_tidy=$(harness/make/llvm.sh clang-tidy)
	tidy_flags="-x c -std=c23 $flags -Itests/tools/lint/include $(pkg-config --cflags cmocka)"
	tidy_flags="$tidy_flags -Xclang -analyzer-config -Xclang max-nodes=${DEPTH:-40000}"
	# The analyzer does not know how Clang spells va_start() in C23, and would take every list for unset.
	tidy_flags="$tidy_flags -D__builtin_c23_va_start=__builtin_va_start"
	printf '%s\n' $(printf '%s\n' $sources | grep '\.c$' | grep -v '^tests/unit/') $new_tests | sort -u |
		FLAGS=$tidy_flags xargs -P "$processors" -n 1 sh -c '"$0" --quiet "$1" -- $FLAGS 2>/dev/null' "$clang_tidy" |
		grep -E ':[0-9]+: (error|warning): ' | sort -u >"$scratch/clang-tidy"
	sed "s|^$(pwd)/||" "$scratch/clang-tidy"
	[ ! -s "$scratch/clang-tidy" ]
}

# cppcheck needs the macros of jansson and libbsd, but not all of /usr/include. It does not know _Noreturn.
# Debian's version has no C23 either, so it reads constexpr as the nearest thing in C11.
checked() {
	mkdir "$scratch/include"
	ln -s "$(pkg-config --variable=includedir jansson)"/jansson*.h "$scratch/include"
	in_old_headers=$(old_files | sed -n 's/.*\.h$/--suppress=*:&/p')
	cppcheck --quiet --error-exitcode=1 --enable=warning,performance,portability --inline-suppr --std=c11 -j "$processors" \
		--template='{file}:{line}: {message} [{id}]' --suppress='*:/usr/*' --suppress="*:$scratch/*" \
		--suppress=funcArgOrderDifferent --suppress='nullPointer:tests/*' $in_old_headers \
		--language=c -D__linux__ '-D_Noreturn=__attribute__((noreturn))' '-Dconstexpr=static const' \
		-I"$scratch/include" \
		$(echo " $flags" | sed 's/ -isystem */ -I/g') \
		common harness nodes workloads $new_tests
}

shell_checked() { shellcheck $scripts .ci/run; }

# ---- the project's own rules --------------------------------------------------

# Each rule prints what breaks it.

# Some awks count bytes and others characters. In the C locale all count bytes, so a UTF-8 character is made one byte.
text_rules() {
	LC_ALL=C awk '
	function complain(what) { print FILENAME ":" FNR ": " what }
	FNR == 1 && FILENAME ~ /\.[ch]$/ && !/^\/[*\/]/ { complain("a file opens with a comment that says why it exists") }
	/[ \t\r]$/ { complain("white space at the end of the line") }
	/^\t* \t/ || (/^        / && FILENAME ~ /\.[ch]$/) { complain("spaces where a tab belongs") }
	/TO[D]O|FIX[M]E|(^|[^X])XX[X]([^X]|$)/ { complain("something is left to be done") }
	FILENAME ~ /\.[ch]$/ {
		line = $0
		gsub(/([\302-\337]|[\340-\357][\200-\277]|[\360-\364][\200-\277][\200-\277])[\200-\277]/, "x", line)
		while ((at = index(line, "\t")) > 0)
			line = substr(line, 1, at - 1) sprintf("%" (8 - (at - 1) % 8) "s", "") substr(line, at + 1)
		if (length(line) > 120)
			complain("longer than 120 columns")
	}' $sources $scripts $makefiles .ci/run
}

# rows_below HEADING: prints the folders in the table of this section of harness/README.md.
rows_below() { sed -n "/^#* $1\$/,/^#/"'s,^| `\(harness/[a-z/]*\)/` |.*,\1,p' harness/README.md; }

# The folders of eddy, the lowest first. Each may use those before it, and common/. The layers inside a top folder take
# its place, so they cannot change the order of the top folders.
layers=$(for top in $(rows_below 'The folders' | grep -x 'harness/[a-z]*'); do
	rows_below 'Layers inside a folder' | grep -E "^$top(/|\$)" || echo "$top"
done | xargs)
# Two folders may use less than their top folders. So the rules must also hold in an order that has them earlier.
searches=harness/search/explore
lower_layers=$(echo "$layers" | sed "s, harness/cluster/compile,,; s,harness/network,harness/cluster/compile &,
	s, $searches,,; s,harness/shrink ,$searches &,")
# For awk: a file is in the layer of the nearest folder that has one. If none has, its layer is 0.
layer_of='
	BEGIN { count = split(layers, names, " "); for (i = 1; i <= count; i++) ranks[names[i]] = i }
	function layer_of(path) {
		while (sub("/[^/]*$", "", path))
			if (path in ranks)
				return ranks[path]
		return 0
	}'

# Headers in the same folder and public ones (in common/ and the algorithms' folders) are included by their bare names,
# others by their path from the root. Nodes never include the harness, and common/ knows no algorithm. The argument
# is an order of layers, as it is for the next rule.
layer_rules() {
	current=$(printf '%s\n' $sources | grep -v '^tests/')
	grep -n '^#include "' $current |
		awk -F '[:"]' -v layers="$1" -v algorithms=" $(printf '%s\n' nodes/*/*/*.h | sed 's,.*/,,' | xargs) " "$layer_of"'
	function rank(path) { return path ~ "^workloads/" ? ranks["harness/run"] : layer_of(path) }
	function exists(path, line) { return (getline line <path) >= 0 && close(path) == 0 }
	function complain(what) { print $1 ":" $2 ": " what }
	$1 ~ "^harness/.*/" && rank($1) == 0 { complain("its folder has no row in harness/README.md"); next }
	{
		folder = $1; sub("/[^/]*$", "", folder)
		if ($1 ~ "^nodes/([^/]*/)?[^/]*$" && ($4 ~ "/" || $4 !~ /\.h$/))
			complain("a program includes only public headers, by their bare names")
		else if ($1 ~ "^nodes/" && $4 ~ "^common/")
			complain("an algorithm includes only the public headers of common/, by their bare names")
		else if ($4 ~ "^nodes/" || (index(algorithms, " " $4 " ") && $1 !~ "^nodes/"))
			complain("only nodes include the header of an algorithm, and by its bare name")
		else if ($4 ~ /^([a-z_]*_internal|raft_state)\.h$/ && !exists(folder "/" $4))
			complain($4 " is private to another folder")
		else if ($4 !~ "/") {
			if (!exists(folder "/" $4) && !exists("common/" $4) && !index(algorithms, " " $4 " "))
				complain($4 " is neither beside this file nor public: name its path")
		} else if ($4 ~ "^harness/" && $1 !~ "^(harness|workloads)/")
			complain("only eddy and workloads may include " $4)
		else if ($1 != "harness/main.c" && rank($4) > rank($1))
			complain($4 " belongs to a higher layer (see harness/README.md)")
	}'
	echo "$current" | grep -v -e '^workloads/' -e '/catalogue\.h$' | grep '\.h$' | awk -F / '
		$NF in seen { print $0 ":1: " seen[$NF] " has the same name" }
		{ seen[$NF] = $0 }'
}

# A header can declare what a higher layer defines, so the includes do not tell all. An object must not need a symbol
# from a higher layer either. The order is common/, the algorithms, the programs in nodes/, eddy's layers with
# the workloads just above run, and last harness/main.c. Only nodes may use the symbols of nodes.
layer_symbol_rules() {
	objects=$(printf '%s\n' $sources | sed -n '/^tests\//!s/\.c$/.o/p')
	# Some sources are only built on other systems.
	objects=$(cd "$build/obj" && ls $objects 2>/dev/null)
	(cd "$build/obj" && nm -A -P -g $objects) | sed 's/\.o: /.c /' | awk -v layers="$1" "$layer_of"'
	function rank(path, parts, depth) {
		depth = split(path, parts, "/")
		if (parts[1] == "common")
			return -2
		if (parts[1] == "nodes")
			return depth > 3 ? -1 : 0
		if (parts[1] == "workloads")
			return ranks["harness/run"] + 0.5
		return depth > 2 ? layer_of(path) : count + 1
	}
	$3 ~ /^[Uvw]$/ { users[++uses] = $1; symbols[uses] = $2; next }
	{ definers[$2] = $1 }
	function is_above(definer, user) { return rank(definer) > rank(user) || (definer ~ /^nodes\// && user !~ /^nodes\//) }
	END {
		if (uses == 0)
			print "Makefile", "build", "no objects were found"
		for (i = 1; i <= uses; i++)
			if (symbols[i] in definers && is_above(definers[symbols[i]], users[i]))
				print users[i], symbols[i], definers[symbols[i]]
	}' | while read -r source name definer; do
		# A macro or an inline function may hide the name.
		line=$(where "$source" "$name")
		echo "$source:${line:-1}: $name belongs to a higher layer ($definer)"
	done
}

# The folders of common/, the lowest first, as its README lists them. Each may use only the folders before it, by a
# header or by a symbol. A public header belongs to the folder of its C file. The files of a main() are above all.
common_layer_rules() {
	order=$(sed -n '/^## The layers$/,/^#/s,^| \[\([a-z]*\)/\].*,common/\1,p' common/README.md | xargs)
	files=$(printf '%s\n' common/*/*.[ch] | grep -v -e 'main\.[ch]$' -e '^common/glibc/' -e '^common/portable/')
	{
		printf '%s\n' $files | sed 's/^/file /'
		grep -n '^#include "' $files | awk -F '[:"]' '{ print "include", $1, $2, $4 }'
		(cd "$build/obj" && nm -A -P -g $(printf '%s\n' $files | sed -n 's/\.c$/.o/p')) | sed 's/^/symbol /; s/\.o: /.c /'
	} | awk -v layers="$order" "$layer_of"'
	function stem(path) { sub(".*/", "", path); sub("[.][ch]$", "", path); return path }
	$1 == "file" && layer_of($2) == 0 { print $2 ":1: its folder has no row in common/README.md" }
	$1 == "file" && $2 ~ /\.c$/ && (!(stem($2) in home) || layer_of($2) < home[stem($2)]) { home[stem($2)] = layer_of($2) }
	$1 == "include" && ($4 ~ "/.*/" ? layer_of($4) : home[stem($4)]) > layer_of($2) {
		print $2 ":" $3 ": " $4 " belongs to a higher layer (see common/README.md)"
	}
	$1 == "symbol" && $4 ~ /^[Uvw]$/ { users[++uses] = $2; symbols[uses] = $3 }
	$1 == "symbol" && $4 !~ /^[Uvw]$/ { definers[$3] = $2 }
	END {
		for (i = 1; i <= uses; i++)
			if (symbols[i] in definers && layer_of(definers[symbols[i]]) > layer_of(users[i]))
				print users[i] ":1: " symbols[i] " belongs to a higher layer (" definers[symbols[i]] ")"
	}'
}

# Each of these files is compiled again when node.h changes. Only those that host a node or read its struct program may.
node_h_rule() {
	(cd "$build/obj" && grep -r -l -F --include='*.d' common/node.h harness workloads) | sed 's/\.d$/.c/' |
		grep -v -x -E -e 'harness/(main|cluster/(inproc|server)|source/state/c_runtime|report/finding_crash)\.c' \
			-e 'harness/(run/workload/promise|cli/(list_command|node_facts)|play/play)\.c' |
		sed 's/$/:1: it needs node.h: include node_errors.h, node_limits.h or node_about.h instead/'
}

# A new file must not inherit the place of one that is gone.
old_files_rule() {
	for file in $(old_files); do
		[ -e "$file" ] || echo "tests/tools/lint/old-files:$(where tests/tools/lint/old-files "$file"): there is no $file"
	done
}

# A script of tests/ that counts checks must be in a folder that tests/scripts/run.sh takes whole. Otherwise another
# script must call it, or CI or the soak must call its target of make.
suite_rule() {
	grep -l -x finish $scripts | grep '^tests/' | grep -v -e '^tests/scripts/quick/' -e '^tests/scripts/more/' | while read -r script; do
		target=$(awk -F : -v script="$script" '/^[a-z-]*:/ { name = $1 } /^\t/ && index($0, script) { print name }' $makefiles)
		grep -h -v '^#' $scripts | grep -q -F "$script" ||
			grep -h -v '^#' .ci/run tests/scripts/soak/soak.sh | grep -q -w -F "${target:-$script}" ||
			echo "$script:1: neither .ci/run nor tests/scripts/soak/soak.sh runs it"
	done
}

# forbid WHY PATTERN FILE...: prints each line that matches as "FILE:LINE: WHY".
forbid() {
	why=$1 pattern=$2
	shift 2
	grep -H -n -E "$pattern" "$@" | cut -d : -f 1,2 | sed "s/\$/: $why/"
}

# `struct workload` is the harness's only way to a workload. And one that Maelstrom lacks can be deleted: only its own
# folder and tests include its headers.
workload_rules() {
	product=$(printf '%s\n' $sources | grep -v '^tests/')
	address='\<(check|why|signature_of)_[a-z_]+\>'
	forbid 'a function is known by its address: add a member to struct workload' \
		"[=!]= &?$address([^(]|\$)|$address [=!]= |(\\.|->)(check|why) [=!]= [^N]" $product
	forbid 'the harness knows a workload by name: add a member to struct workload' \
		'^#include ".*workloads/|workload_find\("|workload->name, "' $(echo "$product" | grep '^harness/')
	grep -l '\.maelstrom_lacks = true' workloads/*/workload.c | cut -d / -f 2 | while read -r name; do
		forbid "$name could no longer be deleted: move what is shared to the harness" \
			"^#include \"(workloads|\\.\\.)/$name/" $(echo "$product" | grep -v "^workloads/$name/")
	done
}

# where FILE SYMBOL: prints the first line with this name.
where() { grep -n -m 1 -w "$2" "$1" | cut -d : -f 1; }

# What the core may not call: its host gives it the time and random numbers, and writes its output.
calls='time|clock|clock_gettime|gettimeofday|localtime|gmtime|rand|srand|random|srandom|drand48|arc4random.*|getrandom'
calls="$calls|getenv|secure_getenv|printf|vprintf|puts|putchar|stdout|__printf_chk|__vprintf_chk"

symbol_rules() {
	for source in $core; do
		object=$build/obj/${source%.c}.o
		nm -u "$object" | awk '{ print $2 }' | grep -x -E "$calls" | while read -r name; do
			echo "$source:$(where "$source" "$name"): the core must not use $name"
		done
		objdump -t "$object" | awk -F '\t' '{
			section = $1; sub(/.* /, "", section); sub(/.* /, "", $2)
			if ($1 ~ / O / && section ~ /^(\.t?data|\.t?bss|\*COM\*)/ && section !~ /^\.data\.rel\.ro/)
				print $2
		}' | while read -r name; do
			echo "$source:$(where "$source" "${name%%.*}"): mutable state at file scope: $name"
		done
		grep -n '%p' "$source" | sed "s|^\([0-9]*\):.*|$source:\1: a pointer is printed|"
	done
}

strict_rule() {
	grep -r -n -E --include='*.[ch]' '(->|\.)strict($|[^_ ]| [^=])' harness workloads |
		grep -v -e '^harness/check/judging.c:'
}

# ---- all of them --------------------------------------------------------------

# silent COMMAND: succeeds if the command prints nothing.
silent() {
	found=$("$@")
	printf '%s' "$found"
	[ -z "$found" ]
}

part_rules() {
	check 'text' silent text_rules
	check 'layers' silent layer_rules "$layers"
	check 'layers of symbols' silent layer_symbol_rules "$layers"
	check 'lower layers' silent layer_rules "$lower_layers"
	check 'lower layers of symbols' silent layer_symbol_rules "$lower_layers"
	check 'layers of common/' silent common_layer_rules
	check 'only hosts of nodes include node.h' silent node_h_rule
	check 'the list of old files' silent old_files_rule
	check 'only judging.h acts on --strict' silent strict_rule
	check 'workloads' silent workload_rules
	check 'no clock, chance, output or state in the core' silent symbol_rules
	check 'every check belongs to CI or to the soak' silent suite_rule
	finish
}

part_clang_format() { check 'clang-format' formatted; finish; }
part_shellcheck() { check 'shellcheck' shell_checked; finish; }
part_cppcheck() { check 'cppcheck' checked; finish; }
part_clang_tidy() { check 'clang-tidy' linted; finish; }

list_parts() { printf '%s\n' rules clang-format shellcheck cppcheck clang-tidy; }

begin_suite "$@"
run_suite "$processors"
