------------------------ MODULE TwoPhaseCommitModel ------------------------
(***************************************************************************)
(* A finite part of TwoPhaseCommit, which TLC can search in less than a    *)
(* minute. TwoPhaseCommitModel.cfg has the switch.                         *)
(***************************************************************************)
EXTENDS TwoPhaseCommit, FiniteSets

\* n0 keeps the account a, and n1 keeps b. Each has one coin. n2 keeps no account.
Opening == [n0 |-> [a |-> 1], n1 |-> [b |-> 1], n2 |-> <<>>]

\* What a client may ask of each node. n2 moves a coin from a to b. n0 does the same, or moves one back, or reads.
Requests == [n0 |-> {[a |-> -1, b |-> 1], [a |-> 1, b |-> -1], [a |-> 0, b |-> 0]},
             n1 |-> {},
             n2 |-> {[a |-> -1, b |-> 1]}]

VARIABLE step \* the last one, for people

ModelInit == Init(Opening) /\ step = "Init"

Step(name, n, detail, action) == action /\ step' = name \o "(" \o n \o ", " \o detail \o ")"

\* The same as Next, but with names for the steps, and with at most one transaction for each coordinator.
ModelNext == \E n \in Nodes :
  \/ /\ ids[n] = 0 \/ (ids.n0 = 0 /\ undecided[n] = <<>>) \* without the rule new_id, n2 may begin again
     /\ \E change \in Requests[n] : Step("begin", n, ToString(change), begin(n, 1, change))
  \/ \E from \in Nodes :
       \/ Step("handle_prepare", n, from, handle_prepare(n, from))
       \/ Step("handle_vote", n, from, handle_vote(n, from))
       \/ Step("handle_commit", n, from, handle_commit(n, from))
       \/ Step("handle_abort", n, from, handle_abort(n, from))
  \/ \E id \in DOMAIN locks[n] :
       \/ \E vote \in {"yes", "no"} : Step("send_vote", n, id \o ", " \o vote, send_vote(n, id, vote))
       \/ Step("give_up", n, id, give_up(n, id))
  \/ \E id \in DOMAIN undecided[n] :
       \/ Step("commit", n, id, commit(n, id))
       \/ \E told \in SUBSET participants_of(n, id) : Step("abort_transaction", n, id, abort_transaction(n, id, told))

\* When all transactions are over, there are two coins again.
MoneyIsConserved ==
  (\A n \in Nodes : locks[n] = <<>> /\ \A to \in Nodes : channel[n][to] = <<>>) => balances.n0.a + balances.n1.b = 2

\* A counterexample shows this in place of all variables.
Shown == [step |-> step, balances |-> balances.n0 @@ balances.n1,
          locks |-> [n \in {"n0", "n1"} |-> [id \in DOMAIN locks[n] |-> locks[n][id].vote]]]
=============================================================================
