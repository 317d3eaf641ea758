//! Translation validation (Pnueli, Siegel and Singerman 1998): a system does what the classes of
//! its specification define.
//!
//! The proof is an induction over the events of one location, for all values of the parameters. The
//! classes and the system put a process at the same locations, with the same first state. For any
//! state and message, they send the same messages in the same order, halt together and reach the
//! same state. In any state, they enable the same actions.
//!
//! The classes are read from the typed tree and evaluated by their equations. So the check trusts
//! neither the lowering of classes nor the passes over actions. It trusts:
//!
//! - the front end, which makes the typed tree, and the declarations of parameters and messages;
//! - the lowering of pure functions, with the passes over functions. Each operand of a combinator
//!   that is no class is lowered by itself, in a specification whose main class is `Null`. A
//!   mistake there that is the same on both sides is not seen;
//! - this module, `evc_ir::verify`, and the solver.
//!
//! Faults are not compared: the result is about histories in which neither side faults. Takeovers
//! by other versions are not compared either. Specifications that spawn machines are not checked.
//!
//! Reading order: `graph` reads the classes, with `substitution`; `symbolic` and `operations` make
//! terms; `frame` and `action` run the IR, and `equations` the classes; `mapping` relates their
//! states; `conditions` says what has to be equal; `decision` asks the solver; and `outcome` has
//! the results.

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

use std::io;

use evc_base::{FileId, Span};
use evc_hir::Hir;
use evc_ir::{Function, FunctionId, MessageId, System, Ty};
use evc_lower::observe::lower_with_functions;
use evc_solver::{ProveError, Refusal, Solver};

use crate::claim::{Translated, refuse};
use conditions::{Case, Condition, Sides};
use frame::Code;
use graph::Graph;
use mapping::Place;
pub use outcome::{Aspect, Mismatch, Occasion, Sameness};
use symbolic::{Approximation, Encoder};

/// The stack for the evaluation, in bytes. It nests as deeply as the functions of a step.
const STACK: usize = 1 << 28;

/// The minimum size of the stack, if `STACK` bytes are not available.
const STACK_MIN: usize = 1 << 26;

