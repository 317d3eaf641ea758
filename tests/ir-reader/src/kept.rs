//! The parts of a system that its text form keeps.

use evc_base::{FileId, Span};

use evc_ir::expr::{Expr, Origin};
use evc_ir::locals;
use evc_ir::system::{Header, Stmt, System};
use evc_ir::visit;

const NOWHERE: Span = Span { file: FileId(0), start: 0, end: 0 };

/// A system as its text form keeps it: without source locations, documentation and what nodes and
/// other versions know of it, and with locals numbered in the order in which they are bound. It
/// equals the result of parsing its text and applying this function.
pub fn kept(mut system: System) -> System {
    locals::number(&mut system);
    system.carries.clear();
    system.firsts.clear();
    system.records.clear();
    system.version = 0;
    for param in &mut system.params {
        (param.span, param.doc) = (NOWHERE, None);
    }
    for message in &mut system.messages {
        (message.span, message.doc) = (NOWHERE, None);
        message.is_input = message.direction == evc_ir::Direction::Input;
        message.naturals = None;
        if let Header::Computed(header) = &mut message.header {
            visit::each_mut(header, &mut unplace);
        }
    }
    for function in &mut system.functions {
        (function.span, function.doc) = (NOWHERE, None);
        function.is_recursive = false;
        function.tail_calls.clear();
        visit::each_mut(&mut function.body, &mut unplace);
    }
    for machine in &mut system.machines {
        visit::each_mut(&mut machine.placement, &mut unplace);
        machine.class = Default::default();
        machine.groups.iter_mut().for_each(|group| group.parts.clear());
        for var in &mut machine.vars {
            var.parts.clear();
            (var.span, var.doc) = (NOWHERE, None);
            let init = var.init.iter_mut();
            init.for_each(|init| visit::each_mut(init, &mut unplace));
        }
        for action in &mut machine.actions {
            visit::each_in_action_mut(action, &mut unplace);
            block(&mut action.body);
        }
    }
    system
}

fn unplace(expr: &mut Expr) {
    expr.span = NOWHERE;
    expr.origin = Origin::Derived;
}

fn block(stmts: &mut [Stmt]) {
    for stmt in stmts {
        stmt.span = NOWHERE;
        visit::blocks_mut(stmt).into_iter().for_each(|inner| block(inner));
    }
}
