//! Range analysis: finds calculations that always fit in 64-bit integers.
//!
//! An overflow is a run-time error, so engines check each calculation. Many calculations in
//! protocols cannot overflow, such as the size of a quorum or the number of votes that a loop
//! counts. Engines leave out these checks, and need not keep an old state in case they fail.
//!
//! The bound of an integer follows from its operands. The number of elements of a list is bounded
//! by the memory of a computer; parts of messages, parameters and state may have any value. A loop
//! may add a small number to its state for each element. The bounds of a function's arguments are
//! collected from all its applications.

use std::collections::{BTreeMap, BTreeSet};

use smol_str::SmolStr;

use crate::expr::{Binary, Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Shape, Unary};
use crate::system::{FunctionId, LocalId, Stmt, StmtKind, System, TypeKind};
use crate::ty::Ty;
use crate::visit;

/// A computer has less than 2^48 bytes of memory, and each element of a list takes at least one,
/// unless its type has only one value.
const ELEMENTS_MAX: u64 = 1 << 48;

/// The length up to which a range of integers needs no check. It is far below the runtime's limit.
pub const SHORT_RANGE_MAX: i64 = 1 << 16;

/// The maximum amount that a loop may add to its state for each element.
const STEP_MAX: u64 = 1 << 10;

/// The maximum initial state of a loop. A state that starts within this bound cannot exceed
/// `STATE_MAX`.
const START_MAX: u64 = 1 << 59;
const STATE_MAX: u64 = 1 << 60;

/// The bound of an integer that has been divided by 2 or more.
const HALF: u64 = 1 << 62;

/// The maximum nesting of loops that are analysed; each level doubles the time.
const TRIALS_MAX: u32 = 4;

/// The number of rounds over all functions. Bounds that still change after them count as unbounded.
const ROUNDS: usize = 4;

/// An upper bound on the magnitude of a value.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Size {
    /// No bound.
    Any,
    /// An integer whose absolute value is at most this.
    Int(u64),
    /// A tuple, with a bound for each component.
    Tuple(Vec<Size>),
}

impl Size {
    /// Returns the least bound that covers both `self` and `other`.
    fn join(self, other: Self) -> Self {
        match (self, other) {
            (Self::Int(a), Self::Int(b)) => Self::Int(a.max(b)),
            (Self::Tuple(a), Self::Tuple(b)) if a.len() == b.len() => {
                Self::Tuple(a.into_iter().zip(b).map(|(a, b)| a.join(b)).collect())
            }
            _ => Self::Any,
        }
    }

    /// Returns the maximum absolute value, if this is the bound of an integer.
    fn as_int(&self) -> Option<u64> {
        match self {
            Self::Int(size) => Some(*size),
            _ => None,
        }
    }
}

/// The calculations of a system that always fit in an integer.
#[derive(Debug, Default)]
pub struct Ranges {
    /// For each calculation, by its address, whether it always fits. For each range of integers,
    /// whether it is always short.
    fits: BTreeMap<usize, bool>,
    /// The bound of each argument of each function. A function that is never called has no entries.
    args: BTreeMap<(FunctionId, usize), Size>,
    /// The data types whose values take memory, because they have more than one value.
    large: BTreeSet<SmolStr>,
    /// The functions whose argument bounds did not converge, and so count as unbounded.
    open: BTreeSet<FunctionId>,
    /// The addresses of delays that are not negative.
    waits: BTreeSet<usize>,
    /// Parameters that are known not to be negative in the current block.
    positive: Vec<Expr>,
    /// Whether a loop is only being analysed under an assumed bound, so that no results are
    /// recorded.
    trial: bool,
    /// The number of loops around the current expression.
    loops: u32,
}

type Locals = BTreeMap<LocalId, Size>;

