//! Counterexamples to induction, with as few processes and messages as possible.

use std::io;
use std::slice::from_ref;

use evc_ir::{MessageId, Ty};
use evc_solver::{Change, Counterexample, Row};

use crate::claim::{Section, Translation};
use crate::induction::method::{Attempt, selection, triggers};
use crate::induction::obligation::Condition;
use crate::induction::{Failure, Induction};
use crate::logic::query::{Answer, Effort, Query};
use crate::logic::term::{Term, Variable, variable_names};
use crate::logic::value::Value;
use crate::proof::model::Model;
use crate::proof::parameters::{Reading, parameter_readings};
use crate::symbolic::effects::Send;
use crate::theory::state::Step;

/// The maximum number of earlier messages of one kind that are listed.
const EARLIER_MAX: usize = 3;

/// The maximum number of nodes of a map that are listed, besides the one that takes the step.
const NODES_MAX: usize = 6;

/// A row whose terms the solver has still to evaluate.
struct PendingRow {
    name: String,
    ty: Ty,
    terms: Vec<Term>,
}

impl PendingRow {
    /// Builds the row by reading the next values from `model`, one for each term.
    fn read_row(&self, model: &mut Model<'_, '_>) -> Row {
        let values = self.terms.iter().map(|_| model.format_next_value(&self.ty)).collect();
        Row { name: self.name.clone(), values }
    }
}

/// A message: whether it exists, its body and its destination.
type PendingMessage = [PendingRow; 3];

/// The messages that were sent or received before a step.
#[derive(Default)]
struct Earlier {
    sent: Vec<PendingMessage>,
    received: Vec<PendingMessage>,
}

impl Earlier {
    /// Reads the next values from `model`, and returns a description of each earlier message.
    fn describe_messages(&self, model: &mut Model<'_, '_>) -> Vec<String> {
        let mut texts = describe_existing_messages(&self.sent, model);
        for received in describe_existing_messages(&self.received, model) {
            let text = format!("{received}, and received");
            // A received input has no matching send, because no process sends inputs.
            match texts.iter_mut().find(|sent| **sent == received) {
                Some(sent) => *sent = text,
                None => texts.push(text),
            }
        }
        texts
    }
}

impl Induction<'_, '_> {
    /// Returns the query whose models demonstrate `failure`, and the attempt that built the query.
    pub(crate) fn failed_query(&mut self, failure: &Failure) -> (Query, &'static dyn Attempt) {
        let has_stable = self.candidates.iter().any(|it| matches!(it.section, Section::Stable(_)));
        let attempt = if has_stable { triggers::SECTION } else { selection::MODEL };
        (
            self.build_query(
                failure.candidate,
                failure.condition,
                &failure.premises,
                attempt,
                false,
            ),
            attempt,
        )
    }

