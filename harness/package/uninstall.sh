#!/bin/sh
#
# `make uninstall`: uninstall.sh FOLDER removes what install.sh has put under the folder, which is DESTDIR and
# PREFIX together. Folders that other packages may share stay.

set -eu
. harness/package/layout.sh
from=$1

files="bin/eddy bin/eddy-sweep lib/libeddy.a lib/libeddy-common.a lib/libeddy-node.a lib/libeddy-checked.a
	$pkg_config_file $checked_pkg_config_file $bash_completion $zsh_completion"
for page in docs/man/*; do
	files="$files $(page_path "$page")"
done

cd "$from/"
# shellcheck disable=SC2086 # these paths have no spaces
rm -rf $own_folders && rm -f $files
