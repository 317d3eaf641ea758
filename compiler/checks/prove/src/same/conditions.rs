//! The verification conditions of a comparison.
//!
//! The induction hypothesis is that the memory of each class equals its variable. After a step,
//! that must hold again for each class that is still live. The other classes never become live
//! again, and have no effect. The flags determine which classes are live, so a flag must agree with
//! its class while the class is live. After that, a flag that is set must stay set.

mod groups;
mod observers;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_base::Span;
use evc_ir::{Action, FunctionId, Machine, MessageId, StmtKind, Trigger, Ty, VarId, visit};

use crate::claim::Translated;
use crate::same::action::{Collected, Execution, GroupBehaviour};
use crate::same::equations::{Classes, Memories, Received, Status};
use crate::same::frame::{Code, Event, Frame};
use crate::same::graph::{Graph, Memory, NodeId};
use crate::same::mapping::{Mapping, Place, element, singletons};
use crate::same::outcome::Aspect;
use crate::same::symbolic::{Approximation, Encoder, Loop, Value};
use crate::same::unit::{Pairing, Unit, action_at};
use crate::term::Term;

/// A case of the induction.
#[derive(Clone, Copy)]
pub(super) enum Case {
    /// A recursive function, in the system of the classes and in the compiled one.
    Function {
        defined: FunctionId,
        compiled: FunctionId,
    },
    Start,
    /// The receipt of a message; `None` for the boot message.
    Event(Option<MessageId>),
    /// A message that an old machine does not get: its parent withholds the message, or an engine
    /// skips the machine because of the key of its action.
    Skipped(Option<MessageId>),
    Offers,
}

/// A verification condition: a formula that has to be valid.
pub(super) struct Condition {
    pub(super) aspect: Aspect,
    pub(super) span: Span,
    pub(super) formula: Term,
}

/// The conditions of a case, with the loops of both sides.
#[derive(Default)]
pub(super) struct Conditions {
    pub(super) all: Vec<Condition>,
    pub(super) defined: Vec<Loop>,
    pub(super) compiled: Vec<Loop>,
    /// For each variable, the terms that its classes give it.
    memories: BTreeMap<VarId, BTreeSet<Term>>,
}

impl Conditions {
    /// Whether all classes that share a variable give it the same term. Otherwise the mapping may
    /// be wrong.
    pub(super) fn is_consistent(&self) -> bool {
        self.memories.values().all(|terms| terms.len() == 1)
    }
}

/// The two sides of a comparison.
pub(super) struct Sides<'a> {
    pub(super) unit: &'a Unit<'a>,
    pub(super) pairing: Pairing<'a>,
    /// The system with the pure functions of the classes.
    pub(super) defined: &'a Code<'a>,
    pub(super) compiled: &'a Code<'a>,
    pub(super) mapping: &'a Mapping,
    /// The units of each `>>=`, under that mapping.
    pub(super) sub_processes: &'a BTreeMap<NodeId, Vec<Unit<'a>>>,
}

/// The state of a machine between two events.
struct MachineState<'a> {
    variables: Rc<[Value<'a>]>,
    /// For each group, whether it has no machine.
    childless: Rc<[Term]>,
}

/// What both sides get at an event.
struct Occurrence<'a> {
    /// The message; `None` for the boot message.
    message: Option<MessageId>,
    body: Option<Value<'a>>,
    /// The action that the machine runs.
    action: Option<&'a Action>,
    state: MachineState<'a>,
    groups: Rc<[GroupBehaviour<'a>]>,
}

/// The terms of one case.
struct Encoding<'e, 'a> {
    sides: &'e Sides<'a>,
    encoder: &'e mut Encoder<'a>,
    classes: Classes<'a>,
    event: Rc<Event>,
    conditions: Conditions,
}

