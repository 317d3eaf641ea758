//! Analyses a system before code is generated: which functions are used, which of them may fault,
//! and which types are needed.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{SourceMap, Span};
use evc_ir::borrows::{Setting, borrowed_params};
use evc_ir::moves::Moves;
use evc_ir::ranges::Ranges;
use evc_ir::recursion::{Recursion, TailCalls};
use evc_ir::{
    Action, Expr, ExprKind, Function, FunctionId, Header, InPlace, LocalId, Machine, Message,
    ParamId, Primitive, ProcedureId, StmtKind, System, Ty, TypeKind, Unary, visit,
};
use smol_str::SmolStr;

use super::options::Options;
use super::slices::Slices;
use super::types;

/// Properties of a function.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub struct Known {
    /// Whether a machine or a header uses it.
    pub is_used: bool,
    /// Whether it may fault.
    pub faults: bool,
    /// Whether its faults may lack a source location, which the caller then supplies.
    pub is_placeless: bool,
    /// Whether an application of it counts as a level of recursion.
    pub counts: bool,
    /// Whether it has tail calls. It then becomes a loop.
    pub loops: bool,
    /// Whether it depends on parameters.
    pub reads_params: bool,
    /// Whether it depends on parameters or type parameters, and thus is a [method](super::spec).
    pub is_method: bool,
}

