#!/bin/sh
#
# texts.sh FILE... prints HTML that holds the text of each file under the file's path, for page/texts.js.

set -eu
for file; do
	echo "<pre hidden data-file=\"$file\">"
	sed 's/&/\&amp;/g; s/</\&lt;/g' "$file"
	echo '</pre>'
done
