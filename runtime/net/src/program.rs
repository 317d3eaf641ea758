//! The `main` of a generated node program.
//!
//! A generated package implements [`Program`] and calls [`node_main`], which runs a
//! [`NodeMain`]. All common code is here, so that generated code stays small.

mod builder;
#[cfg(test)]
mod tests;

use std::ffi::OsString;
use std::io::{IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;

#[cfg(any(feature = "precompiled", debug_assertions))]
use evc_runtime::erased::AnySpecification;
use evc_runtime::{Fault, Header, Loc, stack};
use lexopt::prelude::{Long, Short, ValueExt};
use tracing::level_filters::LevelFilter;
use tracing_subscriber::field::MakeExt;
use tracing_subscriber::fmt::format::debug_fn;

use crate::clients::gateway::{GatewayError, Gateways};
use crate::cluster::{Cluster, RunError};
use crate::config::{Config, ConfigError};
use crate::handshake::VERSION;
use crate::journal::Predecessor;
use crate::remote;
use crate::report::observe::{Console, Silent};
use crate::report::printable::{printable, printable_lines};
use crate::report::streams::LogWriter;

pub use builder::NodeMain;
pub use evc_runtime::specification::{Instance, Program, Specification};

/// Declares a [`Program`] of a compiled specification: its Rust name, its name for help, and the
/// module with the specification.
///
/// ```text
/// evc_net::program!(Ring, "leader-ring", spec);
/// ```
///
/// The type and its field `params` are private unless a visibility precedes the name, as in
/// `pub Ring`.
///
/// Rust types for the type parameters of the specification follow the module, in the order of their
/// declarations:
///
/// ```text
/// evc_net::program!(Chain, "chain", spec<Bytes, Encoded<Meta>>);
/// ```
#[macro_export]
macro_rules! program {
    ($vis:vis $Name:ident, $name:literal, $spec:ident) => {
        $crate::program!(
            @typed $vis $Name, $name, $spec, $spec::Params, $spec::Messages, $spec::Node
        );
    };
    ($vis:vis $Name:ident, $name:literal, $spec:ident<$($Type:ty),+ $(,)?>) => {
        $crate::program!(
            @typed $vis $Name, $name, $spec,
            <($($Type,)+) as $spec::ForTypeParameters>::Params,
            <($($Type,)+) as $spec::ForTypeParameters>::Messages,
            <($($Type,)+) as $spec::ForTypeParameters>::Node
        );
    };
    (
        @typed $vis:vis $Name:ident, $name:literal, $spec:ident, $Params:ty, $Messages:ty, $Node:ty
    ) => {
        /// The specification with the parameters of a configuration.
        $vis struct $Name {
            /// The values of the parameters.
            $vis params: $crate::runtime::Fixed<$Params>,
            messages: $Messages,
        }

        impl $crate::Program for $Name {
            type Process = $Node;
            type Schema = $Messages;

            const NAME: &'static ::core::primitive::str = $name;
            const PARAMETERS: &'static [&'static ::core::primitive::str] = <$Params>::NAMES;
            const CONSTRUCTORS: &'static [&'static ::core::primitive::str] = <$Params>::CONSTRUCTORS;

            fn new(
                values: ::std::vec::Vec<$crate::runtime::Value>,
            ) -> ::core::result::Result<Self, ::std::string::String> {
                let params = $crate::runtime::Fixed::new(<$Params>::from_values(&values)?);
                ::core::result::Result::Ok(Self { messages: <$Messages>::of(&params)?, params })
            }

            fn schema(&self) -> $Messages {
                ::core::clone::Clone::clone(&self.messages)
            }

            fn at(
                &self,
                loc: $crate::runtime::Loc,
            ) -> ::core::result::Result<::core::option::Option<$Node>, $crate::runtime::Fault> {
                $spec::at(&self.params, loc)
            }
        }
    };
}

/// A shorthand for [`NodeMain::of`] and [`NodeMain::run`].
pub fn node_main<P: Program>() -> ExitCode {
    NodeMain::of::<P>().run()
}

/// Like [`node_main`], with [`NodeMain::default_config`].
pub fn node_main_with<P: Program>(configuration: &str) -> ExitCode {
    NodeMain::of::<P>().default_config(configuration).run()
}

