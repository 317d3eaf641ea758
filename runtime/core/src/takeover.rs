//! Takeovers: a process of a new version goes on with the state of an old one.

use crate::process::Process;
use crate::upgrade::Refusal;
use crate::upgrade::layout::{Kind, Layout, Part, Role};
use crate::upgrade::plan::{Pairing, Plan, Source};
use crate::upgrade::state::{Content, Machine};
use crate::value::Value;
use crate::wire::{self, Reader, WireError};

/// The facts about the old version, besides its layout.
#[derive(Clone, Copy)]
pub struct Takeover<'t> {
    /// The plan.
    pub plan: &'t Plan<'t>,
    /// The state with which the old process was installed, if it is known.
    pub initial: Option<&'t [u8]>,
    /// Whether the parameter with a given name has the same value as in the old version.
    pub is_unchanged: &'t dyn Fn(&str) -> bool,
}

impl Takeover<'_> {
    /// Gives an old state to a process of the new version that was just installed.
    ///
    /// # Errors
    /// All reasons for which the state cannot be taken over. The process must not be used then.
    pub fn apply<P: Process>(&self, state: &[u8], process: &mut P) -> Result<(), Vec<Refusal>> {
        let unreadable = |error: WireError| vec![Refusal::Unreadable(error.to_string())];
        let Plan { old, new, .. } = self.plan;
        if !self.plan.refusals().is_empty() {
            return Err(self.plan.refusals().to_vec());
        }
        let state = old.state(state).map_err(unreadable)?;
        if state.has_halted {
            return Err(vec![Refusal::Halted]);
        }
        let initial = self.initial.map(|bytes| old.state(bytes)).transpose().map_err(unreadable)?;
        let mut installed = Vec::new();
        process.save(&mut installed);
        let installed = new.state(&installed).map_err(unreadable)?;

        let mut writer = Writer { takeover: self, out: Vec::new(), refusals: Vec::new() };
        wire::put_bool(state.has_begun, &mut writer.out);
        wire::put_bool(false, &mut writer.out);
        let pairing = self.plan.root();
        let initial = initial.as_ref().map(|state| &state.parts[..]);
        writer.check_gone(old.root(), pairing, &state.parts, initial);
        let parts = new.root().parts.iter().zip(&pairing.sources).zip(&installed.parts);
        for ((part, source), installed) in parts {
            match *source {
                Source::Initial => writer.content(part, part, installed),
                Source::Old(number) => {
                    writer.content(old.root().part(number), part, content(&state.parts, number));
                }
                Source::Grown(number) => {
                    writer.grown(old.root().part(number), part, content(&state.parts, number));
                }
                Source::Computed(number) => {
                    writer.computed(process, part, content(&state.parts, number));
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

fn content(contents: &[Content], number: usize) -> &Content {
    contents.get(number).expect("a state has the parts of its layout")
}

/// A new state under construction.
struct Writer<'w> {
    takeover: &'w Takeover<'w>,
    out: Vec<u8>,
    refusals: Vec<Refusal>,
}

impl<'w> Writer<'w> {
    fn new_layout(&self) -> &'w Layout {
        self.takeover.plan.new
    }

    fn refuse(&mut self, refusal: Refusal) {
        if !self.refusals.contains(&refusal) {
            self.refusals.push(refusal);
        }
    }

    /// Refuses the parts that are gone, unless they have their initial values.
    fn check_gone(
        &mut self,
        kind: &Kind,
        pairing: &Pairing,
        contents: &[Content],
        initial: Option<&[Content]>,
    ) {
        for (number, name) in &pairing.gone {
            let is_initial = match (content(contents, *number), initial) {
                (Content::Machines(machines), _) => machines.is_empty(),
                (now, Some(initial)) => now == content(initial, *number),
                (Content::Value(now), None) => kind.part(*number).initial.as_ref() == Some(now),
            };
            if !is_initial {
                self.refuse(Refusal::Gone(name.clone()));
            }
        }
    }

    /// Appends the content of an old part as that of a new one.
    fn content(&mut self, old: &Part, new: &Part, content: &Content) {
        match content {
            Content::Value(value) => self.value(new, value),
            Content::Machines(machines) => self.machines(old, new, machines),
        }
    }

    fn value(&mut self, part: &Part, value: &Value) {
        let typed = part.typed.as_ref().expect("the plan gives values to variables");
        if self.new_layout().types.encode(value, &typed.ty, &mut self.out).is_none() {
            self.refuse(Refusal::Constructor(part.name.clone()));
        }
    }

    /// Appends the value of an old part whose type has grown or shrunk.
    fn grown(&mut self, old: &Part, new: &Part, content: &Content) {
        let (Some(from), Some(to), Content::Value(value)) = (&old.typed, &new.typed, content)
        else {
            panic!("only the types of variables grow");
        };
        match self.takeover.plan.versions().cross(value, &from.ty, &to.ty) {
            Some(value) => self.value(new, &value),
            None => self.refuse(Refusal::Field(new.name.clone())),
        }
    }

    /// Appends the result of the function of a `carry`.
    fn computed(&mut self, process: &impl Process, part: &Part, old: &Content) {
        let carry = part.carry.as_ref().expect("a computed part has a `carry`");
        let (Some((number, argument)), Content::Value(old)) = (&carry.function, old) else {
            panic!("the plan applies functions to variables");
        };
        if self.new_layout().types.encode(old, &argument.ty, &mut Vec::new()).is_none() {
            return self.refuse(Refusal::Constructor(carry.from.clone()));
        }
        match process.carry(*number, old) {
            Ok(value) => self.value(part, &value),
            Err(fault) => self.refuse(Refusal::Fault { part: part.name.clone(), fault }),
        }
    }

    /// Appends the machines of a group that can go on.
    fn machines(&mut self, old: &Part, new: &Part, machines: &[Machine]) {
        let plan = self.takeover.plan;
        let mut kept = Vec::new();
        for machine in machines {
            let successor = plan.successor(old, new, machine.kind).and_then(|(kind, pairing)| {
                self.check_constants(old, plan.new.kind(kind), pairing).map(|()| (kind, pairing))
            });
            match successor {
                Ok((kind, pairing)) => kept.push((machine, kind, pairing)),
                Err(_) if plan.drops(&old.name) => {}
                Err(refusal) => self.refuse(refusal),
            }
        }
        wire::put_len(kept.len(), &mut self.out);
        for (machine, kind, pairing) in kept {
            let old = plan.old.kind(machine.kind);
            self.check_gone(old, pairing, &machine.parts, None);
            wire::put_variant(kind as u32, &mut self.out);
            wire::put_loc(machine.loc, &mut self.out);
            for (part, source) in plan.new.kind(kind).parts.iter().zip(&pairing.sources) {
                match (*source, &part.initial) {
                    (Source::Old(number), _) => {
                        self.content(old.part(number), part, content(&machine.parts, number));
                    }
                    (Source::Grown(number), _) => {
                        self.grown(old.part(number), part, content(&machine.parts, number));
                    }
                    (_, Some(initial)) => self.value(part, initial),
                    // A new group has no machines.
                    (_, None) => wire::put_len(0, &mut self.out),
                }
            }
        }
    }

    /// Checks that a spawned machine has computed nothing from parameters that have changed.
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
