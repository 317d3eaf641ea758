//! The rules by which one version of a specification takes over from another.
//!
//! They are the same for all engines, and for nodes, `evc check` and `evc verify`, because they
//! need only descriptions: the [`Layout`] of stored states, and the [`Table`] of messages.
//!
//! Reading order: `crate::ty` and `layout` parse a description, and `state` decodes the bytes that
//! it describes. `plan` matches the parts of two layouts, `crate::takeover` applies the plan to a
//! state, and `report` describes the changes and the reasons for a rejection. `messages` compares
//! two tables. `growth` has the rule for appended constructors and fields, which `crossing` applies
//! to messages.

mod crossing;
pub(crate) mod growth;
pub(crate) mod layout;
pub(crate) mod messages;
pub(crate) mod plan;
mod report;
pub(crate) mod state;
#[cfg(test)]
mod tests;

pub use crossing::Crossing;
pub use growth::Growth;
pub use layout::{Description, Layout, Malformed};
pub use messages::{Comparison, Conflict, Table, Translation};
pub use plan::Plan;
pub use report::{Change, Refusal, RetypedSignature};

use crate::datum::Datum;
pub use crate::schema::declaration::Declaration;
pub use crate::ty::{Codec, Ty};
use crate::value::Value;

/// Converts `old`, the value of a part of the old state, to the argument type of a `carry`
/// function.
///
/// # Panics
/// If the value has another type. A takeover checks the type first.
pub fn argument<T: Datum>(old: &Value) -> T {
    T::from_value(old).expect("a carried value has the type of its function's argument")
}
