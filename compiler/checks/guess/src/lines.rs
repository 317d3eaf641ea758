//! Analyses generated source text whose lines are independent of each other, dropping the lines
//! with errors.
//!
//! A line copied from the specification can be an error in a proof. For example, the `infix`
//! declarations of the specification do not apply there.

use std::collections::BTreeSet;

use evc_spec::Analysis;

use crate::Analyse;

/// The maximum number of analyses of one text. Several may be needed, because a syntax error can
/// hide later errors.
const ATTEMPTS_MAX: usize = 8;

/// Analyses `head` followed by `lines`, dropping the lines with errors. Returns the analysis and
/// the indices of the remaining lines, or `None` if an error is elsewhere.
pub(crate) fn analyse_valid_lines(
    head: &str,
    lines: &[String],
    analyse: Analyse<'_>,
) -> Option<(Analysis, Vec<usize>)> {
    let mut kept: Vec<usize> = (0..lines.len()).collect();
    for _ in 0..ATTEMPTS_MAX {
        let body: String = kept.iter().map(|index| format!("{}\n", lines[*index])).collect();
        let analysis = analyse(&format!("{head}{body}"));
        if analysis.has_no_errors() {
            return Some((analysis, kept));
        }
        let proof = *analysis.included.last().expect("the proof is the last included file");
        // The user's own proof may come before the generated text.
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
