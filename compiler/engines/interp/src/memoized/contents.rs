//! Interns the values of the parts of a state.
//!
//! An algorithm often keeps a map with a tuple for each of its rounds or peers. So the components
//! of a map's entries are parts, too, once the keys are known.

use std::sync::Arc;

use evc_runtime::{Map, Value};
use smallvec::SmallVec;

use super::tables::{Table, Values};

/// The bit that marks the ID of a map that is divided into parts.
const DIVIDED: u32 = 1 << 31;

/// The interned values of state parts, with their IDs.
pub(super) struct Contents {
    all: Values<Value>,
    /// Whether maps are divided.
    divides: bool,
    divided: Table<u32, Arc<Divided>>,
    joined: Table<(u32, SmallVec<[u32; 8]>), u32>,
}

/// A map that is divided into parts.
pub(super) struct Divided {
    /// The ID of its outline: the same map with every part replaced by `()`.
    pub outline: u32,
    /// The IDs of the components of its entries.
    pub parts: Vec<u32>,
}

impl Contents {
    pub fn new(divides: bool) -> Self {
        Self { all: Values::new(), divides, divided: Table::new(), joined: Table::new() }
    }

    /// Returns the ID of `value`, and assigns a new ID if the value is new.
    pub fn intern(&self, value: &Value) -> u32 {
        let number = self.all.intern(value);
        let is_divided = self.divides && matches!(value, Value::Map(map) if !map.is_empty());
        if is_divided { number | DIVIDED } else { number }
    }

    /// Returns the ID of a map's `outline`, which is never marked as divided.
    pub fn intern_outline(&self, outline: &Value) -> u32 {
        self.all.intern(outline)
    }

    /// Returns the value with the ID `number`.
    pub fn get(&self, number: u32) -> Value {
        self.all.get(number & !DIVIDED)
    }

    /// Returns whether the value with the ID `number` is a list, bag or map. These kinds usually
    /// have many distinct values.
    pub fn is_large(&self, number: u32) -> bool {
        let is_large =
            |value: &Value| matches!(value, Value::List(_) | Value::Bag(_) | Value::Map(_));
        self.all.with_value(number & !DIVIDED, is_large)
    }

    /// Returns the outline and parts of the value with the ID `number`, if it is a divided map.
    pub fn divided_map(&self, number: u32) -> Option<Arc<Divided>> {
        let divide = |number: &u32| {
            let Value::Map(map) = self.get(*number) else { panic!("only maps are divided") };
            let mut parts = Vec::new();
            for (_, value) in &map {
                each_part(value, &mut |part| parts.push(part));
            }
            let outline = self.intern_outline(&map_outline(&map));
            Arc::new(Divided {
                outline,
                parts: parts.into_iter().map(|it| self.intern(it)).collect(),
            })
        };
        (number & DIVIDED != 0).then(|| self.divided.get_or_compute(number, divide))
    }

    /// Rebuilds a map from the ID of its `outline`, calling `part` with the index of each part.
    pub fn rebuild_map(&self, outline: u32, mut part: impl FnMut(usize) -> Value) -> Value {
        let outline = self.get(outline);
        let mut place = 0;
        let mut next = || {
            place += 1;
            part(place - 1)
        };
        let Value::Map(outline) = outline else { panic!("an outline is a map") };
        let entries =
            outline.iter().map(|(key, value)| (key.clone(), replace_parts(value, &mut next)));
        let mut map = Map::EMPTY;
        map.extend(entries);
        Value::Map(map)
    }

    /// Returns the ID of the map whose `outline` and `parts` have these IDs. The result is cached.
    pub fn intern_rebuilt_map(&self, outline: u32, parts: SmallVec<[u32; 8]>) -> u32 {
        self.joined.get_or_compute((outline, parts), |(outline, parts)| {
            let part = |place: usize| self.get(*parts.get(place).expect("a map has all its parts"));
            self.intern(&self.rebuild_map(*outline, part))
        })
    }
}

/// Returns the outline of `map`: the same keys, with every part of each value replaced by `()`.
pub(super) fn map_outline(map: &Map<Value, Value>) -> Value {
    let mut outline = Map::EMPTY;
    outline.extend(
        map.iter().map(|(key, value)| (key.clone(), replace_parts(value, &mut || Value::Unit))),
    );
    Value::Map(outline)
}

/// Returns `value` with each part replaced by the next result of `next`. Nested tuples and records
/// keep their shape.
fn replace_parts(value: &Value, next: &mut dyn FnMut() -> Value) -> Value {
    let Some(parts) = value.components() else { return next() };
    let parts: Vec<Value> = parts.iter().map(|part| replace_parts(part, next)).collect();
    Value::product(value.fields().as_ref(), parts)
}

/// Calls `f` on each part of `value`, descending into nested tuples and records.
pub(super) fn each_part<'v>(value: &'v Value, f: &mut dyn FnMut(&'v Value)) {
    match value.components() {
        Some(parts) => {
            for part in parts {
                each_part(part, f);
            }
        }
        None => f(value),
    }
}
