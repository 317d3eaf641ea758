//! The conditions on `X >>= F` and its group.
//!
//! The induction hypothesis is that the running sub-processes of a live `>>=` and the machines of
//! its group are two lists of equal length, and that each pair belongs to a [`Unit`]. Each unit is
//! compared by itself. So the parent never looks into a group: what the group produces at an event
//! is one unknown sequence, the same on both sides. The parent has to meet these conditions:
//!
//! - It spawns one machine for each value of `X`, in order, with the arguments of the unit.
//! - It steps the group once, after the spawns. It may leave the step out if the group is *silent*:
//!   if no machine would do anything.

use std::rc::Rc;

use evc_ir::{Action, GroupId, MachineId, Ty};

use super::{Condition, Encoding, Occurrence};
use crate::claim::{Translated, refuse};
use crate::same::action::{Collected, Execution, GroupBehaviour};
use crate::same::equations::{Classes, Status};
use crate::same::frame::Frame;
use crate::same::graph::{Form, NodeId};
use crate::same::mapping::Place;
use crate::same::operations::Operand;
use crate::same::outcome::Aspect;
use crate::same::symbolic::{Encoder, Function, Value};
use crate::same::unit::{Expected, Unit, action_at};
use crate::term::Term;

/// The machine that a unit has for some starting values.
struct Instance<'a> {
    /// Whether the unit applies to these values.
    applies: Term,
    arguments: Vec<Value<'a>>,
}

impl<'a> Instance<'a> {
    /// `classes` has the starting values, and `frame` is one of the compiled system.
    fn of(
        unit: &Unit<'a>,
        classes: &Classes<'a>,
        frame: &Frame<'a>,
        encoder: &mut Encoder<'a>,
    ) -> Translated<Self> {
        let arguments = unit.arguments.iter().map(|part| classes.part(encoder, part));
        let arguments = arguments.collect::<Translated<Vec<_>>>()?;
        let mut facts = Vec::new();
        for (condition, holds) in unit.conditions {
            let condition = classes.apply(encoder, *condition, &[])?;
            let condition = encoder.truth(&condition)?;
            facts.push(if *holds { condition } else { condition.not() });
        }
        for (part, expected) in &unit.constraints {
            let actual = classes.part(encoder, part)?;
            let expected = match *expected {
                Expected::Argument(number) => arguments[number].clone(),
                Expected::Fixed(value) => frame.expr(encoder, value)?,
            };
            let actual = encoder.term(&actual, &part.ty)?;
            facts.push(actual.equals(&encoder.term(&expected, &part.ty)?));
        }
        Ok(Self { applies: encoder.short(&Ty::Bool, Term::all(facts)), arguments })
    }

    /// The machine for the sub-process that a value starts in `parent`. The unit applies only if
    /// the machine inherits its arguments.
    fn started_by(
        value: Value<'a>,
        unit: &Unit<'a>,
        parent: &Classes<'a>,
        frame: &Frame<'a>,
        encoder: &mut Encoder<'a>,
    ) -> Translated<Self> {
        let Self { mut applies, arguments } =
            Self::of(unit, &parent.started_by(value), frame, encoder)?;
        for (number, part) in &unit.inherited {
            let of_parent = parent.part(encoder, part)?;
            let of_parent = encoder.term(&of_parent, &part.ty)?;
            applies = applies.and(&encoder.term(&arguments[*number], &part.ty)?.equals(&of_parent));
        }
        Ok(Self { applies, arguments })
    }
}

