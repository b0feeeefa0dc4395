/* Copies a body with the changes of a story. They follow from the story and the data alone, whatever the message. */
#include "twin.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "fingerprint.h"
#include "fnv.h"
#include "memory.h"

#define KEY_SIZE 24 /* of a number as text */

enum plot {
	PLOT_DEAF,      /* it has heard nothing: lists of objects keep only what the liar has signed */
	PLOT_FORGETFUL, /* they keep half of the rest, too */
	PLOT_RENUMBER,  /* the numbers under a third of the names are greater by one, whoever has signed them */
	PLOTS,
};

struct twin {
	uint64_t story;
	const char *self; /* during twin_retell() */
	json_t *digests;  /* {fingerprint of true data: that of the retold data}, the oldest first */
	json_t *recent;   /* {receiver: [bodies that it got as they were]} */
};

struct twin *
twin_new(void)
{
	struct twin *twin = memory_zero(sizeof(*twin));

	twin->digests = json_object();
	twin->recent = json_object();
	return twin;
}

void
twin_free(struct twin *twin)
{
	if (twin == NULL)
		return;
	json_decref(twin->digests);
	json_decref(twin->recent);
	free(twin);
}

/* ---- fingerprints -------------------------------------------------------- */

static const char *
digest_key(int64_t digest, char key[KEY_SIZE])
{
	snprintf(key, KEY_SIZE, "%" PRId64, digest);
	return key;
}

static void
note_digest(struct twin *twin, json_t *truth, json_t *untrue)
{
	char key[KEY_SIZE];

	json_object_set_new(twin->digests, digest_key(fingerprint(truth), key), json_integer(fingerprint(untrue)));
	if (json_object_size(twin->digests) > TWIN_DIGESTS)
		json_object_del(twin->digests, json_object_iter_key(json_object_iter(twin->digests)));
}

/* ---- values -------------------------------------------------------------- */

/* Each returns a new reference. `name` is the hash of the member or place that has the value. */
static json_t *retold(struct twin *, json_t *value, uint64_t name);

static bool
has_plot(const struct twin *twin, enum plot plot)
{
	return twin->story % PLOTS == plot;
}

static bool
is_own(const struct twin *twin, json_t *value)
{
	const char *signer = fingerprint_signer(value);

	return signer != NULL && strcmp(signer, twin->self) == 0;
}

/* What others have signed stays valid. Only one plot counts on nodes that do not check. */
static bool
is_spared(const struct twin *twin, json_t *value)
{
	return !has_plot(twin, PLOT_RENUMBER) && fingerprint_signer(value) != NULL && !is_own(twin, value);
}

static bool
is_left_out(const struct twin *twin, json_t *item)
{
	if (!json_is_object(item) || has_plot(twin, PLOT_RENUMBER) || is_own(twin, item))
		return false;
	return has_plot(twin, PLOT_DEAF) || fnv_mix(twin->story ^ (uint64_t)fingerprint(item)) % 2 == 0;
}

static json_t *
retold_array(struct twin *twin, json_t *array, uint64_t name)
{
	json_t *copy = json_array(), *item;
	size_t i;

	json_array_foreach (array, i, item)
		if (!is_left_out(twin, item))
			json_array_append_new(copy, retold(twin, item, fnv_add(name, i)));
	return copy;
}

static json_t *
retold_number(const struct twin *twin, json_t *number, uint64_t name, bool is_data)
{
	json_int_t truth = json_integer_value(number);
	char key[KEY_SIZE];
	json_t *digest = json_object_get(twin->digests, digest_key(truth, key));

	if (digest != NULL)
		return json_incref(digest);
	if (is_data && has_plot(twin, PLOT_RENUMBER) && fnv_mix(twin->story ^ name) % 3 == 0 && truth < INT64_MAX)
		return json_integer(truth + 1);
	return json_incref(number);
}

/* Numbers come last: one may be the fingerprint of another member. */
static json_t *
retold_object(struct twin *twin, json_t *object, bool is_data)
{
	json_t *copy = json_copy(object), *value;
	const char *key;

	json_object_foreach (object, key, value)
		if (!json_is_integer(value))
			json_object_set_new(copy, key, retold(twin, value, fnv_text(FNV_BASIS, key)));
	json_object_foreach (object, key, value)
		if (json_is_integer(value))
			json_object_set_new(copy, key, retold_number(twin, value, fnv_text(FNV_BASIS, key), is_data));
	if (is_own(twin, object))
		fingerprint_sign(copy, twin->self);
	return copy;
}

static json_t *
retold(struct twin *twin, json_t *value, uint64_t name)
{
	json_t *copy;

	if (json_is_integer(value))
		return retold_number(twin, value, name, true);
	if (json_is_array(value))
		copy = retold_array(twin, value, name);
	else if (json_is_object(value) && !is_spared(twin, value))
		copy = retold_object(twin, value, true);
	else
		return json_incref(value);
	if (!json_equal(copy, value))
		note_digest(twin, value, copy);
	return copy;
}

/* ---- messages ------------------------------------------------------------ */

/* Appends the retold body, unless it is the true one. Returns whether it has. */
static bool
add_retold(struct twin *twin, json_t *bodies, json_t *body)
{
	json_auto_t *untrue = is_spared(twin, body) ? json_incref(body) : retold_object(twin, body, false);

	return !json_equal(untrue, body) && json_array_append(bodies, untrue) == 0;
}

json_t *
twin_retell(struct twin *twin, uint64_t story, const char *src, const char *dest, json_t *body)
{
	json_t *bodies = json_array(), *recent;

	if (twin->story != story) {
		json_object_clear(twin->digests);
		json_object_clear(twin->recent);
	}
	twin->story = story;
	twin->self = src;
	if ((recent = json_object_get(twin->recent, dest)) == NULL)
		json_object_set_new(twin->recent, dest, recent = json_array());
	if (add_retold(twin, bodies, body)) {
		for (size_t i = json_array_size(recent); i-- > 0;)
			if (add_retold(twin, bodies, json_array_get(recent, i)))
				json_array_remove(recent, i);
		return bodies;
	}
	json_array_append(recent, body);
	if (json_array_size(recent) > TWIN_RECENT)
		json_array_remove(recent, 0);
	return bodies;
}
