------------------------------ MODULE RaftModel ------------------------------
(***************************************************************************)
(* A finite part of Raft, which TLC can search in less than a minute.      *)
(* RaftModel.cfg has the switch.                                           *)
(***************************************************************************)
EXTENDS Raft, TLC

\* Each behaviour keeps to one of these bounds: who may stand in terms 1, 2 and so on, and how long a log may get.
Bounds == {[candidates |-> <<Nodes, Nodes>>, length |-> 1],
           [candidates |-> <<{"n0"}, {"n1"}>>, length |-> 2],
           [candidates |-> <<{"n0"}, {"n1"}, {"n0"}, {"n1"}>>, length |-> 1]}

VARIABLES bounds,
          step \* the last one, for people

ModelInit == Init /\ bounds \in Bounds /\ step = "Init"

Step(name, n, action) == action /\ step' = name \o "(" \o n \o ")" /\ UNCHANGED bounds

\* Whether some later step can read a message.
matters(m) ==
  CASE m.type = "request_vote_result" ->
         \/ "current_result" \in Without
         \/ m.term = current_term[m.dest] /\ role[m.dest] = "candidate" /\ m.src \notin vote_granted[m.dest]
    [] m.type = "append_entries_result" ->
         m.term = current_term[m.dest] /\ role[m.dest] = "leader" /\ m.match_index > match_index[m.dest][m.src]
    [] OTHER -> Rule("current_leader", m.term >= current_term[m.dest])

(***************************************************************************)
(* Two kinds of step only add possibilities: a leader sends a message, or  *)
(* a server counts a result. Any behaviour can go on as before after such  *)
(* a step. So the model takes them as early as it can, and saves TLC from  *)
(* trying them at all other times.                                         *)
(***************************************************************************)
has_news(n) ==
  /\ role[n] = "leader"
  /\ \E follower \in Nodes \ {n} :
       LET m == append_entries(n, follower, last_log_index(n), 0) IN matters(m) /\ m \notin messages

\* All steps send_append_entries(n, ...) at once.
send_append_entries_to_all(n) ==
  /\ send(UNION {{append_entries(n, follower, prev, count) : count \in 0..last_log_index(n) - prev}
                 : follower \in Nodes \ {n}, prev \in 0..last_log_index(n)})
  /\ UNCHANGED <<current_term, voted_for, log, commit_index, role, vote_granted, match_index>>

Urgent == \E n \in Nodes :
  \/ has_news(n) /\ Step("send_append_entries_to_all", n, send_append_entries_to_all(n))
  \/ Step("handle_request_vote_result", n, handle_request_vote_result(n) /\ vote_granted' # vote_granted)
  \/ Step("handle_append_entries_result", n, handle_append_entries_result(n) /\ match_index' # match_index)

may_stand(n) == current_term[n] < Len(bounds.candidates) /\ n \in bounds.candidates[current_term[n] + 1]

Other == \E n \in Nodes :
  \/ \E term \in {current_term[peer] : peer \in Nodes} : Step("update_term", n, update_term(n, term))
  \/ \E vote \in {voted_for[n], NOBODY} :
       Step("start", n, start(n, current_term[n], vote, last_log_index(n), commit_index[n]))
  \/ may_stand(n) /\ Step("start_election", n, start_election(n))
  \/ Step("handle_request_vote", n, handle_request_vote(n))
  \/ Step("become_leader", n, become_leader(n))
  \/ last_log_index(n) < bounds.length /\ Step("propose", n, propose(n))
  \/ Step("handle_append_entries", n, handle_append_entries(n))
  \/ Step("log_truncate", n, log_truncate(n))
  \/ \E index \in 1..bounds.length : Step("advance_commit_index", n, advance_commit_index(n, index))

ModelNext == IF ENABLED Urgent THEN Urgent ELSE Other

\* TLC counts two states as one if they differ only in messages that do not matter.
View == <<bounds, current_term, voted_for, log, commit_index, role, vote_granted, match_index,
          {m \in messages : matters(m)}>>

\* A counterexample shows this in place of all variables.
Shown ==
  LET server(n) == role[n] \o " in term " \o ToString(current_term[n]) \o ", voted for " \o voted_for[n]
                   \o ", log " \o ToString(log[n]) \o ", commit_index " \o ToString(commit_index[n])
  IN [step |-> step] @@ [n \in Nodes |-> server(n)]
=============================================================================
