//! Differential testing: steps the processes of all engines with the same random messages.
//!
//! The interpreter sends and offers what the definition does, or both fault; the faults may differ.
//! Generated Rust, and the interpreter with the cache of a search, also have the faults, the states
//! and the stored bytes of the interpreter. Only updates in place may change the order of faults.

use std::fmt::Debug;
use std::path::Path;

use evc_base::Diagnostic;
use evc_driver::render::{Format, render};
use evc_driver::{Analysis, Disk, Memory};
use evc_interp::{Memoized, Messages, Program};
use evc_ir::System;
use evc_reference::{Reference, ReferenceProcess};
use evc_runtime::dynamic::Message;
use evc_runtime::rng::Rng;
use evc_runtime::value::Msg;
use evc_runtime::{Fault, FaultKind, Loc, Schema, Value};

use crate::engine::{Erased, Installer, Sends, erased};
use crate::verdict::{Failure, Tally, Verdict};

/// For each choice of parameters, the locations of its runs.
const RUNS: [[&str; 2]; 2] = [["n", "m"], ["n", "c"]];

/// The number of events of a run for each declared message.
const EVENTS_PER_MESSAGE: usize = 2;

/// The number of values in a state at which a run ends: some states double at every event.
const STATE_MAX: usize = 70;

/// The number of values in the largest sent message that comes back to its sender.
const MESSAGE_MAX: usize = 20;

/// The name of each specification's file in faults.
const FILE: &str = "random.evml";

/// The name of generated Rust in failures.
const RUST: &str = "Rust";

/// A specification with its automata.
pub struct Subject {
    pub analysis: Analysis,
    pub system: System,
}

/// The engines with values for the parameters.
struct Engines {
    values: Vec<Value>,
    reference: Reference,
    program: Program,
    installer: Option<Installer>,
}

/// The processes of the engines at one location.
struct Processes {
    defined: Box<dyn Erased>,
    interpreted: Box<dyn Erased>,
    /// The processes that do exactly what the interpreter does, each with the name of its engine.
    others: Vec<(&'static str, Box<dyn Erased>)>,
    /// Whether generated Rust updates a record in place.
    is_in_place: bool,
}

/// Analyses a text.
pub fn analyse(text: &str) -> Analysis {
    let mut memory = Memory::default();
    memory.insert(FILE, text);
    evc_driver::analyse(&memory, FILE).expect("the text is there")
}

/// The failure for the errors of the compiler.
pub fn refused(analysis: &Analysis, found: &[Diagnostic]) -> Failure {
    let errors: Vec<_> = found.iter().filter(|found| found.is_error()).cloned().collect();
    let code = errors.first().expect("the compiler says why it refuses").code;
    let details = render(&analysis.sources, &errors, Format::Short, false);
    Failure::new(format!("the compiler refuses it with {code}"), details)
}

impl Subject {
    pub fn new(text: &str) -> Result<Self, Failure> {
        Self::lowered(analyse(text))
    }

    /// Reads the specification of the call of `event_class!` in a file.
    pub fn of_rust_file(file: &Path) -> Result<Self, Failure> {
        let analysis = evc_driver::analyse(&Disk, &file.display().to_string());
        Self::lowered(analysis.expect("the campaign has written the file"))
    }

    fn lowered(analysis: Analysis) -> Result<Self, Failure> {
        let system = evc_driver::lower(&analysis).map_err(|found| refused(&analysis, &found))?;
        Ok(Self { analysis, system })
    }

    /// Compares the engines on the runs of a seed.
    pub fn compare(&self, seed: u64, installer: Option<Installer>) -> Verdict {
        let mut rng = Rng::new(seed);
        let mut tally = Tally::default();
        for locations in RUNS {
            let engines = self.engines(installer, &mut rng);
            for name in locations {
                let mut history = Vec::new();
                let run = self.run(&engines, Loc::new(name), &mut rng, &mut history);
                tally += run.map_err(|Failure { kind, details }| {
                    let params = self.system.params.iter().zip(&engines.values);
                    let params =
                        params.map(|(param, value)| format!("  {} = {value}\n", param.name));
                    let params: String = params.collect();
                    let history: String = history.iter().map(line).collect();
                    Failure::new(
                        kind,
                        format!("{details}\nat {name} with\n{params}after\n{history}"),
                    )
                })?;
            }
        }
        Ok(tally)
    }

    /// The engines with random parameters.
    fn engines(&self, installer: Option<Installer>, rng: &mut Rng) -> Engines {
        let Analysis { hir, sources, .. } = &self.analysis;
        let values = evc_random::parameters(&self.system, rng);
        let reference = Reference::new(hir, sources, &values);
        let reference = reference.expect("the parameters have their types");
        let program = Program::new(&self.system, values.clone(), sources);
        let program = program.expect("the parameters have their types");
        let program =
            if installer.is_some() { program.with_storage(&self.system, sources) } else { program };
        Engines { values, reference, program, installer }
    }

    fn run(&self, engines: &Engines, loc: Loc, rng: &mut Rng, history: &mut Vec<Msg>) -> Verdict {
        let schema = engines.program.schema();
        let mut tally = Tally::default();
        let Some(mut processes) = self.install(engines, loc)? else {
            return Ok(tally);
        };
        let mut seen = Vec::new();
        for _ in 0..EVENTS_PER_MESSAGE * self.system.messages.len() {
            let state = processes.interpreted.state();
            processes.compare_states(&state)?;
            if state.iter().map(|(_, value)| evc_random::size(value)).sum::<usize>() > STATE_MAX {
                break;
            }
            let offers = processes.compare("offers", |process| process.offer())?;
            let message = self.next(&schema, &offers.unwrap_or_default(), &seen, rng);
            history.push(message.clone());
            let sent = processes.compare("sends", |process| process.step(&message))?;
            tally.events += 1;
            tally.faults += u64::from(sent.is_none());
            tally.sends += sent.iter().flatten().count() as u64;
            seen.push(message);
            let small = |message: &Msg| evc_random::size(&message.body) <= MESSAGE_MAX;
            seen.extend(sent.into_iter().flatten().filter(small).take(1));
        }
        processes.compare_states(&processes.interpreted.state())?;
        Ok(tally)
    }

