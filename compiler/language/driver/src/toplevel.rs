//! Analyses what a user enters after loading a specification. Each expression or declaration is
//! treated as if it appeared at the end of the specification.
//!
//! Declarations remain in scope for later entries. An entry may use the whole library, and the
//! locations and parameters of the configuration, if there is one. Nothing is evaluated here.

mod valueless;

use evc_base::{Diagnostic, FileId, SourceMap, Span, codes};
use evc_hir::{DefId, Hir, ParamId};
use evc_sema::{Asked, Continuation, Continued, Others, analyse_continuation};
use evc_spec::Analysis;
use evc_syntax::ast::{self, Item, Program};
use evc_syntax::{Entry, Fields, parse_entries, parse_type};
use smol_str::SmolStr;

use crate::config::Configuration;
use crate::include;
use crate::library;
use crate::loader::Loader;

/// The file name that diagnostics show for entered text.
pub const TYPED: &str = "<input>";

/// A specification with the declarations that the user has entered.
pub struct Toplevel<'l> {
    loader: &'l dyn Loader,
    sources: SourceMap,
    /// The specification.
    program: Program,
    /// The declarations entered so far.
    typed: Vec<Item>,
    /// The types that the configuration gives for the type parameters.
    types: Vec<(SmolStr, ast::Type)>,
    /// The number of parameters of the specification.
    params: usize,
    /// Whether a configuration gives values to the specification's parameters.
    is_configured: bool,
    locations: Vec<SmolStr>,
    library: library::Part,
    names: Vec<SmolStr>,
    /// The record fields that the included files declare.
    fields: Fields,
}

/// A text that the user has entered.
#[derive(Clone, Copy, Debug)]
pub struct Typed<'t> {
    /// The whole text, as diagnostics show it.
    pub text: &'t str,
    /// The line of the input at which the text begins, from 1.
    pub line: u32,
    /// The start of the byte range that is parsed.
    pub start: usize,
    /// The end of that range.
    pub end: usize,
}

impl<'t> Typed<'t> {
    /// Creates an entry that is parsed in full and begins at the input line `line`.
    pub fn whole(text: &'t str, line: u32) -> Self {
        Self { text, line, start: 0, end: text.len() }
    }

    /// Returns two versions of the entry, both preceded by one empty line for each earlier input
    /// line: the text that diagnostics show, and the text to parse, which is blank outside the byte
    /// range.
    fn shown_and_parsed_text(&self) -> (String, String) {
        let lines = "\n".repeat(self.line.saturating_sub(1) as usize);
        let read = self.text.get(self.start..self.end).unwrap_or_default();
        let blanks = " ".repeat(self.start);
        (format!("{lines}{}", self.text), format!("{lines}{blanks}{read}"))
    }
}

/// The result of an entry, with its diagnostics.
#[derive(Debug)]
pub struct Answer<T> {
    /// The source files that the diagnostics and the trees refer to.
    pub sources: SourceMap,
    /// All diagnostics of the entry, ordered by source location.
    pub diagnostics: Vec<Diagnostic>,
    /// The result; `None` if a diagnostic is an error.
    pub result: Option<T>,
}

/// The kind of an entry.
#[derive(Debug)]
pub enum Meaning {
    /// An expression to evaluate.
    Expr(Box<Question>),
    /// Declarations: each name with its type, one per line.
    Declarations(String),
}

/// An expression to evaluate.
#[derive(Debug)]
pub struct Question {
    /// The specification, the declarations entered so far, and the expression.
    pub hir: Hir,
    /// The definition whose body is the expression.
    pub asked: DefId,
    /// The parameters that represent locations, with the locations' names.
    pub locations: Vec<(ParamId, SmolStr)>,
    /// The number of parameters that belong to the specification; they come first.
    params: usize,
    /// Whether a configuration gives values to the specification's parameters.
    is_configured: bool,
}

impl Question {
    /// Returns the type of the expression in evml syntax.
    pub fn format_type(&self) -> String {
        self.hir.types.show(self.hir[self.asked].scheme.ty)
    }

