#!/bin/sh
#
# `make handout`: handout.sh BUILD OBJECT... packs an installation for students into BUILD/eddy-handout.tar.gz. The
# nodes of tests/broken/ are taken out, since their names tell their bugs, and so are the solutions, the tutorial,
# and all sources and scenarios but those of the labs. So eddy is linked anew, from the objects and a registry without
# those nodes. The Makefile sets what install.sh and simulator_library.sh need, and:
#
#	LINK			the command, with its flags
#	PROGRAM_LIBS		the libraries that eddy needs
#	SOLUTIONS		the nodes that solve what students are asked to solve; those of a topic with their folder
#
# shellcheck disable=SC2086 # commands and libraries are words

set -eu
build=$1
shift
handout=$build/eddy-handout
library=$handout/libharness.a

rm -rf "$handout"
harness/package/install.sh "$build" "$handout" ''
# The handout is unpacked anywhere, where neither pkg-config nor a shell would look.
(cd "$handout" && rm -rf lib/pkgconfig share/bash-completion share/zsh)

rm -r "$handout/lib/eddy/broken" "$handout/share/eddy/docs/tutorial"
(cd "$handout/share/eddy" && rm -rf .github harness tests && find . -name '*.c' ! -path './*/lab*' -exec rm {} +)
# Of a link to what is left out, only its words remain.
harness/package/dead_links.sh "$handout/share/eddy" | while read -r page address _; do
	page=$handout/share/eddy/$page target="($address\(#[^)]*\)\{0,1\})"
	sed -e "s|\[\([^][]*\)\]$target|\1|g" -e "s|\]$target|]|g" "$page" >"$page.new" && mv "$page.new" "$page"
done
left_out='broken:[^ "]*'
for node in $SOLUTIONS; do
	node=${node##*/}
	rm "$handout/lib/eddy/bin/$node"
	left_out="$left_out|$node"
done
for cases in workloads/*/cases; do
	grep -v -E "^($left_out) " "$cases" >"$handout/share/eddy/$cases"
done

grep -v -E "\"($left_out)\"" "$build/gen/registry.c" | $COMPILE -c -o "$handout/table.o" -x c -
$AR qcs "$library" "$build/obj/harness/main.o" "$handout/table.o" "$@"
rm "$handout/table.o"
$STRIP -S "$library"
$LINK -o "$handout/bin/eddy" "$build/gen/version.o" "$build/obj/harness/lab/name_form.o" \
	"$library" "$build/libcommon.a" $PROGRAM_LIBS
harness/make/simulator_library.sh "$library" "$handout/lib/libeddy.a"
rm "$library"
for node in "$handout"/lib/eddy/bin/*; do # these were names of the other eddy
	ln -f "$handout/bin/eddy" "$node"
done

# The project's image, with this installation in place of the stage that builds one from the sources.
cp .devcontainer/entrypoint.sh "$handout/lib/eddy"
{
	echo "# eddy for a class, with the tools for its labs. README.md says how to use it."
	sed -e '1,/^$/d' -e '/^FROM tools AS build/,/^$/d' -e 's,\.devcontainer/,lib/eddy/,' \
		-e 's,^COPY --from=build .*,COPY . /usr/local,' .devcontainer/Dockerfile
} >"$handout/Dockerfile"
cp LICENSE "$handout"
cp workloads/lab-kit/handout.md "$handout/README.md"
tar -czf "$handout.tar.gz" -C "$build" eddy-handout
rm -r "$handout"
