//! Converts a chart to JSON for the page's script.
//!
//! Each text is listed once and referred to by its index, because values repeat. Missing fields
//! have their defaults: an empty list, false or null.

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::json::write_str;

use crate::sequence::colours::COUNT;
use crate::sequence::{Arrow, Change, Chart, End, Event, Row, Violated};
use evc_deployment::history::Variables;

/// Converts a chart to JSON that can be embedded in a script element.
pub(super) fn chart_json(chart: &Chart) -> String {
    let mut texts = Texts::default();
    let rows = json_array(&chart.rows, |row| match row {
        Row::Arrow(arrow) => arrow_json(arrow, &mut texts),
        Row::Boots(boots) => {
            let boots = json_array(boots, |boot| {
                format!("[{},{},{}]", boot.lane, boot.event, u8::from(boot.halted))
            });
            format!("{{\"boots\":{boots}}}")
        }
        Row::Change(change) => change_json(chart, change),
        Row::Fold(fold) => {
            let changes = json_array(&fold.changes, |change| change_json(chart, change));
            format!("{{\"fold\":{},\"changes\":{changes}}}", json_string(&fold.advice()))
        }
    });
    let starts = json_array(&chart.starts, |variables| variables_json(variables, &mut texts));
    let moments = json_array(&chart.events, |event| event_json(event, &mut texts));
    let lanes = json_array(&chart.lanes, |lane| {
        format!("{{\"name\":{},\"external\":{}}}", json_string(&lane.name), lane.external)
    });
    let end = |end: Option<usize>| end.map_or("null".to_owned(), |row| row.to_string());
    let downs =
        json_array(&chart.downs(), |(lane, start, up)| format!("[{lane},{start},{}]", end(*up)));
    let partitions =
        json_array(&chart.partitions(), |(start, heal)| format!("[{start},{}]", end(*heal)));
    let violated =
        chart.violated.as_ref().map_or("null".to_owned(), |claim| violation_json(chart, claim));
    let spec = json_string(&chart.spec);
    let about = json_string(&chart.circumstances);
    let json = format!(
        "{{\"spec\":{spec},\"circumstances\":{about},\n\"lanes\":{lanes},\n\
         \"texts\":{},\n\"starts\":{starts},\n\"moments\":{moments},\n\
         \"downs\":{downs},\n\"partitions\":{partitions},\n\"violated\":{violated},\n\"rows\":{rows}}}",
        json_array(&texts.list, |text| json_string(text))
    );
    // `<`, `>` and `&` occur only inside JSON strings, where they can be escaped, so no text can
    // close the HTML element.
    json.replace('<', "\\u003c").replace('>', "\\u003e").replace('&', "\\u0026")
}

/// A table of interned strings.
#[derive(Default)]
struct Texts {
    list: Vec<String>,
    numbers: BTreeMap<String, usize>,
}

impl Texts {
    /// Returns the index of `text`, and adds it if it is new.
    fn intern(&mut self, text: &str) -> usize {
        if let Some(number) = self.numbers.get(text) {
            return *number;
        }
        self.list.push(text.to_owned());
        self.numbers.insert(text.to_owned(), self.list.len() - 1);
        self.list.len() - 1
    }
}

/// Serialises `event` as the JSON array `[lane, time, changes]`. A fourth element lists the
/// variables that a restart had reset, if any.
fn event_json(event: &Event, texts: &mut Texts) -> String {
    let lane = event.lane;
    let moment = &event.moment;
    let time = moment.time_ms.map_or("null".to_owned(), |time| time.to_string());
    let changes = moment.changes.iter().map(|change| (change.name.clone(), change.whole.clone()));
    let changes = variables_json(&changes.collect(), texts);
    if moment.resets.is_empty() {
        format!("[{lane},{time},{changes}]")
    } else {
        format!("[{lane},{time},{changes},{}]", variables_json(&moment.resets, texts))
    }
}

