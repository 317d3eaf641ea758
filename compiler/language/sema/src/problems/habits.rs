//! Diagnostics about syntax of other languages.

use evc_base::{Diagnostic, Edit, Span, codes};

/// Builds the error for applying the list operator `++` to bags. `bags` has the span and type of
/// each operand that is known to be a bag.
pub fn append_of_bags(operator: Span, bags: &[(Span, String)]) -> Diagnostic {
    let found = Diagnostic::error(codes::TYPE_MISMATCH, operator, "`++` joins lists, not bags")
        .here("takes two lists");
    let label = |found: Diagnostic, (place, ty): &(Span, String)| {
        found.label(*place, format!("this is `{ty}`"))
    };
    bags.iter()
        .fold(found, label)
        .help("write `bag-append a b`, which `import bag-append` brings into scope")
}

/// Builds the error for `a || b`, which combines classes, where a `Bool` is needed.
pub fn classes_as_condition(operator: Span) -> Diagnostic {
    Diagnostic::error(codes::TYPE_MISMATCH, operator, "`||` combines classes")
        .here("gives a class, but a `Bool` is needed here")
        .help("write `or` between values of type `Bool`")
        .instead("or")
}

/// Builds the error for `x :: xs`, which evml parses as `x` applied to the type `xs`.
pub fn cons_as_type(span: Span) -> Diagnostic {
    let title = "`::` gives a type as an argument; it does not add an element to a list";
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here("read as a type")
        .help("write `x . xs` for a list that begins with `x`")
}

/// Builds the error for indexing a map or a list of the type `found` with `m[k]`.
pub fn bracket_indexing(span: Span, found: &str, is_map: bool) -> Diagnostic {
    let help = if is_map {
        "for `m[k]`, write `(map-at k m)`, which faults without the key, or `(map-find k m)`, \
             which gives an option"
    } else {
        "for `xs[i]`, write `(nth i xs)`, which gives an option"
    };
    Diagnostic::error(codes::TYPE_MISMATCH, span, "brackets do not select an element")
        .here(format!("this gives a list as an argument to a value of type `{found}`"))
        .help(help)
}

/// Builds the error for type arguments after the type's name, as in `List<Int>` or `List Int`.
/// `right` is the correct syntax.
pub fn type_arguments_after_name(span: Span, name: &str, right: &str) -> Diagnostic {
    let title = format!("the type arguments of `{name}` must come before its name");
    Diagnostic::error(codes::TYPE_ARITY, span, title)
        .here("written in the wrong order")
        .help(format!("write `{right}`"))
        .edit(Edit::Replace(span, right.to_owned()))
}

/// The end of the help text that suggests a broadcast when `m'send` receives a bag of locations.
pub const SENT_TO_SEVERAL: &str =
    "which sends to each of them; it gives a bag, and needs no braces";

/// The help text for calling a curried function with a tuple, as in `f (a, b)`.
pub const ARGUMENTS_IN_TUPLE: &str =
    "the function takes one argument after the other: write `f a b`, not `f (a, b)`";

/// Returns the help text for `{x}` or `[x]` where `x` alone is expected.
pub fn needless_wrapping_help(is_bag: bool) -> String {
    let signs = if is_bag { "braces" } else { "brackets" };
    format!("a single value is expected: remove the {signs} around it")
}

/// Returns the help text for a send of `message` whose destination is a number.
pub fn numeric_destination_help(message: &str) -> String {
    format!("write `{message}'send l value`, or `{message}''send delay l value` to send it later")
}
