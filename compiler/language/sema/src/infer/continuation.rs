//! Typechecks declarations and expressions after the end of a specification, for the REPL and other
//! tools.
//!
//! They see everything in the scope of the specification's end, the library without imports, and
//! locations by name. They may redefine any of these names without affecting the specification.

use std::collections::BTreeSet;
use std::mem::take;

use evc_base::{Diagnostic, FileId, Span};
use evc_syntax::ast::{self, ItemKind, PatternKind};
use smol_str::SmolStr;

use super::{Alias, Infer, Others};
use crate::hir::{
    DefId, DefKind, Expr, ExprKind, Hir, MessageId, Param, ParamId, TypeDefId, TypeDefKind,
};
use crate::names::{Entry, closest_name};
use crate::problems;
use crate::ty::Con;

/// The internal name of the definition that holds the queried value. No source file can contain
/// this name.
const ASKED: &str = "(asked)";

/// Declarations and a query to be analysed after the end of an error-free program, as in the REPL.
#[derive(Clone, Copy, Debug)]
pub struct Continuation<'a> {
    /// The arguments of the program's type parameters.
    pub types: &'a [(SmolStr, ast::Type)],
    /// The names of the locations to bring into scope, unless the program already uses those names.
    pub locations: &'a [SmolStr],
    /// Further declarations.
    pub items: &'a [ast::Item],
    /// The expression or message to analyse after `items`, if any.
    pub asked: Option<Asked<'a>>,
}

/// The expression or message that a tool such as the REPL wants to have type-checked.
#[derive(Clone, Copy, Debug)]
pub enum Asked<'a> {
    /// An expression of any type.
    Expr(&'a ast::Expr),
    /// A message and its body. The message is identified by its name or by the only token of its
    /// header.
    Named(&'a ast::Name, &'a ast::Expr),
    /// A message and its body. The message is identified by a literal header.
    Headed(&'a ast::Expr, &'a ast::Expr),
    /// The main class.
    Main,
}

/// The result of analysing a program together with its `Continuation`.
#[derive(Clone, Debug)]
pub struct Continued {
    /// The program and the further declarations as one tree, without the main class.
    pub hir: Hir,
    /// The locations in scope, as parameters that follow the program's own.
    pub locations: Vec<(ParamId, SmolStr)>,
    /// The definition that holds the queried value.
    pub asked: Option<DefId>,
    /// The names of all values in scope at the end, in order.
    pub names: Vec<SmolStr>,
}

/// Analyses `program`, followed by the further declarations and the query in `continuation`.
pub fn analyse_continuation(
    program: &ast::Program,
    continuation: &Continuation<'_>,
    others: Others<'_>,
) -> (Continued, Vec<Diagnostic>) {
    let declared = |mixed: &BTreeSet<Span>| {
        let mut infer = Infer::from_program(program, others);
        infer.branches.mixed.clone_from(mixed);
        let locations = infer.bind_locations_and_library(continuation.locations);
        for (name, ty) in continuation.types {
            infer.instantiate_type_parameter(name, ty);
        }
        for item in continuation.items {
            infer.allow_redeclarations();
            infer.analyse_item(item);
        }
        (infer, locations)
    };
    let (mut infer, mut locations) = declared(&BTreeSet::new());
    if !infer.branches.mixed.is_empty() {
        (infer, locations) = declared(&infer.branches.mixed);
    }
    infer.allow_redeclarations();
    let asked = continuation.asked.and_then(|asked| infer.define_query(asked));
    infer.run_whole_program_checks();
    infer.hir.main = None;
    let is_usable = |name: &&SmolStr| {
        !matches!(infer.scope.get(name), Some(Entry::NeverSent(_) | Entry::Unread))
    };
    let names = infer.scope.names().filter(is_usable).cloned().collect();
    (Continued { hir: infer.hir, locations, asked, names }, infer.diagnostics)
}

impl Infer {
    /// Allows every name to be redeclared.
    fn allow_redeclarations(&mut self) {
        self.fixed.clear();
        self.declared.clear();
        for alias in self.aliases.values_mut() {
            if let Alias::Fixed(scheme, _) = alias {
                *alias = Alias::Known(scheme.clone());
            }
        }
    }

    /// Adds `locations` and the whole library to the scope, except for names that are already
    /// bound. Returns the parameters created for the locations.
    fn bind_locations_and_library(&mut self, locations: &[SmolStr]) -> Vec<(ParamId, SmolStr)> {
        let ty = self.atomic_type(Con::Loc);
        let place = self.hir.main.as_ref().map(|main| main.span);
        let place = place.unwrap_or(Span::new(FileId(0), 0, 0));
        let mut opened = Vec::new();
        for name in locations {
            if self.scope.get(name).is_none() {
                let id = ParamId(self.hir.params.len() as u32);
                let name = name.clone();
                let param =
                    Param { name: name.clone(), ty, constraint: None, doc: None, span: place };
                self.hir.params.push(param);
                self.scope.bind(name.clone(), Entry::Param(id));
                opened.push((id, name));
            }
        }
        let library = take(&mut self.library);
        for (name, entry) in &library.values {
            if self.scope.get(name).is_none() {
                self.scope.bind(name.clone(), *entry);
            }
        }
        for (name, alias) in &library.types {
            self.aliases.entry(name.clone()).or_insert_with(|| alias.clone());
        }
        self.library = library;
        opened
    }

