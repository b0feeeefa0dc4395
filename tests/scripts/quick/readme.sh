#!/bin/sh
#
# All links in the project's pages must lead somewhere, all files and make targets that the pages name must exist, and the
# manual must have eddy's flags. REWRITE=1 writes those anew. `readme.sh --python` tests the node in Python instead.
# shellcheck disable=SC2013,SC2016,SC2086 # names without spaces; backquotes that are text

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/quotes.sh
about='readme: '
pages='README.md */README.md docs/*.md docs/reference/*.md docs/tutorial/*.md examples/*/*.md nodes/*/README.md
	nodes/*/*/README.md'

if [ "${1:-}" = --python ]; then
	page=docs/reference/protocol.md
	has_python 10 || skip_rest "the example in $page: no python3 from 3.10 on"
	cut_out python $page 'class Node' >"$scratch/g_set.py" && chmod +x "$scratch/g_set.py"
	check "the node in $page" "$build/bin/eddy" test -q -w g-set --bin "$scratch/g_set.py" --node-count 3 --rate 20 \
		--time-limit 3 --nemesis partition --nemesis-interval 1 --store "$scratch/store"
	finish
	exit
fi

# ---- names ------------------------------------------------------------------

# Every program and algorithm is in the catalogue, every page in the list of pages, and every file that is named exists.
for node in nodes/*.c nodes/*/*.c; do
	name=$(basename "$node" .c)
	check "a row for $name" grep -q "^| \[$name\]($name.c) " "${node%/*}/README.md"
done
for page in nodes/*/README.md nodes/*/*/README.md; do
	check "the catalogue links to $page" grep -q -F -e "](${page#nodes/})" -e "](${page#nodes/*/})" \
		nodes/README.md "${page%/*/*}/README.md"
done
for header in common/*.h; do
	check "a line for $header" grep -q -F "[${header#*/}](${header#*/})" common/README.md
done
# The screen of a failure links to this section.
lists_mistakes() { sed -n '/^## Usual mistakes$/,/^## /p' "$1" | grep -q '^- '; }
for file in workloads/*/workload.c; do
	check "${file%/*} lists its usual mistakes" lists_mistakes "${file%/*}/README.md"
done
for page in docs/*.md docs/reference/*.md; do
	[ "$page" = docs/README.md ] || check "$page is in the list of pages" grep -q -F "](${page#docs/})" docs/README.md
done
for page in $(grep -r -I -o -h 'docs/[a-z0-9/-]*\.md' Makefile run.sh common docs/man examples harness nodes tests workloads |
	sort -u); do
	check "$page, which the sources name, is there" test -e "$page"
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
for target in $(grep -oh '`make [a-z-]*`' $pages | tr -d '`' | cut -d ' ' -f 2 | sort -u); do
	check "make $target is there" grep -q "^[a-z -]*\b$target\b.*:" Makefile harness/make/*.mk
done

# ---- flags ------------------------------------------------------------------

page=docs/reference/commands.md
harness/package/describe.sh "$build/bin/eddy" >"$scratch/help"
awk -v wanted=$page -f harness/package/generate.awk "$scratch/help" >"$scratch/page"
[ -z "${REWRITE:-}" ] || cp "$scratch/page" $page
check "$page agrees with --help-all (\`make renew\` writes it)" diff $page "$scratch/page"
for flag in $(grep -o ' --[a-z][a-z-]*' "$scratch/help" | sort -u); do
	check "$page explains $flag" grep -q -e "$flag\b" $page
done

finish
