//! Checks the parameter values of a configuration against its specification.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use evc_base::{Diagnostic, FileId, Severity, Span, codes, unknown_name_hint};
use evc_config::{Document, Failures, Format, Given, Parameter, Places, Suite, Text, Verify, Word};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Expr, ExprKind, Hir, ParamId, TypeDefId, TypeDefKind};
use evc_runtime::stack;
use evc_sema::{ExprContext, OuterExpr};
use smol_str::SmolStr;

use super::forms::{Expression, mangled_location_name, restore_loc_syntax, tokens_from};
use super::naming;
use super::{Configuration, Value};

/// The maximum height of a value's syntax tree, on a normal thread stack and on a large one. Values
/// may come from a trace, so evc must be able to read what it has written.
const HEIGHT_MAX: (u32, u32) = (400, 36_000);

/// Checks a configuration against its specification, and collects the result and the diagnostics.
pub(super) struct Checker {
    pub(super) configuration: Configuration,
    pub(super) found: Vec<Diagnostic>,
    /// The type parameters that the configuration gives no valid type. Values whose types mention
    /// them are not checked.
    open: Vec<TypeDefId>,
}

impl Checker {
    /// Creates a checker for the configuration `file` of the specification `hir`, with all settings
    /// at their defaults.
    pub(super) fn new(hir: &Hir, file: FileId) -> Self {
        let configuration = Configuration {
            file,
            hir: hir.clone(),
            boot: true,
            restart: None,
            only_inputs: true,
            drop: Vec::new(),
            retired: Vec::new(),
            guests: Vec::new(),
            places: Places::default(),
            types: Vec::new(),
            parameters: Vec::new(),
            overrides: Vec::new(),
            messages: Vec::new(),
            clients: Vec::new(),
            environment: Failures::default(),
            tls: None,
            waives_tls: false,
            keys: None,
            verify: Verify::default(),
            only: Vec::new(),
            forget: Vec::new(),
            suite: Suite::default(),
        };
        Self { configuration, found: Vec::new(), open: Vec::new() }
    }

    /// Creates a checker for a further `file` that belongs to `configuration`. It starts from a
    /// copy of the configuration without its messages.
    pub(super) fn from_configuration(configuration: &Configuration, file: FileId) -> Self {
        let configuration = Configuration { file, messages: Vec::new(), ..configuration.clone() };
        Self { configuration, found: Vec::new(), open: Vec::new() }
    }

    pub(super) fn hir(&self) -> &Hir {
        &self.configuration.hir
    }

    /// Checks all sections of the parsed configuration `document` and stores the results.
    pub(super) fn check_document(&mut self, document: &Document) {
        self.configuration.boot = document.boot;
        self.configuration.restart = document.restart;
        self.configuration.only_inputs = document.only_inputs;
        self.configuration.drop.clone_from(&document.drop);
        self.configuration.guests.clone_from(&document.guests);
        self.configuration.retired = document.retired.iter().map(|it| it.text.clone()).collect();
        self.configuration.tls.clone_from(&document.tls);
        self.configuration.waives_tls = document.waives_tls;
        self.configuration.keys.clone_from(&document.keys);
        self.configuration.verify.clone_from(&document.verify);
        self.configuration.environment.clone_from(&document.environment);
        let (places, found) = Places::resolve(document);
        self.configuration.places = places;
        self.found.extend(found);
        self.bind_type_parameters(document);
        if !document.parameters_unread {
            self.check_parameters(document);
        }
        self.check_initial_messages(document);
        for client in &document.clients {
            self.check_client(client);
        }
        self.check_only_predicates(document);
        self.check_forget_functions(document);
        self.check_failing_nodes(document);
        self.check_byzantine_nodes();
        self.configuration.suite.clone_from(&document.suite);
        for (name, value) in document.suite.scenarios.iter().flat_map(|scenario| &scenario.with) {
            self.check_scenario_override(name, value);
        }
    }

