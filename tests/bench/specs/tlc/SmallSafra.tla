---- MODULE SmallSafra ----
EXTENDS EWD998
SmallSpec == Spec /\ token.pos = 0 /\ \A i \in Node : active[i] /\ color[i] = "white"
SmallBalances == \A i \in Node : counter[i] <= 1
====
