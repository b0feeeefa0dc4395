#!/bin/sh
#
# Each kind of line and of address that a node can print, in both ways of judging. The last column follows from
# Maelstrom's process.clj and net.clj.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='lines: '
needs_tracing
has python3 || skip_rest "${about}Python is missing"
node=tests/programs/ways/lines.py
results=$scratch/store/latest/results.json

# The way of the node, the rule that it breaks, and whether that is an error in eddy's way. Then what Maelstrom makes of
# the line: the client is answered, only its reply is lost, or the node is ignored from then on.
table() {
	cat <<'END'
plain             -             -       answered
blanks            -             -       answered
crlf              -             -       answered
cr-between        -             -       answered
own-id            -             -       answered
no-body           -             -       answered
pairs             -             -       answered
pairs-in-body     -             -       answered
trailing-text     trailing-text warning answered
glued-note        glued         error   answered
glued-reply       glued         error   lost
glued-by-comma    glued         error   answered
empty             stdout        error   ignored
two-crs           stdout        error   ignored
log               stdout        error   ignored
log-before        stdout        error   ignored
number            stdout        error   ignored
array             stdout        error   ignored
indented          json          error   ignored
other-key         json          error   ignored
text-as-id        json          error   ignored
text-as-body      json          error   ignored
number-as-dest    json          error   ignored
self-to-self      -             -       answered
self-to-peer      -             -       answered
client-to-self    -             -       answered
client-to-peer    -             -       answered
client-to-service -             -       answered
client-to-client  -             -       answered
peer-to-self      -             -       answered
peer-to-client    -             -       answered
service-to-self   -             -       answered
service-to-client -             -       answered
unswapped         src           error   answered
unknown-src       src           error   ignored
unknown-dest      dest          error   ignored
empty-dest        dest          error   ignored
future-client     dest          error   ignored
gone-src          src           error   ignored
gone-dest         late-reply    error   ignored
END
}

# run WAY FLAG...
run() {
	node_way=$1
	shift
	"$build/bin/eddy" sim echo $node --node-count 2 --time-limit 2 --minimise=false --store "$scratch/store" "$@" -- "$node_way"
}

# Prints the first rule among the "errors" or the "warnings", or "-".
first_rule() { sed -n "s/.*\"protocol\":.*\"$1\":\[{\"node\":\"n.\",\"rule\":\"\([^\"]*\)\".*/\1/p" "$results" | grep . || echo -; }

# is WANTED ACTUAL
is() { [ "$1" = "$2" ] || ! echo "expected $1, but got $2"; }

in_eddys_way() {
	if [ "$severity" = error ]; then
		expect 1 run "$way" -q --results-only && is "$rule" "$(first_rule errors)"
	else
		run "$way" -q --results-only && is "$rule" "$(first_rule warnings)"
	fi
}

# Jepsen's checker of echo ignores requests without a reply, so all these runs are valid.
in_maelstroms_way() {
	run "$way" -q --results-only --as-maelstrom && is "$rule" "$(first_rule warnings)" || return
	if grep -q 'its messages are ignored' "$results"; then
		is "$outcome" ignored && has_line '"ok-count":2,' "$results"
	elif grep -q '"info-count":0' "$results"; then
		is "$outcome" answered
	else
		is "$outcome" lost
	fi
}

check 'the table has every way' is "$($node --list)" "$(table | cut -d ' ' -f 1)"
table >"$scratch/table"
while read -r way rule severity outcome; do
	check "$way, in eddy's way" in_eddys_way
	check "$way, in Maelstrom's way" in_maelstroms_way
done <"$scratch/table"

check 'a lost reply is explained by its line' says 1 '<<glued-messages>>' run glued-reply
check 'which is quoted' has_line '"note"[}][}][{]"src"'
check 'a paused node may pass on the request of a client that is gone' \
	run client-to-peer -q --nemesis pause --nemesis-interval 8 --time-limit 40
check 'that has happened' has_line '"info-count":[1-9]' "$results"
finish
