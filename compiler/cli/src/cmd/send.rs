//! `evc send`

use std::path::PathBuf;
use std::time::Duration;

use evc_driver::config;
use evc_hir::{Direction, Message};
use evc_interp::Messages;
use evc_ir::TypeKind;
use evc_net::client::messages_of;
use evc_net::{Client, ClientError, LevelFilter, Log, printable};
use evc_runtime::{Header, Loc, Schema, Value};

use crate::cmd::run::output_header;
use crate::deployment::Session;
use crate::failure::{Outcome, environment, input, status};
use crate::output::{Output, print};
use crate::terminal;

/// How long to wait for further messages after the expected one.
const AFTERWARDS: Duration = Duration::from_millis(300);

/// The greatest number of further messages to print, so that an endless stream does not block.
const FURTHER_MAX: u32 = 100;

/// Send a message to a node as a client, and print the answers
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification
    file: String,
    /// The configuration
    #[arg(long, short, value_name = "CONFIG")]
    config: PathBuf,
    /// The node to send to
    #[arg(long, value_name = "NODE", required_unless_present = "when_upgraded")]
    to: Option<String>,
    /// Send to all nodes if all run this version, and otherwise to none; from then on they refuse
    /// older versions
    #[arg(long, conflicts_with = "to")]
    when_upgraded: bool,
    /// The header: its tokens, separated by spaces
    header: String,
    /// The body, an evml expression
    #[arg(default_value = "()")]
    value: String,
    /// The external location to act as [default: the only one of the configuration]
    #[arg(long, value_name = "NAME")]
    from: Option<String>,
    /// Wait for an answer with this header
    #[arg(long, value_name = "HEADER")]
    wait: Option<String>,
    /// Sign the message with the key of the location to act as
    #[arg(long)]
    sign: bool,
    /// How long to try to reach the node, and to wait for an answer, in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 10)]
    timeout: u64,
}

/// Sends the message, and waits for an answer if requested.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let deployment = Session::open(&arguments.file, &arguments.config, output)?;
    Log { colours: terminal::colours_errors(), ..Log::new(LevelFilter::ERROR) }.start();
    let from = client(&deployment, arguments.from.as_deref())?;
    let to = arguments.to.as_ref().map(|to| deployment.named(to)).transpose()?;
    if let Some(to) = to.filter(|to| deployment.config.external().any(|external| external == *to)) {
        return Err(input(format!("`{to}` is external: no node handles its messages")));
    }
    if let Some(wait) = &arguments.wait {
        output_header(&deployment, wait)?;
    }
    let body = body(&deployment, arguments, output)?;
    let schema = deployment.program()?.schema();
    let header = Header::new(arguments.header.split_whitespace());
    let msg = schema.message(&header, &body).map_err(input)?;
    let patience = Duration::from_secs(arguments.timeout);
    let exchange = async {
        let schema = as_at_node(&deployment, from, to, schema, patience).await?;
        if schema.message(&header, &body).is_err() {
            let problem = "the body contains a value for which the nodes have a Rust type";
            return Err(input(problem).help("send it from a Rust program, with `evc_net::Client`"));
        }
        exchange(&deployment, from, to, &msg, schema, arguments, patience).await
    };
    evc_net::block_on(exchange).map_err(environment)?
}

/// The messages with the Rust types that the destination has for type parameters, if it has any.
async fn as_at_node(
    deployment: &Session,
    from: Loc,
    to: Option<Loc>,
    schema: Messages,
    patience: Duration,
) -> Outcome<Messages> {
    let system = &deployment.system;
    let is_generic = system.types.iter().any(|def| def.kind == TypeKind::Parameter);
    let node = to.or_else(|| deployment.config.internal().next());
    let Some(node) = node.filter(|_| is_generic) else { return Ok(schema) };
    let table = messages_of(&deployment.config, from, node, &schema, patience).await;
    let table = table.map_err(|error| status(&error, error.exit_code()))?;
    Ok(match table.rust_types() {
        Some(labels) => schema.with_rust_types(system, labels, table.type_names.clone()),
        None => schema,
    })
}

