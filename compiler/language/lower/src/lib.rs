//! Lowers typed evml to message automata.
//!
//! Lowering is partial evaluation: it evaluates everything that does not depend on an event. The
//! list gives its steps and the invariant after each. Most steps can be disabled without changing
//! the meaning of the system (see [`Passes`]):
//!
//! 1. `program` reduces functions, tuples and class expressions, and `classes` builds a graph from
//!    them. *After this* a machine is a graph of event classes in which equivalent classes are one
//!    node, however often they are written: a state class that is named four times is one state
//!    variable. Nested patterns have become matches of depth one (`program::matching`), and
//!    recursive and large functions have become functions of the system (`program::functions`).
//! 2. `actions` traverses the graph once for each message that concerns the machine
//!    (`classes::triggers`). *After this* each action contains only what can happen at its event,
//!    as statements: bags of instructions have become sends, and transitions have become updates.
//! 3. *After this* a class with at most one value at every event needs no bag: `actions::bag`
//!    tracks elements individually, and only a state that may have several values is stored as a
//!    bag.
//! 4. What `>>=` and similar combinators spawn becomes a machine of its own (`machine`), whose
//!    arguments are the captured values (`program::capture`). *After this* machines do not depend
//!    on each other's code, and one whose class has halted stops (`classes::halting`).
//! 5. [`evc_ir::reveal`] and [`evc_ir::simplify`] remove what has no effect and order the rest;
//!    [`evc_ir::verify`] holds, or lowering panics with an internal error.

mod actions;
mod budget;
mod carries;
mod classes;
mod closed;
mod conditions;
mod constraints;
mod foreign;
mod machine;
mod names;
mod naturals;
pub mod observe;
mod offers;
mod program;
mod volatile;

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_base::{Diagnostic, Span, codes};
use evc_hir::{self as hir, Hir};
use evc_ir::{self as ir, Expr, ExprKind, MachineId, Stmt, System, Ty};
use smol_str::SmolStr;

use budget::{Budget, PARTS_MAX};
use classes::scope::Scope;
use classes::triggers::OfDefinitions;
pub use closed::closed_type;
use names::Names;
use observe::{Function, Observation};
use program::builder::ActionBuilder;
use program::functions::Functions;
use program::key::{Classes, MachineKey};
use program::outlining;
use program::place::Place;
use program::signing;
use program::types::Types;

/// The optional passes of lowering, which make a system smaller or faster. Tests check that
/// disabling any of them leaves the meaning of the system unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passes {
    /// Equivalent classes share one node.
    pub share: bool,
    /// Equivalent classes, functions and spawned machines are also shared between definitions.
    /// Equal classes with memory are shared even without this pass.
    pub merge: bool,
    /// In an action, the base classes of other messages are empty.
    pub specialise: bool,
    /// States have a single value, unless several transitions may fire together.
    pub cardinality: bool,
    /// A reset counts as a transition for the `cardinality` pass where the layout of existing data
    /// directories requires it. See [`hir::Reset::counts_in_layout`].
    pub stored_layout: bool,
    /// Small functions are inlined.
    pub inline: bool,
    /// No large definition is inlined, whatever its type. Lowering enables this automatically if a
    /// specification expands too much, so it is not among [`Self::ALL`].
    pub outline: bool,
    /// `take` and `drop` become primitives instead of the loops that the library defines. Generated
    /// Rust needs this for slices. The provers support only the loops, so this is not among
    /// [`Self::ALL`].
    pub sublists: bool,
    /// Spawned machines whose classes have halted are removed.
    pub death: bool,
    /// The passes of [`evc_ir::simplify`].
    pub simplify: ir::simplify::Passes,
    /// The verifier runs after each simplification pass, and not only at the end, so that it can
    /// name the pass that breaks a rule.
    pub verify: bool,
}

impl Passes {
    /// All passes.
    pub const ALL: Self = Self {
        share: true,
        merge: true,
        specialise: true,
        cardinality: true,
        stored_layout: true,
        inline: true,
        outline: false,
        sublists: false,
        death: true,
        simplify: ir::simplify::Passes::ALL,
        verify: cfg!(debug_assertions),
    };

