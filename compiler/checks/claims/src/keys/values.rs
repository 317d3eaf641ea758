//! The values that are tried for keys.
//!
//! A key whose type the claim [composes](Composed) takes all combinations of the values of its
//! parts. Any other key or part takes the values that occur, plus unused values that represent all
//! others.

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{LibraryType, TypeDefId, TypeDefKind};
use evc_reference::Reference;
use evc_reference::constructor::Constructor;
use evc_reference::datum::{Datum, Universe};

use super::composition::{Composed, may_equal};
use super::unused::Unused;
use crate::decision::Samples;

/// A value that is tried for a key.
#[derive(Clone)]
pub(crate) struct Choice {
    pub(crate) value: Datum,
    /// Whether the value, or a part of it, occurs nowhere and represents all such values.
    pub(crate) is_unused: bool,
}

/// The error that the parts of a key have too many combinations.
pub(crate) struct TooMany;

/// A source of the values for the keys of one claim.
pub(crate) struct KeyValues<'a> {
    reference: &'a Reference,
    universe: &'a Universe,
    composed: &'a Composed,
    /// The maximum number of combinations for one key.
    most: usize,
    /// The types of the keys and parts that have been given unused values so far.
    earlier: Vec<TyId>,
    /// The types for which the values that occur were used.
    pub(crate) samples: Samples,
    /// Whether values that were left out could matter.
    pub(crate) is_open: bool,
    /// Whether some values were built from parts.
    pub(crate) has_combined: bool,
}

impl<'a> KeyValues<'a> {
    pub(crate) fn new(
        reference: &'a Reference,
        universe: &'a Universe,
        composed: &'a Composed,
        most: usize,
    ) -> Self {
        Self {
            reference,
            universe,
            composed,
            most,
            earlier: Vec::new(),
            samples: Samples::new(),
            is_open: false,
            has_combined: false,
        }
    }

    /// Returns the values to try for the next key, which has the type `ty` and is declared at
    /// `span`.
    pub(crate) fn values_for_key(&mut self, ty: TyId, span: Span) -> Result<Vec<Choice>, TooMany> {
        self.values_for_part(ty, span, &[])
    }

    /// Returns the values to try for a key, or a part of a key, of type `ty`. `outer` lists the
    /// enclosing declared types, to stop recursion.
    fn values_for_part(
        &mut self,
        ty: TyId,
        span: Span,
        outer: &[TypeDefId],
    ) -> Result<Vec<Choice>, TooMany> {
        let reference = self.reference;
        let hir = reference.hir();
        if let Some(all) = all_values(reference, ty) {
            return Ok(used_choices(all));
        }
        if !self.has_parts(ty) || !self.composed.contains(hir, ty) {
            return Ok(self.occurring_and_unused(ty, span));
        }
        self.has_combined = true;
        match hir.types.view(ty) {
            View::Con(Con::Product, parts) => {
                self.product_values(parts, span, outer, &Datum::tuple)
            }
            View::Con(Con::Record(_), parts) => self.product_values(parts, span, outer, &|row| {
                Datum::record(reference.fields(ty), row)
            }),
            View::Con(Con::Sum, [left, right]) => self.variant_values(
                &[(Constructor::Left, *left), (Constructor::Right, *right)],
                span,
                outer,
            ),
            View::Con(Con::Named(id, _), [])
                if !outer.contains(id)
                    && let TypeDefKind::Data(variants) = &hir[*id].kind =>
            {
                let numbered = (0..).zip(variants);
                let variants = numbered.map(|(at, it)| (Constructor::Data(*id, at), it.ty));
                self.variant_values(&variants.collect::<Vec<_>>(), span, &[outer, &[*id]].concat())
            }
            // The parts of lists, maps and recursive types have infinitely many combinations.
            _ => Ok(used_choices(reference.listed_values(ty).unwrap_or_else(|| {
                self.is_open = true;
                self.occurring_values(ty)
            }))),
        }
    }

