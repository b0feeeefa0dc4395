/*
 * In a simulation: checks across nodes what the view change is there for (PBFT §4.5.1). A batch that was committed in
 * one view keeps its slot in all later ones. If a view drops it, clients seldom notice, since most nodes have executed
 * it by then.
 */
#include <inttypes.h>
#include <sys/param.h>

#include "pbft_internal.h"

#define FACT "batch committed in slot and view"
constexpr int VIEWS = 4; /* how many earlier views are looked at */

/* Two batches for one slot come to light when they are executed: sessions_claim(). */
void
pbft_claim_committed(const struct pbft *p, const struct pbft_certificate *commits)
{
	(void)node_claim(p->node, FACT, commits->slot, commits->view, (uint64_t)commits->digest);
}

void
pbft_check_carried(const struct pbft *p, int64_t slot, int64_t digest)
{
	if (!node_claims(p->node))
		return;
	for (int64_t view = MAX(p->view - VIEWS, 0); view < p->view; view++) {
		uint64_t committed = node_claim(p->node, FACT, slot, view, 0);

		if (committed == 0 || committed == (uint64_t)digest)
			continue;
		node_broken("value of slot (%" PRId64 ") was committed in view %" PRId64 ", and view %" PRId64
			    " at %s drops it",
		    slot, view, p->view, node_id(p->node));
	}
}

/* One node with a false state is outvoted, so clients notice nothing. But it uses up a fault that PBFT may need. */
void
pbft_check_state(const struct pbft *p, int64_t digest)
{
	if (node_claim(p->node, "state after slot", p->executed, 0, (uint64_t)digest) != (uint64_t)digest)
		node_broken(
		    "state after slot (%" PRId64 ") is another at %s than elsewhere", p->executed, node_id(p->node));
}
