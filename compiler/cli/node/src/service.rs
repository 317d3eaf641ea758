//! Generates the files with which a service manager starts, monitors and restarts the nodes of a
//! configuration.
//!
//! They run the programs that `evc build` makes, with their states on disk. [`Jobs`] run the parts
//! of a search instead.

mod config_map;
mod jobs;
mod kubernetes;
mod quantity;
mod secret;
mod systemd;
mod yaml;

pub use config_map::Size;
pub use jobs::Jobs;
pub use kubernetes::Pods;
pub use quantity::{Quantity, Requests};
pub use secret::shell_quote;
pub use systemd::{HiddenSocket, Units};

/// The port at which the first node serves its metrics.
const METRICS: u16 = 9101;

/// A file to write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct File {
    /// The file name.
    pub name: String,
    /// The content of the file.
    pub text: String,
}

/// Converts the specification's `name` to a DNS label, which is also valid as a name for users,
/// units and directories. For example, `Two_Phase` becomes `two-phase`.
///
/// The name is cut to 40 characters, so that the number of a pod fits after it.
pub fn dns_label(name: &str) -> String {
    let plain = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' };
    let label: String = name.chars().map(plain).take(40).collect();
    let label = label.trim_matches('-');
    if label.starts_with(|c: char| c.is_ascii_alphabetic()) {
        label.to_owned()
    } else {
        format!("evc-{label}").trim_end_matches('-').to_owned()
    }
}
