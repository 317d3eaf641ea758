//! Writes graphs for Graphviz and for Mermaid, which many kinds of documents support.

use std::fmt::Write as _;

use super::{Block, Graph};
use crate::markup::escape_xml;

/// Renders `graph` in Graphviz's DOT language. An arrow becomes a line such as
/// `n0 -> n1 [label="ping"];`.
pub fn render_dot(graph: &Graph) -> String {
    let quoted = |text: &str| text.replace('\\', "\\\\").replace('"', "\\\"");
    let mut out = format!("digraph \"{}\" {{\n", quoted(&graph.title));
    out.push_str("  node [shape=box, fontname=\"monospace\"];\n  edge [fontname=\"monospace\"];\n");
    for (at, Block { title, lines, outside }) in graph.boxes.iter().enumerate() {
        // `\l` ends a left-aligned line.
        let lines: String = lines.iter().map(|line| format!("{}\\l", quoted(line))).collect();
        let gap = if lines.is_empty() { "" } else { "\\n" };
        let style = if *outside { ", style=dashed" } else { "" };
        let _ = writeln!(out, "  n{at} [label=\"{}{gap}{lines}\"{style}];", quoted(title));
    }
    for arrow in &graph.arrows {
        let label = quoted(&arrow.labels.join("\n")).replace('\n', "\\n");
        let label = if label.is_empty() { label } else { format!(" [label=\"{label}\"]") };
        let _ = writeln!(out, "  n{} -> n{}{label};", arrow.from, arrow.to);
    }
    out + "}\n"
}

/// Renders `graph` as a Mermaid flowchart. An arrow becomes a line such as `n0 -->|"ping"| n1`.
pub fn render_mermaid(graph: &Graph) -> String {
    let mut out = String::from("flowchart TD\n");
    for (at, Block { title, lines, outside }) in graph.boxes.iter().enumerate() {
        let lines: String = lines.iter().map(|line| format!("<br>{}", escape_xml(line))).collect();
        let text = format!("\"<b>{}</b>{lines}\"", escape_xml(title));
        let (open, close) = if *outside { ("([", "])") } else { ("[", "]") };
        let _ = writeln!(out, "  n{at}{open}{text}{close}");
    }
    for arrow in &graph.arrows {
        let labels: Vec<_> = arrow.labels.iter().map(|label| escape_xml(label)).collect();
        let label = labels.join("<br>");
        let label = if label.is_empty() { label } else { format!("|\"{label}\"|") };
        let _ = writeln!(out, "  n{} -->{label} n{}", arrow.from, arrow.to);
    }
    out
}
