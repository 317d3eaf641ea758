//! Steps a compiled process together with the reference interpreter, and compares the two.

use std::fmt::{self, Display, Formatter};
use std::sync::Arc;

use evc_claims::Observed;
use evc_hir::Selection;
use evc_lower::observe;
use evc_reference::Reference;
use evc_reference::observing::{Fuel, ObservedClass, Observing};
use evc_runtime::value::Msg;
use evc_runtime::{Effects, Fault, Header, Loc, Process, Schema, Send, Value};

use crate::system::sent::{Sent, message_content, quote_list};

/// The maximum number of messages that the report of a miscompilation lists.
const LISTED_MAX: usize = 200;

/// A run of one process in which a compiled program differs from the reference interpreter.
#[derive(Clone, Debug)]
pub struct Miscompilation {
    /// The location of the process.
    pub loc: Loc,
    /// The messages that it receives, in order.
    pub received: Vec<Msg>,
    /// The difference in the last step, or after it.
    pub difference: Difference,
}

/// What each of the two engines did, as a verb phrase such as "has halted".
#[derive(Clone, Debug)]
pub struct Difference {
    /// The behaviour of the compiled program.
    pub compiled: String,
    /// The behaviour that the language defines.
    pub defined: String,
}

/// The reference interpreter for a program, with the classes that the program observes.
#[derive(Clone)]
pub(crate) struct Definition {
    pub(crate) reference: Reference,
    /// The observed classes, in the order of their messages.
    pub(crate) observed: Arc<[Observed]>,
}

/// A compiled process and its reference process, after both have handled the same messages.
#[derive(Clone)]
pub(crate) struct Lockstep<P> {
    /// `None` if the program has no process at the location.
    pub(crate) compiled: Option<P>,
    defined: Observing,
    definition: Definition,
}

/// The messages on which both engines agree, or their difference. Once the fuel is spent, a
/// difference is meaningless.
type Compared<M> = Result<Vec<Send<M>>, Difference>;

impl<P: Process> Lockstep<P> {
    /// Pairs the initial compiled process at `loc` with a new reference process.
    pub(crate) fn new(
        loc: Loc,
        compiled: Option<P>,
        definition: &Definition,
    ) -> Result<Self, Difference> {
        let Definition { reference, observed } = definition;
        let class =
            |observed: &Observed| reference.observed_class(&observed.class, observed.before);
        let classes: Result<Arc<[ObservedClass]>, Fault> = observed.iter().map(class).collect();
        let defined = classes.and_then(|classes| Observing::new(reference, loc, classes));
        let defined = defined.map_err(|fault| Difference::of_faults(None, Some(&fault)))?;
        let both = Self { compiled, defined, definition: definition.clone() };
        both.compare_halting().map(|()| both)
    }

    /// Delivers `msg` to both processes, compares the results, and returns the messages that they
    /// send. The reference process goes first, so that its fuel also bounds the step of the
    /// compiled process.
    pub(crate) fn step<S: Schema<Msg = P::Msg>>(
        &mut self,
        schema: &S,
        msg: P::Msg,
        fuel: &mut Fuel,
    ) -> Compared<P::Msg> {
        let defined = self.defined.receive(message_content(schema, &msg), fuel);
        if fuel.is_spent() {
            return Ok(Vec::new());
        }
        let mut fx = Effects::new();
        let process = self.compiled.as_mut().filter(|process| !process.halted());
        let compiled = process.map_or(Ok(()), |process| process.step(msg, &mut fx));
        let Some(produced) = compare_outcomes(compiled, defined)? else { return Ok(Vec::new()) };
        let (observations, sends): (Vec<_>, Vec<_>) =
            fx.drain().partition(|send| observed_class_index(schema.header(&send.msg)).is_some());
        let instructions: Vec<_> = produced.instructions.into_iter().map(Sent::from).collect();
        compare_lists("sends", &comparable_sends(schema, &sends), &instructions)?;
        for (number, values) in produced.values.into_iter().enumerate() {
            let is_of_class = |send: &&Send<P::Msg>| {
                observed_class_index(schema.header(&send.msg)) == Some(number)
            };
            let compiled = observations.iter().filter(is_of_class);
            let compiled = compiled.map(|send| schema.body(&send.msg)).collect();
            values.map_or(Ok(()), |values| self.compare_values(number, compiled, &values))?;
        }
        self.compare_halting().map(|()| sends)
    }

    /// Compares the actions that the two processes enable, and returns them if they agree.
    pub(crate) fn compare_offers<S: Schema<Msg = P::Msg>>(
        &self,
        schema: &S,
        fuel: &mut Fuel,
    ) -> Compared<P::Msg> {
        let defined = self.defined.offers(fuel);
        if fuel.is_spent() {
            return Ok(Vec::new());
        }
        let mut fx = Effects::new();
        let process = self.compiled.as_ref().filter(|process| !process.halted());
        let compiled = process.map_or(Ok(()), |process| process.offer(&mut fx));
        let Some(defined) = compare_outcomes(compiled, defined)? else { return Ok(Vec::new()) };
        let defined: Vec<_> = defined.into_iter().map(Sent::from).collect();
        compare_lists("then offers", &comparable_sends(schema, fx.sends()), &defined)?;
        Ok(fx.drain().collect())
    }

