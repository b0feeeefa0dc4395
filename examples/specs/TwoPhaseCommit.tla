--------------------------- MODULE TwoPhaseCommit ---------------------------
(***************************************************************************)
(* A bank with two-phase commit, as in nodes/transactions/bank-2pc.c. Each action has   *)
(* the name of its C function. Every node keeps some accounts, and is the  *)
(* coordinator of the transactions that it begins.                         *)
(*                                                                         *)
(* The specification says what a node may do, never what it must do, so it *)
(* describes safety only. It needs no timers: a coordinator may abort at   *)
(* any time. It needs no kills either: the code stores each step with its  *)
(* messages, so a kill is only a pause.                                    *)
(*                                                                         *)
(* Money is a function from some accounts to integers. A read is a         *)
(* transaction that changes every account by 0.                            *)
(***************************************************************************)
EXTENDS Integers, Sequences, TLC

CONSTANTS Nodes,  \* their names
          Without \* the switch: a set with names of rules that are removed

Rules == [
  new_id      |-> "A coordinator never counts back, so each transaction has a new id.",
  all_votes   |-> "A coordinator commits only if every participant has voted yes.",
  tell_all    |-> "A coordinator that aborts tells every participant.",
  no_conflict |-> "A participant votes yes only if no conflicting transaction has its yes.",
  fits        |-> "A participant votes yes only if no balance would become negative.",
  keep_lock   |-> "A participant that has voted yes keeps its lock until it hears the decision."]

ASSUME Without \subseteq DOMAIN Rules
Rule(name, condition) == IF condition THEN TRUE ELSE name \in Without

VARIABLES balances,  \* by node: money
          locks,     \* by participant, and then by id: [coordinator, change, vote]
          undecided, \* by coordinator, and then by id: [changes, yes_voters]
          ids,       \* by coordinator: the number of its last transaction
          channel    \* by sender, and then by receiver: the messages in flight, in order

vars == <<balances, locks, undecided, ids, channel>>

remove(f, key) == [other \in DOMAIN f \ {key} |-> f[other]]
amount(money, account) == IF account \in DOMAIN money THEN money[account] ELSE 0
plus(money, change) == [account \in DOMAIN money |-> money[account] + amount(change, account)]

\* Sends messages[to] to each node `to` in the domain of that function.
channel_send(n, messages) ==
  channel' = [channel EXCEPT ![n] = [to \in Nodes |-> IF to \in DOMAIN messages THEN Append(@[to], messages[to])
                                                      ELSE @[to]]]

\* Takes the next message from a channel, if it has this type, and gives it to the handler.
deliver(n, from, type, handler(_)) ==
  /\ channel[from][n] # <<>> /\ Head(channel[from][n]).type = type
  /\ channel' = [channel EXCEPT ![from][n] = Tail(@)]
  /\ handler(Head(channel[from][n]))

\* `opening` has the money of each node.
Init(opening) ==
  /\ balances = opening
  /\ locks = [n \in Nodes |-> <<>>]
  /\ undecided = [n \in Nodes |-> <<>>]
  /\ ids = [n \in Nodes |-> 0]
  /\ channel = [from \in Nodes |-> [to \in Nodes |-> <<>>]]

-----------------------------------------------------------------------------
\* Phase 1: the coordinator asks, and the participants vote.

id_of(n, number) == n \o " " \o ToString(number)

