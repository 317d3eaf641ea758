//! The verification conditions of a comparison.
//!
//! The induction hypothesis is that the memory of each class equals its variable. After a step,
//! that must hold again for each class that is still live. The other classes never become live
//! again, and have no effect. The flags determine which classes are live, so a flag must agree with
//! its class while the class is live. After that, a flag that is set must stay set.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_base::Span;
use evc_ir::{FunctionId, Machine, MessageId, StmtKind, Trigger, Ty, VarId, visit};

use crate::claim::{Translated, refuse};
use crate::same::action::Execution;
use crate::same::equations::{Classes, Memories, Received};
use crate::same::frame::{Code, Event, Frame};
use crate::same::graph::{Graph, NodeId};
use crate::same::mapping::{Mapping, Place, element, singletons};
use crate::same::outcome::Aspect;
use crate::same::symbolic::{Encoder, Loop, Value};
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
    pub(super) graph: &'a Graph,
    /// The system with the pure functions of the classes.
    pub(super) defined: &'a Code<'a>,
    pub(super) functions: &'a [FunctionId],
    pub(super) compiled: &'a Code<'a>,
    pub(super) mapping: &'a Mapping,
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
        &self.compiled.system[self.compiled.system.root]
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
        let memory = self.graph.nodes[id].memory.expect("a mapping has only classes with a memory");
        element(memory, self.defined.system, self.functions)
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
            Case::Event(Some(_)) => encoder.constant("authentic", &Ty::Bool),
            _ => Term::new(false),
        };
        let event =
            Rc::new(Event { loc: encoder.constant("self", &Ty::Loc), is_first, is_authentic });
        let frame = Frame::new(self.defined, event.clone(), &[]);
        let classes = Classes { graph: self.graph, functions: self.functions, frame };
        let conditions = Conditions::default();
        let mut encoding = Encoding { sides: self, encoder, classes, event, conditions };
        match case {
            Case::Function { defined, compiled } => encoding.function(defined, compiled)?,
            Case::Start => encoding.start()?,
            Case::Event(message) => encoding.event(message)?,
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
        self.conditions.defined.append(&mut self.encoder.loops);
        result
    }

    /// Runs an evaluation on the side of the IR, and records its loops.
    fn compiled<T>(
        &mut self,
        run: impl FnOnce(&mut Encoder<'a>) -> Translated<T>,
    ) -> Translated<T> {
        let result = run(self.encoder);
        self.conditions.compiled.append(&mut self.encoder.loops);
        result
    }

    fn frame(&self, state: &[Value<'a>]) -> Frame<'a> {
        Frame::new(self.sides.compiled, self.event.clone(), state)
    }

    fn main_span(&self) -> Span {
        self.sides.graph.nodes[self.sides.graph.main].span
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

    /// The state variables: any values for the `arbitrary` ones, and first values for the others.
    fn state(&mut self, arbitrary: &BTreeSet<VarId>) -> Translated<Vec<Value<'a>>> {
        let mut first_values = Vec::new();
        let mut state = Vec::new();
        for (id, var) in (0..).map(VarId).zip(&self.sides.machine().vars) {
            let Some(init) = &var.init else {
                return refuse(var.span, "the installed machine has an argument");
            };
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
    fn memory(&mut self, id: NodeId, state: &[Value<'a>]) -> Option<Value<'a>> {
        let element = self.sides.element(id);
        let var = match self.sides.mapping[&id] {
            Place::Variable(var) => var,
            Place::Unit => return Some(Value::one(Value::Term(Ty::Unit, self.encoder.unit()))),
            Place::Nowhere => return element.is_none().then(|| Value::bool(Term::new(false))),
        };
        let value = state[var.index()].clone();
        let Some(element) = element else { return Some(value) };
        let count = singletons(element, &self.sides.machine()[var].ty);
        let count = count.expect("a mapping has only variables that fit");
        Some((0..count).fold(value, |inner, _| Value::one(inner)))
    }

    /// The memories that a state gives the classes. A bag without a place is arbitrary.
    fn memories(&mut self, state: &[Value<'a>]) -> Memories<'a> {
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
        state: &[Value<'a>],
    ) -> Translated<()> {
        let Some(compiled) = self.memory(id, state) else { return Ok(()) };
        let node = &self.sides.graph.nodes[id];
        let aspect = Aspect::State(node.name.to_string());
        let ty = self.memory_ty(id);
        let term =
            self.defined(|_, encoder| encoder.under(premise, |encoder| encoder.term(memory, &ty)))?;
        if let Place::Variable(var) = self.sides.mapping[&id] {
            self.conditions.memories.entry(var).or_default().insert(term.clone());
        }
        self.require(aspect, node.span, premise, &ty, &Value::Term(ty.clone(), term), &compiled)
    }

    fn start(&mut self) -> Translated<()> {
        let always = Term::new(true);
        let ids = self.sides.mapping.keys().copied();
        let memories: Memories<'a> = self.defined(|classes, encoder| {
            ids.map(|id| Ok((id, classes.first_memory(encoder, id)?))).collect()
        })?;
        let status =
            self.defined(|classes, encoder| classes.status(encoder, &memories, &always))?;
        let exists = &status.live[self.sides.graph.main];
        let frame = self.frame(&[]);
        let placement = &self.sides.machine().placement;
        let is_placed = self.compiled(|encoder| frame.expr(encoder, placement))?;
        let defined = Value::bool(exists.clone());
        self.require(
            Aspect::Placement,
            self.main_span(),
            &always,
            &Ty::Bool,
            &defined,
            &is_placed,
        )?;
        let state = self.state(&BTreeSet::new())?;
        for (id, memory) in &memories {
            self.require_memory(*id, &status.live[*id], memory, &state)?;
        }
        Ok(())
    }

    fn event(&mut self, message: Option<MessageId>) -> Translated<()> {
        let machine = self.sides.machine();
        let main = self.sides.graph.main;
        let state = self.state(&self.sides.updated())?;
        let memories = self.memories(&state);
        let received = message.map(|message| {
            let ty = &self.sides.compiled.system[message].ty;
            Received { message, body: Value::Term(ty.clone(), self.encoder.constant("body", ty)) }
        });
        let is_first = self.event.is_first.clone();
        let before =
            self.defined(|classes, encoder| classes.status(encoder, &memories, &is_first))?;
        self.encoder.assumptions.push(before.live[main].clone());
        let reaction = self.defined(|classes, encoder| {
            classes.react(encoder, &memories, &before, received.as_ref())
        })?;
        let after = self.defined(|classes, encoder| {
            classes.status(encoder, &reaction.memories, &Term::new(false))
        })?;

        let mut execution = Execution::new(self.frame(&state));
        let action = message.map_or(machine.action(Trigger::Other), |id| machine.on(id));
        let body = received.map(|received| received.body);
        let sent = self.compiled(|encoder| match action {
            Some(action) => execution.action(encoder, action, body),
            None => Ok(Value::empty()),
        })?;

        let always = Term::new(true);
        let span = self.main_span();
        self.require(
            Aspect::Messages,
            span,
            &always,
            &instructions(),
            &reaction.bags[main],
            &sent,
        )?;
        let halts = Value::bool(after.halted[main].clone());
        let stops = Value::bool(execution.stops.clone());
        self.require(Aspect::Halting, span, &always, &Ty::Bool, &halts, &stops)?;
        for (id, memory) in &reaction.memories {
            let matters = match self.sides.element(*id) {
                Some(_) => after.live[*id].clone(),
                None => {
                    let was_set = self.encoder.truth(&memories[id])?;
                    after.live[main].and(&before.live[*id].or(&was_set))
                }
            };
            self.require_memory(*id, &matters, memory, &execution.frame.after)?;
        }
        Ok(())
    }

    fn offers(&mut self) -> Translated<()> {
        let state = self.state(&self.sides.updated())?;
        let memories = self.memories(&state);
        let is_first = self.event.is_first.clone();
        let status =
            self.defined(|classes, encoder| classes.status(encoder, &memories, &is_first))?;
        self.encoder.assumptions.push(status.live[self.sides.graph.main].clone());
        let defined = self.defined(|classes, encoder| {
            let reaction = classes.react(encoder, &memories, &status, None)?;
            classes.offers(encoder, &reaction.bags)
        })?;
        let mut execution = Execution::new(self.frame(&state));
        let action = self.sides.machine().action(Trigger::Offer);
        let compiled = self.compiled(|encoder| match action {
            Some(action) => execution.action(encoder, action, None),
            None => Ok(Value::empty()),
        })?;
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

/// The type of a bag of instructions.
fn instructions() -> Ty {
    Ty::Bag(Ty::instruction().into())
}
