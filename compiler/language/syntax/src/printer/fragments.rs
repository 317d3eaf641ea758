//! Prints single expressions and patterns of a specification.

use super::doc::Doc;
use super::terms::Tightness;
use super::{Printer, layout};
use crate::ast::{Expr, ItemKind, Name, Pattern};

/// Formats single expressions and patterns, with the operators that were declared before them. The
/// results do not end in a line break.
#[derive(Debug, Default)]
pub struct Fragments(Printer);

impl Fragments {
    /// Brings the operator that `item` declares into scope, if it declares one.
    pub fn declare_operator(&mut self, item: &ItemKind) {
        let fixity = match item {
            ItemKind::Fixity(fixity) => Some(fixity),
            ItemKind::Let(binding) => binding.fixity.as_ref(),
            _ => None,
        };
        if let Some(fixity) = fixity {
            self.0.scope.declare(fixity);
        }
    }

    /// Formats `expr`, on as many lines as necessary.
    pub fn format_expr(&mut self, expr: &Expr) -> String {
        let doc = self.0.whole_expr_doc(expr);
        render_trimmed(&doc)
    }

    /// Formats `pattern` without outer parentheses, unless it is a tuple.
    pub fn format_pattern(&mut self, pattern: &Pattern) -> String {
        let doc = self.0.pattern_doc(pattern, Tightness::Whole);
        render_trimmed(&doc)
    }

    /// Formats `name` applied to the patterns `args`, as in `C slf (a, b)`.
    pub fn format_application(&mut self, name: &Name, args: &[Pattern]) -> String {
        let mut out = name.text.to_string();
        for arg in args {
            let doc = self.0.argument_doc(arg);
            out.push(' ');
            out.push_str(&render_trimmed(&doc));
        }
        out
    }
}

fn render_trimmed(doc: &Doc) -> String {
    layout::render(doc).trim_end().to_owned()
}
