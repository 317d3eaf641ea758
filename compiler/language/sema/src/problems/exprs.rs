//! Diagnostics about expressions: class forms, collections, propositions and others.

use evc_base::{Diagnostic, Edit, Span, codes};
use smol_str::SmolStr;

use crate::mismatch::Mismatch;

/// How many arguments a function takes and how many it is given.
#[derive(Clone, Copy, Debug)]
pub struct Arity {
    /// The number of arguments that it takes.
    pub takes: usize,
    /// The number of arguments that it is given.
    pub given: usize,
}

impl Arity {
    /// Returns the diagnostic title "this function takes N arguments, but it is given M".
    fn title(self) -> String {
        let Self { takes, given } = self;
        let arguments = if takes == 1 { "argument" } else { "arguments" };
        format!("this function takes {takes} {arguments}, but it is given {given}")
    }
}

/// Builds the error for a function that takes fewer arguments than its class form passes.
pub fn too_few_parameters(
    span: Span,
    arity: Arity,
    form: Span,
    gives: &str,
    order: &str,
) -> Diagnostic {
    Diagnostic::error(codes::TYPE_MISMATCH, span, arity.title())
        .here("takes too few arguments")
        .label(form, gives)
        .help(order)
}

/// Builds the error for a function that takes more arguments than its class form passes.
pub fn too_many_parameters(span: Span, arity: Arity, form: Span, gives: &str) -> Diagnostic {
    Diagnostic::error(codes::TYPE_MISMATCH, span, arity.title())
        .here("takes too many arguments")
        .label(form, gives)
        .help("remove a parameter; in a composition, you can add a class instead")
}

/// Builds the error for a plain value where a class form needs a function.
pub fn form_needs_function(
    span: Span,
    wanted: &str,
    found: &str,
    form: Span,
    gives: &str,
    wrap: &str,
) -> Diagnostic {
    Diagnostic::error(codes::TYPE_MISMATCH, span, "type mismatch")
        .here(format!("this is `{found}`"))
        .label(form, gives)
        .expected(format!("`{wanted}`"), format!("`{found}`"))
        .help(wrap)
}

/// Builds the error for a function whose parameter `at` has the type `taken`, while its class form
/// passes the type `given`.
pub fn wrong_parameter(
    span: Span,
    at: usize,
    wanted: &str,
    found: &str,
    given: &str,
    taken: &str,
    place: Span,
    why: &str,
    help: Option<&str>,
) -> Diagnostic {
    let which = match at {
        0 => "first".to_owned(),
        1 => "second".to_owned(),
        2 => "third".to_owned(),
        _ => format!("{}th", at + 1),
    };
    Diagnostic::error(codes::TYPE_MISMATCH, span, "type mismatch")
        .here(format!("its {which} argument is `{taken}`, but it is given `{given}`"))
        .label(place, why)
        .expected(format!("`{wanted}`"), format!("`{found}`"))
        .help(match help {
            Some(help) => help.to_owned(),
            None => format!("let the function take `{given}` as its {which} argument"),
        })
}

/// Builds the error for `A || f o X`, which parses as `(A || f) o X`. `function` is the span of
/// `f`.
pub fn operator_in_composition(
    span: Span,
    function: Span,
    op: &str,
    composition: Span,
) -> Diagnostic {
    let title = format!("a class made by `{op}` is not a function and cannot be composed");
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here("all of this stands to the left of `o`")
        .label(composition, "`o` binds less tightly than every operator")
        .help(format!("put the composition in parentheses, as in `A {op} (f o (X))`"))
        .edit(Edit::Replace(Span { end: function.start, ..function }, "(".to_owned()))
        .edit(Edit::Replace(composition.after(), ")".to_owned()))
}

/// Builds the error for `Prior(self)` in a composition of bags (`O`), where it has no meaning.
pub fn prior_self_in_bag_composition(span: Span) -> Diagnostic {
    let title = "`Prior(self)` has no meaning in a composition of bags";
    Diagnostic::error(codes::BAD_RECURSION, span, title)
        .here("only `o` gives a function its prior values")
        .help("compose with `o`, as in `f o (X, Prior(self))`")
}

/// Builds the error for a function that returns another type than its class form needs.
pub fn wrong_result(span: Span, mismatch: &Mismatch, reason: Option<(Span, String)>) -> Diagnostic {
    let Mismatch { expected, found, hint, .. } = mismatch;
    let error = Diagnostic::error(codes::TYPE_MISMATCH, span, "type mismatch")
        .expected(format!("`{expected}`"), format!("`{found}`"))
        .help(match hint {
            Some(hint) => (*hint).to_owned(),
            None => format!("let the function return `{expected}`"),
        });
    match reason {
        Some((place, why)) if place.to(span) == place => {
            error.here(format!("this returns `{found}`, but {why}"))
        }
        Some((place, why)) => error.here(format!("this returns `{found}`")).label(place, why),
        None => error.here(format!("this returns `{found}`")),
    }
}

