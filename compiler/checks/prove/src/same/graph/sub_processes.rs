//! Reads the sub-processes of `X >>= F`: the classes that `F x` can be, for an unknown `x`.
//!
//! `F x` is reduced until a combinator appears. An `if` on the way gives two sub-processes, because
//! lowering spawns another kind of machine in each branch.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{ClassForm, Expr, ExprKind, LocalId, class_combinator, scope};
use evc_ir::hints::{Access, SpawnHint};

use super::{Builder, CapturedCode, Graph, Pure, SubProcess, new_local_variable};
use crate::claim::Translated;
use crate::same::substitution::Environment;

/// An expression in an environment, applied to closed arguments in reverse order.
#[derive(Clone)]
struct Application {
    expr: Expr,
    env: Environment,
    args: Vec<Expr>,
}

impl<'s> Builder<'s> {
    /// Reads the classes that the `>>=` at the span `delegation` can start as sub-processes.
    /// `source` is its left operand, and `function` its closed right operand.
    pub(super) fn read_sub_processes(
        &mut self,
        delegation: Span,
        source: &Expr,
        function: Expr,
    ) -> Translated<Vec<SubProcess>> {
        let groups = self.system.machines.iter().flat_map(|machine| &machine.groups);
        let groups = groups.filter(|group| group.hints.delegations.contains(&delegation));
        let hints: Vec<&'s SpawnHint> = groups.flat_map(|group| &group.hints.spawns).collect();
        if hints.is_empty() {
            return Ok(Vec::new());
        }
        let identity = self.add_identity_function(source);
        let ty = self.hir.value_type(source);
        let value = new_local_variable(&mut self.hir, ty, source.span);
        self.starting_values.push((value, identity));
        let args = vec![scope::local_variable_expr(&self.hir, value)];
        let start = Application { expr: function, env: Environment::default(), args };
        let mut found = Vec::new();
        self.add_sub_processes(start, &[], &hints, &mut found)?;
        self.starting_values.pop();
        Ok(found)
    }

    /// Appends to `found` each class that `class` can evaluate to, splitting at each `if`.
    /// `conditions` are the conditions that led to `class`.
    fn add_sub_processes(
        &mut self,
        class: Application,
        conditions: &[(Pure, bool)],
        hints: &[&SpawnHint],
        found: &mut Vec<SubProcess>,
    ) -> Translated<()> {
        let outer_name = self.name.clone();
        let class = self.reduce_fully(class);
        if let ExprKind::If(condition, yes, no) = &class.expr.kind {
            let condition = self.add_constant_function(condition, &class.env);
            for (holds, branch) in [(true, yes), (false, no)] {
                let branch = Application { expr: (**branch).clone(), ..class.clone() };
                let conditions = [conditions, &[(condition, holds)]].concat();
                self.add_sub_processes(branch, &conditions, hints, found)?;
            }
        } else {
            // Read the class even if it has no hint, so that unsupported constructs are rejected.
            let graph = self.graph_of_sub_process(&class)?;
            let span = class.expr.span;
            let own_hints = hints.iter().filter(|hint| hint.class == span);
            let variables = self.hinted_variables(&class, own_hints.copied());
            let captured_code = self.classify_captured_code(&class);
            *self.sub_process_counts.entry(span).or_default() += 1;
            let conditions = conditions.to_vec();
            found.push(SubProcess { conditions, span, variables, captured_code, graph });
        }
        self.name = outer_name;
        Ok(())
    }

    fn classify_captured_code(&mut self, class: &Application) -> CapturedCode {
        if self.captured_code_variables(&class.expr).is_empty() {
            CapturedCode::None
        } else if self.captures_chosen_code(class) {
            CapturedCode::Chosen
        } else {
            CapturedCode::Fixed
        }
    }

    /// Returns whether `value` captures a function or a class whose code can depend on a starting
    /// value, directly or through the functions and classes that it captures. That holds for `f` in
    /// `let f = if up then add n else sub n`, but not in `let f y = y + n`.
    fn captures_chosen_code(&mut self, value: &Application) -> bool {
        for variable in self.captured_code_variables(&value.expr) {
            let unreduced =
                Application { expr: variable, env: value.env.clone(), args: Vec::new() };
            let captured = self.reduce_fully(unreduced);
            let is_written_out =
                matches!(captured.expr.kind, ExprKind::Lambda(..) | class_combinator!());
            if !is_written_out || self.captures_chosen_code(&captured) {
                return true;
            }
        }
        false
    }

