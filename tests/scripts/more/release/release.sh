#!/bin/sh
#
# Tests the archive of `make release` for this machine, and the versions that tell releases apart.
# tests/scripts/more/ports/arm64.sh has the other archive, and tests/scripts/more/release/packages.sh compiles a node
# with this one in a fresh Debian.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='release: '
root=$scratch/root
home="$root/any where"

# ---- versions ---------------------------------------------------------------

# A project with nothing but what makes its version and its tarball.
small=$scratch/small
mkdir -p "$small/harness/make" "$small/harness/package" && cp -R .gitattributes harness/package/dist.sh "$small"
cp harness/make/version.sh "$small/harness/make" && mv "$small/dist.sh" "$small/harness/package"
# shellcheck disable=SC2016 # for git
echo 'commit $Format:%ct %H$' >"$small/harness/make/origin"
(cd "$small" && mkdir .ci .devcontainer .github common docs examples nodes tests workloads &&
	touch .clang-format .clang-tidy .dockerignore .editorconfig .gitignore CHANGELOG.md LICENSE Makefile README.md run.sh &&
	touch .ci/a .devcontainer/a .github/a common/a docs/a nodes/a tests/a workloads/a)

version_in() { (cd "$1" && harness/make/version.sh); }
git_it() { git -C "$small" -c user.name=user -c user.email=user@example.org -c commit.gpgsign=false "$@"; }
commit_at() { git_it add . && GIT_COMMITTER_DATE=$1 git_it commit -q --allow-empty -m "$1"; }

# changes_with COMMAND...
changes_with() { before=$(version_in "$small") && "$@" && after=$(version_in "$small") && [ "$before" != "$after" ]; }
edit() { echo more >>"$small/$1"; }

names_its_commit() {
	git_it init -q && commit_at 2026-01-02T05:04:05+0200 &&
		[ "$(version_in "$small")" = "0.4+20260102.030405.g$(git_it rev-parse HEAD | cut -c 1-7)" ]
}

sorts_later() { changes_with commit_at 2026-01-02T03:04:06Z && dpkg --compare-versions "$before" lt "$after"; }

# keeps_version FUNCTION: the function fills the folder "copy".
keeps_version() { rm -rf "$scratch/copy" && mkdir "$scratch/copy" && "$1" && [ "$(version_in "$scratch/copy")" = "$(version_in "$small")" ]; }
by_shallow_clone() { git clone -q --depth 1 "file://$small" "$scratch/copy"; }
by_git_archive() { git_it archive HEAD | tar -x -C "$scratch/copy"; }
by_make_dist() { (cd "$small" && tar -xzf "$(harness/package/dist.sh "$scratch")" -C "$scratch/copy" --strip-components=1); }

check 'copies without git differ by their sources' changes_with edit nodes/a
if command -v git >/dev/null; then
	check 'a clone names its commit' names_its_commit
	command -v dpkg >/dev/null && check 'the next one sorts later in Debian' sorts_later
	check 'a shallow clone has the same version' keeps_version by_shallow_clone
	check 'and so has git archive' keeps_version by_git_archive
	check 'a changed file shows' changes_with edit nodes/a
	check 'and so does a new one' changes_with edit nodes/b
	check 'make dist keeps the version' keeps_version by_make_dist
else
	echo 'skipped the versions of clones: no git'
fi

# ---- the archive ------------------------------------------------------------

# Other tests use the build meanwhile, so it is taken as it is.
unpacks() {
	archive=$(${MAKE:-make} -s --no-print-directory -o all BUILD="$build" ARCHIVES="$scratch" archive) &&
		has_not_doubled "$archive" && mkdir -p "$home" && tar -xzf "$archive" -C "$home" --strip-components=1
}

is_stripped() { [ -z "$(nm "$home/bin/eddy" 2>/dev/null)" ] && ! grep -l debug_info "$home"/lib/*.a; }

has_one_version() {
	version=$("$build/bin/eddy" --version) && [ "$("$home/maelstrom" --version)" = "$version" ] &&
		[ "eddy $(PKG_CONFIG_PATH=$home/lib/pkgconfig pkg-config --modversion eddy-node)" = "$version" ] &&
		tar -tzf "$scratch"/eddy-linux-*.tar.gz "eddy-${version#eddy }/bin/eddy"
}

# The root has nothing but the archive: no libraries, no shell, no /tmp, /dev or /proc.
in_root() { if [ "$(id -u)" = 0 ]; then unshare --root="$root" "$@"; else unshare --map-root-user --root="$root" "$@"; fi; }

# The last line counts the cases. ./run.sh would run as many.
runs_main_job() {
	in_root '/any where/bin/eddy' cases --store store --recovery 5 --brief >"$scratch/table"
	cat "$scratch/table"
	grep "^$("$build/bin/eddy" cases --list --brief | grep -c .) passed, 0 failed" "$scratch/table"
}

grep -q '^program_libs := -static ' "$build/config.mk" || skip_rest 'the archive: this build is not static'
check 'make archive packs one that has not doubled in size' unpacks
check 'it is stripped' is_stripped
check 'all of it has one version' has_one_version
check 'it simulates a node from its source' "$home/bin/eddy" sim -q -w g-set --node nodes/crdts/g-set.c --time-limit 3
unshare --root=/ true 2>/dev/null || unshare --map-root-user --root=/ true 2>/dev/null ||
	skip_rest 'an empty root: it takes root, or user namespaces'
check 'the main job runs in an empty root' runs_main_job
finish
