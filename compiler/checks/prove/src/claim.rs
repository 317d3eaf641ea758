//! The translation of claims into negation normal form, with their universal variables in front.
//!
//! Subformulas without quantifiers and events become functions, which are lowered like the rest of
//! the specification. If the theory cannot express a claim exactly, the translation produces a
//! stronger formula or rejects the claim.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_hir::Component;
use evc_hir::normal::{Cases, NormalForm};
use evc_hir::scope::{Scope, apply_scope, bind_pattern, reduce_application};
use evc_hir::ty::{Con, Scheme, TyId, View};
use evc_hir::{
    Builtin, DefId, Expr, ExprKind, Hir, Local, LocalId, MessageId, Quantifier, aggregate,
    class_combinator, conversion, global_name,
};
use evc_lower::observe::Function;
use evc_solver::Refusal;
use smol_str::SmolStr;

pub(crate) mod base_classes;
mod contract;
pub(crate) mod delivery;
pub(crate) mod faults;
mod formula;
mod global;
mod hosts;
mod intrinsics;
mod property;
mod ranking;
mod stable;
mod transience;
pub(crate) mod visibility;
mod witness;

pub(crate) use contract::EnsuresClause;
pub(crate) use formula::{Atom, Claim, Formula, Section};
use formula::{join_formulas, locally_before};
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
    /// The most demanding way in which any claim reads the class.
    pub(crate) usage: Usage,
    /// Whether a claim reads its values at past events, and not only its messages or its state.
    pub(crate) has_history: bool,
}

/// How a proof reads a class. Each variant depends on more of the class's behaviour than the
/// variants before it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Usage {
    /// The proof reads only the current state or the sent messages, not the values at events.
    Current,
    /// A value at an event is used as a premise, so the claim stays true if the class produces
    /// fewer values.
    Premise,
    /// The proof reads the values at events in any other way.
    Any,
    /// Each value is an action of a refined specification.
    Step,
}

impl Class {
    /// Returns the message `m` if the class is `m'base`.
    pub(crate) fn base_message(&self) -> Option<MessageId> {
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
    /// For each variable that a property binds with a pattern, the span of that pattern.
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
    /// Whether an assumption uses an intrinsic. Such an assumption may be false in the causal past
    /// of an event although it is true of the whole run.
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
    /// Whether the subformula being translated is inside an existential quantifier or an
    /// assumption.
    is_nested: bool,
    /// Whether the subformula being translated is in the negated body of a stable predicate.
    is_in_negated_predicate: bool,
    parts: u32,
}

/// Returns the error that the claim cannot be translated, because of `reason` at `span`.
pub(crate) fn reject_claim<T>(span: Span, reason: &str) -> Translated<T> {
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
            is_in_negated_predicate: false,
            parts: 0,
        }
    }

    /// Returns whether the theory must record sends exactly, because a spurious send could prove a
    /// false claim: an assumption may forbid that message, and a ranking would wait for it.
    pub(crate) fn needs_exact_sends(&self) -> bool {
        self.assumes_state || self.has_ranking
    }

    /// Returns the index of the base class of `message`, if a claim reads that class at past
    /// events.
    pub(crate) fn base_with_history(&self, message: evc_ir::MessageId) -> Option<usize> {
        let is_it =
            |class: &Class| class.has_history && class.base_message() == Some(MessageId(message.0));
        self.classes.iter().position(is_it)
    }

    /// Translates the claim that the proposition `expr` holds under the assumptions `assumed`.
    pub(crate) fn translate_guarantee(
        &mut self,
        expr: &Expr,
        assumed: &[Expr],
    ) -> Translated<Claim> {
        self.build_claim(assumed, |this| this.translate_proposition(expr, true, &Scope::new()))
    }

    /// Builds a claim from the assumptions `assumed` and the formula that `body` translates.
    /// Assumptions that the theory cannot express are left out, which makes the claim stronger.
    fn build_claim(
        &mut self,
        assumed: &[Expr],
        body: impl FnOnce(&mut Self) -> Translated,
    ) -> Translated<Claim> {
        let stated = |expr: &Expr| Some((expr.clone(), self.translate_negation(expr).ok()?));
        let (assumed, negations) = assumed.iter().filter_map(stated).unzip();
        self.parts = 0;
        let body = body(self)?;
        let variables = std::mem::take(&mut self.universals);
        self.check_before_conclusions(&self.event_variables(&variables))?;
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
            claim.conclusions = self.add_conclusion_predicates(&claim);
        }
        Ok(claim)
    }

    /// Checks that "earlier in the run" may replace the causal order `before` in a conclusion.
    /// `universals` contains the universally quantified events of the formula.
    ///
    /// Messages may be lost, so the causal past of an event `e` is itself a run, in which every
    /// other event is a cause of `e`. If a claim about one event holds in all runs with "earlier",
    /// it therefore holds with `before`.
    fn check_before_conclusions(&mut self, universals: &[LocalId]) -> Translated<()> {
        for (caused, span) in std::mem::take(&mut self.caused_events) {
            let reason = match universals == [caused] {
                _ if self.is_lemma => {
                    "a lemma cannot have `before` in its conclusion: remove the `before`"
                }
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
            return reject_claim(span, reason);
        }
        Ok(())
    }

    /// Returns the event variables among `variables`.
    fn event_variables(&self, variables: &[LocalId]) -> Vec<LocalId> {
        variables.iter().copied().filter(|id| self.locations.contains_key(id)).collect()
    }

    /// Returns a closed formula that implies that the proposition `expr` is false. All its events
    /// are existentially quantified, so once it is true it stays true for the rest of the run.
    pub(crate) fn translate_negation(&mut self, expr: &Expr) -> Translated {
        let mut nested = Self { is_nested: true, is_lemma: false, parts: 0, ..self.clone() };
        let formula = nested.translate_proposition(expr, false, &Scope::new())?;
        nested.check_before_conclusions(&[])?;
        *self = Self { is_nested: false, is_lemma: self.is_lemma, ..nested };
        Ok(formula)
    }
}

