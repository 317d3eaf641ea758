//! Prints values and patterns in the syntax of a specification. This needs their types, because
//! `inl 1` and `some 1` are the same value, and so are `{->}` and `{| |}`.

use evc_base::count_with_noun;
use evc_ir::Ty;
use evc_runtime::Value;

use crate::model::{Kind, Model, TypeDefinition};
use crate::pattern::{Collection, Pattern, Tag};

/// Prints the values and patterns of one type.
#[derive(Clone, Copy)]
pub struct Printer<'m> {
    model: &'m Model,
    /// The type, if it is known.
    ty: Option<&'m Ty>,
}

impl<'m> Printer<'m> {
    /// Returns the printer for the type `ty`.
    pub fn for_type(model: &'m Model, ty: &'m Ty) -> Self {
        Self::new(model, Some(ty))
    }

    /// Returns the printer for the body of a message. `kind` is `None` for the boot message.
    pub fn for_body(model: &'m Model, kind: Option<Kind>) -> Self {
        Self::new(model, kind.map(|kind| &model.declaration(kind).ty))
    }

    fn new(model: &'m Model, ty: Option<&'m Ty>) -> Self {
        Self { model, ty: ty.map(|ty| model.resolve_type(ty)) }
    }

    /// Returns the printer for the [part](Ty::parts) of this type with the index `at`.
    pub fn for_part(self, at: usize) -> Self {
        Self::new(self.model, self.ty.and_then(|ty| ty.parts().get(at).copied()))
    }

    /// Returns the printer for the argument of the data constructor `name` of this type.
    fn for_argument_of(self, name: &str) -> Self {
        let constructors = match self.ty {
            Some(Ty::Named(ty))
                if let TypeDefinition::Data(all) = self.model.type_definition(ty) =>
            {
                all
            }
            _ => &[],
        };
        let constructor = constructors.iter().find(|(known, _)| known == name);
        Self::new(self.model, constructor.map(|(_, ty)| ty))
    }

    pub fn format_value(self, value: &Value) -> String {
        self.model.spelling_of(self.ty).write(value).to_string()
    }

    /// Formats `pattern` with `_` for its wildcards, as in `(1, [_; 2])`.
    pub fn format_pattern(self, pattern: &Pattern) -> String {
        let components = |parts: &[Pattern]| -> Vec<String> {
            let indexed = parts.iter().enumerate();
            indexed.map(|(at, part)| self.for_part(at).format_pattern(part)).collect()
        };
        let elements = |parts: &[Pattern]| {
            let texts = parts.iter().map(|part| self.for_part(0).format_pattern(part));
            texts.collect::<Vec<_>>().join("; ")
        };
        match pattern {
            Pattern::Any => "_".to_owned(),
            Pattern::Is(value) => self.format_value(value),
            Pattern::Size(size) => format!("<{}>", count_with_noun(*size as u64, "element")),
            Pattern::Product(None, parts) => format!("({})", components(parts).join(", ")),
            Pattern::Product(Some(fields), parts) => {
                let all = fields.names().zip(components(parts));
                let all = all.map(|(field, part)| format!("{field} := {part}"));
                format!("{{{}}}", all.collect::<Vec<_>>().join("; "))
            }
            Pattern::Tagged(..) if let Some(value) = pattern.exact_value() => {
                self.format_value(&value)
            }
            Pattern::Tagged(tag, argument) => self.format_tagged(tag, argument),
            Pattern::Collection(Collection::List, parts) => format!("[{}]", elements(parts)),
            Pattern::Collection(Collection::Bag, parts) => format!("{{{}}}", elements(parts)),
            Pattern::Collection(Collection::Map, entries) => self.format_entries(entries),
            Pattern::Opaque(json) => json.to_string(),
        }
    }

    /// Formats a constructor whose `argument` has a wildcard, as in `some (_)`.
    fn format_tagged(self, tag: &Tag, argument: &Pattern) -> String {
        let is_option = matches!(self.ty, Some(Ty::Sum(_, right)) if **right == Ty::Unit);
        let (constructor, printer) = match tag {
            Tag::Inl if is_option => ("some".to_owned(), self.for_part(0)),
            Tag::Inl => ("inl".to_owned(), self.for_part(0)),
            Tag::Inr => ("inr".to_owned(), self.for_part(1)),
            Tag::Data(name) => (name.as_str().to_owned(), self.for_argument_of(name.as_str())),
            Tag::Signed(signer) => (format!("signed {signer}"), self.for_part(0)),
        };
        format!("{constructor} ({})", printer.format_pattern(argument))
    }

    /// Formats the entries of a map as in `{1 -> _}`, and those of a set as in `{| 1; _ |}`.
    fn format_entries(self, entries: &[Pattern]) -> String {
        let key_printer = self.for_part(0);
        let key_and_value = |entry: &Pattern| match entry {
            Pattern::Product(None, parts) if let [key, value] = &parts[..] => {
                (key_printer.format_pattern(key), value.clone())
            }
            Pattern::Is(pair) if let Some([key, value]) = pair.components() => {
                (key_printer.format_value(key), Pattern::Is(value.clone()))
            }
            other => (key_printer.format_pattern(other), Pattern::Any),
        };
        let pairs: Vec<(String, Pattern)> = entries.iter().map(key_and_value).collect();
        if pairs.iter().all(|(_, value)| *value == Pattern::Is(Value::Unit)) {
            let keys: Vec<&str> = pairs.iter().map(|(key, _)| key.as_str()).collect();
            return format!("{{| {} |}}", keys.join("; "));
        }
        let format_entry = |(key, value): &(String, Pattern)| {
            format!("{key} -> {}", self.for_part(1).format_pattern(value))
        };
        format!("{{{}}}", pairs.iter().map(format_entry).collect::<Vec<_>>().join("; "))
    }
}
