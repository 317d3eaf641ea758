//! Servers on Raft: their commands, their members, and faults under load.

mod backups;
mod commands;
mod exits;
mod machine;
mod members;
mod recipes;
mod rounds;
mod services;
mod site;
mod sizes;
mod trio;