    /// Checks the messages of the parsed message file `document` and stores them.
    pub(super) fn check_message_file(&mut self, document: &Document) {
        self.configuration.places.format = document.format;
        self.check_initial_messages(document);
    }

    /// Resolves the types that `document` gives for the type parameters, and substitutes them. This
    /// must come first, because the types of values mention them.
    fn bind_type_parameters(&mut self, document: &Document) {
        let defs = self.hir().type_defs.iter().enumerate();
        let parameters = defs.filter(|(_, def)| matches!(def.kind, TypeDefKind::Parameter { .. }));
        let parameters: Vec<_> = parameters
            .map(|(index, def)| (TypeDefId(index as u32), def.name.clone(), def.arity))
            .collect();
        let mut given = Vec::new();
        for (id, name, arity) in parameters {
            let written = document.parameters.iter().find(|given| given.name.text == name);
            let ty = match written {
                _ if arity > 0 => {
                    let place = written.map_or(document.parameters_at, |given| given.name.span);
                    self.report_not_configurable(
                        &name,
                        place,
                        "a type parameter that takes type arguments",
                    );
                    None
                }
                Some(parameter) => self.resolve_type_argument(parameter),
                None => {
                    if !document.parameters_unread {
                        self.report_missing_parameter(document, &name, None);
                    }
                    None
                }
            };
            match ty {
                Some(ty) => given.push((written.expect("it has a type").name.span, id, ty)),
                None => self.open.push(id),
            }
        }
        given.sort_by_key(|(place, ..)| *place);
        for (place, id, ty) in given {
            if self.mentions_any(ty, &[id]) {
                self.report_circular_type(id, place);
                self.open.push(id);
                continue;
            }
            evc_sema::give_type(&mut self.configuration.hir, id, ty);
            self.configuration.types.push((id, ty));
        }
    }

    /// Reports that the type given for the type parameter `id` contains that parameter, through a
    /// record or an abbreviation.
    fn report_circular_type(&mut self, id: TypeDefId, place: Span) {
        let name = &self.hir()[id].name;
        let message = format!("the type of `{name}` contains `{name}` itself");
        let help = format!("give it a type whose declaration does not mention `{name}`");
        let found = Diagnostic::error(codes::CONFIG_SYNTAX, place, message);
        self.found.push(found.here("only a data type can be recursive").help(help));
    }

    /// Resolves the type that the configuration gives for the type `parameter`. Reports an error if
    /// it gives a value instead.
    fn resolve_type_argument(&mut self, parameter: &Parameter) -> Option<TyId> {
        let name = &parameter.name.text;
        match &parameter.given {
            Given::Type(text) | Given::Any(text) => self.parse_and_resolve_type(text),
            Given::Expr(text) => {
                let message = format!("`{name}` is a type parameter, but is given a value");
                let found = Diagnostic::error(codes::CONFIG_SYNTAX, text.span(), message);
                let help = format!("write it as in `{name} : TYPE(Int)`");
                self.found.push(found.here("not `TYPE(…)`").help(help));
                None
            }
            Given::Unread => None,
        }
    }

    /// Parses `text` as a type and resolves it. Reports the errors and returns `None` if it is
    /// invalid.
    pub(super) fn parse_and_resolve_type(&mut self, text: &Text) -> Option<TyId> {
        let (ty, found) = evc_syntax::parse_type(text.span().file, text.as_str(), 0);
        let mut sound = self.report_relocated(text, found, &[]);
        let (hir, ty, found) = evc_sema::analyse_type(self.hir(), &ty);
        if sound {
            self.configuration.hir = hir;
            sound = self.report_relocated(text, found, &[]);
        }
        sound.then_some(ty)
    }

