//! Describes the step at which an induction fails, with as few processes as possible.

use std::collections::BTreeSet;
use std::io;

use evc_base::Span;
use evc_ir::Ty;

use crate::attempts;
use crate::claim::Section;
use crate::dialogue::{Answer, Effort, Question};
use crate::effects::Send;
use crate::induction::{Condition, Failure, Induction};
use crate::model::Model;
use crate::moment::Step;
use crate::term::Term;
use crate::value::Value;

/// The reason for which an induction fails. No run needs to reach the state before the step.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The name of the message of the step; `None` if the claim fails at the start.
    pub message: Option<String>,
    /// The values in the step, unless the solver has given up.
    pub change: Option<Change>,
    /// The expressions in the step or the claim whose values the theory does not know.
    pub unknown: BTreeSet<Span>,
}

/// The values in a step, as evml text. The process that takes the step is listed first.
#[derive(Clone, Debug)]
pub struct Change {
    /// The processes that the step and the claim mention.
    pub processes: Vec<String>,
    /// The body of the message; `None` for the boot message.
    pub body: Option<String>,
    /// The parameters that are functions of a location, and the state variables before the step.
    pub before: Vec<Row>,
    /// The state variables that the step changes.
    pub after: Vec<Row>,
    /// The messages that the step sends, each with its destination. One stands for a broadcast.
    pub sends: Vec<String>,
    /// The other parameters that name a location, and the variables of the claim.
    pub variables: Vec<Row>,
}

/// A name with its values: one for each process, or a single one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The name.
    pub name: String,
    /// The values.
    pub values: Vec<String>,
}

/// A row before the solver has answered.
struct Asked {
    name: String,
    ty: Ty,
    terms: Vec<Term>,
}

impl Induction<'_, '_> {
    /// Describes a failure. `names` has the variables of the failed candidate as the text names
    /// them.
    pub(crate) fn counterexample(
        &mut self,
        failure: &Failure,
        names: &[Named],
    ) -> io::Result<Counterexample> {
        let has_stable = self.candidates.iter().any(|it| matches!(it.section, Section::Stable(_)));
        let attempt = if has_stable { attempts::MODEL_OF_CLAUSES } else { attempts::MODEL };
        let mut question =
            self.question(failure.candidate, failure.condition, &failure.premises, attempt, false);
        let unknown =
            self.theory.script.symbols.unexplained_in(question.facts.iter().chain(question.goal()));
        let Condition::Step(index) = failure.condition else {
            return Ok(Counterexample { message: None, change: None, unknown });
        };
        let step = &self.runs.steps[index];
        let message = step.message.map(|id| &self.theory.script.system[id]);
        let name = message.map_or("boot", |message| &message.name).to_owned();

        let mut places = vec![step.loc.clone()];
        places.extend(
            names.iter().filter(|named| named.ty == Ty::Loc).map(|named| named.term.clone()),
        );
        let body = message.zip(step.body.clone()).map(|(message, body)| Asked {
            name: String::new(),
            ty: message.ty.clone(),
            terms: vec![body],
        });
        let groups = [
            vec![Asked { name: String::new(), ty: Ty::Loc, terms: places.clone() }],
            body.into_iter().collect(),
            self.functions(&places),
            self.states(None, &places),
            self.states(Some(step), &places),
            self.constants(names),
        ];
        let sends: Vec<_> = step.sends.iter().map(|send| self.sent(send, &mut question)).collect();
        let asked = groups.iter().flatten().chain(sends.iter().flatten());
        question.shown = asked.flat_map(|row| row.terms.clone()).collect();

        // Only a model that the solver has checked is sure to meet the assumptions.
        let mut effort = Effort::MODELS;
        let mut others = 0;
        while others < places.len() {
            let mut question = question.clone();
            let chosen: Vec<_> =
                (0..others).map(|_| self.theory.script.variable("process", &Ty::Loc)).collect();
            let is_chosen = |place: &Term| {
                Term::any(chosen.iter().map(|process| place.equals(&process.name)))
                    .or(&place.equals(&step.loc))
            };
            question.facts.extend(places.iter().map(is_chosen));
            question.constants.extend(chosen);
            let values = match question.ask(self.solver, &self.theory.script.symbols, effort)? {
                Answer::Model { values, is_certain } if is_certain || effort == attempt.effort => {
                    values
                }
                Answer::Model { .. } | Answer::Unknown if effort != attempt.effort => {
                    effort = attempt.effort;
                    continue;
                }
                _ => {
                    others += 1;
                    continue;
                }
            };
            let mut model = Model::new(&self.theory.script, &values);
            let mut row = |asked: &Asked| Row {
                name: asked.name.clone(),
                values: asked.terms.iter().map(|_| model.next(&asked.ty)).collect(),
            };
            let rows = groups.each_ref().map(|group| group.iter().map(&mut row).collect());
            let sends = sends.iter().map(|send| send.each_ref().map(&mut row));
            let change = Some(change(rows, sends.filter_map(described).collect()));
            return Ok(Counterexample { message: Some(name), change, unknown });
        }
        Ok(Counterexample { message: Some(name), change: None, unknown })
    }

