#!/bin/sh
#
# unpack.sh RELEASE PACKAGE FOLDER: unpacks a package of any release of Debian, from the mirror that apt uses. It
# installs nothing, starts no service, and needs no root.

set -eu
[ $# -eq 3 ] || { echo "usage: $0 RELEASE PACKAGE FOLDER, such as: trixie nats-server build/trixie" >&2 && exit 2; }
# shellcheck source=harness/package/own_apt.sh
. "$(dirname "$0")/own_apt.sh"
[ -n "$(debian_mirror Debian)" ] ||
	{ echo "$0: apt knows no mirror of Debian. Run: sudo apt update" >&2 && exit 1; }
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

own_sources deb "$1"
own_apt update
(cd "$scratch" && own_apt -o Dir::State::status=/dev/null download "$2")
mkdir -p "$3"
dpkg -x "$scratch"/*.deb "$3"
