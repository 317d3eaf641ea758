//! The goal of a search for a shortest run in which something happens.

use evc_base::{Diagnostic, codes, joined};
use evc_claims::Automaton;
use evc_config::{ExpectedGoal, Word};
use evc_hir::Hir;
use evc_reference::judge::Violation;
use evc_reference::{Claim, Reference};
use evc_verify::{Found, Length, NoGoal, never};

use crate::error::{Error, Result, suggestion};
use crate::verdicts::facts;

/// The fix for a name that is no goal, if no goal has a similar name.
const NAME_A_GOAL: &str = "name a condition, a definition of type `Prop`, a class or a message";

/// The claim that the named thing never happens.
pub fn goal(hir: &mut Hir, name: &str) -> Result<Claim> {
    never(hir, name).map_err(|error| {
        let help = match &error {
            NoGoal::Unknown { name, known } => suggestion(name, known, NAME_A_GOAL),
            NoGoal::Property(name) => {
                format!("without `--reach`, `evc verify` finds a run that violates `{name}`")
            }
            NoGoal::Other { .. } => {
                "define what happens, such as `let it = exists e : Event. X observes 1 @ e ;;`, and \
                 pass its name to `--reach`"
                    .to_owned()
            }
        };
        Error::input(format!("cannot search for this: {error}")).help(help)
    })
}

/// Returns the error for an expectation whose name is not that of a goal.
pub fn error_in_expectation(hir: &Hir, expected: &ExpectedGoal) -> Option<Diagnostic> {
    let Word { text: name, span } = &expected.name;
    let error = never(&mut hir.clone(), name).err()?;
    let help = match &error {
        NoGoal::Unknown { known, .. } => suggestion(name, known, NAME_A_GOAL),
        NoGoal::Property(_) => format!("write `{name} = \"held\"` or `{name} = \"violated\"`"),
        NoGoal::Other { .. } => NAME_A_GOAL.to_owned(),
    };
    let found = Diagnostic::error(codes::CONFIG_SYNTAX, *span, error.to_string());
    Some(found.here(format!("cannot be `{}`", ExpectedGoal::word(expected.is_reached))).help(help))
}

/// Refuses the name of a condition where a claim is wanted, unless a claim has that name too.
pub fn refuse_conditions(hir: &Hir, names: &[String]) -> Result {
    let is_claim = |name: &str| {
        let mut properties = hir.properties.iter();
        properties.any(|it| it.is_claim() && it.name == name)
            || hir.defs.iter().any(|definition| definition.name == name)
    };
    let Some(name) = names.iter().find(|name| hir.condition(name).is_some() && !is_claim(name))
    else {
        return Ok(());
    };
    Err(Error::input(format!("`{name}` is a condition, which claims nothing"))
        .help(format!("`--reach {name}` finds a run in which it is true")))
}

/// Whether `--reach` takes a name.
pub fn is_goal(hir: &Hir, name: &str) -> bool {
    never(&mut hir.clone(), name).is_ok()
}

/// Refuses a goal that later events can undo: no run reaches it for good.
pub fn check(reference: &Reference, goal: Claim, name: &str) -> Result {
    match reference.at_ease(|reference| {
        Automaton::of_violation(reference, goal).map(|automaton| automaton.form.is_liveness)
    }) {
        Ok(true) => Err(Error::input(format!(
            "cannot search for this: after `{name}` has become true, later events can make it false"
        ))
        .help("say which events make it true: `exists e : Event. …`")),
        _ => Ok(()),
    }
}

/// Describes the event that reaches the goal, and its place.
pub fn explanation(goal: &str, violation: &Violation, found: &Found, hir: &Hir) -> String {
    let least = match found.length {
        _ if found.choices.is_empty() => " in its initial state".to_owned(),
        Length::Shortest => format!("; no run with fewer than {} steps does", found.choices.len()),
        Length::Needed => "; each of its steps is needed for that".to_owned(),
        Length::Any => String::new(),
    };
    let facts = joined(&facts(violation, hir));
    let facts = if facts.is_empty() { facts } else { format!("Here {facts}.\n") };
    format!("This run reaches `{goal}`{least}.\n{facts}")
}