    /// Returns an error for each parameter that evaluating the expression needs but that has no
    /// value.
    pub fn unset_parameter_errors(&self) -> Vec<Diagnostic> {
        valueless::find_unset_parameters(self)
    }
}

impl<'l> Toplevel<'l> {
    /// Creates a session for the error-free specification `analysis`, which `loader` has loaded.
    pub fn new(loader: &'l dyn Loader, analysis: &Analysis) -> Self {
        let mut sources = analysis.sources.clone();
        let library = library::parse_whole_library(library::add_to_sources(&mut sources));
        let mut toplevel = Self {
            loader,
            sources,
            program: analysis.program.clone(),
            typed: Vec::new(),
            types: Vec::new(),
            params: analysis.hir.params.len(),
            is_configured: false,
            locations: Vec::new(),
            library,
            names: Vec::new(),
            fields: analysis.fields.clone(),
        };
        toplevel.refresh_scope();
        toplevel
    }

    /// Brings the locations, types and values of a configuration into scope. It must have been
    /// checked against the specification and have no errors.
    pub fn configure(&mut self, configuration: &Configuration) {
        let hir = &configuration.hir;
        let read = |text: &str| parse_type(configuration.file, text, 0).0;
        let given = configuration.types.iter();
        self.types =
            given.map(|(id, ty)| (hir[*id].name.clone(), read(&hir.types.show(*ty)))).collect();
        self.is_configured = true;
        let locations =
            configuration.places.locations.iter().map(|location| (&*location.name).into());
        self.locations = locations.collect();
        self.refresh_scope();
    }

    /// Brings a location into scope.
    pub fn add_location(&mut self, name: &str) {
        if !self.locations.iter().any(|known| known == name) {
            self.locations.push(name.into());
            self.refresh_scope();
        }
    }

    /// The names of the locations in scope.
    pub fn locations(&self) -> &[SmolStr] {
        &self.locations
    }

    /// The names of all values in scope, in order.
    pub fn names(&self) -> &[SmolStr] {
        &self.names
    }

    /// The names of all messages, in the order of their declarations.
    pub fn messages(&self) -> impl Iterator<Item = &SmolStr> {
        let items = self.program.items.iter().chain(&self.typed);
        items.filter_map(|item| match &item.kind {
            ast::ItemKind::Message { name, .. } => Some(&name.text),
            _ => None,
        })
    }

    /// Analyses the expressions and declarations in `typed`, which `;;` separates, and returns one
    /// answer for each. Declarations without errors remain in scope.
    pub fn analyse_entries(&mut self, typed: &Typed<'_>) -> Vec<Answer<Meaning>> {
        let (mut sources, file, read) = self.sources_with_entry(typed);
        let mut answers = Vec::new();
        let mut declared = 0;
        for (entry, found) in parse_entries(&self.items(), &self.fields, file, &read) {
            answers.push(match entry {
                Entry::Expr(expr) => {
                    let answer =
                        self.analyse_query(sources.clone(), file, found, Asked::Expr(&expr));
                    answer.map(|question| Meaning::Expr(question.into()))
                }
                Entry::Program(program) => {
                    let answer = self.add_declarations(&sources, file, found, program);
                    if answer.result.is_some() {
                        sources = answer.sources.clone();
                    }
                    answer.map(|lines| {
                        let new = lines.lines().skip(declared).map(|line| format!("{line}\n"));
                        let text = new.collect();
                        declared = lines.lines().count();
                        Meaning::Declarations(text)
                    })
                }
            });
        }
        answers
    }

    /// Parses and type-checks `typed` as a single expression.
    pub fn analyse_expr(&self, typed: &Typed<'_>) -> Answer<Question> {
        let (sources, file, read) = self.sources_with_entry(typed);
        let (expr, found) = self.parse_single_expr(file, &read, typed);
        self.analyse_query(sources, file, found, Asked::Expr(&expr))
    }

