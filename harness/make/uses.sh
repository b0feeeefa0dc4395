#!/bin/sh
#
# uses.sh 'ALGORITHM...' PROGRAM... reads the includes in these folders and files, and prints the libraries that each
# program needs, in the order for the linker. A line is PROGRAM:LIBRARY, as in lin-kv:obj/nodes/consensus/raft.a. The
# libraries are in the build's folder:
#
#	obj/FOLDER.a		an algorithm, if the program or one of its algorithms includes a header of that folder
#	obj/common/extras.a	the rest of common/, unless node.h is the only header of ours that the program includes
#	obj/common/core.a	the runtime, and the layers below it
#	libcommon.a		all of these, if the program includes a file that this script does not read
#
# A program in tests/broken/ may include a header beside it, or a correct node. Give those files, too.

algorithms=$1
shift
for folder in $algorithms; do
	for file in "$folder"/*.[ch]; do
		set -- "$@" "$file"
	done
done

awk -v common="$(echo common/*.h common/*/*.h)" -v folders=" $algorithms " '
function base_name(path) {
	sub(/.*\//, "", path)
	return path
}

# Returns the libraries of the algorithms that a program or an algorithm needs, each before those that it uses itself.
# It leaves out those that the program has already.
function algorithms_of(user, program,    headers, count, i, folder, found) {
	count = split(includes[user], headers, " ")
	for (i = 1; i <= count; i++) {
		folder = folder_of[headers[i]]
		if (headers[i] in is_given)
			found = (taken[program, headers[i]]++ ? "" : algorithms_of(user_of(headers[i]), program)) found
		else if (folder == "")
			needs_all[program] = 1
		else if (folder != "common" && !taken[program, folder]++)
			found = "obj/" folder ".a " algorithms_of(folder, program) found
	}
	return found
}

function libraries_of(program,    algorithms) {
	algorithms = algorithms_of(program, program)
	if (program in needs_all)
		return "libcommon.a"
	return algorithms (includes[program] != "" ? "obj/common/extras.a " : "") "obj/common/core.a"
}

# Returns the folder for a file of an algorithm, and the name for a program.
function user_of(path,    folder) {
	folder = path
	sub(/\/[^\/]*$/, "", folder)
	sub(/\.c$/, "", path)
	return index(folders, " " folder " ") ? folder : base_name(path)
}

BEGIN {
	for (i = split(common, paths, " "); i > 0; i--)
		folder_of[base_name(paths[i])] = "common"
	for (i = 1; i < ARGC; i++) {
		if (user_of(ARGV[i]) !~ /\//)
			is_given[ARGV[i]] = 1
		else if (ARGV[i] ~ /\.h$/)
			folder_of[base_name(ARGV[i])] = user_of(ARGV[i])
	}
}

/^[ \t]*#[ \t]*include/ {
	split($0, words, /["<>]/)
	header = base_name(words[2])
	path = "tests/broken/" words[2]
	sub(/^tests\/broken\/\.\.\/\.\.\//, "", path)
	if (FILENAME ~ /^tests\/broken\// && path in is_given)
		header = path
	if (header != "node.h" && ($0 ~ /"/ || header in folder_of))
		includes[user_of(FILENAME)] = includes[user_of(FILENAME)] " " header
}

END {
	for (i = 1; i < ARGC; i++) {
		user = user_of(ARGV[i])
		count = user ~ /\/|\.h$/ ? 0 : split(libraries_of(user), libraries, " ")
		for (j = 1; j <= count; j++)
			print user ":" libraries[j]
	}
}' "$@" </dev/null
