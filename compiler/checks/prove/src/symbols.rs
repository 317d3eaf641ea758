//! The symbols of a theory, with their declarations and axioms.
//!
//! A query declares only the symbols that its terms depend on: their cone of influence. Definitions
//! that differ only in the names of their variables are one symbol, so equal expressions of a
//! program and a claim become equal terms.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use evc_base::Span;

use crate::term::{Term, Variable, binders, index, names};

/// A symbol. Its name is `_hint_index`.
#[derive(Default)]
struct Entry {
    declaration: Option<Term>,
    /// Its parameters and its body, if it has a definition.
    definition: Option<(Vec<Term>, Term)>,
    axioms: Vec<Term>,
    /// The optional axioms, which a query has only on request.
    optional: Vec<(AxiomGroup, Term)>,
    /// The span of the expression that the symbol abstracts by an unknown value.
    abstracted: Option<Span>,
    /// Whether it is a list or a size of which the axioms say only a part.
    is_vague: bool,
}

impl Entry {
    fn optional_axioms(&self, kind: AxiomGroup) -> impl Iterator<Item = Term> {
        self.optional.iter().filter(move |(other, _)| *other == kind).map(|(_, fact)| fact.clone())
    }

    fn declaration(&self) -> &Term {
        self.declaration.as_ref().expect("a symbol is declared before a query uses it")
    }
}

/// The groups of optional axioms. They have very many instantiations, so each query chooses the
/// groups that it needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AxiomGroup {
    /// The equation of a recursive function.
    Equation,
    /// The same with explicit triggers.
    Clauses,
    /// The equation of a function that is no predicate, and that only claims call. Queries about
    /// steps lack it.
    Unfolding,
    /// A fact that compares the size of a set with its elements, or with the size of another.
    Sizes,
    /// The fact that the larger of two subsets has an element that the other lacks.
    Comparison,
    /// A fact that derives the members of a list from its head and tail.
    Membership,
    /// The induction principle of a fold, for a predicate made from a conclusion.
    Induction,
    /// The definition of a stable predicate in a post-state. Its monotonicity is often enough.
    PostDefinition,
    /// A fact about the subsets of a group of locations.
    Subsets,
}

/// The meaning of a shared symbol. The names of its variables do not count.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Description {
    kind: String,
    /// The canonical text of the terms that tell the symbols of one kind apart.
    terms: String,
}

impl Description {
    pub(crate) fn new(kind: &str, terms: &[&Term]) -> Self {
        Self {
            kind: kind.to_owned(),
            terms: Term::list(terms.iter().copied().cloned()).canonical(),
        }
    }
}

/// All symbols so far.
#[derive(Default)]
pub(crate) struct Symbols {
    entries: Vec<Entry>,
    /// The symbols that are shared, by their descriptions.
    shared: BTreeMap<Description, String>,
    /// The number of variables. Their names are `hint!number`.
    variables: usize,
}

/// The symbols that a solver knows.
#[derive(Clone, Default)]
pub(crate) struct Declared(Vec<bool>);

impl Declared {
    /// Whether the first symbol of a term is declared.
    pub(crate) fn has(&self, term: &Term) -> bool {
        term.symbols().first().is_some_and(|index| self.0.get(*index) == Some(&true))
    }
}

impl Symbols {
    /// The name of a new variable.
    pub(crate) fn variable(&mut self, hint: &str) -> Term {
        self.variables += 1;
        Term::new(format_args!("{}!{}", letters(hint), self.variables))
    }

    /// A new symbol, which still needs its declaration.
    pub(crate) fn reserve(&mut self, hint: &str) -> String {
        self.entries.push(Entry::default());
        format!("_{}_{}", letters(hint), self.entries.len() - 1)
    }

    fn entry(&mut self, symbol: &str) -> &mut Entry {
        &mut self.entries[index(symbol).expect("only symbols have entries")]
    }

    /// Declares a symbol by a command of SMT-LIB, with the command's arguments.
    pub(crate) fn declare(&mut self, symbol: &str, command: &str, args: &[&Term]) {
        self.entry(symbol).declaration = Some(Term::apply(command, args.iter().copied()));
    }

    /// Adds a fact that every query with a symbol assumes.
    pub(crate) fn axiom(&mut self, symbol: &str, fact: Term) {
        self.entry(symbol).axioms.push(fact);
    }

    /// Adds an axiom about a symbol that a query has only on request.
    pub(crate) fn optional_axiom(&mut self, symbol: &str, kind: AxiomGroup, fact: Term) {
        self.entry(symbol).optional.push((kind, fact));
    }

