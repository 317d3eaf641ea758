//! State migration in an upgrade: a process of the new version takes over the state of the old
//! version's process.

use crate::process::Process;
use crate::typed_wire::TypedWire;
use crate::upgrade::Refusal;
use crate::upgrade::layout::{Kind, Layout, Part, Role};
use crate::upgrade::plan::{Pairing, Plan, Source};
use crate::upgrade::state::{Content, Machine};
use crate::value::Value;
use crate::wire::{self, Reader, WireError};

/// The inputs for migrating the state of a process from the old version to the new version.
#[derive(Clone, Copy)]
pub struct Takeover<'t> {
    /// The plan that maps the parts of the old state to the parts of the new state.
    pub plan: &'t Plan<'t>,
    /// The state with which the old process was installed, if it is known.
    pub initial: Option<&'t [u8]>,
    /// Whether the parameter with a given name has the same value as in the old version.
    pub is_unchanged: &'t dyn Fn(&str) -> bool,
}

impl Takeover<'_> {
    /// Migrates the encoded old `state`, and loads the result into `process`, a newly installed
    /// process of the new version.
    ///
    /// # Errors
    /// All reasons for which the state cannot be taken over. The process must not be used then.
    pub fn apply<P: Process>(&self, state: &[u8], process: &mut P) -> Result<(), Vec<Refusal>> {
        let unreadable = |error: WireError| vec![Refusal::Unreadable(error.to_string())];
        let Plan { old, new, .. } = self.plan;
        if !self.plan.refusals().is_empty() {
            return Err(self.plan.refusals().to_vec());
        }
        let state = old.decode_state(state).map_err(unreadable)?;
        if state.has_halted {
            return Err(vec![Refusal::Halted]);
        }
        let initial =
            self.initial.map(|bytes| old.decode_state(bytes)).transpose().map_err(unreadable)?;
        let mut installed = Vec::new();
        process.save(&mut installed);
        let installed = new.decode_state(&installed).map_err(unreadable)?;

        let mut writer = Writer { takeover: self, out: Vec::new(), refusals: Vec::new() };
        wire::put_bool(state.has_begun, &mut writer.out);
        wire::put_bool(false, &mut writer.out);
        let pairing = self.plan.root_pairing();
        let initial = initial.as_ref().map(|state| &state.parts[..]);
        writer.check_removed_parts(old.root_kind(), pairing, &state.parts, initial);
        let parts = new.root_kind().parts.iter().zip(&pairing.sources).zip(&installed.parts);
        for ((part, source), installed) in parts {
            match *source {
                Source::Initial => writer.write_content(part, part, installed),
                Source::Old(number) => {
                    writer.write_content(
                        old.root_kind().part(number),
                        part,
                        part_content(&state.parts, number),
                    );
                }
                Source::Grown(number) => {
                    writer.write_converted_value(
                        old.root_kind().part(number),
                        part,
                        part_content(&state.parts, number),
                    );
                }
                Source::Computed(number) => {
                    writer.write_carried_value(process, part, part_content(&state.parts, number));
                }
            }
        }
        if !writer.refusals.is_empty() {
            return Err(writer.refusals);
        }
        let mut input = Reader::trusting(&writer.out);
        process.restore(&mut input).and_then(|()| input.finish()).map_err(unreadable)
    }
}

fn part_content(contents: &[Content], number: usize) -> &Content {
    contents.get(number).expect("a state has the parts of its layout")
}

/// Builds the encoding of the new state, and collects the reasons why the migration fails.
struct Writer<'w> {
    takeover: &'w Takeover<'w>,
    out: Vec<u8>,
    refusals: Vec<Refusal>,
}

