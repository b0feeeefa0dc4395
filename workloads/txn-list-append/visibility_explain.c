/* The finding for a key that a node still reads as empty, long after a write. */
#include <inttypes.h>

#include "harness/explain/finding.h"
#include "visibility.h"

const struct meaning txn_meanings[] = {
    {FORGOTTEN_WRITE, "A node acknowledged a write, but kept reading its key as empty."},
    {UNREPLICATED_WRITE, "A node acknowledged a write, but another node kept reading its key as empty."},
    {0},
};

const struct meaning txn_promises[] = {
    {"reply", "txn_ok must repeat every operation of the request, writes too, with the value of each read filled in."},
    {0},
};

bool
txn_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name, *key;
	const struct value *error = evidence_error(evidence, &name);
	const struct op *write = evidence_op(evidence, value_get(error, "write"));
	const struct op *read = evidence_op(evidence, value_get(error, "read"));

	if (write == NULL || read == NULL)
		return finding_of_txn(finding, evidence);
	key = words_value(finding->arena, evidence_field(error, "key"));
	finding_printf(finding, title, "A write to key %s at %s is not visible at %s in the end", key,
	    evidence_node(write), evidence_node(read));
	finding->promised = "Once faults have ended, an acknowledged write becomes visible at every node.";
	finding_printf(finding, seen,
	    "A write of %s to key %s was acknowledged%s. After %" PRId64
	    " s without any fault, a read at %s found that key empty%s.",
	    words_value(finding->arena, evidence_field(error, "value")), key, finding_cite(finding, write),
	    evidence_number(error, "waited-s"), evidence_node(read), finding_cite(finding, read));
	if (value_get(error, "never-read?") != NULL)
		finding_printf(
		    finding, seen, "%s No read of the whole run saw a write of another transaction.", finding->seen);
	finding_subject(finding, value_get(error, "value"));
	finding_subject(finding, value_get(error, "key"));
	return true;
}
