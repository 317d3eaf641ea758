//! Samples: states that count as reachable. They refute guesses without a solver.

use std::collections::BTreeSet;

use super::cube::{Cube, Literal};

/// The maximum number of literals of a lemma.
const LITERALS_MAX: usize = 6;

/// The maximum number of sets of literals that one search for a lemma examines.
const NODES_MAX: usize = 300_000;

/// A set of at most 128 samples or literals, by their positions.
type Bits = u128;

/// The arguments of a literal, with the samples in which it holds.
struct Entry {
    args: Vec<usize>,
    samples: Bits,
}

/// A batch of as many samples as fit in [`Bits`], so that one bit-parallel search examines all of
/// them.
struct Block {
    /// For each predicate, the entries of its negative literals and then of its positive literals.
    entries: Vec<[Vec<Entry>; 2]>,
    size: u32,
}

impl Block {
    /// Finds the first extension of `assignment` under which `literals` hold in some of `samples`,
    /// and returns those samples, or 0 if there is none. The extension is left in `assignment`.
    fn find_satisfying_samples(
        &self,
        literals: &[&Literal],
        assignment: &mut [usize],
        samples: Bits,
    ) -> Bits {
        let Some((first, rest)) = literals.split_first() else { return samples };
        let open: Vec<usize> =
            first.args.iter().copied().filter(|variable| assignment[*variable] == OPEN).collect();
        for entry in &self.entries[first.predicate][first.is_positive as usize] {
            if entry.samples & samples == 0 {
                continue;
            }
            if try_assign(&first.args, &entry.args, assignment) {
                let found = self.find_satisfying_samples(rest, assignment, entry.samples & samples);
                if found != 0 {
                    return found;
                }
            }
            for variable in &open {
                assignment[*variable] = OPEN;
            }
        }
        0
    }
}

/// The placeholder for an unassigned variable.
const OPEN: usize = usize::MAX;

/// Assigns values to variables. Returns false if a variable already has a different value.
fn try_assign(variables: &[usize], values: &[usize], assignment: &mut [usize]) -> bool {
    let mut at = 0;
    while at < variables.len() {
        let slot = &mut assignment[variables[at]];
        if *slot != OPEN && *slot != values[at] {
            return false;
        }
        *slot = values[at];
        at += 1;
    }
    true
}

/// The states that are considered reachable so far.
pub(super) struct Samples {
    predicates: usize,
    blocks: Vec<Block>,
    /// The literals, without their arguments, that can become true in a step.
    progress: BTreeSet<Literal>,
}

impl Samples {
    /// Creates an empty set of samples for the given number of `predicates`.
    pub(super) fn new(predicates: usize) -> Self {
        Self { predicates, blocks: Vec::new(), progress: BTreeSet::new() }
    }

    /// Records that `literal` is false in the initial state and that steps can change it. A cube
    /// without such a literal holds either initially or never.
    pub(super) fn add_progress_literal(&mut self, literal: &Literal) {
        self.progress.insert(Literal { args: Vec::new(), ..*literal });
    }

    /// Adds a state, given as the literals that hold in it. Their variables stand for concrete
    /// values.
    pub(super) fn add_sample(&mut self, state: &Cube) {
        if self.blocks.last().is_none_or(|last| last.size == Bits::BITS) {
            let entries = (0..self.predicates).map(|_| [Vec::new(), Vec::new()]).collect();
            self.blocks.push(Block { entries, size: 0 });
        }
        let block = self.blocks.last_mut().expect("it has just been added");
        for Literal { predicate, args, is_positive } in &state.0 {
            let entries = &mut block.entries[*predicate][usize::from(*is_positive)];
            match entries.binary_search_by(|entry| entry.args.cmp(args)) {
                Ok(at) => entries[at].samples |= 1 << block.size,
                Err(at) => {
                    entries.insert(at, Entry { args: args.clone(), samples: 1 << block.size })
                }
            }
        }
        block.size += 1;
    }

    /// Returns whether `cube` holds in some sample.
    pub(super) fn any_satisfies(&self, cube: &Cube) -> bool {
        self.difference_to_sample(cube, Bits::MAX).is_some()
    }