impl<'a> Encoding<'_, 'a> {
    /// Restricts the starting values to those for which the parent spawns this machine.
    pub(super) fn assume_that_the_unit_applies(&mut self) -> Translated<()> {
        let unit = self.sides.unit;
        let frame = self.frame(&[]);
        let instance =
            self.defined(|classes, encoder| Instance::of(unit, classes, &frame, encoder))?;
        self.encoder.assumptions.push(instance.applies);
        Ok(())
    }

    /// Restricts the event to an old machine that does not get it.
    pub(super) fn assume_that_it_is_skipped(
        &mut self,
        occurrence: &Occurrence<'a>,
    ) -> Translated<()> {
        self.encoder.assumptions.push(self.event.is_first.not());
        if !self.sides.unit.withheld_messages.contains(&occurrence.message) {
            let action = occurrence.action.expect("only an action has a key");
            let is_selected = self.key_selects(action, &occurrence.state.variables, occurrence)?;
            self.encoder.assumptions.push(is_selected.not());
        }
        Ok(())
    }

    /// Whether the key of an action selects a machine with these arguments.
    fn key_selects(
        &mut self,
        action: &'a Action,
        arguments: &[Value<'a>],
        occurrence: &Occurrence<'a>,
    ) -> Translated<Term> {
        let mut frame = self.frame(&[]);
        if let Some(body) = &occurrence.body {
            frame.bind(self.encoder, &action.pattern, body.clone());
        }
        let mut equations = Vec::new();
        for (argument, value) in &action.key {
            let own = self.encoder.term(&arguments[argument.index()], &value.ty)?;
            let key = frame.term(self.encoder, value)?;
            equations.push(self.encoder.equal(&value.ty, &own, &key));
        }
        Ok(Term::all(equations))
    }

    /// Gives each group an arbitrary behaviour, and the same one to its `>>=`.
    pub(super) fn unknown_groups(&mut self) -> Translated<Rc<[GroupBehaviour<'a>]>> {
        let childless = GroupBehaviour {
            was_childless: Term::new(true),
            produced: Value::empty(),
            ends_childless: Term::new(true),
        };
        let mut groups = Vec::new();
        for group in (0..self.sides.machine().groups.len() as u32).map(GroupId) {
            let Some(element) = self.produced_type(group) else {
                groups.push(childless.clone());
                continue;
            };
            let ty = Ty::Bag(element.into());
            let mut unknown =
                |name, ty| self.encoder.constant(&format!("{name} {}", group.index()), ty);
            groups.push(GroupBehaviour {
                was_childless: unknown("was childless", &Ty::Bool),
                produced: Value::Term(ty.clone(), unknown("produced", &ty)),
                ends_childless: unknown("ends childless", &Ty::Bool),
            });
        }
        for (id, node) in self.sides.graph().nodes.iter().enumerate() {
            let Form::Delegate(delegation) = &node.form else { continue };
            let group = self.group_of(id);
            let produced = group.and_then(|group| self.produced_type(group));
            if produced.is_some_and(|ty| ty != *self.sides.pairing.result_type(delegation.produced))
            {
                return refuse(node.span, "its machines yield values of another type");
            }
            let behaviour = group.map_or(&childless, |group| &groups[group.index()]);
            self.classes.sub_processes.insert(id, behaviour.clone());
        }
        Ok(groups.into())
    }

    /// The type of the values of a group; `None` if it never has a machine.
    fn produced_type(&self, group: GroupId) -> Option<Ty> {
        let kind = self.sides.machine()[group].machines.first()?;
        Some(self.sides.compiled.system[*kind].yields.clone().unwrap_or_else(Ty::instruction))
    }

    fn group_of(&self, delegation: NodeId) -> Option<GroupId> {
        match self.sides.mapping[&delegation] {
            Place::Group(group) => Some(group),
            Place::Variable(_) | Place::Unit | Place::Nowhere => None,
        }
    }

    /// Adds the conditions on the spawns and the steps of an event, and the facts about silent
    /// groups.
    pub(super) fn require_equal_groups(
        &mut self,
        occurrence: &Occurrence<'a>,
        execution: &Execution<'a>,
        before: &Status,
        bags: &[Value<'a>],
    ) -> Translated<()> {
        for id in self.sides.sub_processes.keys().copied() {
            let node = &self.sides.graph().nodes[id];
            let aspect = Aspect::State(node.name.to_string());
            let is_live = &before.live[id];
            let started = self.started_machines(id, &bags[node.inputs[0]], occurrence)?;
            let group = self.group_of(id);
            let spawned = match group {
                Some(group) => self.execute(occurrence, Collected::Spawns(group))?.1,
                None => Value::empty(),
            };
            // A `>>=` that has halted has to stay without machines.
            let matters = is_live.or(&before.halted[id]);
            let machines = Ty::Bag(Ty::Msg.into());
            self.require(aspect.clone(), node.span, &matters, &machines, &started, &spawned)?;

            let Some(group) = group else { continue };
            let is_silent = self.assume_silence(id, group, &spawned, is_live, occurrence)?;
            let usage = &execution.group_uses[group.index()];
            let gets_event = is_live.implies(&is_silent.or(&usage.is_stepped));
            let formula = gets_event.and(&usage.is_out_of_order.not());
            self.conditions.all.push(Condition { aspect, span: node.span, formula });
        }
        self.require_order_in_other_groups(execution);
        Ok(())
    }

    /// Adds the condition that the groups without a `>>=` are changed in order, too.
    fn require_order_in_other_groups(&mut self, execution: &Execution<'a>) {
        for (group, usage) in (0..).map(GroupId).zip(&execution.group_uses) {
            if !self.sides.mapping.values().any(|place| *place == Place::Group(group)) {
                let aspect = Aspect::State(self.sides.machine()[group].name.to_string());
                let formula = usage.is_out_of_order.not();
                self.conditions.all.push(Condition { aspect, span: self.main_span(), formula });
            }
        }
    }

    /// The machines that the values of `X` have to start. Each value takes the first unit that
    /// applies, among those that the action can spawn.
    fn started_machines(
        &mut self,
        delegation: NodeId,
        values: &Value<'a>,
        occurrence: &Occurrence<'a>,
    ) -> Translated<Value<'a>> {
        let units = self.sides.sub_processes[&delegation].iter();
        let units: Vec<&'a Unit<'a>> =
            units.filter(|unit| unit.first_messages.contains(&occurrence.message)).collect();
        let outer = self.classes.clone();
        let frame = self.frame(&[]);
        let start: Function<'a> = Rc::new(move |encoder, value| {
            let mut machine = encoder.machine(None, &[])?;
            for unit in units.iter().rev() {
                let Instance { applies, arguments } =
                    Instance::started_by(value.clone(), unit, &outer, &frame, encoder)?;
                let typed = unit.arguments.iter().zip(arguments);
                let typed: Vec<_> =
                    typed.map(|(part, value)| Operand { ty: &part.ty, value }).collect();
                let own = encoder.machine(Some(unit.machine), &typed)?;
                machine = encoder.choose(&applies, own, machine);
            }
            Ok(Value::one(machine))
        });
        self.defined(|_, encoder| encoder.each(values, &start))
    }

    /// Assumes what follows if a group is silent, and returns whether it is. A silent group
    /// produces nothing, and loses no machine.
    fn assume_silence(
        &mut self,
        delegation: NodeId,
        group: GroupId,
        spawned: &Value<'a>,
        is_live: &Term,
        occurrence: &Occurrence<'a>,
    ) -> Translated<Term> {
        let system = self.sides.compiled.system;
        let action_of = |kind: &MachineId| action_at(&system[*kind], occurrence.message);
        let mut actions = self.sides.machine()[group].machines.iter().filter_map(action_of);
        let has_no_action = Term::new(actions.clone().next().is_none());
        let only_begins = Term::new(actions.all(Action::only_begins));
        let GroupBehaviour { was_childless, produced, ends_childless } =
            &occurrence.groups[group.index()];
        let are_skipped = is_live.and(&self.are_all_skipped(delegation, occurrence)?);
        let old_ones_rest = Term::any([was_childless.clone(), only_begins, are_skipped]);
        let has_no_spawn = self.compiled(|encoder| encoder.is_empty(spawned))?;
        let is_unchanged = has_no_spawn.and(&old_ones_rest);
        let is_silent = self.encoder.short(&Ty::Bool, is_unchanged.or(&has_no_action));
        let produces_nothing = self.encoder.is_empty(produced)?;
        self.encoder.assumptions.extend([
            is_silent.implies(&produces_nothing),
            is_unchanged.implies(&ends_childless.equals(was_childless)),
        ]);
        Ok(is_silent)
    }

    /// Whether all old sub-processes of a `>>=` may be skipped. Their units prove that they would
    /// not react to a message that is withheld from them, or if a key excludes them.
    ///
    /// The formula speaks of one unknown starting value. A condition holds for each choice of that
    /// value, and so also for one whose machine is selected, if there is any. An argument that the
    /// sub-process inherits from this one does not depend on the choice.
    fn are_all_skipped(
        &mut self,
        delegation: NodeId,
        occurrence: &Occurrence<'a>,
    ) -> Translated<Term> {
        let mut excluded = Vec::new();
        for unit in &self.sides.sub_processes[&delegation] {
            if unit.withheld_messages.contains(&occurrence.message) {
                continue;
            }
            let action = action_at(&self.sides.compiled.system[unit.machine], occurrence.message);
            let Some(action) = action.filter(|action| !action.only_begins()) else { continue };
            if action.key.is_empty() {
                return Ok(Term::new(false));
            }
            let identity = unit.graph.starting_values.last().expect("a value starts a sub-process");
            let ty = self.sides.pairing.result_type(*identity);
            let value = self.encoder.constant(&format!("old value of {delegation}"), ty);
            let frame = self.frame(&[]);
            let instance = self.defined(|classes, encoder| {
                Instance::started_by(Value::Term(ty.clone(), value), unit, classes, &frame, encoder)
            })?;
            let is_selected = self.key_selects(action, &instance.arguments, occurrence)?;
            excluded.push(instance.applies.and(&is_selected).not());
        }
        Ok(Term::all(excluded))
    }
}