    /// Compares the values that both engines produce for the observed class with index `number`,
    /// ignoring their order.
    fn compare_values(
        &self,
        number: usize,
        mut compiled: Vec<Value>,
        defined: &[Value],
    ) -> Result<(), Difference> {
        let Observed { class, selection, .. } = &self.definition.observed[number];
        let mut defined: Vec<_> =
            defined.iter().map(|value| project_value(value, selection)).collect();
        compiled.sort();
        defined.sort();
        if compiled == defined {
            return Ok(());
        }
        let site = self.definition.reference.site(class.span);
        compare_lists(&format!("lets the class at {site} produce"), &compiled, &defined)
    }

    /// Checks that the compiled process has not halted too early: it would get no more messages.
    fn compare_halting(&self) -> Result<(), Difference> {
        if self.compiled.as_ref().is_none_or(Process::halted) && !self.defined.has_halted() {
            Err(Difference { compiled: "has halted".into(), defined: "goes on".into() })
        } else {
            Ok(())
        }
    }
}

impl Difference {
    /// Describes a difference in which only one engine fails at run time.
    pub(crate) fn of_faults(compiled: Option<&Fault>, defined: Option<&Fault>) -> Self {
        let describe = |fault: Option<&Fault>| match fault {
            Some(fault) => format!("has the fault `{fault}`"),
            None => "has no fault".to_owned(),
        };
        Self { compiled: describe(compiled), defined: describe(defined) }
    }
}

/// Returns the result of the reference interpreter if both engines succeed, `None` if both fail,
/// and a difference otherwise. The errors are not compared, because the language leaves open which
/// of several errors an event reports.
pub(crate) fn compare_outcomes<T>(
    compiled: Result<(), Fault>,
    defined: Result<T, Fault>,
) -> Result<Option<T>, Difference> {
    match (compiled, defined) {
        (Ok(()), Ok(defined)) => Ok(Some(defined)),
        (Err(_), Err(_)) => Ok(None),
        (compiled, defined) => {
            Err(Difference::of_faults(compiled.as_ref().err(), defined.as_ref().err()))
        }
    }
}

/// Returns a difference unless the two lists are equal. `verb` says what a process does with the
/// elements, such as "sends".
pub(crate) fn compare_lists<T: PartialEq + Display>(
    verb: &str,
    compiled: &[T],
    defined: &[T],
) -> Result<(), Difference> {
    if compiled == defined {
        return Ok(());
    }
    let describe = |list| format!("{verb} {}", quote_list(list));
    Err(Difference { compiled: describe(compiled), defined: describe(defined) })
}

/// Converts `sends` to a form that can be compared across engines.
pub(crate) fn comparable_sends<S: Schema>(schema: &S, sends: &[Send<S::Msg>]) -> Vec<Sent> {
    sends.iter().map(|send| Sent::from_send(schema, send)).collect()
}

/// If `header` belongs to an observation, returns the index of the observed class.
fn observed_class_index(header: &Header) -> Option<usize> {
    let [first, number] = header.tokens() else { return None };
    let number = || number.as_str().parse().expect("the header of an observation has a number");
    (first.as_str() == observe::HEADER).then(number)
}

/// Returns `value` with every part that `selection` does not select replaced by `()`.
fn project_value(value: &Value, selection: &Selection) -> Value {
    match (selection, value) {
        (Selection::Whole, _) => value.clone(),
        (Selection::Nothing, _) => Value::Unit,
        (Selection::Fields(selections), Value::Record(record)) => {
            let fields = record.values().iter().zip(selections);
            record.fields().with(fields.map(|(value, selection)| project_value(value, selection)))
        }
        (Selection::Fields(_), _) => panic!("only records have fields"),
    }
}

/// Prints the received messages, one per line, followed by the difference.
impl Display for Miscompilation {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { loc, received, difference: Difference { compiled, defined } } = self;
        writeln!(f, "The compiled program differs from the reference interpreter at {loc}.")?;
        let skipped = received.len().saturating_sub(LISTED_MAX);
        if skipped > 0 {
            writeln!(f, "     {loc} receives {skipped} earlier messages")?;
        }
        for (step, Msg { header, body, authentic }) in (1..).zip(received).skip(skipped) {
            let signed = if *authentic { ", signed" } else { "" };
            if *header == Header::boot() {
                writeln!(f, "{step:>3}. {loc} boots")?
            } else {
                writeln!(f, "{step:>3}. {loc} receives {header} {body}{signed}")?
            }
        }
        let when = if received.is_empty() { "Before the first step" } else { "In the last step" };
        writeln!(
            f,
            "{when},\n  the program {compiled}, but\n  the reference interpreter {defined}."
        )?;
        writeln!(f, "This is a bug in evc: please report it with the specification and this run.")
    }
}
