#!/bin/bash
#
# `make soak`: the long tests, in about a thousand parts. `tests/scripts/soak/soak.sh PART...` runs only some, and
# `--list` prints their names, which begin with:
#   swarm         SWARM (50000) seeds, split evenly over all nodes, each with faults and sizes of its own
#   partitions    SEEDS (20000) seeds under partitions of each node that promises an order, half as many of the
#                 others, with the consistency that it promises
#   always        1,000 seeds at each of several low rates of the nodes that promise to answer always
#   first-command 1,000 seeds of each case of ./run.sh
#   availability  how soon lin-kv is available after a partition
#   memory        whether an hour of lin-kv takes more memory than some minutes
#   out-of-memory what every node does when any of its allocations fails
#   exercises     that right solutions pass every challenge in the playground's editor
#   survival      that eddy survives 1,000 failing nodes in each way of running them
#   libraries     etcd's and HashiCorp's Raft behind the adapters of examples/libraries/README.md
#   servers       etcd, Redis and PySyncObj behind the adapters of examples/servers/README.md
#   databases     the anomalies of the databases on that page, and their cures over DATABASE_SEEDS (100) seeds
#   labs          that right solutions keep their points, how rarely each mistake escapes, and that causes are true
#   traced        that swarms find each race of tests/programs/races/, and that right threads and SQLite pass
#   gallery       that the right nodes pass 2,000 seeds of each run of the gallery
#   mutation      that a swarm catches each mutant of the nodes in tests/tools/mutation/survivors/, or their list says why not
#   sample        the same for samples of the mutants of larger algorithms, in tests/tools/mutation/samples/
#   checked       that all our C is clean in the checked build
#   oracle        that the changes which eddy shows of 2,100 made-up nodes are those that they log
#   fuzz          a search for new inputs, FUZZ_SECONDS (120) long for each target; what fails stays in BUILD/crashes
#   upkeep        the checks that have make targets of their own, and the first commands on a fresh Debian 12
#   debian-13     the packages and the tarball in a fresh Debian 13, as root
#   emscripten    that the playground has the native hashes with the emscripten of Debian 13, as root
#   image         the Dockerfile, with buildah on a fresh Debian 12, as root
#
# The results stay in BUILD/soak. A part that has passed on this version of the tree does not run again, so the soak
# continues where it stopped. Parts that have not passed on any version come first. AGAIN=1 runs them all the same.
# `--table` only prints what is known.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
PART_RESULTS=$build/soak
. tests/scripts/parts.sh
. tests/tools/gallery/patches.sh
eddy=$build/bin/eddy
swarm_seeds=${SWARM:-50000}
seeds=${SEEDS:-20000}
failures=20 # the sweep of a node ends after this many

# Prints the commit, and a checksum of whatever else decides the results: changed files, and numbers of seeds.
version() {
	local changes

	changes=$(
		{
			git diff HEAD && git ls-files -z --others --exclude-standard | xargs -0 cat /dev/null
			env | grep -E '^(SWARM|SEEDS|LIBRARY_SEEDS|DATABASE_SEEDS|SECRETS|EFFORT|SEARCH|MINIMISE_S|SUITES|FUZZ_SECONDS)=' | sort
		} 2>/dev/null | cksum
	)
	git rev-parse --short=8 HEAD 2>/dev/null | tr -d '\n' | grep . || cksum <"$eddy" | cut -d ' ' -f 1
	[ "${changes#* }" = 0 ] || echo "+${changes% *}"
}

# ---- sweeps ---------------------------------------------------------------------

# Prints "WORKLOAD NODE" for each right node.
nodes() { "$eddy" cases --list --no-broken | awk '{ print $1, $2 }' | sort -u; }

