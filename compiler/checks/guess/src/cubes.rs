//! Finds the empty cubes of a given length: the conjunctions of literals that no row of a frame
//! satisfies.

use crate::budget::{Budget, VISIT_COST};
use crate::frame::Row;
use crate::implied::{EmptyCubes, Literal, encode_literal};

/// The number of rows that are read before the remaining literals are tested one by one.
const ROWS_READ: usize = 24;

/// The minimum number of runs in which a situation must occur so as not to count as rare.
const RUNS_MIN: u32 = 16;

/// The maximum work of one search.
const WORK_MAX: u64 = 500_000_000;

/// A set of rows, or of literals, with one bit for each.
type Bits = Vec<u64>;

/// The rows of a frame, as a matrix that can be read in both directions.
pub(crate) struct Table {
    /// For each literal, the rows in which it holds.
    columns: Vec<Bits>,
    /// For each row, the literals that hold in it.
    rows: Vec<Bits>,
    /// For each row, the set of [runs](Row::runs) in which it occurs.
    runs: Vec<u64>,
}

fn has_bit(bits: &[u64], index: usize) -> bool {
    bits[index / 64] >> (index % 64) & 1 == 1
}

fn set_bit(bits: &mut [u64], index: usize) {
    bits[index / 64] |= 1 << (index % 64);
}

/// Returns the indices of the set bits, in ascending order.
fn set_bit_indices(bits: &[u64]) -> impl Iterator<Item = usize> {
    bits.iter().enumerate().flat_map(|(index, word)| {
        let rests = std::iter::successors(Some(*word), |rest| Some(rest & rest.wrapping_sub(1)));
        rests
            .take_while(|rest| *rest != 0)
            .map(move |rest| 64 * index + rest.trailing_zeros() as usize)
    })
}

impl Table {
    /// Builds the table from `atom_rows`, each of which has the truth values of `atoms` atoms.
    pub(crate) fn new(atom_rows: &[Row], atoms: usize) -> Self {
        let mut columns = vec![vec![0; atom_rows.len().div_ceil(64)]; 2 * atoms];
        let mut rows = vec![vec![0; (2 * atoms).div_ceil(64)]; atom_rows.len()];
        for (index, row) in atom_rows.iter().enumerate() {
            for atom in 0..atoms {
                let literal = encode_literal(atom, has_bit(&row.truths, atom));
                set_bit(&mut columns[literal], index);
                set_bit(&mut rows[index], literal);
            }
        }
        Self { columns, rows, runs: atom_rows.iter().map(|row| row.runs).collect() }
    }

    /// Returns the number of rows in which `literal` holds.
    pub(crate) fn frequency(&self, literal: Literal) -> u32 {
        self.columns[literal].iter().map(|word| word.count_ones()).sum()
    }

    /// Returns whether no row satisfies `cube` perhaps only by chance: without one of its literals,
    /// the rest holds in only a few runs. These runs had little opportunity to satisfy that literal
    /// too.
    pub(crate) fn may_be_chance(&self, cube: &[Literal], budget: &mut Budget) -> bool {
        let is_rare_without = |left_out: &Literal| {
            let mut rows = self.all_rows();
            for literal in cube.iter().filter(|literal| *literal != left_out) {
                for (word, own) in rows.iter_mut().zip(&self.columns[*literal]) {
                    *word &= own;
                }
            }
            let mut runs: u64 = 0;
            set_bit_indices(&rows).all(|row| {
                runs |= self.runs[row];
                runs.count_ones() < RUNS_MIN
            })
        };
        budget.spend(self.rows.len().div_ceil(64), cube.len().pow(2) as u64);
        cube.iter().any(is_rare_without)
    }

    fn all_rows(&self) -> Bits {
        let mut rows = vec![u64::MAX; self.rows.len() / 64];
        let rest = self.rows.len() % 64;
        rows.extend((rest > 0).then(|| (1 << rest) - 1));
        rows
    }

