//! Finds the part of a false claim that makes it false, and the values in that part.
//!
//! The search descends to the first false operand of a conjunction, to the conclusion of an
//! implication, to the body of `forall` with the values that make it false, to the branch that is
//! taken, and from a name to its definition. It ends at the innermost expression that the user has
//! written.

use std::sync::Arc;

use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, Connective, Expr, ExprKind, Hir, LocalId, Pat, PatKind, Quantifier};

use super::proposition::Truth;
use super::{FalsePart, Judge, Shown, Violation};
use crate::meaning::{Env, Meaning};
use crate::stack;

/// The maximum number of expressions that are evaluated to find the false part.
const WORK_MAX: u64 = 1_000_000;

/// The maximum number of descent steps from a claim to its false part.
const DEPTH_MAX: usize = 100;

/// The maximum number of values that are shown with a part.
const VALUES_MAX: usize = 8;

/// The values of variables for which a claim is false.
#[derive(Clone, Default)]
pub(super) struct Assignment {
    /// The values of the claim's free variables.
    pub env: Env,
    /// The values of the claim's `forall` variables.
    pub quantified: Vec<(LocalId, Meaning)>,
}

/// An expression with the values of its variables.
#[derive(Clone)]
struct Closed {
    expr: Arc<Expr>,
    env: Env,
    /// The variables that generators bind on the path to the expression, with their values.
    generated: Vec<(String, Shown)>,
}

/// The state of the descent from a false claim to its false part.
struct Descent<'j, 'a> {
    judge: &'j mut Judge<'a>,
    quantified: &'j [(LocalId, Meaning)],
    /// The expression to which each `let` variable or helper parameter is bound, innermost last.
    definitions: Vec<(LocalId, Closed)>,
}

impl Judge<'_> {
    /// Finds the part of `claim` that is false and stores it in `violation`, unless it adds nothing
    /// to what `conclusion` and the violation already show.
    pub(super) fn add_false_part(
        &mut self,
        violation: &mut Violation,
        claim: &Expr,
        conclusion: &Expr,
        Assignment { env, quantified }: Assignment,
    ) {
        // Give the explanation its own work budget, so that it does not use up the claim's.
        let work = stack::remaining_work();
        stack::set_work_limit(WORK_MAX);
        let expr = self.reference.program.shared_copy(claim);
        let mut descent = Descent { judge: self, quantified: &quantified, definitions: Vec::new() };
        let part = descent.innermost_false_part(Closed { expr, env, generated: Vec::new() });
        stack::set_work_limit(WORK_MAX);
        violation.part = part.and_then(|part| {
            let values = self.values_to_show(&part, violation);
            let text = self.text_without_parentheses(&part.expr);
            let is_news = !values.is_empty() || text != self.text_without_parentheses(conclusion);
            let has_it = |expr: &Expr| expr.strip_lambdas().0.span.contains(part.expr.span);
            let definition = if has_it(claim) {
                None
            } else {
                let mut defs = self.reference.hir().defs.iter();
                defs.find(|def| has_it(&def.body)).map(|def| def.name.to_string())
            };
            is_news.then_some(FalsePart { text, definition, values })
        });
        stack::set_work_limit(work);
    }

    /// Returns the source text of `expr` without its enclosing parentheses. For example, `(a < b)`
    /// gives `a < b`.
    fn text_without_parentheses(&self, expr: &Expr) -> String {
        let text = self.reference.one_line_text(expr);
        let is_balanced = |inner: &&str| {
            let depth = inner.chars().try_fold(0_usize, |depth, sign| match sign {
                '(' => Some(depth + 1),
                ')' => depth.checked_sub(1),
                _ => Some(depth),
            });
            depth == Some(0) && !matches!(expr.kind, ExprKind::Tuple(_))
        };
        let inner = text.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
        inner.filter(is_balanced).unwrap_or(&text).to_owned()
    }

    /// Returns the operands and variables of `part` with their values, except the ones that
    /// `violation` already shows.
    fn values_to_show(&self, part: &Closed, violation: &Violation) -> Vec<(String, Shown)> {
        let hir = self.reference.hir();
        let mut terms = Vec::new();
        let is_boolean = matches!(hir.types.view(part.expr.ty), View::Con(Con::Bool, _));
        if is_boolean {
            collect_operands(&part.expr, &mut terms);
            terms.retain(|term| contains_name(hir, term));
        }
        collect_access_paths(hir, &part.expr, &mut terms);
        // The parameters of a proposition are mostly the arguments of its classes.
        terms.retain(|term| is_boolean || !term.free_variables().is_empty());
        terms.retain(|term| term.span != part.expr.span && part.expr.span.contains(term.span));
        let valued = terms.into_iter().filter_map(|term| {
            let value = self.reference.eval(term, &part.env).ok()?;
            let is_data = !matches!(value, Meaning::Closure(_) | Meaning::Operator(..));
            is_data.then(|| {
                (self.text_without_parentheses(term), self.show_value(&value, term.ty, term.span))
            })
        });
        let mut values = Vec::new();
        for named in part.generated.iter().cloned().chain(valued) {
            let mut sightings = violation.sightings.iter();
            let is_known = values.contains(&named)
                || violation.variables.contains(&named)
                || sightings.any(|seen| seen.name == named.0 && seen.value == named.1);
            if !is_known && named.1 != Shown::Opaque && values.len() < VALUES_MAX {
                values.push(named);
            }
        }
        values
    }
}

