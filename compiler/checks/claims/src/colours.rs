//! Colours: which earlier events are causes of later ones.
//!
//! If a residual asks whether a receipt is `before` a later event, the receipt gets a colour.
//! Locations keep their colours, and messages carry those of their senders. So an event has the
//! colour exactly if the receipt is one of its causes. A set of colours is a set of bits.
//!
//! Colours that are at the same places always stay together, and count as one. Colours that the
//! residual no longer mentions are dropped. So a system with finitely many states has finitely many
//! colourings.

use crate::formula::{Atom, Formula, Formulas, Node};

/// The colour of the current receipt. Other colours have smaller numbers.
pub const NEW_COLOUR: u32 = u64::BITS - 1;

/// New numbers for the colours that still matter, in the order of their age.
pub struct Renaming {
    /// Each colour with its new number.
    numbers: Vec<(u32, u32)>,
}

impl Renaming {
    /// The renaming for a residual, given the colours at each location and in each message; `None`
    /// if there are too many.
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

    /// A set of colours with the new numbers.
    pub fn apply(&self, colours: u64) -> u64 {
        self.numbers.iter().fold(0, |renamed, (old, new)| renamed | (colours >> old & 1) << new)
    }
}

impl Formulas {
    /// A formula with new numbers for its colours.
    pub(crate) fn recoloured(&mut self, formula: Formula, renaming: &Renaming) -> Formula {
        let colours = self.contents(formula).colours;
        if renaming.numbers.iter().all(|(old, new)| old == new || colours >> old & 1 == 0) {
            return formula;
        }
        match &*self.node(formula).clone() {
            Node::Literal(Atom::Coloured(_, event), truth) => {
                let colour = renaming.apply(colours).trailing_zeros();
                self.literal(Atom::Coloured(colour, *event), *truth)
            }
            _ => self.rebuilt(formula, &mut |formulas, part| formulas.recoloured(part, renaming)),
        }
    }
}
