//! Upgrades: each node starts with an older version, and may switch to the new version at any
//! moment.
//!
//! `node` is the process of such a node. It takes over the old state as real nodes do, with
//! [`evc_runtime::upgrade`]. Claims observe a third machine, the `shadow`, which has only the
//! observed classes. [`evc_reference::upgrade`] defines the meaning of the shadow. `claims` says
//! which claims it can judge, and `continuity` which of its states are those of the real node.

mod claims;
mod continuity;
mod node;
mod numbering;
mod shadow;
mod versions;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, PoisonError};

use evc_claims::Refused;
use evc_reference::{Claim, Reference};
use evc_runtime::sim::Recovery;
use evc_runtime::trace::{Happening, Trace};
use evc_runtime::{Effects, Header, Loc, Schema};
use evc_search::Faults;
use evc_spec::Novelty;

use crate::error::{Outcome, other_error};
use claims::claim_expressions;
use node::Handled;

pub(crate) use node::UpgradingNode;
pub(crate) use numbering::Numbering;
pub(crate) use shadow::Shadow;
pub use versions::Upgrade;
pub(crate) use versions::Version;

impl Upgrade {
    /// The old version and the new one.
    pub(crate) fn versions(&self) -> [&Version; 2] {
        [&self.old, &self.new]
    }

    /// Returns the reason, if any, why `claim` cannot be judged while some nodes run the old
    /// version.
    pub(crate) fn obstacle_to_claim(&self, reference: &Reference, claim: Claim) -> Option<Refused> {
        claims::silence_obstacle(reference, &self.novelties, claim)
            .or_else(|| self.discontinuity_obstacle(reference, claim))
    }

    /// Returns a reason to reject `claim` if it is about the current states of the nodes, and reads
    /// a state of the shadow that can differ from the real state of a node.
    fn discontinuity_obstacle(&self, reference: &Reference, claim: Claim) -> Option<Refused> {
        if !reference.is_global(claim) && !reference.is_convergence(claim) {
            return None;
        }
        let hir = reference.hir();
        let expressions = claim_expressions(reference, claim);
        let definitions = hir.definitions_used_by(expressions);
        self.discontinuities.iter().find_map(|found| {
            let id = definitions.iter().find(|id| hir[**id].body.span.contains(found.place))?;
            Some(Refused::new(found.cause.explanation(hir[*id].declared_name())))
        })
    }

    /// Returns a reason to distrust the verdict on `claim` if it observes a message for which old
    /// nodes have used values that the new type cannot express. Such a value travels as a twin,
    /// which no class of the claim sees. The messages of `trace` count if it is given, and
    /// otherwise the messages of all steps so far.
    pub(crate) fn hidden_values_reason(
        &self,
        reference: &Reference,
        claim: Claim,
        trace: Option<&Trace>,
    ) -> Option<String> {
        let sent: BTreeSet<Header> = match trace {
            Some(_) if claims::is_about_one_receipt(reference, claim) => return None,
            Some(trace) => {
                let sends = trace.records().iter().flat_map(|record| &record.sends);
                let handled = trace.records().iter().map(|record| &record.header);
                sends.map(|send| &send.header).chain(handled).cloned().collect()
            }
            None => self.sent_twins.lock().unwrap_or_else(PoisonError::into_inner).clone(),
        };
        let observed = reference.observed_headers(claim);
        let mut hidden = sent.iter().filter_map(|twin| self.twins.get(twin));
        let header = hidden.find(|header| observed.contains(header))?;
        Some(format!(
            "some `{header}` messages of old nodes do not fit the new type, so the claim cannot \
             observe them: keep the old fields and constructors in that type for one more version"
        ))
    }

    /// Returns the names of the classes that `claims` can observe only at nodes with the new
    /// version.
    pub fn unobserved(&self, reference: &Reference, claims: &[Claim]) -> BTreeSet<String> {
        let hir = reference.hir();
        let judged =
            claims.iter().filter(|claim| self.obstacle_to_claim(reference, **claim).is_none());
        let used =
            hir.definitions_used_by(judged.flat_map(|claim| claim_expressions(reference, *claim)));
        let changed = used.into_iter().filter(|id| self.novelties.contains_key(id));
        changed.map(|id| hir[id].name.to_string()).collect()
    }

    /// Replays `trace`, and returns what the reference interpreter needs to know about the upgrade
    /// besides the trace: the changed classes, the takeovers, and the events that no process
    /// handled.
    pub(crate) fn facts_for_trace(
        self: &Arc<Self>,
        trace: &Trace,
    ) -> Outcome<evc_reference::upgrade::Upgrade> {
        let changed = self.novelties.keys().copied().collect();
        let altered = self.novelties.iter().filter(|(_, novelty)| **novelty == Novelty::Altered);
        let altered = altered.map(|(id, _)| *id).collect();
        let mut found = evc_reference::upgrade::Upgrade { changed, altered, ..Default::default() };
        let schema = self.schema();
        let mut nodes: BTreeMap<Loc, UpgradingNode> = BTreeMap::new();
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
            let msg = if record.header == Header::boot() {
                schema.boot()
            } else {
                schema.message(&record.header, &record.value).map_err(other_error)?
            };
            let node = match nodes.remove(&record.loc) {
                Some(node) => node,
                None => UpgradingNode::at(self, record.loc, None, Faults::Allowed)
                    .map_err(other_error)?,
            };
            let node = nodes.entry(record.loc).or_insert(node);
            let handled =
                node.handle_in_place(schema.mark(msg, record.signed), &mut Effects::new());
            let Handled { is_event, states } = handled.map_err(other_error)?;
            found.unhandled.extend((!is_event).then_some(record.event));
            found.takeovers.extend(states.map(|states| (record.event, states)));
        }
        Ok(found)
    }
}
