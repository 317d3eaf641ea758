//! Decides which claims can be judged although changed classes are *silent* at old nodes, which
//! means that they produce nothing there.
//!
//! Silence must not violate a claim, so changed classes may only restrict the events that the claim
//! is about. If old nodes have a class in another form, the claim must also be about single events:
//! otherwise its verdict would seem to cover the two versions together. Any form of a claim that is
//! not known to fulfil these conditions is rejected.

use std::collections::BTreeMap;

use evc_claims::{Automaton, Refused};
use evc_hir::ty::{Con, View};
use evc_hir::{
    Builtin, Connective, DefId, DefKind, Expr, ExprKind, Hir, LocalId, Property, PropertyKind,
    Quantifier,
};
use evc_reference::{Claim, Reference};
use evc_spec::Novelty;

/// The event count that stands for "more than one".
const SEVERAL: usize = 2;

/// Returns the reason, if any, why `claim` cannot be judged when the classes in `novelties` have
/// changed.
pub(super) fn silence_obstacle(
    reference: &Reference,
    novelties: &BTreeMap<DefId, Novelty>,
    claim: Claim,
) -> Option<Refused> {
    let hir = reference.hir();
    let used = hir.definitions_used_by(claim_expressions(reference, claim));
    let changed = novelties.iter().filter(|(id, _)| used.contains(id));
    let (id, novelty) = changed.max_by_key(|(_, novelty)| **novelty)?;
    let dependence = |silent: &[Novelty]| {
        let analysis = SilenceAnalysis { hir, novelties, silent };
        match claim {
            _ if !reference.assumptions(claim).iter().all(|it| analysis.is_unchanged(it)) => {
                Dependence::UNKNOWN
            }
            Claim::Property(id) => analysis.of_property(&hir[id]),
            Claim::Refinement(_) => Dependence::UNKNOWN,
            Claim::Guarantee(_) | Claim::Definition(_) => {
                analysis.of_proposition(reference.proposition(claim).expect("it is one"), true)
            }
        }
    };
    // At the boot event, only added classes are silent.
    let [always, at_boot] =
        [&[Novelty::Added, Novelty::Altered][..], &[Novelty::Added]].map(dependence);
    let name = &hir[*id].name;
    let difference = match novelty {
        Novelty::Added => "does not define it",
        Novelty::Altered => "may define it differently",
    };
    let need = match always.events {
        0 | 1 if always.is_safe_at_one_event && at_boot.is_safe_at_one_event => return None,
        SEVERAL.. if *novelty == Novelty::Altered => {
            format!("the claim relates the values of `{name}` at several events")
        }
        _ if always.is_monotone => return None,
        _ => format!("the claim needs the values of `{name}` at old nodes"),
    };
    Some(Refused::new(format!(
        "{need}, but the old version {difference}: write the claim in terms of messages that both \
         versions have"
    )))
}

/// Returns whether `claim` is violated by the receipt of a single message, regardless of all other
/// events.
pub(super) fn is_about_one_receipt(reference: &Reference, claim: Claim) -> bool {
    let Ok(violation) = Automaton::of_violation(reference, claim) else { return false };
    let hir = reference.hir();
    let analysis = SilenceAnalysis { hir, novelties: &BTreeMap::new(), silent: &[] };
    let implicit = match claim {
        Claim::Property(id) if hir[id].kind == PropertyKind::Invariant => 1,
        Claim::Property(_) | Claim::Refinement(_) => SEVERAL,
        Claim::Guarantee(_) | Claim::Definition(_) => 0,
    };
    let written =
        claim_expressions(reference, claim).into_iter().map(|expr| analysis.events_in(expr));
    implicit + written.sum::<usize>() == 1
        && !violation.form.may_stay_open
        && violation.observed.iter().all(|it| matches!(it.class.kind, ExprKind::Component(..)))
}

/// Returns the top-level expressions that make up `claim`, including its assumptions.
pub(super) fn claim_expressions(reference: &Reference, claim: Claim) -> Vec<&Expr> {
    let hir = reference.hir();
    match claim {
        Claim::Property(id) => {
            let property = &hir[id];
            let parts = property.classes().chain([&property.body]);
            parts.chain(with_clause_expressions(property)).chain(&property.assumptions).collect()
        }
        Claim::Refinement(at) => {
            hir.refinements[at as usize].steps.iter().map(|step| &step.class).collect()
        }
        Claim::Guarantee(_) | Claim::Definition(_) => {
            reference.proposition(claim).into_iter().chain(reference.assumptions(claim)).collect()
        }
    }
}

