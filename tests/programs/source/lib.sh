# shellcheck shell=sh disable=SC2154,SC2034 # variables of tests/scripts/lib.sh, and for the scripts that read this file
#
# What the tests of source lines in tests/scripts/more/languages/ share. They work in $scratch, on copies of these
# programs.

root=$PWD
eddy=$(cd "$build" && pwd)/bin/eddy
[ -x "$build/eddy-symbols" ] || skip_rest "${about}eddy was built without libdw"
export XDG_CACHE_HOME="$scratch/cache" GOCACHE="$scratch/go" CGO_ENABLED=0
cp tests/programs/source/* "$scratch"
cd "$scratch" || exit 1

# line_of FILE MARK: prints the numbers of the lines with this mark, as a regular expression.
line_of() { echo "($(grep -n " $2\\b" "$1" | cut -d : -f 1 | paste -s -d '|'))"; }

# points_at FILE MARK LABEL: the listing must have the label beside or under a line with this mark.
points_at() {
	awk '/^ +\^ / { sub(/^ +\^/, " <-"); printf "%s", $0; next }
		/^             / { printf "%s", $0; next } { printf "\n%s", $0 }' "$said" |
		grep -E "^ +$(line_of "$1" "$2") (\\* )?\\|.* <- $3" || { cat "$said" && return 1; }
}

# echoes STATUS FLAG...: simulates one echo node. The output is then in $said.
echoes() {
	echoes_status=$1
	shift
	rm -rf store
	says "$echoes_status" '^This is the whole run' "$eddy" sim -w echo --node-count 1 --rate 10 --time-limit 1 \
		--availability total --store store "$@"
}

# Optimisation would merge the lines that return.
build_threads() { "$@" -g -O0 threads.c -pthread -ljansson; }

# list_changes: prints the changes under the rows of the last run, one on each line, as "MESSAGE|NODE: CHANGE|PLACE".
list_changes() {
	python3 - "$(find store -name explanation.json | sort | tail -n 1)" <<-'EOF'
		import json, sys
		for row in json.load(open(sys.argv[1]))["rows"]:
		    for line in row.get("state", []):
		        who, _, text = line["text"].partition(": ") if line["text"][0] != " " else (who, "", line["text"].strip())
		        for change in text.split("; "):
		            print(f"{row['what']}|{who}: {change}|{line.get('place', '')}")
	EOF
}

has_text() { grep -F -e "$1" changes || { cat changes && return 1; }; }

# has_change NAME TEXT...: each of these must be a change, or begin one if it ends with "...".
has_change() {
	name=$1
	shift
	for text; do
		case $text in
		*...) text=${text%...} ;;
		*) text="$text|" ;;
		esac
		check "$name" has_text "$text"
	done
}

# shapes FLAG...: simulates two nodes, and leaves all their changes in the file `changes`.
shapes() {
	about="state: $*: "
	rm -rf store
	check 'fails' expect 1 "$eddy" sim -w echo --node-count 2 --rate 30 --time-limit 2 --store store --transcript \
		--minimise-budget 600 "$@"
	list_changes >changes
}

tells_peers() {
	has_change "a peer's message" '"count"}|n1: heard = 1, was 0'
	has_change 'that changes nothing' '"ignore"}|n1: changed nothing'
	has_change 'is not called so if a part is unreadable' \
		"\"ignore again\"}|n1: no change seen, but eddy cannot read all of $1"
	check "a client's request gets no such line" lacks '^echo.*(changed no|no change)' changes
}

# under LINES REGEX CHANGE: one of so many lines under such a row must begin with the change.
under() { grep -A "$1" -E -e "$2" "$said" >under && has_line "^ {16,}$3" under; }
