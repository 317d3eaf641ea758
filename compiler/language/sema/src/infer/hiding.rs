//! Reports variables that shadow a constructor.
//!
//! Only an arm of a `case` can match a constructor. In `exists (_, Leader) in roles : true`,
//! `Leader` is a new variable, which matches the followers too. Each such variable is reported:
//!
//! - It is an error if only the constructor can be meant: the pattern matches values of the
//!   constructor's type, and the variable is unused.
//! - Otherwise it is a warning, because the code may be correct, as `\leader. leader + 1` is.
//!
//! The check runs after inference, because a later call can determine the type of an argument.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, Span};
use evc_syntax::ast;

use super::Infer;
use crate::hir::{DataFunction, TypeDefId, TypeDefKind};
use crate::names::Entry;
use crate::problems;
use crate::ty::{Con, GenericId, TyId, View};

/// The construct that binds a variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Binder {
    /// A pattern that must match every value.
    Pattern,
    /// The pattern of an arm. A variable in the last arm may match only the intended values.
    Arm,
    /// A construct that binds a name without pattern matching, such as `forall x : T`.
    Declaration,
}

/// What inference collects for the check for variables that shadow a constructor.
#[derive(Debug, Default)]
pub(super) struct Hiding {
    /// The variables that have not been checked yet.
    pub(super) variables: Vec<Variable>,
    /// The source locations of the declarations that are referred to at least once.
    pub(super) used: Vec<Span>,
    /// For each generic type variable, the types that it is instantiated with.
    pub(super) instances: BTreeMap<GenericId, Vec<TyId>>,
    /// The diagnostics, keyed by source location because a file that is included twice binds its
    /// variables twice.
    found: BTreeMap<Span, Diagnostic>,
}

/// A bound variable, with what its name denoted before the variable shadowed it.
#[derive(Debug)]
pub(super) struct Variable {
    name: ast::Name,
    ty: TyId,
    binder: Binder,
    /// The data type and index of the constructor in scope that has this name.
    hidden: Option<(TypeDefId, u32)>,
    /// Whether the name was that of the library's `some` or `none`.
    hides_option: bool,
    /// Whether the variable is in an included file, which cannot see the constructors of the
    /// including file.
    is_included: bool,
}

/// Whether a variable is used, and which types its values have.
struct Usage<'t> {
    is_used: bool,
    /// The variable's type or, in a polymorphic function, the types that the calls instantiate it
    /// with.
    types: Vec<View<'t>>,
}

impl Infer {
    /// Records the variable `name` for the later check that it shadows no constructor. Must be
    /// called before the variable enters the scope.
    pub(super) fn record_for_shadow_check(&mut self, name: &ast::Name, ty: TyId, binder: Binder) {
        if self.in_library {
            return;
        }
        let hides_option = is_option_name(&name.text)
            && match self.scope.get(&name.text) {
                Some(_) => self.option_constructor(name.span, &name.text).is_some(),
                None => self.outer || self.may_resolve_to_library(name.span, &name.text),
            };
        let hidden = self.constructor_in_scope(&name.text);
        let is_included = self.unit.include.is_some();
        let name = name.clone();
        let variable = Variable { name, ty, binder, hidden, hides_option, is_included };
        self.hiding.variables.push(variable);
    }

    /// Exempts the variable of a shorthand record pattern such as `{leader}` from the shadowing
    /// check, because `field` dictates its name.
    pub(super) fn exempt_from_shadow_check(&mut self, field: &ast::Name) {
        self.hiding.variables.pop_if(|variable| variable.name.span == field.span);
    }

    /// Returns the data type and index of the constructor that `name` denotes in the current scope,
    /// if any.
    pub(super) fn constructor_in_scope(&self, name: &str) -> Option<(TypeDefId, u32)> {
        match self.scope.get(name)? {
            Entry::Data(id, index, DataFunction::Build) => Some((id, index)),
            _ => None,
        }
    }

    /// Reports all variables that have the name of a constructor. After an error, types and uses
    /// are incomplete, so nothing is reported.
    pub(super) fn report_shadowed_constructors(&mut self) {
        if !self.diagnostics.iter().any(Diagnostic::is_error) {
            self.check_constructor_shadowing(0);
            self.diagnostics.extend(std::mem::take(&mut self.hiding.found).into_values());
        }
    }

    /// Checks whether the recorded variables from index `first` on shadow a constructor, and stores
    /// the diagnostics. Their data types must still be in the tree.
    pub(super) fn check_constructor_shadowing(&mut self, first: usize) {
        let variables = self.hiding.variables.split_off(first);
        if variables.is_empty() {
            return;
        }
        let mut by_name: BTreeMap<&str, Vec<_>> = BTreeMap::new();
        for (at, def) in self.hir.type_defs.iter().enumerate() {
            let TypeDefKind::Data(constructors) = &def.kind else { continue };
            for (index, constructor) in (0..).zip(constructors) {
                by_name.entry(&constructor.name).or_default().push((TypeDefId(at as u32), index));
            }
        }
        for variable in variables {
            let name = variable.name.text.as_str();
            let declared = by_name.get(name).into_iter().flatten().copied();
            let constructors = declared.chain(variable.hidden);
            let of_data = constructors
                .filter_map(|(id, index)| self.data_shadowing_diagnostic(&variable, id, index));
            let earlier = self.hiding.found.get(&variable.name.span).cloned();
            let all = self
                .option_shadowing_diagnostic(&variable)
                .into_iter()
                .chain(of_data)
                .chain(earlier);
            if let Some(worst) = all.max_by_key(Diagnostic::is_error) {
                self.hiding.found.insert(variable.name.span, worst);
            }
        }
    }

