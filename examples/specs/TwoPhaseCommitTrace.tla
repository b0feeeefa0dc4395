------------------------- MODULE TwoPhaseCommitTrace -------------------------
(***************************************************************************)
(* Explains the steps of nodes/transactions/bank-2pc.c by the specification's actions.  *)
(*                                                                         *)
(* The network does not carry the specification's messages one by one. A   *)
(* channel transmits them in batches, repeats them, and may hold them back *)
(* for long. A node's messages to itself are never seen at all.            *)
(***************************************************************************)
EXTENDS TwoPhaseCommit, Steps

me == Step.node
Peers == Nodes \ {me}

-----------------------------------------------------------------------------
(***************************************************************************)
(* Wire[from][to] has all messages that the channel transmits in the whole *)
(* run. So TLC knows what a node has sent long before it is transmitted,   *)
(* and need not guess. The messages of snapshots are left out. Of a        *)
(* message that is repeated, only the first copy is checked.               *)
(***************************************************************************)
is_batch(m) == m.body.type = "channel"

RECURSIVE with_messages(_, _, _), with_lines(_, _, _)
with_messages(wire, messages, i) ==
  IF i > Len(messages) THEN wire
  ELSE LET m == messages[i]
           extend(known) == known \o SubSeq(m.body.messages, Len(known) - m.body.first + 1, Len(m.body.messages))
       IN with_messages(TLCEval([wire EXCEPT ![m.src][m.dest] = extend(@)]), messages, i + 1)

\* TLC evaluates arguments as late as it can. Taking `half` out of a set is earlier, and keeps its stack small.
with_lines(wire, first, last) ==
  IF first = last THEN with_messages(wire, SelectSeq(Trace[first].sent, is_batch), 1)
  ELSE LET middle == (first + last) \div 2
       IN CHOOSE all \in {with_lines(half, middle + 1, last) : half \in {with_lines(wire, first, middle)}} : TRUE

Wire ==
  LET all == with_lines(TLCEval([from \in Nodes |-> TLCEval([to \in Nodes |-> <<>>])]), 1, Len(Trace))
      is_ours(m) == m.type \in {"prepare", "vote", "commit", "abort"}
  IN TLCEval([from \in Nodes |-> TLCEval([to \in Nodes |-> SelectSeq(all[from][to], is_ours)])])

VARIABLE delivered \* by sender, and then by receiver: how many messages have left the channel

is_exhausted(to) == delivered[me][to] + Len(channel[me][to]) >= Len(Wire[me][to])
next_on_wire(to) == Wire[me][to][delivered[me][to] + Len(channel[me][to]) + 1]

is_same(a, b) == a.type = b.type /\ a.id = b.id
is_in(batch, m) == \E i \in DOMAIN batch.body.messages : is_same(batch.body.messages[i], m)

\* Compares the contents of two messages. The commit of a read has no money.
has_same_content(real, m) ==
  LET compare(name, a, b) == Agrees((name \o m.id) :> a, (name \o m.id) :> b)
  IN CASE m.type = "prepare" -> compare("the change of ", real.change, m.change)
       [] m.type = "vote" -> compare("the vote on ", IF real.no = 0 THEN "yes" ELSE "no", m.vote)
       [] m.type = "commit" /\ "money" \in DOMAIN real -> compare("the money of ", real.money, m.money)
       [] OTHER -> TRUE

\* An action of this node, which sends only what the wire has next.
send(action) ==
  /\ action
  /\ \A to \in Peers : channel'[me][to] # channel[me][to] /\ ~is_exhausted(to) =>
       LET m == channel'[me][to][Len(channel'[me][to])]
       IN is_same(next_on_wire(to), m) /\ has_same_content(next_on_wire(to), m)
  /\ UNCHANGED <<line, sent, delivered>>

\* What is never transmitted never arrives. Forgetting it joins behaviours that differ only in such messages.
is_overfull(to) == delivered[me][to] + Len(channel[me][to]) > Len(Wire[me][to])
forget_untransmitted ==
  /\ channel' = [channel EXCEPT ![me] =
                   [to \in Nodes |-> IF to # me /\ is_overfull(to) THEN SubSeq(@[to], 1, Len(@[to]) - 1) ELSE @[to]]]
  /\ UNCHANGED <<balances, locks, undecided, ids, line, sent, delivered>>

\* A batch may have only messages that the specification has sent.
can_transmit(m) == IF is_batch(m) /\ ~is_exhausted(m.dest) THEN ~is_in(m, next_on_wire(m.dest)) ELSE TRUE

RECURSIVE transmittable(_)
transmittable(count) ==
  IF count < Len(Step.sent) /\ can_transmit(Step.sent[count + 1]) THEN transmittable(count + 1) ELSE count

has_news ==
  /\ Has("received") /\ is_batch(Step.received) /\ channel[Step.received.src][me] # <<>>
  /\ is_in(Step.received, Head(channel[Step.received.src][me]))

receive(from) ==
  /\ handle_prepare(me, from) \/ handle_vote(me, from) \/ handle_commit(me, from) \/ handle_abort(me, from)
  /\ delivered' = IF from = me THEN delivered ELSE [delivered EXCEPT ![from][me] = @ + 1]
  /\ UNCHANGED <<line, sent>>

-----------------------------------------------------------------------------
\* The state that the node reports after this step, and the same of the specification.

Goal == Step.state
last_id == IF "ids" \in DOMAIN Goal THEN Goal.ids ELSE 0
has_voted(id) == "voted" \in DOMAIN Goal.locks[id]

Reported ==
  [balances |-> Goal.balances,
   locks |-> [id \in DOMAIN Goal.locks |-> [change |-> Goal.locks[id].change, voted |-> has_voted(id)]],
   open |-> [id \in DOMAIN Goal.open |-> [changes |-> Goal.open[id].changes, votes |-> DOMAIN Goal.open[id].votes]]]

Specified ==
  [balances |-> balances[me],
   locks |-> [id \in DOMAIN locks[me] |-> [change |-> locks[me][id].change, voted |-> locks[me][id].vote # "none"]],
   open |-> [id \in DOMAIN undecided[me] |->
               [changes |-> undecided[me][id].changes, votes |-> undecided[me][id].yes_voters]]]

-----------------------------------------------------------------------------
\* One step may have hundreds of actions. TLC tries only those that lead towards the goal, and few orders of them.

one_of(set) == IF set = {} THEN {} ELSE {CHOOSE x \in set : TRUE}
waiting_for(types) == {to \in Peers : ~is_exhausted(to) /\ next_on_wire(to).type \in types}

begin_request ==
  /\ Has("received") /\ ids[me] < last_id
  /\ LET m == Step.received.body
     IN \/ m.type = "transfer" /\ begin(me, last_id, ToString(m.from) :> -m.amount @@ ToString(m.to) :> m.amount)
        \/ m.type = "read" /\ begin(me, last_id, [account \in UNION {DOMAIN balances[n] : n \in Nodes} |-> 0])

\* Votes that go to another node. A no in place of a yes fails, but lets a rejection say what was allowed.
vote_on_wire == \E to \in waiting_for({"vote"}) :
  LET id == next_on_wire(to).id
  IN /\ id \in DOMAIN locks[me] /\ (id \in DOMAIN Goal.locks => has_voted(id))
     /\ send_vote(me, id, IF next_on_wire(to).no = 0 /\ ENABLED send_vote(me, id, "yes") THEN "yes" ELSE "no")

\* The wire shows the order of most decisions. Of the others, the code takes the older ones first.
due_decisions ==
  LET ending == DOMAIN undecided[me] \ DOMAIN Goal.open
      unseen == {id \in ending : \A p \in participants_of(me, id) \ {me} : is_exhausted(p)}
      numbers == {number \in 1..ids[me] : id_of(me, number) \in unseen}
      oldest == {id_of(me, a) : a \in {a \in numbers : Cardinality({b \in numbers : b < a}) < 3}}
  IN (ending \cap {next_on_wire(to).id : to \in waiting_for({"commit", "abort"})})
     \cup (IF Cardinality(unseen) <= 3 THEN unseen ELSE oldest)

\* The coordinator's own yes can wait until the commit needs it.
decide ==
  \/ \E id \in due_decisions :
       \/ commit(me, id)
       \/ abort_transaction(me, id, participants_of(me, id))
       \/ /\ participants_of(me, id) \ undecided[me][id].yes_voters = {me} /\ id \in DOMAIN locks[me]
          /\ send_vote(me, id, "yes")
  \/ /\ "tell_all" \in Without
     /\ \E id \in DOMAIN undecided[me] \ DOMAIN Goal.open :
          \E told \in SUBSET participants_of(me, id) : abort_transaction(me, id, told)

\* What no wire shows, and nothing else in this step depends on.
finish ==
  \/ \E id \in one_of({id \in DOMAIN locks[me] \cap DOMAIN Goal.locks :
                         /\ has_voted(id) /\ locks[me][id].vote = "none"
                         /\ LET to == locks[me][id].coordinator IN IF to = me THEN TRUE ELSE is_exhausted(to)}) :
       send_vote(me, id, IF locks[me][id].coordinator = me THEN "yes" ELSE "no")
  \/ /\ DOMAIN undecided[me] \subseteq DOMAIN Goal.open
     /\ \E id \in one_of(DOMAIN locks[me] \ DOMAIN Goal.locks) : give_up(me, id)

-----------------------------------------------------------------------------

first_state(n) == Trace[CHOOSE l \in DOMAIN Trace : Trace[l].node = n /\ "state" \in DOMAIN Trace[l]].state

TraceInit ==
  /\ Init([n \in Nodes |-> first_state(n).balances])
  /\ StepsInit /\ delivered = [from \in Nodes |-> [to \in Nodes |-> 0]]

RECURSIVE next_state(_)
next_state(l) ==
  IF l > Len(Trace) THEN Goal
  ELSE IF Trace[l].node = me /\ "state" \in DOMAIN Trace[l] THEN Trace[l].state ELSE next_state(l + 1)

\* A step is stored as a whole or not at all. If a new lock is gone after the restart, give_up need not explain that.
is_undone ==
  /\ Step.interrupted
  /\ \E id \in (DOMAIN Goal.locks \ DOMAIN locks[me]) \ DOMAIN next_state(line + 1).locks :
       Goal.locks[id].coordinator # me

\* To receive these at once rules nothing out.
has_harmless_news ==
  has_news /\ Head(channel[Step.received.src][me]).type \in IF Step.interrupted THEN {"vote"} ELSE {"vote", "prepare"}

end_step ==
  /\ HasSentAll
  /\ IF Has("state") /\ ~Step.interrupted
     THEN /\ ~has_news /\ Agrees(Reported, Specified)
          /\ Rule("new_id", last_id >= ids[me]) /\ ids' = [ids EXCEPT ![me] = last_id] \* snapshots use up numbers, too
     ELSE UNCHANGED ids
  /\ NextStep /\ UNCHANGED <<balances, locks, undecided, channel, delivered>>

TraceNext ==
  /\ InTrace
  /\ IF \E to \in Peers : is_overfull(to) THEN forget_untransmitted
     ELSE IF channel[me][me] # <<>> THEN receive(me)
     ELSE IF ~HasSentAll /\ can_transmit(Sending)
          THEN Reach(line, transmittable(sent + 1)) /\ UNCHANGED <<vars, delivered>>
     ELSE IF ~Has("state") \/ is_undone THEN end_step
     ELSE IF has_harmless_news THEN receive(Step.received.src)
     ELSE IF ~Step.interrupted /\ ENABLED send(begin_request) THEN send(begin_request)
     ELSE \/ end_step
          \/ has_news /\ receive(Step.received.src)
          \/ send(begin_request \/ vote_on_wire \/ decide \/ (~has_news /\ finish))

TraceView == <<line, sent, delivered, vars>>
TraceReport == Report(Rules)
=============================================================================
