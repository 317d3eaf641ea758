//! The formulas that claims become.

use evc_hir::{Expr, LocalId};

/// A statement about the events so far.
#[derive(Clone, Debug)]
pub(crate) enum Formula {
    Literal(Atom, bool),
    All(Vec<Formula>),
    Any(Vec<Formula>),
    Forall(Vec<LocalId>, Box<Formula>),
    Exists(Vec<LocalId>, Box<Formula>),
}

/// An atomic formula. Each value is given as the index of the function that computes it.
#[derive(Clone, Debug)]
pub(crate) enum Atom {
    Holds(usize),
    Member {
        value: usize,
        list: usize,
    },
    /// The stable predicate with this index holds of some values.
    Stable {
        predicate: usize,
        args: Vec<usize>,
    },
    /// The event has happened, at the location that its location variable stands for.
    Happened(LocalId),
    /// A class produces a value that is equal to `value`, or identical to it if `is_identical`.
    Observes {
        class: usize,
        value: usize,
        event: LocalId,
        is_identical: bool,
    },
    /// Some message in a bag of instructions has been sent but not yet received. Only messages of
    /// the base classes `classes` count.
    Pending {
        bag: usize,
        classes: Vec<usize>,
    },
    /// The first event is earlier in the run.
    Earlier(LocalId, LocalId),
    SameLocation(LocalId, LocalId),
    Same(LocalId, LocalId),
}

/// The section of a claim. A proof file is divided wherever a lemma is the first to use a stable
/// predicate, and many attempts assume only the lemmas up to the end of the current section.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Section {
    /// The lemmas before the first use of a stable predicate.
    Plain,
    /// The lemmas from the first use of the n-th stable predicate up to that of the next one.
    Stable(usize),
    /// The claims of the specification, which follow all lemmas.
    Claims,
}

/// A claim. It states that its matrix (see `Claim::matrix`) holds for all values of its variables.
#[derive(Clone, Debug)]
pub(crate) struct Claim {
    pub(crate) variables: Vec<LocalId>,
    pub(crate) body: Formula,
    /// The negation of its assumptions.
    pub(crate) negated_assumptions: Formula,
    /// The assumptions of the claim that the theory can express.
    pub(crate) assumed: Vec<Expr>,
    pub(crate) section: Section,
    /// The indices of the predicates that are made from its conclusion.
    pub(crate) conclusions: Vec<usize>,
    /// For an invariant about a map of nodes: a location variable, and the condition that this
    /// location is one of the nodes.
    pub(crate) nodes: Option<(LocalId, Formula)>,
}

impl Formula {
    /// Flattens the formula into its conjuncts if `is_all`, and otherwise into its disjuncts.
    pub(crate) fn operands(&self, is_all: bool) -> Vec<&Self> {
        match (self, is_all) {
            (Self::All(parts), true) | (Self::Any(parts), false) => {
                parts.iter().flat_map(|part| part.operands(is_all)).collect()
            }
            _ => vec![self],
        }
    }

    /// Returns whether the formula contains an existential quantifier.
    pub(crate) fn needs_witness(&self) -> bool {
        match self {
            Self::Literal(..) => false,
            Self::All(parts) | Self::Any(parts) => parts.iter().any(Self::needs_witness),
            Self::Forall(_, body) => body.needs_witness(),
            Self::Exists(..) => true,
        }
    }

    pub(crate) fn atoms(&self) -> Vec<&Atom> {
        match self {
            Self::Literal(atom, _) => vec![atom],
            Self::All(parts) | Self::Any(parts) => parts.iter().flat_map(Self::atoms).collect(),
            Self::Forall(_, body) | Self::Exists(_, body) => body.atoms(),
        }
    }
}

impl Claim {
    /// Returns the claim `true`, the placeholder for a refinement. A refinement has a goal for each
    /// step, but no goal for states.
    pub(crate) fn refinement_placeholder() -> Self {
        let negated_assumptions = Formula::Any(Vec::new());
        Self {
            variables: Vec::new(),
            body: Formula::All(Vec::new()),
            negated_assumptions,
            assumed: Vec::new(),
            section: Section::Claims,
            conclusions: Vec::new(),
            nodes: None,
        }
    }

    /// Returns the body of the claim under its assumptions: the formula "an assumption is false, or
    /// the body holds".
    pub(crate) fn matrix(&self) -> Formula {
        Formula::Any(vec![self.negated_assumptions.clone(), self.body.clone()])
    }

    /// Returns a copy of the claim without its assumptions.
    pub(crate) fn without_assumptions(&self) -> Self {
        Self { negated_assumptions: Formula::Any(Vec::new()), assumed: Vec::new(), ..self.clone() }
    }
}

/// Returns the conjunction of `parts` if `is_all`, and otherwise their disjunction.
pub(super) fn join_formulas(is_all: bool, parts: Vec<Formula>) -> Formula {
    match <[Formula; 1]>::try_from(parts) {
        Ok([only]) => only,
        Err(parts) if is_all => Formula::All(parts),
        Err(parts) => Formula::Any(parts),
    }
}

/// Returns the formula that `first` happens before `second` at the same location, or its negation
/// if `truth` is false.
pub(super) fn locally_before(first: LocalId, second: LocalId, truth: bool) -> Formula {
    let atoms = [Atom::Earlier(first, second), Atom::SameLocation(first, second)];
    join_formulas(truth, atoms.map(|atom| Formula::Literal(atom, truth)).into())
}