impl NormalForm for Translation {
    type Formula = Formula;
    type Error = Refusal;
    const CASES: Cases = Cases::Conjunctive;

    /// Returns a formula that implies that the proposition `expr` has the value `truth`.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn translate_proposition(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Translated {
        self.parts += 1;
        if self.parts > PARTS_MAX {
            return reject_claim(
                expr.span,
                "this formula is too large for the prover once its definitions are expanded",
            );
        }
        let whole = apply_scope(expr, scope);
        // The membership test of a bounded quantifier has the type `Bool`, but cannot be evaluated.
        let has_value = self.has_type_constructor(expr.ty, &Con::Bool)
            && !matches!(expr.kind, ExprKind::Member(..));
        if has_value && !self.has_event_variables(&self.with_location_variables(&whole)) {
            return Ok(Formula::Literal(Atom::Holds(self.register_function(&whole)?), truth));
        }
        match &expr.kind {
            ExprKind::Logic(connective, a, b) => {
                self.translate_connective(*connective, a, b, truth, scope)
            }
            ExprKind::Holds(inner) => self.translate_proposition(inner, truth, scope),
            ExprKind::Bool(value) => Ok(join_formulas(*value == truth, Vec::new())),
            ExprKind::Quantified(quantifier, variables, body) => {
                self.translate_quantifier(*quantifier, variables, body, truth, scope)
            }
            ExprKind::Observes(class, value, event) => {
                let event = self.resolve_event(event, scope)?;
                let value = self.register_function(&apply_scope(value, scope))?;
                let usage = if truth { Usage::Any } else { Usage::Premise };
                let class = self.register_class(&apply_scope(class, scope), false, usage)?;
                self.classes[class].has_history = true;
                Ok(Formula::Literal(
                    Atom::Observes { class, value, event, is_identical: false },
                    truth,
                ))
            }
            ExprKind::Member(value, list) => {
                let value = self.register_function(&apply_scope(value, scope))?;
                let list = self.register_function(&apply_scope(list, scope))?;
                Ok(Formula::Literal(Atom::Member { value, list }, truth))
            }
            ExprKind::If(condition, yes, no) => {
                self.translate_cases(condition, (yes, truth), (no, truth), scope)
            }
            ExprKind::Let(pat, value, body) => {
                let mut inner = scope.clone();
                bind_pattern(&self.hir, pat, apply_scope(value, scope), &mut inner);
                self.translate_proposition(body, truth, &inner)
            }
            ExprKind::Case(..) if let Some(condition) = self.as_boolean_expr(&whole) => {
                Ok(Formula::Literal(Atom::Holds(self.register_function(&condition)?), truth))
            }
            ExprKind::Local(..)
            | global_name!()
            | ExprKind::Operation(..)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Unit
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Type(_)
            | aggregate!()
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | conversion!()
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::LetRec(..)
            | ExprKind::Case(..)
            | class_combinator!()
            | ExprKind::ClassRec(..)
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | ExprKind::Error => self.translate_application(expr, truth, scope),
        }
    }

    fn join(&mut self, is_all: bool, parts: [Formula; 2]) -> Formula {
        join_formulas(is_all, parts.into())
    }
}