# sweep WORKLOAD NODE SEEDS FLAG...: runs these seeds, and counts each as a check.
sweep() {
	local output summary runs found

	output=$("$eddy" sim -w "$1" --node "$2" "${@:4}" --seeds "1..$3" --failures $failures 2>&1)
	summary=$(tail -n 1 <<<"$output")
	if [[ $summary == *': all valid' ]]; then
		echo "ok      $1 $2: $summary"
		passed=$3
	else
		printf '%s\nFAILED  %s\n' "$output" "$1 $2 ${*:4}"
		runs=$(sed -n 's/^seeds [0-9]*\.\.[0-9]*: \([0-9]*\) runs, .*/\1/p' <<<"$summary")
		found=$(grep -c 'failing seed [0-9]*; again with: ' <<<"$output")
		failed=$((found > 0 ? found : 1))
		passed=$((${runs:-$failed} - failed))
	fi
	finish
}

part_swarm() { sweep "$1" "$2" $((swarm_seeds / $(nodes | wc -l) + 1)) --swarm; }

ordered=(lin-kv/{lin-kv,lin-kv-caspaxos} kafka/{kafka,kafka-lin-kv} txn-list-append/txn-list-append{,-datomic,-mvcc}
	txn-rw-register/txn-rw-register{,-hat,-mvcc})
convergent=(broadcast/{broadcast,broadcast-flood} g-set/g-set g-counter/g-counter{,-seq-kv} pn-counter/pn-counter)

part_partitions() {
	local count=$seeds promise=()

	[[ " ${ordered[*]} " == *" $1/$2 "* ]] || count=$((seeds / 2 + 1))
	case $2 in
	*-hat) promise=(--consistency-models causal-cerone --availability total) ;;
	*-mvcc) promise=(--consistency-models strong-snapshot-isolation) ;;
	esac
	sweep "$1" "$2" "$count" "${promise[@]}" --concurrency 2n --message-budget 5000 --nemesis partition \
		--nemesis-interval 2 --latency 20 --latency-dist exponential --time-limit 10 --rate 20
}

# ---- unit tests at length ---------------------------------------------------------

# unit NAME VARIABLE=VALUE PROGRAM: always shows the output, since it has figures.
unit() {
	if env "$2" "$build/unit/$3"; then pass "$1"; else fail "$1: $2 $build/unit/$3"; fi
	finish
}

part_always() { SEEDS=1000 tests/scripts/more/nodes/always.sh; }
part_first_command() { unit 'the cases of run.sh do not depend on luck' SEEDS=1000 more_first_command; }
part_availability() { unit 'lin-kv is soon available' AVAILABILITY_SEEDS=$((seeds / 80 + 1)) test_lin_kv_availability; }
part_memory() { unit 'an hour of lin-kv stays flat' MEMORY_MINUTES=60 test_lin_kv_memory; }
part_out_of_memory() { unit 'every allocation that fails is reported' EVERY=1 test_out_of_memory; }

# ---- other scripts, whole ---------------------------------------------------------

part_libraries() { tests/scripts/soak/libraries.sh "$1"; }

part_survival() { SURVIVAL_SEEDS=1..1000 tests/scripts/quick/survival.sh "$1"; }
part_exercises() { ALL_TESTS=1 tests/scripts/more/pages/playground-challenges.sh 'the solution of'; }

part_servers() { tests/scripts/soak/servers.sh; }
part_databases() { tests/scripts/soak/databases.sh "$1"; }

# The lines of a lab's proof are parts of their own: labs/bank/wrong/node.py/aborts-alone/3.
part_labs() {
	case $1/${2:-} in
	helpers/) ALL=1 tests/scripts/more/core/lab-helpers.sh ;;
	glomers/) ALL=1 tests/scripts/more/languages/glomers.sh ;;
	one-verdict/) ALL=1 tests/scripts/more/languages/one-verdict.sh ;;
	causes/) tests/scripts/more/verdicts/causes.py "$build" '^broken:' ;;
	*/whole) WHOLE=1 tests/programs/labs/check.sh "$1" && WHOLE=1 tests/scripts/more/labs/chapters.sh "$1" ;;
	*/right | */wrong) tests/programs/labs/prove.sh "$1" "$(line_of "${@:2}")" ;;
	*/cause) tests/programs/labs/prove.sh --causes "$1" "$(line_of wrong "${@:3}")" ;;
	esac
}

