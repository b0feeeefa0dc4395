#!/bin/bash
#
# `make specs`: all checks that need TLC, whose tla2tools.jar must be named in TLA2TOOLS.
# `tests/scripts/specs/specs.sh PART...` runs only some, and `--list` prints their names, which begin with:
#   model    TLC finds no error in the model
#   switch   without one rule, it finds a counterexample
#   swarm    TLC accepts SEEDS (10) swarm runs of the right program
#   variant  TLC accepts a right Raft that is built in another way
#   planted  TLC rejects a run of a wrong program that the checkers call valid, and accepts that seed of the right one
#   errors   eddy explains mistakes in a user's module
#   chapter  the commands of examples/specs/README.md print what it quotes

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/parts.sh
. tests/scripts/quotes.sh
. tests/tools/gallery/patches.sh
eddy=$(cd "$build" && pwd)/bin/eddy
seeds=${SEEDS:-10}
tries=30 # seeds in which a planted bug must show

# ---- models -----------------------------------------------------------------------

rules_of() { sed -n 's/^  \([a-z_]*\) *|-> "[A-Z].*/\1/p' "examples/specs/$1.tla"; }

# model_check SPECIFICATION WITHOUT PATTERN: TLC must print such a line. Shows that line, and the size of the search.
model_check() {
	cp examples/specs/* "$scratch"
	sed "s/Without = {}/Without = {$2}/" "examples/specs/$1Model.cfg" >"$scratch/$1Model.cfg"
	java -XX:+UseParallelGC -Djava.io.tmpdir="$scratch" -cp "$TLA2TOOLS" tlc2.TLC -metadir "$scratch/states" \
		-noGenerateSpecTE "$scratch/$1Model.tla" >"$scratch/log" 2>&1
	if grep -q -x "$3" "$scratch/log"; then
		pass "$1, Without = {$2}: $(grep -x "$3" "$scratch/log")" \
			"($(sed -n 's/^[0-9]* states generated, \([0-9]* distinct states\).*/\1/p' "$scratch/log"))"
	else
		tail -n 30 "$scratch/log"
		fail "$1, Without = {$2}: TLC has not printed '$3'"
	fi
	finish
}

part_model() { model_check "$1" '' 'Model checking completed. No error has been found.'; }
part_switch() { model_check "$1" "\"$2\"" 'Error: Invariant [A-Za-z]* is violated.'; }

# ---- programs ---------------------------------------------------------------------

# Makes the lab's solution with that mistake, or with none, and prints its path.
lab_solution() {
	local program=$scratch/raft-$1.py

	cp workloads/lab-kit/python/helper.py "$scratch"
	{ echo '#!/usr/bin/env python3' && sed "s/^MISTAKE = \"\"/MISTAKE = \"$1\"/" tests/programs/labs/lin-kv/node.py; } >"$program"
	chmod +x "$program"
	echo "$program"
}

# choose PROGRAM: sets its $module, and the flags of the $right program.
choose() {
	case $1 in
	bank-2pc) module=TwoPhaseCommitTrace right=(-w bank --node bank-2pc) ;;
	lin-kv-plain) module=PlainRaftTrace right=(-w lin-kv --node lin-kv-plain) ;;
	lab) module=LabRaftTrace right=(-w lin-kv --cooperative --bin "$(lab_solution '')") ;;
	esac
}

# simulate EDDY FLAG...: stores a run as the only one, and succeeds if it is valid.
simulate() {
	rm -rf "$scratch/store"
	"$1" sim --store "$scratch/store" --minimise-budget 0 "${@:2}" >"$scratch/simulated" 2>&1
}

validate() { "$eddy" tla validate --store "$scratch/store" "$module" >"$scratch/validated" 2>&1; }

