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
use crate::logic::term::Term;
use crate::same::action::{Collected, Execution, GroupBehaviour};
use crate::same::equations::{Classes, Memories, Received, Status};
use crate::same::frame::{Code, Event, Frame};
use crate::same::graph::{Graph, Memory, NodeId};
use crate::same::mapping::{Mapping, Place, bag_element_type, singleton_wrap_depth};
use crate::same::outcome::Aspect;
use crate::same::symbolic::{Approximation, Encoder, Loop, Value};
use crate::same::unit::{Pairing, Unit, action_for_message};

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
    /// A message that an existing machine does not receive, because its parent withholds the
    /// message, or because an engine skips the machine due to the key of its action.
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
    /// For each variable of the machine, the terms that the classes mapped to it assign to it.
    memories: BTreeMap<VarId, BTreeSet<Term>>,
}

impl Conditions {
    /// Returns whether all classes that share a variable assign it the same term. Otherwise the
    /// mapping may be wrong.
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
    /// The units of the sub-processes of each `>>=`, under `mapping`.
    pub(super) sub_processes: &'a BTreeMap<NodeId, Vec<Unit<'a>>>,
}

/// The state of a machine between two events.
struct MachineState<'a> {
    variables: Rc<[Value<'a>]>,
    /// For each group, whether it has no machine.
    childless: Rc<[Term]>,
}

/// The inputs that both sides receive at an event.
struct Occurrence<'a> {
    /// The message; `None` for the boot message.
    message: Option<MessageId>,
    body: Option<Value<'a>>,
    /// The action that the machine runs.
    action: Option<&'a Action>,
    state: MachineState<'a>,
    groups: Rc<[GroupBehaviour<'a>]>,
}

