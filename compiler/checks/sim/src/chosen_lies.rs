//! Byzantine messages that the caller writes, in a run whose steps the caller chooses.
//!
//! Byzantine nodes share their keys and everything that they have received. They cannot forge a
//! signature: a value that an honest location has signed must have been part of a message to one of
//! them, with the same type.

use std::collections::BTreeSet;

use evc_base::{quoted_list, unknown_name_hint};
use evc_deployment::Deployment;
use evc_hir::Direction;
use evc_liars::{HonestSignatures, Signature};
use evc_runtime::schema::SchemaError;
use evc_runtime::sim::{Step, World};
use evc_runtime::text::{self, TextError};
use evc_runtime::trace::Record;
use evc_runtime::{Header, Loc, Process, Schema, Value};

use crate::error::Outcome;

/// A message from a Byzantine node, as a user writes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lie {
    /// The name of the Byzantine sender.
    pub by: String,
    /// The name of the node that receives the message.
    pub to: String,
    /// The tokens of the header, separated by blanks.
    pub header: String,
    /// The body, as an expression in which `signed n1 5` is a value that `n1` has signed.
    pub body: String,
    /// Whether the sender signs the whole message, as `m'sign` does.
    pub is_signed: bool,
}

/// Why a Byzantine message cannot be sent. Each `help` is a sentence about the possible names.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
#[expect(missing_docs, reason = "the messages show what the fields are")]
pub enum LieError {
    /// The sender is not a Byzantine node.
    #[error("`{name}` is not Byzantine: `--byzantine` names only {liars}")]
    NoLiar { name: String, liars: String },
    /// The receiver is not an honest node.
    #[error("there is no honest node `{name}`: {help}")]
    NoNode { name: String, help: String },
    /// The specification has no such message.
    #[error("no message has the header `{header}`: {help}")]
    NoMessage { header: String, help: String },
    /// The header is that of an action.
    #[error("`{0}` is an action, which cannot be sent: `act` lets a node take it")]
    Action(Header),
    /// The body is not an expression that evaluates to a value.
    #[error("column {} of the body: {}", .0.column, .0.message)]
    NoValue(TextError),
    /// The body does not have the type of the message.
    #[error(transparent)]
    Type(SchemaError),
    /// The body contains this value with the signature of an honest location, but no Byzantine node
    /// has received it.
    #[error(
        "no Byzantine node has received `{0:#}`, and none can forge a signature: first take a step \
         that sends this value to a Byzantine node"
    )]
    Forged(Value),
    /// The body contains this value, which an honest location has signed with a different type.
    #[error(
        "Byzantine nodes have received `{0:#}` only with another type, and a signature covers the \
         type: send it in a message that has the same type"
    )]
    OtherType(Value),
}

/// The Byzantine nodes of a run whose steps the caller chooses.
pub struct Liars<'a> {
    deployment: &'a Deployment,
    signatures: HonestSignatures,
    /// The signatures in the messages that the configuration sends to Byzantine nodes.
    given: Vec<Signature>,
}

impl<'a> Liars<'a> {
    /// Creates the Byzantine nodes of `deployment`, which know the signatures in the initial
    /// messages to them.
    #[doc(hidden)]
    pub fn new(deployment: &'a Deployment, schema: &impl Schema) -> Outcome<Self> {
        let inputs = deployment.without_liars().inputs(schema)?;
        let given = inputs.iter().filter(|(to, _)| deployment.liars.contains(to));
        let signatures = HonestSignatures::new(schema, &deployment.liars);
        let given = given
            .flat_map(|(_, msg)| signatures.learned_from(schema.header(msg), &schema.body(msg)));
        Ok(Self { deployment, given: given.collect(), signatures })
    }

    /// Returns the locations of the Byzantine nodes.
    pub fn locations(&self) -> &[Loc] {
        &self.deployment.liars
    }

