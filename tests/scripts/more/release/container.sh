#!/bin/sh
#
# What can be checked of the Dockerfile, the dev container and the workflows without building an image, which
# tests/tools/debian/image.sh does. actionlint is $ACTIONLINT, or on the PATH, or installed by micromamba or Go.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='container: '
root=$PWD

find_actionlint() {
	cached=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/eddy/actionlint
	actionlint=${ACTIONLINT:-$(command -v actionlint || echo "$cached/bin/actionlint")}
	"$actionlint" --version && return
	[ -z "${ACTIONLINT:-}" ] || return
	micromamba create -y -q -p "$cached" -c conda-forge actionlint=1.7.12 ||
		GOBIN=$cached/bin go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
}

has_the_packages_of_the_build() {
	packages=$(sed -n '/^look_nodes/,/^}/p; /^look_build/,/^}/p' harness/make/deps.sh | grep -o '[a-z0-9]*-dev ') || return
	for package in $packages; do
		grep -w -e "$package" .devcontainer/Dockerfile || return
	done
}

# `make install` needs files of these folders, too. All that .dockerignore lets in must be there.
has_the_sources() {
	for folder in tests .github; do
		grep -x -F "!$folder" .dockerignore || return
	done
	sed -n 's/^!//p' .dockerignore | xargs ls -d
}

dev_container_fits() {
	python3 - <<-'END'
		import json, pathlib
		folder = pathlib.Path(".devcontainer")
		settings = json.loads((folder / "devcontainer.json").read_text())
		assert (folder / settings["build"]["context"] / ".dockerignore").exists()
		assert f"/bin/bash {settings['remoteUser']}\n" in (folder / settings["build"]["dockerfile"]).read_text()
	END
}

# The entry point calls an eddy that prints its arguments. tests/scripts/more/languages/building.sh tests what eddy
# builds from them.
mkdir "$scratch/bin" || exit 1
printf '#!/bin/sh\nprintf "<%%s>" "$@"\n' >"$scratch/bin/eddy" && chmod +x "$scratch/bin/eddy"

enter() { (cd "$scratch" && PATH=$scratch/bin:$PATH "$root/.devcontainer/entrypoint.sh" "$@"); }

if find_actionlint >/dev/null 2>&1; then
	sed -n '/^## GitHub Actions/,/^## GitLab/p' docs/reference/ci.md | sed '1,/^```yaml/d; /^```/,$d' >"$scratch/ci.yml"
	check 'actionlint' "$actionlint" .github/workflows/*.yml
	check 'actionlint: the workflow of docs/reference/ci.md' "$actionlint" "$scratch/ci.yml"
else
	echo 'skipped the lint of workflows: no actionlint; put it on the PATH, or set ACTIONLINT'
fi
check 'the image has the packages of the build' has_the_packages_of_the_build
cmake=$(sed -n 's/^cmake_minimum_required(VERSION \(.*\))$/\1/p' tests/scripts/more/core/library.sh)
check 'the workflow installs the CMake that the tests need' grep -F "cmake=$cmake " .github/workflows/eddy.yml
check 'the image has the sources' has_the_sources
! has python3 || check 'the dev container fits the Dockerfile' dev_container_fits
check 'eddy gets the arguments' says 0 '^<glomers><3c><\.><--><a b><>$' enter glomers 3c . -- 'a b' ''
check 'also those of a printed command' says 0 '^<sim><--bin><\.>$' enter /usr/local/bin/eddy sim --bin .
built=${TMPDIR:-/tmp}/go/src/main.go/node
check 'the program of an earlier image is its source' says 0 '^<sim><--bin></src/main.go>$' enter sim --bin "$built"
echo "run -w echo --bin $built --seed 1" >"$scratch/scenario"
check 'also in a scenario' says 0 '^<sim><--replay><scenario><--bin></src/main.go>$' enter sim --replay scenario
finish
