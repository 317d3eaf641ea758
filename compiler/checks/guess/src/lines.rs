//! Analyses a generated text whose lines do not depend on each other, without those that are wrong.
//!
//! A line with a piece of the specification can be wrong in a proof. For example, the `infix`
//! declarations of the specification do not apply there.

use std::collections::BTreeSet;

use evc_spec::Analysis;

use crate::Analyse;

/// The number of analyses after which a text is given up. A syntax error can hide later errors.
const ATTEMPTS_MAX: usize = 8;

/// Returns the analysis of `head` followed by the right lines, and the indices of these lines.
/// Returns `None` if an error is elsewhere.
pub(crate) fn analyse_right_lines(
    head: &str,
    lines: &[String],
    analyse: Analyse<'_>,
) -> Option<(Analysis, Vec<usize>)> {
    let mut kept: Vec<usize> = (0..lines.len()).collect();
    for _ in 0..ATTEMPTS_MAX {
        let body: String = kept.iter().map(|index| format!("{}\n", lines[*index])).collect();
        let analysis = analyse(&format!("{head}{body}"));
        if analysis.is_sound() {
            return Some((analysis, kept));
        }
        let proof = *analysis.included.last().expect("the proof is the last included file");
        // A written proof may come before the generated text.
        let start = analysis.sources.source(proof).text.len() - body.len();
        let mut wrong = BTreeSet::new();
        for error in analysis.diagnostics.iter().filter(|found| found.is_error()) {
            let span = Some(error.primary.span).filter(|span| span.file == proof)?;
            let before = body.get(..(span.start as usize).checked_sub(start)?)?;
            wrong.insert(*kept.get(before.matches('\n').count())?);
        }
        kept.retain(|index| !wrong.contains(index));
    }
    None
}
