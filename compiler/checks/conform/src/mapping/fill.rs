//! Fills the placeholders of templates with the fields of a log line, and checks their types.
//!
//! Without a line, every placeholder is `_`. That is how a mapping is checked when it is read.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Code, Diagnostic, Span, codes, unknown_name_hint};
use evc_ir::Ty;
use evc_runtime::{Tok, Value};
use serde_json::Value as Json;

use super::items::{Item, wildcard_arrays};
use super::template::{Form, Template};
use crate::json::{self, mismatch_message, scalar_text, value_at_path};
use crate::model::{Model, TypeDefinition};
use crate::object::Object;
use crate::pattern::{Collection, Pattern, Tag};
use crate::timestamp::{ClockForm, Time};

/// The table `[words]` of a mapping. For each field path, it maps the field's values to the
/// templates that replace them; `*` matches any other value.
pub type Substitutions = BTreeMap<String, BTreeMap<String, Template>>;

type Filled<T = Pattern> = Result<T, Box<Diagnostic>>;

/// A record of which placeholders were looked up in log lines, and which were found.
#[derive(Default)]
pub struct Usage {
    /// The placeholders that were used, each with its path and whether any line had that field.
    placeholders: BTreeMap<Span, (String, bool)>,
    /// The placeholders looked up since [`Self::begin_lookups`], each with its path if the line
    /// lacked it.
    latest: Vec<(Span, Option<String>)>,
    /// For each entry of `[lines]`, the placeholders that were found in at least one of its lines.
    found: BTreeMap<Vec<String>, BTreeSet<Span>>,
}

/// A path that a line lacks.
pub struct Absent<'u> {
    /// The path in the mapping.
    pub written: &'u str,
    /// The path with an array index in place of each `*`.
    pub indexed: &'u str,
}

impl Usage {
    /// Starts recording the placeholder lookups for a new line.
    pub fn begin_lookups(&mut self) {
        self.latest.clear();
    }

    /// Records which of the current line's lookups succeeded for `entry`, and returns the paths
    /// that the line lacked.
    pub fn end_lookups(&mut self, entry: &[String]) -> impl Iterator<Item = Absent<'_>> {
        let found =
            self.latest.iter().filter(|(_, absent)| absent.is_none()).map(|(span, _)| *span);
        match self.found.get_mut(entry) {
            Some(known) => known.extend(found),
            None => drop(self.found.insert(entry.into(), found.collect())),
        }
        self.latest.iter().filter_map(|(span, absent)| {
            Some(Absent { indexed: absent.as_ref()?, written: self.placeholder_path(*span) })
        })
    }

    /// Returns whether `path` was found in some line that matched `entry`.
    pub fn is_found_for(&self, entry: &[String], path: &str) -> bool {
        self.found.get(entry).into_iter().flatten().any(|span| self.placeholder_path(*span) == path)
    }

    fn placeholder_path(&self, placeholder: Span) -> &str {
        &self.placeholders.get(&placeholder).expect("each lookup records its placeholder").0
    }

    /// Returns whether `path` was looked up but not found in any line.
    pub fn is_never_found(&self, path: &str) -> bool {
        let lookups = || self.placeholders.values().filter(|(other, _)| other == path);
        lookups().next().is_some() && lookups().all(|(_, is_found)| !is_found)
    }

    /// Returns a warning for each field that no line had, located at the first placeholder for that
    /// field.
    pub fn missing_field_warnings(&self) -> Vec<Diagnostic> {
        let mut missing = BTreeMap::new();
        for (span, (path, _)) in &self.placeholders {
            missing.entry(path).or_insert(*span);
        }
        missing.retain(|path, _| self.is_never_found(path));
        let warning = |(path, span)| {
            let message =
                format!("the log lines that use this entry never have the member `{path}`");
            let found = Diagnostic::warning(codes::UNUSED, span, message).here("not compared");
            found.help("correct the name of the member, or write `_` to accept any value")
        };
        missing.into_iter().map(warning).collect()
    }
}

/// The source of the values of placeholders.
#[derive(Clone, Copy)]
pub enum Source<'a> {
    Line(&'a Object),
    /// A JSON value, which has no unparsed parts.
    Value(&'a Json),
}

/// The context in which templates are filled.
pub struct Filler<'a> {
    pub model: &'a Model,
    pub substitutions: &'a Substitutions,
    /// The line, if there is one.
    pub line: Option<Source<'a>>,
    pub usage: &'a mut Usage,
    /// The array items from which collection elements are currently being filled, outermost first.
    items: Vec<Item>,
}

