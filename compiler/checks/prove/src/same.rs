//! Translation validation (Pnueli, Siegel and Singerman 1998): proves that a compiled system
//! behaves as the classes of its specification define.
//!
//! The proof is an induction over the events of one location, for all values of the parameters. The
//! classes and the system put a process at the same locations, with the same first state. For any
//! state and message, they send the same messages in the same order, halt together and reach the
//! same state. In any state, they enable the same actions. Each kind of sub-process is compared
//! with its machine in the same way, for all values that can start it.
//!
//! The classes are read from the typed tree and evaluated by their equations. So the check trusts
//! neither the lowering of classes nor the passes over actions. It trusts:
//!
//! - the front end, which makes the typed tree, and the declarations of parameters and messages;
//! - the lowering of pure functions, with the passes over functions. Each operand of a combinator
//!   that is not a class is lowered by itself, in a specification whose main class is `Null`. A bug
//!   there that affects both sides equally goes unnoticed;
//! - this module, `evc_ir::verify`, and the solver.
//!
//! Run-time errors are not compared: the result covers only histories in which neither side fails.
//! Takeovers by other versions are not compared either. `Local`, recursive classes and a `case`
//! between classes are rejected.
//!
//! Reading order: `graph` reads the classes, with `substitution`; `unit` pairs them with machines;
//! `symbolic` and `operations` make terms; `frame` and `action` run the IR, and `equations` the
//! classes; `mapping` relates their states; `conditions` says what has to be equal; `decision` asks
//! the solver; and `outcome` has the results.

mod action;
mod conditions;
mod decision;
mod equations;
mod frame;
mod graph;
mod mapping;
mod operations;
mod outcome;
mod substitution;
mod symbolic;
mod unit;

use std::collections::BTreeMap;
use std::io;

use evc_base::{FileId, Span};
use evc_hir::Hir;
use evc_ir::{Action, Function, FunctionId, GroupId, System, Ty};
use evc_lower::observe::{Method, Observation, lower_functions};
use evc_solver::{ProveError, Refusal, Solver, Task};

use crate::claim::{Translated, reject_claim};
use crate::theory::problem::{Problem, observed_by_claims};
use conditions::{Case, Condition, Sides};
use frame::Code;
use graph::{Definition, Form, NodeId};
use mapping::{Mapping, Place};
pub use outcome::{Aspect, Mismatch, Occasion, Sameness};
use symbolic::{Approximation, Encoder};
use unit::{Pairing, Unit, action_for_message};

/// The stack for the evaluation, in bytes. It nests as deeply as the functions of a step.
const STACK: usize = 1 << 28;

/// The minimum size of the stack, if `STACK` bytes are not available.
const STACK_MIN: usize = 1 << 26;

/// Checks that the compiled `system` behaves like the classes of the specification `hir` that it
/// was compiled from.
///
/// `file` is the name of the specification, as for [`evc_lower::lower`].
///
/// # Errors
/// If the specification has no main class, or the solver fails.
pub fn same(
    hir: &Hir,
    system: &System,
    file: &str,
    solver: &mut Solver,
) -> Result<Sameness, ProveError> {
    same_by_method(hir, system, Method::FOR_PROOFS, file, solver)
}

/// Runs the check of [`same`] on a system whose pure functions were lowered by `method` instead of
/// the usual method. The functions of the classes are lowered in the same way, because the check
/// cannot relate two forms of a loop.
///
/// # Errors
/// As [`same`].
pub fn same_by_method(
    hir: &Hir,
    system: &System,
    method: Method<'_>,
    file: &str,
    solver: &mut Solver,
) -> Result<Sameness, ProveError> {
    compare_with_classes(hir, &Subject { system, observed: &[], method, file }, solver)
}

/// Runs the check of [`same`] on the system that [`prove`](crate::prove) reasons about. That system
/// also contains the classes that the claims and lemmas observe.
///
/// # Errors
/// If the specification or its proof cannot be lowered, or the solver fails.
pub fn same_as_proved(task: &Task<'_>, solver: &mut Solver) -> Result<Sameness, ProveError> {
    let Problem { translation, system, .. } =
        &Problem::new(task).map_err(ProveError::NotLowered)?;
    let file = &task.sources.source(task.file).name;
    let observed = &observed_by_claims(translation);
    let subject = Subject { system, observed, method: Method::FOR_PROOFS, file };
    compare_with_classes(&translation.hir, &subject, solver)
}

