#!/bin/sh
#
# Lints what is not written in C or sh, and checks the types of all Python and
# JavaScript but for the files in tests/tools/lint/old-files and the Python of tests.

# Lists of files are meant to be split.
# shellcheck disable=SC2046,SC2086
set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/tools/lint/files.sh
about='lint: '

./run.sh --deps lint >/dev/null 2>&1 || skip_rest 'the lint of other languages: no pyflakes, mypy or TypeScript'

typed_js() {
	tsc --allowJs --checkJs --noEmit --strict --noUnusedLocals --noUnusedParameters --noImplicitReturns \
		--skipLibCheck --target es2020 "$@"
}

# typed_player FILE...: the page that plays with a cluster, with the files that connect it to a simulator.
typed_player() {
	typed_js --lib es2020,dom,dom.iterable harness/report/page/tools.js harness/report/page/shapes.js \
		$(printf '%s\n' harness/play/page/*.js | grep -v -e /server.js -e /tab.js) "$@"
}

# mypy takes only one module of a name, so it checks copies. Files that share a name, as the skeletons do, are named
# after their paths. The others keep their names, and so can be imported.
typed_python() {
	files=$(written_in py python | not_old | grep -v '^tests/')
	shared_names=$(printf '%s\n' $files | sed 's,.*/,,; s,\.py$,,' | sort | uniq -d)
	for file in $files; do
		name=$(basename "$file" .py)
		if echo "$shared_names" | grep -q -x -F "$name"; then
			name=$(echo "${file%.py}" | tr /- __)
		fi
		cp "$file" "$scratch/$name.py"
	done
	mypy --strict --cache-dir /dev/null "$scratch"/*.py
}

# All JavaScript but that of the pages is for Node.js.
typed_node_js() {
	typed_js --lib es2020 --moduleResolution node tests/tools/lint/node.d.ts \
		$(find_files -name '*.js' | not_old |
			grep -v -E '^harness/((report|play|playground)/page/|playground/([^/]*$|interpreter/))' |
			grep -v -e /exercises/ -e /solutions/ -e '^workloads/[^/]*/lab')
}

# The labs' skeletons and naive programs find the helper beside themselves, as in a student's folder. Prints their copies.
copy_lab_js() {
	mkdir -p "$scratch/labs"
	cp workloads/lab-kit/javascript/helper*.js "$scratch/labs"
	for file in workloads/*/lab*/*.js; do
		cp "$file" "$scratch/labs/$(echo "$file" | tr / -)"
	done
	echo "$scratch"/labs/workloads-*.js
}

# The code of the playground's editor finds the helper beside itself.
typed_exercises() {
	mkdir "$scratch/exercises"
	cp workloads/lab-kit/javascript/helper*.js harness/playground/exercises/*.js harness/playground/solutions/*.js \
		"$scratch/exercises"
	typed_js --lib es2020 --moduleResolution node tests/tools/lint/node.d.ts "$scratch"/exercises/*.js
}

# Ubuntu 22.04 has Node.js 12, which knows ES2019. tsc refuses newer functions, and rewrites newer syntax.
fits_node_12() {
	files=$(find_files -name '*.js' | grep -e '^workloads/' -e '^examples/' | grep -v '^workloads/[^/]*/lab')
	files="$files $(copy_lab_js)"
	for target in es2019 esnext; do
		tsc --allowJs --checkJs --skipLibCheck --useDefineForClassFields --lib es2019,es2020.bigint \
			--target $target --moduleResolution node --outDir "$scratch/$target" \
			tests/tools/lint/node.d.ts $files || return
	done
	diff -r "$scratch/es2019" "$scratch/esnext"
}

# each SUFFIX COMMAND...: the command must accept every such file without a word.
each() {
	suffix=$1
	shift
	if command -v "$1" >/dev/null; then
		check "$*" test -z "$(written_in "$suffix" "$1" | xargs -n 1 "$@" 2>&1 | grep -vx 'Syntax OK')"
	else
		echo "skipped the lint of .$suffix: no $1"
	fi
}

check 'Python' pyflakes3 $(written_in py python)
check 'types of Python' typed_python
check 'types of the scripts of the page' typed_js --lib es2020,dom,dom.iterable harness/report/page/*.js
check 'types of the page of eddy play' typed_player harness/play/page/tab.js harness/play/page/server.js
check 'types of the playground' typed_player harness/playground/types.d.ts harness/playground/page/*.[jt]s
check 'types of its worker' typed_js --lib es2020,webworker harness/playground/*.[jt]s harness/playground/interpreter/*.js
check 'types of the scripts in its interpreter' typed_js --lib es2020 --moduleResolution node \
	harness/playground/interpreter/guest/*
check 'types of its exercises' typed_exercises
check 'types of JavaScript for Node.js' typed_node_js
check "types of the labs' programs" typed_js --lib es2020 --moduleResolution node tests/tools/lint/node.d.ts \
	$(copy_lab_js)
check 'what students get runs on Node.js 12' fits_node_12
each js node --check
if command -v go >/dev/null; then
	cp examples/cooperation/turns.go tests/programs/vtime/cooperative.go "$scratch"
	for files in "$scratch/*.go" tests/programs/vtime/set.go tests/programs/vtime/udp_set.go tests/bench/echo.go tests/bench/flood.go \
		tests/programs/labs/glomers/node.go tests/programs/races/ids.go tests/programs/source/echo.go tests/programs/source/later.go \
		tests/programs/unanswered/forgets.go; do
		check "go vet ${files##*/}" env GOCACHE="$scratch/cache" go vet $files
	done
	cp -R workloads/lab-kit/go "$scratch/kit"
	mkdir "$scratch/kit/solution"
	cp tests/programs/labs/helpers/node.go "$scratch/kit/solution"
	check "go vet of the labs' helper" env -C "$scratch/kit" GOCACHE="$scratch/cache" go vet ./...
	check 'gofmt' test -z "$(gofmt -l examples/libraries workloads tests/programs/labs tests/programs/races tests/programs/source tests/programs/unanswered 2>&1)"
else
	echo 'skipped the lint of .go: no go'
fi
each rb ruby -wc
finish