    /// Checks the values that `document` gives for the parameters, and reports duplicate, unknown
    /// and missing parameters.
    fn check_parameters(&mut self, document: &Document) {
        let mut given: Vec<ParamId> = Vec::new();
        let mut first: BTreeMap<&str, Span> = BTreeMap::new();
        for parameter in &document.parameters {
            let Word { text: name, span } = &parameter.name;
            if let Some(first) = first.get(name.as_str()) {
                let message = format!("`{name}` is given twice");
                let found = Diagnostic::error(codes::CONFIG_SYNTAX, *span, message);
                let found = found.here("the second").label(*first, "the first");
                self.found.push(found.help("remove one of the two"));
                continue;
            }
            first.insert(name, *span);
            let params = &self.hir().params;
            match params.iter().position(|param| param.name == *name) {
                Some(index) => {
                    let id = ParamId(index as u32);
                    self.check_parameter(parameter, id, &given);
                    given.push(id);
                }
                None if self.hir().parameter_names().contains(&name.as_str()) => {}
                None => self.warn_unknown_parameter(document, &parameter.name),
            }
        }
        self.handle_omitted_parameters(document, &given);
    }

    /// Type-checks and stores the value of the parameter `id`, which may use the parameters in
    /// `given`.
    fn check_parameter(&mut self, parameter: &Parameter, id: ParamId, given: &[ParamId]) {
        let Word { text: name, span } = &parameter.name;
        let ty = self.hir()[id].ty;
        if self.mentions_class(ty) {
            self.report_not_configurable(name, *span, "its type contains an event class");
            return;
        }
        match &parameter.given {
            Given::Expr(text) | Given::Any(text) => {
                let errors = self.error_count();
                if self.mentions_unset_type(ty) {
                    return;
                }
                let value = self.check_parameter_value(text, ty, given);
                if self.error_count() == errors {
                    self.configuration.parameters.push((id, value));
                }
            }
            Given::Type(text) => {
                let message = format!("`{name}` is a value parameter, but is given a type");
                let found = Diagnostic::error(codes::CONFIG_SYNTAX, text.span(), message);
                let wanted = self.hir().types.show(ty);
                let help = format!("write an expression of type `{wanted}`");
                self.found.push(found.here("a type").help(help));
            }
            Given::Unread => {}
        }
    }

    /// Checks the `value` that a scenario gives to the parameter `word`, without storing it. The
    /// value may use the earlier parameters.
    fn check_scenario_override(&mut self, word: &Word, value: &Text) {
        let Word { text: name, span } = word;
        let names = self.hir().parameter_names();
        if !names.contains(&name.as_str()) {
            let help = unknown_name_hint(name, "parameter", "parameters", &names);
            let message = format!("the specification has no parameter `{name}`");
            let error = Diagnostic::error(codes::CONFIG_SYNTAX, *span, message);
            self.found.push(error.here("unknown").help(help));
            return;
        }
        let mut trial = Self::from_configuration(&self.configuration, span.file);
        trial.open.clone_from(&self.open);
        let parameter = &Parameter { name: word.clone(), given: Given::Any(value.clone()) };
        match self.hir().params.iter().position(|param| param.name == *name) {
            Some(index) => {
                let id = ParamId(index as u32);
                let all = self.configuration.parameters.iter().map(|(given, _)| *given);
                let earlier: Vec<ParamId> = all.take_while(|given| *given != id).collect();
                trial.check_parameter(parameter, id, &earlier);
            }
            None => _ = trial.resolve_type_argument(parameter),
        }
        self.found.append(&mut trial.found);
    }

    /// Type-checks `text` as the value of a parameter of type `ty`. A list is accepted for a bag,
    /// so that a TOML array can be used.
    fn check_parameter_value(&mut self, text: &Text, ty: TyId, given: &[ParamId]) -> Value {
        let is_list = text.as_str().starts_with('[') && text.as_str().ends_with(']');
        let types = &mut self.configuration.hir.types;
        let (View::Con(Con::Bag, &[element]), true) = (types.view(ty), is_list) else {
            return self.check_value_expr(text, ty, given);
        };
        let list = types.con(Con::List, [element]);
        let value = self.check_value_expr(text, list, given);
        let span = value.expr.span;
        Value { expr: Expr { kind: ExprKind::ToBag(value.expr.into()), ty, span }, ..value }
    }

