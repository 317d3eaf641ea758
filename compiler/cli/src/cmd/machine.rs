//! `evc machine`

mod machines;

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use clap::ValueEnum;
use evc_chart::graph;
use evc_chart::machine::{Bound, Options};
use evc_options::Overrides;

use crate::deployment::Session;
use crate::failure::{Outcome, environment_error};
use crate::files::write;
use crate::output::{Output, print};
use crate::overwrite::Inputs;

/// How a machine is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// Each state with what has happened, what the process waits for, and its transitions.
    Text,
    /// A picture.
    Svg,
    /// A page with the picture, the text, and a search.
    Html,
    /// For Graphviz.
    Dot,
    /// For documents that show Mermaid.
    Mermaid,
    /// A table-driven Rust module that can replace the one from `evc build --emit rust`.
    Rust,
    /// For programs.
    Json,
}

/// Print the finite-state machine of a process
///
/// The machine has every state that the process can reach with the messages that it can receive.
/// Equivalent states are merged.
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification
    file: String,
    /// The configuration
    #[arg(long, short, value_name = "CONFIG")]
    config: PathBuf,
    #[command(flatten)]
    overrides: Overrides,
    /// The location of the process, if there are processes of several kinds
    #[arg(long, value_name = "NODE")]
    at: Option<String>,
    /// Leave out states in which this variable, or any, is greater or longer than N; repeatable
    #[arg(long, value_name = "[VARIABLE=]N")]
    bound: Vec<String>,
    /// Give up after this many states
    #[arg(long, value_name = "N", default_value_t = evc_chart::machine::STATES_MAX)]
    max_states: usize,
    /// The format [default: that of the file, or text]
    #[arg(long, value_enum)]
    format: Option<Format>,
    /// Write a file; its extension selects the format: .txt, .svg, .html, .dot, .mmd, .rs or .json
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

impl Arguments {
    /// Returns the output format from `--format`, or else from the extension of `--out`. The
    /// default is text.
    fn output_format(&self) -> Outcome<Format> {
        let ending = self.out.as_deref().and_then(Path::extension).and_then(OsStr::to_str);
        match (self.format, &self.out, ending) {
            (Some(format), ..) => Ok(format),
            (None, None, _) | (None, _, Some("txt")) => Ok(Format::Text),
            (None, _, Some("svg")) => Ok(Format::Svg),
            (None, _, Some("html")) => Ok(Format::Html),
            (None, _, Some("dot")) => Ok(Format::Dot),
            (None, _, Some("mmd")) => Ok(Format::Mermaid),
            (None, _, Some("rs")) => Ok(Format::Rust),
            (None, _, Some("json")) => Ok(Format::Json),
            (None, Some(out), _) => {
                let message =
                    format!("cannot infer the format from the file name `{}`", out.display());
                Err(environment_error(message).help("choose a format with `--format`"))
            }
        }
    }
}

/// Prints the machine, or writes it to a file.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let format = arguments.output_format()?;
    let deployment =
        Session::open(&arguments.file, &arguments.config, &arguments.overrides, output)?;
    Inputs::from_analysis(&deployment.analysis)
        .with_files([&arguments.config])
        .check_outputs(&arguments.out)?;
    let options = Options {
        at: arguments.at.clone(),
        bounds: arguments.bound.iter().map(|given| parse_bound(given)).collect::<Outcome<_>>()?,
        states_max: arguments.max_states,
        explains: matches!(format, Format::Text | Format::Html),
    };
    let text = match format {
        Format::Rust => machines::generate_rust_module(&deployment, options)?,
        _ => {
            let machine = machines::machine(&deployment, &options)?;
            let write = match format {
                Format::Text => evc_chart::machine::render_text,
                Format::Svg => evc_chart::machine::render_svg,
                Format::Html => evc_chart::machine::render_html,
                Format::Dot => {
                    |machine: &_| graph::render_dot(&evc_chart::machine::state_diagram(machine))
                }
                Format::Mermaid => {
                    |machine: &_| graph::render_mermaid(&evc_chart::machine::state_diagram(machine))
                }
                Format::Json | Format::Rust => evc_chart::machine::render_json,
            };
            write(&machine)
        }
    };
    match &arguments.out {
        Some(out) => write(out, &text),
        None => print(&text),
    }
}

/// Parses the value of `--bound`, which is `N` or `VARIABLE=N`.
fn parse_bound(given: &str) -> Outcome<Bound> {
    let (variable, max) = match given.split_once('=') {
        Some((variable, max)) => (Some(variable.trim()).filter(|name| !name.is_empty()), max),
        None => (None, given),
    };
    let max = max.trim().parse().map_err(|_| {
        let message = format!("`--bound {given}` has no number");
        environment_error(message)
            .help("write `--bound 3` for all variables, or `--bound NAME=3` for one")
    })?;
    Ok(Bound { variable: variable.map(str::to_owned), max })
}
