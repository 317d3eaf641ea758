//! Analyses top-level declarations.

use evc_syntax::ast::{self, ItemKind, LetKind, PatternKind};

use super::hiding::Binder;
use super::types::{is_built_in_type, is_type};
use super::{Alias, Infer};
use crate::hir::{Def, DefId, DefKind, Expr, ExprKind};
use crate::names::Entry;
use crate::prelude::{self, RESERVED_CONSTRUCTORS};
use crate::problems;
use crate::ty::{Con, Scheme, TyId};

impl Infer {
    /// Resets the per-declaration state before the next top-level declaration is analysed.
    pub(super) fn begin_declaration(&mut self) {
        self.found_before = self.diagnostics.len();
        self.locals_before = self.hir.locals.len();
        self.unsound.present = false;
        self.ungrouped = false;
        self.explicit.begin_declaration();
    }

    /// Analyses the top-level declaration `item` and adds it to the HIR and the scope.
    pub(super) fn analyse_item(&mut self, item: &ast::Item) {
        self.begin_declaration();
        self.properties.fragments.declare_operator(&item.kind);
        match &item.kind {
            ItemKind::Parameter { name, ty, constraint } if !is_type(ty) => {
                self.declare_parameter(item, name, ty, constraint.as_ref());
            }
            ItemKind::Message { direction, fairness, name, header, ty } => {
                self.declare_message(item, *direction, *fairness, name, header.as_ref(), ty);
            }
            ItemKind::Enable { action, after, is_deadline, class } => {
                self.declare_enable(item, action, after, *is_deadline, class);
            }
            ItemKind::Carry { part, from, by } => self.declare_carry(part, from, by.as_ref()),
            ItemKind::Volatile(states) => self.declare_volatile(states),
            ItemKind::Variable { names, ty } => {
                let ty = self.resolve_type(ty);
                for name in names {
                    self.variables.insert(name.text.clone(), (ty, name.span));
                }
            }
            ItemKind::Let(binding) => self.define_non_recursive(item, DefKind::Let, binding),
            ItemKind::Class { single, binding } => {
                let kind = if *single { DefKind::Single } else { DefKind::Class };
                self.define_non_recursive(item, kind, binding);
            }
            ItemKind::Import(names) => {
                for name in names {
                    self.import_value(name);
                }
            }
            ItemKind::ImportType(names) => self.import_types(names),
            ItemKind::Include { file, alias, args } => {
                self.declare_include(item, file, alias.as_ref(), args)
            }
            ItemKind::Refines { file, args, steps } => {
                self.declare_refinement(item, file, args, steps)
            }
            ItemKind::Parameter { .. }
            | ItemKind::TypeParameter { .. }
            | ItemKind::SetParameter { .. }
            | ItemKind::MapParameter { .. }
            | ItemKind::Constant { .. }
            | ItemKind::TypeConstant { .. }
            | ItemKind::TypeAlias { .. }
            | ItemKind::Data { .. }
            | ItemKind::AbsType { .. } => self.declare_type_or_constant(item),
            ItemKind::LetRec(binding) => self.define_recursive(item, binding),
            ItemKind::ClassRec(binding) => self.define_recursive_class(item, binding),
            ItemKind::Process(process) => self.declare_process(item, process),
            ItemKind::Property(property) => self.declare_property(item, property),
            ItemKind::Assume(names) => self.declare_assumptions(item, names),
            ItemKind::Guarantee(names) => self.declare_guarantees(item, names),
            ItemKind::TypeOf(name) => self.report_typeof(name),
            // The parser handles fixity; exports and options have no effect here; unparsable
            // declarations have been reported.
            ItemKind::Fixity(_) | ItemKind::Export(_) | ItemKind::Options(_) => {}
            ItemKind::Error(unread) => {
                self.unread = true;
                // Later uses of the name must not resolve to an earlier value or to a type of the
                // same name.
                if let Some(name) = &unread.defined {
                    self.scope.bind(name.clone(), Entry::Unread);
                }
            }
        }
        self.finish_postponed_uses();
    }

    /// Binds the variables of `pattern`, whose declaration has an error, so that their uses cause
    /// no further errors.
    pub(super) fn bind_as_erroneous(&mut self, pattern: &ast::Pattern) {
        each_variable(pattern, &mut |name| self.scope.bind(name.text.clone(), Entry::Unread));
    }

