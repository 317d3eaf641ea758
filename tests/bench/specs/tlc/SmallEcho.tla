---- MODULE SmallEcho ----
EXTENDS Echo
Complete == [edge \in Node \X Node |-> edge[1] # edge[2]]
FairSpec == Spec /\ WF_vars(Next)
====
