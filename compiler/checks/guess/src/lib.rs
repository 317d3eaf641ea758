//! Guesses the lemmas of a proof: the short clauses that all states of some random runs satisfy.
//!
//! Nothing here is trusted. A guess may be false, and counts only when a solver has proved it.
//!
//! | term | is |
//! |---|---|
//! | role | values that a specification compares or copies into each other, such as epochs |
//! | sort | the values of one role and one type, over which a variable ranges |
//! | excerpt | a test or a function call of the specification, with holes for its variables |
//! | symbol | a predicate or a function about a state of the system, with its text in evml |
//! | instance | values for all parameters of the specification |
//! | sample | a state in a run of an instance |
//! | guard | a predicate that holds of finitely many values, and so can bind variables |
//! | frame | some guards over different variables, with all atoms about these variables |
//! | row | the truth values of these atoms, for one sample and values that satisfy the guards |
//! | cube | a conjunction of atoms and negated atoms; it is *empty* if no row satisfies it |
//! | guess | the statement that the guards of a frame and an empty cube never hold together |
//!
//! Reading order:
//!
//! 1. `roles`, `patterns` and `excerpts` read the specification, and `vocabulary` derives the
//!    `sorts` and `symbols` from them. `text` fills in their arguments.
//! 2. `generator` and `instance` draw parameters and inputs. `runs` steps the interpreter, and
//!    `samples` evaluates the symbols in its states, with `probes` for the excerpts.
//! 3. `frame` collects rows. `cubes` finds the shortest empty cubes, as in the discovery of denial
//!    constraints (X. Chu, I. Ilyas, P. Papotti, 2013). `implied` and `embedding` leave out the
//!    cubes that follow from others, `explored` keeps the others, and `enumeration` takes the
//!    frames in turn, until its `budget` is spent.
//! 4. `guess` is the result, and `writer` turns it into the text of a lemma. `scope`, `names` and
//!    `lines` make generated texts fit the specification.

#![expect(clippy::indexing_slicing, reason = "each index comes from the list that it indexes")]

mod budget;
mod cubes;
mod embedding;
mod enumeration;
mod excerpts;
mod explored;
mod frame;
mod generator;
mod guess;
mod implied;
mod instance;
mod lines;
mod names;
mod patterns;
mod probes;
mod roles;
mod runs;
mod samples;
mod scope;
mod sorts;
mod symbols;
mod text;
mod vocabulary;
mod writer;

use evc_hir::Expr;
use evc_spec::Analysis;

use self::budget::Budget;
use self::enumeration::Enumeration;
pub use self::guess::{Guess, Literal, Predicate};
use self::probes::Probes;
use self::samples::Samples;
use self::scope::Scope;
use self::symbols::Vocabulary;

/// A function that analyses the specification with the text of a proof.
pub type Analyse<'a> = &'a dyn Fn(&str) -> Analysis;

/// The samples of a specification, and the guesses that were made from them so far.
pub struct Guesser<'a> {
    vocabulary: Vocabulary,
    scope: Scope<'a>,
    samples: Samples,
    enumeration: Enumeration,
}

impl<'a> Guesser<'a> {
    /// Makes random runs of a specification. `plain` is its analysis with an empty proof, and its
    /// claims read the past values of the `observed` classes. All guessing may take so
    /// many units of `work`, each of about a nanosecond. Returns `None` if no run is possible.
    pub fn new(
        plain: &Analysis,
        observed: &[&Expr],
        work: u64,
        analyse: Analyse<'a>,
    ) -> Option<Self> {
        let vocabulary = vocabulary::derive(plain, observed);
        let scope = Scope::new(plain, &vocabulary, analyse);
        let probes = Probes::new(&vocabulary, &scope)?;
        let runs = runs::simulate(plain, &vocabulary, &probes)?;
        let samples = Samples::new(&vocabulary, probes, runs);
        let enumeration = Enumeration::new(&vocabulary, Budget::new(work));
        Some(Self { vocabulary, scope, samples, enumeration })
    }

    /// Makes the guesses up to a [size](Guess::size), in which equations of variables count.
    pub fn guess_up_to(&mut self, size: usize) {
        self.enumeration.extend_to(size, &self.vocabulary, &mut self.samples);
    }

    /// Whether work is left for further guesses.
    pub fn has_work_left(&self) -> bool {
        !self.enumeration.budget.is_spent()
    }

    /// Returns the guesses so far, in the order in which they were made.
    pub fn guesses(&self) -> &[Guess] {
        &self.enumeration.guesses
    }

    /// Analyses a proof with one guarantee for each predicate, so that a prover can translate them.
    /// Also returns the indices of the predicates that it has: the others have errors.
    pub fn state_predicates(&self, predicates: &[Predicate]) -> Option<(Analysis, Vec<usize>)> {
        writer::state_predicates(&self.scope, predicates)
    }

    /// Returns the names that [`Self::write_lemmas`] gives to some guesses.
    pub fn name_lemmas(&self, guesses: &[&Guess]) -> Vec<String> {
        writer::name_lemmas(&self.scope, guesses)
    }

    /// Returns the text of a proof with some guesses as its lemmas, in this order.
    pub fn write_lemmas(&self, guesses: &[&Guess]) -> String {
        writer::write_lemmas(&self.scope, guesses)
    }
}
