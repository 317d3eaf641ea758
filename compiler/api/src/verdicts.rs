//! Renders the verdicts on one run as text, as JSON and as marks in a chart.

use evc_chart::Palette;
use evc_chart::sequence::{VIOLATES_LEMMA, Violated};
use evc_hir::Hir;
use evc_reference::judge::{
    POSSIBLE_RESULTS, Place, Sample, Shown, Sighting, Violation, describe_possible_results,
};
use evc_reference::{Claim, Reference, Vacuity, Verdict};
use evc_runtime::json::{write_array, write_number, write_str, write_value};
use evc_runtime::trace::Trace;
use evc_sim::{Verdicts, assumptions_suffix};

/// Renders a line for each verdict, such as `invariant small: held at each node separately`.
pub fn render_lines(verdicts: &Verdicts, palette: &Palette) -> String {
    let reference = verdicts.reference();
    let line = |(claim, verdict): (Claim, &Verdict)| {
        let style = match verdict {
            Verdict::Held(_) => palette.good,
            Verdict::Violated(_) => palette.bad,
            Verdict::Vacuous(_) | Verdict::NotEvaluated(_) => palette.unsure,
        };
        let words = match verdict {
            Verdict::Held(_) => {
                format!(
                    "{verdict}{}{}",
                    locality_suffix(reference, claim),
                    assumptions_suffix(reference, claim)
                )
            }
            _ => verdict.to_typed_text(reference.hir()),
        };
        let kind = reference.kind_in_words(claim);
        format!("{kind} {}: {}\n", reference.name(claim), Palette::led(style, &words))
    };
    verdicts.iter().map(line).collect()
}

/// Returns the qualifier ` at each node separately` for a claim that never compares two nodes, and
/// an empty string otherwise. Without it, a reader may mistake a `consistency` about leaders for
/// the claim that there is only one leader.
pub fn locality_suffix(reference: &Reference, claim: Claim) -> &'static str {
    match reference.kind(claim) {
        _ if reference.is_global_invariant(claim) => "",
        "invariant" | "ordering" | "consistency" => " at each node separately",
        _ => "",
    }
}

/// Serialises each verdict as a JSON object.
pub fn json_objects(verdicts: &Verdicts) -> impl Iterator<Item = String> {
    let reference = verdicts.reference();
    verdicts.iter().map(|(claim, verdict)| {
        let mut out = "{\"claim\":".to_owned();
        write_str(&reference.name(claim), &mut out);
        out.push_str(",\"kind\":");
        write_str(reference.kind(claim), &mut out);
        write_verdict(verdict, &mut out);
        let assumed = reference.assumed(claim);
        if !assumed.is_empty() {
            out.push_str(",\"assumptions\":");
            write_array(&assumed, &mut out, |name, out| write_str(name, out));
        }
        out + "}"
    })
}

/// Returns the chart marks for the first violated claim: a title, and the events that show the
/// violation.
pub fn first_violation_marks(verdicts: &Verdicts) -> Option<Violated> {
    let reference = verdicts.reference();
    verdicts.iter().find_map(|(claim, verdict)| {
        let Verdict::Violated(violation) = verdict else { return None };
        let title =
            format!("violates {} `{}`", reference.kind_in_words(claim), reference.name(claim));
        Some(violation_marks(title, violation))
    })
}

/// Returns the events that a chart highlights for `violation`, under `title`.
pub fn violation_marks(title: String, violation: &Violation) -> Violated {
    let seen = violation.sightings.iter().map(|seen| (seen.event.event, seen.name.clone()));
    let variables = violation.variables.iter().filter_map(|(name, value)| match value {
        Shown::Event(place) => Some((place.event, name.clone())),
        Shown::Value(_) | Shown::Opaque => None,
    });
    Violated { title, events: seen.chain(variables).collect() }
}