# The pattern of the line with these words. A slash in a file's name has split that into words, too.
line_of() { echo "^$*\\s*\$" | sed 's, ,(\\s+|/),g'; }

lab_parts() {
	local lab

	printf '%s\n' helpers glomers one-verdict causes
	for lab in $(lab_names); do
		echo "$lab/whole"
		sed 's/#.*//' "tests/programs/labs/$lab/proof" | awk -v lab="$lab" -v OFS=/ '
			NF > 0 { $1 = $1; print lab, $0 }
			$1 == "wrong" { $1 = "cause"; print lab, $0 }'
	done
}

part_traced() { ALL=1 env tests/scripts/more/*/"$1.sh"; }

# SEEDS is meant for the partitions, so the gallery and the make targets do not get it.
part_gallery() { SEEDS='' tests/tools/gallery/gallery.sh --right "$2"; }

# Patches with the same run share the sweep of the right node.
gallery_parts() {
	local patch

	for patch in tests/broken/*.patch; do
		echo "$(basename "$patch" .patch) $(patch_field "$patch" Node) $(patch_field "$patch" Run)"
	done | awk '{ name = $1; $1 = "" } !seen[$0]++ { print "right/" name }'
}

part_mutation() {
	local workload

	workload=$("$build/bin/eddy" cases --list --no-broken | awk -v node="$1" '$2 == node { print $1; exit }')
	check "the mutants of $1" tests/tools/mutation/mutate.py "$workload" "$1" --expect "tests/tools/mutation/survivors/$1"
	check "its errors in C" tests/tools/mutation/mutate.py "${1%-plain}" "$1" --errors-in-c --seeds 1..10 \
		--expect "tests/tools/mutation/errors-in-c/$1"
	finish
}

# The second line of such a list has the command that draws its sample.
part_sample() {
	local list=tests/tools/mutation/samples/$1 words

	read -ra words < <(sed -n '2s/^# //p' "$list")
	check "a sample of the mutants of $1" "${words[@]}" --expect "$list"
	finish
}

make_it() { ${MAKE:-make} --no-print-directory BUILD="$build" SEEDS= "$@"; }

part_fuzz() { FUZZ_SECONDS=${FUZZ_SECONDS:-120} make_it test-more ONLY=fuzz; }

part_upkeep() {
	case $1 in
	valgrind | load | bench-count | test-arm) make_it "$1" ;;
	coverage) make_it coverage SEEDS=10 ;; # the part swarm has its seeds
	search | length | dead) make_it bench PARTS="$1" ;;
	minimise) make_it bench PARTS=minimise NAMES="$2" ;;
	macos) tests/scripts/more/ports/cross.sh x86_64-macos ;;
	first-run) tests/tools/debian/first-run.sh ;;
	esac
}

part_debian_13() { tests/scripts/more/release/packages.sh 13; }
part_emscripten() { tests/tools/debian/playground.sh; }
part_checked() { SEEDS=3 tests/programs/checked/clean.sh; }
part_oracle() { PROGRAMS=300 tests/scripts/more/languages/oracle.sh; }

part_image() { tests/tools/debian/image.sh; }

# ---- all of them ----------------------------------------------------------------

list_parts() {
	printf 'upkeep/%s\n' valgrind load bench-count test-arm coverage search length dead minimise/{python,gallery} macos first-run
	printf '%s\n' debian-13 emscripten image always first-command availability memory out-of-memory traced/{races,files,disk}
	printf '%s\n' libraries/{etcd,hashicorp} servers survival/{real,traced,cooperative,linked}
	tests/scripts/soak/databases.sh --list | sed 's,^,databases/,'
	printf '%s\n' exercises checked oracle fuzz
	nodes | sed 's, ,/,; s,^,swarm/,'
	printf '%s\n' tests/tools/mutation/survivors/* | sed 's,.*/,mutation/,'
	printf '%s\n' tests/tools/mutation/samples/* | sed 's,.*/,sample/,'
	gallery_parts | sed 's,^,gallery/,'
	lab_parts | sed 's,^,labs/,'
	printf 'partitions/%s\n' "${ordered[@]}" "${convergent[@]}"
}

