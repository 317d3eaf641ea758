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
pub(super) fn json(chart: &Chart) -> String {
    let mut texts = Texts::default();
    let rows = list(&chart.rows, |row| match row {
        Row::Arrow(arrow) => message(arrow, &mut texts),
        Row::Boots(boots) => {
            let boots = list(boots, |boot| {
                format!("[{},{},{}]", boot.lane, boot.event, u8::from(boot.halted))
            });
            format!("{{\"boots\":{boots}}}")
        }
        Row::Change(change) => changed(chart, change),
        Row::Fold(fold) => {
            let changes = list(&fold.changes, |change| changed(chart, change));
            format!("{{\"fold\":{},\"changes\":{changes}}}", quoted(&fold.advice()))
        }
    });
    let starts = list(&chart.starts, |variables| state(variables, &mut texts));
    let moments = list(&chart.events, |event| moment(event, &mut texts));
    let lanes = list(&chart.lanes, |lane| {
        format!("{{\"name\":{},\"external\":{}}}", quoted(&lane.name), lane.external)
    });
    let end = |end: Option<usize>| end.map_or("null".to_owned(), |row| row.to_string());
    let downs = list(&chart.downs(), |(lane, start, up)| format!("[{lane},{start},{}]", end(*up)));
    let partitions = list(&chart.partitions(), |(start, heal)| format!("[{start},{}]", end(*heal)));
    let violated =
        chart.violated.as_ref().map_or("null".to_owned(), |claim| violated(chart, claim));
    let spec = quoted(&chart.spec);
    let about = quoted(&chart.circumstances);
    let json = format!(
        "{{\"spec\":{spec},\"circumstances\":{about},\n\"lanes\":{lanes},\n\
         \"texts\":{},\n\"starts\":{starts},\n\"moments\":{moments},\n\
         \"downs\":{downs},\n\"partitions\":{partitions},\n\"violated\":{violated},\n\"rows\":{rows}}}",
        list(&texts.list, |text| quoted(text))
    );
    // These characters occur only inside JSON strings, where they can be escaped. So no text can
    // end the HTML element.
    json.replace('<', "\\u003c").replace('>', "\\u003e").replace('&', "\\u0026")
}

/// The texts so far, with their indices.
#[derive(Default)]
struct Texts {
    list: Vec<String>,
    numbers: BTreeMap<String, usize>,
}

impl Texts {
    fn number(&mut self, text: &str) -> usize {
        if let Some(number) = self.numbers.get(text) {
            return *number;
        }
        self.list.push(text.to_owned());
        self.numbers.insert(text.to_owned(), self.list.len() - 1);
        self.list.len() - 1
    }
}

/// The lane, the time and the changes of an event, and the variables that a restart had reset, if
/// any.
fn moment(event: &Event, texts: &mut Texts) -> String {
    let lane = event.lane;
    let moment = &event.moment;
    let time = moment.time_ms.map_or("null".to_owned(), |time| time.to_string());
    let changes = moment.changes.iter().map(|change| (change.name.clone(), change.whole.clone()));
    let changes = state(&changes.collect(), texts);
    match moment.resets.is_empty() {
        true => format!("[{lane},{time},{changes}]"),
        false => format!("[{lane},{time},{changes},{}]", state(&moment.resets, texts)),
    }
}

/// The violated claim, with its names for events.
fn violated(chart: &Chart, claim: &Violated) -> String {
    let events: BTreeSet<u64> = claim.events.iter().map(|(event, _)| *event).collect();
    let event = |event: &u64| Some(format!("\"{event}\":{}", quoted(&chart.mark(*event)?)));
    let events: Vec<String> = events.iter().filter_map(event).collect();
    format!("{{\"title\":{},\"events\":{{{}}}}}", quoted(&claim.title), events.join(","))
}

fn message(arrow: &Arrow, texts: &mut Texts) -> String {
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
                fields.push(format!("\"fault\":{}", quoted(fault)));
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
    let header = texts.number(&arrow.label.full_header);
    fields.push(format!("\"header\":{header}"));
    if arrow.colour < COUNT {
        fields.push(format!("\"colour\":{}", arrow.colour));
    }
    let label = &arrow.label;
    if label.header != label.full_header {
        fields.push(format!("\"name\":{}", texts.number(&label.header)));
    }
    if !["()", ""].contains(&label.full_value.as_str()) {
        fields.push(format!("\"value\":{}", texts.number(&label.full_value)));
        if label.value != label.full_value {
            fields.push(format!("\"short\":{}", texts.number(&label.value)));
        }
    }
    if !arrow.label.notes.is_empty() {
        let notes = list(&arrow.label.notes, |note| texts.number(note).to_string());
        fields.push(format!("\"notes\":{notes}"));
    }
    format!("{{{}}}", fields.join(","))
}

fn changed(chart: &Chart, change: &Change) -> String {
    let kind = match change {
        Change::Crash(_) => "crash",
        Change::Recovery(_) => "recovery",
        Change::Partition(_) => "partition",
        Change::Heal(_) => "heal",
        Change::Repeat => "repeat",
    };
    let lane = change.lane().map_or(String::new(), |lane| format!(",\"lane\":{lane}"));
    format!("{{\"change\":\"{kind}\"{lane},\"words\":{}}}", quoted(&change.words(chart)))
}

/// State variables as a list that alternates between the indices of names and of values.
fn state(variables: &Variables, texts: &mut Texts) -> String {
    list(variables, |(name, value)| format!("{},{}", texts.number(name), texts.number(value)))
}

fn list<T>(items: &[T], mut json: impl FnMut(&T) -> String) -> String {
    let items: Vec<String> = items.iter().map(&mut json).collect();
    format!("[{}]", items.join(","))
}

fn quoted(text: &str) -> String {
    let mut out = String::new();
    write_str(text, &mut out);
    out
}
