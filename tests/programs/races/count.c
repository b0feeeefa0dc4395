/* Echoes with a thread for each message, and counts them: without a lock, unless it has an argument. */
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>

#include <jansson.h>

static pthread_mutex_t counting = PTHREAD_MUTEX_INITIALIZER;
static bool locks;
static int count;

static void *
serve(void *message)
{
	json_t *body = json_object_get(message, "body"), *reply;
	char line[4096] = "";

	if (locks)
		pthread_mutex_lock(&counting);
	json_object_set_new(body, "in_reply_to", json_copy(json_object_get(body, "msg_id")));
	json_object_set_new(body, "msg_id", json_integer(++count));
	if (locks)
		pthread_mutex_unlock(&counting);
	json_object_set_new(body, "type", json_sprintf("%s_ok", json_string_value(json_object_get(body, "type"))));
	reply = json_pack(
	    "{sOsOsO}", "src", json_object_get(message, "dest"), "dest", json_object_get(message, "src"), "body", body);
	json_dumpb(reply, line, sizeof(line) - 1, JSON_COMPACT);
	puts(line);
	json_decref(reply);
	json_decref(message);
	return NULL;
}

int
main(int argc, char *argv[])
{
	char line[4096];
	pthread_t thread;

	(void)argv;
	locks = argc > 1;
	setvbuf(stdout, NULL, _IOLBF, 0);
	while (fgets(line, sizeof(line), stdin) != NULL)
		if (pthread_create(&thread, NULL, serve, json_loads(line, 0, NULL)) == 0)
			pthread_detach(thread);
	return 0;
}
