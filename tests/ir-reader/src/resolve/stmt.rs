//! Resolves statements.

use super::scope::Scope;
use crate::tree::{self, Name, Node};
use evc_ir::expr::Expr;
use evc_ir::system::{Stmt, StmtKind};
use evc_ir::ty::Ty;

impl Scope<'_, '_> {
    /// The statements of a block, whose bindings are visible in the block.
    pub fn block(&mut self, block: &[tree::Stmt]) -> Option<Vec<Stmt>> {
        self.inside(|own| {
            let stmts: Vec<_> = block.iter().map(|stmt| own.stmt(stmt)).collect();
            stmts.into_iter().collect()
        })
    }

    fn stmt(&mut self, stmt: &tree::Stmt) -> Option<Stmt> {
        let kind = match &stmt.kind {
            tree::StmtKind::Let(pat, value) => {
                let value = self.infer(value);
                let pat = self.bind(pat, value.as_ref().map(|value| &value.ty));
                StmtKind::Let(pat?, value?)
            }
            tree::StmtKind::If(condition, yes, no) => {
                let condition = self.expr(condition, Some(&Ty::Bool));
                let yes = self.block(yes);
                let no = self.block(no);
                StmtKind::If(condition?, yes?, no?)
            }
            tree::StmtKind::Case(value, arms) => self.case_stmt(value, arms)?,
            tree::StmtKind::For(pat, bag, block) => {
                let bag = self.elements(bag);
                let (pat, block) = self.inside(|own| {
                    let element = bag.as_ref().and_then(|bag| bag.ty.element());
                    (own.bind(pat, element), own.block(block))
                });
                StmtKind::For(pat?, bag?, block?)
            }
            tree::StmtKind::Set(name, value) => {
                let (id, ty) = self.var(name)?;
                StmtKind::Set(id, self.expr(value, Some(&ty))?)
            }
            tree::StmtKind::Send { signed, message, body, to, delay } => {
                let message = self.message(message);
                let body = message.and_then(|(_, ty)| self.expr(body, Some(ty)));
                let to = self.expr(to, Some(&Ty::Loc));
                let delay = self.optional(delay.as_ref(), &Ty::Int);
                let (message, _) = message?;
                StmtKind::Send { delay: delay?, to: to?, message, body: body?, signed: *signed }
            }
            tree::StmtKind::Perform(value) => {
                StmtKind::Perform(self.expr(value, Some(&Ty::instruction()))?)
            }
            tree::StmtKind::Yield(value) => {
                match self.around.machine.and_then(|machine| machine.yields.as_ref()) {
                    Some(ty) => StmtKind::Yield(self.expr(value, Some(ty))?),
                    None => StmtKind::Yield(self.infer(value)?),
                }
            }
            tree::StmtKind::Spawn { machine, args, at, group } => {
                self.spawn(machine, args, at.as_ref(), group)?
            }
            tree::StmtKind::Step { group, message, into } => {
                self.step(group, message.as_ref(), into.as_ref())?
            }
            tree::StmtKind::Stop => StmtKind::Stop,
        };
        Some(Stmt { kind, span: stmt.span })
    }

    /// An optional expression. The outer `None` means an error.
    fn optional(&mut self, node: Option<&Node>, ty: &Ty) -> Option<Option<Expr>> {
        match node {
            Some(node) => self.expr(node, Some(ty)).map(Some),
            None => Some(None),
        }
    }

    fn case_stmt(
        &mut self,
        value: &Node,
        arms: &[(tree::Shape, Vec<tree::Stmt>)],
    ) -> Option<StmtKind> {
        let value = self.infer(value);
        let mut found = Vec::new();
        for (shape, block) in arms {
            let (shape, block) = self.inside(|own| {
                let shape = own.bind_shape(shape, value.as_ref().map(|value| &value.ty));
                (shape, own.block(block))
            });
            found.push(shape.and_then(|shape| Some((shape, block?))));
        }
        Some(StmtKind::Case(value?, found.into_iter().collect::<Option<_>>()?))
    }

    fn spawn(
        &mut self,
        machine: &Name,
        args: &[Node],
        at: Option<&Node>,
        group: &Name,
    ) -> Option<StmtKind> {
        let group = self.group(group);
        let Some((id, kind)) = self.tables.machine(&machine.text) else {
            return self.report(machine.span, format!("there is no machine `{}`", machine.text));
        };
        let wanted: Vec<_> = kind.vars.iter().take_while(|var| var.init.is_none()).collect();
        if wanted.len() != args.len() {
            return self.count("machine", machine, wanted.len());
        }
        let args: Vec<_> =
            args.iter().zip(wanted).map(|(arg, var)| self.expr(arg, Some(&var.ty))).collect();
        let at = self.optional(at, &Ty::Loc);
        let args = args.into_iter().collect::<Option<_>>()?;
        Some(StmtKind::Spawn { group: group?.0, machine: id, at: at?, args })
    }

    fn step(
        &mut self,
        group: &Name,
        message: Option<&Node>,
        into: Option<&(Name, Option<Ty>)>,
    ) -> Option<StmtKind> {
        let own = self.group(group);
        let message = self.optional(message, &Ty::Msg);
        let into = match into {
            None => None,
            Some((name, said)) => {
                let first = own.and_then(|(_, machines)| machines.first());
                let yields = first.and_then(|first| self.tables.machine(&first.text));
                let yields = yields.and_then(|(_, machine)| machine.yields.clone());
                let ty = said.clone().or(yields.map(|ty| Ty::Bag(ty.into())));
                if ty.is_none() && own.is_some() {
                    let problem = format!("the machines of `{}` yield nothing", group.text);
                    self.report::<()>(group.span, problem);
                }
                Some(self.bind_local(name, ty.as_ref())?)
            }
        };
        Some(StmtKind::Step { group: own?.0, message: message?, into })
    }
}