async fn exchange(
    deployment: &Session,
    from: Loc,
    to: Option<Loc>,
    msg: &evc_interp::Message,
    schema: Messages,
    arguments: &Arguments,
    patience: Duration,
) -> Outcome {
    let opened = Client::open(&deployment.config, from, schema).await;
    let failed = |error: ClientError| status(&error, error.exit_code());
    let mut client = opened.map_err(failed)?;
    match to {
        Some(to) if arguments.sign => {
            client.send_signed(to, msg, patience).await.map_err(failed)?
        }
        Some(to) => client.send(to, msg, patience).await.map_err(failed)?,
        None => {
            let switched = client.switch(deployment.system.version, msg, arguments.sign, patience);
            switched.await.map_err(environment)?;
        }
    }
    let Some(wait) = &arguments.wait else { return Ok(()) };
    let wanted = Header::new(wait.split_whitespace());
    let mut found = false;
    let mut patience = patience;
    let mut further = 0;
    while let Some((from, header, value)) = client.receive(patience).await {
        print(&(printable(&format!("{from}  {header} {value:#}")) + "\n"))?;
        found |= header == wanted;
        // Messages that were queued for the client arrive first; the effects of this message
        // follow.
        if found {
            patience = AFTERWARDS;
            further += 1;
        }
        if further > FURTHER_MAX {
            break;
        }
    }
    if found {
        return Ok(());
    }
    let seconds = arguments.timeout;
    Err(environment(format!("no `{wait}` arrived within {seconds} s")))
}

/// The external location that sends the message.
fn client(deployment: &Session, name: Option<&str>) -> Outcome<Loc> {
    let external: Vec<Loc> = deployment.config.external().collect();
    if let Some(name) = name {
        let loc = deployment.named(name)?;
        if !external.contains(&loc) {
            return Err(input(format!("`{name}` is not external: a node runs there")));
        }
        return Ok(loc);
    }
    match external[..] {
        [only] => Ok(only),
        [] => Err(input("the configuration has no external location to act as")),
        _ => {
            let names: Vec<_> = external.iter().map(|loc| loc.name()).collect();
            let known = evc_base::listed(&names);
            Err(input(format!("choose the location to act as with `--from`: {known}")))
        }
    }
}

/// Checks the body against the declaration of the message with this header.
fn body(deployment: &Session, arguments: &Arguments, output: &Output) -> Outcome<Value> {
    let hir = &deployment.analysis.hir;
    let header = &arguments.header;
    // Parameters may determine headers.
    let tokens = |message: &Message| deployment.configuration.tokens_of(message);
    let is_wanted = |message: &&Message| {
        tokens(message).is_some_and(|tokens| header.split_whitespace().eq(tokens))
    };
    let Some(message) = hir.messages.iter().find(is_wanted) else {
        let inputs = hir.messages.iter().filter(|message| message.direction == Direction::Input);
        let inputs: Vec<_> = inputs.filter_map(|input| Some(tokens(input)?.join(" "))).collect();
        let help = evc_base::alternatives(header, "input", "inputs", &inputs);
        return Err(input(format!("no message has the header `{header}`: {help}")));
    };
    if message.direction == Direction::Action {
        return Err(input(format!("`{}` is an action, which cannot be sent", message.name)));
    }
    let mut sources = deployment.analysis.sources.clone();
    let configuration = &deployment.configuration;
    let text = &arguments.value;
    let (value, found) =
        config::check_value(&mut sources, configuration, "<value>", text, message.ty);
    output.report(&sources, &found)?;
    let name = |name: &str| deployment.config.meaning(name);
    evc_runtime::text::eval(value.text.as_str(), &name).map_err(input)
}
