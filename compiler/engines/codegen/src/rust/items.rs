//! Generates the items of a module: its types, constants, functions and the methods of machines.

mod actions;
mod aliases;
pub(crate) mod alike;
mod constants;
mod data;
pub(crate) mod event;
mod functions;
mod generics;
mod handlers;
mod machine;
mod messages;
mod params;
mod records;
mod shared;
mod spawned;
pub(crate) mod spec;
mod step;
mod storage;
