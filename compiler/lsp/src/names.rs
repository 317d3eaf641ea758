//! The names in a text and in all that it includes: what they refer to, and where they are used.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{FileId, Span};
use evc_driver::Analysis;
use evc_hir::ty::{Scheme, TyId};
use evc_hir::{DefId, DefKind, LocalId, MessageId, ParamId, Referent, TypeDefKind, Use};
use evc_syntax::ast::{Expr, ExprKind, Pattern, PatternKind};
use evc_syntax::parts::Part;

/// All names, in the order of their places.
pub struct Names {
    uses: Vec<Use>,
    /// The fields in the short form. Their places are also those of variables.
    short: Vec<Use>,
}

/// The referent of a name. Several uses with the same symbol refer to the same thing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Symbol {
    /// The declaration at a place.
    Declared(Span),
    /// A message, which may be declared in several specifications.
    Message(MessageId),
}

/// The referent of a use; `None` if the language defines it.
pub fn symbol(found: &Use) -> Option<Symbol> {
    match found.referent {
        Referent::Message(id, _) => Some(Symbol::Message(id)),
        _ => found.place.map(Symbol::Declared),
    }
}

impl Names {
    /// Collects the names of an analysis.
    pub fn read(analysis: &Analysis) -> Self {
        let mut known: BTreeMap<Span, Use> = BTreeMap::new();
        let places = short_fields(analysis);
        let is_short =
            |found: &Use| found.referent == Referent::Field && places.contains(&found.span);
        let (short, noted): (Vec<_>, Vec<_>) =
            analysis.hir.uses.iter().copied().partition(is_short);
        for found in declared(analysis).into_iter().chain(noted) {
            // Some uses stand for generated code, and have the place of a whole expression.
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

    /// The name that contains or touches a place.
    pub fn at(&self, file: FileId, offset: u32) -> Option<&Use> {
        let first =
            self.uses.partition_point(|found| (found.span.file, found.span.end) < (file, offset));
        let here = self.uses.get(first..).unwrap_or_default().iter();
        let mut here =
            here.take_while(|found| found.span.file == file && found.span.start <= offset);
        // Between two adjacent names, as in `x+y`, the second is chosen.
        let one = here.next()?;
        Some(here.next().unwrap_or(one))
    }

    /// The name with exactly this span.
    pub fn exactly(&self, span: Span) -> Option<&Use> {
        let at = self.uses.binary_search_by_key(&span, |found| found.span).ok()?;
        self.uses.get(at)
    }

    /// All names, in the order of their places.
    pub fn all(&self) -> impl Iterator<Item = &Use> {
        self.uses.iter()
    }

    /// The names of one text, in order.
    pub fn in_file(&self, file: FileId) -> impl Iterator<Item = &Use> {
        self.uses.iter().filter(move |found| found.span.file == file)
    }

    /// All uses of a symbol, including its declarations.
    pub fn of(&self, wanted: Symbol) -> impl Iterator<Item = &Use> {
        self.uses.iter().chain(&self.short).filter(move |found| symbol(found) == Some(wanted))
    }
}

/// Whether a text is a single name.
fn is_name(text: &str) -> bool {
    let is_outside = |c: char| c.is_whitespace() || "()[]{},;.\"`".contains(c);
    !text.is_empty() && !text.contains(is_outside)
}

/// The names in declarations.
fn declared(analysis: &Analysis) -> Vec<Use> {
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

/// The general types of all declarations, by the places of their names.
pub fn declared_types(analysis: &Analysis) -> BTreeMap<Span, TyId> {
    let hir = &analysis.hir;
    let general = |scheme: &Scheme| scheme.ty;
    let defs = hir.defs.iter().map(|def| (def.span, general(&def.scheme)));
    let locals = hir.locals.iter().map(|local| (local.span, general(&local.scheme)));
    let params = hir.params.iter().map(|param| (param.span, param.ty));
    let constants = hir.constants.iter().map(|constant| (constant.span, general(&constant.scheme)));
    locals.chain(defs).chain(params).chain(constants).collect()
}

/// The places of the fields in the short form, where one name is the field and a variable.
pub fn short_fields(analysis: &Analysis) -> BTreeSet<Span> {
    fn collect(part: Part<'_>, found: &mut BTreeSet<Span>) {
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
        part.each_child(&mut |child| collect(child, found));
    }
    let mut found = BTreeSet::new();
    analysis.program.parts().for_each(|part| collect(part, &mut found));
    found
}