    /// Analyses the specification's main class as an expression to evaluate. Returns `None` if
    /// there is no main class.
    pub fn main(&self) -> Option<Answer<Question>> {
        let main = self.program.main.as_ref()?;
        Some(self.analyse_query(self.sources.clone(), main.span.file, Vec::new(), Asked::Main))
    }

    /// Parses and type-checks `typed` as a message: its name or header, followed by the body, which
    /// is `()` if omitted.
    pub fn analyse_message(&self, typed: &Typed<'_>) -> Answer<Question> {
        let (sources, file, read) = self.sources_with_entry(typed);
        let (tokens, _) = evc_syntax::classify_tokens(file, &read);
        let nothing = (Span::new(file, read.len() as u32, read.len() as u32), "");
        let (head, kind) = tokens.first().copied().unwrap_or(nothing);
        let (before, after) = read.split_at_checked(head.end as usize).unwrap_or((&read, ""));
        let (body, found) = if tokens.len() > 1 {
            self.parse_single_expr(file, &format!("{}{after}", blank_out(before)), typed)
        } else {
            (ast::Expr { kind: ast::ExprKind::Unit, span: head }, Vec::new())
        };
        match kind {
            "name" | "word" => {
                let name = ast::Name { text: sources.text(head).into(), span: head };
                self.analyse_query(sources, file, found, Asked::Named(&name, &body))
            }
            "token-list" => {
                let header = self.parse_single_expr(file, before, typed).0;
                self.analyse_query(sources, file, found, Asked::Headed(&header, &body))
            }
            _ => {
                let wrong = Diagnostic::error(codes::SYNTAX, head, "this is not a message");
                let wrong = wrong.here("expected the name of a message");
                let help = "write its name, or its header as in ``a b``, before its body";
                Answer::new(sources, vec![wrong.help(help)], None)
            }
        }
    }

    /// Returns the declarations of the specification, followed by those entered so far.
    pub fn items(&self) -> Vec<Item> {
        self.program.items.iter().chain(&self.typed).cloned().collect()
    }

    /// Adds the entry `typed` to a copy of the sources. Returns that copy, the entry's file ID and
    /// the text to parse.
    fn sources_with_entry(&self, typed: &Typed<'_>) -> (SourceMap, FileId, String) {
        let (shown, read) = typed.shown_and_parsed_text();
        let mut sources = self.sources.clone();
        let file = sources.add(TYPED, shown);
        (sources, file, read)
    }

    /// Parses `text`, and reports a syntax error unless it is a single expression.
    fn parse_single_expr(
        &self,
        file: FileId,
        text: &str,
        typed: &Typed<'_>,
    ) -> (ast::Expr, Vec<Diagnostic>) {
        let mut entries = parse_entries(&self.items(), &self.fields, file, text);
        match entries.pop() {
            Some((Entry::Expr(expr), found)) if entries.is_empty() => (expr, found),
            other => {
                let (expr, mut found) = evc_syntax::parse_expr(file, text, 0);
                if found.is_empty() || other.is_none() {
                    let lines = typed.line.saturating_sub(1) as usize;
                    let end = (lines + typed.text.trim_end().len()) as u32;
                    let span = Span::new(file, end, end);
                    let wrong = Diagnostic::error(codes::SYNTAX, span, "there is no expression");
                    found = vec![wrong.here("expected here").help("write an expression")];
                }
                (expr, found)
            }
        }
    }

    /// Type-checks the query `asked` after all declarations so far, unless its parser diagnostics
    /// `found` contain an error.
    fn analyse_query(
        &self,
        mut sources: SourceMap,
        file: FileId,
        mut found: Vec<Diagnostic>,
        asked: Asked<'_>,
    ) -> Answer<Question> {
        let mut result = None;
        if !found.iter().any(Diagnostic::is_error) {
            let (continued, more) =
                self.analyse_session(&mut sources, file, &self.typed, Some(asked));
            found.extend(more);
            result = continued.asked.map(|asked| {
                let Continued { hir, locations, .. } = continued;
                let Self { params, is_configured, .. } = *self;
                Question { hir, asked, locations, params, is_configured }
            });
        }
        Answer::new(sources, found, result)
    }

