/* The forms in which histories come, and the files that look like one. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "value_help.h"

static void
import_n(struct history *history, const char *text, size_t length)
{
	struct buffer bytes = {0}, error = {0};

	*history = (struct history){0};
	buffer_append(&bytes, text, length);
	if (!history_import(history, &bytes, &error))
		fail_msg("%s", buffer_string(&error));
	buffer_free(&bytes);
	buffer_free(&error);
}

/* Imports the text, and compares all operations as they are written. */
static void
assert_imports(const char *text, const char *expected)
{
	struct history history;
	char *written = NULL;
	size_t length = 0;
	FILE *file = open_memstream(&written, &length);

	import_n(&history, text, strlen(text));
	assert_non_null(file);
	history_write(&history, file);
	fclose(file);
	assert_string_equal(written, expected);
	free(written);
	history_free(&history);
}

static void
assert_refused(const char *text, const char *expected)
{
	struct history history = {0};
	struct buffer bytes = {0}, error = {0};

	buffer_append_string(&bytes, text);
	assert_false(history_import(&history, &bytes, &error));
	assert_string_equal(buffer_string(&error), expected);
	history_free(&history);
	buffer_free(&bytes);
	buffer_free(&error);
}

/* ---- forms ------------------------------------------------------------------------------ */

#define READ_5                                                                   \
	"{:index 0, :time 7, :type :invoke, :process 3, :f :read, :value nil}\n" \
	"{:index 1, :time 9, :type :ok, :process 3, :f :read, :value 5}\n"

static void
reads_json(void **state)
{
	(void)state;
	assert_imports("[{\"type\": \"invoke\", \"f\": \"read\", \"process\": 3, \"value\": null, \"time\": 7},\n"
		       "{\"type\": \"ok\", \"f\": \"read\", \"process\": 3, \"value\": 5, \"time\": 9}]\n",
	    READ_5);
	assert_imports("{\"type\":\"invoke\",\"f\":\"read\",\"process\":\"3\",\"value\":null,\"time\":7.0}\n"
		       "{\"type\":\"ok\",\"f\":\"read\",\"process\":3.0,\"value\":5,\"time\":9}",
	    READ_5);
	assert_imports(
	    "[{\"type\":\"ok\",\"f\":\"txn\",\"process\":0,\"value\":[[\"append\",\"x\",1],[\"r\",\"y\",[2]]]}"
	    ",{\"type\":\"info\",\"f\":\"start\",\"process\":\"nemesis\",\"value\":\"all\"}]",
	    "{:index 0, :time -1, :type :ok, :process 0, :f :txn, :value [[:append \"x\" 1] [:r \"y\" [2]]]}\n"
	    "{:index 1, :time -1, :type :info, :process :nemesis, :f :start, :value \"all\"}\n");
}

static void
reads_what_elle_takes(void **state)
{
	(void)state;
	assert_imports("{:type :ok, :value [[:append :x 1]]}\n{:index 5, :type :info, :value [[:r :x nil]]}",
	    "{:index 0, :time -1, :type :ok, :process 0, :f :txn, :value [[:append :x 1]]}\n"
	    "{:index 5, :time -1, :type :info, :process 0, :f :txn, :value [[:r :x nil]]}\n");
	assert_refused("{:type :ok, :value [[:append :x 1]]}\n{:process 1, :type :info, :value [[:r :x nil]]}",
	    "line 2: some operations have a :process, and some have none");
	assert_refused("{:type :ok, :process 1, :value 5}",
	    "line 1: an operation must have :type, :process and :f, not {:type :ok, :process 1, :value 5}");
}

static void
reads_logs_of_etcd(void **state)
{
	struct history history;
	static const char log[] = "INFO  jepsen.core - Running test\n"
				  "INFO  jepsen.util - 3\t:invoke\t:read\tnil\r\n"
				  "INFO  jepsen.util - 4   :invoke :cas    [1 2]\n"
				  "INFO  jepsen.util - 3\t:ok\t:read\t5\n"
				  "INFO  jepsen.util - 4\t:info\t:cas\t:timed-out\n"
				  "INFO  jepsen.util - all done\n";

	(void)state;
	assert_imports(log + strlen("INFO  jepsen.core - Running test\n"),
	    "{:index 0, :time -1, :type :invoke, :process 3, :f :read, :value nil}\n"
	    "{:index 1, :time -1, :type :invoke, :process 4, :f :cas, :value [1 2]}\n"
	    "{:index 2, :time -1, :type :ok, :process 3, :f :read, :value 5}\n"
	    "{:index 3, :time -1, :type :info, :process 4, :f :cas, :value :timed-out}\n");
	import_n(&history, log, strlen(log));
	assert_int_equal(history.count, 4);
	assert_true(history.exact);
	history_free(&history);
}

