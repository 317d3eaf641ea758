//! `evc explain`

use evc_api::{Error, Result};
use evc_driver::explain;

/// The page of a diagnostic code; without a code, the list of all codes.
///
/// # Errors
/// If there is no such code.
pub fn text(code: Option<&str>) -> Result<String> {
    match code.map(explain::page) {
        None => Ok(explain::list()),
        Some(Ok(page)) => Ok(page.to_owned()),
        Some(Err(unknown)) => Err(Error::input(&unknown).help(unknown.help())),
    }
}
