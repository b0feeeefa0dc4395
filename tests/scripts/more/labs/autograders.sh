#!/bin/sh
#
# The autograder for Gradescope and the workflow for GitHub Classroom, in mocks of their folders. Neither service is
# used. Programs that install packages or change the kernel's settings are replaced by ones that do nothing.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
. tests/programs/class/lib.sh
about='autograders: '
kit=workloads/lab-kit
secret=a-secret-for-this-test

bwrap --unshare-net --unshare-pid --ro-bind / / --proc /proc /usr/bin/python3 -V >/dev/null 2>&1 ||
	skip_rest "$0: no bubblewrap, no namespaces, or no python3 of the system"

# A hand-out has no broken nodes, so the lab brings its own.
cp workloads/broadcast/lab/naive.py "$lab/mystery.py"
sed 's/broken:broadcast-once/mystery.py/' "$lab/stages" >"$scratch/stages" && mv "$scratch/stages" "$lab"

# A hand-out with only this eddy, the library for nodes and the kit: `make handout` takes long, and has its own test.
handout=$scratch/eddy-handout
mkdir -p "$handout/bin" "$handout/lib" "$handout/include/eddy" "$handout/share/eddy/workloads/echo"
cp "$eddy" "$handout/bin" && cp "$build/libcommon.a" "$handout/lib/libeddy-common.a"
ln -s libeddy-common.a "$handout/lib/libeddy.a" && cp -R common nodes "$handout/include/eddy"
cp -R $kit "$handout/share/eddy/workloads" && cp -R workloads/echo/lab "$handout/share/eddy/workloads/echo"
bsdtar --options gzip:compression-level=0 -czf "$handout.tar.gz" -C "$scratch" eddy-handout

mkdir "$scratch/stubs"
for program in apt-get sudo; do
	printf '#!/bin/sh\n' >"$scratch/stubs/$program"
