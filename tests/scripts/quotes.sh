# shellcheck shell=sh
#
# For the scripts that check what pages quote. A command stands in a fenced block behind "$ ", and lines of its output
# follow. "..." stands for lines that are left out.

# cut_out LANGUAGE PAGE TEXT: prints the block of code in this language that contains the text.
cut_out() {
	awk -v language="$1" -v text="$3" '
		$0 == "```" && inside { if (index(block, text)) printf "%s", block; inside = 0 }
		inside { block = block $0 "\n" }
		$0 == "```" language { inside = 1; block = "" }' "$2"
}

# take_apart PAGE STEPS [indented]: for the page's Nth command, the new folder STEPS gets the files N.command, N.quote
# with the lines under it, and N.figures with the figures between it and the next command. With the third argument, each
# line of an indented block counts as a command too, and gets the file N.indented.
take_apart() {
	mkdir "$2" && awk -v steps="$2" -v indented="${3:-}" '
		function add(kind, text,    file) {
			file = sprintf("%s/%03d.%s", steps, count, kind)
			print text >>file
			close(file)
		}
		function add_command(prefix,    more) {
			count++
			while (sub(/\\$/, "") && (getline more) > 0)
				$0 = $0 more
			add("command", substr($0, length(prefix) + 1))
		}
		/^```/ { fenced = !fenced; quoting = 0; next }
		fenced && /^\$ / { add_command("$ "); quoting = 1; next }
		!fenced && indented && /^    [^ ]/ { add_command("    "); add("indented", ""); next }
		quoting && NF > 0 && $0 !~ /^ *\.\.\.$/ { add("quote", $0) }
		!fenced && match($0, /\]\([^()]*\.svg\)/) { add("figures", substr($0, RSTART + 2, RLENGTH - 3)) }
	' "$1"
}

# as_renewed FUNCTION COPY OUTPUT: the function must accept a page's copy of eddy's output. Between the rewording of a
# finding and `make renew`, it gets the copy with the new words. So only tests/scripts/more/core/sentences.sh reports
# that.
# shellcheck disable=SC2154 # tests/scripts/lib.sh sets the variables
as_renewed() {
	"$@" >/dev/null || { "$project_root/tests/tools/sentences/reword.py" "$2" >"$scratch/reworded" && "$1" "$scratch/reworded" "$3"; }
}

# has_lines QUOTE OUTPUT: the output must have the quoted lines in their order. " ..." stands for the rest of a line.
# A row may be quoted without its place in the source.
has_lines() { as_renewed has_these_lines "$@"; }

has_these_lines() {
	awk '
		BEGIN { next_one = 1 }
		{ sub(/ +$/, "") }
		NR == FNR { quoted[++count] = $0; next }
		next_one <= count {
			line = quoted[next_one]
			row = $0
			sub(/  +(after )?[^ ]*:[0-9]+( -> (after )?([^ ]+:)?[0-9]+)?$/, "", row)
			if (sub(/ \.\.\.$/, "", line) ? index($0, line) == 1 : $0 == line || row == line)
				next_one++
		}
		END {
			if (next_one <= count)
				print "The command does not print, or not at this place:\n" quoted[next_one]
			exit next_one <= count
		}
	' "$1" "$2"
}
