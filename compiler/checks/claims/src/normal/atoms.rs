//! Translates values, equations and observations.

use evc_hir::scope::{Scope, apply_scope, reduce_application};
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
    /// Returns the formula that `class` produces `value` at `event`, negated if `truth` is false.
    /// If `before` is set, it is about the value that the class had before the event.
    pub(crate) fn translate_observation(
        &mut self,
        class: &Expr,
        before: bool,
        value: &Expr,
        event: LocalId,
        truth: bool,
    ) -> Built {
        let class = &mut self.eliminate_events(class)?;
        simplify_field_accesses(self.hir, class);
        self.note_arguments(class);
        if self.arguments.is_none()
            && let Some(variable) = self.free_quantified_variables(class).first()
        {
            // The variable has only a few values, so split into one case for each value.
            let Range::Few(all) = self.formulas.variables[variable].range.clone() else {
                return self.reject(class.span, ARGUMENTS);
            };
            let mut parts = Vec::new();
            for constant in all {
                let Some(argument) = self.argument_expression(class, *variable, constant) else {
                    return self.reject(class.span, ARGUMENTS);
                };
                let instance = apply_scope(class, &Scope::from([(*variable, argument)]));
                let observes =
                    self.translate_observation(&instance, before, value, event, truth)?;
                let is = self.formulas.equation(
                    Term::Variable(*variable),
                    Term::Constant(constant),
                    true,
                );
                parts.push(self.formulas.join_formulas(true, [is, observes]));
            }
            return Ok(self.formulas.join_formulas(false, parts));
        }
        let class = self.observed_class_index(class, before)?;
        Ok(match self.translate_term(value)? {
            Ok(value) => self.formulas.literal(Atom::Observes { class, value, event }, truth),
            Err(reason) => self.formulas.unknown_formula(reason),
        })
    }

    /// Records the variables in the arguments of `class`, if the translation is collecting them.
    pub(super) fn note_arguments(&mut self, class: &Expr) {
        let free = self.free_quantified_variables(class);
        let origin =
            |id: LocalId| self.formulas.variables.get(&id).and_then(|variable| variable.origin);
        if let Some(all) = &mut self.arguments {
            all.extend(free.iter().copied().map(origin));
        }
    }

    /// Returns an expression for `value` that can replace `variable` in `class`: a boolean literal,
    /// or a location parameter that has this value.
    fn argument_expression(
        &self,
        class: &Expr,
        variable: LocalId,
        value: Constant,
    ) -> Option<Expr> {
        let reference = &self.formulas.reference;
        let value = self.formulas.values.datum(value);
        let mut used = None;
        class.for_each_subexpr(&mut |part| {
            if matches!(part.kind, ExprKind::Local(id, _) if id == variable) {
                used = Some(part);
            }
        });
        let expr = |kind| Some(Expr { kind, ..used?.clone() });
        if let Some(truth) = value.as_bool() {
            return expr(ExprKind::Bool(truth));
        }
        let params = (0..).map(ParamId).zip(&self.hir.params);
        let params = params.filter(|(_, param)| self.has_type_constructor(param.ty, &Con::Loc));
        let mut params = params.filter_map(|(id, _)| expr(ExprKind::Param(id)));
        params.find(|param| reference.evaluate(param, []).is_ok_and(|datum| datum == *value))
    }

    /// Returns the index of `class` in the list of observed classes, and adds it on first use.
    fn observed_class_index(&mut self, class: &Expr, before: bool) -> Built<u32> {
        let is_it = |observed: &Observed| {
            observed.before == before && is_same_class(self.hir, &observed.class, class)
        };
        if let Some(known) = self.observed.iter().position(is_it) {
            return Ok(known as u32);
        }
        if self.observed.len() == OBSERVED_MAX {
            return self
                .reject(class.span, "the claim observes more classes than the search can track");
        }
        let class = self.formulas.reference.adopt(class.clone());
        self.observed.push(Observed { class, before, selection: Selection::Nothing });
        Ok(self.observed.len() as u32 - 1)
    }

    /// Returns the formula that `expr`, a boolean or a proposition without events, has the value
    /// `truth`.
    pub(super) fn translate_condition(&mut self, expr: &Expr, truth: bool) -> Built {
        Ok(match self.translate_term(expr)? {
            Ok(term) => self.formulas.literal(Atom::Holds(term), truth),
            Err(reason) => self.formulas.unknown_formula(reason),
        })
    }

    /// Translates `a = b`, negated if `truth` is false. Returns `None` unless both sides are
    /// events, or values that are compared structurally.
    pub(super) fn translate_equation(
        &mut self,
        a: &Expr,
        b: &Expr,
        truth: bool,
    ) -> Built<Option<Formula>> {
        if self.has_type_constructor(a.ty, &Con::Event) {
            let same = Atom::Same(
                self.event_variable(a, &Scope::new())?,
                self.event_variable(b, &Scope::new())?,
            );
            return Ok(Some(self.formulas.literal(same, truth)));
        }
        let reference = &self.formulas.reference;
        if ![a, b].iter().all(|side| reference.is_compared_by_structure(side.ty)) {
            return Ok(None);
        }
        Ok(Some(match (self.translate_term(a)?, self.translate_term(b)?) {
            (Ok(a), Ok(b)) => self.formulas.equation(a, b, truth),
            (Err(reason), _) | (_, Err(reason)) => self.formulas.unknown_formula(reason),
        }))
    }

    /// Returns the formula that `value` is an element of `list`, negated if `truth` is false.
    pub(super) fn translate_membership(&mut self, value: &Expr, list: &Expr, truth: bool) -> Built {
        Ok(match (self.translate_term(value)?, self.translate_term(list)?) {
            (Ok(value), Ok(list)) => self.formulas.literal(Atom::Member { value, list }, truth),
            (Err(reason), _) | (_, Err(reason)) => self.formulas.unknown_formula(reason),
        })
    }

    /// Translates `expr`, whose variables are all quantified, into a term. The inner error says why
    /// it has no value.
    pub(crate) fn translate_term(&mut self, expr: &Expr) -> Built<Result<Term, NoDatum>> {
        let mut expr = self.eliminate_events(expr)?;
        simplify_field_accesses(self.hir, &mut expr);
        Ok(self.translate_value(&expr))
    }

    /// Translates `expr`, which mentions no events, into a term.
    fn translate_value(&mut self, expr: &Expr) -> Result<Term, NoDatum> {
        Ok(match &expr.kind {
            ExprKind::Local(id, _) => Term::Variable(*id),
            ExprKind::Unit => Term::Constant(self.formulas.values.intern_constant(Datum::unit())),
            ExprKind::ToInt(inner) => self.translate_value(inner)?,
            ExprKind::Tuple(parts) => {
                let parts = parts
                    .iter()
                    .map(|part| self.translate_value(part))
                    .collect::<Result<_, _>>()?;
                self.formulas.values.tuple_term(parts)
            }
            ExprKind::Record(parts) => {
                let parts = parts
                    .iter()
                    .map(|part| self.translate_value(part))
                    .collect::<Result<_, _>>()?;
                self.formulas.values.record_term(self.formulas.reference.fields(expr.ty), parts)
            }
            ExprKind::List(parts) if !self.free_quantified_variables(expr).is_empty() => {
                let mut list = Term::Constant(self.formulas.values.intern_constant(Datum::nil()));
                for part in parts.iter().rev() {
                    let args = vec![self.translate_value(part)?, list];
                    list = self.formulas.values.constructor_term(Constructor::Cons, args);
                }
                list
            }
            _ if let Some((constructor, args)) = Constructor::of(expr) => {
                let args =
                    args.iter().map(|arg| self.translate_value(arg)).collect::<Result<_, _>>()?;
                self.formulas.values.constructor_term(constructor, args)
            }
            _ if let Some(instruction) = Instruction::from_expr(expr) => {
                self.translate_instruction(&instruction)?
            }
            _ if let Some(built) = inline_constructor_call(self.hir, expr) => {
                self.translate_value(&built)?
            }
            _ => {
                let variables = self.free_quantified_variables(expr).into_iter().collect();
                let expr = self.formulas.reference.adopt(expr.clone());
                let code = self.formulas.values.store_expression(expr, variables);
                self.formulas.values.computed_term(code, [].into())?
            }
        })
    }

    /// Translates a send instruction into the term `(delay, receiver, message)`.
    fn translate_instruction(&mut self, instruction: &Instruction) -> Result<Term, NoDatum> {
        let delay = match instruction.delay {
            Some(delay) => self.translate_value(delay)?,
            None => Term::Constant(self.formulas.values.intern_constant(Datum::int(0))),
        };
        let to = self.translate_value(instruction.to)?;
        let body = self.translate_value(instruction.body)?;
        let message = self.formulas.values.constructor_term(instruction.message, vec![body]);
        Ok(self.formulas.values.tuple_term(vec![delay, to, message]))
    }

    /// Replaces each `location e` in `expr` by the variable for the location of the event `e`.
    /// Fails if `expr` uses an event in any other way.
    fn eliminate_events(&self, expr: &Expr) -> Built<Expr> {
        let expr = self.replace_event_locations(expr);
        if self.free_quantified_variables(&expr).is_disjoint(&self.events) {
            Ok(expr)
        } else {
            self.reject(
                expr.span,
                "the search cannot compute with events: use them only with `observes`, `location`, \
                 `before` and `=`",
            )
        }
    }

    /// Returns whether `expr` uses an event other than through its location.
    pub(super) fn has_events(&self, expr: &Expr) -> bool {
        !self
            .free_quantified_variables(&self.replace_event_locations(expr))
            .is_disjoint(&self.events)
    }

    /// Replaces each `location e` in `expr` by the variable for the location of the event `e`.
    fn replace_event_locations(&self, expr: &Expr) -> Expr {
        let mut expr = expr.clone();
        expr.for_each_subexpr_mut(&mut |part| {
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

/// If `call` is a call of a helper such as `some` that only applies a constructor to its arguments,
/// returns the inlined body.
fn inline_constructor_call(hir: &Hir, call: &Expr) -> Option<Expr> {
    let (head, args) = call.head_and_args();
    if args.is_empty() || !matches!(head.kind, ExprKind::Global(..)) {
        return None;
    }
    let (body, scope) = reduce_application(hir, call, Vec::new(), &Scope::new())?;
    let body = apply_scope(&body, &scope);
    if body.free_variables() != call.free_variables() {
        // The dropped argument might fail at run time.
        return None;
    }
    let is_built =
        matches!(body.kind, ExprKind::Tuple(_) | ExprKind::Record(_) | ExprKind::List(_))
            || Constructor::of(&body).is_some()
            || Instruction::from_expr(&body).is_some();
    if is_built { Some(body) } else { inline_constructor_call(hir, &body) }
}

/// Replaces each field access on a record of variables by that field: `{a := x; b := y}.a` becomes
/// `x`. So `expr` depends only on the fields that it mentions.
fn simplify_field_accesses(hir: &Hir, expr: &mut Expr) {
    expr.for_each_subexpr_mut(&mut |part| {
        if let Some(value) = selected_field(hir, part) {
            *part = value.clone();
        }
    });
}

/// If `expr` selects a field, possibly nested, from a record that consists of variables, returns
/// that field.
fn selected_field<'e>(hir: &Hir, expr: &'e Expr) -> Option<&'e Expr> {
    let ExprKind::Access(record, field) = &expr.kind else { return None };
    let ExprKind::Record(values) = &selected_field(hir, record).unwrap_or(record).kind else {
        return None;
    };
    // A field that is not just variables might fail at run time, so it cannot be dropped.
    values.iter().all(consists_of_variables).then(|| &values[hir.field_index(record.ty, field)])
}

fn consists_of_variables(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Record(parts) | ExprKind::Tuple(parts) => parts.iter().all(consists_of_variables),
        kind => matches!(kind, ExprKind::Local(..) | ExprKind::Unit),
    }
}

/// Returns whether two class expressions apply the same names to the same arguments.
fn is_same_class(hir: &Hir, one: &Expr, other: &Expr) -> bool {
    if let (ExprKind::Apply(f, a), ExprKind::Apply(g, b)) = (&one.kind, &other.kind) {
        return is_same_class(hir, f, g) && is_same_class(hir, a, b);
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
