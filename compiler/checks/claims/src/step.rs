//! The values that a claim observes in one step of a process.

use std::sync::Arc;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Expr, Selection};
use evc_reference::datum::{Datum, Universe, Unseen};
use evc_reference::{Output, Reference};
use evc_runtime::{Loc, Value};

use crate::refused::Refused;

/// A class that a claim observes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Observed {
    /// The class, an expression without variables. The reference interpreter has
    /// [adopted](Reference::adopt) it.
    pub class: Arc<Expr>,
    /// Whether the claim uses the values of the class before the event, rather than after it.
    pub before: bool,
    /// The parts of the class's values that the claim reads.
    pub selection: Selection,
}

impl Observed {
    /// Returns the observation of all parts of the values that `class` has after each event.
    pub fn whole(reference: &Reference, class: Expr) -> Self {
        Self { class: reference.adopt(class), before: false, selection: Selection::Whole }
    }

    /// Returns the type of the values of the class.
    fn value_type(&self, reference: &Reference) -> TyId {
        let View::Con(Con::Class, [ty]) = reference.hir().types.view(self.class.ty) else {
            panic!("the type checker accepts only classes here");
        };
        *ty
    }

    /// Returns the values that the class produces at `outputs`. Unknown values are skipped, since
    /// the claim is rejected in that case.
    pub fn values_at_outputs(&self, reference: &Reference, outputs: &[Output]) -> Vec<Value> {
        let values = outputs.iter().flat_map(|output| reference.produced_at(&self.class, output));
        let exported =
            |value: Datum| reference.exported(&value, self.value_type(reference), self.class.span);
        values.flatten().filter_map(exported).collect()
    }

    /// Adds the selected parts of `value`, a value of the class, to the values that occur in
    /// `universe`.
    pub(crate) fn add_to_universe(
        &self,
        universe: &mut Universe,
        reference: &Reference,
        value: &Datum,
    ) {
        let mut left = vec![(&self.selection, self.value_type(reference), value.clone())];
        while let Some((selection, ty, value)) = left.pop() {
            match selection {
                Selection::Nothing => {}
                Selection::Whole => universe.add_value(reference, ty, &value),
                Selection::Fields(selections) => {
                    let values = value.parts().expect("only records have fields");
                    let fields = selections.iter().zip(field_types(reference, ty)).zip(values);
                    left.extend(fields.map(|((selection, ty), value)| (selection, *ty, value)));
                }
            }
        }
    }
}

fn field_types(reference: &Reference, record: TyId) -> &[TyId] {
    let View::Con(Con::Record(_), types) = reference.hir().types.view(record) else {
        panic!("only records have fields");
    };
    types
}

/// Returns `value` with `()` in place of each part that `selection` omits, or `None` if the
/// selected parts contain a function.
fn keep_selected_parts(
    reference: &Reference,
    ty: TyId,
    selection: &Selection,
    value: &Value,
) -> Option<Datum> {
    match (selection, value) {
        (Selection::Nothing, _) => Some(Datum::unit()),
        (Selection::Whole, _) => reference.datum(ty, value),
        (Selection::Fields(selections), Value::Record(record)) => {
            let fields = selections.iter().zip(field_types(reference, ty)).zip(record.values());
            let values = fields.map(|((selection, ty), value)| {
                keep_selected_parts(reference, *ty, selection, value)
            });
            Some(Datum::record(reference.fields(ty), values.collect::<Option<Vec<_>>>()?))
        }
        (Selection::Fields(_), _) => panic!("only records have fields"),
    }
}

/// A step of a process, as far as a claim observes it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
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
    /// Returns the events of the step with the values of the `observed` classes: the receipt,
    /// followed by the outputs.
    pub(crate) fn events(
        &self,
        reference: &Reference,
        observed: &[Observed],
    ) -> Result<Vec<Event<Datum>>, Refused> {
        let refused = |observed: &Observed, unseen| match unseen {
            Unseen::Fault(fault) => Refused::new(fault),
            unseen => Refused::at(reference, observed.class.span, unseen),
        };
        let received = |(observed, values): (&Observed, &Vec<Value>)| {
            let ty = observed.value_type(reference);
            let values = values
                .iter()
                .map(|value| keep_selected_parts(reference, ty, &observed.selection, value));
            values.collect::<Option<_>>().ok_or_else(|| refused(observed, Unseen::Function))
        };
        let values = observed.iter().zip(&self.values).map(received).collect::<Result<_, _>>()?;
        let mut events = vec![Event { loc: self.loc, kind: EventKind::Receipt, values }];
        for output in &self.outputs {
            let sent = |observed: &Observed| {
                if observed.before {
                    Ok(Vec::new())
                } else {
                    reference
                        .produced_at(&observed.class, output)
                        .map_err(|why| refused(observed, why))
                }
            };
            let kind = if output.is_delayed { EventKind::Delayed } else { EventKind::Output };
            let values = observed.iter().map(sent).collect::<Result<_, _>>()?;
            events.push(Event { loc: output.to, kind, values });
        }
        Ok(events)
    }
}
