//! Derives sorts, patterns and generators from a type and its role.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Hir, LibraryType, TypeDefKind};
use evc_runtime::Tok;
use evc_runtime::record::Fields;
use smol_str::SmolStr;

use crate::excerpts::is_scalar;
use crate::generator::Generator;
use crate::patterns::{Collection, Pattern};
use crate::roles::{FIRST, Label, Owner, Role, Roles, SECOND};
use crate::sorts::{NODES, Parameter, Sort, SortId, SortKind};

/// The depth up to which a type is taken apart. A data type can contain itself.
const DEPTH_MAX: usize = 5;

/// The maximum number of patterns for one type.
const PATTERNS_MAX: usize = 8;

/// A type with the role of its values.
#[derive(Clone, Copy)]
pub(super) struct Typed {
    pub(super) ty: TyId,
    pub(super) role: Role,
}

/// A constructor of a sum or a data type.
struct Constructor {
    name: SmolStr,
    argument: Typed,
    is_constant: bool,
}

/// The roles of a specification, and the sorts that were needed so far.
pub(super) struct Types<'h> {
    hir: &'h Hir,
    pub(super) roles: Roles<'h>,
    pub(super) sorts: Vec<Sort>,
    /// The index of each sort, by its role and its type.
    indices: BTreeMap<(Role, String), SortId>,
    /// The sorts whose values are sets or maps.
    pub(super) collections: BTreeMap<SortId, Typed>,
}

impl<'h> Types<'h> {
    pub(super) fn new(hir: &'h Hir) -> Self {
        let mut types = Self {
            hir,
            roles: Roles::infer(hir),
            sorts: Vec::new(),
            indices: BTreeMap::new(),
            collections: BTreeMap::new(),
        };
        let nodes = types.roles.role_of_owner(Owner::Nodes);
        assert_eq!(types.location_sort(nodes), NODES, "the nodes are the first sort");
        types
    }

    pub(super) fn location_sort(&mut self, role: Role) -> SortId {
        self.find_or_add_sort(role, "Loc".to_owned(), SortKind::Unordered)
    }

    /// Returns the sort for `role` and the type `ty`, and adds it on first use. It is named after
    /// the variables that hold its values.
    fn find_or_add_sort(&mut self, role: Role, ty: String, kind: SortKind) -> SortId {
        let role = self.roles.canonical(role);
        *self.indices.entry((role, ty.clone())).or_insert_with(|| {
            let names = &self.roles.usage(role).names;
            let count = |name: &&SmolStr| names.iter().filter(|other| other == name).count();
            // Prefer a word to a single letter, and a frequent name to a rare name.
            let words = names.iter().filter(|name| name.chars().all(|c| c.is_ascii_lowercase()));
            let best =
                words.filter(|name| *name != "slf").max_by_key(|it| (it.len() > 2, count(it)));
            let usual = if ty == "Loc" { "to" } else { "value" };
            self.sorts.push(Sort { ty, kind, name: best.cloned().unwrap_or_else(|| usual.into()) });
            self.sorts.len() - 1
        })
    }

    /// Returns a symbol parameter that ranges over the values of a type and role, adding its sort
    /// if it is new.
    pub(super) fn parameter_for(&mut self, Typed { ty, role }: Typed) -> Parameter {
        let is_integer = matches!(self.hir.types.view(ty), View::Con(Con::Int | Con::Nat, _));
        let kind = if is_integer && self.roles.usage(role).is_ordered {
            SortKind::Ordered
        } else if is_scalar(self.hir, ty) || self.hir.library_type(ty).is_some() {
            SortKind::Unordered
        } else {
            SortKind::Opaque
        };
        let text = if is_integer { "Int".to_owned() } else { self.hir.types.show(ty) };
        let sort = self.find_or_add_sort(role, text, kind);
        if matches!(self.hir.library_type(ty), Some((LibraryType::Map, _))) {
            self.collections.insert(sort, Typed { ty, role });
        }
        Parameter { sort, field: None }
    }

    /// Returns the integer literals that the specification uses in `sort`, those nearest to 0
    /// first.
    pub(super) fn literals_of_sort(&self, sort: SortId) -> Vec<i64> {
        let own = self.indices.iter().filter(|((_, ty), index)| **index == sort && ty == "Int");
        let literals = own.flat_map(|((role, _), _)| &self.roles.usage(*role).literals);
        let mut literals: Vec<i64> = literals.copied().collect();
        literals.sort_by_key(|literal| literal.unsigned_abs());
        literals
    }

