//! The values of the parts of a state.
//!
//! An algorithm often keeps a map with a tuple for each of its rounds or peers. So the components
//! of a map's entries are parts, too, once the keys are known.

use std::sync::Arc;

use evc_runtime::{Map, Value};
use smallvec::SmallVec;

use super::tables::{Table, Values};

/// Marks the number of a map that is divided.
const DIVIDED: u32 = 1 << 31;

/// Distinct values with their numbers.
pub(super) struct Contents {
    all: Values<Value>,
    /// Whether maps are divided.
    divides: bool,
    divided: Table<u32, Arc<Divided>>,
    joined: Table<(u32, SmallVec<[u32; 8]>), u32>,
}

/// A map in parts.
pub(super) struct Divided {
    /// The number of its outline: its keys, where each part is `()`.
    pub outline: u32,
    /// The numbers of the components of its entries.
    pub parts: Vec<u32>,
}

impl Contents {
    pub fn new(divides: bool) -> Self {
        Self { all: Values::new(), divides, divided: Table::new(), joined: Table::new() }
    }

    /// The number of a value. A new value gets a new number.
    pub fn number(&self, value: &Value) -> u32 {
        let number = self.all.number(value);
        let is_divided = self.divides && matches!(value, Value::Map(map) if !map.is_empty());
        if is_divided { number | DIVIDED } else { number }
    }

    /// The number of an outline, which is never divided.
    pub fn number_of_outline(&self, outline: &Value) -> u32 {
        self.all.number(outline)
    }

    /// The value with a number.
    pub fn get(&self, number: u32) -> Value {
        self.all.get(number & !DIVIDED)
    }

    /// Whether the value is a list, bag or map: kinds that usually have many distinct values.
    pub fn is_large(&self, number: u32) -> bool {
        let is_large =
            |value: &Value| matches!(value, Value::List(_) | Value::Bag(_) | Value::Map(_));
        self.all.with(number & !DIVIDED, is_large)
    }

    /// The parts of a map, if the value with that number is divided.
    pub fn divided(&self, number: u32) -> Option<Arc<Divided>> {
        let divide = |number: &u32| {
            let Value::Map(map) = self.get(*number) else { panic!("only maps are divided") };
            let mut parts = Vec::new();
            map.iter().for_each(|(_, value)| each_part(value, &mut |part| parts.push(part)));
            let outline = self.number_of_outline(&outline(&map));
            Arc::new(Divided {
                outline,
                parts: parts.into_iter().map(|it| self.number(it)).collect(),
            })
        };
        (number & DIVIDED != 0).then(|| self.divided.get(number, divide))
    }

    /// The map with that outline and those parts.
    pub fn join(&self, outline: u32, mut part: impl FnMut(usize) -> Value) -> Value {
        let outline = self.get(outline);
        let mut place = 0;
        let mut next = || {
            place += 1;
            part(place - 1)
        };
        let Value::Map(outline) = outline else { panic!("an outline is a map") };
        let entries = outline.iter().map(|(key, value)| (key.clone(), filled(value, &mut next)));
        let mut map = Map::EMPTY;
        map.extend(entries);
        Value::Map(map)
    }

    /// The number of the map with that outline and parts with those numbers.
    pub fn joined(&self, outline: u32, parts: SmallVec<[u32; 8]>) -> u32 {
        self.joined.get((outline, parts), |(outline, parts)| {
            let part = |place: usize| self.get(*parts.get(place).expect("a map has all its parts"));
            self.number(&self.join(*outline, part))
        })
    }
}

/// The outline of a map.
pub(super) fn outline(map: &Map<Value, Value>) -> Value {
    let mut outline = Map::EMPTY;
    outline
        .extend(map.iter().map(|(key, value)| (key.clone(), filled(value, &mut || Value::Unit))));
    Value::Map(outline)
}

/// The same tuple or record with other parts.
fn filled(value: &Value, next: &mut dyn FnMut() -> Value) -> Value {
    let Some(parts) = value.components() else { return next() };
    let parts: Vec<Value> = parts.iter().map(|part| filled(part, next)).collect();
    Value::product(value.fields().as_ref(), parts)
}

/// Calls `f` on the parts of an entry.
pub(super) fn each_part<'v>(value: &'v Value, f: &mut dyn FnMut(&'v Value)) {
    match value.components() {
        Some(parts) => parts.iter().for_each(|part| each_part(part, f)),
        None => f(value),
    }
}
