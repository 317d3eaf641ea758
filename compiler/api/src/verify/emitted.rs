//! Writes a counterexample as a test of a Rust project.
//!
//! The test steps the project's generated processes through the run, in the runtime's simulator.
//! Whether the run violates a claim depends on the received messages, and on what the processes do
//! at the events that the claim observes. The test checks exactly these: as long as the whole run
//! is still possible, the specification violates the claim.

use std::collections::BTreeSet;

use evc_deployment::Deployment;
use evc_deployment::columns::printable;
use evc_driver::config;
use evc_interp::Messages;
use evc_runtime::Schema;
use evc_runtime::trace::{Happening, Posted, Record};
use evc_search::{Choice, Delays, DeliveryConstraint, Flight, Links, Network};
use evc_verify::Found;

use crate::error::{Diagnostics, Result};
use crate::specification::lower_to_automata;

/// The template for the head of the test file, which follows the generated opening comment.
const HEAD: &str = include_str!("emitted/head.txt");

/// The template of the function that creates the nodes before the run.
const NODES: &str = include_str!("emitted/nodes.txt");

/// The templates of the function that finds a message in flight. `FIND` accepts any message, and
/// `TURN` only one that may be delivered next.
const FIND: &str = include_str!("emitted/find.txt");
const TURN: &str = include_str!("emitted/turn.txt");

/// The templates of the functions that execute a run, by name. A test includes only the functions
/// that its steps call.
const FUNCTIONS: [(&str, &str); 5] = [
    ("receive", include_str!("emitted/receive.txt")),
    ("act", include_str!("emitted/act.txt")),
    ("repeat", include_str!("emitted/repeat.txt")),
    ("lose", include_str!("emitted/lose.txt")),
    ("crash", include_str!("emitted/crash.txt")),
];

/// The template of the function that takes a step and checks its effects.
const TAKE: &str = include_str!("emitted/take.txt");

/// The maximum length of the text that describes the new value of a state variable.
const EFFECT_LENGTH_MAX: usize = 1000;

/// Generates the source of a Rust test that fails as long as the counterexample `found` is
/// possible. `claim` is the kind and name of the violated claim, or `None` for a run-time error.
/// `why` explains the violation in the test's opening comment.
pub fn generate_rust_test(
    deployment: &Deployment,
    found: &Found,
    claim: Option<(&str, String)>,
    why: &str,
) -> Result<String> {
    let network = found.network;
    let sources = &deployment.analysis.sources;
    let system = lower_to_automata(&deployment.analysis)?;
    // The test needs the module, so a specification that has none gets no test.
    evc_codegen::generate(&system, sources).map_err(|found| Diagnostics::new(sources, found))?;
    let name = deployment.name();
    let (does, kept) = match &claim {
        Some(("refines", claim)) => {
            (format!("does not refine `{claim}`"), format!("it_refines_{claim}"))
        }
        Some((kind, claim)) => {
            (format!("violates the {kind} `{claim}`"), format!("{claim}_is_kept"))
        }
        None => ("has a fault".to_owned(), "no_step_faults".to_owned()),
    };
    let mut text = format!("//! A run in which `{name}` {does}, found by `evc verify`.\n//!\n");
    for line in why.lines() {
        text.push_str(&format!("//! {}\n", printable(line)));
    }
    text.push_str(&file_head(network));
    text.push_str(&format!("\nevc_net::program!(Specification, {:?}, spec);\n\n", system.name));
    let configuration =
        string_literal(&(test_configuration_toml(deployment) + &extra_messages_toml(found)));
    text.push_str(&format!(
        "/// Where the nodes are, what the parameters are, and what is sent to begin with.\n\
         const CONFIGURATION: &str = {configuration};\n\n{}\n",
        nodes_function_source(network, deployment)
    ));
    let steps = step_statements(found, deployment, &deployment.program(&system)?.schema());
    let calls = |name: &str| steps.iter().any(|step| step.starts_with(&format!("{name}(")));
    let finder = finder_function_source(network);
    let helpers =
        [(calls("receive") || calls("lose"), &*finder), (calls("receive") || calls("act"), TAKE)];
    let functions = FUNCTIONS.map(|(name, function)| (calls(name), function));
    for (_, function) in helpers.into_iter().chain(functions).filter(|(is_called, _)| *is_called) {
        text.push_str(&format!("{function}\n"));
    }
    let steps: String = steps.iter().map(|step| format!("    {step}\n")).collect();
    let complaint = string_literal(&format!("{name} {does}"));
    text.push_str(&format!(
        "/// The run, up to the first step that the processes no longer take.\n\
         fn run(world: &mut Nodes) -> Option<()> {{\n{steps}    Some(())\n}}\n\n\
         #[test]\nfn {}() {{\n    let is_possible = run(&mut nodes()).is_some();\n    \
         assert!(!is_possible, {complaint});\n}}\n",
        to_rust_identifier(&kept)
    ));
    Ok(text)
}

