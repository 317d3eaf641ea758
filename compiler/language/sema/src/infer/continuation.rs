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
use crate::names::{Entry, similar};
use crate::problems;
use crate::ty::Con;

/// The internal name of the requested definition, which no text can contain.
const ASKED: &str = "(asked)";

/// Text after the end of a program without errors.
#[derive(Clone, Copy, Debug)]
pub struct Continuation<'a> {
    /// The arguments of the program's type parameters.
    pub types: &'a [(SmolStr, ast::Type)],
    /// The locations in scope, unless the program uses their names.
    pub locations: &'a [SmolStr],
    /// Further declarations.
    pub items: &'a [ast::Item],
    /// The requested expression or message, after all of them.
    pub asked: Option<Asked<'a>>,
}

/// A query.
#[derive(Clone, Copy, Debug)]
pub enum Asked<'a> {
    /// An expression of any type.
    Expr(&'a ast::Expr),
    /// A message, given by its name or its only token, with its body.
    Named(&'a ast::Name, &'a ast::Expr),
    /// A message, given by a header that is written out, with its body.
    Headed(&'a ast::Expr, &'a ast::Expr),
    /// The main class.
    Main,
}

/// A program with the text after it.
#[derive(Clone, Debug)]
pub struct Continued {
    /// All of it as one tree, without the main class.
    pub hir: Hir,
    /// The locations in scope, as parameters that follow the program's own.
    pub locations: Vec<(ParamId, SmolStr)>,
    /// The requested definition.
    pub asked: Option<DefId>,
    /// The names of all values in scope at the end, in order.
    pub names: Vec<SmolStr>,
}

/// Analyses a program and the text after it.
pub fn analyse_continuation(
    program: &ast::Program,
    continuation: &Continuation<'_>,
    others: Others<'_>,
) -> (Continued, Vec<Diagnostic>) {
    let declared = |mixed: &BTreeSet<Span>| {
        let mut infer = Infer::program(program, others);
        infer.branches.mixed.clone_from(mixed);
        let locations = infer.open(continuation.locations);
        for (name, ty) in continuation.types {
            infer.give_named(name, ty);
        }
        for item in continuation.items {
            infer.release();
            infer.item(item);
        }
        (infer, locations)
    };
    let (mut infer, mut locations) = declared(&BTreeSet::new());
    if !infer.branches.mixed.is_empty() {
        (infer, locations) = declared(&infer.branches.mixed);
    }
    infer.release();
    let asked = continuation.asked.and_then(|asked| infer.ask(asked));
    infer.settle_program();
    infer.hir.main = None;
    let is_usable = |name: &&SmolStr| {
        !matches!(infer.scope.get(name), Some(Entry::NeverSent(_) | Entry::Unread))
    };
    let names = infer.scope.names().filter(is_usable).cloned().collect();
    (Continued { hir: infer.hir, locations, asked, names }, infer.diagnostics)
}

impl Infer {
    /// Allows every name to be redeclared.
    fn release(&mut self) {
        self.fixed.clear();
        self.declared.clear();
        for alias in self.aliases.values_mut() {
            if let Alias::Fixed(scheme, _) = alias {
                *alias = Alias::Known(scheme.clone());
            }
        }
    }

    /// Adds locations and the whole library to the scope where the names are free; returns the
    /// parameters for the locations.
    fn open(&mut self, locations: &[SmolStr]) -> Vec<(ParamId, SmolStr)> {
        let ty = self.atom(Con::Loc);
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

    /// Replaces a type parameter of the program by a type.
    fn give_named(&mut self, name: &SmolStr, ty: &ast::Type) {
        let mut defs = self.hir.type_defs.iter();
        let is_meant = |kind: &TypeDefKind| matches!(kind, TypeDefKind::Parameter { .. });
        let at = defs.position(|def| def.name == *name && is_meant(&def.kind));
        let ty = self.with_variables(&[], |infer| infer.ty(ty)).1;
        if let Some(at) = at {
            self.hir.types.define(TypeDefId(at as u32), ty);
        }
    }

    /// Defines the requested expression or message.
    fn ask(&mut self, asked: Asked<'_>) -> Option<DefId> {
        match asked {
            Asked::Expr(expr) => {
                self.item(&definition(expr));
                let last = self.hir.defs.len().checked_sub(1)?;
                Some(DefId(last as u32))
            }
            Asked::Main => {
                let main = self.hir.main.clone()?;
                Some(self.define_asked(main))
            }
            Asked::Named(name, body) => {
                let id = self.message_named(name);
                self.ask_message(id, name.span, body)
            }
            Asked::Headed(header, body) => {
                let id = self.declared_header(header);
                self.ask_message(id, header.span, body)
            }
        }
    }

    fn define_asked(&mut self, value: Expr) -> DefId {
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

    fn ask_message(
        &mut self,
        id: Option<MessageId>,
        place: Span,
        body: &ast::Expr,
    ) -> Option<DefId> {
        self.begin();
        let Some(id) = id else {
            self.infer(body);
            return None;
        };
        let ty = self.hir[id].ty;
        let declared = self.hir[id].span;
        let why = Some((declared, "the message has bodies of this type".into()));
        let body = self.check(body, ty, &why);
        self.settle_overloads();
        self.settle_comparisons();
        let message = self.constant(place, ExprKind::Msg(id, body.into()), Con::Msg);
        Some(self.define_asked(message))
    }

    /// The message of that name, or the one whose header is that token; reports an error if there
    /// is none.
    fn message_named(&mut self, name: &ast::Name) -> Option<MessageId> {
        if let Some(id) = self.unit.message(&name.text) {
            return Some(id);
        }
        let mut messages = self.hir.messages.iter();
        let is_header = |tokens: &[SmolStr]| matches!(tokens, [only] if *only == name.text);
        let same = messages.position(|message| message.header.literal().is_some_and(is_header));
        if let Some(at) = same {
            return Some(MessageId(at as u32));
        }
        let names: Vec<&SmolStr> = self.hir.messages.iter().map(|message| &message.name).collect();
        let similar = similar(&name.text, names.iter().copied());
        let found = problems::unknown_message(name.span, &name.text, similar, &names);
        self.report(found);
        None
    }
}

/// The definition of a requested expression.
fn definition(expr: &ast::Expr) -> ast::Item {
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