impl Ranges {
    /// Finds the calculations in `system` that cannot overflow. The system must not move in memory
    /// afterwards.
    pub fn analyse(system: &System) -> Self {
        let mut ranges = Self { large: types_taking_memory(system), ..Self::default() };
        for round in 0.. {
            let before = ranges.args.clone();
            ranges.fits.clear();
            ranges.analyse_system(system);
            if ranges.args == before {
                return ranges;
            }
            if round >= ROUNDS {
                let changed = ranges.args.iter().filter(|(at, size)| before.get(at) != Some(*size));
                ranges.open.extend(changed.map(|((id, _), _)| *id).collect::<Vec<_>>());
            }
        }
        ranges
    }

    /// Returns whether `expr` is a calculation whose result always fits in 64 bits.
    pub fn always_fits(&self, expr: &Expr) -> bool {
        self.fits.get(&address(expr)) == Some(&true)
    }

    /// Returns whether `expr` is a `from-upto` that never has more than [`SHORT_RANGE_MAX`]
    /// elements.
    pub fn is_short_range(&self, expr: &Expr) -> bool {
        let ExprKind::Primitive(Primitive::FromUpto, ends) = &expr.kind else { return false };
        are_close_literals(ends) || self.always_fits(expr)
    }

    /// Returns whether `delay`, the delay of a send, is known never to be negative.
    pub fn is_nonnegative_delay(&self, delay: &Expr) -> bool {
        self.waits.contains(&address(delay))
    }

    /// Runs one round of the analysis over all code in `system`.
    fn analyse_system(&mut self, system: &System) {
        // The engine applies these functions to states stored by other versions, so their arguments
        // can have any value.
        for id in system.carries.iter().filter_map(|carry| carry.function) {
            self.args.extend((0..system[id].params).map(|param| ((id, param), Size::Any)));
        }
        for expr in system.parameter_exprs() {
            self.infer_bound(expr, &mut Locals::new());
        }
        for (index, function) in system.functions.iter().enumerate() {
            let id = FunctionId(index as u32);
            let args = (0..function.params).map(|param| {
                let size = self.args.get(&(id, param))?.clone();
                let size = if self.open.contains(&id) { Size::Any } else { size };
                Some((LocalId(param as u32), size))
            });
            // Functions without known applications are analysed in a later round.
            if let Some(mut locals) = args.collect() {
                self.infer_bound(&function.body, &mut locals);
            }
        }
        for procedure in &system.procedures {
            self.analyse_block(&procedure.body, &mut Locals::new());
        }
        for machine in &system.machines {
            let inits = machine.vars.iter().filter_map(|var| var.init.as_ref());
            let mut locals = Locals::new();
            for expr in inits.chain([&machine.placement]) {
                drop(self.infer_bound(expr, &mut locals));
            }
            for action in &machine.actions {
                let mut locals = Locals::new();
                let guards = action.guard.iter().chain(action.key.iter().map(|(_, value)| value));
                for expr in guards {
                    drop(self.infer_bound(expr, &mut locals));
                }
                self.analyse_block(&action.body, &mut locals);
            }
        }
    }

    fn analyse_block(&mut self, block: &[Stmt], locals: &mut Locals) {
        for stmt in block {
            match &stmt.kind {
                StmtKind::Let(pat, value) => {
                    let size = self.infer_bound(value, locals);
                    bind_pattern(pat, size, locals);
                }
                kind => {
                    for expr in visit::exprs(stmt) {
                        drop(self.infer_bound(expr, locals));
                    }
                    match kind {
                        StmtKind::For(..) | StmtKind::Case(..) => {
                            let pats = visit::stmt_patterns(stmt).into_iter();
                            for pat in pats {
                                bind_pattern(pat, Size::Any, locals);
                            }
                        }
                        StmtKind::Send { delay: Some(delay), .. } => self.record_delay(delay),
                        StmtKind::If(condition, yes, no) => {
                            let known = self.positive.len();
                            collect_nonnegative_params(condition, &mut self.positive);
                            self.analyse_block(yes, locals);
                            self.positive.truncate(known);
                            self.analyse_block(no, locals);
                            continue;
                        }
                        _ => {}
                    }
                    for block in visit::blocks(stmt) {
                        self.analyse_block(block, locals);
                    }
                }
            }
        }
    }

