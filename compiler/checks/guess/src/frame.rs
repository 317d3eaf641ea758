//! Frames: some guards over different variables, with the terms and atoms about these variables.

use foldhash::fast::FixedState;
use indexmap::{IndexMap, IndexSet};

use crate::budget::{ATOM_COST, Budget};
use crate::samples::{Code, Sample, Samples, Tuple};
use crate::sorts::{SortId, SortKind};
use crate::symbols::{ARITY_MAX, Meaning, Symbol, Vocabulary};

/// The maximum number of atoms for one predicate: in a frame with at most one guard, and in any
/// other frame.
const ATOMS_OF_SYMBOL_MAX: [usize; 2] = [64, 32];

/// The maximum number of assignments for which a frame evaluates its atoms.
const ASSIGNMENTS_MAX: usize = 200_000;

/// Collecting rows stops after this many assignments in a row have yielded no new row, provided
/// that these are most of the assignments so far.
const FRUITLESS_MAX: usize = 20_000;

/// The maximum number of assignments taken from one sample, so that samples from late in a run do
/// not crowd out the others.
const ASSIGNMENTS_OF_SAMPLE_MAX: usize = 12;

/// A variable, or a function symbol applied to variables. Symbols, variables and terms are referred
/// to by index, and a variable has the same index as its term.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Term {
    Variable(usize),
    Applied(usize, Vec<usize>),
}

/// A statement about terms.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Atom {
    Holds(usize, Vec<usize>),
    Less(usize, usize),
    /// Two terms are equal. The first has the lower index.
    Equal(usize, usize),
}

impl Atom {
    pub(crate) fn equal(one: usize, other: usize) -> Self {
        Self::Equal(one.min(other), one.max(other))
    }

    pub(crate) fn terms(&self) -> Vec<usize> {
        match self {
            Self::Holds(_, terms) => terms.clone(),
            Self::Less(one, other) | Self::Equal(one, other) => vec![*one, *other],
        }
    }
}

/// The truth values of the atoms of a frame, for some sample and some values of its variables.
pub(crate) struct Row {
    /// One bit for each atom.
    pub(crate) truths: Vec<u64>,
    /// The set of runs in which the row occurs: bit `n % 64` is set for run `n`.
    pub(crate) runs: u64,
}

/// A guard with its variables.
pub(crate) struct Guard {
    pub(crate) symbol: usize,
    pub(crate) variables: Vec<usize>,
}

/// The variables, terms and atoms of which some guesses are made.
pub(crate) struct Frame {
    pub(crate) guards: Vec<Guard>,
    pub(crate) terms: IndexSet<Term, FixedState>,
    /// The sort of each term.
    pub(crate) sorts: Vec<SortId>,
    pub(crate) atoms: IndexSet<Atom, FixedState>,
}

impl Frame {
    /// Builds the frame whose guards are the symbols with the indices `symbols`.
    pub(crate) fn new(vocabulary: &Vocabulary, symbols: &[usize]) -> Self {
        let mut frame = Self {
            guards: Vec::new(),
            terms: IndexSet::default(),
            sorts: Vec::new(),
            atoms: IndexSet::default(),
        };
        for symbol in symbols {
            let first = frame.terms.len();
            for parameter in &vocabulary.symbols[*symbol].parameters {
                frame.terms.insert(Term::Variable(frame.terms.len()));
                frame.sorts.push(parameter.sort);
            }
            let variables: Vec<usize> = (first..frame.terms.len()).collect();
            if !vocabulary.symbols[*symbol].is_any() {
                frame.atoms.insert(Atom::Holds(*symbol, variables.clone()));
            }
            frame.guards.push(Guard { symbol: *symbol, variables });
        }
        frame.add_functions(vocabulary);
        frame.add_predicates(vocabulary);
        frame.add_comparisons(vocabulary);
        frame.add_comparisons_across_sorts(vocabulary);
        frame
    }

    pub(crate) fn variable_count(&self) -> usize {
        self.guards.iter().map(|guard| guard.variables.len()).sum()
    }

