//! Indexes the names in a document and in all files that it includes: what they refer to, and where
//! they are used.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{FileId, Span};
use evc_driver::Analysis;
use evc_hir::ty::{Scheme, TyId};
use evc_hir::{DefId, DefKind, LocalId, MessageId, ParamId, Referent, TypeDefKind, Use};
use evc_syntax::ast::{Expr, ExprKind, Pattern, PatternKind};
use evc_syntax::parts::Part;

/// All occurrences of names, in source order.
pub struct Names {
    uses: Vec<Use>,
    /// The record fields in shorthand form, where the same name is also a variable.
    short: Vec<Use>,
}

/// The referent of a name. Several uses with the same symbol refer to the same thing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Symbol {
    /// The declaration at this source location.
    Declared(Span),
    /// A message, which may be declared in several specifications.
    Message(MessageId),
}

/// Returns the symbol that the name `found` refers to, or `None` if it is built into the language.
pub fn referenced_symbol(found: &Use) -> Option<Symbol> {
    match found.referent {
        Referent::Message(id, _) => Some(Symbol::Message(id)),
        _ => found.place.map(Symbol::Declared),
    }
}

impl Names {
    /// Collects all declarations and uses of names in `analysis`.
    pub fn from_analysis(analysis: &Analysis) -> Self {
        let mut known: BTreeMap<Span, Use> = BTreeMap::new();
        let places = shorthand_field_spans(analysis);
        let is_short =
            |found: &Use| found.referent == Referent::Field && places.contains(&found.span);
        let (short, noted): (Vec<_>, Vec<_>) =
            analysis.hir.uses.iter().copied().partition(is_short);
        for found in declared_names(analysis).into_iter().chain(noted) {
            // Some uses come from generated code, and have the span of a whole expression.
            if !is_name(analysis.sources.text(found.span)) {
                continue;
            }
            let better = |old: &Use| old.place.is_none() || old.ty.is_none() && found.ty.is_some();
            if known.get(&found.span).is_none_or(better) {
                known.insert(found.span, found);
            }
        }
        Self { uses: known.into_values().collect(), short }
    }

    /// Returns the name that contains or touches `offset` in `file`.
    pub fn name_at(&self, file: FileId, offset: u32) -> Option<&Use> {
        let first =
            self.uses.partition_point(|found| (found.span.file, found.span.end) < (file, offset));
        let here = self.uses.get(first..).unwrap_or_default().iter();
        let mut here =
            here.take_while(|found| found.span.file == file && found.span.start <= offset);
        // Between two adjacent names, as in `x+y`, the second is chosen.
        let one = here.next()?;
        Some(here.next().unwrap_or(one))
    }

    /// Returns the name that has exactly the given `span`.
    pub fn name_with_span(&self, span: Span) -> Option<&Use> {
        let at = self.uses.binary_search_by_key(&span, |found| found.span).ok()?;
        self.uses.get(at)
    }

    /// Returns all names in source order.
    pub fn all(&self) -> impl Iterator<Item = &Use> {
        self.uses.iter()
    }

    /// Returns the names in `file`, in source order.
    pub fn in_file(&self, file: FileId) -> impl Iterator<Item = &Use> {
        self.uses.iter().filter(move |found| found.span.file == file)
    }

    /// Returns all uses of the symbol `wanted`, including its declarations.
    pub fn uses_of(&self, wanted: Symbol) -> impl Iterator<Item = &Use> {
        self.uses
            .iter()
            .chain(&self.short)
            .filter(move |found| referenced_symbol(found) == Some(wanted))
    }
}

/// Returns whether `text` is a single name, without whitespace or punctuation.
fn is_name(text: &str) -> bool {
    let is_outside = |c: char| c.is_whitespace() || "()[]{},;.\"`".contains(c);
    !text.is_empty() && !text.contains(is_outside)
}

/// Returns the declaring occurrences of locals, definitions, parameters, constructors, properties,
/// includes and refinements.
fn declared_names(analysis: &Analysis) -> Vec<Use> {
    let hir = &analysis.hir;
    let entry = |span: Span, referent, ty| Use { span, referent, place: Some(span), ty };
    let mut found = Vec::new();
    for (at, local) in hir.locals.iter().enumerate() {
        if analysis.sources.text(local.span) == local.name {
            let referent = Referent::Local(LocalId(at as u32));
            found.push(entry(local.span, referent, Some(local.scheme.ty)));
        }
    }
    for (at, def) in hir.defs.iter().enumerate().skip(hir.library) {
        if !matches!(def.kind, DefKind::Main | DefKind::Whole | DefKind::ProcessState) {
            let referent = Referent::Def(DefId(at as u32));
            found.push(entry(def.span, referent, Some(def.scheme.ty)));
        }
    }
    for (at, param) in hir.params.iter().enumerate() {
        found.push(entry(param.span, Referent::Param(ParamId(at as u32)), Some(param.ty)));
    }
    for def in &hir.type_defs {
        if let TypeDefKind::Data(constructors) = &def.kind {
            let function = evc_hir::DataFunction::Build;
            let name = |span| entry(span, Referent::Constructor(function), None);
            found.extend(constructors.iter().map(|constructor| name(constructor.span)));
        }
    }
    found.extend(
        hir.properties.iter().map(|property| entry(property.span, Referent::Property, None)),
    );
    found.extend(hir.includes.iter().map(|include| entry(include.span, Referent::Include, None)));
    found.extend(
        hir.refinements.iter().map(|refinement| entry(refinement.span, Referent::Include, None)),
    );
    found
}

/// Returns the general type of each declaration, keyed by the span of its name.
pub fn declared_types(analysis: &Analysis) -> BTreeMap<Span, TyId> {
    let hir = &analysis.hir;
    let general = |scheme: &Scheme| scheme.ty;
    let defs = hir.defs.iter().map(|def| (def.span, general(&def.scheme)));
    let locals = hir.locals.iter().map(|local| (local.span, general(&local.scheme)));
    let params = hir.params.iter().map(|param| (param.span, param.ty));
    let constants = hir.constants.iter().map(|constant| (constant.span, general(&constant.scheme)));
    locals.chain(defs).chain(params).chain(constants).collect()
}

/// Returns the spans of the record fields in shorthand form, where one name is both the field and a
/// variable.
pub fn shorthand_field_spans(analysis: &Analysis) -> BTreeSet<Span> {
    fn collect_shorthand_fields(part: Part<'_>, found: &mut BTreeSet<Span>) {
        match part {
            Part::Expr(Expr {
                kind: ExprKind::Record(fields) | ExprKind::Update(_, fields),
                ..
            }) => {
                let short = fields.iter().filter(|field| field.name.span == field.value.span);
                found.extend(short.map(|field| field.name.span));
            }
            Part::Pattern(Pattern { kind: PatternKind::Record(fields), .. }) => {
                let short = fields.iter().filter(|field| field.name.span == field.value.span);
                found.extend(short.map(|field| field.name.span));
            }
            _ => {}
        }
        part.for_each_child(&mut |child| collect_shorthand_fields(child, found));
    }
    let mut found = BTreeSet::new();
    for part in analysis.program.parts() {
        collect_shorthand_fields(part, &mut found);
    }
    found
}