    /// Records `delay` as not negative, if an enclosing condition guarantees that.
    fn record_delay(&mut self, delay: &Expr) {
        if self.positive.iter().any(|known| known.is_same(delay)) {
            self.waits.insert(address(delay));
        }
    }

    /// Returns the bound of the value of `expr`, and records which calculations in it cannot
    /// overflow.
    fn infer_bound(&mut self, expr: &Expr, locals: &mut Locals) -> Size {
        match &expr.kind {
            ExprKind::Int(value) => Size::Int(value.unsigned_abs()),
            ExprKind::Local(id) | ExprKind::Lazy(id) => {
                locals.get(id).cloned().unwrap_or(Size::Any)
            }
            ExprKind::Tuple(parts) => {
                Size::Tuple(parts.iter().map(|part| self.infer_bound(part, locals)).collect())
            }
            ExprKind::Let(pat, value, body) => {
                let size = self.infer_bound(value, locals);
                bind_pattern(pat, size, locals);
                self.infer_bound(body, locals)
            }
            ExprKind::If(condition, yes, no) => {
                self.infer_bound(condition, locals);
                let yes = self.infer_bound(yes, locals);
                yes.join(self.infer_bound(no, locals))
            }
            ExprKind::Case(value, arms) => {
                self.infer_bound(value, locals);
                let mut sizes = arms.iter().map(|(shape, arm)| {
                    for pat in Shape::pats(shape) {
                        bind_pattern(pat, Size::Any, locals);
                    }
                    self.infer_bound(arm, locals)
                });
                let first = sizes.next().unwrap_or(Size::Any);
                sizes.fold(first, Size::join)
            }
            ExprKind::Binary(op, a, b) if op.may_fault() => {
                let a_size = self.infer_bound(a, locals);
                let b_size = self.infer_bound(b, locals);
                let size = bound_of_operation(*op, &a_size, &b_size, b);
                self.record_calculation(expr, size)
            }
            ExprKind::Unary(Unary::Negate, a) => {
                let size = self.infer_bound(a, locals).as_int();
                self.record_calculation(expr, size)
            }
            ExprKind::Primitive(Primitive::Length | Primitive::MapSize, parts) => {
                self.analyse_exprs(parts, locals);
                if parts.first().is_some_and(|of| is_bounded_by_memory(&of.ty, &self.large)) {
                    Size::Int(ELEMENTS_MAX)
                } else {
                    Size::Any
                }
            }
            ExprKind::Primitive(Primitive::FromUpto, ends) => {
                let ends = ends
                    .iter()
                    .map(|end| self.infer_bound(end, locals).as_int().unwrap_or(u64::MAX));
                let length = ends.fold(0, u64::saturating_add);
                let is_short = length <= SHORT_RANGE_MAX.unsigned_abs();
                self.record_calculation(expr, is_short.then_some(length));
                Size::Any
            }
            ExprKind::Invoke(id, args) => {
                self.record_call_arguments(*id, args, locals);
                Size::Any
            }
            ExprKind::Fold(fold) => self.infer_fold_bound(fold, locals),
            ExprKind::Each(pat, source, body) => {
                self.infer_bound(source, locals);
                bind_pattern(pat, Size::Any, locals);
                self.infer_bound(body, locals);
                Size::Any
            }
            ExprKind::Lambda(pat, body) => {
                bind_pattern(pat, Size::Any, locals);
                self.infer_bound(body, locals);
                Size::Any
            }
            _ => {
                for part in visit::parts(expr) {
                    drop(self.infer_bound(part, locals));
                }
                Size::Any
            }
        }
    }

    fn analyse_exprs(&mut self, exprs: &[Expr], locals: &mut Locals) {
        for expr in exprs {
            drop(self.infer_bound(expr, locals));
        }
    }

    /// Widens the argument bounds of the function `id` to cover the `args` of one call.
    fn record_call_arguments(&mut self, id: FunctionId, args: &[Expr], locals: &mut Locals) {
        for (index, arg) in args.iter().enumerate() {
            let size = self.infer_bound(arg, locals);
            if self.trial {
                continue;
            }
            let known = self.args.remove(&(id, index));
            let size = known.map_or(size.clone(), |known| known.join(size));
            self.args.insert((id, index), size);
        }
    }

