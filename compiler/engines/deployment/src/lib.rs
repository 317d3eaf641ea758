//! Combines a specification with a configuration, as required for running or exploring it.
//!
//! The caller reads both (`evc_driver`), and prints the diagnostics.
//!
//! The crate also records what the trace of a run leaves out: a [`history`] stores incidents and
//! states. [`Remembered`] names the variables of a state, with the help of [`roles`]. [`contrast`]
//! shortens the values in all reports, and [`columns`] measures their width. [`advice`] is a trace
//! that a run of a changed specification follows as far as it can. [`shorten_run`] removes the
//! needless steps of a counterexample.

use std::path::Path;
use std::sync::{Arc, OnceLock};

use evc_base::{Diagnostic, SourceMap, codes};
use evc_config::node::Config;
use evc_config::node::{ConfigError, Initial};
use evc_config::{Failures, Format};
use evc_hir::ty::{Con, View};
use evc_hir::{Message, ParamId};
use evc_interp::{Machine, Program, Unusable};
use evc_ir::{Direction, System};
use evc_reference::Reference;
use evc_runtime::trace::Trace;
use evc_runtime::value::Msg;
use evc_runtime::{Fault, Function, Header, Loc, Schema, Value};
use evc_spec::{self as spec, Analysis, Configuration};

pub mod advice;
pub mod columns;
pub mod contrast;
mod environment;
mod filter;
pub mod history;
mod liars;
mod nodes;
pub mod reached;
mod remembered;
pub mod roles;
mod shortening;
mod spellings;

pub use environment::{Client, Environment, Interval, Quota, Request, posted_from_message};
pub use filter::MessageFilter;
use history::Incident;
pub use remembered::{Remembered, Setting, State};
pub use shortening::shorten_run;

