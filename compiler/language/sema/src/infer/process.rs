//! Type-checks and desugars `process` declarations (`classes.md` of the manual).
//!
//! A process `P` defines three classes. `P'memory` and `P'state` have a transition for each handler
//! that returns a next state. `P` composes each sending handler with that handler's class and
//! `P'memory`.

use std::collections::BTreeMap;

use evc_base::{Diagnostic, Span};
use evc_syntax::ast::{self, StateKind};
use evc_syntax::parts::Part;
use smol_str::format_smolstr;

use super::branches::tail_spans;
use super::given::{Given, Role};
use super::{Infer, pairs};
use crate::hir::{Builtin, Component, DefKind, Expr, ExprKind, Pat, PatKind, Referent};
use crate::names::Entry;
use crate::problems;
use crate::ty::{Con, Scheme, TyId, View};

/// The number of arguments of a handler: the location, a value of its class, and the state.
const HANDLER_ARITY: usize = 3;

/// The phrases in a type mismatch's label that show that it is between two branches.
const BRANCH_LABELS: [&str; 2] = ["the other branch", "the first arm"];

/// A type-checked handler of a process.
struct Handler {
    class: Expr,
    function: Expr,
    /// The type of the handler's result.
    result: TyId,
    /// The source location of the handler's body.
    span: Span,
    /// Whether its branches return different kinds of result, so that each must be completed to a
    /// pair of a state and a bag.
    is_mixed: bool,
}

/// The handlers of a process, split into state transitions and outputs.
#[derive(Default)]
struct Parts {
    /// The functions that compute the next state, each with its class.
    transitions: Vec<(Expr, Expr)>,
    /// The functions that compute what the process produces, each with its class.
    outputs: Vec<(Expr, Expr)>,
}

impl Infer {
    /// Type-checks `process P p… = i on X q… = e …` and desugars it to the classes `P'memory`,
    /// `P'state` and `P`.
    pub(super) fn declare_process(&mut self, item: &ast::Item, process: &ast::Process) {
        let name = &process.name;
        self.check_redefinition(name);
        self.enter_level_for(Part::Item(item));
        self.defining = Some(name.span);
        let mark = self.scope.mark();
        let mut args = Vec::new();
        for arg in &process.args {
            let ty = self.fresh_type();
            args.push(self.check_binding_pattern(arg, ty, &None));
        }
        let state = self.fresh_type();
        let needs = "the initial state is a function of the location";
        let init = self.check_location_function(&process.init, name.span, state, needs, &None);
        let handlers =
            process.handlers.iter().map(|handler| self.check_handler(handler, init.span, state));
        let handlers: Vec<Handler> = handlers.collect();
        self.scope.leave(mark);
        self.defining = None;
        self.finish_postponed_uses();
        let produced = self.fresh_type();
        let parts = self.partition_handlers(handlers, state, produced);
        self.reject_double_transitions(&parts);
        let ty = self.hir.types.con(Con::Class, [state]);
        let [memory, after] = [StateKind::Memory, StateKind::State].map(|kind| {
            let kind = ExprKind::State(kind, init.clone().into(), parts.transitions.clone(), None);
            Expr { kind, ty, span: item.span }
        });
        let outputs = self.build_output_class(item.span, parts.outputs, memory.clone(), produced);
        let classes = [memory, after, outputs].map(|class| {
            args.iter().rev().fold(class, |body, arg| self.build_lambda(arg.clone(), body))
        });
        self.define_process_classes(item, name, classes);
    }

    /// Generalises and defines `P'memory`, `P'state` and `P`.
    fn define_process_classes(&mut self, item: &ast::Item, name: &ast::Name, classes: [Expr; 3]) {
        let all = self.hir.types.product(&classes.each_ref().map(|class| class.ty));
        let all = self.limit_type_size(name.span, all);
        self.leave_level();
        self.resolve_all_overloads();
        let generics = self.hir.types.generalise(all, self.level).generics;
        self.check_pending_comparisons();
        for (suffix, class) in ["'memory", "'state", ""].into_iter().zip(classes) {
            let name = ast::Name { text: format_smolstr!("{}{suffix}", name.text), ..*name };
            let kind = if suffix.is_empty() { DefKind::Process } else { DefKind::ProcessState };
            let id = self.add_definition(item, &name, kind);
            self.complete_definition(
                id,
                Scheme { generics: generics.clone(), ty: class.ty },
                class,
            );
            self.scope.bind(name.text, Entry::Global(id));
        }
    }