    /// Records whether the calculation `expr` fits in 64 bits, given the bound `size` of its
    /// result. Returns the bound, or `Size::Any` if it may not fit.
    fn record_calculation(&mut self, expr: &Expr, size: Option<u64>) -> Size {
        let size = size.filter(|size| *size <= i64::MAX as u64);
        if !self.trial {
            *self.fits.entry(address(expr)).or_insert(true) &= size.is_some();
        }
        size.map_or(Size::Any, Size::Int)
    }

    /// Returns the bound of the result of `fold`. If the state grows only a little for each
    /// element, it stays bounded.
    fn infer_fold_bound(&mut self, fold: &Fold, locals: &mut Locals) -> Size {
        self.infer_bound(&fold.list, locals);
        // A range of integers may take no memory, but it has a lower limit of its own.
        let is_short = is_bounded_by_memory(&fold.list.ty, &self.large);
        let start = self.infer_bound(&fold.start, locals);
        self.loops += 1;
        // The step and the result of a writing fold are pairs of the state and a list, so their
        // bounds are not those of the state.
        let is_tried = is_short && self.loops <= TRIALS_MAX && fold.kind != FoldKind::Writing;
        let state =
            if is_tried { self.infer_loop_invariant(fold, &start, locals) } else { Size::Any };
        self.infer_step_bound(fold, state.clone(), locals);
        self.loops -= 1;
        state
    }

    /// Returns a bound that holds for the state of `fold` in every iteration. The bound of one
    /// component may depend on that of another, so the step is analysed again until it confirms all
    /// remaining assumptions.
    fn infer_loop_invariant(&mut self, fold: &Fold, start: &Size, locals: &mut Locals) -> Size {
        let outer = std::mem::replace(&mut self.trial, true);
        let mut state = assumed_state_bound(start);
        while state != Size::Any {
            let kept = confirmed_bound(&state, &self.infer_step_bound(fold, state.clone(), locals));
            if kept == state {
                break;
            }
            state = kept;
        }
        self.trial = outer;
        bound_after_all_steps(&state)
    }

    /// Returns the bound of the result of one step of `fold`, given the bound `state` before it.
    fn infer_step_bound(&mut self, fold: &Fold, state: Size, locals: &mut Locals) -> Size {
        bind_pattern(&fold.state, state, locals);
        bind_pattern(&fold.element, Size::Any, locals);
        bind_pattern(&fold.tail, Size::Any, locals);
        self.infer_bound(&fold.step, locals)
    }
}

/// Adds to `all` the parameters that `condition` requires to be positive or zero, such as `p` in
/// `p > 0 & q`.
fn collect_nonnegative_params(condition: &Expr, all: &mut Vec<Expr>) {
    match &condition.kind {
        ExprKind::And(a, b) => {
            collect_nonnegative_params(a, all);
            collect_nonnegative_params(b, all);
        }
        ExprKind::Binary(Binary::Greater | Binary::AtLeast, a, b)
            if matches!((&a.kind, &b.kind), (ExprKind::Param(_), ExprKind::Int(0..))) =>
        {
            all.push((**a).clone());
        }
        _ => {}
    }
}

/// Returns whether the `ends` of a range are literals with at most [`SHORT_RANGE_MAX`] integers
/// between them.
pub(crate) fn are_close_literals(ends: &[Expr]) -> bool {
    let [Expr { kind: ExprKind::Int(from), .. }, Expr { kind: ExprKind::Int(to), .. }] = ends
    else {
        return false;
    };
    to.saturating_sub(*from) <= SHORT_RANGE_MAX
}

fn address(expr: &Expr) -> usize {
    std::ptr::from_ref(expr).addr()
}

