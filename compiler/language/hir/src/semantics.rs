//! Prints the logical statements of a specification (`declarations.md` and `properties.md` of the
//! manual).
//!
//! A property declaration omits its quantifiers and hypotheses. Here they are written out, in the
//! notation of the language's propositions: `X observes v @ e` means that `X` produces `v` at `e`,
//! `e1 l-before e2` that `e1` precedes `e2` at the same location, and `pred e` is the preceding
//! event at the location of `e`.

mod dependencies;
mod hypotheses;
mod messages;
mod property;
mod statement;

use std::collections::BTreeMap;

use evc_base::Span;
use evc_syntax::Fragments;
use evc_syntax::ast::{self, ItemKind, PatternKind};
use smol_str::SmolStr;

use crate::ty::{Con, View};
use crate::{
    Def, DefId, DefKind, Expr, ExprKind, Guarantee, Hir, IncludeId, ParamId, Property, Quantifier,
    Refinement,
};
use dependencies::Dependencies;
pub use hypotheses::without_conclusion;
use statement::Statement;

/// All statements of a specification without errors: its propositions, its properties (unless
/// `options noprop` is set), its guarantees, and its messages (unless `options noextra` is set).
pub fn statements(program: &ast::Program, hir: &Hir) -> String {
    let texts = Texts::read(program);
    let view = Semantics { hir, texts: &texts };
    let mut found: Vec<Statement> = view.definitions();
    if !texts.options.iter().any(|option| option == "noprop") {
        let claims = hir.properties.iter().filter(|it| it.is_claim());
        found.extend(claims.map(|property| view.property(property)));
    }
    found.extend(hir.guarantees.iter().map(|claim| view.guarantee(claim)));
    found.extend(hir.refinements.iter().map(|refinement| view.refinement(refinement)));
    if !texts.options.iter().any(|option| option == "noextra") {
        found.extend(view.messages());
    }
    found.iter().map(Statement::to_string).collect::<Vec<_>>().join("\n")
}

/// The statement of the property or proposition that is declared at a place of a specification
/// without errors.
pub fn statement(program: &ast::Program, hir: &Hir, declared: Span) -> Option<String> {
    let texts = Texts::read(program);
    let view = Semantics { hir, texts: &texts };
    if let Some(property) = hir.properties.iter().find(|property| property.span == declared)
        && property.is_claim()
    {
        return Some(view.property(property).to_string());
    }
    let at = hir.defs.iter().position(|def| def.span == declared)?;
    let def = hir.defs.get(at).filter(|def| view.gives_proposition(def))?;
    view.definition(DefId(at as u32), def).map(|statement| statement.to_string())
}

/// The parameters that some propositions mention. The statements assume the constraints of these
/// parameters.
pub fn parameters<'h>(hir: &'h Hir, claims: impl IntoIterator<Item = &'h Expr>) -> Vec<ParamId> {
    Dependencies::of(hir, claims).params.into_iter().collect()
}

/// The name by which a declaration refers to a proposition or a class; `_` for other expressions.
pub fn name_of<'h>(hir: &'h Hir, expr: &Expr) -> &'h str {
    match &expr.kind {
        ExprKind::Global(id, _) => &hir[*id].name,
        ExprKind::Param(id) => &hir[*id].name,
        ExprKind::Constant(id, _) => &hir[*id].name,
        _ => "_",
    }
}

/// Whether an expression says something of events, directly or through definitions.
pub fn depends_on_events(hir: &Hir, expr: &Expr) -> bool {
    Dependencies::of(hir, [expr]).events
}

/// Whether an expression is the library's `linearizable`.
pub fn is_linearizable(hir: &Hir, expr: &Expr) -> bool {
    let ExprKind::Constant(id, _) = expr.kind else { return false };
    hir[id].library && hir[id].name == "linearizable"
}

/// The arguments of `linearizable`, if a claim says nothing else, perhaps for all values of some
/// variables.
pub fn linearizability<'h>(hir: &'h Hir, claim: &'h Expr) -> Option<[&'h Expr; 4]> {
    match &claim.kind {
        ExprKind::Global(id, _) if hir[*id].kind != DefKind::LetRec => {
            linearizability(hir, &hir[*id].body)
        }
        ExprKind::Quantified(Quantifier::Forall, _, body) => linearizability(hir, body),
        _ => {
            let (head, args) = claim.spine();
            args.try_into().ok().filter(|_| is_linearizable(hir, head))
        }
    }
}

/// The hypotheses of a property besides its assumptions: the parameters whose constraints hold, and
/// the single-valued classes.
pub fn suppositions<'h>(hir: &'h Hir, property: &'h Property) -> (Vec<ParamId>, Vec<&'h Expr>) {
    let depends = Dependencies::of(hir, property::parts(property));
    let single = property.single_valued.iter().filter(|class| depends.includes(class)).collect();
    (depends.params.into_iter().collect(), single)
}

/// Information that only the syntax tree contains.
struct Texts {
    /// The constraints of parameters.
    constraints: BTreeMap<SmolStr, String>,
    /// The arguments and the body of each definition, by the place of its name.
    bodies: BTreeMap<Span, (Vec<String>, String)>,
    /// The options that are set.
    options: Vec<SmolStr>,
}

