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
use crate::claim::{Translated, reject_claim};
use crate::logic::term::Term;
use crate::same::action::{Collected, Execution, GroupBehaviour};
use crate::same::equations::{Classes, Status};
use crate::same::frame::Frame;
use crate::same::graph::{Form, NodeId};
use crate::same::mapping::Place;
use crate::same::operations::Operand;
use crate::same::outcome::Aspect;
use crate::same::symbolic::{Encoder, Function, Value};
use crate::same::unit::{Expected, Unit, action_for_message};

/// The arguments of the machine that implements a unit for given starting values.
struct Instance<'a> {
    /// Whether the unit applies to these values.
    applies: Term,
    arguments: Vec<Value<'a>>,
}

impl<'a> Instance<'a> {
    /// Computes the machine's arguments for `unit`, and the condition that the unit applies.
    /// `classes` contains the starting values, and `frame` is a frame of the compiled system.
    fn for_unit(
        unit: &Unit<'a>,
        classes: &Classes<'a>,
        frame: &Frame<'a>,
        encoder: &mut Encoder<'a>,
    ) -> Translated<Self> {
        let arguments = unit.arguments.iter().map(|part| classes.eval_captured_part(encoder, part));
        let arguments = arguments.collect::<Translated<Vec<_>>>()?;
        let mut facts = Vec::new();
        for (condition, holds) in unit.conditions {
            let condition = classes.call_pure_function(encoder, *condition, &[])?;
            let condition = encoder.bool_term(&condition)?;
            facts.push(if *holds { condition } else { condition.not() });
        }
        for (part, expected) in &unit.constraints {
            let actual = classes.eval_captured_part(encoder, part)?;
            let expected = match *expected {
                Expected::Argument(number) => arguments[number].clone(),
                Expected::Fixed(value) => frame.eval_expr(encoder, value)?,
            };
            let actual = encoder.term_of(&actual, &part.ty)?;
            facts.push(actual.equals(&encoder.term_of(&expected, &part.ty)?));
        }
        Ok(Self { applies: encoder.name_if_long(&Ty::Bool, Term::all(facts)), arguments })
    }

    /// Returns the machine for the sub-process that `value` starts in `parent`. The unit applies
    /// only if the machine's inherited arguments equal the parent's values.
    fn started_by(
        value: Value<'a>,
        unit: &Unit<'a>,
        parent: &Classes<'a>,
        frame: &Frame<'a>,
        encoder: &mut Encoder<'a>,
    ) -> Translated<Self> {
        let Self { mut applies, arguments } =
            Self::for_unit(unit, &parent.for_sub_process(value), frame, encoder)?;
        for (number, part) in &unit.inherited {
            let of_parent = parent.eval_captured_part(encoder, part)?;
            let of_parent = encoder.term_of(&of_parent, &part.ty)?;
            applies =
                applies.and(&encoder.term_of(&arguments[*number], &part.ty)?.equals(&of_parent));
        }
        Ok(Self { applies, arguments })
    }
}