    /// Returns the predicate and function symbols in the atom with the index `atom`.
    pub(crate) fn symbols_in_atom(&self, atom: usize) -> Vec<usize> {
        let atom = &self.atoms[atom];
        let mut symbols = Vec::new();
        if let Atom::Holds(symbol, _) = atom {
            symbols.push(*symbol);
        }
        for term in atom.terms() {
            if let Term::Applied(symbol, _) = &self.terms[term] {
                symbols.push(*symbol);
            }
        }
        symbols
    }

    /// Returns all argument lists for `symbol`, or `None` if there are too many. Each argument is
    /// one of the first `term_count` terms, but the node whose state is read is always a variable.
    fn argument_lists(
        &self,
        vocabulary: &Vocabulary,
        symbol: &Symbol,
        term_count: usize,
    ) -> Option<Vec<Vec<usize>>> {
        let most = ATOMS_OF_SYMBOL_MAX[usize::from(self.guards.len() > 1)];
        let reads_node = vocabulary.takes_node(symbol);
        let mut lists = vec![Vec::new()];
        for (position, parameter) in symbol.parameters.iter().enumerate() {
            let count =
                if position == 0 && reads_node { self.variable_count() } else { term_count };
            let terms = (0..count).filter(|term| self.sorts[*term] == parameter.sort);
            let longer = |term: usize| lists.iter().map(move |start| [start, &[term][..]].concat());
            lists = terms.flat_map(longer).collect();
            if lists.len() > most {
                return None;
            }
        }
        Some(lists)
    }

    fn add_functions(&mut self, vocabulary: &Vocabulary) {
        for (index, symbol) in vocabulary.symbols.iter().enumerate() {
            let Some(sort) = symbol.result else { continue };
            for variables in
                self.argument_lists(vocabulary, symbol, self.variable_count()).into_iter().flatten()
            {
                self.terms.insert(Term::Applied(index, variables));
                self.sorts.push(sort);
            }
        }
    }

    fn add_predicates(&mut self, vocabulary: &Vocabulary) {
        for (index, symbol) in vocabulary.symbols.iter().enumerate() {
            let is_quantified = matches!(symbol.meaning, Meaning::Exists(_));
            if symbol.result.is_some() || symbol.is_any() || is_quantified && self.guards.len() > 1
            {
                continue;
            }
            let lists = self.argument_lists(vocabulary, symbol, self.terms.len());
            let lists =
                lists.or_else(|| self.argument_lists(vocabulary, symbol, self.variable_count()));
            self.atoms.extend(lists.into_iter().flatten().map(|terms| Atom::Holds(index, terms)));
        }
    }

    fn add_comparisons(&mut self, vocabulary: &Vocabulary) {
        for other in 0..self.terms.len() {
            let sort = self.sorts[other];
            let kind = vocabulary.sorts[sort].kind;
            for one in (0..other).filter(|one| self.sorts[*one] == sort) {
                if kind != SortKind::Opaque {
                    self.atoms.insert(Atom::equal(one, other));
                }
                if kind == SortKind::Ordered {
                    self.atoms.extend([Atom::Less(one, other), Atom::Less(other, one)]);
                }
            }
        }
    }

    /// Adds atoms that compare the numbers in the state of one process, even if their sorts differ.
    /// Two counters may grow together although the specification never compares them.
    fn add_comparisons_across_sorts(&mut self, vocabulary: &Vocabulary) {
        if self.guards.iter().any(|guard| !vocabulary.symbols[guard.symbol].is_any()) {
            return;
        }
        let owner = |term: usize| match &self.terms[term] {
            Term::Applied(symbol, arguments) => {
                let is_ordered = vocabulary.sorts[self.sorts[term]].kind == SortKind::Ordered;
                let class = vocabulary.symbols[*symbol].state_class()?;
                is_ordered.then_some((class, arguments))
            }
            Term::Variable(_) => None,
        };
        for other in (0..self.terms.len()).filter(|other| owner(*other).is_some()) {
            for one in (0..other).filter(|one| owner(*one) == owner(other)) {
                self.atoms.extend([Atom::Less(one, other), Atom::Less(other, one)]);
            }
        }
    }

