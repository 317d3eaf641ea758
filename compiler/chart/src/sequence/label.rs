//! Builds the labels of arrows.

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::header::Header;
use evc_runtime::text::Spellings;
use evc_runtime::trace::Trace;
use evc_runtime::value::Value;

use evc_deployment::columns::{columns, printable};
use evc_deployment::contrast::{Widths, shorten_together, shortened};

/// The width limits for shortening a message body.
const VALUE_WIDTHS: Widths = Widths { shared: 40, differing: 40, distinct: 100 };
/// The maximum width of a header.
const HEADER_COLUMNS_MAX: usize = 40;

/// Builds the labels of a chart. It shortens long message bodies so that their differences stay
/// visible.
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
    /// Collects the message bodies of `trace`, and computes distinguishable short forms for the
    /// long ones.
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
            let short = shorten_together(&bodies, VALUE_WIDTHS);
            (header.clone(), bodies.into_iter().zip(short).collect())
        });
        let shortened = texts.collect();
        let headers = headers.iter().cloned().collect();
        Self { spec: spec.to_owned(), headers, spellings, shortened }
    }

    /// Builds the label of the message with `header` and the body `value`.
    pub(super) fn build_label(&self, header: &Header, value: &Value, notes: Vec<String>) -> Label {
        let body = printable(&self.spellings.body(header, value).to_string());
        let value = match (value, self.shortened.get(header).and_then(|texts| texts.get(&body))) {
            (Value::Unit, _) => String::new(),
            (_, Some(text)) => text.clone(),
            // The body is short, or the message was lost before any event could send or receive it.
            (_, None) => shortened(&body, VALUE_WIDTHS.differing),
        };
        Label {
            header: shortened(&self.short_header(header), HEADER_COLUMNS_MAX),
            value,
            notes,
            full_header: printable(&header.to_string()),
            full_value: body,
        }
    }

    /// Formats `header` without its leading specification name, unless the result would be another
    /// message's header.
    fn short_header(&self, header: &Header) -> String {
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

    /// Returns the unshortened header and body, separated by a space.
    pub fn full(&self) -> String {
        format!("{} {}", self.full_header, self.full_value).trim_end().to_owned()
    }

    /// Returns the notes in parentheses, as in `(signed, lost)`, or an empty string if there are
    /// none.
    pub fn remarks(&self) -> String {
        if self.notes.is_empty() { String::new() } else { format!("({})", self.notes.join(", ")) }
    }

    /// Returns the shortened header, the shortened value and the notes on one line.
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
