//! The translation of claims into negation normal form, with their universal variables in front.
//!
//! The parts without quantifiers and events become functions, which are lowered like the rest of
//! the specification. If the theory cannot state a claim exactly, the translation gives a stronger
//! formula, or refuses the claim.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_hir::Component;
use evc_hir::normal::{Cases, NormalForm};
use evc_hir::scope::{Scope, bind, reduced, resolved};
use evc_hir::ty::{Con, Scheme, TyId, View};
use evc_hir::{Builtin, DefId, Expr, ExprKind, Hir, Local, LocalId, MessageId, Quantifier};
use evc_lower::observe::Function;
use evc_solver::Refusal;
use smol_str::SmolStr;

mod contract;
mod formula;
mod global;
mod hosts;
mod intrinsics;
mod property;
mod ranking;
mod stable;
mod transience;
mod witness;

pub(crate) use contract::EnsuresClause;
pub(crate) use formula::{Atom, Claim, Formula, Section};
use formula::{join, locally_before};
pub(crate) use hosts::Hosts;
pub(crate) use intrinsics::{InstanceAspect, Intrinsic, Relation};
pub(crate) use ranking::Ranking;
pub(crate) use stable::{Predicate, Source};

/// The maximum number of subformulas of a claim, with its definitions unfolded.
const PARTS_MAX: u32 = 2000;

pub(crate) type Translated<T = Formula> = Result<T, Refusal>;

/// A class that claims observe.
#[derive(Clone)]
pub(crate) struct Class {
    pub(crate) expr: Expr,
    /// Whether the claims use the value of a state before the event.
    pub(crate) before: bool,
    /// The greatest of its usages.
    pub(crate) usage: Usage,
    /// Whether a claim reads its values at past events, and not only its messages or its state.
    pub(crate) has_history: bool,
}

/// The way in which a proof reads a class. A later variant depends on more than an earlier one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Usage {
    /// It reads the current state, or the messages that were sent, and no values at events.
    Current,
    /// A value at an event is a premise, so the claim stays true if the class has fewer values.
    Premise,
    /// It reads the values at events in any other way.
    Any,
    /// Each value is an action of a refined specification.
    Step,
}

impl Class {
    /// The message `m`, if the class is `m'base`.
    pub(crate) fn base(&self) -> Option<MessageId> {
        match self.expr.kind {
            ExprKind::Component(id, Component::Base) if !self.before => Some(id),
            _ => None,
        }
    }
}

/// The translation of all claims of a specification.
#[derive(Clone)]
pub(crate) struct Translation {
    /// The specification, with the variables of the formulas.
    pub(crate) hir: Hir,
    pub(crate) classes: Vec<Class>,
    pub(crate) functions: Vec<Function>,
    /// For each value variable, the identity function on it. Lowering that function gives the
    /// variable's type in the IR.
    pub(crate) identities: BTreeMap<LocalId, usize>,
    /// The patterns by which properties name some of these variables.
    pub(crate) patterns: BTreeMap<LocalId, Span>,
    /// For each event variable, the variable for the event's location.
    pub(crate) locations: BTreeMap<LocalId, LocalId>,
    /// The intrinsics, by the names of the parameters that replace them.
    pub(crate) intrinsics: BTreeMap<SmolStr, Intrinsic>,
    /// The definitions of `stable`, `ensures` and `ranking`, one for each proof file that has them.
    stable: Vec<DefId>,
    ensures: Vec<DefId>,
    ranking: Vec<DefId>,
    /// The stable predicates, each after those that it uses.
    pub(crate) predicates: Vec<Predicate>,
    /// Whether an assumption uses an intrinsic. It may then be false of the causal past of an
    /// event, although it is true of the run.
    pub(crate) assumes_state: bool,
    /// Whether a selected claim has a ranking.
    pub(crate) has_ranking: bool,
    /// Whether the current claim is a lemma. A lemma is about the theory itself, and not about the
    /// runs that the theory approximates.
    pub(crate) is_lemma: bool,
    /// The universal variables of the current claim.
    universals: Vec<LocalId>,
    /// The events `e` for which the current claim concludes `x before e`, with the spans of these
    /// atoms.
    caused_events: Vec<(LocalId, Span)>,
    /// Whether the current part is inside an existential quantifier, or an assumption.
    is_nested: bool,
    parts: u32,
}

pub(crate) fn refuse<T>(span: Span, reason: &str) -> Translated<T> {
    Err(Refusal { span, reason: reason.to_owned() })
}

