#!/bin/sh
#
# Builds .devcontainer/Dockerfile with buildah, and uses the image as docs/reference/install.md says. The base is a
# fresh Debian 13 (only root can make one) with this machine's Node.js, so nothing is pulled from a registry. To save
# time eddy is not optimised.
# IMAGES: a folder that keeps the images for the next time.

set -u
cd "$(dirname "$0")/../../.." || exit 1
TMPDIR=/var/tmp
. tests/scripts/lib.sh
. tests/tools/debian/roots.sh
about='image: '
trap 'exit 1' INT TERM HUP
images=${IMAGES:-$scratch/images}
home=$scratch/home
user=4321:4322
challenge='glomers 3c' # and then the program

can_chroot || { echo 'image.sh: only root can chroot' >&2; exit 1; }
./run.sh --deps image || exit 1

# Its mounts end with each command.
own_buildah() {
	BUILDAH_ISOLATION=chroot unshare --mount buildah --root "$images/root" --runroot "$images/run" "$@"
}

# As in GCC's image, its /usr/local/bin has a go that is not Go.
make_base() {
	own_buildah inspect --type image localhost/base >/dev/null 2>&1 && return
	new_root trixie "$scratch/base" && cp "$(command -v node)" "$scratch/base/usr/local/bin" &&
		ln -s /usr/bin/false "$scratch/base/usr/local/bin/go" &&
		empty=$(own_buildah from scratch) &&
		own_buildah add -q "$empty" "$scratch/base" / && own_buildah commit -q --rm "$empty" localhost/base
}

make_image() {
	own_buildah build --pull-never ${IMAGES:+--layers} --build-arg BASE=localhost/base --build-arg CFLAGS=-O0 \
		--build-arg NODE=localhost/base -t localhost/eddy -f .devcontainer/Dockerfile .
}

# in_new_container STATUS REGEX ARGUMENT...: `docker run --rm -v "$PWD:/src" eddy ARGUMENT...` in the user's folder ends
# with this status, and prints such a line. `buildah run` does not call the entry point by itself.
in_new_container() {
	wanted_status=$1 line=$2
	shift 2
	entrypoint=$(own_buildah inspect --type image --format '{{range .OCIv1.Config.Entrypoint}}{{.}} {{end}}' localhost/eddy)
	container=$(own_buildah from --pull-never localhost/eddy) || return
	# shellcheck disable=SC2086 # words
	expect "$wanted_status" own_buildah run -v "$home:/src" "$container" -- $entrypoint "$@" >"$scratch/said" 2>&1
	ended=$?
	own_buildah rm "$container"
	cat "$scratch/said"
	[ $ended -eq 0 ] && grep -E -q -e "$line" "$scratch/said"
}

results_are_the_users() {
	find "$home/eddy-results" -name results.json | grep -q . &&
		! find "$home" ! -uid "${user%:*}" -o ! -gid "${user#*:}" | grep .
}

# A folder as today's Go makes it: Go 1.19 refuses this go.mod.
mkdir "$home" && cp tests/programs/vtime/broadcast.py tests/programs/vtime/set.js tests/programs/labs/glomers/node.go "$home" &&
	mkdir "$home/c" && sed s/g_set_program/my_node_program/ nodes/crdts/g-set.c >"$home/c/my-node.c" &&
	printf 'module node\n\ngo 1.22.0\n' >"$home/go.mod" && chown -R $user "$home" || exit 1

check 'a base without a registry' make_base
check 'it builds' make_image
[ "$failed" -eq 0 ] || { finish; exit; }
# shellcheck disable=SC2086 # words
{
	check 'a node in Go is built, and passes' in_new_container 0 3c $challenge . --search 0 -- broadcast
	check 'so does a node in Python' in_new_container 0 3c $challenge ./broadcast.py --search 0
}
check 'a bug is found in simulation' in_new_container 1 lost sim -w broadcast --bin . --rate 10 --time-limit 10 \
	--nemesis partition --nemesis-interval 2 --seeds 1..20 -- broadcast once
check 'its scenario replays in another container' in_new_container 1 lost sim --replay "$(cd "$home" && echo scenario-*)"
check 'a node in JavaScript passes' in_new_container 0 Valid sim -w g-set --bin ./set.js --time-limit 5
check 'a node in C is compiled' in_new_container 0 'all valid' sim -w g-set --node c/my-node.c --seeds 1..2
check "the grader's tools are there" in_new_container 0 bsdtar bash -c 'bwrap --version && bsdtar --version'
check "the results are the user's" results_are_the_users
finish
