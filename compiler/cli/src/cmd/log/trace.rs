//! The whole run of the nodes of a data folder, as a trace.

use evc_net::journal::history::{Contents, Happened};
use evc_net::{DataError, printable};
use evc_node::history;
use evc_runtime::payload::Payload;
use evc_runtime::trace::live::{self, Origin};
use evc_runtime::value::Msg;
use evc_runtime::{Record, Signed, Value};
use evc_store::StoreError;

use super::listing::{Reader, cannot_replay_error};
use crate::failure::{Failure, Outcome, input_error};

/// The name of the log with the first events of a node.
const FIRST_LOG: &str = "log-00000000000000000000";

/// Returns the events of a node since its very first start, as lines of a trace.
pub fn trace_of_node(contents: &Contents, reader: &Reader<'_>) -> Outcome<String> {
    let Reader { folder, deployment, .. } = *reader;
    let name = printable(&contents.at);
    let at = deployment.named(&contents.at)?;
    let program = reader.program_of(contents)?.ok_or_else(|| cannot_replay_error(contents))?;
    let constructors = evc_driver::constructor_names(&deployment.analysis.hir);
    let is_ambiguous = constructors.iter().any(|name| Payload::constructed(name).is_some());
    if contents.rust_types.is_some() && is_ambiguous {
        let problem = "evc cannot distinguish payloads from the specification's constructor \
                       `json` or `bytes`";
        return Err(input_error(format!("`{name}` has no trace: {problem}")));
    }
    let installed = program.at(at).map_err(|fault| input_error(format!("{at}: {fault}")))?;
    let process = installed
        .ok_or_else(|| input_error(format!("the specification has no process at `{at}`")))?;
    let schema = &program.schema();
    let node = history::Node { at, config: &deployment.config, schema, process, predecessor: None };

    let mut trace = String::new();
    let mut guest = None;
    live::write_start(contents.run, 0, &mut trace);
    let replayed = history::replay_from_start(folder, node, &mut |age, happened| match happened {
        Happened::Event(mut record, origin) => {
            if let Origin::Node { from, .. } = origin
                && deployment.config.guest_pattern(from).is_some()
            {
                guest.get_or_insert(from);
            }
            if contents.rust_types.is_some() {
                write_payloads_as_strings(&mut record);
            }
            live::write_event(&record, origin, &mut trace);
        }
        Happened::Departed(sent) => live::write_departed(at, age, sent, &mut trace),
    });
    if let Some(guest) = guest {
        let problem = format!(
            "`{name}` received a message from the guest `{guest}`, but a replay knows only the \
             locations of the configuration"
        );
        return Err(
            input_error(problem).help("list each guest as external in a copy of the configuration")
        );
    }
    replayed.map(|()| trace).map_err(|error| incomplete_trace_error(&name, &error))
}

/// Returns the error for a node whose history cannot be replayed. The logs since its stored state
/// are known to be intact, so the usual advice for a damaged folder does not apply.
fn incomplete_trace_error(name: &str, error: &DataError) -> Failure {
    let failure = |why: &str| input_error(format!("`{name}` has no complete trace: {why}"));
    let unneeded = "restore that file if you can; the node itself does not need it";
    match error {
        DataError::Store(StoreError::Missing { path }) if path.ends_with(FIRST_LOG) => {
            failure("a snapshot has replaced its first events")
                .help("to keep all events, start a node with `--history` from its first start on")
        }
        DataError::Store(StoreError::Missing { path }) => {
            failure(&format!("the old log `{path}` is missing")).help(unneeded)
        }
        DataError::Store(StoreError::Damaged { path, .. }) => {
            failure(&format!("the old log `{path}` is damaged")).help(unneeded)
        }
        other => failure(&other.to_string()),
    }
}

/// Returns a line for each node of the configuration that has a process, but is not among `nodes`.
pub fn describe_absent_nodes(nodes: &[Contents], reader: &Reader<'_>) -> Outcome<String> {
    let program = reader.deployment.program()?;
    let mut text = String::new();
    for node in reader.deployment.config.internal() {
        let has_process = !matches!(program.at(node), Ok(None));
        if has_process && nodes.iter().all(|contents| contents.at != node.name()) {
            text += &format!(
                "left out: the node `{node}`, because its data are in another folder; also pass \
                 that node's trace to `evc sim --replay`\n"
            );
        }
    }
    Ok(text)
}

/// Replaces each payload in `record` by its string. A configuration gives payloads the type
/// `String`, so a replay expects strings.
fn write_payloads_as_strings(record: &mut Record) {
    record.value = payloads_to_strings(&record.value);
    for send in &mut record.sends {
        send.value = payloads_to_strings(&send.value);
    }
}

/// Replaces each payload by its text: `(1, json "[2]")` gives `(1, "[2]")`.
fn payloads_to_strings(value: &Value) -> Value {
    let each = |parts: &[Value]| parts.iter().map(payloads_to_strings).collect();
    match value {
        Value::Data(name, text) if Payload::constructed(name.as_str()).is_some() => {
            (**text).clone()
        }
        Value::Data(name, part) => Value::Data(name.clone(), payloads_to_strings(part).into()),
        Value::Inl(part) => Value::Inl(payloads_to_strings(part).into()),
        Value::Inr(part) => Value::Inr(payloads_to_strings(part).into()),
        Value::Tuple(parts) => Value::Tuple(each(parts)),
        Value::List(parts) => Value::List(each(parts)),
        Value::Bag(parts) => Value::Bag(each(parts)),
        Value::Record(record) => {
            record.fields().with(record.values().iter().map(payloads_to_strings))
        }
        Value::Map(entries) => Value::Map(
            entries
                .iter()
                .map(|(key, value)| (payloads_to_strings(key), payloads_to_strings(value)))
                .collect(),
        ),
        Value::Msg(msg) => {
            Value::Msg(Msg { body: payloads_to_strings(&msg.body), ..(**msg).clone() }.into())
        }
        Value::Signed(signed) => {
            Value::Signed(Signed::new(*signed.signer(), payloads_to_strings(signed.content())))
        }
        Value::Unit
        | Value::Bool(_)
        | Value::Int(_)
        | Value::Tok(_)
        | Value::Loc(_)
        | Value::Str(_)
        | Value::Real(_)
        | Value::Function(_)
        | Value::Digest(_) => value.clone(),
    }
}
