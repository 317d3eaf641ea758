//! Places in a state or a message, and which of them code has read.

use evc_runtime::Value;
use smallvec::SmallVec;

use super::contents::Contents;
use crate::execution::layout::Layout;
use crate::execution::open::{self, OPEN_MAX};

/// A place in a state: one of its parts, or a component in a part that is a map.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Place {
    /// The number of the component, from 1; 0 for the part itself.
    component: u32,
    part: u32,
}

impl Place {
    /// Returns the place of the state's part number `part`.
    pub fn part(part: usize) -> Self {
        Self { component: 0, part: part as u32 }
    }

    /// Returns the place of the message's open part with this `number`.
    fn unknown(number: usize) -> Self {
        Self { component: u32::MAX, part: number as u32 }
    }

    /// If this place is an open part of the message, returns its number.
    pub fn as_unknown(self) -> Option<usize> {
        (self.component == u32::MAX).then_some(self.part as usize)
    }

    /// Returns whether this place is in the value of a factor. Factors are numbered after the parts
    /// of the state.
    pub fn is_in_factor(self, layout: &Layout) -> bool {
        self.as_unknown().is_none()
            && self.part as usize >= layout.part_range(layout.var_count()).start
    }

    /// Returns the place of component `number` in the map at this place.
    pub fn component(self, number: usize) -> Self {
        Self { component: number as u32 + 1, ..self }
    }

    /// Returns the place of the state part that contains this place.
    pub fn enclosing_part(self) -> Self {
        Self { component: 0, ..self }
    }

    /// Returns the ID of the value at this place in the state `parts`, or `None` if the state has
    /// no such component.
    pub fn value_id(self, parts: &[u32], contents: &Contents) -> Option<u32> {
        let part = *parts.get(self.part as usize).expect("a state has all its parts");
        match self.component.checked_sub(1) {
            None => Some(part),
            Some(number) => contents.divided_map(part)?.parts.get(number as usize).copied(),
        }
    }

    /// Returns the ID of what code sees when it reads this place: the value, or for a divided map,
    /// only its outline.
    pub fn visible_id(self, parts: &[u32], contents: &Contents) -> u32 {
        let number = self.value_id(parts, contents).expect("one only looks at what is there");
        match self.component {
            0 => contents.divided_map(number).map_or(number, |map| map.outline),
            _ => number,
        }
    }
}

/// Places that code has read.
pub(super) type Places = SmallVec<[Place; 16]>;

/// The places of a state that were read.
#[derive(Clone, Copy)]
pub(super) enum Seen<'a> {
    All,
    Only(&'a Places),
}

impl Seen<'_> {
    pub fn contains(self, place: Place) -> bool {
        match self {
            Self::All => true,
            Self::Only(places) => places.contains(&place),
        }
    }
}

/// A place whose real value the code needs before it can continue.
pub(super) struct Needed(pub Place);

/// The places that placeholders stand for in one run of the code, by placeholder number.
#[derive(Default)]
pub(super) struct Opened(Vec<Place>);

impl Opened {
    /// Returns whether no place is open.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns a new placeholder for `place`. If the limit on open parts is reached, reports the
    /// place as needed instead.
    pub fn new_placeholder(&mut self, place: Place) -> Result<Value, Needed> {
        if self.0.len() == OPEN_MAX {
            return Err(Needed(place));
        }
        self.0.push(place);
        Ok(open::placeholder(self.0.len() - 1))
    }

    /// Returns the place that the placeholder with this `number` stands for.
    pub fn place_of_placeholder(&self, number: usize) -> Place {
        if let Some(number) = number.checked_sub(OPEN_MAX) {
            return Place::unknown(number);
        }
        *self.0.get(number).expect("code sees only what was opened")
    }

    /// Checks that `value` depends on no open place, and otherwise reports such a place as needed.
    pub fn require_closed(&self, value: &Value) -> Result<(), Needed> {
        let contents = open::scan_contents(value);
        // A function may have captured anything.
        let captured = if contents.has_function { self.0.first() } else { None };
        let needed =
            contents.open.map(|number| self.place_of_placeholder(number)).or(captured.copied());
        needed.map_or(Ok(()), |place| Err(Needed(place)))
    }
}
