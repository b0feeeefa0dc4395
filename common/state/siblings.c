/* An array of siblings has the latest first, and none of them descends from another. */
#include "siblings.h"

#include "canonical.h"

/* All of it is borrowed. */
struct version {
	json_t *json; /* [vector, time, value] */
	json_t *vector;
	int64_t time;
	json_t *value;
};

/* Versions come from peers. What is missing in one, or the whole of it, reads as NULL and 0. */
static struct version
version_at(json_t *siblings, size_t i)
{
	json_t *json = json_array_get(siblings, i);

	return (struct version){
	    .json = json,
	    .vector = json_array_get(json, 0),
	    .time = json_integer_value(json_array_get(json, 1)),
	    .value = json_array_get(json, 2),
	};
}

/* Returns the time of a writer's latest write that the vector knows of, or 0. */
static int64_t
known_time(json_t *vector, const char *writer)
{
	return json_integer_value(json_object_get(vector, writer));
}

/* ---- merging ------------------------------------------------------------------------ */

/* Returns a version's own writer, or NULL if its vector does not show that: those of older stores count writes. */
static const char *
writer_of(struct version version)
{
	const char *writer;
	json_t *time;

	json_object_foreach (version.vector, writer, time)
		if (json_integer_value(time) == version.time)
			return writer;
	return NULL;
}

static bool
knows_all(json_t *vector, json_t *other)
{
	const char *writer;
	json_t *time;

	json_object_foreach (other, writer, time)
		if (known_time(vector, writer) < json_integer_value(time))
			return false;
	return true;
}

/*
 * Returns whether a version is the other one, or replaces it. The paper compares whole vectors. Ours lose their oldest
 * writers, so it is enough to know of the other version's own write.
 */
static bool
descends(struct version version, struct version other)
{
	const char *writer = writer_of(other);

	if (writer == NULL)
		return knows_all(version.vector, other.vector);
	return known_time(version.vector, writer) >= other.time;
}

/* The hash puts versions of equal times in the same order on every node. */
static bool
is_later(struct version a, struct version b)
{
	if (a.time != b.time)
		return a.time > b.time;
	return canonical_hash(a.json) > canonical_hash(b.json);
}

static bool
is_known(json_t *siblings, struct version version)
{
	for (size_t i = 0; i < json_array_size(siblings); i++)
		if (descends(version_at(siblings, i), version))
			return true;
	return false;
}

static void
remove_ancestors(json_t *siblings, struct version version)
{
	size_t i = 0;

	while (i < json_array_size(siblings)) {
		if (descends(version, version_at(siblings, i)))
			json_array_remove(siblings, i);
		else
			i++;
	}
}

static size_t
count_later(json_t *siblings, struct version version)
{
	size_t count = 0;

	for (size_t i = 0; i < json_array_size(siblings); i++)
		if (is_later(version_at(siblings, i), version))
			count++;
	return count;
}

static void
add(json_t *siblings, struct version version)
{
	if (is_known(siblings, version))
		return;
	remove_ancestors(siblings, version);
	json_array_insert(siblings, count_later(siblings, version), version.json);
	if (json_array_size(siblings) > SIBLINGS_MAX)
		json_array_remove(siblings, SIBLINGS_MAX);
}

void
siblings_merge(json_t *siblings, json_t *others)
{
	for (size_t i = 0; i < json_array_size(others); i++)
		add(siblings, version_at(others, i));
}

json_t *
siblings_value(json_t *siblings)
{
	return version_at(siblings, 0).value;
}

int64_t
siblings_time(json_t *siblings)
{
	return version_at(siblings, 0).time;
}

/* ---- a writer's vector -------------------------------------------------------------- */

/* Returns the writer with the earliest time. If `candidate` is one of several, it is that one. */
static const char *
oldest_writer(json_t *vector, const char *candidate)
{
	const char *oldest = candidate;
	const char *writer;
	json_t *time;

	json_object_foreach (vector, writer, time)
		if (json_integer_value(time) < known_time(vector, oldest))
			oldest = writer;
	return oldest;
}

/* Notes a write in a vector, which then loses its oldest writer if it has too many (the paper's clock truncation). */
static void
observe(json_t *vector, const char *writer, int64_t time)
{
	if (time > known_time(vector, writer))
		json_object_set_new(vector, writer, json_integer(time));
	if (json_object_size(vector) > SIBLINGS_WRITERS_MAX)
		json_object_del(vector, oldest_writer(vector, writer));
}

void
siblings_observe(json_t *vector, json_t *siblings)
{
	for (size_t i = 0; i < json_array_size(siblings); i++) {
		json_t *seen = version_at(siblings, i).vector;
		const char *writer;
		json_t *time;

		json_object_foreach (seen, writer, time)
			observe(vector, writer, json_integer_value(time));
	}
}

json_t *
siblings_write(json_t *vector, const char *writer, int64_t time, json_t *value)
{
	observe(vector, writer, time);
	return json_pack("[[o, I, O]]", json_copy(vector), (json_int_t)time, value);
}
