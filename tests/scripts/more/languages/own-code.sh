#!/bin/sh
#
# The screen has the code that the user wrote: no copied library, nothing derived, and no note about what is not there.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='own code: '
needs_tracing
. tests/programs/unanswered/lib.sh

echoes_badly() { shows "$1" sim echo "$2" --node-count 1 --time-limit 1 --seed 1 -- "$3"; }
has_starred() { has_line "^ +$(line_of "$1" "$2") \\* \\|" shown; }

if has rustc; then
	check 'Rust builds' rustc -g --edition 2021 writer.rs
	check 'one function for all messages' echoes_badly 1 ./writer same
	check 'is shown' has_starred writer.rs SAME
	check 'a reply that a derived function copies' echoes_badly 1 ./writer own
	check 'is sent after a line of its handler' points_at writer.rs OWN 'then it sends the reply'
	check 'and no derived code is shown' lacks 'DERIVED|in clone' shown
	check 'a thread that panics' echoes_badly 1 ./writer panics
	check 'has its line marked' points_at writer.rs PANICS 'is the line of the error below'
	# Up to 1.72, Rust prints the reason before the place.
	check 'and its reason in the last sentence' says 0 \
		"INVALID\\. .*panicked at ([^\"]* only init is written yet|'only init is written yet', writer[^\"]*)\"" \
		unwrapped cat shown
	check 'and no function of the library' lacks 'writer\.rs:1\)' shown
fi

# with_header FIRST-LINE LINES: builds a node in C++ whose wrong answer comes from a header with so many comments.
with_header() {
	{
		echo "$1"
		seq -f '// %040g' "$2"
		printf 'inline const char *wrong()\n{\n\treturn "0"; // HEADER\n}\n'
	} >copied.hpp
	g++ -g -o copies copies.cpp && echoes_badly 1 ./copies -
}

cat >copies.cpp <<'END'
// Copyright 2020 The author of this node
#include <iostream>
#include <string>

#include "copied.hpp"

static std::string field(const std::string &line, const std::string &key)
{
	const size_t start = line.find('"' + key + "\":") + key.size() + 3;
	return line.substr(start, line.find_first_of(",}", start) - start);
}

int main()
{
	for (std::string line; std::getline(std::cin, line);) {
		std::string body = "\"type\":\"init_ok\"";
		if (field(line, "type") == "\"echo\"")
			body = std::string("\"type\":\"echo_ok\",\"echo\":") + wrong(); // OWN
		std::cout << "{\"src\":" << field(line, "dest") << ",\"dest\":" << field(line, "src") << ",\"body\":{" << body
			  << ",\"in_reply_to\":" << field(line, "msg_id") << "}}" << std::endl;
	}
}
END
is_library() { with_header "$@" && has_starred copies.cpp OWN && lacks 'copied\.hpp:' shown; }
is_own() { with_header "$@" && has_starred copied.hpp HEADER; }
if has g++; then
	check 'a long header of other people is a library' is_library '// Copyright 1999 Somebody else' 1000
	check 'so is a huge one without a notice' is_library '' 10000
	check 'a program in C++ gets no note about C' lacks 'written in C' shown
	check "a long header with the author's notice is no library" is_own '// Copyright 2020 The author of this node' 1000
	check 'nor is a short one' is_own '// Copyright 1999 Somebody else' 10
fi

# Both streams go to the terminal here.
check 'a program in C builds' build_threads cc -o in-c
check 'and fails' says 1 'written in C' python3 "$root/tests/tools/terminal.py" 120x50 \
	sh -c 'eddy sim echo ./in-c --node-count 1 --rate 10 --time-limit 1 --seed 1 -- wrong 2>&1'
check 'its note follows the code' awk '/written in C/ { noted = 1 } / \| / { code = 1; if (noted) exit 1 } END { exit !code }' "$said"

# long LINE...: writes a handler of 300 lines whose first one has no code of its own, and which ends with these.
long() {
	{
		printf '#!/usr/bin/env python3\nimport json, sys\ndef handle(body):\n    global count\n'
		seq -f '    count = %g' 300
		printf '%s\n' "$@" '    return 1 // 0' 'for line in sys.stdin:' '    m = json.loads(line)' \
			'    if m["body"]["type"] != "init": handle(m["body"])' \
			'    print(json.dumps({"src": m["dest"], "dest": m["src"],' \
			'        "body": {"type": "init_ok", "in_reply_to": m["body"]["msg_id"]}}), flush=True)'
	} >long.py
	chmod +x long.py && echoes_badly 255 ./long.py -
}
if has_python 10; then
	check 'a long function is shown whole' long ''
	check 'and its dot is explained' has_line 'with a dot' shown
fi
finish
