/* As echo.py, in C that is also C++. */
#include <jansson.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>

static pthread_mutex_t guard = PTHREAD_MUTEX_INITIALIZER;
static const char *mistake;
static int count;

static json_t *
field(const json_t *message, const char *name)
{
	return json_object_get(json_object_get(message, "body"), name);
}

static void
reply(const json_t *request, const char *type, json_t *echo)
{
	json_t *message = json_pack("{s:O, s:O, s:{s:s, s:O, s:O*}}", "src", json_object_get(request, "dest"), "dest",
	    json_object_get(request, "src"), "body", "type", type, "in_reply_to", field(request, "msg_id"), "echo",
	    echo);

	json_dumpf(message, stdout, 0);
	putchar('\n');
	fflush(stdout);
	json_decref(message);
}

static json_t *
choose(json_t *text)
{
	if (count == 3)
		return json_null(); /* WRONG */
	return text;
}

static void *
handle_echo(void *arg)
{
	const json_t *request = (const json_t *)arg; /* FIRST */

	if (++count == 3 && strcmp(mistake, "returns") == 0)
		return NULL; /* RETURNS */
	if (count >= 3 && strcmp(mistake, "waits") == 0)
		pthread_mutex_lock(&guard); /* WAITS */
	if (count == 3 && strcmp(mistake, "crashes") == 0)
		__builtin_trap();                                  /* CRASHES */
	reply(request, "echo_ok", choose(field(request, "echo"))); /* SENDS */
	return NULL;
}

int
main(int argc, char *argv[])
{
	pthread_t thread;
	json_t *request;

	mistake = argv[argc - 1];
	pthread_mutex_lock(&guard);
	while ((request = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL)) != NULL) {
		if (field(request, "node_id") != NULL)
			reply(request, "init_ok", NULL);
		else
			pthread_create(&thread, NULL, handle_echo, request);
	}
	return 0;
}
