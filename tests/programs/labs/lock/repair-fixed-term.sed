s,term = term + 1,term = rank + 1,
