//! Options for a user who is developing a proof, and the progress reports that a prover sends
//! before it finishes.

/// Options that select how much of a proof to try, and where to report its progress.
#[derive(Clone, Copy)]
pub struct Control<'c> {
    /// Whether the selected lemmas and claims are tried alone, with all others assumed without
    /// proof. Their best verdict is then [`Dependent`](crate::Verdict::Dependent).
    pub is_alone: bool,
    /// Whether the first lemma or claim that fails ends the proof.
    pub stops_at_failure: bool,
    /// The callback that receives progress reports.
    pub progress: &'c dyn Fn(Progress<'_>),
}

impl Control<'_> {
    /// Tries the whole proof, and reports no progress.
    pub const QUIET: Self = Self { is_alone: false, stops_at_failure: false, progress: &|_| () };
}

/// A progress report from a running prover.
#[derive(Clone, Copy, Debug)]
pub enum Progress<'p> {
    /// The prover has started the work that this short phrase describes.
    Work(&'p str),
    /// The lemma, claim or step that the string names holds if the other lemmas do.
    Holds(&'p str),
    /// The solver could not prove a lemma or a claim at some point of the induction, such as
    /// ``on `vote` ``.
    Fails {
        /// The keyword and the name of the lemma or claim.
        subject: &'p str,
        /// The point of the induction that failed, in words.
        place: &'p str,
    },
    /// The induction for a lemma or claim has failed definitively.
    Failed {
        /// The name of the lemma or claim.
        name: &'p str,
        /// Whether no step changes the claim, so that only the earlier lemmas can imply it.
        is_rigid: bool,
        /// Whether the induction is about the invariant of the claim's ranking.
        is_ranked: bool,
        /// Whether the claim's query depends on a list or a size that the axioms describe only
        /// partially.
        is_vague: bool,
        /// The query that the solver has not refuted, in SMT-LIB.
        query: &'p str,
    },
}

/// The name that a `Dependent` verdict shows for a lemma that holds if all the other lemmas do.
pub const OTHER_LEMMAS: &str = "the other lemmas";