/// A compiled system to validate, with the settings with which it was lowered.
struct Subject<'a> {
    system: &'a System,
    observed: &'a [Observation<'a>],
    method: Method<'a>,
    file: &'a str,
}

fn compare_with_classes(
    hir: &Hir,
    subject: &Subject<'_>,
    solver: &mut Solver,
) -> Result<Sameness, ProveError> {
    let Some(main) = &hir.main else {
        return Err(ProveError::NotLowered(vec![evc_lower::no_main_error(Span::new(
            FileId(0),
            0,
            0,
        ))]));
    };
    evc_base::stack::within(STACK, STACK_MIN, |_| {
        let compared = Definition::from_typed_tree(hir, main, subject.observed, subject.system)
            .map_err(Stop::Refused)
            .and_then(|definition| compare_definition(&definition, subject, main.span, solver));
        match compared {
            Ok(sameness) => Ok(sameness),
            Err(Stop::Refused(refusal)) => Ok(Sameness::NotChecked(refusal)),
            Err(Stop::Solver(error)) => Err(ProveError::Solver(error)),
        }
    })
}

/// Why a comparison ends without an answer.
enum Stop {
    Refused(Refusal),
    Solver(io::Error),
}

impl From<Refusal> for Stop {
    fn from(refusal: Refusal) -> Self {
        Self::Refused(refusal)
    }
}

impl From<io::Error> for Stop {
    fn from(error: io::Error) -> Self {
        Self::Solver(error)
    }
}

/// Lowers the pure functions of `definition`, and compares its process and sub-processes with the
/// machines of the system in `subject`.
fn compare_definition(
    definition: &Definition,
    subject: &Subject<'_>,
    span: Span,
    solver: &mut Solver,
) -> Result<Sameness, Stop> {
    let Subject { system, method, file, .. } = *subject;
    if let Err(violations) = evc_ir::verify::verify(system) {
        let reason = format!("the compiled program is malformed: {}", violations[0]);
        return Err(Refusal { span, reason }.into());
    }
    let Definition { process, functions, shared_spans, hir } = definition;
    let lowered = lower_functions(hir, file, functions, method);
    let (mut lowered, functions) = lowered
        .map_err(|all| Refusal { span: all[0].primary.span, reason: all[0].message.clone() })?;
    // The specification that was lowered here has no `enable`, so these flags have to be set
    // explicitly.
    for offer in &process.offers {
        lowered.messages[offer.action.index()].has_range |= offer.paces.len() > 1;
        lowered.messages[offer.action.index()].is_deadline |= offer.is_deadline;
    }
    let declarations = &merge_declarations(&lowered, system, process.observed.len(), span)?;
    let pairing =
        Pairing { defined: &lowered, functions: &functions, compiled: system, shared_spans };
    let defined = &Code::new(&lowered);
    let compiled = &Code::new(system);
    let mut comparison = Comparison { pairing, defined, compiled, declarations, span, solver };
    comparison.compare_unit(&pairing.root_unit(process), Certainty::Certain)
}

/// Returns the `compiled` system extended with the types of `defined`. Rejects systems whose
/// parameters, messages or types disagree. The compiled system has one extra message for each of
/// the `observed` classes.
fn merge_declarations(
    defined: &System,
    compiled: &System,
    observed: usize,
    span: Span,
) -> Translated<System> {
    let has_same_messages = compiled.messages.starts_with(&defined.messages)
        && compiled.messages.len() == defined.messages.len() + observed;
    if defined.params != compiled.params || !has_same_messages {
        return reject_claim(
            span,
            "the compiled program and the specification declare different parameters or messages",
        );
    }
    let mut both = compiled.clone();
    for ty in &defined.types {
        match compiled.types.iter().find(|other| other.name == ty.name) {
            Some(other) if other == ty => {}
            Some(_) => {
                return reject_claim(span, &format!("two types have the name `{}`", ty.name));
            }
            None => both.types.push(ty.clone()),
        }
    }
    Ok(both)
}

