--------------------------- MODULE PlainRaftTrace ---------------------------
\* Runs of nodes/consensus/lin-kv-plain.c, in the words of Raft.tla.
EXTENDS RaftSteps

State == Step.state

Message == LET m == Sending.body IN
  CASE m.type = "request_vote" ->
         [type |-> m.type, term |-> m.term, last_log_index |-> m.last_log_index, last_log_term |-> m.last_log_term]
    [] m.type = "request_vote_result" /\ m.vote_granted ->
         [type |-> m.type, term |-> m.term]
    [] m.type = "append_entries" ->
         [type |-> m.type, term |-> m.term, prev_log_index |-> m.prev_log_index, prev_log_term |-> m.prev_log_term,
          entry_count |-> Len(m.entries), entries |-> [i \in DOMAIN m.entries |-> m.entries[i].term],
          leader_commit |-> m.leader_commit]
    [] m.type = "append_entries_result" /\ m.success ->
         [type |-> m.type, term |-> m.term, match_index |-> m.match_index]
    [] OTHER -> NoMessage

TraceNext == Follow(State, Message)
=============================================================================
