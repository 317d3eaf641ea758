//! Typed access to the tables of a TOML file, for configurations, network files and mappings.
//!
//! A [`File`] is a [`Table`] of [`Field`]s. A method that expects a type returns the value, or the
//! diagnostic for a wrong type. The diagnostics for unknown and missing keys are also here, so that
//! all kinds of files use the same wording.

use std::ops::Range;

use evc_base::{Diagnostic, FileId, Span, closest_name, codes, unknown_name_hint};
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::syntax;
use crate::text::Text;

#[cfg(test)]
mod tests;

/// A value, or the reason why it cannot be read.
pub type Read<T = ()> = Result<T, Box<Diagnostic>>;

/// The diagnostics of a file so far.
#[derive(Debug, Default)]
pub struct Findings(pub Vec<Diagnostic>);

impl Findings {
    /// Adds a diagnostic.
    pub fn add(&mut self, diagnostic: impl Into<Box<Diagnostic>>) {
        self.0.push(*diagnostic.into());
    }

    /// Returns the value in `read`, or records its diagnostic and returns `None`.
    pub fn ok_or_report<T>(&mut self, read: Read<T>) -> Option<T> {
        read.map_err(|error| self.add(error)).ok()
    }

    /// Reads the field `key` of `table` with `read`. Returns `None` if the key is absent, or if its
    /// value is invalid, which is then reported.
    pub fn read_optional<'t, T>(
        &mut self,
        table: &Table<'t>,
        key: &str,
        read: impl FnOnce(Field<'t>) -> Read<T>,
    ) -> Option<T> {
        self.ok_or_report(read(table.get(key)?))
    }

    /// Reports each key of `table` that is not `known`; `owner` names the table. Returns whether
    /// all keys are known. That matters because an unknown key may be a misspelling of a key that
    /// seems to be missing.
    pub fn check_keys(&mut self, table: &Table<'_>, owner: &str, known: &[&str]) -> bool {
        let before = self.0.len();
        let unknown = table.fields.iter().filter(|field| !known.contains(&field.key));
        for field in unknown {
            self.add(field.unknown_key_error(owner, known));
        }
        self.0.len() == before
    }
}

/// The text of a file.
#[derive(Clone, Copy)]
struct Source<'t> {
    file: FileId,
    text: &'t str,
}

impl<'t> Source<'t> {
    fn span_of_range(self, range: Range<usize>) -> Span {
        syntax::range_to_span(self.file, self.text, &range)
    }

    /// Converts a parsed TOML `table` at `span` to a `Table` whose fields are in file order.
    fn wrap_table(self, table: &'t DeTable<'t>, span: Span) -> Table<'t> {
        let fields = table.iter().map(|(key, value)| Field {
            key: key.get_ref(),
            key_span: self.span_of_range(key.span()),
            span: self.span_of_range(value.span()),
            value: value.get_ref(),
            source: self,
        });
        let mut fields: Vec<_> = fields.collect();
        fields.sort_by_key(|field| field.key_span.start);
        Table { span, fields }
    }
}

/// A file whose syntax is correct.
pub struct File<'t> {
    source: Source<'t>,
    root: Spanned<DeTable<'t>>,
}

impl<'t> File<'t> {
    /// Parses `text` as TOML. `line` is an example of a correct line, for hints.
    ///
    /// # Errors
    /// All syntax errors.
    pub fn parse(file: FileId, text: &'t str, line: &str) -> Result<Self, Vec<Diagnostic>> {
        let (root, found) = syntax::parse_toml(file, text, line);
        if found.is_empty() { Ok(Self { source: Source { file, text }, root }) } else { Err(found) }
    }

    /// Returns the top-level table of the file.
    pub fn root_table(&self) -> Table<'_> {
        self.source.wrap_table(self.root.get_ref(), self.source.span_of_range(self.root.span()))
    }
}

/// Returns whether the top-level table of the TOML `text` has `key`. The text may have syntax
/// errors.
pub fn has_key(text: &str, key: &str) -> bool {
    DeTable::parse_recoverable(text).0.get_ref().contains_key(key)
}

/// Creates the error for the missing required `key`. `owner` names the table, and `example` is a
/// value for the hint.
pub fn missing_key_error(span: Span, owner: &str, key: &str, example: &str) -> Diagnostic {
    structure_error(span, format!("{owner} needs `{key}`"))
        .here("incomplete")
        .help(format!("add `{key} = {example}`"))
}

