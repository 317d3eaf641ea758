//! Reads the traces that `--follow` uses to guide a run, and reports how many of their steps the
//! run took.

use std::path::PathBuf;

use evc_base::count_with_noun;
use evc_deployment::advice::{Advice, Ending, Followed};
use evc_sim::Recorded;
use serde::Serialize;

use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::left_out::{LeftOut, Omission, OmissionKind};

/// The help for a file that `--follow` cannot use.
const RIGHT_USE: &str = "`--follow` takes a run of this specification, or of an earlier version of \
                         it, on the same nodes: record one with `--trace FILE`, as in `evc verify \
                         SPECIFICATION --config CONFIG --trace FILE`";

/// Reads the trace in `paths` as advice that guides a run. A trace of real nodes consists of one
/// file per program.
pub(crate) fn read_advice(
    paths: &[PathBuf],
    deployment: &Deployment,
    host: &dyn Host,
) -> Result<Advice> {
    let mut texts = Vec::new();
    for path in paths {
        texts.push((path.display().to_string(), deployment.files.text(path)?));
    }
    let refusal = |error| Error::from(error).help(RIGHT_USE);
    let recorded = Recorded::from_texts(texts, &deployment.config).map_err(refusal)?;
    for note in recorded.notes.lines() {
        host.note(note);
    }
    Advice::from_trace(recorded.name(), &recorded.parse_all_steps().map_err(refusal)?, deployment)
        .map_err(|reason| Error::input(reason).help(RIGHT_USE))
}

/// Returns the report line, without a newline, that says how many steps of the followed trace a run
/// took and skipped.
pub(crate) fn followed_line(followed: &Followed) -> String {
    let Followed { name, steps, taken, skipped, added_requests, .. } = followed;
    let steps = count_with_noun(*steps as u64, "step");
    let skipped = match &skipped[..] {
        [] => "no step was skipped".to_owned(),
        [only] => format!("step {only} was skipped"),
        [first, ..] => format!("{} steps were skipped, starting with step {first}", skipped.len()),
    };
    let mut line = format!("followed: {taken} of {steps} of `{name}`; {skipped}");
    if *added_requests > 0 {
        let requests = count_with_noun(*added_requests as u64, "request");
        line += &format!("; to follow the trace, evc allowed {requests} beyond `[[clients]]`");
    }
    line
}

/// Lists the parts of a followed trace that the run has not taken. A part that is no longer
/// possible is accepted, because that is what a mend should achieve. A part that was not tried is
/// not.
pub(crate) fn omissions(followed: &Followed) -> LeftOut {
    let name = &followed.name;
    let part = |part: &str, reason: &str| {
        Omission::described(OmissionKind::Run, format!("{part} of `{name}`"), reason)
    };
    let steps = |count: usize| count_with_noun(count as u64, "step");
    let mut left_out = LeftOut::default();
    if !followed.skipped.is_empty() {
        left_out.add(part(&steps(followed.skipped.len()), "no such step is possible").accepted());
    }
    let untried = followed.steps - followed.next_step();
    if untried > 0 {
        let last = format!("the last {}", steps(untried));
        left_out.add(part(&last, "the run has reached its limit of steps"));
    }
    left_out.add(match followed.ending {
        Ending::Kept => return left_out,
        Ending::NotComplete => part("the end", "more has to happen there").accepted(),
        Ending::NoCycle => part("the cycle", "no fair run can repeat it").accepted(),
        Ending::OtherState => part(
            "the cycle",
            "its steps are possible, but end in another state than they begin in; `evc verify` \
             without `--follow` decides whether a run repeats forever",
        ),
        Ending::Unstated => part(
            "the end",
            "the trace does not say how its run goes on; `evc verify` without `--follow` decides \
             the claims",
        ),
    });
    left_out
}

/// The numbers of steps that a run took and skipped in a followed trace, as a field of a JSON
/// report.
#[derive(Serialize)]
pub(crate) struct Member {
    steps: usize,
    taken: usize,
    skipped: Vec<usize>,
    added_requests: usize,
}

impl Member {
    pub(crate) fn from_followed(followed: &Followed) -> Self {
        let &Followed { steps, taken, added_requests, .. } = followed;
        Self { steps, taken, skipped: followed.skipped.clone(), added_requests }
    }
}