/// The state of encoding one case of the induction as verification conditions.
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

    /// Returns the variables that some action of the machine assigns. All other variables keep
    /// their initial values.
    pub(super) fn updated_variables(&self) -> BTreeSet<VarId> {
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

    /// Returns the element type of the memory of the class `id`, if that memory is a bag.
    pub(super) fn memory_element_type(&self, id: NodeId) -> Option<&'a Ty> {
        let memory =
            self.graph().nodes[id].memory.expect("a mapping has only classes with a memory");
        bag_element_type(memory, self.defined.system, self.pairing.functions)
    }

    /// Encodes `case` for both sides, and returns the verification conditions that they agree.
    pub(super) fn encode_conditions(
        &self,
        encoder: &mut Encoder<'a>,
        case: Case,
    ) -> Translated<Conditions> {
        let is_first = match case {
            Case::Start => Term::new(true),
            _ => encoder.named_constant("first", &Ty::Bool),
        };
        let is_authentic = match case {
            Case::Event(Some(_)) | Case::Skipped(Some(_)) => {
                encoder.named_constant("authentic", &Ty::Bool)
            }
            _ => Term::new(false),
        };
        let event = Rc::new(Event {
            loc: encoder.named_constant("self", &Ty::Loc),
            is_first,
            is_authentic,
        });
        let frame = Frame::new(self.defined, event.clone(), &[]);
        let starting_values =
            self.graph().starting_values.iter().enumerate().map(|(depth, identity)| {
                let ty = self.pairing.result_type(*identity);
                Value::Term(
                    ty.clone(),
                    encoder.named_constant(&format!("starting value {depth}"), ty),
                )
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
        encoding.assume_unit_applies()?;
        match case {
            Case::Function { defined, compiled } => {
                encoding.encode_function_case(defined, compiled)?
            }
            Case::Start => encoding.encode_start_case()?,
            Case::Event(message) => {
                let occurrence = encoding.arbitrary_occurrence(message)?;
                encoding.encode_event_case(&occurrence)?;
            }
            Case::Skipped(message) => {
                let occurrence = encoding.arbitrary_occurrence(message)?;
                encoding.assume_machine_is_skipped(&occurrence)?;
                encoding.encode_event_case(&Occurrence { action: None, ..occurrence })?;
            }
            Case::Offers => encoding.encode_offers_case()?,
        }
        Ok(encoding.conditions)
    }
}

impl<'a> Encoding<'_, 'a> {
    /// Calls `run` to evaluate something on the side of the classes, and records the new loops for
    /// that side.
    fn on_class_side<T>(
        &mut self,
        run: impl FnOnce(&Classes<'a>, &mut Encoder<'a>) -> Translated<T>,
    ) -> Translated<T> {
        let result = run(&self.classes, self.encoder);
        move_new_loops(&mut self.encoder.loops, &mut self.conditions.defined);
        result
    }

    /// Calls `run` to evaluate something on the side of the IR, and records the new loops for that
    /// side.
    fn on_compiled_side<T>(
        &mut self,
        run: impl FnOnce(&mut Encoder<'a>) -> Translated<T>,
    ) -> Translated<T> {
        let result = run(self.encoder);
        move_new_loops(&mut self.encoder.loops, &mut self.conditions.compiled);
        result
    }

    fn compiled_frame(&self, state: &[Value<'a>]) -> Frame<'a> {
        Frame::new(self.sides.compiled, self.event.clone(), state)
    }

    fn main_span(&self) -> Span {
        self.sides.graph().nodes[self.sides.graph().main].span
    }

    /// Adds the condition that the values `defined` and `compiled` are identical if `premise`
    /// holds.
    fn require_identical(
        &mut self,
        aspect: Aspect,
        span: Span,
        premise: &Term,
        ty: &Ty,
        defined: &Value<'a>,
        compiled: &Value<'a>,
    ) -> Translated<()> {
        let term = |encoder: &mut Encoder<'a>, value| {
            encoder.under_condition(premise, |encoder| encoder.term_of(value, ty))
        };
        let defined = self.on_class_side(|_, encoder| term(encoder, defined))?;
        let compiled = self.on_compiled_side(|encoder| term(encoder, compiled))?;
        let formula = premise.implies(&defined.equals(&compiled));
        self.conditions.all.push(Condition { aspect, span, formula });
        Ok(())
    }

    /// Adds the condition that the recursive functions `defined` and `compiled` have equal bodies,
    /// assuming that their recursive calls are equal.
    fn encode_function_case(
        &mut self,
        defined: FunctionId,
        compiled: FunctionId,
    ) -> Translated<()> {
        let function = &self.sides.compiled.system[compiled];
        let mut args = Vec::new();
        for (at, local) in function.locals[..function.params].iter().enumerate() {
            let arg = self.encoder.named_constant(&format!("argument {at}"), &local.ty);
            args.push(Value::Term(local.ty.clone(), arg));
        }
        let frame = self.compiled_frame(&[]);
        let defined = self.on_class_side(|classes, encoder| {
            classes.frame.eval_function_body(encoder, defined, args.clone())
        })?;
        let compiled =
            self.on_compiled_side(|encoder| frame.eval_function_body(encoder, compiled, args))?;
        let always = Term::new(true);
        self.require_identical(
            Aspect::Result,
            function.span,
            &always,
            &function.body.ty,
            &defined,
            &compiled,
        )
    }

    /// Returns the state of the machine before its first event.
    fn initial_machine_state(&mut self) -> Translated<MachineState<'a>> {
        let childless = self.sides.machine().groups.iter().map(|_| Term::new(true)).collect();
        Ok(MachineState {
            variables: self.state_variable_values(&BTreeSet::new())?.into(),
            childless,
        })
    }

    /// Returns an arbitrary state of the machine, whose groups behave as `groups` describes.
    fn arbitrary_machine_state(
        &mut self,
        groups: &[GroupBehaviour<'a>],
    ) -> Translated<MachineState<'a>> {
        let childless = groups.iter().map(|group| group.was_childless.clone()).collect();
        Ok(MachineState {
            variables: self.state_variable_values(&self.sides.updated_variables())?.into(),
            childless,
        })
    }

    /// Returns values for the machine's state variables: unconstrained constants for those in
    /// `arbitrary`, and initial values for the rest.
    fn state_variable_values(&mut self, arbitrary: &BTreeSet<VarId>) -> Translated<Vec<Value<'a>>> {
        let unit = self.sides.unit;
        let mut first_values = self.on_class_side(|classes, encoder| {
            unit.arguments
                .iter()
                .map(|part| classes.eval_captured_part(encoder, part))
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
            let first = self.on_compiled_side(|encoder| frame.eval_expr(encoder, init))?;
            state.push(if arbitrary.contains(&id) {
                let name = format!("variable {}", id.index());
                Value::Term(var.ty.clone(), self.encoder.named_constant(&name, &var.ty))
            } else {
                first.clone()
            });
            first_values.push(first);
        }
        Ok(state)
    }

    /// Returns the memory of the class `id` that corresponds to the machine's `state` under the
    /// mapping. Returns `None` for a bag that is not mapped to anything.
    fn memory_from_state(&mut self, id: NodeId, state: &MachineState<'a>) -> Option<Value<'a>> {
        let element = self.sides.memory_element_type(id);
        let var = match self.sides.mapping[&id] {
            Place::Variable(var) => var,
            Place::Unit => {
                return Some(Value::one(Value::Term(Ty::Unit, self.encoder.unit_term())));
            }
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
        let count = singleton_wrap_depth(element, &self.sides.machine()[var].ty);
        let count = count.expect("a mapping has only variables that fit");
        Some((0..count).fold(value, |inner, _| Value::one(inner)))
    }

    /// Returns the memories of all classes that correspond to the machine's `state`. A bag that is
    /// not mapped to anything gets an arbitrary value.
    fn memories_from_state(&mut self, state: &MachineState<'a>) -> Memories<'a> {
        let mut memories = Memories::new();
        for id in self.sides.mapping.keys().copied() {
            let memory = self.memory_from_state(id, state).unwrap_or_else(|| {
                let ty = self.memory_ty(id);
                Value::Term(ty.clone(), self.encoder.named_constant(&format!("memory {id}"), &ty))
            });
            memories.insert(id, memory);
        }
        memories
    }

    fn memory_ty(&self, id: NodeId) -> Ty {
        self.sides
            .memory_element_type(id)
            .map_or(Ty::Bool, |element| Ty::Bag(element.clone().into()))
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
        let Some(compiled) = self.memory_from_state(id, state) else { return Ok(()) };
        let node = &self.sides.graph().nodes[id];
        let aspect = Aspect::State(node.name.to_string());
        let ty = self.memory_ty(id);
        let term = self.on_class_side(|_, encoder| {
            encoder.under_condition(premise, |encoder| encoder.term_of(memory, &ty))
        })?;
        if let Place::Variable(var) = self.sides.mapping[&id] {
            self.conditions.memories.entry(var).or_default().insert(term.clone());
        }
        self.require_identical(
            aspect,
            node.span,
            premise,
            &ty,
            &Value::Term(ty.clone(), term),
            &compiled,
        )
    }

    /// Returns the memories and the status of the classes before the first event.
    fn classes_at_start(&mut self) -> Translated<(Memories<'a>, Status)> {
        let ids = self.sides.mapping.keys().copied();
        let memories: Memories<'a> = self.on_class_side(|classes, encoder| {
            ids.map(|id| Ok((id, classes.initial_memory(encoder, id)?))).collect()
        })?;
        let status = self.class_status(&memories, &Term::new(true))?;
        Ok((memories, status))
    }

    fn class_status(&mut self, memories: &Memories<'a>, is_first: &Term) -> Translated<Status> {
        self.on_class_side(|classes, encoder| classes.compute_status(encoder, memories, is_first))
    }

    /// Returns the condition that the machine should be running when its classes have this
    /// `status`.
    fn should_run_condition(&self, status: &Status) -> Term {
        let graph = self.sides.graph();
        if graph.observed.is_empty() { status.live[graph.main].clone() } else { Term::new(true) }
    }

    /// Adds the condition that the formulas `defined` and `compiled` are equivalent.
    fn require_equivalence(&mut self, aspect: Aspect, defined: &Term, compiled: &Term) {
        let formula = defined.equals(compiled);
        self.conditions.all.push(Condition { aspect, span: self.main_span(), formula });
    }

    /// Adds the conditions that both sides run at the same locations and begin in corresponding
    /// states.
    fn encode_start_case(&mut self) -> Translated<()> {
        let (memories, status) = self.classes_at_start()?;
        let state = self.initial_machine_state()?;
        let frame = self.compiled_frame(&state.variables);
        let placement = &self.sides.machine().placement;
        let is_placed = self.on_compiled_side(|encoder| frame.eval_to_term(encoder, placement))?;
        self.require_equivalence(
            Aspect::Placement,
            &self.should_run_condition(&status),
            &is_placed,
        );
        for (id, memory) in &memories {
            self.require_memory(*id, &status.live[*id], memory, &state)?;
        }
        self.require_halting_flag(&state, &status)
    }

    /// Returns the receipt of `message` with an arbitrary body, in an arbitrary state.
    fn arbitrary_occurrence(&mut self, message: Option<MessageId>) -> Translated<Occurrence<'a>> {
        let groups = self.arbitrary_group_behaviours()?;
        let state = self.arbitrary_machine_state(&groups)?;
        let body = message.map(|message| {
            let ty = &self.sides.compiled.system[message].ty;
            Value::Term(ty.clone(), self.encoder.named_constant("body", ty))
        });
        let action = action_for_message(self.sides.machine(), message);
        Ok(Occurrence { message, body, action, state, groups })
    }

    /// Executes the machine's action for `occurrence`. Returns the finished execution, and the
    /// sequence that `collected` selects.
    fn execute_occurrence(
        &mut self,
        occurrence: &Occurrence<'a>,
        collected: Collected,
    ) -> Translated<(Execution<'a>, Value<'a>)> {
        let frame = self.compiled_frame(&occurrence.state.variables);
        let mut execution = Execution::new(frame, occurrence.groups.clone(), collected);
        let sequence = self.on_compiled_side(|encoder| match occurrence.action {
            Some(action) => execution.execute_action(encoder, action, occurrence.body.clone()),
            None => Ok(Value::empty()),
        })?;
        Ok((execution, sequence))
    }

    /// Assumes that the machine is running in `state`, and returns the corresponding memories and
    /// status of the classes.
    fn assume_machine_runs(
        &mut self,
        state: &MachineState<'a>,
    ) -> Translated<(Memories<'a>, Status)> {
        let memories = self.memories_from_state(state);
        let status = self.class_status(&memories, &self.event.is_first.clone())?;
        self.encoder.assumptions.push(self.should_run_condition(&status));
        // A machine exists only where it is placed. Its state does not show that: a `>>=` with
        // sub-processes is live even where its source never is.
        let (_, at_start) = self.classes_at_start()?;
        self.encoder.assumptions.push(self.should_run_condition(&at_start));
        if self.encoder.approximation == Approximation::Under {
            // A model with sub-processes that can never have been started would not prove a real
            // difference.
            for (id, memory) in &memories {
                if matches!(self.sides.graph().nodes[*id].memory, Some(Memory::SubProcesses)) {
                    let is_childless = self.encoder.bool_term(memory)?;
                    self.encoder.assumptions.push(at_start.live[*id].or(&is_childless));
                }
            }
        }
        let is_recorded = self.halting_flag_invariant(state, &status)?;
        self.encoder.assumptions.extend(is_recorded);
        Ok((memories, status))
    }

    /// Adds the conditions that, at `occurrence`, both sides produce the same outputs, halt
    /// together and reach corresponding states.
    fn encode_event_case(&mut self, occurrence: &Occurrence<'a>) -> Translated<()> {
        let graph = self.sides.graph();
        let (memories, before) = self.assume_machine_runs(&occurrence.state)?;
        if !self.sides.unit.first_messages.contains(&occurrence.message) {
            self.encoder.assumptions.push(self.event.is_first.not());
        }
        let received = occurrence.message.zip(occurrence.body.clone());
        let received = received.map(|(message, body)| Received { message, body });
        let reaction = self.on_class_side(|classes, encoder| {
            classes.eval_event(encoder, &memories, &before, received.as_ref())
        })?;
        let observations = self.on_class_side(|classes, encoder| {
            classes.observation_instructions(encoder, &memories, &reaction.bags)
        })?;
        let after = self.class_status(&reaction.memories, &Term::new(false))?;

        let (execution, outputs) = self.execute_occurrence(occurrence, Collected::Outputs)?;
        self.require_equal_groups(occurrence, &execution, &before, &reaction.bags)?;
        let defined = Value::Joined([reaction.bags[graph.main].clone(), observations].into());
        let yielded = self.sides.machine().yields.clone();
        let ty = yielded.map_or_else(instruction_bag_type, |ty| Ty::Bag(ty.into()));
        self.require_identical(
            Aspect::Messages,
            self.main_span(),
            &Term::new(true),
            &ty,
            &defined,
            &outputs,
        )?;
        let goes_on = self.should_run_condition(&after);
        self.require_equivalence(Aspect::Halting, &goes_on.not(), &execution.stops);

        let Frame { after: variables, childless, .. } = execution.frame;
        let next = MachineState { variables, childless };
        for (id, memory) in &reaction.memories {
            let matters = match graph.nodes[*id].memory.expect("the class has a memory") {
                Memory::Bag(_) => after.live[*id].clone(),
                Memory::Flag => {
                    let was_set = self.encoder.bool_term(&memories[id])?;
                    goes_on.and(&before.live[*id].or(&was_set))
                }
                Memory::SubProcesses => goes_on.and(&before.live[*id].or(&before.halted[*id])),
            };
            self.require_memory(*id, &matters, memory, &next)?;
        }
        self.require_halting_flag(&next, &after)
    }

    /// Adds the condition that both sides enable the same actions in an arbitrary state.
    fn encode_offers_case(&mut self) -> Translated<()> {
        let groups = self.arbitrary_group_behaviours()?;
        let state = self.arbitrary_machine_state(&groups)?;
        let (memories, status) = self.assume_machine_runs(&state)?;
        let has_halted = &status.halted[self.sides.graph().main];
        let defined = self.on_class_side(|classes, encoder| {
            let reaction = classes.eval_event(encoder, &memories, &status, None)?;
            let offers = classes.offer_instructions(encoder, &reaction.bags)?;
            Ok(encoder.if_then_else(has_halted, Value::empty(), offers))
        })?;
        let action = self.sides.machine().action_with_trigger(Trigger::Offer);
        let between_events = Occurrence { message: None, body: None, action, state, groups };
        let (_, compiled) = self.execute_occurrence(&between_events, Collected::Outputs)?;
        let always = Term::new(true);
        self.require_identical(
            Aspect::Actions,
            self.main_span(),
            &always,
            &instruction_bag_type(),
            &defined,
            &compiled,
        )
    }
}

/// Empties `from`, appending to `to` each loop that `to` does not contain yet.
fn move_new_loops(from: &mut Vec<Loop>, to: &mut Vec<Loop>) {
    for found in from.drain(..) {
        if !to.contains(&found) {
            to.push(found);
        }
    }
}

/// Returns the type of a bag of instructions.
fn instruction_bag_type() -> Ty {
    Ty::Bag(Ty::instruction().into())
}
