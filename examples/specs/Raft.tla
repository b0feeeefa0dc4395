-------------------------------- MODULE Raft --------------------------------
(***************************************************************************)
(* Raft as in nodes/consensus/lin-kv-plain.c. Each action has the name of its C      *)
(* function, and each variable that of its member of struct server.        *)
(*                                                                         *)
(* The specification says what a server may do, never what it must do, so  *)
(* it describes safety only. It leaves out what only serves progress:      *)
(* timers, next_index and refusals. It also leaves out the commands. An    *)
(* entry is just its term, since its index and its term identify it.       *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS Nodes,  \* the names of the servers
          Without \* the switch: a set with names of rules that are removed

Rules == [
  one_vote       |-> "A server votes for only one candidate in a term.",
  up_to_date     |-> "A server votes only for a log that is at least as up to date as its own.",
  current_result |-> "A server counts only the votes and acknowledgements of its current term.",
  majority       |-> "An election and a commit need a majority.",
  current_leader |-> "A server takes no entries from the leader of an earlier term.",
  previous_entry |-> "A follower takes entries only if it has the entry before them, with the same term.",
  keep_entries   |-> "A follower deletes entries only if they conflict with the leader's.",
  match_shown    |-> "A follower acknowledges its log only as far as the message shows that it matches.",
  commit_shown   |-> "A follower commits its log only as far as the message shows that it matches.",
  own_term       |-> "A leader counts copies only for an entry of its own term.",
  stable_storage |-> "The term, the vote and the log survive a restart."]

ASSUME Without \subseteq DOMAIN Rules
Rule(name, condition) == IF condition THEN TRUE ELSE name \in Without

VARIABLES current_term, voted_for, log, \* by server: persistent state
          commit_index, role,           \* by server: volatile state
          vote_granted,                 \* by candidate: the set of its voters
          match_index,                  \* by leader, and then by follower
          messages                      \* the set of all that were ever sent

vars == <<current_term, voted_for, log, commit_index, role, vote_granted, match_index, messages>>

NOBODY == "nobody"

minimum(a, b) == IF a < b THEN a ELSE b
maximum(a, b) == IF a > b THEN a ELSE b
is_majority(servers) == Rule("majority", 2 * Cardinality(servers) > Cardinality(Nodes))

last_log_index(n) == Len(log[n])
term_at(n, index) == IF index = 0 THEN 0 ELSE log[n][index]
last_log_term(n) == term_at(n, last_log_index(n))
log_contains(n, index, term) == index <= last_log_index(n) /\ term_at(n, index) = term

\* A message stays in the set. So it may arrive late, several times, or never.
send(new) == messages' = messages \cup new
inbox(n, type) == {m \in messages : m.dest = n /\ m.type = type}

Init ==
  /\ current_term = [n \in Nodes |-> 0]
  /\ voted_for = [n \in Nodes |-> NOBODY]
  /\ log = [n \in Nodes |-> <<>>]
  /\ commit_index = [n \in Nodes |-> 0]
  /\ role = [n \in Nodes |-> "follower"]
  /\ vote_granted = [n \in Nodes |-> {}]
  /\ match_index = [n \in Nodes |-> <<>>]
  /\ messages = {}

-----------------------------------------------------------------------------
\* Rules for all servers

\* Votes and acknowledgements count only in the role and the term in which a server has got them.
become_follower(n) ==
  /\ role' = [role EXCEPT ![n] = "follower"]
  /\ vote_granted' = [vote_granted EXCEPT ![n] = {}]
  /\ match_index' = [match_index EXCEPT ![n] = <<>>]

\* The code learns a later term from a message. For safety, its source does not matter.
update_term(n, term) ==
  /\ term > current_term[n]
  /\ current_term' = [current_term EXCEPT ![n] = term]
  /\ voted_for' = [voted_for EXCEPT ![n] = NOBODY]
  /\ become_follower(n)
  /\ UNCHANGED <<log, commit_index, messages>>

\* A server was killed, and starts again with what it finds on its disk.
start(n, term, vote, length, commit) ==
  /\ term <= current_term[n] /\ length <= last_log_index(n)
  /\ commit <= minimum(commit_index[n], length)
  /\ Rule("stable_storage", term = current_term[n] /\ vote = voted_for[n] /\ length = last_log_index(n))
  /\ current_term' = [current_term EXCEPT ![n] = term]
  /\ voted_for' = [voted_for EXCEPT ![n] = vote]
  /\ log' = [log EXCEPT ![n] = SubSeq(@, 1, length)]
  /\ commit_index' = [commit_index EXCEPT ![n] = commit]
  /\ become_follower(n)
  /\ UNCHANGED messages

-----------------------------------------------------------------------------
\* Elections

request_vote(n, voter, term) ==
  [type |-> "request_vote", src |-> n, dest |-> voter, term |-> term,
   last_log_index |-> last_log_index(n), last_log_term |-> last_log_term(n)]

start_election(n) ==
  /\ role[n] # "leader"
  /\ current_term' = [current_term EXCEPT ![n] = @ + 1]
  /\ voted_for' = [voted_for EXCEPT ![n] = n]
  /\ role' = [role EXCEPT ![n] = "candidate"]
  /\ vote_granted' = [vote_granted EXCEPT ![n] = {n}]
  /\ send({request_vote(n, voter, current_term[n] + 1) : voter \in Nodes \ {n}})
  /\ UNCHANGED <<log, commit_index, match_index>>

is_up_to_date(n, m) ==
  \/ m.last_log_term > last_log_term(n)
  \/ m.last_log_term = last_log_term(n) /\ m.last_log_index >= last_log_index(n)

handle_request_vote(n) == \E m \in inbox(n, "request_vote") :
  /\ m.term = current_term[n]
  /\ Rule("one_vote", voted_for[n] \in {NOBODY, m.src})
  /\ Rule("up_to_date", is_up_to_date(n, m))
  /\ voted_for' = [voted_for EXCEPT ![n] = m.src]
  /\ send({[type |-> "request_vote_result", src |-> n, dest |-> m.src, term |-> m.term]})
  /\ UNCHANGED <<current_term, log, commit_index, role, vote_granted, match_index>>

handle_request_vote_result(n) == \E m \in inbox(n, "request_vote_result") :
  /\ role[n] = "candidate"
  /\ Rule("current_result", m.term = current_term[n])
  /\ vote_granted' = [vote_granted EXCEPT ![n] = @ \cup {m.src}]
  /\ UNCHANGED <<current_term, voted_for, log, commit_index, role, match_index, messages>>

become_leader(n) ==
  /\ role[n] = "candidate"
  /\ is_majority(vote_granted[n])
  /\ role' = [role EXCEPT ![n] = "leader"]
  /\ vote_granted' = [vote_granted EXCEPT ![n] = {}]
  /\ match_index' = [match_index EXCEPT ![n] = [peer \in Nodes |-> 0]]
  /\ UNCHANGED <<current_term, voted_for, log, commit_index, messages>>

-----------------------------------------------------------------------------
\* The log

propose(n) ==
  /\ role[n] = "leader"
  /\ log' = [log EXCEPT ![n] = Append(@, current_term[n])]
  /\ UNCHANGED <<current_term, voted_for, commit_index, role, vote_granted, match_index, messages>>

append_entries(n, follower, prev, count) ==
  [type |-> "append_entries", src |-> n, dest |-> follower, term |-> current_term[n],
   prev_log_index |-> prev, prev_log_term |-> term_at(n, prev), entry_count |-> count,
   entries |-> SubSeq(log[n], prev + 1, prev + count), leader_commit |-> commit_index[n]]

\* The code chooses the entries by next_index. Any other part of the log would be safe, too.
send_append_entries(n, follower, prev, count) ==
  /\ role[n] = "leader" /\ follower # n
  /\ prev >= 0 /\ count >= 0 /\ prev + count <= last_log_index(n)
  /\ send({append_entries(n, follower, prev, count)})
  /\ UNCHANGED <<current_term, voted_for, log, commit_index, role, vote_granted, match_index>>

handle_append_entries(n) == \E m \in inbox(n, "append_entries") :
  LET prev    == m.prev_log_index
      shown   == prev + m.entry_count \* so far the message shows that the logs match
      has_all == \A i \in 1..m.entry_count : log_contains(n, prev + i, m.entries[i])
  IN /\ m.term <= current_term[n] /\ Rule("current_leader", m.term = current_term[n])
     /\ Rule("previous_entry", log_contains(n, prev, m.prev_log_term))
     /\ become_follower(n)
     /\ \/ has_all /\ UNCHANGED log
        \/ /\ Rule("keep_entries", ~has_all)
           /\ log' = [log EXCEPT ![n] = SubSeq(@, 1, minimum(prev, Len(@))) \o m.entries]
     /\ \E index \in {shown, Len(log'[n])} :
          /\ Rule("commit_shown", index = shown)
          /\ commit_index' = [commit_index EXCEPT ![n] = maximum(@, minimum(m.leader_commit, index))]
     /\ \E index \in {shown, Len(log'[n])} :
          /\ Rule("match_shown", index = shown)
          /\ send({[type |-> "append_entries_result", src |-> n, dest |-> m.src, term |-> current_term[n],
                    match_index |-> index]})
     /\ UNCHANGED <<current_term, voted_for>>

\* A follower that refuses entries may already delete the one that conflicts. The code does not, but many programs do.
log_truncate(n) == \E m \in inbox(n, "append_entries") :
  /\ m.term = current_term[n]
  /\ m.prev_log_index <= last_log_index(n) /\ term_at(n, m.prev_log_index) # m.prev_log_term
  /\ log' = [log EXCEPT ![n] = SubSeq(@, 1, m.prev_log_index - 1)]
  /\ become_follower(n)
  /\ UNCHANGED <<current_term, voted_for, commit_index, messages>>

handle_append_entries_result(n) == \E m \in inbox(n, "append_entries_result") :
  /\ role[n] = "leader"
  /\ Rule("current_result", m.term = current_term[n])
  /\ match_index' = [match_index EXCEPT ![n][m.src] = maximum(@, m.match_index)]
  /\ UNCHANGED <<current_term, voted_for, log, commit_index, role, vote_granted, messages>>

advance_commit_index(n, index) ==
  /\ role[n] = "leader"
  /\ index > commit_index[n] /\ index <= last_log_index(n)
  /\ is_majority({n} \cup {peer \in Nodes : match_index[n][peer] >= index})
  /\ Rule("own_term", term_at(n, index) = current_term[n])
  /\ commit_index' = [commit_index EXCEPT ![n] = index]
  /\ UNCHANGED <<current_term, voted_for, log, role, vote_granted, match_index, messages>>

-----------------------------------------------------------------------------

Next == \E n \in Nodes :
  \/ \E term \in Nat : update_term(n, term)
  \/ \E term, length, commit \in Nat, vote \in Nodes \cup {NOBODY} : start(n, term, vote, length, commit)
  \/ start_election(n) \/ handle_request_vote(n) \/ handle_request_vote_result(n) \/ become_leader(n)
  \/ propose(n)
  \/ \E follower \in Nodes, prev, count \in Nat : send_append_entries(n, follower, prev, count)
  \/ handle_append_entries(n) \/ log_truncate(n) \/ handle_append_entries_result(n)
  \/ \E index \in Nat : advance_commit_index(n, index)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* What Raft promises: Figure 3 of its paper.

agree_up_to(a, b, index) == \A i \in 1..index : i <= last_log_index(a) /\ log_contains(b, i, log[a][i])

ElectionSafety ==
  \A a, b \in Nodes : role[a] = "leader" /\ role[b] = "leader" /\ current_term[a] = current_term[b] => a = b

LogMatching ==
  \A a, b \in Nodes : \A i \in 1..last_log_index(a) : log_contains(b, i, log[a][i]) => agree_up_to(a, b, i)

LeaderCompleteness ==
  \A n, leader \in Nodes :
    role[leader] = "leader" /\ current_term[leader] >= current_term[n] => agree_up_to(n, leader, commit_index[n])

StateMachineSafety ==
  \A a, b \in Nodes : agree_up_to(a, b, minimum(commit_index[a], commit_index[b]))
=============================================================================