    /// Type-checks the handler `on X q… = e` of a process with the state type `state`. `init` is
    /// the span of the initial state.
    fn check_handler(&mut self, handler: &ast::Handler, init: Span, state: TyId) -> Handler {
        let before = self.diagnostics.len();
        let (class, value) = self.check_handled_class(&handler.class);
        let result = self.fresh_type();
        let role = Role {
            form: handler.class.span,
            args: vec![
                Given::location(self.atomic_type(Con::Loc)),
                Given { ty: value, from: Some((class.span, "the handler gets these values")) },
                Given { ty: state, from: Some((init, "the handler gets the state")) },
            ],
            gives: "a handler takes the location, the message and the state",
            result,
            needs: None,
            outer: None,
            wrap: "write three arguments before `=`, as in `on ask slf m s = …`",
            order: "take the location, the message and the state, as in `on ask slf m s = …`",
            unsound: self.diagnostics.len() > before,
        };
        let function = handler.args.iter().rev().fold(handler.body.clone(), |body, arg| {
            let span = arg.span.to(body.span);
            ast::Expr { kind: ast::ExprKind::Lambda(arg.clone(), body.into()), span }
        });
        let span = handler.body.span;
        if let [first, .., last] = &handler.args[..]
            && handler.args.len() > HANDLER_ARITY
        {
            self.report(problems::too_many_handler_arguments(
                first.span.to(last.span),
                handler.args.len(),
            ));
            let function = self.infer_expr(&function);
            return Handler { class, function, result, span, is_mixed: false };
        }
        let before = self.diagnostics.len();
        let is_mixed = self.branches.mixed.contains(&span);
        if is_mixed {
            self.branches.ends = tail_spans(&handler.body);
        }
        let function = self.check_form_function(&function, &role);
        self.branches.ends.clear();
        let differs = |found: &Diagnostic| {
            found.labels.iter().any(|label| BRANCH_LABELS.iter().any(|it| label.text.contains(it)))
        };
        // A mismatch between branches may only mean that they return different kinds of result. The
        // second pass then types them separately.
        if handler.args.len() == HANDLER_ARITY
            && tail_spans(&handler.body).len() > 1
            && self.diagnostics.iter().skip(before).any(differs)
        {
            self.branches.mixed.insert(span);
        }
        Handler { class, function, result, span, is_mixed }
    }

    /// Type-checks the class that follows `on` in a handler, and returns it with its element type.
    /// The name of a message `m` means `m'base`.
    fn check_handled_class(&mut self, class: &ast::Expr) -> (Expr, TyId) {
        let ast::ExprKind::Name(name) = &class.kind else {
            return self
                .check_any_class(class, (class.span, "a handler is for a message or a class"));
        };
        let foreign = || self.unit.foreign_messages.get(&name.text).copied();
        if let Some(id) = self.unit.find_message(&name.text).or_else(foreign) {
            let place = self.unit.message_span(id).unwrap_or(self.hir[id].span);
            self.record_name_use(name.span, Referent::Message(id, None), Some(place), None);
            return (self.build_component_ref(name.span, id, Component::Base), self.hir[id].ty);
        }
        let similar = evc_base::closest_name(&name.text, self.unit.message_names()).cloned();
        let before = self.diagnostics.len();
        let found =
            self.check_any_class(class, (class.span, "a handler is for a message or a class"));
        if self.scope.get(&name.text).is_none() && self.diagnostics.len() > before {
            let is_later = self.declared.contains_key(&name.text);
            if !is_later && let Some(first) = self.diagnostics.get_mut(before) {
                *first = problems::unknown_handled_message(name, similar.as_deref());
            }
        }
        found
    }

    /// Sorts `handlers` into transitions and outputs by their result type: a `state`, a bag of
    /// `produced`, or a pair of both, which yields one of each.
    fn partition_handlers(&mut self, handlers: Vec<Handler>, state: TyId, produced: TyId) -> Parts {
        let bag = self.hir.types.con(Con::Bag, [produced]);
        let both = self.hir.types.product(&[state, bag]);
        let mut parts = Parts::default();
        for Handler { class, mut function, result, span, is_mixed } in handlers {
            if is_mixed && self.hir.types.unify(both, result).is_ok() {
                self.complete_tail_exprs(&mut function, state, bag);
            }
            if self.hir.types.unify(state, result).is_ok() {
                parts.transitions.push((function, class));
            } else if self.hir.types.unify(bag, result).is_ok() {
                parts.outputs.push((function, class));
            } else if self.hir.types.unify(both, result).is_ok() {
                let [transition, output] = self.split_handler_function(function);
                parts.transitions.push((transition, class.clone()));
                parts.outputs.push((output, class));
            } else {
                self.report_handler_result(span, state, bag, result);
            }
        }
        parts
    }

