/* A tree of small znodes with sessions and watches, as ZooKeeper offers it. */
#include "znodes.h"

static const char *const kinds[] = {"create", "delete", "set", "get", "children", "wait", "close", NULL};
static const char *const idempotent[] = {"get", "children", "wait", NULL};

static const struct free_field free_fields[] = {
    {"sync_ok", "zxid", "a sync counts as part of the next read, and that read's zxid is checked"},
    {0},
};

const struct workload zookeeper_workload = {
    .name = "zookeeper",
    .summary = "a tree of znodes: writes are linearizable, sessions never go back, and watches fire in time",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct recipes),
    .generator.begin = zookeeper_final_begin,
    .generator.generate = recipes_generate,
    .generator.skip = recipes_skip,
    .generator.update = recipes_update,
    .generator.final = {.flagged = true, .due = zookeeper_final_due, .generate = zookeeper_final_generate},

    .client.ops = zookeeper_ops,
    .client.refuse_after = zookeeper_refuse_after,
    .client.invoke = zookeeper_invoke,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.expects_error = zookeeper_expects_error,

    .checker.check = check_zookeeper,
    .checker.explain = {.promises = zookeeper_promises, .meanings = zookeeper_meanings},
    .checker.histories.flags = FUNCTIONS("consistency-models"),
    .checker.histories.functions = FUNCTIONS("children", "close", "create", "delete", "get", "set", "wait"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 68, .functions = FUNCTIONS("children")},

    .rules.answers.otherwise = "each reply fits a model of the tree at its zxid",
    .rules.free_fields = free_fields,
    .rules.end.otherwise = "each worker reads the tree in the final phase",
    .rules.evidence.otherwise = "the checker judges the final reads together with all other operations",

    .liveness.kinds = kinds,
};
