//! Restricts a search to some messages, if the configuration contains `[verify.only]`.
//!
//! Some protocols never end: a consensus protocol starts another round until it succeeds. A search
//! can then cover all states only up to a bound. `[verify.only]` sets this bound: processes send a
//! message only if a condition on its body holds.

use std::sync::{Arc, OnceLock};

use evc_interp::{Message, Messages};
use evc_runtime::text::Spellings;
use evc_runtime::{Effects, Function, Header, Schema, Value};

use crate::{Deployment, DeploymentError};

/// The conditions of `[verify.only]`, which decide whether a message is sent.
pub struct MessageFilter {
    schema: Messages,
    only: Vec<(Header, Function<Value, Value>)>,
    /// Why a condition could not be evaluated for a message, if that has happened.
    failure: OnceLock<String>,
}

impl MessageFilter {
    /// Creates the filter for `deployment`, or returns `None` if it has no conditions and all
    /// messages are sent.
    ///
    /// # Errors
    /// If a condition cannot be used.
    pub fn new(
        deployment: &Deployment,
        schema: Messages,
    ) -> Result<Option<Arc<Self>>, DeploymentError> {
        let only = deployment.only()?;
        Ok((!only.is_empty()).then(|| Arc::new(Self { schema, only, failure: OnceLock::new() })))
    }

    /// Checks that no condition has failed to evaluate so far.
    ///
    /// # Errors
    /// Fails if a condition raised a run-time error for some message.
    pub fn check_no_failure(&self) -> Result<(), DeploymentError> {
        self.failure
            .get()
            .map_or(Ok(()), |failure| Err(DeploymentError::Condition(failure.clone())))
    }

    /// Returns whether `msg` satisfies the condition for its header, if there is one. If the
    /// condition fails at run time, records the error and returns `false`.
    pub fn allows(&self, msg: &Message) -> bool {
        let header = self.schema.header(msg);
        let only = self.only.iter().find(|(known, _)| known == header);
        only.is_none_or(|(_, holds)| match holds.call(self.schema.body(msg)) {
            Ok(holds) => holds != Value::Bool(false),
            Err(fault) => {
                let body = self.schema.body(msg);
                let body = Spellings::of(&self.schema).body(header, &body).to_string();
                let why = format!(
                    "`[verify.only]` has a run-time error on the message `{header} {body}`: {fault}"
                );
                self.failure.get_or_init(|| why);
                false
            }
        })
    }

    /// Removes from `fx` the messages that do not satisfy their conditions.
    pub fn retain_allowed(&self, fx: &mut Effects<Message>) {
        let is_left_out = |msg: &Message| !self.allows(msg);
        if fx.sends().iter().any(|send| is_left_out(&send.msg)) {
            let kept: Vec<_> = fx.drain().filter(|send| !is_left_out(&send.msg)).collect();
            for send in kept {
                fx.send_after(send.delay_ms, send.to, send.msg);
            }
        }
    }
}