impl Translation {
    /// Converts the proposition `expr` to a boolean expression, if it is a boolean or a `case` with
    /// booleans in all its arms.
    fn as_boolean_expr(&mut self, expr: &Expr) -> Option<Expr> {
        let ty = self.hir.types.atom(Con::Bool);
        let kind = match &expr.kind {
            _ if self.has_type_constructor(expr.ty, &Con::Bool) => return Some(expr.clone()),
            ExprKind::Holds(inner) => return self.as_boolean_expr(inner),
            ExprKind::Bool(value) => ExprKind::Bool(*value),
            ExprKind::Case(value, arms) => {
                let arms =
                    arms.iter().map(|(pat, arm)| Some((pat.clone(), self.as_boolean_expr(arm)?)));
                ExprKind::Case(value.clone(), arms.collect::<Option<_>>()?)
            }
            _ => return None,
        };
        Some(Expr { kind, ty, span: expr.span })
    }

    /// Translates a predicate that is applied to arguments, or the name of a proposition.
    fn translate_application(&mut self, expr: &Expr, truth: bool, scope: &Scope) -> Translated {
        let (head, args) = expr.head_and_args();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(Builtin::Negation | Builtin::Not), [operand]) => {
                self.translate_proposition(operand, !truth, scope)
            }
            (ExprKind::Builtin(builtin @ (Builtin::Equal | Builtin::Unequal)), [a, b])
                if self.has_type_constructor(a.ty, &Con::Event) =>
            {
                let same = Atom::Same(self.resolve_event(a, scope)?, self.resolve_event(b, scope)?);
                Ok(Formula::Literal(same, truth == (*builtin == Builtin::Equal)))
            }
            (ExprKind::Builtin(Builtin::LocallyBefore), [a, b]) => Ok(locally_before(
                self.resolve_event(a, scope)?,
                self.resolve_event(b, scope)?,
                truth,
            )),
            // A cause is always earlier, so "not earlier" implies the negation of `before`.
            (ExprKind::Builtin(Builtin::Before), [a, b]) => {
                let caused = self.resolve_event(b, scope)?;
                self.caused_events.extend(truth.then_some((caused, expr.span)));
                Ok(Formula::Literal(Atom::Earlier(self.resolve_event(a, scope)?, caused), truth))
            }
            _ if let Some(atom) = self.stable_atom(expr, scope)? => {
                Ok(Formula::Literal(atom, truth))
            }
            _ if evc_hir::semantics::is_linearizable(&self.hir, head) => reject_claim(
                expr.span,
                "proofs do not support `linearizable`; check the claim with `evc verify`",
            ),
            _ => match self.unfold_application(expr, scope) {
                Some((body, scope)) => self.translate_proposition(&body, truth, &scope),
                None => reject_claim(
                    expr.span,
                    "proofs cannot expand this expression into a formula: write it directly with \
                     connectives and quantifiers",
                ),
            },
        }
    }

    /// If `expr` applies a definition, returns the body of that definition and a scope that binds
    /// its arguments.
    fn unfold_application(&mut self, expr: &Expr, scope: &Scope) -> Option<(Expr, Scope)> {
        let expr = self.hir.instantiate_head(expr);
        reduce_application(&self.hir, &expr, Vec::new(), scope)
    }

    /// Translates a quantified proposition. A universal quantifier at the top level disappears, and
    /// its variables become variables of the claim.
    fn translate_quantifier(
        &mut self,
        quantifier: Quantifier,
        variables: &[LocalId],
        body: &Expr,
        truth: bool,
        scope: &Scope,
    ) -> Translated {
        let is_universal = truth == (quantifier == Quantifier::Forall);
        let outer = scope;
        let mut scope = scope.clone();
        let mut made = Vec::new();
        let mut guards = Vec::new();
        for id in variables {
            let Local { name, scheme: Scheme { ty, .. }, span } = self.hir[*id].clone();
            let variable = if self.has_type_constructor(ty, &Con::Event) {
                // A universal event inside an existential quantifier is not a safety property: an
                // infinite run could violate the claim although each finite prefix satisfies it.
                if is_universal && self.is_nested && !self.is_lemma {
                    return reject_claim(
                        span,
                        "this quantifier over events depends on the whole run, but proofs cover \
                         only finite prefixes of a run",
                    );
                }
                let event = self.new_event_variable(span, &mut made)?;
                guards.push(Formula::Literal(Atom::Happened(event), !is_universal));
                event
            } else {
                if !is_universal && !self.has_only_valid_witnesses(*id, quantifier, body) {
                    let reason = match quantifier {
                        Quantifier::Forall if self.is_nested => {
                            "this `forall` is a premise, and the solver would apply it to values \
                             that cannot occur in a run: take the variable from a collection \
                             (`forall x in xs`) or an event"
                        }
                        _ => {
                            "the solver could pick a value that this variable's type does not \
                             have; take the value from an event, as in `X observes v @ e`"
                        }
                    };
                    return reject_claim(span, reason);
                }
                self.new_value_variable(ty, span, &mut made)?
            };
            self.hir.locals[variable.0 as usize].name = name;
            scope.insert(*id, Expr { kind: ExprKind::Local(variable, Vec::new()), ty, span });
        }
        if !is_universal {
            self.check_integer_witnesses(quantifier, variables, body, outer)?;
        }
        let is_nested = self.is_nested;
        self.is_nested |= !is_universal;
        guards.push(self.translate_proposition(body, truth, &scope)?);
        self.is_nested = is_nested;
        let body = join_formulas(!is_universal, guards);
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

    /// Creates a variable of type `ty` with its identity function, and appends it to `made`.
    /// Rejects a type that is not plain data.
    fn new_value_variable(
        &mut self,
        ty: TyId,
        span: Span,
        made: &mut Vec<LocalId>,
    ) -> Translated<LocalId> {
        let is_no_data = |view: View<'_>| {
            matches!(
                view,
                View::Con(Con::Event | Con::Prop | Con::Class | Con::Type | Con::Arrow, _)
            )
        };
        if self.hir.types.any_part(ty, &is_no_data) {
            return reject_claim(
                span,
                "proofs do not support a variable whose type contains events, propositions, \
                 classes, types or functions",
            );
        }
        let id = self.new_local(ty, span);
        let identity =
            self.register_function(&Expr { kind: ExprKind::Local(id, Vec::new()), ty, span })?;
        self.identities.insert(id, identity);
        made.push(id);
        Ok(id)
    }

    /// Creates an event variable and a variable for the event's location, and appends both to
    /// `made`.
    fn new_event_variable(&mut self, span: Span, made: &mut Vec<LocalId>) -> Translated<LocalId> {
        let loc = self.hir.types.atom(Con::Loc);
        let location = self.new_value_variable(loc, span, made)?;
        let ty = self.hir.types.atom(Con::Event);
        let event = self.new_local(ty, span);
        self.locations.insert(event, location);
        made.push(event);
        Ok(event)
    }

    /// Returns the event variable that `expr` resolves to in `scope`. Rejects any other expression.
    fn resolve_event(&self, expr: &Expr, scope: &Scope) -> Translated<LocalId> {
        match apply_scope(expr, scope).kind {
            ExprKind::Local(id, _) if self.locations.contains_key(&id) => Ok(id),
            _ => reject_claim(
                expr.span,
                "proofs support only a variable of type `Event` here, not an expression",
            ),
        }
    }

    /// Registers the class `expr` as observed, unless it is already known, and returns its index.
    /// Raises its usage to at least `usage`.
    pub(crate) fn register_class(
        &mut self,
        expr: &Expr,
        before: bool,
        usage: Usage,
    ) -> Translated<usize> {
        if !expr.free_variables().is_empty() {
            return reject_claim(
                expr.span,
                "proofs cannot observe a class whose arguments are variables",
            );
        }
        self.check_not_generic(expr)?;
        let class = Class { expr: expr.clone(), before, usage, has_history: false };
        let is_name = matches!(&expr.kind, ExprKind::Global(_, types) if types.is_empty());
        let is_it = |known: &Class| {
            known.before == before
                && (is_name && known.expr.kind == expr.kind
                    || known.base_message().is_some()
                        && known.base_message() == class.base_message())
        };
        let index = self.classes.iter().position(is_it).unwrap_or_else(|| {
            self.classes.push(class);
            self.classes.len() - 1
        });
        self.classes[index].usage = self.classes[index].usage.max(usage);
        Ok(index)
    }

    /// Registers a new function that computes `expr` from the variables of the formula, and returns
    /// its index.
    fn register_function(&mut self, expr: &Expr) -> Translated<usize> {
        let body = self.with_location_variables(expr);
        if self.has_event_variables(&body) {
            return reject_claim(
                expr.span,
                "proofs support events only in `observes`, `location`, `before` and `=`, but this \
                 expression uses one in another way",
            );
        }
        self.check_not_generic(&body)?;
        let params = body.free_variables().into_iter().collect();
        let is_signing = |part: &Expr| match part.kind {
            ExprKind::Constant(id, _) => self.hir[id].library && self.hir[id].name == "sign",
            _ => false,
        };
        let mut signs = false;
        let callees =
            self.hir.definitions_used_by([&body]).into_iter().map(|id| &self.hir[id].body);
        for expr in callees.chain([&body]) {
            expr.for_each_subexpr(&mut |part| signs |= is_signing(part));
        }
        if signs {
            return reject_claim(
                body.span,
                "only a proof with `was-signed` can use `sign` outside a class",
            );
        }
        self.functions.push(Function { params, body, own: None });
        Ok(self.functions.len() - 1)
    }

    /// Checks that an expression has no generic type, for which the theory has no sort.
    fn check_not_generic(&self, expr: &Expr) -> Translated<()> {
        let mut is_generic = false;
        let is_open = |view: View<'_>| matches!(view, View::Generic(_));
        expr.for_each_subexpr(&mut |part| is_generic |= self.hir.types.any_part(part.ty, &is_open));
        if is_generic {
            reject_claim(
                expr.span,
                "this expression has a generic type: annotate it with a concrete type",
            )
        } else {
            Ok(())
        }
    }

    /// Returns `expr` with each `location e` replaced by the location variable of `e`.
    fn with_location_variables(&self, expr: &Expr) -> Expr {
        let mut expr = expr.clone();
        expr.for_each_subexpr_mut(&mut |part| {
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

    fn has_event_variables(&self, expr: &Expr) -> bool {
        expr.free_variables().iter().any(|id| self.locations.contains_key(id))
    }

    /// Returns whether the outermost type constructor of `ty` is `con`.
    fn has_type_constructor(&self, ty: TyId, con: &Con) -> bool {
        matches!(self.hir.types.view(ty), View::Con(head, _) if head == con)
    }
}
