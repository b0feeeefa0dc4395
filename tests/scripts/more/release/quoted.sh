#!/bin/bash
#
# Types the commands of the manual, page by page, each page in a new folder. Takes the pages that are named, or all.
#
# - A command behind "$ " runs as it stands, and must print the lines under it (tests/scripts/quotes.sh).
# - A command in an indented block must succeed, or find a failure if it names a broken node or says "# fails". It is
#   made quick: a test is simulated, and a sweep that must succeed has only three seeds.
# - Some commands cannot run here: those with a placeholder in capitals, and those on pages that need further software or
#   have a test of their own. Their flags must exist, and so must the targets and planted bugs that they give to make.
# - The first comment of a node is a page, too. Its lines that begin with a tab count as a fenced block, and
#   its commands have no placeholders.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/quotes.sh
root=$PWD built=$(cd "$build" && pwd)
tested_elsewhere=" docs/real-servers.md $(echo docs/reference/{specs,why}.md examples/{libraries,servers,specs}/*.md) "

# ---- commands that run ------------------------------------------------------

# quickly STATUS COMMAND ARGUMENT...: eddy, for a command that must end with this status.
# shellcheck disable=SC2317 # the commands of the pages call it
quickly() {
	local wanted=$1 command=$2 words=()
	shift 2

	case $command in
	test) command=sim words=(--store store --minimise-budget 0) ;;
	sim) words=(--minimise-budget 0) ;;
	esac
	while [ $# -gt 0 ] && [ "$1" != -- ]; do
		case "$command $wanted $1 ${2:-}" in
		'sim '?' --bin build/bin/'*) words+=(--node "${2##*/}") && shift ;;
		'sim '?' --bin build/broken/'*) words+=(--node "broken:${2##*/}") && shift ;;
		'sim 0 --seeds '*) words+=(--seeds 1..3) && shift ;;
		*) words+=("$1") ;;
		esac
		shift
	done
	expect "$wanted" "$built/bin/eddy" "$command" "${words[@]}" "$@"
}

works() { # COMMAND
	local status=0 call

	[[ $1 != *broken[:/]* && $1 != *'# fails'* ]] || status=1
	call=$(sed -E "s,(^|&& )(build/bin/eddy|eddy|\./maelstrom|maelstrom) ,\1quickly $status ,; s/^make && //" <<<"$1")
	(cd "$folder" && eval "$call")
}

prints() { # STEP
	(cd "$folder" && sh "$1.command") >"$1.output" 2>&1
	local status=$?
	cat "$1.output"
	if [ -e "$1.quote" ]; then has_lines "$1.quote" "$1.output"; else return $status; fi
}

# The reader's own files are nodes for g-set.
new_folder() {
	folder=$(mktemp -d "$scratch/page.XXXXXX")
	ln -s "$built" "$folder/build"
	ln -s "$root"/{docs,examples,nodes,tests,workloads} "$folder"
	sed 's/g_set_plain_program/my_node_program/' nodes/crdts/g-set-plain.c >"$folder/my-node.c"
	cut_out python docs/reference/protocol.md 'class Node' >"$folder/my-node.py" && chmod +x "$folder/my-node.py"
}

# ---- commands that do not ---------------------------------------------------

has_flags() { # COMMAND
	local words help flag
	read -ra words <<<"${1%% -- *}"
	[[ ${words[2]:-} =~ ^[a-z]+$ ]] || words[2]=--help-all
	help=$("$built/bin/eddy" "${words[1]}" "${words[2]}" --help-all 2>&1)
	for flag in "${words[@]}"; do
		[[ $flag != --[a-z]* || $flag == --help || $flag == --help-all ]] || grep -q -w -e "${flag%=*}" <<<"$help" || ! echo "no flag $flag" || return
	done
}

can_make() { # COMMAND
	local words word bug
	eval "words=(${1%%[&#]*})"
	for word in "${words[@]:1}"; do
		case $word in
		NAME=* | RUN=*) for bug in ${word#*=}; do ls "tests/broken/$bug.patch" || return; done ;;
		*=* | build/*) ;;
		*) grep -q -E "^([a-z0-9 -]* )?$word( [a-z0-9 -]*)?:" Makefile harness/make/*.mk ||
			! echo "no target $word" || return ;;
		esac
	done
}

# ---- all of them ------------------------------------------------------------

# runs_here PAGE COMMAND. Those for a project's adapter run in tests/scripts/more/languages/adapters.sh.
runs_here() {
	[[ $1 == *.c ]] ||
		[[ $tested_elsewhere != *" $1 "* && ! ${2%%#*} =~ \ [A-Z]{3,}([\ .]|$) && $2 != 'eddy lab'* &&
			! $2 =~ \./adapter|ADAPTER_MODE ]]
}

# as_page NODE.c: prints the blocks of its first comment as Markdown.
as_page() {
	awk '
		{ in_block = sub(/^ \*\t/, "") }
		in_block != was_in_block { print "```" }
		in_block { print }
		/\*\// { exit }
		{ was_in_block = in_block }' "$1"
}

follow() { # PAGE
	local steps=$scratch/steps-${1//\//-} text=$1 file command

	about="$1: "
	new_folder
	if [[ $1 == *.c ]]; then
		text=$steps.md
		as_page "$1" >"$text"
	fi
	take_apart "$text" "$steps" indented
	for file in "$steps"/*.command; do
		[ -e "$file" ] || continue
		command=$(tr -s ' ' <"$file")
		if [[ $command == 'make '* && $command != 'make && '* ]]; then
			check "$command" can_make "$command"
		elif ! runs_here "$1" "$command"; then
			[[ ! $command =~ ^(build/bin/)?eddy\  ]] || check "the flags of $command" has_flags "$command"
		elif [[ $command =~ --bin\ [^b]|glomers|my-node\.py ]] && ! can_trace; then
			continue
		elif [[ $command == jq* ]] && ! has jq; then
			continue
		elif [ ! -e "${file%.command}.indented" ]; then
			check "$command" prints "${file%.command}"
		elif [[ $command =~ ^((make\ \&\&\ )?build/bin/eddy|eddy|(\./)?maelstrom|cp|jq|ln|patch)\  ]]; then
			check "$command" works "$command"
		fi
	done
}

# The chapters of the labs have tests/scripts/more/labs/chapters.sh.
[ $# -gt 0 ] || set -- README.md {docs,docs/reference,examples,harness,nodes,tests}/*.md examples/*/*.md \
	{nodes,tests,workloads}/*/README.md nodes/*/*/README.md nodes/*.c nodes/*/*.c
for page; do
	follow "$page"
done
finish
