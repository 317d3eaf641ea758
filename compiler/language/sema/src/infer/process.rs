//! `process` (`classes.md` of the manual).
//!
//! A process `P` defines three classes. `P'memory` and `P'state` have a transition for each handler
//! that gives a next state. `P` composes each sending handler with that handler's class and
//! `P'memory`.

use std::collections::BTreeMap;

use evc_base::{Diagnostic, Span};
use evc_syntax::ast::{self, StateKind};
use evc_syntax::parts::Part;
use smol_str::format_smolstr;

use super::branches::ends;
use super::given::{Given, Role};
use super::{Infer, pairs};
use crate::hir::{Builtin, Component, DefKind, Expr, ExprKind, Pat, PatKind, Referent};
use crate::names::Entry;
use crate::problems;
use crate::ty::{Con, Scheme, TyId, View};

/// The number of arguments of a handler: the location, a value of its class, and the state.
const HANDLER_ARITY: usize = 3;

/// The words by which a mismatch names an earlier branch.
const BRANCH_LABELS: [&str; 2] = ["the other branch", "the first arm"];

/// A handler with its types.
struct Handler {
    class: Expr,
    function: Expr,
    /// The type of its result.
    result: TyId,
    /// The place of its body.
    span: Span,
    /// Whether its branches give different parts, so that its ends have to be completed.
    is_mixed: bool,
}

/// The handlers of a process, divided by what they give.
#[derive(Default)]
struct Parts {
    /// The functions that compute the next state, each with its class.
    transitions: Vec<(Expr, Expr)>,
    /// The functions that compute what the process produces, each with its class.
    outputs: Vec<(Expr, Expr)>,
}

impl Infer {
    /// `process P p… = i on X q… = e …`
    pub(super) fn process(&mut self, item: &ast::Item, process: &ast::Process) {
        let name = &process.name;
        self.check_redefinition(name);
        self.enter_text(Part::Item(item));
        self.defining = Some(name.span);
        let mark = self.scope.mark();
        let mut args = Vec::new();
        for arg in &process.args {
            let ty = self.fresh();
            args.push(self.pat(arg, ty, &None));
        }
        let state = self.fresh();
        let needs = "the initial state is a function of the location";
        let init = self.function_of_location(&process.init, name.span, state, needs, &None);
        let handlers =
            process.handlers.iter().map(|handler| self.handler(handler, init.span, state));
        let handlers: Vec<Handler> = handlers.collect();
        self.scope.leave(mark);
        self.defining = None;
        self.settle_waiting();
        let produced = self.fresh();
        let parts = self.divide(handlers, state, produced);
        self.refuse_double_transitions(&parts);
        let ty = self.hir.types.con(Con::Class, [state]);
        let [memory, after] = [StateKind::Memory, StateKind::State].map(|kind| {
            let kind = ExprKind::State(kind, init.clone().into(), parts.transitions.clone(), None);
            Expr { kind, ty, span: item.span }
        });
        let outputs = self.producing(item.span, parts.outputs, memory.clone(), produced);
        let classes = [memory, after, outputs].map(|class| {
            args.iter().rev().fold(class, |body, arg| self.wrap_lambda(arg.clone(), body))
        });
        self.define_process(item, name, classes);
    }