impl Translation {
    pub(crate) fn new(hir: &Hir) -> Self {
        Self {
            hir: hir.clone(),
            classes: Vec::new(),
            functions: Vec::new(),
            identities: BTreeMap::new(),
            patterns: BTreeMap::new(),
            locations: BTreeMap::new(),
            intrinsics: BTreeMap::new(),
            stable: Vec::new(),
            ensures: Vec::new(),
            ranking: Vec::new(),
            predicates: Vec::new(),
            assumes_state: false,
            has_ranking: false,
            is_lemma: false,
            universals: Vec::new(),
            caused_events: Vec::new(),
            is_nested: false,
            parts: 0,
        }
    }

    /// Whether a recorded send that does not really happen could prove a false claim. An assumption
    /// may forbid that message, and a ranking would wait for it.
    pub(crate) fn needs_exact_sends(&self) -> bool {
        self.assumes_state || self.has_ranking
    }

    /// The index of the base class of a message, if a claim reads it at past events.
    pub(crate) fn base_with_history(&self, message: evc_ir::MessageId) -> Option<usize> {
        let is_it = |class: &Class| class.has_history && class.base() == Some(MessageId(message.0));
        self.classes.iter().position(is_it)
    }

    /// The claim that a proposition holds under some assumptions.
    pub(crate) fn guarantee(&mut self, expr: &Expr, assumed: &[Expr]) -> Translated<Claim> {
        self.claim(assumed, |this| this.proposition(expr, true, &Scope::new()))
    }

    /// A claim with assumptions. Assumptions that cannot be stated are left out, which makes the
    /// claim stronger.
    fn claim(
        &mut self,
        assumed: &[Expr],
        body: impl FnOnce(&mut Self) -> Translated,
    ) -> Translated<Claim> {
        let stated = |expr: &Expr| Some((expr.clone(), self.negation(expr).ok()?));
        let (assumed, negations) = assumed.iter().filter_map(stated).unzip();
        self.parts = 0;
        let body = body(self)?;
        let variables = std::mem::take(&mut self.universals);
        self.check_causes(&self.events(&variables))?;
        let negated_assumptions = Formula::Any(negations);
        let defined =
            self.predicates.iter().filter(|it| matches!(it.source, Source::Definition(_)));
        let section = match defined.count() {
            _ if !self.is_lemma => Section::Claims,
            0 => Section::Plain,
            count => Section::Stable(count),
        };
        let mut claim = Claim {
            variables,
            body,
            negated_assumptions,
            assumed,
            section,
            conclusions: Vec::new(),
            nodes: None,
        };
        if !self.is_lemma {
            claim.conclusions = self.conclusions(&claim);
        }
        Ok(claim)
    }

    /// Checks that "earlier in the run" may replace the causal order `before` in a conclusion.
    /// `universals` has the universal events of the formula.
    ///
    /// Messages may be lost, so the causal past of an event is itself a run, in which each other
    /// event is a cause of that one. If a claim about one event holds in all runs with "earlier",
    /// it therefore holds with `before`.
    fn check_causes(&mut self, universals: &[LocalId]) -> Translated<()> {
        for (caused, span) in std::mem::take(&mut self.caused_events) {
            let reason = match universals == [caused] {
                _ if self.is_lemma => "a lemma cannot conclude `before`: leave it out",
                false => {
                    "proofs support `x before e` in a conclusion only if `e` is the only event of \
                     the premise"
                }
                true if self.assumes_state => {
                    "proofs support `before` in a conclusion only if no assumption uses a \
                     built-in function of proofs, such as `was-sent`"
                }
                true => continue,
            };
            return refuse(span, reason);
        }
        Ok(())
    }

    /// The event variables among some variables.
    fn events(&self, variables: &[LocalId]) -> Vec<LocalId> {
        variables.iter().copied().filter(|id| self.locations.contains_key(id)).collect()
    }

    /// A closed formula that implies that the proposition `expr` is false. Its events are all
    /// existential, so once it is true it stays true for the rest of the run.
    pub(crate) fn negation(&mut self, expr: &Expr) -> Translated {
        let mut nested = Self { is_nested: true, is_lemma: false, parts: 0, ..self.clone() };
        let formula = nested.proposition(expr, false, &Scope::new())?;
        nested.check_causes(&[])?;
        *self = Self { is_nested: false, is_lemma: self.is_lemma, ..nested };
        Ok(formula)
    }
}

impl NormalForm for Translation {
    type Formula = Formula;
    type Error = Refusal;
    const CASES: Cases = Cases::Conjunctive;