\* `change` is the money that the whole transaction adds.
begin(n, number, change) ==
  LET id == id_of(n, number)
      accounts(node) == DOMAIN change \cap DOMAIN balances[node]
      participants == {node \in Nodes : accounts(node) # {}}
      changes == [p \in participants |-> [account \in accounts(p) |-> change[account]]]
  IN /\ Rule("new_id", number > ids[n]) /\ ids' = [ids EXCEPT ![n] = number]
     /\ undecided' = [undecided EXCEPT ![n] = id :> [changes |-> changes, yes_voters |-> {}] @@ @]
     /\ channel_send(n, [p \in participants |-> [type |-> "prepare", id |-> id, change |-> changes[p]]])
     /\ UNCHANGED <<balances, locks>>

handle_prepare(n, from) == deliver(n, from, "prepare", LAMBDA m :
  /\ locks' = [locks EXCEPT ![n] = m.id :> [coordinator |-> from, change |-> m.change, vote |-> "none"] @@ @]
  /\ UNCHANGED <<balances, undecided, ids>>)

conflict(a, b) == \E account \in DOMAIN a.change \cap DOMAIN b.change : a.change[account] # 0 \/ b.change[account] # 0

\* A no is always safe. The code lets a transaction wait for older ones, so that it need not say no.
send_vote(n, id, vote) ==
  LET lock == locks[n][id]
  IN /\ lock.vote = "none"
     /\ vote = "yes" =>
          /\ Rule("no_conflict", \A other \in DOMAIN locks[n] :
                                   locks[n][other].vote = "yes" => ~conflict(lock, locks[n][other]))
          /\ Rule("fits", \A account \in DOMAIN lock.change : balances[n][account] + lock.change[account] >= 0)
     /\ locks' = [locks EXCEPT ![n][id].vote = vote]
     /\ channel_send(n, lock.coordinator :> [type |-> "vote", id |-> id, vote |-> vote])
     /\ UNCHANGED <<balances, undecided, ids>>

\* A late vote finds no transaction. After a no, abort_transaction is the only way to go on.
handle_vote(n, from) == deliver(n, from, "vote", LAMBDA m :
  /\ IF m.id \in DOMAIN undecided[n] /\ m.vote = "yes"
     THEN undecided' = [undecided EXCEPT ![n][m.id].yes_voters = @ \cup {from}]
     ELSE UNCHANGED undecided
  /\ UNCHANGED <<balances, locks, ids>>)

\* Until it has voted yes, a participant is free to give up. The code never does.
give_up(n, id) ==
  /\ Rule("keep_lock", locks[n][id].vote # "yes")
  /\ locks' = [locks EXCEPT ![n] = remove(@, id)]
  /\ UNCHANGED <<balances, undecided, ids, channel>>

-----------------------------------------------------------------------------
\* Phase 2: the coordinator decides, and the participants obey.

participants_of(n, id) == DOMAIN undecided[n][id].changes

commit(n, id) ==
  /\ Rule("all_votes", undecided[n][id].yes_voters = participants_of(n, id))
  /\ undecided' = [undecided EXCEPT ![n] = remove(@, id)]
  /\ channel_send(n, [p \in participants_of(n, id) |->
                        [type |-> "commit", id |-> id, money |-> undecided[n][id].changes[p]]])
  /\ UNCHANGED <<balances, locks, ids>>

abort_transaction(n, id, told) ==
  /\ told \subseteq participants_of(n, id) /\ Rule("tell_all", told = participants_of(n, id))
  /\ undecided' = [undecided EXCEPT ![n] = remove(@, id)]
  /\ channel_send(n, [p \in told |-> [type |-> "abort", id |-> id]])
  /\ UNCHANGED <<balances, locks, ids>>

handle_commit(n, from) == deliver(n, from, "commit", LAMBDA m :
  /\ balances' = IF m.id \in DOMAIN locks[n] THEN [balances EXCEPT ![n] = plus(@, m.money)] ELSE balances
  /\ locks' = [locks EXCEPT ![n] = remove(@, m.id)]
  /\ UNCHANGED <<undecided, ids>>)

handle_abort(n, from) == deliver(n, from, "abort", LAMBDA m :
  /\ locks' = [locks EXCEPT ![n] = remove(@, m.id)]
  /\ UNCHANGED <<balances, undecided, ids>>)

-----------------------------------------------------------------------------

\* `requests` is the set of changes that clients may ask for.
Next(requests) == \E n \in Nodes :
  \/ \E number \in Nat, change \in requests : begin(n, number, change)
  \/ \E from \in Nodes :
       handle_prepare(n, from) \/ handle_vote(n, from) \/ handle_commit(n, from) \/ handle_abort(n, from)
  \/ \E id \in DOMAIN locks[n] : send_vote(n, id, "yes") \/ send_vote(n, id, "no") \/ give_up(n, id)
  \/ \E id \in DOMAIN undecided[n] : commit(n, id) \/ \E told \in SUBSET Nodes : abort_transaction(n, id, told)

-----------------------------------------------------------------------------
\* What the bank promises.

under_way(from, to) == {channel[from][to][i] : i \in DOMAIN channel[from][to]}

\* A commit goes to all participants at once. If each of them still has its yes, all will apply it.
Atomicity ==
  \A from, n \in Nodes : \A m \in under_way(from, n) :
    m.type = "commit" => m.id \in DOMAIN locks[n] /\ locks[n][m.id].vote = "yes"

NoNegativeBalance == \A n \in Nodes : \A account \in DOMAIN balances[n] : balances[n][account] >= 0

\* The decision on each lock is still to be made, or in flight.
NoForgottenLock ==
  \A n \in Nodes : \A id \in DOMAIN locks[n] :
    LET from == locks[n][id].coordinator
    IN id \in DOMAIN undecided[from] \/ \E m \in under_way(from, n) : m.id = id /\ m.type \in {"commit", "abort"}
=============================================================================
