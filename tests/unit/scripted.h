/* Cooperative nodes in a few words of shell, for tests of what eddy makes of their mistakes. */
#ifndef SCRIPTED_H
#define SCRIPTED_H

#include "runs.h"

/*
 * Writes a node, and parses flags for a short simulation of it. `cases` are branches of a `case $type in`. Any other
 * message is answered with TYPE_ok. They may use $line, $src, $dest and $id, `reply MEMBERS` and `send DEST MEMBERS`.
 */
static inline void
parse_scripted(struct line *line, const char *flags, const char *cases)
{
	char path[128], text[512];
	FILE *file;

	snprintf(path, sizeof(path), "%s/node", directory);
	assert_non_null(file = fopen(path, "w"));
	fprintf(file,
	    "#!/bin/sh\n"
	    "send() { printf '{\"src\":\"%%s\",\"dest\":\"%%s\",\"body\":{%%s}}\\n' $dest $1 \"$2\"; }\n"
	    "reply() { send $src \"\\\"in_reply_to\\\":$id,$1\"; }\n"
	    "while read -r line; do\n"
	    "	src=${line#*\\\"src\\\":\\\"} src=${src%%%%\\\"*}\n"
	    "	dest=${line#*\\\"dest\\\":\\\"} dest=${dest%%%%\\\"*}\n"
	    "	type=${line#*\\\"type\\\":\\\"} type=${type%%%%\\\"*}\n"
	    "	case $line in *msg_id*) id=${line##*\\\"msg_id\\\":} id=${id%%%%[,\\}]*} ;; *) id=0 ;; esac\n"
	    "	case $type in\n"
	    "	%s ;;\n"
	    "	*) reply \"\\\"type\\\":\\\"${type}_ok\\\"\" ;;\n"
	    "	esac\n"
	    "	echo done\n"
	    "done\n",
	    cases);
	fclose(file);
	chmod(path, 0755);
	snprintf(text, sizeof(text), "--bin %s --cooperative --node-count 1 --time-limit 1 --rate 10 %s", path, flags);
	parse(line, COMMAND_SIM, text);
}

#endif