/// Why a specification cannot run with a configuration. The user can correct all of these.
#[derive(Debug, thiserror::Error)]
pub enum DeploymentError {
    /// The configuration has errors; its diagnostics describe them.
    #[error("the configuration has errors")]
    Configuration,
    /// A value, message or location of the configuration cannot be used.
    #[error(transparent)]
    Value(#[from] ConfigError),
    /// There is no location with this name.
    #[error("{error}: {help}")]
    Location {
        /// The error, which names the location and the configuration.
        error: ConfigError,
        /// A hint with the existing locations.
        help: String,
    },
    /// The specification cannot run with these values.
    #[error(transparent)]
    Program(#[from] Unusable),
    /// A condition of `[verify.only]` cannot be used.
    #[error("{0}")]
    Condition(String),
    /// The failures that are allowed name a location that is not a node.
    #[error("{0}")]
    Failures(String),
    /// The requested nodes cannot be Byzantine.
    #[error("{0}")]
    Liars(String),
    /// Constructing the process for a location fails with a run-time error.
    #[error("cannot install a process at `{loc}`: {fault}")]
    Process {
        /// The location.
        loc: Loc,
        /// The run-time error.
        fault: Fault,
    },
}

/// A header, with a predicate on the body that decides whether a message is sent.
pub type Condition = (Header, Function<Value, Value>);

/// The result of reading a configuration.
pub struct Reading {
    /// The source files that the diagnostics refer to.
    pub sources: SourceMap,
    /// The diagnostics of the configuration, which may be usable in spite of them.
    pub findings: Vec<Diagnostic>,
    /// The deployment, or why there is none.
    pub deployment: Result<Deployment, DeploymentError>,
}

/// A specification with a matching configuration.
#[derive(Clone)]
pub struct Deployment {
    /// The specification.
    pub analysis: Analysis,
    /// The configuration, with its values as typed expressions.
    pub configuration: Configuration,
    /// The configuration as nodes read it, with its values as source text.
    pub config: Config,
    /// The values of the parameters, in order.
    pub values: Vec<Value>,
    /// The failures that may happen.
    pub environment: Environment,
    /// The failures that the options and the configuration set, without defaults.
    pub failures: Failures,
    /// The initial messages of the configuration, each with its time if it has one.
    arrivals: Vec<(Initial, Option<Interval>)>,
    clients: Vec<Client<Initial>>,
    /// The Byzantine nodes, which run no process and may send anything. `config` treats them as
    /// external.
    pub liars: Vec<Loc>,
    /// If there are Byzantine nodes, the original configuration, in which they are ordinary nodes.
    pub honest: Option<Arc<Config>>,
    /// How states are printed. Computed on first use.
    pub remembered: OnceLock<Arc<Remembered>>,
}

impl Deployment {
    /// Prepares a specification for running with a configuration that was checked against it.
    /// `sources` contains the files of both, and `findings` are the diagnostics of that check.
    pub fn prepare(
        analysis: Analysis,
        configuration: Configuration,
        sources: SourceMap,
        mut findings: Vec<Diagnostic>,
    ) -> Reading {
        let config = nodes::to_node_config(&configuration, &sources);
        if !findings.iter().any(Diagnostic::is_error) {
            findings.extend(nodes::find_uncomputable_values(&configuration, &config));
        }
        let mut deployment = if findings.iter().any(Diagnostic::is_error) {
            Err(DeploymentError::Configuration)
        } else {
            Self::new(analysis, configuration, config, &sources)
        };
        if let Some(error) = deployment.as_ref().ok().and_then(Self::reserved_header_error) {
            findings.push(error);
            deployment = Err(DeploymentError::Configuration);
        }
        Reading { sources, findings, deployment }
    }

    /// Returns an error if the parameters give some message a reserved header, such as that of the
    /// boot message.
    fn reserved_header_error(&self) -> Option<Diagnostic> {
        let hir = &self.analysis.hir;
        let (message, header) =
            hir.messages.iter().zip(self.headers()).find(|(message, header)| {
                let may_be_restart = message.direction == evc_hir::Direction::Input
                    && matches!(hir.types.view(message.ty), View::Con(Con::Unit, _));
                *header == Header::boot() || header.is_restarted() && !may_be_restart
            })?;
        let title = format!("the header {header:?} is reserved");
        let error = Diagnostic::error(codes::RESERVED_HEADER, message.span, title);
        let help =
            format!("give the parameter of this header another value in `{}`", self.config.file);
        Some(error.here("the configuration gives it this header").help(help))
    }

    /// Builds the deployment from a configuration without errors, and evaluates its parameters.
    fn new(
        mut analysis: Analysis,
        configuration: Configuration,
        config: Config,
        sources: &SourceMap,
    ) -> Result<Self, DeploymentError> {
        analysis.hir.instantiate_propositions();
        let initial =
            |message: &spec::Initial| nodes::to_node_message(message, &configuration, sources);
        let arrival = |message: &spec::Initial| Some((initial(message)?, message.at.clone()));
        let client = |client: &spec::Client| Client {
            requests: client.requests.iter().filter_map(initial).collect(),
            times: client.times,
            at: client.at.clone(),
        };
        let mut deployment = Self {
            values: nodes::evaluate_parameters(&analysis.hir, &config)?,
            failures: Failures::default(),
            environment: Environment::default(),
            arrivals: configuration.messages.iter().filter_map(arrival).collect(),
            clients: configuration.clients.iter().map(client).collect(),
            liars: Vec::new(),
            honest: None,
            remembered: OnceLock::new(),
            analysis,
            configuration,
            config,
        };
        deployment.allow(Failures::default())?;
        Ok(deployment)
    }

    /// Allows `failures`, which take precedence over the settings in `[environment]`. Where both
    /// are silent, the failures for which the specification is written are allowed.
    ///
    /// # Errors
    /// Fails if `failures` names a location that is not a node.
    pub fn allow(&mut self, failures: Failures) -> Result<(), DeploymentError> {
        self.failures = failures.or(&self.configuration.environment);
        let mut failures = self.failures.clone();
        if self.notices_restarts() {
            environment::allow_default_restart(&mut failures);
        }
        if self.analysis.hir.has_deadlines() {
            failures.drift.get_or_insert(environment::DEFAULT_DRIFT);
        }
        let config = self.honest.as_deref().unwrap_or(&self.config);
        self.environment =
            Environment::new(&failures, config).map_err(DeploymentError::Failures)?;
        Ok(())
    }

    /// Returns the declared name of the specification, or else the name of its file without the
    /// extension.
    pub fn name(&self) -> String {
        let declared = self.analysis.hir.name.as_ref().map(ToString::to_string);
        declared.unwrap_or_else(|| {
            let file = &self.analysis.sources.source(self.analysis.file).name;
            let stem = Path::new(file).file_stem().and_then(|stem| stem.to_str());
            stem.unwrap_or(file).to_owned()
        })
    }

    /// Prepares the lowered specification for the interpreter.
    pub fn program(&self, system: &System) -> Result<Program, DeploymentError> {
        Ok(Program::new(system, self.values.clone(), &self.analysis.sources)?)
    }

    /// Like [`Self::program`], for a program that counts the branches that its processes take.
    pub fn counting_program(&self, system: &System) -> Result<Program, DeploymentError> {
        Ok(Program::with_coverage(system, self.values.clone(), &self.analysis.sources)?)
    }

    /// Creates the reference interpreter for the specification, with this deployment's parameters
    /// and locations.
    pub fn reference(&self) -> Result<Reference, evc_reference::Unusable> {
        let hir = &self.analysis.hir;
        let sources = &self.analysis.sources;
        let reference = Reference::new(hir, sources, &self.values)?;
        Ok(reference.at(self.config.places.iter().map(|place| place.loc)))
    }

    /// Returns the configuration's initial messages with their destinations, converted by `schema`.
    pub fn messages<S: Schema>(&self, schema: &S) -> Result<Vec<(Loc, S::Msg)>, DeploymentError> {
        Ok(self.config.messages(schema)?)
    }

    /// Returns the [initial messages](Self::messages) in the representation of the reference
    /// interpreter.
    ///
    /// # Errors
    /// As for [`Self::messages`].
    pub fn reference_messages(
        &self,
        reference: &Reference,
    ) -> Result<Vec<(Loc, Msg)>, DeploymentError> {
        let schema = reference.schema();
        let defined = |(to, msg)| {
            (
                to,
                Msg {
                    header: schema.header(&msg).clone(),
                    body: schema.body(&msg),
                    authentic: false,
                },
            )
        };
        Ok(self.messages(&schema)?.into_iter().map(defined).collect())
    }

    /// Returns the time interval in which each of the [initial messages](Self::messages) arrives.
    pub fn arrivals(&self) -> Vec<Interval> {
        // Byzantine nodes and upgrades remove some messages from `config`, so match the messages by
        // content.
        let mut all = self.arrivals.iter();
        let arrival = |message| {
            let (_, at) =
                all.find(|(other, _)| other == message).expect("the configuration has it");
            at.clone().unwrap_or(0..=0)
        };
        self.config.messages.iter().map(arrival).collect()
    }

    /// Returns the configured clients, with their requests converted by `schema`.
    pub fn clients<S: Schema>(
        &self,
        schema: &S,
    ) -> Result<Vec<Client<Request<S>>>, DeploymentError> {
        self.clients
            .iter()
            .map(|client| Ok(client.with_typed_requests(&self.config, schema)?))
            .collect()
    }

    /// Returns all messages that can come from outside: the initial messages and the requests of
    /// all clients.
    pub fn inputs<S: Schema>(&self, schema: &S) -> Result<Vec<(Loc, S::Msg)>, DeploymentError> {
        let mut inputs = self.messages(schema)?;
        inputs.extend(self.clients(schema)?.into_iter().flat_map(|client| client.requests));
        Ok(inputs)
    }

    /// Returns the incidents in `trace` for drawing a chart. Lost messages from outside get their
    /// header and body, which the trace lacks.
    pub fn incidents(&self, trace: &Trace) -> Vec<Incident> {
        let boots = if self.config.boot { self.config.internal().count() } else { 0 };
        let first = self.config.messages.iter().map(|message| (&message.header, &message.text));
        let first: Vec<_> = first
            .chain(trace.posted().iter().map(|message| (&message.header, &message.text)))
            .collect();
        history::chart_incidents(trace, |number| {
            let (header, text) = first.get((number as usize).checked_sub(boots)?)?;
            // A body with signed values needs keys, and is not shown.
            let body = evc_runtime::text::eval(text, &|name| self.config.meaning(name)).ok()?;
            Some(((*header).clone(), body))
        })
    }

    /// Returns the conditions of `[verify.only]`. A message with a listed header is sent only if
    /// the predicate holds for its body.
    pub fn only(&self) -> Result<Vec<Condition>, DeploymentError> {
        let configuration = &self.configuration;
        let holds = |(id, value): &(_, spec::Value)| {
            let tokens = configuration.header_tokens(&configuration.hir[*id]);
            let tokens = tokens.expect("the configuration names the message by its header");
            Ok((Header::new(tokens.iter().map(|token| &**token)), self.function(value)?))
        };
        configuration.only.iter().map(holds).collect()
    }

    /// Evaluates a value of `[verify.only]` or `[verify.forget]` to a function.
    pub fn function(&self, value: &spec::Value) -> Result<Function<Value, Value>, DeploymentError> {
        let value = evc_runtime::text::eval(value.text.as_str(), &|name| self.config.meaning(name));
        let value = value.map_err(|error| DeploymentError::Condition(error.to_string()))?;
        evc_runtime::text::function(&value)
            .ok_or_else(|| DeploymentError::Condition(format!("`{value}` is not a function")))
    }

    /// Looks up the parameter called `name` among those that the configuration sets.
    ///
    /// # Errors
    /// If there is no such parameter, returns a hint that lists the existing parameters.
    pub fn parameter(&self, name: &str) -> Result<ParamId, String> {
        let hir = &self.configuration.hir;
        let mut given = self.configuration.parameters.iter().map(|(id, _)| *id);
        given.find(|id| hir[*id].name == name).ok_or_else(|| {
            let names: Vec<_> = hir.params.iter().map(|param| param.name.as_str()).collect();
            evc_base::unknown_name_hint(name, "parameter", "parameters", &names)
        })
    }

    /// Replaces the value of a parameter that the configuration sets. Values that use it are
    /// computed again.
    ///
    /// # Errors
    /// If a value cannot be computed any more.
    pub fn give(&mut self, parameter: ParamId, value: spec::Value) -> Result<(), DeploymentError> {
        let name = self.configuration.hir[parameter].name.clone();
        let given = self.config.parameters.iter_mut().find(|given| *given.name == *name);
        value.text.as_str().clone_into(&mut given.expect("a node has all parameters").text);
        let mut given = self.configuration.parameters.iter_mut();
        let given = given.find(|(id, _)| *id == parameter);
        given.expect("the configuration sets it").1 = value;
        self.values = nodes::evaluate_parameters(&self.analysis.hir, &self.config)?;
        self.remembered = OnceLock::new();
        Ok(())
    }

    /// Returns the information about how states and messages are printed, and computes it on first
    /// use.
    pub fn remembered(&self) -> Arc<Remembered> {
        let of = || {
            // A specification that cannot be lowered has no state variables.
            let system = spec::lower(&self.analysis).ok();
            let nodes: Vec<Loc> = self.config.internal().collect();
            let setting = Setting {
                hir: &self.analysis.hir,
                sources: &self.analysis.sources,
                values: &self.values,
                nodes: &nodes,
            };
            let of = |system| Remembered::of(setting, system);
            let mut remembered = system.as_ref().map_or_else(Remembered::default, of);
            let vars = system.iter().flat_map(|system| &system[system.root].vars);
            let variables = remembered.names().zip(vars);
            remembered.spellings =
                spellings::for_configuration(&self.configuration, self.headers(), variables);
            Arc::new(remembered)
        };
        Arc::clone(self.remembered.get_or_init(of))
    }

    /// Returns the headers of the messages, in declaration order. If a header depends on a
    /// parameter without a value, nothing can run, and the result is empty.
    pub fn headers(&self) -> Vec<Header> {
        let hir = &self.analysis.hir;
        let literal = |message: &Message| {
            message.header.literal().map(|tokens| Header::new(tokens.iter().map(|token| &**token)))
        };
        let all: Option<Vec<Header>> = hir.messages.iter().map(literal).collect();
        all.unwrap_or_else(|| {
            self.reference().map_or(Vec::new(), |reference| reference.headers().to_vec())
        })
    }

    /// Returns whether a node handles an event when it restarts with its state. It does if the
    /// specification has volatile state, or an input with the restart header, which may come from a
    /// parameter.
    pub fn notices_restarts(&self) -> bool {
        self.headers().iter().any(Header::is_restarted)
    }

    /// Returns a warning if the specification has outputs, no location is external, and some
    /// location has no process. Such a location is probably a client that should be marked
    /// external.
    pub fn forgotten_clients(&self, system: &System) -> Option<Diagnostic> {
        let places = &self.configuration.places;
        let has_outputs = system.messages.iter().any(|it| it.direction == Direction::Output);
        if !has_outputs || places.locations.iter().any(|location| location.external) {
            return None;
        }
        // If the program cannot be built, the caller reports that.
        let program = self.program(system).ok()?;
        let idle = places.locations.iter();
        let idle = idle.filter(|location| matches!(program.at(Loc::new(&location.name)), Ok(None)));
        let idle: Vec<_> = idle.collect();
        let first = idle.first()?;
        let names: Vec<_> = idle.iter().map(|location| format!("{:?}", location.name)).collect();
        let help = match places.format {
            Format::Toml => {
                format!("add the lines `[groups]` and `external = [{}]`", names.join(", "))
            }
            Format::Emlc => "put clients into an `external` group".to_owned(),
        };
        let title = format!("no process runs at `{}`, and it is not external", first.name);
        let found = Diagnostic::warning(codes::NO_CLIENT, first.span, title);
        Some(found.here("outputs to it are lost").help(help))
    }

    /// Looks up the location called `name`. The error suggests existing locations.
    pub fn named(&self, name: &str) -> Result<Loc, DeploymentError> {
        self.config.named(name).map(|place| place.loc).map_err(|error| {
            let known: Vec<_> = self.config.places.iter().map(|place| place.loc.name()).collect();
            let help = evc_base::unknown_name_hint(name, "location", "locations", &known);
            DeploymentError::Location { error, help }
        })
    }
}

/// Creates the interpreted process for each of `locs`. A location at which nothing runs gets
/// `None`.
pub fn install_interpreted(
    program: &Program,
    locs: impl IntoIterator<Item = Loc>,
) -> Result<Vec<(Loc, Option<Machine>)>, DeploymentError> {
    install_processes(locs, |loc| program.at(loc))
}

/// Creates the process for each of `locs` by calling `at`, which may come from any engine.
pub fn install_processes<P>(
    locs: impl IntoIterator<Item = Loc>,
    at: impl Fn(Loc) -> Result<P, Fault>,
) -> Result<Vec<(Loc, P)>, DeploymentError> {
    let place = |loc| match at(loc) {
        Ok(process) => Ok((loc, process)),
        Err(fault) => Err(DeploymentError::Process { loc, fault }),
    };
    locs.into_iter().map(place).collect()
}
