------------------------------ MODULE RaftSteps ------------------------------
(***************************************************************************)
(* Explains the steps of any program for Raft by the actions of Raft.tla.  *)
(* A module for one program, such as PlainRaftTrace.tla, only translates   *)
(* its state and its messages, and passes them to Follow.                  *)
(***************************************************************************)
EXTENDS Raft, Steps

(***************************************************************************)
(* `messages` would grow with the run. So each step begins with only the   *)
(* message that its node receives, and the requests that it has not        *)
(* answered yet. Fewer messages allow fewer actions, so that is safe.      *)
(***************************************************************************)
VARIABLES in_flight,  \* by eddy's id: the specification's message, as long as it will still arrive
          unanswered, \* by server: a sequence of requests that it has received
          reign       \* by server: what it had when it was last a leader

server_vars == <<current_term, voted_for, log, commit_index, role, vote_granted, match_index>>

TraceInit ==
  /\ Init /\ StepsInit /\ in_flight = <<>>
  /\ unanswered = [n \in Nodes |-> <<>>]
  /\ reign = [n \in Nodes |-> [term |-> -1, log |-> <<>>, commit_index |-> 0]]

me == Step.node

-----------------------------------------------------------------------------
\* What a module must provide

StateMembers == {"role", "current_term", "voted_for", "last_log_index", "last_log_term", "commit_index"}

\* Stands for a message that the specification does not have.
NoMessage == [type |-> "none"]

MessageMembers == [
  none                  |-> {},
  request_vote          |-> {"term", "last_log_index", "last_log_term"},
  request_vote_result   |-> {"term"},
  append_entries        |-> {"term", "prev_log_index", "entry_count", "leader_commit"},
  append_entries_result |-> {"term"}]

is_well_formed(state, message) ==
  /\ IF Has("state") THEN Require(state, StateMembers, "The node's state lacks the member ") ELSE TRUE
  /\ Require(MessageMembers, {message.type}, "Raft.tla has no message of the type ")
  /\ Require(message, MessageMembers[message.type], "The translated " \o message.type \o " lacks the member ")

-----------------------------------------------------------------------------
(***************************************************************************)
(* A program may transmit a request some time after it has made it, or     *)
(* repeat it. That is as if the network were slow. Entries must then be    *)
(* from the log that it had as a leader. A request for votes can do no     *)
(* harm once its election is over, so it is taken as it is.                *)
(***************************************************************************)
late_request_vote(m) ==
  LET own == request_vote(me, Sending.dest, m.term)
  IN CASE m.term = current_term[me] /\ role[me] = "candidate" -> {own}
       [] m.term = current_term[me] /\ voted_for[me] = me -> {m @@ own}
       [] m.term < current_term[me] -> {m @@ own}
       [] OTHER -> {}

late_append_entries(m) ==
  LET had == reign[me]
      prev == m.prev_log_index
      is_late == role[me] # "leader" \/ m.term < current_term[me] \/ m.leader_commit < commit_index[me]
  IN IF is_late /\ m.term = had.term /\ prev >= 0 /\ prev + m.entry_count <= Len(had.log)
     THEN {[type |-> m.type, src |-> me, dest |-> Sending.dest, term |-> had.term, prev_log_index |-> prev,
            prev_log_term |-> IF prev = 0 THEN 0 ELSE had.log[prev], entry_count |-> m.entry_count,
            entries |-> SubSeq(had.log, prev + 1, prev + m.entry_count),
            leader_commit |-> minimum(m.leader_commit, had.commit_index)]}
     ELSE {}

late(m) ==
  CASE m.type = "request_vote" -> late_request_vote(m)
    [] m.type = "append_entries" -> late_append_entries(m)
    [] OTHER -> {}

