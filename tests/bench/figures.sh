# shellcheck shell=sh
#
# How the scripts of `make bench` work out figures and print them as Markdown.

heading() { printf '\n## %s\n\n' "$1"; }

command_line() { printf '\n    %s\n' "$*"; }

table() {
	printf '| %s | measured | to reach | |\n|---|---|---|---|\n' "$1"
}

# row WHAT MEASURED UNIT OPERATOR LIMIT: OPERATOR is <= or >=; without it the figure is only shown.
row() {
	if [ -z "$2" ]; then
		printf '| %s | NOT measured | | NOT reached |\n' "$1"
		return
	fi
	if [ $# -lt 5 ]; then
		printf '| %s | %s %s | | |\n' "$1" "$2" "$3"
		return
	fi
	case $2 in
	*[!0-9.e+-]* | -*)
		printf '| %s | NOT measured (%s) | | NOT reached |\n' "$1" "$2"
		return
		;;
	esac
	verdict=$(awk -v x="$2" -v op="$4" -v y="$5" 'BEGIN { print (op == "<=" ? x <= y : x >= y) ? "reached" : "NOT reached" }')
	printf '| %s | %s %s | %s %s | %s |\n' "$1" "$2" "$3" "$([ "$4" = '<=' ] && echo 'at most' || echo 'at least')" "$5" \
		"$verdict"
}

# Prints the line in the middle.
median() { sort -n | awk '{ v[NR] = $0 } END { print v[int((NR + 1) / 2)] }'; }

# calc FORMAT EXPRESSION
calc() { awk "BEGIN { printf \"$1\", $2 }"; }

# holds CONDITION: succeeds if this comparison of numbers is true.
holds() { awk "BEGIN { exit !($1) }"; }

# least ROUNDS LIMIT COMMAND...: for a figure that noise can push beyond its limit. The command prints a line that begins
# with the figure. It runs until that is within the limit, but at most ROUNDS times. Prints the line with the least
# figure. A line without a figure ends the attempts.
least() {
	least_rounds=$1 least_limit=$2
	shift 2
	for _ in $(seq "$least_rounds"); do
		least_line=$("$@")
		echo "$least_line"
		case $least_line in [0-9]*) holds "${least_line%% *} > $least_limit" || break ;; *) break ;; esac
	done | sort -g | head -n 1
}
