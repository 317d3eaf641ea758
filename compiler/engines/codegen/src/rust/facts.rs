//! Analyses a system before code is generated: which functions are used, which of them may fail at
//! run time, and which types are needed.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{SourceMap, Span};
use evc_ir::borrows::{Setting, borrowed_params};
use evc_ir::moves::Moves;
use evc_ir::ranges::Ranges;
use evc_ir::recursion::{Recursion, TailCalls};
use evc_ir::{
    Action, Expr, ExprKind, Function, FunctionId, InPlace, LocalId, Machine, ParamId, Primitive,
    ProcedureId, StmtKind, System, Ty, TypeKind, Unary, visit,
};
use smol_str::SmolStr;

use super::options::Options;
use super::slices::Slices;
use super::types;

/// The analysis results for one function.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Known {
    /// Whether a machine or a message header uses the function.
    pub is_used: bool,
    /// Whether the function may fail at run time.
    pub faults: bool,
    /// Whether the function's run-time errors may lack a source location, which the caller then
    /// supplies.
    pub is_placeless: bool,
    /// Whether a call of the function counts towards the recursion depth.
    pub counts: bool,
    /// Whether the function has tail calls, in which case it becomes a loop.
    pub loops: bool,
    /// Whether the function depends on parameters of the specification.
    pub reads_params: bool,
    /// Whether the function depends on parameters or type parameters, and thus is a
    /// [method](super::items::spec).
    pub is_method: bool,
}

/// The analysis results for a whole system.
pub struct Facts {
    functions: Vec<Known>,
    /// The parameters that functions take by reference.
    borrowed: Vec<BTreeSet<LocalId>>,
    /// The functions that return a reference, each with the parameter into which it points.
    pub accessors: BTreeMap<FunctionId, LocalId>,
    /// The procedures that are used, each with whether it may fail at run time.
    procedures: BTreeMap<ProcedureId, bool>,
    /// The lists that each function borrows.
    slices: Vec<Slices>,
    /// The values that are represented as Rust `Option`s.
    pub options: Options,
    /// The range analysis, which finds arithmetic that cannot fail.
    ranges: Ranges,
    /// Whether any message is signed, or any expression tests whether one is.
    pub authenticates: bool,
    /// Whether messages are used as values.
    pub has_messages: bool,
    /// Whether messages that are used as values may come from outside, inside a message body or a
    /// parameter.
    pub has_foreign: bool,
    /// The parameters that are read.
    params: BTreeSet<ParamId>,
    /// The declared types that are needed.
    types: BTreeSet<SmolStr>,
    /// The declared types whose values a configuration sets.
    given: BTreeSet<SmolStr>,
    /// The declared types that occur in the keys of maps.
    keys: BTreeSet<SmolStr>,
    /// The record types that are needed, each with whether a configuration sets values of it.
    records: BTreeMap<Ty, bool>,
    /// The types of abbreviations that are needed.
    aliased: BTreeSet<Ty>,
}

