#!/bin/sh
#
# The checked build of a program with its own main() finds the use of a freed JSON value, and names both lines.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='errors in C, with an own main(): '
eddy=$(cd "$build/bin" && pwd)/eddy
needs_tracing
cd "$scratch" || exit 1
export XDG_CACHE_HOME="$scratch/cache"

cat >node.c <<'END'
#include <jansson.h>
#include <pthread.h>
#include <string.h>
static const char *mistake;
static int makes(const char *name) { return strcmp(mistake, name) == 0; }
static void *answer(void *arg) {
	json_t *m = arg, *body = json_object_get(m, "body"); /* thread uses */
	json_t *echo = json_object_get(body, "echo"), *reply;
	reply = json_pack("{s:O, s:O, s:{s:s, s:O}}", "src", json_object_get(m, "dest"), "dest", json_object_get(m, "src"),
	    "body", "type", echo != NULL ? "echo_ok" : "init_ok", "in_reply_to", json_object_get(body, "msg_id"));
	if (echo != NULL && makes("replaced"))
		json_object_set_new(body, "echo", json_null()); /* replaced frees */
	if (echo != NULL)
		json_object_set_new(json_object_get(reply, "body"), "echo", json_copy(echo)); /* replaced uses */
	if (echo != NULL && makes("nested"))
		json_decref(json_object_get(json_object_get(reply, "body"), "echo")); /* nested frees */
	json_dumpf(reply, stdout, JSON_COMPACT); /* nested uses */
	puts("");
	fflush(stdout);
	json_decref(reply);
	return NULL;
}
int main(int argc, char *argv[]) {
	const char *name = NULL;
	pthread_t thread;
	mistake = argv[argc - 1];
	for (json_t *m; (m = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL)) != NULL;) {
		if (name == NULL || !makes("text"))
			name = json_string_value(json_object_get(m, "dest"));
		fprintf(stderr, "%c\n", name[0]); /* text uses */
		if (makes("thread"))
			json_decref(m); /* thread frees */
		pthread_create(&thread, NULL, answer, m);
		pthread_join(thread, NULL);
		json_decref(m); /* text frees */
	}
}
END

line_of() { grep -n -F "/* $1 */" node.c | cut -d : -f 1; }
simulate() { "$eddy" sim echo node.c --checked --node-count 1 --time-limit 2 --minimise-budget 0 -- "$1"; }

for mistake in text thread replaced nested; do
	check "$mistake: the line that frees" says 255 "node\.c:$(line_of "$mistake frees"): it was freed here" simulate $mistake
	check "$mistake: the line that uses" has_line "node\.c:$(line_of "$mistake uses"): the error is here"
done
check 'the correct program passes' says 0 '^Valid' simulate none
check 'without a warning' lacks warning
finish