impl<'a> Encoding<'_, 'a> {
    /// Restricts the starting values to those for which the parent spawns this machine.
    pub(super) fn assume_unit_applies(&mut self) -> Translated<()> {
        let unit = self.sides.unit;
        let frame = self.compiled_frame(&[]);
        let instance = self
            .on_class_side(|classes, encoder| Instance::for_unit(unit, classes, &frame, encoder))?;
        self.encoder.assumptions.push(instance.applies);
        Ok(())
    }

    /// Assumes that the machine already exists and does not receive the message of `occurrence`,
    /// because it is withheld or the action's key does not match.
    pub(super) fn assume_machine_is_skipped(
        &mut self,
        occurrence: &Occurrence<'a>,
    ) -> Translated<()> {
        self.encoder.assumptions.push(self.event.is_first.not());
        if !self.sides.unit.withheld_messages.contains(&occurrence.message) {
            let action = occurrence.action.expect("only an action has a key");
            let is_selected =
                self.key_match_condition(action, &occurrence.state.variables, occurrence)?;
            self.encoder.assumptions.push(is_selected.not());
        }
        Ok(())
    }

    /// Returns the formula that the key of `action`, for the message of `occurrence`, selects a
    /// machine with these `arguments`.
    fn key_match_condition(
        &mut self,
        action: &'a Action,
        arguments: &[Value<'a>],
        occurrence: &Occurrence<'a>,
    ) -> Translated<Term> {
        let mut frame = self.compiled_frame(&[]);
        if let Some(body) = &occurrence.body {
            frame.bind_pattern(self.encoder, &action.pattern, body.clone());
        }
        let mut equations = Vec::new();
        for (argument, value) in &action.key {
            let own = self.encoder.term_of(&arguments[argument.index()], &value.ty)?;
            let key = frame.eval_to_term(self.encoder, value)?;
            equations.push(self.encoder.encode_equality(&value.ty, &own, &key));
        }
        Ok(Term::all(equations))
    }

    /// Creates an arbitrary behaviour for each group of the machine, and gives the same behaviour
    /// to the `>>=` that is mapped to the group.
    pub(super) fn arbitrary_group_behaviours(&mut self) -> Translated<Rc<[GroupBehaviour<'a>]>> {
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
                |name, ty| self.encoder.named_constant(&format!("{name} {}", group.index()), ty);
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
                return reject_claim(
                    node.span,
                    "the compiled sub-processes produce a different type than this class",
                );
            }
            let behaviour = group.map_or(&childless, |group| &groups[group.index()]);
            self.classes.sub_processes.insert(id, behaviour.clone());
        }
        Ok(groups.into())
    }

    /// Returns the type of the values that the machines of `group` produce, or `None` if the group
    /// never contains a machine.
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

    /// Adds the conditions that the action spawns the same machines as each `>>=`, and steps their
    /// groups correctly. Also assumes the facts about silent groups, in which no machine would do
    /// anything.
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
            let started = self.expected_spawns(id, &bags[node.inputs[0]], occurrence)?;
            let group = self.group_of(id);
            let spawned = match group {
                Some(group) => self.execute_occurrence(occurrence, Collected::Spawns(group))?.1,
                None => Value::empty(),
            };
            // A `>>=` that has halted has to stay without machines.
            let matters = is_live.or(&before.halted[id]);
            let machines = Ty::Bag(Ty::Msg.into());
            self.require_identical(
                aspect.clone(),
                node.span,
                &matters,
                &machines,
                &started,
                &spawned,
            )?;

            let Some(group) = group else { continue };
            let is_silent =
                self.assume_silent_group_facts(id, group, &spawned, is_live, occurrence)?;
            let usage = &execution.group_uses[group.index()];
            let gets_event = is_live.implies(&is_silent.or(&usage.is_stepped));
            let formula = gets_event.and(&usage.is_out_of_order.not());
            self.conditions.all.push(Condition { aspect, span: node.span, formula });
        }
        self.require_order_in_other_groups(execution);
        Ok(())
    }

    /// Adds the condition that the groups not mapped to any `>>=` are also changed in order: first
    /// spawns, then at most one step.
    fn require_order_in_other_groups(&mut self, execution: &Execution<'a>) {
        for (group, usage) in (0..).map(GroupId).zip(&execution.group_uses) {
            if !self.sides.mapping.values().any(|place| *place == Place::Group(group)) {
                let aspect = Aspect::State(self.sides.machine()[group].name.to_string());
                let formula = usage.is_out_of_order.not();
                self.conditions.all.push(Condition { aspect, span: self.main_span(), formula });
            }
        }
    }

    /// Returns the machines that the action has to spawn for `values`, the values of `X` in
    /// `X >>= F`. Each value uses the first applicable unit among those that the action can spawn.
    fn expected_spawns(
        &mut self,
        delegation: NodeId,
        values: &Value<'a>,
        occurrence: &Occurrence<'a>,
    ) -> Translated<Value<'a>> {
        let units = self.sides.sub_processes[&delegation].iter();
        let units: Vec<&'a Unit<'a>> =
            units.filter(|unit| unit.first_messages.contains(&occurrence.message)).collect();
        let outer = self.classes.clone();
        let frame = self.compiled_frame(&[]);
        let start: Function<'a> = Rc::new(move |encoder, value| {
            let mut machine = encoder.machine_value(None, &[])?;
            for unit in units.iter().rev() {
                let Instance { applies, arguments } =
                    Instance::started_by(value.clone(), unit, &outer, &frame, encoder)?;
                let typed = unit.arguments.iter().zip(arguments);
                let typed: Vec<_> =
                    typed.map(|(part, value)| Operand { ty: &part.ty, value }).collect();
                let own = encoder.machine_value(Some(unit.machine), &typed)?;
                machine = encoder.if_then_else(&applies, own, machine);
            }
            Ok(Value::one(machine))
        });
        self.on_class_side(|_, encoder| encoder.flat_map_sequence(values, &start))
    }

    /// Returns the condition that `group` is silent at this event, meaning that none of its
    /// machines would do anything. Also assumes the consequences: a silent group produces nothing
    /// and loses no machine.
    fn assume_silent_group_facts(
        &mut self,
        delegation: NodeId,
        group: GroupId,
        spawned: &Value<'a>,
        is_live: &Term,
        occurrence: &Occurrence<'a>,
    ) -> Translated<Term> {
        let system = self.sides.compiled.system;
        let action_of = |kind: &MachineId| action_for_message(&system[*kind], occurrence.message);
        let mut actions = self.sides.machine()[group].machines.iter().filter_map(action_of);
        let has_no_action = Term::new(actions.clone().next().is_none());
        let only_begins = Term::new(actions.all(Action::acts_only_at_first_event));
        let GroupBehaviour { was_childless, produced, ends_childless } =
            &occurrence.groups[group.index()];
        let are_skipped = is_live.and(&self.all_skipped_condition(delegation, occurrence)?);
        let old_ones_rest = Term::any([was_childless.clone(), only_begins, are_skipped]);
        let has_no_spawn = self.on_compiled_side(|encoder| encoder.encode_is_empty(spawned))?;
        let is_unchanged = has_no_spawn.and(&old_ones_rest);
        let is_silent = self.encoder.name_if_long(&Ty::Bool, is_unchanged.or(&has_no_action));
        let produces_nothing = self.encoder.encode_is_empty(produced)?;
        self.encoder.assumptions.extend([
            is_silent.implies(&produces_nothing),
            is_unchanged.implies(&ends_childless.equals(was_childless)),
        ]);
        Ok(is_silent)
    }

    /// Returns the condition that all existing sub-processes of the `>>=` `delegation` may be
    /// skipped. The comparisons of their units prove that they would not react to a message that is
    /// withheld from them, or that a key excludes.
    ///
    /// The formula refers to one unknown starting value. A verification condition must hold for
    /// each choice of that value, and so also for a value whose machine is selected, if there is
    /// any. An argument that the sub-process inherits from the current process does not depend on
    /// the choice.
    fn all_skipped_condition(
        &mut self,
        delegation: NodeId,
        occurrence: &Occurrence<'a>,
    ) -> Translated<Term> {
        let mut excluded = Vec::new();
        for unit in &self.sides.sub_processes[&delegation] {
            if unit.withheld_messages.contains(&occurrence.message) {
                continue;
            }
            let action =
                action_for_message(&self.sides.compiled.system[unit.machine], occurrence.message);
            let Some(action) = action.filter(|action| !action.acts_only_at_first_event()) else {
                continue;
            };
            if action.key.is_empty() {
                return Ok(Term::new(false));
            }
            let identity = unit.graph.starting_values.last().expect("a value starts a sub-process");
            let ty = self.sides.pairing.result_type(*identity);
            let value = self.encoder.named_constant(&format!("old value of {delegation}"), ty);
            let frame = self.compiled_frame(&[]);
            let instance = self.on_class_side(|classes, encoder| {
                Instance::started_by(Value::Term(ty.clone(), value), unit, classes, &frame, encoder)
            })?;
            let is_selected = self.key_match_condition(action, &instance.arguments, occurrence)?;
            excluded.push(instance.applies.and(&is_selected).not());
        }
        Ok(Term::all(excluded))
    }
}
