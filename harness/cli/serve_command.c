/*
 * A small HTTP server for files. It listens on 127.0.0.1 unless it is told otherwise, answers only requests that name
 * this machine (serve_address.h), and sends nothing from outside the store.
 */
#include "serve_command.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/explain/explanation.h"
#include "harness/explain/words.h"
#include "harness/options/flag_parser.h"
#include "harness/report/maelstrom_report.h"
#include "harness/report/markup.h"
#include "harness/report/store_index.h"
#include "harness/scenario/stored_test.h"
#include "http.h"

#define PORT "8080"
#define PAGE "report.html"

static const char usage[] =
    "usage: eddy serve [--store DIR] [-p N] [-b ADDRESS]\n"
    "Shows the stored runs in a browser, by default on this machine only.\n"
    "  --store DIR          the folder with all runs (default: the last failure's store, or ./store)\n"
    "  -p, --port N         the port (default 8080; 0 picks a free one)\n"
    "  -b, --host ADDRESS   where to listen (default 127.0.0.1; 0.0.0.0 means all interfaces)\n";

struct arguments {
	const char *store, *port, *host;
};

static const struct flag own_flags[] = {
    {FLAG_TEXT("store", offsetof(struct arguments, store))},
    {FLAG_TEXT("port", offsetof(struct arguments, port)), .letter = 'p'},
    {FLAG_TEXT("host", offsetof(struct arguments, host)), .letter = 'b'},
    {FLAG_HELP},
    {0},
};

/* ---- replies -------------------------------------------------------------------------- */

static const char *
type_of(const char *path)
{
	static const char *const types[][2] = {{".html", "text/html; charset=utf-8"}, {".svg", "image/svg+xml"},
	    {".png", "image/png"}, {".json", "application/json"}};
	const char *dot = strrchr(path, '.');

	for (size_t i = 0; dot != NULL && i < sizeof(types) / sizeof(types[0]); i++)
		if (strcmp(dot, types[i][0]) == 0)
			return types[i][1];
	return "text/plain; charset=utf-8";
}

static void
send_file(const struct http_exchange *exchange, const char *path)
{
	char buffer[65536];
	FILE *file = fopen(path, "re");
	size_t length;

	if (file == NULL) {
		http_refuse(exchange, "404 Not Found", "");
		return;
	}
	if (http_begin(exchange, "200 OK", type_of(path)))
		while ((length = fread(buffer, 1, sizeof(buffer), file)) > 0 &&
		       fwrite(buffer, 1, length, exchange->out) == length)
			continue;
	fclose(file);
}

/* A folder without index.html: its files, as links. */
static void
send_listing(const struct http_exchange *exchange, const char *path)
{
	struct dirent **entries;
	FILE *out = exchange->out;
	int count;

	if (!http_begin(exchange, "200 OK", "text/html; charset=utf-8"))
		return;
	count = scandir(path, &entries, NULL, alphasort);
	fputs("<!DOCTYPE html><html lang=\"en\"><meta charset=\"utf-8\"><link rel=\"icon\" href=\"data:,\">"
	      "<title>Files</title><ul>\n",
	    out);
	if (maelstrom_run_is_in(path))
		fputs("<li><a href=\"" PAGE "\">" PAGE "</a> (made by eddy)\n", out);
	for (int i = 0; i < count; i++) {
		if (entries[i]->d_name[0] != '.') {
			fputs("<li><a href=\"", out);
			markup_text(out, entries[i]->d_name);
			fputs(entries[i]->d_type == DT_DIR ? "/\">" : "\">", out);
			markup_text(out, entries[i]->d_name);
			fputs("</a>\n", out);
		}
		free(entries[i]);
	}
	if (count >= 0)
		free(entries);
	fputs("</ul></html>\n", out);
}