/// A function that returns, for a configuration, the earlier versions whose state the program can
/// take over.
type Predecessors<'f> = &'f (dyn Fn(&Config) -> Option<Predecessor> + Sync);

/// Runs the node program's command line on a large stack, and returns the exit status.
fn run_main(
    specification: &(impl Specification + Sync),
    default_config: Option<&str>,
    predecessors: Predecessors<'_>,
) -> ExitCode {
    // The values of a specification may be nested deeper than the main thread's stack allows.
    stack::ample(|| {
        cfg_select! {
            any(feature = "precompiled", debug_assertions) => {
                run_precompiled(&AnySpecification::new(specification), default_config, predecessors)
            }
            _ => { execute_command_line(specification, default_config, predecessors) }
        }
    })
}

/// Runs the command line with type-erased nodes, whose code is compiled once with this crate.
#[cfg(any(feature = "precompiled", debug_assertions))]
#[inline(never)]
fn run_precompiled(
    specification: &AnySpecification<'_>,
    default_config: Option<&str>,
    predecessors: Predecessors<'_>,
) -> ExitCode {
    execute_command_line(specification, default_config, predecessors)
}

/// Parses the command line, executes it, and returns the exit status.
fn execute_command_line(
    specification: &impl Specification,
    default_config: Option<&str>,
    predecessors: Predecessors<'_>,
) -> ExitCode {
    let name = specification.name();
    let code = match parse_command_line(std::env::args_os(), default_config) {
        Ok(Command::Help) => print_to_stdout(&help_text(name, default_config)),
        Ok(Command::Version) => print_to_stdout(&version_text(name)),
        Ok(Command::Run(request)) => {
            request.log.start();
            exit_status(name, run_nodes(specification, &request, predecessors))
        }
        Ok(Command::Step(config)) => exit_status(name, serve_steps(specification, &config)),
        Err(error) => report_failure(name, &format!("{error}; try `--help`"), 2),
    };
    ExitCode::from(code)
}

/// Returns the exit status for the `result` of the program `name`, and prints the error if there is
/// one.
fn exit_status(name: &str, result: Result<(), ProgramError>) -> u8 {
    match result {
        Ok(()) => 0,
        Err(error) => report_failure(name, &error.to_string(), error.exit_code()),
    }
}

/// The log levels. `info` logs changes, `debug` every connection attempt, `trace` every message.
pub const LOG_LEVELS: [&str; 6] = ["off", "error", "warn", "info", "debug", "trace"];

/// How a program logs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Log {
    /// The least severe level that is logged.
    pub level: LevelFilter,
    /// Whether lines start with the time (UTC).
    pub time: bool,
    /// Whether lines have colours.
    pub colours: bool,
}

impl Log {
    /// Creates log settings for `level` and above, without timestamps. Colours are used on a
    /// terminal that supports them, unless `NO_COLOR` is set, and always if `CLICOLOR_FORCE` is
    /// set.
    pub fn new(level: LevelFilter) -> Self {
        let variable = |name: &str| std::env::var_os(name).filter(|value| !value.is_empty());
        Self {
            level,
            time: false,
            colours: should_use_colours(variable, std::io::stderr().is_terminal()),
        }
    }

    /// Writes log lines to standard error from now on, each of them [`printable`]. Does nothing if
    /// the program has already installed a subscriber.
    pub fn start(self) {
        let fields = debug_fn(|line, field, value| {
            let text = printable(&format!("{value:?}"));
            match field.name() {
                "message" => line.write_str(&text),
                name => write!(line, "{name}={text}"),
            }
        });
        let lines = tracing_subscriber::fmt()
            .fmt_fields(fields.delimited(" "))
            .with_writer(|| LogWriter)
            .with_ansi(self.colours)
            .with_max_level(self.level)
            .with_target(false);
        // Fails only if there is a subscriber, which then receives the lines.
        drop(if self.time {
            tracing::subscriber::set_global_default(lines.finish())
        } else {
            tracing::subscriber::set_global_default(lines.without_time().finish())
        });
    }
}

/// Returns whether the log should use colours. `variable` looks up an environment variable, and
/// returns `None` for an empty one.
fn should_use_colours(variable: impl Fn(&str) -> Option<OsString>, is_terminal: bool) -> bool {
    let is_forced = variable("CLICOLOR_FORCE").is_some_and(|value| value != "0");
    let shows_them = is_terminal && variable("TERM").is_none_or(|term| term != "dumb");
    variable("NO_COLOR").is_none() && (is_forced || shows_them)
}

