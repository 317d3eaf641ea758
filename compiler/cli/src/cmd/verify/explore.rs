//! `evc verify --explore`: serves a page for exploring the states by hand.
//!
//! A state is identified by the choices that lead to it: the index of each choice among those that
//! were possible. So the server keeps no session, and a page can be reloaded, opened twice or
//! shared by its address.

use evc_chart::sequence;
use evc_interp::{Message, Program};
use evc_reference::{Claim, Reference, Run, Verdict};
use evc_runtime::{Loc, Process, Schema, Value};
use evc_search::{Choice, DeliveryConstraint, Network, State, System, Taken};
use evc_verify::{DifferentialProcess, End, Findings, Found, Replayed, Setup, Unhandled, is_due};
use serde_json::{Value as Json, json};

use super::output::{self, Printer};
use crate::failure::{Outcome, environment};
use crate::output::print;

mod server;

use server::{Answer, Request, Server};

const PAGE: &str = include_str!("explore/page.html");
const STYLE: &str = include_str!("explore/page.css");
const PROGRAM: &str = include_str!("explore/page.js");

/// The greatest number of choices in a requested run.
const CHOICES_MAX: usize = 2_000;

/// Serves the page until the program is stopped.
pub fn explore(
    printer: &Printer<'_>,
    program: &Program,
    findings: &Findings,
    port: u16,
) -> Outcome {
    let server = Server::open(port).map_err(|error| {
        environment(format!("cannot listen at port {port} of this machine: {error}"))
    })?;
    let explorer = Explorer::new(printer, program, findings)?;
    print(&format!("explore it at http://{}/ until Ctrl-C\n", server.address()))?;
    server.serve(|request| explorer.answer(request));
    Ok(())
}

struct Explorer<'a> {
    printer: &'a Printer<'a>,
    setup: Setup<'a>,
    system: System<DifferentialProcess>,
    /// The claims with their verdicts.
    claims: Vec<(Claim, String)>,
    /// The violating run, if the search has found one.
    found: Option<&'a Found>,
    /// The indices of its choices.
    counterexample: Vec<usize>,
    verdict: String,
}

/// A run that the user has chosen.
struct Walk {
    choices: Vec<Choice<Message>>,
    /// The state before the last choice, if there is one.
    before: Option<State<DifferentialProcess>>,
    state: State<DifferentialProcess>,
}

impl<'a> Explorer<'a> {
    fn new(
        printer: &'a Printer<'a>,
        program: &'a Program,
        findings: &'a Findings,
    ) -> Outcome<Self> {
        // A run that violates a liveness property may depend on lost messages.
        let network = match (&findings.found, findings.liveness_coverage) {
            (Some(found), _) => found.network,
            (None, Some(_)) => printer.scope.bounds.lossy(),
            (None, None) => printer.scope.bounds.network,
        };
        let unhandled = Unhandled::with_claims(!findings.claims.is_empty());
        let lies = findings.lies.as_deref();
        let setup = Setup {
            deployment: &printer.scope.deployment,
            program,
            network,
            unhandled,
            lies,
            memory: None,
            upgrade: None,
        };
        let (system, _) = setup.system(None)?;
        let claims = findings.claims.iter();
        let claims =
            claims.map(|judgement| (judgement.claim, output::verdict_words(&judgement.status)));
        let mut explorer = Self {
            printer,
            setup,
            system,
            claims: claims.collect(),
            found: findings.found.as_ref(),
            counterexample: Vec::new(),
            verdict: printer.verdict(findings).trim_end().to_owned(),
        };
        if let Some(found) = &findings.found {
            explorer.counterexample = explorer.numbers(&found.choices);
            let steps = found.choices.len();
            explorer.verdict = match &found.claim {
                Some((claim, _)) => {
                    let kind = printer.reference.kind(*claim);
                    let name = printer.reference.name(*claim);
                    format!("violated: the {kind} {name}, in a run of {steps} steps")
                }
                None => format!("violated: a step faults in a run of {steps} steps"),
            };
        }
        Ok(explorer)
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
        next.iter().any(|choice| is_due(choice, self.printer.reference, self.setup.program))
    }