/// Builds the error for a function that takes two of the arguments of its class form in the wrong
/// order.
pub fn swapped_parameters(span: Span, form: Span, gives: &str, order: &str) -> Diagnostic {
    let title = "these parameters take their arguments in the wrong order";
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here("each pattern fits the other's argument")
        .label(form, gives)
        .help(order)
}

/// Builds the error for a transition that is written after the class that triggers it, instead of
/// before.
pub fn transition_after_class(transition: Span, class: Span) -> Diagnostic {
    let title = "a transition must come before the class that triggers it";
    Diagnostic::error(codes::TYPE_MISMATCH, transition, title)
        .here("a function where the class is expected")
        .label(class, "a class where the transition is expected")
        .help(
            "write the initial state, then each transition and its class, as in `State (i, t, X)`",
        )
}

/// Builds the error for applying an event class to an argument as if it were a function.
pub fn class_applied(span: Span, found: &str, argument: Span) -> Diagnostic {
    Diagnostic::error(
        codes::TYPE_MISMATCH,
        span,
        "only a function can be given an argument",
    )
    .here(format!("this is `{found}`"))
    .label(argument, "the argument")
    .expected("a function", format!("`{found}`"))
    .help("a class takes no argument: its values reach a function by composition, as in `f o (X)`")
}

/// Builds the error for `not a = b`, which negates only `a`.
pub fn negation_of_operand(span: Span, op: Span) -> Diagnostic {
    let title = "`not` applies only to what directly follows it";
    Diagnostic::error(codes::NOT_A_PROPOSITION, span, title)
        .here("negated before it is compared")
        .label(op, "compares the negation")
        .help("put the comparison in parentheses and negate it with `!`, as in `!(x = y)`")
}

/// Builds the error for a `case` that does not cover the value `missing`. It suggests adding `arm`,
/// or parenthesising the `nested` case if there is one.
pub fn not_exhaustive(
    case: Span,
    value: Span,
    missing: &str,
    arm: &str,
    nested: Option<Span>,
) -> Diagnostic {
    let (title, here) = if missing == "_" {
        ("this `case` has no arm for other values".to_owned(), "can have other values".to_owned())
    } else {
        (format!("this `case` has no arm for `{missing}`"), format!("can be `{missing}`"))
    };
    let found = Diagnostic::error(codes::NOT_EXHAUSTIVE, value, title).here(here);
    match nested {
        Some(inner) => found
            .label(inner, "this `case` takes all the arms after it")
            .help("put the inner `case` in parentheses"),
        None => found
            .help(format!("add the arm `of {arm} => …` at the end"))
            .edit(Edit::Replace(case.after(), format!(" of {arm} => any(())"))),
    }
}

/// Builds the error for an arm of a `case` that lacks its `of` and so parses as a part of the
/// previous arm.
pub fn arm_without_of(pattern: Span) -> Diagnostic {
    Diagnostic::error(codes::SYNTAX, pattern, "each arm of a `case` begins with `of`")
        .here("read as a part of the arm before it")
        .help("write `of` before this pattern")
        .edit(Edit::Replace(Span { end: pattern.start, ..pattern }, "of ".to_owned()))
}

/// Builds the error for a send that lacks an argument. `takes` is the send function's type, `lacks`
/// the type of the first missing argument, and `written` an example of a complete call.
pub fn send_without_argument(
    span: Span,
    name: &str,
    takes: &str,
    lacks: &str,
    written: &str,
) -> Diagnostic {
    let title = format!("`{name}` needs more arguments to be an instruction");
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here(format!("still takes `{lacks}`"))
        .expected("`Interface`", format!("`{takes}` with too few arguments"))
        .help(format!("write all its arguments, the body last, as in `{written}`"))
}

/// Builds the error for a broadcast, which is already a bag, that is written as an element of a
/// bag.
pub fn broadcast_in_bag(span: Span, name: &str) -> Diagnostic {
    let title = format!("`{name}` returns a bag of instructions, but stands in a bag");
    Diagnostic::error(codes::TYPE_MISMATCH, span, title)
        .here("this is `Interface Bag`")
        .expected("`Interface`", "`Interface Bag`")
        .help(format!("remove the braces: `{name} ls value` is already a bag"))
}

