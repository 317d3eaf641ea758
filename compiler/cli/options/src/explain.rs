//! `evc explain`

use evc_api::{Error, Result};
use evc_driver::explain;

/// Returns the explanation of the diagnostic `code`, or the list of all codes if it is `None`.
///
/// # Errors
/// If there is no such code.
pub fn explanation_text(code: Option<&str>) -> Result<String> {
    match code.map(explain::explanation_page) {
        None => Ok(explain::list_codes()),
        Some(Ok(page)) => Ok(page.to_owned()),
        Some(Err(unknown)) => Err(Error::input(&unknown).help(unknown.help())),
    }
}
