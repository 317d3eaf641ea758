//! Decides by unit propagation whether the known empty cubes imply that another cube is empty.

use std::collections::BTreeMap;

use crate::frame::{Atom, Frame, Term};
use crate::sorts::SortKind;
use crate::symbols::{Meaning, Vocabulary};

/// An atom of a frame or its negation: twice the index of the atom, plus 1 for the negation.
pub(crate) type Literal = usize;

pub(crate) fn encode_literal(atom: usize, is_positive: bool) -> Literal {
    2 * atom + usize::from(!is_positive)
}

pub(crate) fn is_positive(literal: Literal) -> bool {
    literal.is_multiple_of(2)
}

pub(crate) fn negate_literal(literal: Literal) -> Literal {
    literal ^ 1
}

/// The cubes of a frame that are known to be empty, and the literals that are assumed for now.
#[derive(Clone)]
pub(crate) struct EmptyCubes {
    cubes: Vec<Vec<Literal>>,
    /// For each literal, the indices of the cubes that contain it.
    occurrences: Vec<Vec<usize>>,
    is_true: Vec<bool>,
    /// The true literals, in the order in which they were assumed or derived.
    trail: Vec<Literal>,
    /// Whether the known cubes rule out every row.
    is_contradictory: bool,
    /// The number of cubes that propagation has visited and that no budget has been charged for
    /// yet.
    pub(crate) unpaid_visits: usize,
}

impl EmptyCubes {
    /// Returns the cubes of `frame` that are empty by logic alone: by its guards, and by the laws
    /// of equality and order.
    pub(crate) fn by_logic(frame: &Frame, vocabulary: &Vocabulary) -> Self {
        let literals = 2 * frame.atoms.len();
        let mut known = Self {
            cubes: Vec::new(),
            occurrences: vec![Vec::new(); literals],
            is_true: vec![false; literals],
            trail: Vec::new(),
            is_contradictory: false,
            unpaid_visits: 0,
        };
        let mut add = |atoms: Vec<(Atom, bool)>| {
            let index =
                |(atom, truth)| Some(encode_literal(frame.atoms.get_index_of(&atom)?, truth));
            if let Some(cube) = atoms.into_iter().map(index).collect::<Option<Vec<_>>>() {
                known.add_cube(&cube);
            }
        };
        add_laws_of_comparisons(frame, vocabulary, &mut add);
        add_congruence(frame, &mut add);
        add_witnesses(frame, vocabulary, &mut add);
        for guard in &frame.guards {
            add(vec![(Atom::Holds(guard.symbol, guard.variables.clone()), false)]);
        }
        known
    }

    pub(crate) fn is_false(&self, literal: Literal) -> bool {
        self.is_true[negate_literal(literal)]
    }

    /// Records that `cube` is empty. Must not be called while literals are assumed.
    pub(crate) fn add_cube(&mut self, cube: &[Literal]) {
        let mut open: Vec<Literal> = cube.iter().copied().filter(|it| !self.is_true[*it]).collect();
        open.sort_unstable();
        open.dedup();
        let is_satisfied = |it: &Literal| self.is_false(*it) || open.contains(&negate_literal(*it));
        match open[..] {
            _ if open.iter().any(is_satisfied) => {}
            [] => self.is_contradictory = true,
            [only] => self.is_contradictory |= !self.assume(negate_literal(only)),
            _ => {
                for literal in &open {
                    self.occurrences[*literal].push(self.cubes.len());
                }
                self.cubes.push(open);
            }
        }
    }

    /// Returns whether the known cubes imply that `cube` is empty.
    pub(crate) fn imply_empty(&mut self, cube: &[Literal]) -> bool {
        let mark = self.checkpoint();
        let is_empty = self.is_contradictory || !cube.iter().all(|literal| self.assume(*literal));
        self.retract_to(mark);
        is_empty
    }

    /// Returns a checkpoint of the assumed literals, to which [`Self::retract_to`] can roll back.
    pub(crate) fn checkpoint(&self) -> usize {
        self.trail.len()
    }

    pub(crate) fn retract_to(&mut self, mark: usize) {
        for literal in self.trail.drain(mark..) {
            self.is_true[literal] = false;
        }
    }