/// Builds the error for a `case` that is too large to check for exhaustiveness.
pub fn exhaustiveness_undecided(value: Span) -> Diagnostic {
    let title = "this `case` is too large to tell whether every value has an arm";
    Diagnostic::error(codes::NOT_EXHAUSTIVE, value, title)
        .here("the patterns have more combinations than the compiler can check")
        .help("add the arm `of _ => …` at the end")
}

/// What the name of a catch-all pattern variable denotes outside the `case`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Meant {
    /// A constructor.
    Constructor,
    /// Another value.
    Value,
}

/// Builds the error for an arm that earlier arms make unreachable. If the cause is a catch-all
/// variable that shadows a name, `meant` has that name and what it denotes outside.
pub fn redundant_arm(arm: Span, earlier: Option<Span>, meant: Option<(&str, Meant)>) -> Diagnostic {
    let mut found = Diagnostic::error(codes::REDUNDANT_ARM, arm, "this arm is never reached")
        .here("matches no remaining value");
    if let Some(earlier) = earlier {
        found = found.label(earlier, "matches every remaining value");
    }
    match meant {
        Some((name, Meant::Constructor)) => found.help(format!(
            "`{name}` alone is a new variable: a constructor is matched with its argument, as in \
             `{name} _`"
        )),
        Some((name, Meant::Value)) => found.help(format!(
            "`{name}` is a new variable here: compare with the other `{name}` in an `if`"
        )),
        None => found.help("remove the arm, or move it up"),
    }
}

/// Builds the warning for a `case` that is too large to check for unreachable arms.
pub fn reachability_undecided(value: Span) -> Diagnostic {
    let title = "this `case` is too large to tell whether all its arms are reached";
    Diagnostic::warning(codes::REDUNDANT_ARM, value, title)
        .here("the patterns have more combinations than the compiler can check")
        .help("take the value apart in several steps")
}

/// Builds the error for a constructor in a pattern that must match every value. `test` is the
/// suggested way to test for the constructor.
pub fn constructor_outside_case(span: Span, name: &str, test: &str) -> Diagnostic {
    let title = format!("the constructor `{name}` cannot be matched here");
    Diagnostic::error(codes::ILLEGAL_PATTERN, span, title)
        .here("would be a new variable, which matches every value")
        .expected("a variable, `_`, `()`, or a tuple or record of these", "a constructor")
        .help(format!("bind a variable `x`, and test it with `{test}`"))
}

/// Builds the error for a name that a pattern uses as a constructor but that is not one.
pub fn unknown_constructor(span: Span, name: &str, similar: Option<&str>) -> Diagnostic {
    let title = format!("`{name}` is not a constructor");
    let found = Diagnostic::error(codes::UNKNOWN_NAME, span, title)
        .here("no data type in scope has a constructor of this name");
    match similar {
        Some(similar) => found.did_you_mean(similar),
        None => found.help("match with `inl p`, `inr p` or a constructor that `data` declares"),
    }
}

/// Builds the error for a pattern that matches the type `found` where the value has the type
/// `expected`.
pub fn wrong_pattern(
    span: Span,
    expected: &str,
    found: &str,
    reason: Option<(Span, String)>,
    help: String,
) -> Diagnostic {
    let error = Diagnostic::error(codes::TYPE_MISMATCH, span, "type mismatch")
        .here(format!("this matches `{found}`"))
        .expected(format!("`{expected}`"), format!("`{found}`"))
        .help(help);
    match reason {
        Some((place, why)) => error.label(place, why),
        None => error,
    }
}

/// Builds the error for a real number used as a pattern.
pub fn real_pattern(span: Span) -> Diagnostic {
    Diagnostic::error(codes::ILLEGAL_PATTERN, span, "a real number cannot be matched")
        .here("real numbers have no equality")
        .help("match with a variable or `_`")
}

/// Builds the error for a list pattern with more than `most` elements.
pub fn list_pattern_too_long(span: Span, most: usize) -> Diagnostic {
    let title = format!("this list pattern has more than {most} elements");
    Diagnostic::error(codes::NESTED_TOO_DEEPLY, span, title)
        .here("has more elements than the compiler can check")
        .help("match the first elements, as in `a . b . rest`")
}

/// Builds the error for a proposition where a `Bool` is needed.
pub fn proposition_as_condition(
    span: Span,
    reason: Option<(Span, String)>,
    help: &str,
) -> Diagnostic {
    let error = Diagnostic::error(codes::TYPE_MISMATCH, span, "type mismatch")
        .here("a proposition has no value at run time")
        .expected("`Bool`", "`Prop`")
        .help(help);
    match reason {
        Some((place, why)) if place != span => error.label(place, why),
        _ => error,
    }
}

