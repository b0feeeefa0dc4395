#!/bin/sh
#
# Builds a lin-kv node on somebody else's Raft, from the sources that Debian 12 packages. It downloads nothing.
# Each PATCH plants a mistake in a copy of the adapter.

set -eu
usage='usage: build.sh etcd|hashicorp PROGRAM [PATCH...]'
here=$(dirname "$0")
export GO111MODULE=off GOPATH=/usr/share/gocode CGO_ENABLED=0

[ $# -ge 2 ] || { echo "$usage" >&2 && exit 254; }
adapter=$1 program=$2
shift 2
case $adapter in
etcd) library=go.etcd.io/etcd/raft packages=golang-etcd-server-dev ;;
hashicorp)
	library=github.com/hashicorp/raft-boltdb
	packages='golang-github-hashicorp-raft-dev golang-github-hashicorp-raft-boltdb-dev'
	;;
*) echo "$usage" >&2 && exit 254 ;;
esac
if ! command -v go >/dev/null || [ ! -d "$GOPATH/src/$library" ]; then
	echo "build.sh: first run: sudo apt-get install -y --no-install-recommends golang-go patch $packages" >&2
	exit 1
fi

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
cp "$here"/*.go "$here/$adapter"/*.go "$copy"
[ "$adapter" != etcd ] || cp "$here/../cooperation/turns.go" "$copy"
for mistake in "$@"; do
	patch -s -d "$copy" <"$mistake"
done
# Without the name of the copy in it, the program is the same each time, and so are its traced runs.
go build -trimpath -o "$program" "$copy"/*.go
