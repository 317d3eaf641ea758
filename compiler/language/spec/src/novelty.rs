//! The classes of the processes that differ between two versions, as their words show.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{FileId, Span};
use evc_hir::ty::{Con, View};
use evc_hir::{Def, DefId, DefKind, Expr, ExprKind, Hir};

use crate::Analysis;
use crate::version::{Words, roots};

/// How a class of the processes differs from the version before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Novelty {
    /// The old processes have no class of its name, and none of their classes is gone.
    Added,
    /// The old processes may have it in another form: its words or arguments have changed, or those
    /// of something that it uses, or it may have had another name.
    Altered,
}

/// The name of a definition, after that of its include.
type Name = (Option<String>, String);

/// The definitions of a text on which its processes depend.
struct Running<'a> {
    hir: &'a Hir,
    /// The name and the digest of the words of each, followed by its volatile parts.
    definitions: BTreeMap<DefId, (Name, String)>,
    /// The places at which they are applied to arguments.
    applications: Vec<Application<'a>>,
}

/// A definition with arguments.
struct Application<'a> {
    function: DefId,
    arguments: Vec<&'a Expr>,
    /// The digest of its words.
    words: String,
}

/// The classes of the processes of `new` that are missing or different in `old`.
pub fn novelties(old: &Analysis, new: &Analysis) -> BTreeMap<DefId, Novelty> {
    let old = Running::of(old);
    let new = Running::of(new);
    let hir = new.hir;
    let mut own = new.differences(&old);
    let applied = new.with_other_arguments(&old, &own);
    own.extend(applied.into_iter().map(|id| (id, Novelty::Altered)));
    let has_lost_class = old.classes().any(|id| new.named(old.name(id)).is_none());
    let novelty = |id: DefId| {
        let mut used = hir.definitions_in(family(hir, id).map(|id| &hir[id].body));
        used.extend(family(hir, id));
        let found = used.iter().filter_map(|id| own.get(id)).copied().max()?;
        let is_known = old.named(new.name(id)).is_some();
        Some((id, if has_lost_class || is_known { Novelty::Altered } else { found }))
    };
    new.classes().filter_map(novelty).collect()
}

/// A definition with the others of its declaration, if that is a process: `P`, `P'state` and
/// `P'memory` share their state.
fn family(hir: &Hir, id: DefId) -> impl Iterator<Item = DefId> {
    let is_process = |def: &Def| matches!(def.kind, DefKind::Process | DefKind::ProcessState);
    let own = &hir[id];
    let all = hir.defs.iter().zip(0..).map(|(def, number)| (def, DefId(number)));
    all.filter_map(move |(def, other)| {
        let is_beside = is_process(own) && (def.span, def.include) == (own.span, own.include);
        (other == id || is_beside).then_some(other)
    })
}

/// The parts of a definition's state that a restart resets, as a text. Another declaration names
/// them, so the words of the definition do not show them.
fn volatile_parts(body: &Expr) -> String {
    let ExprKind::State(.., Some(reset)) = &body.under_lambdas().0.kind else {
        return String::new();
    };
    let fields: BTreeSet<_> = reset.fields.iter().flatten().collect();
    format!(" volatile {fields:?}")
}

impl<'a> Running<'a> {
    fn of(analysis: &'a Analysis) -> Self {
        let hir = &analysis.hir;
        let mut texts = BTreeMap::<FileId, Words<'_>>::new();
        let mut digest = |span: Span| {
            texts.entry(span.file).or_insert_with(|| Words::of(analysis, span.file)).digest(span)
        };
        let mut exprs = roots(hir);
        let used = hir.definitions_in(exprs.iter().copied()).into_iter();
        let used = used.filter(|id| id.0 as usize >= hir.library).flat_map(|id| family(hir, id));
        let mut definitions = BTreeMap::new();
        for id in used.collect::<BTreeSet<_>>() {
            let Def { span: head, body, include, name, .. } = &hir[id];
            let span = if head.file == body.span.file { head.to(body.span) } else { body.span };
            let name = (include.map(|id| hir[id].name.to_string()), name.to_string());
            definitions.insert(id, (name, digest(span) + &volatile_parts(body)));
            exprs.push(body);
        }
        let mut applications = Vec::new();
        for expr in exprs {
            expr.each(&mut |part| {
                let (head, arguments) = part.spine();
                if let ExprKind::Global(function, _) = head.kind
                    && definitions.contains_key(&function)
                    && !arguments.is_empty()
                {
                    applications.push(Application {
                        function,
                        arguments,
                        words: digest(part.span),
                    });
                }
            });
        }
        Self { hir, definitions, applications }
    }

    fn name(&self, id: DefId) -> &Name {
        &self.definitions.get(&id).expect("the processes depend on it").0
    }

    /// The definition with a name.
    fn named(&self, name: &Name) -> Option<DefId> {
        self.definitions.iter().find(|(_, (own, _))| own == name).map(|(id, _)| *id)
    }

    /// The definitions of classes, and of functions that give classes.
    fn classes(&self) -> impl Iterator<Item = DefId> {
        let is_class = |view: View<'_>| matches!(view, View::Con(Con::Class, _));
        let hir = self.hir;
        self.definitions
            .keys()
            .copied()
            .filter(move |id| hir.types.any(hir[*id].body.ty, &is_class))
    }

    /// The definitions whose own words the old version does not have. A further name for a
    /// definition is none of them.
    fn differences(&self, old: &Self) -> BTreeMap<DefId, Novelty> {
        let known: BTreeSet<_> = old.definitions.values().collect();
        let others = self.definitions.iter().filter(|(_, definition)| !known.contains(definition));
        let novelty = |(id, (name, _)): (&DefId, &(Name, String))| match old.named(name) {
            Some(_) => Some((*id, Novelty::Altered)),
            None if matches!(self.hir[*id].body.kind, ExprKind::Global(..)) => None,
            None => Some((*id, Novelty::Added)),
        };
        others.filter_map(novelty).collect()
    }

    /// The classes to which the old version gives arguments that this one does not give them.
    /// `changed` are the definitions whose words differ.
    fn with_other_arguments(&self, old: &Self, changed: &BTreeMap<DefId, Novelty>) -> Vec<DefId> {
        let is_kept = |before: &Application<'_>| {
            self.applications.iter().any(|Application { arguments, words, .. }| {
                let used = || self.hir.definitions_in(arguments.iter().copied());
                *words == before.words && !used().iter().any(|id| changed.contains_key(id))
            })
        };
        let classes: BTreeSet<DefId> = old.classes().collect();
        let applications = old.applications.iter().filter(|it| classes.contains(&it.function));
        let gone = applications.filter(|application| !is_kept(application));
        let gone = gone.filter_map(|application| self.named(old.name(application.function)));
        gone.flat_map(|id| family(self.hir, id)).collect()
    }
}
