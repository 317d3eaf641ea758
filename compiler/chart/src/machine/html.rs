//! Renders state machines as interactive pages, with the picture, a search box, and a description
//! of each state.
//!
//! A page is one file that loads nothing else. Without scripts, it still shows everything.

use crate::machine::automaton::StateMachine;
use crate::machine::picture::render_svg;
use crate::machine::text;
use crate::markup::escape_xml;

const STYLE: &str = include_str!("html/page.css");
const PROGRAM: &str = include_str!("html/page.js");

/// Renders `machine` as a self-contained HTML page.
pub fn render_html(machine: &StateMachine) -> String {
    let title = escape_xml(&text::summary_line(machine));
    let mut head = String::new();
    text::write_heading(machine, &mut head);
    text::write_message_glossary(machine, &mut head);
    let state = |state| {
        let mut out = String::new();
        text::write_state_description(machine, state, &mut out);
        format!("<pre id=\"t{state}\">{}</pre>\n", escape_xml(&out))
    };
    let states: String = (0..machine.states.len()).map(state).collect();
    let picture = render_svg(machine);
    let head = escape_xml(&head);
    format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width\">\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; \
         style-src 'unsafe-inline'; script-src 'unsafe-inline'\">\n\
         <title>{title}</title>\n<style>\n{STYLE}</style>\n</head>\n<body>\n<header>\n\
         <h1>{title}</h1>\n<input id=\"find\" type=\"search\" placeholder=\"Find states: names, \
         messages, conditions\" aria-label=\"Find states\"><output id=\"status\"></output>\n\
         </header>\n<div id=\"picture\">\n{picture}</div>\n<main>\n<pre>{head}</pre>\n{states}\
         </main>\n<script>\n{PROGRAM}</script>\n</body>\n</html>\n"
    )
}
