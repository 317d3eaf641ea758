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

/// Prints all statements of an error-free specification: its propositions, its properties (unless
/// `options noprop` is set), its guarantees, its refinements, and its messages (unless
/// `options noextra` is set).
pub fn format_statements(program: &ast::Program, hir: &Hir) -> String {
    let texts = Texts::from_program(program);
    let view = Semantics { hir, texts: &texts };
    let mut found: Vec<Statement> = view.definition_statements();
    if !texts.options.iter().any(|option| option == "noprop") {
        let claims = hir.properties.iter().filter(|it| it.is_claim());
        found.extend(claims.map(|property| view.property_statement(property)));
    }
    found.extend(hir.guarantees.iter().map(|claim| view.guarantee_statement(claim)));
    found.extend(hir.refinements.iter().map(|refinement| view.refinement_statement(refinement)));
    if !texts.options.iter().any(|option| option == "noextra") {
        found.extend(view.message_statements());
    }
    found.iter().map(Statement::to_string).collect::<Vec<_>>().join("\n")
}

/// Prints the statement of the property or proposition whose name is at `declared`. The
/// specification must have no errors.
pub fn format_statement_at(program: &ast::Program, hir: &Hir, declared: Span) -> Option<String> {
    let texts = Texts::from_program(program);
    let view = Semantics { hir, texts: &texts };
    if let Some(property) = hir.properties.iter().find(|property| property.span == declared)
        && property.is_claim()
    {
        return Some(view.property_statement(property).to_string());
    }
    let at = hir.defs.iter().position(|def| def.span == declared)?;
    let def = hir.defs.get(at).filter(|def| view.returns_proposition(def))?;
    view.definition_statement(DefId(at as u32), def).map(|statement| statement.to_string())
}

/// Returns the parameters that `claims` depend on. The statements assume the constraints of these
/// parameters.
pub fn parameters_used_by<'h>(
    hir: &'h Hir,
    claims: impl IntoIterator<Item = &'h Expr>,
) -> Vec<ParamId> {
    Dependencies::from_exprs(hir, claims).params.into_iter().collect()
}

/// Returns the name of the definition, parameter or constant that `expr` refers to, or `_` for any
/// other expression.
pub fn referenced_name<'h>(hir: &'h Hir, expr: &Expr) -> &'h str {
    match &expr.kind {
        ExprKind::Global(id, _) => &hir[*id].name,
        ExprKind::Param(id) => &hir[*id].name,
        ExprKind::Constant(id, _) => &hir[*id].name,
        _ => "_",
    }
}

/// Returns whether `expr` mentions events, directly or through definitions.
pub fn depends_on_events(hir: &Hir, expr: &Expr) -> bool {
    Dependencies::from_exprs(hir, [expr]).events
}

/// Whether an expression is the library's `linearizable`.
pub fn is_linearizable(hir: &Hir, expr: &Expr) -> bool {
    let ExprKind::Constant(id, _) = expr.kind else { return false };
    hir[id].library && hir[id].name == "linearizable"
}

/// If `claim` is just an application of `linearizable`, possibly under `forall`, returns the four
/// arguments.
pub fn linearizable_arguments<'h>(hir: &'h Hir, claim: &'h Expr) -> Option<[&'h Expr; 4]> {
    match &claim.kind {
        ExprKind::Global(id, _) if hir[*id].kind != DefKind::LetRec => {
            linearizable_arguments(hir, &hir[*id].body)
        }
        ExprKind::Quantified(Quantifier::Forall, _, body) => linearizable_arguments(hir, body),
        _ => {
            let (head, args) = claim.head_and_args();
            if is_linearizable(hir, head) { args.try_into().ok() } else { None }
        }
    }
}

/// Returns what `property` assumes besides its `assume` declarations: the parameters whose
/// constraints hold, and the classes that are single-valued.
pub fn implicit_assumptions<'h>(
    hir: &'h Hir,
    property: &'h Property,
) -> (Vec<ParamId>, Vec<&'h Expr>) {
    let depends = Dependencies::from_exprs(hir, property::property_exprs(property));
    let single =
        property.single_valued.iter().filter(|class| depends.includes_parameter(class)).collect();
    (depends.params.into_iter().collect(), single)
}

/// Information that only the syntax tree contains.
struct Texts {
    /// The constraints of parameters.
    constraints: BTreeMap<SmolStr, String>,
    /// The arguments and the body of each definition, keyed by the source location of its name.
    bodies: BTreeMap<Span, (Vec<String>, String)>,
    /// The options that are set.
    options: Vec<SmolStr>,
}

