#!/bin/sh
#
# play_page.sh FILE... prints one page that has all these files in it: HTML for its body, styles, and scripts.

set -eu

# print_all SUFFIX FILE...
print_all() {
	suffix=$1
	shift
	for file; do
		[ "${file##*.}" != "$suffix" ] || cat "$file"
	done
}

cat <<'END'
<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:;
  script-src 'unsafe-inline' 'wasm-unsafe-eval' blob:; worker-src blob:; connect-src 'self'">
<link rel="icon" href="data:,">
<title>eddy</title>
<style>
END
print_all css "$@"
echo '</style></head><body>'
print_all html "$@"
echo '<script>'
print_all js "$@"
echo '</script></body></html>'