    /// Returns the diagnostic, if one is warranted, for `variable`, which has the same name as the
    /// constructor `index` of the data type `id`.
    fn data_shadowing_diagnostic(
        &self,
        variable: &Variable,
        id: TypeDefId,
        index: u32,
    ) -> Option<Diagnostic> {
        let ast::Name { text: name, span } = &variable.name;
        let TypeDefKind::Data(constructors) = &self.hir[id].kind else { return None };
        let constructor = constructors.get(index as usize).expect("the type has this constructor");
        let is_in_scope = variable.hidden == Some((id, index));
        let is_known = is_in_scope
            || !variable.is_included
            || self.includes.includes_transitively(span.file, constructor.span.file);
        if !is_known {
            return None;
        }
        let Usage { is_used, types } = self.variable_usage(variable);
        let data = Con::Named(id, self.hir[id].name.clone());
        let is_data = |ty: &View<'_>| *ty == View::Con(&data, &[]);
        let gets_data = types.iter().any(is_data);
        if is_used && !gets_data && !is_in_scope {
            return None;
        }
        let is_meant = !is_used && gets_data && types.iter().all(is_data);
        let can_fail = constructors.len() > 1;
        let warning = |help: &str| problems::hidden_constructor(*span, name, help);
        let found = match variable.binder {
            // A name in lower case, such as `request`, is a natural one for an unused argument.
            Binder::Pattern
                if is_meant && can_fail && constructor.name.starts_with(char::is_uppercase) =>
            {
                let test = if is_in_scope && *name == constructor.name {
                    format!("is_{name} x")
                } else {
                    "case".to_owned()
                };
                problems::constructor_outside_case(*span, name, &test)
            }
            Binder::Arm if gets_data && is_in_scope => {
                warning(&format!("match the constructor with its argument, as in `{name} _`"))
            }
            Binder::Arm if gets_data && constructor.span.file != span.file => {
                warning(&format!("after `include … as a`, write the constructor as `a_{name}`"))
            }
            Binder::Arm if gets_data => {
                warning("declare the constructor above, and give nothing else its name")
            }
            Binder::Arm | Binder::Declaration => warning(RENAME),
            Binder::Pattern => warning(RENAME_OR_MATCH),
        };
        Some(found.label(constructor.span, format!("a constructor of `{}`", self.hir[id].name)))
    }

    /// Returns the diagnostic, if one is warranted, for a `variable` named `some` or `none`. These
    /// are common words, so they are allowed for a variable that is used and is not an option.
    fn option_shadowing_diagnostic(&self, variable: &Variable) -> Option<Diagnostic> {
        let ast::Name { text: name, span } = &variable.name;
        if !is_option_name(name) {
            return None;
        }
        let Usage { is_used, types } = self.variable_usage(variable);
        let is_sum = |ty: &View<'_>| matches!(ty, View::Con(Con::Sum, _));
        let gets_sums = types.iter().any(is_sum);
        let may_be_meant = variable.hides_option && !is_used;
        if !gets_sums && !may_be_meant {
            return None;
        }
        let is_meant = may_be_meant && gets_sums && types.iter().all(is_sum);
        let help = match variable.binder {
            Binder::Pattern if is_meant && name == "none" => {
                return Some(problems::constructor_outside_case(*span, name, "case"));
            }
            Binder::Arm if gets_sums && name == "none" => "write `import none`",
            Binder::Arm if gets_sums => "match the constructor with its argument, as in `some _`",
            Binder::Arm | Binder::Declaration => RENAME,
            Binder::Pattern => RENAME_OR_MATCH,
        };
        Some(problems::hidden_constructor(*span, name, help))
    }

    /// Returns whether `variable` is used, and the concrete types that it has across all
    /// instantiations.
    fn variable_usage(&self, variable: &Variable) -> Usage<'_> {
        let mut types = Vec::new();
        let mut followed = BTreeSet::new();
        let mut pending = vec![variable.ty];
        while let Some(ty) = pending.pop() {
            match self.hir.types.view(ty) {
                View::Generic(generic) if followed.insert(generic) => {
                    pending.extend(self.hiding.instances.get(&generic).into_iter().flatten());
                }
                View::Generic(_) | View::Var => {}
                known @ View::Con(..) => types.push(known),
            }
        }
        Usage { is_used: self.hiding.used.contains(&variable.name.span), types }
    }
}

const RENAME: &str = "choose another name";
const RENAME_OR_MATCH: &str = "choose another name; to match the constructor, use `case`";

fn is_option_name(name: &str) -> bool {
    matches!(name, "some" | "none")
}