    /// Returns whether a value of `ty` can be built from other values without a computation.
    fn has_parts(&self, ty: TyId) -> bool {
        let hir = self.reference.hir();
        match hir.types.view(ty) {
            View::Con(Con::Int | Con::Nat | Con::String | Con::Tok, _) => false,
            View::Con(Con::Named(id, _), _) => !matches!(
                hir[*id].kind,
                TypeDefKind::Parameter { .. }
                    | TypeDefKind::Constant { library: Some(LibraryType::Digest), .. }
            ),
            _ => true,
        }
    }

    /// Returns the values of `ty` that occur, followed by unused values, without combining parts.
    fn occurring_and_unused(&mut self, ty: TyId, span: Span) -> Vec<Choice> {
        let Self { reference, universe, .. } = *self;
        // This key may share its unused value with each earlier key or part, or differ from all of
        // them.
        let earlier = self.earlier.iter().filter(|it| may_equal(reference.hir(), **it, ty)).count();
        self.earlier.push(ty);
        let unused = Unused { reference, universe, span }.unused_values(ty, earlier + 1);
        self.is_open |= unused.is_none();
        let mut choices = used_choices(self.occurring_values(ty));
        choices.extend(unused.into_iter().flatten().map(|value| Choice { value, is_unused: true }));
        choices
    }

    /// Returns the values of `ty` that occur, and records their number in `samples`.
    fn occurring_values(&mut self, ty: TyId) -> Vec<Datum> {
        let values = self.universe.values(self.reference, ty).into_iter().flatten();
        let values: Vec<Datum> = values.collect();
        self.samples.insert(self.reference.hir().types.show(ty), values.len());
        values
    }

    /// Calls `build` on each combination of one value for each type in `parts`, and returns the
    /// results.
    fn product_values(
        &mut self,
        parts: &[TyId],
        span: Span,
        outer: &[TypeDefId],
        build: &dyn Fn(Vec<Datum>) -> Datum,
    ) -> Result<Vec<Choice>, TooMany> {
        let mut rows: Vec<Vec<Choice>> = vec![Vec::new()];
        for part in parts {
            let choices = self.values_for_part(*part, span, outer)?;
            if rows.len().saturating_mul(choices.len()) > self.most {
                return Err(TooMany);
            }
            let longer = |row: &Vec<Choice>| -> Vec<Vec<Choice>> {
                choices.iter().map(|it| [row, std::slice::from_ref(it)].concat()).collect()
            };
            rows = rows.iter().flat_map(longer).collect();
        }
        let built = |row: Vec<Choice>| Choice {
            is_unused: row.iter().any(|part| part.is_unused),
            value: build(row.into_iter().map(|part| part.value).collect()),
        };
        Ok(rows.into_iter().map(built).collect())
    }

    /// Returns the values that the constructors in `variants` can build. Each constructor is given
    /// with the type of its argument.
    fn variant_values(
        &mut self,
        variants: &[(Constructor, TyId)],
        span: Span,
        outer: &[TypeDefId],
    ) -> Result<Vec<Choice>, TooMany> {
        let mut all = Vec::new();
        for (constructor, ty) in variants {
            for Choice { value, is_unused } in self.values_for_part(*ty, span, outer)? {
                let value = self.reference.construct(*constructor, &[value]);
                all.push(Choice { value: value.expect("the argument has its type"), is_unused });
            }
        }
        Ok(all)
    }
}

/// Returns all values of `ty`, if it has only a few. For `Loc`, these are the known locations.
pub(crate) fn all_values(reference: &Reference, ty: TyId) -> Option<Vec<Datum>> {
    match reference.hir().types.view(ty) {
        View::Con(Con::Loc, _) => reference.locations(),
        _ => reference.all_values(ty),
    }
}

/// Wraps `values` as choices that are not marked as unused.
fn used_choices(values: Vec<Datum>) -> Vec<Choice> {
    values.into_iter().map(|value| Choice { value, is_unused: false }).collect()
}