/// Returns the head of the test file, with the imports that `network` requires.
fn file_head(network: Network) -> String {
    let needed = match (network.waits(), network.delays) {
        (false, _) => "Options",
        (true, Delays::Any) => "Options, Pending",
        (true, Delays::Timed) => "Options, Pending, Schedule",
    };
    HEAD.replace("sim::{Options", &format!("sim::{{{needed}"))
}

/// Returns the source of the test's function that creates the nodes. If delays are timed, the world
/// gets a clock.
fn nodes_function_source(network: Network, deployment: &Deployment) -> String {
    let options = "Options::calm(config.boot)";
    match network.delays {
        Delays::Any => NODES.to_owned(),
        Delays::Timed => {
            let timed = format!("Options {{ schedule: Schedule::Timed, ..{options} }}");
            let world = "    let mut world";
            let nodes = NODES.replace(options, "options");
            let nodes = nodes.replace(world, &format!("    let options = {timed};\n{world}"));
            let times: Vec<u64> = deployment.arrivals().iter().map(|at| *at.start()).collect();
            if times.iter().all(|ms| *ms == 0) {
                return nodes;
            }
            let times = format!("    let mut times_ms = {times:?}.into_iter();\n    for (to, msg)");
            let post = "post_after(times_ms.next().expect(\"each message has a time\"), to";
            nodes.replace("    for (to, msg)", &times).replace("post(to", post)
        }
    }
}

/// Returns the source of the test's function that finds a message in flight.
fn finder_function_source(network: Network) -> String {
    if !network.waits() {
        return FIND.to_owned();
    }
    let is_in_order = network.links == Links::Fifo;
    format!(
        "/// Whether links keep the order in which messages are sent.\n\
         const IN_ORDER: bool = {is_in_order};\n\n{TURN}"
    )
}

/// Returns the part of the configuration that the test needs, as TOML. Byzantine nodes become
/// external locations.
fn test_configuration_toml(deployment: &Deployment) -> String {
    let mut configuration = deployment.configuration.clone();
    (configuration.tls, configuration.keys) = (None, None);
    configuration.places.signers.clear();
    configuration.verify = Default::default();
    let is_liar = |name: &str| deployment.liars.iter().any(|liar| liar.name() == name);
    let places = configuration.places.locations.iter_mut();
    for place in places.filter(|place| is_liar(&place.name)) {
        place.external = true;
    }
    configuration.messages.retain(|message| !message.to.as_deref().is_some_and(is_liar));
    configuration.to_toml()
}

/// Returns a `[[messages]]` table for each client request and each Byzantine message of the run. In
/// the test, these messages are in flight from the start.
fn extra_messages_toml(found: &Found) -> String {
    let lies = found.trace.records().iter().filter(|record| record.liar.is_some());
    let lies = lies.map(|Record { loc, header, value, signed, .. }| Posted {
        to: *loc,
        header: header.clone(),
        text: format!("{value:#}"),
        signed: *signed,
    });
    let message = |Posted { to, header, text, signed }| {
        let [to, header, value] = [to.name(), &header.to_string(), &text].map(config::toml_string);
        let signed = if signed { "signed = true\n" } else { "" };
        format!("\n[[messages]]\nto = {to}\nheader = {header}\nvalue = {value}\n{signed}")
    };
    found.trace.posted().iter().cloned().chain(lies).map(message).collect()
}

