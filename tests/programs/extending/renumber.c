/*
 * renumber PROGRAM ARGUMENT...: runs a node, which sees each client count its msg_id from 1 at every start. That is how
 * a script looks that is run a second time, or a second test of Maelstrom on the same data directory.
 */
#include <err.h>
#include <jansson.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static json_t *real_ids; /* by client: its msg_ids, in the order in which they have come */

static void
renumber_request(json_t *message)
{
	const char *src = json_string_value(json_object_get(message, "src"));
	json_t *body = json_object_get(message, "body");

	if (src[0] != 'c' || json_object_get(body, "msg_id") == NULL)
		return;
	if (json_object_get(real_ids, src) == NULL)
		json_object_set_new(real_ids, src, json_array());
	json_array_append(json_object_get(real_ids, src), json_object_get(body, "msg_id"));
	json_object_set_new(body, "msg_id", json_integer((json_int_t)json_array_size(json_object_get(real_ids, src))));
}

static void
renumber_reply(json_t *message)
{
	const json_t *ids = json_object_get(real_ids, json_string_value(json_object_get(message, "dest")));
	json_t *body = json_object_get(message, "body");
	json_t *id = json_array_get(ids, (size_t)json_integer_value(json_object_get(body, "in_reply_to")) - 1);

	if (id != NULL)
		json_object_set(body, "in_reply_to", id);
}

static void
pass_on(FILE *from, FILE *to, void (*renumber)(json_t *))
{
	char *line = NULL;
	size_t size = 0;

	while (getline(&line, &size, from) > 0) {
		json_t *message = json_loads(line, JSON_ALLOW_NUL, NULL);

		if (message == NULL)
			errx(1, "no message: %s", line);
		pthread_mutex_lock(&lock);
		renumber(message);
		pthread_mutex_unlock(&lock);
		json_dumpf(message, to, JSON_COMPACT);
		fputc('\n', to);
		fflush(to);
		json_decref(message);
	}
	free(line);
}

static void *
pass_requests(void *to)
{
	pass_on(stdin, to, renumber_request);
	fclose(to);
	return NULL;
}

int
main(int, char *argv[])
{
	int requests[2], replies[2];
	pthread_t thread;

	if (pipe(requests) == -1 || pipe(replies) == -1)
		err(1, "pipe");
	if (fork() == 0) {
		dup2(requests[0], STDIN_FILENO);
		dup2(replies[1], STDOUT_FILENO);
		close(requests[1]);
		execv(argv[1], argv + 1);
		err(1, "%s", argv[1]);
	}
	close(requests[0]);
	close(replies[1]);
	real_ids = json_object();
	pthread_create(&thread, NULL, pass_requests, fdopen(requests[1], "w"));
	pass_on(fdopen(replies[0], "r"), stdout, renumber_reply);
	return 0;
}
