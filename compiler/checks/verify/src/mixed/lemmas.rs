//! The lemmas of a proof, as further claims of mixed runs.
//!
//! A lemma says why a guarantee holds, so a mistake violates it many steps before it violates the
//! guarantee. Lemmas may use ghost state, which this crate does not know: the caller judges them.

use evc_runtime::trace::Trace;

/// A lemma that is false in a run.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct FalseLemma {
    /// Its name.
    pub name: String,
    /// The part of it that is false and the moment, in words.
    pub words: String,
    /// The values of its variables, each in words.
    pub facts: Vec<String>,
    /// The number of the events that it takes.
    pub events: usize,
}

impl FalseLemma {
    /// A lemma that is false after so many `events`.
    pub fn new(name: String, words: String, facts: Vec<String>, events: usize) -> Self {
        Self { name, words, facts, events }
    }
}

/// A function that finds a false lemma in a run.
pub type LemmaJudge<'a> = Box<dyn Fn(&Trace) -> Option<FalseLemma> + 'a>;

/// The lemmas about a specification.
pub trait Lemmas: Sync {
    /// A judge for the current thread; `None` if runs can check no lemma. With a name, it checks
    /// `only` that lemma.
    fn judge(&self, only: Option<&str>) -> Option<LemmaJudge<'_>>;
}
