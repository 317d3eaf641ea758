//! Guesses the lemmas of a proof: short clauses that hold in all states of some random runs.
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
//! 2. `generator` and `instance` generate random parameters and inputs. `runs` steps the
//!    interpreter, and `samples` evaluates the symbols in its states, with `probes` for the
//!    excerpts.
//! 3. `frame` collects rows. `cubes` finds the shortest empty cubes, as in the discovery of denial
//!    constraints (X. Chu, I. Ilyas, P. Papotti, 2013). `implied` and `embedding` leave out the
//!    cubes that follow from others, `explored` keeps the others, and `enumeration` takes the
//!    frames in turn, until its `budget` is spent.
//! 4. `guess` is the result, and `writer` turns it into the source text of a lemma. `scope`,
//!    `names` and `lines` make the generated source fit the specification.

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

/// A function that analyses the specification together with the given source text of a proof.
pub type Analyse<'a> = &'a dyn Fn(&str) -> Analysis;

/// The sampled states of a specification, and the lemmas guessed from them so far.
pub struct Guesser<'a> {
    vocabulary: Vocabulary,
    scope: Scope<'a>,
    samples: Samples,
    enumeration: Enumeration,
}

impl<'a> Guesser<'a> {
    /// Creates a guesser by making random runs of a specification. `plain` is the analysis of the
    /// specification with an empty proof, and `observed` lists the classes whose past values its
    /// claims read. `work` limits all guessing, in units of about a nanosecond. Returns `None` if
    /// no run is possible.
    pub fn new(
        plain: &Analysis,
        observed: &[&Expr],
        work: u64,
        analyse: Analyse<'a>,
    ) -> Option<Self> {
        let vocabulary = vocabulary::derive_vocabulary(plain, observed);
        let scope = Scope::new(plain, &vocabulary, analyse);
        let probes = Probes::new(&vocabulary, &scope)?;
        let runs = runs::simulate_runs(plain, &vocabulary, &probes)?;
        let samples = Samples::new(&vocabulary, probes, runs);
        let enumeration = Enumeration::new(&vocabulary, Budget::new(work));
        Some(Self { vocabulary, scope, samples, enumeration })
    }

    /// Makes all guesses whose [size](Guess::size) is at most `size`. For this limit, equations
    /// between variables count as literals too.
    pub fn guess_up_to(&mut self, size: usize) {
        self.enumeration.extend_to_size(size, &self.vocabulary, &mut self.samples);
    }

    /// Returns whether the budget allows further guesses.
    pub fn has_work_left(&self) -> bool {
        !self.enumeration.budget.is_spent()
    }

    /// Returns the guesses so far, in the order in which they were made.
    pub fn guesses(&self) -> &[Guess] {
        &self.enumeration.guesses
    }

    /// Analyses a generated proof with one guarantee for each of `predicates`, so that a prover can
    /// translate them. Predicates with errors are left out; the indices of the others are returned
    /// too.
    pub fn analyse_predicates(&self, predicates: &[Predicate]) -> Option<(Analysis, Vec<usize>)> {
        writer::analyse_predicates(&self.scope, predicates)
    }

    /// Returns the names that [`Self::write_lemmas`] gives to `guesses`.
    pub fn name_lemmas(&self, guesses: &[&Guess]) -> Vec<String> {
        writer::name_lemmas(&self.scope, guesses)
    }

    /// Returns the source text of a proof that has `guesses` as its lemmas, in that order.
    pub fn write_lemmas(&self, guesses: &[&Guess]) -> String {
        writer::write_lemmas(&self.scope, guesses)
    }
}
