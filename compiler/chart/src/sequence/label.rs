//! The texts of arrows.

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::header::Header;
use evc_runtime::trace::Trace;
use evc_runtime::value::Value;

use evc_deployment::columns::{columns, printable, shortened};
use evc_deployment::contrast::Contrast;

/// The greatest width of a value.
const VALUE_COLUMNS_MAX: usize = 40;
/// The greatest width of a header.
const HEADER_COLUMNS_MAX: usize = 40;

/// The information that the labels of a chart share, used to show how messages differ.
pub(super) struct Labels {
    /// The name of the specification, which is the first token of its internal headers.
    spec: String,
    headers: BTreeSet<Header>,
    /// For each header, the parts that long bodies share.
    contrasts: BTreeMap<Header, Contrast>,
}

/// The text of an arrow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    /// The message's header without the name of the specification, shortened.
    pub header: String,
    /// The message's body in evml syntax, shortened; empty if it is `()`.
    pub value: String,
    /// Notes, such as that the message was lost.
    pub notes: Vec<String>,
    /// The header in full.
    pub full_header: String,
    /// The body in full, even if it is `()`.
    pub full_value: String,
}

impl Labels {
    /// Compares the messages of a run.
    pub(super) fn new(trace: &Trace, spec: &str, headers: &[Header]) -> Self {
        let received = trace.records().iter().map(|record| (&record.header, &record.value));
        let sends = trace.records().iter().flat_map(|record| &record.sends);
        let bodies = received.chain(sends.map(|send| (&send.header, &send.value)));
        let mut contrasts: BTreeMap<Header, Contrast> = BTreeMap::new();
        for (header, value) in bodies {
            if columns(&format!("{value:#}")) <= VALUE_COLUMNS_MAX {
                continue;
            }
            match contrasts.get_mut(header) {
                Some(contrast) => contrast.add(value),
                None => drop(contrasts.insert(header.clone(), Contrast::new(value))),
            }
        }
        Self { spec: spec.to_owned(), headers: headers.iter().cloned().collect(), contrasts }
    }

    /// The label of a message.
    pub(super) fn label(&self, header: &Header, value: &Value, notes: Vec<String>) -> Label {
        let contrast = self.contrasts.get(header);
        let body = printable(&format!("{value:#}"));
        let value = match (value, contrast) {
            (Value::Unit, _) => String::new(),
            (value, Some(contrast)) => contrast.text(value, VALUE_COLUMNS_MAX),
            // All bodies with this header are short.
            (_, None) => body.clone(),
        };
        Label {
            header: shortened(&self.name(header), HEADER_COLUMNS_MAX),
            value,
            notes,
            full_header: printable(&header.to_string()),
            full_value: body,
        }
    }

    /// A header without the name of the specification, unless that would be another message's
    /// header.
    fn name(&self, header: &Header) -> String {
        let short = match header.tokens() {
            [spec, rest @ ..] if spec.as_str() == self.spec && !rest.is_empty() => {
                Header::new(rest.iter().map(|token| token.as_str()))
            }
            _ => header.clone(),
        };
        let name = if self.headers.contains(&short) { header } else { &short };
        printable(&name.to_string())
    }
}

impl Label {
    /// The label of an unknown message.
    pub fn unknown(notes: Vec<String>) -> Self {
        let header = "message".to_owned();
        Self {
            full_header: header.clone(),
            header,
            value: String::new(),
            notes,
            full_value: String::new(),
        }
    }

    /// The complete header and body.
    pub fn full(&self) -> String {
        format!("{} {}", self.full_header, self.full_value).trim_end().to_owned()
    }

    /// The notes, in parentheses; empty if there are none.
    pub fn remarks(&self) -> String {
        if self.notes.is_empty() { String::new() } else { format!("({})", self.notes.join(", ")) }
    }

    /// Header, value and notes on one line.
    pub fn line(&self) -> String {
        let mut line = self.header.clone();
        for part in [&self.value, &self.remarks()] {
            if !part.is_empty() {
                line.push(' ');
                line.push_str(part);
            }
        }
        line
    }
}
