//! Computes the finite-state machine of a process.

use evc_deployment::{Deployment, DeploymentError};
use evc_interp::{Machine, Message, Program};
use evc_ir::System;
use evc_runtime::machine::{Explored, Step, Table};
use evc_runtime::text::Spellings;
use evc_runtime::{Loc, Schema, Value};

use crate::machine::alphabet::{Messages, Reach};
use crate::machine::conditions::Conditions;
use crate::machine::growth;
use crate::machine::reasons::{Reason, Unmarked};
use crate::machine::refusal::Refusal;
use crate::machine::states::{self, Variable};

/// The default limit for the states of a process.
pub const STATES_MAX: usize = 200_000;

/// Which machine to compute.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// The name of the location, if there are processes of several kinds.
    pub at: Option<String>,
    /// The bounds of variables.
    pub bounds: Vec<Bound>,
    /// The limit for the states.
    pub states_max: usize,
    /// Whether to find the conditions that decide the steps.
    pub explains: bool,
}

/// A bound for a variable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bound {
    /// The name of the bounded variable; `None` bounds all variables.
    pub variable: Option<String>,
    /// The upper bound for each number and each length in the variable.
    pub max: u64,
}

/// A letter of a machine's alphabet: a message that a process can receive or send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Letter {
    /// The name of the message, with its body if it has one.
    pub label: String,
    /// The name of the message.
    pub name: String,
    /// The body.
    pub body: Value,
    /// The documentation of the message.
    pub doc: Option<String>,
}

/// A group of consecutive equal messages that a step sends to several locations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sent {
    /// The message.
    pub letter: Letter,
    /// The locations.
    pub to: Vec<Loc>,
    /// The delay in milliseconds.
    pub delay_ms: u64,
}

/// A transition of a state machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transition<'a> {
    /// The message that the process receives.
    pub letter: &'a Letter,
    /// The messages that it sends.
    pub sent: &'a [Sent],
    /// The run-time error with which the step fails, if any.
    pub fault: Option<String>,
    /// The next state; `None` if it is beyond a bound.
    pub next: Option<usize>,
    /// The conditions that determined the outcome of the step.
    pub reasons: &'a [Reason],
}

/// The finite-state machine of a process.
#[derive(Clone, Debug)]
pub struct StateMachine {
    /// The name of the specification.
    pub specification: String,
    /// The location of the process.
    pub loc: Loc,
    /// The parameters with their values.
    pub parameters: Vec<(String, Value)>,
    /// How many states the process can reach, before equivalent ones are merged.
    pub reachable: usize,
    /// The steps.
    pub table: Table<Message>,
    /// For each state, its name.
    pub names: Vec<String>,
    /// For each state, its variables. A merged state has the variables of its first member.
    pub states: Vec<Vec<Variable>>,
    /// The letter for each message of the table.
    pub letters: Vec<Letter>,
    /// For each effect of the table, the messages that it sends.
    pub sent: Vec<Vec<Sent>>,
    /// For each step of the table, the conditions that decided it, if they were asked for.
    pub reasons: Vec<Vec<Reason>>,
}

impl StateMachine {
    /// Computes the finite-state machine of the process that `options` selects, with equivalent
    /// states merged.
    pub fn compute(
        deployment: &Deployment,
        system: &System,
        options: &Options,
    ) -> Result<Self, Refusal> {
        let program = deployment.program(system)?;
        let remembered = deployment.remembered();
        let loc = choose_location(deployment, &program, options)?;
        let process = program.at(loc).map_err(|fault| DeploymentError::Process { loc, fault })?;
        let Some(process) = process else {
            let message = format!("the specification puts no process at `{loc}`");
            return Err(Refusal::Other { message, help: "choose another location".to_owned() });
        };
        check_bound_names(deployment, &program, &options.bounds)?;
        let within = |loc: Loc, process: &Machine| {
            options.bounds.is_empty()
                || states::process_variables(&remembered, loc, process).iter().all(|variable| {
                    let mut bounds = options.bounds.iter();
                    bounds.all(|bound| {
                        let name = bound.variable.as_deref();
                        name.is_some_and(|name| !states::matches_name(&variable.name, name))
                            || growth::value_size(&variable.value) <= bound.max
                    })
                })
        };
        let reach = Reach { states_max: options.states_max, within: &within };
        let alphabet = Messages::new(deployment, system, &program).alphabet_at(loc, &reach)?;
        let explore = |process| {
            reach.explore(loc, process, alphabet).map_err(|unfinished| {
                Refusal::too_many_states(deployment, loc, &unfinished.processes)
            })
        };
        let (processes, table, same, reasons) = if options.explains {
            let conditions = Conditions::instrument(system, &deployment.analysis.sources);
            let marked = deployment.program(&conditions.system)?.at(loc);
            let marked = marked.ok().flatten().expect("marks do not change where processes are");
            let Explored { table, processes } = explore(marked)?;
            let unmarked = Unmarked::from_marked_table(&table, &conditions);
            let (table, same) = unmarked.table.merged();
            let reasons = unmarked.deciding_conditions(&class_representatives(&same), &conditions);
            (processes, table, same, reasons)
        } else {
            let Explored { table, processes } = explore(process)?;
            let (table, same) = table.merged();
            (processes, table, same, Vec::new())
        };
        let mut states = states::merged_state_variables(&remembered, loc, &processes, &same);
        states::strip_common_class_name(&mut states);
        let schema = program.schema();
        let letter =
            |message: &Message| letter_for_message(system, &schema, &remembered.spellings, message);
        let names = system.params.iter().map(|param| param.name.to_string());
        Ok(Self {
            specification: deployment.name(),
            loc,
            parameters: names.zip(deployment.values.iter().cloned()).collect(),
            reachable: processes.len(),
            names: states::state_names(&states),
            letters: table.messages().iter().map(letter).collect(),
            sent: table
                .effects()
                .iter()
                .map(|effect| group_sends(&effect.sends, &letter))
                .collect(),
            states,
            table,
            reasons,
        })
    }

