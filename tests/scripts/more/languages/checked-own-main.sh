#!/bin/sh
#
# The checked build of a program with its own main() finds the use of a freed JSON value, and names its lines.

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

# A borrowed value is handed over, so two containers share one reference. Only jansson touches it after it is freed.
cat >steals.c <<'END'
#include <jansson.h>
#include <string.h>
static const char *mistake;
static int makes(const char *name) { return strcmp(mistake, name) == 0; }
static json_t *holder(json_t *id) {
	json_t *object = json_object(), *array = json_array();
	json_object_set_new(object, "array", array);
	if (makes("pack"))
		json_array_append_new(array, json_pack("{s:s#, s:f, s:I, s:[o]}", "a", "bc", 1, "d", 0.5, "e", 2LL, "f", id)); /* pack */
	else if (makes("pack_ex"))
		json_array_append_new(array, json_pack_ex(NULL, 0, "[o]", id)); /* pack_ex */
	else if (makes("twice"))
		id = json_copy(id), json_array_append_new(array, json_pack("[o, o]", id, id)); /* twice */
	else if (makes("append") || makes("clear") || makes("remove"))
		json_array_append_new(array, id); /* append */ /* clear */ /* remove */
	else if (!makes("none"))
		json_object_set_new(object, "id", id); /* set */ /* del */ /* replace */ /* update */
	else
		json_array_append_new(array, json_pack("[o, O, o, o?]", json_incref(id), id, json_true(), NULL));
	return object;
}
int main(int argc, char *argv[]) {
	mistake = argv[argc - 1];
	for (json_t *m; (m = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL)) != NULL;) {
		json_t *body = json_object_get(m, "body"), *echo = json_object_get(body, "echo");
		json_t *id = json_object_get(body, "msg_id"), *held = holder(id);
		json_t *reply = json_pack("{s:O, s:O, s:{s:s, s:I, s:O*}}", "src", json_object_get(m, "dest"), "dest",
		    json_object_get(m, "src"), "body", "type", echo != NULL ? "echo_ok" : "init_ok", "in_reply_to",
		    json_integer_value(id), "echo", echo);
		json_dumpf(reply, stdout, JSON_COMPACT);
		puts("");
		fflush(stdout);
		json_decref(reply);
		json_decref(m);
		if (makes("remove") || makes("none"))
			json_array_remove(json_object_get(held, "array"), 0);
		if (makes("clear") || makes("none"))
			json_array_clear(json_object_get(held, "array"));
		if (makes("replace") || makes("none"))
			json_object_set_new(held, "id", json_integer(0));
		if (makes("update") || makes("none"))
			json_object_update_new(held, json_pack("{s:i}", "id", 0));
		if (makes("del") || makes("none"))
			json_object_del(held, "id");
		json_decref(held);
	}
}
END
"$eddy" build --checked steals.c -o steals >/dev/null || fail 'the checked build of steals.c'
message='{"src": "c1", "dest": "n0", "body": {"type": "echo", "msg_id": 1, "echo": "a"}}'
answers() { echo "$message" | ./steals "$1"; }

for mistake in pack pack_ex twice append clear remove set del replace update; do
	line=$(grep -n -F "/* $mistake */" steals.c | cut -d : -f 1)
	check "$mistake: the line that hands over a borrowed value" \
		says 134 "steals\.c:$line: json_[a-z_]+\(\) took over a reference" answers $mistake
done
check 'with references of its own it passes' says 0 '^Valid' "$eddy" sim echo steals.c --node-count 1 --time-limit 2 -- none
check 'without a warning' lacks warning
check 'a simulation fails without being asked to check' says 255 'json_pack\(\) took over a reference' \
	"$eddy" sim echo steals.c --node-count 1 --time-limit 2 --minimise-budget 0 -- pack
finish
