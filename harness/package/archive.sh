#!/bin/sh
#
# `make archive`: archive.sh BUILD FOLDER PROCESSOR packs an installation of a finished build into
# FOLDER/eddy-linux-PROCESSOR.tar.gz, and prints that path. It runs wherever it is unpacked, and needs no libraries.
# The Makefile sets what install.sh needs.

set -eu
umask 022
build=$1 archive=$2/eddy-linux-$3.tar.gz
name=eddy-$VERSION

grep -q '^program_libs := -static ' "$build/config.mk" || {
	echo "archive.sh: $build is not linked statically, so it would not run elsewhere: it takes Linux, STATIC=yes," \
		"and static libraries, which Debian has. Then \`make clean\`, and try again" >&2
	exit 1
}

above=$(mktemp -d)
trap 'rm -rf "$above"' EXIT
to=$above/$name

harness/package/install.sh "$build" "$to" ''
# Not in bin/, where it would hide the real Maelstrom.
ln -s bin/eddy "$to/maelstrom"

# Those of the libraries that are linked in, too.
mkdir "$to/share/eddy/licenses"
cp LICENSE "$to/share/eddy/licenses/eddy"
for package in libc6 libjansson-dev libbsd-dev libmd-dev zlib1g-dev libutf8proc-dev; do
	notice=/usr/share/doc/$package/copyright
	[ ! -e $notice ] || cp $notice "$to/share/eddy/licenses/${package%-dev}"
done

mkdir -p "${archive%/*}"
# libdeflate writes the same format as gzip, in less space.
if ./run.sh --deps archive >&2; then pack='libdeflate-gzip -12'; else pack='gzip -9'; fi
tar -I "$pack" -cf "$archive.new" -C "$above" --sort=name --owner=0 --group=0 --numeric-owner "$name"
mv "$archive.new" "$archive"
echo "$archive"