impl<'a> Sides<'a> {
    pub(super) fn machine(&self) -> &'a Machine {
        &self.compiled.system[self.unit.machine]
    }

    fn graph(&self) -> &'a Graph {
        self.unit.graph
    }

    /// The variables that some action sets. The others always have their first values.
    pub(super) fn updated(&self) -> BTreeSet<VarId> {
        let mut updated = BTreeSet::new();
        for action in &self.machine().actions {
            visit::each_stmt(&action.body, &mut |stmt| {
                if let StmtKind::Set(id, _) = stmt.kind {
                    updated.insert(id);
                }
            });
        }
        updated
    }

    /// The type of the values of a class that has a bag as its memory.
    pub(super) fn element(&self, id: NodeId) -> Option<&'a Ty> {
        let memory =
            self.graph().nodes[id].memory.expect("a mapping has only classes with a memory");
        element(memory, self.defined.system, self.pairing.functions)
    }

    pub(super) fn conditions(
        &self,
        encoder: &mut Encoder<'a>,
        case: Case,
    ) -> Translated<Conditions> {
        let is_first = match case {
            Case::Start => Term::new(true),
            _ => encoder.constant("first", &Ty::Bool),
        };
        let is_authentic = match case {
            Case::Event(Some(_)) | Case::Skipped(Some(_)) => {
                encoder.constant("authentic", &Ty::Bool)
            }
            _ => Term::new(false),
        };
        let event =
            Rc::new(Event { loc: encoder.constant("self", &Ty::Loc), is_first, is_authentic });
        let frame = Frame::new(self.defined, event.clone(), &[]);
        let starting_values =
            self.graph().starting_values.iter().enumerate().map(|(depth, identity)| {
                let ty = self.pairing.result_type(*identity);
                Value::Term(ty.clone(), encoder.constant(&format!("starting value {depth}"), ty))
            });
        let classes = Classes {
            graph: self.graph(),
            functions: self.pairing.functions,
            frame,
            starting_values: starting_values.collect(),
            sub_processes: BTreeMap::new(),
        };
        let conditions = Conditions::default();
        let mut encoding = Encoding { sides: self, encoder, classes, event, conditions };
        encoding.assume_that_the_unit_applies()?;
        match case {
            Case::Function { defined, compiled } => encoding.function(defined, compiled)?,
            Case::Start => encoding.start()?,
            Case::Event(message) => {
                let occurrence = encoding.occurrence(message)?;
                encoding.event(&occurrence)?;
            }
            Case::Skipped(message) => {
                let occurrence = encoding.occurrence(message)?;
                encoding.assume_that_it_is_skipped(&occurrence)?;
                encoding.event(&Occurrence { action: None, ..occurrence })?;
            }
            Case::Offers => encoding.offers()?,
        }
        Ok(encoding.conditions)
    }
}

