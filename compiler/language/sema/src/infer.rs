//! Resolves names and infers types in one pass over the declarations.
//!
//! The algorithm is Hindley–Milner with levels (Rémy 1992): every binding is generalised over the
//! variables introduced inside it, without a value restriction, because evml has no effects.
//! Expected types are pushed inwards, so that a mismatch is reported at its cause.

mod action;
mod argument;
mod arms;
mod binder;
mod branches;
mod build;
mod carry;
mod case;
mod check;
mod class;
mod coerce;
mod comprehension;
mod continuation;
mod data;
mod decl;
mod equality;
mod expr;
mod given;
mod habits;
mod hiding;
mod include;
mod index;
mod library;
mod logic;
mod maps;
mod message;
mod misread;
mod option;
mod outer;
mod overload;
mod pairs;
mod parameter;
mod pat;
mod process;
mod property;
mod reason;
mod record;
mod recursion;
mod refinement;
mod row;
mod searched;
mod sending;
mod special;
mod types;
mod undeclared;
mod unit;
mod uses;
mod variables;
mod volatile;
mod waiting;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_base::{Diagnostic, FileId, Span, codes};
use evc_syntax::ast;
use smol_str::SmolStr;

use crate::hir::{DefId, Expr, ExprKind, Hir, Local, LocalId, MessageId};
use crate::mismatch::Mismatch;
use crate::names::{Scope, Spelling};
use crate::prelude;
use crate::problems;
use crate::ty::{Clash, Con, Scheme, TyId};
pub use continuation::{Asked, Continuation, Continued, analyse_continuation};
use equality::Equality;
pub use outer::{ExprContext, OuterExpr, analyse_expr, analyse_type, give_type};
use overload::Overloads;
use reason::Reason;
use variables::Explicit;

/// The meaning of a declared type name.
#[derive(Clone, Debug)]
enum Alias {
    /// An abbreviation: its variables and its definition.
    Known(Scheme),
    /// A type parameter or type constant, with its source location. It may not be declared again.
    Fixed(Scheme, Span),
    /// A type whose declaration has an error that has already been reported.
    Unread,
}

/// Tracks declarations with reported errors, to avoid consequential errors.
#[derive(Debug, Default)]
struct Unsound {
    /// Whether the current top-level declaration uses a declaration that has an error.
    present: bool,
    /// The definitions that have a reported error, or that use a definition with such an error.
    defs: BTreeSet<DefId>,
}

/// The state of name resolution and type inference for a whole program.
#[derive(Debug, Default)]
struct Infer {
    hir: Hir,
    scope: Scope,
    aliases: BTreeMap<SmolStr, Alias>,
    /// The source location of each type declaration in the current file.
    type_places: BTreeMap<SmolStr, Span>,
    /// The types of names from `variable` declarations.
    variables: BTreeMap<SmolStr, (TyId, Span)>,
    /// Names that may not be declared again at top level, with the locations of their declarations.
    fixed: BTreeMap<SmolStr, Span>,
    diagnostics: Vec<Diagnostic>,
    /// The definitions of the library.
    library: library::Names,
    /// The files of `include` declarations.
    includes: Includes,
    /// The state that belongs to the file being analysed.
    unit: unit::Unit,
    /// The saved states of the files that include the current file, outermost first.
    includers: Vec<unit::Aside>,
    /// The name of each specification seen so far, with the location where it was named or
    /// included.
    specifications: BTreeMap<SmolStr, Span>,
    /// The messages of all files so far, indexed by their literal headers.
    headers: BTreeMap<Vec<SmolStr>, MessageId>,
    /// The location of the first declaration of each top-level name, for reporting uses that
    /// precede it.
    declared: BTreeMap<SmolStr, Span>,
    /// The source location of the name of the current top-level definition.
    defining: Option<Span>,
    /// Whether a declaration could not be parsed: it may have declared any name.
    unread: bool,
    /// Suggestions for unknown names.
    spelling: Spelling,
    /// The nesting depth of bindings, which is the level of new type variables.
    level: u32,
    /// Whether the current expression comes from a configuration, where most names denote
    /// locations.
    outer: bool,
    /// Whether every constructor in a configuration expression is a function, even if it has no
    /// payload.
    constructors_are_functions: bool,
    /// The expressions that some names abbreviate, such as the operations of a `[map]` parameter.
    /// `Entry::Kept` holds an index into this list.
    kept: Vec<Expr>,
    /// The operand type and source location of each comparison in the current top-level
    /// declaration.
    comparisons: Vec<(TyId, Span)>,
    /// The explicit type variables.
    explicit: Explicit,
    /// Postponed reports about equality.
    equality: Equality,
    /// The overloaded constants.
    overloads: Overloads,
    /// The expressions in the current top-level declaration whose checking is postponed until a
    /// type is known.
    waiting: Vec<waiting::Waiting>,
    /// Whether the current file belongs to the library.
    in_library: bool,
    /// Whether the current top-level declaration uses an unknown operator: its expressions are then
    /// grouped wrongly, so their types are meaningless.
    ungrouped: bool,
    /// The number of diagnostics before the current top-level declaration.
    found_before: usize,
    /// The number of local variables before the current top-level declaration.
    locals_before: usize,
    /// Facts about earlier errors that make later ones redundant.
    unsound: Unsound,
    /// Maps each use of a name whose type comes from a `variable` declaration to the location of
    /// that declaration.
    declared_uses: BTreeMap<Span, Span>,
    /// Whether `none` denotes the library's constructor in the current arm, even without an import.
    matches_options: bool,
    /// The state of the check for variables that shadow a constructor.
    hiding: hiding::Hiding,
    /// The records without a declared type, and the errors that may follow from them.
    undeclared: undeclared::UndeclaredRecords,
    /// The handlers whose branches return different kinds of result: a state, messages, or both.
    branches: branches::Branches,
    /// Information from earlier declarations that is needed to check properties.
    properties: property::Context,
}

