//! The equations of the classes at one event, as `evc-reference` states them.
//!
//! The equations refer to earlier events only through what [`Memory`](super::graph::Memory)
//! describes: the states after the previous event, the last bag that was not empty, or whether a
//! class has ended. Here this memory is an input, given as a bag or a boolean for each such class.
//! The values that the sub-processes of a `>>=` produce are an input, too.

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_hir::StateKind;
use evc_ir::{FunctionId, MessageId, Ty};

use crate::claim::Translated;
use crate::logic::term::Term;
use crate::same::action::GroupBehaviour;
use crate::same::frame::Frame;
use crate::same::graph::{Form, Graph, NodeId, Pure};
use crate::same::operations::Operand;
use crate::same::symbolic::{Encoder, Function, Value};
use crate::same::unit::{Component, Part};

/// The memory of each class that has one.
pub(super) type Memories<'a> = BTreeMap<NodeId, Value<'a>>;

/// A message with its body.
pub(super) struct Received<'a> {
    pub(super) message: MessageId,
    pub(super) body: Value<'a>,
}

/// The status of each class between two events.
pub(super) struct Status {
    /// For each class, the condition that it will never produce a value again.
    pub(super) halted: Vec<Term>,
    /// For each class, the condition that the process needs its values: the class has not halted,
    /// and it is the main class, offers an action, is observed, or is an input of a live class. No
    /// other class has any effect, now or later.
    pub(super) live: Vec<Term>,
}

/// The outputs and the next memories of the classes at an event.
pub(super) struct Reaction<'a> {
    /// The bag of values that each class produces.
    pub(super) bags: Vec<Value<'a>>,
    pub(super) memories: Memories<'a>,
}

/// The context for evaluating the equations of the classes at an event.
#[derive(Clone)]
pub(super) struct Classes<'a> {
    pub(super) graph: &'a Graph,
    /// The lowered form of each pure function.
    pub(super) functions: &'a [FunctionId],
    /// The frame in which the pure functions are evaluated.
    pub(super) frame: Frame<'a>,
    /// The values that have started this sub-process and those around it, the outermost first.
    pub(super) starting_values: Vec<Value<'a>>,
    /// For each `>>=`, what its sub-processes do at the event.
    pub(super) sub_processes: BTreeMap<NodeId, GroupBehaviour<'a>>,
}

