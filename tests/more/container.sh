#!/bin/sh
#
# What can be checked of the Dockerfile, the dev container and the workflows without building an image, which
# tests/debian/image.sh does. actionlint is $ACTIONLINT, or on the PATH, or installed by micromamba or Go.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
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
	packages=$(sed -n '/^look_build/,/^}/p' harness/make/deps.sh | grep -o '[a-z0-9]*-dev ') || return
	for package in $packages; do
		grep -w -e "$package" .devcontainer/Dockerfile || return
	done
}

# Each folder of tests/ whose files `make` compiles by default, and all that .dockerignore lets in, must be there.
has_the_sources() {
	for folder in tests/broken tests/labs; do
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

# The entry point calls an eddy that prints its arguments.
mkdir -p "$scratch/bin" "$scratch/tmp" "$scratch/src/cmd/echo" && home=$(realpath "$scratch/src") || exit 1
printf '#!/bin/sh\nprintf "<%%s>" "$@"\n' >"$scratch/bin/eddy" && chmod +x "$scratch/bin/eddy"
printf 'package main\n\nfunc main() {}\n' | tee "$home/cmd/echo/main.go" >"$home/main.go"
built=$scratch/tmp/go$home

enter() { (cd "$home" && PATH=$scratch/bin:$PATH TMPDIR=$scratch/tmp "$root/.devcontainer/entrypoint.sh" "$@"); }

# gives ARGUMENTS PROGRAM WORD...: in a new container, eddy gets these arguments, and this program has been built.
gives() {
	arguments=$1 program=$2
	shift 2
	rm -rf "$scratch/tmp/go"
	got=$(enter "$@") && echo "$got" && [ "$got" = "$arguments" ] && [ -x "$program" ]
}

if find_actionlint >/dev/null 2>&1; then
	sed -n '/^## GitHub Actions/,/^## GitLab/p' docs/ci.md | sed '1,/^```yaml/d; /^```/,$d' >"$scratch/ci.yml"
	check 'actionlint' "$actionlint" .github/workflows/*.yml
	check 'actionlint: the workflow of docs/ci.md' "$actionlint" "$scratch/ci.yml"
else
	echo 'skipped the lint of workflows: no actionlint; put it on the PATH, or set ACTIONLINT'
fi
check 'the image has the packages of the build' has_the_packages_of_the_build
check 'and its sources' has_the_sources
if command -v python3 >/dev/null && command -v go >/dev/null; then
	check 'the dev container fits the Dockerfile' dev_container_fits
	check 'a folder of Go is built' gives "<glomers><3c><$built/node><--out><.><--><.><>" "$built/node" \
		glomers 3c . --out . -- . ''
	check 'a file, too' gives "<sim><--store><.><--bin><$built/main.go/node>" "$built/main.go/node" \
		sim --store . --bin main.go
	printf 'module node\n\ngo 1.18\n' >"$home/go.mod"
	check 'and a package of a module' gives "<glomers><$built/cmd/echo/node>" "$built/cmd/echo/node" glomers cmd/echo
	check 'a printed command builds it again' gives "<sim><--bin><$built/node>" "$built/node" \
		/usr/local/bin/eddy sim --bin "$built/node"
	echo "run -w echo --bin $built/node --seed 1" >"$home/scenario"
	check 'so does a scenario' gives '<sim><--replay><scenario>' "$built/node" sim --replay scenario
	check 'other programs stay as they are' gives '<glomers><1><./node.py>' /bin/sh glomers 1 ./node.py
	for folder in 1 3a; do cp -R "$home/cmd/echo" "$home/$folder"; done
	check 'a challenge is no folder' gives "<glomers><3a><$built/3a/node>" "$built/3a/node" glomers 3a ./3a
	check 'nor is the value of a flag, or an argument of the program' \
		gives "<glomers><--jobs><1><-v><3a><--real><$built/3a/node><1>" "$built/3a/node" \
		glomers --jobs 1 -v 3a --real 3a 1
	check 'a path is no challenge' gives "<glomers><$built/3a/node>" "$built/3a/node" glomers 3a/
	check 'nor is a word behind --stage' gives "<glomers><--stage><3a><$built/3a/node>" "$built/3a/node" \
		glomers --stage 3a 3a
	echo mistake >>"$home/main.go"
	check 'a program that does not compile has no verdict' expect 255 enter glomers 1 .
else
	echo 'skipped the entry point of the image: no python3 or go'
fi
finish
