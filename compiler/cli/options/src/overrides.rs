//! The option `--with`, for each command that reads the parameters of a configuration.

use evc_api::{Error, Result, Specification};

/// The values that replace those of a configuration.
#[derive(Clone, Debug, clap::Args)]
pub struct Overrides {
    /// Give a parameter this value instead of the one in the configuration; repeatable
    #[arg(long, value_name = "NAME=VALUE")]
    with: Vec<String>,
}

impl Overrides {
    /// Returns `specification` with the `--with` values set, so that they replace the values in any
    /// configuration.
    ///
    /// # Errors
    /// If an option does not have the form `NAME=VALUE`, or the name is not a parameter.
    pub fn apply(&self, specification: Specification) -> Result<Specification> {
        self.with.iter().try_fold(specification, |specification, given| {
            match given.split_once('=').map(|(name, value)| (name.trim(), value.trim())) {
                Some((name, value)) if !name.is_empty() && !value.is_empty() => {
                    specification.with(name, value)
                }
                _ => Err(Error::environment(format!("`--with {given}` is not a name and a value"))
                    .help("write `--with NAME=VALUE`")),
            }
        })
    }

    /// Whether no value is replaced.
    pub(crate) fn is_empty(&self) -> bool {
        self.with.is_empty()
    }

    /// Returns a copy without the overrides whose parameter name satisfies `is_left_out`.
    pub(crate) fn without_parameters(&self, is_left_out: impl Fn(&str) -> bool) -> Self {
        let stays = |given: &&String| {
            given.split_once('=').is_none_or(|(name, _)| !is_left_out(name.trim()))
        };
        Self { with: self.with.iter().filter(stays).cloned().collect() }
    }
}

/// Makes the argument `--with` require `--config`, for a command whose configuration is otherwise
/// optional.
pub fn requiring_config(with: clap::Arg) -> clap::Arg {
    with.requires("config")
}
