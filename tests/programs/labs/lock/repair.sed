s,term = term + 1$,term = (term // len(helper.nodes) + 1) * len(helper.nodes) + rank,
s,term = term + 1;,term = (term / node_count(n) + 1) * node_count(n) + rank;,
