//! The rule that external locations send only inputs.
//!
//! Verdicts assume that a client sends no other message, and no negative number as a `Nat`. With
//! `only-inputs = true` in the configuration, a listener refuses such a message, and a client does
//! not send it. Without the key, a listener accepts it and warns once. The rule is no part of the
//! handshake or of a data folder, so the nodes of a cluster can adopt it one by one.

mod naturals;
#[cfg(test)]
mod tests;

use std::sync::atomic::{AtomicBool, Ordering};

use evc_base::listed;
use evc_runtime::{Header, Loc, Schema};
use tracing::warn;

use self::naturals::Naturals;
use crate::config::{Config, ConfigError};

/// Why an external location must not send a message.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InputError {
    /// The message is internal, or an output.
    #[error("expected an input ({}), found `{header}`", names(inputs))]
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

fn names(inputs: &[Header]) -> String {
    let names: Vec<String> = inputs.iter().map(Header::to_string).collect();
    if names.is_empty() { "the specification has none".to_owned() } else { listed(&names) }
}

/// The reaction to a message that breaks the rule.
enum Reaction {
    Accept,
    /// One warning. The flag records that it has been logged.
    Warn(AtomicBool),
    Refuse,
}

/// The rule at one location.
pub(crate) struct InputRule {
    reaction: Reaction,
    inputs: Vec<Header>,
    naturals: Naturals,
}

impl InputRule {
    /// The rule that a configuration sets.
    ///
    /// # Errors
    /// If the configuration requires the rule, and the schema does not list its inputs.
    pub fn of(config: &Config, schema: &impl Schema) -> Result<Self, ConfigError> {
        let inputs = schema.inputs();
        let reaction = match (config.only_inputs, &inputs) {
            (Some(true), Some(_)) => Reaction::Refuse,
            (Some(true), None) => {
                return Err(ConfigError::WithoutInputs { file: config.file.clone() });
            }
            (None, Some(_)) => Reaction::Warn(AtomicBool::new(false)),
            (None, None) | (Some(false), _) => Reaction::Accept,
        };
        Ok(Self {
            reaction,
            inputs: inputs.into_iter().flatten().cloned().collect(),
            naturals: Naturals::of(schema, &config.type_parameters),
        })
    }

    /// Checks a message that the location `at` receives from the client `from`.
    #[inline]
    pub fn admit<S: Schema>(
        &self,
        at: Loc,
        from: Loc,
        schema: &S,
        msg: &S::Msg,
    ) -> Result<(), InputError> {
        if let Reaction::Warn(has_warned) = &self.reaction
            && !has_warned.load(Ordering::Relaxed)
            && let Err(error) = self.check(schema, msg)
            && !has_warned.swap(true, Ordering::Relaxed)
        {
            warn!(
                "{at}: a message from the client {from} is accepted, although verdicts exclude \
                 it: {error}; `only-inputs = true` in the configuration refuses such messages"
            );
        }
        self.enforce(schema, msg)
    }

    /// Checks a message of an external location, if the configuration requires the rule.
    pub fn enforce<S: Schema>(&self, schema: &S, msg: &S::Msg) -> Result<(), InputError> {
        match self.reaction {
            Reaction::Refuse => self.check(schema, msg),
            Reaction::Accept | Reaction::Warn(_) => Ok(()),
        }
    }

    /// Checks the numbers in an initial message, if the configuration requires the rule. Such a
    /// message need not be an input, because `evc verify` reads it, too.
    pub fn enforce_initial<S: Schema>(&self, schema: &S, msg: &S::Msg) -> Result<(), InputError> {
        match self.reaction {
            Reaction::Refuse => self.check_numbers(schema, msg),
            Reaction::Accept | Reaction::Warn(_) => Ok(()),
        }
    }

    /// Checks a message, whatever the configuration says.
    pub fn check<S: Schema>(&self, schema: &S, msg: &S::Msg) -> Result<(), InputError> {
        let header = schema.header(msg);
        if !self.inputs.contains(header) {
            let inputs = self.inputs.clone();
            return Err(InputError::NoInput { header: header.clone(), inputs });
        }
        self.check_numbers(schema, msg)
    }

    fn check_numbers<S: Schema>(&self, schema: &S, msg: &S::Msg) -> Result<(), InputError> {
        let header = schema.header(msg);
        match self.naturals.negative(header, || schema.body(msg)) {
            Some(number) => Err(InputError::Negative { header: header.clone(), number }),
            None => Ok(()),
        }
    }
}