    /// Returns the cubes of `length` literals from `allowed` that no row satisfies, omitting many
    /// of those that `known` already implies. A search that reaches its work limit returns only
    /// some of the cubes.
    pub(crate) fn empty_cubes(
        &self,
        length: usize,
        allowed: &[Literal],
        known: &mut EmptyCubes,
        budget: &mut Budget,
    ) -> Vec<Vec<Literal>> {
        if self.rows.is_empty() || length == 0 {
            return Vec::from_iter((self.rows.is_empty() && length == 0).then(Vec::new));
        }
        let work = WORK_MAX.min(budget.left());
        let mut search = Search {
            table: self,
            known,
            cube: Vec::new(),
            found: Vec::new(),
            budget: Budget::new(work),
        };
        search.extend_cube(&self.all_rows(), allowed, length);
        budget.spend(1, work - search.budget.left());
        search.found
    }
}

/// A depth-first search. Each literal of the cube so far has excluded some rows, but not all.
struct Search<'s> {
    table: &'s Table,
    /// The cubes that are known to be empty.
    known: &'s mut EmptyCubes,
    cube: Vec<Literal>,
    found: Vec<Vec<Literal>>,
    budget: Budget,
}

impl Search<'_> {
    /// Tries all ways to extend the current cube, which holds in `rows`, by `missing` literals from
    /// `candidates`, and records the empty cubes.
    fn extend_cube(&mut self, rows: &[u64], candidates: &[Literal], missing: usize) {
        if self.budget.is_spent() {
            return;
        }
        if missing == 1 {
            return self.complete_cube(rows, candidates);
        }
        self.budget.spend(candidates.len(), rows.len() as u64);
        // A literal that holds in all of the rows, or in none, is in no shortest empty cube.
        let splits = |literal: &Literal| {
            let words = || rows.iter().zip(&self.table.columns[*literal]);
            words().any(|(row, own)| row & own != 0) && words().any(|(row, own)| row & !own != 0)
        };
        let candidates: Vec<Literal> = candidates.iter().copied().filter(splits).collect();
        let mut fewer = vec![0; rows.len()];
        for (index, literal) in candidates.iter().enumerate() {
            for ((word, row), own) in fewer.iter_mut().zip(rows).zip(&self.table.columns[*literal])
            {
                *word = row & own;
            }
            self.cube.push(*literal);
            self.extend_cube(&fewer, &candidates[index + 1..], missing - 1);
            self.cube.pop();
        }
    }

    /// Completes the current cube with each of `candidates` that holds in none of `rows`. Records
    /// the resulting empty cubes, unless the known cubes imply them.
    fn complete_cube(&mut self, rows: &[u64], candidates: &[Literal]) {
        let mut possible = vec![0; self.table.rows[0].len()];
        for row in set_bit_indices(rows).take(ROWS_READ) {
            for (word, own) in possible.iter_mut().zip(&self.table.rows[row]) {
                *word |= own;
            }
        }
        let holds_nowhere = |literal: &&Literal| {
            !has_bit(&possible, **literal)
                && rows.iter().zip(&self.table.columns[**literal]).all(|(row, own)| row & own == 0)
        };
        let last: Vec<Literal> = candidates.iter().filter(holds_nowhere).copied().collect();
        self.budget
            .spend(ROWS_READ * possible.len() + candidates.len() + last.len() * rows.len(), 1);
        if last.is_empty() {
            return;
        }
        let mark = self.known.checkpoint();
        if self.cube.iter().all(|literal| self.known.assume(*literal)) {
            for literal in last.into_iter().filter(|literal| !self.known.is_false(*literal)) {
                self.found.push([&self.cube[..], &[literal]].concat());
            }
        }
        self.known.retract_to(mark);
        self.budget.spend(std::mem::take(&mut self.known.unpaid_visits), VISIT_COST);
    }
}
