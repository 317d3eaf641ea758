//! Drives the server as an editor does.

mod clients;
mod conversation;
mod damage;
mod editing;
mod kit;
mod meaning;
mod projects;
mod records;
