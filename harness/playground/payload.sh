#!/bin/sh
#
# payload.sh FOLDER prints the HTML that holds the folder's eddy.wasm, quickjs.wasm and worker.js, and the licences of
# all that is in them.

set -eu
folder=$1
debian_notes=/usr/share/doc/emscripten/copyright

# notice TITLE COMMAND...: the command prints the text, which must not be empty.
notice() {
	title=$1
	shift
	text=$("$@")
	[ -n "$text" ] || { echo "$0: cannot find the licence of $title" >&2 && exit 1; }
	echo "<h3>$title</h3><pre style=\"white-space: pre-wrap; overflow-wrap: anywhere\">"
	printf '%s\n' "$text" | sed 's/&/\&amp;/g; s/</\&lt;/g'
	echo '</pre>'
}

# Debian's package lacks the file. Two paragraphs of its own notes say the same: that on all files, and the licence.
emscripten_licence() {
	cat "$(em-config EMSCRIPTEN_ROOT)/LICENSE" 2>/dev/null ||
		sed -n '/./{H;$!d;}; x; s/^\nFiles:\n \*\n//p; /^\nLicense: Expat\n/p' $debian_notes | sed 's/^ \.$//'
}

codemirror_licence() {
	sed -n '/./{H;$!d;}; x; s/^\nFiles: \*\n//p; /^\nLicense: Expat\n/p' /usr/share/doc/libjs-codemirror/copyright |
		sed 's/^ \.$//'
}

echo '<details id="licences"><summary>Licences</summary>'
notice eddy cat LICENSE
notice Jansson cat "$folder/libraries/jansson/LICENSE"
notice zlib cat "$folder/libraries/zlib/LICENSE"
notice 'queue.h of libbsd' sed '/\*\//q' "$folder/include/sys/queue.h"
notice Emscripten emscripten_licence
notice musl cat "$(em-config EMSCRIPTEN_ROOT)/system/lib/libc/musl/COPYRIGHT"
notice QuickJS cat "$folder/quickjs/LICENSE"
notice CodeMirror codemirror_licence
echo '</details>'

# In Base64 nothing can end the element early.
for file in eddy.wasm quickjs.wasm worker.js; do
	echo "<script type=\"text/plain\" id=\"$file\">"
	base64 -w 0 "$folder/$file"
	echo '</script>'
done
