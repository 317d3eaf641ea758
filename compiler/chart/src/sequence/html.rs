//! Renders a chart as an interactive page: one self-contained HTML file.
//!
//! The page contains the chart as data and draws only the visible rows, so a run of twenty thousand
//! events opens at once. It loads nothing from a network, and its security policy forbids that. For
//! readers without scripts or pictures, it ends with the run as text.

use super::colours::{COUNT, css_colours};
use super::{Chart, render_text};
use crate::markup::escape_xml;

mod data;
#[cfg(test)]
mod tests;

/// The maximum number of events in the page's text version of the run.
const TEXT_EVENTS_MAX: u64 = 300;

const PAGE: &str = include_str!("html/page.html");
const STYLE: &str = include_str!("html/page.css");
/// The parts of the script, in the order of their dependencies.
const PROGRAM: [&str; 5] = [
    include_str!("html/model.js"),
    include_str!("html/picture.js"),
    include_str!("html/panel.js"),
    include_str!("html/frame.js"),
    include_str!("html/page.js"),
];

/// Renders a chart as an HTML file.
pub fn render_html(chart: &Chart) -> String {
    let title = escape_xml(&format!("{}: {}", chart.spec, chart.circumstances));
    // A width of 0 forces the list form, because lanes drawn with characters are useless to screen
    // readers.
    let listing = escape_xml(&render_text(&chart.folded(TEXT_EVENTS_MAX), Some(0)));
    let violated = chart.violated.as_ref();
    let violated = violated.map(|claim| format!(" <b>{}</b>", escape_xml(&claim.title)));
    let parts = [
        ("title", title),
        ("style", format!("{STYLE}{}", colour_css())),
        ("spec", escape_xml(&chart.spec)),
        ("circumstances", escape_xml(&chart.circumstances)),
        ("violated", violated.unwrap_or_default()),
        ("listing", listing),
        ("data", data::chart_json(chart)),
        ("program", PROGRAM.concat()),
    ];
    let mut page = String::new();
    let mut rest = PAGE;
    // All slots are replaced in one pass, so a replacement cannot contain another slot.
    while let Some((before, after)) = rest.split_once("{{") {
        let (name, after) = after.split_once("}}").expect("every slot of the page is closed");
        let part = parts.iter().find(|(slot, _)| *slot == name);
        page.push_str(before);
        page.push_str(&part.expect("the page has these slots only").1);
        rest = after;
    }
    page + rest
}

/// The CSS for the colours of messages, on light and dark backgrounds.
fn colour_css() -> String {
    let all = |paper: fn((&'static str, &'static str)) -> &'static str| -> String {
        let class = |colour: usize| match colour {
            COUNT => format!(".kn{{--k:{}}}", paper(css_colours(colour))),
            _ => format!(".k{colour}{{--k:{}}}", paper(css_colours(colour))),
        };
        (0..=COUNT).map(class).collect()
    };
    let light = all(|(light, _)| light);
    let dark = all(|(_, dark)| dark);
    format!("{light}\n@media (prefers-color-scheme:dark){{{dark}}}\n")
}
