//! The actions for comprehensions and bounded quantifiers.

use evc_base::{Diagnostic, codes};

use super::{Builder, Element};
use crate::ast::{
    Clause, Collected, Expr, ExprKind, Field, Name, Pattern, PatternKind, Quantifier,
};
use crate::parts::Part;

impl Builder {
    /// Builds the generator `p in xs`, and checks that the pattern is irrefutable.
    pub(crate) fn generator(&mut self, pattern: Pattern, source: Box<Expr>) -> Box<Clause> {
        self.irrefutable(&pattern);
        Box::new(Clause::Generator(pattern, *source))
    }

    /// Converts `expr` to a pattern, for a generator whose pattern was parsed as an ungrouped
    /// expression. Reports an error if it is not a pattern.
    pub(crate) fn as_pattern(&mut self, expr: Expr) -> Pattern {
        let span = expr.span;
        let kind = match expr.kind {
            ExprKind::Run(mut operands) if operands.len() == 1 => {
                self.as_pattern(operands.remove(0)).kind
            }
            ExprKind::Name(name) if name.text == "_" => PatternKind::Wild,
            ExprKind::Name(name) if name.text.starts_with(char::is_alphabetic) => {
                PatternKind::Var(name)
            }
            ExprKind::Unit => PatternKind::Unit,
            ExprKind::Tuple(parts) => {
                PatternKind::Tuple(parts.into_iter().map(|part| self.as_pattern(part)).collect())
            }
            ExprKind::Ascribe(inner, ty) => {
                PatternKind::Ascribe(self.as_pattern(*inner).into(), ty)
            }
            ExprKind::Record(fields) => {
                let field = |Field { name, value }| Field { name, value: self.as_pattern(value) };
                PatternKind::Record(fields.into_iter().map(field).collect())
            }
            ExprKind::Bag(parts) if let Some(fields) = bag_as_record_fields(&parts) => {
                PatternKind::Record(self.reject_duplicate_fields(fields))
            }
            _ => {
                let message = "only a pattern can come before `in`";
                let error = Diagnostic::error(codes::ILLEGAL_PATTERN, span, message)
                    .expected("a variable, `_`, or a tuple or record of these", "an expression")
                    .help("bind a variable, and test it in a condition: `x in xs, x > 0`");
                self.diagnostics.push(error);
                PatternKind::Wild
            }
        };
        Pattern { kind, span }
    }

    /// Builds `[e | c, …]`, or the comprehension for another collection.
    pub(crate) fn comprehension(
        &mut self,
        l: u32,
        collected: Collected,
        clauses: Vec<Clause>,
        r: u32,
    ) -> Box<Expr> {
        self.check_distinct_generators(&clauses);
        self.expr(l, ExprKind::Comprehension(collected.into(), clauses), r)
    }

    /// Builds the bag comprehension `{e | c, …}` or the map comprehension `{k -> e | c, …}`.
    pub(crate) fn braced_comprehension(
        &mut self,
        l: u32,
        element: Element,
        clauses: Vec<Clause>,
        r: u32,
    ) -> Box<Expr> {
        let collected = match element {
            (key, Some(value)) => Collected::Map(key, value),
            (element, None) => Collected::Bag(element),
        };
        self.comprehension(l, collected, clauses, r)
    }

    /// Builds the set comprehension `{| e | c, … |}`. The grammar accepts several elements, as in
    /// `{| a; b |}`, so this reports any extra element.
    pub(crate) fn set_comprehension(
        &mut self,
        l: u32,
        mut elements: Vec<Expr>,
        clauses: Vec<Clause>,
        r: u32,
    ) -> Box<Expr> {
        if let Some(second) = elements.get(1) {
            let message = "a comprehension can have only one element before its `|`";
            self.syntax(second.span, message, "remove it, or join two sets with `set-union`");
        }
        self.comprehension(l, Collected::Set(elements.remove(0)), clauses, r)
    }

    /// Builds a bounded quantifier such as `forall p in xs, c : e`.
    pub(crate) fn bounded(
        &mut self,
        l: u32,
        quantifier: Quantifier,
        first: Box<Clause>,
        mut clauses: Vec<Clause>,
        body: Box<Expr>,
        r: u32,
    ) -> Box<Expr> {
        clauses.insert(0, *first);
        self.check_distinct_generators(&clauses);
        self.expr(l, ExprKind::Bounded(quantifier, clauses, body), r)
    }

    /// Reports each variable that two generators bind, because the second generator looks like a
    /// membership test but is not one.
    fn check_distinct_generators(&mut self, clauses: &[Clause]) {
        let mut bound: Vec<&Name> = Vec::new();
        for clause in clauses {
            let Clause::Generator(pattern, _) = clause else { continue };
            let mut names = Vec::new();
            collect_pattern_variables(Part::Pattern(pattern), &mut names);
            for name in &names {
                let Some(first) = bound.iter().find(|first| first.text == name.text) else {
                    continue;
                };
                let message = format!("`{}` is bound by two generators", name.text);
                let error = Diagnostic::error(codes::DUPLICATE_VARIABLE, name.span, message)
                    .label(first.span, "first bound here")
                    .note("`in` binds a new variable: it does not test whether a value is there")
                    .help(format!("to test for membership, write `y in …, y = {}`", name.text));
                self.diagnostics.push(error);
            }
            bound.extend(names);
        }
    }
}

/// Returns the fields of the record pattern `{f; g}`, which was parsed as a bag. Returns `None`
/// unless `parts` are one or more plain names.
fn bag_as_record_fields(parts: &[Expr]) -> Option<Vec<Field<Pattern>>> {
    let field = |part: &Expr| {
        let ExprKind::Run(operands) = &part.kind else { return None };
        let [Expr { kind: ExprKind::Name(name), .. }] = &operands[..] else { return None };
        let value = Pattern { kind: PatternKind::Var(name.clone()), span: name.span };
        name.text.starts_with(char::is_alphabetic).then(|| Field { name: name.clone(), value })
    };
    if parts.is_empty() { None } else { parts.iter().map(field).collect() }
}

/// Appends the variables of the pattern `part` to `found`.
fn collect_pattern_variables<'t>(part: Part<'t>, found: &mut Vec<&'t Name>) {
    match part {
        Part::Pattern(Pattern { kind: PatternKind::Var(name), .. }) => found.push(name),
        Part::Pattern(_) => {
            part.for_each_child(&mut |child| collect_pattern_variables(child, found))
        }
        _ => {}
    }
}
