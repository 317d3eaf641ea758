//! Finds the classes that differ between two versions of a specification, by comparing their
//! tokens.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{FileId, Span};
use evc_hir::ty::{Con, View};
use evc_hir::{Def, DefId, DefKind, Expr, ExprKind, Hir};

use crate::Analysis;
use crate::version::{Words, root_expressions};

/// How a class that the processes use differs from the previous version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Novelty {
    /// The class is new: the old version has no class with its name, and no old class has
    /// disappeared.
    Added,
    /// The old version may have the class in another form: its tokens or arguments have changed, or
    /// those of something that it uses, or it may have been renamed.
    Altered,
}

/// The qualified name of a definition: the name of the include that it comes from, if any, and its
/// own name.
type Name = (Option<String>, String);

/// The definitions of a specification on which its processes depend.
struct Running<'a> {
    hir: &'a Hir,
    /// For each definition, its name, and the digest of its tokens followed by its volatile parts.
    definitions: BTreeMap<DefId, (Name, String)>,
    /// The expressions that apply one of the definitions to arguments.
    applications: Vec<Application<'a>>,
}

/// An application of a definition to arguments.
struct Application<'a> {
    function: DefId,
    arguments: Vec<&'a Expr>,
    /// The digest of the application's tokens.
    words: String,
}

/// Returns the classes that the processes of `new` use, and that are missing or different in `old`.
pub fn changed_classes(old: &Analysis, new: &Analysis) -> BTreeMap<DefId, Novelty> {
    let old = Running::from_analysis(old);
    let new = Running::from_analysis(new);
    let hir = new.hir;
    let mut own = new.changed_definitions(&old);
    let applied = new.classes_with_changed_args(&old, &own);
    own.extend(applied.into_iter().map(|id| (id, Novelty::Altered)));
    let has_lost_class = old.classes().any(|id| new.find_by_name(old.name(id)).is_none());
    let novelty = |id: DefId| {
        let mut used =
            hir.definitions_used_by(related_definitions(hir, id).map(|id| &hir[id].body));
        used.extend(related_definitions(hir, id));
        let found = used.iter().filter_map(|id| own.get(id)).copied().max()?;
        let is_known = old.find_by_name(new.name(id)).is_some();
        Some((id, if has_lost_class || is_known { Novelty::Altered } else { found }))
    };
    new.classes().filter_map(novelty).collect()
}

/// Returns the definition `id`, and if it belongs to a process, the other definitions of that
/// declaration. `P`, `P'state` and `P'memory` share their state.
fn related_definitions(hir: &Hir, id: DefId) -> impl Iterator<Item = DefId> {
    let is_process = |def: &Def| matches!(def.kind, DefKind::Process | DefKind::ProcessState);
    let own = &hir[id];
    let all = hir.defs.iter().zip(0..).map(|(def, number)| (def, DefId(number)));
    all.filter_map(move |(def, other)| {
        let is_beside = is_process(own) && (def.span, def.include) == (own.span, own.include);
        (other == id || is_beside).then_some(other)
    })
}

/// Describes the parts of a definition's state that a restart resets, as a string to append to its
/// digest. A separate declaration names them, so the definition's own tokens do not show them.
fn volatile_parts(body: &Expr) -> String {
    let ExprKind::State(.., Some(reset)) = &body.strip_lambdas().0.kind else {
        return String::new();
    };
    let fields: BTreeSet<_> = reset.fields.iter().flatten().collect();
    format!(" volatile {fields:?}")
}

impl<'a> Running<'a> {
    /// Collects the definitions on which the processes of `analysis` depend, and their
    /// applications, with the digests of their tokens.
    fn from_analysis(analysis: &'a Analysis) -> Self {
        let hir = &analysis.hir;
        let mut texts = BTreeMap::<FileId, Words<'_>>::new();
        let mut digest = |span: Span| {
            texts
                .entry(span.file)
                .or_insert_with(|| Words::of_file(analysis, span.file))
                .digest(span)
        };
        let mut exprs = root_expressions(hir);
        let used = hir.definitions_used_by(exprs.iter().copied()).into_iter();
        let used = used
            .filter(|id| id.0 as usize >= hir.library)
            .flat_map(|id| related_definitions(hir, id));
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
            expr.for_each_subexpr(&mut |part| {
                let (head, arguments) = part.head_and_args();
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

    /// Returns the definition that is called `name`, if any.
    fn find_by_name(&self, name: &Name) -> Option<DefId> {
        self.definitions.iter().find(|(_, (own, _))| own == name).map(|(id, _)| *id)
    }

    /// Returns the definitions of classes, and of functions that return classes.
    fn classes(&self) -> impl Iterator<Item = DefId> {
        let is_class = |view: View<'_>| matches!(view, View::Con(Con::Class, _));
        let hir = self.hir;
        self.definitions
            .keys()
            .copied()
            .filter(move |id| hir.types.any_part(hir[*id].body.ty, &is_class))
    }

    /// Returns the definitions that `old` lacks, or has with different tokens. A new definition
    /// that is only an alias for another one is left out.
    fn changed_definitions(&self, old: &Self) -> BTreeMap<DefId, Novelty> {
        let known: BTreeSet<_> = old.definitions.values().collect();
        let others = self.definitions.iter().filter(|(_, definition)| !known.contains(definition));
        let novelty = |(id, (name, _)): (&DefId, &(Name, String))| match old.find_by_name(name) {
            Some(_) => Some((*id, Novelty::Altered)),
            None if matches!(self.hir[*id].body.kind, ExprKind::Global(..)) => None,
            None => Some((*id, Novelty::Added)),
        };
        others.filter_map(novelty).collect()
    }

    /// Returns the classes that `old` applies to arguments that this version no longer passes to
    /// them. `changed` holds the definitions whose tokens differ.
    fn classes_with_changed_args(
        &self,
        old: &Self,
        changed: &BTreeMap<DefId, Novelty>,
    ) -> Vec<DefId> {
        let is_kept = |before: &Application<'_>| {
            self.applications.iter().any(|Application { arguments, words, .. }| {
                let used = || self.hir.definitions_used_by(arguments.iter().copied());
                *words == before.words && !used().iter().any(|id| changed.contains_key(id))
            })
        };
        let classes: BTreeSet<DefId> = old.classes().collect();
        let applications = old.applications.iter().filter(|it| classes.contains(&it.function));
        let gone = applications.filter(|application| !is_kept(application));
        let gone = gone.filter_map(|application| self.find_by_name(old.name(application.function)));
        gone.flat_map(|id| related_definitions(self.hir, id)).collect()
    }
}
