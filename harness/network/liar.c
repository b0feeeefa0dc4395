/*
 * Chooses whom a liar deceives, and how. To garble a body it walks down into it, changes what it comes to, and renews
 * the liar's signatures on the way back.
 */
#include "liar.h"

#include <stdlib.h>

#include "decode.h"
#include "encode.h"
#include "fingerprint.h"
#include "fnv.h"
#include "memory.h"
#include "twin.h"

struct liar {
	enum liar_tactic tactic;
	json_t *said;    /* for garbling: true bodies, the oldest first */
	json_t *kept;    /* for replays: {type: [bodies]} */
	json_t *counts;  /* {type: how many it has sent with the tactic LIAR_RARE} */
	int64_t counted; /* their sum */
	struct twin *twin;
	uint64_t seed;
	int64_t story, told; /* the number of the story, and how many lies it has had */
};

/* One change that is being made. */
struct change {
	const struct envelope *envelope;
	struct random random; /* follows from the story alone */
};

struct liar *
liar_new(uint64_t seed)
{
	struct liar *liar = memory_zero(sizeof(*liar));

	liar->said = json_array();
	liar->kept = json_object();
	liar->counts = json_object();
	liar->twin = twin_new();
	liar->seed = seed;
	return liar;
}

void
liar_free(struct liar *liar)
{
	if (liar == NULL)
		return;
	json_decref(liar->said);
	json_decref(liar->kept);
	json_decref(liar->counts);
	twin_free(liar->twin);
	free(liar);
}

void
liar_set_tactic(struct liar *liar, enum liar_tactic tactic)
{
	liar->tactic = tactic;
}

/* ---- changes ------------------------------------------------------------- */

/* Each returns a changed copy of a value. `earlier` is what another message had in the same place, or NULL. */
static json_t *changed(struct change *, json_t *value, json_t *earlier);

static bool
one_in(struct change *c, uint64_t count)
{
	return random_below(&c->random, count) == 0;
}

/* A message with another type or id would only be dropped. */
static bool
is_kept(const char *key)
{
	return strcmp(key, "type") == 0 || strcmp(key, "msg_id") == 0 || strcmp(key, "in_reply_to") == 0 ||
	       strcmp(key, "signature") == 0;
}

/* The story ranks names, so that messages of different types are changed in a member that they share. */
static json_t *
changed_object(struct change *c, json_t *object, json_t *earlier)
{
	const char *key, *chosen = NULL, *signer = fingerprint_signer(object);
	uint64_t salt = random_next(&c->random), best = 0;
	bool deep = !one_in(c, 3); /* the data that a message carries is nested below its many numbers */
	json_t *copy = json_copy(object), *value;

	json_object_foreach (object, key, value) {
		bool nested = json_object_size(value) + json_array_size(value) > 0;
		uint64_t rank = fnv_mix(fnv_text(salt, key)) >> (deep && nested ? 0 : 32);

		if (rank >= best && !is_kept(key)) {
			best = rank;
			chosen = key;
		}
	}
	if (chosen != NULL)
		json_object_set_new(
		    copy, chosen, changed(c, json_object_get(object, chosen), json_object_get(earlier, chosen)));
	if (signer != NULL && strcmp(signer, c->envelope->src) == 0)
		fingerprint_sign(copy, signer);
	return copy;
}

static json_t *
changed_array(struct change *c, json_t *array, json_t *earlier)
{
	size_t count = json_array_size(array), i = (size_t)random_below(&c->random, count);
	json_t *copy = json_copy(array);

	if (one_in(c, 4))
		json_array_remove(copy, i);
	else if (count > 1 && one_in(c, 4))
		json_array_set(copy, i, json_array_get(array, (i + 1) % count));
	else
		json_array_set_new(copy, i, changed(c, json_array_get(array, i), json_array_get(earlier, i)));
	return copy;
}

static json_t *
changed(struct change *c, json_t *value, json_t *earlier)
{
	static const int steps[] = {1, 1, 1, -1, -1, -1, 2, 100};

	if (one_in(c, 6) && earlier != NULL && !json_equal(value, earlier))
		return json_incref(earlier);
	if (json_is_object(value))
		return changed_object(c, value, earlier);
	if (json_array_size(value) > 0)
		return changed_array(c, value, earlier);
	if (json_is_integer(value)) {
		uint64_t number = (uint64_t)json_integer_value(value); /* it may wrap around */

		number += (uint64_t)steps[random_below(&c->random, sizeof(steps) / sizeof(steps[0]))];
		return json_integer((json_int_t)number);
	}
	if (json_is_real(value))
		return json_real(json_real_value(value) + 1);
	if (json_is_boolean(value))
		return json_boolean(json_is_false(value));
	if (json_is_string(value) && strcmp(json_string_value(value), c->envelope->src) == 0)
		return json_string(c->envelope->dest);
	return json_incref(earlier != NULL ? earlier : value);
}

/* ---- lies ---------------------------------------------------------------- */

/* Returns the latest other body of the same type, or NULL. */
static json_t *
similar(const struct liar *liar, json_t *body)
{
	for (size_t i = json_array_size(liar->said); i-- > 0;) {
		json_t *other = json_array_get(liar->said, i);

		if (json_equal(json_object_get(other, "type"), json_object_get(body, "type")) &&
		    !json_equal(other, body))
			return other;
	}
	return NULL;
}

static void
add_body(struct buffer *bodies, json_t *body)
{
	buffer_append_string(bodies, bodies->length > 0 ? "\n{" : "{");
	encode_members(bodies, body, NULL);
	buffer_append_char(bodies, '}');
}