/// Starts logging at `level`, with the settings of [`Log::new`].
pub fn start_log(level: LevelFilter) {
    Log::new(level).start();
}

/// The parsed command line.
#[derive(Debug, PartialEq, Eq)]
enum Command {
    Help,
    Version,
    Run(Box<Request>),
    /// Let another program step the processes, with this configuration file.
    Step(PathBuf),
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Request {
    config: PathBuf,
    /// The nodes to run; all if empty.
    nodes: Vec<String>,
    /// The index in the configuration of a further node to run.
    number: Option<usize>,
    until: Option<Header>,
    log: Log,
    listen: Option<String>,
    metrics: Option<String>,
    trace: Option<PathBuf>,
    data: Option<PathBuf>,
    keeps_history: bool,
    /// The values of `--gateway`.
    gateways: Vec<String>,
    inspect: Option<String>,
    secret_file: Option<PathBuf>,
    is_open: bool,
    only_inputs: bool,
    prints_outputs: bool,
    without_peers: bool,
    /// The values of `--change`.
    changing: Vec<String>,
}

/// Why a program fails.
#[derive(Debug, thiserror::Error)]
enum ProgramError {
    #[error("{0}")]
    Run(#[from] RunError),
    #[error("{0}")]
    Gateway(#[from] GatewayError),
    #[error("{file}: {problem}")]
    Parameters { file: String, problem: String },
    #[error("cannot install a process at `{loc}`: {fault}")]
    Placement { loc: Loc, fault: Fault },
    #[error("`--stepped`: cannot communicate with evc: {0}")]
    Stepped(std::io::Error),
}

impl From<ConfigError> for ProgramError {
    fn from(error: ConfigError) -> Self {
        Self::Run(error.into())
    }
}

impl ProgramError {
    fn exit_code(&self) -> u8 {
        match self {
            Self::Run(error) => error.exit_code(),
            Self::Parameters { .. } | Self::Placement { .. } => 1,
            Self::Gateway(_) | Self::Stepped(_) => 2,
        }
    }
}

/// Parses a command line. It may omit the configuration if there is a `default_config`.
fn parse_command_line(
    arguments: impl Iterator<Item = OsString>,
    default_config: Option<&str>,
) -> Result<Command, lexopt::Error> {
    let mut parser = lexopt::Parser::from_iter(arguments);
    let mut config = None;
    let mut nodes = Vec::new();
    let mut until = None;
    let mut log = Log::new(LevelFilter::INFO);
    let mut number = None;
    let mut listen = None;
    let mut metrics = None;
    let mut trace = None;
    let mut data = None;
    let mut keeps_history = false;
    let mut gateways = Vec::new();
    let mut inspect = None;
    let mut secret_file = None;
    let mut is_open = false;
    let mut only_inputs = false;
    let mut prints_outputs = true;
    let mut without_peers = false;
    let mut changing = Vec::new();
    let mut stepped = false;
    while let Some(argument) = parser.next()? {
        match argument {
            Long("config") | Short('c') => config = Some(PathBuf::from(parser.value()?)),
            Long("node") | Short('n') => {
                let node = parser.value()?.string()?;
                if !nodes.contains(&node) {
                    nodes.push(node);
                }
            }
            Long("node-number") => number = Some(parser.value()?.parse()?),
            Long("listen") => listen = Some(parser.value()?.string()?),
            Long("until") => until = Some(parse_until_header(&parser.value()?.string()?)?),
            Long("quiet") | Short('q') => log.level = LevelFilter::ERROR,
            Long("log") => log.level = parse_log_level(&parser.value()?.string()?)?,
            Long("log-time") => log.time = true,
            Long("trace") => trace = Some(PathBuf::from(parser.value()?)),
            Long("data") => data = Some(PathBuf::from(parser.value()?)),
            Long("history") => keeps_history = true,
            Long("metrics") => metrics = Some(parser.value()?.string()?),
            Long("gateway") => gateways.push(parser.value()?.string()?),
            Long("inspect") => inspect = Some(parser.value()?.string()?),
            Long("secret-file") => secret_file = Some(PathBuf::from(parser.value()?)),
            Long("open") => is_open = true,
            Long("only-inputs") => only_inputs = true,
            Long("no-outputs") => prints_outputs = false,
            Long("without-peers") => without_peers = true,
            Long("change") => changing.push(parser.value()?.string()?),
            Long("stepped") => stepped = true,
            Long("help") | Short('h') => return Ok(Command::Help),
            Long("version") | Short('V') => return Ok(Command::Version),
            other => return Err(other.unexpected()),
        }
    }
    let config = match (config, default_config) {
        (Some(config), _) => config,
        (None, Some(default_config)) if Path::new(default_config).exists() => {
            PathBuf::from(default_config)
        }
        (None, Some(default_config)) => {
            let here = format!(
                "there is no `{default_config}` here, so the option `--config FILE` is needed"
            );
            return Err(here.into());
        }
        (None, None) => return Err("the option `--config FILE` is needed".into()),
    };
    if stepped {
        return if nodes.is_empty() && number.is_none() && until.is_none() {
            Ok(Command::Step(config))
        } else {
            Err("`--stepped` runs no nodes: leave out `--node` and `--until`".into())
        };
    }
    if keeps_history && data.is_none() {
        return Err("`--history` needs `--data DIR`".into());
    }
    if is_open && secret_file.is_some() {
        return Err("say only one of `--open` and `--secret-file`".into());
    }
    Ok(Command::Run(Box::new(Request {
        config,
        nodes,
        number,
        until,
        log,
        listen,
        metrics,
        trace,
        data,
        keeps_history,
        gateways,
        inspect,
        secret_file,
        is_open,
        only_inputs,
        prints_outputs,
        without_peers,
        changing,
    })))
}

fn parse_until_header(text: &str) -> Result<Header, lexopt::Error> {
    let header = Header::new(text.split_whitespace());
    if header.tokens().is_empty() { Err("`--until` needs a header".into()) } else { Ok(header) }
}

fn parse_log_level(text: &str) -> Result<LevelFilter, lexopt::Error> {
    let known = LOG_LEVELS.contains(&text).then(|| text.parse().ok()).flatten();
    known.ok_or_else(|| format!("`--log` is one of {}", LOG_LEVELS.join(", ")).into())
}

/// Instantiates `specification` with the parameter values in `config`. Also returns `config`,
/// reduced to the specification's parameters.
fn instantiate_specification<S: Specification>(
    specification: &S,
    mut config: Config,
) -> Result<(Config, S::Instance), ProgramError> {
    let parameters = specification.parameters();
    config.constructors = specification.constructors();
    let values = config.values(&parameters)?;
    // A configuration file may also set type parameters, but a compiled program has fixed types for
    // them.
    config.parameters.retain(|parameter| parameters.contains(&parameter.name.as_str()));
    match specification.instance(values) {
        Ok(program) => Ok((config, program)),
        Err(problem) => Err(ProgramError::Parameters { file: config.file, problem }),
    }
}

/// Lets another program step the processes over standard input and output.
fn serve_steps(specification: &impl Specification, config: &Path) -> Result<(), ProgramError> {
    let (_, program) = instantiate_specification(specification, Config::read(config)?)?;
    let input = std::io::stdin().lock();
    let output = std::io::stdout().lock();
    remote::serve(&program, input, output).map_err(ProgramError::Stepped)
}

/// Runs the nodes that `request` selects, until they stop.
fn run_nodes(
    specification: &impl Specification,
    request: &Request,
    predecessors: Predecessors<'_>,
) -> Result<(), ProgramError> {
    let mut config = Config::read(&request.config)?;
    config.only_inputs |= request.only_inputs;
    let predecessor = predecessors(&config);
    let parameters = specification.parameters();
    let types = config.parameters.iter().filter(|given| !parameters.contains(&&*given.name));
    let types = types.map(|given| (given.name.clone(), given.text.clone())).collect();
    let gateways = Gateways::parse(&request.gateways, &config, types)?;
    let gateways = gateways.inspecting(request.inspect.as_deref())?;
    let gateways = gateways.with_access(request.secret_file.as_deref(), request.is_open)?;
    let (config, program) = instantiate_specification(specification, config)?;
    let places = request.nodes.iter().map(|name| config.named(name));
    let mut locs: Vec<Loc> =
        places.map(|place| place.map(|place| place.loc)).collect::<Result<_, _>>()?;
    if let Some(number) = request.number {
        let loc = config.numbered(number)?;
        locs.extend((!locs.contains(&loc)).then_some(loc));
    }
    if locs.is_empty() {
        locs = config.internal().collect();
    }
    let place = |loc| {
        let process = program.install(loc).map_err(|fault| ProgramError::Placement { loc, fault });
        process.map(|process| (loc, process))
    };
    let nodes: Vec<_> = locs.into_iter().map(place).collect::<Result<_, _>>()?;
    let observer =
        if request.prints_outputs { Console::of(&program.messages()) } else { Arc::new(Silent) };
    let builder = Cluster::builder(&config, program.messages())
        .nodes(nodes)
        .observer(observer)
        .without_peers(request.without_peers)
        .changing(request.changing.iter().cloned())
        .until(request.until.clone())
        .listen(request.listen.clone())
        .metrics(request.metrics.clone())
        .trace(request.trace.clone())
        .data(request.data.clone())
        .history(request.keeps_history)
        .predecessor(predecessor)
        .gateways(gateways);
    Ok(builder.run()?)
}

fn help_text(name: &str, default_config: Option<&str>) -> String {
    let (config, note) = match default_config {
        None => ("--config FILE", String::new()),
        Some(default_config) => {
            ("[--config FILE]", format!("\n{:23}[default: {default_config}]", ""))
        }
    };
    format!(
        "Runs nodes of the specification `{name}` over TCP.\n\n\
         Usage: {name} {config} [--node NAME]... [--until HEADER]\n\n\
         Options:\n  \
         -c, --config FILE    the configuration: locations and parameters (TOML){note}\n  \
         -n, --node NAME      run the node at this location; repeatable [default: all]\n      \
         --until HEADER   stop after an output with this header, tokens separated by spaces\n      \
         --node-number N  run the N-th node of the configuration, counted from 0
      \
         --listen ADDR    listen here, not at the address of the configuration; for one node
      \
         --data DIR       keep the state of the nodes in this folder, and restore it\n      \
         --history        keep all events in that folder, for `evc log --trace`\n      \
         --without-peers  at the first start, do not wait for the nodes that are down\n      \
         --change NAME    let this parameter differ from the stored value and from peers\n      \
         --gateway [NAME=]ADDR\n                       \
         act as this external location for programs that speak JSON lines\n                       \
         at unix:PATH or a loopback address; repeatable\n      \
         --inspect ADDR   serve the states of the nodes over HTTP, at such an address\n      \
         --secret-file FILE\n                       \
         the secret that programs have to show at these loopback addresses\n      \
         --open           or let every user of this machine use them\n      \
         --only-inputs    accept only inputs from clients, whatever the configuration says\n      \
         --no-outputs     do not print the outputs\n      \
         --metrics ADDR   serve Prometheus metrics at http://ADDR/metrics\n      \
         --trace FILE     append a trace to a file, for `evc sim --replay`\n      \
         --log LEVEL      log this level and above: {} [default: info]\n      \
         --log-time       start each log line with the time (UTC)\n  \
         -q, --quiet          log errors only\n      \
         --stepped        run no node: do what `evc sim --engine native` says, over standard\n                       \
         input and output\n  \
         -h, --help           print this\n  \
         -V, --version        print the version\n\n\
         Outputs are printed to standard output, one a line: FROM -> TO  HEADER VALUE\n\
         Exit status: 0 fine; 1 the configuration is wrong; 2 usage, or the system refuses.\n\
         SIGINT and SIGTERM let the nodes send what waits, for a second at most; a second one \
         ends them at once.\n",
        LOG_LEVELS.join(", ")
    )
}

fn version_text(name: &str) -> String {
    format!("{name} (evc-net {}, protocol {VERSION})\n", env!("CARGO_PKG_VERSION"))
}

/// Prints `text` to standard output, and returns the exit status.
fn print_to_stdout(text: &str) -> u8 {
    match std::io::stdout().write_all(text.as_bytes()) {
        Ok(()) => 0,
        // Standard output is closed.
        Err(_) => 2,
    }
}

/// Prints `problem` as an error of the program `name`, and returns the exit status `code`.
fn report_failure(name: &str, problem: &str, code: u8) -> u8 {
    let problem = printable_lines(problem);
    // If standard error is closed, only the exit status reports the error.
    drop(writeln!(std::io::stderr(), "{name}: error: {problem}"));
    code
}
