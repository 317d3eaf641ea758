//! The images of lies under a permutation of locations, for symmetry reduction.

use std::collections::BTreeMap;

use evc_interp::Message;
use evc_runtime::{Loc, Map, Signed, Value};
use evc_search::{Fact, Permutation, Renaming};

use crate::signed::Signature;

/// The renaming that replaces each location in a value, also as a signer.
pub(crate) struct LocationRenaming {
    /// The fact of each value that an honest node has signed.
    pub(crate) facts: BTreeMap<Signature, Fact>,
}

impl Renaming<Message> for LocationRenaming {
    fn message(&self, msg: &Message, permutation: &Permutation) -> Message {
        Message { body: renamed(&msg.body, permutation), ..*msg }
    }

    fn facts(&self, permutation: &Permutation) -> Option<BTreeMap<Fact, Fact>> {
        let pair = |(signature, fact): (&Signature, &Fact)| {
            let image = Signature { value: renamed(&signature.value, permutation), ..*signature };
            Some((*fact, *self.facts.get(&image)?))
        };
        self.facts.iter().map(pair).collect()
    }
}

/// The image of a value. Its bags are sorted, because liars try only one order of their elements.
fn renamed(value: &Value, permutation: &Permutation) -> Value {
    let loc = |loc: &Loc| *permutation.get(loc).unwrap_or(loc);
    let one = |part: &Value| renamed(part, permutation);
    let all = |parts: &[Value]| parts.iter().map(one).collect::<Vec<_>>();
    match value {
        Value::Loc(own) => Value::Loc(loc(own)),
        Value::Signed(own) => Value::Signed(Signed::new(loc(own.signer()), one(own.content()))),
        Value::Tuple(parts) => Value::Tuple(all(parts).into()),
        Value::Record(record) => Value::product(value.fields().as_ref(), all(record.values())),
        Value::List(elements) => Value::list(all(elements)),
        Value::Bag(elements) => {
            let mut elements = all(elements);
            elements.sort();
            Value::bag(elements)
        }
        Value::Map(entries) => {
            let mut image = Map::EMPTY;
            for (key, entry) in entries.iter() {
                image.insert(one(key), one(entry));
            }
            Value::Map(image)
        }
        Value::Inl(inner) => Value::Inl(one(inner).into()),
        Value::Inr(inner) => Value::Inr(one(inner).into()),
        Value::Data(name, inner) => Value::Data(name.clone(), one(inner).into()),
        // The last three may hide a location. The search then rejects the permutation.
        Value::Unit
        | Value::Bool(_)
        | Value::Int(_)
        | Value::Tok(_)
        | Value::Str(_)
        | Value::Real(_)
        | Value::Msg(_)
        | Value::Function(_)
        | Value::Digest(_) => value.clone(),
    }
}
