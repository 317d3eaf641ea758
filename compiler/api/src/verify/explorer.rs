//! Serves the states of a search to a web page on which the user explores them step by step.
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
use super::text::describe_status;
use crate::drawing::Drawing;
use crate::error::Result;
use crate::specification::lower_to_automata;

const PAGE: &str = include_str!("explorer/page.html");
const STYLE: &str = include_str!("explorer/page.css");
const PROGRAM: &str = include_str!("explorer/page.js");

/// The maximum number of choices in a requested run.
const CHOICES_MAX: usize = 2_000;

/// Lets a user step through the states of a finished search.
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
    /// The index of each choice of the violating run.
    counterexample: Vec<usize>,
    verdict: String,
}

/// The reason why a list of choices does not give a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoRun {
    /// The text is not a list of choices that are possible one after the other.
    Impossible,
    /// The simulator cannot reproduce the run.
    Unrepeatable,
}

/// A run that the user has chosen, replayed in the simulator.
pub struct Explored<'a> {
    explorer: &'a Explorer<'a>,
    walk: Walk,
    /// The trace of the run.
    pub trace: Trace,
    journal: Journal,
}

impl Explored<'_> {
    /// Returns the chart of the run.
    pub fn chart(&self) -> Chart {
        let drawing = Drawing::new(&self.explorer.case.scope.deployment, &self.trace, "chosen");
        Drawing { journal: Some(&self.journal), ..drawing }.brief_chart()
    }

    /// Returns the JSON that the page shows for this run: its last state, the next choices, the
    /// verdicts and the chart.
    pub fn state(&self) -> String {
        let Self { explorer, walk, trace, .. } = self;
        let mut shown = explorer.state_json(walk);
        let nodes = explorer.case.scope.deployment.config.internal();
        let judged = Run::of(trace).map(|run| {
            let run = run.among(nodes).with_initial_messages(explorer.first_messages.clone());
            explorer.verdicts_json(&run.with_cut(trace.is_cut()))
        });
        let more = json!({
            "claims": judged.unwrap_or_default(),
            "chart": sequence::render_svg(&self.chart()),
        });
        merge_json_objects(&mut shown, more);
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
    /// Creates an explorer for the states of the finished search `case`.
    ///
    /// # Errors
    /// If the processes cannot be installed.
    pub fn new(case: &'a Case) -> Result<Self> {
        let findings = &case.findings;
        let deployment = &case.scope.deployment;
        let program = deployment.program(&lower_to_automata(&deployment.analysis)?)?;
        let (system, _) = setup_for_case(case, &program).build_system(None)?;
        let claims = findings.claims.iter();
        let claims = claims.map(|judgement| (judgement.claim, describe_status(&judgement.status)));
        let mut explorer = Self {
            case,
            program,
            system,
            first_messages: deployment.reference_messages(&case.reference)?,
            claims: claims.collect(),
            found: findings.found.as_ref(),
            counterexample: Vec::new(),
            verdict: case.claims_verdict_line().trim_end().to_owned(),
        };
        if let Some(found) = &findings.found {
            explorer.counterexample = explorer.choice_indices(&found.choices);
            let steps = evc_base::count_with_noun(found.choices.len() as u64, "step");
            explorer.verdict = match &found.claim {
                Some((claim, _)) => {
                    let kind = case.reference.kind_in_words(*claim);
                    let name = case.reference.name(*claim);
                    format!("violated: the {kind} {name}, in a run of {steps}")
                }
                None => format!("violated: a run-time error, in a run of {steps}"),
            };
        }
        Ok(explorer)
    }

    fn setup(&self) -> Setup<'_> {
        setup_for_case(self.case, &self.program)
    }

    /// Replays `choices`, and returns the index of each among the choices possible at that point.
    /// Stops at the first impossible choice.
    fn choice_indices(&self, choices: &[Choice<Message>]) -> Vec<usize> {
        let mut state = self.system.initial().clone();
        let mut numbers = Vec::new();
        for choice in choices {
            let number = self.system.choices(&state).iter().position(|other| other == choice);
            let (Some(number), Some(taken)) = (number, self.system.take_choice(&state, choice))
            else {
                break;
            };
            numbers.push(number);
            state = taken.state;
        }
        numbers
    }

    /// Takes the choices with the dot-separated indices `numbers` from the initial state, or
    /// returns `None` if that is impossible. In `3.0.1`, the first step takes the fourth possible
    /// choice.
    fn follow_choices(&self, numbers: &str) -> Option<Walk> {
        let initial = self.system.initial().clone();
        let mut walk = Walk { choices: Vec::new(), before: None, state: initial };
        for number in numbers.split('.').filter(|number| !number.is_empty()) {
            let number: usize = number.parse().ok()?;
            let choice = self.system.choices(&walk.state).into_iter().nth(number)?;
            let taken = self.system.take_choice(&walk.state, &choice)?;
            walk.before = Some(std::mem::replace(&mut walk.state, taken.state));
            walk.choices.push(choice);
            if walk.choices.len() > CHOICES_MAX {
                return None;
            }
        }
        Some(walk)
    }

    /// Returns whether the run `walk` is incomplete because some step is still due. The
    /// counterexample keeps its own flag, because it may repeat its last steps or leave messages to
    /// stopped nodes.
    fn is_cut(&self, walk: &Walk) -> bool {
        if let Some(found) = self.found.filter(|found| found.choices == walk.choices) {
            return found.trace.is_cut();
        }
        let next = self.system.choices(&walk.state);
        next.iter().any(|choice| is_due(choice, &self.case.reference, &self.program))
    }

    /// Replays the run with the dot-separated indices `choices`. In `3.0.1`, the first step takes
    /// the fourth possible choice.
    ///
    /// # Errors
    /// If there is no such run.
    pub fn run(&self, choices: &str) -> Result<Explored<'_>, NoRun> {
        let walk = self.follow_choices(choices).ok_or(NoRun::Impossible)?;
        let replayed = self.setup().replay(&walk.choices).map_err(|_| NoRun::Unrepeatable)?;
        let trace = replayed.trace.with_cut(self.is_cut(&walk));
        Ok(Explored { explorer: self, walk, trace, journal: replayed.journal })
    }

    /// Returns the explorer's HTML page, with the data that all states share.
    pub fn page(&self) -> String {
        let data = json!({
            "spec": self.setup().deployment.name(),
            "verdict": self.verdict,
            "counterexample": self.counterexample,
        });
        // `<`, `>` and `&` occur only inside JSON strings, where they can be escaped, so no text
        // can close the HTML element.
        let data = data.to_string().replace('<', "\\u003c").replace('>', "\\u003e");
        let page = PAGE.replace("{{style}}", STYLE).replace("{{program}}", PROGRAM);
        page.replace("{{data}}", &data.replace('&', "\\u0026"))
    }

    /// Evaluates the claims on `run`, and returns a JSON object for each claim with this verdict
    /// and the search's verdict on all runs.
    fn verdicts_json(&self, run: &Run) -> Vec<Json> {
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
                let value = seen.value.to_typed_text(&seen.name, reference.hir());
                json!({"event": seen.event.event, "at": seen.event.loc.name(),
                       "name": seen.name, "value": value})
            });
            json!({
                "kind": reference.kind(*claim),
                "name": reference.name(*claim),
                "statement": reference.statement(*claim),
                "standing": standing,
                "words": verdict.to_typed_text(reference.hir()),
                "events": events.collect::<Vec<_>>(),
                "everywhere": everywhere,
            })
        });
        judged.collect()
    }

    /// Returns JSON for the last state of `walk`, the steps that led to it, and the possible next
    /// choices.
    fn state_json(&self, walk: &Walk) -> Json {
        let state = &walk.state;
        let choices = self.system.choices(state);
        let next = choices.iter().enumerate().filter_map(|(number, choice)| {
            let mut next = self.choice_json(choice);
            let taken = self.system.take_choice(state, choice);
            let is_vain = taken.as_ref().is_some_and(|taken| taken.state == *state);
            if is_vain && matches!(choice, Choice::Lie(_)) {
                return None;
            }
            let does = taken.map(|taken| self.effects_json(state, choice, &taken));
            merge_json_objects(&mut next, json!({"number": number, "does": does}));
            Some(next)
        });
        let waiting = state.in_flight().filter_map(|(flight, _)| {
            let is_next = |choice: &Choice<Message>| *choice == Choice::Deliver(flight.clone());
            let waits = match flight.turn {
                _ if state.awaits_boot(flight.to) => "for the node to boot".to_owned(),
                DeliveryConstraint::Later(ms) => {
                    format!("for {ms} ms to pass; time passes when nothing else can happen")
                }
                DeliveryConstraint::Link(from) if !choices.iter().any(is_next) => {
                    format!("for earlier messages from {from}")
                }
                DeliveryConstraint::Free
                | DeliveryConstraint::Again
                | DeliveryConstraint::Link(_)
                | DeliveryConstraint::Request(_) => return None,
            };
            let mut message = self.message_json("wait", flight.to, &flight.msg);
            merge_json_objects(&mut message, json!({"waits": waits}));
            Some(message)
        });
        let network = self.setup().network;
        // If every message can be delivered again, duplicates do not count against the failure
        // budget.
        let duplicates = if network.duplicate == Network::ANY { 0 } else { network.duplicate };
        json!({
            "run": walk.choices.iter().map(|choice| self.choice_json(choice)).collect::<Vec<_>>(),
            "next": next.collect::<Vec<_>>(),
            "waiting": waiting.collect::<Vec<_>>(),
            "nodes": self.setup().deployment.config.internal()
                .map(|loc| self.node_json(walk, loc)).collect::<Vec<_>>(),
            "budget": {
                "duplicates": [state.duplicated(), duplicates],
                "crashes": [state.crashed(), network.crash],
                "losses": [state.lost(), network.drop],
            },
        })
    }

    /// Returns JSON for the node `loc` at the end of `walk`: its status, its variables, and which
    /// of them the last step changed.
    fn node_json(&self, walk: &Walk, loc: Loc) -> Json {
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
            "boots": walk.state.awaits_boot(loc),
            "halted": process.is_none_or(DifferentialProcess::is_idle),
            "state": variables.collect::<Vec<_>>(),
        })
    }

    /// Returns JSON for the message or action `msg` at the node `loc`, labelled with `kind`.
    fn message_json(&self, kind: &str, loc: Loc, msg: &Message) -> Json {
        let schema = self.setup().program.schema();
        let value =
            if schema.body(msg) == Value::Unit { String::new() } else { self.body_text(msg) };
        json!({"kind": kind, "node": loc.name(), "header": schema.header(msg).to_string(),
               "value": value})
    }

    /// Formats the body of `msg` as text.
    fn body_text(&self, msg: &Message) -> String {
        let schema = self.setup().program.schema();
        let remembered = self.setup().deployment.remembered();
        remembered.spellings.body(schema.header(msg), &schema.body(msg)).to_string()
    }

    /// Returns JSON that describes `choice`: its kind, its node and any message.
    fn choice_json(&self, choice: &Choice<Message>) -> Json {
        let of = |kind: &str, loc: &Loc| json!({"kind": kind, "node": loc.name()});
        let (kind, flight) = match choice {
            Choice::Boot(loc) => return of("boot", loc),
            Choice::Crash(loc) => return of("crash", loc),
            Choice::Offer(loc) => return of("offer", loc),
            Choice::Act(loc, action) => return self.message_json("act", *loc, action),
            Choice::Lie(lie) => {
                let mut told = self.message_json("lie", lie.to, &lie.msg);
                merge_json_objects(&mut told, json!({"by": lie.by.name()}));
                return told;
            }
            Choice::Deliver(flight) => ("deliver", flight),
            Choice::Duplicate(flight) => ("duplicate", flight),
            Choice::Lose(flight) => ("lose", flight),
        };
        self.message_json(kind, flight.to, &flight.msg)
    }

    /// Returns JSON for the effects of taking `choice` in `state`: the changed variables, the sends
    /// and whether the process halts, or a run-time error.
    fn effects_json(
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
            json!({"to": send.to.name(), "header": header, "value": self.body_text(&send.msg)})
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
fn merge_json_objects(object: &mut Json, more: Json) {
    if let (Json::Object(object), Json::Object(more)) = (object, more) {
        object.extend(more);
    }
}

/// Returns the setup of a search's processes, on the network that its counterexample uses.
fn setup_for_case<'a>(Case { scope, findings, .. }: &'a Case, program: &'a Program) -> Setup<'a> {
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
