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
    /// Returns the machine whose code is being checked, or an error if there is none.
    fn current_machine(&self) -> Result<&'a Machine, String> {
        self.machine.ok_or_else(|| "a statement outside any machine".to_owned())
    }

    pub(super) fn check_block(&self, block: &[Stmt], path: &mut Path) -> Result<(), String> {
        block.iter().try_for_each(|stmt| self.check_stmt(stmt, path))
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn check_stmt(&self, stmt: &Stmt, path: &mut Path) -> Result<(), String> {
        if self.reads == Reads::Offer {
            self.check_offer_stmt(stmt)?;
        }
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                self.check_expr(value, &value.ty, path)?;
                self.bind_pattern(pat, &value.ty, path)
            }
            StmtKind::If(condition, yes, no) => {
                self.check_expr(condition, &Ty::Bool, path)?;
                path.check_branches([yes, no], |block, path| self.check_block(block, path))
            }
            StmtKind::Case(value, arms) => {
                self.check_expr(value, &value.ty, path)?;
                self.check_arms_complete(&value.ty, arms.iter().map(|(shape, _)| shape))?;
                path.check_branches(arms, |(shape, block), path| {
                    self.bind_shape(shape, &value.ty, path)?;
                    self.check_block(block, path)
                })
            }
            StmtKind::For(pat, bag, block) => self.check_for_loop(pat, bag, block, path),
            StmtKind::Set(id, value) => self.check_assignment(*id, value, path),
            StmtKind::Send { delay, to, message, body, signed: _ } => {
                require(
                    self.current_machine()?.yields.is_none(),
                    "a machine that yields sends a message",
                )?;
                if let Some(delay) = delay {
                    self.check_expr(delay, &Ty::Int, path)?;
                }
                self.check_expr(to, &Ty::Loc, path)?;
                let declared = self.system.messages.get(message.index());
                let declared = declared.ok_or_else(|| format!("{message:?} names no message"))?;
                let is_action = declared.direction == Direction::Action;
                require(!is_action || self.reads == Reads::Offer, "an action is sent")?;
                self.check_expr(body, &declared.ty, path)
            }
            StmtKind::Perform(instruction) => {
                require(
                    self.current_machine()?.yields.is_none(),
                    "a machine that yields sends a message",
                )?;
                self.check_expr(instruction, &Ty::instruction(), path)
            }
            StmtKind::Yield(value) => match &self.current_machine()?.yields {
                Some(ty) => self.check_expr(value, ty, path),
                None => Err("a machine that sends yields a value".to_owned()),
            },
            StmtKind::Spawn { group, machine, at, args } => {
                self.check_spawn(*group, *machine, at.as_ref(), args, path)
            }
            StmtKind::Step { group, message, into } => {
                self.check_step(*group, message.as_ref(), *into, path)
            }
            StmtKind::Stop => Ok(()),
            StmtKind::InPlace(change) => self.check_in_place_stmt(change, path),
        }
    }

    /// Checks the number and the types of the operands of the in-place statement `change`.
    fn check_in_place_stmt(&self, change: &InPlace, path: &mut Path) -> Result<(), String> {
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
                return self.bind_pattern(pat, &local.ty, path);
            }
            InPlace::Initialise { local, .. } => {
                require(matches!(local.kind, ExprKind::Local(_)), "no local is initialised")?;
                vec![&local.ty, &local.ty]
            }
            InPlace::Write { place, edit, operands, save } => {
                let ty = &place.ty;
                require(Place::from_expr(place).is_some(), "a write has no place")?;
                require(
                    *save != Save::OnEntry || ty.is_plain(),
                    "a large value is saved on entry",
                )?;
                match (edit, ty) {
                    (Edit::Assign, _) => vec![ty, ty],
                    (Edit::Append, Ty::List(_) | Ty::Bag(_))
                        if let [more] = &operands[..]
                            && more.ty.element_type() == ty.element_type() =>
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
        change
            .exprs()
            .into_iter()
            .zip(types)
            .try_for_each(|(expr, ty)| self.check_expr(expr, ty, path))
    }

    /// Checks that `stmt` is allowed in an offer, whose only effect is to send unsigned actions to
    /// the machine itself (rule 11).
    fn check_offer_stmt(&self, stmt: &Stmt) -> Result<(), String> {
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

    /// Checks a `for` loop, whose body must not set a variable, step a group or halt the machine
    /// (rule 7).
    fn check_for_loop(
        &self,
        pat: &Pat,
        bag: &Expr,
        block: &[Stmt],
        path: &mut Path,
    ) -> Result<(), String> {
        let element = bag.ty.element_type();
        let element =
            element.ok_or_else(|| "a loop over something that has no elements".to_owned())?;
        self.check_expr(bag, &bag.ty, path)?;
        let mut once = true;
        visit::each_stmt(block, &mut |stmt| {
            once &=
                !matches!(stmt.kind, StmtKind::Set(..) | StmtKind::Step { .. } | StmtKind::Stop);
        });
        require(once, "a loop sets a variable, steps a group or halts the machine")?;
        path.check_in_scope(|path| {
            self.bind_pattern(pat, element, path)?;
            self.check_block(block, path)
        })
    }

    /// Checks an assignment to the variable `id`, which must not be an argument, set already, or
    /// read *after* already (rule 5).
    fn check_assignment(&self, id: VarId, value: &Expr, path: &mut Path) -> Result<(), String> {
        let var = self.current_machine()?.vars.get(id.index());
        let var = var.ok_or_else(|| format!("{id:?} names no variable"))?;
        require(var.init.is_some(), "an argument is set")?;
        self.check_expr(value, &var.ty, path)?;
        require(!path.uses.read_after.contains(&id), "a variable is set after it is read after")?;
        require(path.uses.set.insert(id), "a variable is set twice")
    }

    fn check_spawn(
        &self,
        group: GroupId,
        machine: MachineId,
        at: Option<&Expr>,
        args: &[Expr],
        path: &mut Path,
    ) -> Result<(), String> {
        let group = self.current_machine()?.groups.get(group.index());
        let group = group.ok_or_else(|| "a spawn in no group".to_owned())?;
        require(
            group.machines.contains(&machine),
            "a spawn of a machine that is not of its group",
        )?;
        let kind = self.system.machines.get(machine.index());
        let kind = kind.ok_or_else(|| format!("{machine:?} names no machine"))?;
        if let Some(at) = at {
            self.check_expr(at, &Ty::Loc, path)?;
        }
        let wanted = kind.vars.iter().take(kind.argument_count());
        require(wanted.len() == args.len(), "a spawn with more or fewer arguments than it needs")?;
        args.iter().zip(wanted).try_for_each(|(arg, var)| self.check_expr(arg, &var.ty, path))
    }

    /// Checks a step of `group`: the type of its `message`, and that the values that the group
    /// yields fit `into` or the current machine (rule 9).
    fn check_step(
        &self,
        group: GroupId,
        message: Option<&Expr>,
        into: Option<LocalId>,
        path: &mut Path,
    ) -> Result<(), String> {
        let machine = self.current_machine()?;
        let group = machine.groups.get(group.index());
        let group = group.ok_or_else(|| "a step of no group".to_owned())?;
        if let Some(message) = message {
            self.check_expr(message, &Ty::Msg, path)?;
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