/// Returns a case for each pair of recursive functions of the two sides that have the same name and
/// type.
fn recursive_function_cases(defined: &Code<'_>, compiled: &Code<'_>) -> Vec<Case> {
    let recursive = |code: &Code<'_>| -> Vec<FunctionId> {
        let ids = (0..code.system.functions.len() as u32).map(FunctionId);
        ids.filter(|id| code.recursion.may_recurse(*id)).collect()
    };
    let signature = |function: &Function| -> Vec<Ty> {
        let params = function.locals[..function.params].iter().map(|local| &local.ty);
        params.chain([&function.body.ty]).cloned().collect()
    };
    let mut cases = Vec::new();
    // In all other cases, functions with the same name and type share one symbol.
    for one in recursive(defined) {
        for other in recursive(compiled) {
            if defined.system[one].name == compiled.system[other].name
                && signature(&defined.system[one]) == signature(&compiled.system[other])
            {
                cases.push(Case::Function { defined: one, compiled: other });
            }
        }
    }
    cases
}

/// Whether a model of a failed condition proves a real difference, or may only show that the state
/// mapping was guessed wrongly.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Certainty {
    Certain,
    Guessed,
}

/// The comparison of a system with its classes.
struct Comparison<'c, 'a> {
    pairing: Pairing<'a>,
    defined: &'a Code<'a>,
    compiled: &'a Code<'a>,
    declarations: &'a System,
    span: Span,
    solver: &'c mut Solver,
}

impl<'a> Comparison<'_, 'a> {
    /// Compares the classes of `unit` with its machine, using the first state mapping that works,
    /// and then compares the units of its sub-processes.
    fn compare_unit(&mut self, unit: &Unit<'a>, certainty: Certainty) -> Result<Sameness, Stop> {
        let Pairing { defined, functions, compiled, .. } = self.pairing;
        let mappings =
            mapping::plausible_mappings(unit.graph, defined, functions, &compiled[unit.machine]);
        let certainty = if mappings.len() == 1 { certainty } else { Certainty::Guessed };
        let mut failures = Vec::new();
        for mapping in &mappings {
            let sub_processes = &self.sub_process_units(unit, mapping);
            let Self { pairing, defined, compiled, .. } = *self;
            let sides = Sides { unit, pairing, defined, compiled, mapping, sub_processes };
            match self.check_all_cases(&sides, certainty)? {
                Sameness::Equal => {}
                failure => {
                    failures.push(failure);
                    continue;
                }
            }
            for child in sub_processes.values().flatten() {
                match self.compare_unit(child, certainty)? {
                    Sameness::Equal => {}
                    failure => return Ok(failure),
                }
            }
            return Ok(Sameness::Equal);
        }
        Ok(failures.swap_remove(0))
    }

    /// Returns, for each `>>=` in `unit`, the units of the sub-processes that it starts.
    fn sub_process_units(
        &self,
        unit: &Unit<'a>,
        mapping: &Mapping,
    ) -> BTreeMap<NodeId, Vec<Unit<'a>>> {
        let mut all = BTreeMap::new();
        for (id, node) in unit.graph.nodes.iter().enumerate() {
            let Form::Delegate(delegation) = &node.form else { continue };
            let units = match mapping[&id] {
                Place::Group(group) => self.pairing.delegation_units(delegation, unit, group),
                Place::Variable(_) | Place::Unit | Place::Nowhere => Vec::new(),
            };
            all.insert(id, units);
        }
        all
    }

    /// Returns the cases of the induction for the unit of `sides`.
    fn induction_cases(&self, sides: &Sides<'_>) -> Vec<Case> {
        let is_process = sides.unit.graph.starting_values.is_empty();
        let mut cases = if is_process {
            recursive_function_cases(self.defined, self.compiled)
        } else {
            Vec::new()
        };
        cases.push(Case::Start);
        for message in self.pairing.receivable_messages() {
            cases.push(Case::Event(message));
            // If the machine has no action for the message, it does nothing whether or not it is
            // skipped.
            let may_be_skipped = |action: &Action| {
                !action.key.is_empty() || sides.unit.withheld_messages.contains(&message)
            };
            if action_for_message(sides.machine(), message).is_some_and(may_be_skipped) {
                cases.push(Case::Skipped(message));
            }
        }
        cases.push(Case::Offers);
        cases
    }

    /// Checks all cases of the induction under one mapping. A model proves a difference only if the
    /// mapping is certain: it is the only plausible one, complete and consistent.
    fn check_all_cases(
        &mut self,
        sides: &Sides<'_>,
        certainty: Certainty,
    ) -> Result<Sameness, Stop> {
        // All cases are encoded first, so that no solver work is wasted if one of them is rejected.
        let mut encoded = Vec::new();
        for case in self.induction_cases(sides) {
            let mut encoder = Encoder::new(self.declarations, Approximation::Over, self.span);
            let conditions = sides.encode_conditions(&mut encoder, case)?;
            encoded.push((case, encoder, conditions));
        }
        let is_certain = certainty == Certainty::Certain
            && is_mapping_complete(sides)
            && are_hints_complete(sides)
            && encoded.iter().all(|(_, _, conditions)| conditions.is_consistent());
        let mut sameness = Sameness::Equal;
        for (case, encoder, conditions) in encoded {
            let Some(open) =
                decision::first_unproved_condition(self.solver, &encoder, &conditions)?
            else {
                continue;
            };
            if !is_certain {
                return Ok(Sameness::Undecided(self.describe_mismatch(case, open)));
            }
            if matches!(sameness, Sameness::Equal) {
                sameness = Sameness::Undecided(self.describe_mismatch(case, open));
            }
            let mut encoder = Encoder::new(self.declarations, Approximation::Under, self.span);
            // The unrolled loops may be too large. Then the case stays undecided.
            let Ok(conditions) = sides.encode_conditions(&mut encoder, case) else { continue };
            if let Some(refuted) =
                decision::first_refuted_condition(self.solver, &encoder, &conditions)?
            {
                return Ok(Sameness::Differs(self.describe_mismatch(case, refuted)));
            }
        }
        Ok(sameness)
    }

    fn describe_mismatch(&self, case: Case, condition: &Condition) -> Mismatch {
        let system = self.declarations;
        let occasion = match case {
            Case::Function { compiled, .. } => Occasion::Call(system[compiled].name.to_string()),
            Case::Start => Occasion::Start,
            Case::Event(None) | Case::Skipped(None) => Occasion::Boot,
            Case::Event(Some(message)) | Case::Skipped(Some(message)) => {
                Occasion::Message(system[message].name.to_string())
            }
            Case::Offers => Occasion::Between,
        };
        Mismatch { occasion, aspect: condition.aspect.clone(), span: condition.span }
    }
}

