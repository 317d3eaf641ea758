//! The diagnostics of this crate. Each has its own function, so that all their wording is in one
//! place.

mod actions;
mod equality;
mod exprs;
mod habits;
mod includes;
mod names;
mod processes;
mod properties;
mod records;
mod recursion;
mod stand_ins;
mod types;
mod variables;
mod volatile;
mod warnings;

pub use actions::*;
pub use equality::*;
pub use exprs::*;
pub use habits::*;
pub use includes::*;
pub use names::*;
pub use processes::*;
pub use properties::*;
pub use records::*;
pub use recursion::*;
pub use stand_ins::*;
pub use types::*;
pub use variables::*;
pub use volatile::*;
pub use warnings::*;