impl<'a> Encoding<'_, 'a> {
    /// Runs an evaluation on the side of the classes, and records its loops.
    fn defined<T>(
        &mut self,
        run: impl FnOnce(&Classes<'a>, &mut Encoder<'a>) -> Translated<T>,
    ) -> Translated<T> {
        let result = run(&self.classes, self.encoder);
        move_new_loops(&mut self.encoder.loops, &mut self.conditions.defined);
        result
    }

    /// Runs an evaluation on the side of the IR, and records its loops.
    fn compiled<T>(
        &mut self,
        run: impl FnOnce(&mut Encoder<'a>) -> Translated<T>,
    ) -> Translated<T> {
        let result = run(self.encoder);
        move_new_loops(&mut self.encoder.loops, &mut self.conditions.compiled);
        result
    }

    fn frame(&self, state: &[Value<'a>]) -> Frame<'a> {
        Frame::new(self.sides.compiled, self.event.clone(), state)
    }

    fn main_span(&self) -> Span {
        self.sides.graph().nodes[self.sides.graph().main].span
    }

    /// Adds the condition that two values are identical if `premise` holds.
    fn require(
        &mut self,
        aspect: Aspect,
        span: Span,
        premise: &Term,
        ty: &Ty,
        defined: &Value<'a>,
        compiled: &Value<'a>,
    ) -> Translated<()> {
        let term = |encoder: &mut Encoder<'a>, value| {
            encoder.under(premise, |encoder| encoder.term(value, ty))
        };
        let defined = self.defined(|_, encoder| term(encoder, defined))?;
        let compiled = self.compiled(|encoder| term(encoder, compiled))?;
        let formula = premise.implies(&defined.equals(&compiled));
        self.conditions.all.push(Condition { aspect, span, formula });
        Ok(())
    }

    /// Adds the condition that a recursive function has equal bodies, given that its recursive
    /// calls are equal.
    fn function(&mut self, defined: FunctionId, compiled: FunctionId) -> Translated<()> {
        let function = &self.sides.compiled.system[compiled];
        let mut args = Vec::new();
        for (at, local) in function.locals[..function.params].iter().enumerate() {
            let arg = self.encoder.constant(&format!("argument {at}"), &local.ty);
            args.push(Value::Term(local.ty.clone(), arg));
        }
        let frame = self.frame(&[]);
        let defined =
            self.defined(|classes, encoder| classes.frame.unfold(encoder, defined, args.clone()))?;
        let compiled = self.compiled(|encoder| frame.unfold(encoder, compiled, args))?;
        let always = Term::new(true);
        self.require(Aspect::Result, function.span, &always, &function.body.ty, &defined, &compiled)
    }

    /// The state before the first event.
    fn first_state(&mut self) -> Translated<MachineState<'a>> {
        let childless = self.sides.machine().groups.iter().map(|_| Term::new(true)).collect();
        Ok(MachineState { variables: self.variables(&BTreeSet::new())?.into(), childless })
    }

    /// An arbitrary state, whose groups have these behaviours.
    fn any_state(&mut self, groups: &[GroupBehaviour<'a>]) -> Translated<MachineState<'a>> {
        let childless = groups.iter().map(|group| group.was_childless.clone()).collect();
        Ok(MachineState { variables: self.variables(&self.sides.updated())?.into(), childless })
    }

    /// The state variables: any values for the `arbitrary` ones, and first values for the others.
    fn variables(&mut self, arbitrary: &BTreeSet<VarId>) -> Translated<Vec<Value<'a>>> {
        let unit = self.sides.unit;
        let mut first_values = self.defined(|classes, encoder| {
            unit.arguments
                .iter()
                .map(|part| classes.part(encoder, part))
                .collect::<Translated<Vec<_>>>()
        })?;
        let mut state = first_values.clone();
        let variables = (0..).map(VarId).zip(&self.sides.machine().vars);
        for (id, var) in variables.skip(unit.arguments.len()) {
            let init = var.init.as_ref().expect("the arguments are the first variables");
            let event = Rc::new(Event {
                loc: self.event.loc.clone(),
                is_first: Term::new(true),
                is_authentic: Term::new(false),
            });
            let frame = Frame::new(self.sides.compiled, event, &first_values);
            let first = self.compiled(|encoder| frame.expr(encoder, init))?;
            state.push(match arbitrary.contains(&id) {
                true => {
                    let name = format!("variable {}", id.index());
                    Value::Term(var.ty.clone(), self.encoder.constant(&name, &var.ty))
                }
                false => first.clone(),
            });
            first_values.push(first);
        }
        Ok(state)
    }

    /// The memory that a state gives a class; `None` for a bag without a place.
    fn memory(&mut self, id: NodeId, state: &MachineState<'a>) -> Option<Value<'a>> {
        let element = self.sides.element(id);
        let var = match self.sides.mapping[&id] {
            Place::Variable(var) => var,
            Place::Unit => return Some(Value::one(Value::Term(Ty::Unit, self.encoder.unit()))),
            Place::Group(group) => {
                return Some(Value::bool(state.childless[group.index()].clone()));
            }
            Place::Nowhere => {
                return match self.sides.graph().nodes[id].memory? {
                    Memory::Flag => Some(Value::bool(Term::new(false))),
                    Memory::SubProcesses => Some(Value::bool(Term::new(true))),
                    Memory::Bag(_) => None,
                };
            }
        };
        let value = state.variables[var.index()].clone();
        let Some(element) = element else { return Some(value) };
        let count = singletons(element, &self.sides.machine()[var].ty);
        let count = count.expect("a mapping has only variables that fit");
        Some((0..count).fold(value, |inner, _| Value::one(inner)))
    }

    /// The memories that a state gives the classes. A bag without a place is arbitrary.
    fn memories(&mut self, state: &MachineState<'a>) -> Memories<'a> {
        let mut memories = Memories::new();
        for id in self.sides.mapping.keys().copied() {
            let memory = self.memory(id, state).unwrap_or_else(|| {
                let ty = self.memory_ty(id);
                Value::Term(ty.clone(), self.encoder.constant(&format!("memory {id}"), &ty))
            });
            memories.insert(id, memory);
        }
        memories
    }

    fn memory_ty(&self, id: NodeId) -> Ty {
        self.sides.element(id).map_or(Ty::Bool, |element| Ty::Bag(element.clone().into()))
    }

    /// Adds the condition that the variable of a class holds `memory` in `state`, if `premise`
    /// holds.
    fn require_memory(
        &mut self,
        id: NodeId,
        premise: &Term,
        memory: &Value<'a>,
        state: &MachineState<'a>,
    ) -> Translated<()> {
        let Some(compiled) = self.memory(id, state) else { return Ok(()) };
        let node = &self.sides.graph().nodes[id];
        let aspect = Aspect::State(node.name.to_string());
        let ty = self.memory_ty(id);
        let term =
            self.defined(|_, encoder| encoder.under(premise, |encoder| encoder.term(memory, &ty)))?;
        if let Place::Variable(var) = self.sides.mapping[&id] {
            self.conditions.memories.entry(var).or_default().insert(term.clone());
        }
        self.require(aspect, node.span, premise, &ty, &Value::Term(ty.clone(), term), &compiled)
    }

    /// The memories of the classes before the first event, and their status then.
    fn classes_at_start(&mut self) -> Translated<(Memories<'a>, Status)> {
        let ids = self.sides.mapping.keys().copied();
        let memories: Memories<'a> = self.defined(|classes, encoder| {
            ids.map(|id| Ok((id, classes.first_memory(encoder, id)?))).collect()
        })?;
        let status = self.status(&memories, &Term::new(true))?;
        Ok((memories, status))
    }

    fn status(&mut self, memories: &Memories<'a>, is_first: &Term) -> Translated<Status> {
        self.defined(|classes, encoder| classes.status(encoder, memories, is_first))
    }

    /// Whether the machine runs while its classes have a status.
    fn runs(&self, status: &Status) -> Term {
        let graph = self.sides.graph();
        if graph.observed.is_empty() { status.live[graph.main].clone() } else { Term::new(true) }
    }

    /// Adds the condition that two truth values are equal.
    fn require_equivalence(&mut self, aspect: Aspect, defined: &Term, compiled: &Term) {
        let formula = defined.equals(compiled);
        self.conditions.all.push(Condition { aspect, span: self.main_span(), formula });
    }

    fn start(&mut self) -> Translated<()> {
        let (memories, status) = self.classes_at_start()?;
        let state = self.first_state()?;
        let frame = self.frame(&state.variables);
        let placement = &self.sides.machine().placement;
        let is_placed = self.compiled(|encoder| frame.term(encoder, placement))?;
        self.require_equivalence(Aspect::Placement, &self.runs(&status), &is_placed);
        for (id, memory) in &memories {
            self.require_memory(*id, &status.live[*id], memory, &state)?;
        }
        self.require_record_of_halting(&state, &status)
    }

    /// The receipt of a message with an arbitrary body, in an arbitrary state.
    fn occurrence(&mut self, message: Option<MessageId>) -> Translated<Occurrence<'a>> {
        let groups = self.unknown_groups()?;
        let state = self.any_state(&groups)?;
        let body = message.map(|message| {
            let ty = &self.sides.compiled.system[message].ty;
            Value::Term(ty.clone(), self.encoder.constant("body", ty))
        });
        let action = action_at(self.sides.machine(), message);
        Ok(Occurrence { message, body, action, state, groups })
    }

    /// Executes the action of an event. Returns the execution at its end, and what it has
    /// collected.
    fn execute(
        &mut self,
        occurrence: &Occurrence<'a>,
        collected: Collected,
    ) -> Translated<(Execution<'a>, Value<'a>)> {
        let frame = self.frame(&occurrence.state.variables);
        let mut execution = Execution::new(frame, occurrence.groups.clone(), collected);
        let sequence = self.compiled(|encoder| match occurrence.action {
            Some(action) => execution.action(encoder, action, occurrence.body.clone()),
            None => Ok(Value::empty()),
        })?;
        Ok((execution, sequence))
    }

    /// The memories and the status of the classes in a state in which the machine runs.
    fn assume_that_it_runs(
        &mut self,
        state: &MachineState<'a>,
    ) -> Translated<(Memories<'a>, Status)> {
        let memories = self.memories(state);
        let status = self.status(&memories, &self.event.is_first.clone())?;
        self.encoder.assumptions.push(self.runs(&status));
        // A machine exists only where it is placed. Its state does not show that: a `>>=` with
        // sub-processes is live even where its source never is.
        let (_, at_start) = self.classes_at_start()?;
        self.encoder.assumptions.push(self.runs(&at_start));
        if self.encoder.approximation == Approximation::Under {
            // A model with sub-processes that cannot have been started would show no difference.
            for (id, memory) in &memories {
                if matches!(self.sides.graph().nodes[*id].memory, Some(Memory::SubProcesses)) {
                    let is_childless = self.encoder.truth(memory)?;
                    self.encoder.assumptions.push(at_start.live[*id].or(&is_childless));
                }
            }
        }
        let is_recorded = self.is_halting_recorded(state, &status)?;
        self.encoder.assumptions.extend(is_recorded);
        Ok((memories, status))
    }

    fn event(&mut self, occurrence: &Occurrence<'a>) -> Translated<()> {
        let graph = self.sides.graph();
        let (memories, before) = self.assume_that_it_runs(&occurrence.state)?;
        if !self.sides.unit.first_messages.contains(&occurrence.message) {
            self.encoder.assumptions.push(self.event.is_first.not());
        }
        let received = occurrence.message.zip(occurrence.body.clone());
        let received = received.map(|(message, body)| Received { message, body });
        let reaction = self.defined(|classes, encoder| {
            classes.react(encoder, &memories, &before, received.as_ref())
        })?;
        let observations = self
            .defined(|classes, encoder| classes.observations(encoder, &memories, &reaction.bags))?;
        let after = self.status(&reaction.memories, &Term::new(false))?;

        let (execution, outputs) = self.execute(occurrence, Collected::Outputs)?;
        self.require_equal_groups(occurrence, &execution, &before, &reaction.bags)?;
        let defined = Value::Joined([reaction.bags[graph.main].clone(), observations].into());
        let yielded = self.sides.machine().yields.clone();
        let ty = yielded.map_or_else(instructions, |ty| Ty::Bag(ty.into()));
        self.require(
            Aspect::Messages,
            self.main_span(),
            &Term::new(true),
            &ty,
            &defined,
            &outputs,
        )?;
        let goes_on = self.runs(&after);
        self.require_equivalence(Aspect::Halting, &goes_on.not(), &execution.stops);

        let Frame { after: variables, childless, .. } = execution.frame;
        let next = MachineState { variables, childless };
        for (id, memory) in &reaction.memories {
            let matters = match graph.nodes[*id].memory.expect("the class has a memory") {
                Memory::Bag(_) => after.live[*id].clone(),
                Memory::Flag => {
                    let was_set = self.encoder.truth(&memories[id])?;
                    goes_on.and(&before.live[*id].or(&was_set))
                }
                Memory::SubProcesses => goes_on.and(&before.live[*id].or(&before.halted[*id])),
            };
            self.require_memory(*id, &matters, memory, &next)?;
        }
        self.require_record_of_halting(&next, &after)
    }

    fn offers(&mut self) -> Translated<()> {
        let groups = self.unknown_groups()?;
        let state = self.any_state(&groups)?;
        let (memories, status) = self.assume_that_it_runs(&state)?;
        let has_halted = &status.halted[self.sides.graph().main];
        let defined = self.defined(|classes, encoder| {
            let reaction = classes.react(encoder, &memories, &status, None)?;
            let offers = classes.offers(encoder, &reaction.bags)?;
            Ok(encoder.choose(has_halted, Value::empty(), offers))
        })?;
        let action = self.sides.machine().action(Trigger::Offer);
        let between_events = Occurrence { message: None, body: None, action, state, groups };
        let (_, compiled) = self.execute(&between_events, Collected::Outputs)?;
        let always = Term::new(true);
        self.require(
            Aspect::Actions,
            self.main_span(),
            &always,
            &instructions(),
            &defined,
            &compiled,
        )
    }
}

/// Moves the loops that a list does not have yet to its end.
fn move_new_loops(from: &mut Vec<Loop>, to: &mut Vec<Loop>) {
    for found in from.drain(..) {
        if !to.contains(&found) {
            to.push(found);
        }
    }
}

/// The type of a bag of instructions.
fn instructions() -> Ty {
    Ty::Bag(Ty::instruction().into())
}