/* The page of one of Maelstrom's runs is made for each request, so that nothing is written into its folder. */
static void
send_maelstrom_page(const struct http_exchange *exchange, const char *folder)
{
	struct maelstrom_run m;
	struct buffer error = {0};

	if (!maelstrom_run_read(&m, folder, NULL, &error)) {
		http_refuse(
		    exchange, "500 Internal Server Error", "The run cannot be read, and `eddy check` says why.\n");
	} else if (http_begin(exchange, "200 OK", type_of(PAGE))) {
		maelstrom_run_judge(&m);
		maelstrom_report_page(&m, exchange->out);
	}
	maelstrom_run_free(&m);
	buffer_free(&error);
}

/* ---- requests --------------------------------------------------------------------------- */

/* Decodes %20 and the like in place, and ends the path at a query. */
static void
decode_path(char *path)
{
	char *to = path;

	path[strcspn(path, "?#")] = '\0';
	for (const char *at = path; *at != '\0'; at++) {
		char digits[3] = {0};

		if (*at == '%' && at[1] != '\0' && at[2] != '\0') {
			memcpy(digits, at + 1, 2);
			*to++ = (char)strtol(digits, NULL, 16);
			at += 2;
		} else {
			*to++ = *at;
		}
	}
	*to = '\0';
}

/* Links in the store may lead anywhere: what counts is where the path ends. */
static bool
find_file(const char *store, const char *path, char found[PATH_MAX])
{
	char full[PATH_MAX];
	size_t length = strlen(store);

	return snprintf(full, sizeof(full), "%s/%s", store, path) < (int)sizeof(full) &&
	       realpath(full, found) != NULL && strncmp(found, store, length) == 0 &&
	       (found[length] == '/' || found[length] == '\0');
}

/* Returns whether a link in a folder, or in its own folders, leads out of the store. */
static bool
leads_outside(const char *store, const char *path, int depth)
{
	char found[PATH_MAX], below[PATH_MAX];
	bool leads = !find_file(store, path, found);
	DIR *folder = !leads && depth > 0 ? opendir(found) : NULL;

	if (folder == NULL)
		return leads;
	for (const struct dirent *entry; !leads && (entry = readdir(folder)) != NULL;)
		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			leads = snprintf(below, sizeof(below), "%s/%s", path, entry->d_name) >= (int)sizeof(below) ||
				leads_outside(store, below, depth - 1);
	closedir(folder);
	return leads;
}

/* Finds the run of Maelstrom whose page this path names. The page quotes its files, so they must be in the store. */
static bool
find_maelstrom_run(const char *store, const char *path, char found[PATH_MAX])
{
	const char *name = strrchr(path, '/') + 1;
	char folder[PATH_MAX];

	snprintf(folder, sizeof(folder), "%.*s", (int)(name - path), path);
	return strcmp(name, PAGE) == 0 && find_file(store, folder, found) && maelstrom_run_is_in(found) &&
	       !leads_outside(store, folder, 2);
}

/* Earlier releases may have left an index.html in a run, which would hide its files. */
static bool
is_run(const char *folder)
{
	char path[PATH_MAX];

	return maelstrom_run_is_in(folder) ||
	       (snprintf(path, sizeof(path), "%s/history.edn", folder) < (int)sizeof(path) && access(path, F_OK) == 0);
}

/* Relative links in a folder's page need the slash at the end of its address. */
static void
answer_folder(const struct http_exchange *exchange, const char *store, const char *path, const char *folder)
{
	FILE *out = exchange->out;
	char page[PATH_MAX];
	size_t length = strlen(path);

	if (path[length - 1] != '/') {
		fputs("HTTP/1.0 301 Moved Permanently\r\nLocation: ", out);
		for (const char *at = path; *at != '\0'; at++)
			fprintf(out, strchr("/-_.", *at) != NULL || (*at >= '0' && *at <= 'z') ? "%c" : "%%%02x",
			    (unsigned char)*at);
		fputs("/\r\n\r\n", out);
	} else if (strcmp(folder, store) == 0 && !is_run(store)) {
		if (http_begin(exchange, "200 OK", type_of(PAGE)))
			index_serve(store, out);
	} else if (!is_run(folder) && snprintf(page, sizeof(page), "%s/index.html", path) < (int)sizeof(page) &&
		   find_file(store, page, page)) {
		send_file(exchange, page);
	} else {
		send_listing(exchange, folder);
	}
}