/// Returns whether every relevant class memory is mapped to part of the machine, and every updated
/// variable and every group is mapped to a class. Otherwise a model may give one side a value that
/// the other side rules out.
fn is_mapping_complete(sides: &Sides<'_>) -> bool {
    let is_mapped = |place: Place| sides.mapping.values().any(|mapped| *mapped == place);
    let needs_place = |id: &NodeId| {
        sides.memory_element_type(*id).is_some() || sides.sub_processes.contains_key(id)
    };
    let mut groups = (0..sides.machine().groups.len() as u32).map(GroupId);
    let mut updated =
        sides.updated_variables().into_iter().filter(|id| Some(*id) != sides.halting_flag());
    sides.mapping.iter().all(|(id, place)| *place != Place::Nowhere || !needs_place(id))
        && updated.all(|var| is_mapped(Place::Variable(var)))
        && groups.all(|group| is_mapped(Place::Group(group)))
}

/// Returns whether the hints contain everything that lowering knew: each hint yielded an exact
/// unit, and no class can become two kinds of machine on the same message.
fn are_hints_complete(sides: &Sides<'_>) -> bool {
    let is_complete = |(id, units): (&NodeId, &Vec<Unit<'_>>)| {
        let Place::Group(group) = sides.mapping[id] else { return false };
        let is_rival = |one: &Unit<'_>, other: &Unit<'_>| {
            std::ptr::eq(one.graph, other.graph)
                && !one.first_messages.is_disjoint(&other.first_messages)
        };
        units.len() == sides.machine()[group].hints.spawns.len()
            && units.iter().all(|unit| unit.is_exact)
            && units
                .iter()
                .enumerate()
                .all(|(at, one)| !units[..at].iter().any(|it| is_rival(one, it)))
    };
    sides.unit.is_exact && sides.sub_processes.iter().all(is_complete)
}