    /// Analyses the entered declarations `program`, and keeps them in scope if they have no errors.
    /// The result lists their names and types.
    fn add_declarations(
        &mut self,
        sources: &SourceMap,
        file: FileId,
        mut found: Vec<Diagnostic>,
        program: Program,
    ) -> Answer<String> {
        let mut sources = sources.clone();
        found.extend(misplaced_declaration_errors(&program));
        let mut lines = None;
        if !found.iter().any(Diagnostic::is_error) {
            let typed: Vec<Item> = self.typed.iter().cloned().chain(program.items).collect();
            let before = sources.clone();
            let (continued, more) = self.analyse_session(&mut sources, file, &typed, None);
            found.extend(more);
            if !found.iter().any(Diagnostic::is_error) {
                (self.typed, self.sources, self.names) = (typed, before, continued.names);
                lines = Some(evc_sema::dump::types(&continued.hir, file));
            }
        }
        Answer::new(sources, found, lines)
    }

    /// Recomputes the value names and record fields that are in scope.
    fn refresh_scope(&mut self) {
        let mut sources = self.sources.clone();
        self.names = self.analyse_session(&mut sources, FileId(0), &self.typed, None).0.names;
        let all = Program { items: self.items(), ..self.program.clone() };
        self.fields = include::load_includes(self.loader, &mut sources, &all).fields;
    }

    /// Analyses the specification, the entered `items` and the query `asked` together. Of the
    /// diagnostics outside `file`, only errors are kept.
    fn analyse_session(
        &self,
        sources: &mut SourceMap,
        file: FileId,
        items: &[Item],
        asked: Option<Asked<'_>>,
    ) -> (Continued, Vec<Diagnostic>) {
        let all = Program { items: [&self.program.items, items].concat(), ..self.program.clone() };
        let mut included = include::load_includes(self.loader, sources, &all);
        let own = all.items.iter().chain(&all.properties).map(|item| item.span.file);
        let main = all.main.iter().map(|main| main.span.file);
        included.exempt_from_imports(sources, own.chain(main).chain([file]));
        let others = Others { library: self.library.as_library(), includes: &included.texts };
        let types = &self.types[..];
        let locations = &self.locations[..];
        let continuation = Continuation { types, locations, items, asked };
        let (continued, more) = analyse_continuation(&self.program, &continuation, others);
        let mut found = included.diagnostics;
        found.extend(more);
        found.retain(|finding| finding.is_error() || finding.primary.span.file == file);
        (continued, found)
    }
}

impl<T> Answer<T> {
    fn new(sources: SourceMap, mut diagnostics: Vec<Diagnostic>, result: Option<T>) -> Self {
        diagnostics.sort_by_key(|finding| finding.primary.span);
        let result = if diagnostics.iter().any(Diagnostic::is_error) { None } else { result };
        Self { sources, diagnostics, result }
    }

    fn map<U>(self, change: impl FnOnce(T) -> U) -> Answer<U> {
        let Self { sources, diagnostics, result } = self;
        Answer { sources, diagnostics, result: result.map(change) }
    }
}

/// Returns an error if the entered `program` has a main class or a specification name, which only
/// the specification's file may contain.
fn misplaced_declaration_errors(program: &Program) -> Vec<Diagnostic> {
    let main = program.main.as_ref().map(|main| (main.span, "main class"));
    let name = program.name.as_ref().map(|name| (name.span, "name"));
    let wrong = |(span, what)| {
        let message = format!("the {what} of a specification cannot be entered here");
        let found = Diagnostic::error(codes::SYNTAX, span, message);
        found.here("not allowed here").help("write it in the file of the specification")
    };
    main.into_iter().chain(name).map(wrong).collect()
}

/// Replaces each byte of `text` by a space, except line breaks.
fn blank_out(text: &str) -> String {
    text.bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }).collect()
}

#[cfg(test)]
mod tests;
