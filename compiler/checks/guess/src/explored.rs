//! A frame with its rows, and with the empty cubes that are known in it.

use std::cmp::Reverse;

use crate::budget::{Budget, CUBE_COST};
use crate::cubes::Table;
use crate::frame::{Atom, Frame};
use crate::implied::{EmptyCubes, Literal, encode_literal, is_positive};
use crate::samples::Samples;
use crate::symbols::{Meaning, Vocabulary};

/// The maximum number of literals in a cube.
const LENGTH_MAX: usize = 5;

/// The penalty that is added to the size of a guess whose cube may be empty by chance. Most such
/// guesses are false, and together they would overwhelm the solver.
const DOUBT: usize = 2;

/// The maximum number of atoms in a frame.
const ATOMS_MAX: usize = 600;

/// A conjunction of literals that no row satisfies.
pub(crate) struct Found {
    pub(crate) cube: Vec<Literal>,
    /// The size of the guess that the cube gives.
    pub(crate) size: usize,
    /// Whether the cube contains no atom of a guard. A cube with such an atom can say that a
    /// message was sent to each node, which is often true but hard to prove. So such cubes must not
    /// displace the plain cubes.
    pub(crate) is_plain: bool,
}

pub(crate) struct Explored {
    pub(crate) frame: Frame,
    pub(crate) table: Table,
    /// The known empty cubes, for unit propagation: `by_plain` has only the plain cubes, and
    /// `by_all` has all.
    by_plain: EmptyCubes,
    by_all: EmptyCubes,
    /// The cubes that were found here, and did not follow from others.
    pub(crate) kept: Vec<Found>,
    /// The cubes that were found, but are held back until guesses of their size are made.
    postponed: Vec<Found>,
    /// The shortest cube length that has not been searched yet.
    next_length: usize,
}

impl Explored {
    /// Builds the frame for `guards` and collects its rows. Returns `None` if it has too many
    /// atoms.
    pub(crate) fn new(
        vocabulary: &Vocabulary,
        samples: &mut Samples,
        guards: &[usize],
        work_for_rows: u64,
        budget: &mut Budget,
    ) -> Option<Self> {
        let frame = Frame::new(vocabulary, guards);
        budget.spend(frame.atoms.len(), CUBE_COST);
        if frame.atoms.len() > ATOMS_MAX {
            return None;
        }
        let by_logic = EmptyCubes::by_logic(&frame, vocabulary);
        budget.spend(frame.atoms.len().pow(2) / 4, CUBE_COST);
        let rows = frame.collect_rows(vocabulary, samples, work_for_rows, budget);
        Some(Self {
            table: Table::new(&rows, frame.atoms.len()),
            by_plain: by_logic.clone(),
            by_all: by_logic,
            kept: Vec::new(),
            postponed: Vec::new(),
            next_length: 0,
            frame,
        })
    }

    /// Adds `found` to the cubes that are known to be empty.
    pub(crate) fn learn_cube(&mut self, found: &Found) {
        self.by_all.add_cube(&found.cube);
        if found.is_plain {
            self.by_plain.add_cube(&found.cube);
        }
    }

    /// Returns whether the known cubes imply that `found` is empty. Only plain cubes count for a
    /// plain cube.
    pub(crate) fn implies_cube(&mut self, found: &Found) -> bool {
        if found.is_plain { &mut self.by_plain } else { &mut self.by_all }.imply_empty(&found.cube)
    }

    /// Returns the next batch of empty cubes whose guesses have at most `size`, in the order in
    /// which they should be kept. Returns `None` if there are no more.
    pub(crate) fn next_candidates(
        &mut self,
        size: usize,
        vocabulary: &Vocabulary,
        budget: &mut Budget,
    ) -> Option<Vec<Found>> {
        let guards = self.frame.guards.len();
        let has_due = self.postponed.iter().any(|found| found.size <= size);
        if self.next_length <= LENGTH_MAX.min(size - guards) {
            self.search_next_length(vocabulary, budget);
        } else if !has_due {
            return None;
        }
        let mut due: Vec<Found> =
            self.postponed.extract_if(.., |found| found.size <= size).collect();
        // A more general cube implies the special ones, so it has to come first.
        due.sort_by_cached_key(|Found { cube, is_plain, .. }| {
            let frequency: u32 = cube.iter().map(|literal| self.table.frequency(*literal)).sum();
            (!is_plain, cube.len(), Reverse(frequency))
        });
        Some(due)
    }

    /// Finds the empty cubes of the next length, and adds them to `postponed` with the sizes of
    /// their guesses.
    fn search_next_length(&mut self, vocabulary: &Vocabulary, budget: &mut Budget) {
        let length = self.next_length;
        self.next_length += 1;
        let mut plain = Vec::new();
        let mut all = Vec::new();
        for index in 0..self.frame.atoms.len() {
            for literal in [encode_literal(index, true), encode_literal(index, false)] {
                let cost = self.literal_penalty(literal, vocabulary);
                plain.extend(cost.is_none().then_some(literal));
                all.extend(cost.is_none_or(|cost| length + cost < LENGTH_MAX).then_some(literal));
            }
        }
        let size_of = |cube: &[Literal], budget: &mut Budget| {
            let doubt = if self.table.may_be_chance(cube, budget) { DOUBT } else { 0 };
            self.frame.guards.len() + length + doubt
        };
        for cube in self.table.empty_cubes(length, &plain, &mut self.by_plain, budget) {
            let size = size_of(&cube, budget);
            self.postponed.push(Found { cube, size, is_plain: true });
        }
        for cube in self.table.empty_cubes(length, &all, &mut self.by_all, budget) {
            let costs =
                cube.iter().filter_map(|literal| self.literal_penalty(*literal, vocabulary));
            if let Some(cost) = costs.reduce(|sum, cost| sum + cost) {
                let size = size_of(&cube, budget) + cost;
                self.postponed.push(Found { cube, size, is_plain: false });
            }
        }
    }

    /// Returns the penalty that `literal` adds to the size of a guess if it is about a guard, and
    /// `None` for a plain literal. Such literals are rarely needed, and give the solver new facts
    /// to which further guesses apply.
    fn literal_penalty(&self, literal: Literal, vocabulary: &Vocabulary) -> Option<usize> {
        let Atom::Holds(symbol, _) = self.frame.atoms[literal / 2] else { return None };
        let symbol = &vocabulary.symbols[symbol];
        let is_premise = is_positive(literal);
        let facts = self.frame.guards.iter().filter(|it| !vocabulary.symbols[it.symbol].is_any());
        match symbol.meaning {
            // A frame with one more guard can say what an `exists` in a premise would.
            Meaning::Exists(_) if is_premise => Some(LENGTH_MAX),
            Meaning::Exists(_) => Some(1),
            // A set of the keys that are done is often negated in a premise.
            Meaning::Matches { .. } if symbol.is_guard() && !is_premise => Some(0),
            _ if symbol.is_guard() => {
                Some(usize::from(is_premise) + if facts.count() > 1 { 2 } else { 0 })
            }
            _ => None,
        }
    }

    /// Returns whether no step can change `cube` or the guards of the frame. The solver needs no
    /// lemma for such a cube.
    pub(crate) fn is_rigid(&self, cube: &[Literal], vocabulary: &Vocabulary) -> bool {
        let guards = self.frame.guards.iter().map(|guard| guard.symbol);
        let others = cube.iter().flat_map(|literal| self.frame.symbols_in_atom(literal / 2));
        guards.chain(others).all(|symbol| vocabulary.symbols[symbol].is_rigid())
    }
}