impl<'a> Filler<'a> {
    pub fn new(
        model: &'a Model,
        substitutions: &'a Substitutions,
        line: Option<Source<'a>>,
        usage: &'a mut Usage,
    ) -> Self {
        Self { model, substitutions, line, usage, items: Vec::new() }
    }

    /// Fills `template` from the current line and returns a pattern for values of type `ty`. Fails
    /// if the template or a field does not have that type.
    pub fn fill_pattern(&mut self, template: &Template, ty: &Ty) -> Filled {
        let model = self.model;
        let ty = model.resolve_type(ty);
        let span = template.span;
        Ok(match (&template.form, ty) {
            (Form::Wild, _) => Pattern::any(ty),
            (Form::Placeholder { prefix, path }, _) => match self.look_up_field(path, span)? {
                Some(json) => self.fill_placeholder(prefix, path, json, span, ty)?,
                None => self.fill_missing_field(path, ty)?,
            },
            (Form::Int(integer), Ty::Int) => Pattern::Is(Value::Int(*integer)),
            (Form::Tok(text), Ty::Tok) => Pattern::Is(Value::Tok(Tok::new(text))),
            (Form::Str(text), Ty::Str) => Pattern::Is(Value::Str(text.as_str().into())),
            (Form::Name(name), Ty::Bool) if let Ok(truth) = name.parse() => {
                Pattern::Is(Value::Bool(truth))
            }
            (Form::Name(name), Ty::Loc) => {
                Pattern::Is(Value::Loc(model.find_location(name).map_err(|hint| {
                    unknown_name_error(codes::UNKNOWN_LOCATION, span, "location", name, hint)
                })?))
            }
            (Form::Name(name), Ty::Sum(_, none)) if name == "none" && **none == Ty::Unit => {
                Pattern::Tagged(Tag::Inr, Pattern::Is(Value::Unit).into())
            }
            (Form::Name(name), Ty::Named(data))
                if let TypeDefinition::Data(constructors) = model.type_definition(data)
                    && constructors.contains(&(name.clone(), Ty::Unit)) =>
            {
                Pattern::Tagged(Tag::Data(Tok::new(name)), Pattern::Is(Value::Unit).into())
            }
            (Form::Not(inner), Ty::Bool) => match self.fill_pattern(inner, ty)? {
                Pattern::Is(Value::Bool(truth)) => Pattern::Is(Value::Bool(!truth)),
                other => other,
            },
            (Form::Applied(name, size), Ty::List(_) | Ty::Bag(_) | Ty::Map(..))
                if name == "size" =>
            {
                match self.fill_pattern(size, &Ty::Int)? {
                    // No collection has a negative size, and none is that large.
                    Pattern::Is(Value::Int(size)) => {
                        Pattern::Size(size.try_into().unwrap_or(usize::MAX))
                    }
                    other => other,
                }
            }
            (Form::Applied(name, inner), Ty::Sum(ty, _)) if name == "inl" || name == "some" => {
                Pattern::Tagged(Tag::Inl, self.fill_pattern(inner, ty)?.into())
            }
            (Form::Applied(name, inner), Ty::Sum(_, ty)) if name == "inr" => {
                Pattern::Tagged(Tag::Inr, self.fill_pattern(inner, ty)?.into())
            }
            (Form::Applied(name, inner), Ty::Named(data))
                if let TypeDefinition::Data(constructors) = model.type_definition(data) =>
            {
                let Some((_, ty)) = constructors.iter().find(|(known, _)| known == name) else {
                    let names: Vec<_> = constructors.iter().map(|(name, _)| name).collect();
                    let hint = unknown_name_hint(name, "constructor", "constructors", &names);
                    return Err(unknown_name_error(
                        codes::UNKNOWN_NAME,
                        span,
                        "constructor",
                        name,
                        hint,
                    ));
                };
                Pattern::Tagged(Tag::Data(Tok::new(name)), self.fill_pattern(inner, ty)?.into())
            }
            (Form::Tuple(parts), Ty::Unit) if parts.is_empty() => Pattern::Is(Value::Unit),
            (Form::Tuple(parts), Ty::Tuple(types))
                if let Some(parts) = expand_tuple_templates(parts, types.len()) =>
            {
                let parts =
                    parts.iter().zip(types.iter()).map(|(part, ty)| self.fill_pattern(part, ty));
                Pattern::product(ty, parts.collect::<Filled<_>>()?)
            }
            (Form::Record(given), Ty::Record(fields, types)) => {
                for (at, (name, span, _)) in given.iter().enumerate() {
                    if !fields.iter().any(|field| field == name) {
                        let hint = unknown_name_hint(name, "field", "fields", fields);
                        return Err(unknown_name_error(
                            codes::UNKNOWN_FIELD,
                            *span,
                            "field",
                            name,
                            hint,
                        ));
                    }
                    if given.iter().take(at).any(|(earlier, ..)| earlier == name) {
                        let message = format!("the field `{name}` is given twice");
                        let found = Diagnostic::error(codes::DUPLICATE_FIELD, *span, message);
                        return Err(found.help("remove one of them").into());
                    }
                }
                let parts = fields.iter().zip(types.iter()).map(|(field, ty)| {
                    let part = given.iter().find(|(name, ..)| name == field);
                    part.map_or(Ok(Pattern::any(ty)), |(.., part)| self.fill_pattern(part, ty))
                });
                Pattern::product(ty, parts.collect::<Filled<_>>()?)
            }
            (Form::Elements(elements), Ty::List(_) | Ty::Bag(_) | Ty::Map(..)) => {
                self.fill_collection(elements, span, ty)?
            }
            _ => return Err(wrong_type_error(span, ty)),
        })
    }

