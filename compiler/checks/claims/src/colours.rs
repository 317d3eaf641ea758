//! Tracks causality with *colours*, which mark the events that an earlier event has caused.
//!
//! If a residual asks whether a receipt is `before` a later event, the receipt gets a colour.
//! Locations keep their colours, and messages carry those of their senders. So an event has the
//! colour exactly if the receipt is one of its causes. A set of colours is a set of bits.
//!
//! Colours that are at the same locations and in the same messages always stay together, so they
//! are merged. Colours that the residual no longer mentions are dropped. So a system with finitely
//! many states has finitely many colourings.

use crate::formula::{Atom, Formula, Formulas, Node};

/// The colour of the current receipt. Other colours have smaller numbers.
pub const NEW_COLOUR: u32 = u64::BITS - 1;

/// A renumbering of the colours that still matter, which keeps them in order of age.
pub struct Renaming {
    /// Each colour with its new number.
    numbers: Vec<(u32, u32)>,
}

impl Renaming {
    /// Returns the renaming for a residual that mentions the colours `mentioned`. `places` lists
    /// the colours at each location and in each message. Returns `None` if too many colours remain.
    pub(crate) fn new(mentioned: u64, places: &[u64]) -> Option<Self> {
        let mut kinds: Vec<Vec<bool>> = Vec::new();
        let mut numbers = Vec::new();
        for colour in (0..=NEW_COLOUR).filter(|colour| mentioned >> colour & 1 == 1) {
            let kind: Vec<bool> = places.iter().map(|place| place >> colour & 1 == 1).collect();
            let number = kinds.iter().position(|known| *known == kind).unwrap_or_else(|| {
                kinds.push(kind);
                kinds.len() - 1
            });
            numbers.push((colour, number as u32));
        }
        (kinds.len() <= NEW_COLOUR as usize).then_some(Self { numbers })
    }

    /// Renumbers the bit set `colours`, dropping the colours that no longer matter.
    pub fn apply(&self, colours: u64) -> u64 {
        self.numbers.iter().fold(0, |renamed, (old, new)| renamed | (colours >> old & 1) << new)
    }
}

impl Formulas {
    /// Returns `formula` with its colours renumbered by `renaming`.
    pub(crate) fn rename_colours(&mut self, formula: Formula, renaming: &Renaming) -> Formula {
        let colours = self.contents(formula).colours;
        if renaming.numbers.iter().all(|(old, new)| old == new || colours >> old & 1 == 0) {
            return formula;
        }
        match &*self.node(formula).clone() {
            Node::Literal(Atom::Coloured(_, event), truth) => {
                let colour = renaming.apply(colours).trailing_zeros();
                self.literal(Atom::Coloured(colour, *event), *truth)
            }
            _ => self.map_subformulas(formula, &mut |formulas, part| {
                formulas.rename_colours(part, renaming)
            }),
        }
    }
}
