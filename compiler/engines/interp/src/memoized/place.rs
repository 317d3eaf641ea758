//! Places in a state or a message, and what code has seen of them.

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
    /// A part of a state.
    pub fn part(part: usize) -> Self {
        Self { component: 0, part: part as u32 }
    }

    /// An open part of the message, which is no part of a state.
    fn unknown(number: usize) -> Self {
        Self { component: u32::MAX, part: number as u32 }
    }

    /// The number of this place as an open part of the message; `None` for a place in a state.
    pub fn as_unknown(self) -> Option<usize> {
        (self.component == u32::MAX).then_some(self.part as usize)
    }

    /// Whether it is in the value of a factor, which follows the parts of the state.
    pub fn is_in_factor(self, layout: &Layout) -> bool {
        self.as_unknown().is_none() && self.part as usize >= layout.parts(layout.vars()).start
    }

    /// The component with that number.
    pub fn component(self, number: usize) -> Self {
        Self { component: number as u32 + 1, ..self }
    }

    /// The part of the state in which it is.
    pub fn whole(self) -> Self {
        Self { component: 0, ..self }
    }

    /// The id of the value at this place in a state; `None` if the state has no such component.
    pub fn of(self, parts: &[u32], contents: &Contents) -> Option<u32> {
        let part = *parts.get(self.part as usize).expect("a state has all its parts");
        match self.component.checked_sub(1) {
            None => Some(part),
            Some(number) => contents.divided(part)?.parts.get(number as usize).copied(),
        }
    }

    /// The number of the value that code sees at this place; for a divided map, that of its
    /// outline.
    pub fn seen(self, parts: &[u32], contents: &Contents) -> u32 {
        let number = self.of(parts, contents).expect("one only looks at what is there");
        match self.component {
            0 => contents.divided(number).map_or(number, |map| map.outline),
            _ => number,
        }
    }
}

/// Places at which code has looked.
pub(super) type Places = SmallVec<[Place; 16]>;

/// The places of a state that were read.
#[derive(Clone, Copy)]
pub(super) enum Seen<'a> {
    All,
    Only(&'a Places),
}

impl Seen<'_> {
    pub fn has(self, place: Place) -> bool {
        match self {
            Self::All => true,
            Self::Only(places) => places.contains(&place),
        }
    }
}

/// A place that has to be seen.
pub(super) struct Needed(pub Place);

/// The places that are open in a run.
#[derive(Default)]
pub(super) struct Opened(Vec<Place>);

impl Opened {
    /// Whether everything was seen.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The value that stands for a place, if one more may be open.
    pub fn open(&mut self, place: Place) -> Result<Value, Needed> {
        if self.0.len() == OPEN_MAX {
            return Err(Needed(place));
        }
        self.0.push(place);
        Ok(open::open(self.0.len() - 1))
    }

    /// The place for which the open value with a number stands.
    pub fn place(&self, number: usize) -> Place {
        if let Some(number) = number.checked_sub(OPEN_MAX) {
            return Place::unknown(number);
        }
        *self.0.get(number).expect("code sees only what was opened")
    }

    /// Ensures that a value depends on nothing that is open.
    pub fn closed(&self, value: &Value) -> Result<(), Needed> {
        let contents = open::contents(value);
        // A function may have captured anything.
        let captured = self.0.first().filter(|_| contents.has_function);
        let needed = contents.open.map(|number| self.place(number)).or(captured.copied());
        needed.map_or(Ok(()), |place| Err(Needed(place)))
    }
}
