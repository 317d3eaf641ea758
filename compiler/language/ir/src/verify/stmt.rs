//! The rules for statements.

use super::{Checker, Path, Reads, require};
use crate::expr::{Expr, ExprKind, Pat};
use crate::place::Place;
use crate::system::{
    Direction, Edit, GroupId, InPlace, LocalId, Machine, MachineId, Save, Stmt, StmtKind, VarId,
};
use crate::ty::Ty;
use crate::visit;

impl<'a> Checker<'a> {
    fn own(&self) -> Result<&'a Machine, String> {
        self.machine.ok_or_else(|| "a statement outside any machine".to_owned())
    }

    pub(super) fn block(&self, block: &[Stmt], path: &mut Path) -> Result<(), String> {
        block.iter().try_for_each(|stmt| self.stmt(stmt, path))
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn stmt(&self, stmt: &Stmt, path: &mut Path) -> Result<(), String> {
        if self.reads == Reads::Offer {
            self.offer(stmt)?;
        }
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                self.expr(value, &value.ty, path)?;
                self.bind(pat, &value.ty, path)
            }
            StmtKind::If(condition, yes, no) => {
                self.expr(condition, &Ty::Bool, path)?;
                path.alternatives([yes, no], |block, path| self.block(block, path))
            }
            StmtKind::Case(value, arms) => {
                self.expr(value, &value.ty, path)?;
                self.shapes(&value.ty, arms.iter().map(|(shape, _)| shape))?;
                path.alternatives(arms, |(shape, block), path| {
                    self.bind_shape(shape, &value.ty, path)?;
                    self.block(block, path)
                })
            }
            StmtKind::For(pat, bag, block) => self.each(pat, bag, block, path),
            StmtKind::Set(id, value) => self.set(*id, value, path),
            StmtKind::Send { delay, to, message, body, signed: _ } => {
                require(self.own()?.yields.is_none(), "a machine that yields sends a message")?;
                if let Some(delay) = delay {
                    self.expr(delay, &Ty::Int, path)?;
                }
                self.expr(to, &Ty::Loc, path)?;
                let declared = self.system.messages.get(message.index());
                let declared = declared.ok_or_else(|| format!("{message:?} names no message"))?;
                let is_action = declared.direction == Direction::Action;
                require(!is_action || self.reads == Reads::Offer, "an action is sent")?;
                self.expr(body, &declared.ty, path)
            }
            StmtKind::Perform(instruction) => {
                require(self.own()?.yields.is_none(), "a machine that yields sends a message")?;
                self.expr(instruction, &Ty::instruction(), path)
            }
            StmtKind::Yield(value) => match &self.own()?.yields {
                Some(ty) => self.expr(value, ty, path),
                None => Err("a machine that sends yields a value".to_owned()),
            },
            StmtKind::Spawn { group, machine, at, args } => {
                self.spawn(*group, *machine, at.as_ref(), args, path)
            }
            StmtKind::Step { group, message, into } => {
                self.step(*group, message.as_ref(), *into, path)
            }
            StmtKind::Stop => Ok(()),
            StmtKind::InPlace(change) => self.in_place(change, path),
        }
    }

    fn in_place(&self, change: &InPlace, path: &mut Path) -> Result<(), String> {
        let types: Vec<&Ty> = match change {
            InPlace::Run(id, _) => {
                let procedure = self.system.procedures.get(id.index());
                let procedure = procedure.ok_or_else(|| format!("{id:?} names no procedure"))?;
                let function = &self.system[procedure.function];
                function.locals.iter().take(function.params).map(|param| &param.ty).collect()
            }
            InPlace::Narrow(place) => vec![&place.ty],
            InPlace::Declare(pat) => {
                let Pat::Local(id) = pat else { return Err("no local is declared".to_owned()) };
                let local = self.locals.get(id.index());
                let local = local.ok_or_else(|| format!("{id:?} names no local"))?;
                return self.bind(pat, &local.ty, path);
            }
            InPlace::Initialise { local, .. } => {
                require(matches!(local.kind, ExprKind::Local(_)), "no local is initialised")?;
                vec![&local.ty, &local.ty]
            }
            InPlace::Write { place, edit, operands, save } => {
                let ty = &place.ty;
                require(Place::of(place).is_some(), "a write has no place")?;
                require(
                    *save != Save::OnEntry || ty.is_plain(),
                    "a large value is saved on entry",
                )?;
                match (edit, ty) {
                    (Edit::Assign, _) => vec![ty, ty],
                    (Edit::Append, Ty::List(_) | Ty::Bag(_))
                        if let [more] = &operands[..]
                            && more.ty.element() == ty.element() =>
                    {
                        vec![&more.ty, ty]
                    }
                    (Edit::Take | Edit::Drop, Ty::List(_)) => vec![&Ty::Int, ty],
                    (Edit::Insert, Ty::Map(key, value)) => vec![key, value, ty],
                    (Edit::Remove | Edit::ReplaceKey, Ty::Map(part, _))
                    | (Edit::Prepend, Ty::List(part) | Ty::Bag(part)) => {
                        vec![part, ty]
                    }
                    _ => return Err(format!("{edit:?} cannot change a value of {ty}")),
                }
            }
        };
        require(change.exprs().len() == types.len(), "a wrong number of operands")?;
        change.exprs().into_iter().zip(types).try_for_each(|(expr, ty)| self.expr(expr, ty, path))
    }

    /// Rule 11 for a statement.
    fn offer(&self, stmt: &Stmt) -> Result<(), String> {
        let allowed = match &stmt.kind {
            StmtKind::Let(..) | StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..) => true,
            StmtKind::Send { to, message, signed, .. } => {
                let declared = self.system.messages.get(message.index());
                let is_action =
                    declared.is_none_or(|declared| declared.direction == Direction::Action);
                is_action && to.kind == ExprKind::SelfLoc && !signed
            }
            _ => false,
        };
        require(allowed, "more than offering actions to itself")
    }

    fn each(&self, pat: &Pat, bag: &Expr, block: &[Stmt], path: &mut Path) -> Result<(), String> {
        let element = bag.ty.element();
        let element =
            element.ok_or_else(|| "a loop over something that has no elements".to_owned())?;
        self.expr(bag, &bag.ty, path)?;
        let mut once = true;
        visit::each_stmt(block, &mut |stmt| {
            once &=
                !matches!(stmt.kind, StmtKind::Set(..) | StmtKind::Step { .. } | StmtKind::Stop);
        });
        require(once, "a loop sets a variable, steps a group or halts the machine")?;
        path.scoped(|path| {
            self.bind(pat, element, path)?;
            self.block(block, path)
        })
    }

    fn set(&self, id: VarId, value: &Expr, path: &mut Path) -> Result<(), String> {
        let var = self.own()?.vars.get(id.index());
        let var = var.ok_or_else(|| format!("{id:?} names no variable"))?;
        require(var.init.is_some(), "an argument is set")?;
        self.expr(value, &var.ty, path)?;
        require(!path.uses.read_after.contains(&id), "a variable is set after it is read after")?;
        require(path.uses.set.insert(id), "a variable is set twice")
    }

    fn spawn(
        &self,
        group: GroupId,
        machine: MachineId,
        at: Option<&Expr>,
        args: &[Expr],
        path: &mut Path,
    ) -> Result<(), String> {
        let group = self.own()?.groups.get(group.index());
        let group = group.ok_or_else(|| "a spawn in no group".to_owned())?;
        require(
            group.machines.contains(&machine),
            "a spawn of a machine that is not of its group",
        )?;
        let kind = self.system.machines.get(machine.index());
        let kind = kind.ok_or_else(|| format!("{machine:?} names no machine"))?;
        if let Some(at) = at {
            self.expr(at, &Ty::Loc, path)?;
        }
        let wanted = kind.vars.iter().take(kind.arguments());
        require(wanted.len() == args.len(), "a spawn with more or fewer arguments than it needs")?;
        args.iter().zip(wanted).try_for_each(|(arg, var)| self.expr(arg, &var.ty, path))
    }

    fn step(
        &self,
        group: GroupId,
        message: Option<&Expr>,
        into: Option<LocalId>,
        path: &mut Path,
    ) -> Result<(), String> {
        let machine = self.own()?;
        let group = machine.groups.get(group.index());
        let group = group.ok_or_else(|| "a step of no group".to_owned())?;
        if let Some(message) = message {
            self.expr(message, &Ty::Msg, path)?;
        }
        let kind = group.machines.first().and_then(|id| self.system.machines.get(id.index()));
        let yields = kind.map(|kind| &kind.yields);
        match (into, yields) {
            (Some(local), Some(Some(ty))) => {
                self.bind_local(local, &Ty::Bag(ty.clone().into()), path)
            }
            (Some(_), Some(None)) => Err("names what machines yield that send".to_owned()),
            (None, Some(yields)) => require(
                *yields == machine.yields,
                "machines yield something else than the one around",
            ),
            // A group without machines yields an empty bag of any type.
            (Some(local), None) => {
                let ty = self.locals.get(local.index()).map(|local| local.ty.clone());
                self.bind_local(local, &ty.unwrap_or(Ty::Unit), path)
            }
            (None, None) => Ok(()),
        }
    }
}
