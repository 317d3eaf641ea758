//! Silent processes: those that have a state and send nothing.
//!
//! The class of such a process does not depend on its state, so nodes neither compute nor store
//! that state. A command that compares states, or that looks for run-time errors, needs the state.

use evc_hir::ty::{Con, Types, View};
use evc_hir::{
    Builtin, DataFunction, DefId, DefKind, Expr, ExprKind, Guarantee, Hir, Pat, PatKind, Property,
};

/// The primitives of the library that fail at run time for some arguments.
const PARTIAL: [&str; 3] = ["fault", "nth", "sign"];

/// A selection of silent processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Silent {
    /// All of them.
    All,
    /// The silent processes that use an operation that can fail at run time, such as `/` or
    /// `fault`.
    Partial,
}

impl Silent {
    /// Selects the processes in whose states a search looks for run-time errors, if it also checks
    /// the propositions `named`. With claims, these are not all: a state that only counts would
    /// make the search infinite.
    pub fn for_search(hir: &Hir, named: &[String]) -> Self {
        if hir.has_claims() || !named.is_empty() { Self::Partial } else { Self::All }
    }

    /// Rewrites `hir` so that the selected silent processes compute their states. The program then
    /// differs from the one that nodes run and store: its states have additional parts, and
    /// computing them may fail at run time.
    pub fn keep_states(self, hir: &mut Hir) {
        for SilentProcess { process, memory } in silent_processes(hir) {
            let (memory, _) = hir[memory].body.strip_lambdas();
            if self == Self::All || uses_partial_operation(hir, memory) {
                let memory = memory.clone();
                let process = hir.defs.get_mut(process.0 as usize).expect("it is defined");
                add_read_of_memory(&mut process.body, memory, &mut hir.types);
            }
        }
    }

    /// Returns the names of the silent processes that run and could overflow, but whose state no
    /// class, action or claim reads.
    pub fn with_unchecked_arithmetic(hir: &Hir) -> Vec<String> {
        let claims = hir.properties.iter().filter(|it| it.is_claim());
        let roots = (hir.main.iter())
            .chain(hir.enables.iter().map(|enable| &enable.class))
            .chain(hir.guarantees.iter().flat_map(Guarantee::exprs))
            .chain(claims.flat_map(Property::classes));
        let used = hir.definitions_used_by(roots);
        let mut names = Vec::new();
        for SilentProcess { process, memory } in silent_processes(hir) {
            let name = &hir[process].name;
            let state = format!("{name}'state");
            let is_read = used.iter().any(|id| *id == memory || hir[*id].name == state);
            let can_overflow = any_operation(hir, &hir[memory].body, |part| {
                use Builtin::{Add, Multiply, Negate, Subtract};
                matches!(part.kind, ExprKind::Builtin(Add | Subtract | Multiply | Negate))
            });
            if used.contains(&process) && !is_read && can_overflow {
                names.push(name.to_string());
            }
        }
        names
    }
}

/// A process whose class does not depend on its state, with the definition of that state.
struct SilentProcess {
    process: DefId,
    memory: DefId,
}

fn silent_processes(hir: &Hir) -> Vec<SilentProcess> {
    let mut found = Vec::new();
    for (index, process) in hir.defs.iter().enumerate() {
        let (class, _) = process.body.strip_lambdas();
        let is_silent =
            matches!(&class.kind, ExprKind::ComposeBags(_, inputs) if inputs.is_empty());
        if process.kind == DefKind::Process && is_silent {
            let is_memory = |name: &str| name.strip_suffix("'memory") == Some(&process.name);
            let memory = hir.defs.iter().take(index).rposition(|def| is_memory(&def.name));
            let memory = DefId(memory.expect("a process follows its memory") as u32);
            found.push(SilentProcess { process: DefId(index as u32), memory });
        }
    }
    found
}

/// Returns whether a part of `expr`, or of a definition that it uses, passes the test `is_wanted`.
fn any_operation(hir: &Hir, expr: &Expr, is_wanted: impl Fn(&Expr) -> bool) -> bool {
    let used = hir.definitions_used_by([expr]);
    let mut found = false;
    for expr in used.iter().map(|id| &hir[*id].body).chain([expr]) {
        expr.for_each_subexpr(&mut |part| found |= is_wanted(part));
    }
    found
}

/// Returns whether `expr`, or a definition that it uses, has an operation that fails for some
/// arguments, such as `/`.
fn uses_partial_operation(hir: &Hir, expr: &Expr) -> bool {
    any_operation(hir, expr, |part| match &part.kind {
        ExprKind::Builtin(Builtin::Divide) | ExprKind::Data(_, _, DataFunction::Get) => true,
        ExprKind::Constant(id, _) => PARTIAL.contains(&hir[*id].name.as_str()),
        // The configuration supplies this function, so it may be partial.
        ExprKind::Param(_) => matches!(hir.types.view(part.ty), View::Con(Con::Arrow, _)),
        _ => false,
    })
}

/// Turns the class `X` of a silent process into `X || (\_. \_. {}) o memory`, which sends nothing
/// more but depends on the state `memory`.
fn add_read_of_memory(class: &mut Expr, memory: Expr, types: &mut Types) {
    if let ExprKind::Lambda(_, body) = &mut class.kind {
        return add_read_of_memory(body, memory, types);
    }
    let element = |class: &Expr| match types.view(class.ty) {
        View::Con(Con::Class, [element]) => *element,
        _ => panic!("a process and its memory are classes"),
    };
    let state = element(&memory);
    let produced = element(class);
    let span = class.span;
    let nothing =
        Expr { kind: ExprKind::Bag(Vec::new()), ty: types.con(Con::Bag, [produced]), span };
    let function = [state, types.atom(Con::Loc)].into_iter().fold(nothing, |body, argument| {
        let ty = types.arrow(argument, body.ty);
        let pat = Pat { kind: PatKind::Wild, ty: argument, span };
        Expr { kind: ExprKind::Lambda(pat.into(), body.into()), ty, span }
    });
    let kind = ExprKind::Compose(function.into(), vec![memory], None);
    let reading = Expr { kind, ty: class.ty, span };
    class.kind = ExprKind::Parallel(class.clone().into(), reading.into());
}