keep_reign ==
  reign' = IF role'[me] # "leader" THEN reign
           ELSE [reign EXCEPT ![me] = [term |-> current_term'[me], log |-> log'[me],
                                       commit_index |-> commit_index'[me]]]

answers(result, request) ==
  /\ request.src = result.dest
  /\ \/ result.type = "request_vote_result" /\ request.type = "request_vote"
     \/ /\ result.type = "append_entries_result" /\ request.type = "append_entries"
        /\ result.match_index = request.prev_log_index + request.entry_count

note_answer(m) ==
  LET queue == unanswered[me]
      places == SelectSeq([i \in DOMAIN queue |-> i], LAMBDA i : answers(m, queue[i]))
  IN unanswered' = IF places = <<>> THEN unanswered
                   ELSE [unanswered EXCEPT ![me] = SubSeq(@, 1, places[1] - 1) \o SubSeq(@, places[1] + 1, Len(@))]

\* The program's next message is one that the specification has sent.
send_next(message) ==
  /\ IF message.type = "none" THEN UNCHANGED <<in_flight, unanswered>>
     ELSE \E m \in inbox(Sending.dest, message.type) \cup late(message) :
            /\ m.src = me /\ Agrees(message, m) /\ note_answer(m)
            /\ in_flight' = IF Sending.copies > 0 THEN Sending.id :> m @@ in_flight ELSE in_flight
  /\ NextMessage /\ UNCHANGED <<vars, reign>>

-----------------------------------------------------------------------------
\* From one step to the next

\* Refusals are not translated. So any message to its sender counts as the refusal of a request that does not fit.
is_refused(m) ==
  /\ \E i \in DOMAIN Step.sent : Step.sent[i].dest = m.src
  /\ IF m.type = "append_entries" THEN ~log_contains(me, m.prev_log_index, m.prev_log_term)
     ELSE voted_for[me] \notin {NOBODY, m.src} \/ ~is_up_to_date(me, m)

\* A program may handle a request in a later step. Each one that waits makes the search wider, so only some do.
still_unanswered ==
  LET open == SelectSeq(unanswered[me], LAMBDA m : m.term >= current_term[me] /\ ~is_refused(m))
  IN IF Step.restarted THEN <<>> ELSE SubSeq(open, maximum(1, Len(open) - 7), Len(open))

begin_next_step ==
  LET next == Trace[line + 1]
      left == [unanswered EXCEPT ![me] = IF @ = <<>> THEN @ ELSE still_unanswered]
      waiting == IF line < Len(Trace) THEN {left[next.node][i] : i \in DOMAIN left[next.node]} ELSE {}
      id == next.received.id
  IN IF line < Len(Trace) /\ "received" \in DOMAIN next /\ id \in DOMAIN in_flight
     THEN /\ messages' = waiting \cup {in_flight[id]}
          /\ unanswered' = IF in_flight[id].type \in {"request_vote", "append_entries"}
                           THEN [left EXCEPT ![next.node] = Append(@, in_flight[id])] ELSE left
          /\ in_flight' = IF next.received.copies > 0 THEN in_flight
                          ELSE [other \in DOMAIN in_flight \ {id} |-> in_flight[other]]
     ELSE messages' = waiting /\ unanswered' = left /\ UNCHANGED in_flight

\* A program may show less as committed than it could know.
has_state(state) ==
  Agrees([member \in StateMembers |-> state[member]],
         [role |-> role[me], current_term |-> current_term[me], voted_for |-> voted_for[me],
          last_log_index |-> last_log_index(me), last_log_term |-> last_log_term(me),
          commit_index |-> minimum(commit_index[me], state.commit_index)])

end_step(state) ==
  /\ IF Has("state") /\ ~Step.interrupted THEN has_state(state) ELSE TRUE
  /\ begin_next_step /\ NextStep /\ UNCHANGED <<server_vars, reign>>

-----------------------------------------------------------------------------
\* Within a step

\* The state does not show whether a result was counted. Counting it rules nothing out, so it always is.
count_result ==
  \/ handle_request_vote_result(me) /\ vote_granted' # vote_granted
  \/ handle_append_entries_result(me) /\ match_index' # match_index

\* The actions that may lead to the state or to the message. An interrupted step may have gone beyond its state.
act(state, message) ==
  LET beyond == IF Step.interrupted THEN 2 ELSE 0
  IN \/ \E term \in {state.current_term, state.current_term - 1} \cup {m.term : m \in messages} : update_term(me, term)
     \/ Step.restarted /\ start(me, state.current_term, state.voted_for, state.last_log_index, state.commit_index)
     \/ Step.restarted /\ start(me, current_term[me], voted_for[me], last_log_index(me), 0)
     \/ /\ state.role = "follower" /\ role[me] # "follower" \* to step down is like a restart that forgets nothing
        /\ start(me, current_term[me], voted_for[me], last_log_index(me), commit_index[me])
     \/ current_term[me] < state.current_term + beyond /\ start_election(me)
     \/ handle_request_vote(me)
     \/ become_leader(me)
     \/ last_log_index(me) < state.last_log_index + beyond /\ propose(me)
     \/ /\ message.type = "append_entries"
        /\ send_append_entries(me, Sending.dest, message.prev_log_index, message.entry_count)
     \/ handle_append_entries(me)
     \/ log_truncate(me)

\* To commit rules nothing out either, since a program may show and announce less.
commit_most ==
  /\ role[me] = "leader"
  /\ \E index \in {last_log_index(me)} \cup {match_index[me][peer] : peer \in Nodes} : advance_commit_index(me, index)

(***************************************************************************)
(* A kill may have let only the first entries of a message reach the disk. *)
(* That is as if the leader had sent fewer, which it was free to do.       *)
(***************************************************************************)
shorten_message ==
  /\ Step.interrupted
  /\ \E m \in inbox(me, "append_entries") :
       /\ m.entry_count > 1
       /\ messages' = {[m EXCEPT !.entry_count = @ - 1, !.entries = SubSeq(@, 1, m.entry_count - 1)]}
  /\ UNCHANGED server_vars

-----------------------------------------------------------------------------
\* A rejection also tells what no state shows: the results that the server had got by the furthest step.

Known == TLCGet(2)
ASSUME TLCSet(2, [line |-> 0, role |-> "follower"])

remember ==
  IF Known.line >= line THEN TRUE
  ELSE TLCSet(2, [line |-> line, node |-> me, role |-> role[me], votes |-> vote_granted[me],
                  matches |-> match_index[me]])

RECURSIVE list(_)
list(texts) ==
  LET first == CHOOSE text \in DOMAIN texts : TRUE
      rest == [other \in DOMAIN texts \ {first} |-> texts[other]]
  IN IF DOMAIN rest = {} THEN texts[first] ELSE texts[first] \o ", " \o list(rest)

Lead == "By the translated messages of this term, " \o Known.node
Notes ==
  CASE Known.role = "candidate" ->
         <<Lead \o " has the votes of " \o list([n \in Known.votes |-> n]) \o ".">>
    [] Known.role = "leader" /\ Nodes # {Known.node} ->
         <<Lead \o " has acknowledgements "
           \o list([n \in Nodes \ {Known.node} |-> "from " \o n \o " up to index " \o ToString(Known.matches[n])])
           \o ".">>
    [] OTHER -> <<>>

-----------------------------------------------------------------------------

\* `state` is the node's state after this step. `message` is Sending in the words of Raft.tla, or NoMessage.
Follow(state, message) ==
  LET next == IF HasSentAll THEN NoMessage ELSE message
      silently(action) == action /\ keep_reign /\ UNCHANGED <<line, sent, in_flight, unanswered>>
  IN /\ InTrace /\ is_well_formed(state, next)
     /\ IF ENABLED count_result THEN silently(count_result)
        ELSE IF ENABLED commit_most THEN silently(commit_most)
        ELSE /\ remember
             /\ IF ~HasSentAll /\ ENABLED send_next(next) THEN send_next(next)
                ELSE \/ HasSentAll /\ end_step(state)
                     \/ Has("state") /\ silently(act(state, next) \/ shorten_message)

\* Its last entry identifies a log (LogMatching), and TLC would take long to hash all of it.
TraceView == <<line, sent, in_flight, unanswered, current_term, voted_for, commit_index, role, vote_granted,
               match_index, messages, [n \in Nodes |-> <<last_log_index(n), last_log_term(n)>>]>>

TraceReport == ReportWithNotes(Rules, Notes)
=============================================================================