/// Returns the class and the condition of the `with` clause of `property`, if it has one.
fn with_clause_expressions(property: &Property) -> impl Iterator<Item = &Expr> {
    property.with.iter().flat_map(|with| {
        [&with.class].into_iter().chain(with.condition.iter().map(|(_, condition)| condition))
    })
}

/// How a part of a claim depends on changed classes. The part is *good* if it has the truth value
/// that helps the claim to hold.
#[derive(Clone, Copy)]
struct Dependence {
    /// The number of events that it quantifies over.
    events: usize,
    /// Whether the part is good if the classes are silent at all its events, or `None` if that
    /// depends on other things.
    if_silent: Option<bool>,
    /// Whether it stays good if the classes are silent at any of its events.
    is_monotone: bool,
    /// Whether the part stays good if the classes are silent at all its events.
    is_safe_at_one_event: bool,
}

impl Dependence {
    /// A part that uses a changed class in a way that is not analysed.
    const UNKNOWN: Self =
        Self { events: SEVERAL, if_silent: None, is_monotone: false, is_safe_at_one_event: false };

    /// Returns the dependence of a part that uses no changed class and quantifies over `events`
    /// events.
    fn independent(events: usize) -> Self {
        Self { events, if_silent: None, is_monotone: true, is_safe_at_one_event: true }
    }

    /// Combines two parts into a part that is good if both are good (`needs_both`), or else if
    /// either is good.
    fn join(self, other: Self, needs_both: bool) -> Self {
        let decisive = Some(!needs_both);
        let if_silent = if self.if_silent == decisive || other.if_silent == decisive {
            decisive
        } else {
            self.if_silent.and(other.if_silent)
        };
        Self {
            events: self.events + other.events,
            if_silent,
            is_monotone: self.is_monotone && other.is_monotone,
            is_safe_at_one_event: if_silent == Some(true)
                || self.is_safe_at_one_event && other.is_safe_at_one_event,
        }
    }

    /// Combines two branches, which are selected by a condition that uses no changed class.
    fn join_branches(self, other: Self) -> Self {
        Self {
            if_silent: self.if_silent.filter(|_| self.if_silent == other.if_silent),
            ..self.join(other, true)
        }
    }
}

/// Finds the dependence of claims on the silence of classes.
struct SilenceAnalysis<'a> {
    hir: &'a Hir,
    novelties: &'a BTreeMap<DefId, Novelty>,
    /// The kinds of classes that are silent.
    silent: &'a [Novelty],
}