/// Compares a system with the classes of the specification that it was compiled from.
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
    let Some(main) = &hir.main else {
        return Err(ProveError::NotLowered(vec![evc_lower::no_main(Span::new(FileId(0), 0, 0))]));
    };
    evc_base::stack::within(STACK, STACK_MIN, |_| {
        let compared = Graph::of(hir, main)
            .map_err(Stop::Refused)
            .and_then(|graph| compare(&graph, system, file, main.span, solver));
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

fn compare(
    graph: &Graph,
    system: &System,
    file: &str,
    span: Span,
    solver: &mut Solver,
) -> Result<Sameness, Stop> {
    if let Err(violations) = evc_ir::verify::verify(system) {
        let reason = format!("the compiled program is malformed: {}", violations[0]);
        return Err(Refusal { span, reason }.into());
    }
    let (mut lowered, functions) = lower_with_functions(&graph.hir, file, &[], &graph.functions)
        .map_err(|all| Refusal { span: all[0].primary.span, reason: all[0].message.clone() })?;
    // The specification that was lowered here has no `enable`, so these flags are set by hand.
    for offer in &graph.offers {
        lowered.messages[offer.action.index()].has_range |= offer.paces.len() > 1;
        lowered.messages[offer.action.index()].is_deadline |= offer.is_deadline;
    }
    let declarations = declarations(&lowered, system, span)?;
    let defined = Code::new(&lowered);
    let compiled = Code::new(system);
    let cases = cases(&defined, &compiled);
    let mappings = mapping::mappings(graph, &lowered, &functions, &system[system.root]);
    let mut failures = Vec::new();
    for mapping in &mappings {
        let sides =
            Sides { graph, defined: &defined, functions: &functions, compiled: &compiled, mapping };
        let mut comparison = Comparison { sides, declarations: &declarations, span, solver };
        match comparison.all(&cases, mappings.len() == 1)? {
            Sameness::Equal => return Ok(Sameness::Equal),
            failure => failures.push(failure),
        }
    }
    Ok(failures.swap_remove(0))
}

/// The compiled system with the types of both sides, if they agree in what they declare.
fn declarations(defined: &System, compiled: &System, span: Span) -> Translated<System> {
    if defined.params != compiled.params || defined.messages != compiled.messages {
        return refuse(span, "the compiled program declares other parameters or messages");
    }
    let mut both = compiled.clone();
    for ty in &defined.types {
        match compiled.types.iter().find(|other| other.name == ty.name) {
            Some(other) if other == ty => {}
            Some(_) => return refuse(span, &format!("two types have the name `{}`", ty.name)),
            None => both.types.push(ty.clone()),
        }
    }
    Ok(both)
}

/// The cases of the induction.
fn cases(defined: &Code<'_>, compiled: &Code<'_>) -> Vec<Case> {
    let recursive = |code: &Code<'_>| -> Vec<FunctionId> {
        let ids = (0..code.system.functions.len() as u32).map(FunctionId);
        ids.filter(|id| code.recursion.recurs(*id)).collect()
    };
    let signature = |function: &Function| -> Vec<Ty> {
        let params = function.locals[..function.params].iter().map(|local| &local.ty);
        params.chain([&function.body.ty]).cloned().collect()
    };
    let mut cases = Vec::new();
    // Functions with one name and type have one symbol in all other cases.
    for one in recursive(defined) {
        for other in recursive(compiled) {
            if defined.system[one].name == compiled.system[other].name
                && signature(&defined.system[one]) == signature(&compiled.system[other])
            {
                cases.push(Case::Function { defined: one, compiled: other });
            }
        }
    }
    cases.push(Case::Start);
    let messages = (0..compiled.system.messages.len() as u32).map(MessageId);
    cases.extend(messages.map(Some).chain([None]).map(Case::Event));
    cases.push(Case::Offers);
    cases
}

/// A comparison under one mapping.
struct Comparison<'c, 'a> {
    sides: Sides<'a>,
    declarations: &'a System,
    span: Span,
    solver: &'c mut Solver,
}

impl Comparison<'_, '_> {
    /// Whether each bag memory has a place, and each variable that changes belongs to a
    /// class. Otherwise a model may give one side a value that the other side rules out.
    fn is_mapping_complete(&self) -> bool {
        let mapping = self.sides.mapping;
        let mut updated = self.sides.updated().into_iter();
        mapping
            .iter()
            .all(|(id, place)| *place != Place::Nowhere || self.sides.element(*id).is_none())
            && updated.all(|var| mapping.values().any(|mapped| *mapped == Place::Variable(var)))
    }

    /// The result of all cases. A model shows a difference only if the mapping is certain: it is
    /// the only plausible one, complete and consistent.
    fn all(&mut self, cases: &[Case], is_only_mapping: bool) -> Result<Sameness, Stop> {
        // All cases are encoded first, so that a refusal wastes no work of the solver.
        let mut encoded = Vec::new();
        for case in cases.iter().copied() {
            let mut encoder = Encoder::new(self.declarations, Approximation::Over, self.span);
            let conditions = self.sides.conditions(&mut encoder, case)?;
            encoded.push((case, encoder, conditions));
        }
        let is_certain = is_only_mapping
            && self.is_mapping_complete()
            && encoded.iter().all(|(_, _, conditions)| conditions.is_consistent());
        let mut sameness = Sameness::Equal;
        for (case, encoder, conditions) in encoded {
            let Some(open) = decision::unproved(self.solver, &encoder, &conditions)? else {
                continue;
            };
            if !is_certain {
                return Ok(Sameness::Undecided(self.mismatch(case, open)));
            }
            if matches!(sameness, Sameness::Equal) {
                sameness = Sameness::Undecided(self.mismatch(case, open));
            }
            let mut encoder = Encoder::new(self.declarations, Approximation::Under, self.span);
            // The unrolled loops may be too large. Then the case stays undecided.
            let Ok(conditions) = self.sides.conditions(&mut encoder, case) else { continue };
            if let Some(refuted) = decision::refuted(self.solver, &encoder, &conditions)? {
                return Ok(Sameness::Differs(self.mismatch(case, refuted)));
            }
        }
        Ok(sameness)
    }

    fn mismatch(&self, case: Case, condition: &Condition) -> Mismatch {
        let system = self.declarations;
        let occasion = match case {
            Case::Function { compiled, .. } => Occasion::Call(system[compiled].name.to_string()),
            Case::Start => Occasion::Start,
            Case::Event(None) => Occasion::Boot,
            Case::Event(Some(message)) => Occasion::Message(system[message].name.to_string()),
            Case::Offers => Occasion::Between,
        };
        Mismatch { occasion, aspect: condition.aspect.clone(), span: condition.span }
    }
}
