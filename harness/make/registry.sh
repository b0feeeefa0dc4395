#!/bin/sh
#
# registry.sh BUILD 'NODE...' 'BROKEN...' 'LAB...' 'WORKLOAD...' writes BUILD/gen/registry.c, the tables of the programs
# and workloads that eddy knows (harness/run/workload/registry.h). A node that did not build has no object, and is left out.
# A node of a topic is named with its folder: consensus/lin-kv.
# Further arguments are C files that count as nodes: a/b-1.c must define a_b_1_c_program.
# EDITED has the names of the nodes that are not as they were shipped.
# shellcheck disable=SC2046,SC2086 # lists of names are words

set -eu
build=$1 nodes=$2 broken=$3 labs=$4 workloads=$5
shift 5
files=$*
file=$build/gen/registry.c

# each TEMPLATE NAME...: prints the template for each name. NAME stands for the name, and SYMBOL for its form in C.
each() {
	template=$1
	shift
	printf '%s\n' "$@" | awk -v template="$template" 'NF > 0 {
		symbol = $0
		gsub("[-/.]", "_", symbol)
		line = template
		sub(/SYMBOL/, symbol, line)
		sub(/NAME/, $0, line)
		print line
	}'
}

# built FOLDER NAME...: prints the names of the nodes in this folder that have an object.
built() {
	folder=$1
	shift
	for name; do
		[ ! -e "$build/obj/$folder/$name.o" ] || echo "${name##*/}"
	done
}

registry() {
	echo '#include "harness/run/workload/registry.h"'
	echo '#include "harness/run/workload/workload.h"'

	each 'extern const struct program SYMBOL_program;' $(printf '%s\n' $nodes | sed 's,.*/,,') $broken $files
	echo 'const struct registered registry[] = {'
	each '{"NAME", &SYMBOL_program},' $(built nodes $nodes) $files
	each '{"broken:NAME", &SYMBOL_program},' $(built tests/broken $broken)
	echo '{0}};'

	echo "const char registry_edited[] = \" ${EDITED:-} \";"

	catalogues=$(find nodes -name catalogue.h | sort)
	each '#include "NAME"' $catalogues
	echo 'const struct node_about *const registry_catalogues[] = {'
	each 'SYMBOL_catalogue,' $(echo "$catalogues" | sed 's,/catalogue.h,,; s,.*/,,')
	echo '0};'

	each 'extern const struct program lab_SYMBOL_program;' $labs
	echo 'const struct registered registry_of_labs[] = {'
	each '{"lab:NAME", &lab_SYMBOL_program},' $labs
	echo '{0}};'

	each 'extern const struct workload SYMBOL_workload;' $workloads
	echo 'const struct workload *const workloads[] = {'
	each '&SYMBOL_workload,' $workloads
	echo '0};'
}

# Every make runs this script, perhaps several at once. An unchanged file keeps its time, so eddy is not linked again.
new=$file.$$
registry >"$new"
if cmp -s "$new" "$file"; then
	rm "$new"
else
	mv "$new" "$file"
fi