impl<'w> Writer<'w> {
    fn new_layout(&self) -> &'w Layout {
        self.takeover.plan.new
    }

    /// Records `refusal` as a reason why the migration fails, unless it is already recorded.
    fn add_refusal(&mut self, refusal: Refusal) {
        if !self.refusals.contains(&refusal) {
            self.refusals.push(refusal);
        }
    }

    /// Rejects the migration if a part that the new version has removed no longer has its initial
    /// value.
    fn check_removed_parts(
        &mut self,
        kind: &Kind,
        pairing: &Pairing,
        contents: &[Content],
        initial: Option<&[Content]>,
    ) {
        for (number, name) in &pairing.gone {
            let is_initial = match (part_content(contents, *number), initial) {
                (Content::Machines(machines), _) => machines.is_empty(),
                (now, Some(initial)) => now == part_content(initial, *number),
                (Content::Value(now), None) => kind.part(*number).initial.as_ref() == Some(now),
            };
            if !is_initial {
                self.add_refusal(Refusal::Gone(name.clone()));
            }
        }
    }

    /// Writes `content`, the value or the machines of the `old` part, as the content of the `new`
    /// part.
    fn write_content(&mut self, old: &Part, new: &Part, content: &Content) {
        match content {
            Content::Value(value) => self.write_value(new, value),
            Content::Machines(machines) => self.write_machines(old, new, machines),
        }
    }

    /// Encodes `value` with the type of the new `part`, or rejects the migration if the value does
    /// not fit that type.
    fn write_value(&mut self, part: &Part, value: &Value) {
        let typed = part.typed.as_ref().expect("the plan gives values to variables");
        if self.new_layout().types.encode(value, &typed.ty, &mut self.out).is_none() {
            self.add_refusal(Refusal::Constructor(part.name.clone()));
        }
    }

    /// Converts the value of the `old` part to the extended or reduced type of the `new` part, and
    /// writes it.
    fn write_converted_value(&mut self, old: &Part, new: &Part, content: &Content) {
        let (Some(from), Some(to), Content::Value(value)) = (&old.typed, &new.typed, content)
        else {
            panic!("only the types of variables grow");
        };
        match self.takeover.plan.versions().cross(value, &from.ty, &to.ty) {
            Some(value) => self.write_value(new, &value),
            None => self.add_refusal(Refusal::Field(new.name.clone())),
        }
    }

    /// Applies the `carry` function of the new `part` to the `old` value, and writes the result.
    fn write_carried_value(&mut self, process: &impl Process, part: &Part, old: &Content) {
        let carry = part.carry.as_ref().expect("a computed part has a `carry`");
        let (Some((number, argument)), Content::Value(old)) = (&carry.function, old) else {
            panic!("the plan applies functions to variables");
        };
        if self.new_layout().types.encode(old, &argument.ty, &mut Vec::new()).is_none() {
            return self.add_refusal(Refusal::Constructor(carry.from.clone()));
        }
        match process.carry(*number, old) {
            Ok(value) => self.write_value(part, &value),
            Err(fault) => self.add_refusal(Refusal::Fault { part: part.name.clone(), fault }),
        }
    }

    /// Migrates and writes the spawned `machines` of a group. A machine that cannot continue in the
    /// new version is dropped if the plan allows that, and otherwise makes the migration fail.
    fn write_machines(&mut self, old: &Part, new: &Part, machines: &[Machine]) {
        let plan = self.takeover.plan;
        let mut kept = Vec::new();
        for machine in machines {
            let successor =
                plan.successor_kind(old, new, machine.kind).and_then(|(kind, pairing)| {
                    self.check_constants(old, plan.new.kind(kind), pairing)
                        .map(|()| (kind, pairing))
                });
            match successor {
                Ok((kind, pairing)) => kept.push((machine, kind, pairing)),
                Err(_) if plan.is_dropped(&old.name) => {}
                Err(refusal) => self.add_refusal(refusal),
            }
        }
        wire::put_len(kept.len(), &mut self.out);
        for (machine, kind, pairing) in kept {
            let old = plan.old.kind(machine.kind);
            self.check_removed_parts(old, pairing, &machine.parts, None);
            wire::put_variant(kind as u32, &mut self.out);
            wire::put_loc(machine.loc, &mut self.out);
            for (part, source) in plan.new.kind(kind).parts.iter().zip(&pairing.sources) {
                match (*source, &part.initial) {
                    (Source::Old(number), _) => {
                        self.write_content(
                            old.part(number),
                            part,
                            part_content(&machine.parts, number),
                        );
                    }
                    (Source::Grown(number), _) => {
                        self.write_converted_value(
                            old.part(number),
                            part,
                            part_content(&machine.parts, number),
                        );
                    }
                    (_, Some(initial)) => self.write_value(part, initial),
                    // A new group has no machines.
                    (_, None) => wire::put_len(0, &mut self.out),
                }
            }
        }
    }

    /// Checks that no constant that a spawned machine keeps was computed from a parameter that may
    /// have changed.
    fn check_constants(&self, group: &Part, kind: &Kind, pairing: &Pairing) -> Result<(), Refusal> {
        let kept = kind.parts.iter().zip(&pairing.sources).filter(|(part, source)| {
            part.role == Role::Constant && matches!(source, Source::Old(_))
        });
        let mut parameters = kept.flat_map(|(part, _)| part.parameters());
        match parameters.find(|name| !(self.takeover.is_unchanged)(name)) {
            None => Ok(()),
            Some(name) => Err(Refusal::Running {
                kind: kind.name.clone(),
                group: group.name.clone(),
                why: format!("it has computed a value from `{name}`, which may have changed"),
            }),
        }
    }
}