impl Descent<'_, '_> {
    /// Returns the innermost false subexpression of the false expression `whole` that the user has
    /// written.
    fn innermost_false_part(&mut self, whole: Closed) -> Option<Closed> {
        let sources = &self.judge.reference.program.sources;
        let way = std::iter::successors(Some(whole), |outer| self.next_false_part(outer));
        let is_written = |part: &Closed| {
            !sources.is_library(part.expr.span) && !matches!(part.expr.kind, ExprKind::Bool(_))
        };
        let way: Vec<Closed> = way.take(DEPTH_MAX).filter(is_written).collect();
        // `false` as a proposition explains no more than the boolean does.
        let is_literal = |part: &Closed| match &part.expr.kind {
            ExprKind::Holds(inner) => matches!(inner.kind, ExprKind::Bool(_)),
            _ => false,
        };
        way.into_iter().rfind(|part| !is_literal(part))
    }

    /// Takes one step down from the false expression `outer`, to the subexpression that makes it
    /// false. Returns `None` if there is no such subexpression, or if an evaluation on the way
    /// fails.
    fn next_false_part(&mut self, outer: &Closed) -> Option<Closed> {
        let reference = self.judge.reference;
        let Closed { expr, env, .. } = outer;
        let part = |expr: &Expr, env: &Env| Closed {
            expr: reference.program.shared_copy(expr),
            env: env.clone(),
            generated: outer.generated.clone(),
        };
        match &expr.kind {
            ExprKind::Holds(inner) | ExprKind::Logic(Connective::Implies, _, inner) => {
                Some(part(inner, env))
            }
            ExprKind::Logic(Connective::And(_), a, b) => {
                let operand = [a, b].into_iter().find(|operand| self.is_false(operand, env))?;
                Some(part(operand, env))
            }
            // `!a or b` is how an implication between Booleans is written.
            ExprKind::Logic(Connective::BOOLEAN_OR, a, b) if is_negation(a) => Some(part(b, env)),
            ExprKind::Quantified(Quantifier::Forall, variables, body) => {
                let env = variables.iter().try_fold(env.clone(), |env, variable| {
                    let (_, value) = self.quantified.iter().find(|(id, _)| id == variable)?;
                    Some(env.with(*variable, value.clone()))
                })?;
                self.is_false(body, &env).then(|| part(body, &env))
            }
            ExprKind::If(condition, yes, no) => {
                Some(part(if reference.eval_bool(condition, env).ok()? { yes } else { no }, env))
            }
            ExprKind::Case(value, arms) => {
                let (arm, env) = reference.select_arm(value, arms, env, expr.span).ok()?;
                Some(part(arm, &env))
            }
            ExprKind::Let(pat, value, body) => {
                Some(part(body, &self.bind_definition(pat, part(value, env), env.clone())?))
            }
            ExprKind::Local(id, _) => {
                let (_, definition) = self.definitions.iter().rfind(|(own, _)| own == id)?;
                let definition = part(&definition.expr, &definition.env);
                self.is_false(&definition.expr, &definition.env).then_some(definition)
            }
            ExprKind::Global(id, _) => Some(part(&reference.hir()[*id].body, &Env::default())),
            _ if let Some(Universal { pat, list, body }) =
                Universal::from_fold(reference.hir(), expr) =>
            {
                let list = reference.eval(list, env).ok()?;
                let elements = list.as_list()?.elements().iter();
                let mut envs = elements
                    .map_while(|it| reference.bind_pattern(pat, it.clone(), env.clone()).ok());
                let mut found = part(body, &envs.find(|env| self.is_false(body, env))?);
                pat.for_each_variable(&mut |id| {
                    let value = found.env.get(id).expect("the pattern binds it");
                    found.generated.push(self.judge.show_variable(id, &value));
                });
                Some(found)
            }
            ExprKind::Apply(..) => {
                let (head, args) = expr.head_and_args();
                let helper = match reference.eval(head, env).ok()? {
                    Meaning::Closure(helper) if helper.recursive.is_none() => helper,
                    _ => return None,
                };
                let mut body: &Expr = &helper.code;
                let mut inside = helper.env.clone();
                for arg in args {
                    let ExprKind::Lambda(pat, inner) = &body.kind else { return None };
                    inside = self.bind_definition(pat, part(arg, env), inside)?;
                    body = inner;
                }
                Some(part(body, &inside))
            }
            _ => None,
        }
    }