    /// The default passes. All are enabled, but the verifier runs only at the end.
    const USUAL: Self = Self { verify: false, ..Self::ALL };

    /// The passes of [`lower_as_written`].
    pub const AS_WRITTEN: Self = Self {
        sublists: true,
        simplify: ir::simplify::Passes { readable: true, ..Self::USUAL.simplify },
        ..Self::USUAL
    };

    /// The passes for proofs. Merging is off, so that a bug in the sharing keys cannot identify a
    /// claim with the code that it is about, or affect both sides of a comparison. The provers
    /// recognise a fold by the elements of its list, so that list must stay as it is written.
    pub const FOR_PROOFS: Self = Self {
        merge: false,
        stored_layout: false,
        simplify: ir::simplify::Passes { projections: false, ..Self::USUAL.simplify },
        ..Self::USUAL
    };

    /// No passes.
    pub const NONE: Self = Self {
        share: false,
        merge: false,
        specialise: false,
        cardinality: false,
        stored_layout: false,
        inline: false,
        outline: false,
        sublists: false,
        death: false,
        simplify: ir::simplify::Passes::NONE,
        verify: cfg!(debug_assertions),
    };
}

/// The stack size in bytes for the deepest program that lowering accepts, and the minimum size to
/// use if that much is not available.
const STACK: (usize, usize) = (1 << 30, 1 << 26);

/// Lowers a specification that has a main class and no errors.
///
/// `file` is the file name, without directories, that run-time errors and generated code refer to.
///
/// # Errors
/// Diagnostics for valid constructs that this version cannot compile.
pub fn lower(hir: &Hir, file: &str) -> Result<System, Vec<Diagnostic>> {
    lower_with(hir, file, &Passes::USUAL)
}

/// Like [`lower`], with a selection of passes.
///
/// # Errors
/// As [`lower`].
pub fn lower_with(hir: &Hir, file: &str, passes: &Passes) -> Result<System, Vec<Diagnostic>> {
    lower_with_extras(hir, file, passes, Extras::default()).map(|(system, _)| system)
}

/// Like [`lower`], but preserves the functions and definitions that work on `records`, because
/// [`evc_ir::in_place`] needs them. Each record is given by its field names.
///
/// # Errors
/// As [`lower`].
pub fn lower_as_written(
    hir: &Hir,
    file: &str,
    records: &[Vec<SmolStr>],
) -> Result<System, Vec<Diagnostic>> {
    let extras = Extras { kept: records, ..Extras::default() };
    lower_with_extras(hir, file, &Passes::AS_WRITTEN, extras).map(|(system, _)| system)
}

/// What a caller wants lowered or preserved in addition to the main class.
#[derive(Clone, Copy, Default)]
struct Extras<'a> {
    observed: &'a [Observation<'a>],
    functions: &'a [Function],
    /// The records of [`lower_as_written`].
    kept: &'a [Vec<SmolStr>],
}

/// Lowers a specification together with `extras`, and also returns the ids of the extra functions.
/// If the specification expands too much, retries with large definitions outlined.
fn lower_with_extras(
    hir: &Hir,
    file: &str,
    passes: &Passes,
    extras: Extras<'_>,
) -> Result<(System, Vec<ir::FunctionId>), Vec<Diagnostic>> {
    // Evaluation nests deeper than the stacks of ordinary threads allow.
    let (most, least) = STACK;
    evc_base::stack::within(most, least, |bytes| {
        let share = (bytes / (most / 100)) as u32;
        let attempt = |passes, parts| {
            lower_within_budget(hir, file, passes, extras, Budget::new(parts, share))
        };
        let outlining = Passes { outline: true, ..*passes };
        // Proofs and the reductions of searches depend on inlined code.
        let is_for_claims = !extras.observed.is_empty() || !passes.merge;
        let parts = if is_for_claims { PARTS_MAX } else { budget::proportional_parts_limit(hir) };
        let refused = match attempt(passes, parts) {
            Err(found) if found.iter().all(|it| it.code == codes::NOT_YET) => found,
            result => return result,
        };
        match attempt(&outlining, PARTS_MAX) {
            outlined if parts == PARTS_MAX => outlined.or(Err(refused)),
            // If records are kept, the caller compares the layouts itself.
            Ok(outlined) if !extras.kept.is_empty() => Ok(outlined),
            Ok(outlined) if !outlining::may_change_layout(&outlined.0) => Ok(outlined),
            // Data directories use the layout of the inlined system, so prefer that system if it
            // can be built.
            outlined => attempt(passes, PARTS_MAX).or_else(|refused| outlined.or(Err(refused))),
        }
    })
}

