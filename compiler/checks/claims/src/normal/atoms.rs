//! Translates values, equations and observations.

use evc_hir::scope::{Scope, reduced, resolved};
use evc_hir::ty::Con;
use evc_hir::{Builtin, Expr, ExprKind, Hir, LocalId, ParamId, Selection};
use evc_reference::constructor::{Constructor, Instruction};
use evc_reference::datum::{Datum, NoDatum};

use super::{ARGUMENTS, Built, Translation};
use crate::formula::{Atom, Formula, Range};
use crate::step::Observed;
use crate::term::{Constant, Term};

/// The maximum number of classes that a claim observes.
const OBSERVED_MAX: usize = 256;

impl Translation<'_> {
    /// Whether a class produces a value at an event, or had it `before` the event.
    pub(crate) fn observes(
        &mut self,
        class: &Expr,
        before: bool,
        value: &Expr,
        event: LocalId,
        truth: bool,
    ) -> Built {
        let class = &mut self.with_locations(class)?;
        select_fields(self.hir, class);
        self.note_arguments(class);
        if let Some(variable) = self.free(class).first().filter(|_| self.arguments.is_none()) {
            // The variable has one of few values, and the class for this value decides.
            let Range::Few(all) = self.formulas.variables[variable].range.clone() else {
                return self.refuse(class.span, ARGUMENTS);
            };
            let mut parts = Vec::new();
            for constant in all {
                let Some(argument) = self.argument(class, *variable, constant) else {
                    return self.refuse(class.span, ARGUMENTS);
                };
                let instance = resolved(class, &Scope::from([(*variable, argument)]));
                let observes = self.observes(&instance, before, value, event, truth)?;
                let is = self.formulas.equation(
                    Term::Variable(*variable),
                    Term::Constant(constant),
                    true,
                );
                parts.push(self.formulas.join(true, [is, observes]));
            }
            return Ok(self.formulas.join(false, parts));
        }
        let class = self.number(class, before)?;
        Ok(match self.term(value)? {
            Ok(value) => self.formulas.literal(Atom::Observes { class, value, event }, truth),
            Err(reason) => self.formulas.unknown(reason),
        })
    }

    /// Records the variables in the arguments of a class, if the translation looks for them.
    pub(super) fn note_arguments(&mut self, class: &Expr) {
        let free = self.free(class);
        let origin =
            |id: LocalId| self.formulas.variables.get(&id).and_then(|variable| variable.origin);
        self.arguments.iter_mut().for_each(|all| all.extend(free.iter().copied().map(origin)));
    }

    /// An expression that can replace a variable of a class: a boolean, or a parameter with that
    /// value.
    fn argument(&self, class: &Expr, variable: LocalId, value: Constant) -> Option<Expr> {
        let reference = &self.formulas.reference;
        let value = self.formulas.values.datum(value);
        let mut used = None;
        class.each(&mut |part| {
            if matches!(part.kind, ExprKind::Local(id, _) if id == variable) {
                used = Some(part);
            }
        });
        let expr = |kind| Some(Expr { kind, ..used?.clone() });
        if let Some(truth) = value.as_bool() {
            return expr(ExprKind::Bool(truth));
        }
        let params = (0..).map(ParamId).zip(&self.hir.params);
        let params = params.filter(|(_, param)| self.is(param.ty, &Con::Loc));
        let mut params = params.filter_map(|(id, _)| expr(ExprKind::Param(id)));
        params.find(|param| reference.evaluate(param, []).is_ok_and(|datum| datum == *value))
    }

    /// The number of a class among the observed ones.
    fn number(&mut self, class: &Expr, before: bool) -> Built<u32> {
        let is_it = |observed: &Observed| {
            observed.before == before && is_same(self.hir, &observed.class, class)
        };
        if let Some(known) = self.observed.iter().position(is_it) {
            return Ok(known as u32);
        }
        if self.observed.len() == OBSERVED_MAX {
            return self.refuse(class.span, "it observes too many classes");
        }
        let class = self.formulas.reference.adopt(class.clone());
        self.observed.push(Observed { class, before, selection: Selection::Nothing });
        Ok(self.observed.len() as u32 - 1)
    }

    /// Whether a boolean, or a proposition that says nothing of events, has this truth value.
    pub(super) fn holds(&mut self, expr: &Expr, truth: bool) -> Built {
        Ok(match self.term(expr)? {
            Ok(term) => self.formulas.literal(Atom::Holds(term), truth),
            Err(reason) => self.formulas.unknown(reason),
        })
    }

    /// An equation of events, or of values that are compared by their structure.
    pub(super) fn equation(&mut self, a: &Expr, b: &Expr, truth: bool) -> Built<Option<Formula>> {
        if self.is(a.ty, &Con::Event) {
            let same = Atom::Same(self.event(a, &Scope::new())?, self.event(b, &Scope::new())?);
            return Ok(Some(self.formulas.literal(same, truth)));
        }
        let reference = &self.formulas.reference;
        if ![a, b].iter().all(|side| reference.is_compared_by_structure(side.ty)) {
            return Ok(None);
        }
        Ok(Some(match (self.term(a)?, self.term(b)?) {
            (Ok(a), Ok(b)) => self.formulas.equation(a, b, truth),
            (Err(reason), _) | (_, Err(reason)) => self.formulas.unknown(reason),
        }))
    }

    /// Whether a value is an element of a list.
    pub(super) fn member(&mut self, value: &Expr, list: &Expr, truth: bool) -> Built {
        Ok(match (self.term(value)?, self.term(list)?) {
            (Ok(value), Ok(list)) => self.formulas.literal(Atom::Member { value, list }, truth),
            (Err(reason), _) | (_, Err(reason)) => self.formulas.unknown(reason),
        })
    }

    /// The term of an expression whose variables are those of quantifiers, or why it has no value.
    pub(crate) fn term(&mut self, expr: &Expr) -> Built<Result<Term, NoDatum>> {
        let mut expr = self.with_locations(expr)?;
        select_fields(self.hir, &mut expr);
        Ok(self.value(&expr))
    }

    /// The term of an expression without events.
    fn value(&mut self, expr: &Expr) -> Result<Term, NoDatum> {
        Ok(match &expr.kind {
            ExprKind::Local(id, _) => Term::Variable(*id),
            ExprKind::Unit => Term::Constant(self.formulas.values.constant(Datum::unit())),
            ExprKind::ToInt(inner) => self.value(inner)?,
            ExprKind::Tuple(parts) => {
                let parts = parts.iter().map(|part| self.value(part)).collect::<Result<_, _>>()?;
                self.formulas.values.tuple(parts)
            }
            ExprKind::Record(parts) => {
                let parts = parts.iter().map(|part| self.value(part)).collect::<Result<_, _>>()?;
                self.formulas.values.record(self.formulas.reference.fields(expr.ty), parts)
            }
            ExprKind::List(parts) if !self.free(expr).is_empty() => {
                let mut list = Term::Constant(self.formulas.values.constant(Datum::nil()));
                for part in parts.iter().rev() {
                    let args = vec![self.value(part)?, list];
                    list = self.formulas.values.built(Constructor::Cons, args);
                }
                list
            }
            _ if let Some((constructor, args)) = Constructor::of(expr) => {
                let args = args.iter().map(|arg| self.value(arg)).collect::<Result<_, _>>()?;
                self.formulas.values.built(constructor, args)
            }
            _ if let Some(instruction) = Instruction::of(expr) => self.instruction(&instruction)?,
            _ if let Some(built) = constructed(self.hir, expr) => self.value(&built)?,
            _ => {
                let variables = self.free(expr).into_iter().collect();
                let expr = self.formulas.reference.adopt(expr.clone());
                let code = self.formulas.values.code(expr, variables);
                self.formulas.values.computed(code, [].into())?
            }
        })
    }

    /// The tuple of a delay, a receiver and a message.
    fn instruction(&mut self, instruction: &Instruction) -> Result<Term, NoDatum> {
        let delay = match instruction.delay {
            Some(delay) => self.value(delay)?,
            None => Term::Constant(self.formulas.values.constant(Datum::int(0))),
        };
        let to = self.value(instruction.to)?;
        let body = self.value(instruction.body)?;
        let message = self.formulas.values.built(instruction.message, vec![body]);
        Ok(self.formulas.values.tuple(vec![delay, to, message]))
    }

    /// An expression with variables for the locations of its events, if it uses nothing of the
    /// events but their locations.
    fn with_locations(&self, expr: &Expr) -> Built<Expr> {
        let expr = self.located(expr);
        match self.free(&expr).is_disjoint(&self.events) {
            true => Ok(expr),
            false => self.refuse(
                expr.span,
                "it computes with an event: use events only with `observes`, `location`, `before` \
                 and `=`",
            ),
        }
    }

    /// Whether an expression uses more of an event than its location.
    pub(super) fn has_events(&self, expr: &Expr) -> bool {
        !self.free(&self.located(expr)).is_disjoint(&self.events)
    }

    /// An expression with variables for the locations of its events.
    fn located(&self, expr: &Expr) -> Expr {
        let mut expr = expr.clone();
        expr.each_mut(&mut |part| {
            if let ExprKind::Apply(function, event) = &part.kind
                && let ExprKind::Builtin(Builtin::Location) = function.kind
                && let ExprKind::Local(event, _) = &event.kind
                && let Some(location) = self.formulas.locations.get(event)
            {
                part.kind = ExprKind::Local(*location, Vec::new());
            }
        });
        expr
    }
}

