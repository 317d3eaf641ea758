//! What a claim observes in a step of a process.

use std::sync::Arc;

use evc_hir::Expr;
use evc_reference::datum::{Datum, Unseen};
use evc_reference::{Output, Reference};
use evc_runtime::{Loc, Value};

use crate::refused::Refused;

/// A class that a claim observes.
#[derive(Clone, Debug)]
pub struct Observed {
    /// The class, an expression without variables.
    pub class: Arc<Expr>,
    /// Whether the claim uses its values before the event, rather than after it.
    pub before: bool,
}

/// A step of a process, as far as a claim observes it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Seen {
    /// The location of the process.
    pub loc: Loc,
    /// The values of each observed class at the receipt of the message.
    pub values: Vec<Vec<Value>>,
    /// The outputs with headers that the claim observes.
    pub outputs: Vec<Output>,
}

/// An event of a step, with values of the type `T`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Event<T> {
    pub(crate) loc: Loc,
    pub(crate) kind: EventKind,
    /// The values of each observed class.
    pub(crate) values: Vec<Vec<T>>,
}

/// The kinds of event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum EventKind {
    Receipt,
    Output,
    /// An output with a delay, which may leave after later ones.
    Delayed,
}

impl Seen {
    /// The receipt, followed by the outputs.
    pub(crate) fn events(
        &self,
        reference: &Reference,
        observed: &[Observed],
    ) -> Result<Vec<Event<Datum>>, Refused> {
        let refused = |own: &Observed, unseen| match unseen {
            Unseen::Fault(fault) => Refused::new(fault),
            unseen => Refused::at(reference, own.class.span, unseen),
        };
        let received = |(own, values): (&Observed, &Vec<Value>)| {
            let values = values.iter().map(|value| reference.produced(own.class.ty, value));
            values.collect::<Option<_>>().ok_or_else(|| refused(own, Unseen::Function))
        };
        let values = observed.iter().zip(&self.values).map(received).collect::<Result<_, _>>()?;
        let mut events = vec![Event { loc: self.loc, kind: EventKind::Receipt, values }];
        for output in &self.outputs {
            let sent = |own: &Observed| match own.before {
                true => Ok(Vec::new()),
                false => reference.produced_at(&own.class, output).map_err(|why| refused(own, why)),
            };
            let kind = if output.is_delayed { EventKind::Delayed } else { EventKind::Output };
            let values = observed.iter().map(sent).collect::<Result<_, _>>()?;
            events.push(Event { loc: output.to, kind, values });
        }
        Ok(events)
    }
}
