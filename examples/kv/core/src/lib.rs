//! The part of `kv` that needs no sockets and no generated protocol. It is a library so that the
//! simulation of `evc-log` can run it.
//!
//! [`resp`] reads requests and writes replies, and [`store`] performs the commands that all back
//! ends have. [`member`] is the back end on Raft, with its state machine and the lifetimes of keys.

pub mod budget;
pub mod member;
pub mod order;
pub mod resp;
pub mod store;