    /// A formula that implies that the proposition `expr` has the value `truth`.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn proposition(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Translated {
        self.parts += 1;
        if self.parts > PARTS_MAX {
            return refuse(expr.span, "it is too large when its definitions are written out");
        }
        let whole = resolved(expr, scope);
        // The membership test of a bounded quantifier has the type `Bool`, but cannot be evaluated.
        let has_value = self.is(expr.ty, &Con::Bool) && !matches!(expr.kind, ExprKind::Member(..));
        if has_value && !self.has_events(&self.located(&whole)) {
            return Ok(Formula::Literal(Atom::Holds(self.function(&whole)?), truth));
        }
        match &expr.kind {
            ExprKind::Logic(connective, a, b) => self.logic(*connective, a, b, truth, scope),
            ExprKind::Holds(inner) => self.proposition(inner, truth, scope),
            ExprKind::Bool(value) => Ok(join(*value == truth, Vec::new())),
            ExprKind::Quantified(quantifier, variables, body) => {
                self.quantified(*quantifier, variables, body, truth, scope)
            }
            ExprKind::Observes(class, value, event) => {
                let event = self.event(event, scope)?;
                let value = self.function(&resolved(value, scope))?;
                let usage = if truth { Usage::Any } else { Usage::Premise };
                let class = self.class(&resolved(class, scope), false, usage)?;
                self.classes[class].has_history = true;
                Ok(Formula::Literal(
                    Atom::Observes { class, value, event, is_identical: false },
                    truth,
                ))
            }
            ExprKind::Member(value, list) => {
                let value = self.function(&resolved(value, scope))?;
                let list = self.function(&resolved(list, scope))?;
                Ok(Formula::Literal(Atom::Member { value, list }, truth))
            }
            ExprKind::If(condition, yes, no) => {
                self.cases(condition, (yes, truth), (no, truth), scope)
            }
            ExprKind::Let(pat, value, body) => {
                let mut inner = scope.clone();
                bind(&self.hir, pat, resolved(value, scope), &mut inner);
                self.proposition(body, truth, &inner)
            }
            ExprKind::Case(..) if let Some(condition) = self.condition(&whole) => {
                Ok(Formula::Literal(Atom::Holds(self.function(&condition)?), truth))
            }
            ExprKind::Local(..)
            | ExprKind::Global(..)
            | ExprKind::Param(_)
            | ExprKind::Constant(..)
            | ExprKind::Builtin(_)
            | ExprKind::Component(..)
            | ExprKind::Data(..)
            | ExprKind::Abstract(..)
            | ExprKind::Operation(..)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Unit
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Type(_)
            | ExprKind::Tuple(_)
            | ExprKind::Record(_)
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | ExprKind::Elements(_)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::ToBag(_)
            | ExprKind::ToInt(_)
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::LetRec(..)
            | ExprKind::Case(..)
            | ExprKind::Compose(..)
            | ExprKind::ComposeBags(..)
            | ExprKind::State(..)
            | ExprKind::Parallel(..)
            | ExprKind::At(..)
            | ExprKind::Delegate(..)
            | ExprKind::Until(..)
            | ExprKind::Default(..)
            | ExprKind::Otherwise(..)
            | ExprKind::Form(..)
            | ExprKind::Null
            | ExprKind::Simulated(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | ExprKind::Error => self.application(expr, truth, scope),
        }
    }

    fn join(&mut self, is_all: bool, parts: [Formula; 2]) -> Formula {
        join(is_all, parts.into())
    }
}

impl Translation {
    /// The boolean expression for a proposition that is a `case` with booleans in all its arms.
    fn condition(&mut self, expr: &Expr) -> Option<Expr> {
        let ty = self.hir.types.atom(Con::Bool);
        let kind = match &expr.kind {
            _ if self.is(expr.ty, &Con::Bool) => return Some(expr.clone()),
            ExprKind::Holds(inner) => return self.condition(inner),
            ExprKind::Bool(value) => ExprKind::Bool(*value),
            ExprKind::Case(value, arms) => {
                let arms = arms.iter().map(|(pat, arm)| Some((pat.clone(), self.condition(arm)?)));
                ExprKind::Case(value.clone(), arms.collect::<Option<_>>()?)
            }
            _ => return None,
        };
        Some(Expr { kind, ty, span: expr.span })
    }

