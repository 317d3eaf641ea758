//! The values that a global invariant reads.
//!
//! A step that changes none of them is invisible, so a search can reorder it.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::{BinderRef, Expr, ExprKind, Hir, LocalId, Pat, PatKind, Property, PropertyKind};
use evc_reference::{Claim, NodeValues, Reference};
use evc_runtime::{Loc, Value};

use crate::normal::ARGUMENTS;
use crate::refused::Refused;
use crate::step::Observed;

/// The classes, the nodes and the fields that a global invariant reads. It also describes a
/// convergence `on all` or a condition, which read the same things.
#[derive(Clone)]
pub struct GlobalInvariant {
    /// The claim.
    pub claim: Claim,
    /// For each binder over states, the class whose values after each event it reads.
    pub observed: Vec<Observed>,
    /// For each binder over states, its nodes with their initial values.
    first: Vec<BTreeMap<Loc, Vec<Value>>>,
    /// The record fields that the invariant does not read, each with its index and a placeholder
    /// value.
    unread: Vec<(usize, Value)>,
}

impl GlobalInvariant {
    /// Finds what the global invariant `claim` reads in a system with the honest `nodes` and the
    /// Byzantine nodes `liars`.
    ///
    /// # Errors
    /// If the arguments of its class have variables, or its nodes do not have that class.
    ///
    /// # Panics
    /// If the claim is of another kind.
    pub fn new(
        reference: &Reference,
        claim: Claim,
        nodes: impl Iterator<Item = Loc>,
        liars: &[Loc],
    ) -> Result<Self, Refused> {
        let Claim::Property(id) = claim else { panic!("an invariant is a property") };
        let hir = reference.hir();
        let property = &hir[id];
        if !property.variables.is_empty() {
            return Err(Refused::at(reference, property.class.span, ARGUMENTS));
        }
        let observed = property.state_binders().map(|BinderRef { class, .. }| {
            let class = hir.state_of_memory(class).unwrap_or_else(|| class.clone());
            Observed::whole(reference, class)
        });
        let first = reference.first_values_of_binders(claim, nodes, liars).map_err(Refused::new)?;
        let unread = match first.iter().flat_map(BTreeMap::values).flatten().next() {
            Some(it) if property.kind == PropertyKind::PairInvariant => {
                unread_fields(hir, property, it)
            }
            _ => Vec::new(),
        };
        Ok(Self { claim, observed: observed.collect(), first, unread })
    }

    /// Returns the initial values that the invariant reads at `node`.
    pub fn initial_values(&self, node: Loc) -> NodeValues {
        let values = |(binder, first): (usize, &BTreeMap<Loc, Vec<Value>>)| {
            self.project_values(
                binder,
                node,
                first.get(&node).into_iter().flatten().cloned().collect(),
            )
        };
        self.first.iter().enumerate().map(values).collect()
    }

    /// Reduces the `values` of a class at `node` to what the binder with the index `binder` reads:
    /// unread fields become placeholders. Returns no values if the binder does not range over
    /// `node`.
    ///
    /// # Panics
    /// If `values` do not belong to the class of the binder.
    pub fn project_values(&self, binder: usize, node: Loc, mut values: Vec<Value>) -> Vec<Value> {
        if !self.first[binder].contains_key(&node) {
            return Vec::new();
        }
        if !self.unread.is_empty() {
            for value in &mut values {
                let Value::Record(record) = &*value else { panic!("only records have fields") };
                let mut fields = record.values().to_vec();
                for (index, filler) in &self.unread {
                    fields[*index] = filler.clone();
                }
                *value = record.fields().with(fields);
            }
        }
        values.sort();
        values.dedup();
        values
    }
}

/// Returns the index and the value of each field of the record `value` that `property`, an
/// invariant about two nodes, does not read.
fn unread_fields(hir: &Hir, property: &Property, value: &Value) -> Vec<(usize, Value)> {
    let Value::Record(record) = value else { return Vec::new() };
    let mut read = BTreeSet::new();
    for pat in [&property.first].into_iter().chain(&property.second) {
        let Some(fields) = read_fields(pat, &property.body) else { return Vec::new() };
        read.extend(fields.into_iter().map(|field| hir.field_index(pat.ty, field)));
    }
    let all = record.values().iter().cloned().enumerate();
    all.filter(|(index, _)| !read.contains(index)).collect()
}

fn is_variable(expr: &Expr, variable: LocalId) -> bool {
    matches!(expr.kind, ExprKind::Local(id, _) if id == variable)
}

/// Returns the fields that `body` reads of the record that `pat` matches, or `None` if it uses the
/// whole record.
fn read_fields<'h>(pat: &'h Pat, body: &'h Expr) -> Option<Vec<&'h str>> {
    match &pat.kind {
        PatKind::Wild => Some(Vec::new()),
        PatKind::Record(fields) => Some(fields.iter().map(|(field, _)| field.as_str()).collect()),
        PatKind::Var(variable) => {
            let mut uses = 0;
            let mut fields = Vec::new();
            body.for_each_subexpr(&mut |part| match &part.kind {
                ExprKind::Access(record, field) if is_variable(record, *variable) => {
                    fields.push(field.as_str());
                }
                _ => uses += usize::from(is_variable(part, *variable)),
            });
            (uses == fields.len()).then_some(fields)
        }
        _ => None,
    }
}
