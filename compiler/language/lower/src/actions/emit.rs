//! Generates the code that computes the values of each class at an event.
//!
//! `Lowering::emit_class` emits the statements for a class and everything it depends on, and
//! returns the values as a [`Bag`].

use evc_hir as hir;
use evc_ir::{self as ir, Expr, ExprKind, Stmt, StmtKind, Ty, Unary, VarId};

use crate::actions::SharedBags;
use crate::actions::bag::{Bag, Part, bag_from_expr};
use crate::classes::plan::Plan;
use crate::classes::{Form, NodeId};
use crate::conditions::{bool_literal, collect_conjuncts, is_bool_literal};
use crate::program::builder::BODY;
use crate::program::value::{Deferred, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Evaluates the shared classes for which `region` is the innermost region that contains all
    /// uses, and records their bags in `shared`.
    pub(crate) fn evaluate_shared(
        &mut self,
        region: Option<NodeId>,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<()> {
        let trigger = self.action.trigger;
        for id in shared.plan.shared.get(&region).into_iter().flatten().copied() {
            if shared.plan.concerns.is_affected_by(id, trigger) {
                let ty = self.scope().get(id).ty.clone();
                let asked = self.value_needed_condition(id, shared.plan);
                let mut first = Block::new();
                let bag = self.emit_class_without_reset(id, shared, &mut first)?;
                let bag = self.materialize_bag(bag, &ty, &mut first)?;
                let bag = self.evaluate_shared_if(asked, Part::new(first, bag), &ty, out)?;
                shared.bags.insert(id, bag);
            }
        }
        Ok(())
    }

    /// Returns the values of the class `id` at an event that cannot affect it: the stored value for
    /// a class with memory, and otherwise the empty bag.
    fn bag_when_unaffected(&mut self, id: NodeId) -> Lowered<Bag<'a>> {
        let node = self.scope().get(id);
        match &node.form {
            Form::State(var, _) if self.action.is_offer => {
                Ok(self.read_state(*var, ExprKind::When))
            }
            Form::State(var, _) => Ok(self.read_state(*var, ExprKind::After)),
            Form::Before(state) => match self.scope().get(*state).form {
                Form::State(var, _) => Ok(self.read_state(var, ExprKind::When)),
                _ => Err(self.report_unsupported(node.span, "this class")),
            },
            Form::Prior(_, last) => Ok(self.read_last_bag(*last, None, &node.ty)?.0),
            _ => Ok(Bag::EMPTY),
        }
    }

    /// Emits `part`, the code of a shared class, under the condition `asked` that some use needs
    /// its value. The condition is omitted unless the code may fail at run time, or steps or spawns
    /// machines.
    fn evaluate_shared_if(
        &mut self,
        asked: Expr,
        mut part: Part<'a>,
        ty: &Ty,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let mut matters = false;
        ir::visit::each_stmt(&part.first, &mut |stmt| {
            matters |= matches!(stmt.kind, StmtKind::Step { .. } | StmtKind::Spawn { .. })
                || ir::visit::exprs(stmt).into_iter().any(Expr::may_fault);
        });
        if !matters || is_bool_literal(&asked, true) {
            out.append(&mut part.first);
            return Ok(*part.bag);
        }
        let span = asked.span;
        if let Bag::Elements(elements) = &*part.bag
            && let [Value::Dynamic(Expr { kind: ExprKind::After(_) | ExprKind::When(_), .. })] =
                &elements[..]
        {
            out.push(Stmt { kind: StmtKind::If(asked, part.first, Block::new()), span });
            return Ok(*part.bag);
        }
        self.materialize_bag(Bag::If(asked, part, Part::empty()), ty, out)
    }

    /// Emits the code for the class `id` at the current trigger, and returns its values. Use the
    /// result exactly once, unless [`Bag::must_be_evaluated`] is false.
    pub(crate) fn emit_class(
        &mut self,
        id: NodeId,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let bag = self.emit_class_without_reset(id, shared, out)?;
        let Form::Before(state) = self.scope().get(id).form else { return Ok(bag) };
        let Form::State(var, _) = self.scope().get(state).form else {
            panic!("a memory has a state")
        };
        self.apply_pending_reset(var, bag, out)
    }

    /// Like [`Self::emit_class`], but a `Memory` has the stored value of its variable, even at a
    /// restart. That value can be shared without an extra variable.
    fn emit_class_without_reset(
        &mut self,
        id: NodeId,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let plan = shared.plan;
        if let Some(bag) = shared.bags.get(&id) {
            return Ok(bag.clone());
        }
        let node = self.scope().get(id);
        // Between events nothing is updated.
        let is_settled = self.action.is_offer && node.is_memory();
        if is_settled || !plan.concerns.is_affected_by(id, self.action.trigger) {
            let bag = self.bag_when_unaffected(id)?;
            // A state has a value at every event, and its first value may end an enclosing class.
            if !self.action.is_offer
                && let Some(flag) = plan.ends.get(&id)
            {
                let end = self.end_class_stmt(*flag, plan);
                return self.emit_if_nonempty(bag, &node.ty, &end, out);
            }
            return Ok(bag);
        }
        self.enter_nested(node.span)?;
        let bag = self.with_call_site(node.span, |this| {
            if plan.regions.contains(&id) {
                this.emit_region(id, &node.form, shared, out)
            } else {
                this.emit_form(id, &node.form, shared, out)
            }
        });
        self.leave_nested();
        match plan.ends.get(&id) {
            Some(flag) => {
                self.emit_if_nonempty(bag?, &node.ty, &self.end_class_stmt(*flag, plan), out)
            }
            None => bag,
        }
    }

    /// Emits the code for the class `id` according to its `form`, and returns its values.
    fn emit_form(
        &mut self,
        id: NodeId,
        form: &Form<'a>,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let ty = self.scope().get(id).ty.clone();
        match form {
            Form::Null => Ok(Bag::EMPTY),
            Form::Base(message, signed) => Ok(self.base_class_bag(*message, *signed, &ty)),
            Form::Compose(function, inputs) => {
                let bags = self.emit_inputs(inputs, shared, out)?;
                self.emit_compose(function, bags, out)
            }
            Form::Feedback(function, inputs, default, last) => {
                let mut bags = self.emit_inputs(inputs, shared, out)?;
                bags.push(self.read_last_bag(*last, default.as_ref(), &ty)?);
                let made = self.emit_compose(function, bags, out)?;
                let made = self.materialize_bag(made, &ty, out)?;
                self.store_if_nonempty(made, &ty, *last, out)
            }
            Form::ComposeBags(function, inputs) => {
                let bags = self.emit_inputs(inputs, shared, out)?;
                self.emit_compose_bags(function, bags, out)
            }
            Form::State(var, transitions) => {
                self.emit_state_update(*var, transitions, shared, out)?;
                Ok(self.read_state(*var, ExprKind::After))
            }
            Form::Before(state) => {
                self.emit_class(*state, shared, out)?;
                let node = self.scope().get(*state);
                match node.form {
                    Form::State(var, _) => Ok(self.read_state(var, ExprKind::When)),
                    _ => Err(self.report_unsupported(node.span, "this class")),
                }
            }
            Form::Parallel(a, b) => {
                let a = self.emit_class(*a, shared, out)?;
                let b = self.emit_class(*b, shared, out)?;
                Ok(Bag::union_of(vec![a, b]))
            }
            Form::Guard(_, inner) | Form::Observed(inner, ..) => {
                self.emit_class(*inner, shared, out)
            }
            Form::Remembering(main, memories) => {
                self.emit_with_memories(*main, memories, shared, out)
            }
            Form::Until(inner, other, flag) => {
                let bag = self.emit_class(*inner, shared, out)?;
                if !shared.plan.ends.contains_key(other) {
                    self.emit_until_condition(*other, *flag, shared, out)?;
                }
                Ok(bag)
            }
            Form::Once(inner, flag) => {
                let end = self.end_class_stmt(*flag, shared.plan);
                let bag = self.emit_class(*inner, shared, out)?;
                self.emit_if_nonempty(bag, &ty, &end, out)
            }
            Form::Prior(..)
            | Form::Skip(_)
            | Form::Default(..)
            | Form::Otherwise(..)
            | Form::Output(_) => self.emit_derived(form, ty, shared, out),
            Form::Delegate(..) | Form::Recursive(..) | Form::Choice(..) | Form::Simulated(..) => {
                self.emit_spawning_class(id, form, shared, out)
            }
        }
    }

    /// Evaluates the class `id`, the right operand of `until`, and sets `flag` if it produces a
    /// value. Its values are discarded.
    fn emit_until_condition(
        &mut self,
        id: NodeId,
        flag: VarId,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<()> {
        let ty = self.scope().get(id).ty.clone();
        let bag = self.emit_class(id, shared, out)?;
        let bag = self.emit_if_nonempty(bag, &ty, &self.end_class_stmt(flag, shared.plan), out)?;
        self.evaluate_bag_for_faults(bag, out)
    }

    /// Emits `Prior(X)`, `Skip(X)`, `X ? b`, `X ?? Y` or `Output(f)`. At some events these classes
    /// pass on the values of another class, and at others a substitute.
    fn emit_derived(
        &mut self,
        form: &Form<'a>,
        ty: Ty,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        match form {
            Form::Prior(inner, last) => {
                let bag = self.emit_class(*inner, shared, out)?;
                let (before, _) = self.read_last_bag(*last, None, &ty)?;
                let bag = self.store_if_nonempty(bag, &ty, *last, out)?;
                self.evaluate_bag_for_faults(bag, out)?;
                Ok(before)
            }
            Form::Skip(inner) => {
                let bag = self.emit_class(*inner, shared, out)?;
                let bag = if bag.must_be_evaluated() {
                    self.materialize_bag(bag, &ty, out)?
                } else {
                    bag
                };
                Ok(Bag::If(self.first_event_test(), Part::empty(), Part::new(Block::new(), bag)))
            }
            Form::Default(inner, default) => {
                let bag = self.emit_class(*inner, shared, out)?;
                self.bag_or_default(bag, &ty, out, |this, out| {
                    let here = vec![this.self_location()];
                    this.apply_bag_function(default, here, out)
                })
            }
            Form::Otherwise(a, b) => {
                let a = self.emit_class(*a, shared, out)?;
                let b = self.emit_class(*b, shared, out)?;
                let b = if b.must_be_evaluated() { self.materialize_bag(b, &ty, out)? } else { b };
                self.bag_or_default(a, &ty, out, |_, _| Ok(b))
            }
            Form::Output(function) => {
                let mut first = Block::new();
                let here = vec![self.self_location()];
                let bag = self.apply_bag_function(function, here, &mut first)?;
                Ok(Bag::If(self.first_event_test(), Part::new(first, bag), Part::empty()))
            }
            _ => panic!("`emit_form` handles the other forms"),
        }
    }

    /// Evaluates the inputs of a composition. Returns their bags, with the types of the elements.
    fn emit_inputs(
        &mut self,
        inputs: &[NodeId],
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Vec<(Bag<'a>, Ty)>> {
        let mut bags = Vec::new();
        for input in inputs {
            let ty = self.scope().get(*input).ty.clone();
            bags.push((self.emit_class(*input, shared, out)?, ty));
        }
        Ok(bags)
    }

    /// Returns the values of the base class of `message`: the message body if `message` is the
    /// current trigger, and otherwise nothing. With `signed`, only an authentic message counts.
    fn base_class_bag(&mut self, message: hir::MessageId, signed: bool, ty: &Ty) -> Bag<'a> {
        let span = self.hir[message].span;
        if self.action.trigger != Some(message) {
            let none = Expr::new(ExprKind::Bag(Vec::new()), Ty::Bag(ty.clone().into()), span);
            return if self.passes.specialise { Bag::EMPTY } else { Bag::Dynamic(none) };
        }
        let body = Value::Dynamic(Expr::new(ExprKind::Local(BODY), ty.clone(), span));
        let bag = Bag::Elements(vec![body]);
        if !signed {
            return bag;
        }
        let authentic = Expr::new(ExprKind::Authentic, Ty::Bool, span);
        Bag::If(authentic, Part::new(Block::new(), bag), Part::empty())
    }

    /// Applies `function` to the location and to every combination of one value from each of
    /// `bags`, and joins the results.
    fn emit_compose(
        &mut self,
        function: &Deferred<'a>,
        bags: Vec<(Bag<'a>, Ty)>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        if bags.iter().any(|(bag, _)| bag.is_empty()) {
            for (bag, _) in bags {
                self.evaluate_bag_for_faults(bag, out)?;
            }
            return Ok(Bag::EMPTY);
        }
        let weight = self.expr_weight(function.expr);
        let mut inputs = Vec::new();
        let mut certain = true;
        for (bag, ty) in bags {
            // The inputs after a bag are used only if that bag has elements, but they must be
            // evaluated in any case, exactly once.
            let settle = !certain && bag.must_be_evaluated();
            certain &= bag.is_singleton();
            let bag = if settle { self.materialize_bag(bag, &ty, out)? } else { bag };
            inputs.push((bag, ty));
        }
        let args = vec![self.self_location()];
        self.apply_to_combinations(function, &inputs, weight, args, out)
    }

    /// Applies `function` to the location and to each of `bags` as a whole.
    fn emit_compose_bags(
        &mut self,
        function: &Deferred<'a>,
        bags: Vec<(Bag<'a>, Ty)>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let mut args = vec![self.self_location()];
        for (bag, ty) in bags {
            let bag = self.materialize_bag(bag, &ty, out)?;
            args.push(Value::Dynamic(self.bag_to_expr(bag, &ty)?));
        }
        self.apply_bag_function(function, args, out)
    }

    /// Extends `args` with every combination of one value from each of `inputs`, and applies
    /// `function` to each combination.
    fn apply_to_combinations(
        &mut self,
        function: &Deferred<'a>,
        inputs: &[(Bag<'a>, Ty)],
        weight: u32,
        args: Vec<Value<'a>>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let Some(((bag, ty), rest)) = inputs.split_first() else {
            return self.apply_bag_function(function, args, out);
        };
        self.flat_map_bag(bag.clone(), weight, ty, out, &mut |this, value, out| {
            let mut args = args.clone();
            // Evaluate it here, not again for each value of the next input.
            let waits = !rest.is_empty() && value.may_fault();
            args.push(if waits { this.bind_once(ANONYMOUS, value, out) } else { value });
            this.apply_to_combinations(function, rest, weight, args, out)
        })
    }

    /// Applies `function` to `args`, and returns the resulting bag.
    pub(crate) fn apply_bag_function(
        &mut self,
        function: &Deferred<'a>,
        args: Vec<Value<'a>>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let span = self.runtime_error_span(function.expr.span);
        if let hir::ExprKind::If(condition, yes, no) = &function.expr.kind {
            // Apply each branch separately, so that both functions are inlined.
            let condition = self.eval_to_expr(condition, &function.env, out)?;
            let mut part = |expr: &'a hir::Expr| -> Lowered<Part<'a>> {
                let mut first = Block::new();
                let branch = Deferred { expr, env: function.env.clone() };
                let bag = self.apply_bag_function(&branch, args.clone(), &mut first)?;
                Ok(Part::new(first, bag))
            };
            return Ok(Bag::If(condition, part(yes)?, part(no)?));
        }
        let applied = self.eval(function.expr, &function.env, out)?;
        let bag = self.apply_to_args(applied, args, span, out)?;
        let bag = self.reify_value(bag, span)?;
        Ok(bag_from_expr(bag, out))
    }

    /// Returns a bag that is `bag` if that is not empty, and the result of `default` otherwise.
    pub(crate) fn bag_or_default(
        &mut self,
        bag: Bag<'a>,
        ty: &Ty,
        out: &mut Block,
        default: impl FnOnce(&mut Self, &mut Block) -> Lowered<Bag<'a>>,
    ) -> Lowered<Bag<'a>> {
        match bag.size_bounds() {
            (1.., _) => Ok(bag),
            (_, Some(0)) => {
                self.evaluate_bag_for_faults(bag, out)?;
                default(self, out)
            }
            _ => {
                let bag = self.materialize_bag(bag, ty, out)?;
                let all = self.bag_to_expr(bag.clone(), ty)?;
                let span = all.span;
                let empty = Expr::new(ExprKind::Unary(Unary::IsEmpty, all.into()), Ty::Bool, span);
                let mut first = Block::new();
                let other = default(self, &mut first)?;
                Ok(Bag::If(empty, Part::new(first, other), Part::new(Block::new(), bag)))
            }
        }
    }

    /// Returns the statement that ends a class permanently. It sets `flag`, or stops the machine if
    /// that flag would halt it.
    fn end_class_stmt(&self, flag: VarId, plan: &Plan) -> StmtKind {
        if plan.fatal.contains(&flag) {
            StmtKind::Stop
        } else {
            StmtKind::Set(flag, bool_literal(true, self.main_span))
        }
    }

    /// Emits the class `id` and the shared classes inside it, under the condition that the class
    /// has not halted.
    fn emit_region(
        &mut self,
        id: NodeId,
        form: &Form<'a>,
        shared: &SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let live = self.region_live_condition(id, shared.plan);
        if is_bool_literal(&live, false) {
            return Ok(Bag::EMPTY);
        }
        let mut shared = shared.clone();
        let mut first = Block::new();
        let outside = self.action.certain.len();
        collect_conjuncts(&live, &mut self.action.certain);
        self.evaluate_shared(Some(id), &mut shared, &mut first)?;
        let bag = self.emit_form(id, form, &mut shared, &mut first)?;
        self.action.certain.truncate(outside);
        if is_bool_literal(&live, true) {
            out.append(&mut first);
            return Ok(bag);
        }
        if first.is_empty() && bag.is_empty() {
            return Ok(bag);
        }
        Ok(Bag::If(live, Part::new(first, bag), Part::empty()))
    }

    /// Returns the machine's own location as a value.
    pub(crate) fn self_location(&self) -> Value<'a> {
        Value::Dynamic(Expr::new(ExprKind::SelfLoc, Ty::Loc, self.main_span))
    }

    /// Returns the condition that the current event is the machine's first.
    pub(crate) fn first_event_test(&self) -> Expr {
        Expr::new(ExprKind::First, Ty::Bool, self.main_span)
    }
}
