#!/bin/sh
#
# dead_links.sh FOLDER prints a line "PAGE LINK PATH" for each local link of a page in Markdown that leads to no file.
# LINK is as the page has it, without its anchor. PAGE and PATH begin at the folder.

set -eu
cd "$1"
# shellcheck disable=SC2016 # for awk
find . -name '*.md' -exec awk '
	{
		for (rest = $0; match(rest, /\]\([^():# ]+[#)]/); rest = substr(rest, RSTART + RLENGTH)) {
			link = substr(rest, RSTART + 2, RLENGTH - 3)
			page = path = substr(FILENAME, 3)
			sub("[^/]*$", "", path)
			path = path link
			while (sub("[^/]*[^/.]/[.][.]/", "", path))
				continue
			print page, link, path
		}
	}' {} + | while read -r page link path; do
	[ -e "./$path" ] || echo "$page $link $path"
done
