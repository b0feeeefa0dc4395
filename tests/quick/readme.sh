#!/bin/sh
#
# The README and the pages that it links to must be right: the nodes in them are
# cut out, built and tested, and all files and make targets that they name must
# exist. `readme.sh --python` tests the node in Python instead.
# shellcheck disable=SC2013,SC2016,SC2046,SC2086 # names without spaces; backquotes that are text; flags that are words

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
. tests/quotes.sh
about='readme: '
pages='README.md */README.md docs/*.md nodes/*/README.md'

# ---- examples ---------------------------------------------------------------

# example PAGE PROGRAM WORKLOAD: builds and tests a node of the page, in Python if its name ends in .py, else in C.
example() {
	binary=$scratch/$2
	case $2 in
	*.py) cut_out python "$1" 'class Node' >"$binary" && chmod +x "$binary" ;;
	*)
		cut_out c "$1" "\"$2\"" >"$binary.c"
		${CC:-cc} -std=c11 -Wall -Wextra -Werror -D_GNU_SOURCE -Icommon ${CFLAGS:-} $(pkg-config --cflags jansson) \
			-DPROGRAM="$(echo "$2" | tr - _)_program" -o "$binary" "$binary.c" common/runtime/main.c \
			"$build/libcommon.a" $(pkg-config --libs jansson libbsd-overlay zlib)
		;;
	esac &&
		"$build/bin/eddy" test -q -w "$3" --bin "$binary" --node-count 3 --rate 20 --time-limit 3 \
			--nemesis partition --nemesis-interval 1 --store "$scratch/store"
}

page=docs/writing-a-node.md
examples="$page:g-set-gossip:g-set $page:broadcast-retry:broadcast $page:counter-seq-kv:g-counter"
examples="$examples $page:counter-declared:g-counter"
if [ "${1:-}" = --python ]; then
	examples=docs/protocol.md:g_set.py:g-set
	if ! has_python 10; then
		echo 'skipped the example in docs/protocol.md: no python3 from 3.10 on'
		examples=
	fi
fi
for example in $examples; do
	IFS=: read -r page program workload <<-END
		$example
	END
	{
		example "$page" "$program" "$workload" >"$scratch/$program.output" 2>&1
		echo $? >"$scratch/$program.status"
	} &
done
wait
for example in $examples; do
	program=$(echo "$example" | cut -d : -f 2)
	check "$program in ${example%%:*}" sh -c "cat '$scratch/$program.output'; exit $(cat "$scratch/$program.status")"
done

if [ "${1:-}" = --python ]; then
	finish
	exit
fi

# ---- names ------------------------------------------------------------------

# Every program and algorithm is in the catalogue, every page in the list of pages, and every file that is named exists.
for node in nodes/*.c; do
	name=$(basename "$node" .c)
	check "a row for $name" grep -q "^| \[$name\]($name.c) " nodes/README.md
done
for page in nodes/*/README.md; do
	check "the catalogue links to $page" grep -q -F "](${page#nodes/})" nodes/README.md
done
# The screen of a failure links to this section.
lists_mistakes() { sed -n '/^## Usual mistakes$/,/^## /p' "$1" | grep -q '^- '; }
for file in workloads/*/workload.c; do
	check "${file%/*} lists its usual mistakes" lists_mistakes "${file%/*}/README.md"
done
for page in docs/*.md; do
	[ "$page" = docs/README.md ] || check "$page is in the list of pages" grep -q "^|.*(${page#docs/})" docs/README.md
done
for name in $(grep -oh '`[a-z]*/[A-Za-z/._-]*`' $pages | tr -d '`' | grep -v -e '^build/' -e '^store/' -e /common/); do
	check "$name is there" test -e "$name"
done
for name in $(grep -o '`[a-z_]*\.[ch]`' harness/README.md | tr -d '`' | sort -u); do
	check "$name is in harness/" test -n "$(find harness -name "$name")"
done

# GitHub makes #a-heading of "A heading".
headings() { sed -n 's/^##* //p' "$1" | tr 'A-Z ' 'a-z-' | tr -cd 'a-z0-9_\n-'; }

# leads_somewhere PAGE LINK. A student's folder has the pages of workloads/lab-kit beside the chapter.
leads_somewhere() {
	file=${2%%#*}
	target=$(dirname "$1")/${file:-${1##*/}}
	case $1 in workloads/*/lab*/*) [ -e "$target" ] || target=workloads/lab-kit/$file ;; esac
	[ -e "$target" ] && { [ "$file" = "$2" ] || headings "$target" | grep -q -x -e "${2#*#}"; }
}

for page in $(find README.md docs examples harness nodes tests workloads -name '*.md' | sort); do
	for link in $(grep -o ']([^() ]*)' "$page" | sed 's/^](//; s/)$//' | grep -v '^https\{0,1\}://' | sort -u); do
		check "$link, a link in $page" leads_somewhere "$page" "$link"
	done
done
for folder in cooperation libraries queue servers specs; do
	check "docs/$folder, the earlier path, has examples/$folder" diff -r -x __pycache__ docs/$folder/ examples/$folder
done
check 'docs/queue can be copied' sh -c "cp -R docs/queue '$scratch' && test -f '$scratch/queue/workload.py'"
missing=
for command in test sim check cases why; do
	for flag in $("$build/bin/eddy" $command --help-all | grep -o ' --[a-z][a-z-]*'); do
		grep -q -e "$flag\b" docs/eddy.md docs/simulation.md docs/checking.md || missing="$missing $flag"
	done
done
check "the flags of eddy have explanations${missing:+, but not$missing}" test -z "$missing"
for target in $(grep -oh '`make [a-z-]*`' $pages | tr -d '`' | cut -d ' ' -f 2 | sort -u); do
	check "make $target is there" grep -q "^[a-z -]*\b$target\b.*:" Makefile
done

finish
