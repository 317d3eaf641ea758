//! Crashes in the settings: `NODE@STEP`, `NODE@STEP+MS` and `NODE@STEP+MS:kept`.

use evc_base::count_with_noun;
use evc_deployment::Deployment;
use evc_runtime::Loc;
use evc_runtime::sim::{Crash, Recovery, When, World};
use evc_runtime::{Process, Schema};

use crate::error::{Outcome, invalid_input_error};

/// Parses a crash of the form `NODE@STEP`, `NODE@STEP+MS` or `NODE@STEP+MS:kept`.
pub fn parse(text: &str, deployment: &Deployment) -> Outcome<Crash> {
    let form = || {
        invalid_input_error(format!(
            "a crash is `NODE@STEP`, as in `n1@12`, or `NODE@STEP+MS` if the node recovers, as in \
             `n1@12+100` or `n1@12+100:kept`, not `{text}`"
        ))
    };
    let (node, rest) = text.split_once('@').ok_or_else(form)?;
    let (step, recovery) = match rest.split_once('+') {
        None => (rest, None),
        Some((step, after)) => {
            let (after_ms, recovery) = match after.split_once(':') {
                None | Some((_, "fresh")) => (after.trim_end_matches(":fresh"), Recovery::Fresh),
                Some((after_ms, "kept")) => (after_ms, Recovery::Kept),
                Some(_) => return Err(form()),
            };
            (step, Some((after_ms.parse().map_err(|_| form())?, recovery)))
        }
    };
    let when = When::Step(step.parse().map_err(|_| form())?);
    Ok(Crash { loc: node_named(node, deployment)?, when, recovery })
}

/// Returns the node called `name`. Fails if the location is unknown or external.
pub fn node_named(name: &str, deployment: &Deployment) -> Outcome<Loc> {
    let loc = deployment.named(name)?;
    if deployment.config.external().any(|external| external == loc) {
        return Err(invalid_input_error(format!("`{name}` is external: only nodes crash")));
    }
    Ok(loc)
}

/// Returns a note for each scheduled crash that did not take place, one per line.
pub fn notes_on_missed_crashes<P: Process, S: Schema<Msg = P::Msg>>(world: &World<P, S>) -> String {
    let at = |crash: &Crash| match crash.when {
        When::Step(step) => format!("`{}` does not crash at step {step}", crash.loc),
        When::Time(ms) => format!("`{}` does not crash at {ms} ms", crash.loc),
    };
    let (late, twice) = world.crashes_left();
    let steps = count_with_noun(world.steps(), "step");
    let now_ms = world.now_ms();
    let late = late.iter().map(|crash| match crash.when {
        When::Step(_) => format!("{}: the run has only {steps}\n", at(crash)),
        When::Time(_) => format!("{}: the run ends at {now_ms} ms\n", at(crash)),
    });
    let twice = twice.iter().map(|crash| format!("{}: it had crashed before\n", at(crash)));
    late.chain(twice).collect()
}