    /// Splits the handler `function`, which returns a pair, into a function for the next state and
    /// a function for the outputs.
    fn split_handler_function(&mut self, function: Expr) -> [Expr; 2] {
        let mut pats = Vec::new();
        let mut body = function;
        for name in ["slf", "m", "s"] {
            let span = body.span;
            if let ExprKind::Lambda(pat, inner) = body.kind {
                pats.push(*pat);
                body = *inner;
                continue;
            }
            let View::Con(Con::Arrow, &[from, _]) = self.hir.types.view(body.ty) else {
                return [self.error_expr(span), self.error_expr(span)];
            };
            let (pat, argument) = self.fresh_variable(span, name, from);
            pats.push(pat);
            body = self.build_call(span, body, [argument]);
        }
        let bodies = pairs::split_pair_expr(&body).unwrap_or_else(|| {
            [Builtin::First, Builtin::Second]
                .map(|part| self.build_builtin_call(part, body.clone()))
        });
        bodies.map(|body| {
            pats.iter().rev().fold(body, |body, pat| self.build_lambda(pat.clone(), body))
        })
    }

    /// Reports an error if two transitions handle the same message, because the process would then
    /// have two next states.
    fn reject_double_transitions(&mut self, parts: &Parts) {
        let mut first = BTreeMap::new();
        for (_, class) in &parts.transitions {
            let ExprKind::Component(id, _) = class.kind else { continue };
            let first = *first.entry(id).or_insert(class.span);
            if first != class.span {
                self.report(problems::duplicate_state_handler(
                    class.span,
                    &self.hir[id].name,
                    first,
                ));
            }
        }
    }

    /// Builds the class of everything that a process produces: the parallel composition of each
    /// handler in `outputs` applied to its class and the state `memory`. The class never halts.
    fn build_output_class(
        &mut self,
        span: Span,
        outputs: Vec<(Expr, Expr)>,
        memory: Expr,
        produced: TyId,
    ) -> Expr {
        let ty = self.hir.types.con(Con::Class, [produced]);
        if outputs.is_empty() {
            return self.build_idle_class(span, produced);
        }
        let (pat, old) = self.fresh_variable(span, "memory", memory.ty);
        let composed = outputs.into_iter().map(|(function, class)| {
            let span = class.span.to(function.span);
            let kind = ExprKind::Compose(function.into(), vec![class, old.clone()], None);
            Expr { kind, ty, span }
        });
        let all = Expr { span, ..join_in_parallel(composed.collect()) };
        Expr { kind: ExprKind::Let(pat.into(), memory.into(), all.into()), ty, span }
    }

    /// Builds a class with the element type `produced` that produces nothing but, unlike `Null`,
    /// does not halt.
    pub(super) fn build_idle_class(&mut self, span: Span, produced: TyId) -> Expr {
        let bag = self.hir.types.con(Con::Bag, [produced]);
        let nothing = Expr { kind: ExprKind::Bag(Vec::new()), ty: bag, span };
        let slf = Pat { kind: PatKind::Wild, ty: self.atomic_type(Con::Loc), span };
        let function = self.build_lambda(slf, nothing);
        let ty = self.hir.types.con(Con::Class, [produced]);
        Expr { kind: ExprKind::ComposeBags(function.into(), Vec::new()), ty, span }
    }
}

/// Joins `classes`, which must not be empty, with `||`. There can be many, so the tree is balanced.
fn join_in_parallel(mut classes: Vec<Expr>) -> Expr {
    if classes.len() == 1 {
        return classes.remove(0);
    }
    let right = join_in_parallel(classes.split_off(classes.len() / 2));
    let left = join_in_parallel(classes);
    let span = left.span.to(right.span);
    Expr { ty: left.ty, kind: ExprKind::Parallel(left.into(), right.into()), span }
}