    /// Builds a counterexample for `failure`, with as few processes and messages as possible.
    /// `named` contains the variables of the failed candidate with their names in the
    /// specification.
    pub(crate) fn build_counterexample(
        &mut self,
        failure: &Failure,
        translation: &Translation,
        named: &[Named],
        nodes: Option<&Nodes>,
    ) -> io::Result<Counterexample> {
        let (mut query, attempt) = self.failed_query(failure);
        let unknown = self
            .theory
            .context
            .symbols
            .abstracted_spans_in(query.facts.iter().chain(query.goal_premise()));
        let Condition::Consecution(index) = failure.condition else {
            return Ok(Counterexample { message: None, change: None, unknown });
        };
        let step = &self.transitions.steps[index];
        let message = step.message.map(|id| &self.theory.context.system[id]);
        let name = message.map_or("boot", |message| &message.name).to_owned();

        let mut known = vec![(Ty::Loc, step.loc.clone())];
        known.extend(message.map(|it| it.ty.clone()).zip(step.body.clone()));
        known.extend(named.iter().map(|it| (it.ty.clone(), it.term.clone())));
        let readings = parameter_readings(self.theory, &query, &known);

        let mut locations = vec![step.loc.clone()];
        locations.extend(named.iter().filter(|it| it.ty == Ty::Loc).map(|it| it.term.clone()));
        if let Some(nodes) = nodes {
            self.enumerate_nodes(nodes, &mut query, &mut locations, attempt.effort())?;
        }
        let body = message.zip(step.body.clone()).map(|(message, body)| PendingRow {
            name: String::new(),
            ty: message.ty.clone(),
            terms: vec![body],
        });
        let groups = [
            vec![PendingRow { name: String::new(), ty: Ty::Loc, terms: locations.clone() }],
            body.into_iter().collect(),
            self.location_parameter_rows(&locations),
            self.state_variable_rows(None, &locations),
            self.state_variable_rows(Some(step), &locations),
            self.constant_rows(named),
        ];
        let sends: Vec<_> =
            step.sends.iter().map(|send| self.declare_sent_message(send, &mut query)).collect();
        let pending = groups.iter().flatten().chain(sends.iter().flatten());
        query.requested = pending.flat_map(|row| row.terms.clone()).collect();
        query.requested.extend(readings.iter().flat_map(Reading::terms));

        let mut others = 0;
        let query = loop {
            let narrowed = self.with_few_processes(&query, &locations, others);
            if others + 1 == locations.len()
                || self.may_be_satisfiable(&narrowed, attempt.effort())?
            {
                break narrowed;
            }
            others += 1;
        };
        let (narrowed, earlier) = self.with_few_messages(&query, translation, attempt.effort())?;
        let none = Earlier::default();

        // Only a model that the solver has checked is certain to satisfy the assumptions.
        let tries = [
            (&narrowed, &earlier, Effort::MACROS),
            (&query, &none, Effort::MBQI),
            (&narrowed, &earlier, attempt.effort()),
            (&query, &none, attempt.effort()),
        ];
        for (query, earlier, effort) in tries {
            let values = match query.solve(self.solver, &self.theory.context.symbols, effort)? {
                Answer::Model { values, is_certain }
                    if is_certain || effort == attempt.effort() =>
                {
                    values
                }
                _ => continue,
            };
            let mut model = Model::new(&self.theory.context, &values);
            let rows =
                groups.each_ref().map(|all| all.iter().map(|it| it.read_row(&mut model)).collect());
            let mut change = Change {
                sends: describe_existing_messages(&sends, &mut model),
                ..change_from_rows(rows)
            };
            for row in readings.iter().map(|reading| reading.read_row(&mut model)) {
                // Different terms may have the same value.
                if !change.variables.contains(&row) {
                    change.variables.push(row);
                }
            }
            change.earlier = earlier.describe_messages(&mut model);
            return Ok(Counterexample { message: Some(name), change: Some(change), unknown });
        }
        Ok(Counterexample { message: Some(name), change: None, unknown })
    }

    /// Returns whether the solver fails to prove `query` unsatisfiable with the given `effort`.
    fn may_be_satisfiable(&mut self, query: &Query, effort: Effort) -> io::Result<bool> {
        let query = Query { requested: Vec::new(), ..query.clone() };
        let answer = query.solve(self.solver, &self.theory.context.symbols, effort)?;
        Ok(!matches!(answer, Answer::Unsat(_)))
    }

    /// Adds as few constants as possible to `locations`, and adds to `query` the constraint that
    /// every node is one of `locations`. Changes nothing if the failure needs too many nodes.
    fn enumerate_nodes(
        &mut self,
        Nodes { node, is_node }: &Nodes,
        query: &mut Query,
        locations: &mut Vec<Term>,
        effort: Effort,
    ) -> io::Result<()> {
        let mut others = Vec::new();
        while others.len() <= NODES_MAX {
            let listed = locations.iter().chain(variable_names(&others));
            let is_listed = Term::any(listed.map(|location| node.name.equals(location)));
            let mut bounded = query.clone();
            bounded.facts.push(Term::forall(from_ref(node), &is_node.implies(&is_listed)));
            bounded.constants.extend(others.iter().cloned());
            if self.may_be_satisfiable(&bounded, effort)? {
                *query = bounded;
                locations.extend(variable_names(&others).cloned());
                break;
            }
            others.push(self.theory.context.fresh_variable("node", &Ty::Loc));
        }
        Ok(())
    }

    /// Returns `query` with the added constraint that `locations` take at most `others` values that
    /// differ from the first location.
    fn with_few_processes(&mut self, query: &Query, locations: &[Term], others: usize) -> Query {
        let context = &mut self.theory.context;
        let chosen: Vec<_> =
            (0..others).map(|_| context.fresh_variable("process", &Ty::Loc)).collect();
        let is_chosen = |location: &Term| {
            Term::any(
                variable_names(&chosen)
                    .chain(locations.first())
                    .map(|process| location.equals(process)),
            )
        };
        let mut query = query.clone();
        query.facts.extend(locations.iter().map(is_chosen));
        query.constants.extend(chosen);
        query
    }

