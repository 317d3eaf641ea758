//! Decodes stored states into dynamically typed values.
//!
//! An encoded state consists of a flag for whether the top-level machine has handled an event, a
//! flag for whether it has halted, and its parts. A group is stored as the number of its machines,
//! followed by the kind index, the location and the parts of each machine.

use super::layout::{Kind, Layout};
use crate::loc::Loc;
use crate::typed_wire::TypedWire;
use crate::value::Value;
use crate::wire::{Reader, WireError};

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct State {
    pub has_begun: bool,
    pub has_halted: bool,
    pub parts: Vec<Content>,
}

/// The content of a part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Content {
    Value(Value),
    Machines(Vec<Machine>),
}

/// A spawned machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Machine {
    pub kind: usize,
    pub loc: Loc,
    pub parts: Vec<Content>,
}

impl Layout {
    /// Decodes the stored state in `bytes` according to this layout.
    pub(crate) fn decode_state(&self, bytes: &[u8]) -> Result<State, WireError> {
        let mut input = Reader::trusting(bytes);
        let has_begun = input.take_bool()?;
        let has_halted = input.take_bool()?;
        let parts = self.decode_parts(self.root_kind(), &mut input)?;
        input.finish()?;
        Ok(State { has_begun, has_halted, parts })
    }

    fn decode_parts(&self, kind: &Kind, input: &mut Reader<'_>) -> Result<Vec<Content>, WireError> {
        let contents = kind.parts.iter().map(|part| match &part.typed {
            Some(typed) => self.types.decode(&typed.ty, input).map(Content::Value),
            None => {
                let machines = (0..input.take_len()?).map(|_| self.decode_machine(input));
                machines.collect::<Result<_, _>>().map(Content::Machines)
            }
        });
        contents.collect()
    }

    fn decode_machine(&self, input: &mut Reader<'_>) -> Result<Machine, WireError> {
        let number = input.take_variant()?;
        let kind = self.kinds.get(number as usize).ok_or(WireError::UnknownVariant(number))?;
        let loc = input.take_loc()?;
        Ok(Machine { kind: number as usize, loc, parts: self.decode_parts(kind, input)? })
    }
}