# Prints the chosen parts that must run: first those that have never passed, then those of other versions.
parts_to_run() {
	rows "$scratch/chosen" | awk -v version="$PART_VERSION" -v again="${AGAIN:-}" '
		$3 > 0 { print $1; next }
		$7 != version || again != "" { later[++count] = $1 }
		END { for (i = 1; i <= count; i++) print later[i] }'
}

# Prints a line for each kind of part, the logs of those that have failed, and the counts of this version.
print_table() {
	rows "$scratch/chosen" >"$scratch/table"
	awk -v version="$PART_VERSION" -v results="$results" -v all="$(wc -l <"$scratch/all")" '
	function line(kind) {
		printf "%-14s %6d %7d %7d %8d %8d %8d %8.0f %8.0f\n", kind, parts[kind], n[kind, "passed"], n[kind, "failed"],
		    n[kind, "earlier"], n[kind, "not run"], checks[kind], seconds[kind] / 60, cpu[kind] / 60
	}
	function add(kind) { parts[kind]++; n[kind, state]++; checks[kind] += $2; seconds[kind] += $5; cpu[kind] += $6 }
	{
		kind = $1; sub("/.*", "", kind)
		if (!(kind in parts))
			kinds[++count] = kind
		state = $7 == "none" ? "not run" : $3 > 0 ? "failed" : $7 == version ? "passed" : "earlier"
		add(kind); add("all")
		file = $1; gsub("/", "+", file)
		if (state == "failed")
			notes = notes "FAILED  " $1 " on " $7 ": " results "/" file ".log\n"
		else if ($4 > 0)
			notes = notes $1 " has skipped " $4 ": " results "/" file ".log\n"
	}
	END {
		printf "\n%-14s %6s %7s %7s %8s %8s %8s %8s %8s\n", "kind", "parts", "passed", "failed", "earlier", "not run",
		    "checks", "minutes", "CPU"
		for (i = 1; i <= count; i++)
			line(kinds[i])
		line("all")
		printf "\n%s", notes
		if (n["all", "earlier"] > 0)
			print "The earlier parts have passed on other versions than " version "."
		if (n["all", "passed"] == all)
			print "The whole soak has passed on " version "."
		else if (n["all", "passed"] < NR)
			print "`make soak` continues with the parts that have not passed on " version "."
	}' "$scratch/table"
	awk -v version="$PART_VERSION" '$7 == version' "$scratch/table" | print_counts &&
		[ -z "$(AGAIN='' parts_to_run)" ]
}

[ -n "${COMPILE:-}" ] || [[ ${1:-} == --* ]] || exec make soak ONLY="${*:-$only}" # which builds, and comes back
table_only=false
[ "${1:-}" != --table ] || { table_only=true && shift; }
begin_suite "$@"
PART_VERSION=$(version | tr -d '\n')
export PART_VERSION
if ! $table_only; then
	# Packages are installed before any part runs, since several parts skip a language that is not there yet.
	[ -n "$only" ] || for what in more languages libraries databases valgrind arm_system image; do
		./run.sh --deps $what || echo 'Going on without what is missing.'
	done
	parts_to_run >"$scratch/waiting"
	echo "$(wc -l <"$scratch/waiting") of $(wc -l <"$scratch/chosen") parts have yet to pass on $PART_VERSION."
	run_parts $((processors + 1)) <"$scratch/waiting" # some parts mostly wait
fi
print_table
