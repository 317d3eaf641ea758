//! Helpers that lower, build and print systems.

use evc_base::{FileId, Span};
use evc_driver::Memory;
use evc_driver::render::{Format, render};
use evc_ir::{Expr, ExprKind, Stmt, StmtKind, System, Ty, simplify};
use evc_lower::Passes;

const FILE: &str = "small.evml";

/// Lowering without the passes of the IR.
pub const UNOPTIMISED: Passes = Passes { simplify: simplify::Passes::NONE, ..Passes::ALL };

/// The system of a text that continues `prelude.evml`.
pub fn lowered(text: &str, passes: &Passes) -> System {
    let mut memory = Memory::default();
    memory.insert(FILE, format!("{}{text}", include_str!("prelude.evml")));
    let analysis = evc_driver::analyse(&memory, FILE).unwrap();
    let render = |found: &[_]| render(&analysis.sources, found, Format::Human, false);
    assert!(analysis.has_no_errors(), "{}", render(&analysis.diagnostics));
    let system = evc_lower::lower_with(&analysis.hir, FILE, passes);
    system.unwrap_or_else(|found| panic!("{}", render(&found)))
}

/// The statements of the first action of the first machine.
pub fn body(system: &mut System) -> &mut Vec<Stmt> {
    &mut system.machines[0].actions[0].body
}

pub fn expr(kind: ExprKind, ty: Ty) -> Expr {
    Expr::new(kind, ty, Span::new(FileId(0), 0, 0))
}

pub fn int(number: i64) -> Expr {
    expr(ExprKind::Int(number), Ty::Int)
}

pub fn truth(value: bool) -> Expr {
    expr(ExprKind::Bool(value), Ty::Bool)
}

pub fn stmt(kind: StmtKind) -> Stmt {
    Stmt { kind, span: Span::new(FileId(0), 0, 0) }
}

pub fn is_frame_condition(line: &str) -> bool {
    line.starts_with("  only ") || line.starts_with("  nothing ")
}

/// The machines of a system as text, without frame conditions and empty lines.
pub fn shown(system: &System) -> String {
    let text = evc_ir::text::print_system(system);
    let lines = text.lines().skip_while(|line| !line.starts_with("machine "));
    let lines = lines.filter(|line| !line.is_empty() && !is_frame_condition(line));
    lines.collect::<Vec<_>>().join("\n")
}