/// Makes one attempt at lowering within `budget`, on the current stack, and runs the IR passes and
/// checks on the result.
fn lower_within_budget(
    hir: &Hir,
    file: &str,
    passes: &Passes,
    extras: Extras<'_>,
    budget: Budget,
) -> Result<(System, Vec<ir::FunctionId>), Vec<Diagnostic>> {
    let Some(main) = &hir.main else {
        let start = Span::new(evc_base::FileId(0), 0, 0);
        return Err(vec![no_main_error(start)]);
    };
    let mut lowering = Lowering::new(hir, main.span, passes, extras.observed, budget);
    lowering.kept = extras.kept;
    let root = match (lowering.build_root_machine(main), lowering.diagnostics.is_empty()) {
        (Ok(root), true) => root,
        (Ok(_) | Err(Abort), _) => return Err(lowering.diagnostics),
    };
    let Ok(functions) = lowering.lower_extra_functions(extras.functions) else {
        return Err(lowering.diagnostics);
    };
    // Only nodes check constraints. Searches and proofs assume them.
    let is_for_nodes = extras.observed.is_empty() && extras.functions.is_empty();
    let constraints = if is_for_nodes { lowering.lower_constraints() } else { Ok(Vec::new()) };
    let Ok(constraints) = constraints else { return Err(lowering.diagnostics) };
    let name = hir.name.clone().unwrap_or_else(|| file_stem(file));
    let mut system = match lowering.build_system(name, file, root) {
        Ok(system) => System { constraints, ..system },
        Err(Abort) => return Err(lowering.diagnostics),
    };
    ir::reveal::reveal_abstract_types(&mut system);
    ir::locals::make_bindings_unique(&mut system);
    if cfg!(debug_assertions) {
        assert_well_formed(&system, "lowering");
    }
    let refused =
        [foreign::check_signers(&system), volatile::check_volatile_in_local(&system)].concat();
    if !refused.is_empty() {
        return Err(refused);
    }
    for pass in passes.simplify.sequence() {
        pass.run(&mut system);
        if passes.verify {
            assert_well_formed(&system, &format!("the pass `{}`", pass.name));
        }
    }
    let refused = carries::check_carries(hir, &mut system);
    assert_well_formed(&system, "lowering and its passes");
    if refused.is_empty() { Ok((system, functions)) } else { Err(refused) }
}

/// Returns the error for a specification without a main class.
pub fn no_main_error(span: Span) -> Diagnostic {
    Diagnostic::error(codes::NO_MAIN, span, "there is no `main` to run")
        .here("this file declares no main class")
        .help("end the file with `main X @ locations`, where `X` produces instructions")
}

/// Returns the part of `file` before its first dot.
fn file_stem(file: &str) -> SmolStr {
    file.split_once('.').map_or(file, |(stem, _)| stem).into()
}

/// Panics if a system is not well formed after the step that `after` names.
fn assert_well_formed(system: &System, after: &str) {
    ir::verify::panic_on_violations(ir::verify::verify(system), system, after);
}

/// Signals that an error has been reported, and that this part of the program cannot be lowered.
#[derive(Clone, Copy, Debug)]
struct Abort;

/// The result of a step of lowering.
type Lowered<T> = Result<T, Abort>;

/// The statements of the block under construction.
type Block = Vec<Stmt>;

/// The name of locals and variables that the specification does not name.
const ANONYMOUS: &str = ir::simplify::ANONYMOUS;

