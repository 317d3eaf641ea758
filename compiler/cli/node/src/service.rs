//! Files with which a service manager starts the nodes of a configuration, watches them, and starts
//! them again.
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
pub use secret::shell_word;
pub use systemd::{HiddenSocket, Units};

/// The port at which the first node serves its metrics.
const METRICS: u16 = 9101;

/// A file to write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct File {
    /// Its name.
    pub name: String,
    /// Its text.
    pub text: String,
}

/// The name of a specification as a DNS label, which is also a name for users, units and folders.
///
/// It has at most 40 characters, so that the numbers of pods fit behind it.
pub fn label(name: &str) -> String {
    let plain = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' };
    let label: String = name.chars().map(plain).take(40).collect();
    let label = label.trim_matches('-');
    match label.starts_with(|c: char| c.is_ascii_alphabetic()) {
        true => label.to_owned(),
        false => format!("evc-{label}").trim_end_matches('-').to_owned(),
    }
}
