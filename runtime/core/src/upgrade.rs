//! The rules by which one version of a specification takes over from another.
//!
//! They are the same for all engines, and for nodes, `evc check` and `evc verify`, because they
//! need only descriptions: the [`Layout`] of stored states, and the [`Table`] of messages.
//!
//! Reading order: `ty` and `layout` read a description, `state` reads the bytes that it describes;
//! `plan` matches the parts of two layouts, `crate::takeover` applies the plan to a state, and
//! `report` describes the changes and refusals of both. `messages` compares two tables.
//! `growth` has the rule for appended constructors and fields, which `crossing` applies to
//! messages.

mod crossing;
mod declaration;
pub(crate) mod growth;
pub(crate) mod layout;
pub(crate) mod messages;
pub(crate) mod plan;
mod report;
pub(crate) mod state;
#[cfg(test)]
mod tests;
pub(crate) mod ty;

pub use crossing::Crossing;
pub use declaration::Declaration;
pub use growth::Growth;
pub use layout::{Description, Layout, Malformed};
pub use messages::{Comparison, Conflict, Table, Translation};
pub use plan::Plan;
pub use report::{Change, Refusal, RetypedSignature};
pub use ty::{Codec, Ty};

use crate::datum::Datum;
use crate::value::Value;

/// The value of an old part, as the argument of the function of a `carry`.
///
/// # Panics
/// If it has another type. A takeover checks that first.
pub fn argument<T: Datum>(old: &Value) -> T {
    T::from_value(old).expect("a carried value has the type of its function's argument")
}