    /// Type-checks the main class, which must produce instructions.
    pub(super) fn main(&mut self, main: &ast::Expr) -> Expr {
        let interface = self.hir.types.interface_type();
        let expected = self.hir.types.con(Con::Class, vec![interface]);
        self.begin_declaration();
        let reason = Some((main.span, "`main` is a class of instructions".into()));
        let before = self.diagnostics.len();
        let mut expr = self.check_expr(main, expected, &reason);
        self.explain_main_mismatch(&expr, before);
        self.check_pending_comparisons();
        if !self.hir.enables.is_empty() {
            self.replace_null_with_idle(&mut expr);
        }
        expr
    }

    /// Binds the type name `name` to `alias`. Reports an error if the name is built in or may not
    /// be redeclared.
    pub(super) fn declare_type(&mut self, name: &ast::Name, alias: Alias) {
        if is_built_in_type(&name.text) {
            self.report(problems::built_in_type_redefined(name.span, &name.text));
        } else if let Some(Alias::Fixed(_, first)) = self.aliases.get(&name.text) {
            let first = *first;
            self.report(problems::already_declared(name.span, &name.text, first));
        } else {
            self.aliases.insert(name.text.clone(), alias);
            self.type_places.insert(name.text.clone(), name.span);
            self.record_type_use(name);
        }
    }

    /// Marks `name` as one that may not be declared again. Reports an error if it is already
    /// marked.
    pub(super) fn forbid_redeclaration(&mut self, name: &ast::Name) {
        if !self.reject_redeclaration(name) {
            self.fixed.insert(name.text.clone(), name.span);
        }
    }

    /// Reports an error and returns `true` if `name` is already declared and may not be declared
    /// again.
    pub(super) fn reject_redeclaration(&mut self, name: &ast::Name) -> bool {
        let first = self.fixed.get(&name.text).copied();
        if let Some(first) = first {
            self.report(problems::already_declared(name.span, &name.text, first));
        }
        first.is_some()
    }

    /// Reports an error if `name` is that of a reserved constructor.
    pub(super) fn reject_reserved_name(&mut self, name: &ast::Name) {
        if RESERVED_CONSTRUCTORS.contains(&name.text.as_str()) {
            self.report(problems::reserved_constructor(name.span, &name.text));
        }
    }

    /// Declares the value parameter in `parameter p : T | (P)` and type-checks its optional
    /// constraint `P`.
    fn declare_parameter(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        ty: &ast::Type,
        constraint: Option<&ast::Expr>,
    ) {
        let ty = self.resolve_type(ty);
        let value = self.bind_value_parameter(item, name, ty);
        let constraint = constraint.map(|constraint| self.check_proposition(constraint));
        self.check_pending_comparisons();
        if let ExprKind::Param(id) = value.kind
            && let Some(param) = self.hir.params.get_mut(id.0 as usize)
        {
            param.constraint = constraint;
        }
    }

    /// Type-checks a non-recursive top-level definition, generalises its type and adds it to the
    /// HIR and the scope.
    pub(super) fn define_non_recursive(
        &mut self,
        item: &ast::Item,
        kind: DefKind,
        binding: &ast::Binding,
    ) {
        let PatternKind::Var(name) = &binding.target.kind else {
            return self.define_pattern(item, kind, binding);
        };
        self.check_redefinition(name);
        self.enter_binding(binding);
        self.defining = Some(name.span);
        let body = self.infer_binding_value(&binding.args, binding, let_kind(kind));
        self.defining = None;
        self.apply_variable_declaration(name, body.ty);
        self.finish_postponed_uses();
        let ty = self.limit_type_size(name.span, body.ty);
        self.leave_level();
        self.resolve_all_overloads();
        let scheme = self.hir.types.generalise(ty, self.level);
        self.check_pending_comparisons();
        // `let Circle r = shape` looks like a pattern, but defines a function.
        if kind == DefKind::Let && self.constructor_in_scope(&name.text).is_some() {
            self.record_for_shadow_check(name, ty, Binder::Declaration);
        }
        let id = self.add_definition(item, name, kind);
        self.complete_definition(id, scheme, body);
        self.scope.bind(name.text.clone(), Entry::Global(id));
    }

    /// Reports an error if `name` is reserved or may not be declared again.
    pub(super) fn check_redefinition(&mut self, name: &ast::Name) {
        self.reject_redeclaration(name);
        self.reject_reserved_name(name);
    }

    /// Unifies `ty` with the type that a `variable` declaration gives to `name`, if there is such a
    /// declaration.
    pub(super) fn apply_variable_declaration(&mut self, name: &ast::Name, ty: TyId) {
        let Some((declared, place)) = self.variables.get(&name.text).copied() else { return };
        let before = self.diagnostics.len();
        let reason = "a `variable` declaration gives this name its type".into();
        self.unify(name.span, declared, ty, &Some((place, reason)));
        if let Some(found) = self.diagnostics.get_mut(before..).and_then(<[_]>::last_mut) {
            let shown = self.hir.types.show(declared);
            found.help = Some(format!(
                "choose another name: after the `variable` declaration, `{}` has the type \
                 `{shown}`",
                name.text
            ));
        }
    }