/// Returns the chart mark for the lemma `name`, which is false at the last event of `trace`.
pub fn false_lemma_marks(name: &str, trace: &Trace) -> Violated {
    let last = trace.records().last().map(|record| (record.event, name.to_owned()));
    Violated { title: format!("{VIOLATES_LEMMA} `{name}`"), events: last.into_iter().collect() }
}

/// Returns a phrase such as `` `x` is 3 `` for each event that shows `violation`, and for each of
/// its variables.
pub fn violation_facts(violation: &Violation, hir: &Hir) -> Vec<String> {
    let fact = |name: &str, value: &Shown| {
        let value = value.to_typed_text(name, hir);
        if name == POSSIBLE_RESULTS {
            describe_possible_results(&value)
        } else {
            format!("`{name}` is {value}")
        }
    };
    let seen = violation.sightings.iter();
    let seen = seen.map(|seen| format!("{} in {}", fact(&seen.name, &seen.value), seen.event));
    seen.chain(violation.variables.iter().map(|(name, value)| fact(name, value))).collect()
}

/// Appends the JSON field `verdict` to `out`, followed by the fields that explain the verdict.
fn write_verdict(verdict: &Verdict, out: &mut String) {
    out.push_str(",\"verdict\":");
    match verdict {
        Verdict::Held(samples) => {
            out.push_str("\"held\"");
            write_tried_samples(samples, out);
        }
        Verdict::Violated(violation) => {
            out.push_str("\"violated\"");
            write_violation(violation, out);
        }
        Verdict::Vacuous(vacuity) => {
            out.push_str("\"vacuous\",\"reason\":");
            write_str(&vacuity.to_string(), out);
            match vacuity {
                Vacuity::Nothing(samples) => write_tried_samples(samples, out),
                Vacuity::Supposition(_, violation) => write_violation(violation, out),
            }
        }
        Verdict::NotEvaluated(obstacle) => {
            out.push_str("\"not evaluated\",\"reason\":");
            write_str(&obstacle.to_string(), out);
        }
    }
}

/// Appends the JSON field `tried`, which says how many values of each type were tried, unless
/// `samples` is empty.
fn write_tried_samples(samples: &[Sample], out: &mut String) {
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

/// Appends the JSON fields `events`, `variables` and, if present, `part` of `violation`.
fn write_violation(violation: &Violation, out: &mut String) {
    out.push_str(",\"events\":");
    write_array(&violation.sightings, out, |sighting, out| {
        let Sighting { event, name, value } = sighting;
        out.push('{');
        write_event_position(*event, out);
        out.push_str(",\"name\":");
        write_str(name, out);
        write_value_fields(value, out);
        out.push('}');
    });
    out.push_str(",\"variables\":");
    write_named_values(&violation.variables, out);
    if let Some(part) = &violation.part {
        out.push_str(",\"part\":{\"text\":");
        write_str(&part.text, out);
        if let Some(name) = &part.definition {
            out.push_str(",\"definition\":");
            write_str(name, out);
        }
        out.push_str(",\"values\":");
        write_named_values(&part.values, out);
        out.push('}');
    }
}

/// Appends a JSON array with an object for each name and value.
fn write_named_values(values: &[(String, Shown)], out: &mut String) {
    write_array(values, out, |variable, out| {
        let (name, value) = variable;
        out.push_str("{\"name\":");
        write_str(name, out);
        write_value_fields(value, out);
        out.push('}');
    });
}

/// Appends the JSON fields that locate an event: `event`, `step`, `loc` and, for a send, `output`.
fn write_event_position(place: Place, out: &mut String) {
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

/// Appends the JSON fields for `value`: the value itself, the position of an event, or nothing if
/// it is opaque.
fn write_value_fields(value: &Shown, out: &mut String) {
    match value {
        Shown::Value(value) => {
            out.push_str(",\"value\":");
            write_value(value, out);
        }
        Shown::Event(place) => {
            out.push(',');
            write_event_position(*place, out);
        }
        Shown::Opaque => {}
    }
}
