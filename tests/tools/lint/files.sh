# shellcheck shell=sh disable=SC2154 # tests/scripts/lib.sh sets $build
#
# Which files the linters read. Read it after tests/scripts/lib.sh.

# find_files EXPRESSION...: as find(1), in the whole tree but for what builds and runs leave in it.
find_files() {
	find . \( -path ./.git -o -path ./build -o -path "./$build" -o -path ./store \) -prune -o \
		-type f \( "$@" \) -print | sed 's,^\./,,' | sort
}

# written_in SUFFIX INTERPRETER: prints the files with the suffix, and programs without any that name the interpreter.
written_in() {
	find_files -name "*.$1"
	find_files -perm -100 ! -name '*.*' | while read -r program; do
		if head -n 1 "$program" | grep -q "^#!.*[/ ]$2[0-9.]*\( \|\$\)"; then
			echo "$program"
		fi
	done
}

old_files() { grep -v '^#' tests/tools/lint/old-files; }

# not_old: copies the paths on standard input that are not in the list.
not_old() { grep -v -x -F "$(old_files)"; }
