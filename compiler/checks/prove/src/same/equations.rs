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
use crate::same::action::GroupBehaviour;
use crate::same::frame::Frame;
use crate::same::graph::{Form, Graph, NodeId, Pure};
use crate::same::operations::Operand;
use crate::same::symbolic::{Encoder, Function, Value};
use crate::same::unit::{Component, Part};
use crate::term::Term;

/// The memory of each class that has one.
pub(super) type Memories<'a> = BTreeMap<NodeId, Value<'a>>;

/// A message with its body.
pub(super) struct Received<'a> {
    pub(super) message: MessageId,
    pub(super) body: Value<'a>,
}

/// The status of each class between two events.
pub(super) struct Status {
    /// Whether it will never produce again.
    pub(super) halted: Vec<Term>,
    /// Whether the process needs its values: it has not halted, and is the main class, offers an
    /// action, is observed, or is an input of a live class. No other class has any effect, now or
    /// later.
    pub(super) live: Vec<Term>,
}

/// The outputs and the next memories of the classes at an event.
pub(super) struct Reaction<'a> {
    /// The bag of each class.
    pub(super) bags: Vec<Value<'a>>,
    pub(super) memories: Memories<'a>,
}

/// The classes at an event.
#[derive(Clone)]
pub(super) struct Classes<'a> {
    pub(super) graph: &'a Graph,
    /// The lowered form of each pure function.
    pub(super) functions: &'a [FunctionId],
    /// A frame for these functions.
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

    /// `f loc(e) x1 … xn`
    pub(super) fn apply(
        &self,
        encoder: &mut Encoder<'a>,
        pure: Pure,
        args: &[Value<'a>],
    ) -> Translated<Value<'a>> {
        let args = [&[self.loc()], &self.starting_values[..], args].concat();
        self.frame.invoke(encoder, self.functions[pure.0], args)
    }

    /// The same classes inside the sub-process that a value starts. Only their pure functions can
    /// be used.
    pub(super) fn started_by(&self, value: Value<'a>) -> Self {
        Self { starting_values: [&self.starting_values[..], &[value]].concat(), ..self.clone() }
    }

    /// The value of a part of a variable around the sub-process.
    pub(super) fn part(&self, encoder: &mut Encoder<'a>, part: &Part) -> Translated<Value<'a>> {
        let mut value = self.apply(encoder, part.variable, &[])?;
        for component in &part.components {
            let mut components = encoder.components(&value);
            value = match *component {
                Component::At(index) => components.swap_remove(index),
                Component::From(index) => Value::Tuple(components.split_off(index).into()),
            };
        }
        Ok(value)
    }

    /// The memory of a class before the first event.
    pub(super) fn first_memory(
        &self,
        encoder: &mut Encoder<'a>,
        id: NodeId,
    ) -> Translated<Value<'a>> {
        Ok(match self.graph.nodes[id].form {
            Form::State { init, .. } => Value::one(self.apply(encoder, init, &[])?),
            Form::Feedback { .. } | Form::Prior => Value::empty(),
            Form::Until | Form::Once => Value::bool(Term::new(false)),
            Form::Delegate(_) => Value::bool(Term::new(true)),
            _ => panic!("other classes have no memory"),
        })
    }

    /// The status of the classes, given their flags and whether the next event is the first.
    pub(super) fn status(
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
                    let locations = self.apply(encoder, locations, &[])?;
                    let loc = Operand { ty: &Ty::Loc, value: self.loc() };
                    encoder.contains(&locations, &loc)?.not().or(&inputs[0])
                }
                Form::Branch { condition, holds } => {
                    let condition = self.apply(encoder, condition, &[])?;
                    let condition = encoder.truth(&condition)?;
                    if holds { condition.not() } else { condition }.or(&inputs[0])
                }
                Form::Until | Form::Once => encoder.truth(&memories[&id])?.or(&inputs[0]),
                Form::Output(_) => is_first.not(),
                Form::Delegate(_) => encoder.truth(&memories[&id])?.and(&inputs[0]),
            };
            halted.push(encoder.short(&Ty::Bool, has_halted));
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
            live[id] = encoder.short(&Ty::Bool, live[id].and(&halted[id].not()));
            for input in &node.inputs {
                if live[*input] != live[id] {
                    live[*input] = live[*input].or(&live[id]);
                }
            }
        }
        Ok(Status { halted, live })
    }

    /// The bags of the classes at an event, and their memories after it.
    pub(super) fn react(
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
            let bag = encoder.under(&status.live[id], |encoder| match memory {
                Some(memory) if let Some(behaviour) = self.sub_processes.get(&id) => {
                    *memory = Value::bool(behaviour.ends_childless.clone());
                    Ok(behaviour.produced.clone())
                }
                Some(memory) => self.with_memory(encoder, &node.form, inputs, received, memory),
                None => self.without_memory(encoder, &node.form, inputs, received),
            })?;
            reaction.bags.push(encoder.choose(&status.halted[id], Value::empty(), bag));
        }
        Ok(reaction)
    }

    /// The instructions for the actions that the classes offer at an event without a message.
    pub(super) fn offers(
        &self,
        encoder: &mut Encoder<'a>,
        bags: &[Value<'a>],
    ) -> Translated<Value<'a>> {
        let mut all = Vec::new();
        for offer in &self.graph.offers {
            let this = self.clone();
            let instruction: Function<'a> = Rc::new(move |encoder, body| {
                let paces = offer.paces.iter().map(|pace| this.apply(encoder, *pace, &[]));
                let paces = paces.collect::<Translated<Vec<_>>>()?;
                let message = encoder.message(offer.action, &body, false)?;
                let offered =
                    |pace| Value::one(Value::Tuple([pace, this.loc(), message.clone()].into()));
                Ok(match &paces[..] {
                    [] => offered(Value::int(Term::int(0))),
                    [pace] => offered(pace.clone()),
                    _ => Value::Joined(paces.into_iter().map(offered).collect()),
                })
            });
            all.push(encoder.each(&bags[offer.class], &instruction)?);
        }
        Ok(Value::Joined(all.into()))
    }

    /// The instructions with which a machine sends the values of the observed classes to itself.
    pub(super) fn observations(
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
                let message = encoder.message(observed.message, &body, false)?;
                Ok(Value::one(Value::Tuple(
                    [Value::int(Term::int(0)), loc.clone(), message].into(),
                )))
            });
            all.push(encoder.each(values, &instruction)?);
        }
        Ok(Value::Joined(all.into()))
    }

    /// The bag of a class that has no memory and has not halted.
    fn without_memory(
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
                Ok(encoder.choose(&event.is_authentic, base(message), Value::empty()))
            }
            Form::Compose(function) => self.cross(encoder, function, &inputs, Vec::new()),
            Form::ComposeBags(function) => self.apply(encoder, function, &inputs),
            Form::Parallel | Form::At(_) | Form::Branch { .. } => Ok(Value::Joined(inputs.into())),
            Form::Skip => Ok(encoder.choose(&event.is_first, Value::empty(), inputs[0].clone())),
            Form::Default(default) => {
                otherwise(encoder, &inputs[0], |encoder| self.apply(encoder, default, &[]))
            }
            Form::Otherwise => otherwise(encoder, &inputs[0], |_| Ok(inputs[1].clone())),
            Form::Output(function) => self.apply(encoder, function, &[]),
            Form::Feedback { .. }
            | Form::State { .. }
            | Form::Until
            | Form::Once
            | Form::Prior
            | Form::Delegate(_) => panic!("these classes have a memory"),
        }
    }

    /// The bag of a class that has a memory and has not halted. The memory gets its next value.
    fn with_memory(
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
                this.apply(encoder, function, &[state]).map(Value::one)
            });
            let mut states = encoder.each(memory, &reset)?;
            let bag = self.with_memory(encoder, form, inputs, None, &mut states)?;
            // The new states are empty only if the old ones are, but the solver cannot know that.
            *memory = otherwise(encoder, &states, |_| Ok(memory.clone()))?;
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
                            this.apply(encoder, transition, &[value.clone(), state]).map(Value::one)
                        });
                        encoder.each(&states, &next)
                    });
                    steps.push(encoder.each(input, &update)?);
                }
                *memory = otherwise(encoder, &Value::Joined(steps.into()), |_| Ok(before.clone()))?;
                Ok(if *kind == StateKind::State { memory.clone() } else { before })
            }
            Form::Feedback { function, default } => {
                inputs.push(match default {
                    Some(default) => {
                        otherwise(encoder, &before, |encoder| self.apply(encoder, *default, &[]))?
                    }
                    None => before.clone(),
                });
                let bag = self.cross(encoder, *function, &inputs, Vec::new())?;
                *memory = otherwise(encoder, &bag, |_| Ok(before))?;
                Ok(bag)
            }
            Form::Prior => {
                *memory = otherwise(encoder, &inputs[0], |_| Ok(before.clone()))?;
                Ok(before)
            }
            // `Once(X)` is `X until X`.
            Form::Until | Form::Once => {
                let ends = encoder.is_empty(inputs.last().expect("it has an input"))?.not();
                *memory = Value::bool(encoder.truth(&before)?.or(&ends));
                Ok(inputs.swap_remove(0))
            }
            _ => panic!("other classes have no memory"),
        }
    }

    /// `⊎ {f loc(e) c1 … ck x1 … xn | x1 ∈ X1, …, xn ∈ Xn}` for the chosen values `c1 … ck`, with
    /// `x1` changing slowest.
    fn cross(
        &self,
        encoder: &mut Encoder<'a>,
        function: Pure,
        bags: &[Value<'a>],
        chosen: Vec<Value<'a>>,
    ) -> Translated<Value<'a>> {
        let Some((first, later)) = bags.split_first() else {
            return self.apply(encoder, function, &chosen);
        };
        let this = self.clone();
        let later = later.to_vec();
        let body: Function<'a> = Rc::new(move |encoder, value| {
            this.cross(encoder, function, &later, [&chosen[..], &[value]].concat())
        });
        encoder.each(first, &body)
    }
}

/// A bag, or another one if it is empty.
fn otherwise<'a>(
    encoder: &mut Encoder<'a>,
    bag: &Value<'a>,
    other: impl FnOnce(&mut Encoder<'a>) -> Translated<Value<'a>>,
) -> Translated<Value<'a>> {
    let is_empty = encoder.is_empty(bag)?;
    encoder.branch(&is_empty, other, |_| Ok(bag.clone()))
}
