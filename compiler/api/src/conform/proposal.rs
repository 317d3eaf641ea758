//! A first mapping for a log.

use evc_base::SourceMap;
use evc_conform::LogSample;

use super::examination::{Settings, mapping};
use super::subject::Subject;
use crate::deployment::Deployment;
use crate::error::{Error, Result};
use crate::host::Host;
use crate::source;

/// The text of a mapping to fill in, with the kinds of lines that the logs of the settings have. A
/// mapping in the settings only says where the objects are.
///
/// # Errors
/// If a log cannot be read, or has no objects.
pub fn propose(deployment: &Deployment, settings: &Settings, host: &dyn Host) -> Result<String> {
    let files = &*deployment.files;
    let subject = Subject::new(deployment, host)?;
    let mapping = mapping(files, settings, &subject.model, &mut SourceMap::new())?;
    let mut sample = LogSample::new(&subject.model, &mapping);
    for path in &settings.logs {
        sample.begin(path.display().to_string());
        source::lines(files, path, |number, line| {
            sample.line(number, line).map_err(|error| {
                Error::input(format!("{}:{}: {}", path.display(), error.number, error.reason))
            })
        })?;
        sample.end();
    }
    sample.mapping().ok_or_else(|| {
        Error::input("no member of the log can name its lines").help(
            r"for plain text, give `--map` a file with a line such as `pattern = '(?<host>\S+): (?<msg>.*)'`",
        )
    })
}
