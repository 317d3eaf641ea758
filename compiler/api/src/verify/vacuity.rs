//! Names the vacuous claims in a report's last line, with the likely reason for each.

use std::collections::BTreeMap;

use evc_base::join_with_and;
use evc_hir::{Builtin, Component, Direction, Expr, ExprKind, Hir, LocalId, MessageId};
use evc_reference::Claim;
use evc_verify::{Judgement, Status};

use super::case::Case;

/// Returns clauses such as
/// ``; `a` is vacuous, because …`` for the claims that are vacuous in all `cases`, one clause per
/// reason. The result is empty if there are none.
pub(super) fn vacuous_claim_clauses(cases: &[Case]) -> String {
    let clause = |(reason, names): &(String, Vec<String>)| {
        let verb = if names.len() == 1 { "is" } else { "are" };
        format!("; {} {verb} vacuous, {reason}", join_with_and(names))
    };
    vacuous_claims_by_reason(cases).iter().map(clause).collect()
}

/// Explains a search in which all claims are vacuous, as in `` `a` checks nothing, because …``.
pub(super) fn explain_vacuous_search(case: &Case) -> String {
    let clause = |(reason, names): &(String, Vec<String>)| {
        let verb = if names.len() == 1 { "checks" } else { "check" };
        format!("{} {verb} nothing, {reason}", join_with_and(names))
    };
    let groups = vacuous_claims_by_reason(std::slice::from_ref(case));
    Vec::from_iter(groups.iter().map(clause)).join("; ")
}

/// Returns each likely reason with the quoted names of the claims that it makes vacuous in all
/// `cases`.
fn vacuous_claims_by_reason(cases: &[Case]) -> Vec<(String, Vec<String>)> {
    let first = cases.first().expect("a verification has a search");
    let mut groups: Vec<(String, Vec<String>)> = Vec::new();
    for (at, judgement) in first.findings.claims.iter().enumerate() {
        let is_vacuous = |case: &Case| {
            let status = case.findings.claims.get(at).map(|it| &it.status);
            matches!(status, Some(Status::Vacuous(_) | Status::Unsupposed(_)))
        };
        if first.goal.is_some() || !cases.iter().all(is_vacuous) {
            continue;
        }
        let name = format!("`{}`", first.reference.name(judgement.claim));
        let reason = likely_vacuity_reason(first, judgement);
        match groups.iter_mut().find(|(known, _)| *known == reason) {
            Some((_, names)) => names.push(name),
            None => groups.push((reason, vec![name])),
        }
    }
    groups
}

/// Returns the likely reason why a claim is vacuous, as a phrase that begins with `because` or
/// `probably because`.
fn likely_vacuity_reason(case: &Case, Judgement { claim, status, .. }: &Judgement) -> String {
    let reference = &case.reference;
    let hir = reference.hir();
    let observed = reference.observed_headers(*claim);
    let is_observed = |id: &&MessageId| {
        reference.headers().get(id.0 as usize).is_some_and(|header| observed.contains(header))
    };
    let missing = case.findings.unreached.messages.iter().filter(is_observed);
    let missing: Vec<_> = missing.map(|id| format!("`{}`", hir.message_name(*id))).collect();
    let output = reference.proposition(*claim).and_then(|it| output_before_node_event(hir, it));
    match (status, output, claim) {
        (Status::Unsupposed(reason), ..) => format!("because {reason}"),
        (_, Some(output), _) => format!(
            "probably because `{}` is an output, and `x before y` is always false if `x` is an \
             output and `y` an event of a node",
            hir.message_name(output)
        ),
        _ if !missing.is_empty() => {
            let verb = if missing.len() == 1 { "happens" } else { "happen" };
            format!("probably because {} never {verb}", join_with_and(&missing))
        }
        (.., Claim::Property(_)) => {
            "because no run produces the values that it would check".to_owned()
        }
        (.., Claim::Refinement(_)) => {
            "because no run has a step that the refinement applies to".to_owned()
        }
        (.., Claim::Guarantee(_) | Claim::Definition(_)) => {
            "because no run satisfies the premise".to_owned()
        }
    }
}

/// If `proposition` contains `e1 before e2`, observes an output at `e1` and observes none at `e2`,
/// returns that output.
fn output_before_node_event(hir: &Hir, proposition: &Expr) -> Option<MessageId> {
    let mut outputs: BTreeMap<LocalId, MessageId> = BTreeMap::new();
    let mut ordered: Vec<[LocalId; 2]> = Vec::new();
    let variable =
        |expr: &Expr| if let ExprKind::Local(id, _) = expr.kind { Some(id) } else { None };
    let bodies = hir.definitions_used_by([proposition]).into_iter().map(|id| &hir[id].body);
    for body in bodies.chain([proposition]) {
        body.for_each_subexpr(&mut |part| match (&part.kind, part.head_and_args()) {
            (ExprKind::Observes(class, _, event), _) => {
                outputs.extend(variable(event).zip(as_output_base_class(hir, class)));
            }
            (_, (Expr { kind: ExprKind::Builtin(Builtin::Before), .. }, events)) => {
                let events: Vec<LocalId> = events.into_iter().filter_map(variable).collect();
                ordered.extend(<[LocalId; 2]>::try_from(events));
            }
            _ => {}
        });
    }
    ordered.retain(|[_, later]| !outputs.contains_key(later));
    ordered.iter().find_map(|[earlier, _]| outputs.get(earlier).copied())
}

/// If `class` is `m'base` and `m` is an output message, returns `m`.
fn as_output_base_class(hir: &Hir, class: &Expr) -> Option<MessageId> {
    let ExprKind::Component(id, Component::Base) = class.kind else { return None };
    (hir[id].direction == Direction::Output).then_some(id)
}