impl Facts {
    /// Analyses `system`. The functions `carries` count as used, because upgrades call them. If
    /// `system` is a variant, `usual` has the facts of the original, whose types are needed too.
    pub fn new(
        system: &System,
        sources: &SourceMap,
        carries: &[FunctionId],
        usual: Option<&Self>,
    ) -> Self {
        let mut facts = Self {
            functions: vec![Known::default(); system.functions.len()],
            borrowed: borrowed_params(system),
            accessors: BTreeMap::new(),
            procedures: BTreeMap::new(),
            slices: Vec::new(),
            options: Options::default(),
            ranges: Ranges::analyse(system),
            authenticates: system.uses_authentication(),
            has_messages: false,
            has_foreign: false,
            params: BTreeSet::new(),
            types: BTreeSet::new(),
            given: BTreeSet::new(),
            keys: BTreeSet::new(),
            records: BTreeMap::new(),
            aliased: BTreeSet::new(),
        };
        let recursion = Recursion::analyse(&system.functions);
        for (index, function) in system.functions.iter().enumerate() {
            let id = FunctionId(index as u32);
            if let Some(known) = facts.functions.get_mut(index) {
                known.is_method = is_generic(system, function);
                known.counts = recursion.counts_towards_depth(id);
                known.loops =
                    TailCalls::of_function(id, function).may_end_in_tail_call(&function.body);
            }
        }
        let ids = (0..).map(FunctionId).take(system.functions.len());
        let slices =
            ids.clone().map(|id| Slices::of_function(id, &system[id], facts.function(id).loops));
        facts.slices = slices.collect();
        let mut roots: BTreeSet<usize> = carries.iter().map(|id| id.index()).collect();
        each_expr(system, &mut |part| {
            if let ExprKind::Invoke(id, _) = part.kind {
                roots.insert(id.index());
            }
        });
        for index in reachable_functions(system, roots) {
            if let Some(known) = facts.functions.get_mut(index) {
                known.is_used = true;
            }
        }
        let is_library = |span| sources.is_library(span);
        while facts.update_function_facts(&system.functions, &is_library) {}
        let used: Vec<_> = ids.filter(|id| facts.function(*id).is_used).collect();
        let pinned = called_outside_bodies(system).chain(carries.iter().copied()).collect();
        while facts.find_more_accessors(system, &pinned) {}
        facts.find_faulting_procedures(system);
        facts.options =
            Options::new(system, &used, &reachable_procedures(system), &pinned, &|expr| {
                facts.may_fault(expr)
            });
        let see = |ty: &Ty| system.any_nested_type(ty, &mut |part| *part == Ty::Msg);
        facts.has_foreign = system.messages.iter().any(|message| see(&message.ty))
            || system.params.iter().any(|param| see(&param.ty));
        facts.has_messages = facts.has_foreign
            || system.machines.iter().flat_map(|machine| &machine.vars).any(|var| see(&var.ty));
        if let Some(usual) = usual {
            facts.types.clone_from(&usual.types);
            facts.keys.clone_from(&usual.keys);
            facts.records.clone_from(&usual.records);
        }
        facts.collect_params_and_types(system);
        facts
    }

    /// Adds to `accessors` further functions that can return a reference into their only borrowed
    /// parameter. Returns whether any were found.
    fn find_more_accessors(&mut self, system: &System, pinned: &BTreeSet<FunctionId>) -> bool {
        let count = self.accessors.len();
        for (function, id) in system.functions.iter().zip((0..).map(FunctionId)) {
            let Known { is_used, reads_params, counts, .. } = self.function(id);
            let params = self.borrowed_params_of(id);
            let is_alone = params.len() == 1 && !reads_params && self.slices(id).locals.is_empty();
            if !is_used || !is_alone || counts || pinned.contains(&id) {
                continue;
            }
            let lender = params.first().copied();
            let setting = Setting {
                system,
                accessors: &self.accessors,
                locals: &function.locals,
                moves: &Moves::in_exprs(&[&function.body]),
                params,
                slices: BTreeSet::new(),
            };
            let borrows = setting.analyse_function(&function.body, lender);
            if function
                .body
                .tail_expressions()
                .iter()
                .all(|result| borrows.must_yield_reference(result))
            {
                self.accessors.extend(lender.map(|lender| (id, lender)));
            }
        }
        self.accessors.len() > count
    }

    /// Marks the procedures that may fail at run time, either by themselves or through a procedure
    /// that they call.
    fn find_faulting_procedures(&mut self, system: &System) {
        let mut faulting = Vec::new();
        let mut callers = BTreeMap::<_, Vec<_>>::new();
        for id in reachable_procedures(system) {
            self.procedures.insert(id, false);
            visit::each_stmt(&system[id].body, &mut |stmt| {
                let faults = match &stmt.kind {
                    StmtKind::Send { delay, .. } => {
                        delay.as_ref().is_some_and(|it| !self.is_non_negative_delay(it))
                    }
                    StmtKind::InPlace(InPlace::Run(callee, _)) => {
                        callers.entry(*callee).or_default().push(id);
                        self.function(system[*callee].function).counts
                    }
                    kind => matches!(kind, StmtKind::Perform(_)),
                };
                if faults || visit::exprs(stmt).into_iter().any(|expr| self.may_fault(expr)) {
                    faulting.push(id);
                }
            });
        }
        while let Some(id) = faulting.pop() {
            self.procedures.insert(id, true);
            faulting.extend(callers.remove(&id).into_iter().flatten());
        }
    }

    /// The procedures that are used.
    pub fn used_procedures(&self) -> impl Iterator<Item = ProcedureId> {
        self.procedures.keys().copied()
    }