    /// Returns a use of each free variable of `expr` whose type contains a function or a class.
    fn captured_code_variables(&self, expr: &Expr) -> Vec<Expr> {
        let is_code = |view: View<'_>| matches!(view, View::Con(Con::Arrow | Con::Class, _));
        let uses = expr.free_variables().into_iter().filter_map(|id| first_use(expr, id));
        uses.filter(|variable| self.hir.types.any_part(variable.ty, &is_code)).collect()
    }

    /// Reduces `application` until no step applies.
    fn reduce_fully(&mut self, mut application: Application) -> Application {
        while let Some(reduced) = self.reduce_one_step(&application) {
            application = reduced;
        }
        application
    }

    /// Performs one reduction step of `application` towards its outermost combinator or function.
    /// Returns `None` if no step applies.
    fn reduce_one_step(&mut self, application: &Application) -> Option<Application> {
        let Application { expr, env, args } = application;
        let mut args = args.clone();
        let (expr, env) = match &expr.kind {
            ExprKind::Apply(function, arg) => {
                args.push(env.close_expr(arg));
                ((**function).clone(), env.clone())
            }
            ExprKind::Lambda(pat, body) => ((**body).clone(), env.with_binding(pat, args.pop()?)),
            ExprKind::Let(pat, value, body) => {
                ((**body).clone(), env.with_binding(pat, env.close_expr(value)))
            }
            ExprKind::Local(id, instances) => {
                (self.value_of_local(*id, instances, env)?, Environment::default())
            }
            ExprKind::Global(id, instances) => {
                (self.unfold_definition(*id, instances)?, Environment::default())
            }
            ExprKind::Form(ClassForm::OnLoc, function) => {
                args.push(scope::local_variable_expr(&self.hir, self.loc));
                ((**function).clone(), env.clone())
            }
            _ => return None,
        };
        Some(Application { expr, env, args })
    }

    /// Reads a class into a new graph, which shares no class with the current one.
    fn graph_of_sub_process(&mut self, class: &Application) -> Translated<Graph> {
        let outer_nodes = std::mem::take(&mut self.nodes);
        let outer_shared = std::mem::take(&mut self.shared);
        let main = self.read_class(&class.expr, &class.env, class.args.clone())?;
        self.shared = outer_shared;
        Ok(Graph {
            nodes: std::mem::replace(&mut self.nodes, outer_nodes),
            main,
            offers: Vec::new(),
            observed: Vec::new(),
            starting_values: self.starting_values.iter().map(|(_, identity)| *identity).collect(),
        })
    }

    /// Returns a pure function for each captured variable that `hints` refer to, keyed by its
    /// access path. Variables that cannot be found from `class` are left out.
    fn hinted_variables<'h>(
        &mut self,
        class: &Application,
        hints: impl Iterator<Item = &'h SpawnHint>,
    ) -> BTreeMap<Vec<Access>, Pure> {
        let mut variables = BTreeMap::new();
        for captured in hints.flat_map(|hint| &hint.captures) {
            let (path, _) = captured.split_at_last_variable();
            if !variables.contains_key(path)
                && let Some(found) = self.follow_capture_path(class, path)
            {
                variables
                    .insert(path.to_vec(), self.add_constant_function(&found.expr, &found.env));
            }
        }
        variables
    }

    /// Follows `path` from `class`, and returns the last variable. Each variable of the path is
    /// free in the value of the previous one.
    fn follow_capture_path(&mut self, class: &Application, path: &[Access]) -> Option<Application> {
        let outer_name = self.name.clone();
        let found = path.iter().try_fold(class.clone(), |value, access| match access {
            Access::Variable(id) => self.captured_variable(value, LocalId(*id)),
            Access::Component { .. } | Access::Operand => None,
        });
        self.name = outer_name;
        found
    }

    /// Finds a variable that a class or a function has captured. For the function `add k` with
    /// `let add n = \x. x + n`, the variable `n` is found when the call has been reduced.
    fn captured_variable(&mut self, value: Application, id: LocalId) -> Option<Application> {
        let mut found = None;
        let mut next = Some(value);
        while let Some(current) = next {
            if current.env.binding(id).is_some()
                && let Some(expr) = first_use(&current.expr, id)
            {
                found = Some(Application { expr, env: current.env.clone(), args: Vec::new() });
            }
            next = self.reduce_one_step(&current);
        }
        found
    }
}

/// Returns the first use of the free variable `id` in `expr`. The use carries the variable's type
/// at that position.
fn first_use(expr: &Expr, id: LocalId) -> Option<Expr> {
    if !expr.free_variables().contains(&id) {
        return None;
    }
    let mut found = None;
    expr.for_each_subexpr(&mut |part| {
        if found.is_none() && matches!(part.kind, ExprKind::Local(own, _) if own == id) {
            found = Some(part.clone());
        }
    });
    found
}