static void
answer(void *arg, const struct http_exchange *exchange)
{
	const char *store = arg;
	char *path = exchange->path, found[PATH_MAX];
	struct stat status;

	decode_path(path);
	if (find_maelstrom_run(store, path, found))
		send_maelstrom_page(exchange, found);
	else if (!find_file(store, path, found) || stat(found, &status) != 0 ||
		 (!S_ISDIR(status.st_mode) && !S_ISREG(status.st_mode)))
		http_refuse(exchange, "404 Not Found",
		    "There is no such file in the folder that eddy serves. If a link leads outside that folder, name a "
		    "parent folder with --store.\n");
	else if (S_ISDIR(status.st_mode))
		answer_folder(exchange, store, path, found);
	else
		send_file(exchange, found);
}

/* ---- the server ---------------------------------------------------------------------------- */

static int
serve(struct arena *arena, const char *directory, const char *host, int port)
{
	const char *latest = stored_test_latest(arena, directory), *url;
	struct serve_address address;
	struct buffer text = {0};
	char store[PATH_MAX];
	int listener;

	if (!serve_address_parse(&address, host, port)) {
		fprintf(stderr, "eddy serve: --host %s: expected localhost, or numbers like 127.0.0.1 or ::1\n", host);
		return EXIT_ARGUMENTS;
	}
	if (realpath(directory, store) == NULL) {
		fprintf(stderr, "eddy serve: %s: %s (eddy test makes it; --store DIR names another one)\n", directory,
		    strerror(errno));
		return EXIT_ARGUMENTS;
	}
	if ((listener = serve_address_listen(&address, &port)) == -1) {
		fprintf(stderr, "eddy serve: port %d: %s (%s)\n", port, strerror(errno),
		    errno == EADDRNOTAVAIL || errno == EAFNOSUPPORT ? "--host must be an address of this machine"
								    : "--port 0 picks a free one");
		return EXIT_ARGUMENTS;
	}
	serve_address_write_url(&text, host, port);
	url = words_take(arena, &text);
	printf("%s is at %s/ until you press Ctrl-C\n", directory, url);
	if (access(arena_printf(arena, "%s/" EXPLANATION_FILE, latest), F_OK) == 0)
		printf("The last failure: %s%s/report.html\n", url, latest + strlen(directory));
	else if (maelstrom_run_is_in(latest))
		printf("Maelstrom's last run: %s%s/" PAGE "\n", url, latest + strlen(directory));
	if (!address.is_loopback)
		printf("Anyone who can reach this machine can read it.\n");
	fflush(stdout);
	signal(SIGCHLD, SIG_IGN); /* children need not be waited for */
	for (;;)
		http_serve_next(listener, &address, 0, answer, store);
}

int
serve_main(int argc, char *argv[])
{
	const struct command_syntax syntax = {.usage = usage, .flags = own_flags};
	struct arguments a = {.port = PORT, .host = serve_address_default()};
	struct arena arena = {0};
	int status;
	char **words = command_flags_parse(&syntax, &a, argc, argv, &status), *end;
	long port;

	if (words == NULL)
		return status;
	port = strtol(a.port, &end, 10);
	if (*words != NULL || *a.port == '\0' || *end != '\0' || port < 0 || port > 65535)
		return fputs(usage, stderr), EXIT_ARGUMENTS;
	status = serve(&arena, a.store != NULL ? a.store : stored_test_default(&arena), a.host, (int)port);
	arena_free(&arena);
	return status;
}
