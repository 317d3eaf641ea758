//! Spawns machines for classes that are computed at an event.

use evc_base::Span;
use evc_hir as hir;
use evc_ir::{Stmt, StmtKind};

use crate::machine::Spawner;
use crate::program::matching::{Decision, Tree};
use crate::program::value::{ClassValue, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Emits code that spawns a machine for `class`. If an `if` or `case` selects the class, each
    /// branch spawns its own machine.
    pub(crate) fn spawn_class(
        &mut self,
        class: Value<'a>,
        spawner: &Spawner,
        span: Span,
        out: &mut Block,
    ) -> Lowered<()> {
        let Value::Class(class) = class else {
            return Err(self.report_unsupported(span, "this class"));
        };
        self.enter_nested(span)?;
        let (expr, env) = match &*class {
            ClassValue::Choice(expr, env) => (*expr, env),
            ClassValue::Form(..) | ClassValue::Recursive(..) => {
                self.emit_spawn_stmt(&class, spawner, span, out)?;
                self.leave_nested();
                return Ok(());
            }
        };
        let spawned = |this: &mut Self, expr, env, out: &mut Block| {
            let class = this.eval(expr, env, out)?;
            this.spawn_class(class, spawner, span, out)
        };
        match &expr.kind {
            hir::ExprKind::If(condition, yes, no) => {
                let condition = self.eval_to_expr(condition, env, out)?;
                let mut then = Block::new();
                let mut otherwise = Block::new();
                spawned(self, yes, env, &mut then)?;
                spawned(self, no, env, &mut otherwise)?;
                let kind = StmtKind::If(condition, then, otherwise);
                out.push(Stmt { kind, span: expr.span });
            }
            hir::ExprKind::Case(value, arms) => {
                let value = self.eval(value, env, out)?;
                let value = self.bind_once(ANONYMOUS, value, out);
                let tree = self.compile_match(value, arms, env, expr.span)?;
                self.spawn_decision_tree(tree, spawner, span, out)?;
            }
            _ => return Err(self.report_unsupported(span, "this choice of classes")),
        }
        self.leave_nested();
        Ok(())
    }

    /// Emits the branches of the decision tree `tree`, and spawns the class of each arm.
    fn spawn_decision_tree(
        &mut self,
        tree: Tree<'a>,
        spawner: &Spawner,
        span: Span,
        out: &mut Block,
    ) -> Lowered<()> {
        out.extend(tree.first);
        let kind = match tree.decision {
            Decision::Arm(arm, env) => {
                let class = self.eval(arm, &env, out)?;
                return self.spawn_class(class, spawner, span, out);
            }
            Decision::If(test, yes, no) => {
                let mut then = Block::new();
                let mut otherwise = Block::new();
                self.spawn_decision_tree(*yes, spawner, span, &mut then)?;
                self.spawn_decision_tree(*no, spawner, span, &mut otherwise)?;
                StmtKind::If(test, then, otherwise)
            }
            Decision::Case(value, trees) => {
                let mut arms = Vec::new();
                for (shape, tree) in trees {
                    let mut block = Block::new();
                    self.spawn_decision_tree(tree, spawner, span, &mut block)?;
                    arms.push((shape, block));
                }
                StmtKind::Case(value, arms)
            }
        };
        out.push(Stmt { kind, span });
        Ok(())
    }

    /// Emits the `Spawn` statement for `class`, and registers its machine with the spawner's group.
    fn emit_spawn_stmt(
        &mut self,
        class: &ClassValue<'a>,
        spawner: &Spawner,
        span: Span,
        out: &mut Block,
    ) -> Lowered<()> {
        let (machine, args) = self.machine_for_spawn(class, spawner)?;
        let group = spawner.group;
        let at = spawner.at.clone();
        if let Some(group) = self.scope().groups.get_mut(group.index())
            && !group.machines.contains(&machine)
        {
            group.machines.push(machine);
        }
        out.push(Stmt { kind: StmtKind::Spawn { group, machine, at, args }, span });
        Ok(())
    }
}