    /// Whether a step sends one of some messages, its body and its destination. They are new
    /// constants of a question.
    fn sent(&mut self, send: &Send, question: &mut Question) -> [Asked; 3] {
        let message = &self.theory.script.system[send.message];
        let mut ask = |ty: &Ty| {
            let constant = self.theory.script.variable("sent", ty);
            let terms = vec![constant.name.clone()];
            question.constants.push(constant);
            Asked { name: message.name.to_string(), ty: ty.clone(), terms }
        };
        let asked = [ask(&Ty::Bool), ask(&message.ty), ask(&Ty::Loc)];
        let [is_sent, body, to] = asked.each_ref().map(|asked| &asked.terms[0]);
        let is_it = Term::all([send.guard.clone(), send.to.equals(to), send.body.equals(body)]);
        let is_none = Term::exists(&send.variables, &send.guard).not();
        question.facts.push(is_sent.choose(&Term::exists(&send.variables, &is_it), &is_none));
        asked
    }

    /// The parameters that give each location a value, or list locations.
    fn functions(&mut self, places: &[Term]) -> Vec<Asked> {
        let mut rows = Vec::new();
        for (index, param) in self.theory.script.system.params.iter().enumerate() {
            if param.ty.element() == Some(&Ty::Loc) {
                let group = self.theory.scope(&[]).parameter(index, &param.ty);
                let terms =
                    places.iter().map(|place| self.theory.script.member(&param.ty, &group, place));
                rows.push(Asked {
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
            let value = |place: &Term| {
                scope.opaque("apply", &[function.clone(), Value::term(from, place.clone())], to)
            };
            rows.push(Asked {
                name: param.name.to_string(),
                ty: (**to).clone(),
                terms: places.iter().map(value).collect(),
            });
        }
        rows
    }

    /// The state variables of classes, before a step or after it.
    fn states(&self, step: Option<&Step>, places: &[Term]) -> Vec<Asked> {
        let moment = step.map_or(&self.runs.before, |step| &step.after);
        let variables = self
            .theory
            .machine
            .vars
            .iter()
            .enumerate()
            .filter(|(_, variable)| !variable.parts.is_empty());
        variables
            .map(|(index, variable)| Asked {
                name: variable.name.to_string(),
                ty: variable.ty.clone(),
                terms: places.iter().map(|place| moment.variable(index, place)).collect(),
            })
            .collect()
    }

    /// The parameters that are locations, and the variables that have names.
    fn constants(&mut self, names: &[Named]) -> Vec<Asked> {
        let mut rows = Vec::new();
        for (index, param) in self.theory.script.system.params.iter().enumerate() {
            if param.ty == Ty::Loc {
                let terms = vec![self.theory.scope(&[]).parameter(index, &Ty::Loc)];
                rows.push(Asked { name: param.name.to_string(), ty: Ty::Loc, terms });
            }
        }
        let named = names.iter().filter(|constant| !constant.name.is_empty());
        rows.extend(named.map(|constant| Asked {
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

/// The text of a message, from the rows that [`Induction::sent`] asks for, if it is sent.
fn described([is_sent, body, to]: [Row; 3]) -> Option<String> {
    let text = format!("{} {} to {}", body.name, body.values[0], to.values[0]);
    (is_sent.values[0] == "true").then_some(text)
}

/// Builds a `Change` from the rows that [`Induction::counterexample`] asks for, listing each
/// process once.
fn change(
    [places, body, functions, before, after, variables]: [Vec<Row>; 6],
    sends: Vec<String>,
) -> Change {
    let places = &places[0].values;
    let is_first = |at: &usize| !places[..*at].contains(&places[*at]);
    let columns: Vec<usize> = (0..places.len()).filter(is_first).collect();
    let distinct = |values: &[String]| columns.iter().map(|at| values[*at].clone()).collect();
    let narrowed = |row: &Row| Row { name: row.name.clone(), values: distinct(&row.values) };
    Change {
        processes: distinct(places),
        body: body.first().map(|row| row.values[0].clone()),
        after: after.iter().filter(|row| !before.contains(row)).map(narrowed).collect(),
        before: functions.iter().chain(&before).map(narrowed).collect(),
        sends,
        variables,
    }
}
