#!/bin/sh
#
# `make uninstall`: uninstall.sh FOLDER [NODE...] removes what install.sh has put under the folder, which is DESTDIR and
# PREFIX together. The nodes are those with a link in bin/. Folders that other packages may share stay.

set -eu
. harness/package/layout.sh
from=$1
shift

files="bin/eddy bin/eddy-sweep lib/libeddy.a lib/libeddy-common.a lib/libeddy-node.a
	$pkg_config_file $bash_completion $zsh_completion"
for node; do
	files="$files bin/$node"
done
for page in docs/man/*; do
	files="$files $(page_path "$page")"
done

cd "$from/"
# shellcheck disable=SC2086 # these paths have no spaces
rm -rf $own_folders && rm -f $files
