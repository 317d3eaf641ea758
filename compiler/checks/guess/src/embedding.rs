//! Embeddings: the ways to instantiate the variables of one frame with the terms of another.
//!
//! A guess about any node also holds of the receiver of a message. An embedding carries it into the
//! frame of that message, where it would otherwise be found again.

use crate::frame::{Atom, Frame, Guard, Term};
use crate::implied::{Literal, literal, negated};
use crate::symbols::Vocabulary;

/// The greatest number of embeddings of one frame into another.
const EMBEDDINGS_MAX: usize = 64;

/// An instantiation of the variables of a source frame.
pub(crate) struct Embedding {
    /// The literals of the target that say that the guards of the source hold.
    guards: Vec<Literal>,
    /// The image of each atom of the source.
    images: Vec<Image>,
}

/// What an atom becomes in the target.
#[derive(Clone, Copy)]
enum Image {
    Literal(Literal),
    /// It compares a term with itself.
    Truth(bool),
    /// The target has no such atom.
    Missing,
}

/// Returns the embeddings of a frame into another. Those that use the target's guards come first.
pub(crate) fn embeddings(
    source: &Frame,
    target: &Frame,
    vocabulary: &Vocabulary,
) -> Vec<Embedding> {
    // Each way has the terms for the variables so far, and the literals for their guards.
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
                choices.push((atom.terms(), Some(literal(index, true))));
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
    let embedding = |(variables, guards): (Vec<usize>, _)| Embedding {
        guards,
        images: images(source, target, &variables),
    };
    ways.into_iter().map(embedding).collect()
}

/// Returns the image of each atom of the source, given the terms for its variables.
fn images(source: &Frame, target: &Frame, variables: &[usize]) -> Vec<Image> {
    let image_of_term = |term: &Term| match term {
        Term::Variable(variable) => Some(variables[*variable]),
        Term::Applied(symbol, arguments) => {
            let arguments = arguments.iter().map(|argument| variables[*argument]).collect();
            target.terms.get_index_of(&Term::Applied(*symbol, arguments))
        }
    };
    let terms: Vec<Option<usize>> = source.terms.iter().map(image_of_term).collect();
    let image_of_atom = |atom: &Atom| {
        let own: Vec<usize> =
            atom.terms().into_iter().map(|term| terms[term]).collect::<Option<_>>()?;
        let image = match atom {
            Atom::Holds(symbol, _) => Atom::Holds(*symbol, own),
            _ if own[0] == own[1] => return Some(Image::Truth(matches!(atom, Atom::Equal(..)))),
            Atom::Less(..) => Atom::Less(own[0], own[1]),
            Atom::Equal(..) => Atom::equal(own[0], own[1]),
        };
        Some(Image::Literal(literal(target.atoms.get_index_of(&image)?, true)))
    };
    source.atoms.iter().map(|atom| image_of_atom(atom).unwrap_or(Image::Missing)).collect()
}

impl Embedding {
    /// Returns the cube of the target that is empty if a cube of the source is, if there is one.
    pub(crate) fn apply(&self, cube: &[Literal]) -> Option<Vec<Literal>> {
        let mut image = self.guards.clone();
        for own in cube {
            let is_positive = own % 2 == 0;
            match self.images[own / 2] {
                Image::Literal(it) => image.push(if is_positive { it } else { negated(it) }),
                Image::Truth(truth) if truth == is_positive => {}
                Image::Truth(_) | Image::Missing => return None,
            }
        }
        Some(image)
    }
}
