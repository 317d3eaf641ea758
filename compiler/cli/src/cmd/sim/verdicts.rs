//! Checks the properties of a specification on a finished run.

use std::sync::Arc;

use evc_chart::Palette;
use evc_chart::sequence::Violated;
use evc_deployment::Deployment;
use evc_reference::judge::{Obstacle, Place, Sample, Shown, Sighting, Violation};
use evc_reference::partial::PartialOrder;
use evc_reference::{Claim, NoClaim, Reference, Run, Vacuity, Verdict};
use evc_runtime::Loc;
use evc_runtime::json::{write_array, write_number, write_str, write_value};
use evc_verify::listed;

use super::simulation;
use crate::failure::{Failure, Outcome, input};

/// The claims to check: those of the specification, and those named on the command line.
pub struct Claims {
    reference: Reference,
    claims: Vec<Claim>,
    /// The locations of the configuration at which nodes run.
    nodes: Vec<Loc>,
}

/// The claims with their verdicts.
pub struct Verdicts {
    claims: Claims,
    verdicts: Vec<Verdict>,
}

impl Claims {
    /// The claims of a deployment and the named propositions, or `only` the latter; `None` if there
    /// are none.
    pub fn of(deployment: &Deployment, named: &[String], only: bool) -> Outcome<Option<Self>> {
        let hir = &deployment.analysis.hir;
        let has_none =
            hir.properties.is_empty() && hir.guarantees.is_empty() && hir.refinements.is_empty();
        if named.is_empty() && (only || has_none) {
            return Ok(None);
        }
        let reference = deployment.reference();
        let reference = reference.map_err(input)?;
        let mut claims = claims(&reference, named)?;
        if only {
            claims.retain(|claim| named.contains(&reference.name(*claim)));
        }
        let nodes = deployment.config.internal().collect();
        Ok(Some(Self { reference, claims, nodes }))
    }

    /// Checks the claims on a run.
    pub fn judge(self, run: &simulation::Run) -> Outcome<Verdicts> {
        let verdicts = self.verdicts(run)?;
        Ok(Verdicts { claims: self, verdicts })
    }

    /// The verdict on each claim.
    pub fn verdicts(&self, run: &simulation::Run) -> Outcome<Vec<Verdict>> {
        Ok(self.reference.judge(&self.events(run)?, &self.claims))
    }

    /// Checks the claims on a run of whose order only a part is known.
    pub fn judge_in(
        self,
        run: &simulation::Run,
        order: Arc<dyn PartialOrder>,
    ) -> Outcome<Verdicts> {
        let events = self.events(run)?.partially_ordered(order);
        let verdicts = self.reference.judge(&events, &self.claims);
        Ok(Verdicts { claims: self, verdicts })
    }

    /// Leaves all claims unevaluated, for one reason.
    pub fn refuse(self, obstacle: Obstacle) -> Verdicts {
        Verdicts {
            verdicts: vec![Verdict::NotEvaluated(obstacle); self.claims.len()],
            claims: self,
        }
    }

    fn events(&self, run: &simulation::Run) -> Outcome<Run> {
        let events = Run::of(&run.trace).map_err(input)?.among(self.nodes.iter().copied());
        Ok(events.with_cut(run.trace.is_cut()))
    }

    /// The words that name the assumptions of each claim, as [`assuming`] returns them.
    pub fn assumptions(&self) -> Vec<String> {
        self.claims.iter().map(|claim| assuming(&self.reference, *claim)).collect()
    }

    /// The keyword and the name of each claim.
    pub fn names(&self) -> Vec<String> {
        let name = |claim: &Claim| {
            format!("{} {}", self.reference.kind(*claim), self.reference.name(*claim))
        };
        self.claims.iter().map(name).collect()
    }
}

/// The claims of a specification, and the named propositions.
pub fn claims(reference: &Reference, named: &[String]) -> Outcome<Vec<Claim>> {
    let mut claims = reference.claims();
    for name in named {
        let claim = reference.claim(name).map_err(unknown)?;
        if !claims.contains(&claim) {
            claims.push(claim);
        }
    }
    Ok(claims)
}

/// The words after a verdict that name the assumptions of its claim; empty if there are none.
pub fn assuming(reference: &Reference, claim: Claim) -> String {
    let names: Vec<_> = reference.assumed(claim).iter().map(|name| format!("`{name}`")).collect();
    if names.is_empty() { String::new() } else { format!(", assuming {}", listed(&names)) }
}

/// The failure for a name that cannot be checked.
pub fn unknown(error: NoClaim) -> Failure {
    let help = match &error {
        NoClaim::Unknown { name, known } => match evc_sema::similar(name, known.iter()) {
            Some(similar) => format!("did you mean `{similar}`?"),
            None => "name a property, or a definition of type `Prop`".to_owned(),
        },
        NoClaim::NoProposition { .. } => "name a property, or a definition of type `Prop`".into(),
    };
    input(format!("cannot check this: {error}")).help(help)
}

impl Verdicts {
    fn each(&self) -> impl Iterator<Item = (&'static str, String, &Verdict)> {
        let Claims { reference, claims, .. } = &self.claims;
        let named = |claim: &Claim| (reference.kind(*claim), reference.name(*claim));
        let all = claims.iter().map(named).zip(&self.verdicts);
        all.map(|((kind, name), verdict)| (kind, name, verdict))
    }

    /// The verdicts, in the order of the claims.
    pub fn all(&self) -> &[Verdict] {
        &self.verdicts
    }