    /// Adds a definition with a placeholder type and body, which `complete_definition` fills in
    /// later.
    pub(super) fn add_definition(
        &mut self,
        item: &ast::Item,
        name: &ast::Name,
        kind: DefKind,
    ) -> DefId {
        let id = DefId(self.hir.defs.len() as u32);
        let body = self.error_expr(name.span);
        self.hir.defs.push(Def {
            name: name.text.clone(),
            kind,
            scheme: prelude::monomorphic(body.ty),
            body,
            include: self.unit.include,
            doc: item.doc.clone(),
            span: name.span,
        });
        id
    }

    /// Sets the type and value of a definition.
    pub(super) fn complete_definition(&mut self, id: DefId, scheme: Scheme, body: Expr) {
        if !self.is_error_free() {
            self.unsound.defs.insert(id);
        }
        if let Some(def) = self.hir.defs.get_mut(id.0 as usize) {
            (def.scheme, def.body) = (scheme, body);
        }
    }

    /// Reports an error if `value`, the body of a class declaration, is not a class.
    pub(super) fn require_class(&mut self, value: &Expr) {
        if self.is_class(value.ty) {
            return;
        }
        let element = self.fresh_type();
        let class = self.hir.types.con(Con::Class, vec![element]);
        if self.hir.types.unify(class, value.ty).is_err() {
            let found = self.hir.types.show(value.ty);
            self.report(problems::not_a_class(value.span, &found));
        }
    }
}

/// Returns the kind of local `let` that corresponds to a top-level definition of this `kind`.
pub(super) fn let_kind(kind: DefKind) -> LetKind {
    match kind {
        DefKind::Class | DefKind::Single | DefKind::ClassRec | DefKind::Main => LetKind::Class,
        DefKind::Process | DefKind::ProcessState => LetKind::Class,
        DefKind::LetRec => LetKind::LetRec,
        DefKind::Let | DefKind::Whole | DefKind::Argument => LetKind::Let,
    }
}

/// Calls `visit` on the name of each value that the declaration `kind` defines.
pub(super) fn each_value_name<'a>(kind: &'a ItemKind, visit: &mut dyn FnMut(&'a ast::Name)) {
    match kind {
        ItemKind::Parameter { name, ty, .. } if !is_type(ty) => visit(name),
        ItemKind::Constant { name, .. } | ItemKind::Process(ast::Process { name, .. }) => {
            visit(name);
        }
        ItemKind::TypeParameter { decider, .. } | ItemKind::TypeConstant { decider, .. } => {
            decider.iter().for_each(visit);
        }
        ItemKind::Let(binding)
        | ItemKind::LetRec(binding)
        | ItemKind::Class { binding, .. }
        | ItemKind::ClassRec(binding) => each_variable(&binding.target, visit),
        ItemKind::AbsType { bindings, .. } => {
            for binding in bindings {
                each_variable(&binding.target, visit);
            }
        }
        ItemKind::Data { constructors, .. } => {
            for (name, _) in constructors {
                visit(name);
            }
        }
        _ => {}
    }
}

/// Calls `visit` on each variable of `pat`. Only the patterns that are allowed in a binding are
/// traversed.
pub(super) fn each_variable<'a>(pat: &'a ast::Pattern, visit: &mut dyn FnMut(&'a ast::Name)) {
    match &pat.kind {
        PatternKind::Var(name) => visit(name),
        PatternKind::Tuple(parts) => {
            for part in parts {
                each_variable(part, visit);
            }
        }
        PatternKind::Record(fields) => {
            for field in fields {
                each_variable(&field.value, visit);
            }
        }
        PatternKind::Ascribe(inner, _) => each_variable(inner, visit),
        _ => {}
    }
}

/// Returns the name of the type that the declaration `kind` may define, if that name is written in
/// the source.
pub(super) fn declared_type_name(kind: &ItemKind) -> Option<&ast::Name> {
    match kind {
        ItemKind::Parameter { name, ty, .. } if is_type(ty) => Some(name),
        // A constant of the type `Type` is a type.
        ItemKind::Constant { name, .. }
        | ItemKind::TypeParameter { name, .. }
        | ItemKind::TypeConstant { name, .. }
        | ItemKind::TypeAlias { name, .. }
        | ItemKind::Data { name, .. }
        | ItemKind::AbsType { name, .. } => Some(name),
        _ => None,
    }
}
