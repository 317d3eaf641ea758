//! Describes type mismatches, and suggests fixes for common errors.

use crate::ty::{Con, TyId, Types, View};

/// If the two types together have fewer characters than this, their difference is obvious and is
/// not pointed out.
const OBVIOUS: usize = 40;

/// The formatted expected and actual types of a mismatch, with an optional suggestion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mismatch {
    /// The expected type.
    pub expected: String,
    /// The actual type.
    pub found: String,
    /// The first components in which the expected and actual types differ, if the types are long.
    pub parts: Option<(String, String)>,
    /// A suggested fix, if the mismatch looks like a common error.
    pub hint: Option<&'static str>,
}

impl Mismatch {
    /// Describes the mismatch between the expected and the actual type in `whole`. `parts` are
    /// their first components that differ.
    pub fn between(types: &Types, whole: (TyId, TyId), parts: (TyId, TyId)) -> Self {
        let texts = types.show_all(&[whole.0, whole.1, parts.0, parts.1]);
        let mut texts = texts.into_iter();
        let mut text = || texts.next().unwrap_or_default();
        let expected = text();
        let found = text();
        let wanted = text();
        let given = text();
        let obvious = expected.chars().count() + found.chars().count() < OBVIOUS;
        let parts_differ = !obvious && (&wanted, &given) != (&expected, &found);
        Self {
            parts: parts_differ.then_some((wanted, given)),
            hint: suggest_fix(types, whole, parts),
            expected,
            found,
        }
    }
}

const TOO_FEW: &str = "the function is given too few arguments";

/// Returns a suggested fix if the mismatch between the expected and the actual type in `whole`,
/// which differ in `parts`, looks like a common error.
fn suggest_fix(types: &Types, whole: (TyId, TyId), parts: (TyId, TyId)) -> Option<&'static str> {
    if let (View::Con(Con::Class, [w]), View::Con(Con::Class, [g])) =
        (types.view(whole.0), types.view(whole.1))
        && types.is_interface(*w)
    {
        return Some(match types.view(*g) {
            View::Con(Con::Arrow, _) => TOO_FEW,
            _ => "a class that sends produces instructions: compose it with `m'send`",
        });
    }
    if types.is_interface(parts.0) {
        return Some(match types.view(parts.1) {
            View::Con(Con::Arrow, _) => "a send takes a location and then a body: `m'send l value`",
            View::Con(Con::Bag, [sent]) if types.is_interface(*sent) => {
                "`m'broadcast` returns a bag: remove the braces around it"
            }
            _ => "an instruction is made by sending, as in `m'send l value`",
        });
    }
    let same = |one: TyId, other: TyId| types.follow_links(one) == types.follow_links(other);
    let is_class = |ty: TyId| matches!(types.view(ty), View::Con(Con::Class, _));
    let at_the_top = same(whole.0, parts.0) && same(whole.1, parts.1);
    suggest_conversion(types, parts).or_else(|| match (types.view(parts.0), types.view(parts.1)) {
        (View::Con(wanted, _), View::Con(given, of)) if at_the_top => {
            suggest_for_constructors(types, parts.0, wanted, given, of)
        }
        _ if is_class(whole.0) && is_class(whole.1) => {
            Some("give its values another type by composition, as in `(\\slf.\\x. {y}) o (X)`")
        }
        _ => None,
    })
}