impl<'a> Classes<'a> {
    pub(super) fn loc(&self) -> Value<'a> {
        Value::Term(Ty::Loc, self.frame.event.loc.clone())
    }

    /// Calls the pure function `pure` with the event's location, the starting values and `args`:
    /// `f loc(e) x1 … xn`.
    pub(super) fn call_pure_function(
        &self,
        encoder: &mut Encoder<'a>,
        pure: Pure,
        args: &[Value<'a>],
    ) -> Translated<Value<'a>> {
        let args = [&[self.loc()], &self.starting_values[..], args].concat();
        self.frame.invoke_function(encoder, self.functions[pure.0], args)
    }

    /// Returns a copy of this context for the sub-process that `value` starts. Only its pure
    /// functions may be used.
    pub(super) fn for_sub_process(&self, value: Value<'a>) -> Self {
        Self { starting_values: [&self.starting_values[..], &[value]].concat(), ..self.clone() }
    }

    /// Evaluates `part`, a component of a variable that the sub-process captures from its
    /// surroundings.
    pub(super) fn eval_captured_part(
        &self,
        encoder: &mut Encoder<'a>,
        part: &Part,
    ) -> Translated<Value<'a>> {
        let mut value = self.call_pure_function(encoder, part.variable, &[])?;
        for component in &part.components {
            let mut components = encoder.components(&value);
            value = match *component {
                Component::At(index) => components.swap_remove(index),
                Component::From(index) => Value::Tuple(components.split_off(index).into()),
            };
        }
        Ok(value)
    }

    /// Returns the memory of the class `id` before the first event.
    pub(super) fn initial_memory(
        &self,
        encoder: &mut Encoder<'a>,
        id: NodeId,
    ) -> Translated<Value<'a>> {
        Ok(match self.graph.nodes[id].form {
            Form::State { init, .. } => Value::one(self.call_pure_function(encoder, init, &[])?),
            Form::Feedback { .. } | Form::Prior => Value::empty(),
            Form::Until | Form::Once => Value::bool(Term::new(false)),
            Form::Delegate(_) => Value::bool(Term::new(true)),
            _ => panic!("other classes have no memory"),
        })
    }

    /// Computes which classes have halted and which are live, from their `memories` and from
    /// whether the next event is the first.
    pub(super) fn compute_status(
        &self,
        encoder: &mut Encoder<'a>,
        memories: &Memories<'a>,
        is_first: &Term,
    ) -> Translated<Status> {
        let mut halted: Vec<Term> = Vec::new();
        for (id, node) in self.graph.nodes.iter().enumerate() {
            let inputs: Vec<Term> = node.inputs.iter().map(|id| halted[*id].clone()).collect();
            let has_halted = match node.form {
                Form::Null => Term::new(true),
                Form::Base(_)
                | Form::Verify(_)
                | Form::ComposeBags(_)
                | Form::State { .. }
                | Form::Prior
                | Form::Default(_) => Term::new(false),
                Form::Compose(_) | Form::Feedback { .. } | Form::Skip => Term::any(inputs),
                Form::Parallel | Form::Otherwise => Term::all(inputs),
                Form::At(locations) => {
                    let locations = self.call_pure_function(encoder, locations, &[])?;
                    let loc = Operand { ty: &Ty::Loc, value: self.loc() };
                    encoder.encode_contains(&locations, &loc)?.not().or(&inputs[0])
                }
                Form::Branch { condition, holds } => {
                    let condition = self.call_pure_function(encoder, condition, &[])?;
                    let condition = encoder.bool_term(&condition)?;
                    if holds { condition.not() } else { condition }.or(&inputs[0])
                }
                Form::Until | Form::Once => encoder.bool_term(&memories[&id])?.or(&inputs[0]),
                Form::Output(_) => is_first.not(),
                Form::Delegate(_) => encoder.bool_term(&memories[&id])?.and(&inputs[0]),
            };
            halted.push(encoder.name_if_long(&Ty::Bool, has_halted));
        }
        let mut live = vec![Term::new(false); halted.len()];
        live[self.graph.main] = Term::new(true);
        for offer in &self.graph.offers {
            live[offer.class] = live[offer.class].or(&halted[self.graph.main].not());
        }
        for observed in &self.graph.observed {
            live[observed.class] = Term::new(true);
        }
        for (id, node) in self.graph.nodes.iter().enumerate().rev() {
            live[id] = encoder.name_if_long(&Ty::Bool, live[id].and(&halted[id].not()));
            for input in &node.inputs {
                if live[*input] != live[id] {
                    live[*input] = live[*input].or(&live[id]);
                }
            }
        }
        Ok(Status { halted, live })
    }

    /// Evaluates all classes at an event that receives `received`. Returns the bag that each class
    /// produces, and the memories after the event.
    pub(super) fn eval_event(
        &self,
        encoder: &mut Encoder<'a>,
        before: &Memories<'a>,
        status: &Status,
        received: Option<&Received<'a>>,
    ) -> Translated<Reaction<'a>> {
        let mut reaction = Reaction { bags: Vec::new(), memories: before.clone() };
        for (id, node) in self.graph.nodes.iter().enumerate() {
            let inputs: Vec<_> = node.inputs.iter().map(|id| reaction.bags[*id].clone()).collect();
            let memory = reaction.memories.get_mut(&id);
            let bag = encoder.under_condition(&status.live[id], |encoder| match memory {
                Some(memory) if let Some(behaviour) = self.sub_processes.get(&id) => {
                    *memory = Value::bool(behaviour.ends_childless.clone());
                    Ok(behaviour.produced.clone())
                }
                Some(memory) => {
                    self.eval_stateful_class(encoder, &node.form, inputs, received, memory)
                }
                None => self.eval_stateless_class(encoder, &node.form, inputs, received),
            })?;
            reaction.bags.push(encoder.if_then_else(&status.halted[id], Value::empty(), bag));
        }
        Ok(reaction)
    }

    /// Returns the instructions for the actions that the classes offer, given their `bags` at an
    /// event without a message.
    pub(super) fn offer_instructions(
        &self,
        encoder: &mut Encoder<'a>,
        bags: &[Value<'a>],
    ) -> Translated<Value<'a>> {
        let mut all = Vec::new();
        for offer in &self.graph.offers {
            let this = self.clone();
            let instruction: Function<'a> = Rc::new(move |encoder, body| {
                let paces =
                    offer.paces.iter().map(|pace| this.call_pure_function(encoder, *pace, &[]));
                let paces = paces.collect::<Translated<Vec<_>>>()?;
                let message = encoder.message_value(offer.action, &body, false)?;
                let offered =
                    |pace| Value::one(Value::Tuple([pace, this.loc(), message.clone()].into()));
                Ok(match &paces[..] {
                    [] => offered(Value::int(Term::int(0))),
                    [pace] => offered(pace.clone()),
                    _ => Value::Joined(paces.into_iter().map(offered).collect()),
                })
            });
            all.push(encoder.flat_map_sequence(&bags[offer.class], &instruction)?);
        }
        Ok(Value::Joined(all.into()))
    }

    /// Returns the instructions with which a machine sends the values of the observed classes to
    /// itself.
    pub(super) fn observation_instructions(
        &self,
        encoder: &mut Encoder<'a>,
        before: &Memories<'a>,
        bags: &[Value<'a>],
    ) -> Translated<Value<'a>> {
        let mut all = Vec::new();
        for observed in &self.graph.observed {
            let values = match self.graph.nodes[observed.class].form {
                _ if !observed.is_before => &bags[observed.class],
                Form::State { kind: StateKind::State, .. } => &before[&observed.class],
                _ => continue,
            };
            let loc = self.loc();
            let instruction: Function<'a> = Rc::new(move |encoder, body| {
                let message = encoder.message_value(observed.message, &body, false)?;
                Ok(Value::one(Value::Tuple(
                    [Value::int(Term::int(0)), loc.clone(), message].into(),
                )))
            });
            all.push(encoder.flat_map_sequence(values, &instruction)?);
        }
        Ok(Value::Joined(all.into()))
    }

    /// Returns the bag that a class produces at the event, for a class that has no memory and has
    /// not halted.
    fn eval_stateless_class(
        &self,
        encoder: &mut Encoder<'a>,
        form: &Form,
        inputs: Vec<Value<'a>>,
        received: Option<&Received<'a>>,
    ) -> Translated<Value<'a>> {
        let base = |message: MessageId| match received {
            Some(received) if received.message == message => Value::one(received.body.clone()),
            _ => Value::empty(),
        };
        let event = &self.frame.event;
        match *form {
            Form::Null => Ok(Value::empty()),
            Form::Base(message) => Ok(base(message)),
            Form::Verify(message) => {
                Ok(encoder.if_then_else(&event.is_authentic, base(message), Value::empty()))
            }
            Form::Compose(function) => {
                self.apply_to_cross_product(encoder, function, &inputs, Vec::new())
            }
            Form::ComposeBags(function) => self.call_pure_function(encoder, function, &inputs),
            Form::Parallel | Form::At(_) | Form::Branch { .. } => Ok(Value::Joined(inputs.into())),
            Form::Skip => {
                Ok(encoder.if_then_else(&event.is_first, Value::empty(), inputs[0].clone()))
            }
            Form::Default(default) => bag_or_else(encoder, &inputs[0], |encoder| {
                self.call_pure_function(encoder, default, &[])
            }),
            Form::Otherwise => bag_or_else(encoder, &inputs[0], |_| Ok(inputs[1].clone())),
            Form::Output(function) => self.call_pure_function(encoder, function, &[]),
            Form::Feedback { .. }
            | Form::State { .. }
            | Form::Until
            | Form::Once
            | Form::Prior
            | Form::Delegate(_) => panic!("these classes have a memory"),
        }
    }

    /// Returns the bag that a class produces at the event, and updates its `memory`. The class must
    /// have a memory and must not have halted.
    fn eval_stateful_class(
        &self,
        encoder: &mut Encoder<'a>,
        form: &Form,
        mut inputs: Vec<Value<'a>>,
        received: Option<&Received<'a>>,
        memory: &mut Value<'a>,
    ) -> Translated<Value<'a>> {
        if let Form::State { kind, reset: Some((restart, function)), .. } = *form
            && received.is_some_and(|received| received.message == restart)
        {
            let this = self.clone();
            let reset: Function<'a> = Rc::new(move |encoder, state| {
                this.call_pure_function(encoder, function, &[state]).map(Value::one)
            });
            let mut states = encoder.flat_map_sequence(memory, &reset)?;
            let bag = self.eval_stateful_class(encoder, form, inputs, None, &mut states)?;
            // The new states are empty only if the old states are, but the solver cannot derive
            // that.
            *memory = bag_or_else(encoder, &states, |_| Ok(memory.clone()))?;
            return Ok(if kind == StateKind::State { memory.clone() } else { bag });
        }
        let before = memory.clone();
        match form {
            Form::State { kind, transitions, .. } => {
                let mut steps = Vec::new();
                for (transition, input) in transitions.iter().copied().zip(&inputs) {
                    let this = self.clone();
                    let states = before.clone();
                    let update: Function<'a> = Rc::new(move |encoder, value| {
                        let this = this.clone();
                        let next: Function<'a> = Rc::new(move |encoder, state| {
                            this.call_pure_function(encoder, transition, &[value.clone(), state])
                                .map(Value::one)
                        });
                        encoder.flat_map_sequence(&states, &next)
                    });
                    steps.push(encoder.flat_map_sequence(input, &update)?);
                }
                *memory =
                    bag_or_else(encoder, &Value::Joined(steps.into()), |_| Ok(before.clone()))?;
                Ok(if *kind == StateKind::State { memory.clone() } else { before })
            }
            Form::Feedback { function, default } => {
                inputs.push(match default {
                    Some(default) => bag_or_else(encoder, &before, |encoder| {
                        self.call_pure_function(encoder, *default, &[])
                    })?,
                    None => before.clone(),
                });
                let bag = self.apply_to_cross_product(encoder, *function, &inputs, Vec::new())?;
                *memory = bag_or_else(encoder, &bag, |_| Ok(before))?;
                Ok(bag)
            }
            Form::Prior => {
                *memory = bag_or_else(encoder, &inputs[0], |_| Ok(before.clone()))?;
                Ok(before)
            }
            // `Once(X)` is `X until X`.
            Form::Until | Form::Once => {
                let ends = encoder.encode_is_empty(inputs.last().expect("it has an input"))?.not();
                *memory = Value::bool(encoder.bool_term(&before)?.or(&ends));
                Ok(inputs.swap_remove(0))
            }
            _ => panic!("other classes have no memory"),
        }
    }

    /// Applies `function` to every combination of elements of `bags`, and concatenates the results:
    /// `⊎ {f loc(e) c1 … ck x1 … xn | x1 ∈ X1, …, xn ∈ Xn}`. `c1 …
    /// ck` are the values `chosen` so far, and `x1` changes slowest.
    fn apply_to_cross_product(
        &self,
        encoder: &mut Encoder<'a>,
        function: Pure,
        bags: &[Value<'a>],
        chosen: Vec<Value<'a>>,
    ) -> Translated<Value<'a>> {
        let Some((first, later)) = bags.split_first() else {
            return self.call_pure_function(encoder, function, &chosen);
        };
        let this = self.clone();
        let later = later.to_vec();
        let body: Function<'a> = Rc::new(move |encoder, value| {
            this.apply_to_cross_product(encoder, function, &later, [&chosen[..], &[value]].concat())
        });
        encoder.flat_map_sequence(first, &body)
    }
}

/// Returns `bag` if it is not empty, and otherwise the result of `other`.
fn bag_or_else<'a>(
    encoder: &mut Encoder<'a>,
    bag: &Value<'a>,
    other: impl FnOnce(&mut Encoder<'a>) -> Translated<Value<'a>>,
) -> Translated<Value<'a>> {
    let is_empty = encoder.encode_is_empty(bag)?;
    encoder.eval_conditional(&is_empty, other, |_| Ok(bag.clone()))
}
