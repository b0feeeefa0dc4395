/* The JSON of the messages that plumtree_internal.h lists. */
#include "plumtree_internal.h"

#define NUMBER_MAX ((json_int_t)1 << 52) /* no count and no round gets there */

json_t *
plumtree_encode_gossip(const struct gossip *gossip)
{
	return json_pack("{s:s, s:s, s:I, s:O, s:I, s:o*}", "type", "gossip", "sender", gossip->sender, "first",
	    (json_int_t)gossip->first, "values", gossip->values, "round", (json_int_t)gossip->round, "more",
	    gossip->more ? json_true() : NULL);
}

json_t *
plumtree_encode_prune(const struct tree *tree)
{
	return json_pack("{s:s, s:s}", "type", "prune", "sender", tree->sender);
}

json_t *
plumtree_encode_graft(const struct tree *tree)
{
	return json_pack(
	    "{s:s, s:s, s:I}", "type", "graft", "sender", tree->sender, "first", (json_int_t)plumtree_count(tree));
}

json_t *
plumtree_encode_ihave(const struct plumtree *p, const char *type, json_t *have)
{
	return json_pack("{s:s, s:I, s:O}", "type", type, "incarnation", (json_int_t)p->incarnation, "have", have);
}

json_t *
plumtree_encode_announcement(const struct tree *tree)
{
	return json_pack("[I, I]", (json_int_t)plumtree_count(tree), (json_int_t)tree->round);
}

static bool
is_number(json_int_t number)
{
	return number >= 0 && number < NUMBER_MAX;
}

static bool
is_round(json_int_t round)
{
	return round == ROUND_UNKNOWN || is_number(round);
}

bool
plumtree_decode_gossip(json_t *body, struct gossip *gossip)
{
	json_int_t first = 0, round = 0;
	int more = 0;
	bool fits = json_unpack(body, "{s:s, s:I, s:o, s:I, s?b}", "sender", &gossip->sender, "first", &first, "values",
			&gossip->values, "round", &round, "more", &more) == 0;

	gossip->first = first;
	gossip->round = round;
	gossip->more = more != 0;
	return fits && is_number(first) && is_round(round) && json_array_size(gossip->values) > 0;
}

bool
plumtree_decode_prune(json_t *body, const char **sender)
{
	return json_unpack(body, "{s:s}", "sender", sender) == 0;
}

bool
plumtree_decode_graft(json_t *body, const char **sender, int64_t *first)
{
	json_int_t number = 0;
	bool fits = json_unpack(body, "{s:s, s:I}", "sender", sender, "first", &number) == 0;

	*first = number;
	return fits && is_number(number);
}

bool
plumtree_decode_announcement(json_t *json, struct announcement *announcement)
{
	json_int_t count = 0, round = 0;
	bool fits = json_unpack(json, "[I, I!]", &count, &round) == 0;

	*announcement = (struct announcement){.count = count, .round = round};
	return fits && is_number(count) && is_round(round);
}

bool
plumtree_decode_ihave(json_t *body, int64_t *incarnation, json_t **have)
{
	json_int_t number = 0;
	bool fits = json_unpack(body, "{s:I, s:o}", "incarnation", &number, "have", have) == 0;

	*incarnation = number;
	return fits && number > 0 && json_is_object(*have) && json_object_size(*have) <= IHAVE_MAX;
}
