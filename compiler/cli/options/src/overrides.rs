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
    /// The specification whose configurations have these values.
    ///
    /// # Errors
    /// If an option is not a name with a value, or the name is not that of a parameter.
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

    /// The same without the values of some parameters.
    pub(crate) fn without(&self, is_left_out: impl Fn(&str) -> bool) -> Self {
        let stays = |given: &&String| {
            given.split_once('=').is_none_or(|(name, _)| !is_left_out(name.trim()))
        };
        Self { with: self.with.iter().filter(stays).cloned().collect() }
    }
}

/// Lets `--with` require `--config`, in a command that otherwise may read no configuration.
pub fn requiring_config(with: clap::Arg) -> clap::Arg {
    with.requires("config")
}
