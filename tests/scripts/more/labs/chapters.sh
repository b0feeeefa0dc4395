#!/bin/sh
#
# Follows the chapter of each lab, or of those that are named, in new folders of a student who writes C, and of one who
# writes Python. Its commands must print the lines that it quotes (tests/scripts/quotes.sh). A figure must equal the
# messages.svg that the preceding command wrote in Python, and the run in C must have its messages.
# REWRITE=1 draws the figures anew.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
. tests/scripts/quotes.sh
least_words=1200

# follow STEP: runs its command. It must print what is quoted, or succeed if nothing is.
follow() {
	rm -f "$student/eddy-results/latest"
	(cd "$student" && PATH=${eddy%/*}:$PATH sh "$1.command") >"$1.printed" 2>&1
	follow_status=$?
	# A trace has the nodes' own bytes, and Python puts blanks into JSON.
	sed -E '/^ *[0-9.]+  (deliver|drop) /s/([:,]) /\1/g' "$1.printed" >"$1.output"
	cat "$1.output"
	if [ -e "$1.quote" ]; then has_lines "$1.quote" "$1.output"; else [ $follow_status -eq 0 ]; fi
}

# messages_in DIAGRAM: prints each of its messages, without the ids that a helper has chosen.
messages_in() {
	sed -n 's/.*<title>\(.* to .*\)<\/title>.*/\1/p' "$1" | sed -E 's/,&quot;(msg_id|in_reply_to)&quot;:[0-9]+//g'
}

# draws_in_c FIGURE: the diagram that the last command has stored must have the figure's messages.
draws_in_c() {
	messages_in "$student/eddy-results/latest/messages.svg" >"$steps/messages"
	[ -s "$steps/messages" ] && ! messages_in "$folder/$1" | grep -v -x -F -f "$steps/messages"
}

# draws_in_python FIGURE: the last command must have stored this diagram.
draws_in_python() {
	drawn=$student/eddy-results/latest/messages.svg
	[ -z "${REWRITE:-}" ] || cp "$drawn" "$folder/$1"
	as_renewed cmp "$folder/$1" "$drawn"
}

# links PAGE: prints the files that it links to.
links() { grep -o '\]([^()]*)' "$1" | sed 's/^](//; s/[#)].*//' | grep -v -e '^https://' -e '^$'; }

# is_complete LANGUAGE: a student of this language must get all that the chapter runs and links to.
is_complete() {
	new=$scratch/$lab-in-$1
	"$eddy" lab start "$lab" --lang "$1" --out "$new" >/dev/null || return
	for file in $(grep -o -E '(naive[a-z-]*|repair)\.[a-z]+' "$new/README.md") $(links "$new/README.md"); do
		case $file in */*) echo "$file is not in the student's folder" && return 1 ;; esac
		ls "$new/$file" || return
	done
}

# shows_only LANGUAGE OTHER-SUFFIX: the student's chapter has each block of code in this language, and no others.
shows_only() {
	[ "$(grep '^```.' "$student/README.md")" = "$(grep -x "\`\`\`$1" "$folder/README.md")" ] &&
		[ "$(grep -c -x '```c' "$folder/README.md")" -eq "$(grep -c -x '```python' "$folder/README.md")" ] &&
		lacks "(naive[a-z-]*|repair)\.$2" "$student/README.md" && ! find "$student" -name "*.$2" | grep .
}

# quotes_naive LANGUAGE SUFFIX: each line of the chapter's first block of code is one of its naive program.
quotes_naive() {
	sed -n "/^\`\`\`$1\$/,\$p" "$student/README.md" | sed -e 1d -e '/^```/,$d' -e 's/^ *//' >"$steps/excerpt"
	sed 's/^ *//' "$student/naive.$2" >"$steps/program"
	[ -s "$steps/excerpt" ] && ! grep -v -x -F -f "$steps/program" "$steps/excerpt"
}

# The chapter must have a figure. Each one must follow a command, and the lab must have no others.
has_figures() {
	cat "$steps"/*.figures | sort -u >"$steps/shown"
	[ -s "$steps/shown" ] && [ ! -e "$steps/000.figures" ] &&
		for file in "$folder"/*.svg; do echo "${file##*/}"; done | sort | diff - "$steps/shown"
}

# follow_chapter LANGUAGE SUFFIX OTHER-SUFFIX
# shellcheck disable=SC2013 # names of files
follow_chapter() {
	about="chapter $lab in $1: " student=$scratch/$lab-$1 steps=$scratch/$lab-$1-steps
	check 'starts' "$eddy" lab start "$lab" --lang "$1" --out "$student"
	take_apart "$student/README.md" "$steps"
	check 'has only this language' shows_only "$1" "$3"
	check 'its code is that of the naive program' quotes_naive "$1" "$2"
	for command in "$steps"/*.command; do
		[ -e "$command" ] || continue
		step=${command%.command}
		check "$(tr -s ' ' <"$command")" follow "$step"
		for figure in $(cat "$step.figures" 2>/dev/null); do
			check "it draws $figure (REWRITE=1 $0 $lab writes it)" "draws_in_$1" "$figure"
		done
	done
}

check_chapter() {
	follow_chapter python py c
	follow_chapter c c py
	about="chapter $lab: "
	check "has at least $least_words words" test "$(wc -w <"$student/README.md")" -ge $least_words
	check 'says what comes before it' has_line 'before this one\.$' "$folder/README.md"
	check 'and names no week' expect 1 grep -r -i -E --exclude=stages '(this|last|next|every|earlier|later) week|weeks? [0-9]' "$folder"
	check 'runs a naive program' grep -q naive "$steps"/*.command
	check 'has figures, all from its commands' has_figures
	for script in workloads/lab-kit/*/build.sh; do
		language=$(basename "$(dirname "$script")")
		check "can be followed in $language" is_complete "$language"
	done
}

for folder in workloads/*/lab workloads/*/lab-*; do
	lab=$(echo "$folder" | sed 's,workloads/,,; s,/lab,,')
	case " ${*:-$lab} " in *" $lab "*) ;; *) continue ;; esac
	check_chapter
done
about='chapters: '
[ $((passed + failed)) -gt 0 ] || fail "there is no lab called $*"
finish