/// Builds the error for a value that is neither a `Bool` nor a proposition where a proposition is
/// needed.
pub fn not_a_proposition(span: Span, found: &str, help: &str) -> Diagnostic {
    Diagnostic::error(codes::NOT_A_PROPOSITION, span, "this is not a proposition")
        .here(format!("this is `{found}`"))
        .expected("a proposition or a `Bool`", format!("`{found}`"))
        .help(help)
}

/// An operator of `Bool`.
#[derive(Clone, Copy, Debug)]
pub enum BooleanOperator {
    /// `!`, with its source location.
    Not(Span),
    /// `&`
    And,
    /// `or`
    Or,
}

/// Builds the error for applying `!`, `&` or `or` to a proposition, and suggests the logical
/// operator.
pub fn boolean_of_proposition(operator: BooleanOperator, whole: Span, operand: Span) -> Diagnostic {
    let error = |span: Span, wrong: &str, right: &str| {
        let title = format!("`{wrong}` does not apply to propositions");
        Diagnostic::error(codes::NOT_A_PROPOSITION, span, title)
            .here(format!("`{wrong}` is an operator of `Bool`"))
            .label(operand, "this is a proposition")
            .expected("`Bool`", "`Prop`")
            .help(format!("write `{right}` instead of `{wrong}`"))
    };
    match operator {
        BooleanOperator::Not(sign) if sign.end == operand.start => {
            error(sign, "!", "not").instead("not ")
        }
        BooleanOperator::Not(sign) => error(sign, "!", "not").instead("not"),
        BooleanOperator::And => error(whole, "&", "/\\"),
        BooleanOperator::Or => error(whole, "or", "\\/"),
    }
}

/// Builds the error for applying `not`, which negates propositions, to a `Bool`.
pub fn not_of_bool(span: Span, argument: Span) -> Diagnostic {
    Diagnostic::error(codes::NOT_A_PROPOSITION, argument, "`not` takes a proposition")
        .here("this is `Bool`")
        .label(span, "negates a proposition")
        .expected("a proposition", "`Bool`")
        .help("negate a `Bool` with `!`, or make it a proposition with `assert`")
}

/// Builds the error for a `MSG` whose header belongs to no declared message.
pub fn unknown_header(span: Span, header: &str, similar: Option<&str>) -> Diagnostic {
    let title = format!("no message has the header ``{header}``");
    Diagnostic::error(codes::UNKNOWN_HEADER, span, title).here("not declared above").help(
        match similar {
            Some(similar) => format!("did you mean ``{similar}``?"),
            None => format!("declare a message with it, as in `internal m, ``{header}`` : T`"),
        },
    )
}

/// Builds the error for an unknown message name. `names` lists all declared messages.
pub fn unknown_message(
    span: Span,
    name: &str,
    similar: Option<&SmolStr>,
    names: &[&SmolStr],
) -> Diagnostic {
    let help = match (similar, names) {
        (Some(similar), _) => format!("did you mean `{similar}`?"),
        (None, []) => "declare one, as in `input m : Int`".to_owned(),
        (None, names) => evc_base::unknown_name_hint(name, "message", "messages", names),
    };
    Diagnostic::error(codes::UNKNOWN_MESSAGE, span, format!("there is no message `{name}`"))
        .here("not declared")
        .help(help)
}

/// Builds the error for a key that occurs twice in a map literal.
pub fn duplicate_key(span: Span, first: Span) -> Diagnostic {
    Diagnostic::error(codes::DUPLICATE_KEY, span, "this map has the same key twice")
        .here("the second")
        .label(first, "the first")
        .help("remove one of the two, or change a key")
}

/// Builds the error for applying `/~`, which converts a list to a bag, to a bag.
pub fn already_a_bag(span: Span, found: &str) -> Diagnostic {
    Diagnostic::error(codes::TYPE_MISMATCH, span, "type mismatch")
        .here(format!("this is `{found}`, but `/~` makes a bag of a list"))
        .expected("a list", format!("`{found}`"))
        .help("remove `/~`: this is already a bag")
}

/// Builds the error for a tuple that does not have the expected number of `components`.
pub fn wrong_tuple_length(
    span: Span,
    expected: &str,
    found: &str,
    reason: Option<(Span, String)>,
    components: usize,
) -> Diagnostic {
    let error = Diagnostic::error(codes::TYPE_MISMATCH, span, "type mismatch")
        .here(format!("this is `{found}`"))
        .expected(format!("`{expected}`"), format!("`{found}`"))
        .help(format!("write a tuple of {components} components"));
    match reason {
        Some((place, why)) if place.to(span) != place => error.label(place, why),
        _ => error,
    }
}