    /// Returns whether the procedure `id`, which must be used, may fail at run time.
    pub fn procedure_may_fault(&self, id: ProcedureId) -> bool {
        *self.procedures.get(&id).expect("a procedure that is run is used")
    }

    /// Records which parameters the system reads and which types it needs.
    fn collect_params_and_types(&mut self, system: &System) {
        let mut params = BTreeSet::new();
        let mut types = Vec::new();
        let mut see = |part: &Expr| {
            types.push(part.ty.clone());
            if let ExprKind::Param(id) = part.kind {
                params.insert(id);
            }
            // These primitives convert their arguments to bytes or to values.
            if let ExprKind::Primitive(primitive, args) = &part.kind
                && let Some(Expr { ty, .. }) = args.last()
                && (matches!(primitive, Primitive::Digest | Primitive::Sign)
                    || *primitive == Primitive::Identical && types::is_generic(system, ty))
            {
                self.has_messages |= system.any_nested_type(ty, &mut |part| *part == Ty::Msg);
            }
        };
        each_expr(system, &mut see);
        for (function, known) in system.functions.iter().zip(&self.functions) {
            if known.is_used {
                visit::each_subexpr(&function.body, &mut see);
            }
        }
        let carries = system.carries.iter().filter_map(|carry| carry.function);
        let carries = carries.filter(|id| self.function(*id).is_used);
        types.extend(carries.filter_map(|id| Some(system[id].locals.get(1)?.ty.clone())));
        types.extend(system.params.iter().map(|param| param.ty.clone()));
        types.extend(system.messages.iter().map(|message| message.ty.clone()));
        let vars = system.machines.iter().flat_map(|machine| &machine.vars);
        types.extend(vars.map(|var| var.ty.clone()));
        // A machine that yields nothing may still declare a type for its results.
        types.extend(system.machines.iter().filter_map(|machine| machine.yields.clone()));
        let named = |ty: &Ty, into: &mut BTreeSet<SmolStr>| {
            system.any_nested_type(ty, &mut |part| {
                if let Ty::Named(name) = part {
                    into.insert(name.clone());
                }
                false
            });
        };
        for ty in types.iter().collect::<BTreeSet<_>>() {
            named(ty, &mut self.types);
            system.any_nested_type(ty, &mut |part| {
                if let Ty::Map(key, _) = part {
                    named(key, &mut self.keys);
                }
                false
            });
        }
        for param in &system.params {
            named(&param.ty, &mut self.given);
        }
        let needed = types.iter().collect::<BTreeSet<_>>().into_iter().map(|ty| (ty, false));
        for (ty, is_given) in needed.chain(system.params.iter().map(|param| (&param.ty, true))) {
            system.any_nested_type(ty, &mut |part| {
                self.records.extend(part.field_names().map(|_| (part.clone(), is_given)));
                if system.aliases.iter().any(|alias| alias.ty == *part) {
                    self.aliased.insert(part.clone());
                }
                false
            });
        }
        self.params = params;
    }

    /// Returns whether any used code reads the specification's parameter `id`.
    pub fn is_param_read(&self, id: ParamId) -> bool {
        self.params.contains(&id)
    }

    /// Whether a declared type is needed.
    pub fn needs_type(&self, name: &str) -> bool {
        self.types.contains(name)
    }

    /// Returns whether a configuration sets values of the declared type `name`.
    pub fn is_configured_type(&self, name: &str) -> bool {
        self.given.contains(name)
    }

    /// Whether a declared type occurs in the keys of a map.
    pub fn is_key_type(&self, name: &str) -> bool {
        self.keys.contains(name)
    }

    /// The record types that are needed.
    pub fn needed_records(&self) -> impl Iterator<Item = &Ty> {
        self.records.keys()
    }

    /// Returns whether `ty` is needed and has an abbreviation.
    pub fn needs_aliased_type(&self, ty: &Ty) -> bool {
        self.aliased.contains(ty)
    }

    /// Whether a configuration sets values of a record type.
    pub fn is_configured_record(&self, ty: &Ty) -> bool {
        self.records.get(ty) == Some(&true)
    }

