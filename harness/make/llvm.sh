#!/bin/sh
#
# llvm.sh TOOL prints the name of one of LLVM's tools, such as clang or clang-tidy, in a version that knows C23. Debian's
# default versions are too old, so there the name has a version in it.

case $("$1" --version 2>/dev/null) in
*" version 2"[2-9].* | *" version "[3-9][0-9].*) echo "$1" ;;
*) echo "$1-22" ;;
esac
