//! Turns processes into finite-state machines, minimises them, and runs them from a transition
//! table.
//!
//! If a process reaches only finitely many states with the messages that it can receive, it is a
//! finite-state machine. A program can compute that machine for given parameters:
//!
//! ```
//! use evc_runtime::machine::{Alphabet, explore};
//! # use evc_runtime::{Effects, Fault, Loc, Process, Value};
//! # #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
//! # struct Votes { needed: u32, got: u32 }
//! # impl Process for Votes {
//! #     type Msg = &'static str;
//! #     fn step(&mut self, _: &'static str, fx: &mut Effects<&'static str>) -> Result<(), Fault> {
//! #         if self.got < self.needed {
//! #             self.got += 1;
//! #             if self.got == self.needed { fx.send(Loc::new("client"), "elected"); }
//! #         }
//! #         Ok(())
//! #     }
//! #     fn state(&self) -> Vec<(String, Value)> { Vec::new() }
//! # }
//! let process = Votes { needed: 3, got: 0 };
//! let alphabet = Alphabet { boot: None, messages: vec!["vote"] };
//! let explored = explore(process, alphabet, 1000, |_| true).unwrap();
//! assert_eq!(explored.processes.len(), 4);
//!
//! let (table, _) = explored.table.merged();
//! let mut process = table.process();
//! let mut effects = Effects::new();
//! (0..3).for_each(|_| process.step("vote", &mut effects).unwrap());
//! assert_eq!(effects.sends()[0].msg, "elected");
//! ```
//!
//! [`explore`] visits the states of a process, and a [`Table`] describes them. [`Table::merged`]
//! merges equivalent states. A [`Tabled`] process follows a table. It is a
//! [`Process`](crate::Process) with the same messages, so it can take the place of the original
//! one, in a running cluster too.

mod explore;
mod merge;
mod table;
mod tabled;
#[cfg(test)]
mod tests;
mod visited;

pub use explore::{Alphabet, Explored, STEPS_MAX, Unfinished, explore};
pub use table::{Effect, State, Step, Table, TableError};
pub use tabled::Tabled;