/// The other source files that a program may refer to: the library and the included files.
#[derive(Clone, Copy, Debug)]
pub struct Others<'a> {
    /// The library. A file sees only the names that it imports, unless it is exempt from imports.
    pub library: Library<'a>,
    /// The files that the program includes, directly or indirectly.
    pub includes: &'a Includes,
}

/// The part of the library that a program and its includes may need.
#[derive(Clone, Copy, Debug, Default)]
pub struct Library<'a> {
    /// The library's files, ordered so that each may use the definitions of the files before it.
    pub files: &'a [ast::Program],
    /// The names of library values that are not defined in `files` and cannot be imported.
    pub other_values: &'a [&'a str],
    /// The names of library types that are not defined in `files` and cannot be imported.
    pub other_types: &'a [&'a str],
}

/// The parsed files that `include` declarations refer to.
#[derive(Clone, Debug, Default)]
pub struct Includes {
    files: BTreeMap<FileId, Arc<ast::Program>>,
    named: BTreeMap<(FileId, SmolStr), Result<FileId, NotIncluded>>,
    /// The files that may use the library without importing from it.
    without_imports: BTreeSet<FileId>,
}

/// Why an included file cannot be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotIncluded {
    /// The file does not exist. Contains the paths that were tried, in order.
    Missing(Vec<String>),
    /// The name is not that of a building block of evc. Contains the names of all blocks.
    NoBlock(Vec<String>),
    /// The file exists but cannot be read. Contains the operating system's error message.
    Unreadable(String),
}

impl Includes {
    /// Records the file to which `include name` refers in the file `by`.
    pub fn record_resolution(
        &mut self,
        by: FileId,
        name: SmolStr,
        file: Result<FileId, NotIncluded>,
    ) {
        self.named.insert((by, name), file);
    }

    /// Allows `file` to use the library without imports.
    pub fn exempt_from_imports(&mut self, file: FileId) {
        self.without_imports.insert(file);
    }

    /// Stores `program` as the syntax tree of `file`.
    pub fn add_program(&mut self, file: FileId, program: ast::Program) {
        self.files.insert(file, Arc::new(program));
    }

    /// Returns the syntax tree of `file`, if it was added.
    pub fn program(&self, file: FileId) -> Option<&Arc<ast::Program>> {
        self.files.get(&file)
    }

    /// Returns the syntax trees of all added files.
    pub fn programs(&self) -> impl Iterator<Item = &ast::Program> {
        self.files.values().map(|program| &**program)
    }

    /// Returns the file that `include name` refers to in the file `by`, or why it cannot be used.
    pub fn find(&self, by: FileId, name: &str) -> Option<&Result<FileId, NotIncluded>> {
        self.named.get(&(by, SmolStr::new(name)))
    }

    /// Whether the file `from` is the file `to`, or includes it at any depth.
    fn includes_transitively(&self, from: FileId, to: FileId) -> bool {
        let mut reached = BTreeSet::new();
        let mut pending = vec![from];
        while let Some(file) = pending.pop() {
            if reached.insert(file) {
                let own = self.named.iter().filter(|((by, _), _)| *by == file);
                pending.extend(own.filter_map(|(_, included)| included.as_ref().ok()));
            }
        }
        reached.contains(&to)
    }
}

/// Resolves the names and infers the types of a program that uses neither the library nor includes.
///
/// The tree is complete only if no diagnostic is an error: invalid parts are [`ExprKind::Error`] in
/// it.
pub fn analyse(program: &ast::Program) -> (Hir, Vec<Diagnostic>) {
    analyse_with(program, Others { library: Library::default(), includes: &Includes::default() })
}

/// Resolves the names and infers the types of a program that may use the library and the included
/// files in `others`.
pub fn analyse_with(program: &ast::Program, others: Others<'_>) -> (Hir, Vec<Diagnostic>) {
    let mut infer = Infer::from_program(program, others);
    infer.run_whole_program_checks();
    infer.copy_types_to_refinements();
    infer.undeclared.remove_follow_on_errors(&mut infer.diagnostics);
    (infer.hir, infer.diagnostics)
}

