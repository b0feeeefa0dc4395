#!/bin/sh
#
# `make dist`: dist.sh BUILD packs the sources into BUILD/eddy-VERSION.tar.gz, and prints that path. It needs
# no git, so it also works in an unpacked tarball.

set -eu
version=$(harness/make/version.sh)
build=$1 name=eddy-$version
shipped='.ci .clang-format .clang-tidy .devcontainer .dockerignore .editorconfig .gitattributes .github .gitignore
	CHANGELOG.md LICENSE Makefile README.md run.sh common docs examples harness nodes tests workloads'

above=$(mktemp -d)
trap 'rm -r "$above"' EXIT
mkdir -p "$above/$name" "$build"

# shellcheck disable=SC2086 # these paths have no spaces
find $shipped ! -type d ! -name '*.pyc*' | sort >"$above/files"
tar -cf - -T "$above/files" | tar -xpf - -C "$above/$name"
echo "version $version" >"$above/$name/harness/make/origin"

rm -f "$build"/eddy-[0-9]*.tar.gz
sed "s,^,$name/," "$above/files" | tar -czf "$build/$name.tar.gz" -C "$above" -T -
echo "$build/$name.tar.gz"
