//! A specification with a configuration, as required for running or exploring it.
//!
//! The caller reads both (`evc_driver`), and prints the diagnostics.

use std::path::Path;
use std::sync::{Arc, OnceLock};

use evc_analysis::{self as analysis, Analysis, Configuration};
use evc_base::{Diagnostic, SourceMap};
use evc_chart::{Remembered, Setting};
use evc_hir::{Message, ParamId};
use evc_interp::{Machine, Program, Unusable};
use evc_ir::System;
use evc_net::Config;
use evc_net::config::ConfigError;
use evc_reference::Reference;
use evc_runtime::{Fault, Function, Header, Loc, Schema, Value};

mod filter;
mod liars;
mod nodes;
pub mod service;

pub use filter::MessageFilter;

/// Why a specification cannot run with a configuration. The user can correct all of these.
#[derive(Debug, thiserror::Error)]
pub enum Unfit {
    /// The configuration has errors; its diagnostics describe them.
    #[error("the configuration has errors")]
    Configuration,
    /// A value, message or location of the configuration cannot be used.
    #[error(transparent)]
    Value(#[from] ConfigError),
    /// There is no location with this name.
    #[error("{error}: {help}")]
    Location {
        /// The name and the configuration.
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
    /// These nodes cannot lie.
    #[error("{0}")]
    Liars(String),
    /// Computing the process of a location faults.
    #[error("cannot install a process at `{loc}`: {fault}")]
    Process {
        /// The location.
        loc: Loc,
        /// The fault.
        fault: Fault,
    },
}

/// A header with a function that says whether a message is sent, by its body.
pub type Condition = (Header, Function<Value, Value>);

/// The result of reading a configuration.
pub struct Reading {
    /// The texts that the diagnostics refer to.
    pub sources: SourceMap,
    /// The diagnostics of the configuration, which may be usable in spite of them.
    pub findings: Vec<Diagnostic>,
    /// The deployment, or why there is none.
    pub deployment: Result<Deployment, Unfit>,
}

/// A specification with a matching configuration.
#[derive(Clone)]
pub struct Deployment {
    /// The specification.
    pub analysis: Analysis,
    /// The configuration, with its values as typed expressions.
    pub configuration: Configuration,
    /// The configuration as nodes read it, with its values as texts.
    pub config: Config,
    /// The values of the parameters, in order.
    pub values: Vec<Value>,
    /// The liars: nodes that run no process and send what they like. `config` treats them as
    /// external.
    pub liars: Vec<Loc>,
    /// If there are liars, the configuration in which they are nodes.
    pub honest: Option<Arc<Config>>,
    /// How states are printed. Computed on first use.
    pub remembered: OnceLock<Arc<Remembered>>,
}

impl Deployment {
    /// Prepares a specification for running with a configuration that was checked against it.
    /// `sources` contains the texts of both, and `findings` what the check has found.
    pub fn prepare(
        analysis: Analysis,
        configuration: Configuration,
        sources: SourceMap,
        mut findings: Vec<Diagnostic>,
    ) -> Reading {
        let config = nodes::for_nodes(&configuration, &sources);
        if !findings.iter().any(Diagnostic::is_error) {
            findings.extend(nodes::not_for_nodes(&configuration, &config));
        }
        let deployment = if findings.iter().any(Diagnostic::is_error) {
            Err(Unfit::Configuration)
        } else {
            let names: Vec<_> =
                analysis.hir.params.iter().map(|param| param.name.as_str()).collect();
            config.values(&names).map_err(Unfit::from).map(|values| {
                let remembered = OnceLock::new();
                let (liars, honest) = (Vec::new(), None);
                Self { analysis, configuration, config, values, liars, honest, remembered }
            })
        };
        Reading { sources, findings, deployment }
    }

    /// The name of the specification: its own, or that of its file.
    pub fn name(&self) -> String {
        let own = self.analysis.hir.name.as_ref().map(ToString::to_string);
        own.unwrap_or_else(|| {
            let file = &self.analysis.sources.source(self.analysis.file).name;
            let stem = Path::new(file).file_stem().and_then(|stem| stem.to_str());
            stem.unwrap_or(file).to_owned()
        })
    }

    /// Prepares the lowered specification for the interpreter.
    pub fn program(&self, system: &System) -> Result<Program, Unfit> {
        Ok(Program::new(system, self.values.clone(), &self.analysis.sources)?)
    }

    /// The definition of the language, for the specification in this deployment.
    pub fn reference(&self) -> Result<Reference, evc_reference::Unusable> {
        let (hir, sources) = (&self.analysis.hir, &self.analysis.sources);
        let reference = Reference::new(hir, sources, &self.values)?;
        Ok(reference.at(self.config.places.iter().map(|place| place.loc)))
    }

    /// The initial messages.
    pub fn messages<S: Schema>(&self, schema: &S) -> Result<Vec<(Loc, S::Msg)>, Unfit> {
        Ok(self.config.messages(schema)?)
    }

    /// The conditions of `[verify.only]`: a message with this header is sent only if the function
    /// holds for its body.
    pub fn only(&self) -> Result<Vec<Condition>, Unfit> {
        let configuration = &self.configuration;
        let holds = |(id, value): &(_, analysis::Value)| {
            let tokens = configuration.tokens_of(&configuration.hir[*id]);
            let tokens = tokens.expect("the configuration names the message by its header");
            let name = |name: &str| self.config.meaning(name);
            let value = evc_runtime::text::eval(value.text.as_str(), &name);
            match value.map_err(|error| Unfit::Condition(error.to_string()))? {
                Value::Function(holds) => Ok((Header::new(tokens.iter().map(|t| &**t)), holds)),
                other => Err(Unfit::Condition(format!("`{other}` is not a function"))),
            }
        };
        configuration.only.iter().map(holds).collect()
    }

    /// The parameter with this name.
    ///
    /// # Errors
    /// A hint with the existing parameters if there is none.
    pub fn parameter(&self, name: &str) -> Result<ParamId, String> {
        let hir = &self.configuration.hir;
        let mut given = self.configuration.parameters.iter().map(|(id, _)| *id);
        given.find(|id| hir[*id].name == name).ok_or_else(|| {
            let names: Vec<_> = hir.params.iter().map(|param| param.name.as_str()).collect();
            evc_base::alternatives(name, ("parameter", "parameters"), &names)
        })
    }

    /// Replaces the value of a parameter that the configuration sets. Values that use it are
    /// computed again.
    ///
    /// # Errors
    /// If a value cannot be computed any more.
    pub fn give(&mut self, parameter: ParamId, value: analysis::Value) -> Result<(), Unfit> {
        let name = self.configuration.hir[parameter].name.clone();
        let given = self.config.parameters.iter_mut().find(|given| *given.name == *name);
        value.text.as_str().clone_into(&mut given.expect("a node has all parameters").text);
        let mut given = self.configuration.parameters.iter_mut();
        let given = given.find(|(id, _)| *id == parameter);
        given.expect("the configuration sets it").1 = value;
        let names = self.analysis.hir.params.iter().map(|param| param.name.as_str());
        self.values = self.config.values(&names.collect::<Vec<_>>())?;
        self.remembered = OnceLock::new();
        Ok(())
    }

    /// Determines how states are printed.
    pub fn remembered(&self) -> Arc<Remembered> {
        let of = || {
            // A specification that cannot be lowered has no state variables.
            let system = analysis::lower(&self.analysis).ok();
            let nodes: Vec<Loc> = self.config.internal().collect();
            let setting = Setting {
                hir: &self.analysis.hir,
                sources: &self.analysis.sources,
                values: &self.values,
                nodes: &nodes,
            };
            Arc::new(system.map_or_else(Remembered::default, |own| Remembered::of(setting, &own)))
        };
        Arc::clone(self.remembered.get_or_init(of))
    }

    /// The headers of the messages, in the order of their declarations. A header that depends on a
    /// parameter without a value is omitted: then nothing can run.
    pub fn headers(&self) -> Vec<Header> {
        let hir = &self.analysis.hir;
        let literal = |message: &Message| {
            message.header.literal().map(|tokens| Header::new(tokens.iter().map(|own| &**own)))
        };
        let all: Option<Vec<Header>> = hir.messages.iter().map(literal).collect();
        all.unwrap_or_else(|| {
            self.reference().map_or(Vec::new(), |reference| reference.headers().to_vec())
        })
    }

    /// The location with the given name.
    pub fn named(&self, name: &str) -> Result<Loc, Unfit> {
        self.config.named(name).map(|place| place.loc).map_err(|error| {
            let known: Vec<_> = self.config.places.iter().map(|place| place.loc.name()).collect();
            let help = evc_base::alternatives(name, ("location", "locations"), &known);
            Unfit::Location { error, help }
        })
    }
}

/// The interpreted processes of the given locations.
pub fn machines(
    program: &Program,
    locs: impl IntoIterator<Item = Loc>,
) -> Result<Vec<(Loc, Option<Machine>)>, Unfit> {
    installed(locs, |loc| program.at(loc))
}

/// The processes of any engine at the given locations.
pub fn installed<P>(
    locs: impl IntoIterator<Item = Loc>,
    at: impl Fn(Loc) -> Result<P, Fault>,
) -> Result<Vec<(Loc, P)>, Unfit> {
    let place = |loc| match at(loc) {
        Ok(process) => Ok((loc, process)),
        Err(fault) => Err(Unfit::Process { loc, fault }),
    };
    locs.into_iter().map(place).collect()
}
