//! Converts comprehensions and bounded quantifiers to documents. Their clauses fill the lines.

use crate::ast::{Clause, Collected, Expr, ExprKind, Quantifier};

use super::Printer;
use super::doc::{Doc, align, concat, group, token};
use super::exprs::is_small;
use super::terms::quantifier_word;

impl Printer {
    /// Formats a comprehension such as `{e | c, …}`. If it needs several lines, the clauses begin
    /// on the line of the element if the element is short, and on a new line otherwise.
    pub(super) fn comprehension_doc(&mut self, collected: &Collected, clauses: &[Clause]) -> Doc {
        let (element, is_short) = match collected {
            Collected::List(e) | Collected::Bag(e) | Collected::Set(e) => {
                (self.whole_expr_doc(e), is_short(e))
            }
            Collected::Map(key, value) => {
                let docs = [
                    self.operand_run_doc(key),
                    Doc::Space,
                    token("->"),
                    Doc::Space,
                    self.whole_expr_doc(value),
                ];
                (group(docs), is_short(key) && is_short(value))
            }
        };
        let gap = if is_short { Doc::Space } else { Doc::Line };
        let clauses = self.clauses_doc(clauses, Self::whole_expr_doc);
        let inside = align([element, gap, token("|"), Doc::Space, clauses]);
        match collected {
            Collected::List(_) => group([token("["), inside, token("]")]),
            Collected::Bag(_) | Collected::Map(..) => group([token("{"), inside, token("}")]),
            Collected::Set(_) => {
                let open = concat([token("{"), token("|"), Doc::Space]);
                group([open, inside, Doc::Space, token("|"), token("}")])
            }
        }
    }

    /// Formats the head of a bounded quantifier, `forall c, … :`.
    pub(super) fn bounded_head_doc(&mut self, quantifier: Quantifier, clauses: &[Clause]) -> Doc {
        let clauses = self.clauses_doc(clauses, Self::operand_run_doc);
        group([quantifier_word(quantifier), Doc::Space, clauses, Doc::Space, token(":")])
    }

    /// Formats `clauses`, separated by commas and filling the lines. `condition` formats the
    /// clauses that are conditions.
    fn clauses_doc(&mut self, clauses: &[Clause], condition: fn(&mut Self, &Expr) -> Doc) -> Doc {
        let mut docs = Vec::new();
        for clause in clauses {
            if !docs.is_empty() {
                docs.extend([token(","), Doc::Fill]);
            }
            docs.push(match clause {
                Clause::Generator(pattern, source) => {
                    let pattern = self.argument_doc(pattern);
                    group([
                        pattern,
                        Doc::Space,
                        token("in"),
                        Doc::Space,
                        align([self.operand_run_doc(source)]),
                    ])
                }
                Clause::Condition(e) => group([align([condition(self, e)])]),
            });
        }
        align(docs)
    }
}

/// Whether an element is a name, a literal or a tuple of these.
fn is_short(e: &Expr) -> bool {
    match &e.kind {
        ExprKind::Tuple(parts) => parts.iter().all(is_small),
        _ => is_small(e),
    }
}