    /// Runs one round of the fixed-point analysis over all functions. Returns whether any result
    /// has changed.
    fn update_function_facts(
        &mut self,
        functions: &[Function],
        is_library: &dyn Fn(Span) -> bool,
    ) -> bool {
        let mut learned = false;
        // Go backward, because a function usually comes before the functions that it calls.
        for (index, function) in functions.iter().enumerate().rev() {
            let faults = self.may_fault(&function.body);
            let reads_params = self.reads_params(&function.body);
            let needs_spec = self.needs_spec(&function.body);
            let is_placeless = self.may_fault_without_site(&function.body, is_library);
            if let Some(known) = self.functions.get_mut(index) {
                let is_method = known.is_method || needs_spec;
                let new = Known { faults, is_method, reads_params, is_placeless, ..*known };
                learned |= new != *known;
                *known = new;
            }
        }
        learned
    }

    /// Returns the analysis results for the function `id`.
    pub fn function(&self, id: FunctionId) -> Known {
        self.functions.get(id.index()).copied().unwrap_or_default()
    }

    /// The parameters that a function takes by reference.
    pub fn borrowed_params_of(&self, id: FunctionId) -> BTreeSet<LocalId> {
        self.borrowed.get(id.index()).expect("each function was analysed").clone()
    }

    /// The locals of a function that are slices.
    pub fn slices(&self, id: FunctionId) -> &Slices {
        self.slices.get(id.index()).expect("each function was analysed")
    }

    /// Returns whether `expr` is an arithmetic operation that cannot fail, although its operands
    /// still may.
    pub fn is_safe_arithmetic(&self, expr: &Expr) -> bool {
        self.ranges.always_fits(expr)
    }

    /// Returns whether `expr` is a `from-upto` that cannot be too long, although its ends may
    /// still fail.
    pub fn is_short_range(&self, expr: &Expr) -> bool {
        self.ranges.is_short_range(expr)
    }

    /// Whether a delay is known not to be negative.
    pub fn is_non_negative_delay(&self, delay: &Expr) -> bool {
        self.ranges.is_nonnegative_delay(delay)
    }

    /// Returns whether evaluating `expr` may fail at run time.
    pub fn may_fault(&self, expr: &Expr) -> bool {
        // The body of a lambda can fail only when the lambda is called.
        !matches!(expr.kind, ExprKind::Lambda(..))
            && (self.faults_by_itself(expr)
                || visit::parts(expr).into_iter().any(|part| self.may_fault(part)))
    }

    /// Returns whether `expr` may fail at run time even if its operands do not. Unlike in
    /// [`evc_ir::summaries`], reading the state of a fold does not count, because that fails only
    /// if a step of the fold may.
    fn faults_by_itself(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Unary(Unary::Negate, _) | ExprKind::Call(..) | ExprKind::Fault(_) => true,
            ExprKind::Primitive(Primitive::SameLists | Primitive::SameBags, _) => true,
            ExprKind::Primitive(Primitive::FromUpto, _) => !self.is_short_range(expr),
            ExprKind::Binary(op, ..) => op.may_fault() && !self.is_safe_arithmetic(expr),
            ExprKind::Invoke(id, _) => self.function(*id).faults || self.function(*id).counts,
            _ => false,
        }
    }

    /// Returns an entry for each subexpression of `expr`: its source location if a run-time error
    /// may report it, and otherwise `None`.
    pub fn fault_sites(&self, expr: &Expr) -> Vec<Option<Span>> {
        let mut sites = Vec::new();
        visit::each_subexpr(expr, &mut |part| {
            sites.push(self.faults_by_itself(part).then_some(part.span))
        });
        sites
    }

    /// Returns whether a run-time error in `expr` may come from the library, and so lack a source
    /// location.
    pub fn may_fault_without_site(&self, expr: &Expr, is_library: &dyn Fn(Span) -> bool) -> bool {
        let mut found = false;
        visit::each_subexpr(expr, &mut |part| {
            found |= is_library(part.span)
                && match &part.kind {
                    ExprKind::Invoke(id, _) => {
                        let known = self.function(*id);
                        known.is_placeless || known.counts
                    }
                    _ => self.may_fault(part),
                };
        });
        found
    }

    /// Returns whether any used function is generated as a method of `Spec`.
    pub fn has_methods(&self) -> bool {
        self.functions.iter().any(|known| known.is_used && known.is_method)
    }

    /// Returns whether `expr` needs access to `Spec`, because it reads a parameter or calls a
    /// method.
    pub fn needs_spec(&self, expr: &Expr) -> bool {
        visit::any_subexpr(expr, &|kind| match kind {
            ExprKind::Invoke(id, _) => self.function(*id).is_method,
            _ => matches!(kind, ExprKind::Param(_)),
        })
    }

    /// Whether an expression depends on parameters.
    fn reads_params(&self, expr: &Expr) -> bool {
        visit::any_subexpr(expr, &|kind| match kind {
            ExprKind::Param(_) => true,
            ExprKind::Invoke(id, _) => self.function(*id).reads_params,
            _ => false,
        })
    }
}

