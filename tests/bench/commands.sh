#!/bin/bash
#
# The part "commands" of `make bench`: the processor time of each command that users type, in plain simulations of the
# same program. The programs are counters, and a wrong one takes only half of the counts that it hears of.
# LANGUAGES (c py go) and RATES (100 1000) choose some of the table.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/bench/figures.sh
root=$PWD
eddy=$(cd "$build" && pwd)/bin/eddy usage=$(cd "$build" && pwd)/bench/usage
export XDG_CACHE_HOME="$scratch/cache" CGO_ENABLED=0 GOCACHE="${GOCACHE:-$scratch/go}"
cd "$scratch" || exit 1

usual_rate=100 # that of the README
languages=${LANGUAGES:-c py $(! command -v go >/dev/null || echo go)}
rates=${RATES:-$usual_rate $((10 * usual_rate))}
declare -A titles=([c]=C [py]=Python [go]=Go) kits=([c]=c [py]=python [go]=go) cells
rows=()

# ---- the programs -----------------------------------------------------------------

cp "$root/tests/bench/commands/counter.py" correct.py
cp "$root/tests/bench/commands/counter.go" correct.go
{ echo '/* A copy is checked like the program of any user. */' && cat "$root/nodes/g-counter-plain.c"; } >correct.c
sed 's|counts\[i\] = theirs;|counts[i] = theirs / 2;|' correct.c >wrong.c
sed '/MERGE/s|count)|count // 2)|' correct.py >wrong.py
sed '/MERGE/s|= count|= count / 2|' correct.go >wrong.go

# start_lab LANGUAGE KIND: makes the folder `lab`, whose node answers an echo with its text, or without.
start_lab() {
	rm -rf lab
	"$eddy" lab start echo --lang "${kits[$1]}" --out lab >/dev/null
	sed 's/\(["_]\)ping/\1echo/g' "$root/workloads/lab-kit/${kits[$1]}/node.$1" >"lab/node.$1"
	[ "$2" = wrong ] || case $1 in
	c) sed -i 's/"{s:s}", "type", "echo_ok"/"{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, "echo")/' lab/node.c ;;
	py) sed -i 's/"echo_ok"/&, "echo": body["echo"]/' lab/node.py ;;
	go) sed -i 's/return n.Reply(msg, helper.Body{"type": "echo_ok"/var body helper.Body\njson.Unmarshal(msg.Body, \&body)\n&, "echo": body["echo"]/' lab/node.go ;;
	esac
}

# ---- measuring --------------------------------------------------------------------

# seconds STATUS ARGUMENT...: prints the processor time of eddy and all its children, if it ends with this status.
seconds() {
	local expected=$1
	shift

	echo quit | "$usage" used "$eddy" "$@" >output 2>&1
	[ $? -eq "$expected" ] || { cat output >&2 && return 1; }
	awk '{ print $1 + $2 }' used
}

# cell ROW STATUS ARGUMENT...: adds a figure to the present language's cell. $unit is the time of its plain simulation.
cell() {
	local row=$1 time figure='NOT measured'
	shift

	[[ " ${rows[*]} " == *" $row "* ]] || rows+=("$row")
	time=$(seconds "$@") && figure=$(calc %.1f "$time / $unit")
	cells[$row, $language]+="${cells[$row, $language]:+, }$figure"
	echo "$row, $kind $language, rate $rate|$figure" >>figures
}

# These commands choose their own runs.
measure_searches() {
	cell "\`glomers 4\`" "$verdict_status" glomers 4 "./$kind.$language"
	cell 'a swarm of 10 seeds' "$verdict_status" sim g-counter "./$kind.$language" --swarm --nemesis partition --seeds 10 --jobs 1
	start_lab "$language" "$kind"
	cell "\`lab --stage 1\`" "$verdict_status" lab --in lab --stage 1
}

measure_run() {
	local program=./$kind.$language size=", rate $rate"

	rm -rf store run
	cell "\`sim\`$size" "$verdict_status" sim g-counter "$program" "${flags[@]}"
	rm -rf store
	cell "\`sim --store\`$size" "$verdict_status" sim g-counter "$program" "${flags[@]}" --store store --minimise=false
	cell "\`why\`$size" 0 why store/latest
	cell "\`check\`$size" "$verdict_status" check store/latest
	"$root/tests/maelstrom/disguise.py" store/latest run -w g-counter --bin node "${flags[@]}"
	cell "\`compare\`$size" 0 compare run
	cell "\`debug\`$size" 0 debug store/latest 100
	cell "\`test\`$size" "$verdict_status" test g-counter "$program" --node-count 3 --rate $((10 * rate)) --time-limit 2 --recovery 1
}

# A user who edits a program has built it before, so Go's cache is warm.
for rate in $rates; do
	flags=(--node-count 3 --rate "$rate" --time-limit 20 --nemesis partition)
	for language in $languages; do
		"$eddy" sim g-counter "./wrong.$language" --time-limit 1 >/dev/null 2>&1
		"$eddy" sim g-counter "./correct.$language" --time-limit 1 >/dev/null 2>&1
		unit=$(for _ in 1 2 3; do EDDY_CHECKED=off seconds 0 sim g-counter "./correct.$language" "${flags[@]}" -q; done | median)
		row="a plain simulation, rate $rate"
		[[ " ${rows[*]} " == *" $row "* ]] || rows+=("$row")
		cells[$row, $language]="$(calc %.2f "$unit") s"
		for kind in correct wrong; do
			verdict_status=$([ $kind = correct ] && echo 0 || echo 1)
			measure_run
			[ "$rate" != $usual_rate ] || measure_searches
		done
	done
done

# ---- the table ----------------------------------------------------------------------

echo 'Each cell has the multiples of a plain simulation for the correct program, and for the wrong one.'
printf '\n| command |'
for language in $languages; do printf ' %s |' "${titles[$language]}"; done
printf '\n|---|'
for language in $languages; do printf -- '---|'; done
for row in "${rows[@]}"; do
	printf '\n| %s |' "$row"
	for language in $languages; do printf ' %s |' "${cells[$row, $language]}"; done
done
printf '\n\n'

# limit WHAT PATTERN MOST: the largest of the figures that match must be within the limit.
limit() { row "$1" "$(grep -E "$2" figures | cut -d '|' -f 2 | sort -g | tail -n 1)" simulations '<=' "$3"; }

table 'the worst of all languages and rates'
row 'commands that did not end as expected' "$(grep -c NOT figures)" '' '<=' 0
limit "\`why\`" '^.why' 4
limit "\`check\` and \`compare\`" '^.(check|compare)' 3
command_line "eddy sim g-counter ./correct.py --node-count 3 --rate $usual_rate --time-limit 20 --nemesis partition -q"
