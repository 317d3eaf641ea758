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

/// The classes, the nodes and the fields that a global invariant reads. A convergence `on all` and
/// a condition read the same.
#[derive(Clone)]
pub struct GlobalInvariant {
    /// The claim.
    pub claim: Claim,
    /// The class of each binder that is about states, with the values after each event.
    pub observed: Vec<Observed>,
    /// The nodes of each of these binders, with their values before any event.
    first: Vec<BTreeMap<Loc, Vec<Value>>>,
    /// The fields that it does not read, each with its index and a value that stands for all
    /// others.
    unread: Vec<(usize, Value)>,
}

impl GlobalInvariant {
    /// A global invariant in a system with these honest nodes and liars.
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
            Observed::whole(reference.adopt(class))
        });
        let first = reference.first_values_of_binders(claim, nodes, liars).map_err(Refused::new)?;
        let unread = match first.iter().flat_map(BTreeMap::values).flatten().next() {
            Some(it) if property.kind == PropertyKind::PairInvariant => unread(hir, property, it),
            _ => Vec::new(),
        };
        Ok(Self { claim, observed: observed.collect(), first, unread })
    }

    /// The values that it reads at a node before any event.
    pub fn first(&self, node: Loc) -> NodeValues {
        let values = |(binder, first): (usize, &BTreeMap<Loc, Vec<Value>>)| {
            self.read(binder, node, first.get(&node).into_iter().flatten().cloned().collect())
        };
        self.first.iter().enumerate().map(values).collect()
    }

    /// The part that the binder with an index reads of the values at a node: nothing, if it is
    /// about other nodes.
    ///
    /// # Panics
    /// If the values are not those of its class.
    pub fn read(&self, binder: usize, node: Loc, mut values: Vec<Value>) -> Vec<Value> {
        if !self.first[binder].contains_key(&node) {
            return Vec::new();
        }
        if !self.unread.is_empty() {
            for value in &mut values {
                let Value::Record(record) = &*value else { panic!("only records have fields") };
                let mut fields = record.values().to_vec();
                self.unread.iter().for_each(|(index, filler)| fields[*index] = filler.clone());
                *value = record.fields().with(fields);
            }
        }
        values.sort();
        values.dedup();
        values
    }
}

/// The fields of a value that an invariant about two nodes does not read, with their indices.
fn unread(hir: &Hir, property: &Property, value: &Value) -> Vec<(usize, Value)> {
    let Value::Record(record) = value else { return Vec::new() };
    let mut read = BTreeSet::new();
    for pat in [&property.first].into_iter().chain(&property.second) {
        let Some(fields) = read_fields(pat, &property.body) else { return Vec::new() };
        read.extend(fields.into_iter().map(|field| hir.position(pat.ty, field)));
    }
    let all = record.values().iter().cloned().enumerate();
    all.filter(|(index, _)| !read.contains(index)).collect()
}

fn is_variable(expr: &Expr, variable: LocalId) -> bool {
    matches!(expr.kind, ExprKind::Local(id, _) if id == variable)
}

/// The fields that a body reads of the record that a pattern matches; `None` if it uses the whole
/// record.
fn read_fields<'h>(pat: &'h Pat, body: &'h Expr) -> Option<Vec<&'h str>> {
    match &pat.kind {
        PatKind::Wild => Some(Vec::new()),
        PatKind::Record(fields) => Some(fields.iter().map(|(field, _)| field.as_str()).collect()),
        PatKind::Var(variable) => {
            let mut uses = 0;
            let mut fields = Vec::new();
            body.each(&mut |part| match &part.kind {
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
