//! Warns about transitions of one state that fire at the same event.
//!
//! Each is then applied to the same old state, and the state has several values from then on
//! (`classes.md` of the manual). Only transitions that certainly fire together are reported:
//! classes that distinguish messages of one header are a good way to write a state.

use evc_base::Diagnostic;

use super::firing::Firings;
use super::own_exprs;
use crate::hir::{Expr, ExprKind, Hir};
use crate::problems;

/// Returns a warning for each state with two transitions that certainly fire at the same event.
pub(super) fn collect_warnings<'h>(hir: &'h Hir, firings: &mut Firings<'h>) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    for root in own_exprs(hir) {
        root.for_each_subexpr(&mut |expr| {
            if let ExprKind::State(_, _, transitions, _) = &expr.kind {
                found.extend(find_coinciding_transitions(hir, firings, transitions));
            }
        });
    }
    found
}

/// Returns a warning for the first two of a state's `transitions` that certainly fire at the same
/// event.
fn find_coinciding_transitions<'h>(
    hir: &'h Hir,
    firings: &mut Firings<'h>,
    transitions: &'h [(Expr, Expr)],
) -> Option<Diagnostic> {
    let does: Vec<_> = transitions.iter().map(|(_, class)| firings.firing_of(class).does).collect();
    for (at, (later, (_, class))) in does.iter().zip(transitions).enumerate() {
        for (earlier, (_, other)) in does.iter().zip(transitions).take(at) {
            let both = earlier.intersection(later);
            if both.is_empty() {
                continue;
            }
            let header = both.headers.first().map(|id| hir[*id].name.as_str());
            return Some(problems::transitions_fire_together(class.span, other.span, header));
        }
    }
    None
}
