//! The random runs that come to an end, as text and as JSON.

use serde::Serialize;

use super::case::Case;

/// The member of a search.
#[derive(Serialize)]
pub(super) struct Member {
    runs: u64,
    ended: u64,
}

impl Case {
    /// The numbers of runs, if the claims say nothing about the ends of runs.
    pub(super) fn ends(&self) -> Option<Member> {
        let ends = self.findings.ends.filter(|_| self.goal.is_none())?;
        Some(Member { runs: ends.runs, ended: ends.ended })
    }

    /// The line with these numbers; empty if there are none.
    pub(super) fn ends_line(&self) -> String {
        let Some(Member { runs, ended }) = self.ends() else { return String::new() };
        let runs = evc_base::counted(runs, "random run");
        let come = if ended == 1 { "comes" } else { "come" };
        format!(
            "ends: {ended} of {runs} {come} to a state in which nothing can happen; see `evc doc \
             deadlock`\n"
        )
    }
}