    /// The processes at a location; `None` if no engine installs one.
    fn install(&self, engines: &Engines, loc: Loc) -> Result<Option<Processes>, Failure> {
        let Engines { values, reference, program, installer } = engines;
        let defined = erased(ReferenceProcess::<Message>::at(reference, loc), reference.schema());
        let machine = program.at(loc);
        let memoized = machine.as_ref().ok().and_then(|machine| Memoized::new(machine.as_ref()?));
        let memoized = erased(Ok(memoized), program.schema());
        let interpreted = erased(machine, program.schema());
        let is_installed = interpreted.as_ref().map(Option::is_some);
        let expected = defined.as_ref().map(Option::is_some);
        if is_installed.ok() != expected.ok() {
            return Err(differ("the interpreter", "installation", &is_installed, &expected));
        }
        let given = |names: &[&str]| {
            let all = self.system.params.iter().zip(values);
            let value = |name: &&str| all.clone().find(|(param, _)| param.name == *name);
            names.iter().filter_map(value).map(|(_, value)| value.clone()).collect()
        };
        let generated = installer.map(|install| install(&given, loc)).transpose();
        let generated = generated.map_err(|why| Failure::new("Rust refuses parameters", why))?;
        if let Some(generated) = &generated {
            same(RUST, "installation", &generated.as_ref().map(Option::is_some), &is_installed)?;
        }
        let (Ok(Some(defined)), Ok(Some(interpreted))) = (defined, interpreted) else {
            return Ok(None);
        };
        if let Some(Ok(Some(generated))) = &generated {
            same(RUST, "descriptions", &generated.storage(), &interpreted.storage())?;
        }
        let others = [(RUST, generated), ("the cache", Some(memoized))].into_iter();
        let others = others.filter_map(|(engine, process)| Some((engine, process?.ok()??)));
        let is_in_place = !evc_ir::in_place::in_place_variables(&self.system).is_empty();
        Ok(Some(Processes { defined, interpreted, others: others.collect(), is_in_place }))
    }

    /// An offered action, a message that occurred before, or a new one.
    fn next(&self, schema: &Messages, offers: &[Msg], seen: &[Msg], rng: &mut Rng) -> Msg {
        let known = match rng.below(4) {
            0 => offers,
            1 => seen,
            _ => &[],
        };
        known.get(rng.below(known.len().max(1) as u64) as usize).cloned().unwrap_or_else(|| {
            let message = evc_random::message(&self.system, rng);
            let authentic =
                message.authentic && schema.authenticates() && !schema.is_action(&message);
            Msg { header: schema.header(&message).clone(), body: message.body, authentic }
        })
    }
}

impl Processes {
    /// The messages that all processes give; `None` if all fault.
    fn compare(
        &mut self,
        what: &str,
        act: impl Fn(&mut dyn Erased) -> Sends,
    ) -> Result<Option<Vec<Msg>>, Failure> {
        let expected = act(self.defined.as_mut());
        let found = act(self.interpreted.as_mut());
        if found.as_ref().ok() != expected.as_ref().ok() {
            let what = if found.is_ok() == expected.is_ok() { what } else { "faults" };
            return Err(differ("the interpreter", what, &found, &expected));
        }
        for (engine, process) in &mut self.others {
            let own = act(process.as_mut());
            // Rust sends an instruction where it is written, and so checks its delay there.
            let may_be_earlier = |fault: &Fault| {
                self.is_in_place || matches!(fault.kind, FaultKind::NegativeDelay(_))
            };
            if !(*engine == RUST && found.is_err() && own.as_ref().is_err_and(may_be_earlier)) {
                same(engine, what, &own, &found)?;
            }
        }
        Ok(found.ok().map(|sends| sends.into_iter().map(|send| send.msg).collect()))
    }

    /// Compares the processes between events. Generated Rust goes on with its restored state.
    fn compare_states(&mut self, state: &[(String, Value)]) -> Result<(), Failure> {
        let has_halted = self.interpreted.halted();
        if has_halted != self.defined.halted() {
            return Err(differ("the interpreter", "halting", &has_halted, &!has_halted));
        }
        for (engine, process) in &mut self.others {
            same(engine, "halting", &process.halted(), &has_halted)?;
            same(engine, "states", &&process.state()[..], &state)?;
            if *engine == RUST {
                let stored = process.save();
                same(engine, "stored states", &stored, &self.interpreted.save())?;
                let restored = stored.map_or(Ok(()), |bytes| process.restore(&bytes));
                same(engine, "restoring", &restored, &Ok(()))?;
            }
        }
        Ok(())
    }
}

/// Fails unless an engine gives what the interpreter gives.
fn same<T: Debug + PartialEq>(
    engine: &str,
    what: &str,
    found: &T,
    expected: &T,
) -> Result<(), Failure> {
    if found == expected { Ok(()) } else { Err(differ(engine, what, found, expected)) }
}

fn differ<T: Debug>(engine: &str, what: &str, found: &T, expected: &T) -> Failure {
    let details = format!("found    {found:?}\nexpected {expected:?}");
    Failure::new(format!("{engine} differs in {what}"), details)
}

fn line(message: &Msg) -> String {
    let signature = if message.authentic { ", signed" } else { "" };
    format!("  {} {}{signature}\n", message.header, message.body)
}
