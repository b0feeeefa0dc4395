# shellcheck shell=sh disable=SC2154 # tests/scripts/lib.sh sets the variables
#
# What a newcomer types in the first hour. Each script in tests/scripts/more/laptops/ imitates a machine, installs eddy
# there, and calls first_hour. It may define these functions anew.

# saved FILE...: changes files as the machine's editor and file system would.
saved() { :; }

# install_eddy [VARIABLE=VALUE...]: installs into $prefix, with these variables of make.
prefix=$scratch/local
install_eddy() { MAKEFLAGS='' ${MAKE:-make} -s -C "$project_root" BUILD="$build" PREFIX="$prefix" "$@" install; }

# follow STATUS COMMAND...: the command must end with this status, and all that it offers must work.
follow() { "$project_root/tests/tools/offers.py" "$@"; }

write() { cp "$project_root/$1" "$2" && saved "$2"; }
mend() { sed 's/\(ody[,[] *\)"type"\([])]*;*[[:space:]]*\)$/\1"echo"\2/' "$1" >mended && cat mended >"$1" && rm mended; }

# try_node FILE COMMAND...: the command must fail for the node, and pass after the fix.
try_node() {
	file=$1
	shift
	write "tests/programs/first-hour/$file" "$file"
	check "$file fails, and the commands of its screen work" follow 1 "$@"
	mend "$file"
	check "$file passes after the fix" "$@"
}

try_lab() {
	check 'a lab starts' eddy lab start echo --lang c
	cd echo && saved ./*.c ./*.h ./*.json || return
	check 'its skeleton fails, and the commands of its screen work' follow 1 eddy lab
	write nodes/echo.c node.c
	check 'a solution passes its first stage' eddy lab --stage 1
	check 'the second one asks for more, and the commands of its screen work' follow 1 eddy lab
	cd ..
}

# Maelstrom and a debugger are no part of an installation. The screens of another machine may differ from the page's.
try_chapter() {
	mkdir "chapter-$1" && NO_COLOR=1 python3 -B "$project_root/tests/scripts/more/core/tutorial.py" --statuses-only \
		--skip maelstrom --skip store/latest --skip 'eddy compare' --skip 'eddy why' --skip 'eddy debug' \
		--skip 'eddy glomers' "$project_root/docs/tutorial/$1"-*.md "chapter-$1"
}

# first_hour FOLDER: works in this new folder, with the eddy of PATH.
first_hour() {
	mkdir -p "$1" && cd "$1" || return
	try_node first.c eddy sim echo first.c --time-limit 1
	try_node first.py eddy glomers 1 first.py --search 0 --jobs 1
	! has go || try_node main.go eddy glomers 1 main.go --search 0 --jobs 1
	try_lab
	for chapter in 1 2; do
		check "chapter $chapter of the tutorial" try_chapter $chapter
	done
}
