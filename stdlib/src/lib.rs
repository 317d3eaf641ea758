//! The evml standard library, as source text.
//!
//! It is a crate so that the source is embedded in every program that uses the compiler. There is
//! no logic here: the compiler reads these files like any other.
//!
//! A `constant` declaration in these files is a primitive: a name with a type, which every engine
//! implements under that name. Everything else is written in evml on top of the primitives, without
//! recursion, so that long lists need no deep stack.

/// The files of the library, each as its name in diagnostics and run-time errors, and its source. A
/// file may use what earlier files define.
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

/// The building blocks of `include std/NAME`, each as its name and its source.
///
/// An update of evc must not silently change a protocol. So the processes and messages of a
/// released block never change, and an improved block gets a new name.
pub const BLOCKS: &[(&str, &str)] = &[
    ("detector", include_str!("../std/detector.evml")),
    ("link", include_str!("../std/link.evml")),
];