/// Whether a type parameter occurs in a function.
fn is_generic(system: &System, function: &Function) -> bool {
    let params = function.locals.iter().take(function.params);
    let mut all: BTreeSet<_> = params.map(|param| &param.ty).collect();
    visit::each_subexpr(&function.body, &mut |part| all.extend([&part.ty]));
    all.into_iter().any(|ty| types::is_generic(system, ty))
}

/// Returns the indices of the functions that `expr` calls directly.
fn called_functions(expr: &Expr) -> BTreeSet<usize> {
    let mut found = BTreeSet::new();
    visit::each_subexpr(expr, &mut |part| {
        if let ExprKind::Invoke(id, _) = part.kind {
            found.insert(id.index());
        }
    });
    found
}

/// Returns the indices of `roots` and of all functions that they call, directly or indirectly.
fn reachable_functions(system: &System, roots: BTreeSet<usize>) -> BTreeSet<usize> {
    let mut found = BTreeSet::new();
    let mut left = Vec::from_iter(roots);
    while let Some(index) = left.pop() {
        if found.insert(index)
            && let Some(function) = system.functions.get(index)
        {
            left.extend(called_functions(&function.body));
        }
    }
    found
}

/// Returns the functions that are called from headers, constraints, placements, initial values,
/// guards and keys.
fn called_outside_bodies(system: &System) -> impl Iterator<Item = FunctionId> {
    let machines = system.machines.iter().flat_map(|machine| {
        constructor_exprs(machine).chain(machine.actions.iter().flat_map(guard_and_key_exprs))
    });
    let calls = system.parameter_exprs().chain(machines).flat_map(called_functions);
    calls.map(|index| FunctionId(index as u32))
}

/// Returns the expressions that are evaluated to construct `machine`: its placement and its initial
/// values.
fn constructor_exprs(machine: &Machine) -> impl Iterator<Item = &Expr> {
    [&machine.placement].into_iter().chain(machine.vars.iter().filter_map(|var| var.init.as_ref()))
}

/// Returns the guard of `action` and the expressions in its key.
fn guard_and_key_exprs(action: &Action) -> impl Iterator<Item = &Expr> {
    action.guard.iter().chain(action.key.iter().map(|(_, value)| value))
}

/// Returns the procedures that the root machine's actions call, directly or indirectly.
pub fn reachable_procedures(system: &System) -> BTreeSet<ProcedureId> {
    let mut found = BTreeSet::new();
    for action in &system[system.root].actions {
        visit::each_stmt_with_procedures(system, &action.body, &mut |stmt, _| {
            if let StmtKind::InPlace(InPlace::Run(id, _)) = stmt.kind {
                found.insert(id);
            }
        });
    }
    found
}

/// Calls `f` on every expression of the machines, procedures, headers and constraints of a system,
/// outermost first.
pub fn each_expr<'a>(system: &'a System, f: &mut dyn FnMut(&'a Expr)) {
    for expr in system.parameter_exprs() {
        visit::each_subexpr(expr, f);
    }
    for id in reachable_procedures(system) {
        visit::each_expr(&system[id].body, f);
    }
    for machine in &system.machines {
        for expr in constructor_exprs(machine) {
            visit::each_subexpr(expr, f);
        }
        for action in &machine.actions {
            for expr in guard_and_key_exprs(action) {
                visit::each_subexpr(expr, f);
            }
            visit::each_expr(&action.body, f);
        }
    }
}

/// The names of the constructors of all data types.
pub fn all_constructors(system: &System) -> Vec<&str> {
    let types = system.types.iter().filter_map(|def| match &def.kind {
        TypeKind::Data(constructors) => Some(constructors),
        _ => None,
    });
    types.flatten().map(|(name, _)| name.as_str()).collect()
}
