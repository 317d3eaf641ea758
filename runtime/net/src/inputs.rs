//! The rule that external locations send only inputs.
//!
//! Verification assumes that a client sends only inputs, and no negative number as a `Nat`. So a
//! listener rejects any other message, and a client does not send it, unless the configuration has
//! `only-inputs = false`.

mod naturals;
#[cfg(test)]
mod tests;
pub(crate) mod types;

use evc_base::quoted_list;
use evc_runtime::{Header, Schema};

use self::naturals::Naturals;
use crate::config::{Config, ConfigError};

/// Why an external location must not send a message.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InputError {
    /// The message is internal, or an output.
    #[error("expected an input ({}), found `{header}`", list_inputs(inputs))]
    NoInput {
        /// Its header.
        header: Header,
        /// The headers of the inputs.
        inputs: Vec<Header>,
    },
    /// The message has a negative number where its type has a `Nat`.
    #[error("expected a `Nat` in `{header}`, found {number}")]
    Negative {
        /// Its header.
        header: Header,
        /// The number.
        number: i64,
    },
}

/// Lists the headers of `inputs` for an error message.
fn list_inputs(inputs: &[Header]) -> String {
    let names: Vec<String> = inputs.iter().map(Header::to_string).collect();
    if names.is_empty() { "the specification has none".to_owned() } else { quoted_list(&names) }
}

/// The rule that clients send only inputs, as one location applies it.
pub(crate) struct InputRule {
    is_enforced: bool,
    inputs: Vec<Header>,
    naturals: Naturals,
}

impl InputRule {
    /// Creates the rule from the `only-inputs` setting of `config`.
    ///
    /// # Errors
    /// If the configuration requires the rule, and the schema does not list its inputs.
    pub fn from_config(config: &Config, schema: &impl Schema) -> Result<Self, ConfigError> {
        let inputs = schema.inputs();
        if config.only_inputs && inputs.is_none() {
            return Err(ConfigError::WithoutInputs { file: config.file.clone() });
        }
        Ok(Self {
            is_enforced: config.only_inputs,
            inputs: inputs.into_iter().flatten().cloned().collect(),
            naturals: Naturals::from_schema(schema, &config.type_parameters),
        })
    }

    /// Checks that an external location may send `msg`, if the configuration requires the rule.
    pub fn enforce<S: Schema>(&self, schema: &S, msg: &S::Msg) -> Result<(), InputError> {
        if self.is_enforced { self.check(schema, msg) } else { Ok(()) }
    }

    /// Checks that an initial message has no negative `Nat`, if the configuration requires the
    /// rule. An initial message need not be an input, because `evc verify` reads it, too.
    pub fn enforce_initial<S: Schema>(&self, schema: &S, msg: &S::Msg) -> Result<(), InputError> {
        if self.is_enforced { self.check_naturals(schema, msg) } else { Ok(()) }
    }

    /// Checks that `msg` is an input without a negative `Nat`, regardless of the configuration.
    pub fn check<S: Schema>(&self, schema: &S, msg: &S::Msg) -> Result<(), InputError> {
        let header = schema.header(msg);
        if !self.inputs.contains(header) {
            let inputs = self.inputs.clone();
            return Err(InputError::NoInput { header: header.clone(), inputs });
        }
        self.check_naturals(schema, msg)
    }

    /// Checks that `msg` has no negative number where its type has a `Nat`.
    fn check_naturals<S: Schema>(&self, schema: &S, msg: &S::Msg) -> Result<(), InputError> {
        let header = schema.header(msg);
        match self.naturals.find_negative(header, || schema.body(msg)) {
            Some(number) => Err(InputError::Negative { header: header.clone(), number }),
            None => Ok(()),
        }
    }
}
