//! `evc run`

use std::path::PathBuf;
use std::sync::Arc;

use clap::ValueEnum;
use evc_api::Disk;
use evc_api::upgrade::OldVersion;
use evc_deployment::machines;
use evc_ir::Direction;
use evc_net::{Console, Gateways, LOG_LEVELS, Log, Options};
use evc_node::Nodes;
use evc_runtime::dynamic::Message;
use evc_runtime::{Header, Loc, Schema, Value};

use crate::deployment::Session;
use crate::failure::{Outcome, environment, input, status};
use crate::generated::{self, Modules};
use crate::output::Output;
use crate::predecessor;
use crate::terminal;
use crate::variant::Variant;

/// An engine that runs the processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Engine {
    /// The interpreter; starts at once and needs no toolchain.
    Interp,
    /// Generated Rust, compiled by cargo.
    Native,
}

/// Run nodes over TCP, at the addresses of a configuration
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification
    file: String,
    /// The configuration
    #[arg(long, short, value_name = "CONFIG")]
    config: PathBuf,
    /// Run the node at this location; repeatable [default: all nodes, in one process]
    #[arg(long, short, value_name = "NAME")]
    node: Vec<String>,
    /// Run the N-th node of the configuration, counted from 0
    #[arg(long, value_name = "N")]
    node_number: Option<usize>,
    /// Listen here, not at the address of the configuration; for one node
    #[arg(long, value_name = "ADDR")]
    listen: Option<String>,
    /// The engine that runs the processes
    #[arg(long, value_enum, default_value = "interp")]
    engine: Engine,
    /// Stop after an output with this header: its tokens, separated by spaces
    #[arg(long, value_name = "HEADER")]
    until: Option<String>,
    /// Keep the state of the nodes in this folder, and restore it after a restart
    #[arg(long, value_name = "DIR", conflicts_with = "trace")]
    data: Option<PathBuf>,
    /// Take over from this older version of the specification
    #[arg(long, value_name = "OLD", conflicts_with = "byzantine")]
    from: Option<String>,
    /// Let these nodes lie, as in `n3,n4`: a test, for clusters whose nodes all run on this machine
    #[arg(long, value_name = "NODES", conflicts_with = "data")]
    byzantine: Option<String>,
    /// The seed of what liars do
    #[arg(long, default_value_t = 0, requires = "byzantine")]
    seed: u64,
    /// Act as this external location for programs that speak JSON lines at a loopback address;
    /// repeatable
    #[arg(long, value_name = "[NAME=]ADDR", conflicts_with = "byzantine")]
    gateway: Vec<String>,
    /// Accept only inputs from clients, as with `only-inputs = true`
    #[arg(long)]
    only_inputs: bool,
    /// Serve Prometheus metrics at http://ADDR/metrics
    #[arg(long, value_name = "ADDR")]
    metrics: Option<String>,
    /// Append a trace to a file, for `evc sim --replay`
    #[arg(long, value_name = "FILE")]
    trace: Option<PathBuf>,
    /// Log messages of this level and above
    #[arg(long, value_name = "LEVEL", default_value = "info", value_parser = LOG_LEVELS)]
    log: String,
    /// Start each log line with the time (UTC)
    #[arg(long)]
    log_time: bool,
    /// Log errors only: the same as `--log error`
    #[arg(long, short, conflicts_with = "log")]
    quiet: bool,
}

impl Arguments {
    /// The lowest level that is logged.
    fn level(&self) -> &str {
        if self.quiet { "error" } else { &self.log }
    }
}

/// Runs the nodes until they are stopped.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let deployment = Session::open(&arguments.file, &arguments.config, output)?;
    let until = match &arguments.until {
        None => None,
        Some(text) => Some(output_header(&deployment, text)?),
    };
    for name in &arguments.node {
        deployment.named(name)?;
    }
    let gateways = gateways(arguments, &deployment)?;
    let old = arguments.from.as_ref().map(|old| OldVersion::load(&Disk, old)).transpose()?;
    match arguments.engine {
        Engine::Interp => interpret(arguments, &deployment, old, until, &gateways),
        Engine::Native if arguments.byzantine.is_some() => {
            Err(environment("only the interpreter runs liars: leave out `--engine`"))
        }
        Engine::Native => native(arguments, &deployment, old.as_ref()),
    }
}

/// The gateways to serve.
fn gateways(arguments: &Arguments, deployment: &Session) -> Outcome<Gateways> {
    let types = deployment.config.type_parameters.iter().cloned().collect();
    Gateways::parse(&arguments.gateway, &deployment.config, types).map_err(environment)
}

/// The header of a message that nodes can send to an external location: an output, or an internal
/// message. Another header is an error, because the run would never stop.
pub fn output_header(deployment: &Session, text: &str) -> Outcome<Header> {
    let header = Header::new(text.split_whitespace());
    // Parameters may determine headers.
    let schema = deployment.program()?.schema();
    let messages = deployment.system.messages.iter().enumerate();
    let outputs = messages
        .filter(|(_, message)| matches!(message.direction, Direction::Output | Direction::Internal))
        .map(|(index, _)| {
            let index = Some(index as u32);
            let body = Value::Unit;
            schema.header(&Message { index, body, authentic: false }).clone()
        });
    let outputs: Vec<_> = outputs.collect();
    if outputs.contains(&header) {
        return Ok(header);
    }
    let known: Vec<_> = outputs.iter().map(Header::to_string).collect();
    let help = evc_base::alternatives(text, "output", "outputs", &known);
    Err(input(format!("no output has the header `{text}`: {help}")))
}

