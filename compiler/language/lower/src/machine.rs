//! Builds machines: their classes, variables and placements.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_hir as hir;
use evc_ir::hints::SpawnHint;
use evc_ir::{self as ir, Expr, ExprKind, GroupId, MachineId, Ty, VarId};
use smol_str::SmolStr;

use crate::classes::constants::evaluate_and_discard;
use crate::classes::halting::Time;
use crate::classes::plan::Plan;
use crate::classes::scope::{Scope, Slot};
use crate::classes::{Form, Node, NodeId};
use crate::conditions::{bool_literal, conjoin, dedup_disjuncts, implies, is_bool_literal, not};
use crate::names::Names;
use crate::program::capture::{Capture, Target};
use crate::program::key::{MachineKey, RunTime};
use crate::program::value::{ClassValue, Env};
use crate::{ANONYMOUS, Lowered, Lowering};

/// How the machines of a group are spawned.
#[derive(Clone, Debug)]
pub(crate) struct Spawner {
    pub group: GroupId,
    /// The location that they simulate, if it is not their own.
    pub at: Option<Expr>,
    /// Whether they produce nothing at their first event.
    pub skips: bool,
}

impl<'a> Lowering<'a> {
    /// Returns the machine under construction.
    pub(crate) fn scope(&mut self) -> &mut Scope<'a> {
        self.scopes.last_mut().expect("classes are only met inside a machine")
    }

    /// Returns the name of the definition that `env` belongs to, or `otherwise` if there is none.
    pub(crate) fn owner_name(&self, env: &Env<'a>, otherwise: &str) -> SmolStr {
        env.owner.map_or_else(|| otherwise.into(), |def| self.hir[def].declared_name().into())
    }

    /// Returns the type of the bag of values that `group` yields.
    pub(crate) fn yielded_bag_ty(&mut self, group: GroupId) -> Ty {
        let ty = self.scope().yielded.get(&group).cloned().flatten();
        Ty::Bag(ty.unwrap_or(Ty::Unit).into())
    }

    /// Builds the machine for the main class `main`.
    pub(crate) fn build_root_machine(&mut self, main: &'a hir::Expr) -> Lowered<MachineId> {
        let name = self.hir.name.clone().unwrap_or_else(|| "main".into());
        let id = self.reserve_machine(name.clone());
        let build = |this: &mut Self| this.lower_class(main, &Default::default());
        self.build_machine(id, name, Scope::new(Vec::new(), None), main.span, build)?;
        Ok(id)
    }

    /// Reserves the name and id of a machine.
    fn reserve_machine(&mut self, name: SmolStr) -> MachineId {
        self.machines.push((self.machine_names.reserve_unique(name), None));
        MachineId(self.machines.len() as u32 - 1)
    }

    /// Returns the machine for the spawned `class` and the captured values to pass as its
    /// arguments. Builds the machine unless an equivalent one exists.
    pub(crate) fn machine_for_spawn(
        &mut self,
        class: &ClassValue<'a>,
        spawner: &Spawner,
    ) -> Lowered<(MachineId, Vec<Expr>)> {
        let target = if spawner.at.is_some() { Target::Elsewhere } else { Target::Machine };
        let mut capture = Capture::new(target);
        let inside = self.capture_class(class, &mut capture);
        let signs = self.class_may_sign(class);
        let own = self.capture_own_location(signs, &mut capture);
        let key = MachineKey {
            class: self.node_key(&inside),
            yields: self.scope().yielded.get(&spawner.group).cloned().flatten(),
            skips: spawner.skips,
            own: own.as_ref().map(RunTime::from_expr),
        };
        // Read these values from the key, so that the machine cannot depend on anything that the
        // key lacks.
        let yields = key.yields.clone();
        let skips = key.skips;
        let own = self.own_location_from_key(key.own.as_ref());
        let (code, env) = class.code();
        let slots = capture.args.iter().zip(capture.part_names());
        let slots = slots.map(|((name, arg), part)| {
            Slot::argument(name.clone(), part, arg.ty.clone(), code.span)
        });
        let scope = Scope::new(slots.collect(), yields);
        let args = capture.args.into_iter().map(|(_, arg)| arg).collect();
        let known = self.spawned.get(&key).copied();
        let id = known.unwrap_or_else(|| self.reserve_machine(self.owner_name(env, ANONYMOUS)));
        let hint = SpawnHint { class: code.span, machine: id, captures: capture.captured };
        self.scope().group_mut(spawner.group).hints.add_spawn(hint);
        if known.is_some() {
            return Ok((id, args));
        }
        self.spawned.insert(key, id);
        self.with_own_location(own, |this| {
            this.build_machine(id, this.class_name(env), scope, code.span, |this| {
                let root = this.node_for_class(&inside, code.span)?;
                let node = this.scope().get(root);
                let ty = node.ty.clone();
                let span = node.span;
                Ok(if skips {
                    this.scope().add_node(Node { form: Form::Skip(root), ty, span })
                } else {
                    root
                })
            })
        })?;
        Ok((id, args))
    }

    /// Builds a machine for the class that `build` returns.
    fn build_machine(
        &mut self,
        id: MachineId,
        class: SmolStr,
        scope: Scope<'a>,
        span: Span,
        build: impl FnOnce(&mut Self) -> Lowered<NodeId>,
    ) -> Lowered<()> {
        self.scopes.push(scope);
        let action = std::mem::take(&mut self.action);
        let constants = std::mem::replace(&mut self.constants, true);
        let made = build(self).and_then(|root| self.finish_machine(root, span));
        (self.action, self.constants) = (action, constants);
        self.scopes.pop();
        let made = made?;
        if let Some((name, machine)) = self.machines.get_mut(id.index()) {
            *machine = Some(ir::Machine { name: name.clone(), class, ..made });
        }
        Ok(())
    }

    /// Generates the actions, placement and variables of a machine whose class graph is complete.
    fn finish_machine(&mut self, mut root: NodeId, span: Span) -> Lowered<ir::Machine> {
        let mut conditions = bool_literal(true, span);
        // Conditions that hold wherever the machine exists need no test in it. Observed classes
        // also exist elsewhere.
        while !self.is_observing()
            && let Form::Guard(condition, inner) = &self.scope().get(root).form
        {
            conditions = conjoin(conditions, condition.clone());
            root = *inner;
        }
        root = self.add_offer_memories(root, &conditions)?;
        root = self.add_observed_classes(root)?;
        let absent = self.halting_condition(root, Time::Start, &BTreeSet::new());
        let placement = conjoin(conditions.clone(), not(absent));
        let start = std::mem::take(&mut self.action);
        self.constants = false;
        let (actions, plan) = self.build_actions(root, &placement)?;
        self.action = start;
        let placement = self.build_placement(placement, &conditions, &plan);
        let vars = self.build_state_vars(&plan)?;
        let scope = self.scope();
        let locals = Vec::new();
        let groups = std::mem::take(&mut scope.groups);
        let yields = scope.yields.clone();
        let start = std::mem::take(&mut self.action);
        let mut machine = ir::Machine {
            name: SmolStr::default(),
            class: SmolStr::default(),
            yields,
            locals,
            placement,
            vars,
            groups,
            actions,
        };
        machine.locals = start.locals;
        Ok(machine)
    }

    /// Returns the expression that decides whether the machine exists at a location: `condition`,
    /// preceded by the expressions that may fail and must be evaluated even if it is false. These
    /// are the constant values of classes and, for the root machine, the initial states of all
    /// classes that exist at the location. `guard` holds for all those classes.
    fn build_placement(&mut self, condition: Expr, guard: &Expr, plan: &Plan) -> Expr {
        let installation = std::mem::take(&mut self.scope().installation).into_iter();
        let first = installation
            .map(|(expr, given)| evaluate_and_discard(expr, given.into_iter().reduce(conjoin)));
        let mut first: Vec<_> = first.collect();
        let is_root = self.scopes.len() == 1;
        if !is_bool_literal(&condition, true) {
            let slots = self.scope().slots.iter().enumerate();
            let slots: Vec<_> =
                slots.map(|(index, slot)| (VarId(index as u32), slot.clone())).collect();
            for (id, slot) in slots {
                let Some(init) = slot.init.filter(Expr::may_fault) else { continue };
                if !slot.is_state {
                    let given = slot.given.into_iter().reduce(conjoin);
                    match given {
                        // It is computed together with the variables.
                        Some(given) if implies(&given, &condition) => {}
                        given => first.push(evaluate_and_discard(init, given)),
                    }
                    continue;
                }
                let needed =
                    plan.guards.get(&id).cloned().unwrap_or_else(|| bool_literal(true, init.span));
                let needed = conjoin(guard.clone(), needed);
                if is_root && !implies(&needed, &condition) {
                    first.push(evaluate_and_discard(init, Some(needed)));
                }
            }
        }
        let mut placement = first.into_iter().rev().fold(condition, |rest, first| {
            let span = first.span;
            let kind = ExprKind::Let(ir::Pat::Wild, first.into(), rest.into());
            Expr::new(kind, Ty::Bool, span)
        });
        self.inline_constants(&mut placement);
        dedup_disjuncts(placement)
    }

    /// Replaces the variables in `expr` by their initial values, because the condition is evaluated
    /// before the variables exist.
    fn inline_constants(&mut self, expr: &mut Expr) {
        while let ExprKind::When(id) = expr.kind {
            let Some(init) = self.scope().slot(id).init.clone() else { break };
            *expr = init;
        }
        for part in ir::visit::parts_mut(expr) {
            self.inline_constants(part);
        }
    }

    /// Converts the slots of the machine under construction to IR state variables with unique
    /// names.
    fn build_state_vars(&mut self, plan: &Plan) -> Lowered<Vec<ir::StateVar>> {
        let guards: Vec<_> = (0..self.scope().slots.len() as u32)
            .map(|index| self.initialiser_guard(VarId(index), plan))
            .collect();
        let slots = std::mem::take(&mut self.scope().slots);
        let mut vars = Vec::new();
        let mut names = Names::default();
        for ((slot, guard), id) in slots.into_iter().zip(guards).zip(0..) {
            let init = slot.init.map(|init| self.guard_initialiser(init, guard.as_ref()));
            let (init, ty) = match (init, slot.is_bag) {
                (Some(init), true) => {
                    let ty = Ty::Bag(slot.ty.into());
                    let span = init.span;
                    (Some(Expr::new(ExprKind::Bag(vec![init]), ty.clone(), span)), ty)
                }
                (init, _) => (init, slot.ty),
            };
            vars.push(ir::StateVar {
                name: names.reserve_unique(slot.name),
                parts: slot.parts,
                fields: Vec::new(),
                ty,
                init,
                is_volatile: self.scope().resets.contains_key(&VarId(id)),
                doc: slot.doc,
                span: slot.span,
            });
        }
        Ok(vars)
    }

    /// Returns the condition under which the initial value of the variable `id` is computed, or
    /// `None` if it always is. Variables in the condition are replaced by their values, because
    /// they may be initialised after `id`.
    fn initialiser_guard(&mut self, id: VarId, plan: &Plan) -> Option<Expr> {
        let given = self.scope().slot(id).given.iter().cloned().reduce(conjoin);
        let mut guard = plan.guards.get(&id).cloned().or(given)?;
        plan.simplify_condition(&mut guard, &[]);
        self.inline_constants(&mut guard);
        Some(guard)
    }

    /// If `init` may fail at run time, wraps it as `if guard then init else placeholder`, so that
    /// it is computed only where its class exists.
    fn guard_initialiser(&mut self, init: Expr, guard: Option<&Expr>) -> Expr {
        match guard {
            Some(guard) if init.may_fault() && !is_bool_literal(guard, true) => {
                match self.placeholder_value(&init.ty, init.span, &mut Vec::new()) {
                    Some(unused) => {
                        let ty = init.ty.clone();
                        let span = init.span;
                        let kind = ExprKind::If(guard.clone().into(), init.into(), unused.into());
                        Expr::new(kind, ty, span)
                    }
                    None => init,
                }
            }
            _ => init,
        }
    }

    /// Returns an arbitrary value of type `ty` for a variable that is never read, or `None` if none
    /// can be constructed. `within` lists the data types that enclose `ty`.
    fn placeholder_value(&self, ty: &Ty, span: Span, within: &mut Vec<SmolStr>) -> Option<Expr> {
        let kind = match ty {
            Ty::Unit => ExprKind::Unit,
            Ty::Bool => ExprKind::Bool(false),
            Ty::Int => ExprKind::Int(0),
            Ty::Real => ExprKind::Real("0.0".into()),
            Ty::Str => ExprKind::Str(SmolStr::default()),
            Ty::Tok => ExprKind::Tok("unused".into()),
            Ty::Loc => ExprKind::SelfLoc,
            Ty::Tuple(types) | Ty::Record(_, types) => ExprKind::Tuple(
                types
                    .iter()
                    .map(|ty| self.placeholder_value(ty, span, within))
                    .collect::<Option<_>>()?,
            ),
            Ty::List(_) => ExprKind::List(Vec::new()),
            Ty::Bag(_) => ExprKind::Bag(Vec::new()),
            Ty::Map(..) => ExprKind::Primitive(ir::Primitive::MapEmpty, Vec::new()),
            Ty::Sum(left, right) => match self.placeholder_value(left, span, within) {
                Some(left) => ExprKind::Inl(left.into()),
                None => ExprKind::Inr(self.placeholder_value(right, span, within)?.into()),
            },
            Ty::Function(_, to) => {
                ExprKind::Lambda(ir::Pat::Wild, self.placeholder_value(to, span, within)?.into())
            }
            Ty::Signed(content) => {
                let signer = Expr::new(ExprKind::SelfLoc, Ty::Loc, span);
                ExprKind::Primitive(
                    ir::Primitive::Sign,
                    vec![signer, self.placeholder_value(content, span, within)?],
                )
            }
            Ty::Digest => {
                let unit = Expr::new(ExprKind::Unit, Ty::Unit, span);
                ExprKind::Primitive(ir::Primitive::Digest, vec![unit])
            }
            Ty::Named(name) if !within.contains(name) => {
                let def = self.types.defs.iter().find(|def| def.name == *name)?;
                let constructors = match &def.kind {
                    ir::TypeKind::Data(constructors) => constructors,
                    ir::TypeKind::Abstract(shown) => {
                        return self.placeholder_value(shown, span, within);
                    }
                    ir::TypeKind::Parameter => return None,
                };
                within.push(name.clone());
                let mut made = constructors.iter().filter_map(|(constructor, ty)| {
                    let argument = self.placeholder_value(ty, span, within)?;
                    Some(ExprKind::Data(constructor.clone(), argument.into()))
                });
                let made = made.next();
                within.pop();
                made?
            }
            Ty::Named(_) | Ty::Msg => return None,
        };
        Some(Expr::new(kind, ty.clone(), span))
    }
}
