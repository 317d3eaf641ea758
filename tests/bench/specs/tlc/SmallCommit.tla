---- MODULE SmallCommit ----
EXTENDS PaxosCommit
Commits == TC!TCSpec
====
