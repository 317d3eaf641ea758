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
    /// A type that may not be declared again, with its place: a parameter or a constant.
    Fixed(Scheme, Span),
    /// A type whose declaration has been reported.
    Unread,
}

/// Tracks declarations with reported errors, to avoid consequential errors.
#[derive(Debug, Default)]
struct Unsound {
    /// Whether the current top-level declaration uses one.
    present: bool,
    /// The definitions with a reported error, or that use one.
    defs: BTreeSet<DefId>,
}

/// The state of the walk.
#[derive(Debug, Default)]
struct Infer {
    hir: Hir,
    scope: Scope,
    aliases: BTreeMap<SmolStr, Alias>,
    /// The places where this text declares types.
    type_places: BTreeMap<SmolStr, Span>,
    /// The types of names from `variable` declarations.
    variables: BTreeMap<SmolStr, (TyId, Span)>,
    /// Names that may not be declared again at top level, with their place.
    fixed: BTreeMap<SmolStr, Span>,
    diagnostics: Vec<Diagnostic>,
    /// The definitions of the library.
    library: library::Names,
    /// The files of `include` declarations.
    includes: Includes,
    /// The current text.
    unit: unit::Unit,
    /// The saved states of the texts that include the current one, starting with the specification.
    includers: Vec<unit::Aside>,
    /// The names of specifications so far, with the places of their includes.
    specifications: BTreeMap<SmolStr, Span>,
    /// The messages of all texts so far, by their literal headers.
    headers: BTreeMap<Vec<SmolStr>, MessageId>,
    /// The first declaration of each top-level name, for uses that precede it.
    declared: BTreeMap<SmolStr, Span>,
    /// The name of the current top-level definition.
    defining: Option<Span>,
    /// Whether a declaration could not be parsed: it may have declared any name.
    unread: bool,
    /// Suggestions for unknown names.
    spelling: Spelling,
    /// Depth of bindings.
    level: u32,
    /// Whether this is an expression of a configuration, where most names are locations.
    outer: bool,
    /// Whether each constructor is a function in that expression, also one without content.
    constructors_are_functions: bool,
    /// The names that stand for whole expressions.
    kept: Vec<Expr>,
    /// The comparisons of the current top-level declaration: type and place.
    comparisons: Vec<(TyId, Span)>,
    /// The explicit type variables.
    explicit: Explicit,
    /// Postponed reports about equality.
    equality: Equality,
    /// The overloaded constants.
    overloads: Overloads,
    /// The uses in the current top-level declaration that wait for a type.
    waiting: Vec<waiting::Waiting>,
    /// Whether the current text belongs to the library.
    in_library: bool,
    /// Whether the current top-level declaration uses an unknown operator: its expressions are then
    /// grouped wrongly, so their types are meaningless.
    ungrouped: bool,
    /// The number of diagnostics before the current top-level declaration.
    found_before: usize,
    /// How many local variables there were before it.
    locals_before: usize,
    /// Facts about earlier errors that make later ones redundant.
    unsound: Unsound,
    /// Uses of names whose type comes from a `variable` declaration, with its place.
    declared_uses: BTreeMap<Span, Span>,
    /// Whether `none` is the library's constructor in the current arm, also without an import.
    matches_options: bool,
    /// The facts for finding variables that have the name of a constructor.
    hiding: hiding::Hiding,
    /// The records without a declared type, and the errors that may follow from them.
    undeclared: undeclared::UndeclaredRecords,
    /// The handlers whose branches give different parts.
    branches: branches::Branches,
    /// The state of earlier declarations that properties need.
    properties: property::Context,
}

/// The other texts to which a program may refer.
#[derive(Clone, Copy, Debug)]
pub struct Others<'a> {
    /// The library. Only what a program imports is in scope, unless it is spared the imports.
    pub library: Library<'a>,
    /// The files of the `include` declarations of the program and of its includes.
    pub includes: &'a Includes,
}

/// The library, as far as a program and its includes may need it.
#[derive(Clone, Copy, Debug, Default)]
pub struct Library<'a> {
    /// Its files, in an order in which each sees the definitions of earlier ones.
    pub files: &'a [ast::Program],
    /// Its values that are not in the files and cannot be imported.
    pub other_values: &'a [&'a str],
    /// Its types that are not in the files and cannot be imported.
    pub other_types: &'a [&'a str],
}

/// The files of `include` declarations.
#[derive(Clone, Debug, Default)]
pub struct Includes {
    files: BTreeMap<FileId, Arc<ast::Program>>,
    named: BTreeMap<(FileId, SmolStr), Result<FileId, NotIncluded>>,
    /// The texts that see the library without imports.
    without_imports: BTreeSet<FileId>,
}

/// Why an included file cannot be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotIncluded {
    /// It does not exist; the paths that were tried, in order.
    Missing(Vec<String>),
    /// It is no building block of evc; the names of all blocks.
    NoBlock(Vec<String>),
    /// It exists but cannot be read; the error of the system.
    Unreadable(String),
}

impl Includes {
    /// Records the file to which `include name` refers in the file `by`.
    pub fn name(&mut self, by: FileId, name: SmolStr, file: Result<FileId, NotIncluded>) {
        self.named.insert((by, name), file);
    }

