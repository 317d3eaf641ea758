//! Traces that runs take as advice: reading them, and the report on their steps.

use std::path::PathBuf;

use evc_base::counted;
use evc_deployment::advice::{Advice, Followed};
use evc_sim::Recorded;
use serde::Serialize;

use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;

/// The fix for a file that cannot be advice.
const RIGHT_USE: &str = "`--follow` takes a run of this specification, or of an earlier version of \
                         it, on the same nodes: record one with `--trace FILE`, as in `evc verify \
                         SPECIFICATION --config CONFIG --trace FILE`";

/// Reads a trace. A run of real nodes has one file for each program.
pub(crate) fn read(paths: &[PathBuf], deployment: &Deployment, host: &dyn Host) -> Result<Advice> {
    let mut texts = Vec::new();
    for path in paths {
        texts.push((path.display().to_string(), deployment.files.text(path)?));
    }
    let refusal = |error| Error::from(error).help(RIGHT_USE);
    let recorded = Recorded::of_texts(texts, &deployment.config).map_err(refusal)?;
    recorded.notes.lines().for_each(|note| host.note(note));
    Advice::read(recorded.name(), &recorded.whole().map_err(refusal)?, deployment)
        .map_err(|reason| Error::input(reason).help(RIGHT_USE))
}

/// The line that counts the steps of a trace that a run has taken and skipped, without its end.
pub(crate) fn line(followed: &Followed) -> String {
    let Followed { name, steps, taken, skipped, added_requests, .. } = followed;
    let steps = counted(*steps as u64, "step");
    let skipped = match &skipped[..] {
        [] => "none is skipped".to_owned(),
        [only] => format!("1 is skipped: step {only}"),
        [first, ..] => format!("{} are skipped, the first being step {first}", skipped.len()),
    };
    let mut line = format!("followed: {taken} of {steps} of `{name}`; {skipped}");
    if *added_requests > 0 {
        let requests = counted(*added_requests as u64, "request");
        line.push_str(&format!("; the trace adds {requests} to those of `[[clients]]`"));
    }
    line
}

/// The same counts as a member of a report.
#[derive(Serialize)]
pub(crate) struct Member {
    steps: usize,
    taken: usize,
    skipped: Vec<usize>,
    added_requests: usize,
}

impl Member {
    pub(crate) fn of(followed: &Followed) -> Self {
        let &Followed { steps, taken, added_requests, .. } = followed;
        Self { steps, taken, skipped: followed.skipped.clone(), added_requests }
    }
}
