//! Builds the graph from the class expressions of a program.

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{self as hir, ClassForm, Component, SelfReference, StateKind};
use evc_ir::{Binary, Expr, ExprKind, Ty, Unary, VarId, locals};

use crate::classes::scope::Slot;
use crate::classes::{Form, Node, NodeId};
use crate::program::key::NodeKey;
use crate::program::matching::Decision;
use crate::program::value::{ClassValue, Closure, Deferred, Env, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

/// Returns the operands of a chain of `||` in order: `A || B || C` gives `[A, B, C]`.
fn parallel_operands(expr: &hir::Expr) -> Vec<&hir::Expr> {
    let mut found = Vec::new();
    let mut left = vec![expr];
    while let Some(part) = left.pop() {
        match &part.kind {
            hir::ExprKind::Parallel(a, b) => left.extend([&**b, &**a]),
            _ => found.push(part),
        }
    }
    found
}

impl<'a> Lowering<'a> {
    /// Evaluates the class expression `expr`, and returns its node in the class graph.
    pub(crate) fn lower_class(&mut self, expr: &'a hir::Expr, env: &Env<'a>) -> Lowered<NodeId> {
        match self.eval(expr, env, &mut Block::new())? {
            Value::Class(class) => self.node_for_class(&class, expr.span),
            _ => self.fail_unsupported(expr.span, "a class as a value at run time"),
        }
    }

    /// Like `lower_class`, for a class that exists only if the condition `given` holds.
    pub(crate) fn lower_class_under(
        &mut self,
        given: &Expr,
        expr: &'a hir::Expr,
        env: &Env<'a>,
    ) -> Lowered<NodeId> {
        self.scope().given.push(given.clone());
        let class = self.lower_class(expr, env);
        self.scope().given.pop();
        class
    }

    /// Returns the graph node for `class`, and builds the node unless an equivalent class already
    /// has one.
    pub(crate) fn node_for_class(&mut self, class: &ClassValue<'a>, span: Span) -> Lowered<NodeId> {
        self.enter_nested(span)?;
        let key = self.passes.share.then(|| self.node_key(class));
        let make = |this: &mut Self| match class {
            ClassValue::Form(expr, env) => {
                let node = this.lower_class_form(expr, env)?;
                Ok(this.scope().add_node(node))
            }
            ClassValue::Choice(expr, env) => this.lower_class_choice(class, expr, env),
            ClassValue::Recursive(closure, value) => {
                let ty = this.recursive_element_ty(closure);
                let name = this.owner_name(&closure.env, "children");
                let groups = [this.scope().add_group(&name), this.scope().add_group(&name)];
                let form = Form::Recursive(closure.clone(), value.clone(), groups);
                Ok(this.scope().add_node(Node { form, ty, span }))
            }
        };
        let id =
            self.reuse_or_build_node(key, |this| this.with_call_site(class.error_span(), make))?;
        self.label_state_parts(class, id);
        self.leave_nested();
        Ok(id)
    }

    /// Returns the node that is known for `key` and valid under the current conditions, or builds
    /// one with `make`. A class without a key is not shared.
    fn reuse_or_build_node(
        &mut self,
        key: Option<NodeKey>,
        make: impl FnOnce(&mut Self) -> Lowered<NodeId>,
    ) -> Lowered<NodeId> {
        let scope = self.scope();
        if let Some(known) = key.as_ref().and_then(|key| scope.reuse_node(key)) {
            return Ok(known);
        }
        let conditional = scope.conditional;
        let demanded = scope.demands.len();
        let id = make(self)?;
        if let Some(key) = key {
            self.scope().record_for_reuse(key, id, conditional, demanded);
        }
        Ok(id)
    }

    /// Returns the element type `T` of a recursive class whose function has the type
    /// `A -> T Class`.
    fn recursive_element_ty(&mut self, closure: &Closure<'a>) -> Ty {
        match self.hir.types.view(closure.code.ty) {
            View::Con(Con::Arrow, [_, class]) => self.element_ty(*class, &closure.env),
            _ => Ty::Unit,
        }
    }

    /// Returns the IR type of `T`, given the type `T Class`.
    pub(crate) fn element_ty(&mut self, class: evc_hir::ty::TyId, env: &Env<'a>) -> Ty {
        match self.hir.types.view(class) {
            View::Con(Con::Class, [element]) => self.lower_type(*element, env),
            _ => Ty::Unit,
        }
    }

    /// Builds the node for an `if` or `case` of classes whose condition never changes. For example,
    /// `if c then X else Y` becomes `X` guarded by `c`, in parallel with `Y` guarded by `not c`.
    fn lower_class_choice(
        &mut self,
        class: &ClassValue<'a>,
        expr: &'a hir::Expr,
        env: &Env<'a>,
    ) -> Lowered<NodeId> {
        let ty = self.element_ty(expr.ty, env);
        let out = &mut Block::new();
        match &expr.kind {
            hir::ExprKind::If(condition, yes, no) if !env.unfolds => {
                let condition = self.eval(condition, env, out)?;
                let condition = self.bind_once(ANONYMOUS, condition, out);
                let condition = self.reify_value(condition, expr.span)?;
                if let ExprKind::Bool(holds) = condition.kind {
                    return self.lower_class(if holds { yes } else { no }, env);
                }
                let span = condition.span;
                let not = ExprKind::Unary(Unary::Not, condition.clone().into());
                let not = Expr::new(not, Ty::Bool, span);
                let yes = self.lower_class_under(&condition, yes, env)?;
                let no = self.lower_class_under(&not, no, env)?;
                let mut guard = |condition, inner| {
                    let form = Form::Guard(condition, inner);
                    self.scope().add_node(Node { form, ty: ty.clone(), span })
                };
                let yes = guard(condition, yes);
                let no = guard(not, no);
                Ok(self.scope().add_node(Node { form: Form::Parallel(yes, no), ty, span }))
            }
            hir::ExprKind::Case(value, arms) if !env.unfolds => {
                let value = self.eval(value, env, out)?;
                let value = self.bind_once(ANONYMOUS, value, out);
                let tree = self.with_temporary_action(|this| {
                    this.compile_match(value, arms, env, expr.span)
                })?;
                match tree.decision {
                    Decision::Arm(arm, env) if tree.first.is_empty() => self.lower_class(arm, &env),
                    _ => Ok(self.add_runtime_choice(class, expr.span, ty)),
                }
            }
            _ => Ok(self.add_runtime_choice(class, expr.span, ty)),
        }
    }

    /// Adds a node and a group for a class that is selected at run time and spawned as a machine.
    fn add_runtime_choice(&mut self, class: &ClassValue<'a>, span: Span, ty: Ty) -> NodeId {
        let name = match class {
            ClassValue::Form(_, env) | ClassValue::Choice(_, env) => self.owner_name(env, "choice"),
            ClassValue::Recursive(closure, _) => self.owner_name(&closure.env, "choice"),
        };
        let group = self.scope().add_group(&name);
        let form = Form::Choice(class.clone(), group);
        self.scope().add_node(Node { form, ty, span })
    }

    /// Builds the node for the class combinator `expr`, and the nodes of its operands.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn lower_class_form(&mut self, expr: &'a hir::Expr, env: &Env<'a>) -> Lowered<Node<'a>> {
        let ty = self.element_ty(expr.ty, env);
        let span = self.runtime_error_span(expr.span);
        let deferred = |expr: &'a hir::Expr| Deferred { expr, env: env.clone() };
        let form = match &expr.kind {
            hir::ExprKind::Null => Form::Null,
            hir::ExprKind::Component(id, component) => {
                Form::Base(*id, *component == Component::Verify)
            }
            hir::ExprKind::Compose(function, inputs, prior) => {
                let inputs = self.lower_classes(inputs, env)?;
                match prior {
                    None => Form::Compose(deferred(function), inputs),
                    Some(SelfReference { default, span: _ }) => {
                        let last = self.add_bag_variable("last", ty.clone(), span);
                        let default = default.as_deref().map(deferred);
                        Form::Feedback(deferred(function), inputs, default, last)
                    }
                }
            }
            hir::ExprKind::ComposeBags(function, inputs) => {
                Form::ComposeBags(deferred(function), self.lower_classes(inputs, env)?)
            }
            hir::ExprKind::State(StateKind::State, ..) => self.lower_state_form(expr, &ty, env)?,
            hir::ExprKind::State(StateKind::Memory, ..) => {
                // `State` and `Memory` of the same state share one variable.
                let key = self.passes.share.then(|| self.state_key(expr, env));
                Form::Before(self.reuse_or_build_node(key, |this| {
                    let form = this.lower_state_form(expr, &ty, env)?;
                    Ok(this.scope().add_node(Node { form, ty: ty.clone(), span }))
                })?)
            }
            hir::ExprKind::Parallel(..) => {
                let classes =
                    parallel_operands(expr).into_iter().map(|class| self.lower_class(class, env));
                let classes: Vec<_> = classes.collect::<Lowered<_>>()?;
                self.balanced_parallel(&classes, &ty, span)
            }
            hir::ExprKind::At(class, locations) => {
                self.lower_located_class(class, locations, env)?
            }
            hir::ExprKind::Delegate(class, function) => {
                // The main class has no name, so a group in it is named after the spawned
                // definition.
                let spawned = if let hir::ExprKind::Global(id, _) = function.kind {
                    &self.hir[id].name
                } else {
                    "children"
                };
                let name = self.owner_name(env, spawned);
                let class = self.lower_class(class, env)?;
                let group = self.scope().add_group(&name);
                self.scope().group_mut(group).hints.delegations.push(expr.span);
                Form::Delegate(class, deferred(function), group)
            }
            hir::ExprKind::Until(x, y) => {
                let x = self.lower_class(x, env)?;
                let y = self.lower_class(y, env)?;
                Form::Until(x, y, self.scope().add_slot(Slot::flag("ended", span)))
            }
            hir::ExprKind::Default(class, default) => {
                Form::Default(self.lower_class(class, env)?, deferred(default))
            }
            hir::ExprKind::Otherwise(a, b) => {
                Form::Otherwise(self.lower_class(a, env)?, self.lower_class(b, env)?)
            }
            hir::ExprKind::Form(form, inner) => {
                self.lower_unary_form(*form, inner, &ty, env, span)?
            }
            hir::ExprKind::Simulated(class, loc, header) => {
                let loc = self.lower_machine_constant(loc, env)?;
                let header = self.lower_machine_constant(header, env)?;
                let name = self.owner_name(env, "simulated");
                let opened = self.scope().add_slot(Slot::flag("opened", span));
                Form::Simulated(
                    deferred(class),
                    loc,
                    header,
                    (self.scope().add_group(&name), opened),
                )
            }
            hir::ExprKind::Local(..)
            | hir::ExprKind::Global(..)
            | hir::ExprKind::Param(_)
            | hir::ExprKind::Constant(..)
            | hir::ExprKind::Builtin(_)
            | hir::ExprKind::Data(..)
            | hir::ExprKind::Abstract(..)
            | hir::ExprKind::Operation(..)
            | hir::ExprKind::Int(_)
            | hir::ExprKind::Real(_)
            | hir::ExprKind::Bool(_)
            | hir::ExprKind::Unit
            | hir::ExprKind::Str(_)
            | hir::ExprKind::Tok(_)
            | hir::ExprKind::Type(_)
            | hir::ExprKind::Tuple(_)
            | hir::ExprKind::Record(_)
            | hir::ExprKind::Update(..)
            | hir::ExprKind::Access(..)
            | hir::ExprKind::Elements(_)
            | hir::ExprKind::Member(..)
            | hir::ExprKind::List(_)
            | hir::ExprKind::Bag(_)
            | hir::ExprKind::ToBag(_)
            | hir::ExprKind::ToInt(_)
            | hir::ExprKind::Apply(..)
            | hir::ExprKind::Lambda(..)
            | hir::ExprKind::Let(..)
            | hir::ExprKind::LetRec(..)
            | hir::ExprKind::If(..)
            | hir::ExprKind::Case(..)
            | hir::ExprKind::ClassRec(..)
            | hir::ExprKind::Msg(..)
            | hir::ExprKind::Wait(..)
            | hir::ExprKind::Any(_)
            | hir::ExprKind::Holds(_)
            | hir::ExprKind::Logic(..)
            | hir::ExprKind::Quantified(..)
            | hir::ExprKind::Observes(..)
            | hir::ExprKind::Error => return Err(self.report_unsupported(span, "this class")),
        };
        Ok(Node { form, ty, span })
    }

    /// Returns the parallel composition of `classes`. There can be many, so this builds a balanced
    /// tree.
    fn balanced_parallel(&mut self, classes: &[NodeId], ty: &Ty, span: Span) -> Form<'a> {
        let (left, right) = classes.split_at(classes.len() / 2);
        let mut half = |classes: &[NodeId]| match classes {
            [only] => *only,
            _ => {
                let form = self.balanced_parallel(classes, ty, span);
                self.scope().add_node(Node { form, ty: ty.clone(), span })
            }
        };
        Form::Parallel(half(left), half(right))
    }

    /// Lowers `class @ locations` to a class that is guarded by a test of the machine's own
    /// location.
    fn lower_located_class(
        &mut self,
        class: &'a hir::Expr,
        locations: &'a hir::Expr,
        env: &Env<'a>,
    ) -> Lowered<Form<'a>> {
        let locations = self.lower_machine_constant(locations, env)?;
        if matches!(&locations.kind, ExprKind::Bag(locations) if locations.is_empty()) {
            return Ok(Form::Null);
        }
        let span = locations.span;
        let here = Expr::new(ExprKind::SelfLoc, Ty::Loc, span);
        let contains = ExprKind::Binary(Binary::Contains, locations.into(), here.into());
        let contains = Expr::new(contains, Ty::Bool, span);
        let class = self.lower_class_under(&contains, class, env)?;
        Ok(Form::Guard(contains, class))
    }

    /// Lowers the `State` or `Memory` expression `expr` to a new state variable with its
    /// transitions.
    fn lower_state_form(
        &mut self,
        expr: &'a hir::Expr,
        ty: &Ty,
        env: &Env<'a>,
    ) -> Lowered<Form<'a>> {
        let hir::ExprKind::State(_, init, transitions, reset) = &expr.kind else {
            return Err(self.report_unsupported(expr.span, "this class"));
        };
        let mut driven = Vec::new();
        for (transition, class) in transitions {
            let transition = Deferred { expr: transition, env: env.clone() };
            driven.push((transition, self.lower_class(class, env)?));
        }
        let var = self.add_state_variable(expr, init, ty, env)?;
        if let Some(reset) = reset {
            self.scope().resets.insert(var, (reset, env.clone()));
        }
        Ok(Form::State(var, driven))
    }

    /// Lowers `Output(inner)`, `Once(inner)`, `Prior(inner)` or `Skip(inner)`.
    fn lower_unary_form(
        &mut self,
        form: ClassForm,
        inner: &'a hir::Expr,
        ty: &Ty,
        env: &Env<'a>,
        span: Span,
    ) -> Lowered<Form<'a>> {
        Ok(match form {
            ClassForm::Output => Form::Output(Deferred { expr: inner, env: env.clone() }),
            ClassForm::Once => {
                let inner = self.lower_class(inner, env)?;
                Form::Once(inner, self.scope().add_slot(Slot::flag("done", span)))
            }
            ClassForm::Prior => {
                let inner = self.lower_class(inner, env)?;
                Form::Prior(inner, self.add_bag_variable("last", ty.clone(), span))
            }
            ClassForm::Skip => Form::Skip(self.lower_class(inner, env)?),
            // Evaluation has already applied it to the location.
            ClassForm::OnLoc => return Err(self.report_unsupported(span, "this class")),
        })
    }

    /// Adds a variable for a bag, which is initially empty.
    fn add_bag_variable(&mut self, name: &str, ty: Ty, span: Span) -> VarId {
        let ty = Ty::Bag(ty.into());
        let init = Expr::new(ExprKind::Bag(Vec::new()), ty, span);
        self.scope().add_slot(Slot::constant(name, init))
    }

    fn lower_classes(&mut self, exprs: &'a [hir::Expr], env: &Env<'a>) -> Lowered<Vec<NodeId>> {
        exprs.iter().map(|expr| self.lower_class(expr, env)).collect()
    }

    /// Lowers `expr`, whose value never changes. If it binds locals or may fail at run time, it is
    /// computed once when the machine is created.
    fn lower_machine_constant(&mut self, expr: &'a hir::Expr, env: &Env<'a>) -> Lowered<Expr> {
        let value = self.eval_to_closed_expr(expr, env)?;
        let simple = !value.may_fault() && !locals::binds_any_local(&value);
        Ok(if simple { value } else { self.bind_to_local(ANONYMOUS, value, &mut Block::new()) })
    }

    /// Adds the state variable for the class `expr`. Its initial value is `init` applied to the
    /// machine's location.
    fn add_state_variable(
        &mut self,
        expr: &'a hir::Expr,
        init: &'a hir::Expr,
        ty: &Ty,
        env: &Env<'a>,
    ) -> Lowered<VarId> {
        let span = self.runtime_error_span(expr.span);
        let init = self.build_closed_expr(span, |this, out| {
            let init = this.eval(init, env, out)?;
            let here = Value::Dynamic(Expr::new(ExprKind::SelfLoc, Ty::Loc, span));
            this.apply_function(init, here, span, out)
        })?;
        let def = env.owner.map(|def| &self.hir[def]);
        let name = def.map_or_else(|| "State".into(), |def| def.declared_name().into());
        let doc = def.and_then(|def| def.doc.clone());
        let slot = Slot::state(name, ty.clone(), init, doc, span);
        let slot = Slot { is_bag: !self.passes.cardinality, ..slot };
        Ok(self.scope().add_slot(slot))
    }
}
