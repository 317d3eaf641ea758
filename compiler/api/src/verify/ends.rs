//! Reports how many random runs reach a state in which nothing can happen, as text and as JSON.

use serde::Serialize;

use super::case::Case;

/// The `ends` field of a search's JSON report: the number of random runs, and how many of them
/// ended.
#[derive(Serialize)]
pub(super) struct Member {
    runs: u64,
    ended: u64,
}

impl Case {
    /// Returns how many random runs were made and how many of them ended, if the claims say nothing
    /// about the ends of runs.
    pub(super) fn ended_run_counts(&self) -> Option<Member> {
        if self.goal.is_some() {
            return None;
        }
        let ends = self.findings.ends?;
        Some(Member { runs: ends.runs, ended: ends.ended })
    }

    /// Returns the `ends:` line, which says how many random runs reach a state in which nothing can
    /// happen. It is empty if they were not counted.
    pub(super) fn ends_line(&self) -> String {
        let Some(Member { runs, ended }) = self.ended_run_counts() else { return String::new() };
        let runs = evc_base::count_with_noun(runs, "random run");
        let come = if ended == 1 { "comes" } else { "come" };
        format!(
            "ends: {ended} of {runs} {come} to a stop (finished or deadlocked); see `evc doc \
             deadlock`\n"
        )
    }
}
