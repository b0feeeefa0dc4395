#!/bin/sh
#
# The README and the pages that it links to must be right: the nodes in them are
# cut out, built and tested, and all files and make targets that they name must
# exist. `readme.sh --python` tests the node in Python instead.
# shellcheck disable=SC2013,SC2016,SC2046,SC2086 # names without spaces; backquotes that are text; flags that are words

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
about='readme: '
pages='README.md harness/README.md tests/README.md docs/*.md nodes/*/README.md'

# ---- examples ---------------------------------------------------------------

# cut_out LANGUAGE PAGE TEXT: prints the block of code in this language that contains the text.
cut_out() {
	awk -v language="$1" -v text="$3" '
		$0 == "```" && inside { if (index(block, text)) printf "%s", block; inside = 0 }
		inside { block = block $0 "\n" }
		$0 == "```" language { inside = 1; block = "" }' "$2"
}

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
	if ! python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))' 2>/dev/null; then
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

# Every program is in the table of nodes, every page in the README, and every file that is named exists.
for node in nodes/*.c; do
	name=$(basename "$node" .c)
	check "a row for $name" grep -q "^| \[$name\](../$node) " docs/nodes.md
done
for page in docs/*.md nodes/*/README.md; do
	check "$page is among the README's pages" grep -q "^|.*($page)" README.md
done
for name in $(grep -oh '`[a-z]*/[A-Za-z/._-]*`' $pages | tr -d '`' | grep -v -e '^build/' -e '^store/' -e g-set-gossip -e broadcast-retry -e counter-seq-kv -e /common/); do
	check "$name is there" test -e "$name"
done
for name in $(grep -o '`[a-z_]*\.[ch]`' harness/README.md | tr -d '`' | sort -u); do
	check "$name is in harness/" test -n "$(find harness -name "$name")"
done
for page in $pages; do
	for link in $(grep -o '](\(\.\./\)*[A-Za-z/_-]*\.[a-z]*' "$page" | cut -c 3-); do
		check "$link, a link in $page, is there" test -e "$(dirname "$page")/$link"
	done
done
# Links to headings, too. GitHub makes #a-heading of "A heading".
headings() { sed -n 's/^##* //p' "$1" | tr 'A-Z ' 'a-z-' | tr -cd 'a-z0-9_\n-'; }
for page in $pages workloads/*/README.md; do
	for link in $(grep -o '](\(\.\./\)*[A-Za-z/_.-]*#[a-z0-9_-]*' "$page" | cut -c 3-); do
		file=${link%%#*}
		headings "${file:+$(dirname "$page")/}${file:-$page}" | grep -qx -e "${link#*#}"
		check "$link, a link in $page, has its heading" test $? -eq 0
	done
done
for folder in cooperation libraries queue servers specs; do
	check "docs/$folder, the earlier path, has examples/$folder" diff -r -x __pycache__ docs/$folder/ examples/$folder
done
check 'docs/queue can be copied' sh -c "cp -R docs/queue '$scratch' && test -f '$scratch/queue/workload.py'"
missing=
for command in test sim check cases why; do
	for flag in $("$build/bin/eddy" $command --help | grep -o ' --[a-z][a-z-]*'); do
		grep -q -e "$flag\b" docs/eddy.md docs/simulation.md docs/checking.md || missing="$missing $flag"
	done
done
check "the flags of eddy have explanations${missing:+, but not$missing}" test -z "$missing"
for target in $(grep -oh '`make [a-z-]*`' $pages | tr -d '`' | cut -d ' ' -f 2 | sort -u); do
	check "make $target is there" grep -q "^[a-z -]*\b$target\b.*:" Makefile
done

finish
