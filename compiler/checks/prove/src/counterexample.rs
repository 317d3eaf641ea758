//! Counterexamples to induction, with as few processes and messages as possible.

use std::io;
use std::slice::from_ref;

use evc_ir::{MessageId, Ty};
use evc_solver::{Change, Counterexample, Row};

use crate::claim::{Section, Translation};
use crate::effects::Send;
use crate::induction::{Failure, Induction};
use crate::method::{Attempt, selection, triggers};
use crate::model::Model;
use crate::obligation::Condition;
use crate::parameters::{Reading, readings};
use crate::query::{Answer, Effort, Query};
use crate::state::Step;
use crate::term::{Term, Variable, names};
use crate::value::Value;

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
    /// The row with the next values of a model.
    fn row(&self, model: &mut Model<'_, '_>) -> Row {
        let values = self.terms.iter().map(|_| model.next(&self.ty)).collect();
        Row { name: self.name.clone(), values }
    }
}

/// A message: whether it exists, its body and its destination.
type PendingMessage = [PendingRow; 3];

/// The messages from before a step.
#[derive(Default)]
struct Earlier {
    sent: Vec<PendingMessage>,
    received: Vec<PendingMessage>,
}

impl Earlier {
    /// The text of each message, with the next values of a model.
    fn described(&self, model: &mut Model<'_, '_>) -> Vec<String> {
        let mut texts = described(&self.sent, model);
        for received in described(&self.received, model) {
            let text = format!("{received}, and received");
            // No process has sent an input.
            match texts.iter_mut().find(|sent| **sent == received) {
                Some(sent) => *sent = text,
                None => texts.push(text),
            }
        }
        texts
    }
}

impl Induction<'_, '_> {
    /// The query whose models show a failure, and the attempt that has built it.
    pub(crate) fn failed_query(&mut self, failure: &Failure) -> (Query, &'static dyn Attempt) {
        let has_stable = self.candidates.iter().any(|it| matches!(it.section, Section::Stable(_)));
        let attempt = if has_stable { triggers::SECTION } else { selection::MODEL };
        (
            self.query(failure.candidate, failure.condition, &failure.premises, attempt, false),
            attempt,
        )
    }

    /// Describes a failure. `named` has the variables of the failed candidate as the text names
    /// them.
    pub(crate) fn counterexample(
        &mut self,
        failure: &Failure,
        translation: &Translation,
        named: &[Named],
        nodes: Option<&Nodes>,
    ) -> io::Result<Counterexample> {
        let (mut query, attempt) = self.failed_query(failure);
        let unknown =
            self.theory.context.symbols.abstracted_in(query.facts.iter().chain(query.goal()));
        let Condition::Consecution(index) = failure.condition else {
            return Ok(Counterexample { message: None, change: None, unknown });
        };
        let step = &self.transitions.steps[index];
        let message = step.message.map(|id| &self.theory.context.system[id]);
        let name = message.map_or("boot", |message| &message.name).to_owned();

        let mut known = vec![(Ty::Loc, step.loc.clone())];
        known.extend(message.map(|it| it.ty.clone()).zip(step.body.clone()));
        known.extend(named.iter().map(|it| (it.ty.clone(), it.term.clone())));
        let readings = readings(self.theory, &query, &known);

        let mut locations = vec![step.loc.clone()];
        locations.extend(named.iter().filter(|it| it.ty == Ty::Loc).map(|it| it.term.clone()));
        if let Some(nodes) = nodes {
            self.list_nodes(nodes, &mut query, &mut locations, attempt.effort())?;
        }
        let body = message.zip(step.body.clone()).map(|(message, body)| PendingRow {
            name: String::new(),
            ty: message.ty.clone(),
            terms: vec![body],
        });
        let groups = [
            vec![PendingRow { name: String::new(), ty: Ty::Loc, terms: locations.clone() }],
            body.into_iter().collect(),
            self.functions(&locations),
            self.states(None, &locations),
            self.states(Some(step), &locations),
            self.constants(named),
        ];
        let sends: Vec<_> = step.sends.iter().map(|send| self.sent(send, &mut query)).collect();
        let pending = groups.iter().flatten().chain(sends.iter().flatten());
        query.requested = pending.flat_map(|row| row.terms.clone()).collect();
        query.requested.extend(readings.iter().flat_map(Reading::terms));

        let mut others = 0;
        let query = loop {
            let narrowed = self.with_few_processes(&query, &locations, others);
            if others + 1 == locations.len() || self.is_possible(&narrowed, attempt.effort())? {
                break narrowed;
            }
            others += 1;
        };
        let (narrowed, earlier) = self.with_few_messages(&query, translation, attempt.effort())?;
        let none = Earlier::default();

        // Only a model that the solver has checked is sure to meet the assumptions.
        let tries = [
            (&narrowed, &earlier, Effort::MACROS),
            (&query, &none, Effort::MBQI),
            (&narrowed, &earlier, attempt.effort()),
            (&query, &none, attempt.effort()),
        ];
        for (query, earlier, effort) in tries {
            let values = match query.ask(self.solver, &self.theory.context.symbols, effort)? {
                Answer::Model { values, is_certain }
                    if is_certain || effort == attempt.effort() =>
                {
                    values
                }
                _ => continue,
            };
            let mut model = Model::new(&self.theory.context, &values);
            let rows =
                groups.each_ref().map(|all| all.iter().map(|it| it.row(&mut model)).collect());
            let mut change = Change { sends: described(&sends, &mut model), ..change(rows) };
            for row in readings.iter().map(|reading| reading.row(&mut model)) {
                // Different terms may have the same value.
                if !change.variables.contains(&row) {
                    change.variables.push(row);
                }
            }
            change.earlier = earlier.described(&mut model);
            return Ok(Counterexample { message: Some(name), change: Some(change), unknown });
        }
        Ok(Counterexample { message: Some(name), change: None, unknown })
    }