    /// Returns the text of `template`, which must be a name or a placeholder. Returns `None` if the
    /// line lacks the placeholder's field.
    pub fn fill_text(&mut self, template: &Template) -> Filled<Option<String>> {
        match &template.form {
            Form::Name(name) => Ok(Some(name.clone())),
            Form::Placeholder { prefix, path } => {
                let Some(json) = self.look_up_field(path, template.span)? else { return Ok(None) };
                if let Some(substitution) = self.find_substitution(path, json, template.span)? {
                    return self
                        .with_value_as_source(Some(json), |inner| inner.fill_text(substitution));
                }
                let text = scalar_text(json).ok_or_else(|| {
                    field_error(path, template.span, mismatch_message("a name", json))
                });
                Ok(Some(format!("{prefix}{}", text?)))
            }
            _ => {
                let found =
                    Diagnostic::error(codes::SYNTAX, template.span, "expected a name or a member");
                Err(found.help("write a member, such as `$id`, or `n$id` with a prefix").into())
            }
        }
    }

    /// Parses the field that the placeholder `template` refers to as a time. Returns `None` if the
    /// line lacks the field.
    pub fn fill_time(
        &mut self,
        template: &Template,
        form: Option<ClockForm>,
    ) -> Filled<Option<Time>> {
        let span = template.span;
        match &template.form {
            Form::Placeholder { prefix, path } if prefix.is_empty() => {
                let time = self.look_up_field(path, span)?.map(|json| Time::from_json(json, form));
                time.transpose().map_err(|error| field_error(path, span, error))
            }
            _ => {
                let found =
                    Diagnostic::error(codes::SYNTAX, span, "expected a member without a prefix");
                Err(found.help("write the member that has the time, such as `$ts`").into())
            }
        }
    }