/// The state of lowering one specification.
struct Lowering<'a> {
    hir: &'a Hir,
    /// The classes that are observed in addition to the main class.
    observed: &'a [Observation<'a>],
    /// The records whose functions and definitions stay as they are written.
    kept: &'a [Vec<SmolStr>],
    passes: Passes,
    diagnostics: Vec<Diagnostic>,
    types: Types,
    /// The definitions whose values have turned out to be literals.
    named_constants: Vec<ir::Constant>,
    functions: Functions,
    classes: Classes<'a>,
    /// The names of functions, reserved when their construction begins.
    names: BTreeSet<SmolStr>,
    /// The machines with their names; `None` while a machine is under construction.
    machines: Vec<(SmolStr, Option<ir::Machine>)>,
    machine_names: Names,
    /// The spawned machines by their keys.
    spawned: BTreeMap<MachineKey, MachineId>,
    /// The classes that act at the first event of a location.
    firsts: Vec<(SmolStr, Span)>,
    /// The machines under construction, each spawned by the one before.
    scopes: Vec<Scope<'a>>,
    /// The locals of the action, initial value or function under construction.
    action: ActionBuilder,
    /// Whether bound values become constant variables of the machine. This is the case outside any
    /// event.
    constants: bool,
    /// The free variables of expressions, by their addresses.
    free: BTreeMap<usize, Rc<[hir::LocalId]>>,
    /// For each definition, the events that can affect the class that it returns.
    concerns: OfDefinitions,
    /// The remaining budget for unfolding.
    budget: Budget,
    /// The source location of the main class.
    main_span: Span,
    /// The current position of evaluation.
    place: Place,
    /// The expression for the process's own location in the code under construction.
    own: Expr,
    /// Whether each definition examined so far signs values.
    signing: BTreeMap<hir::DefId, bool>,
}