    /// Whether the solver finds no contradiction in a query.
    fn is_possible(&mut self, query: &Query, effort: Effort) -> io::Result<bool> {
        let query = Query { requested: Vec::new(), ..query.clone() };
        let answer = query.ask(self.solver, &self.theory.context.symbols, effort)?;
        Ok(!matches!(answer, Answer::Unsat(_)))
    }

    /// Adds as few constants as possible to `locations`, and the constraint that all nodes are
    /// among them. It changes nothing if the failure needs too many nodes.
    fn list_nodes(
        &mut self,
        Nodes { node, is_node }: &Nodes,
        query: &mut Query,
        locations: &mut Vec<Term>,
        effort: Effort,
    ) -> io::Result<()> {
        let mut others = Vec::new();
        while others.len() <= NODES_MAX {
            let listed = locations.iter().chain(names(&others));
            let is_listed = Term::any(listed.map(|location| node.name.equals(location)));
            let mut bounded = query.clone();
            bounded.facts.push(Term::forall(from_ref(node), &is_node.implies(&is_listed)));
            bounded.constants.extend(others.iter().cloned());
            if self.is_possible(&bounded, effort)? {
                *query = bounded;
                locations.extend(names(&others).cloned());
                break;
            }
            others.push(self.theory.context.variable("node", &Ty::Loc));
        }
        Ok(())
    }

    /// The query with the constraint that `locations` have at most `others` values besides the
    /// first.
    fn with_few_processes(&mut self, query: &Query, locations: &[Term], others: usize) -> Query {
        let context = &mut self.theory.context;
        let chosen: Vec<_> = (0..others).map(|_| context.variable("process", &Ty::Loc)).collect();
        let is_chosen = |location: &Term| {
            Term::any(
                names(&chosen).chain(locations.first()).map(|process| location.equals(process)),
            )
        };
        let mut query = query.clone();
        query.facts.extend(locations.iter().map(is_chosen));
        query.constants.extend(chosen);
        query
    }

    /// The query with the constraint that as few messages as possible were sent and received before
    /// the step, and the rows of these messages. Their terms are requested after the others.
    fn with_few_messages(
        &mut self,
        query: &Query,
        translation: &Translation,
        effort: Effort,
    ) -> io::Result<(Query, Earlier)> {
        let needed = self.theory.context.symbols.needed_by(query.terms());
        let before = &self.transitions.before;
        let mut query = query.clone();
        let mut earlier = Earlier::default();
        for id in self.theory.messages() {
            let sent = &before.sent[id.index()];
            if needed.has(&Term::new(sent)) {
                earlier.sent.extend(self.list_messages(id, sent, &mut query, effort)?);
            }
        }
        for id in self.theory.messages() {
            if let Some(class) = translation.base_with_history(id) {
                let received = &before.observed[class];
                earlier.received.extend(self.list_messages(id, received, &mut query, effort)?);
            }
        }
        Ok((query, earlier))
    }

    /// Adds as few messages of a kind as possible to a query, and the constraint that a relation of
    /// locations and bodies has just these. If the failure needs too many, it may have others.
    fn list_messages(
        &mut self,
        id: MessageId,
        relation: &str,
        query: &mut Query,
        effort: Effort,
    ) -> io::Result<Vec<PendingMessage>> {
        let context = &mut self.theory.context;
        let message = &context.system[id];
        let any = [context.variable("to", &Ty::Loc), context.variable("body", &message.ty)];
        let has_any = Term::apply(relation, names(&any));
        let mut listed = Vec::new();
        let mut ways = Vec::new();
        loop {
            // The solver finds models most easily if the relation is given by a definition.
            let is_listed = has_any.equals(&Term::any(ways.clone()));
            let mut bounded = query.clone();
            bounded.facts.push(Term::triggered(&any, &[&has_any], &is_listed));
            if self.is_possible(&bounded, effort)? {
                *query = bounded;
                return Ok(listed);
            }
            if ways.len() == EARLIER_MAX {
                return Ok(listed);
            }
            let pending = self.any_message(id, query);
            let [is_real, body, to] = pending.each_ref().map(|pending| &pending.terms[0]);
            query.facts.push(is_real.and(&Term::apply(relation, [to, body])));
            query.requested.extend([is_real, body, to].map(Term::clone));
            ways.push(any[0].name.equals(to).and(&any[1].name.equals(body)));
            listed.push(pending);
        }
    }