done
printf '#!/bin/sh\necho "bwrap: No permissions to create new namespace" >&2\nexit 1\n' >"$scratch/stubs/bwrap"
chmod +x "$scratch"/stubs/*

# holds FILE EXPRESSION: the expression of Python must be true of the JSON in the file, which is called r.
holds() { cat "$1" && python3 -c "import json, sys; r = json.load(open(sys.argv[1])); assert $2" "$1"; }

# ---- Gradescope -------------------------------------------------------------

root=$scratch/gradescope results=$scratch/gradescope/autograder/results/results.json

# container COMMAND...: only the mock's own folders can be written to in there, and bubblewrap is refused.
container() {
	set -- --tmpfs /usr/local "$@" # it has only its distribution's tools
	for path in /usr /bin /lib /lib64 /etc/alternatives /etc/ld.so.cache; do
		set -- --ro-bind-try $path $path "$@"
	done
	bwrap --unshare-net --unshare-pid --unshare-ipc --die-with-parent --clearenv --setenv PATH /stubs:/usr/bin:/bin \
		--perms 755 --dir /etc --proc /proc --dev /dev --perms 1777 --tmpfs /tmp --perms 1777 --tmpfs /dev/shm \
		--ro-bind "$scratch/stubs" /stubs --bind "$root/opt" /opt --bind "$root/autograder" /autograder \
		--chdir /autograder "$@"
}

# hand_in FOLDER: runs the autograder on a copy of the folder, and has its status.
hand_in() {
	rm -rf "$root/autograder/submission" "$results" && cp -R "$1" "$root/autograder/submission" &&
		chmod 755 "$root/autograder" && container ./run_autograder >"$scratch/stdout" 2>&1
	handed_in=$?
	cat "$scratch/stdout" >&2
	return $handed_in
}

# set_up LANGUAGES: runs setup.sh for these languages. This machine may lack the others.
set_up() {
	sed "s/^languages='[^']*'/languages='$1'/" $kit/gradescope/setup.sh >"$root/autograder/source/setup.sh" &&
		container bash source/setup.sh
}

# The helper for Python compiles, but fails when it is run, as on an interpreter that is too old.
with_broken_python() {
	broken=eddy-handout/share/eddy/$kit/python/helper.py bundled=$root/autograder/source/eddy-handout.tar.gz
	cp "$scratch/$broken" "$scratch/helper.py" && echo 'import of_a_newer_python' >"$scratch/$broken"
	bsdtar --options gzip:compression-level=0 -czf "$bundled" -C "$scratch" eddy-handout
	cp "$scratch/helper.py" "$scratch/$broken"
	check 'a language that does not work stops setup.sh' \
		says 1 'empty node.py runs here.*of_a_newer_python' set_up python
	check 'and fails the autograder' expect 2 hand_in "$solved"
	check 'which gives no mark' holds "$results" '"of_a_newer_python" in r["output"] and "not a grade" in r["output"]'
	cp "$handout.tar.gz" "$bundled"
}

gradescope() {
	mkdir -p "$root/autograder/source" "$root/opt"
	bsdtar -xf "$scratch/autograder.zip" -C "$root/autograder/source"
	cp "$root/autograder/source/run_autograder" "$root/autograder"
	with_broken_python
	check 'setup.sh' set_up 'python c'

	check 'a solution' hand_in "$solved"
	check 'gets all points' holds "$results" 'r["score"] == 100 and r["output_format"] == "text" and [
		(t["number"], t["score"], t["max_score"], t["status"]) for t in r["tests"]] == [
		("1", 60, 60, "passed"), ("2", 40, 40, "passed")]'

	mkdir "$scratch/in-c" && cp tests/programs/labs/*.h "$scratch/in-c"
	sed 's|"\.\./|"|' tests/programs/labs/echo/node.c >"$scratch/in-c/node.c"
	check 'a solution in C' hand_in "$scratch/in-c"
	check 'gets the points for its node' holds "$results" 'r["score"] == 60'

	cp -R "$solved" "$scratch/nosy" && cp tests/programs/class/nosy_user.py "$scratch/nosy/node.py"
	check 'a nosy node' hand_in "$scratch/nosy"
	check 'gets no points for it' holds "$results" 'r["score"] == 40 and r["tests"][0]["status"] == "failed"'
	check 'and past no guard' grep 'could: \.' "$scratch/stdout"
	seed=$(sed -n 's/.*--with-seed \([0-9]*\).*/\1/p' "$scratch/stdout" | head -n 1)
	check 'the seed is from the secret' says 1 "--seed $seed " \
		"$eddy" lab -v --lab "$lab" --in "$started" --out "$scratch/again" --secret $secret
	check 'students see it only later' holds "$results" \
		"r['stdout_visibility'] == 'after_published' and '$seed' not in str(r)"
	check 'and the secret never' expect 1 grep -r $secret "$scratch/stdout" "$results" "$root/autograder/marks"

	cp "$solved/node.py" "$scratch/nosy/node-1.py"
	check 'two versions' expect 2 hand_in "$scratch/nosy"
	check 'get no mark' holds "$results" 'r["score"] == 0 and "keep one" in r["output"] and "not a grade" in r["output"]'
	echo nothing >"$root/autograder/source/lab"
	check 'a broken autograder' expect 1 hand_in "$solved"
	check 'says so' holds "$results" 'r["score"] == 0 and "autograder has failed" in r["output"]'

	check 'a class that other users can read is refused' says 255 'submissions could read' container sh -c \
		'mkdir -p /tmp/class/ada && /opt/eddy-handout/bin/eddy lab grade /tmp/class --lab echo --confine user --out m'
}

check 'a bundle' env EDDY_SECRET=$secret $kit/gradescope/bundle.sh "$handout.tar.gz" "$lab" "$scratch/autograder.zip"
check 'of no lab' says 254 'no lab' $kit/gradescope/bundle.sh "$handout.tar.gz" nothing "$scratch/none.zip"
check 'a secret where other users can read it' says 254 'EDDY_SECRET' \
	"$eddy" lab grade "$scratch" --lab echo --confine user --secret $secret