impl Texts {
    fn read(program: &ast::Program) -> Self {
        let mut print = Fragments::default();
        let mut constraints = BTreeMap::new();
        let mut bodies = BTreeMap::new();
        let mut options = Vec::new();
        for item in &program.items {
            print.declare(&item.kind);
            match &item.kind {
                ItemKind::Parameter { name, constraint: Some(constraint), .. } => {
                    constraints.insert(name.text.clone(), print.expr(constraint));
                }
                ItemKind::Let(binding) => {
                    if let PatternKind::Var(name) = &binding.target.kind {
                        let args = binding.args.iter().map(|arg| print.pattern(arg)).collect();
                        bodies.insert(name.span, (args, print.expr(&binding.body)));
                    }
                }
                ItemKind::Options(names) => {
                    options.extend(names.iter().map(|name| name.text.clone()));
                }
                _ => {}
            }
        }
        Self { constraints, bodies, options }
    }
}

/// Everything a statement is made from.
struct Semantics<'a> {
    hir: &'a Hir,
    texts: &'a Texts,
}

impl Semantics<'_> {
    /// The name of a lemma or definition in the logic.
    fn name(&self, include: Option<IncludeId>, name: &str) -> String {
        let own = || self.hir.name.clone();
        let prefix = include.map_or_else(own, |id| Some(self.hir[id].name.clone()));
        prefix.map_or_else(|| name.to_owned(), |prefix| format!("{prefix}_{name}"))
    }

    /// The propositions that the specification's own text defines.
    fn definitions(&self) -> Vec<Statement> {
        let defs = self.hir.defs.iter().enumerate().skip(self.hir.library);
        defs.filter(|(_, def)| def.include.is_none() && self.gives_proposition(def))
            .filter_map(|(at, def)| self.definition(DefId(at as u32), def))
            .collect()
    }

    /// Whether a definition is a proposition or a function that gives one.
    fn gives_proposition(&self, def: &Def) -> bool {
        let mut ty = def.scheme.ty;
        while let View::Con(Con::Arrow, [_, to]) = self.hir.types.view(ty) {
            ty = *to;
        }
        matches!(self.hir.types.view(ty), View::Con(Con::Prop, _))
    }

    fn definition(&self, id: DefId, def: &Def) -> Option<Statement> {
        let (args, body) = self.texts.bodies.get(&def.span)?;
        let name = self.name(None, &def.name);
        let title = format!("definition {name} : {}", self.hir.types.show(def.scheme.ty));
        let mut statement = Statement::new(title);
        let depends = Dependencies::of(self.hir, [&def.body]);
        self.context(&mut statement, &depends, "given");
        if !args.is_empty() {
            statement.line(&format!("given {}", self.arguments(id, args)));
        }
        statement.body(body);
        Some(statement)
    }

    /// The arguments of a definition with their types.
    fn arguments(&self, id: DefId, args: &[String]) -> String {
        let mut ty = self.hir[id].scheme.ty;
        let mut shown = Vec::new();
        for arg in args {
            if let View::Con(Con::Arrow, [from, to]) = self.hir.types.view(ty) {
                shown.push(format!("({arg} : {})", self.hir.types.show(*from)));
                ty = *to;
            }
        }
        shown.join(" ")
    }

    /// A proposition that the specification claims of every event ordering.
    fn guarantee(&self, guarantee: &Guarantee) -> Statement {
        let (name, include) = match &guarantee.proposition.kind {
            ExprKind::Global(id, _) => (self.hir[*id].name.clone(), self.hir[*id].include),
            _ => ("proposition".into(), None),
        };
        let mut statement = Statement::new(format!("guarantee {}", self.name(include, &name)));
        let depends = Dependencies::of(self.hir, guarantee.exprs());
        self.context(&mut statement, &depends, "forall");
        let assumed = guarantee.assumptions.iter().map(|expr| name_of(self.hir, expr).to_owned());
        match guarantee.assumptions.is_empty() {
            true => statement.body(&name),
            false => statement.implication(&assumed.collect::<Vec<_>>(), &name),
        }
        statement
    }

    /// The claim that each run is also a run of another specification.
    fn refinement(&self, refinement: &Refinement) -> Statement {
        let name = self.name(None, &refinement.name);
        let mut statement = Statement::new(format!("refinement {name}"));
        let classes = refinement.steps.iter().map(|step| &step.class);
        let depends = Dependencies::of(self.hir, classes).at_events();
        self.context(&mut statement, &depends, "forall");
        let other = &refinement.name;
        let place = if refinement.is_distributed() { ", at location e" } else { "" };
        let order = format!("at each event e{place}, in this order:");
        statement.line(&format!("the run is one of {other}; {order}"));
        for step in &refinement.steps {
            let action = &refinement.spec[step.action].name;
            let observed = statement::after("  (", &format!("{}) observes v @ e", step.text));
            statement.body(&format!("{action} happens with each v such that\n{observed}"));
        }
        statement
    }

    /// The start of every statement about events: the parameters on which it depends, the types of
    /// headers and the event ordering.
    fn context(&self, statement: &mut Statement, depends: &Dependencies, word: &str) {
        let stop = if word == "forall" { "." } else { "" };
        for id in &depends.types {
            let def = &self.hir[*id];
            let line = format!("{word} {} : Type, of values{stop}", def.name);
            statement.line(&line);
        }
        for id in &depends.params {
            let param = &self.hir[*id];
            let ty = self.hir.types.show(param.ty);
            let mut line = format!("{word} {} : {ty}", param.name);
            if let Some(constraint) = self.texts.constraints.get(&param.name) {
                line.push_str(&format!(" | ({constraint})"));
            }
            statement.line(&(line + stop));
        }
        if depends.events {
            statement.line(&format!("{word} mf : types of headers{stop}"));
            statement.line(&format!("{word} es : event ordering of mf{stop}"));
        }
    }
}