/// Translates the steps of the run `found` into Rust statements, such as
/// `receive(world, "a", "add 1", &[])?;`.
fn step_statements(found: &Found, deployment: &Deployment, schema: &Messages) -> Vec<String> {
    let sightings = found.claim.iter().flat_map(|(_, violation)| &violation.sightings);
    let seen: BTreeSet<u64> = sightings.map(|sighting| sighting.event.event).collect();
    let duplications = found.trace.incidents().iter();
    let duplications =
        duplications.filter(|incident| matches!(incident.happening, Happening::Duplicated { .. }));
    // A message is duplicated just before it is received.
    let duplicated: BTreeSet<u64> = duplications.map(|incident| incident.step + 1).collect();
    let mut events = found.trace.records().iter();
    let mut steps = Vec::new();
    for choice in &found.choices {
        let way = string_literal(&match choice {
            Choice::Deliver(Flight { to, turn: DeliveryConstraint::Link(from), .. })
            | Choice::Lose(Flight { to, turn: DeliveryConstraint::Link(from), .. }) => {
                format!("{from} to {to}")
            }
            _ => choice.loc().to_string(),
        });
        let function = match choice {
            // On this network other messages wait behind the lost message, so the test must remove
            // it explicitly.
            Choice::Lose(Flight { msg, .. }) if found.network.waits() => {
                let message =
                    string_literal(&format!("{} {}", schema.header(msg), schema.body(msg)));
                steps.push(format!("lose(world, {way}, {message})?;"));
                continue;
            }
            // A lost message is simply not received, and determining actions changes nothing.
            Choice::Lose(_) | Choice::Offer(_) => continue,
            Choice::Crash(node) => {
                let recovery = deployment.environment.recovery(*node);
                steps.push(format!(
                    "crash(world, {way}, evc_runtime::sim::Recovery::{recovery:?})?;"
                ));
                continue;
            }
            Choice::Act(..) => "act",
            Choice::Boot(_) | Choice::Deliver(_) | Choice::Duplicate(_) | Choice::Lie(_) => {
                "receive"
            }
        };
        let event = events.next().expect("the run has an event for each step of a process");
        let call = format!("{way}, {}", string_literal(&received_message_text(event)));
        if duplicated.contains(&event.step) {
            steps.push(format!("repeat(world, {call})?;"));
        }
        let effects = if seen.contains(&event.event) || event.fault.is_some() {
            expected_effects(found, event)
        } else {
            Vec::new()
        };
        let effects: Vec<_> = effects.iter().map(|effect| string_literal(effect)).collect();
        steps.push(format!("{function}(world, {call}, &[{}])?;", effects.join(", ")));
    }
    steps
}

/// Formats the message that `event` receives as its header and body, such as `add 1`.
fn received_message_text(event: &Record) -> String {
    format!("{} {}", event.header, event.value)
}

/// Describes the effects of `event` as the strings that the test checks: the sent messages and the
/// changed variables, or `a fault`.
fn expected_effects(found: &Found, event: &Record) -> Vec<String> {
    if event.fault.is_some() {
        return vec!["a fault".to_owned()];
    }
    let sent = event.sends.iter();
    let sent = sent.map(|send| format!("{} {} to {}", send.header, send.value, send.to));
    let changes = found.journal.changed.get(event.event as usize);
    let changes = changes.into_iter().flatten().map(|(name, value)| format!("{name} = {value}"));
    // Long texts are omitted: shorter ones suffice to identify the event.
    sent.chain(changes.filter(|text| text.len() <= EFFECT_LENGTH_MAX)).collect()
}

/// Converts `name` to a valid Rust function name. For example, `one-Leader` becomes `one_leader`.
fn to_rust_identifier(name: &str) -> String {
    let legal = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '_' };
    let name: String = name.chars().map(legal).collect();
    if name.starts_with(|c: char| c.is_ascii_digit()) { format!("_{name}") } else { name }
}

/// Formats `text` as a Rust string literal. The literal is raw if `text` contains a quote, a
/// backslash or a newline.
fn string_literal(text: &str) -> String {
    let is_plain = text.split('\n').all(|line| printable(line) == line);
    if !is_plain || !text.contains(['"', '\\', '\n']) {
        return format!("{text:?}");
    }
    let longest = (0..).find(|count| !text.contains(&format!("\"{}", "#".repeat(*count))));
    let marks = "#".repeat(longest.unwrap_or_default());
    format!("r{marks}\"{text}\"{marks}")
}
