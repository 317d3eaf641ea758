//! The states of a search, for a page on which the user explores them by hand.
//!
//! A state is identified by the choices that lead to it: the index of each choice among those that
//! were possible. So the server keeps no session, and a page can be reloaded, opened twice or
//! shared by its address.

use evc_chart::sequence::{self, Chart};
use evc_deployment::history::Journal;
use evc_interp::{Message, Program};
use evc_reference::{Claim, Run, Verdict};
use evc_runtime::trace::Trace;
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Process, Schema, Value};
use evc_search::{Choice, DeliveryConstraint, Network, State, System, Taken};
use evc_verify::{DifferentialProcess, Found, Setup, Unhandled, is_due};
use serde_json::{Value as Json, json};

use super::case::Case;
use super::text::verdict_words;
use crate::drawing::Drawing;
use crate::error::Result;
use crate::specification::lower;

const PAGE: &str = include_str!("explorer/page.html");
const STYLE: &str = include_str!("explorer/page.css");
const PROGRAM: &str = include_str!("explorer/page.js");

/// The greatest number of choices in a requested run.
const CHOICES_MAX: usize = 2_000;

/// The states of a search that has ended.
pub struct Explorer<'a> {
    case: &'a Case,
    program: Program,
    system: System<DifferentialProcess>,
    /// The messages with which each run begins.
    first_messages: Vec<(Loc, Msg)>,
    /// The claims with their verdicts.
    claims: Vec<(Claim, String)>,
    /// The violating run, if the search has found one.
    found: Option<&'a Found>,
    /// The indices of its choices.
    counterexample: Vec<usize>,
    verdict: String,
}

/// Why some choices are not a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoRun {
    /// The text is not a list of choices that are possible one after the other.
    Impossible,
    /// The simulator cannot reproduce the run.
    Unrepeatable,
}

/// A run that the user has chosen, as the simulator has repeated it.
pub struct Explored<'a> {
    explorer: &'a Explorer<'a>,
    walk: Walk,
    /// Its steps.
    pub trace: Trace,
    journal: Journal,
}

impl Explored<'_> {
    /// Its chart.
    pub fn chart(&self) -> Chart {
        let drawing = Drawing::new(&self.explorer.case.scope.deployment, &self.trace, "chosen");
        Drawing { journal: Some(&self.journal), ..drawing }.brief_chart()
    }

    /// Its last state with the next choices, the verdicts and the chart, as JSON for the page.
    pub fn state(&self) -> String {
        let Self { explorer, walk, trace, .. } = self;
        let mut shown = explorer.shown(walk);
        let nodes = explorer.case.scope.deployment.config.internal();
        let judged = Run::of(trace).map(|run| {
            let run = run.among(nodes).beginning_with(explorer.first_messages.clone());
            explorer.judged(&run.with_cut(trace.is_cut()))
        });
        let more = json!({
            "claims": judged.unwrap_or_default(),
            "chart": sequence::svg(&self.chart()),
        });
        merge(&mut shown, more);
        shown.to_string()
    }
}

/// The choices of a run, and the states at its end.
struct Walk {
    choices: Vec<Choice<Message>>,
    /// The state before the last choice, if there is one.
    before: Option<State<DifferentialProcess>>,
    state: State<DifferentialProcess>,
}

impl<'a> Explorer<'a> {
    /// The explorer for the states of a search.
    ///
    /// # Errors
    /// If the processes cannot be installed.
    pub fn new(case: &'a Case) -> Result<Self> {
        let findings = &case.findings;
        let deployment = &case.scope.deployment;
        let program = deployment.program(&lower(&deployment.analysis)?)?;
        let (system, _) = setup(case, &program).system(None)?;
        let claims = findings.claims.iter();
        let claims = claims.map(|judgement| (judgement.claim, verdict_words(&judgement.status)));
        let mut explorer = Self {
            case,
            program,
            system,
            first_messages: deployment.first_messages(&case.reference)?,
            claims: claims.collect(),
            found: findings.found.as_ref(),
            counterexample: Vec::new(),
            verdict: case.verdict().trim_end().to_owned(),
        };
        if let Some(found) = &findings.found {
            explorer.counterexample = explorer.numbers(&found.choices);
            let steps = found.choices.len();
            explorer.verdict = match &found.claim {
                Some((claim, _)) => {
                    let kind = case.reference.kind(*claim);
                    let name = case.reference.name(*claim);
                    format!("violated: the {kind} {name}, in a run of {steps} steps")
                }
                None => format!("violated: a step faults in a run of {steps} steps"),
            };
        }
        Ok(explorer)
    }

