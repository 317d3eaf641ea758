//! The predefined names, and the library names that desugaring relies on.

use crate::hir::Builtin;
use crate::names::{ClassOperator, Entry, Scope};
use crate::ty::{Con, Scheme, TyId, Types};

/// The predefined constants, operators and functions, each with what its name denotes.
const ENTRIES: &[(&str, Entry)] = &[
    ("true", Entry::Bool(true)),
    ("false", Entry::Bool(false)),
    ("+", Entry::Builtin(Builtin::Add)),
    ("-", Entry::Builtin(Builtin::Subtract)),
    ("*", Entry::Builtin(Builtin::Multiply)),
    ("/", Entry::Builtin(Builtin::Divide)),
    ("<", Entry::Builtin(Builtin::Less)),
    (">", Entry::Builtin(Builtin::Greater)),
    ("<=", Entry::Builtin(Builtin::AtMost)),
    (">=", Entry::Builtin(Builtin::AtLeast)),
    ("=", Entry::Builtin(Builtin::Equal)),
    ("<>", Entry::Builtin(Builtin::Unequal)),
    ("!", Entry::Builtin(Builtin::Not)),
    ("fst", Entry::Builtin(Builtin::First)),
    ("snd", Entry::Builtin(Builtin::Second)),
    ("nil", Entry::Nil),
    ("inl", Entry::Builtin(Builtin::Inl)),
    ("inr", Entry::Builtin(Builtin::Inr)),
    ("isl", Entry::Builtin(Builtin::IsLeft)),
    (".", Entry::Builtin(Builtin::Cons)),
    ("++", Entry::Builtin(Builtin::Append)),
    ("eqof", Entry::Builtin(Builtin::EqualBy)),
    ("not", Entry::Builtin(Builtin::Negation)),
    ("location", Entry::Builtin(Builtin::Location)),
    ("before", Entry::Builtin(Builtin::Before)),
    ("l-before", Entry::Builtin(Builtin::LocallyBefore)),
    ("||", Entry::ClassOperator(ClassOperator::Parallel)),
    ("@", Entry::ClassOperator(ClassOperator::At)),
    (">>=", Entry::ClassOperator(ClassOperator::Delegate)),
    ("until", Entry::ClassOperator(ClassOperator::Until)),
    ("?", Entry::ClassOperator(ClassOperator::Default)),
    ("??", Entry::ClassOperator(ClassOperator::Otherwise)),
];

/// Names that cannot be redefined (`declarations.md` of the manual).
pub const RESERVED_CONSTRUCTORS: &[&str] = &["nil", "true", "false", "inl", "inr", "fst", "snd"];

/// The library function that converts a function to a decider, for arguments of an `include`.
pub const MAKE_DECIDER: &str = "mk-deq";

/// The library function that builds a map from a list of pairs, for long map literals.
pub const MAKE_MAP: &str = "map-of";

/// The library function that list and bag comprehensions are desugared to.
pub const FLAT_MAP: &str = "flat-map";

/// The library function that set and map comprehensions and bounded quantifiers are desugared to.
pub const FOLD: &str = "list_accum";

/// Library definitions that programs use implicitly.
pub const USED_BY_THE_LANGUAGE: &[&str] = &[MAKE_DECIDER, MAKE_MAP, FLAT_MAP, FOLD];

/// Brings the predefined names into scope.
pub fn bind_predefined_names(scope: &mut Scope) {
    for (name, entry) in ENTRIES {
        scope.bind(*name, *entry);
    }
}

/// Returns the type of `builtin`, instantiated with fresh type variables at `level`.
pub fn builtin_type(builtin: Builtin, types: &mut Types, level: u32) -> TyId {
    match builtin {
        Builtin::Add | Builtin::Subtract | Builtin::Multiply | Builtin::Divide => {
            let int = types.atom(Con::Int);
            binary_operator_type(types, int, int)
        }
        Builtin::Less | Builtin::Greater | Builtin::AtMost | Builtin::AtLeast => {
            let int = types.atom(Con::Int);
            let bool = types.atom(Con::Bool);
            binary_operator_type(types, int, bool)
        }
        Builtin::Negate => unary_operator_type(types, Con::Int),
        Builtin::Not => unary_operator_type(types, Con::Bool),
        Builtin::Negation => unary_operator_type(types, Con::Prop),
        Builtin::Location => {
            let event = types.atom(Con::Event);
            let loc = types.atom(Con::Loc);
            types.arrow(event, loc)
        }
        Builtin::Before | Builtin::LocallyBefore => {
            let event = types.atom(Con::Event);
            let prop = types.atom(Con::Prop);
            binary_operator_type(types, event, prop)
        }
        _ => polymorphic_builtin_type(builtin, types, level),
    }
}

/// Returns the type of the polymorphic `builtin`, instantiated with fresh type variables at
/// `level`.
fn polymorphic_builtin_type(builtin: Builtin, types: &mut Types, level: u32) -> TyId {
    let a = types.fresh_variable(level);
    match builtin {
        Builtin::First | Builtin::Second => {
            let b = types.fresh_variable(level);
            let pair = types.product(&[a, b]);
            types.arrow(pair, if builtin == Builtin::First { a } else { b })
        }
        Builtin::Inl | Builtin::Inr | Builtin::IsLeft => {
            let b = types.fresh_variable(level);
            let sum = types.con(Con::Sum, vec![a, b]);
            match builtin {
                Builtin::Inl => types.arrow(a, sum),
                Builtin::Inr => types.arrow(b, sum),
                _ => {
                    let bool = types.atom(Con::Bool);
                    types.arrow(sum, bool)
                }
            }
        }
        Builtin::Cons => {
            let list = types.con(Con::List, vec![a]);
            let rest = types.arrow(list, list);
            types.arrow(a, rest)
        }
        Builtin::Append => {
            let list = types.con(Con::List, vec![a]);
            binary_operator_type(types, list, list)
        }
        Builtin::Decider => types.con(Con::Deq, vec![a]),
        Builtin::EqualBy => {
            let bool = types.atom(Con::Bool);
            let equal = binary_operator_type(types, a, bool);
            let decider = types.con(Con::Deq, vec![a]);
            types.arrow(decider, equal)
        }
        // The others compare their operands.
        _ => {
            let bool = types.atom(Con::Bool);
            binary_operator_type(types, a, bool)
        }
    }
}

/// Builds the type `T -> T`, where `T` is the nullary constructor `con`.
fn unary_operator_type(types: &mut Types, con: Con) -> TyId {
    let operand = types.atom(con);
    types.arrow(operand, operand)
}

/// Builds the type `operand -> operand -> result`.
fn binary_operator_type(types: &mut Types, operand: TyId, result: TyId) -> TyId {
    let rest = types.arrow(operand, result);
    types.arrow(operand, rest)
}

/// Returns the type scheme for `ty` that has no generic variables.
pub fn monomorphic(ty: TyId) -> Scheme {
    Scheme { generics: Vec::new(), ty }
}
