#!/bin/sh
#
# Follows the chapter of each lab, or of those that are named, in a new student's folder. Its commands must print the
# lines that it quotes (tests/scripts/quotes.sh). A figure must equal the messages.svg that the preceding command wrote.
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
	(cd "$student" && PATH=${eddy%/*}:$PATH sh "$1.command") >"$1.output" 2>&1
	follow_status=$?
	cat "$1.output"
	if [ -e "$1.quote" ]; then has_lines "$1.quote" "$1.output"; else [ $follow_status -eq 0 ]; fi
}

# draws FIGURE: the last command must have stored this diagram.
draws() {
	drawn=$student/eddy-results/latest/messages.svg
	[ -z "${REWRITE:-}" ] || cp "$drawn" "$folder/$1"
	as_renewed cmp "$folder/$1" "$drawn"
}

# Prints the files that the chapter links to.
links() { grep -o '\]([^()]*)' "$folder/README.md" | sed 's/^](//; s/[#)].*//' | grep -v -e '^https://' -e '^$'; }

# is_complete LANGUAGE: a student of this language must get all that the chapter runs and links to.
is_complete() {
	new=$scratch/$lab-in-$1
	"$eddy" lab start "$lab" --lang "$1" --out "$new" >/dev/null && ls "$new/helper.py" || return
	for file in "$folder"/naive*; do
		[ -x "$new/${file##*/}" ] || { echo "${file##*/} is missing, or cannot be run" && return 1; }
	done
	for file in $(links); do
		case $file in */*) echo "$file is not in the student's folder" && return 1 ;; esac
		ls "$new/$file" || return
	done
}

# The chapter must have a figure. Each one must follow a command, and the lab must have no others.
has_figures() {
	cat "$steps"/*.figures | sort -u >"$steps/shown"
	[ -s "$steps/shown" ] && [ ! -e "$steps/000.figures" ] &&
		for file in "$folder"/*.svg; do echo "${file##*/}"; done | sort | diff - "$steps/shown"
}

# shellcheck disable=SC2013 # names of files
follow_chapter() {
	student=$scratch/$lab steps=$scratch/$lab-steps
	take_apart "$folder/README.md" "$steps"
	# In C, since the chapter must not count on a node in Python.
	check 'starts' "$eddy" lab start "$lab" --lang c --out "$student"
	for command in "$steps"/*.command; do
		[ -e "$command" ] || continue
		step=${command%.command}
		check "$(tr -s ' ' <"$command")" follow "$step"
		for figure in $(cat "$step.figures" 2>/dev/null); do
			check "it draws $figure (REWRITE=1 $0 $lab writes it)" draws "$figure"
		done
	done
	check "has at least $least_words words" test "$(wc -w <"$folder/README.md")" -ge $least_words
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
	about="chapter $lab: "
	follow_chapter
done
about='chapters: '
[ $((passed + failed)) -gt 0 ] || fail "there is no lab called $*"
finish
