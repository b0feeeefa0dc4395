#!/bin/sh
#
# A screen says what each needed fault did. Its rows have their changes in the order of time, and say what they lack.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='needs: '
. tests/programs/source/lib.sh
needs_tracing
export EDDY_SHOW_WITHIN=100000

# fails ARGUMENT: the lines of the scenario are in the file `lines`.
fails() {
	rm -rf store
	{ echo 'format 3' && echo "run -w g-set --node-count 2 --latency 10 --turn-limit 600 --bin ./replaces.py -- $1" && cat lines; } >scenario
	says 1 '^It needs:$' "$eddy" sim scenario --store store
}

tells() { tr -s ' \n' '  ' <"$said" | grep -E "$1" || { cat "$said" && return 1; }; }
needs() { sed -n '/^It needs:$/,/^$/p' "$said" | tr -s ' \n' '  ' | grep -E "$1" || { cat "$said" && return 1; }; }
rows() { "$root/tests/scripts/more/verdicts/rows.py" "$said"; }
changes() { sed -n '/^This is the whole run/,/^$/p' "$said" | grep -E '^ {18}[^ ]'; }
replaces="replaces.py:$(line_of replaces.py REPLACES)"

# ---- what a fault did -----------------------------------------------------------------

cat >lines <<END
op 0.1 0 add 1
op 0.3 0 add 2
final 2 1 read nil
fault 0.105 hold n0 n1 0
fault 1 release n0 n1 0
END
check 'a late message' fails -
check 'is named, with its change' needs \
	"holds row [0-9]+ \(n0 -> n1 all\) until 1\.0[0-9]+ s .*when it arrives, n1: elements = \[1\], was \[1, 2\] [^ ]* ?$replaces"
check 'which stands after the one that came before it' tells \
	'whole run: .* n1: elements = \[1, 2\], was \[\] .* n1 for row [0-9]+[^:]*: elements = \[1\], was \[1, 2\] .* It needs:'
check 'the parts are in order' tells 'REPLACES .* whole run: .* It needs: .* Expected: .* Replay '

cat >lines <<END
op 0.1 0 add 1
op 0.3 0 add 2
final 2 1 read nil
fault 0.105 copy n0 n1 0
fault 1 release n0 n1 0
END
check 'a copy' fails -
check 'has the change of its second arrival' needs 'row [0-9]+ \(n0 -> n1 all\) again at 1\.0.* elements = \[1\], was \[1, 2\]'

cat >lines <<END
op 0.1 0 add 1
final 2 1 read nil
fault 0.05 cut n0 n1
END
check 'a partition' fails -
check 'has the message that it lost' needs 'the partition loses row [0-9]+ \(n0 -> n1 all\)'

cat >lines <<END
op 0.1 0 add 1
final 2 0 read nil
fault 0.5 kill n0
fault 0.6 restart n0
END
check 'a restart' fails -
check 'has what it forgot' needs 'n0 restarts in row [0-9]+ n0: .*elements = \[\], was \[1\]'

# ---- repetitions ----------------------------------------------------------------------

cat >lines <<END
op 0.15 0 add 1
final 2.05 1 read nil
fault 0.14 cut n0 n1
fault 0.17 heal n0 n1
END
check 'a node that counts heartbeats' fails beats
check 'has one line for them, with their count and the last value' tells 'n1, 99 more times until [0-9.]+ s: heard = 101,'
check 'and not one for each' test "$(grep -c 'heard = ' "$said")" -le 6

# ---- a run that is too large for the screen ---------------------------------------------

{
	seq 300 | awk '{ printf "op %s 0 add %d\n", $1 / 10, $1 }'
	printf 'final 40 1 read nil\nfault 29.95 cut n0 n1\n'
} >lines
check 'a long run' fails -
check 'gets a slice' has_line '^These are the nearest rows'
check 'with the message that its fault lost' tells 'n0 -> n1 all [^>]*lost \(partition\).* It needs: .* the partition loses row'
left_out=$(sed -En 's/^These are the nearest rows\. ([0-9]+) of .*/\1/p' "$said")
check 'and a mark for each gap' test "$(awk '/^ +\.\.\.  [0-9]+ rows? left out$/ { sum += $2 } END { print sum }' "$said")" -eq "$left_out"
check 'all its rows' says 1 '^This is the whole run' "$eddy" sim scenario --transcript
changes >simulated
check 'have their changes' test "$(grep -c 'elements' simulated)" -gt 100
check 'eddy why' says 0 '^This is the whole run' "$eddy" why --transcript store/latest
changes >stored
check 'has the same ones' diff simulated stored

check 'a run that eddy watches only in part' says 1 '^ +not watched: its repetitions ' \
	"$eddy" sim g-set broken:g-set-overwrites --node-count 2 --time-limit 3
finish