    /// Looks up `path` in the current line for the placeholder at `span`, and records the lookup in
    /// `usage`.
    fn look_up_field(&mut self, path: &str, span: Span) -> Filled<Option<&'a Json>> {
        let indexed = self.with_current_indices(path);
        if wildcard_arrays(&indexed).next().is_some() {
            let message = "a path with `*` must be inside the only item of a list, bag, set or map";
            let help = "write it as in `[$changes.*.id]`, or read one item with an index";
            return Err(Diagnostic::error(codes::SYNTAX, span, message).help(help).into());
        }
        let found = match self.line {
            Some(Source::Line(line)) => {
                let found = line.get(&indexed).map_err(|error| field_error("", span, error))?;
                self.usage.latest.push((span, found.is_none().then(|| indexed.into_owned())));
                found
            }
            Some(Source::Value(value)) => value_at_path(value, &indexed),
            None => return Ok(None),
        };
        let (_, is_found) =
            self.usage.placeholders.entry(span).or_insert_with(|| (path.to_owned(), false));
        *is_found |= found.is_some();
        Ok(found)
    }

    /// Returns `path` with each `*` replaced by the index of the array item that is currently being
    /// filled, if there is one.
    fn with_current_indices<'p>(&self, path: &'p str) -> Cow<'p, str> {
        self.items.iter().fold(path.into(), |path, item| item.substitute_index(&path).into())
    }

    /// Returns the path of the first array in `paths` whose `*` is not yet bound to an index.
    fn first_unindexed_array<'p>(&self, paths: impl Iterator<Item = &'p str>) -> Option<&'p str> {
        paths
            .flat_map(wildcard_arrays)
            .find(|array| self.with_current_indices(&format!("{array}.*")).ends_with('*'))
    }

    /// Calls `fill` for each item of the array at the path `array`, and returns the results.
    /// Returns `None` if the line lacks the array.
    fn fill_each_item(
        &mut self,
        array: &str,
        span: Span,
        fill: impl Fn(&mut Self) -> Filled,
    ) -> Filled<Option<Vec<Pattern>>> {
        let length = match self.look_up_field(array, span)? {
            // Without a line, only the types are checked, so one item is enough.
            None if self.line.is_none() => 1,
            None => return Ok(None),
            Some(Json::Array(items)) => items.len(),
            Some(Json::Null) => 0,
            // The value of a `key=value` pair stays a string if it contains no object.
            Some(Json::String(text)) if text == "[]" => 0,
            Some(other) => {
                return Err(field_error(array, span, mismatch_message("an array", other)));
            }
        };
        let elements = (0..length).map(|index| {
            self.items.push(Item { array: self.with_current_indices(array).into_owned(), index });
            let element = fill(self);
            self.items.pop();
            element
        });
        elements.collect::<Filled<_>>().map(Some)
    }

    /// Runs `fill` for a substitution, in which `$` refers to `value` instead of the line.
    fn with_value_as_source<T>(
        &mut self,
        value: Option<&Json>,
        fill: impl FnOnce(&mut Filler<'_>) -> T,
    ) -> T {
        let line = value.map(Source::Value);
        fill(&mut Filler::new(self.model, &Substitutions::new(), line, self.usage))
    }

    /// Returns the template that `[words]` substitutes for the value `json` of the field `path`, or
    /// `None` if `[words]` has no entry for the field. Fails if the entry does not cover the value.
    fn find_substitution(
        &self,
        path: &str,
        json: &Json,
        span: Span,
    ) -> Filled<Option<&'a Template>> {
        let Some(substitutions) = self.substitutions.get(path) else { return Ok(None) };
        let substitution =
            scalar_text(json).and_then(|text| substitutions.get(&text)).or(substitutions.get("*"));
        substitution.map(Some).ok_or_else(|| {
            let known = evc_base::quoted_list(&substitutions.keys().collect::<Vec<_>>());
            field_error(
                path,
                span,
                mismatch_message(&format!("one of the values in `[words]`: {known}"), json),
            )
        })
    }

    /// Returns the wildcard pattern for a placeholder whose field `path` is missing. While the
    /// mapping is being checked, this also checks the types of the field's substitutions.
    fn fill_missing_field(&mut self, path: &str, ty: &Ty) -> Filled {
        if self.line.is_none()
            && let Some(substitutions) = self.substitutions.get(path)
        {
            for substitution in substitutions.values() {
                self.with_value_as_source(None, |inner| inner.fill_pattern(substitution, ty))?;
            }
        }
        Ok(Pattern::any(ty))
    }

    /// Converts `json`, the value of the field `path`, to a pattern of type `ty`. Applies the
    /// substitution from `[words]` if there is one, or else prepends `prefix`.
    fn fill_placeholder(
        &mut self,
        prefix: &str,
        path: &str,
        json: &Json,
        span: Span,
        ty: &Ty,
    ) -> Filled {
        if let Some(substitution) = self.find_substitution(path, json, span)? {
            return self
                .with_value_as_source(Some(json), |inner| inner.fill_pattern(substitution, ty));
        }
        let prefixed = match scalar_text(json) {
            _ if prefix.is_empty() || json.is_null() => None,
            Some(text) => Some(Json::String(format!("{prefix}{text}"))),
            None => {
                return Err(field_error(
                    path,
                    span,
                    mismatch_message("a number or a string", json),
                ));
            }
        };
        let pattern = json::pattern_from_json(self.model, prefixed.as_ref().unwrap_or(json), ty);
        pattern.map_err(|error| field_error(path, span, error))
    }

    /// Fills the template of a list, bag or map. If it has a single element that contains a `*` or
    /// is a placeholder, that element is repeated for each item of the array in the line.
    fn fill_collection(
        &mut self,
        elements: &[(Template, Option<Template>)],
        span: Span,
        ty: &Ty,
    ) -> Filled {
        let (kind, element, value) = match ty {
            Ty::List(element) => (Collection::List, element, None),
            Ty::Bag(element) => (Collection::Bag, element, None),
            Ty::Map(key, value) => (Collection::Map, key, Some(&**value)),
            _ => panic!("`{ty}` is a collection"),
        };
        let entry = |key: Pattern, value: Pattern| match kind {
            Collection::Map => Pattern::Product(None, vec![key, value]),
            Collection::List | Collection::Bag => key,
        };
        let any_value = || value.map_or(Pattern::Any, Pattern::any);
        let fill = |this: &mut Self, (key, template): &(Template, Option<Template>)| {
            let filled = match (template, value) {
                (None, _) => any_value(),
                (Some(template), Some(value)) => this.fill_pattern(template, value)?,
                (Some(_), None) => return Err(wrong_type_error(span, ty)),
            };
            Ok(entry(this.fill_pattern(key, element)?, filled))
        };
        if let [only @ (key, template)] = elements
            && let templates = [key].into_iter().chain(template)
            && let Some(array) = self.first_unindexed_array(templates.flat_map(Template::paths))
        {
            let all = self.fill_each_item(array, span, |this| fill(this, only))?;
            return Ok(all.map_or(Pattern::Any, |all| Pattern::collection(kind, all)));
        }
        if let [(Template { form: Form::Placeholder { prefix, path }, span }, None)] = elements {
            let all = match self.look_up_field(path, *span)? {
                None => return self.fill_missing_field(path, element).map(|_| Pattern::Any),
                Some(Json::Array(all)) => &all[..],
                Some(Json::Null) => &[],
                Some(only) => std::slice::from_ref(only),
            };
            let all =
                all.iter().map(|json| self.fill_placeholder(prefix, path, json, *span, element));
            let all = all.map(|key| Ok(entry(key?, any_value())));
            return Ok(Pattern::collection(kind, all.collect::<Filled<_>>()?));
        }
        let all = elements.iter().map(|element| fill(self, element));
        Ok(Pattern::collection(kind, all.collect::<Filled<_>>()?))
    }
}

