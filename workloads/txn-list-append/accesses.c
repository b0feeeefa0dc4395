/* One pass numbers the keys. A second one, from the end, links the writes and finds the last reads. */
#include "accesses.h"

#include "txn.h"

static bool
is_completion(const struct op *op)
{
	return op->type != OP_INVOKE && op_is_client(op) && value_is_sequence(op->value);
}

/* Returns false if it is no transaction. */
static bool
add_transaction(struct accesses *all, const struct op *txn)
{
	for (size_t i = 0; i < txn->value->count; i++) {
		const struct value *mop = txn->value->items[i];
		struct access access = {.txn = txn};

		if (!value_is_sequence(mop) || mop->count != 3)
			return false;
		access.is_write = !value_is_keyword(mop->items[0], "r");
		if (!access.is_write && txn->type != OP_OK)
			continue;
		access.key = value_table_add(&all->keys, mop->items[1]);
		access.value = mop->items[2];
		all->has_lists |= value_is_keyword(mop->items[0], "append");
		all->items[all->count++] = access;
	}
	return true;
}

static void
note_final(struct accesses *all, const struct access *read)
{
	struct review *r = all->review;
	const size_t place = read->key * r->nodes.count + review_node(r, read->txn);

	if (all->finals == NULL)
		all->finals = review_array(r, all->keys.count * r->nodes.count, sizeof(const struct access *));
	if (all->finals[place] == NULL)
		all->finals[place] = read;
}

struct accesses
accesses_of(struct review *r)
{
	const struct history *h = r->history;
	struct accesses all = {.review = r};
	size_t most = 0;

	for (size_t i = 0; i < h->count; i++)
		most += is_completion(&h->ops[i]) ? h->ops[i].value->count : 0;
	all.items = review_array(r, most, sizeof(*all.items));
	for (size_t i = 0; i < h->count; i++) {
		if (is_completion(&h->ops[i]) && !add_transaction(&all, &h->ops[i])) {
			all.count = 0;
			break;
		}
	}
	all.writes = review_array(r, all.keys.count, sizeof(struct access *));
	for (size_t i = all.count; i-- > 0;) {
		struct access *access = &all.items[i];

		if (access->is_write) {
			access->next_write = all.writes[access->key];
			all.writes[access->key] = access;
		} else if (access->txn->pair >= (int64_t)r->from && access->txn->node != NULL &&
			   all.writes[access->key] == NULL) {
			note_final(&all, access);
		}
	}
	return all;
}

void
accesses_free(struct accesses *all)
{
	value_table_free(&all->keys);
}

const struct access *
accesses_final(const struct accesses *all, size_t key, size_t node)
{
	return all->finals != NULL ? all->finals[key * all->review->nodes.count + node] : NULL;
}

const char *
accesses_key_text(const struct accesses *all, const struct access *access)
{
	return review_text(all->review, all->keys.values[access->key]);
}

void
accesses_ask(const struct accesses *all, size_t key, size_t node)
{
	struct review *r = all->review;

	if (r->can_ask)
		review_ask_batched(r, node, "txn",
		    txn_of_one(&r->arena, "r", all->keys.values[key], &value_nil)->items[0],
		    r->only_missing ? 1 : (size_t)r->options->max_txn_length);
}