/// Properties of a system.
pub struct Facts {
    functions: Vec<Known>,
    /// The parameters that functions take by reference.
    borrowed: Vec<BTreeSet<LocalId>>,
    /// The functions that return a reference, each with the parameter into which it points.
    pub accessors: BTreeMap<FunctionId, LocalId>,
    /// The procedures that are used, each with whether it may fault.
    procedures: BTreeMap<ProcedureId, bool>,
    /// The lists that each function borrows.
    slices: Vec<Slices>,
    /// The values that are options.
    pub options: Options,
    /// The calculations that cannot fault.
    ranges: Ranges,
    /// Whether any message is signed, or any expression tests whether one is.
    pub authenticates: bool,
    /// Whether messages are used as values.
    pub has_messages: bool,
    /// Whether such messages may come from the environment.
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
    /// Analyses a system whose module also applies the functions `carries`, and has the types of
    /// `usual`.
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
            ranges: Ranges::of(system),
            authenticates: system.authenticates(),
            has_messages: false,
            has_foreign: false,
            params: BTreeSet::new(),
            types: BTreeSet::new(),
            given: BTreeSet::new(),
            keys: BTreeSet::new(),
            records: BTreeMap::new(),
            aliased: BTreeSet::new(),
        };
        let recursion = Recursion::of(&system.functions);
        for (index, function) in system.functions.iter().enumerate() {
            let id = FunctionId(index as u32);
            if let Some(known) = facts.functions.get_mut(index) {
                known.is_method = is_generic(system, function);
                known.counts = recursion.counts(id);
                known.loops = TailCalls::of(id, function).may_end(&function.body);
            }
        }
        let ids = (0..).map(FunctionId).take(system.functions.len());
        let slices = ids.clone().map(|id| Slices::of(id, &system[id], facts.function(id).loops));
        facts.slices = slices.collect();
        let mut roots: BTreeSet<usize> = carries.iter().map(|id| id.index()).collect();
        each_expr(system, &mut |part| {
            if let ExprKind::Invoke(id, _) = part.kind {
                roots.insert(id.index());
            }
        });
        for index in reachable(system, roots) {
            if let Some(known) = facts.functions.get_mut(index) {
                known.is_used = true;
            }
        }
        let is_library = |span| sources.is_library(span);
        while facts.learns(&system.functions, &is_library) {}
        let used: Vec<_> = ids.filter(|id| facts.function(*id).is_used).collect();
        let pinned = applied_outside_bodies(system).chain(carries.iter().copied()).collect();
        while facts.finds_accessor(system, &pinned) {}
        facts.find_faulting_procedures(system);
        facts.options = Options::new(system, &used, &procedures(system), &pinned, &|expr| {
            facts.may_fault(expr)
        });
        let see = |ty: &Ty| system.any_type(ty, &mut |part| *part == Ty::Msg);
        facts.has_foreign = system.messages.iter().any(|message| see(&message.ty))
            || system.params.iter().any(|param| see(&param.ty));
        facts.has_messages = facts.has_foreign
            || system.machines.iter().flat_map(|machine| &machine.vars).any(|var| see(&var.ty));
        if let Some(usual) = usual {
            facts.types.clone_from(&usual.types);
            facts.keys.clone_from(&usual.keys);
            facts.records.clone_from(&usual.records);
        }
        facts.look_around(system);
        facts
    }

    /// Looks for further functions that can return a reference into their only borrowed parameter.
    fn finds_accessor(&mut self, system: &System, pinned: &BTreeSet<FunctionId>) -> bool {
        let count = self.accessors.len();
        for (function, id) in system.functions.iter().zip((0..).map(FunctionId)) {
            let Known { is_used, reads_params, counts, .. } = self.function(id);
            let params = self.borrowed(id);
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
            let borrows = setting.in_function(&function.body, lender);
            if function.body.results().iter().all(|result| borrows.is_lent(result)) {
                self.accessors.extend(lender.map(|lender| (id, lender)));
            }
        }
        self.accessors.len() > count
    }

    /// Finds the procedures that may fault by themselves, and then their callers.
    fn find_faulting_procedures(&mut self, system: &System) {
        let mut faulting = Vec::new();
        let mut callers = BTreeMap::<_, Vec<_>>::new();
        for id in procedures(system) {
            self.procedures.insert(id, false);
            visit::each_stmt(&system[id].body, &mut |stmt| {
                let faults = match &stmt.kind {
                    StmtKind::Send { delay, .. } => {
                        delay.as_ref().is_some_and(|it| !self.waits(it))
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
    pub fn procedures(&self) -> impl Iterator<Item = ProcedureId> {
        self.procedures.keys().copied()
    }

    /// Whether one of them may fault.
    pub fn procedure_faults(&self, id: ProcedureId) -> bool {
        *self.procedures.get(&id).expect("a procedure that is run is used")
    }

    /// Finds the parameters and types that are needed.
    fn look_around(&mut self, system: &System) {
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
                self.has_messages |= system.any_type(ty, &mut |part| *part == Ty::Msg);
            }
        };
        each_expr(system, &mut see);
        for (function, known) in system.functions.iter().zip(&self.functions) {
            if known.is_used {
                visit::each(&function.body, &mut see);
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
            system.any_type(ty, &mut |part| {
                if let Ty::Named(name) = part {
                    into.insert(name.clone());
                }
                false
            });
        };
        for ty in types.iter().collect::<BTreeSet<_>>() {
            named(ty, &mut self.types);
            system.any_type(ty, &mut |part| {
                if let Ty::Map(key, _) = part {
                    named(key, &mut self.keys);
                }
                false
            });
        }
        system.params.iter().for_each(|param| named(&param.ty, &mut self.given));
        let needed = types.iter().collect::<BTreeSet<_>>().into_iter().map(|ty| (ty, false));
        for (ty, is_given) in needed.chain(system.params.iter().map(|param| (&param.ty, true))) {
            system.any_type(ty, &mut |part| {
                self.records.extend(part.fields().map(|_| (part.clone(), is_given)));
                if system.aliases.iter().any(|alias| alias.ty == *part) {
                    self.aliased.insert(part.clone());
                }
                false
            });
        }
        self.params = params;
    }

    /// Whether a parameter is read.
    pub fn reads(&self, id: ParamId) -> bool {
        self.params.contains(&id)
    }

    /// Whether a declared type is needed.
    pub fn needs_type(&self, name: &str) -> bool {
        self.types.contains(name)
    }

    /// Whether a configuration sets values of a declared type.
    pub fn is_given(&self, name: &str) -> bool {
        self.given.contains(name)
    }

    /// Whether a declared type occurs in the keys of a map.
    pub fn is_key(&self, name: &str) -> bool {
        self.keys.contains(name)
    }

    /// The record types that are needed.
    pub fn records(&self) -> impl Iterator<Item = &Ty> {
        self.records.keys()
    }

    /// Whether the type of an abbreviation is needed.
    pub fn has_aliased_type(&self, ty: &Ty) -> bool {
        self.aliased.contains(ty)
    }

    /// Whether a configuration sets values of a record type.
    pub fn is_given_record(&self, ty: &Ty) -> bool {
        self.records.get(ty) == Some(&true)
    }

    /// Analyses all functions again. Returns whether the results have changed.
    fn learns(&mut self, functions: &[Function], is_library: &dyn Fn(Span) -> bool) -> bool {
        let mut learned = false;
        // A function usually comes before those that it applies.
        for (index, function) in functions.iter().enumerate().rev() {
            let faults = self.may_fault(&function.body);
            let reads_params = self.reads_params(&function.body);
            let needs_spec = self.needs_spec(&function.body);
            let is_placeless = self.is_placeless(&function.body, is_library);
            if let Some(known) = self.functions.get_mut(index) {
                let is_method = known.is_method || needs_spec;
                let new = Known { faults, is_method, reads_params, is_placeless, ..*known };
                learned |= new != *known;
                *known = new;
            }
        }
        learned
    }

    /// The properties of a function.
    pub fn function(&self, id: FunctionId) -> Known {
        self.functions.get(id.index()).copied().unwrap_or_default()
    }

    /// The parameters that a function takes by reference.
    pub fn borrowed(&self, id: FunctionId) -> BTreeSet<LocalId> {
        self.borrowed.get(id.index()).expect("each function was analysed").clone()
    }

    /// The locals of a function that are slices.
    pub fn slices(&self, id: FunctionId) -> &Slices {
        self.slices.get(id.index()).expect("each function was analysed")
    }

    /// Whether an expression is a calculation that cannot fault itself.
    pub fn fits(&self, expr: &Expr) -> bool {
        self.ranges.fits(expr)
    }

    /// Whether a delay is known not to be negative.
    pub fn waits(&self, delay: &Expr) -> bool {
        self.ranges.waits(delay)
    }

    /// Whether evaluating an expression may fault.
    pub fn may_fault(&self, expr: &Expr) -> bool {
        // A function body faults only when the function is applied.
        !matches!(expr.kind, ExprKind::Lambda(..))
            && (self.faults_by_itself(expr)
                || visit::parts(expr).into_iter().any(|part| self.may_fault(part)))
    }

    /// Whether an expression may fault although its parts do not. Unlike in [`evc_ir::summaries`],
    /// reading the state of a fold does not: it faults only if one of the fold's steps may.
    fn faults_by_itself(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Unary(Unary::Negate, _) | ExprKind::Call(..) | ExprKind::Fault(_) => true,
            ExprKind::Primitive(Primitive::SameLists | Primitive::SameBags, _) => true,
            ExprKind::Binary(op, ..) => op.may_fault() && !self.fits(expr),
            ExprKind::Invoke(id, _) => self.function(*id).faults || self.function(*id).counts,
            _ => false,
        }
    }

    /// The source location of each part of an expression, if a fault may cite it.
    pub fn sites(&self, expr: &Expr) -> Vec<Option<Span>> {
        let mut sites = Vec::new();
        visit::each(expr, &mut |part| sites.push(self.faults_by_itself(part).then_some(part.span)));
        sites
    }

    /// Whether a fault in an expression may come from the library and lack a source location.
    pub fn is_placeless(&self, expr: &Expr, is_library: &dyn Fn(Span) -> bool) -> bool {
        let mut found = false;
        visit::each(expr, &mut |part| {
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

    /// Whether any function that is used is a method.
    pub fn has_methods(&self) -> bool {
        self.functions.iter().any(|known| known.is_used && known.is_method)
    }

    /// Whether an expression reads a parameter or calls a method.
    pub fn needs_spec(&self, expr: &Expr) -> bool {
        visit::any(expr, &|kind| match kind {
            ExprKind::Invoke(id, _) => self.function(*id).is_method,
            _ => matches!(kind, ExprKind::Param(_)),
        })
    }

    /// Whether an expression depends on parameters.
    fn reads_params(&self, expr: &Expr) -> bool {
        visit::any(expr, &|kind| match kind {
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
    visit::each(&function.body, &mut |part| all.extend([&part.ty]));
    all.into_iter().any(|ty| types::is_generic(system, ty))
}

/// The functions that an expression applies.
fn invoked(expr: &Expr) -> BTreeSet<usize> {
    let mut found = BTreeSet::new();
    visit::each(expr, &mut |part| {
        if let ExprKind::Invoke(id, _) = part.kind {
            found.insert(id.index());
        }
    });
    found
}

/// The functions that can be reached from some functions.
fn reachable(system: &System, roots: BTreeSet<usize>) -> BTreeSet<usize> {
    let mut found = BTreeSet::new();
    let mut left = Vec::from_iter(roots);
    while let Some(index) = left.pop() {
        if found.insert(index)
            && let Some(function) = system.functions.get(index)
        {
            left.extend(invoked(&function.body));
        }
    }
    found
}

/// The functions that are applied outside the bodies of actions and functions.
fn applied_outside_bodies(system: &System) -> impl Iterator<Item = FunctionId> {
    let headers = system.messages.iter().filter_map(computed_header);
    let machines = system
        .machines
        .iter()
        .flat_map(|machine| start(machine).chain(machine.actions.iter().flat_map(conditions)));
    headers.chain(machines).flat_map(invoked).map(|index| FunctionId(index as u32))
}

fn computed_header(message: &Message) -> Option<&Expr> {
    match &message.header {
        Header::Computed(header) => Some(header),
        Header::Literal(_) => None,
    }
}

/// The placement and the initial values of a machine.
fn start(machine: &Machine) -> impl Iterator<Item = &Expr> {
    [&machine.placement].into_iter().chain(machine.vars.iter().filter_map(|var| var.init.as_ref()))
}

/// The guard and the key of an action.
fn conditions(action: &Action) -> impl Iterator<Item = &Expr> {
    action.guard.iter().chain(action.key.iter().map(|(_, value)| value))
}

/// The procedures that actions run, directly or indirectly.
pub fn procedures(system: &System) -> BTreeSet<ProcedureId> {
    let mut found = BTreeSet::new();
    for action in &system[system.root].actions {
        visit::each_stmt_run(system, &action.body, &mut |stmt, _| {
            if let StmtKind::InPlace(InPlace::Run(id, _)) = stmt.kind {
                found.insert(id);
            }
        });
    }
    found
}

/// Calls `f` on every expression of the machines, procedures and headers of a system, outermost
/// first.
pub fn each_expr<'a>(system: &'a System, f: &mut dyn FnMut(&'a Expr)) {
    system.messages.iter().filter_map(computed_header).for_each(|header| visit::each(header, f));
    procedures(system).into_iter().for_each(|id| visit::each_expr(&system[id].body, f));
    for machine in &system.machines {
        start(machine).for_each(|expr| visit::each(expr, f));
        for action in &machine.actions {
            conditions(action).for_each(|expr| visit::each(expr, f));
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