# part_swarm PROGRAM FIRST: up to ten seeds. The lab's solution is not meant for doubled messages and failing disks.
part_swarm() {
	local seed faults=()

	choose "$1"
	[ "$1" != lab ] || faults=(--nemesis 'partition,loss,slow,pause,kill')
	for ((seed = $2; seed < $2 + 10 && seed <= seeds; seed++)); do
		simulate "$eddy" "${right[@]}" "${faults[@]}" --swarm --seed "$seed"
		if validate || [ $? -eq 2 ]; then # the line then says that the trace is cut
			pass "$1, seed $seed: $(cut -d ' ' -f 2- "$scratch/validated")"
		else
			cat "$scratch/simulated" "$scratch/validated"
			fail "$1, seed $seed"
		fi
	done
	finish
}

# ---- planted bugs -----------------------------------------------------------------

bank='--rate 10 --time-limit 10 --latency 50 --nemesis partition,kill'
deposed='--concurrency 2n --rate 10 --time-limit 30 --latency 20 --adversary depose --nemesis partition,slow,kill'
lagging='--concurrency 2n --rate 20 --time-limit 30 --latency 50 --latency-dist exponential --nemesis partition,slow'
disk='-- --data-dir data'

# Prints for each bug: its program, its name, a word of the explanation, and the flags of its runs.
bugs() {
	cat <<-END
		bank-2pc 2pc-aborts-alone keep_lock $bank $disk
		bank-2pc 2pc-older-takes-lock no_conflict $bank $disk
		bank-2pc 2pc-recovery-aborts-voters-only tell_all $bank $disk
		bank-2pc 2pc-restart-forgets-voted voted $bank $disk
		lin-kv-plain plain-acks-whole-log match_shown $deposed $disk
		lin-kv-plain plain-commits-to-end-of-log commit_shown $lagging $disk --small-limits 1
		lin-kv-plain plain-counts-old-votes current_result $deposed $disk
		lab always-truncates keep_entries $lagging
		lab commits-old-term own_term $deposed
		lab follows-old-leader current_leader $deposed
		lab longer-log-wins up_to_date $deposed
		lab no-prev-term-check previous_entry $deposed
		lab match-from-own-log acknowledgements $deposed
		lab vote-not-stored stable_storage $deposed
		lab votes-twice one_vote $deposed
	END
}

# plant PROGRAM BUG: sets the eddy and the flags of the $wrong program.
plant() {
	if [ "$1" = lab ]; then
		wrong=("$eddy" -w lin-kv --cooperative --bin "$(lab_solution "$2")")
	else
		wrong=("$scratch/planted/eddy" "${right[@]}")
		patch_copies "$(patch_of "$2")" "$scratch/planted" && patch_link "$scratch/planted" "$build"
	fi
}

part_planted() {
	local word text flags seed run

	read -r _ _ word text < <(bugs | grep "^$1 $2 ")
	read -ra flags <<<"--node-count 3 --nemesis-interval 2 $text"
	choose "$1"
	plant "$1" "$2" || return
	for ((seed = 1; seed <= tries; seed++)); do
		run=(--seed "$seed" "${flags[@]}")
		! simulate "${wrong[@]}" "${run[@]}" || validate || break
	done
	sed "s,$scratch/,," "$scratch/validated"
	check "$2 is rejected in a valid run: seed $seed" grep 'rejected at step .* is valid$' "$scratch/validated"
	check "$2: the explanation has $word" grep -w "$word" "$scratch/validated"
	simulate "$eddy" "${right[@]}" "${run[@]}"
	check "$2: the right program's run is accepted" validate
	finish
}

# ---- other right programs ---------------------------------------------------------