/// Creates an error about the structure of a file, with `message` at `span`.
pub fn structure_error(span: Span, message: impl Into<String>) -> Diagnostic {
    Diagnostic::error(codes::CONFIG_SYNTAX, span, message)
}

/// A table.
pub struct Table<'t> {
    /// The span of the table's header, or of the whole table if it is inline.
    pub span: Span,
    /// Its fields, in the order of the file.
    pub fields: Vec<Field<'t>>,
}

impl<'t> Table<'t> {
    /// Returns the field with `key`, if there is one.
    pub fn get(&self, key: &str) -> Option<Field<'t>> {
        self.fields.iter().find(|field| field.key == key).copied()
    }
}

/// A key with its value. If the value is an array, a `Field` can also represent one of its
/// elements.
#[derive(Clone, Copy)]
pub struct Field<'t> {
    /// The key.
    pub key: &'t str,
    /// The span of the key.
    pub key_span: Span,
    /// The span of the value.
    pub span: Span,
    value: &'t DeValue<'t>,
    source: Source<'t>,
}

impl<'t> Field<'t> {
    /// The value, if it is a string.
    pub fn as_str(self) -> Option<&'t str> {
        self.value.as_str()
    }

    /// The digits of the value, if it is a number.
    pub fn as_digits(self) -> Option<&'t str> {
        match self.value {
            DeValue::Float(real) => Some(real.as_str()),
            DeValue::Integer(integer) => Some(integer.as_str()),
            _ => None,
        }
    }

    /// The value as text, if it is neither an array nor a table.
    pub fn as_scalar(self) -> Option<String> {
        match self.value {
            DeValue::String(text) => Some(text.to_string()),
            DeValue::Integer(integer) => Some(integer.to_string()),
            DeValue::Float(real) => Some(real.to_string()),
            DeValue::Boolean(truth) => Some(truth.to_string()),
            DeValue::Datetime(time) => Some(time.to_string()),
            DeValue::Array(_) | DeValue::Table(_) => None,
        }
    }

    /// Converts an integer, a plain decimal fraction or a Boolean to an evml literal. For example,
    /// `-3` becomes `~3`.
    pub(crate) fn as_evml_literal(self) -> Option<String> {
        match self.value {
            DeValue::Integer(written) => {
                let number = i64::from_str_radix(written.as_str(), written.radix()).ok()?;
                Some(number.to_string().replace('-', "~"))
            }
            DeValue::Float(real) => {
                let is_plain = real.as_str().chars().all(|c| c.is_ascii_digit() || c == '.');
                is_plain.then(|| real.as_str().to_owned())
            }
            DeValue::Boolean(truth) => Some(truth.to_string()),
            _ => None,
        }
    }

    /// The elements of the value, if it is an array.
    pub fn as_array(self) -> Option<Vec<Self>> {
        let element = |element: &'t Spanned<DeValue<'t>>| Self {
            span: self.source.span_of_range(element.span()),
            value: element.get_ref(),
            ..self
        };
        Some(self.value.as_array()?.iter().map(element).collect())
    }

    /// The value, if it is a table.
    pub fn as_table(self) -> Option<Table<'t>> {
        Some(self.source.wrap_table(self.value.as_table()?, self.span))
    }

    /// Whether the value is an integer.
    pub fn is_integer(self) -> bool {
        self.value.is_integer()
    }

    /// Returns the elements if the value is an array, and otherwise the value as the only element.
    pub fn one_or_more(self) -> Vec<Self> {
        self.as_array().unwrap_or_else(|| vec![self])
    }

    /// Returns the source text of the value.
    pub fn source_text(self) -> &'t str {
        self.source.text.get(self.byte_range()).expect("a span lies between characters of its text")
    }

    fn byte_range(self) -> Range<usize> {
        self.span.start as usize..self.span.end as usize
    }

    /// Reads the value as a Boolean.
    ///
    /// # Errors
    /// If the value has another type.
    pub fn read_bool(self) -> Read<bool> {
        let key = self.key;
        self.value.as_bool().ok_or_else(|| {
            self.wrong_type_error(
                "`true` or `false`",
                format!("write `{key} = true` or `{key} = false`"),
            )
        })
    }

    /// Reads the value as a string. `expected` describes the string, for the error message.
    ///
    /// # Errors
    /// If the value has another type.
    pub fn read_string(self, expected: &str) -> Read<&'t str> {
        let help = match self.value {
            // The key `a.b` makes `a` a table.
            DeValue::Table(_) => "write a string; if a key contains a dot, write the key in quotes",
            DeValue::Array(_) => &format!("write it as a string, as in `{} = \"…\"`", self.key),
            _ => "write the value in quotes",
        };
        self.as_str().ok_or_else(|| self.wrong_type_error(expected, help))
    }

    /// Reads the value as a string, with the source location of each character. `expected`
    /// describes the string, for the error message.
    ///
    /// # Errors
    /// If the value has another type.
    pub fn read_located_text(self, expected: &str) -> Read<Text> {
        let Source { file, text } = self.source;
        Ok(Text::from_toml_string(file, text, self.byte_range(), self.read_string(expected)?))
    }

    /// Reads the value as one of the two `words`. The first is the default, so the hint suggests
    /// the second.
    ///
    /// # Errors
    /// If the value is neither.
    pub fn read_one_of(self, words: [&'static str; 2]) -> Read<&'static str> {
        let [usual, other] = words;
        words.into_iter().find(|word| self.as_str() == Some(word)).ok_or_else(|| {
            let expected = format!("`\"{usual}\"` or `\"{other}\"`");
            self.wrong_type_error(&expected, format!("write it as in `{} = \"{other}\"`", self.key))
        })
    }

    /// Reads the value as an integer from 0 to `most`.
    ///
    /// # Errors
    /// If the value has another type, or is out of range.
    pub fn read_number(self, most: u64) -> Read<u64> {
        let key = self.key;
        let DeValue::Integer(written) = self.value else {
            let help = format!("write it as in `{key} = 1`");
            return Err(self.wrong_type_error("a whole number that is not negative", help));
        };
        let number = u64::from_str_radix(written.as_str(), written.radix());
        if let Some(number) = number.ok().filter(|number| *number <= most) {
            return Ok(number);
        }
        let (what, here) = if written.as_str().starts_with('-') {
            ("negative", "less than 0".to_owned())
        } else {
            ("too large", format!("more than {most}"))
        };
        let help = match (what, most) {
            ("negative", u64::MAX) => "write a number of 0 or more".to_owned(),
            _ => format!("write a number from 0 to {most}"),
        };
        Err(structure_error(self.span, format!("`{key}` is {what}")).here(here).help(help).into())
    }

    /// Reads the value as a table. `path` is its name in a `[path]` header, for the hint.
    ///
    /// # Errors
    /// If the value has another type.
    pub fn read_table(self, path: &str) -> Read<Table<'t>> {
        let help = || format!("write `[{path}]` on a line of its own");
        self.as_table().ok_or_else(|| self.wrong_type_error("a table", help()))
    }

    /// Creates the error for a value that should be an array of tables, or an element of such an
    /// array.
    pub fn expected_tables_error(self) -> Box<Diagnostic> {
        self.wrong_type_error(
            "an array of tables",
            format!("write `[[{}]]` above each entry", self.key),
        )
    }

    /// Creates the error for a value whose TOML type is not the `expected` one.
    pub fn wrong_type_error(self, expected: &str, help: impl Into<String>) -> Box<Diagnostic> {
        let found = match self.value {
            DeValue::String(_) => "a string",
            DeValue::Integer(_) | DeValue::Float(_) => "a number",
            DeValue::Boolean(_) => "a boolean",
            DeValue::Datetime(_) => "a date",
            DeValue::Array(_) => "an array",
            DeValue::Table(_) => "a table",
        };
        self.invalid_value_error(&format!("this is {found}"), help).expected(expected, found).into()
    }

    /// Creates the error for a value that cannot be used. `why` is shown at the value's span.
    pub fn invalid_value_error(self, why: &str, help: impl Into<String>) -> Box<Diagnostic> {
        structure_error(self.span, format!("`{}` has the wrong form", self.key))
            .here(why)
            .help(help)
            .into()
    }

    /// Creates the error for a key that is not among the `known` keys. `owner` names its table.
    pub fn unknown_key_error(self, owner: &str, known: &[&str]) -> Box<Diagnostic> {
        let help = match closest_name(self.key, known.iter()) {
            // All keys are listed here, because `unknown_name_hint` would shorten a long list, and
            // the file shows no other keys.
            None if known.len() > 1 => format!("the keys are `{}`", known.join("`, `")),
            _ => unknown_name_hint(self.key, "key", "keys", known),
        };
        let message = format!("unknown key `{}` in {owner}", self.key);
        structure_error(self.key_span, message).here("unknown").help(help).into()
    }
}