/// Serialises the violated `claim` as a JSON object with its title and the label of each marked
/// event.
fn violation_json(chart: &Chart, claim: &Violated) -> String {
    let events: BTreeSet<u64> = claim.events.iter().map(|(event, _)| *event).collect();
    let event = |event: &u64| Some(format!("\"{event}\":{}", json_string(&chart.mark(*event)?)));
    let events: Vec<String> = events.iter().filter_map(event).collect();
    format!("{{\"title\":{},\"events\":{{{}}}}}", json_string(&claim.title), events.join(","))
}

/// Serialises `arrow` as a JSON object. Its header, value and notes are indices into `texts`.
fn arrow_json(arrow: &Arrow, texts: &mut Texts) -> String {
    let mut fields = Vec::new();
    if let Some(from) = arrow.from {
        fields.push(format!("\"from\":[{},{},{}]", from.lane, from.row, from.event));
    }
    if let Some(to) = arrow.to {
        fields.push(format!("\"to\":{to}"));
    }
    match &arrow.end {
        End::Event { number, halted, fault, is_action } => {
            fields.push(format!("\"event\":{number}"));
            if *halted {
                fields.push("\"halted\":true".to_owned());
            }
            if let Some(fault) = fault {
                fields.push(format!("\"fault\":{}", json_string(fault)));
            }
            if *is_action {
                fields.push("\"action\":true".to_owned());
            }
        }
        End::Output => fields.push("\"end\":\"output\"".to_owned()),
        End::Lost => fields.push("\"end\":\"lost\"".to_owned()),
        End::Pending => fields.push("\"end\":\"pending\"".to_owned()),
        End::Undelivered => fields.push("\"end\":\"undelivered\"".to_owned()),
    }
    let header = texts.intern(&arrow.label.full_header);
    fields.push(format!("\"header\":{header}"));
    if arrow.colour < COUNT {
        fields.push(format!("\"colour\":{}", arrow.colour));
    }
    let label = &arrow.label;
    if label.header != label.full_header {
        fields.push(format!("\"name\":{}", texts.intern(&label.header)));
    }
    if !["()", ""].contains(&label.full_value.as_str()) {
        fields.push(format!("\"value\":{}", texts.intern(&label.full_value)));
        if label.value != label.full_value {
            fields.push(format!("\"short\":{}", texts.intern(&label.value)));
        }
    }
    if !arrow.label.notes.is_empty() {
        let notes = json_array(&arrow.label.notes, |note| texts.intern(note).to_string());
        fields.push(format!("\"notes\":{notes}"));
    }
    format!("{{{}}}", fields.join(","))
}

/// Serialises `change` as a JSON object, such as `{"change":"crash","lane":0,"words":"crashed"}`.
fn change_json(chart: &Chart, change: &Change) -> String {
    let kind = match change {
        Change::Crash(_) => "crash",
        Change::Recovery(_) => "recovery",
        Change::Partition(_) => "partition",
        Change::Heal(_) => "heal",
        Change::Repeat => "repeat",
    };
    let lane = change.lane().map_or(String::new(), |lane| format!(",\"lane\":{lane}"));
    format!("{{\"change\":\"{kind}\"{lane},\"words\":{}}}", json_string(&change.words(chart)))
}

/// Serialises `variables` as a JSON array that alternates between the indices of names and of
/// values in `texts`.
fn variables_json(variables: &Variables, texts: &mut Texts) -> String {
    json_array(variables, |(name, value)| format!("{},{}", texts.intern(name), texts.intern(value)))
}

fn json_array<T>(items: &[T], mut json: impl FnMut(&T) -> String) -> String {
    let items: Vec<String> = items.iter().map(&mut json).collect();
    format!("[{}]", items.join(","))
}

fn json_string(text: &str) -> String {
    let mut out = String::new();
    write_str(text, &mut out);
    out
}