    /// Reports an error if `text` uses a bag parameter whose value is given as a list. A node
    /// evaluates values without types, so it would see the list and not a bag.
    fn reject_use_of_listed_bags(&mut self, text: &Text) {
        let Configuration { file, hir, parameters, .. } = &self.configuration;
        for (id, value) in parameters {
            let name = &hir[*id].name;
            let is_listed =
                matches!(value.expr.kind, ExprKind::ToBag(_)) && value.text.as_str().ends_with(']');
            if is_listed
                && tokens_from(*file, text.as_str(), 0).iter().any(|(_, word)| word == name)
            {
                let message =
                    format!("`{name}` is given as an array, so other values cannot use it");
                let found = Diagnostic::error(codes::CONFIG_SYNTAX, text.span(), message);
                let help = format!("give it as a bag in quotes, as in `{name} = \"{{a; b}}\"`");
                self.found.push(found.label(value.text.span(), "the array").help(help));
            }
        }
    }

    /// Handles the parameters that are not in `given`. Deciders and implementations of sets and
    /// maps get their defaults; other parameters are reported as missing.
    fn handle_omitted_parameters(&mut self, document: &Document, given: &[ParamId]) {
        for index in 0..self.hir().params.len() {
            let id = ParamId(index as u32);
            if given.contains(&id) {
                continue;
            }
            let name = self.hir()[id].name.clone();
            let ty = self.hir()[id].ty;
            let implementation = match self.hir().types.view(ty) {
                View::Con(Con::SetSig, _) => Some("ordered-set"),
                View::Con(Con::MapSig, _) => Some("ordered-map"),
                _ => None,
            };
            if self.mentions_class(ty) {
                let place = document.parameters_at;
                self.report_not_configurable(&name, place, "its type contains an event class");
            } else if let Some(implementation) = implementation {
                self.try_default_value(document, id, implementation);
            } else if !self.mentions_unset_type(ty) && !self.try_default_decider(document, id) {
                self.report_missing_parameter(document, &name, Some(ty));
            }
        }
    }

    /// If `id` is the decider of a type parameter, sets it to `(op =)`. Returns whether that
    /// succeeded, which needs a given type that has equality.
    fn try_default_decider(&mut self, document: &Document, id: ParamId) -> bool {
        let mut defs = self.hir().type_defs.iter().enumerate();
        let decides = |kind: &TypeDefKind| match kind {
            TypeDefKind::Parameter { decider } => *decider == Some(id),
            _ => false,
        };
        let Some((index, _)) = defs.find(|(_, def)| decides(&def.kind)) else { return false };
        if !self.configuration.types.iter().any(|(given, _)| given.0 as usize == index) {
            return false;
        }
        // If the type has no equality, the caller reports a missing decider.
        self.try_default_value(document, id, "(op =)")
    }

    /// Sets the parameter `id` to the default expression `text` if that has the parameter's type,
    /// and returns whether it does. Reports no errors.
    fn try_default_value(&mut self, document: &Document, id: ParamId, text: &str) -> bool {
        let place = document.parameters_at.start as usize;
        let text = Text::new(self.configuration.file, text.to_owned(), Vec::new(), place);
        let ty = self.hir()[id].ty;
        let before = self.found.len();
        let value = self.check_value_expr(&text, ty, &[]);
        let fits = self.found.len() == before;
        self.found.truncate(before);
        if fits {
            self.configuration.parameters.push((id, value));
        }
        fits
    }

    /// Reports a parameter without a value, or a type parameter without a type.
    fn report_missing_parameter(&mut self, document: &Document, name: &str, ty: Option<TyId>) {
        let what = if ty.is_some() { "value" } else { "type" };
        let wanted = match ty {
            Some(ty) => format!("with an expression of type `{}`", self.hir().types.show(ty)),
            None => "with a type".to_owned(),
        };
        let (line, part) = match (document.format, ty) {
            (Format::Toml, _) => (format!("{name} = \"…\""), "[parameters]"),
            (Format::Emlc, Some(_)) => (format!("{name} : …"), "%parameters"),
            (Format::Emlc, None) => (format!("{name} : TYPE(…)"), "%parameters"),
        };
        let message = format!("the parameter `{name}` has no {what}");
        let here = if document.has_parameters { "missing from these parameters" } else { "" };
        let found = Diagnostic::error(codes::MISSING_PARAMETER, document.parameters_at, message);
        self.found.push(found.here(here).help(format!("add `{line}` under `{part}`, {wanted}")));
    }