fn interpret(
    arguments: &Arguments,
    deployment: &Session,
    old: Option<OldVersion>,
    until: Option<Header>,
    gateways: &Gateways,
) -> Outcome {
    let level = arguments.level().parse().map_err(environment)?;
    let colours = terminal::colours_errors();
    Log { level, time: arguments.log_time, colours }.start();
    let program = deployment.program()?.stored(&deployment.system, &deployment.analysis.sources);
    let nodes = machines(&program, chosen(arguments, deployment)?)?;
    let listen = arguments.listen.clone();
    let metrics = arguments.metrics.clone();
    let trace = arguments.trace.clone();
    let data = arguments.data.clone();
    let options = Options { until, observer: Arc::new(Console), listen, metrics, trace, data };
    let failed = |error: evc_net::RunError| status(&error, error.exit_code());
    let schema = program.schema();
    let mut config = deployment.config.clone();
    if arguments.only_inputs {
        config.only_inputs = Some(true);
    }
    if let Some(names) = &arguments.byzantine {
        let liars = evc_sim::named_liars(names, deployment)?;
        let nodes =
            Nodes::with_liars(deployment, &deployment.system, nodes, &liars, arguments.seed)?;
        return nodes.run(&config, schema, options).map_err(failed);
    }
    let old = Some(predecessor::of(deployment, old)?);
    evc_net::run_with_gateways(&config, schema, nodes, options, old, gateways).map_err(failed)
}

/// The nodes to run: all if none is chosen.
fn chosen(arguments: &Arguments, deployment: &Session) -> Outcome<Vec<Loc>> {
    let named = arguments.node.iter().map(|name| deployment.named(name));
    let mut locs = named.collect::<Result<Vec<_>, _>>()?;
    if let Some(number) = arguments.node_number {
        locs.push(deployment.config.numbered(number).map_err(input)?);
    }
    locs.sort_unstable();
    locs.dedup();
    match locs.is_empty() {
        true => Ok(deployment.config.internal().collect()),
        false => Ok(locs),
    }
}

/// Builds the node program, and replaces this process by it.
fn native(arguments: &Arguments, deployment: &Session, old: Option<&OldVersion>) -> Outcome {
    let rust = generated::rust(&deployment.system, &deployment.analysis.sources)?;
    let before = old.map(|old| generated::rust(&old.system, &old.analysis.sources)).transpose()?;
    let modules = Modules {
        system: &deployment.system,
        rust: &rust,
        old: old.map(|old| &old.system).zip(before.as_ref()),
        variant: Variant::Default,
    };
    let package =
        generated::package(&modules, &arguments.file, None, deployment.config.tls.is_some())?;
    let binary = package.compile()?;
    let mut command = std::process::Command::new(&binary);
    command.arg("--config").arg(package.configuration(deployment, &arguments.config)?);
    for name in &arguments.node {
        command.args(["--node", name]);
    }
    if let Some(number) = arguments.node_number {
        command.args(["--node-number", &number.to_string()]);
    }
    if let Some(listen) = &arguments.listen {
        command.args(["--listen", listen]);
    }
    if let Some(until) = &arguments.until {
        command.args(["--until", until]);
    }
    for gateway in &arguments.gateway {
        command.arg(format!("--gateway={gateway}"));
    }
    if arguments.only_inputs {
        command.arg("--only-inputs");
    }
    if let Some(metrics) = &arguments.metrics {
        command.args(["--metrics", metrics]);
    }
    if let Some(data) = &arguments.data {
        command.arg("--data").arg(data);
    }
    if let Some(trace) = &arguments.trace {
        command.arg("--trace").arg(trace);
    }
    command.args(["--log", arguments.level()]);
    if arguments.log_time {
        command.arg("--log-time");
    }
    // The program has no option for colours, but it respects these variables.
    match terminal::colours_errors() {
        true => command.env_remove("NO_COLOR").env("CLICOLOR_FORCE", "1"),
        false => command.env("NO_COLOR", "1"),
    };
    Err(become_program(command, &binary))
}

/// Replaces this process, so that the node receives signals itself and determines the exit status.
#[cfg(unix)]
fn become_program(
    mut command: std::process::Command,
    binary: &std::path::Path,
) -> crate::failure::Failure {
    let error = std::os::unix::process::CommandExt::exec(&mut command);
    environment(format!("cannot run `{}`: {error}", binary.display()))
}

/// Runs the program, and exits with its status.
#[cfg(not(unix))]
fn become_program(
    mut command: std::process::Command,
    binary: &std::path::Path,
) -> crate::failure::Failure {
    match command.status() {
        Ok(status) => std::process::exit(status.code().unwrap_or(2)),
        Err(error) => environment(format!("cannot run `{}`: {error}", binary.display())),
    }
}
