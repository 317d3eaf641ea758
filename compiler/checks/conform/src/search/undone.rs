//! The sends that backtracking has undone.
//!
//! Backtracking over a long log looks up these messages for each receipt in the log, so they are
//! indexed. Lines may log different components of a message, and each such set of components has
//! its own index.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_runtime::{Loc, Value};

use crate::line::MessagePattern;
use crate::model::Kind;
use crate::pattern::Pattern;
use crate::run::envelope::{Envelope, fingerprint};

/// The messages of undone sends, without duplicates.
#[derive(Default)]
pub struct UndoneSends {
    all: Vec<Rc<Envelope>>,
    fingerprints: BTreeSet<u64>,
    /// The indices, by the kind of message and the selected components.
    indices: BTreeMap<(Kind, Vec<usize>), Index>,
}

#[derive(Default)]
struct Index {
    /// The number of messages in `all` that are indexed so far.
    count: usize,
    /// The messages, by the fingerprint of their destination and their selected components.
    messages: BTreeMap<u64, Vec<Rc<Envelope>>>,
}

impl UndoneSends {
    pub fn add(&mut self, envelope: &Rc<Envelope>) {
        if self.fingerprints.insert(envelope.fingerprint()) {
            self.all.push(Rc::clone(envelope));
        }
    }

    /// Returns the undone messages to the node `to` that match `wanted`.
    pub fn matching(
        &mut self,
        to: Loc,
        wanted: &MessagePattern,
    ) -> impl Iterator<Item = &Rc<Envelope>> {
        let parts: Vec<Option<Value>> = match (&wanted.body, wanted.body.as_map_key()) {
            (Pattern::Product(_, parts), _) => parts.iter().map(Pattern::as_map_key).collect(),
            (_, Some(body)) => components_or_self(&body).iter().cloned().map(Some).collect(),
            (_, None) => Vec::new(),
        };
        let selected: Vec<usize> =
            parts.iter().zip(0..).filter_map(|(part, at)| part.as_ref().map(|_| at)).collect();
        let index = self.indices.entry((wanted.kind, selected.clone())).or_default();
        let new = self.all.iter().skip(index.count);
        for envelope in new.filter(|envelope| Kind::of(&envelope.message) == Some(wanted.kind)) {
            let values = components_or_self(&envelope.message.body);
            let key: Vec<&Value> = selected.iter().filter_map(|at| values.get(*at)).collect();
            index
                .messages
                .entry(fingerprint(&(envelope.to, key)))
                .or_default()
                .push(Rc::clone(envelope));
        }
        index.count = self.all.len();
        let given: Vec<&Value> = parts.iter().flatten().collect();
        let found = index.messages.get(&fingerprint(&(to, given))).into_iter().flatten();
        found.filter(move |envelope| {
            envelope.to == to && wanted.matches(&envelope.message, envelope.from)
        })
    }
}

/// Returns the components of a tuple or record, or else `value` itself as the only component.
fn components_or_self(value: &Value) -> &[Value] {
    value.components().unwrap_or(std::slice::from_ref(value))
}