    /// Reports a parameter that only an including specification can set, not a configuration.
    fn report_not_configurable(&mut self, name: &str, place: Span, why: &str) {
        let message = format!("the parameter `{name}` cannot be given by a configuration");
        let found = Diagnostic::error(codes::NOT_CONFIGURABLE, place, message).here(why);
        let included = self.hir().name.clone().unwrap_or_else(|| "…".into());
        self.found.push(found.help(format!(
            "write a specification with `include {included} where {name} = …`, and run that \
             specification"
        )));
    }

    /// Warns that the specification has no parameter `word`, and suggests a similar name.
    fn warn_unknown_parameter(&mut self, document: &Document, word: &Word) {
        let Word { text: name, span } = word;
        let mut names = self.hir().parameter_names();
        // A parameter that has its own value cannot be the one that was misspelt.
        names.retain(|known| document.parameters.iter().all(|given| given.name.text != *known));
        let help = match evc_base::closest_name(name, names.iter().copied()) {
            Some(similar) => format!("did you mean `{similar}`?"),
            None => "remove the line".to_owned(),
        };
        let message = format!("the specification has no parameter `{name}`");
        let warning = Diagnostic::warning(codes::UNKNOWN_PARAMETER, *span, message);
        self.found.push(warning.here("ignored").help(help));
    }

    /// Parses `text` as an expression and type-checks it against `expected`. It may use the
    /// locations and the parameters in `given`, which already have values.
    pub(super) fn check_value_expr(
        &mut self,
        text: &Text,
        expected: TyId,
        given: &[ParamId],
    ) -> Value {
        self.reject_use_of_listed_bags(text);
        let file = text.span().file;
        let forms = Expression::new(file, text);
        for (name, range) in &forms.locations {
            let word =
                Word { text: name.to_string(), span: text.span_of_bytes(range.start, range.end) };
            if !self.require_location(&word) {
                // This avoids further errors for the same cause.
                self.configuration.places.declare(name);
            }
        }
        let before = self.found.len();
        let height_max = stack::limit(HEIGHT_MAX.0, HEIGHT_MAX.1) as usize;
        let fields = self.hir().types.field_names().cloned().collect();
        let (expr, found) =
            evc_syntax::parse_expr_within(&fields, height_max, file, forms.read.as_str(), 0);
        let is_read = self.report_relocated(&forms.read, found, &forms.locations);
        let as_form = |(name, _): &(SmolStr, _)| (mangled_location_name(name), name.clone());
        let in_forms: BTreeMap<SmolStr, SmolStr> = forms.locations.iter().map(as_form).collect();
        let places = &self.configuration.places;
        let analyse = |hir: Hir, locations: &BTreeSet<&str>, constructors_are_functions| {
            let locations = locations.iter().map(SmolStr::new).chain(in_forms.keys().cloned());
            let context = ExprContext {
                locations: locations.collect(),
                params: given.to_vec(),
                constructors_are_functions,
            };
            evc_sema::analyse_expr(hir, &context, &expr, expected)
        };
        // There can be thousands of locations and of values, so only the locations that the value
        // mentions are bound. The others are needed only for the hints in errors.
        let words = tokens_from(file, forms.read.as_str(), 0).into_iter().map(|(_, word)| word);
        let mentioned = words.filter(|word| places.contains(word)).collect();
        let is_wrong = |found: &[Diagnostic]| found.iter().any(Diagnostic::is_error);
        let hir = std::mem::take(&mut self.configuration.hir);
        let (mut outer, mut found) = analyse(hir, &mentioned, false);
        if is_wrong(&found) {
            (outer, found) = analyse(outer.hir, &mentioned, true);
        }
        if is_wrong(&found) {
            (outer, found) = analyse(outer.hir, &places.names().collect(), false);
        }
        let OuterExpr { hir, locations, mut expr } = outer;
        self.configuration.hir = hir;
        if is_read {
            self.report_relocated(&forms.read, found, &forms.locations);
        }
        if let Some(found) = self.found.get_mut(before..) {
            let is_location = |view: View<'_>| matches!(view, View::Con(Con::Loc, _));
            let has_locations = self.configuration.hir.types.any_part(expected, &is_location);
            let names = self.configuration.places.names();
            naming::suggest_loc_syntax(file, &forms.read, names, has_locations, found);
        }
        expr.map_spans(&|span| {
            if span.file == file {
                forms.read.span_of_bytes(span.start as usize, span.end as usize)
            } else {
                span
            }
        });
        let plain = |(id, name): (_, SmolStr)| (id, in_forms.get(&name).cloned().unwrap_or(name));
        Value { expr, locations: locations.into_iter().map(plain).collect(), text: forms.run }
    }

