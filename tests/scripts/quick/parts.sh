#!/bin/sh
#
# tests/scripts/parts.sh, with a small suite of its own: a part that fails, dies or counts nothing must fail its suite.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='parts: '

cat >"$scratch/suite" <<'END'
#!/bin/sh
set -u
. tests/scripts/lib.sh
. tests/scripts/parts.sh
list_parts() { printf '%s\n' good/one good/two good/one lacks bad/check bad/status bad/silent bad/killed bad/lost; }
part_good() { pass "$1"; pass "$1 again, with ONLY=${ONLY:-}"; finish; }
part_lacks() { echo 'skipped for want of a tool'; finish; }
part_bad() {
	pass "$1 begins"
	case $1 in
	check) fail 'a check'; finish ;;
	status) finish; return 3 ;;
	killed) sh -c 'kill -KILL $PPID' ;;
	lost) kill -KILL $$ ;;
	esac
}
begin_suite "$@"
run_suite 2
END
chmod +x "$scratch/suite"

# ends_with STATUS LINE ARGUMENT...: the suite has this exit status and this last line.
ends_with() {
	ends_status=$1 ends_line=$2
	shift 2
	expect "$ends_status" "$@" >"$scratch/said" 2>&1 && [ "$(tail -n 1 "$scratch/said")" = "$ends_line" ] && return
	cat "$scratch/said"
	return 1
}

suite=$scratch/suite
check 'a kind of parts, each once' ends_with 0 '4 passed, 0 failed' "$suite" good
check 'the costs are printed' grep -q '^part  *checks  *seconds  *CPU$' "$scratch/said"
check 'ONLY chooses by patterns' ends_with 0 '2 passed, 0 failed, 1 skipped' env ONLY='t*o lacks' "$suite"
check 'and is not passed on' grep -q 'with ONLY=$' "$scratch/said"
check 'names are listed' ends_with 0 good/two "$suite" --list good/two
check 'an unknown name is refused' expect 254 "$suite" good goo
check 'a check that fails' ends_with 1 '3 passed, 1 failed' "$suite" one check
check 'a part that fails behind its count' ends_with 1 '3 passed, 1 failed' "$suite" one status
check 'a part without a count' ends_with 1 '2 passed, 1 failed' "$suite" one silent
check 'a part that is killed' ends_with 1 '2 passed, 1 failed' "$suite" one killed
check 'a part that leaves no result' ends_with 1 '0 passed, 1 failed' "$suite" lost
check 'it is named' grep -q '^bad/lost FAILED ' "$scratch/said"
finish
