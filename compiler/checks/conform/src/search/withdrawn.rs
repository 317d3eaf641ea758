//! The messages that were sent in some continuation and taken back.
//!
//! Backtracking over a long log looks up these messages for each receipt in the log. So there is an
//! index for each selection of components that lines give.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_runtime::{Loc, Value};

use crate::line::Described;
use crate::model::Kind;
use crate::pattern::Pattern;
use crate::run::entry::{Envelope, fingerprint};

/// The withdrawn messages, without duplicates.
#[derive(Default)]
pub struct Withdrawn {
    all: Vec<Rc<Envelope>>,
    fingerprints: BTreeSet<u64>,
    /// The indices, by the kind of message and the selected components.
    indices: BTreeMap<(Kind, Vec<usize>), Index>,
}

#[derive(Default)]
struct Index {
    /// The number of messages that it has looked at.
    count: usize,
    /// The messages, by the fingerprint of their destination and their selected components.
    messages: BTreeMap<u64, Vec<Rc<Envelope>>>,
}

impl Withdrawn {
    pub fn add(&mut self, envelope: &Rc<Envelope>) {
        if self.fingerprints.insert(envelope.fingerprint()) {
            self.all.push(Rc::clone(envelope));
        }
    }

    /// The messages to a node that fit a description.
    pub fn fitting(&mut self, to: Loc, wanted: &Described) -> impl Iterator<Item = &Rc<Envelope>> {
        let parts: Vec<Option<Value>> = match (&wanted.body, wanted.body.key()) {
            (Pattern::Product(_, parts), _) => parts.iter().map(Pattern::key).collect(),
            (_, Some(body)) => components(&body).iter().cloned().map(Some).collect(),
            (_, None) => Vec::new(),
        };
        let selected: Vec<usize> =
            parts.iter().zip(0..).filter_map(|(part, at)| part.as_ref().map(|_| at)).collect();
        let index = self.indices.entry((wanted.kind, selected.clone())).or_default();
        let new = self.all.iter().skip(index.count);
        for envelope in new.filter(|envelope| Kind::of(&envelope.message) == Some(wanted.kind)) {
            let values = components(&envelope.message.body);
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
            envelope.to == to && wanted.fits(&envelope.message, envelope.from)
        })
    }
}

/// The components of a product, or else the value itself.
fn components(value: &Value) -> &[Value] {
    value.components().unwrap_or(std::slice::from_ref(value))
}
