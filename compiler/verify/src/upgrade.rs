//! Upgrades: each node begins with an older version, and may turn to the new version at any moment.
//!
//! `mixed` is the process of such a node. It takes over the old state as real nodes do, with
//! [`evc_runtime::upgrade`]. Claims observe a third machine, the `shadow`, which has only the
//! observed classes. [`evc_reference::upgrade`] defines the meaning of the shadow.

mod mixed;
mod shadow;
mod versions;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_analysis::Novelty;
use evc_claims::Refused;
use evc_hir::ty::{Con, View};
use evc_hir::{Expr, ExprKind, Hir, PropertyKind};
use evc_interp::Program;
use evc_reference::{Claim, Reference};
use evc_runtime::sim::Recovery;
use evc_runtime::trace::{Happening, Trace};
use evc_runtime::{Effects, Header, Loc, Schema};

use crate::error::{Outcome, input};
use mixed::Handled;

pub(crate) use mixed::Mixed;
pub(crate) use shadow::Shadow;
pub use versions::Upgrade;

/// A version that runs on its own, without a takeover.
pub(crate) struct Alone<'u> {
    pub(crate) program: &'u Program,
    pub(crate) reference: &'u Reference,
    /// The number in the common table of each message that it declares.
    pub(crate) numbers: Vec<u32>,
}

impl Upgrade {
    /// The old version and the new one.
    pub(crate) fn versions(&self) -> [Alone<'_>; 2] {
        let old = self.numbers.clone();
        let new = (0..self.declared).collect();
        [(&self.old, old), (&self.new, new)].map(|(version, numbers)| Alone {
            program: &version.program,
            reference: &version.reference,
            numbers,
        })
    }

    /// Why a claim cannot be judged while some nodes are old, if so: it would miss the events of a
    /// class that the old version has in another form.
    pub(crate) fn obstacle(&self, reference: &Reference, claim: Claim) -> Option<Refused> {
        let hir = reference.hir();
        let exprs = expressions(reference, claim);
        let used = hir.definitions_in(exprs.iter().copied());
        let is_convergence = reference.is_convergence(claim);
        let (id, _) = self.novelties.iter().find(|(id, novelty)| {
            used.contains(id) && (**novelty == Novelty::Altered || is_convergence)
        })?;
        let is_about_one_event = match claim {
            Claim::Property(id) => hir[id].kind == PropertyKind::Invariant,
            Claim::Refinement(_) => false,
            Claim::Guarantee(_) | Claim::Definition(_) => {
                let bodies = used.iter().map(|id| &hir[*id].body);
                exprs.iter().copied().chain(bodies).map(|expr| events(hir, expr)).sum::<usize>()
                    == 1
            }
        };
        let reason = format!(
            "it relates events of `{}`, which is another class in the old version: state it about \
             messages, which both versions have",
            hir[*id].name
        );
        (!is_about_one_event).then(|| Refused::new(reason))
    }

    /// The classes that some claims observe only at the nodes with the new version.
    pub fn unobserved(&self, reference: &Reference, claims: &[Claim]) -> BTreeSet<String> {
        let hir = reference.hir();
        let judged = claims.iter().filter(|claim| self.obstacle(reference, **claim).is_none());
        let used = hir.definitions_in(judged.flat_map(|claim| expressions(reference, *claim)));
        let changed = used.into_iter().filter(|id| self.novelties.contains_key(id));
        changed.map(|id| hir[id].name.to_string()).collect()
    }

    /// The facts that the definition of the language needs besides a trace.
    pub(crate) fn of_trace(
        self: &Arc<Self>,
        trace: &Trace,
    ) -> Outcome<evc_reference::upgrade::Upgrade> {
        let changed = self.novelties.keys().copied().collect();
        let mut found = evc_reference::upgrade::Upgrade { changed, ..Default::default() };
        let schema = self.schema();
        let mut nodes: BTreeMap<Loc, Mixed> = BTreeMap::new();
        let mut crashed = BTreeSet::new();
        let mut incidents = trace.incidents().iter().peekable();
        for record in trace.records() {
            while let Some(incident) = incidents.next_if(|incident| incident.step < record.step) {
                match incident.happening {
                    Happening::Crashed(loc) => drop(crashed.insert(loc)),
                    Happening::Recovered(loc, recovery) => {
                        crashed.remove(&loc);
                        nodes.retain(|node, _| *node != loc || recovery == Recovery::Kept);
                    }
                    Happening::Lost { .. } | Happening::Duplicated { .. } => {}
                }
            }
            if record.fault.is_some() || crashed.contains(&record.loc) {
                continue;
            }
            let msg = match record.header == Header::boot() {
                true => schema.boot(),
                false => schema.message(&record.header, &record.value).map_err(input)?,
            };
            let node = match nodes.remove(&record.loc) {
                Some(node) => node,
                None => Mixed::at(self, record.loc, None).map_err(input)?,
            };
            let node = nodes.entry(record.loc).or_insert(node);
            let handled = node.handle(schema.mark(msg, record.signed), &mut Effects::new());
            let Handled { is_event, states } = handled.map_err(input)?;
            found.unhandled.extend((!is_event).then_some(record.event));
            found.takeovers.extend(states.map(|states| (record.event, states)));
        }
        Ok(found)
    }
}

/// The expressions of a claim.
fn expressions(reference: &Reference, claim: Claim) -> Vec<&Expr> {
    let hir = reference.hir();
    match claim {
        Claim::Property(id) => {
            let property = &hir[id];
            let with = property.with.iter().map(|with| &with.class);
            let parts = [&property.class, &property.body].into_iter();
            parts.chain(with).chain(&property.assumptions).collect()
        }
        Claim::Refinement(at) => {
            hir.refinements[at as usize].steps.iter().map(|step| &step.class).collect()
        }
        Claim::Guarantee(_) | Claim::Definition(_) => {
            reference.proposition(claim).into_iter().chain(reference.assumptions(claim)).collect()
        }
    }
}

/// The number of variables for events that an expression binds.
fn events(hir: &Hir, expr: &Expr) -> usize {
    let mut count = 0;
    expr.each(&mut |part| {
        if let ExprKind::Quantified(_, variables, _) = &part.kind {
            let types = variables.iter().map(|id| hir.types.view(hir[*id].scheme.ty));
            count += types.filter(|ty| matches!(ty, View::Con(Con::Event, _))).count();
        }
    });
    count
}
