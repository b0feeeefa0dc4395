#!/bin/sh
# build.sh SOURCE PROGRAM. Builds the package in this folder without the network. It does so twice: as it is, so that
# errors are those of the student's own lines, and with the order of maps drawn from the seed (helper/order/main.go).
set -e
PATH=$PATH:/usr/local/go/bin
if ! command -v go >/dev/null; then
	echo 'a node in Go needs Go 1.18 or later: on Debian and Ubuntu, apt install golang-go'
	exit 1
fi

mkdir "$2.tmp"
work=$(cd "$2.tmp" && pwd)
trap 'rm -rf "$work"' EXIT
# Few threads, to stay within the limits of confine.sh.
export CGO_ENABLED=0 GO111MODULE=on GOFLAGS='-p=1 -buildvcs=false' GOMAXPROCS=2 GOPROXY=off GOTOOLCHAIN=local GOWORK=off
export GOTMPDIR="$work"
# A sandbox has no cache, and no room for one in its home.
[ -w "$(go env GOCACHE)/README" ] || export GOCACHE="$work/cache"

go build -o "$2" .
if ! { go run ./helper/order "$(go list -m)" "$work" && go build -overlay "$work/overlay.json" -o "$2" .; }; then
	echo 'eddy could not fix the order of maps in this program: sort the keys of a map before you range over them'
fi
