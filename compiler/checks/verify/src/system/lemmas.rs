//! The lemmas of a proof, as further claims of mixed runs.
//!
//! A lemma says why a guarantee holds, so a bug violates it many steps before it violates the
//! guarantee. Lemmas may use ghost state, which this crate does not know about, so the caller
//! judges them.

use evc_runtime::trace::Trace;

/// A lemma that is false in a run.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct FalseLemma {
    /// Its name.
    pub name: String,
    /// A description of which part of the lemma is false, and when.
    pub words: String,
    /// A description of the value of each of its variables.
    pub facts: Vec<String>,
    /// The number of events after which the lemma is false.
    pub events: usize,
}

impl FalseLemma {
    /// Creates a record of a lemma that is false after `events` events.
    pub fn new(name: String, words: String, facts: Vec<String>, events: usize) -> Self {
        Self { name, words, facts, events }
    }
}

/// A function that finds a false lemma in a run.
pub type LemmaJudge<'a> = Box<dyn Fn(&Trace) -> Option<FalseLemma> + 'a>;

/// The lemmas about a specification.
pub trait Lemmas: Sync {
    /// Creates a judge for the current thread, or returns `None` if no lemma can be checked on
    /// runs. If `only` names a lemma, the judge checks just that lemma.
    fn judge(&self, only: Option<&str>) -> Option<LemmaJudge<'_>>;
}