    /// Translates a predicate that is applied to arguments, or the name of a proposition.
    fn application(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Translated {
        let (head, args) = expr.spine();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(Builtin::Negation | Builtin::Not), [operand]) => {
                self.proposition(operand, !truth, scope)
            }
            (ExprKind::Builtin(builtin @ (Builtin::Equal | Builtin::Unequal)), [a, b])
                if self.is(a.ty, &Con::Event) =>
            {
                let same = Atom::Same(self.event(a, scope)?, self.event(b, scope)?);
                Ok(Formula::Literal(same, truth == (*builtin == Builtin::Equal)))
            }
            (ExprKind::Builtin(Builtin::LocallyBefore), [a, b]) => {
                Ok(locally_before(self.event(a, scope)?, self.event(b, scope)?, truth))
            }
            // A cause is always earlier, so "not earlier" implies the negation of `before`.
            (ExprKind::Builtin(Builtin::Before), [a, b]) => {
                let caused = self.event(b, scope)?;
                self.caused_events.extend(truth.then_some((caused, expr.span)));
                Ok(Formula::Literal(Atom::Earlier(self.event(a, scope)?, caused), truth))
            }
            _ if let Some(atom) = self.stable_atom(expr, scope)? => {
                Ok(Formula::Literal(atom, truth))
            }
            _ if evc_hir::semantics::is_linearizable(&self.hir, head) => refuse(
                expr.span,
                "proofs do not support `linearizable`: check it with `evc verify`",
            ),
            _ => match self.reduct(expr, scope) {
                Some((body, scope)) => self.proposition(&body, truth, &scope),
                None => refuse(
                    expr.span,
                    "this proposition is computed: write it with connectives and quantifiers",
                ),
            },
        }
    }

    /// The body of the definition that an expression applies, with the scope of its arguments.
    fn reduct(&mut self, expr: &Expr, scope: &Scope) -> Option<(Expr, Scope)> {
        let expr = self.hir.with_instance(expr);
        reduced(&self.hir, &expr, Vec::new(), scope)
    }

    /// Translates a quantifier of the source text.
    fn quantified(
        &mut self,
        quantifier: Quantifier,
        variables: &[LocalId],
        body: &Expr,
        truth: bool,
        scope: &Scope,
    ) -> Translated {
        let is_universal = truth == (quantifier == Quantifier::Forall);
        let mut scope = scope.clone();
        let mut made = Vec::new();
        let mut guards = Vec::new();
        for id in variables {
            let Local { name, scheme: Scheme { ty, .. }, span } = self.hir[*id].clone();
            let variable = if self.is(ty, &Con::Event) {
                // A universal event inside an existential quantifier is not a safety property: an
                // infinite run could violate the claim although each finite prefix satisfies it.
                if is_universal && self.is_nested && !self.is_lemma {
                    return refuse(
                        span,
                        "this quantifier over events depends on the whole run, but proofs cover \
                         only its finite prefixes",
                    );
                }
                let event = self.new_event(span, &mut made)?;
                guards.push(Formula::Literal(Atom::Happened(event), !is_universal));
                event
            } else {
                if !is_universal && !self.has_witness(*id, quantifier, body) {
                    let reason = match quantifier {
                        Quantifier::Forall if self.is_nested => {
                            "this `forall` is assumed, and the solver has values of this type that \
                             no run has: take the variable from a collection or an event"
                        }
                        _ => "it needs a witness of this type: take the witness from an event",
                    };
                    return refuse(span, reason);
                }
                self.new_value(ty, span, &mut made)?
            };
            self.hir.locals[variable.0 as usize].name = name;
            scope.insert(*id, Expr { kind: ExprKind::Local(variable, Vec::new()), ty, span });
        }
        let is_nested = self.is_nested;
        self.is_nested |= !is_universal;
        guards.push(self.proposition(body, truth, &scope)?);
        self.is_nested = is_nested;
        let body = join(!is_universal, guards);
        Ok(match (is_universal, is_nested) {
            (true, false) => {
                self.universals.extend(made);
                body
            }
            // Nested quantifiers of one kind are merged: the outer one alone may have no trigger.
            _ => match (is_universal, body) {
                (true, Formula::Forall(inner, body)) => {
                    Formula::Forall([made, inner].concat(), body)
                }
                (true, body) => Formula::Forall(made, body.into()),
                (false, Formula::Exists(inner, body)) => {
                    Formula::Exists([made, inner].concat(), body)
                }
                (false, body) => Formula::Exists(made, body.into()),
            },
        })
    }

    fn new_local(&mut self, ty: TyId, span: Span) -> LocalId {
        let scheme = Scheme { generics: Vec::new(), ty };
        self.hir.locals.push(Local { name: SmolStr::default(), scheme, span });
        LocalId(self.hir.locals.len() as u32 - 1)
    }

    fn new_value(&mut self, ty: TyId, span: Span, made: &mut Vec<LocalId>) -> Translated<LocalId> {
        let is_no_data = |view: View<'_>| {
            matches!(
                view,
                View::Con(Con::Event | Con::Prop | Con::Class | Con::Type | Con::Arrow, _)
            )
        };
        if self.hir.types.any(ty, &is_no_data) {
            return refuse(
                span,
                "the type of this variable contains events, propositions, classes, types or \
                 functions",
            );
        }
        let id = self.new_local(ty, span);
        let identity = self.function(&Expr { kind: ExprKind::Local(id, Vec::new()), ty, span })?;
        self.identities.insert(id, identity);
        made.push(id);
        Ok(id)
    }

    fn new_event(&mut self, span: Span, made: &mut Vec<LocalId>) -> Translated<LocalId> {
        let loc = self.hir.types.atom(Con::Loc);
        let location = self.new_value(loc, span, made)?;
        let ty = self.hir.types.atom(Con::Event);
        let event = self.new_local(ty, span);
        self.locations.insert(event, location);
        made.push(event);
        Ok(event)
    }

    fn event(&self, expr: &Expr, scope: &Scope) -> Translated<LocalId> {
        match resolved(expr, scope).kind {
            ExprKind::Local(id, _) if self.locations.contains_key(&id) => Ok(id),
            _ => refuse(expr.span, "this event is computed: use a variable of type `Event`"),
        }
    }

    /// The index of an observed class.
    pub(crate) fn class(&mut self, expr: &Expr, before: bool, usage: Usage) -> Translated<usize> {
        if !expr.free_variables().is_empty() {
            return refuse(expr.span, "it observes a class whose arguments are variables");
        }
        self.check_types(expr)?;
        let class = Class { expr: expr.clone(), before, usage, has_history: false };
        let is_name = matches!(&expr.kind, ExprKind::Global(_, types) if types.is_empty());
        let is_it = |known: &Class| {
            known.before == before
                && (is_name && known.expr.kind == expr.kind
                    || known.base().is_some() && known.base() == class.base())
        };
        let index = self.classes.iter().position(is_it).unwrap_or_else(|| {
            self.classes.push(class);
            self.classes.len() - 1
        });
        self.classes[index].usage = self.classes[index].usage.max(usage);
        Ok(index)
    }

    /// The index of a new function that computes a value from the variables of the formula.
    fn function(&mut self, expr: &Expr) -> Translated<usize> {
        let body = self.located(expr);
        if self.has_events(&body) {
            return refuse(
                expr.span,
                "it computes with an event: use events only with `observes`, `location`, `before` \
                 and `=`",
            );
        }
        self.check_types(&body)?;
        let params = body.free_variables().into_iter().collect();
        let is_signing = |part: &Expr| match part.kind {
            ExprKind::Constant(id, _) => self.hir[id].library && self.hir[id].name == "sign",
            _ => false,
        };
        let mut signs = false;
        let callees = self.hir.definitions_in([&body]).into_iter().map(|id| &self.hir[id].body);
        callees.chain([&body]).for_each(|expr| expr.each(&mut |part| signs |= is_signing(part)));
        if signs {
            return refuse(
                body.span,
                "only a proof with `was-signed` can use `sign` outside a class",
            );
        }
        self.functions.push(Function { params, body, own: None });
        Ok(self.functions.len() - 1)
    }

    /// Checks that an expression has no generic type, for which the theory has no sort.
    fn check_types(&self, expr: &Expr) -> Translated<()> {
        let mut is_generic = false;
        let is_open = |view: View<'_>| matches!(view, View::Generic(_));
        expr.each(&mut |part| is_generic |= self.hir.types.any(part.ty, &is_open));
        if is_generic {
            refuse(expr.span, "this part has a generic type: annotate it")
        } else {
            Ok(())
        }
    }

    /// The expression with each `location e` replaced by the location variable of `e`.
    fn located(&self, expr: &Expr) -> Expr {
        let mut expr = expr.clone();
        expr.each_mut(&mut |part| {
            if let ExprKind::Apply(function, event) = &part.kind
                && let ExprKind::Builtin(Builtin::Location) = function.kind
                && let ExprKind::Local(event, _) = &event.kind
                && let Some(location) = self.locations.get(event)
            {
                part.kind = ExprKind::Local(*location, Vec::new());
            }
        });
        expr
    }

    fn has_events(&self, expr: &Expr) -> bool {
        expr.free_variables().iter().any(|id| self.locations.contains_key(id))
    }

    fn is(&self, ty: TyId, con: &Con) -> bool {
        matches!(self.hir.types.view(ty), View::Con(head, _) if head == con)
    }
}
