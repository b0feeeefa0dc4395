/*
 * Writes its JSON by hand. One thread reads stdin, and another one answers. With the argument `ends`, the reader
 * returns after its second line. Otherwise the third line gets a wrong answer.
 */
#include <jansson.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <string.h>

static sem_t has_request, is_done;
static json_t *request;
static int count;

static void
transmit(const char *fields)
{
	printf("{\"src\":\"n0\",\"dest\":\"%s\",\"body\":{\"in_reply_to\":%lld,%s}}\n",
	    json_string_value(json_object_get(request, "src")),
	    json_integer_value(json_object_get(json_object_get(request, "body"), "msg_id")), fields);
	fflush(stdout);
}

static void
handle(void)
{
	const char *text = json_string_value(json_object_get(json_object_get(request, "body"), "echo"));
	char fields[100];

	snprintf(fields, sizeof(fields), "\"type\":\"echo_ok\",\"echo\":\"%s\"", count == 3 ? "" : text);
	transmit(fields); /* SENDS */
}

static void *
read_all(void *mistake)
{
	while ((request = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL)) != NULL) {
		count++;
		sem_post(&has_request);
		sem_wait(&is_done);
		if (count == 2 && strcmp(mistake, "ends") == 0)
			return NULL; /* ENDS */
	}
	return NULL;
}

int
main(int argc, char *argv[])
{
	pthread_t reader;

	sem_init(&has_request, 0, 0);
	sem_init(&is_done, 0, 0);
	pthread_create(&reader, NULL, read_all, argv[argc - 1]);
	while (sem_wait(&has_request) == 0) {
		if (count == 1)
			transmit("\"type\":\"init_ok\"");
		else
			handle();
		sem_post(&is_done);
	}
	return 0;
}