    /// Returns the part `label` of `whole`, with the type `ty` and the role of that part.
    fn typed_part(&mut self, whole: Typed, label: Label, ty: TyId) -> Typed {
        Typed { ty, role: self.roles.role_of_part(whole.role, label) }
    }

    /// Returns the components of a tuple, or the fields of a record.
    pub(super) fn components(&mut self, whole: Typed) -> Vec<Typed> {
        if let View::Con(Con::Record(names), types) = self.hir.types.view(whole.ty) {
            let fields = names.iter().zip(types);
            return fields
                .map(|(name, ty)| self.typed_part(whole, Label::Field(name.clone()), *ty))
                .collect();
        }
        let types = self.hir.types.product_components(whole.ty);
        let roles = self.roles.component_roles(whole.role, types.len());
        types.into_iter().zip(roles).map(|(ty, role)| Typed { ty, role }).collect()
    }

    fn is_unit(&self, ty: TyId) -> bool {
        matches!(self.hir.types.view(ty), View::Con(Con::Unit, _))
    }

    /// Returns the constructors of a sum or a data type, and nothing for another type.
    fn constructors(&mut self, whole: Typed) -> Vec<Constructor> {
        let declared: Vec<(SmolStr, TyId, bool)> = match self.hir.types.view(whole.ty) {
            View::Con(Con::Sum, [left, right]) if self.is_unit(*right) => {
                vec![("some".into(), *left, false), ("none".into(), *right, true)]
            }
            View::Con(Con::Sum, [left, right]) => {
                vec![("inl".into(), *left, false), ("inr".into(), *right, false)]
            }
            View::Con(Con::Named(id, _), [])
                if let TypeDefKind::Data(all) = &self.hir[*id].kind =>
            {
                all.iter().map(|it| (it.name.clone(), it.ty, it.is_constant)).collect()
            }
            _ => Vec::new(),
        };
        let constructor = |(index, (name, ty, is_constant))| Constructor {
            name,
            argument: self.typed_part(whole, Label::Position(index), ty),
            is_constant,
        };
        declared.into_iter().enumerate().map(constructor).collect()
    }

    /// Returns patterns that can be written as expressions, and that together match every value of
    /// the type. A collection is matched by a single variable.
    pub(super) fn whole_patterns(&mut self, typed: Typed) -> Vec<Pattern> {
        self.patterns_at_depth(typed, false, 0)
    }

    /// Returns patterns that also match elements inside collections. Each pattern looks into at
    /// most one collection.
    pub(super) fn partial_patterns(&mut self, typed: Typed) -> Vec<Pattern> {
        let mut patterns = self.patterns_at_depth(typed, true, 0);
        patterns.retain(|pattern| !matches!(pattern, Pattern::Ignored | Pattern::Unit));
        patterns
    }

    /// Returns patterns that destructure values of `typed`. With `is_partial`, they look into
    /// collections and ignore other non-scalar values.
    fn patterns_at_depth(&mut self, typed: Typed, is_partial: bool, depth: usize) -> Vec<Pattern> {
        let hir = self.hir;
        let constructors = self.constructors(typed);
        let mut patterns = match hir.types.view(typed.ty) {
            View::Con(Con::Unit, _) => vec![Pattern::Unit],
            View::Con(Con::Bool, _) => vec![Pattern::Bool(true), Pattern::Bool(false)],
            View::Con(Con::Product | Con::Record(_), _) if depth < DEPTH_MAX => {
                self.product_patterns(typed, is_partial, depth)
            }
            _ if !constructors.is_empty() && depth < DEPTH_MAX => {
                let mut patterns = Vec::new();
                for Constructor { name, argument, is_constant } in constructors {
                    for inner in self.patterns_at_depth(argument, is_partial, depth + 1) {
                        let name = name.clone();
                        patterns.push(Pattern::Constructor {
                            name,
                            argument: inner.into(),
                            is_constant,
                        });
                    }
                }
                patterns
            }
            _ if is_partial && !is_scalar(hir, typed.ty) => {
                let inner = if depth < DEPTH_MAX {
                    self.collection_patterns(typed, depth)
                } else {
                    Vec::new()
                };
                [vec![Pattern::Ignored], inner].concat()
            }
            _ => vec![Pattern::Variable(self.parameter_for(typed))],
        };
        patterns.truncate(PATTERNS_MAX);
        patterns
    }

