//! `evc history`: decides whether histories of calls are linearizable.

use std::ffi::OsStr;
use std::path::PathBuf;

use evc_api::history::{self, Object, Settings};
use evc_api::{Answer, Disk};

use crate::failure::{Outcome, environment_error, outcome_of_answer};
use crate::files::write;
use crate::output::print;
use crate::overwrite::Inputs;
use crate::terminal;

/// Check that a history, as Jepsen records it, is linearizable
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The object that the clients call
    object: Kind,
    /// The histories, each as EDN, as JSON or as Jepsen's log; `-` for standard input
    #[arg(value_name = "HISTORY", required = true)]
    files: Vec<PathBuf>,
    /// Whether values have the form `[KEY VALUE]` [default: what the calls show]
    #[arg(long)]
    keys: Option<Keys>,
    /// The first value of each register or string, in EDN [default: nil, or "" for kv]
    #[arg(long, value_name = "VALUE", allow_negative_numbers = true)]
    initial: Option<String>,
    /// Draw the calls of the first violation to a .svg file
    #[arg(long, value_name = "OUT")]
    chart: Option<PathBuf>,
    /// Print each report as one line of JSON
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum Kind {
    /// Registers, with `:read`, `:write` and `:cas`
    Register,
    /// A store of strings, with `:get`, `:put` and `:append`
    Kv,
    /// A first-in, first-out queue, with `:enqueue` and `:dequeue`
    Queue,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
enum Keys {
    Yes,
    No,
}

/// Checks each history, and prints its result.
pub fn run(arguments: &Arguments) -> Outcome {
    let object = match arguments.object {
        Kind::Register => Object::Register,
        Kind::Kv => Object::Store,
        Kind::Queue => Object::Queue,
    };
    let mut settings = Settings::default();
    settings.has_keys_in_values = arguments.keys.map(|keys| keys == Keys::Yes);
    settings.initial.clone_from(&arguments.initial);
    let mut chart = arguments.chart.as_ref();
    if let Some(path) = chart.filter(|path| path.extension() != Some(OsStr::new("svg"))) {
        return Err(environment_error(format!(
            "a picture of calls ends in .svg, not `{}`",
            path.display()
        )));
    }
    Inputs::default().with_files(&arguments.files).check_outputs(chart)?;
    let mut answer = Answer::Yes;
    for file in &arguments.files {
        let report = history::check(&Disk, object, file, &settings)?;
        print(&if arguments.json {
            report.json()
        } else {
            report.text(&terminal::report_style())
        })?;
        if let Some((path, picture)) = chart.and_then(|path| Some((path, report.picture()?))) {
            write(path, &picture)?;
            chart = None;
        }
        answer = answer.max(report.answer());
    }
    outcome_of_answer(answer)
}
