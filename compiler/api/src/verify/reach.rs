//! Handles the goals of `--reach`, which searches for a shortest run in which something happens.

use evc_base::{Diagnostic, codes, join_with_and};
use evc_claims::Automaton;
use evc_config::{ExpectedGoal, Word};
use evc_hir::Hir;
use evc_reference::judge::Violation;
use evc_reference::{Claim, Reference};
use evc_verify::{Found, Length, NoGoal, add_never_claim};

use crate::error::{Error, Result, unknown_name_help};
use crate::verdicts::violation_facts;

/// The help for an unknown goal name when no goal has a similar name.
const NAME_A_GOAL: &str = "name a condition, a definition of type `Prop`, a class or a message";

/// Adds to `hir` the claim that the goal `name` never happens, and returns it. A run that violates
/// this claim reaches the goal.
pub fn add_goal_claim(hir: &mut Hir, name: &str) -> Result<Claim> {
    add_never_claim(hir, name).map_err(|error| {
        let help = match &error {
            NoGoal::Unknown { name, known } => unknown_name_help(name, known, NAME_A_GOAL),
            NoGoal::Property(name) => {
                format!("without `--reach`, `evc verify` finds a run that violates `{name}`")
            }
            NoGoal::Other { .. } => {
                "define a proposition, such as `let goal = exists e : Event. X observes 1 @ e ;;`, \
                 and pass its name to `--reach`"
                    .to_owned()
            }
        };
        Error::input(format!("cannot search for `{name}`: {error}")).help(help)
    })
}

/// Returns an error if the name in `expected` is not a valid goal.
pub fn error_in_expectation(hir: &Hir, expected: &ExpectedGoal) -> Option<Diagnostic> {
    let Word { text: name, span } = &expected.name;
    let error = add_never_claim(&mut hir.clone(), name).err()?;
    let help = match &error {
        NoGoal::Unknown { known, .. } => unknown_name_help(name, known, NAME_A_GOAL),
        NoGoal::Property(_) => format!("write `{name} = \"held\"` or `{name} = \"violated\"`"),
        NoGoal::Other { .. } => NAME_A_GOAL.to_owned(),
    };
    let found = Diagnostic::error(codes::CONFIG_SYNTAX, *span, error.to_string());
    Some(
        found
            .here(format!("cannot be `{}`", ExpectedGoal::result_name(expected.is_reached)))
            .help(help),
    )
}

/// Fails if one of `names`, which should be claims, names a condition and no claim or definition.
pub fn reject_condition_names(hir: &Hir, names: &[String]) -> Result {
    let is_claim = |name: &str| {
        let mut properties = hir.properties.iter();
        properties.any(|it| it.is_claim() && it.name == name)
            || hir.defs.iter().any(|definition| definition.name == name)
    };
    let Some(name) =
        names.iter().find(|name| hir.find_condition(name).is_some() && !is_claim(name))
    else {
        return Ok(());
    };
    Err(Error::input(format!("`{name}` is a condition, not a claim that evc can check"))
        .help(format!("`--reach {name}` finds a run in which it is true")))
}

/// Returns whether `name` is a valid goal for `--reach`.
pub fn is_goal(hir: &Hir, name: &str) -> bool {
    add_never_claim(&mut hir.clone(), name).is_ok()
}

/// Fails if later events can make `goal` false again, because no run then reaches it for good.
pub fn check(reference: &Reference, goal: Claim, name: &str) -> Result {
    match reference.at_ease(|reference| {
        Automaton::of_violation(reference, goal).map(|automaton| automaton.form.is_liveness)
    }) {
        Ok(true) => Err(Error::input(format!(
            "cannot search for `{name}`: `--reach` needs a goal that stays true, but later events \
             can make `{name}` false"
        ))
        .help("write the goal as something that happens: `exists e : Event. …`")),
        _ => Ok(()),
    }
}

/// Returns the sentences that say that the run `found` reaches `goal`, and at which events.
pub fn explain_reached_goal(goal: &str, violation: &Violation, found: &Found, hir: &Hir) -> String {
    let least = match found.length {
        _ if found.choices.is_empty() => " in its initial state".to_owned(),
        Length::Shortest if found.choices.len() == 1 => "; no shorter run does".to_owned(),
        Length::Shortest => {
            let steps = evc_base::count_with_noun(found.choices.len() as u64, "step");
            format!("; no run with fewer than {steps} does")
        }
        Length::Needed => "; no step can be removed from the run".to_owned(),
        Length::Any => String::new(),
    };
    let facts = join_with_and(&violation_facts(violation, hir));
    let facts = if facts.is_empty() { facts } else { format!("Here {facts}.\n") };
    format!("This run reaches `{goal}`{least}.\n{facts}")
}
