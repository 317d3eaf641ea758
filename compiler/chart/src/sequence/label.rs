//! The texts of arrows.

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::header::Header;
use evc_runtime::text::Spellings;
use evc_runtime::trace::Trace;
use evc_runtime::value::Value;

use evc_deployment::columns::{columns, printable};
use evc_deployment::contrast::{Widths, contrasted, shortened};

/// The widths of a value.
const VALUE_WIDTHS: Widths = Widths { shared: 40, differing: 40, distinct: 100 };
/// The greatest width of a header.
const HEADER_COLUMNS_MAX: usize = 40;

/// The information that the labels of a chart share, used to show how messages differ.
pub(super) struct Labels {
    /// The name of the specification, which is the first token of its internal headers.
    spec: String,
    headers: BTreeSet<Header>,
    spellings: Spellings,
    /// For each header, the short forms of the long bodies, by their full texts.
    shortened: BTreeMap<Header, BTreeMap<String, String>>,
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
    pub(super) fn new(
        trace: &Trace,
        spec: &str,
        headers: &[Header],
        spellings: Option<&Spellings>,
    ) -> Self {
        let spellings = spellings.cloned().unwrap_or_default();
        let received = trace.records().iter().map(|record| (&record.header, &record.value));
        let sends = trace.records().iter().flat_map(|record| &record.sends);
        let bodies = received.chain(sends.map(|send| (&send.header, &send.value)));
        let mut long: BTreeMap<&Header, BTreeSet<String>> = BTreeMap::new();
        for (header, value) in bodies {
            let body = printable(&spellings.body(header, value).to_string());
            if columns(&body) > VALUE_WIDTHS.shared {
                long.entry(header).or_default().insert(body);
            }
        }
        let texts = long.into_iter().map(|(header, bodies)| {
            let bodies = Vec::from_iter(bodies);
            let short = contrasted(&bodies, VALUE_WIDTHS);
            (header.clone(), bodies.into_iter().zip(short).collect())
        });
        let shortened = texts.collect();
        let headers = headers.iter().cloned().collect();
        Self { spec: spec.to_owned(), headers, spellings, shortened }
    }

    /// The label of a message.
    pub(super) fn label(&self, header: &Header, value: &Value, notes: Vec<String>) -> Label {
        let body = printable(&self.spellings.body(header, value).to_string());
        let value = match (value, self.shortened.get(header).and_then(|texts| texts.get(&body))) {
            (Value::Unit, _) => String::new(),
            (_, Some(text)) => text.clone(),
            // It is short, or it was lost before any event could send or receive it.
            (_, None) => shortened(&body, VALUE_WIDTHS.differing),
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
