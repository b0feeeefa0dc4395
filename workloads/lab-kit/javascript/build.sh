#!/bin/sh
# build.sh SOURCE PROGRAM. Checks the syntax, and writes a script that starts the node. A simulated node gets no
# arguments: its disk is eddy's.
# shellcheck disable=SC2016 # the quotes hold JavaScript
set -e

# From version 24 on, Node.js reserves 512 MiB for compiled code, which a class's limit on memory refuses.
node=node
starts() { ("$@" -e '' && :) >/dev/null 2>&1; }
starts node || ! starts node --jitless || node='node --jitless'

$node --check "$1"
$node -p '
const quoted = (file) => `"${path.resolve(file).replace(/["$`\\]/g, "\\$&")}"`;
`#!/bin/sh\n[ -z "$EDDY_SEED" ] || set --\nexec ${process.argv[2]} --require ${quoted("helper_preload.js")} ${quoted(process.argv[1])} "$@"`' "$1" "$node" >"$2"
chmod 755 "$2"
source=$1

# warn PATTERN TEXT: names the first match outside of comments.
warn() {
	sed 's,/[*/].*,,; s,^[[:space:]]*\* .*,,' "$source" | grep -n -o -w -E "$1" |
		sed "s|:|: |; s|.*|Warning: $source:& $2.|; q"
}

warn 'process\.stdin' 'is not simulated. Use helper.run'
warn '(require\(|from ).(node:)?(child_process|dgram|fs|fs/promises|https?|net|worker_threads)[^[:alnum:]_/-]\)?' \
	'is not simulated. Wait only for messages and timers, and use helper.store for a disk'