/// The body of a helper such as `some` with its arguments, if it applies a constructor to them.
fn constructed(hir: &Hir, call: &Expr) -> Option<Expr> {
    let (head, args) = call.spine();
    if args.is_empty() || !matches!(head.kind, ExprKind::Global(..)) {
        return None;
    }
    let (body, scope) = reduced(hir, call, Vec::new(), &Scope::new())?;
    let body = resolved(&body, &scope);
    if body.free_variables() != call.free_variables() {
        // The argument that is left out might fault.
        return None;
    }
    let is_built =
        matches!(body.kind, ExprKind::Tuple(_) | ExprKind::Record(_) | ExprKind::List(_))
            || Constructor::of(&body).is_some()
            || Instruction::of(&body).is_some();
    if is_built { Some(body) } else { constructed(hir, &body) }
}

/// Replaces each access to a field of a record of variables by the value of that field, so that an
/// expression depends only on the fields that it mentions.
fn select_fields(hir: &Hir, expr: &mut Expr) {
    expr.each_mut(&mut |part| {
        if let Some(value) = selected(hir, part) {
            *part = value.clone();
        }
    });
}

/// The value of a field, or of a field of a field, of a record of variables.
fn selected<'e>(hir: &Hir, expr: &'e Expr) -> Option<&'e Expr> {
    let ExprKind::Access(record, field) = &expr.kind else { return None };
    let ExprKind::Record(values) = &selected(hir, record).unwrap_or(record).kind else {
        return None;
    };
    // Any other field might fault.
    values.iter().all(is_of_variables).then(|| &values[hir.position(record.ty, field)])
}

fn is_of_variables(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Record(parts) | ExprKind::Tuple(parts) => parts.iter().all(is_of_variables),
        kind => matches!(kind, ExprKind::Local(..) | ExprKind::Unit),
    }
}

/// Whether two classes are the same names with the same arguments.
fn is_same(hir: &Hir, one: &Expr, other: &Expr) -> bool {
    if let (ExprKind::Apply(f, a), ExprKind::Apply(g, b)) = (&one.kind, &other.kind) {
        return is_same(hir, f, g) && is_same(hir, a, b);
    }
    if let (ExprKind::Global(a, these), ExprKind::Global(b, those)) = (&one.kind, &other.kind) {
        let mut instances = these.iter().zip(those);
        return a == b
            && (these.is_empty() && those.is_empty() || one.span == other.span)
            && instances.all(|(this, that)| hir.types.is_same(*this, *that));
    }
    let is_atom = matches!(
        one.kind,
        ExprKind::Param(_) | ExprKind::Component(..) | ExprKind::Int(_) | ExprKind::Bool(_)
    );
    // Any other class is the same only as a copy of itself.
    one.kind == other.kind && (is_atom || one.span == other.span)
}