    fn answer(&self, request: &Request) -> Answer {
        let page = |kind, body| Answer { status: "200 OK", kind, head: String::new(), body };
        if request.path == "/" {
            let mut answer = page("text/html; charset=utf-8", self.page());
            answer.head = "Content-Security-Policy: default-src 'none'; connect-src 'self'; \
                           style-src 'unsafe-inline'; script-src 'unsafe-inline'; \
                           img-src data:; base-uri 'none'; form-action 'none'; \
                           frame-ancestors 'none'\r\n"
                .to_owned();
            return answer;
        }
        if !["/state", "/trace", "/chart"].contains(&request.path.as_str()) {
            return Answer::refusal("404 Not Found", "there is no such page");
        }
        let numbers = request.query.strip_prefix("run=");
        let Some(walk) = numbers.and_then(|numbers| self.walk(numbers)) else {
            let why = "`run` is not a list of choices that are possible one after the other";
            return Answer::refusal("400 Bad Request", why);
        };
        let retold = self.setup.replay(&walk.choices);
        let Ok(Replayed { trace, journal, .. }) = retold else {
            let why = "the simulator cannot reproduce this run";
            return Answer::refusal("500 Internal Server Error", why);
        };
        let trace = trace.with_cut(self.is_cut(&walk));
        let run = output::Shown { trace: &trace, journal: &journal, violated: None };
        let drawn = || output::chart(self.setup.deployment, run, End::Any, "chosen");
        match request.path.as_str() {
            "/trace" => {
                let mut answer = page("application/jsonl", trace.to_json_lines());
                answer.head =
                    "Content-Disposition: attachment; filename=\"run.jsonl\"\r\n".to_owned();
                answer
            }
            "/chart" => page("text/html; charset=utf-8", sequence::html(&drawn())),
            _ => {
                let mut shown = self.shown(&walk);
                let nodes = self.setup.deployment.config.internal();
                let judged = Run::of(&trace)
                    .map(|run| self.judged(&run.among(nodes).with_cut(trace.is_cut())));
                let more = json!({
                    "claims": judged.unwrap_or_default(),
                    "chart": sequence::svg(&drawn()),
                });
                merge(&mut shown, more);
                page("application/json", shown.to_string())
            }
        }
    }

    /// The page, with the data that all states share.
    fn page(&self) -> String {
        let data = json!({
            "spec": self.setup.deployment.name(),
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
        let reference: &Reference = self.printer.reference;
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
                       "name": seen.name, "value": seen.value.to_string()})
            });
            json!({
                "kind": reference.kind(*claim),
                "name": reference.name(*claim),
                "statement": reference.statement(*claim),
                "standing": standing,
                "words": verdict.to_string(),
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
        let network = self.setup.network;
        // Where every message can be delivered again, duplicates are no faults.
        let duplicates = if network.duplicate == Network::ANY { 0 } else { network.duplicate };
        json!({
            "run": walk.choices.iter().map(|choice| self.told(choice)).collect::<Vec<_>>(),
            "next": next.collect::<Vec<_>>(),
            "waiting": waiting.collect::<Vec<_>>(),
            "nodes": self.setup.deployment.config.internal()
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
        let remembered = self.setup.deployment.remembered();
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
            json!({"name": name, "value": format!("{value:#}"), "changed": is_changed,
                   "before": earlier.map(|(_, value)| format!("{value:#}"))})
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
        let schema = self.setup.program.schema();
        let value = schema.body(msg);
        let value = if value == Value::Unit { String::new() } else { format!("{value:#}") };
        json!({"kind": kind, "node": loc.name(), "header": schema.header(msg).to_string(),
               "value": value})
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
        let remembered = self.setup.deployment.remembered();
        let variables = |state: &State<DifferentialProcess>| {
            state.process(loc).map(|process| remembered.shown(loc, process.state()))
        };
        let before = variables(state);
        let after = variables(&taken.state);
        let before = before.unwrap_or_default();
        let changed = after.unwrap_or_default().into_iter();
        let changed = changed.filter(|variable| !before.contains(variable)).map(|(name, _)| name);
        let schema = self.setup.program.schema();
        let sends = taken.sends.iter().map(|send| {
            let header = schema.header(&send.msg).to_string();
            let value = schema.body(&send.msg);
            json!({"to": send.to.name(), "header": header, "value": format!("{value:#}")})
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