    /// Instantiates the program's type parameter `name` with the type `ty`.
    fn instantiate_type_parameter(&mut self, name: &SmolStr, ty: &ast::Type) {
        let mut defs = self.hir.type_defs.iter();
        let is_meant = |kind: &TypeDefKind| matches!(kind, TypeDefKind::Parameter { .. });
        let at = defs.position(|def| def.name == *name && is_meant(&def.kind));
        let ty = self.with_type_parameters(&[], |infer| infer.resolve_type(ty)).1;
        if let Some(at) = at {
            self.hir.types.replace_declared_type(TypeDefId(at as u32), ty);
        }
    }

    /// Type-checks the query `asked` and adds a definition that holds its value. Returns the
    /// definition's ID.
    fn define_query(&mut self, asked: Asked<'_>) -> Option<DefId> {
        match asked {
            Asked::Expr(expr) => {
                self.analyse_item(&query_as_let_item(expr));
                let last = self.hir.defs.len().checked_sub(1)?;
                Some(DefId(last as u32))
            }
            Asked::Main => {
                let main = self.hir.main.clone()?;
                Some(self.add_query_definition(main))
            }
            Asked::Named(name, body) => {
                let id = self.resolve_message_name(name);
                self.define_message_query(id, name.span, body)
            }
            Asked::Headed(header, body) => {
                let id = self.resolve_header(header);
                self.define_message_query(id, header.span, body)
            }
        }
    }

    /// Adds a definition with the internal name `ASKED` for the typed expression `value`.
    fn add_query_definition(&mut self, value: Expr) -> DefId {
        let name = ast::Name { text: ASKED.into(), span: value.span };
        let item = ast::Item {
            doc: None,
            kind: ItemKind::Error(ast::Unread::default()),
            span: value.span,
        };
        let id = self.add_definition(&item, &name, DefKind::Let);
        self.complete_definition(id, crate::prelude::monomorphic(value.ty), value);
        id
    }

    /// Type-checks `body` as the body of the message `id`, and adds a definition that holds the
    /// whole message. If `id` is `None`, only reports the errors in `body`.
    fn define_message_query(
        &mut self,
        id: Option<MessageId>,
        place: Span,
        body: &ast::Expr,
    ) -> Option<DefId> {
        self.begin_declaration();
        let Some(id) = id else {
            self.infer_expr(body);
            return None;
        };
        let ty = self.hir[id].ty;
        let declared = self.hir[id].span;
        let why = Some((declared, "the message has bodies of this type".into()));
        let body = self.check_expr(body, ty, &why);
        self.resolve_all_overloads();
        self.check_pending_comparisons();
        let message = self.expr_of_atomic_type(place, ExprKind::Msg(id, body.into()), Con::Msg);
        Some(self.add_query_definition(message))
    }

    /// Returns the message that is called `name` or whose header is the single token `name`.
    /// Reports an error if there is none.
    fn resolve_message_name(&mut self, name: &ast::Name) -> Option<MessageId> {
        if let Some(id) = self.unit.find_message(&name.text) {
            return Some(id);
        }
        let mut messages = self.hir.messages.iter();
        let is_header = |tokens: &[SmolStr]| matches!(tokens, [only] if *only == name.text);
        let same = messages.position(|message| message.header.literal().is_some_and(is_header));
        if let Some(at) = same {
            return Some(MessageId(at as u32));
        }
        let names: Vec<&SmolStr> = self.hir.messages.iter().map(|message| &message.name).collect();
        let similar = closest_name(&name.text, names.iter().copied());
        let found = problems::unknown_message(name.span, &name.text, similar, &names);
        self.report(found);
        None
    }
}

/// Builds a `let` declaration that binds the queried `expr` to the internal name `ASKED`.
fn query_as_let_item(expr: &ast::Expr) -> ast::Item {
    let name = ast::Name { text: ASKED.into(), span: expr.span };
    let target = ast::Pattern { kind: PatternKind::Var(name), span: expr.span };
    let binding = ast::Binding {
        fixity: None,
        target,
        args: Vec::new(),
        ty: None,
        body: expr.clone(),
        span: expr.span,
    };
    ast::Item { doc: None, kind: ItemKind::Let(binding), span: expr.span }
}
