#!/bin/sh
#
# `make install`: install.sh BUILD DESTDIR PREFIX installs a finished build. eddy finds all of it from its own path
# (harness/os/home.h), and only the file for pkg-config names the prefix. The Makefile sets:
#
#	VERSION		eddy's
#	NODES		the names of all nodes
#	SEPARATE	the sources of the nodes that are installed as programs of their own
#	ALGORITHM_HEADERS  the headers in the folders of the algorithms
#	SYSTEM_HEADERS	the files and folders that stand in for headers of the system
#	NODE_CFLAGS	the flags that compile a node, except for our folder of headers
#	EXPORTING	the flags with which the library's main() can find a node's program
#	CHECKED_LDFLAGS	further flags that link a checked node
#	NODE_LIBS	the libraries that a node needs
#	SANITIZERS	the flags of the sanitizers that the build has
#	COMPILE, AR	the commands, with their flags
#	OBJCOPY		the command that renames symbols; empty without GNU's binutils, as on macOS
#	STRIP		the command that takes symbols out of programs
#	HOST_EDDY	an eddy that runs on this machine, which is asked for the flags in the manual
#
# With an empty PREFIX the file for pkg-config goes by its own path, too.
#
# shellcheck disable=SC2046,SC2086 # paths in this tree have no spaces

set -eu
umask 022
. harness/package/layout.sh
build=$1 prefix=$3
to=$2$prefix

# copy FOLDER PATH...: copies files and whole folders of this tree into the folder, under their paths.
copy() {
	folder=$1
	shift
	mkdir -p "$folder"
	find -H "$@" -type f ! -name '*.pyc' | tar -chf - -T - | tar -xmof - -C "$folder"
	chmod -R u=rwX,go=rX "$folder"
}

# strip_files FLAG-OR-FILE...: reports of sanitizers need the symbols.
strip_files() {
	[ -n "$SANITIZERS" ] || ! command -v "${STRIP%% *}" >/dev/null || $STRIP "$@"
}

# install_nodes FOLDER NAME... eddy has all nodes in it, so a node is only a further name of eddy (harness/main.c). The
# links are hard ones: harnesses follow a symbolic link, and its name is lost.
install_nodes() {
	folder=$1
	shift
	for name; do
		case "$SEPARATE " in
		*"/$name.c "*) install "$build/$folder/$name" "$to/lib/eddy/$folder" ;;
		*) ln "$to/bin/eddy" "$to/lib/eddy/$folder/$name" ;;
		esac
	done
}

install_programs() {
	mkdir -p "$to/bin" "$to/lib/eddy/bin" "$to/lib/eddy/broken"
	install "$build/bin/eddy" "$to/bin"
	strip_files "$to/bin/eddy"
	if [ -e "$build/eddy-symbols" ]; then
		install "$build/eddy-symbols" "$to/lib/eddy"
		strip_files "$to/lib/eddy/eddy-symbols"
	fi
	install harness/search/eddy-sweep.sh "$to/bin/eddy-sweep"
	install_nodes bin $NODES
	install_nodes broken $(for source in tests/broken/*.c; do basename "$source" .c; done)
}

# eddy's own builds take libeddy-common.a, since the harness calls the runtime's private functions.
install_libraries() {
	install -m 644 "$build/libeddy-common.a" "$build/libeddy.a" "$to/lib"
	install -m 644 "$build/checked-main.o" "$to/lib/eddy"
	harness/package/node_library.sh "$to/lib/libeddy-common.a" "$to/lib/libeddy-node.a"
}

# eddy itself compiles with the folders of a checkout. For pkg-config, one folder has a link to each public header.
install_headers() {
	copy "$to/include/eddy" $(find common nodes -name '*.h' ! -name '*_internal.h')
	for header in common/*.h $ALGORITHM_HEADERS $SYSTEM_HEADERS; do
		[ ! -e "$to/include/eddy/$header" ] || ln -sf "$header" "$to/include/eddy"
	done
}

# Prints the files of this tree that installed pages link to, and that are not installed yet.
linked_files() {
	harness/package/dead_links.sh "$to/share/eddy" | while read -r _ _ path; do
		[ ! -e "$path" ] || echo "$path"
	done | sort -u
}

# The pages, the examples, the cases and labs of the workloads, and the nodes' sources and scenarios. eddy's own sources
# and tests come only where a page links to them.
install_data() {
	files="README.md CHANGELOG.md common examples nodes workloads/README.md
		tests/scenarios tests/broken/raft $(echo tests/broken/*.[ch])
		$(printf '%s\n' docs/* workloads/*/* | grep -v -e '\.[ch]$' -e '^docs/man$')"
	earlier=
	while [ -n "$files" ] && [ "$files" != "$earlier" ]; do
		copy "$to/share/eddy" $files
		earlier=$files files=$(linked_files)
	done
}

# generate WHAT PATH: writes a manual page or a completion to this path under the prefix.
generate() {
	mkdir -p "$to/${2%/*}"
	printf '%s\n' "$description" | awk -v wanted="$1" -f harness/package/generate.awk >"$to/$2"
}

install_manual() {
	description=$(harness/package/describe.sh "$HOST_EDDY")
	for page in docs/man/*; do
		generate "$page" "$(page_path "$page")"
	done
	generate zsh "$zsh_completion"
	generate bash "$bash_completion"
	cat harness/package/eddy.bash >>"$to/$bash_completion"
}

# pkg-config needs an absolute prefix, with a backslash before each space. Our headers are in a system folder, which
# compilers search after the user's. They then ignore its -I. That flag stays for tools that read no other.
install_pkg_config() {
	case $prefix in
	'') absolute="\${pcfiledir}/../.." ;;
	/*) absolute=$prefix ;;
	*) absolute=$(pwd -P)/$prefix ;;
	esac
	mkdir -p "$to/${pkg_config_file%/*}"
	cat >"$to/$pkg_config_file" <<-END
		prefix=$(printf '%s\n' "$absolute" | sed 's/ /\\ /g')
		home=\${prefix}/include/eddy
		Name: eddy-node
		Version: $VERSION
		Description: runtime for nodes that speak the protocol of Maelstrom
		Requires: jansson
		Cflags: -isystem\${home} -I\${home} $NODE_CFLAGS -DNODE_LIBRARY_MAIN
		Libs: $SANITIZERS $EXPORTING -L\${prefix}/lib -leddy-node $NODE_LIBS
	END
}

# The flags are those of harness/cluster/compile/checked_build.c. With -u, a program that has its own main() does not
# link, where it would otherwise run without the checks' beginning.
install_checked() {
	sanitizers=-fsanitize=address,bounds,integer-divide-by-zero,shift,signed-integer-overflow,float-cast-overflow,builtin
	$COMPILE -c -o "$to/lib/eddy/checked.o" common/runtime/library_checked_main.c
	rm -f "$to/lib/libeddy-checked.a"
	$AR qcs "$to/lib/libeddy-checked.a" "$to/lib/eddy/checked.o"
	rm "$to/lib/eddy/checked.o"
	cat >"$to/$checked_pkg_config_file" <<-END
		Name: eddy-node-checked
		Version: $VERSION
		Description: the same runtime, which stops at a memory error or a misuse
		Requires: eddy-node
		Cflags: -fno-omit-frame-pointer $sanitizers -DCHECKED_CALLER
		Libs: $sanitizers $CHECKED_LDFLAGS -leddy-checked
	END
}

for folder in $own_folders; do
	rm -rf "$to/${folder:?}"
done
install_programs
install_libraries
install_headers
install_data
install_manual
install_pkg_config
install_checked