    /// Returns `query` constrained so that as few messages as possible were sent and received
    /// before the step, together with the rows for those messages. The query requests their terms
    /// after all other terms.
    fn with_few_messages(
        &mut self,
        query: &Query,
        translation: &Translation,
        effort: Effort,
    ) -> io::Result<(Query, Earlier)> {
        let needed = self.theory.context.symbols.symbols_needed_by(query.terms());
        let before = &self.transitions.before;
        let mut query = query.clone();
        let mut earlier = Earlier::default();
        for id in self.theory.declared_messages() {
            let sent = &before.sent[id.index()];
            if needed.contains_symbol_of(&Term::new(sent)) {
                earlier.sent.extend(self.enumerate_messages(id, sent, &mut query, effort)?);
            }
        }
        for id in self.theory.declared_messages() {
            if let Some(class) = translation.base_with_history(id) {
                let received = &before.observed[class];
                earlier.received.extend(self.enumerate_messages(id, received, &mut query, effort)?);
            }
        }
        Ok((query, earlier))
    }

    /// Adds to `query` as few messages of kind `id` as possible, with the constraint that
    /// `relation` (over locations and bodies) contains exactly these messages. Returns their rows.
    /// If the failure needs more than `EARLIER_MAX` messages, the relation may contain others too.
    fn enumerate_messages(
        &mut self,
        id: MessageId,
        relation: &str,
        query: &mut Query,
        effort: Effort,
    ) -> io::Result<Vec<PendingMessage>> {
        let context = &mut self.theory.context;
        let message = &context.system[id];
        let any =
            [context.fresh_variable("to", &Ty::Loc), context.fresh_variable("body", &message.ty)];
        let has_any = Term::apply(relation, variable_names(&any));
        let mut listed = Vec::new();
        let mut ways = Vec::new();
        loop {
            // The solver finds models most easily if the relation is given by a definition.
            let is_listed = has_any.equals(&Term::any(ways.clone()));
            let mut bounded = query.clone();
            bounded.facts.push(Term::forall_with_trigger(&any, &[&has_any], &is_listed));
            if self.may_be_satisfiable(&bounded, effort)? {
                *query = bounded;
                return Ok(listed);
            }
            if ways.len() == EARLIER_MAX {
                return Ok(listed);
            }
            let pending = self.declare_message_constants(id, query);
            let [is_real, body, to] = pending.each_ref().map(|pending| &pending.terms[0]);
            query.facts.push(is_real.and(&Term::apply(relation, [to, body])));
            query.requested.extend([is_real, body, to].map(Term::clone));
            ways.push(any[0].name.equals(to).and(&any[1].name.equals(body)));
            listed.push(pending);
        }
    }

    /// Adds three constants to `query` that describe one message of kind `id`: whether it exists,
    /// its body and its destination.
    fn declare_message_constants(&mut self, id: MessageId, query: &mut Query) -> PendingMessage {
        let message = &self.theory.context.system[id];
        [&Ty::Bool, &message.ty, &Ty::Loc].map(|ty| {
            let constant = self.theory.context.fresh_variable("sent", ty);
            let terms = vec![constant.name.clone()];
            query.constants.push(constant);
            PendingRow { name: message.name.to_string(), ty: ty.clone(), terms }
        })
    }

    /// Adds constants to `query` that describe one message of `send`: whether the step sends it,
    /// its body and its destination.
    fn declare_sent_message(&mut self, send: &Send, query: &mut Query) -> PendingMessage {
        let pending = self.declare_message_constants(send.message, query);
        let [is_sent, body, to] = pending.each_ref().map(|pending| &pending.terms[0]);
        let is_it = Term::all([send.guard.clone(), send.to.equals(to), send.body.equals(body)]);
        let is_none = Term::exists(&send.variables, &send.guard).not();
        query.facts.push(is_sent.if_then_else(&Term::exists(&send.variables, &is_it), &is_none));
        pending
    }

