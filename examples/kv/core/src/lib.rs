//! The part of `kv` that needs no sockets and no generated protocol. It is a library so that the
//! simulation of `evc-log` can run it.
//!
//! [`resp`] reads requests and writes replies, and [`store`] executes the commands that all back
//! ends share. [`member`] is the Raft back end, with its state machine and the TTLs of keys.

pub mod budget;
pub mod member;
pub mod order;
pub mod resp;
pub mod store;