static enum lie
garble(struct liar *liar, struct change *change, json_t *body, struct buffer *bodies)
{
	static const enum lie lies[] = {LIE_WITHHOLD, LIE_ALTER, LIE_ALTER, LIE_FORGE};
	enum lie lie = lies[random_below(&change->random, sizeof(lies) / sizeof(lies[0]))];
	json_auto_t *untrue = NULL;

	if (json_array_size(liar->said) == LIAR_MEMORY)
		json_array_remove(liar->said, 0);
	json_array_append(liar->said, body);
	if (lie == LIE_WITHHOLD)
		return lie;
	if (lie == LIE_FORGE && one_in(change, 2))
		body = json_array_get(liar->said, (size_t)random_below(&change->random, json_array_size(liar->said)));
	untrue = changed_object(change, body, similar(liar, body));
	if (json_equal(untrue, body))
		return LIE_NONE;
	add_body(bodies, untrue);
	return lie;
}

static enum lie
equivocate(struct liar *liar, struct change *change, json_t *body, struct buffer *bodies)
{
	const struct envelope *e = change->envelope;
	json_auto_t *retold = twin_retell(liar->twin, random_next(&change->random), e->src, e->dest, body);

	for (size_t i = 0; i < json_array_size(retold); i++)
		add_body(bodies, json_array_get(retold, i));
	return json_array_size(retold) > 0 ? LIE_ALTER : LIE_NONE;
}

/* Keeps some of each type, so that frequent messages do not crowd out the rare ones. Which one goes is chance. */
static void
keep(struct liar *liar, json_t *body)
{
	const char *type = json_string_value(json_object_get(body, "type"));
	json_t *kept = json_object_get(liar->kept, type);

	if (kept == NULL && type != NULL && json_object_size(liar->kept) < LIAR_TYPES)
		json_object_set_new(liar->kept, type, kept = json_array());
	if (json_array_size(kept) == LIAR_OF_TYPE)
		json_array_remove(kept, (size_t)fingerprint(body) % LIAR_OF_TYPE);
	json_array_append(kept, body);
}

void
liar_hear(struct liar *liar, const struct envelope *envelope)
{
	json_auto_t *body = liar->tactic == LIAR_REPLAY ? decode_json(envelope->body, envelope->length) : NULL;

	if (fingerprint_signer(body) != NULL)
		keep(liar, body);
}

/* A story replays messages of one type, either beside the true messages or in place of those of that type. */
static enum lie
replay(struct liar *liar, struct change *change, json_t *body, struct buffer *bodies)
{
	uint64_t salt = random_next(&change->random), best = 0;
	json_t *kept, *chosen = NULL, *old;
	const char *type;

	keep(liar, body);
	json_object_foreach (liar->kept, type, kept) {
		if (fnv_mix(fnv_text(salt, type)) >= best) {
			best = fnv_mix(fnv_text(salt, type));
			chosen = kept;
		}
	}
	if (chosen == NULL)
		return LIE_NONE;
	old = json_array_get(chosen, fnv_mix(salt ^ (uint64_t)fingerprint(body)) % json_array_size(chosen));
	if (json_equal(old, body))
		return LIE_NONE;
	add_body(bodies, old);
	return json_equal(json_object_get(old, "type"), json_object_get(body, "type")) && one_in(change, 2) ? LIE_ALTER
													    : LIE_FORGE;
}

/* Counts a message. Returns whether its type is rare. */
static bool
count_type(struct liar *liar, json_t *body)
{
	const char *type = json_string_value(json_object_get(body, "type"));
	json_int_t count = json_integer_value(json_object_get(liar->counts, type));

	if (type == NULL || (count == 0 && json_object_size(liar->counts) == LIAR_TYPES))
		return false;
	json_object_set_new(liar->counts, type, json_integer(count + 1));
	return count * LIAR_RARITY <= liar->counted++;
}

/* The cluster runs well, so that nodes fall behind and catch up. What helps them is checked less often than a vote. */
static enum lie
garble_rare(struct liar *liar, struct change *change, json_t *body, struct buffer *bodies)
{
	if (!count_type(liar, body))
		return LIE_NONE;
	random_seed(&change->random, liar->seed, "rare lie", (uint64_t)change->envelope->id);
	for (int i = 0; i < LIAR_VARIANTS; i++) {
		json_auto_t *untrue = changed_object(change, body, NULL);

		if (!json_equal(untrue, body))
			add_body(bodies, untrue);
	}
	return bodies->length > 0 ? LIE_ALTER : LIE_NONE;
}

enum lie
liar_lie(struct liar *liar, int64_t now_ns, int permille, const struct envelope *envelope, struct buffer *bodies)
{
	static enum lie (*const tactics[LIAR_TACTICS])(struct liar *, struct change *, json_t *, struct buffer *) = {
	    [LIAR_GARBLE] = garble, [LIAR_TWIN] = equivocate, [LIAR_REPLAY] = replay, [LIAR_RARE] = garble_rare};
	struct change change = {.envelope = envelope};
	json_auto_t *body = NULL;

	if (liar->story != now_ns / LIAR_STORY_NS) {
		liar->story = now_ns / LIAR_STORY_NS;
		liar->told = 0;
	}
	random_seed(&change.random, liar->seed, "lie",
	    (uint64_t)liar->story / (liar->tactic == LIAR_TWIN ? LIAR_TWIN_STORIES : 1));
	if (fnv_mix(fnv_text(random_next(&change.random), envelope->dest)) % 1000 >= (uint64_t)permille ||
	    ++liar->told > LIAR_STORY_LIES)
		return LIE_NONE;
	body = decode_json(envelope->body, envelope->length);
	if (body == NULL)
		return LIE_WITHHOLD; /* jansson cannot hold it */
	return tactics[liar->tactic](liar, &change, body, bodies);
}
