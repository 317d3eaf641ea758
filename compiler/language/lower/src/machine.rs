//! Builds machines: their classes, variables and placements.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_hir as hir;
use evc_ir::hints::SpawnHint;
use evc_ir::{self as ir, Expr, ExprKind, GroupId, MachineId, Ty, VarId};
use smol_str::SmolStr;

use crate::classes::constants::computed;
use crate::classes::halting::Time;
use crate::classes::plan::Plan;
use crate::classes::scope::{Scope, Slot};
use crate::classes::{Form, Node, NodeId};
use crate::conditions::{both, distinct, implies, is, not, truth};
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
    /// The machine under construction.
    pub(crate) fn scope(&mut self) -> &mut Scope<'a> {
        self.scopes.last_mut().expect("classes are only met inside a machine")
    }

    /// The name of the definition that an expression belongs to.
    pub(crate) fn owner_name(&self, env: &Env<'a>, otherwise: &str) -> SmolStr {
        env.owner.map_or_else(|| otherwise.into(), |def| self.hir[def].declared_name().into())
    }

    /// The type of the bag of values that a group yields.
    pub(crate) fn yielded(&mut self, group: GroupId) -> Ty {
        let ty = self.scope().yielded.get(&group).cloned().flatten();
        Ty::Bag(ty.unwrap_or(Ty::Unit).into())
    }

    /// The machine of the main class.
    pub(crate) fn root(&mut self, main: &'a hir::Expr) -> Lowered<MachineId> {
        let name = self.hir.name.clone().unwrap_or_else(|| "main".into());
        let id = self.reserve(name.clone());
        let build = |this: &mut Self| this.class(main, &Default::default());
        self.machine(id, name, Scope::new(Vec::new(), None), main.span, build)?;
        Ok(id)
    }

    /// Reserves the name and id of a machine.
    fn reserve(&mut self, name: SmolStr) -> MachineId {
        self.machines.push((self.machine_names.take(name), None));
        MachineId(self.machines.len() as u32 - 1)
    }

    /// The machine for a spawned class, and its arguments.
    pub(crate) fn spawned(
        &mut self,
        class: &ClassValue<'a>,
        spawner: &Spawner,
    ) -> Lowered<(MachineId, Vec<Expr>)> {
        let target = if spawner.at.is_some() { Target::Elsewhere } else { Target::Machine };
        let mut capture = Capture::new(target);
        let inside = self.capture_class(class, &mut capture);
        let signs = self.class_signs(class);
        let own = self.captured_own(signs, &mut capture);
        let key = MachineKey {
            class: self.node_key(&inside),
            yields: self.scope().yielded.get(&spawner.group).cloned().flatten(),
            skips: spawner.skips,
            own: own.as_ref().map(RunTime::of),
        };
        // The machine is built from the key, so that the key cannot lack one of these.
        let yields = key.yields.clone();
        let skips = key.skips;
        let own = self.own_inside(key.own.as_ref());
        let (code, env) = class.code();
        let slots = capture.args.iter().zip(capture.part_names());
        let slots = slots.map(|((name, arg), part)| {
            Slot::argument(name.clone(), part, arg.ty.clone(), code.span)
        });
        let scope = Scope::new(slots.collect(), yields);
        let args = capture.args.into_iter().map(|(_, arg)| arg).collect();
        let known = self.spawned.get(&key).copied();
        let id = known.unwrap_or_else(|| self.reserve(self.owner_name(env, ANONYMOUS)));
        let hint = SpawnHint { class: code.span, machine: id, captures: capture.captured };
        self.scope().group_mut(spawner.group).hints.add_spawn(hint);
        if known.is_some() {
            return Ok((id, args));
        }
        self.spawned.insert(key, id);
        self.with_own(own, |this| {
            this.machine(id, this.class_name(env), scope, code.span, |this| {
                let root = this.node(&inside, code.span)?;
                let node = this.scope().get(root);
                let ty = node.ty.clone();
                let span = node.span;
                Ok(match skips {
                    true => this.scope().push(Node { form: Form::Skip(root), ty, span }),
                    false => root,
                })
            })
        })?;
        Ok((id, args))
    }

    /// Builds a machine for the class that `build` returns.
    fn machine(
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
        let made = build(self).and_then(|root| self.finished(root, span));
        (self.action, self.constants) = (action, constants);
        self.scopes.pop();
        let made = made?;
        if let Some((name, machine)) = self.machines.get_mut(id.index()) {
            *machine = Some(ir::Machine { name: name.clone(), class, ..made });
        }
        Ok(())
    }

    /// Completes a machine whose class graph is complete.
    fn finished(&mut self, mut root: NodeId, span: Span) -> Lowered<ir::Machine> {
        let mut conditions = truth(true, span);
        // Conditions that hold wherever the machine exists need no test in it. Observed classes
        // also exist elsewhere.
        while !self.is_observing()
            && let Form::Guard(condition, inner) = &self.scope().get(root).form
        {
            conditions = both(conditions, condition.clone());
            root = *inner;
        }
        root = self.remembering(root, &conditions)?;
        root = self.observing(root)?;
        let absent = self.halted(root, Time::Start, &BTreeSet::new());
        let placement = both(conditions.clone(), not(absent));
        let start = std::mem::take(&mut self.action);
        self.constants = false;
        let (actions, plan) = self.actions(root, &placement)?;
        self.action = start;
        let placement = self.placement(placement, &conditions, &plan);
        let vars = self.vars(&plan)?;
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

    /// The condition under which the machine exists. If the condition can be false, the result also
    /// evaluates the expressions that may fault and must be evaluated in any case. These are the
    /// constant values of classes and, for the root, the initial states of all classes that exist
    /// at the location (`guard` holds for all these classes).
    fn placement(&mut self, condition: Expr, guard: &Expr, plan: &Plan) -> Expr {
        let installation = std::mem::take(&mut self.scope().installation).into_iter();
        let first =
            installation.map(|(expr, given)| computed(expr, given.into_iter().reduce(both)));
        let mut first: Vec<_> = first.collect();
        let is_root = self.scopes.len() == 1;
        if !is(&condition, true) {
            let slots = self.scope().slots.iter().enumerate();
            let slots: Vec<_> =
                slots.map(|(index, slot)| (VarId(index as u32), slot.clone())).collect();
            for (id, slot) in slots {
                let Some(init) = slot.init.filter(Expr::may_fault) else { continue };
                if !slot.is_state {
                    let given = slot.given.into_iter().reduce(both);
                    match given {
                        // It is computed together with the variables.
                        Some(given) if implies(&given, &condition) => {}
                        given => first.push(computed(init, given)),
                    }
                    continue;
                }
                let needed =
                    plan.guards.get(&id).cloned().unwrap_or_else(|| truth(true, init.span));
                let needed = both(guard.clone(), needed);
                if is_root && !implies(&needed, &condition) {
                    first.push(computed(init, Some(needed)));
                }
            }
        }
        let mut placement = first.into_iter().rev().fold(condition, |rest, first| {
            let span = first.span;
            let kind = ExprKind::Let(ir::Pat::Wild, first.into(), rest.into());
            Expr::new(kind, Ty::Bool, span)
        });
        self.inline_constants(&mut placement);
        distinct(placement)
    }

    /// Replaces variables in a condition that is evaluated before they exist.
    fn inline_constants(&mut self, expr: &mut Expr) {
        while let ExprKind::When(id) = expr.kind {
            let Some(init) = self.scope().slot(id).init.clone() else { break };
            *expr = init;
        }
        for part in ir::visit::parts_mut(expr) {
            self.inline_constants(part);
        }
    }

    /// The state variables.
    fn vars(&mut self, plan: &Plan) -> Lowered<Vec<ir::StateVar>> {
        let guards: Vec<_> = (0..self.scope().slots.len() as u32)
            .map(|index| self.computed_where(VarId(index), plan))
            .collect();
        let slots = std::mem::take(&mut self.scope().slots);
        let mut vars = Vec::new();
        let mut names = Names::default();
        for ((slot, guard), id) in slots.into_iter().zip(guards).zip(0..) {
            let init = slot.init.map(|init| self.guarded(init, guard.as_ref()));
            let (init, ty) = match (init, slot.is_bag) {
                (Some(init), true) => {
                    let ty = Ty::Bag(slot.ty.into());
                    let span = init.span;
                    (Some(Expr::new(ExprKind::Bag(vec![init]), ty.clone(), span)), ty)
                }
                (init, _) => (init, slot.ty),
            };
            vars.push(ir::StateVar {
                name: names.take(slot.name),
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

    /// The condition under which the initial value of a variable is computed; `None` if always. A
    /// variable that stores a condition on the location may come after the variables that depend on
    /// it, so it is replaced by its value.
    fn computed_where(&mut self, id: VarId, plan: &Plan) -> Option<Expr> {
        let given = self.scope().slot(id).given.iter().cloned().reduce(both);
        let mut guard = plan.guards.get(&id).cloned().or(given)?;
        plan.forget(&mut guard, &[]);
        self.inline_constants(&mut guard);
        Some(guard)
    }

    /// An initial value that is computed only if its class exists.
    fn guarded(&mut self, init: Expr, guard: Option<&Expr>) -> Expr {
        match guard {
            Some(guard) if init.may_fault() && !is(guard, true) => {
                match self.unused(&init.ty, init.span, &mut Vec::new()) {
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

    /// Any value of a type, for a variable that is never read; `None` if there is no way to
    /// construct one. `within` lists the data types that enclose `ty`.
    fn unused(&self, ty: &Ty, span: Span, within: &mut Vec<SmolStr>) -> Option<Expr> {
        let kind = match ty {
            Ty::Unit => ExprKind::Unit,
            Ty::Bool => ExprKind::Bool(false),
            Ty::Int => ExprKind::Int(0),
            Ty::Real => ExprKind::Real("0.0".into()),
            Ty::Str => ExprKind::Str(SmolStr::default()),
            Ty::Tok => ExprKind::Tok("unused".into()),
            Ty::Loc => ExprKind::SelfLoc,
            Ty::Tuple(types) | Ty::Record(_, types) => ExprKind::Tuple(
                types.iter().map(|ty| self.unused(ty, span, within)).collect::<Option<_>>()?,
            ),
            Ty::List(_) => ExprKind::List(Vec::new()),
            Ty::Bag(_) => ExprKind::Bag(Vec::new()),
            Ty::Map(..) => ExprKind::Primitive(ir::Primitive::MapEmpty, Vec::new()),
            Ty::Sum(left, right) => match self.unused(left, span, within) {
                Some(left) => ExprKind::Inl(left.into()),
                None => ExprKind::Inr(self.unused(right, span, within)?.into()),
            },
            Ty::Function(_, to) => {
                ExprKind::Lambda(ir::Pat::Wild, self.unused(to, span, within)?.into())
            }
            Ty::Signed(content) => {
                let signer = Expr::new(ExprKind::SelfLoc, Ty::Loc, span);
                ExprKind::Primitive(
                    ir::Primitive::Sign,
                    vec![signer, self.unused(content, span, within)?],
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
                    ir::TypeKind::Abstract(shown) => return self.unused(shown, span, within),
                    ir::TypeKind::Parameter => return None,
                };
                within.push(name.clone());
                let mut made = constructors.iter().filter_map(|(constructor, ty)| {
                    let argument = self.unused(ty, span, within)?;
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
