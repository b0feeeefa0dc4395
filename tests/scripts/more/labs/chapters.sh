#!/bin/sh
#
# Follows the chapter of each lab, or of those that are named, in a new student's folder for each language. Its commands
# must print the lines that it quotes (tests/scripts/quotes.sh). A figure must equal the messages.svg that the preceding
# command wrote in Python, and the other languages' runs must have its messages. REWRITE=1 draws the figures anew.
# In Go and JavaScript only the commands with a figure run, or with WHOLE=1 all that name a naive program.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
. tests/scripts/quotes.sh
least_words=1200
same_json=tests/programs/labs/same_json.py

# follow STEP: runs its command. It must print what is quoted, or succeed if nothing is.
follow() {
	rm -f "$student/eddy-results/latest"
	(cd "$student" && PATH=${eddy%/*}:$PATH sh "$1.command") >"$1.printed" 2>&1
	follow_status=$?
	cat "$1.printed"
	[ -e "$1.quote" ] || return $follow_status
	$same_json <"$1.quote" >"$1.wanted" && $same_json <"$1.printed" >"$1.output" && has_lines "$1.wanted" "$1.output"
}

# draws FIGURE: the last command must have stored this diagram.
draws() {
	drawn=$student/eddy-results/latest/messages.svg
	if [ "$language" = python ]; then
		[ -z "${REWRITE:-}" ] || cp "$drawn" "$folder/$1"
		as_renewed cmp "$folder/$1" "$drawn"
	else
		$same_json diagram <"$drawn" >"$steps/messages" && [ -s "$steps/messages" ] &&
			! $same_json diagram <"$folder/$1" | grep -v -x -F -f "$steps/messages"
	fi
}

# Prints the files that the student's chapter links to.
links() { grep -o '\]([^()]*)' "$student/README.md" | sed 's/^](//; s/[#)].*//' | grep -v -e '^https://' -e '^$'; }

# The student must get all that the chapter runs and links to.
# shellcheck disable=SC2013 # names of files
is_complete() {
	for file in $(grep -o -E '(naive[a-z-]*|repair)\.[a-z]+' "$student/README.md") $(links); do
		case $file in */*) echo "$file is not in the student's folder" && return 1 ;; esac
		ls "$student/$file" || return
	done
}

# Each block of code, and each naive program, must be there in the student's language, and in no other.
has_one_language() {
	[ "$(grep '^```.' "$student/README.md")" = "$(sed -n "s/^\`\`\`c\$/\`\`\`$language/p" "$folder/README.md")" ] &&
		! { ls "$student" && cat "$student/README.md"; } | grep -o -E 'naive[a-z-]*\.[a-z]+' | grep -v "\.$suffix\$"
}

# Each line of the first block of code must be one of the naive program.
quotes_naive() {
	sed -n "/^\`\`\`$language\$/,\$p" "$student/README.md" | sed -e 1d -e '/^```/,$d' -e 's/^ *//' >"$steps/excerpt"
	sed 's/^ *//' "$student/naive.$suffix" >"$steps/program"
	[ -s "$steps/excerpt" ] && ! grep -v -x -F -f "$steps/program" "$steps/excerpt"
}

# The chapter must have a figure. Each one must follow a command, and the lab must have no others.
has_figures() {
	cat "$steps"/*.figures | sort -u >"$steps/shown"
	[ -s "$steps/shown" ] && [ ! -e "$steps/000.figures" ] &&
		for file in "$folder"/*.svg; do echo "${file##*/}"; done | sort | diff - "$steps/shown"
}

# follow_chapter LANGUAGE SUFFIX [TOOL]: a language with a tool needs that program, and is only sampled.
# shellcheck disable=SC2013 # names of files
follow_chapter() {
	language=$1 suffix=$2 about="chapter $lab in $1: " student=$scratch/$lab-$1 steps=$scratch/$lab-$1-steps
	check 'starts' "$eddy" lab start "$lab" --lang "$language" --out "$student"
	take_apart "$student/README.md" "$steps"
	check 'can be followed' is_complete
	check 'has only this language' has_one_language
	check 'its code is that of the naive program' quotes_naive
	[ $# -eq 2 ] || has "$3" || return 0
	for command in "$steps"/*.command; do
		step=${command%.command}
		[ $# -eq 2 ] || [ -e "$step.figures" ] || { [ -n "${WHOLE:-}" ] && grep -q naive "$command"; } || continue
		check "$(tr -s ' ' <"$command")" follow "$step"
		for figure in $(cat "$step.figures" 2>/dev/null); do
			check "it draws $figure (REWRITE=1 $0 $lab writes it)" draws "$figure"
		done
	done
}

check_chapter() {
	follow_chapter python py
	about="chapter $lab: "
	check "has at least $least_words words" test "$(wc -w <"$student/README.md")" -ge $least_words
	check 'runs a naive program' grep -q naive "$steps"/*.command
	check 'has figures, all from its commands' has_figures
	check 'says what comes before it' has_line 'before this one\.$' "$folder/README.md"
	check 'and names no week' expect 1 \
		grep -r -i -E --exclude=stages '(this|last|next|every|earlier|later) week|weeks? [0-9]' "$folder"
	follow_chapter c c
	follow_chapter go go go
	follow_chapter javascript js node
}

for folder in workloads/*/lab workloads/*/lab-*; do
	lab=$(echo "$folder" | sed 's,workloads/,,; s,/lab,,')
	case " ${*:-$lab} " in *" $lab "*) check_chapter ;; esac
done
about='chapters: '

# The example of a task in C.md, as a node of the workload unique-ids: each visit must get a count of its own.
counts_visits() {
	{
		printf '#include "%s.h"\n' kv node task
		cut_out c workloads/lab-kit/c/C.md 'count_visit' |
			sed -e 's/json_object_get(request, "key")/json_object_get(request, "type")/' \
				-e 's/"visit_ok", "count"/"generate_ok", "id"/'
		echo 'static const struct route routes[] = {{"generate", handle_visit}, {NULL, NULL}};'
		echo 'const struct program visits_program = {.name = "visits", .routes = routes};'
	} >"$scratch/visits.c"
	"$eddy" sim -w unique-ids --bin "$scratch/visits.c" --cooperative --rate 50 --latency 5 --time-limit 2 --availability total
}

[ $# -gt 0 ] || check 'the task in C.md works' counts_visits
[ $((passed + failed)) -gt 0 ] || fail "there is no lab called $*"
finish