    /// Evaluates `value` and binds `pat` to the result. If `pat` is a variable, records its
    /// defining expression, so that the descent can follow it.
    fn bind_definition(&mut self, pat: &Pat, value: Closed, env: Env) -> Option<Env> {
        let reference = self.judge.reference;
        let meaning = reference.eval(&value.expr, &value.env).ok()?;
        if let PatKind::Var(id) = pat.kind {
            self.definitions.push((id, value));
        }
        reference.bind_pattern(pat, meaning, env).ok()
    }

    /// Returns whether `expr` is certainly false, and stays false in every continuation of a
    /// truncated run.
    fn is_false(&mut self, expr: &Expr, env: &Env) -> bool {
        self.judge.truth_value(expr, env).is_ok_and(|truth| truth == Truth::certainly(false))
            && self.judge.is_final(false, expr, env).is_ok_and(|is_final| is_final)
    }
}

/// The Boolean quantifier `forall p in xs : b`, which the typed tree represents as a fold over a
/// list.
struct Universal<'e> {
    pat: &'e Pat,
    list: &'e Expr,
    body: &'e Expr,
}

impl<'e> Universal<'e> {
    /// Matches `expr` against `list_accum (\holds. \p. holds & b) true xs`, where `xs` comes from a
    /// generator, and returns `p`, `xs` and `b`.
    fn from_fold(hir: &Hir, expr: &'e Expr) -> Option<Self> {
        let (head, args) = expr.head_and_args();
        let [step, start, list] = args[..] else { return None };
        let ExprKind::Lambda(_, step) = &step.kind else { return None };
        let ExprKind::Lambda(pat, step) = &step.kind else { return None };
        let ExprKind::Logic(Connective::BOOLEAN_AND, _, body) = &step.kind else { return None };
        // Only the type checker passes `Elements` to a function, and only to library functions.
        let is_fold = matches!(list.kind, ExprKind::Elements(_))
            && matches!(start.kind, ExprKind::Bool(true))
            && !is_name(hir, head);
        is_fold.then_some(Self { pat, list, body })
    }
}

fn is_negation(expr: &Expr) -> bool {
    let ExprKind::Apply(function, _) = &expr.kind else { return false };
    matches!(function.kind, ExprKind::Builtin(Builtin::Not))
}

/// Adds to `found` the operands of each comparison or call in the Boolean formula `expr`. For
/// example, `a < b & f c` gives `a`, `b` and `c`.
fn collect_operands<'e>(expr: &'e Expr, found: &mut Vec<&'e Expr>) {
    match &expr.kind {
        ExprKind::Logic(_, a, b) => {
            for part in [a, b] {
                collect_operands(part, found);
            }
        }
        ExprKind::Apply(_, operand) if is_negation(expr) => collect_operands(operand, found),
        _ => found.extend(expr.head_and_args().1.into_iter().map(|operand| match &operand.kind {
            ExprKind::Elements(collection) => &**collection,
            _ => operand,
        })),
    }
}

/// Adds to `found` each name in `expr` together with the fields selected from it, such as `s.term`.
fn collect_access_paths<'e>(hir: &Hir, expr: &'e Expr, found: &mut Vec<&'e Expr>) {
    let mut root = expr;
    while let ExprKind::Access(record, _) = &root.kind {
        root = record;
    }
    if is_name(hir, root) {
        found.push(expr)
    } else {
        expr.for_each_child(&mut |child| collect_access_paths(hir, child, found))
    }
}

/// Whether an expression is a variable, a parameter, or a definition outside the library.
fn is_name(hir: &Hir, expr: &Expr) -> bool {
    match expr.kind {
        ExprKind::Local(..) | ExprKind::Param(_) => true,
        ExprKind::Global(id, _) => id.0 as usize >= hir.library,
        _ => false,
    }
}

/// Returns whether `expr` contains a variable, a parameter or a user's definition, so that its text
/// does not show its value.
fn contains_name(hir: &Hir, expr: &Expr) -> bool {
    let mut found = false;
    expr.for_each_subexpr(&mut |part| found |= is_name(hir, part));
    found
}
