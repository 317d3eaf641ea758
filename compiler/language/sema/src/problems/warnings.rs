//! Warnings about valid code that is probably a bug.

use evc_base::{Diagnostic, Span, codes};

use crate::hir::{Direction, Message};

/// Builds the warning for an unused declaration. `what` is its kind, such as "parameter".
pub fn unused_declaration(span: Span, what: &str, name: &str, help: &str) -> Diagnostic {
    Diagnostic::warning(codes::UNUSED, span, format!("unused {what} `{name}`"))
        .here("never used")
        .help(help)
}

/// Builds the warning for a definition that a later definition of the same name shadows before it
/// is used.
pub fn shadowed_before_use(span: Span, what: &str, name: &str, by: Span) -> Diagnostic {
    Diagnostic::warning(codes::UNUSED, span, format!("unused {what} `{name}`"))
        .here("hidden before anything uses it")
        .label(by, "hidden by this one")
        .help("remove it, or give one of the two another name")
}

/// Builds the warning for a message that no class in `main` sends.
pub fn never_sent(message: &Message) -> Diagnostic {
    let name = &message.name;
    let (what, help) = match message.direction {
        Direction::Output => ("output", format!("send it with `{name}'send`, or remove it")),
        Direction::Internal | Direction::Input | Direction::Action => (
            "internal message",
            format!("send it with `{name}'send`, or declare it as `input` if clients send it"),
        ),
    };
    let title = format!("the {what} `{name}` is never sent");
    Diagnostic::warning(codes::NEVER_SENT, message.span, title)
        .here("no class in `main` sends it")
        .help(help)
}

/// Builds the warning for a message that no class in `main` handles.
pub fn never_received(message: &Message) -> Diagnostic {
    let name = &message.name;
    let (what, help) = match message.direction {
        Direction::Input => {
            ("input", format!("handle it in a class with `{name}'base`, or remove it"))
        }
        Direction::Internal | Direction::Output | Direction::Action => (
            "internal message",
            format!(
                "handle it with `{name}'base`, or declare it as `output` if it goes to clients"
            ),
        ),
    };
    let title = format!("the {what} `{name}` is never received");
    Diagnostic::warning(codes::NEVER_RECEIVED, message.span, title)
        .here("no class in `main` handles it")
        .help(help)
}

/// Builds the warning for a message that processes always sign, but that a class at `base` receives
/// without checking the signature.
pub fn signature_ignored(message: &Message, base: Span) -> Diagnostic {
    let name = &message.name;
    let title = format!("no class checks the signatures of `{name}`");
    Diagnostic::warning(codes::SIGNATURE_IGNORED, base, title)
        .here("also recognises messages that no process has signed")
        .label(message.span, "processes always sign it")
        .help(format!("write `{name}'verify`, which recognises signed messages only"))
        .instead(format!("{name}'verify"))
}

/// Builds the warning that the class at `span` never produces a value, with the explanation `why`.
fn never_produces(span: Span, why: &str) -> Diagnostic {
    Diagnostic::warning(codes::NEVER_PRODUCES, span, "this class never produces").here(why)
}

/// Builds the warning for a composition whose input classes never produce at the same event.
/// `inputs` has the span of each class and a description of its events.
pub fn inputs_never_coincide(span: Span, inputs: Vec<(Span, String)>) -> Diagnostic {
    let why = "its classes never produce at the same event";
    let found = inputs
        .into_iter()
        .fold(never_produces(span, why), |found, (input, events)| found.label(input, events));
    found.help(
        "an event receives one message: keep the earlier message in a `Memory (…)`, and compose \
         with that class",
    )
}

/// Builds the warning for a composition whose function always returns the empty bag.
pub fn always_empty_bag(span: Span) -> Diagnostic {
    never_produces(span, "its function always gives the empty bag")
        .help("give a bag with a value, as in `{v}`, or write `Null` for a class without values")
}

/// Builds the warning for `Prior(self)` without a default, whose composition never produces a first
/// value.
pub fn prior_without_default(span: Span) -> Diagnostic {
    never_produces(span, "it has no previous value at first")
        .help("give it an initial value, as in `Prior(self)?{v}`")
}

