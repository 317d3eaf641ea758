//! Writes the steps of a trace as JSON.

use super::{
    ACTIONS_VERSION, Cause, End, Happening, Incident, LIARS_VERSION, PLAIN_VERSION, POSTED_VERSION,
    Posted, Record, Recovery, SendRecord, Summary, VERSION,
};
use crate::header::Header;
use crate::json;
use crate::loc::Loc;
use crate::value::Value;

/// Appends the lines that precede the steps: the version line, and one line for each posted
/// message. The version depends on which of the later features it has.
pub(super) fn write_head(
    liars: &[Loc],
    posted: &[Posted],
    has_actions: bool,
    end: End,
    out: &mut String,
) {
    let version = match (has_actions, posted) {
        _ if end.is_known() => VERSION,
        _ if !liars.is_empty() => LIARS_VERSION,
        (true, _) => ACTIONS_VERSION,
        (false, []) => PLAIN_VERSION,
        (false, _) => POSTED_VERSION,
    };
    out.push_str("{\"trace\":{\"version\":");
    json::write_number(version, out);
    if !liars.is_empty() {
        out.push_str(",\"liars\":");
        json::write_array(liars, out, |liar, out| json::write_str(liar.name(), out));
    }
    match end {
        End::Unstated => {}
        End::Cut => out.push_str(",\"cut\":true"),
        End::Complete => out.push_str(",\"complete\":true"),
        End::Cycle { first } => write_number_field("cycle", first, out),
    }
    out.push_str("}}\n");
    for Posted { to, header, text, signed } in posted {
        out.push_str("{\"posted\":");
        json::write_str(to.name(), out);
        write_header(header, out);
        out.push_str(",\"text\":");
        json::write_str(text, out);
        out.push_str(if *signed { ",\"signed\":true}\n" } else { "}\n" });
    }
}

/// Appends one event to `out` as a JSON object, without a line end.
pub fn write_record(record: &Record, out: &mut String) {
    write_step_and_time(record.step, record.time_ms, out);
    write_number_field("event", record.event, out);
    out.push_str(",\"loc\":");
    json::write_str(record.loc.name(), out);
    write_number_field("message", record.message, out);
    write_cause(record.cause, out);
    if let Some(place) = record.action {
        write_number_field("action", place as u64, out);
    }
    if let Some(liar) = record.liar {
        out.push_str(",\"liar\":");
        json::write_str(liar.name(), out);
        out.push_str(",\"text\":");
        json::write_str(&format!("{:#}", record.value), out);
    }
    write_outcome(record, out);
}

/// Appends the received message and the effects of the event `record`, and closes its JSON object.
pub(super) fn write_outcome(record: &Record, out: &mut String) {
    write_message(&record.header, &record.value, record.signed, out);
    out.push_str(",\"sends\":");
    json::write_array(&record.sends, out, write_send);
    if record.halted {
        out.push_str(",\"halted\":true");
    }
    if let Some(fault) = &record.fault {
        out.push_str(",\"fault\":");
        json::write_str(&fault.to_string(), out);
    }
    if let Some(fault) = &record.offer_fault {
        out.push_str(",\"offering\":");
        json::write_str(&fault.to_string(), out);
    }
    out.push('}');
}

/// Appends a step that is not an event to `out` as a JSON object, without a line end.
pub fn write_incident(incident: &Incident, out: &mut String) {
    write_step_and_time(incident.step, incident.time_ms, out);
    match &incident.happening {
        Happening::Lost { message, to, cause } => {
            write_number_field("lost", *message, out);
            out.push_str(",\"to\":");
            json::write_str(to.name(), out);
            write_cause(*cause, out);
        }
        Happening::Duplicated { message, copy, to, cause } => {
            write_number_field("duplicated", *message, out);
            write_number_field("copy", *copy, out);
            out.push_str(",\"to\":");
            json::write_str(to.name(), out);
            write_cause(*cause, out);
        }
        Happening::Crashed(loc) => {
            out.push_str(",\"crashed\":");
            json::write_str(loc.name(), out);
        }
        Happening::Recovered(loc, recovery) => {
            out.push_str(",\"recovered\":");
            json::write_str(loc.name(), out);
            out.push_str(match recovery {
                Recovery::Fresh => ",\"state\":\"fresh\"",
                Recovery::Kept => ",\"state\":\"kept\"",
            });
        }
    }
    out.push('}');
}

/// Appends the totals to `out` as a JSON object, without a line end.
pub fn write_summary(summary: Summary, out: &mut String) {
    let Summary { events, outputs, pending, faults, lost, duplicated, crashed, recovered } =
        summary;
    out.push_str("{\"summary\":{\"events\":");
    json::write_number(events, out);
    write_number_field("outputs", outputs, out);
    write_number_field("pending", pending, out);
    write_number_field("faults", faults, out);
    write_number_field("lost", lost, out);
    write_number_field("duplicated", duplicated, out);
    write_number_field("crashed", crashed, out);
    write_number_field("recovered", recovered, out);
    out.push_str("}}");
}

/// Opens the JSON object of a step, as in `{"step":7,"time":12`.
pub(super) fn write_step_and_time(step: u64, time_ms: u64, out: &mut String) {
    out.push_str("{\"step\":");
    json::write_number(step, out);
    write_number_field("time", time_ms, out);
}

/// Appends a numeric JSON field with a leading comma, such as `,"event":6`.
pub(super) fn write_number_field(name: &str, number: u64, out: &mut String) {
    out.push_str(",\"");
    out.push_str(name);
    out.push_str("\":");
    json::write_number(number, out);
}

/// Appends the fields for `cause`, such as `,"cause":5,"send":0`, or `,"cause":null`.
pub(super) fn write_cause(cause: Option<Cause>, out: &mut String) {
    match cause {
        Some(Cause { event, send }) => {
            write_number_field("cause", event, out);
            write_number_field("send", send as u64, out);
        }
        None => out.push_str(",\"cause\":null"),
    }
}

fn write_send(send: &SendRecord, out: &mut String) {
    out.push_str("{\"to\":");
    json::write_str(send.to.name(), out);
    write_number_field("delay", send.delay_ms, out);
    write_message(&send.header, &send.value, send.signed, out);
    if send.external {
        out.push_str(",\"external\":true");
    }
    if send.unknown {
        out.push_str(",\"unknown\":true");
    }
    out.push('}');
}

fn write_message(header: &Header, value: &Value, signed: bool, out: &mut String) {
    write_header(header, out);
    out.push_str(",\"value\":");
    json::write_value(value, out);
    if signed {
        out.push_str(",\"signed\":true");
    }
}

fn write_header(header: &Header, out: &mut String) {
    out.push_str(",\"header\":");
    json::write_array(header.tokens(), out, |token, out| json::write_str(token.as_str(), out));
}