static void
reads_other_encodings(void **state)
{
	static const char text[] = "{:type :ok, :process 0, :f :echo, :value \"\xc3\xa9\xf0\x9f\x90\x9f\"}";
	static const char utf16[] = "\xff\xfe{\0:\0t\0y\0p\0e\0 \0:\0o\0k\0 \0:\0p\0r\0o\0c\0e\0s\0s\0 \0"
				    "0\0 \0:\0f\0"
				    " \0:\0e\0 \0:\0v\0a\0l\0u\0e\0 \0\"\0\xe9\0\x3d\xd8\x1f\xdc\x3d\xd8\"\0}\0";
	char swapped[sizeof(utf16)];
	struct history history;

	(void)state;
	assert_imports("\xef\xbb\xbf{:type :ok, :process 0, :f :echo, :value 1}",
	    "{:index 0, :time -1, :type :ok, :process 0, :f :echo, :value 1}\n");
	import_n(&history, text, strlen(text));
	assert_string_equal(history.ops[0].value->text, "\xc3\xa9\xf0\x9f\x90\x9f");
	history_free(&history);
	for (size_t i = 0; i < sizeof(utf16) - 1; i++)
		swapped[i] = utf16[i ^ 1];
	for (int marked = 0; marked < 2; marked++) {
		size_t skipped = marked ? 0 : 2;

		import_n(&history, utf16 + skipped, sizeof(utf16) - 1 - skipped);
		assert_string_equal(history.ops[0].value->text, "\xc3\xa9\xf0\x9f\x90\x9f\xef\xbf\xbd");
		history_free(&history);
		import_n(&history, swapped + skipped, sizeof(utf16) - 1 - skipped);
		assert_string_equal(history.ops[0].value->text, "\xc3\xa9\xf0\x9f\x90\x9f\xef\xbf\xbd");
		history_free(&history);
	}
}

static void
names_the_right_file(void **state)
{
	(void)state;
	assert_refused("JEPSEN", "line 1: this is Jepsen's test.jepsen: take history.edn in the same folder");
	assert_refused("BZh91AY", "line 1: this is compressed with bzip2: use bzcat FILE | eddy check -");
	assert_refused("[{\"type\": \"ok\", \"f\": \"read\", \"process\": 0", "line 1: expected a comma or }");
	assert_refused(
	    "[{\"type\": \"ok\", \"f\": \"read\", \"process\": 0}]\n1", "line 2: something behind the history");
	assert_refused("{\"type\": \"ok\", \"f\": \"read\", \"process\": 0\n:a", "line 2: expected a comma or }");
	assert_imports("", "");
	assert_imports(" [ ] ", "");
}

/* The text goes as it is read, but its lines still count. */
static void
counts_lines_of_long_texts(void **state)
{
	struct history history = {0};
	struct buffer text = {0}, error = {0};

	(void)state;
	for (int i = 0; i < 30000; i++)
		buffer_printf(&text, "{:type :ok, :process 1, :f :echo, :value \"%0100d\"}\n", i);
	buffer_append_string(&text, "\n{:type 5}");
	assert_false(history_import(&history, &text, &error));
	assert_string_equal(buffer_string(&error), "line 30002: :type must be :invoke, :ok, :fail or :info, not 5");
	assert_int_equal(history.count, 30000);
	for (int i = 0; i < 30000; i++)
		assert_int_equal(atoi(history.ops[i].value->text), i);
	history_free(&history);
	buffer_free(&text);
	buffer_free(&error);
}

/* ---- files -------------------------------------------------------------------------------- */

static void
write_file(const char *directory, const char *name, const char *text)
{
	char path[256];
	FILE *file;

	snprintf(path, sizeof(path), "%s/%s", directory, name);
	file = fopen(path, "w");
	assert_non_null(file);
	fputs(text, file);
	fclose(file);
}

static void
assert_value_of_last(const char *directory, const char *expected)
{
	struct history history = {0};
	struct buffer error = {0};

	if (!history_load(&history, directory, &error))
		fail_msg("%s", buffer_string(&error));
	assert_prints(history.ops[history.count - 1].value, expected);
	buffer_free(&error);
	history_free(&history);
}

static void
finds_the_answers_of_polls(void **state)
{
	char directory[] = "/tmp/eddy-history-XXXXXX", command[64];
	struct history history = {0};
	struct buffer error = {0}, expected = {0};

	(void)state;
	assert_non_null(mkdtemp(directory));
	assert_false(history_load(&history, directory, &error));
	buffer_printf(&expected, "%s/history.edn: No such file or directory", directory);
	assert_string_equal(buffer_string(&error), buffer_string(&expected));
	write_file(directory, "history.edn",
	    "{:index 0, :type :invoke, :process 1, :f :poll, :value [[:poll]]}\n"
	    "{:index 1, :type :ok, :process 1, :f :poll, :value [[:poll]]}\n");
	assert_value_of_last(directory, "[[:poll]]");
	write_file(
	    directory, "history.txt", "1\t:invoke\t:poll\t[[:poll]]\n2\t:ok\t:poll\t[[:poll {\"7\" [[0 1]]}]]\n");
	assert_value_of_last(directory, "[[:poll]]"); /* that is another process */
	write_file(
	    directory, "history.txt", "1\t:invoke\t:poll\t[[:poll]]\n1\t:ok\t:poll\t[[:poll {\"7\" [[0 1]]}]]\n");
	assert_value_of_last(directory, "[[:poll {\"7\" [[0 1]]}]]");
	write_file(directory, "history.json", "[{\"type\":\"ok\",\"process\":1,\"f\":\"read\",\"value\":3}]");
	assert_value_of_last(directory, "3");
	snprintf(command, sizeof(command), "rm -r %s", directory);
	assert_int_equal(system(command), 0);
	buffer_free(&error);
	buffer_free(&expected);
	history_free(&history);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(reads_json),
	    cmocka_unit_test(reads_what_elle_takes),
	    cmocka_unit_test(reads_logs_of_etcd),
	    cmocka_unit_test(reads_other_encodings),
	    cmocka_unit_test(names_the_right_file),
	    cmocka_unit_test(counts_lines_of_long_texts),
	    cmocka_unit_test(finds_the_answers_of_polls),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
