//! Servers on Raft: their commands, their members, and faults under load.

mod backups;
mod commands;
mod members;
mod rounds;
mod sizes;
mod trio;