# Prints for each variant of the lab's solution its name, and the edit that makes it.
variants() {
	cat <<-'END'
		shows-more s/lambda: {"role"/lambda: {"leader": raft.leader, "role"/
		shows-less-committed s/"commit_index": raft.applied/"commit_index": raft.base/
		queues s/(RAFT_TYPES, raft.on_raft_message)/(RAFT_TYPES, lambda s, b: helper.after(5, lambda: raft.on_raft_message(s, b)))/
		truncates-on-refusal s/^        prev, entries = body.*/&\n        if self.follow(src, body) and self.base < prev <= self.last and not self.fits(body): self.write_log(prev, [])/
	END
}

part_variant() {
	local flags seed

	choose lab
	read -ra flags <<<"--node-count 3 --nemesis-interval 2 $deposed"
	sed "$(variants | sed -n "s/^$1 //p")" "${right[-1]}" >"$scratch/variant.py"
	chmod +x "$scratch/variant.py"
	check "$1 differs from the solution" expect 1 cmp "${right[-1]}" "$scratch/variant.py"
	for seed in 1 2 3; do
		simulate "$eddy" -w lin-kv --cooperative --bin "$scratch/variant.py" --seed $seed "${flags[@]}"
		if validate; then pass "$1, seed $seed"; else cat "$scratch/validated" && fail "$1, seed $seed"; fi
	done
	finish
}

# ---- mistakes of users ------------------------------------------------------------

# explains EDIT PATTERN...: with that edit of its module, a run has no result, and eddy prints these.
explains() {
	local module=$scratch/Mine.tla pattern

	sed -e 's/MODULE PlainRaftTrace/MODULE Mine/' -e "$1" examples/specs/PlainRaftTrace.tla >"$module"
	expect 255 validate
	status=$?
	cat "$scratch/validated"
	for pattern in "${@:2}"; do
		grep -q "$pattern" "$scratch/validated" || return
	done
	return $status
}

part_errors() {
	choose lin-kv-plain
	simulate "$eddy" "${right[@]}" --node-count 3 --concurrency 2n --time-limit 5 --seed 1
	check 'a syntax error' explains 's/OTHER ->/OTHER =>/' 'Parse Error' 'line [0-9]'
	check 'an unknown name' explains 's/-> NoMessage/-> Nothing/' "Unknown operator: .Nothing"
	check 'a member that the message lacks' explains 's/m\.match_index/m.match/' 'field "match"' \
		'sent  *append_entries_result' 'of module Mine\|in Mine'
	check 'a member that the state lacks' explains 's/^State == .*/State == [role |-> Step.state.role]/' \
		"^The node's state lacks the member [a-z_]*\.\$"
	check 'an unknown type' explains '0,/type |-> m.type/s//type |-> "ballot"/' '^Raft.tla has no message of the type ballot'
	finish
}

# ---- the chapter ------------------------------------------------------------------

part_chapter() {
	local command

	mkdir "$scratch/root"
	ln -s "${eddy%/bin/eddy}" "$scratch/root/build"
	ln -s "$PWD/examples" "$PWD/nodes" "$scratch/root"
	take_apart examples/specs/README.md "$scratch/steps"
	for command in "$scratch"/steps/*.command; do
		(cd "$scratch/root" && sh "$command") >"$scratch/output" 2>&1
		touch "${command%.command}.quote"
		if [ -s "${command%.command}.quote" ]; then
			check "$(tr -s ' ' <"$command")" has_lines "${command%.command}.quote" "$scratch/output"
		else
			check "prints nothing: $(tr -s ' ' <"$command")" diff /dev/null "$scratch/output"
		fi
	done
	finish
}

# ---- all of them ------------------------------------------------------------------

list_parts() {
	local name first

	printf '%s\n' chapter errors
	for name in TwoPhaseCommit Raft; do
		echo "model/$name"
		rules_of $name | sed "s,^,switch/$name/,"
	done
	variants | sed 's, .*,,; s,^,variant/,'
	bugs | awk '{ print "planted/" $1 "/" $2 }'
	for ((first = 1; first <= seeds; first += 10)); do
		printf "swarm/%s/$first\n" bank-2pc lin-kv-plain lab
	done
}

begin_suite "$@"
if [ ! -f "${TLA2TOOLS:-}" ] || ! command -v java >/dev/null; then
	echo 'These checks need java, and the path of tla2tools.jar in TLA2TOOLS. examples/specs/README.md says where to get them.' >&2
	exit 254
fi
if ! java -cp "$TLA2TOOLS" tlc2.TLC -help 2>&1 | grep -q -e -noGenerateSpecTE; then
	echo "These checks need TLC 1.8.0 or later, which $TLA2TOOLS is not. The stable release 1.7.4 is too old." >&2
	exit 254
fi
TLA2TOOLS=$(realpath "$TLA2TOOLS")
run_suite "$processors"