    /// The first violated claim, and the events that show it.
    pub fn violated(&self) -> Option<Violated> {
        self.each().find_map(|(kind, name, verdict)| match verdict {
            Verdict::Violated(violation) => {
                Some(marked(format!("violates {kind} {name}"), violation))
            }
            _ => None,
        })
    }

    /// The verdicts as text.
    pub fn text(&self, palette: &Palette) -> String {
        let line = |((kind, name, verdict), assuming): ((&str, String, &Verdict), String)| {
            let style = match verdict {
                Verdict::Held(_) => palette.good,
                Verdict::Violated(_) => palette.bad,
                Verdict::Vacuous(_) | Verdict::NotEvaluated(_) => palette.unsure,
            };
            let words = match verdict {
                Verdict::Held(_) => format!("{verdict}{assuming}"),
                _ => verdict.to_string(),
            };
            format!("{kind} {name}: {}\n", Palette::led(style, &words))
        };
        self.each().zip(self.claims.assumptions()).map(line).collect()
    }

    /// One JSON object per line.
    pub fn json(&self) -> String {
        let mut out = String::new();
        for ((kind, name, verdict), claim) in self.each().zip(&self.claims.claims) {
            out.push_str("{\"claim\":");
            write_str(&name, &mut out);
            out.push_str(",\"kind\":");
            write_str(kind, &mut out);
            write_verdict(verdict, &mut out);
            let assumed = self.claims.reference.assumed(*claim);
            if !assumed.is_empty() {
                out.push_str(",\"assumptions\":");
                write_array(&assumed, &mut out, |name, out| write_str(name, out));
            }
            out.push_str("}\n");
        }
        out
    }

    /// A failure if a claim is violated. The violation has already been printed.
    pub fn outcome(&self) -> Outcome {
        let is_violated = |verdict: &Verdict| matches!(verdict, Verdict::Violated(_));
        if self.verdicts.iter().any(is_violated) { Err(Failure::Reported) } else { Ok(()) }
    }
}

/// The events that a chart marks for a violation.
pub fn marked(title: String, violation: &Violation) -> Violated {
    let seen = violation.sightings.iter().map(|seen| (seen.event.event, seen.name.clone()));
    let variables = violation.variables.iter().filter_map(|(name, value)| match value {
        Shown::Event(place) => Some((place.event, name.clone())),
        Shown::Value(_) | Shown::Opaque => None,
    });
    Violated { title, events: seen.chain(variables).collect() }
}

/// The events that show a violation, and the values of its variables.
pub fn facts(violation: &Violation) -> Vec<String> {
    let seen = violation.sightings.iter();
    let seen = seen.map(|seen| format!("`{}` is {} in {}", seen.name, seen.value, seen.event));
    let variables = violation.variables.iter();
    seen.chain(variables.map(|(name, value)| format!("`{name}` is {value}"))).collect()
}

fn write_verdict(verdict: &Verdict, out: &mut String) {
    out.push_str(",\"verdict\":");
    match verdict {
        Verdict::Held(samples) => {
            out.push_str("\"held\"");
            write_tried(samples, out);
        }
        Verdict::Violated(violation) => {
            out.push_str("\"violated\"");
            write_violation(violation, out);
        }
        Verdict::Vacuous(vacuity) => {
            out.push_str("\"vacuous\",\"reason\":");
            write_str(&vacuity.to_string(), out);
            match vacuity {
                Vacuity::Nothing(samples) => write_tried(samples, out),
                Vacuity::Supposition(_, violation) => write_violation(violation, out),
            }
        }
        Verdict::NotEvaluated(obstacle) => {
            out.push_str("\"not evaluated\",\"reason\":");
            write_str(&obstacle.to_string(), out);
        }
    }
}

fn write_tried(samples: &[Sample], out: &mut String) {
    if !samples.is_empty() {
        out.push_str(",\"tried\":");
        write_array(samples, out, write_sample);
    }
}

fn write_sample(sample: &Sample, out: &mut String) {
    out.push_str("{\"type\":");
    write_str(&sample.ty, out);
    out.push_str(",\"values\":");
    write_number(sample.values as u64, out);
    out.push('}');
}

fn write_violation(violation: &Violation, out: &mut String) {
    out.push_str(",\"events\":");
    write_array(&violation.sightings, out, |sighting, out| {
        let Sighting { event, name, value } = sighting;
        out.push('{');
        write_place(*event, out);
        out.push_str(",\"name\":");
        write_str(name, out);
        write_shown(value, out);
        out.push('}');
    });
    out.push_str(",\"variables\":");
    write_array(&violation.variables, out, |variable, out| {
        let (name, value) = variable;
        out.push_str("{\"name\":");
        write_str(name, out);
        write_shown(value, out);
        out.push('}');
    });
}

fn write_place(place: Place, out: &mut String) {
    out.push_str("\"event\":");
    write_number(place.event, out);
    out.push_str(",\"step\":");
    write_number(place.step, out);
    out.push_str(",\"loc\":");
    write_str(place.loc.name(), out);
    if let Some(send) = place.send {
        out.push_str(",\"output\":");
        write_number(send as u64, out);
    }
}

fn write_shown(value: &Shown, out: &mut String) {
    match value {
        Shown::Value(value) => {
            out.push_str(",\"value\":");
            write_value(value, out);
        }
        Shown::Event(place) => {
            out.push(',');
            write_place(*place, out);
        }
        Shown::Opaque => {}
    }
}
