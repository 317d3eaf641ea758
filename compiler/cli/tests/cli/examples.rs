//! The examples, as they are shipped and with planted mistakes.

mod blobs;
mod byzantine_paxos;
mod failures;
mod full;
mod jobs;
mod kv;
mod lease;
mod pbft;
mod raft;
mod refinement_chain;
mod repairs;
