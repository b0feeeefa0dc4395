/* The site is a mapped file, which a worker finds again after an exec. */
#include "play_reload.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "harness/run/child/in_child.h"
#include "harness/value/decimal.h"
#include "play_server.h"

#define SITE_VARIABLE "EDDY_PLAY_SITE" /* the file's descriptor */

static struct play_site *site;
static char moment[64]; /* the line "# at SECONDS", or "" */

/* ---- the site -------------------------------------------------------------- */

static void
map_site(int fd)
{
	if ((site = mmap(NULL, sizeof(*site), PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0)) == MAP_FAILED)
		trouble_err("mmap");
}

static void
make_site(void)
{
	const int fd = os_unnamed_file();
	struct timeval now;
	char number[16];

	snprintf(number, sizeof(number), "%d", fd);
	if (fd == -1 || ftruncate(fd, sizeof(*site)) == -1 || fcntl(fd, F_SETFD, 0) == -1 ||
	    setenv(SITE_VARIABLE, number, 1) == -1)
		trouble_err("a temporary file");
	map_site(fd);
	site->files = watched_open(-1);
	fcntl(site->files, F_SETFD, 0);
	site->supervisor = getpid();
	/* A page may outlive its server, and must not take the next one's version for its own. */
	gettimeofday(&now, NULL);
	site->newest = (int64_t)now.tv_sec * 1000000 + now.tv_usec;
}

static bool
is_published(void)
{
	return site->head[0] != '\0';
}

bool
play_reload_resume(void)
{
	const char *number = getenv(SITE_VARIABLE);
	int64_t fd;

	if (number == NULL || !decimal_integer(number, 0, INT_MAX, &fd))
		return false;
	map_site((int)fd);
	watched_open(site->files);
	return is_published();
}

/* ---- a worker -------------------------------------------------------------- */

void
play_reload_open_as_saved(const char *path)
{
	struct buffer end = {0};
	const char *line;

	file_read_end(&end, path, sizeof(moment) - 1);
	if ((line = strstr(buffer_string(&end), "\n# at ")) != NULL)
		snprintf(moment, sizeof(moment), "%.*s\n", (int)strcspn(line + 1, "\r\n"), line + 1);
	buffer_free(&end);
}

/* Returns false if the scenario does not fit. */
static bool
publish(const struct scenario *scenario)
{
	struct buffer head = {0}, whole = {0};
	bool fits;

	scenario_write_run(&head, &scenario->options);
	for (size_t i = 0; i < scenario->choices.count; i++)
		scenario_write_choice(&head, &scenario->choices.items[i]);
	if (scenario->options.test.schedule.operations != NULL)
		scenario_write(&whole, scenario);
	else
		scenario_write_run(&whole, &scenario->options);
	buffer_append_string(&whole, moment);
	fits = strlcpy(site->scenario, buffer_string(&whole), sizeof(site->scenario)) < sizeof(site->scenario) &&
	       strlcpy(site->head, buffer_string(&head), sizeof(site->head)) < sizeof(site->head);
	buffer_free(&head);
	buffer_free(&whole);
	return fits;
}

void
play_reload_await_edit(void)
{
	site->awaits_edit = true;
}

static void
print_address(const struct test_options *test)
{
	struct buffer url = {0};

	serve_address_write_url(&url, serve_address_default(), site->port);
	printf("%s is at %s/ until you press Ctrl-C\n", test->program_name, buffer_string(&url));
	buffer_free(&url);
	if (test->latency.mean_ms == 0)
		printf("Messages arrive at once. To see them travel, add --latency 50.\n");
	fflush(stdout);
}

int
play_reload_serve(const struct scenario *scenario)
{
	const int64_t version = site->newest;
	const bool is_first = !is_published();

	if (is_first && !publish(scenario)) {
		fprintf(stderr, "eddy play: the scenario has more than %zu bytes: shorten the run\n", PLAY_REQUEST_MAX);
		return EXIT_ARGUMENTS;
	}
	status_mute();
	unsetenv(SITE_VARIABLE);
	signal(SIGINT, SIG_DFL);
	signal(SIGCHLD, SIG_IGN); /* children need not be waited for */
	site->ready = version;
	if (is_first)
		print_address(&scenario->options.test);
	while (site->ready == version && getppid() == site->supervisor)
		play_serve_next(site, version);
	return 0;
}

