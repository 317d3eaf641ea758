//! Embeddings: the ways to instantiate the variables of one frame with the terms of another.
//!
//! A guess about any node also holds for the receiver of a message. An embedding carries the guess
//! into the frame of that message, where it would otherwise be found again.

use crate::frame::{Atom, Frame, Guard, Term};
use crate::implied::{Literal, encode_literal, is_positive};
use crate::symbols::Vocabulary;

/// The maximum number of embeddings of one frame into another.
const EMBEDDINGS_MAX: usize = 64;

/// An instantiation of the variables of a source frame with terms of a target frame.
pub(crate) struct Embedding {
    /// The literals of the target frame that state the guards of the source frame.
    guards: Vec<Literal>,
    /// The term of the target for each variable of the source.
    variables: Vec<usize>,
}

/// Returns the ways to instantiate the variables of `source` with terms of `target`. Embeddings
/// that use the guards of `target` come first.
pub(crate) fn find_embeddings(
    source: &Frame,
    target: &Frame,
    vocabulary: &Vocabulary,
) -> Vec<Embedding> {
    // Each partial embedding has the terms for the variables so far, and the literals for their
    // guards.
    let mut ways: Vec<(Vec<usize>, Vec<Literal>)> = vec![(Vec::new(), Vec::new())];
    for Guard { symbol, variables } in &source.guards {
        let mut choices: Vec<(Vec<usize>, Option<Literal>)> = Vec::new();
        if vocabulary.symbols[*symbol].is_any() {
            let terms = 0..target.terms.len();
            let terms = terms.filter(|term| target.sorts[*term] == source.sorts[variables[0]]);
            choices.extend(terms.map(|term| (vec![term], None)));
        }
        for (index, atom) in target.atoms.iter().enumerate() {
            if matches!(atom, Atom::Holds(own, _) if own == symbol) {
                choices.push((atom.terms(), Some(encode_literal(index, true))));
            }
        }
        let mut longer = Vec::new();
        for (rank, (terms, guard)) in choices.iter().enumerate() {
            for (earlier_rank, (earlier, guards)) in ways.iter().enumerate() {
                let guards = guards.iter().chain(guard).copied().collect();
                longer.push((rank.max(earlier_rank), ([&earlier[..], terms].concat(), guards)));
            }
        }
        longer.sort_by_key(|(rank, _)| *rank);
        ways = longer.into_iter().take(EMBEDDINGS_MAX).map(|(_, way)| way).collect();
    }
    ways.into_iter().map(|(variables, guards)| Embedding { guards, variables }).collect()
}

impl Embedding {
    /// Translates the empty `cube` of `source` into a cube of `target` that must be empty too.
    /// Returns `None` if `target` cannot express it, or if it is trivially empty.
    pub(crate) fn translate_cube(
        &self,
        cube: &[Literal],
        source: &Frame,
        target: &Frame,
    ) -> Option<Vec<Literal>> {
        let mut image = self.guards.clone();
        for own in cube {
            let is_positive = is_positive(*own);
            let atom = &source.atoms[own / 2];
            let terms = atom.terms().into_iter();
            let terms = terms.map(|term| self.image_of_term(&source.terms[term], target));
            let terms: Vec<usize> = terms.collect::<Option<_>>()?;
            let atom = match atom {
                Atom::Holds(symbol, _) => Atom::Holds(*symbol, terms),
                // A term equals itself, and is not less than itself.
                _ if terms[0] == terms[1] => {
                    if matches!(atom, Atom::Equal(..)) == is_positive {
                        continue;
                    }
                    return None;
                }
                Atom::Less(..) => Atom::Less(terms[0], terms[1]),
                Atom::Equal(..) => Atom::equal(terms[0], terms[1]),
            };
            image.push(encode_literal(target.atoms.get_index_of(&atom)?, is_positive));
        }
        Some(image)
    }

    fn image_of_term(&self, term: &Term, target: &Frame) -> Option<usize> {
        match term {
            Term::Variable(variable) => Some(self.variables[*variable]),
            Term::Applied(symbol, arguments) => {
                let arguments = arguments.iter().map(|it| self.variables[*it]).collect();
                target.terms.get_index_of(&Term::Applied(*symbol, arguments))
            }
        }
    }
}