    /// Assumes `literal`, and derives its consequences by unit propagation. Returns `false` on a
    /// conflict: all literals of an empty cube become true.
    pub(crate) fn assume(&mut self, literal: Literal) -> bool {
        if self.is_true[literal] || self.is_false(literal) {
            return self.is_true[literal];
        }
        let mut next = self.trail.len();
        self.is_true[literal] = true;
        self.trail.push(literal);
        while let Some(literal) = self.trail.get(next) {
            self.unpaid_visits += self.occurrences[*literal].len();
            for cube in &self.occurrences[*literal] {
                let mut open = self.cubes[*cube].iter().filter(|it| !self.is_true[**it]);
                match (open.next(), open.next()) {
                    (None, _) => return false,
                    (Some(last), None) if !self.is_true[negate_literal(*last)] => {
                        self.is_true[negate_literal(*last)] = true;
                        self.trail.push(negate_literal(*last));
                    }
                    _ => {}
                }
            }
            next += 1;
        }
        true
    }
}

/// Calls `add` with the cubes that would violate transitivity, or the trichotomy of an order. An
/// example is `a < b` together with `b < a`.
fn add_laws_of_comparisons(
    frame: &Frame,
    vocabulary: &Vocabulary,
    add: &mut dyn FnMut(Vec<(Atom, bool)>),
) {
    for (sort, declared) in vocabulary.sorts.iter().enumerate() {
        let terms: Vec<usize> =
            (0..frame.terms.len()).filter(|it| frame.sorts[*it] == sort).collect();
        let pairs = terms.iter().flat_map(|a| terms.iter().map(move |b| (*a, *b)));
        for (a, b) in pairs.filter(|(a, b)| a != b) {
            let equal = Atom::equal(a, b);
            let others = terms.iter().copied().filter(|c| *c != a && *c != b);
            if declared.kind != SortKind::Ordered {
                for c in others.filter(|c| a < *c) {
                    add(vec![
                        (equal.clone(), true),
                        (Atom::equal(b, c), true),
                        (Atom::equal(a, c), false),
                    ]);
                }
                continue;
            }
            add(vec![(Atom::Less(a, b), true), (Atom::Less(b, a), true)]);
            add(vec![(Atom::Less(a, b), true), (equal.clone(), true)]);
            add(vec![(Atom::Less(a, b), false), (Atom::Less(b, a), false), (equal, false)]);
            for c in others {
                add(vec![
                    (Atom::Less(b, a), false),
                    (Atom::Less(c, b), false),
                    (Atom::Less(c, a), true),
                ]);
            }
        }
    }
}

/// Calls `add` with the cubes in which a symbol has different values for equal arguments.
fn add_congruence(frame: &Frame, add: &mut dyn FnMut(Vec<(Atom, bool)>)) {
    let with_equal_arguments = |one: &[usize], other: &[usize], rest: &[(Atom, bool)]| {
        let different = one.iter().zip(other).filter(|(a, b)| a != b);
        different.map(|(a, b)| (Atom::equal(*a, *b), true)).chain(rest.to_vec()).collect::<Vec<_>>()
    };
    for (index, term) in frame.terms.iter().enumerate() {
        for (earlier, other) in frame.terms.iter().enumerate().take(index) {
            if let (Term::Applied(f, one), Term::Applied(g, other)) = (term, other)
                && f == g
            {
                add(with_equal_arguments(one, other, &[(Atom::equal(index, earlier), false)]));
            }
        }
    }
    let mut by_symbol: BTreeMap<usize, Vec<(&Atom, &[usize])>> = BTreeMap::new();
    for atom in &frame.atoms {
        if let Atom::Holds(symbol, terms) = atom {
            by_symbol.entry(*symbol).or_default().push((atom, terms));
        }
    }
    for atoms in by_symbol.values() {
        for (one, arguments) in atoms {
            for (other, other_arguments) in atoms.iter().filter(|(other, _)| other != one) {
                let truths = [((*one).clone(), true), ((*other).clone(), false)];
                let cube = with_equal_arguments(arguments, other_arguments, &truths);
                // Longer cubes rarely matter, and there are very many.
                if cube.len() <= 5 {
                    add(cube);
                }
            }
        }
    }
}

/// Calls `add` with the cubes in which a predicate holds at a given node, while its "at some node"
/// form is false.
fn add_witnesses(frame: &Frame, vocabulary: &Vocabulary, add: &mut dyn FnMut(Vec<(Atom, bool)>)) {
    for (index, symbol) in vocabulary.symbols.iter().enumerate() {
        let Meaning::Exists(inner) = symbol.meaning else { continue };
        for atom in
            frame.atoms.iter().filter(|it| matches!(it, Atom::Holds(own, _) if *own == inner))
        {
            add(vec![
                (atom.clone(), true),
                (Atom::Holds(index, atom.terms()[1..].to_vec()), false),
            ]);
        }
    }
}
