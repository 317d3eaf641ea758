//! `evc fmt`

use std::path::Path;

use evc_base::SourceMap;
use evc_driver::rust::Address;
use evc_driver::{Disk, Loader};

use crate::failure::{Failure, Outcome, environment_error};
use crate::files::write;
use crate::output::{Output, print};

/// Format specifications. Line ends are kept, and the result is UTF-8
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specifications; `-` is standard input, which is formatted to standard output
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,
    /// Change nothing; list the files that are not formatted, and fail if there are any
    #[arg(long)]
    check: bool,
}

/// Formats the files, or with `--check` lists those that are not formatted. A file with syntax
/// errors does not stop the others.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    if let Some(path) = arguments.files.iter().find(|path| Address::parse(path).is_some()) {
        return Err(environment_error(format!(
            "expected a file of evml, found the Rust file `{path}`"
        ))
        .help("leave it out: `evc fmt` does not format the inside of `event_class!`"));
    }
    let mut failed = false;
    for path in &arguments.files {
        let text = Disk.load(path).map_err(environment_error)?;
        let mut sources = SourceMap::new();
        let input = path == "-";
        let name = if input { "<stdin>" } else { path };
        let file = sources.add(name, text.as_str());
        let formatted = match evc_driver::format(&Disk, &sources, file) {
            Ok(formatted) => formatted,
            Err(found) => {
                failed |= output.report(&sources, &found).is_err();
                continue;
            }
        };
        if arguments.check {
            if formatted != text {
                failed = true;
                print(&format!("{name}\n"))?;
            }
        } else if input {
            print(&formatted)?;
        } else if formatted != text {
            write(Path::new(path), &formatted)?;
        }
    }
    if failed { Err(Failure::Reported) } else { Ok(()) }
}
