/*
 * The checker has no rule for a delete of a znode with children, nor for a create below an ephemeral znode. Drawn
 * clients do neither, and this keeps a scenario from doing so.
 */
#include "znodes.h"

static const struct value *
path_if(const struct op *op, enum kind kind)
{
	return zookeeper_kind(op->f) == kind ? value_get(op->value, "path") : NULL;
}

static bool
is_below(const struct value *path, const struct value *parent)
{
	return path != NULL && parent != NULL && path->length > parent->length &&
	       memcmp(path->text, parent->text, parent->length) == 0 && path->text[parent->length] == '/';
}

/* Returns whether an operation before `end` deletes the znode that this one has created. */
static bool
is_deleted(const struct op *create, const struct op *end)
{
	for (const struct op *op = create + 1; op < end; op++)
		if (path_if(op, DELETE) != NULL && value_equal(path_if(op, DELETE), path_if(create, CREATE)))
			return true;
	return false;
}

const char *
zookeeper_refuse_after(const struct op *ops, size_t count)
{
	const struct op *last = &ops[count - 1];
	const struct value *deleted = path_if(last, DELETE), *created = path_if(last, CREATE);

	if (value_is_string(deleted, "/"))
		return "the root cannot be deleted";
	for (const struct op *op = ops; op < last && (deleted != NULL || created != NULL); op++) {
		if (is_below(path_if(op, CREATE), deleted) && !is_deleted(op, last))
			return "the znode has children, which must be deleted first";
		if (is_below(created, path_if(op, CREATE)) && zookeeper_has_flag(op->value, "ephemeral") &&
		    !is_deleted(op, last))
			return "an ephemeral znode cannot have children";
	}
	return NULL;
}