/// Returns the maximum absolute value of `a op b`, if it is known. `divisor` is the expression of
/// the right operand.
fn bound_of_operation(op: Binary, a: &Size, b: &Size, divisor: &Expr) -> Option<u64> {
    match op {
        // Division by -1 may overflow, and division by 1 may give the least integer, whose absolute
        // value exceeds all others.
        Binary::Divide => match (a, &divisor.kind) {
            (Size::Int(a), ExprKind::Int(1..)) => Some(*a),
            (_, ExprKind::Int(2..)) => Some(HALF),
            _ => None,
        },
        Binary::Multiply => a.as_int()?.checked_mul(b.as_int()?),
        _ => a.as_int()?.checked_add(b.as_int()?),
    }
}

/// Records the bound of each local in `pat`, given the bound `size` of the matched value.
fn bind_pattern(pat: &Pat, size: Size, locals: &mut Locals) {
    match (pat, size) {
        (Pat::Local(id), size) => {
            locals.insert(*id, size);
        }
        (Pat::Tuple(pats), Size::Tuple(sizes)) if pats.len() == sizes.len() => {
            for (pat, size) in pats.iter().zip(sizes) {
                bind_pattern(pat, size, locals);
            }
        }
        (pat, _) => visit::each_bound_local(pat, &mut |id| {
            locals.insert(id, Size::Any);
        }),
    }
}

/// Returns the bound to assume for a loop's state when its step is analysed, given the bound
/// `start` of the initial state.
fn assumed_state_bound(start: &Size) -> Size {
    match start {
        Size::Int(start) if *start <= START_MAX => Size::Int(START_MAX),
        Size::Tuple(parts) => Size::Tuple(parts.iter().map(assumed_state_bound).collect()),
        _ => Size::Any,
    }
}

/// Returns the parts of the bound `assumed` that one step confirms, because the step's result
/// `made` exceeds them by at most `STEP_MAX`. The other parts become unbounded.
fn confirmed_bound(assumed: &Size, made: &Size) -> Size {
    match (assumed, made) {
        (Size::Int(state), Size::Int(made)) if *made <= state + STEP_MAX => assumed.clone(),
        (Size::Tuple(parts), Size::Tuple(made)) if parts.len() == made.len() => Size::Tuple(
            parts.iter().zip(made).map(|(part, made)| confirmed_bound(part, made)).collect(),
        ),
        _ => Size::Any,
    }
}

/// Returns the bound of a loop's state after any number of steps, each of which confirms `assumed`.
fn bound_after_all_steps(assumed: &Size) -> Size {
    match assumed {
        Size::Any => Size::Any,
        Size::Int(_) => Size::Int(STATE_MAX),
        Size::Tuple(parts) => Size::Tuple(parts.iter().map(bound_after_all_steps).collect()),
    }
}

/// Returns whether the elements of the collection type `ty` take memory, which bounds their number.
fn is_bounded_by_memory(ty: &Ty, large: &BTreeSet<SmolStr>) -> bool {
    // The keys of a map are distinct.
    matches!(ty, Ty::Map(..))
        || ty.element_type().is_some_and(|element| takes_memory(element, large))
}

/// Returns whether the values of `ty` take memory, which they do if the type has more than one
/// value.
fn takes_memory(ty: &Ty, large: &BTreeSet<SmolStr>) -> bool {
    match ty {
        Ty::Unit => false,
        Ty::Tuple(parts) | Ty::Record(_, parts) => {
            parts.iter().any(|part| takes_memory(part, large))
        }
        Ty::Named(name) => large.contains(name),
        _ => true,
    }
}

/// Returns the named types whose values take memory. A type parameter does not count, because it
/// may have only one value.
fn types_taking_memory(system: &System) -> BTreeSet<SmolStr> {
    let mut large = BTreeSet::new();
    loop {
        let before = large.len();
        for def in &system.types {
            let takes = match &def.kind {
                TypeKind::Parameter => false,
                TypeKind::Data(constructors) => {
                    constructors.len() > 1
                        || constructors.iter().any(|(_, ty)| takes_memory(ty, &large))
                }
                TypeKind::Abstract(ty) => takes_memory(ty, &large),
            };
            if takes {
                large.insert(def.name.clone());
            }
        }
        if large.len() == before {
            return large;
        }
    }
}
