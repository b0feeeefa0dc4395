#!/bin/sh
#
# A screen has all functions that ran in its rows, whole, unless they are too long. Its marks and values do not mislead.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='functions: '
. tests/programs/source/lib.sh

# fails 'FLAGS' OPERATION...: the output of this scenario is then in $said.
fails() {
	printf 'format 2\nrun --turn-limit 600 --transit 200 %s\n' "$1" >scenario
	shift
	printf 'op %s\n' "$@" >>scenario
	printf 'conclude\ninspect all\n' >>scenario
	says 1 '^The functions that ran' "$eddy" sim scenario --store kept
}

tells() { tr -s ' \n' '  ' <"$said" | grep -E "$1"; }
# marks MARK WORD: the line with this word in its comment must be listed with this mark.
marks() { has_line "^ +[0-9]+ [$1] \\|.* $2"; }
code_of() { says 0 ' ran the lines with ' "$eddy" why --code kept/latest "$1"; }

check 'a commit that stays at its node' fails '-w kafka --node-count 2 --strict --bin ./ends.py' '0.1 0 send [[:send "7" 1]]'
check 'is the witness' tells '> [0-9]+ [0-9.]+ s c[0-9]+ -> n. commit_offsets [^>]*\(inspection'
check 'and not its poll' lacks '^> .* poll '
check 'its handler is shown' marks '*' KEEPS
check 'and that of the read is there, too' marks '*' LISTS

check 'an offset that is given twice' fails '-w kafka --node-count 1 --bin ./ends.py -- reuses' \
	'0.1 0 send [[:send "7" 1]]' '0.2 0 send [[:send "7" 2]]'
check 'has the handler of the request' has_line '# ASKS'
check 'with the end of a long line' has_line '^ {13}[^|]*change\)$'
check 'and its last callback' marks '*' REUSES

check 'a write that never leaves its node' fails \
	'-w txn-rw-register --node-count 2 --consistency-models read-committed --strict --bin ./ends.py' \
	'0.1 1 txn [[:w 9 1] [:w 9 2]]'
check 'is called so' tells 'From row 1 to the reply in row [0-9]+, n1 sent no message to a node or a service\.'
check 'has the function that the writer called' marks '*' NOBODY
check 'up to its end' marks ' ' UNSENT
check 'and no function that has not run' lacks 'on_poll|KEEPS'
check 'callers before callees' tells 'def on_txn.* def replicate'
check 'at each level' tells 'def on_txn.* def reply.* def send'
check 'each with its rows' has_line '^replicate \(ends.py:[0-9]+\) ran at row 1:$'
check 'no function is there twice' test "$(grep -c 'def on_txn' "$said")" -eq 1
check 'it has the marks of the read, too' has_line '[0-9] \* \| +access\[2\] = '
check 'the code of the write alone' code_of 1
check 'has not' has_line '[0-9]   \| +access\[2\] = '
check 'a loop has the values of its last pass' marks '*' 'LAST  => registers = \{9: 2\}'
check 'and of no other' marks '*' 'EARLIER$'

rejects() { fails "-w broadcast --node-count 1 --strict --bin $1" '0.1 0 broadcast 1' '0.2 0 broadcast 2'; }
check 'a rejected operation that takes effect' rejects ./ends.py
check 'has the step that rejects' marks '*' REJECTS
check 'from the head of its handler' marks '*' 'def on_broadcast'
check 'to the end' marks '*' END
check 'and so is the read' marks '*' READS
if python3 -c 'import sys; sys.exit(sys.version_info < (3, 10))'; then
	check 'a line without code has a dot' marks . CODELESS
	check 'which is explained' has_line '^A line with a dot'
fi

# lengthened LINES: the same, with so many more lines in the handler.
lengthened() {
	awk -v lines="$1" '/# END/ { while (lines-- > 0) print "    values.sort()" } { print }' ends.py >long.py &&
		chmod +x long.py && rejects ./long.py
}
check 'a long handler' lengthened 60
check 'is whole' test "$(grep -c 'values.sort' "$said")" -eq 60
check 'a very long one' lengthened 200
check 'offers the rest' has_line '^The functions that ran have 2[0-9][0-9] lines\. eddy why --code ROW '
check 'and is shown, since it has changed the state' test "$(grep -c 'values.sort' "$said")" -eq 200
check 'as is the function that has sent a witness' marks '*' READS
check 'but not the main loop' lacks 'in sys\.stdin'
check 'that command' code_of 2
check 'prints it whole' test "$(grep -c 'values.sort' "$said")" -eq 200
check 'and it was watched to its end' lacks 'too long to watch'
awk '/# TAKES/ { while (lines++ < 6000) print "    values.sort()" } { print }' ends.py >long.py
check 'a step with thousands of lines' rejects ./long.py
check 'says that more may have run' says 0 '^A step was too long to watch' "$eddy" why --code kept/latest 2

sed -i 's|^\tif (count == 3)|\tconst int third = 3; /* CONSTANT */\n\tif (count == third)|' third.c
check 'an optimised program' echoes 1 --bin third.c
check 'has no line that only seems not to have run' marks '*.' CONSTANT
finish
