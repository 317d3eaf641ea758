//! Generates the code that computes the values of each class at an event.
//!
//! `Lowering::emit` emits the statements for a class and everything it depends on, and returns the
//! values as a [`Bag`].

use evc_hir as hir;
use evc_ir::{self as ir, Expr, ExprKind, Stmt, StmtKind, Ty, Unary, VarId};

use crate::actions::SharedBags;
use crate::actions::bag::{Bag, Part, elements};
use crate::classes::plan::Plan;
use crate::classes::{Form, NodeId};
use crate::conditions::{conjuncts, is, truth};
use crate::program::builder::BODY;
use crate::program::value::{Deferred, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Evaluates the classes that several others use, if all these uses are inside a region.
    pub(crate) fn evaluate_shared(
        &mut self,
        region: Option<NodeId>,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<()> {
        let trigger = self.action.trigger;
        for id in shared.plan.shared.get(&region).into_iter().flatten().copied() {
            if shared.plan.concerns.has(id, trigger) {
                let ty = self.scope().get(id).ty.clone();
                let asked = self.asked(id, shared.plan);
                let mut first = Block::new();
                let bag = self.emit_stored(id, shared, &mut first)?;
                let bag = self.materialize(bag, &ty, &mut first)?;
                let bag = self.evaluate_shared_if(asked, Part::new(first, bag), &ty, out)?;
                shared.bags.insert(id, bag);
            }
        }
        Ok(())
    }

    /// The values of a class at an event that does not concern it.
    fn unconcerned(&mut self, id: NodeId) -> Lowered<Bag<'a>> {
        let node = self.scope().get(id);
        match &node.form {
            Form::State(var, _) if self.action.is_offer => Ok(self.read(*var, ExprKind::When)),
            Form::State(var, _) => Ok(self.read(*var, ExprKind::After)),
            Form::Before(state) => match self.scope().get(*state).form {
                Form::State(var, _) => Ok(self.read(var, ExprKind::When)),
                _ => Err(self.mistaken(node.span, "this class")),
            },
            Form::Prior(_, last) => Ok(self.last(*last, None, &node.ty)?.0),
            _ => Ok(Bag::EMPTY),
        }
    }

    /// Evaluates a shared class only if one of its uses needs the value. This makes a difference
    /// only if the evaluation may fault, or steps or spawns machines.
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
        if !matters || is(&asked, true) {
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
        self.materialize(Bag::If(asked, part, Part::none()), ty, out)
    }

    /// Returns what a class produces at the current trigger. Use the result exactly once, unless
    /// [`Bag::must_run`] is false.
    pub(crate) fn emit(
        &mut self,
        id: NodeId,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let bag = self.emit_stored(id, shared, out)?;
        let Form::Before(state) = self.scope().get(id).form else { return Ok(bag) };
        let Form::State(var, _) = self.scope().get(state).form else {
            panic!("a memory has a state")
        };
        self.after_reset(var, bag, out)
    }

    /// Like [`Self::emit`], but a memory has the value of its variable, also at a restart. That
    /// value can be shared without a further variable.
    fn emit_stored(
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
        if is_settled || !plan.concerns.has(id, self.action.trigger) {
            let bag = self.unconcerned(id)?;
            // A state has a value at every event, and its first value may end an enclosing class.
            return match plan.ends.get(&id).filter(|_| !self.action.is_offer) {
                Some(flag) => self.guard_with(bag, &node.ty, &self.end(*flag, plan), out),
                None => Ok(bag),
            };
        }
        self.enter(node.span)?;
        let bag = self.inside(node.span, |this| match plan.regions.contains(&id) {
            true => this.region(id, &node.form, shared, out),
            false => this.emit_form(id, &node.form, shared, out),
        });
        self.leave();
        match plan.ends.get(&id) {
            Some(flag) => self.guard_with(bag?, &node.ty, &self.end(*flag, plan), out),
            None => bag,
        }
    }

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
            Form::Base(message, signed) => Ok(self.base(*message, *signed, &ty)),
            Form::Compose(function, inputs) => {
                let bags = self.inputs(inputs, shared, out)?;
                self.compose(function, bags, out)
            }
            Form::Feedback(function, inputs, default, last) => {
                let mut bags = self.inputs(inputs, shared, out)?;
                bags.push(self.last(*last, default.as_ref(), &ty)?);
                let made = self.compose(function, bags, out)?;
                let made = self.materialize(made, &ty, out)?;
                self.remember(made, &ty, *last, out)
            }
            Form::ComposeBags(function, inputs) => {
                let bags = self.inputs(inputs, shared, out)?;
                self.compose_bags(function, bags, out)
            }
            Form::State(var, transitions) => {
                self.update(*var, transitions, shared, out)?;
                Ok(self.read(*var, ExprKind::After))
            }
            Form::Before(state) => {
                self.emit(*state, shared, out)?;
                let node = self.scope().get(*state);
                match node.form {
                    Form::State(var, _) => Ok(self.read(var, ExprKind::When)),
                    _ => Err(self.mistaken(node.span, "this class")),
                }
            }
            Form::Parallel(a, b) => {
                let a = self.emit(*a, shared, out)?;
                let b = self.emit(*b, shared, out)?;
                Ok(Bag::joined(vec![a, b]))
            }
            Form::Guard(_, inner) | Form::Observed(inner, ..) => self.emit(*inner, shared, out),
            Form::Remembering(main, memories) => self.remember_all(*main, memories, shared, out),
            Form::Until(inner, other, flag) => {
                let bag = self.emit(*inner, shared, out)?;
                if !shared.plan.ends.contains_key(other) {
                    self.emit_end(*other, *flag, shared, out)?;
                }
                Ok(bag)
            }
            Form::Once(inner, flag) => {
                let end = self.end(*flag, shared.plan);
                let bag = self.emit(*inner, shared, out)?;
                self.guard_with(bag, &ty, &end, out)
            }
            Form::Prior(..)
            | Form::Skip(_)
            | Form::Default(..)
            | Form::Otherwise(..)
            | Form::Output(_) => self.emit_derived(form, ty, shared, out),
            Form::Delegate(..) | Form::Recursive(..) | Form::Choice(..) | Form::Simulated(..) => {
                self.spawning(id, form, shared, out)
            }
        }
    }

    /// Evaluates a class that ends another one; its values are not passed on.
    fn emit_end(
        &mut self,
        id: NodeId,
        flag: VarId,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<()> {
        let ty = self.scope().get(id).ty.clone();
        let bag = self.emit(id, shared, out)?;
        let bag = self.guard_with(bag, &ty, &self.end(flag, shared.plan), out)?;
        self.evaluate_bag_for_faults(bag, out)
    }

    /// A class that at some events passes on the values of another one, or a substitute.
    fn emit_derived(
        &mut self,
        form: &Form<'a>,
        ty: Ty,
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        match form {
            Form::Prior(inner, last) => {
                let bag = self.emit(*inner, shared, out)?;
                let (before, _) = self.last(*last, None, &ty)?;
                let bag = self.remember(bag, &ty, *last, out)?;
                self.evaluate_bag_for_faults(bag, out)?;
                Ok(before)
            }
            Form::Skip(inner) => {
                let bag = self.emit(*inner, shared, out)?;
                let bag = if bag.must_run() { self.materialize(bag, &ty, out)? } else { bag };
                Ok(Bag::If(self.first(), Part::none(), Part::new(Block::new(), bag)))
            }
            Form::Default(inner, default) => {
                let bag = self.emit(*inner, shared, out)?;
                self.otherwise(bag, &ty, out, |this, out| {
                    let here = vec![this.here()];
                    this.applied(default, here, out)
                })
            }
            Form::Otherwise(a, b) => {
                let a = self.emit(*a, shared, out)?;
                let b = self.emit(*b, shared, out)?;
                let b = if b.must_run() { self.materialize(b, &ty, out)? } else { b };
                self.otherwise(a, &ty, out, |_, _| Ok(b))
            }
            Form::Output(function) => {
                let mut first = Block::new();
                let here = vec![self.here()];
                let bag = self.applied(function, here, &mut first)?;
                Ok(Bag::If(self.first(), Part::new(first, bag), Part::none()))
            }
            _ => panic!("`emit_form` handles the other forms"),
        }
    }

    /// Evaluates the inputs of a composition. Returns their bags, with the types of the elements.
    fn inputs(
        &mut self,
        inputs: &[NodeId],
        shared: &mut SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Vec<(Bag<'a>, Ty)>> {
        let mut bags = Vec::new();
        for input in inputs {
            let ty = self.scope().get(*input).ty.clone();
            bags.push((self.emit(*input, shared, out)?, ty));
        }
        Ok(bags)
    }

    fn base(&mut self, message: hir::MessageId, signed: bool, ty: &Ty) -> Bag<'a> {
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
        Bag::If(authentic, Part::new(Block::new(), bag), Part::none())
    }

    /// Applies a function to the location and one value of each bag, for every combination.
    fn compose(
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
            let settle = !certain && bag.must_run();
            certain &= bag.is_one();
            let bag = if settle { self.materialize(bag, &ty, out)? } else { bag };
            inputs.push((bag, ty));
        }
        let args = vec![self.here()];
        self.combine(function, &inputs, weight, args, out)
    }

    /// Applies a function to the location and the bags as a whole.
    fn compose_bags(
        &mut self,
        function: &Deferred<'a>,
        bags: Vec<(Bag<'a>, Ty)>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let mut args = vec![self.here()];
        for (bag, ty) in bags {
            let bag = self.materialize(bag, &ty, out)?;
            args.push(Value::Dynamic(self.bag_expr(bag, &ty)?));
        }
        self.applied(function, args, out)
    }

    /// Adds an input to a composition or, if all have a value, applies the function.
    fn combine(
        &mut self,
        function: &Deferred<'a>,
        inputs: &[(Bag<'a>, Ty)],
        weight: u32,
        args: Vec<Value<'a>>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let Some(((bag, ty), rest)) = inputs.split_first() else {
            return self.applied(function, args, out);
        };
        self.bind_bag(bag.clone(), weight, ty, out, &mut |this, value, out| {
            let mut args = args.clone();
            // Evaluate it here, not again for each value of the next input.
            let waits = !rest.is_empty() && value.may_fault();
            args.push(if waits { this.bind_once(ANONYMOUS, value, out) } else { value });
            this.combine(function, rest, weight, args, out)
        })
    }

    /// The bag that a function returns for some arguments.
    pub(crate) fn applied(
        &mut self,
        function: &Deferred<'a>,
        args: Vec<Value<'a>>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let span = self.at(function.expr.span);
        if let hir::ExprKind::If(condition, yes, no) = &function.expr.kind {
            // Each branch is a function that is inlined.
            let condition = self.eval_expr(condition, &function.env, out)?;
            let mut part = |expr: &'a hir::Expr| -> Lowered<Part<'a>> {
                let mut first = Block::new();
                let branch = Deferred { expr, env: function.env.clone() };
                let bag = self.applied(&branch, args.clone(), &mut first)?;
                Ok(Part::new(first, bag))
            };
            return Ok(Bag::If(condition, part(yes)?, part(no)?));
        }
        let applied = self.eval(function.expr, &function.env, out)?;
        let bag = self.apply_all(applied, args, span, out)?;
        let bag = self.reify(bag, span)?;
        Ok(elements(bag, out))
    }

    /// A bag, or a default if it is empty.
    pub(crate) fn otherwise(
        &mut self,
        bag: Bag<'a>,
        ty: &Ty,
        out: &mut Block,
        default: impl FnOnce(&mut Self, &mut Block) -> Lowered<Bag<'a>>,
    ) -> Lowered<Bag<'a>> {
        match bag.size() {
            (1.., _) => Ok(bag),
            (_, Some(0)) => {
                self.evaluate_bag_for_faults(bag, out)?;
                default(self, out)
            }
            _ => {
                let bag = self.materialize(bag, ty, out)?;
                let all = self.bag_expr(bag.clone(), ty)?;
                let span = all.span;
                let empty = Expr::new(ExprKind::Unary(Unary::IsEmpty, all.into()), Ty::Bool, span);
                let mut first = Block::new();
                let other = default(self, &mut first)?;
                Ok(Bag::If(empty, Part::new(first, other), Part::new(Block::new(), bag)))
            }
        }
    }

    /// Ends a class permanently.
    fn end(&self, flag: VarId, plan: &Plan) -> StmtKind {
        match plan.fatal.contains(&flag) {
            true => StmtKind::Stop,
            false => StmtKind::Set(flag, truth(true, self.main_span)),
        }
    }

    /// A class that is evaluated only until it has halted.
    fn region(
        &mut self,
        id: NodeId,
        form: &Form<'a>,
        shared: &SharedBags<'_, 'a>,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let live = self.live(id, shared.plan);
        if is(&live, false) {
            return Ok(Bag::EMPTY);
        }
        let mut shared = shared.clone();
        let mut first = Block::new();
        let outside = self.action.certain.len();
        conjuncts(&live, &mut self.action.certain);
        self.evaluate_shared(Some(id), &mut shared, &mut first)?;
        let bag = self.emit_form(id, form, &mut shared, &mut first)?;
        self.action.certain.truncate(outside);
        if is(&live, true) {
            out.append(&mut first);
            return Ok(bag);
        }
        if first.is_empty() && bag.is_empty() {
            return Ok(bag);
        }
        Ok(Bag::If(live, Part::new(first, bag), Part::none()))
    }

    /// The location of the machine.
    pub(crate) fn here(&self) -> Value<'a> {
        Value::Dynamic(Expr::new(ExprKind::SelfLoc, Ty::Loc, self.main_span))
    }

    pub(crate) fn first(&self) -> Expr {
        Expr::new(ExprKind::First, Ty::Bool, self.main_span)
    }
}
