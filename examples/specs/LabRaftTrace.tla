---------------------------- MODULE LabRaftTrace ----------------------------
\* Runs of one solution of the lab lin-kv, in the words of Raft.tla. Copy this file, and put in the names of yours.
EXTENDS RaftSteps

\* This program shows its state with the names of Raft.tla. Otherwise write [current_term |-> Step.state.term, ...].
State == Step.state

Message == LET m == Sending.body IN
  CASE m.type = "request_vote" ->
         [type |-> "request_vote", term |-> m.term, last_log_index |-> m.last_index, last_log_term |-> m.last_term]
    [] m.type = "vote" /\ m.granted ->
         [type |-> "request_vote_result", term |-> m.term]
    [] m.type = "append_entries" ->
         [type |-> "append_entries", term |-> m.term, prev_log_index |-> m.prev_index, prev_log_term |-> m.prev_term,
          entry_count |-> Len(m.entries), entries |-> [i \in DOMAIN m.entries |-> m.entries[i].term],
          leader_commit |-> m.commit]
    \* A snapshot stands for all entries from the first one on, and says that they are committed.
    [] m.type = "install_snapshot" ->
         [type |-> "append_entries", term |-> m.term, prev_log_index |-> 0, entry_count |-> m.snapshot.index,
          leader_commit |-> m.snapshot.index]
    [] m.type = "appended" ->
         [type |-> "append_entries_result", term |-> m.term, match_index |-> m.match]
    \* Refusals, and all messages about clients.
    [] OTHER -> NoMessage

TraceNext == Follow(State, Message)
=============================================================================