impl SilenceAnalysis<'_> {
    /// Returns the largest difference from the old version among the classes that `expr` uses.
    fn max_novelty(&self, expr: &Expr) -> Option<Novelty> {
        let used = self.hir.definitions_used_by([expr]);
        used.iter().filter_map(|id| self.novelties.get(id).copied()).max()
    }

    fn is_unchanged(&self, expr: &Expr) -> bool {
        self.max_novelty(expr).is_none()
    }

    /// Returns how `property` depends on the silence of changed classes.
    fn of_property(&self, property: &Property) -> Dependence {
        let is_with_changed =
            !with_clause_expressions(property).all(|expr| self.is_unchanged(expr));
        let is_about_states = property.hypotheses().is_none();
        if is_about_states || is_with_changed {
            return Dependence::UNKNOWN;
        }
        let events = if property.kind == PropertyKind::Invariant { 1 } else { SEVERAL };
        let observed = self.of_observation(&property.class, false);
        Dependence { events: events + observed.events, ..observed }
            .join(self.of_proposition(&property.body, true), false)
    }

    /// Returns how the proposition `expr` depends on the silence of changed classes. `good` is the
    /// truth value that helps the claim to hold.
    fn of_proposition(&self, expr: &Expr, good: bool) -> Dependence {
        if self.is_unchanged(expr) {
            return Dependence::independent(self.events_in(expr));
        }
        let aside = |expr: &Expr, part: Dependence| {
            if self.is_unchanged(expr) {
                Dependence { events: part.events + self.events_in(expr), ..part }
            } else {
                Dependence::UNKNOWN
            }
        };
        match &expr.kind {
            ExprKind::Observes(class, value, event)
                if matches!(event.kind, ExprKind::Local(..)) =>
            {
                aside(value, self.of_observation(class, good))
            }
            ExprKind::Logic(connective, a, b) if !connective.is_boolean() => {
                self.of_connective(*connective, a, b, good)
            }
            ExprKind::Quantified(quantifier, variables, body) => {
                let body = self.of_proposition(body, good);
                let events = body.events + self.events_among(variables);
                // An existential value relates all events in its scope, and an existential event
                // may be at an old node.
                let is_universal = (*quantifier == Quantifier::Forall) == good;
                if is_universal || events == 0 {
                    Dependence { events, ..body }
                } else {
                    Dependence { events: events.max(body.events * SEVERAL), ..Dependence::UNKNOWN }
                }
            }
            ExprKind::Lambda(_, body) => self.of_proposition(body, good),
            ExprKind::Let(_, value, body) => aside(value, self.of_proposition(body, good)),
            ExprKind::If(condition, a, b) => aside(
                condition,
                self.of_proposition(a, good).join_branches(self.of_proposition(b, good)),
            ),
            ExprKind::Case(value, arms) => {
                let arms = arms.iter().map(|(_, arm)| self.of_proposition(arm, good));
                aside(value, arms.reduce(Dependence::join_branches).expect("a case has an arm"))
            }
            _ => match expr.head_and_args() {
                (Expr { kind: ExprKind::Builtin(Builtin::Negation), .. }, arguments)
                    if let [operand] = arguments[..] =>
                {
                    self.of_proposition(operand, !good)
                }
                (Expr { kind: ExprKind::Global(id, _), .. }, arguments)
                    if self.hir[*id].kind != DefKind::LetRec =>
                {
                    let body = self.of_proposition(&self.hir[*id].body, good);
                    arguments.into_iter().fold(body, |body, argument| aside(argument, body))
                }
                _ => Dependence::UNKNOWN,
            },
        }
    }

    /// Returns how `a` and `b`, joined by `connective`, depend on the silence of changed classes.
    fn of_connective(&self, connective: Connective, a: &Expr, b: &Expr, good: bool) -> Dependence {
        let of_b = self.of_proposition(b, good);
        match connective {
            Connective::And(_) => self.of_proposition(a, good).join(of_b, good),
            Connective::Or(_) => self.of_proposition(a, good).join(of_b, !good),
            Connective::Implies => self.of_proposition(a, !good).join(of_b, !good),
            Connective::Iff => {
                let forward = self.of_proposition(a, !good).join(of_b, !good);
                let back = self.of_proposition(b, !good).join(self.of_proposition(a, good), !good);
                forward.join(back, good)
            }
        }
    }

    /// Returns how the statement that `class` produces a value at an event depends on the silence
    /// of changed classes.
    fn of_observation(&self, class: &Expr, good: bool) -> Dependence {
        match self.max_novelty(class) {
            _ if !self.is_momentary(class) => Dependence::UNKNOWN,
            Some(novelty) if self.silent.contains(&novelty) => Dependence {
                events: 0,
                if_silent: Some(!good),
                is_monotone: !good,
                is_safe_at_one_event: !good,
            },
            _ => Dependence::independent(0),
        }
    }

    /// Returns whether the values of `class` depend on changed classes only at the same event. A
    /// class that the processes run may remember earlier events, because a takeover gives it its
    /// state.
    fn is_momentary(&self, class: &Expr) -> bool {
        let (head, arguments) = class.head_and_args();
        match &head.kind {
            _ if self.is_unchanged(class) => true,
            ExprKind::Global(id, _) => {
                let def = &self.hir[*id];
                arguments.iter().all(|argument| self.is_unchanged(argument))
                    && (self.novelties.contains_key(id)
                        || matches!(def.kind, DefKind::Let | DefKind::Class | DefKind::Single)
                            && self.is_momentary(&def.body))
            }
            ExprKind::Compose(_, _, None)
            | ExprKind::ComposeBags(..)
            | ExprKind::Parallel(..)
            | ExprKind::At(..)
            | ExprKind::Default(..)
            | ExprKind::Otherwise(..)
            | ExprKind::Lambda(..) => {
                let mut is_momentary = arguments.iter().all(|argument| self.is_unchanged(argument));
                head.for_each_child(&mut |part| is_momentary &= self.is_momentary(part));
                is_momentary
            }
            _ => false,
        }
    }

    /// Counts the event variables that `expr` binds, including those in the definitions that it
    /// uses. Each definition is counted once.
    fn events_in(&self, expr: &Expr) -> usize {
        let bodies = self.hir.definitions_used_by([expr]).into_iter().map(|id| &self.hir[id].body);
        let mut count = 0;
        for expr in bodies.chain([expr]) {
            expr.for_each_subexpr(&mut |part| {
                if let ExprKind::Quantified(_, variables, _) = &part.kind {
                    count += self.events_among(variables);
                }
            });
        }
        count
    }

    /// Counts how many of `variables` are events.
    fn events_among(&self, variables: &[LocalId]) -> usize {
        let types = variables.iter().map(|id| self.hir.types.view(self.hir[*id].scheme.ty));
        types.filter(|ty| matches!(ty, View::Con(Con::Event, _))).count()
    }
}
