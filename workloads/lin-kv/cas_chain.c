/* Clients race for the next link. Whoever loses makes the next operation a read. */
#include "cas_chain.h"

#include <string.h>

#define DOUBTS_MAX  12 /* then the next chain begins: the checker must keep all of them in mind */
#define READ_EVERY  4
#define WRITE_EVERY 24 /* besides those that begin a chain, since every node must show that it can write */

/* Each write has a key of its own. Several that time out on one key would let the checker try them in any order. */
struct cas_link
cas_chain_draw(struct cas_chain *chain, struct random *random)
{
	bool behind = chain->behind;

	if (random_below(random, chain->seen == 0 ? 2 : WRITE_EVERY) == 0)
		return (struct cas_link){.key = ++chain->last_key, .to = ++chain->last_value};
	chain->behind = false;
	if (chain->seen == 0)
		return (struct cas_link){.key = chain->last_key};
	if (behind || random_below(random, READ_EVERY) == 0)
		return (struct cas_link){.key = chain->key};
	return (struct cas_link){.key = chain->key, .from = chain->seen, .to = ++chain->last_value};
}

void
cas_chain_update(struct cas_chain *chain, const struct op *op)
{
	const struct value *key = op->value->items[0], *value = op->value->items[1];

	if (key->type != VALUE_INT)
		return;
	if (chain->seen == 0 && op->type == OP_OK && strcmp(op->f, "write") == 0)
		chain->key = key->integer;
	else if (chain->seen == 0 || key->integer != chain->key)
		return;
	if (strcmp(op->f, "cas") == 0)
		value = value->items[1];
	if (op->type == OP_OK && value->type == VALUE_INT && value->integer > 0)
		chain->seen = value->integer;
	chain->behind |= op_error_is(op, "precondition-failed");
	if (op->type == OP_INFO && ++chain->doubts == DOUBTS_MAX)
		chain->seen = chain->doubts = 0;
}

void
cas_chain_skip(struct cas_chain *chain, int64_t key, int64_t value)
{
	if (key > chain->last_key && key < INT64_MAX / 2)
		chain->last_key = key;
	if (value > chain->last_value && value < INT64_MAX / 2)
		chain->last_value = value;
}