/// Builds the warning for a class that `@` places at no location.
pub fn placed_nowhere(span: Span, places: Span) -> Diagnostic {
    never_produces(span, "runs nowhere")
        .label(places, "no location")
        .help("name the locations where it runs, as in `@ nodes`")
}

/// Builds the warning for `Skip` applied to a class that produces only at the first event.
pub fn skips_only_event(span: Span, inner: Span) -> Diagnostic {
    never_produces(span, "leaves out the first event")
        .label(inner, "produces at the first event only")
        .help("remove `Skip`")
}

/// Builds the warning for two transitions of one state that fire at the same event.
pub fn transitions_fire_together(span: Span, first: Span, header: Option<&str>) -> Diagnostic {
    let at = match header {
        Some(header) => format!("at `{header}`"),
        None => "at the same event".to_owned(),
    };
    let title = format!("two transitions of this state happen together {at}");
    Diagnostic::warning(codes::FIRE_TOGETHER, span, title)
        .here("produces at the same events")
        .label(first, "the other")
        .note("each is applied to the old state, so the state has two values from then on")
        .help("write one transition that does both, or make the classes exclude each other")
}

/// Builds the warning for a composition over a state that sends at every event, even at the
/// unrelated message `other`.
pub fn sends_at_every_event(span: Span, other: &str) -> Diagnostic {
    let title = "this class sends at every event of its location";
    Diagnostic::warning(codes::PRODUCES_ALWAYS, span, title)
        .here(format!("also at `{other}`, which changes nothing here"))
        .note("a `State` or `Memory` has a value at every event, not only when it changes")
        .help(
            "to send only when a message `m` arrives, add `m'base` to the composition, as in `f \
             o (m'base, S)`",
        )
}

/// Builds the warning for `Once` applied to a `State` or `Memory`, which ends at the first event.
pub fn once_of_state(span: Span, state: Span) -> Diagnostic {
    let title = "`Once` ends with the first event here";
    Diagnostic::warning(codes::PRODUCES_ALWAYS, span, title)
        .here("ends with the first event, whatever it is")
        .label(state, "has a value at every event")
        .help(
            "put `Once` around a composition that selects the event, as in `Once(f o (m'base, S))`",
        )
}

/// Builds the warning for `X until S` where `S` is a `State` or `Memory`, which ends `X` at the
/// first event.
pub fn until_state(span: Span, state: Span) -> Diagnostic {
    let title = "`until` ends with the first event here";
    Diagnostic::warning(codes::PRODUCES_ALWAYS, span, title)
        .here("ends with the first event, whatever it is")
        .label(state, "has a value at every event")
        .help("end it with a composition that selects the event, as in `f o (m'base, S)`")
}

/// Builds the warning for `S >>= F` where `S` is a `State` or `Memory`, which starts a sub-process
/// at every event.
pub fn delegation_by_state(span: Span, state: Span) -> Diagnostic {
    let title = "this class starts a sub-process at every event";
    Diagnostic::warning(codes::PRODUCES_ALWAYS, span, title)
        .here("whatever the event is")
        .label(state, "has a value at every event")
        .help("start it from a composition that selects the event, as in `f o (m'base, S)`")
}

/// Builds the warning for an output message that is sent to a process of the system instead of a
/// client.
pub fn output_stays_inside(span: Span, message: &Message, place: &str) -> Diagnostic {
    let name = &message.name;
    let title = format!("the output `{name}` is sent to a process of the system");
    Diagnostic::warning(codes::OUTPUT_STAYS_INSIDE, span, title)
        .here(place)
        .label(message.span, "declared as an output here")
        .help(format!("send it to a client, or declare it as `internal {name}`"))
}

/// Builds the warning for a send with a negative delay.
pub fn negative_delay(span: Span) -> Diagnostic {
    Diagnostic::warning(codes::NEGATIVE_DELAY, span, "this delay is negative")
        .here("a number of milliseconds from now")
        .help("write `0` or send without a delay, as in `m'send l value`")
}

/// Builds the warning for a variable that shadows a constructor.
pub fn hidden_constructor(span: Span, name: &str, help: &str) -> Diagnostic {
    let title = format!("the variable `{name}` hides a constructor");
    Diagnostic::warning(codes::HIDDEN_CONSTRUCTOR, span, title)
        .here("matches every value")
        .help(help)
}