/// Suggests the syntax that converts the actual type `parts.1` to the expected type `parts.0`, such
/// as `{value}` for a bag.
fn suggest_conversion(types: &Types, parts: (TyId, TyId)) -> Option<&'static str> {
    match (types.view(parts.0), types.view(parts.1)) {
        (View::Con(Con::Sum, [left, _]), _) if could_be_element(types, *left, parts.1) => {
            Some("a value of the left type is written `inl value`")
        }
        (View::Con(Con::Sum, [_, right]), _) if could_be_element(types, *right, parts.1) => {
            Some("a value of the right type is written `inr value`")
        }
        (View::Con(Con::Bag, [element]), _) if could_be_element(types, *element, parts.1) => {
            Some("a bag of one value is written `{value}`")
        }
        (View::Con(Con::List, [element]), View::Con(Con::String, _))
            if types.view(*element) == View::Var =>
        {
            Some("strings can be compared and sent, but not joined or taken apart")
        }
        (View::Con(Con::List, [element]), _) if could_be_element(types, *element, parts.1) => {
            Some("a list of one value is written `[value]`")
        }
        (View::Con(Con::Bag, _), View::Con(Con::List, _)) => {
            Some("a bag is written `{a; b}`, and `(xs/~)` is the bag of a list")
        }
        (View::Con(Con::List, _), View::Con(Con::Bag, _)) => {
            Some("a list is written `[a; b]`; a bag has no order, so it cannot become a list")
        }
        (View::Con(Con::Class, _), View::Con(Con::Bag, _)) => {
            Some("a bag is not a class: compose a function with a class, as in `f o (X)`")
        }
        (View::Con(Con::Class, _), View::Con(Con::Arrow, _)) => {
            Some("a function is not a class: compose it with one, as in `f o (X)`")
        }
        (View::Con(wanted, _), View::Con(Con::Class, _)) if *wanted != Con::Class => Some(
            "a class is not a value: its values reach a function by composition, as in `f o (X)`",
        ),
        (View::Con(Con::Arrow, _), View::Con(Con::Deq, _)) => {
            Some("write `(eqof d)` for the comparison function of the decider `d`")
        }
        (View::Con(Con::Nat, _), View::Con(Con::Int, _)) => {
            Some("an `Int` may be negative: write `Int` instead of `Nat` in the declaration")
        }
        (View::Con(Con::Prop, _), View::Con(Con::Bool, _)) => {
            Some("negate a `Bool` with `!`, or make it a proposition with `assert`")
        }
        (View::Con(Con::Deq, _), View::Con(..)) => {
            Some("write a decider: `(op =)`, or the `d` of `parameter T, d : Type * T Deq`")
        }
        (View::Con(wanted, _), View::Con(Con::Arrow, _)) if *wanted != Con::Arrow => Some(TOO_FEW),
        _ => None,
    }
}

/// Suggests a fix for a value whose outermost type constructor is `given`, with the arguments `of`,
/// where `wanted` is expected.
fn suggest_for_constructors(
    types: &Types,
    wanted_type: TyId,
    wanted: &Con,
    given: &Con,
    of: &[TyId],
) -> Option<&'static str> {
    Some(match (wanted, given) {
        (_, Con::Type) => "a type is not a value: declare a value of it, as in `parameter x : T`",
        (Con::Class, Con::Bool) => {
            "operators such as `||` join classes: write `or` or `&` between values of type `Bool`"
        }
        (Con::Class, _) => {
            "a value is not a class: use it inside the function of a composition, as in `f o (X)`"
        }
        (Con::Bool, Con::Prop | Con::Event | Con::Msg) => return None,
        (Con::Bool, Con::Int) => "a number is not a `Bool`: compare it, as in `n > 0`",
        (Con::Bool, _) => "a condition compares values, as in `x = y`",
        (Con::Int | Con::Nat, Con::Bool) => {
            "to turn a `Bool` into a number, write `if b then 1 else 0`"
        }
        (Con::Int | Con::Nat, Con::String) => {
            "a string is not a number: strings can only be compared and sent"
        }
        (Con::Loc, Con::Tok | Con::String | Con::Int) => {
            "a location cannot be written as a literal: declare it, as in `parameter l : Loc`"
        }
        (Con::String, Con::Tok) => "a string is written between double quotes: `\"a\"`",
        (Con::Tok, Con::String) => "a token is written between back quotes: `` `a` ``",
        (Con::Unit, _) => "the value of type `Unit` is written `()`",
        (Con::Arrow, _) => "write a function, as in `\\x. value`",
        (Con::Product, Con::Product) => {
            "tuples nest to the right: `((a, b), c)` differs from `(a, b, c)`"
        }
        (Con::Product, _) => "write a tuple, as in `(a, b)`",
        (Con::Sum, _) => "write `inl value` or `inr value`",
        (_, Con::Product) => "take the tuple apart: `let (a, b) = t in …`, `fst t`, `snd t`",
        (_, Con::Sum) => "take the value apart: `case x of inl a => … of inr b => …`",
        (_, Con::Bag | Con::List)
            if of.iter().any(|element| types.has_same_constructor(*element, wanted_type)) =>
        {
            "this is a collection of such values: apply a function to each element"
        }
        _ => return None,
    })
}

/// Returns whether a value of type `given` could be an element of type `element`: the types are
/// equal, or `element` is unknown. Collections, classes and functions never count.
fn could_be_element(types: &Types, element: TyId, given: TyId) -> bool {
    match (types.view(element), types.view(given)) {
        (
            _,
            View::Con(Con::Arrow | Con::Class | Con::List | Con::Bag, _)
            | View::Var
            | View::Generic(_),
        ) => false,
        (View::Var, View::Con(..)) => true,
        (View::Con(..) | View::Generic(_), View::Con(..)) => {
            types.show(element) == types.show(given)
        }
    }
}
