//! The laws of symmetry where locations are values: it changes no verdict, it is found if the text
//! has it, and the report otherwise names the line that prevents it. Changes of the group during a
//! search change no verdict either.

use evc_random::located::ASYMMETRY;
use evc_verify::Findings;

use super::case::{Case, Compared};
use super::relations::verdict;
use super::verification::Verification;
use super::witnesses::same_verdict;

/// The words for a search with all symmetry, and for one whose report names a line.
pub const WHOLE: &str = "symmetric";
pub const PLACED: &str = "an obstacle with its line";

/// The word for a search that has ended with a smaller group than it began with.
pub const SMALLER: &str = "a smaller group";

/// The report of a search with all symmetry.
const WHOLE_REPORT: &str = "symmetry: a, b and c are interchangeable";

/// The options of all searches. A proof would leave no search.
const OPTIONS: [&str; 4] = ["--max-states", "30000", "--without", "proof"];

/// Compares the verdicts on all claims with and without symmetry.
pub fn compare(case: &Case) -> Compared<Vec<String>> {
    let plain = Verification::new(case, &[&OPTIONS[..], &["--without", "symmetry"]].concat())?;
    // With these reductions, a search is too small for a report that names an obstacle.
    let all_orders = ["--without", "order", "--without", "saturation"];
    let reduced = Verification::new(case, &[&OPTIONS[..], &all_orders].concat())?;
    let mut regrouping = Verification::new(case, &OPTIONS)?;
    // This threshold also says when a search first chooses its group.
    regrouping.scope.bounds.thresholds.local_steps = case.seed % 4;
    let mut lines = case.input.protocol.specification.lines().zip(1..);
    let singling = lines.find(|(text, _)| text.contains(ASYMMETRY)).map(|(_, line)| line);
    let mut words = Vec::new();
    for claim in reduced.claims.clone() {
        let name = reduced.reference.name(claim);
        let findings = reduced.search(&[claim])?;
        let expected = plain.search(&[claim])?;
        same_verdict(&findings, &expected).map_err(|difference| format!("{name}: {difference}"))?;
        let regrouped = regrouping.search(&[claim])?;
        same_verdict(&regrouped, &expected)
            .map_err(|difference| format!("{name}, with changes of the group: {difference}"))?;
        if is_smaller(&regrouped, &findings) {
            words.push(format!("{SMALLER}: {}", verdict(&expected)));
        }
        let report = findings.remarks.symmetry.clone().unwrap_or_default();
        let is_placed = |line: u32| report.contains(&format!("f.evml:{line}:"));
        match singling {
            _ if report == WHOLE_REPORT => {
                words.push(format!("{WHOLE}: {}", verdict(&expected)));
            }
            Some(line) if is_placed(line) => words.push(PLACED.to_owned()),
            // The report on a small search names no obstacle.
            Some(_) if !report.contains(';') && !report.starts_with("no") => {}
            _ => return Err(format!("{name}: `{report}`, with an asymmetry in line {singling:?}")),
        }
    }
    Ok(words)
}

/// Whether a search has used less of the symmetry than the usual one, which has used all.
fn is_smaller(regrouped: &Findings, usual: &Findings) -> bool {
    let is_whole = |it: &Findings| it.remarks.symmetry.as_deref() == Some(WHOLE_REPORT);
    is_whole(usual) && !is_whole(regrouped)
}
