//! The lines that say which reductions a large search could not use, and why.

use evc_base::join_with_and;
use evc_verify::{Findings, Shortcut};

/// Returns a line `reductions not used: …, because REASON` for each reason why reductions could not
/// be used.
pub(super) fn unused_reduction_lines(findings: &Findings) -> String {
    let line = |group: &[(&Shortcut, &&str)]| {
        let names = Vec::from_iter(group.iter().map(|(kind, _)| describe_reduction(**kind)));
        let (_, reason) = group.first()?;
        Some(format!("reductions not used: {}, because {reason}\n", join_with_and(&names)))
    };
    let all = Vec::from_iter(&findings.obstacles);
    all.chunk_by(|(_, one), (_, other)| one == other).filter_map(line).collect()
}

/// Returns the name by which `--without` refers to the reduction `kind`, with the usual term
/// where that differs.
fn describe_reduction(kind: Shortcut) -> String {
    let name = kind.name().expect("a reduction can be turned off");
    let term = match kind {
        Shortcut::Alike => " (bisimulation)",
        Shortcut::Order | Shortcut::Transactions => " (partial order)",
        Shortcut::Saturation => " (subsumption)",
        _ => "",
    };
    format!("`{name}`{term}")
}