    /// Lets a text use the library without imports.
    pub fn spare_imports(&mut self, file: FileId) {
        self.without_imports.insert(file);
    }

    /// Adds the tree of a file.
    pub fn add(&mut self, file: FileId, program: ast::Program) {
        self.files.insert(file, Arc::new(program));
    }

    /// The tree of a file, if it was added.
    pub fn program(&self, file: FileId) -> Option<&Arc<ast::Program>> {
        self.files.get(&file)
    }

    /// All trees that were added.
    pub fn programs(&self) -> impl Iterator<Item = &ast::Program> {
        self.files.values().map(|program| &**program)
    }

    /// The file to which `include name` refers in the file `by`.
    pub fn find(&self, by: FileId, name: &str) -> Option<&Result<FileId, NotIncluded>> {
        self.named.get(&(by, SmolStr::new(name)))
    }

    /// Whether the file `from` is the file `to`, or includes it at any depth.
    fn reaches(&self, from: FileId, to: FileId) -> bool {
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

/// Analyses a whole program that refers to no other texts.
///
/// The tree is complete only if no diagnostic is an error: invalid parts are [`ExprKind::Error`] in
/// it.
pub fn analyse(program: &ast::Program) -> (Hir, Vec<Diagnostic>) {
    analyse_with(program, Others { library: Library::default(), includes: &Includes::default() })
}

/// Analyses a whole program that may refer to other texts.
pub fn analyse_with(program: &ast::Program, others: Others<'_>) -> (Hir, Vec<Diagnostic>) {
    let mut infer = Infer::program(program, others);
    infer.settle_program();
    infer.complete_refinements();
    infer.undeclared.remove_consequences(&mut infer.diagnostics);
    (infer.hir, infer.diagnostics)
}

impl Infer {
    /// The state after the last declaration of a program.
    fn program(program: &ast::Program, others: Others<'_>) -> Self {
        let first = Self::pass(program, others, BTreeSet::new());
        match first.branches.mixed.is_empty() {
            true => first,
            false => Self::pass(program, others, first.branches.mixed),
        }
    }

    /// One pass over a program. `mixed` has the handlers whose branches are known to differ.
    fn pass(program: &ast::Program, others: Others<'_>, mixed: BTreeSet<Span>) -> Self {
        let mut infer = Self { includes: others.includes.clone(), ..Self::default() };
        infer.branches.mixed = mixed;
        infer.read_library(others.library);
        prelude::populate(&mut infer.scope);
        let name = program.name.as_ref();
        infer.hir.name = name.map(|name| name.text.clone());
        infer.specifications.extend(name.map(|name| (name.text.clone(), name.span)));
        infer.unit.spec = infer.hir.name.clone();
        infer.remember_declared(&program.items);
        for item in &program.items {
            infer.item(item);
        }
        infer.hir.main = program.main.as_ref().map(|main| infer.main(main));
        for item in &program.properties {
            infer.item(item);
        }
        infer
    }

    fn report(&mut self, diagnostic: Diagnostic) {
        let diagnostic = self.with_declared_types(diagnostic);
        self.diagnostics.push(diagnostic);
    }

    /// A diagnostic about types, with the `variable` declarations that determine types at its
    /// places.
    fn with_declared_types(&self, mut found: Diagnostic) -> Diagnostic {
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

    /// Whether the current top-level declaration and the earlier ones on which it depends are free
    /// of errors.
    fn is_sound(&self) -> bool {
        self.diagnostics.len() == self.found_before && !self.unsound.present
    }

    fn atom(&mut self, con: Con) -> TyId {
        self.hir.types.atom(con)
    }

    fn fresh(&mut self) -> TyId {
        self.hir.types.fresh(self.level)
    }

    /// A new local variable with a monomorphic type.
    fn local(&mut self, name: SmolStr, ty: TyId, span: Span) -> LocalId {
        let id = LocalId(self.hir.locals.len() as u32);
        self.hir.locals.push(Local { name, scheme: prelude::monomorphic(ty), span });
        id
    }

    /// Unifies `found` at `span` with `expected`.
    fn unify(&mut self, span: Span, expected: TyId, found: TyId, reason: &Reason) {
        match self.hir.types.unify(expected, found) {
            Ok(()) => {}
            Err(_) if self.ungrouped => {}
            Err(Clash::Infinite) => self.report(problems::infinite_type(span)),
            Err(Clash::TooLarge) => self.report(problems::type_too_large(span)),
            Err(Clash::Escape(variable)) => self.escape(span, variable),
            Err(Clash::Mismatch(wanted, given)) => {
                let mismatch =
                    Mismatch::between(&self.hir.types, (expected, found), (wanted, given));
                if !self.explicit_clash(span, wanted, given, &mismatch, reason) {
                    self.report(problems::type_mismatch(span, &mismatch, self.in_words(reason)));
                }
            }
        }
    }

    /// The type itself; if it is too large, reports an error and returns a fresh variable.
    fn bounded(&mut self, span: Span, ty: TyId) -> TyId {
        if self.hir.types.fits(ty) {
            return ty;
        }
        self.report(problems::type_too_large(span));
        self.fresh()
    }

    /// The placeholder for an expression whose error has been reported: it has every type.
    fn error(&mut self, span: Span) -> Expr {
        let ty = self.fresh();
        Expr { kind: ExprKind::Error, ty, span }
    }
}
