//! Describes the step at which an induction fails, with as few processes as possible.

use std::collections::BTreeSet;
use std::io;

use evc_base::Span;
use evc_ir::{MessageId, Ty};

use crate::attempts;
use crate::claim::Section;
use crate::dialogue::{Answer, Effort, Question};
use crate::effects::Send;
use crate::induction::{Condition, Failure, Induction};
use crate::model::Model;
use crate::moment::Step;
use crate::term::{Term, names};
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
    /// The messages that were sent before the step, each with its destination: as few as
    /// the failure needs, and at most three of a kind.
    pub earlier: Vec<String>,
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

/// The maximum number of earlier messages of one kind that are listed.
const EARLIER_MAX: usize = 3;

/// A row before the solver has answered.
struct Asked {
    name: String,
    ty: Ty,
    terms: Vec<Term>,
}

impl Induction<'_, '_> {
    /// Describes a failure. `named` has the variables of the failed candidate as the text names
    /// them.
    pub(crate) fn counterexample(
        &mut self,
        failure: &Failure,
        named: &[Named],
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
        places.extend(named.iter().filter(|it| it.ty == Ty::Loc).map(|it| it.term.clone()));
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
            self.constants(named),
        ];
        let sends: Vec<_> = step.sends.iter().map(|send| self.sent(send, &mut question)).collect();
        let asked = groups.iter().flatten().chain(sends.iter().flatten());
        question.shown = asked.flat_map(|row| row.terms.clone()).collect();

        let mut others = 0;
        let question = loop {
            let narrowed = self.with_few_processes(&question, &places, others);
            if others + 1 == places.len() || self.is_possible(&narrowed, attempt.effort)? {
                break narrowed;
            }
            others += 1;
        };
        let (narrowed, earlier) = self.with_few_messages(&question, attempt.effort)?;

        // Only a model that the solver has checked is sure to meet the assumptions.
        let tries = [
            (&narrowed, &earlier[..], Effort::DEFINITIONS),
            (&question, &[], Effort::MODELS),
            (&narrowed, &earlier[..], attempt.effort),
            (&question, &[], attempt.effort),
        ];
        for (question, earlier, effort) in tries {
            let values = match question.ask(self.solver, &self.theory.script.symbols, effort)? {
                Answer::Model { values, is_certain } if is_certain || effort == attempt.effort => {
                    values
                }
                _ => continue,
            };
            let mut model = Model::new(&self.theory.script, &values);
            let mut row = |asked: &Asked| Row {
                name: asked.name.clone(),
                values: asked.terms.iter().map(|_| model.next(&asked.ty)).collect(),
            };
            let rows = groups.each_ref().map(|group| group.iter().map(&mut row).collect());
            let [sends, earlier] = [&sends[..], earlier].map(|messages| {
                let rows = messages.iter().map(|message| message.each_ref().map(&mut row));
                rows.filter_map(described).collect()
            });
            let change = Some(Change { sends, earlier, ..change(rows) });
            return Ok(Counterexample { message: Some(name), change, unknown });
        }
        Ok(Counterexample { message: Some(name), change: None, unknown })
    }

    /// Whether the solver finds no contradiction in a question.
    fn is_possible(&mut self, question: &Question, effort: Effort) -> io::Result<bool> {
        let question = Question { shown: Vec::new(), ..question.clone() };
        let answer = question.ask(self.solver, &self.theory.script.symbols, effort)?;
        Ok(!matches!(answer, Answer::Contradiction(_)))
    }

    /// A question in which each of some places is the first one, or one of so many others.
    fn with_few_processes(
        &mut self,
        question: &Question,
        places: &[Term],
        others: usize,
    ) -> Question {
        let script = &mut self.theory.script;
        let chosen: Vec<_> = (0..others).map(|_| script.variable("process", &Ty::Loc)).collect();
        let is_chosen = |place: &Term| {
            Term::any(names(&chosen).chain(places.first()).map(|process| place.equals(process)))
        };
        let mut question = question.clone();
        question.facts.extend(places.iter().map(is_chosen));
        question.constants.extend(chosen);
        question
    }

    /// A question in which as few messages as possible were sent before the step, and these
    /// messages. It shows their rows after its other terms.
    fn with_few_messages(
        &mut self,
        question: &Question,
        effort: Effort,
    ) -> io::Result<(Question, Vec<[Asked; 3]>)> {
        let needed = self.theory.script.symbols.needed_by(question.terms());
        let before = &self.runs.before;
        let mut question = question.clone();
        let mut all = Vec::new();
        for id in
            self.theory.messages().filter(|id| needed.has(&Term::new(&before.sent[id.index()])))
        {
            let script = &mut self.theory.script;
            let message = &script.system[id];
            let any = [script.variable("to", &Ty::Loc), script.variable("body", &message.ty)];
            let is_sent = before.sent(id, &any[0].name, &any[1].name);
            let mut ways = Vec::new();
            loop {
                // A solver finds models most easily for a definition.
                let is_listed = is_sent.equals(&Term::any(ways.clone()));
                let mut bounded = question.clone();
                bounded.facts.push(Term::triggered(&any, &[&is_sent], &is_listed));
                if self.is_possible(&bounded, effort)? {
                    question = bounded;
                    break;
                }
                if ways.len() == EARLIER_MAX {
                    break;
                }
                let asked = self.any_message(id, &mut question);
                let [is_real, body, to] = asked.each_ref().map(|asked| &asked.terms[0]);
                let is_it = any[0].name.equals(to).and(&any[1].name.equals(body));
                question.facts.push(is_real.and(&before.sent(id, to, body)));
                question.shown.extend([is_real, body, to].map(Term::clone));
                ways.push(is_it);
                all.push(asked);
            }
        }
        Ok((question, all))
    }

    /// New constants of a question, for whether there is a message of a kind, its body and its
    /// destination.
    fn any_message(&mut self, id: MessageId, question: &mut Question) -> [Asked; 3] {
        let message = &self.theory.script.system[id];
        [&Ty::Bool, &message.ty, &Ty::Loc].map(|ty| {
            let constant = self.theory.script.variable("sent", ty);
            let terms = vec![constant.name.clone()];
            question.constants.push(constant);
            Asked { name: message.name.to_string(), ty: ty.clone(), terms }
        })
    }

    /// Whether a step sends one of some messages, its body and its destination. They are new
    /// constants of a question.
    fn sent(&mut self, send: &Send, question: &mut Question) -> [Asked; 3] {
        let asked = self.any_message(send.message, question);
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
fn change([places, body, functions, before, after, variables]: [Vec<Row>; 6]) -> Change {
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
        earlier: Vec::new(),
        sends: Vec::new(),
        variables,
    }
}
