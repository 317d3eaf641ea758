//! Servers on Raft: their commands, their members, and faults under load.

mod backups;
mod commands;
mod exits;
mod members;
mod rounds;
mod services;
mod sizes;
mod trio;
