//! Decides how to read `.` and `:=`, the two symbols of records, whose meaning depends on the
//! declarations of a source file.
//!
//! In EventML `x.xs` is a cons and `:=` is a name. So `e.f` is an access only if a record type has
//! the field `f`, and `:=` is reserved only if the file does not define it. The parser needs both
//! facts before it has read the declarations. So it first assumes that the symbols belong to
//! records, and parses the file again if the tree contradicts that.

use std::collections::BTreeSet;

use evc_base::{Diagnostic, Span};
use smol_str::SmolStr;

use crate::ast::{Expr, ExprKind, Item, ItemKind, Pattern, PatternKind, Program, Type, TypeKind};
use crate::lexer::Spanned;
use crate::parts::Part;
use crate::relaxed;
use crate::token::Token;

/// The predefined names that can begin a list.
const PREDEFINED: &[&str] = &["nil", "fst", "snd"];

/// The names of the record fields that other source files declare, such as included files.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fields(BTreeSet<SmolStr>);

impl Fields {
    /// Collects the fields of all record types in `programs`.
    pub fn from_programs<'p>(programs: impl IntoIterator<Item = &'p Program>) -> Self {
        let mut names = Names::default();
        for part in programs.into_iter().flat_map(Program::parts) {
            names.add_names_in(part);
        }
        Self(names.fields)
    }

    /// Returns whether there are no fields.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl FromIterator<SmolStr> for Fields {
    fn from_iter<I: IntoIterator<Item = SmolStr>>(names: I) -> Self {
        Self(names.into_iter().collect())
    }
}

/// The names that a source file declares and uses, as far as they affect how `.` and `:=` are read.
#[derive(Clone, Debug, Default)]
pub(crate) struct Names {
    /// The fields of record types.
    fields: BTreeSet<SmolStr>,
    /// The names that it binds or imports.
    bound: BTreeSet<SmolStr>,
    /// The names that were read as fields after a dot.
    accessed: BTreeSet<SmolStr>,
    /// Whether the source may use values that it does not bind, such as locations.
    has_free_names: bool,
}

impl Names {
    /// Collects the names that the earlier declarations `items` and the fields `included` provide.
    pub(crate) fn from_items(items: &[Item], included: &Fields) -> Self {
        let mut names = Self { fields: included.0.clone(), ..Self::default() };
        for item in items {
            names.add_names_in(Part::Item(item));
        }
        names.accessed.clear();
        names
    }

    /// Returns the names for an expression outside a specification, which may use the `fields` and
    /// unbound values.
    pub(crate) fn for_standalone_expr(fields: &Fields) -> Self {
        Self { has_free_names: true, ..Self::from_items(&[], fields) }
    }

    /// Adds the fields and bound names that occur in `part`.
    pub(crate) fn add_names_in(&mut self, part: Part<'_>) {
        match part {
            Part::Type(Type { kind: TypeKind::Record(fields), .. }) => {
                self.fields.extend(fields.iter().map(|field| field.name.text.clone()));
            }
            Part::Item(Item { kind: ItemKind::Error(unread), .. }) => {
                self.fields.extend(unread.fields.iter().cloned());
            }
            Part::Expr(Expr { kind: ExprKind::Access(_, name), .. }) => {
                self.accessed.insert(name.text.clone());
            }
            Part::Pattern(Pattern { kind: PatternKind::Var(name), .. }) => {
                self.bound.insert(name.text.clone());
            }
            _ => {}
        }
        part.for_each_child(&mut |child| match child {
            // The name of an operator is a use.
            Part::Name(_) if matches!(part, Part::Expr(expr) if is_infix_expr(expr)) => {}
            Part::Name(name) => {
                self.bound.insert(name.text.clone());
            }
            _ => self.add_names_in(child),
        });
    }

    /// Returns whether `name`, directly after a dot, is a field. If there are records, a name that
    /// is neither a field nor bound counts as a misspelt field.
    fn is_field(&self, name: &str) -> bool {
        let is_value = self.has_free_names
            || self.bound.contains(name)
            || PREDEFINED.contains(&name)
            || name.contains('\'')
            || name.strip_prefix("get_").is_some_and(|name| self.bound.contains(name));
        self.fields.contains(name) || !self.fields.is_empty() && !is_value
    }
}

fn is_infix_expr(expr: &Expr) -> bool {
    matches!(expr.kind, ExprKind::Infix(..) | ExprKind::Row(..))
}

/// One interpretation of the record symbols `.` and `:=`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Reading<'n> {
    is_becomes_reserved: bool,
    /// The names that decide which dots begin an access; with `None`, every dot that can begin an
    /// access does.
    names: Option<&'n Names>,
}

impl<'n> Reading<'n> {
    /// The reading that is tried first.
    pub(crate) const ASSUMED: Self = Self { is_becomes_reserved: true, names: None };

    /// Returns the interpretation that is correct if `names` are all the declared names.
    pub(crate) fn from_names(names: &'n Names) -> Self {
        Self { is_becomes_reserved: !names.bound.contains(":="), names: Some(names) }
    }

