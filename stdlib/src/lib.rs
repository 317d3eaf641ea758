//! The evml standard library, as text.
//!
//! It is a crate so that the text travels with every program that uses the compiler. There is no
//! logic here: the compiler reads these texts as it reads any other.
//!
//! A `constant` declaration in these texts is a primitive: a name with a type, whose meaning every
//! engine knows by that name. Everything else is written in evml over the primitives, without
//! recursion, so that long lists need no deep stack.

/// The files of the library: the name under which findings and faults cite it, and its text. A
/// file may use what the files before it define.
pub const LIBRARY: &[(&str, &str)] = &[
    ("int.evml", include_str!("../evml/int.evml")),
    ("fault.evml", include_str!("../evml/fault.evml")),
    ("sum.evml", include_str!("../evml/sum.evml")),
    ("list.evml", include_str!("../evml/list.evml")),
    ("decider.evml", include_str!("../evml/decider.evml")),
    ("comparison.evml", include_str!("../evml/comparison.evml")),
    ("map.evml", include_str!("../evml/map.evml")),
    ("set.evml", include_str!("../evml/set.evml")),
    ("signed.evml", include_str!("../evml/signed.evml")),
    ("order.evml", include_str!("../evml/order.evml")),
    ("sort.evml", include_str!("../evml/sort.evml")),
    ("bag.evml", include_str!("../evml/bag.evml")),
    ("collection.evml", include_str!("../evml/collection.evml")),
    ("signature.evml", include_str!("../evml/signature.evml")),
    ("class.evml", include_str!("../evml/class.evml")),
    ("logic.evml", include_str!("../evml/logic.evml")),
    ("ring.evml", include_str!("../evml/ring.evml")),
    ("broadcast.evml", include_str!("../evml/broadcast.evml")),
];

/// The building blocks of `include std/NAME`: the name of each, and its text.
///
/// An update of evc must not change a protocol unasked. So the processes and messages of a released
/// block never change, and a better block gets a new name.
pub const BLOCKS: &[(&str, &str)] = &[
    ("detector", include_str!("../std/detector.evml")),
    ("link", include_str!("../std/link.evml")),
];