    fn product_patterns(&mut self, typed: Typed, is_partial: bool, depth: usize) -> Vec<Pattern> {
        let mut combinations = vec![Vec::new()];
        for component in self.components(typed) {
            let parts = self.patterns_at_depth(component, is_partial, depth + 1);
            let longer = |start: &Vec<Pattern>| -> Vec<_> {
                parts.iter().map(|part| [start, &[part.clone()][..]].concat()).collect()
            };
            combinations = combinations.iter().flat_map(longer).take(PATTERNS_MAX).collect();
        }
        let View::Con(Con::Record(names), _) = self.hir.types.view(typed.ty) else {
            return combinations.into_iter().map(Pattern::Tuple).collect();
        };
        let named = |(name, mut part): (&SmolStr, Pattern)| {
            if let Pattern::Variable(parameter) = &mut part {
                parameter.field = Some(name.clone());
            }
            (name.clone(), part)
        };
        let record = |parts| Pattern::Record(names.iter().zip(parts).map(named).collect());
        combinations.into_iter().map(record).collect()
    }

    /// Returns the patterns that match some element of the collection type `typed`, and no patterns
    /// for any other type.
    fn collection_patterns(&mut self, typed: Typed, depth: usize) -> Vec<Pattern> {
        let hir = self.hir;
        let (collection, key, value) = match (hir.library_type(typed.ty), hir.types.view(typed.ty))
        {
            (Some((LibraryType::Map, [key, value])), _) => (Collection::Set, key, Some(*value)),
            (_, View::Con(Con::Bag | Con::List, [element])) => {
                (Collection::BagOrList, element, None)
            }
            _ => return Vec::new(),
        };
        let key = self.typed_part(typed, FIRST, *key);
        let keys = self.patterns_at_depth(key, false, depth + 1);
        let Some(value) = value.filter(|value| !self.is_unit(*value)) else {
            return keys.into_iter().map(|key| Pattern::Element(collection, key.into())).collect();
        };
        let value = self.typed_part(typed, SECOND, value);
        let values = self.patterns_at_depth(value, true, depth + 1);
        let entries = |key: &Pattern| -> Vec<_> {
            values.iter().map(|it| Pattern::Entry(key.clone().into(), it.clone().into())).collect()
        };
        keys.iter().flat_map(entries).collect()
    }

    /// Returns the random generator for the values of `typed`, or `None` if they cannot be
    /// generated.
    pub(super) fn generator_for(&mut self, typed: Typed) -> Option<Generator> {
        self.generator_within_depth(typed, 2 * DEPTH_MAX)
    }

    fn generator_within_depth(&mut self, typed: Typed, depth_left: usize) -> Option<Generator> {
        let hir = self.hir;
        let depth_left = depth_left.checked_sub(1)?;
        let View::Con(con, arguments) = hir.types.view(typed.ty) else { return None };
        let mut argument = |index: usize| {
            let part = self.typed_part(typed, Label::Position(index), arguments[index]);
            self.generator_within_depth(part, depth_left)
        };
        Some(match con {
            Con::Unit => Generator::Unit,
            Con::Bool => Generator::Bool,
            Con::Tok => Generator::Token,
            Con::String => Generator::String,
            Con::Deq => Generator::Decider,
            Con::List => Generator::List(argument(0)?.into()),
            Con::Bag => Generator::Bag(argument(0)?.into()),
            Con::Sum => Generator::Sum(argument(0)?.into(), argument(1)?.into()),
            Con::Arrow => Generator::Function(Arc::new(argument(1)?)),
            _ if matches!(hir.library_type(typed.ty), Some((LibraryType::Map, _))) => {
                Generator::Map(argument(0)?.into(), argument(1)?.into())
            }
            Con::Loc if self.parameter_for(typed).sort == NODES => Generator::Node,
            Con::Loc => Generator::Client,
            _ if is_scalar(hir, typed.ty) => {
                let sort = self.parameter_for(typed).sort;
                match self.sorts[sort].kind {
                    SortKind::Ordered => Generator::Number { may_be_negative: *con == Con::Int },
                    SortKind::Unordered | SortKind::Opaque => Generator::Name(sort),
                }
            }
            Con::Product | Con::Record(_) => {
                let parts = self.components(typed).into_iter();
                let parts = parts.map(|part| self.generator_within_depth(part, depth_left));
                let parts = parts.collect::<Option<_>>()?;
                match con {
                    Con::Record(names) => Generator::Record(Fields::new(names.iter()), parts),
                    _ => Generator::Tuple(parts),
                }
            }
            _ => {
                let mut constructors = Vec::new();
                for Constructor { name, argument, .. } in self.constructors(typed) {
                    // Halving the depth limits the number of generators for a recursive type.
                    let argument = self.generator_within_depth(argument, depth_left / 2);
                    constructors.extend(argument.map(|argument| (Tok::new(&name), argument)));
                }
                Generator::Data(Some(constructors).filter(|all| !all.is_empty())?)
            }
        })
    }
}
