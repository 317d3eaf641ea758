//! Drafts a mapping for a log.

use evc_base::SourceMap;
use evc_conform::LogSample;

use super::examination::{Settings, load_mapping};
use super::subject::Subject;
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::source;

/// Returns a draft mapping for the user to fill in, which lists the kinds of lines found in
/// `settings.logs`. If `settings` names a mapping, it is only used to locate the objects in the
/// lines.
///
/// # Errors
/// If a log cannot be read, or has no objects.
pub fn propose(deployment: &Deployment, settings: &Settings, host: &dyn Host) -> Result<String> {
    let files = &*deployment.files;
    let subject = Subject::new(deployment, host)?;
    let mapping = load_mapping(files, settings, &subject.model, &mut SourceMap::new())?;
    let mut sample = LogSample::new(&subject.model, &mapping);
    for path in &settings.logs {
        sample.begin_file(path.display().to_string());
        source::for_each_line(files, path, |number, line| {
            sample.add_line(number, line).map_err(|error| {
                Error::input(format!("{}:{}: {}", path.display(), error.number, error.reason))
            })
        })?;
        sample.end_file();
    }
    sample.draft_mapping().ok_or_else(|| {
        Error::input("the log has no key, such as `msg`, that gives the kind of each line").help(
            r"for plain text, give `--map` a file with a line such as `pattern = '(?<host>\S+): (?<msg>.*)'`",
        )
    })
}