    fn setup(&self) -> Setup<'_> {
        setup(self.case, &self.program)
    }

    /// The indices of choices, up to the first one that is impossible.
    fn numbers(&self, choices: &[Choice<Message>]) -> Vec<usize> {
        let mut state = self.system.initial().clone();
        let mut numbers = Vec::new();
        for choice in choices {
            let number = self.system.choices(&state).iter().position(|other| other == choice);
            let (Some(number), Some(taken)) = (number, self.system.take(&state, choice)) else {
                break;
            };
            numbers.push(number);
            state = taken.state;
        }
        numbers
    }

    /// The run with these choices, if they are possible. In `3.0.1`, the first choice is the fourth
    /// one.
    fn walk(&self, numbers: &str) -> Option<Walk> {
        let initial = self.system.initial().clone();
        let mut walk = Walk { choices: Vec::new(), before: None, state: initial };
        for number in numbers.split('.').filter(|number| !number.is_empty()) {
            let number: usize = number.parse().ok()?;
            let choice = self.system.choices(&walk.state).into_iter().nth(number)?;
            let taken = self.system.take(&walk.state, &choice)?;
            walk.before = Some(std::mem::replace(&mut walk.state, taken.state));
            walk.choices.push(choice);
            if walk.choices.len() > CHOICES_MAX {
                return None;
            }
        }
        Some(walk)
    }

    /// Whether a run has to go on. The counterexample may instead repeat its last steps, or leave
    /// messages to nodes that have stopped.
    fn is_cut(&self, walk: &Walk) -> bool {
        if let Some(found) = self.found.filter(|found| found.choices == walk.choices) {
            return found.trace.is_cut();
        }
        let next = self.system.choices(&walk.state);
        next.iter().any(|choice| is_due(choice, &self.case.reference, &self.program))
    }

    /// The run with some choices. In `3.0.1`, the first choice is the fourth possible one.
    ///
    /// # Errors
    /// If there is no such run.
    pub fn run(&self, choices: &str) -> Result<Explored<'_>, NoRun> {
        let walk = self.walk(choices).ok_or(NoRun::Impossible)?;
        let replayed = self.setup().replay(&walk.choices).map_err(|_| NoRun::Unrepeatable)?;
        let trace = replayed.trace.with_cut(self.is_cut(&walk));
        Ok(Explored { explorer: self, walk, trace, journal: replayed.journal })
    }

    /// The page, with the data that all states share.
    pub fn page(&self) -> String {
        let data = json!({
            "spec": self.setup().deployment.name(),
            "verdict": self.verdict,
            "counterexample": self.counterexample,
        });
        // These characters occur only inside JSON strings, where they can be escaped. So no text
        // can end the HTML element.
        let data = data.to_string().replace('<', "\\u003c").replace('>', "\\u003e");
        let page = PAGE.replace("{{style}}", STYLE).replace("{{program}}", PROGRAM);
        page.replace("{{data}}", &data.replace('&', "\\u0026"))
    }

    /// The verdicts on the run so far, beside those of the search on all runs.
    fn judged(&self, run: &Run) -> Vec<Json> {
        let reference = &self.case.reference;
        let claims: Vec<Claim> = self.claims.iter().map(|(claim, _)| *claim).collect();
        let verdicts = reference.judge(run, &claims);
        let judged = self.claims.iter().zip(&verdicts).map(|((claim, everywhere), verdict)| {
            let standing = match verdict {
                Verdict::Held(_) => "held",
                Verdict::Violated(_) => "violated",
                Verdict::Vacuous(_) => "vacuous",
                Verdict::NotEvaluated(_) => "not evaluated",
            };
            let events = match verdict {
                Verdict::Violated(violation) => violation.sightings.iter().collect(),
                _ => Vec::new(),
            };
            let events = events.into_iter().map(|seen| {
                json!({"event": seen.event.event, "at": seen.event.loc.name(),
                       "name": seen.name, "value": seen.value.spelled(&seen.name, reference.hir())})
            });
            json!({
                "kind": reference.kind(*claim),
                "name": reference.name(*claim),
                "statement": reference.statement(*claim),
                "standing": standing,
                "words": verdict.spelled(reference.hir()),
                "events": events.collect::<Vec<_>>(),
                "everywhere": everywhere,
            })
        });
        judged.collect()
    }

    /// The current state of a run, the steps that led to it, and the possible next choices.
    fn shown(&self, walk: &Walk) -> Json {
        let state = &walk.state;
        let choices = self.system.choices(state);
        let next = choices.iter().enumerate().filter_map(|(number, choice)| {
            let mut next = self.told(choice);
            let taken = self.system.take(state, choice);
            let is_vain = taken.as_ref().is_some_and(|taken| taken.state == *state);
            if is_vain && matches!(choice, Choice::Lie(_)) {
                return None;
            }
            let does = taken.map(|taken| self.does(state, choice, &taken));
            merge(&mut next, json!({"number": number, "does": does}));
            Some(next)
        });
        let waiting = state.in_flight().filter_map(|(flight, _)| {
            let is_next = |choice: &Choice<Message>| *choice == Choice::Deliver(flight.clone());
            let waits = match flight.turn {
                _ if state.boots(flight.to) => "for the node to boot".to_owned(),
                DeliveryConstraint::Later(ms) => {
                    format!("for {ms} ms to pass, which they do when nothing else can happen")
                }
                DeliveryConstraint::Link(from) if !choices.iter().any(is_next) => {
                    format!("for earlier messages of {from}")
                }
                DeliveryConstraint::Free
                | DeliveryConstraint::Again
                | DeliveryConstraint::Link(_)
                | DeliveryConstraint::Request(_) => return None,
            };
            let mut message = self.message("wait", flight.to, &flight.msg);
            merge(&mut message, json!({"waits": waits}));
            Some(message)
        });
        let network = self.setup().network;
        // Where every message can be delivered again, duplicates are no faults.
        let duplicates = if network.duplicate == Network::ANY { 0 } else { network.duplicate };
        json!({
            "run": walk.choices.iter().map(|choice| self.told(choice)).collect::<Vec<_>>(),
            "next": next.collect::<Vec<_>>(),
            "waiting": waiting.collect::<Vec<_>>(),
            "nodes": self.setup().deployment.config.internal()
                .map(|loc| self.node(walk, loc)).collect::<Vec<_>>(),
            "budget": {
                "duplicates": [state.duplicated(), duplicates],
                "crashes": [state.crashed(), network.crash],
                "losses": [state.lost(), network.drop],
            },
        })
    }

    fn node(&self, walk: &Walk, loc: Loc) -> Json {
        let process = walk.state.process(loc);
        let remembered = self.setup().deployment.remembered();
        let shown = |process: &DifferentialProcess| remembered.shown(loc, process.state());
        let variables = process.map(shown).unwrap_or_default();
        let before = walk.before.as_ref().and_then(|state| state.process(loc));
        let before = before.map_or_else(|| variables.clone(), shown);
        let variables = variables.iter().enumerate().map(|(place, variable)| {
            let (name, value) = variable;
            // A value that has only moved to another place is unchanged.
            let same = |at: usize| before.get(at).filter(|(other, _)| other == name);
            let earlier = (!before.contains(variable)).then(|| same(place)).flatten();
            let is_changed = !before.contains(variable);
            let text = |value| remembered.spellings.variable(name).write(value).to_string();
            json!({"name": name, "value": text(value), "changed": is_changed,
                   "before": earlier.map(|(_, value)| text(value))})
        });
        json!({
            "name": loc.name(),
            "boots": walk.state.boots(loc),
            "halted": process.is_none_or(DifferentialProcess::is_idle),
            "state": variables.collect::<Vec<_>>(),
        })
    }

    /// A message or an action at a node.
    fn message(&self, kind: &str, loc: Loc, msg: &Message) -> Json {
        let schema = self.setup().program.schema();
        let value = if schema.body(msg) == Value::Unit { String::new() } else { self.body(msg) };
        json!({"kind": kind, "node": loc.name(), "header": schema.header(msg).to_string(),
               "value": value})
    }

    /// The text of the body of a message.
    fn body(&self, msg: &Message) -> String {
        let schema = self.setup().program.schema();
        let remembered = self.setup().deployment.remembered();
        remembered.spellings.body(schema.header(msg), &schema.body(msg)).to_string()
    }

    /// A choice as JSON.
    fn told(&self, choice: &Choice<Message>) -> Json {
        let of = |kind: &str, loc: &Loc| json!({"kind": kind, "node": loc.name()});
        let (kind, flight) = match choice {
            Choice::Boot(loc) => return of("boot", loc),
            Choice::Crash(loc) => return of("crash", loc),
            Choice::Offer(loc) => return of("offer", loc),
            Choice::Act(loc, action) => return self.message("act", *loc, action),
            Choice::Lie(lie) => {
                let mut told = self.message("lie", lie.to, &lie.msg);
                merge(&mut told, json!({"by": lie.by.name()}));
                return told;
            }
            Choice::Deliver(flight) => ("deliver", flight),
            Choice::Duplicate(flight) => ("duplicate", flight),
            Choice::Lose(flight) => ("lose", flight),
        };
        self.message(kind, flight.to, &flight.msg)
    }

    /// Describes the effects of a choice.
    fn does(
        &self,
        state: &State<DifferentialProcess>,
        choice: &Choice<Message>,
        taken: &Taken<DifferentialProcess>,
    ) -> Json {
        let loc = match choice {
            Choice::Boot(loc) | Choice::Act(loc, _) | Choice::Offer(loc) => *loc,
            Choice::Deliver(flight) | Choice::Duplicate(flight) => flight.to,
            Choice::Lie(lie) => lie.to,
            Choice::Lose(_) | Choice::Crash(_) => return Json::Null,
        };
        if let Some(fault) = &taken.fault {
            return json!({"fault": fault.to_string()});
        }
        let remembered = self.setup().deployment.remembered();
        let variables = |state: &State<DifferentialProcess>| {
            state.process(loc).map(|process| remembered.shown(loc, process.state()))
        };
        let before = variables(state);
        let after = variables(&taken.state);
        let before = before.unwrap_or_default();
        let changed = after.unwrap_or_default().into_iter();
        let changed = changed.filter(|variable| !before.contains(variable)).map(|(name, _)| name);
        let schema = self.setup().program.schema();
        let sends = taken.sends.iter().map(|send| {
            let header = schema.header(&send.msg).to_string();
            json!({"to": send.to.name(), "header": header, "value": self.body(&send.msg)})
        });
        let halted =
            |state: &State<DifferentialProcess>| state.process(loc).is_none_or(Process::halted);
        json!({
            "changes": changed.collect::<Vec<_>>(),
            "sends": sends.collect::<Vec<_>>(),
            "halts": halted(&taken.state) && !halted(state),
        })
    }
}

/// Adds the fields of one JSON object to another.
fn merge(object: &mut Json, more: Json) {
    if let (Json::Object(object), Json::Object(more)) = (object, more) {
        object.extend(more);
    }
}

/// The processes of a search, on the network of its counterexample.
fn setup<'a>(Case { scope, findings, .. }: &'a Case, program: &'a Program) -> Setup<'a> {
    // A run that violates a liveness property may depend on lost messages.
    let network = match (&findings.found, findings.liveness_coverage) {
        (Some(found), _) => found.network,
        (None, Some(_)) => scope.bounds.lossy(),
        (None, None) => scope.bounds.network,
    };
    Setup {
        deployment: &scope.deployment,
        program,
        network,
        unhandled: Unhandled::with_claims(!findings.claims.is_empty()),
        lies: findings.lies.as_deref(),
        program_cache: None,
        upgrade: None,
    }
}