    /// Turns the reserved words that name fields into names.
    pub(crate) fn unreserve_field_names<'s>(self, text: &'s str, tokens: &mut [Spanned<'s>]) {
        if self.is_becomes_reserved {
            let is_field = |word: &str| self.names.is_some_and(|names| names.fields.contains(word));
            relaxed::unreserve_field_names(text, tokens, &is_field);
        }
    }

    /// Turns each `:=` that follows a field name in braces into `Token::Becomes`, if this
    /// interpretation reserves it.
    pub(crate) fn reserve_becomes(self, tokens: &mut [Spanned<'_>]) {
        if !self.is_becomes_reserved {
            return;
        }
        let mut open: Vec<Token<'_>> = Vec::new();
        let mut before_last = Token::Comment;
        let mut last = Token::Comment;
        for (_, token, _) in tokens {
            match token {
                Token::OpenParen | Token::OpenBracket | Token::OpenBrace => open.push(*token),
                Token::CloseParen | Token::CloseBracket | Token::CloseBrace => {
                    open.pop();
                }
                Token::Ident(":=")
                    if open.last() == Some(&Token::OpenBrace)
                        && matches!(
                            before_last,
                            Token::OpenBrace | Token::Semicolon | Token::With
                        ) =>
                {
                    *token = Token::Becomes;
                }
                _ => {}
            }
            before_last = last;
            last = *token;
        }
    }

    /// Returns the ascending offsets of the dots that begin a field access if an expression
    /// precedes them.
    pub(crate) fn field_dots(self, text: &str, tokens: &[Spanned<'_>]) -> Vec<u32> {
        let word = |(start, token, end): &Spanned<'_>| {
            let is_name = matches!(
                token,
                Token::Ident(_)
                    | Token::InputMessage
                    | Token::OutputMessage
                    | Token::InternalMessage
            );
            let written = text.get(*start as usize..*end as usize)?;
            (is_name && written.starts_with(char::is_alphabetic)).then_some(written)
        };
        let dot = |window: &[Spanned<'_>]| {
            let [record, (start, Token::Dot, end), field] = window else { return None };
            let is_closed =
                matches!(record.1, Token::CloseParen | Token::CloseBracket | Token::CloseBrace);
            let is_tight = record.2 == *start && field.0 == *end;
            let name = word(field)?;
            let follows_operand = is_closed || word(record).is_some();
            if !is_tight || !follows_operand {
                return None;
            }
            self.names.is_none_or(|names| names.is_field(name)).then_some(*start)
        };
        tokens.windows(3).filter_map(dot).collect()
    }
}

/// Parses `text` with `parse`, and parses it again if its declarations and the names `before`
/// require another interpretation of `.` or `:=`. `add` collects the names of a tree.
pub(crate) fn parse_with_right_reading<Tree>(
    text: &str,
    before: &Names,
    parse: impl Fn(Reading<'_>) -> (Tree, Vec<Diagnostic>),
    add: impl Fn(&Tree, &mut Names),
) -> (Tree, Vec<Diagnostic>) {
    let names_of = |tree: &Tree| {
        let mut names = before.clone();
        add(tree, &mut names);
        names
    };
    let has_errors = |found: &[Diagnostic]| found.iter().any(Diagnostic::is_error);
    let mut reading = Reading::ASSUMED;
    let mut parsed = parse(reading);
    let has_becomes = text.contains(":=");
    if !has_becomes && !has_tight_dot(text) {
        return parsed;
    }
    let mut names = names_of(&parsed.0);
    if has_becomes && (names.bound.contains(":=") || has_errors(&parsed.1)) {
        let as_name = Reading { is_becomes_reserved: false, ..reading };
        let other = parse(as_name);
        let other_names = names_of(&other.0);
        if other_names.bound.contains(":=") {
            reading = as_name;
            parsed = other;
            names = other_names;
        }
    }
    let is_settled = if has_errors(&parsed.1) {
        // The fields may be declared in a declaration that failed to parse.

        has_becomes && reading.is_becomes_reserved
    } else {
        names.accessed.iter().all(|name| names.is_field(name))
    };
    if is_settled { parsed } else { parse(Reading { names: Some(&names), ..reading }) }
}

/// Returns the span of the first cons that is written without spaces, as in `x.xs`. It would be a
/// field access if a record had that field.
pub fn find_tight_cons(program: &Program) -> Option<Span> {
    fn first_tight_cons(part: Part<'_>) -> Option<Span> {
        if let Part::Expr(Expr { kind: ExprKind::Infix(left, dot, right), .. }) = part
            && dot.text == "."
            && left.span.end == dot.span.start
            && dot.span.end == right.span.start
            && !matches!(right.kind, ExprKind::List(_))
        {
            return Some(dot.span);
        }
        let mut found = None;
        part.for_each_child(&mut |child| found = found.or_else(|| first_tight_cons(child)));
        found
    }
    program.parts().find_map(first_tight_cons)
}

/// Whether a text has a dot between a visible character and a letter.
fn has_tight_dot(text: &str) -> bool {
    let is_tight = |window: &[u8]| match window {
        [before, b'.', after] => before.is_ascii_graphic() && after.is_ascii_alphabetic(),
        _ => false,
    };
    text.as_bytes().windows(3).any(is_tight)
}
