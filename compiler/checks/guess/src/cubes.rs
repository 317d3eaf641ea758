//! Finds the empty cubes of one length in the rows of a frame.

use crate::budget::{Budget, VISIT_COST};
use crate::frame::Row;
use crate::implied::{EmptyCubes, Literal, literal};

/// The number of rows that are read before the remaining literals are tested one by one.
const ROWS_READ: usize = 24;

/// The least number of runs in which a situation is not rare.
const RUNS_MIN: u32 = 16;

/// The greatest work of one search.
const WORK_MAX: u64 = 500_000_000;

/// A set of rows, or of literals, with one bit for each.
type Bits = Vec<u64>;

/// The rows of a frame, as a matrix that can be read in both directions.
pub(crate) struct Table {
    /// For each literal, the rows in which it holds.
    columns: Vec<Bits>,
    /// For each row, the literals that hold in it.
    rows: Vec<Bits>,
    /// For each row, its [runs](Row::runs).
    runs: Vec<u64>,
}

fn has(bits: &[u64], index: usize) -> bool {
    bits[index / 64] >> (index % 64) & 1 == 1
}

fn insert(bits: &mut [u64], index: usize) {
    bits[index / 64] |= 1 << (index % 64);
}

fn members(bits: &[u64]) -> impl Iterator<Item = usize> {
    bits.iter().enumerate().flat_map(|(index, word)| {
        let rests = std::iter::successors(Some(*word), |rest| Some(rest & rest.wrapping_sub(1)));
        rests
            .take_while(|rest| *rest != 0)
            .map(move |rest| 64 * index + rest.trailing_zeros() as usize)
    })
}

impl Table {
    /// Returns the table of some rows about so many atoms.
    pub(crate) fn new(atom_rows: &[Row], atoms: usize) -> Self {
        let mut columns = vec![vec![0; atom_rows.len().div_ceil(64)]; 2 * atoms];
        let mut rows = vec![vec![0; (2 * atoms).div_ceil(64)]; atom_rows.len()];
        for (index, row) in atom_rows.iter().enumerate() {
            for atom in 0..atoms {
                let literal = literal(atom, has(&row.truths, atom));
                insert(&mut columns[literal], index);
                insert(&mut rows[index], literal);
            }
        }
        Self { columns, rows, runs: atom_rows.iter().map(|row| row.runs).collect() }
    }

    /// Returns the number of rows in which a literal holds.
    pub(crate) fn frequency(&self, literal: Literal) -> u32 {
        self.columns[literal].iter().map(|word| word.count_ones()).sum()
    }

    /// Whether an empty cube may be empty by chance: without one of its literals, it holds only in
    /// a few runs. These runs had little occasion to satisfy that literal, too.
    pub(crate) fn may_be_chance(&self, cube: &[Literal], budget: &mut Budget) -> bool {
        let is_rare_without = |left_out: &Literal| {
            let mut rows = self.all_rows();
            for literal in cube.iter().filter(|literal| *literal != left_out) {
                for (word, own) in rows.iter_mut().zip(&self.columns[*literal]) {
                    *word &= own;
                }
            }
            let mut runs: u64 = 0;
            members(&rows).all(|row| {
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

    /// Returns the empty cubes of so many `allowed` literals, without many that `known` implies.
    /// A search that reaches its limit returns only some of them.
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
        search.extend(&self.all_rows(), allowed, length);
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
    /// Adds `missing` of the `candidates` to the cube, which holds in some `rows`.
    fn extend(&mut self, rows: &[u64], candidates: &[Literal], missing: usize) {
        if self.budget.is_spent() {
            return;
        }
        if missing == 1 {
            return self.complete(rows, candidates);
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
            self.extend(&fewer, &candidates[index + 1..], missing - 1);
            self.cube.pop();
        }
    }

    /// Finds the candidates that hold in none of the rows.
    fn complete(&mut self, rows: &[u64], candidates: &[Literal]) {
        let mut possible = vec![0; self.table.rows[0].len()];
        for row in members(rows).take(ROWS_READ) {
            for (word, own) in possible.iter_mut().zip(&self.table.rows[row]) {
                *word |= own;
            }
        }
        let holds_nowhere = |literal: &&Literal| {
            !has(&possible, **literal)
                && rows.iter().zip(&self.table.columns[**literal]).all(|(row, own)| row & own == 0)
        };
        let last: Vec<Literal> = candidates.iter().filter(holds_nowhere).copied().collect();
        self.budget
            .spend(ROWS_READ * possible.len() + candidates.len() + last.len() * rows.len(), 1);
        if last.is_empty() {
            return;
        }
        let mark = self.known.mark();
        if self.cube.iter().all(|literal| self.known.assume(*literal)) {
            for literal in last.into_iter().filter(|literal| !self.known.is_false(*literal)) {
                self.found.push([&self.cube[..], &[literal]].concat());
            }
        }
        self.known.retract_to(mark);
        self.budget.spend(std::mem::take(&mut self.known.unpaid_visits), VISIT_COST);
    }
}