/// Returns one template for each of the `count` components of a flat tuple, or `None` if `parts` do
/// not fit. The last part may cover several components: for three components, `(a, _)` becomes
/// `a, _, _`.
fn expand_tuple_templates(parts: &[Template], count: usize) -> Option<Vec<&Template>> {
    let (last, first) = parts.split_last()?;
    let rest = count.checked_sub(first.len()).filter(|rest| *rest > 0)?;
    let last = match &last.form {
        _ if rest == 1 => vec![last],
        Form::Wild => vec![last; rest],
        Form::Tuple(inner) => expand_tuple_templates(inner, rest)?,
        _ => return None,
    };
    Some(first.iter().chain(last).collect())
}

/// Returns the error for a template at `span` that does not have the type `ty`, with an example of
/// the right form.
fn wrong_type_error(span: Span, ty: &Ty) -> Box<Diagnostic> {
    let form = match ty {
        Ty::Record(fields, _) if let Some(first) = fields.first() => format!("{{{first} := $…}}"),
        Ty::Tuple(types) => format!("({})", vec!["_"; types.len()].join(", ")),
        Ty::List(_) | Ty::Bag(_) | Ty::Map(..) => "size $…".to_owned(),
        Ty::Sum(..) => "inl $…".to_owned(),
        _ => "$…".to_owned(),
    };
    let found = Diagnostic::error(codes::TYPE_MISMATCH, span, "this pattern has the wrong type");
    found.here(format!("expected `{ty}`")).help(format!("write a pattern such as `{form}`")).into()
}

/// Returns the error "there is no `noun` `name`", with `hint` as its help.
pub fn unknown_name_error(
    code: Code,
    span: Span,
    noun: &str,
    name: &str,
    hint: String,
) -> Box<Diagnostic> {
    Diagnostic::error(code, span, format!("there is no {noun} `{name}`")).help(hint).into()
}

/// Returns the diagnostic for `error` in the field `path` of a log line.
fn field_error(path: &str, span: Span, error: String) -> Box<Diagnostic> {
    let message = if path.is_empty() { error } else { format!("the value of `{path}`: {error}") };
    Diagnostic::error(codes::TYPE_MISMATCH, span, message).into()
}