    /// Returns a sub-cube of `diagram` that holds in no sample and has as few literals as possible,
    /// preferring earlier literals. Adds the number of sub-cubes examined to `work`.
    pub(super) fn find_separating_cube(&self, diagram: &Cube, work: &mut usize) -> Option<Cube> {
        let diagram = Cube(diagram.0.iter().take(Bits::BITS as usize).cloned().collect());
        let is_progress =
            |literal: &Literal| self.progress.contains(&Literal { args: Vec::new(), ..*literal });
        let progress = diagram
            .0
            .iter()
            .enumerate()
            .map(|(at, literal)| Bits::from(is_progress(literal)) << at);
        let differences = vec![progress.sum()];
        let mut search = HittingSet { samples: self, diagram: &diagram, differences, nodes: 0 };
        let found = (1..=LITERALS_MAX).find_map(|size| search.extend_to_hitting_set(0, 0, size));
        *work += search.nodes;
        found.map(|chosen| Cube(chosen_literals(&diagram, chosen).into_iter().cloned().collect()))
    }

    /// Finds a sample in which the `chosen` literals of `cube` hold. Returns the literals that must
    /// be removed for the rest of the cube to hold in that sample too, or `None` if there is no
    /// such sample.
    fn difference_to_sample(&self, cube: &Cube, chosen: Bits) -> Option<Bits> {
        let variables = cube.variables().last().map_or(0, |last| last + 1);
        let mut assignment = vec![OPEN; variables];
        let wanted = chosen_literals(cube, chosen);
        self.blocks.iter().find_map(|block| {
            let mut samples = block.find_satisfying_samples(&wanted, &mut assignment, Bits::MAX);
            if samples == 0 {
                return None;
            }
            let mut difference = 0;
            for (at, literal) in cube.0.iter().enumerate() {
                match block.find_satisfying_samples(&[literal], &mut assignment, samples) {
                    0 => difference |= 1 << at,
                    fewer => samples = fewer,
                }
            }
            Some(difference)
        })
    }
}

/// Returns the literals of `cube` whose positions are set in `chosen`.
fn chosen_literals(cube: &Cube, chosen: Bits) -> Vec<&Literal> {
    cube.0
        .iter()
        .enumerate()
        .filter(|(at, _)| chosen >> at & 1 == 1)
        .map(|(_, literal)| literal)
        .collect()
}

/// A search for an implicit hitting set: a subset of a diagram's literals that intersects every
/// difference. A difference is a set of literals that do not hold in some sample.
struct HittingSet<'h> {
    samples: &'h Samples,
    diagram: &'h Cube,
    /// The differences between the diagram and the samples found so far, smallest first.
    differences: Vec<Bits>,
    nodes: usize,
}

impl HittingSet<'_> {
    /// Extends the literals `chosen` to a hitting set by adding at most `more` literals that are
    /// not in `excluded`. Returns `None` if that fails or the node limit is reached.
    fn extend_to_hitting_set(
        &mut self,
        chosen: Bits,
        mut excluded: Bits,
        more: usize,
    ) -> Option<Bits> {
        self.nodes += 1;
        if self.nodes > NODES_MAX {
            return None;
        }
        let mut choices = match self.differences.iter().find(|known| **known & chosen == 0) {
            Some(known) => *known,
            None => {
                let Some(new) = self.samples.difference_to_sample(self.diagram, chosen) else {
                    return Some(chosen);
                };
                let at = self
                    .differences
                    .partition_point(|known| known.count_ones() <= new.count_ones());
                self.differences.insert(at, new);
                new
            }
        } & !excluded;
        if more == 1 {
            // The last literal has to be in all differences that are left.
            for difference in &self.differences {
                if choices == 0 {
                    break;
                } else if difference & chosen == 0 {
                    choices &= difference;
                }
            }
        }
        while more > 0 && choices != 0 {
            let next = 1 << choices.trailing_zeros();
            if let Some(found) = self.extend_to_hitting_set(chosen | next, excluded, more - 1) {
                return Some(found);
            }
            choices &= !next;
            excluded |= next;
        }
        None
    }
}