impl<'a> Lowering<'a> {
    fn new(
        hir: &'a Hir,
        main_span: Span,
        passes: &Passes,
        observed: &'a [Observation<'a>],
        budget: Budget,
    ) -> Self {
        Self {
            hir,
            observed,
            kept: &[],
            passes: *passes,
            diagnostics: Vec::new(),
            types: Types::new(hir),
            named_constants: Vec::new(),
            functions: Functions::default(),
            classes: Classes::default(),
            names: BTreeSet::new(),
            machines: Vec::new(),
            machine_names: Names::default(),
            spawned: BTreeMap::new(),
            firsts: Vec::new(),
            scopes: Vec::new(),
            action: ActionBuilder::default(),
            constants: false,
            free: BTreeMap::new(),
            concerns: BTreeMap::new(),
            budget,
            main_span,
            place: Place::new(hir, main_span),
            own: signing::own_location_expr(main_span),
            signing: BTreeMap::new(),
        }
    }

    /// Reports that this version cannot compile `what`, and returns `Err`.
    fn fail_unsupported<T>(&mut self, span: Span, what: &str) -> Lowered<T> {
        Err(self.report_unsupported(span, what))
    }

    /// Reports that `what` cannot be compiled, and returns the `Abort`. Callers use it directly for
    /// constructs that no valid program contains.
    fn report_unsupported(&mut self, span: Span, what: &str) -> Abort {
        let title = format!("this version cannot compile {what}");
        self.diagnostics.push(
            Diagnostic::error(codes::NOT_YET, self.diagnostic_span(span), title)
                .here("part of the language, but not supported yet")
                .help("`evc explain EV0090` lists what is missing"),
        );
        Abort
    }

    /// Runs `compute` with a temporary action builder, so that the code under construction is
    /// unchanged.
    fn with_temporary_action<T>(
        &mut self,
        compute: impl FnOnce(&mut Self) -> Lowered<T>,
    ) -> Lowered<T> {
        let constants = std::mem::replace(&mut self.constants, false);
        let action = std::mem::take(&mut self.action);
        let result = compute(self);
        (self.constants, self.action) = (constants, action);
        result
    }

    /// Assembles the IR system from the lowered machines, functions and types. `root` is the
    /// machine of the main class.
    fn build_system(&mut self, name: SmolStr, file: &str, root: MachineId) -> Lowered<System> {
        let params = self.lower_params();
        let mut messages = self.lower_messages()?;
        messages.extend(self.observation_messages()?);
        // A system that is lowered only for observation migrates no state.
        let carries = if self.observed.is_empty() { self.lower_carries()? } else { Vec::new() };
        let machines = std::mem::take(&mut self.machines);
        let records = std::mem::take(&mut self.types.records);
        let aliases = self.lower_aliases();
        Ok(System {
            name,
            file: file.into(),
            types: std::mem::take(&mut self.types.defs),
            records,
            aliases,
            constants: std::mem::take(&mut self.named_constants),
            params,
            constraints: Vec::new(),
            messages,
            functions: self.functions.take_all(),
            machines: machines.into_iter().filter_map(|(_, machine)| machine).collect(),
            root,
            carries,
            procedures: Vec::new(),
            firsts: std::mem::take(&mut self.firsts),
            definitions: self.list_definitions(),
            version: 0,
        })
    }

    /// Converts the value parameters to IR.
    fn lower_params(&mut self) -> Vec<ir::Param> {
        let hir = self.hir;
        let mut params = Vec::new();
        for (index, param) in hir.params.iter().enumerate() {
            let ty = self.param_ty(hir::ParamId(index as u32));
            let name = param.name.clone();
            let doc = param.doc.clone();
            let span = param.span;
            params.push(ir::Param { name, ty, doc, span });
        }
        params
    }

    /// Converts the message declarations to IR, with unique names. Fails if a message contains
    /// functions.
    fn lower_messages(&mut self) -> Lowered<Vec<ir::Message>> {
        let hir = self.hir;
        // Included specifications may have parameters of the same names.
        let mut names = Names::default();
        let mut messages: Vec<ir::Message> = Vec::new();
        for (index, message) in hir.messages.iter().enumerate() {
            let direction = match message.direction {
                hir::Direction::Input => ir::Direction::Input,
                hir::Direction::Internal => ir::Direction::Internal,
                hir::Direction::Output => ir::Direction::Output,
                hir::Direction::Action => ir::Direction::Action,
            };
            let ty = self.lower_type(message.ty, &Default::default());
            if !ty.is_data() {
                return self.fail_unsupported(message.span, "a message that holds functions");
            }
            let header = match &message.header {
                hir::Header::Literal(tokens) => ir::Header::Literal(tokens.clone()),
                hir::Header::Computed(_) => {
                    ir::Header::Computed(self.header_expr(hir::MessageId(index as u32))?)
                }
            };
            messages.push(ir::Message {
                name: names.reserve_unique(message.name.clone()),
                direction,
                header,
                ty,
                is_input: direction == ir::Direction::Input || message.input_of.contains(&None),
                has_range: hir.has_delay_range(hir::MessageId(index as u32)),
                is_deadline: hir.is_deadline(hir::MessageId(index as u32)),
                naturals: naturals::describe_type_with_nat(hir, message.ty),
                doc: message.doc.clone(),
                span: message.span,
            });
        }
        Ok(messages)
    }

    /// Returns an expression for the header of the message `id`, which is a list of tokens.
    fn header_expr(&mut self, id: hir::MessageId) -> Lowered<Expr> {
        let hir = self.hir;
        let span = self.hir[id].span;
        let ty = Ty::List(Ty::Tok.into());
        match &hir[id].header {
            hir::Header::Literal(tokens) => {
                let tokens = tokens.iter();
                let tokens = tokens.map(|it| Expr::new(ExprKind::Tok(it.clone()), Ty::Tok, span));
                Ok(Expr::new(ExprKind::List(tokens.collect()), ty, span))
            }
            hir::Header::Computed(expr) => {
                let outer = std::mem::take(&mut self.action);
                let body = self.eval_to_closed_expr(expr, &Default::default());
                let locals = std::mem::replace(&mut self.action, outer).locals;
                let body = body?;
                if !ir::locals::binds_any_local(&body) {
                    return Ok(body);
                }
                // A header cannot bind locals, so the expression moves into a function.
                let name = "header".into();
                let function = ir::Function {
                    name,
                    params: 0,
                    locals,
                    body,
                    is_recursive: false,
                    tail_calls: Vec::new(),
                    doc: None,
                    span,
                };
                Ok(Expr::new(ExprKind::Invoke(self.add_function(function), Vec::new()), ty, span))
            }
        }
    }
}