impl Texts {
    /// Collects the options and the formatted constraints and definitions of `program`.
    fn from_program(program: &ast::Program) -> Self {
        let mut print = Fragments::default();
        let mut constraints = BTreeMap::new();
        let mut bodies = BTreeMap::new();
        let mut options = Vec::new();
        for item in &program.items {
            print.declare_operator(&item.kind);
            match &item.kind {
                ItemKind::Parameter { name, constraint: Some(constraint), .. } => {
                    constraints.insert(name.text.clone(), print.format_expr(constraint));
                }
                ItemKind::Let(binding) => {
                    if let PatternKind::Var(name) = &binding.target.kind {
                        let args =
                            binding.args.iter().map(|arg| print.format_pattern(arg)).collect();
                        bodies.insert(name.span, (args, print.format_expr(&binding.body)));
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

/// The inputs from which statements are built.
struct Semantics<'a> {
    hir: &'a Hir,
    texts: &'a Texts,
}

impl Semantics<'_> {
    /// Prefixes `name` with the name of `include`, or of the specification if `include` is `None`.
    /// For example, `safe` in the specification `ring` becomes `ring_safe`.
    fn qualified_name(&self, include: Option<IncludeId>, name: &str) -> String {
        let own = || self.hir.name.clone();
        let prefix = include.map_or_else(own, |id| Some(self.hir[id].name.clone()));
        prefix.map_or_else(|| name.to_owned(), |prefix| format!("{prefix}_{name}"))
    }

    /// Returns the statements of the propositions that the specification defines, excluding the
    /// library and includes.
    fn definition_statements(&self) -> Vec<Statement> {
        let defs = self.hir.defs.iter().enumerate().skip(self.hir.library);
        defs.filter(|(_, def)| def.include.is_none() && self.returns_proposition(def))
            .filter_map(|(at, def)| self.definition_statement(DefId(at as u32), def))
            .collect()
    }

    /// Returns whether `def` is a proposition or a function that returns a proposition.
    fn returns_proposition(&self, def: &Def) -> bool {
        let mut ty = def.scheme.ty;
        while let View::Con(Con::Arrow, [_, to]) = self.hir.types.view(ty) {
            ty = *to;
        }
        matches!(self.hir.types.view(ty), View::Con(Con::Prop, _))
    }

    /// Returns the statement of the proposition `def`, or `None` if its source text is not
    /// available.
    fn definition_statement(&self, id: DefId, def: &Def) -> Option<Statement> {
        let (args, body) = self.texts.bodies.get(&def.span)?;
        let name = self.qualified_name(None, &def.name);
        let title = format!("definition {name} : {}", self.hir.types.show(def.scheme.ty));
        let mut statement = Statement::new(title);
        let depends = Dependencies::from_exprs(self.hir, [&def.body]);
        self.write_context(&mut statement, &depends, "given");
        if !args.is_empty() {
            statement.push_lines(&format!("given {}", self.format_typed_arguments(id, args)));
        }
        statement.push_indented(body);
        Some(statement)
    }

    /// Formats the arguments `args` of the definition `id` with their types, as in
    /// `(x : Int) (l : Loc)`.
    fn format_typed_arguments(&self, id: DefId, args: &[String]) -> String {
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

    /// Returns the statement that the proposition of `guarantee` holds of every event ordering.
    fn guarantee_statement(&self, guarantee: &Guarantee) -> Statement {
        let (name, include) = match &guarantee.proposition.kind {
            ExprKind::Global(id, _) => (self.hir[*id].name.clone(), self.hir[*id].include),
            _ => ("proposition".into(), None),
        };
        let mut statement =
            Statement::new(format!("guarantee {}", self.qualified_name(include, &name)));
        let depends = Dependencies::from_exprs(self.hir, guarantee.exprs());
        self.write_context(&mut statement, &depends, "forall");
        let assumed =
            guarantee.assumptions.iter().map(|expr| referenced_name(self.hir, expr).to_owned());
        if guarantee.assumptions.is_empty() {
            statement.push_indented(&name)
        } else {
            statement.push_implication(&assumed.collect::<Vec<_>>(), &name)
        }
        statement
    }

    /// Returns the statement that each run is also a run of the refined specification.
    fn refinement_statement(&self, refinement: &Refinement) -> Statement {
        let name = self.qualified_name(None, &refinement.name);
        let mut statement = Statement::new(format!("refinement {name}"));
        let classes = refinement.steps.iter().map(|step| &step.class);
        let depends = Dependencies::from_exprs(self.hir, classes).with_events();
        self.write_context(&mut statement, &depends, "forall");
        let other = &refinement.name;
        let place = if refinement.is_distributed() { ", at location e" } else { "" };
        let order = format!("at each event e{place}, in this order:");
        statement.push_lines(&format!("the run is one of {other}; {order}"));
        for step in &refinement.steps {
            let action = &refinement.spec[step.action].name;
            let observed =
                statement::prefix_aligned("  (", &format!("{}) observes v @ e", step.text));
            statement.push_indented(&format!("{action} happens with each v such that\n{observed}"));
        }
        statement
    }

    /// Adds the opening lines of `statement`, each starting with `word`. They declare the
    /// parameters in `depends` and, for a statement about events, the types of headers and the
    /// event ordering.
    fn write_context(&self, statement: &mut Statement, depends: &Dependencies, word: &str) {
        let stop = if word == "forall" { "." } else { "" };
        for id in &depends.types {
            let def = &self.hir[*id];
            let line = format!("{word} {} : Type, of values{stop}", def.name);
            statement.push_lines(&line);
        }
        for id in &depends.params {
            let param = &self.hir[*id];
            let ty = self.hir.types.show(param.ty);
            let mut line = format!("{word} {} : {ty}", param.name);
            if let Some(constraint) = self.texts.constraints.get(&param.name) {
                line.push_str(&format!(" | ({constraint})"));
            }
            statement.push_lines(&(line + stop));
        }
        if depends.events {
            statement.push_lines(&format!("{word} mf : types of headers{stop}"));
            statement.push_lines(&format!("{word} es : event ordering of mf{stop}"));
        }
    }
}