static int
work_again(play_work_fn *work)
{
	struct scenario scenario = {0};
	struct buffer error = {0};
	int status = EXIT_ARGUMENTS;

	status_mute();
	if (scenario_parse(&scenario, site->head, strlen(site->head), NULL, &error))
		status = work(&scenario);
	else
		fprintf(stderr, "eddy play: %s\n", buffer_string(&error));
	scenario_free(&scenario);
	buffer_free(&error);
	return status;
}

/* ---- the supervisor -------------------------------------------------------- */

struct worker {
	play_work_fn *work;
	struct scenario *scenario; /* of the command line */
	pid_t pid;                 /* 0: it has ended */
	int status;                /* its exit status, then */
};

/* A build outlasts SIGINT, and so can remove its temporary files. */
static pid_t
fork_worker(void)
{
	pid_t pid;

	fflush(NULL);
	if ((pid = os_fork(SIGINT)) == -1)
		trouble_err("fork");
	return pid;
}

/* Also reaps earlier workers, and the children that have answered connections. */
static bool
is_running(struct worker *worker)
{
	pid_t pid;
	int status;

	while ((pid = waitpid(-1, &status, WNOHANG)) > 0)
		if (pid == worker->pid) {
			worker->pid = 0;
			worker->status = WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_CRASH;
		}
	return worker->pid != 0;
}

/* The output of the build goes to the page if the build fails, and after an edit to the terminal. */
static void
tell_output(FILE *output)
{
	struct buffer text = {0};

	rewind(output);
	file_read_stream(&text, output, FILE_READ_ALL);
	if (site->edited[0] != '\0')
		fputs(buffer_string(&text), stderr);
	strlcpy(site->problem, buffer_string(&text), sizeof(site->problem));
	site->is_broken = site->ready == 0;
	buffer_free(&text);
}

/* An editor saves in several steps, and meanwhile other names may come and go. */
static void
begin_version(const char *edited)
{
	const char *lasting;

	strlcpy(site->edited, edited, sizeof(site->edited));
	site->ready = 0;
	site->is_broken = false;
	site->newest++;
	poll(NULL, 0, PLAY_TICK_MS);
	if ((lasting = watched_change()) != NULL)
		strlcpy(site->edited, lasting, sizeof(site->edited));
	watched_renew();
}

static void
rebuild(struct worker *worker, const char *edited)
{
	FILE *output = trouble_tmpfile();

	begin_version(edited);
	if ((worker->pid = fork_worker()) == 0) {
		dup2(fileno(output), STDERR_FILENO);
		in_child_exit(is_published() ? work_again(worker->work) : worker->work(worker->scenario));
	}
	while (is_running(worker) && site->ready == 0)
		play_serve_next(site, 0);
	tell_output(output);
	fclose(output);
}

static int
supervise(struct worker *worker)
{
	bool has_warned = false;

	while (is_running(worker) || site->is_broken) {
		const char *edited = site->ready != 0 || site->is_broken ? watched_change() : NULL;

		if (watched_is_full() && !has_warned) {
			fprintf(stderr, "eddy play: warning: only %d files are watched for edits\n", WATCHED_MAX);
			has_warned = true;
		}
		if (edited != NULL)
			rebuild(worker, edited);
		else if (site->is_broken)
			play_serve_next(site, 0);
		else
			poll(NULL, 0, PLAY_TICK_MS);
	}
	return worker->status;
}

int
play_reload_run(play_work_fn *work, struct scenario *scenario, int port)
{
	struct worker worker = {.work = work, .scenario = scenario};

	if (site != NULL)
		return is_published() ? work_again(work) : work(scenario);
	make_site();
	if (!serve_address_parse(&site->address, serve_address_default(), port)) {
		fprintf(stderr,
		    "eddy play: " SERVE_ADDRESS_VARIABLE " takes localhost, or numbers like 0.0.0.0, not '%s'\n",
		    serve_address_default());
		return EXIT_ARGUMENTS;
	}
	if ((site->listener = serve_address_listen(&site->address, &site->port)) == -1) {
		fprintf(stderr, "eddy play: port %d: %s (--port 0 picks a free one)\n", port, strerror(errno));
		return EXIT_ARGUMENTS;
	}
	fcntl(site->listener, F_SETFL, O_NONBLOCK); /* for a tick, two processes may wait for one connection */
	if ((worker.pid = fork_worker()) == 0)
		in_child_exit(work(scenario));
	status_mute();
	if (supervise(&worker) == 0 || is_published() || !site->awaits_edit)
		return worker.status;
	/* The first build has written to the terminal. The page needs that output, too. */
	rebuild(&worker, "");
	if (site->is_broken)
		print_address(&scenario->options.test);
	return supervise(&worker);
}
