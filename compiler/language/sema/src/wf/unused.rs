//! Warns about declarations that nothing uses.
//!
//! A file without a main class and without properties is a library, or unfinished: its definitions
//! are not reported. Otherwise every removable name is reported once. A name that only an unused
//! definition uses is not reported.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, Edit, Span};
use evc_syntax::ast::{self, ItemKind};

use super::mentions::Mentions;
use super::{own_defs, own_exprs};
use crate::hir::{
    DefKind, Direction, Expr, ExprKind, Hir, MessageId, PatKind, TypeDefId, TypeDefKind,
};
use crate::problems;
use crate::ty::{Con, TyId, View};

/// Returns a warning for every unused declaration in the specification's own file.
pub(super) fn collect_warnings(
    program: &ast::Program,
    hir: &Hir,
    used: &Mentions,
) -> Vec<Diagnostic> {
    let mut found = find_unused_locals(hir, used);
    if hir.main.is_none() && hir.properties.is_empty() {
        return found;
    }
    found.extend(find_unused_params(hir, used));
    found.extend(find_unused_type_params(program, hir, used));
    found.extend(find_unused_messages(hir, used));
    found.extend(find_unused_definitions(hir, used));
    found.extend(find_unused_constructors(program, hir, used));
    found.extend(find_unused_variable_decls(program, hir));
    for item in &program.items {
        match &item.kind {
            ItemKind::Import(names) => found.extend(find_unused_imports(hir, used, names)),
            ItemKind::ImportType(names) => found.extend(find_unused_type_imports(hir, used, names)),
            _ => {}
        }
    }
    found
}

fn unused_warning(what: &str, name: &str, span: Span, help: &str) -> Diagnostic {
    problems::unused_declaration(span, what, name, help)
}

/// Builds the warning for an unused name, with an automatic fix that removes its declaration.
fn unused_with_removal_fix(what: &str, name: &str, span: Span, help: &str) -> Diagnostic {
    unused_warning(what, name, span, help).edit(Edit::Remove(span))
}

/// Returns a warning for each unused value parameter, except the deciders of type parameters.
fn find_unused_params(hir: &Hir, used: &Mentions) -> Vec<Diagnostic> {
    let deciders: BTreeSet<_> = hir
        .type_defs
        .iter()
        .filter_map(|def| match &def.kind {
            TypeDefKind::Parameter { decider } => *decider,
            _ => None,
        })
        .map(|id| hir[id].span)
        .collect();
    let params = hir.params.iter().enumerate();
    params
        .filter(|(at, _)| !used.params.contains(&crate::hir::ParamId(*at as u32)))
        .filter(|(_, param)| !deciders.contains(&param.span))
        .map(|(_, param)| {
            let help = "remove it: every configuration has to give it a value";
            unused_with_removal_fix("parameter", &param.name, param.span, help)
        })
        .collect()
}

fn find_unused_type_params(program: &ast::Program, hir: &Hir, used: &Mentions) -> Vec<Diagnostic> {
    let file = program.items.first().map(|item| item.span.file);
    let defs = hir.type_defs.iter().enumerate();
    defs.filter(|(_, def)| matches!(def.kind, TypeDefKind::Parameter { .. }))
        .filter(|(_, def)| Some(def.span.file) == file)
        .filter(|(at, _)| !used.types.contains(&TypeDefId(*at as u32)))
        .map(|(_, def)| unused_with_removal_fix("type parameter", &def.name, def.span, "remove it"))
        .collect()
}

/// Returns a warning for each message or action of the specification's own file that is neither
/// used nor enabled.
fn find_unused_messages(hir: &Hir, used: &Mentions) -> Vec<Diagnostic> {
    let declared = hir.messages.iter().enumerate().filter(|(_, message)| message.include.is_none());
    declared
        .map(|(at, message)| (MessageId(at as u32), message))
        .filter(|(id, _)| !used.uses_message(*id) && !hir.has_enable(*id))
        .map(|(_, message)| {
            let name = &message.name;
            let help = match message.direction {
                Direction::Input | Direction::Action => {
                    format!("remove it, or handle it in a class with `{name}'base`")
                }
                Direction::Internal | Direction::Output => {
                    format!("remove it, or send it with `{name}'send`")
                }
            };
            let what = if message.direction == Direction::Action { "action" } else { "message" };
            unused_with_removal_fix(what, name, message.span, &help)
        })
        .collect()
}

/// Returns a warning for each unused top-level definition, class or process.
fn find_unused_definitions(hir: &Hir, used: &Mentions) -> Vec<Diagnostic> {
    let mut later: BTreeMap<&str, Span> = BTreeMap::new();
    let mut found = Vec::new();
    let defs: Vec<_> = own_defs(hir).collect();
    for (id, def) in defs.into_iter().rev() {
        let what = match def.kind {
            DefKind::Let | DefKind::LetRec => "definition",
            DefKind::Class | DefKind::Single | DefKind::ClassRec => "class",
            DefKind::Process => "process",
            DefKind::ProcessState => continue,
            DefKind::Whole | DefKind::Argument | DefKind::Main => continue,
        };
        // The three classes of a process share its source location, and a use of any of them
        // counts.
        let is_used = used.defs.contains(&id)
            || def.kind == DefKind::Process && used.defs.iter().any(|id| hir[*id].span == def.span);
        let hidden = later.get(def.name.as_str());
        // An unused proposition can still be checked by name, unless a later definition shadows it.
        let is_claim = matches!(hir.types.view(def.scheme.ty), View::Con(Con::Prop, _));
        if !is_used && (hidden.is_some() || !is_claim) {
            found.push(match hidden {
                Some(by) => problems::shadowed_before_use(def.span, what, &def.name, *by),
                None => {
                    let help = "remove it, or use it in `main`: processes run only the main class";
                    unused_with_removal_fix(what, &def.name, def.span, help)
                }
            });
        }
        later.insert(&def.name, def.span);
    }
    found
}

