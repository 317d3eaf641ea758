//! Lets a search track the undelivered messages that some claims read.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_claims::Refused;
use evc_interp::Message;
use evc_reference::Claim;
use evc_runtime::{Header, Loc, Schema};
use evc_search::Tracking;

use crate::error::Outcome;
use crate::system::task::{Observable, Task};
use crate::system::traffic::Undelivered;

impl Task<'_> {
    /// Returns whether the head of `claim` reads undelivered messages, with `m'undelivered`.
    pub(crate) fn reads_undelivered(&self, claim: Claim) -> bool {
        !self.reference.undelivered_headers(claim).is_empty()
    }

    /// Returns the reason, if any, why searches cannot track the undelivered messages that `claim`
    /// reads.
    pub(crate) fn obstacle_to_undelivered(&self, claim: Claim) -> Option<Refused> {
        self.obstacle_to_tracking(&self.reference.undelivered_headers(claim))
    }

    /// Returns the reason, if any, why searches cannot track the undelivered messages with
    /// `headers`.
    pub(crate) fn obstacle_to_tracking(&self, headers: &BTreeSet<Header>) -> Option<Refused> {
        if !headers.is_empty() && self.upgrade.is_some() {
            let reason = "the two versions of an upgrade may have different messages, so evc \
                          does not count the undelivered ones";
            return Some(Refused::new(reason));
        }
        let restricted = self.deployment.only().expect("the task has evaluated these conditions");
        let (header, _) = restricted.iter().find(|(header, _)| headers.contains(header))?;
        Some(Refused::new(format!(
            "`[verify.only]` keeps nodes from sending some `{header}` messages, which would count \
             as undelivered: limit the search with a `bound` instead"
        )))
    }

    /// Returns the headers of the undelivered messages that the bound reads.
    pub(crate) fn headers_of_bound(&self) -> BTreeSet<Header> {
        self.bound.iter().flat_map(|bound| bound.undelivered_headers()).cloned().collect()
    }

    /// Returns the headers of the undelivered messages that the searches for `claims` track.
    pub(crate) fn headers_tracked_for(&self, claims: &[Claim]) -> BTreeSet<Header> {
        let is_searched = |claim: &&Claim| {
            !self.uses_forgetting() && self.obstacle_to_undelivered(**claim).is_none()
        };
        let searched = claims.iter().filter(is_searched);
        let read = searched.flat_map(|claim| self.reference.undelivered_headers(*claim));
        read.chain(self.headers_of_bound()).collect()
    }

    /// Returns a tracker of the undelivered messages that the bound reads, set to the start of a
    /// run.
    pub(crate) fn traffic_for_bound(&self) -> Outcome<Undelivered> {
        self.traffic_with_headers(self.headers_of_bound())
    }

    /// Returns a tracker of the undelivered messages with `headers`, set to the start of a run.
    pub(crate) fn traffic_with_headers(&self, headers: BTreeSet<Header>) -> Outcome<Undelivered> {
        let schema = self.plain.schema();
        let first = self.deployment.messages(&schema)?;
        let mut traffic = Undelivered::new(headers, schema, first);
        traffic.begin_run(&self.deployment.config.internal().collect::<Vec<Loc>>());
        Ok(traffic)
    }

    /// Adds the undelivered messages that the bound or some claims read to the states of a system.
    pub(crate) fn track_undelivered(
        &self,
        observable: &mut Observable,
        claims: impl Iterator<Item = Claim>,
    ) -> Outcome {
        let mut headers = self.headers_of_bound();
        headers.extend(claims.flat_map(|claim| self.reference.undelivered_headers(claim)));
        if headers.is_empty() {
            return Ok(());
        }
        let schema = observable.observations.schema.clone();
        let first = self.deployment.messages(&schema)?;
        let form = move |msg: &Message| {
            let is_tracked = headers.contains(schema.header(msg));
            is_tracked.then(|| Message { authentic: false, ..msg.clone() })
        };
        let tracking = Tracking { form: Arc::new(form), first };
        observable.system = observable.system.clone().with_tracking(tracking);
        Ok(())
    }
}