impl Infer {
    /// Analyses all declarations of `program` and returns the final state. Runs a second pass if
    /// the first finds handlers whose branches return different kinds of result.
    fn from_program(program: &ast::Program, others: Others<'_>) -> Self {
        let first = Self::run_pass(program, others, BTreeSet::new());
        if first.branches.mixed.is_empty() {
            first
        } else {
            Self::run_pass(program, others, first.branches.mixed)
        }
    }

    /// Runs one pass of inference over `program`. `mixed` contains the handlers whose branches are
    /// already known to return different kinds of result.
    fn run_pass(program: &ast::Program, others: Others<'_>, mixed: BTreeSet<Span>) -> Self {
        let mut infer = Self { includes: others.includes.clone(), ..Self::default() };
        infer.branches.mixed = mixed;
        infer.analyse_library(others.library);
        prelude::bind_predefined_names(&mut infer.scope);
        let name = program.name.as_ref();
        infer.hir.name = name.map(|name| name.text.clone());
        infer.specifications.extend(name.map(|name| (name.text.clone(), name.span)));
        infer.unit.spec = infer.hir.name.clone();
        infer.record_declared_names(&program.items);
        for item in &program.items {
            infer.analyse_item(item);
        }
        infer.hir.main = program.main.as_ref().map(|main| infer.main(main));
        for item in &program.properties {
            infer.analyse_item(item);
        }
        infer
    }

    fn report(&mut self, diagnostic: Diagnostic) {
        let diagnostic = self.with_variable_labels(diagnostic);
        self.diagnostics.push(diagnostic);
    }

    /// If `found` is a type error, adds a label for each `variable` declaration that determines the
    /// type of a name that the error points at.
    fn with_variable_labels(&self, mut found: Diagnostic) -> Diagnostic {
        let about_types = [
            codes::TYPE_MISMATCH,
            codes::NO_EQUALITY,
            codes::NOT_A_CLASS,
            codes::NOT_A_PROPOSITION,
        ];
        if self.declared_uses.is_empty() || !about_types.contains(&found.code) {
            return found;
        }
        let places = std::iter::once(&found.primary).chain(&found.labels);
        let places: BTreeSet<Span> =
            places.filter_map(|label| self.declared_uses.get(&label.span)).copied().collect();
        for place in places {
            if found.labels.iter().all(|label| label.span != place) {
                found = found.label(place, "the type comes from this `variable` declaration");
            }
        }
        found
    }

    /// Returns whether the current top-level declaration and all declarations that it depends on
    /// are free of errors.
    fn is_error_free(&self) -> bool {
        self.diagnostics.len() == self.found_before && !self.unsound.present
    }

    /// Returns the type for the constructor `con`, which takes no arguments, such as `Int`.
    fn atomic_type(&mut self, con: Con) -> TyId {
        self.hir.types.atom(con)
    }

    /// Creates a new type variable at the current level.
    fn fresh_type(&mut self) -> TyId {
        self.hir.types.fresh_variable(self.level)
    }

    /// Adds a local variable with the monomorphic type `ty` to the HIR and returns its ID.
    fn add_local(&mut self, name: SmolStr, ty: TyId, span: Span) -> LocalId {
        let id = LocalId(self.hir.locals.len() as u32);
        self.hir.locals.push(Local { name, scheme: prelude::monomorphic(ty), span });
        id
    }

    /// Unifies `found` with `expected`, and reports an error at `span` if that fails.
    fn unify(&mut self, span: Span, expected: TyId, found: TyId, reason: &Reason) {
        match self.hir.types.unify(expected, found) {
            Ok(()) => {}
            Err(_) if self.ungrouped => {}
            Err(Clash::Infinite) => self.report(problems::infinite_type(span)),
            Err(Clash::TooLarge) => self.report(problems::type_too_large(span)),
            Err(Clash::Escape(variable)) => self.report_escaping_variable(span, variable),
            Err(Clash::Mismatch(wanted, given)) => {
                let mismatch =
                    Mismatch::between(&self.hir.types, (expected, found), (wanted, given));
                if !self.report_rigid_variable_clash(span, wanted, given, &mismatch, reason) {
                    self.report(problems::type_mismatch(
                        span,
                        &mismatch,
                        self.format_reason(reason),
                    ));
                }
            }
        }
    }

    /// Returns `ty` if it is within the size limit. Otherwise reports an error and returns a fresh
    /// type variable.
    fn limit_type_size(&mut self, span: Span, ty: TyId) -> TyId {
        if self.hir.types.is_within_limits(ty) {
            return ty;
        }
        self.report(problems::type_too_large(span));
        self.fresh_type()
    }

    /// Returns a placeholder for an expression whose error has been reported. Its type is a fresh
    /// variable, so it fits anywhere.
    fn error_expr(&mut self, span: Span) -> Expr {
        let ty = self.fresh_type();
        Expr { kind: ExprKind::Error, ty, span }
    }
}