/// Returns a warning for each constructor that never builds a value. Skips the data types whose
/// values can also come from inputs or parameters.
fn find_unused_constructors(program: &ast::Program, hir: &Hir, used: &Mentions) -> Vec<Diagnostic> {
    let mut received = BTreeSet::new();
    let inputs = hir.messages.iter().filter(|each| each.direction == Direction::Input);
    for message in inputs {
        collect_named_types(hir, message.ty, &mut received);
    }
    for param in &hir.params {
        collect_named_types(hir, param.ty, &mut received);
    }
    let file = program.items.first().map(|item| item.span.file);
    let mut found = Vec::new();
    for (at, def) in hir.type_defs.iter().enumerate() {
        let id = TypeDefId(at as u32);
        let TypeDefKind::Data(constructors) = &def.kind else { continue };
        if file != Some(def.span.file) || received.contains(&id) {
            continue;
        }
        for (index, constructor) in constructors.iter().enumerate() {
            if !used.built.contains(&(id, index as u32)) {
                let help = "remove it with the arms that match it, or build a value with it";
                found.push(unused_warning(
                    "constructor",
                    &constructor.name,
                    constructor.span,
                    help,
                ));
            }
        }
    }
    found
}

/// Adds the declared types that occur in `ty` to `found`, looking inside data types.
fn collect_named_types(hir: &Hir, ty: TyId, found: &mut BTreeSet<TypeDefId>) {
    let View::Con(con, args) = hir.types.view(ty) else { return };
    if let Con::Named(id, _) = con
        && found.insert(*id)
        && let TypeDefKind::Data(constructors) = &hir[*id].kind
    {
        for constructor in constructors {
            collect_named_types(hir, constructor.ty, found);
        }
    }
    for arg in args {
        collect_named_types(hir, *arg, found);
    }
}

/// Returns a warning for each local `let` or `letrec` whose variable is never used.
fn find_unused_locals(hir: &Hir, used: &Mentions) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    let mut check = |expr: &Expr| {
        let id = match &expr.kind {
            ExprKind::Let(pat, ..) => match pat.kind {
                PatKind::Var(id) => id,
                _ => return,
            },
            ExprKind::LetRec(id, ..) => *id,
            _ => return,
        };
        if !used.locals.contains(&id) {
            let local = &hir[id];
            let help = "remove it: nothing happens when it is evaluated";
            found.push(unused_warning("local definition", &local.name, local.span, help));
        }
    };
    for expr in own_exprs(hir) {
        expr.for_each_subexpr(&mut check);
    }
    found
}

fn find_unused_imports(hir: &Hir, used: &Mentions, names: &[ast::Name]) -> Vec<Diagnostic> {
    let library = hir.defs.iter().take(hir.library).map(|def| &def.name);
    let constants = hir.constants.iter().filter(|constant| constant.library);
    let known: BTreeSet<_> = library.chain(constants.map(|constant| &constant.name)).collect();
    names
        .iter()
        .filter(|name| known.contains(&name.text))
        .filter(|name| !used.library.contains(&name.text) && !used.listed.contains(&name.text))
        .map(|name| {
            unused_with_removal_fix("import", &name.text, name.span, "remove it from the list")
        })
        .collect()
}

fn find_unused_type_imports(hir: &Hir, used: &Mentions, names: &[ast::Name]) -> Vec<Diagnostic> {
    let library = hir.type_defs.iter().enumerate();
    let library: BTreeMap<_, _> =
        library.map(|(at, def)| (&def.name, TypeDefId(at as u32))).collect();
    names
        .iter()
        .filter(|name| library.get(&name.text).is_some_and(|id| !used.types.contains(id)))
        .map(|name| {
            unused_with_removal_fix("import", &name.text, name.span, "remove it from the list")
        })
        .collect()
}

/// Returns a warning for each name in a `variable` declaration that nothing binds after that
/// declaration.
fn find_unused_variable_decls(program: &ast::Program, hir: &Hir) -> Vec<Diagnostic> {
    let mut last: BTreeMap<&str, Span> = BTreeMap::new();
    let bound = hir.locals.iter().map(|local| (&local.name, local.span));
    for (name, span) in bound.chain(own_defs(hir).map(|(_, def)| (&def.name, def.span))) {
        let place = last.entry(name.as_str()).or_insert(span);
        *place = (*place).max(span);
    }
    let mut found = Vec::new();
    for item in &program.items {
        let ItemKind::Variable { names, .. } = &item.kind else { continue };
        for name in names {
            let binds = last.get(name.text.as_str());
            if !binds.is_some_and(|place| place.file != name.span.file || *place > name.span) {
                let help = "remove it: no variable of this name is bound below";
                found.push(unused_with_removal_fix(
                    "variable declaration of",
                    &name.text,
                    name.span,
                    help,
                ));
            }
        }
    }
    found
}
