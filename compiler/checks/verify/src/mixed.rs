//! Mixed runs: long random runs with injected failures, for bugs that are too deep for an
//! exhaustive search.
//!
//! A deep bug needs a few unlikely delays in a system that otherwise makes progress. Uniform
//! choices rarely produce such delays, and many disturbances at once prevent progress. No single
//! kind of disturbance finds all bugs either. So each run picks a random `policy` with only a few
//! disturbances, as in swarm testing (A. Groce et al., 2012). Runs store no states, so they can
//! show a violation, but never that a claim holds.
//!
//! | module | has |
//! |---|---|
//! | `policy` | the disturbances of one run, as the slowness of each message |
//! | `policy::patience` | those of a run in which timers and requests wait for a rest |
//! | `scheduler` | the random phase of a run, which follows the policy |
//! | `adversary` | the choice of lies in that phase |
//! | `calm` | the second phase of some runs: without failures, so that requests can be served |
//! | `runner` | a walk, with its choices and the `monitors` that judge it step by step |
//! | `features` | coarse descriptions of steps: their branches, and the order among the nodes |
//! | `corpus` | a prefix of a run for each feature, which later runs resume |
//! | `guide` | the possible steps of a trace, which all runs resume if there is one |
//! | `recorded` | the run of that trace itself, with its end |
//! | `worker` | the processes with monitors for their claims, and the runs of one thread |
//! | `instrumented` | the claims, and the specification with the observations of their monitors |
//! | `triage` | a run with an alarm, shortened and then judged by the reference interpreter |
//! | `refutation` | a run in which a lemma is false, shortened |
//! | `reaching` | the numbers of runs that reach each condition and each handler |
//! | `block` | some runs on one thread, which share the caches of their monitors |
//! | `series` | blocks on all threads, and their sum |
//! | `portfolio` | the share of mixed runs in an exhaustive search |
//! | `growth` | runs with one disturbance that never changes, to find the parts that grow |
//!
//! A run depends on the scope, the claims and its seed. A resumed run also depends on the corpus.
//! Each block starts with new caches and the corpus of its generation, so memory stays bounded, and
//! no result depends on the number of threads.

mod adversary;
mod block;
mod calm;
mod convergence_monitor;
mod corpus;
mod features;
pub(crate) mod growth;
mod guide;
mod instrumented;
mod monitors;
mod policy;
mod portfolio;
mod reaching;
mod recorded;
mod refutation;
mod residual_monitor;
mod runner;
mod scheduler;
mod series;
mod triage;
mod worker;

pub(crate) use portfolio::Portfolio;
pub(crate) use series::check_with_mixed_runs_only;
