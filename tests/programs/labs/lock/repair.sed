s,term = term + 1,term = (term // len(helper.nodes) + 1) * len(helper.nodes) + rank,
