//! Values in evml syntax.

use std::fmt::{self, Display, Formatter, Write};

use super::{Spelling, named};
use crate::header::Tok;
use crate::map::Map;
use crate::ty::Ty;
use crate::value::{Msg, Value};

impl Display for Value {
    /// Writes the value as an evml expression. A function has no expression and is printed as
    /// `<function>`. An authentic message cannot be written in evml either, and is marked `signed`.
    ///
    /// `{}` prints maps with `map-put` and `map-empty`, and a location as its name. `{:#}` prints
    /// maps and sets as literals, `{1 -> true}` and `{| 1 |}`, and `LOC(main)` for a location whose
    /// name alone has no meaning in evml. Programs compare both texts and traces contain them, so
    /// they never change. [`Written`] is for people.
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let style = if f.alternate() { Style::Literals } else { Style::Calls };
        Written { value: self, ty: None, style }.fmt(f)
    }
}

/// Displays a value as a specification would write it: `Get`, `none`, `some 1`, `{| |}`. The last
/// two need the type of the value, which a [`Spelling`] provides; without it they are `inl 1` and
/// `{->}`.
#[derive(Clone, Copy, Debug)]
pub struct Written<'a> {
    pub(super) value: &'a Value,
    pub(super) ty: Option<&'a Ty>,
    pub(super) style: Style<'a>,
}

/// The syntax in which a value is printed.
#[derive(Clone, Copy, Debug)]
pub(super) enum Style<'a> {
    /// The syntax of the `{}` format, which writes maps as calls of `map-put`.
    Calls,
    /// The syntax of the `{:#}` format, which writes maps as literals.
    Literals,
    /// The syntax of a specification, guided by types if they are known.
    Text(Option<&'a Spelling>),
}

impl<'a> Written<'a> {
    /// Wraps `value` for display, without type information.
    pub fn untyped(value: &'a Value) -> Self {
        Self { value, ty: None, style: Style::Text(None) }
    }

    /// Returns the value that is displayed.
    pub fn value(self) -> &'a Value {
        self.value
    }

    /// Wraps `part`, the direct child of this value at the index `at`, for display with its own
    /// type. In a map, keys have the index 0 and values the index 1.
    #[must_use]
    pub fn part(self, at: usize, part: &'a Value) -> Self {
        let ty = match (self.value, self.ty, self.style) {
            (Value::Data(name, _), _, Style::Text(Some(spelling))) => {
                spelling.contents.get(name.as_str()).and_then(Option::as_ref)
            }
            (_, Some(Ty::Tuple(types) | Ty::Record(_, types)), _) => types.get(at),
            (_, Some(Ty::List(ty) | Ty::Bag(ty) | Ty::Signed(ty)), _)
            | (Value::Inl(_), Some(Ty::Sum(ty, _)), _)
            | (Value::Inr(_), Some(Ty::Sum(_, ty)), _) => Some(&**ty),
            (_, Some(Ty::Map(key, value)), _) => Some(&**if at == 0 { key } else { value }),
            _ => None,
        };
        Self { value: part, ty, ..self }
    }

    /// If the value is an injection or a data value, returns the name of its constructor and its
    /// argument. The argument is `None` if it is not printed, as in `none`.
    pub fn constructor(self) -> Option<(&'a str, Option<Self>)> {
        let is_text = matches!(self.style, Style::Text(_));
        let (name, inner) = match self.value {
            Value::Inr(inner) if is_text && **inner == Value::Unit => return Some(("none", None)),
            Value::Data(name, inner) if is_text && **inner == Value::Unit => {
                return Some((name.as_str(), None));
            }
            Value::Inl(inner) => (if self.is_option() { "some" } else { "inl" }, inner),
            Value::Inr(inner) => ("inr", inner),
            Value::Data(name, inner) => (name.as_str(), inner),
            _ => return None,
        };
        Some((name, Some(self.part(0, inner))))
    }

    /// Whether the value needs parentheses as the argument of a function.
    pub fn is_application(self) -> bool {
        match self.value {
            Value::Signed(_) | Value::Digest(_) => true,
            Value::Map(entries) => matches!(self.style, Style::Calls) && !entries.is_empty(),
            Value::Msg(msg) => msg.authentic,
            _ => matches!(self.constructor(), Some((_, Some(_)))),
        }
    }

    /// Returns whether this sum value should be printed as an option, with `some` and not `inl`.
    fn is_option(self) -> bool {
        match (self.ty, self.style) {
            (Some(Ty::Sum(_, right)), _) => is_unit(right),
            (_, Style::Text(Some(spelling))) => spelling.has_only_options,
            _ => false,
        }
    }

    /// Writes `elements` between `open` and `close`, with `separator` between them, as in `[1; 2]`.
    fn write_delimited(
        self,
        open: &str,
        elements: &'a [Value],
        separator: &str,
        close: &str,
        f: &mut Formatter<'_>,
    ) -> fmt::Result {
        f.write_str(open)?;
        for (at, element) in elements.iter().enumerate() {
            if at > 0 {
                f.write_str(separator)?;
            }
            self.part(at, element).fmt(f)?;
        }
        f.write_str(close)
    }

    /// Writes `entries` as a map literal such as `{1 -> true}`, or as a set such as `{| 1 |}` if
    /// all values are `()`.
    fn write_map_literal(
        self,
        entries: &'a Map<Value, Value>,
        f: &mut Formatter<'_>,
    ) -> fmt::Result {
        if entries.is_empty() {
            let is_set = matches!(self.ty, Some(Ty::Map(_, value)) if is_unit(value));
            return f.write_str(if is_set { "{| |}" } else { "{->}" });
        }
        let is_set = entries.iter().all(|(_, value)| *value == Value::Unit);
        f.write_str(if is_set { "{| " } else { "{" })?;
        for (i, (key, value)) in entries.iter().enumerate() {
            f.write_str(if i > 0 { "; " } else { "" })?;
            self.part(0, key).fmt(f)?;
            if !is_set {
                f.write_str(" -> ")?;
                self.part(1, value).fmt(f)?;
            }
        }
        f.write_str(if is_set { " |}" } else { "}" })
    }

    /// Writes a space, followed by the value as a function argument, in parentheses if necessary.
    fn write_as_argument(self, f: &mut Formatter<'_>) -> fmt::Result {
        let (open, close) = if self.is_application() { (" (", ")") } else { (" ", "") };
        f.write_str(open)?;
        self.fmt(f)?;
        f.write_str(close)
    }
}