    /// Adds the diagnostics `found` about `text`, with their spans mapped to the configuration file
    /// and their wording adapted. Returns whether none of them is an error.
    fn report_relocated(
        &mut self,
        text: &Text,
        found: Vec<Diagnostic>,
        locations: &[(SmolStr, Range<usize>)],
    ) -> bool {
        let sound = !found.iter().any(Diagnostic::is_error);
        for mut finding in found {
            text.relocate_diagnostic(&mut finding);
            self.reword_diagnostic(&mut finding, locations);
            self.found.push(finding);
        }
        sound
    }

    /// Rewords a compiler diagnostic for configurations.
    fn reword_diagnostic(&self, finding: &mut Diagnostic, locations: &[(SmolStr, Range<usize>)]) {
        let words = |text: &mut String| *text = restore_loc_syntax(text, locations);
        words(&mut finding.message);
        words(&mut finding.primary.text);
        for label in &mut finding.labels {
            words(&mut label.text);
        }
        finding.notes.iter_mut().for_each(words);
        finding.help.iter_mut().for_each(words);
        let is_advice = |help: &String| !help.starts_with("did you mean");
        if !finding.help.as_ref().is_some_and(is_advice) {
            return;
        }
        let quoted = finding.message.split('`').nth(1).unwrap_or("…");
        match finding.code {
            codes::UNKNOWN_LOCATION if finding.message.starts_with("unknown location") => {
                finding.help = Some(self.configuration.places.declaration_hint(quoted));
            }
            codes::UNKNOWN_TYPE => {
                finding.help = Some(
                    "a configuration knows the built-in types, those of the library and those \
                     that the specification declares"
                        .to_owned(),
                );
            }
            _ => {}
        }
    }

    /// Returns whether `word` is a declared location, and reports an error if it is not.
    pub(super) fn require_location(&mut self, word: &Word) -> bool {
        let error = self.configuration.places.undeclared_error(word);
        let is_known = error.is_none();
        self.found.extend(error);
        is_known
    }

    pub(super) fn error_count(&self) -> usize {
        self.found.iter().filter(|finding| finding.severity == Severity::Error).count()
    }

    fn mentions_class(&self, ty: TyId) -> bool {
        self.hir().types.any_part(ty, &|view| matches!(view, View::Con(Con::Class, _)))
    }

    /// Returns whether `ty` mentions a type parameter that the configuration gives no valid type.
    pub(super) fn mentions_unset_type(&self, ty: TyId) -> bool {
        self.mentions_any(ty, &self.open)
    }

    /// Returns whether `ty` mentions any of the type `parameters`.
    fn mentions_any(&self, ty: TyId, parameters: &[TypeDefId]) -> bool {
        let is_one = |view: View<'_>| match view {
            View::Con(Con::Named(id, _), _) => parameters.contains(id),
            _ => false,
        };
        self.hir().types.any_part(ty, &is_one)
    }
}
