//! The layout of a statement.

use std::fmt;

/// A statement: a title with indented lines.
#[derive(Clone, Debug)]
pub(super) struct Statement {
    title: String,
    lines: Vec<String>,
    indent: usize,
}

impl Statement {
    pub(super) fn new(title: String) -> Self {
        Self { title, lines: Vec::new(), indent: 2 }
    }

    /// Appends the lines of `text` at the current indentation. Each line also keeps its own
    /// indentation.
    pub(super) fn push_lines(&mut self, text: &str) {
        let indent = " ".repeat(self.indent);
        self.lines.extend(text.lines().map(|line| format!("{indent}{line}").trim_end().to_owned()));
    }

    /// Appends `text`, indented two columns further than the lines before it.
    pub(super) fn push_indented(&mut self, text: &str) {
        self.indent += 2;
        self.push_lines(text);
        self.indent -= 2;
    }

    /// Appends `hypotheses` and `conclusion`, joined by `=>`. Each starts on a new line.
    pub(super) fn push_implication(&mut self, hypotheses: &[String], conclusion: &str) {
        let mut lines = String::new();
        for (at, hypothesis) in hypotheses.iter().enumerate() {
            lines.push_str(&prefix_aligned(if at == 0 { "" } else { "=> " }, hypothesis));
            lines.push('\n');
        }
        lines.push_str(&prefix_aligned("=> ", conclusion));
        self.push_indented(&lines);
    }
}

/// Prefixes `text` with `word`, and indents the following lines of `text` to align with its first
/// line.
pub(super) fn prefix_aligned(word: &str, text: &str) -> String {
    let indent = format!("\n{}", " ".repeat(word.len()));
    format!("{word}{}", text.replace('\n', &indent))
}

/// Joins `parts` with `/\`, starting each on a new line.
pub(super) fn format_conjunction(parts: &[String]) -> String {
    let connected = |(at, part): (usize, &String)| match at {
        0 => part.clone(),
        _ => prefix_aligned("/\\ ", part),
    };
    parts.iter().enumerate().map(connected).collect::<Vec<_>>().join("\n")
}

impl fmt::Display for Statement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.title)?;
        self.lines.iter().try_for_each(|line| writeln!(f, "{line}"))
    }
}