impl Display for Written<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let has_calls = matches!(self.style, Style::Calls);
        let location = |name: &str| if has_calls { name.to_owned() } else { named(name) };
        match self.value {
            Value::Unit => f.write_str("()"),
            Value::Bool(truth) => write!(f, "{truth}"),
            Value::Int(integer) if *integer < 0 => write!(f, "~{}", integer.unsigned_abs()),
            Value::Int(integer) => write!(f, "{integer}"),
            Value::Tok(token) => write_quoted('`', token.as_str(), f),
            Value::Loc(loc) => f.write_str(&location(loc.name())),
            Value::Str(text) => write_quoted('"', text, f),
            Value::Tuple(components) => self.write_delimited("(", components, ", ", ")", f),
            Value::Record(record) => {
                for (at, (field, value)) in record.entries().enumerate() {
                    write!(f, "{}{field} := ", if at == 0 { "{" } else { "; " })?;
                    self.part(at, value).fmt(f)?;
                }
                f.write_char('}')
            }
            Value::List(elements) => self.write_delimited("[", elements, "; ", "]", f),
            Value::Bag(elements) => self.write_delimited("{", elements, "; ", "}", f),
            Value::Inl(_) | Value::Inr(_) | Value::Data(..) => {
                let (name, argument) = self.constructor().expect("these have a constructor");
                f.write_str(name)?;
                argument.map_or(Ok(()), |argument| argument.write_as_argument(f))
            }
            Value::Real(digits) => f.write_str(digits),
            Value::Map(entries) if !has_calls => self.write_map_literal(entries, f),
            Value::Map(entries) => {
                // The last key is added first, so that the first one is printed first.
                for (i, (key, value)) in entries.iter().enumerate() {
                    f.write_str(if i == 0 { "map-put" } else { "(map-put" })?;
                    self.part(0, key).write_as_argument(f)?;
                    self.part(1, value).write_as_argument(f)?;
                    f.write_char(' ')?;
                }
                f.write_str("map-empty")?;
                (1..entries.len()).try_for_each(|_| f.write_char(')'))
            }
            Value::Msg(msg) => write_message(msg, self.part(0, &msg.body), f),
            Value::Signed(signed) => {
                write!(f, "signed {}", location(signed.signer().name()))?;
                self.part(0, signed.content()).write_as_argument(f)
            }
            Value::Digest(digest) => write!(f, "{digest}"),
            Value::Function(_) => f.write_str("<function>"),
        }
    }
}

fn is_unit(ty: &Ty) -> bool {
    matches!(ty, Ty::Named(name) if name == "Unit")
}

/// Writes `msg` in the form `MSG(header, body)`, with the prefix `signed` if it is authentic.
fn write_message(msg: &Msg, body: Written<'_>, f: &mut Formatter<'_>) -> fmt::Result {
    let tokens = msg.header.tokens();
    if msg.authentic {
        f.write_str("signed ")?;
    }
    f.write_str("MSG(")?;
    if !tokens.is_empty() && tokens.iter().all(is_plain_token) {
        write!(f, "``{}``", msg.header)?;
    } else {
        f.write_char('[')?;
        for (i, token) in tokens.iter().enumerate() {
            f.write_str(if i > 0 { "; " } else { "" })?;
            write_quoted('`', token.as_str(), f)?;
        }
        f.write_char(']')?;
    }
    f.write_str(", ")?;
    body.fmt(f)?;
    f.write_char(')')
}

/// Returns whether `token` can be written in a token list without escapes.
fn is_plain_token(token: &Tok) -> bool {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "_-'/.:".contains(c);
    !token.as_str().is_empty() && token.as_str().chars().all(is_plain)
}

/// Writes `text` between two `quote` characters, with escapes. EventML requires both kinds of
/// quotes to be escaped in both kinds of literals.
fn write_quoted(quote: char, text: &str, f: &mut Formatter<'_>) -> fmt::Result {
    f.write_char(quote)?;
    for c in text.chars() {
        match c {
            '"' | '`' | '\\' => write!(f, "\\{c}")?,
            '\n' => f.write_str("\\n")?,
            '\r' => f.write_str("\\r")?,
            '\t' => f.write_str("\\t")?,
            '\u{0}'..='\u{1f}' | '\u{7f}' => write!(f, "\\{:03}", u32::from(c))?,
            _ => f.write_char(c)?,
        }
    }
    f.write_char(quote)
}