    /// Evaluates the atoms on `samples`, and returns the distinct rows. Stops after about
    /// `work_max` units of work.
    pub(crate) fn collect_rows(
        &self,
        vocabulary: &Vocabulary,
        samples: &mut Samples,
        work_max: u64,
        budget: &mut Budget,
    ) -> Vec<Row> {
        let row_cost = ATOM_COST * (self.terms.len() + self.atoms.len() + 1) as u64;
        let assignments_max = ASSIGNMENTS_MAX.min((work_max / row_cost) as usize);
        let mut rows = IndexMap::<Vec<u64>, u64, FixedState>::default();
        let mut codes = vec![0; self.terms.len()];
        let mut row = vec![0; self.atoms.len().div_ceil(64)];
        let mut assignments = 0;
        let mut fruitless = 0;
        for index in 0..samples.all.len() {
            let sample = samples.all[index].clone();
            let choices = self.guards.iter().map(|guard| sample.tuples[guard.symbol].len());
            let count: usize = choices.product();
            let stride = sampling_stride(count);
            for assignment in (index % stride..count).step_by(stride) {
                self.assign_variables(&sample, assignment, &mut codes);
                self.evaluate_row(vocabulary, samples, &sample, &mut codes, &mut row);
                let run = 1 << (sample.run % 64);
                if let Some(runs) = rows.get_mut(&row) {
                    *runs |= run;
                } else {
                    rows.insert(row.clone(), run);
                    fruitless = 0;
                }
                fruitless += 1;
                assignments += 1;
            }
            if assignments > assignments_max || fruitless > FRUITLESS_MAX.max(assignments / 2) {
                break;
            }
        }
        budget.spend(assignments, row_cost);
        rows.into_iter().map(|(truths, runs)| Row { truths, runs }).collect()
    }

    /// Writes to `codes` the values of the variables for the index `assignment`, which selects one
    /// tuple of each guard in `sample`.
    fn assign_variables(&self, sample: &Sample, mut assignment: usize, codes: &mut [Code]) {
        for Guard { symbol, variables } in &self.guards {
            let tuples = &sample.tuples[*symbol];
            for (variable, code) in variables.iter().zip(tuples[assignment % tuples.len()]) {
                codes[*variable] = code;
            }
            assignment /= tuples.len();
        }
    }

    /// Computes the `codes` of the function terms from those of the variables, and writes the truth
    /// values of the atoms to `row`.
    fn evaluate_row(
        &self,
        vocabulary: &Vocabulary,
        samples: &mut Samples,
        sample: &Sample,
        codes: &mut [Code],
        row: &mut [u64],
    ) {
        let mut evaluate = |symbol: usize, terms: &[usize], codes: &[Code]| {
            let mut arguments: Tuple = [0; ARITY_MAX];
            for (argument, term) in arguments.iter_mut().zip(terms) {
                *argument = codes[*term];
            }
            samples.evaluate_symbol(vocabulary, symbol, sample, arguments)
        };
        for (index, term) in self.terms.iter().enumerate() {
            if let Term::Applied(symbol, variables) = term {
                codes[index] = evaluate(*symbol, variables, codes);
            }
        }
        row.fill(0);
        for (index, atom) in self.atoms.iter().enumerate() {
            let truth = match atom {
                Atom::Holds(symbol, terms) => evaluate(*symbol, terms, codes) == 1,
                Atom::Less(one, other) => codes[*one] < codes[*other],
                Atom::Equal(one, other) => codes[*one] == codes[*other],
            };
            row[index / 64] |= u64::from(truth) << (index % 64);
        }
    }
}

/// Returns the step size for picking a few of `count` assignments. It is coprime to `count`, so
/// that each tuple of each guard occurs.
fn sampling_stride(count: usize) -> usize {
    let is_coprime =
        |stride: &usize| (2..=*stride).all(|factor| stride % factor + count % factor > 0);
    (count.div_ceil(ASSIGNMENTS_OF_SAMPLE_MAX).max(1)..).find(is_coprime).expect("there are primes")
}