    /// Generalises and defines `P'memory`, `P'state` and `P`.
    fn define_process(&mut self, item: &ast::Item, name: &ast::Name, classes: [Expr; 3]) {
        let all = self.hir.types.product(&classes.each_ref().map(|class| class.ty));
        let all = self.bounded(name.span, all);
        self.leave();
        self.settle_overloads();
        let generics = self.hir.types.generalise(all, self.level).generics;
        self.settle_comparisons();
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

    /// `on X q… = e`, in a process whose initial state is at `init`.
    fn handler(&mut self, handler: &ast::Handler, init: Span, state: TyId) -> Handler {
        let before = self.diagnostics.len();
        let (class, value) = self.handled(&handler.class);
        let result = self.fresh();
        let role = Role {
            form: handler.class.span,
            args: vec![
                Given::location(self.atom(Con::Loc)),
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
            self.report(problems::handler_arguments(first.span.to(last.span), handler.args.len()));
            let function = self.infer(&function);
            return Handler { class, function, result, span, is_mixed: false };
        }
        let before = self.diagnostics.len();
        let is_mixed = self.branches.mixed.contains(&span);
        if is_mixed {
            self.branches.ends = ends(&handler.body);
        }
        let function = self.given(&function, &role);
        self.branches.ends.clear();
        let differs = |found: &Diagnostic| {
            found.labels.iter().any(|label| BRANCH_LABELS.iter().any(|it| label.text.contains(it)))
        };
        if handler.args.len() == HANDLER_ARITY
            && ends(&handler.body).len() > 1
            && self.diagnostics.iter().skip(before).any(differs)
        {
            self.branches.mixed.insert(span);
        }
        Handler { class, function, result, span, is_mixed }
    }

    /// The class after `on` with the type of its values. The name of a message stands for its base.
    fn handled(&mut self, class: &ast::Expr) -> (Expr, TyId) {
        let ast::ExprKind::Name(name) = &class.kind else {
            return self.any_class(class, (class.span, "a handler is for a message or a class"));
        };
        let foreign = || self.unit.foreign_messages.get(&name.text).copied();
        if let Some(id) = self.unit.message(&name.text).or_else(foreign) {
            let place = self.unit.place(id).unwrap_or(self.hir[id].span);
            self.note(name.span, Referent::Message(id, None), Some(place), None);
            return (self.component(name.span, id, Component::Base), self.hir[id].ty);
        }
        let similar = evc_base::similar(&name.text, self.unit.message_names()).cloned();
        let before = self.diagnostics.len();
        let found = self.any_class(class, (class.span, "a handler is for a message or a class"));
        if self.scope.get(&name.text).is_none() && self.diagnostics.len() > before {
            let is_later = self.declared.contains_key(&name.text);
            if let Some(first) = self.diagnostics.get_mut(before).filter(|_| !is_later) {
                *first = problems::unknown_handled(name, similar.as_deref());
            }
        }
        found
    }

    /// Divides handlers by the types of their results: a state, a bag of `produced`, or both.
    fn divide(&mut self, handlers: Vec<Handler>, state: TyId, produced: TyId) -> Parts {
        let bag = self.hir.types.con(Con::Bag, [produced]);
        let both = self.hir.types.product(&[state, bag]);
        let mut parts = Parts::default();
        for Handler { class, mut function, result, span, is_mixed } in handlers {
            if is_mixed && self.hir.types.unify(both, result).is_ok() {
                self.complete_ends(&mut function, state, bag);
            }
            if self.hir.types.unify(state, result).is_ok() {
                parts.transitions.push((function, class));
            } else if self.hir.types.unify(bag, result).is_ok() {
                parts.outputs.push((function, class));
            } else if self.hir.types.unify(both, result).is_ok() {
                let [transition, output] = self.parts_of(function);
                parts.transitions.push((transition, class.clone()));
                parts.outputs.push((output, class));
            } else {
                self.report_result(span, state, bag, result);
            }
        }
        parts
    }

    /// The functions that compute the first and the second component of a handler's result.
    fn parts_of(&mut self, function: Expr) -> [Expr; 2] {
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
                return [self.error(span), self.error(span)];
            };
            let (pat, argument) = self.fresh_argument(span, name, from);
            pats.push(pat);
            body = self.call(span, body, [argument]);
        }
        let bodies = pairs::components(&body).unwrap_or_else(|| {
            [Builtin::First, Builtin::Second].map(|part| self.call_builtin(part, body.clone()))
        });
        bodies.map(|body| {
            pats.iter().rev().fold(body, |body, pat| self.wrap_lambda(pat.clone(), body))
        })
    }

    /// Reports two transitions for one message: the process would have two states after it.
    fn refuse_double_transitions(&mut self, parts: &Parts) {
        let mut first = BTreeMap::new();
        for (_, class) in &parts.transitions {
            let ExprKind::Component(id, _) = class.kind else { continue };
            let first = *first.entry(id).or_insert(class.span);
            if first != class.span {
                self.report(problems::handler_twice(class.span, &self.hir[id].name, first));
            }
        }
    }

    /// The class of what the handlers produce in the state `memory`. It never halts.
    fn producing(
        &mut self,
        span: Span,
        outputs: Vec<(Expr, Expr)>,
        memory: Expr,
        produced: TyId,
    ) -> Expr {
        let ty = self.hir.types.con(Con::Class, [produced]);
        if outputs.is_empty() {
            return self.idle(span, produced);
        }
        let (pat, old) = self.fresh_argument(span, "memory", memory.ty);
        let composed = outputs.into_iter().map(|(function, class)| {
            let span = class.span.to(function.span);
            let kind = ExprKind::Compose(function.into(), vec![class, old.clone()], None);
            Expr { kind, ty, span }
        });
        let all = Expr { span, ..side_by_side(composed.collect()) };
        Expr { kind: ExprKind::Let(pat.into(), memory.into(), all.into()), ty, span }
    }

    /// A class of values of a type that produces nothing but, unlike `Null`, does not halt.
    pub(super) fn idle(&mut self, span: Span, produced: TyId) -> Expr {
        let bag = self.hir.types.con(Con::Bag, [produced]);
        let nothing = Expr { kind: ExprKind::Bag(Vec::new()), ty: bag, span };
        let slf = Pat { kind: PatKind::Wild, ty: self.atom(Con::Loc), span };
        let function = self.wrap_lambda(slf, nothing);
        let ty = self.hir.types.con(Con::Class, [produced]);
        Expr { kind: ExprKind::ComposeBags(function.into(), Vec::new()), ty, span }
    }
}

/// One class or more, joined by `||`. There can be many, so the tree is balanced.
fn side_by_side(mut classes: Vec<Expr>) -> Expr {
    if classes.len() == 1 {
        return classes.remove(0);
    }
    let right = side_by_side(classes.split_off(classes.len() / 2));
    let left = side_by_side(classes);
    let span = left.span.to(right.span);
    Expr { ty: left.ty, kind: ExprKind::Parallel(left.into(), right.into()), span }
}