    /// Delivers the Byzantine message `lie` to its node at once. `events` are the events that have
    /// led to `world`.
    ///
    /// # Errors
    /// If `lie` is not a valid message, or the Byzantine nodes cannot construct it. Nothing has
    /// changed then.
    pub fn tell<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        lie: &Lie,
        world: &mut World<P, S>,
        events: &[Record],
    ) -> Result<Step, LieError> {
        let by = self.find_byzantine_node(&lie.by)?;
        let to = self.find_honest_node(&lie.to)?;
        let header = self.parse_message_header(&lie.header)?;
        let body = self.evaluate_body(&lie.body)?;
        let schema = world.schema();
        let msg = schema.message(&header, &body).map_err(LieError::Type)?;
        let known = self.known_signatures(events);
        for Signature { value, ty } in self.signatures.required_to_send(&header, &schema.body(&msg))
        {
            let same: Vec<_> = known.iter().filter(|known| known.value == value).collect();
            if same.is_empty() {
                return Err(LieError::Forged(value));
            }
            // A value of no known type has no tag, so nodes accept it as any type.
            if ty.is_some() && same.iter().all(|known| known.ty.is_some() && known.ty != ty) {
                return Err(LieError::OtherType(value));
            }
        }
        let msg = schema.mark(msg, lie.is_signed);
        Ok(world.lie(by, to, msg).expect("the world has each honest node"))
    }

    fn find_byzantine_node(&self, name: &str) -> Result<Loc, LieError> {
        let liars = self.locations();
        liars.iter().copied().find(|liar| liar.name() == name).ok_or_else(|| {
            let names: Vec<_> = liars.iter().map(|liar| liar.name()).collect();
            LieError::NoLiar { name: name.to_owned(), liars: quoted_list(&names) }
        })
    }

    fn find_honest_node(&self, name: &str) -> Result<Loc, LieError> {
        let nodes = || self.deployment.config.internal();
        nodes().find(|node| node.name() == name).ok_or_else(|| {
            let names: Vec<_> = nodes().map(|node| node.name()).collect();
            let help = unknown_name_hint(name, "honest node", "honest nodes", &names);
            LieError::NoNode { name: name.to_owned(), help }
        })
    }

    /// Parses `text` as the header of a declared message. Fails if it is unknown or belongs to an
    /// action.
    fn parse_message_header(&self, text: &str) -> Result<Header, LieError> {
        let header = Header::new(text.split_whitespace());
        let declared = self.deployment.analysis.hir.messages.iter().zip(self.deployment.headers());
        let (actions, messages): (Vec<_>, Vec<_>) =
            declared.partition(|(message, _)| message.direction == Direction::Action);
        if messages.iter().any(|(_, other)| *other == header) {
            return Ok(header);
        }
        if actions.iter().any(|(_, other)| *other == header) {
            return Err(LieError::Action(header));
        }
        let names: Vec<_> = messages.iter().map(|(_, other)| other.to_string()).collect();
        let help = unknown_name_hint(text, "header", "headers", &names);
        Err(LieError::NoMessage { header: text.to_owned(), help })
    }

    /// Evaluates `expression`, the body of a Byzantine message, in which `signed n1 5` is a value
    /// that `n1` has signed.
    fn evaluate_body(&self, expression: &str) -> Result<Value, LieError> {
        // Any signer is accepted here, because `digest` may hide the signed value.
        let signed = |name: &str| (name == "signed").then(|| text::signed(|_| true));
        let meaning = |name: &str| signed(name).or_else(|| self.deployment.config.meaning(name));
        text::eval(expression, &meaning).map_err(LieError::NoValue)
    }

    /// Returns the honestly signed values that the Byzantine nodes have received in `events` or
    /// initially. Values in their own messages count too, because a replayed trace may show in this
    /// way that they know more.
    fn known_signatures(&self, events: &[Record]) -> BTreeSet<Signature> {
        let liars = self.locations();
        let sends = events.iter().flat_map(|event| &event.sends);
        let mut known = BTreeSet::from_iter(self.given.clone());
        for send in sends.filter(|send| liars.contains(&send.to)) {
            known.extend(self.signatures.learned_from(&send.header, &send.value));
        }
        for lie in events.iter().filter(|event| event.liar.is_some()) {
            known.extend(self.signatures.learned_from(&lie.header, &lie.value));
        }
        known
    }
}