    /// Adds three constants to a query, for one message: whether it exists, its body and its
    /// destination.
    fn any_message(&mut self, id: MessageId, query: &mut Query) -> PendingMessage {
        let message = &self.theory.context.system[id];
        [&Ty::Bool, &message.ty, &Ty::Loc].map(|ty| {
            let constant = self.theory.context.variable("sent", ty);
            let terms = vec![constant.name.clone()];
            query.constants.push(constant);
            PendingRow { name: message.name.to_string(), ty: ty.clone(), terms }
        })
    }

    /// Adds constants to a query for one message of `send`: whether the step sends it, its body and
    /// its destination.
    fn sent(&mut self, send: &Send, query: &mut Query) -> PendingMessage {
        let pending = self.any_message(send.message, query);
        let [is_sent, body, to] = pending.each_ref().map(|pending| &pending.terms[0]);
        let is_it = Term::all([send.guard.clone(), send.to.equals(to), send.body.equals(body)]);
        let is_none = Term::exists(&send.variables, &send.guard).not();
        query.facts.push(is_sent.choose(&Term::exists(&send.variables, &is_it), &is_none));
        pending
    }

    /// The parameters that give each location a value, or list locations.
    fn functions(&mut self, locations: &[Term]) -> Vec<PendingRow> {
        let mut rows = Vec::new();
        for (index, param) in self.theory.context.system.params.iter().enumerate() {
            if param.ty.element() == Some(&Ty::Loc) {
                let group = self.theory.scope(&[]).parameter(index, &param.ty);
                let terms = locations
                    .iter()
                    .map(|location| self.theory.context.member(&param.ty, &group, location));
                rows.push(PendingRow {
                    name: format!("in {}", param.name),
                    ty: Ty::Bool,
                    terms: terms.collect(),
                });
            }
            let Ty::Function(from, to) = &param.ty else { continue };
            if **from != Ty::Loc || !to.is_data() || param.name.contains(' ') {
                continue;
            }
            let mut scope = self.theory.scope(&[]);
            let function = Value::term(&param.ty, scope.parameter(index, &param.ty));
            let value = |location: &Term| {
                scope.opaque("apply", &[function.clone(), Value::term(from, location.clone())], to)
            };
            rows.push(PendingRow {
                name: param.name.to_string(),
                ty: (**to).clone(),
                terms: locations.iter().map(value).collect(),
            });
        }
        rows
    }

    /// The state variables of classes, before a step or after it.
    fn states(&self, step: Option<&Step>, locations: &[Term]) -> Vec<PendingRow> {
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
                terms: locations.iter().map(|location| state.variable(index, location)).collect(),
            })
            .collect()
    }

    /// The parameters that are locations, and the variables that have names.
    fn constants(&mut self, names: &[Named]) -> Vec<PendingRow> {
        let mut rows = Vec::new();
        for (index, param) in self.theory.context.system.params.iter().enumerate() {
            if param.ty == Ty::Loc {
                let terms = vec![self.theory.scope(&[]).parameter(index, &Ty::Loc)];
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
    /// Its text; empty if the claim does not name it.
    pub(crate) name: String,
    pub(crate) ty: Ty,
    pub(crate) term: Term,
}

/// The nodes of an invariant about a map. The claim has no variables for them.
pub(crate) struct Nodes {
    pub(crate) node: Variable,
    /// The condition that `node` is one of them.
    pub(crate) is_node: Term,
}

/// The texts of those among some messages that exist, with the next values of a model.
fn described(messages: &[PendingMessage], model: &mut Model<'_, '_>) -> Vec<String> {
    let mut texts = Vec::new();
    for message in messages {
        let [exists, body, to] = message.each_ref().map(|pending| pending.row(model));
        if exists.values[0] == "true" {
            texts.push(format!("{} {} to {}", body.name, body.values[0], to.values[0]));
        }
    }
    texts
}

/// Builds a `Change` from the rows that [`Induction::counterexample`] asks for, listing each
/// process once.
fn change([locations, body, functions, before, after, variables]: [Vec<Row>; 6]) -> Change {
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