    /// Returns the transitions that leave `state`.
    pub fn transitions(&self, state: usize) -> impl Iterator<Item = Transition<'_>> {
        let before = state.checked_sub(1).and_then(|before| self.table.states().get(before));
        let first = before.map_or(0, |before| before.end as usize);
        let steps = self.table.steps(state).iter().enumerate();
        steps.map(move |(at, step)| Transition {
            reasons: self.reasons.get(first + at).map_or(&[], Vec::as_slice),
            letter: self.letters.get(step.message as usize).expect("each message has a letter"),
            sent: self.sent.get(step.effect as usize).expect("each effect has its messages"),
            fault: self.table.effect(step.effect).fault.as_ref().map(ToString::to_string),
            next: (step.next != Step::BEYOND).then_some(step.next as usize),
        })
    }
}

/// Returns the index of the first state of each equivalence class. `classes` gives the class of
/// each state.
fn class_representatives(classes: &[u32]) -> Vec<usize> {
    let mut firsts = Vec::new();
    for (state, class) in classes.iter().enumerate() {
        if *class as usize == firsts.len() {
            firsts.push(state);
        }
    }
    firsts
}

/// The location that the user has chosen, or the first one if all processes are of one kind.
fn choose_location(
    deployment: &Deployment,
    program: &Program,
    options: &Options,
) -> Result<Loc, Refusal> {
    if let Some(name) = &options.at {
        let loc = deployment.named(name)?;
        if deployment.config.external().any(|external| external == loc) {
            let message = format!("`{name}` is external: the specification puts no process there");
            let help = "choose a location that is not external".to_owned();
            return Err(Refusal::Other { message, help });
        }
        return Ok(loc);
    }
    let remembered = deployment.remembered();
    let mut kinds: Vec<(Option<usize>, Loc)> = Vec::new();
    for loc in deployment.config.internal() {
        let process = program.at(loc).map_err(|fault| DeploymentError::Process { loc, fault })?;
        let kind = remembered.kind(loc);
        if process.is_some() && !kinds.iter().any(|(known, _)| *known == kind) {
            kinds.push((kind, loc));
        }
    }
    match kinds.as_slice() {
        [(_, only)] => Ok(*only),
        [] => Err(Refusal::Other {
            message: "the specification puts no process at any location".to_owned(),
            help: "set the parameters after `main … @` to locations that are not external"
                .to_owned(),
        }),
        [(_, first), ..] => {
            let names: Vec<&str> = kinds.iter().map(|(_, loc)| loc.name()).collect();
            Err(Refusal::Other {
                message: format!(
                    "the specification has {} kinds of process, and this command shows only one",
                    kinds.len()
                ),
                help: format!(
                    "choose a process with `--at {first}`; one location of each kind: {}",
                    evc_base::quoted_list(&names)
                ),
            })
        }
    }
}

/// Checks that each of `bounds` names a variable that some process has.
fn check_bound_names(
    deployment: &Deployment,
    program: &Program,
    bounds: &[Bound],
) -> Result<(), Refusal> {
    let remembered = deployment.remembered();
    let mut names: Vec<String> = Vec::new();
    for loc in deployment.config.internal() {
        let process = program.at(loc).map_err(|fault| DeploymentError::Process { loc, fault })?;
        let variables =
            process.iter().flat_map(|process| states::process_variables(&remembered, loc, process));
        for var in variables {
            names.extend((!names.contains(&var.name)).then_some(var.name));
        }
    }
    for name in bounds.iter().filter_map(|bound| bound.variable.as_deref()) {
        if !names.iter().any(|known| states::matches_name(known, name)) {
            return Err(Refusal::Other {
                message: format!("no process has a variable `{name}`"),
                help: evc_base::unknown_name_hint(name, "variable", "variables", &names),
            });
        }
    }
    Ok(())
}

/// Builds the letter for `message`, with its name, label and documentation.
fn letter_for_message<S: Schema<Msg = Message>>(
    system: &System,
    schema: &S,
    spellings: &Spellings,
    message: &Message,
) -> Letter {
    let declared = message.index.and_then(|index| system.messages.get(index as usize));
    let name =
        declared.map_or_else(|| schema.header(message).to_string(), |def| def.name.to_string());
    let signed = if message.authentic { "signed " } else { "" };
    let label = match &message.body {
        Value::Unit => format!("{signed}{name}"),
        body => format!("{signed}{name} {}", spellings.body(schema.header(message), body)),
    };
    let doc = declared.and_then(|def| def.doc.clone());
    Letter { label, name, body: message.body.clone(), doc }
}

/// Groups consecutive `sends` that differ only in their destination.
fn group_sends(
    sends: &[evc_runtime::Send<Message>],
    letter: &impl Fn(&Message) -> Letter,
) -> Vec<Sent> {
    let equal = |one: &evc_runtime::Send<Message>, other: &evc_runtime::Send<Message>| {
        (one.delay_ms, &one.msg) == (other.delay_ms, &other.msg)
    };
    let groups = sends.chunk_by(equal).filter_map(|group| {
        let first = group.first()?;
        let to = group.iter().map(|send| send.to).collect();
        Some(Sent { letter: letter(&first.msg), to, delay_ms: first.delay_ms })
    });
    groups.collect()
}