# Ubuntu 22.04 has glibc 2.35 and jansson 2.13. Its libbsd has arc4random_buf(), which came to glibc with 2.36.
links_on_ubuntu_22() {
	nm -D "$(cc -print-file-name=libc.so.6)" | sed -n 's/.* \(.*\)@@GLIBC_2\.36$/\1/p' |
		grep -v '^arc4random' >"$scratch/newer"
	printf 'json_object_%s\n' getn setn_new setn_new_nocheck deln iter_key_len >>"$scratch/newer"
	nm -u "$build/libcommon.a" >"$scratch/needed" && ! grep -w -F -f "$scratch/newer" "$scratch/needed"
}
check "the library for nodes needs nothing that Debian 12 has and Ubuntu 22.04 lacks" links_on_ubuntu_22

if [ "$(id -u)" = 0 ]; then
	gradescope
else
	echo "skipped Gradescope's autograder: it needs root"
fi

# ---- GitHub Classroom -------------------------------------------------------

check 'no workflow needs what GitHub keeps from forks' \
	expect 1 grep -E '\{\{.*(vars|secrets)\.' docs/reference/ci.md $kit/github/classroom.yml

workspace=$scratch/workspace
mkdir -p "$workspace/class" "$scratch/temp" && rm "$scratch/stubs/bwrap"
cp -R "$started" "$workspace/class/submission" && cp "$solved/node.py" "$workspace/class/submission"
# The commands of all steps, as one script. curl reads the hand-out from a file.
awk '/^      - / { on = 0 } on { sub(/^ */, ""); print } /run: \|$/ { on = 1 }' $kit/github/classroom.yml >"$scratch/steps"

steps() (
	cd "$workspace" && PATH=$scratch/stubs:$PATH LAB=$lab HANDOUT=file://$handout.tar.gz RUNNER_TEMP=$scratch/temp \
		GITHUB_ENV=$scratch/variables GITHUB_OUTPUT=$scratch/outputs bash -e "$scratch/steps"
)
if command -v curl >/dev/null; then
	check 'the steps of the workflow' says 0 '^60 of 100' steps
	check 'name a runner for each stage' grep -x 'runners=stage1,stage2' "$scratch/outputs"
	for result in '1 pass 60 60' '2 fail 0 40'; do
		sed -n "s/^STAGE${result%% *}_RESULTS=//p" "$scratch/variables" | base64 -d >"$scratch/runner"
		check "stage $result" holds "$scratch/runner" \
			"'${result#* }' == '%s %d %d' % (r['status'], r['tests'][0]['score'], r['max_score'])"
	done

	rm -r "$scratch/temp/marks" "$scratch/variables"
	cp "$solved/break-2.txt" "$workspace/class/submission"
	echo '{"hints": [3]}' >"$workspace/class/submission/lab.json"
	check 'a paid hint' says 0 '^88 of 100' steps
	check 'has a runner' grep -x 'runners=stage1,stage1hint,stage2' "$scratch/outputs"
	# The reporter's table goes by the share of tests that passed, and its notice by their scores.
	check 'costs its points in the table and in the notice, and fails no job' python3 -c 'import base64, json, sys
runners = [json.loads(base64.b64decode(line.partition("=")[2])) for line in open(sys.argv[1])]
tests = [(runner["max_score"] / len(runner["tests"]), test) for runner in runners for test in runner["tests"]]
assert sum(share for share, test in tests if test["status"] == "pass") == 88
assert sum(test["score"] for _, test in tests) == 88 and sum(share for share, _ in tests) == 100
assert all(runner["status"] == "pass" for runner in runners)' "$scratch/variables"
else
	echo "skipped GitHub Classroom's workflow: no curl"
fi
finish