    /// The optional axioms of a group, for all symbols that `terms` depend on.
    pub(crate) fn optional_axioms_in<'t>(
        &self,
        kind: AxiomGroup,
        terms: impl IntoIterator<Item = &'t Term>,
    ) -> Vec<Term> {
        let reached = self.reached(terms, &mut Declared::default());
        reached.iter().flat_map(|entry| entry.optional_axioms(kind)).collect()
    }

    /// Records that a symbol abstracts the expression at `span` by an unknown value.
    pub(crate) fn abstracted(&mut self, symbol: &str, span: Span) {
        self.entry(symbol).abstracted = Some(span);
    }

    /// A new uninterpreted sort.
    pub(crate) fn sort(&mut self, hint: &str) -> Term {
        let sort = Term::new(self.reserve(hint));
        self.declare(sort.text(), "declare-sort", &[&sort, &Term::int(0)]);
        sort
    }

    /// A new uninterpreted function.
    pub(crate) fn function<'t>(
        &mut self,
        hint: &str,
        params: impl IntoIterator<Item = &'t Term>,
        result: &Term,
    ) -> String {
        let symbol = self.reserve(hint);
        let params = Term::list(params.into_iter().cloned());
        self.declare(&symbol, "declare-fun", &[&Term::new(&symbol), &params, result]);
        symbol
    }

    /// The symbol of the function that is defined by `body`.
    pub(crate) fn define(
        &mut self,
        hint: &str,
        params: &[Variable],
        result: &Term,
        body: &Term,
    ) -> String {
        let binders = binders(params);
        self.share(&Description::new("definition", &[&binders, result, body]), |this| {
            let symbol = this.reserve(hint);
            this.declare(&symbol, "define-fun", &[&Term::new(&symbol), &binders, result, body]);
            this.entry(&symbol).definition = Some((names(params).cloned().collect(), body.clone()));
            symbol
        })
    }

    /// The parameters and the body of a token, if it is a defined symbol.
    pub(crate) fn definition(&self, token: &str) -> Option<&(Vec<Term>, Term)> {
        self.entries[index(token).filter(|_| !token.contains('.'))?].definition.as_ref()
    }

    /// The symbol for a description, if [`Self::share`] has made one.
    pub(crate) fn shared(&self, description: &Description) -> Option<String> {
        self.shared.get(description).cloned()
    }

    /// The symbol for a description, which `make` declares when it is first asked for.
    pub(crate) fn share(
        &mut self,
        description: &Description,
        make: impl FnOnce(&mut Self) -> String,
    ) -> String {
        if let Some(known) = self.shared.get(description) {
            return known.clone();
        }
        let symbol = make(self);
        self.shared.insert(description.clone(), symbol.clone());
        symbol
    }

    /// The commands that declare the symbols which `terms` depend on, and assert their axioms.
    /// Symbols in `declared` are left out, and the others are added to `declared`.
    pub(crate) fn commands<'t>(
        &self,
        terms: impl IntoIterator<Item = &'t Term>,
        declared: &mut Declared,
    ) -> String {
        let reached = self.reached(terms, declared);
        let mut commands = String::new();
        for entry in &reached {
            writeln!(commands, "{}", entry.declaration()).expect("a string takes any text");
        }
        for axiom in reached.iter().flat_map(|entry| &entry.axioms) {
            writeln!(commands, "(assert {axiom})").expect("a string takes any text");
        }
        commands
    }

    /// The spans of the abstracted expressions that `terms` depend on.
    pub(crate) fn abstracted_in<'t>(
        &self,
        terms: impl IntoIterator<Item = &'t Term>,
    ) -> BTreeSet<Span> {
        let reached = self.reached(terms, &mut Declared::default());
        reached.iter().filter_map(|entry| entry.abstracted).collect()
    }

    /// Marks a symbol as a list or a size of which the axioms say only a part.
    pub(crate) fn vague(&mut self, symbol: &str) {
        self.entry(symbol).is_vague = true;
    }

    /// Whether `terms` depend on such a symbol.
    pub(crate) fn has_vague<'t>(&self, terms: impl IntoIterator<Item = &'t Term>) -> bool {
        self.reached(terms, &mut Declared::default()).iter().any(|entry| entry.is_vague)
    }

    /// The symbols that `terms` depend on.
    pub(crate) fn needed_by<'t>(&self, terms: impl IntoIterator<Item = &'t Term>) -> Declared {
        let mut declared = Declared::default();
        self.reached(terms, &mut declared);
        declared
    }

    /// The entries that `terms` depend on, each after those that its declaration needs.
    fn reached<'t>(
        &self,
        terms: impl IntoIterator<Item = &'t Term>,
        declared: &mut Declared,
    ) -> Vec<&Entry> {
        let mut reached = Vec::new();
        declared.0.resize(self.entries.len(), false);
        terms.into_iter().for_each(|term| self.visit(term, declared, &mut reached));
        let mut next = 0;
        while let Some(entry) = reached.get(next).copied() {
            entry.axioms.iter().for_each(|axiom| self.visit(axiom, declared, &mut reached));
            next += 1;
        }
        reached
    }

    fn visit<'s>(&'s self, term: &Term, declared: &mut Declared, reached: &mut Vec<&'s Entry>) {
        for &index in term.symbols() {
            if !std::mem::replace(&mut declared.0[index], true) {
                self.visit(self.entries[index].declaration(), declared, reached);
                reached.push(&self.entries[index]);
            }
        }
    }
}

fn letters(hint: &str) -> String {
    hint.chars().filter(char::is_ascii_alphabetic).collect()
}