    /// Returns a row for each parameter that maps locations to values or lists locations, with one
    /// term for each of `locations`.
    fn location_parameter_rows(&mut self, locations: &[Term]) -> Vec<PendingRow> {
        let mut rows = Vec::new();
        for (index, param) in self.theory.context.system.params.iter().enumerate() {
            if param.ty.element_type() == Some(&Ty::Loc) {
                let group = self.theory.scope(&[]).parameter_term(index, &param.ty);
                let terms = locations
                    .iter()
                    .map(|location| self.theory.context.member_term(&param.ty, &group, location));
                rows.push(PendingRow {
                    name: format!("member of `{}`", param.name),
                    ty: Ty::Bool,
                    terms: terms.collect(),
                });
            }
            let Ty::Function(from, to) = &param.ty else { continue };
            if **from != Ty::Loc || !to.is_data() || param.name.contains(' ') {
                continue;
            }
            let mut scope = self.theory.scope(&[]);
            let function = Value::from_term(&param.ty, scope.parameter_term(index, &param.ty));
            let value = |location: &Term| {
                scope.apply_uninterpreted(
                    "apply",
                    &[function.clone(), Value::from_term(from, location.clone())],
                    to,
                )
            };
            rows.push(PendingRow {
                name: param.name.to_string(),
                ty: (**to).clone(),
                terms: locations.iter().map(value).collect(),
            });
        }
        rows
    }

    /// Returns a row for each state variable of a class, with its value at each of `locations`:
    /// after `step`, or in the pre-state if `step` is `None`.
    fn state_variable_rows(&self, step: Option<&Step>, locations: &[Term]) -> Vec<PendingRow> {
        let state = step.map_or(&self.transitions.before, |step| &step.after);
        let variables = self
            .theory
            .machine
            .vars
            .iter()
            .enumerate()
            .filter(|(_, variable)| !variable.parts.is_empty());
        variables
            .map(|(index, variable)| PendingRow {
                name: variable.name.to_string(),
                ty: variable.ty.clone(),
                terms: locations
                    .iter()
                    .map(|location| state.variable_at(index, location))
                    .collect(),
            })
            .collect()
    }

    /// Returns a row for each parameter that is a location, and for each variable in `names` that
    /// has a name.
    fn constant_rows(&mut self, names: &[Named]) -> Vec<PendingRow> {
        let mut rows = Vec::new();
        for (index, param) in self.theory.context.system.params.iter().enumerate() {
            if param.ty == Ty::Loc {
                let terms = vec![self.theory.scope(&[]).parameter_term(index, &Ty::Loc)];
                rows.push(PendingRow { name: param.name.to_string(), ty: Ty::Loc, terms });
            }
        }
        let named = names.iter().filter(|constant| !constant.name.is_empty());
        rows.extend(named.map(|constant| PendingRow {
            name: constant.name.clone(),
            ty: constant.ty.clone(),
            terms: vec![constant.term.clone()],
        }));
        rows
    }
}

/// A variable of a claim, or the location of an event variable.
pub(crate) struct Named {
    /// The variable's name in the specification; empty if the claim does not name it.
    pub(crate) name: String,
    pub(crate) ty: Ty,
    pub(crate) term: Term,
}

/// The set of nodes that an invariant about a map of states ranges over. The claim has no variables
/// for the individual nodes.
pub(crate) struct Nodes {
    pub(crate) node: Variable,
    /// The condition that `node` belongs to the set.
    pub(crate) is_node: Term,
}

/// Reads the next values from `model`, and describes each of `messages` that exists there as "name
/// body to destination".
fn describe_existing_messages(
    messages: &[PendingMessage],
    model: &mut Model<'_, '_>,
) -> Vec<String> {
    let mut texts = Vec::new();
    for message in messages {
        let [exists, body, to] = message.each_ref().map(|pending| pending.read_row(model));
        if exists.values[0] == "true" {
            texts.push(format!("{} {} to {}", body.name, body.values[0], to.values[0]));
        }
    }
    texts
}

/// Builds a `Change` from the rows that [`Induction::build_counterexample`] asks for, listing each
/// process once.
fn change_from_rows(
    [locations, body, functions, before, after, variables]: [Vec<Row>; 6],
) -> Change {
    let locations = &locations[0].values;
    let is_first = |at: &usize| !locations[..*at].contains(&locations[*at]);
    let columns: Vec<usize> = (0..locations.len()).filter(is_first).collect();
    let distinct = |values: &[String]| columns.iter().map(|at| values[*at].clone()).collect();
    let narrowed = |row: &Row| Row { name: row.name.clone(), values: distinct(&row.values) };
    Change {
        processes: distinct(locations),
        body: body.first().map(|row| row.values[0].clone()),
        after: after.iter().filter(|row| !before.contains(row)).map(narrowed).collect(),
        before: functions.iter().chain(&before).map(narrowed).collect(),
        earlier: Vec::new(),
        sends: Vec::new(),
        variables,
    }
}
