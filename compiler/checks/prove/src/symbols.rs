//! The symbols of a theory, with their declarations and axioms.
//!
//! A question to the solver has only the symbols that its terms reach. Definitions that differ only
//! in the names of their variables are one symbol, so equal expressions of a program and a claim
//! become equal terms.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use evc_base::Span;

use crate::term::{Term, Variable, binders, index, names, pieces};

/// A symbol. Its name is `_hint_index`.
#[derive(Default)]
struct Entry {
    declaration: Option<Term>,
    /// Its parameters and its body, if it has a definition.
    definition: Option<(Vec<Term>, Term)>,
    axioms: Vec<Term>,
    /// The axioms that have so many instances that a question has them only on request.
    costly: Vec<(Costly, Term)>,
    /// The expression for whose unknown value it stands.
    unexplained: Option<Span>,
}

impl Entry {
    fn costly(&self, kind: Costly) -> impl Iterator<Item = Term> {
        self.costly.iter().filter(move |(other, _)| *other == kind).map(|(_, fact)| fact.clone())
    }

    fn declaration(&self) -> &Term {
        self.declaration.as_ref().expect("a symbol is declared before a question has it")
    }
}

/// The kinds of axioms that have very many instances.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Costly {
    /// The equation of a recursive function.
    Equation,
    /// The same with triggers by rule.
    Clauses,
    /// The equation of a function that is no predicate, and that only claims call. Questions
    /// about steps lack it.
    Unfolding,
    /// A fact that compares the size of a set with its elements, or with the size of another.
    Sizes,
    /// The fact that the larger of two subsets has an element that the other lacks.
    Comparison,
    /// A fact that leads from the parts of a list to its members.
    Parts,
    /// The induction over the steps of a fold, for the predicate of a conclusion.
    Induction,
    /// The meaning of a stable predicate after a step. Often it is enough that it stays true.
    Change,
    /// A fact about the subsets of a group of locations.
    Subsets,
}

/// All symbols so far.
#[derive(Default)]
pub(crate) struct Symbols {
    entries: Vec<Entry>,
    /// The symbols that are shared, by the texts that describe them.
    shared: BTreeMap<String, String>,
    /// The number of variables. Their names are `hint!number`.
    variables: usize,
}

/// The symbols that a solver knows.
#[derive(Clone, Default)]
pub(crate) struct Declared(Vec<bool>);

impl Declared {
    /// Whether it has the symbol that a term applies.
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

    pub(crate) fn declare(&mut self, symbol: &str, declaration: String) {
        self.entry(symbol).declaration = Some(Term::new(declaration));
    }

    /// Adds a fact that every question with a symbol assumes.
    pub(crate) fn axiom(&mut self, symbol: &str, fact: Term) {
        self.entry(symbol).axioms.push(fact);
    }

    /// Adds a fact about a symbol that a question has only on request.
    pub(crate) fn costly(&mut self, symbol: &str, kind: Costly, fact: Term) {
        self.entry(symbol).costly.push((kind, fact));
    }

    /// The costly facts of a kind for all symbols that `terms` reach.
    pub(crate) fn costly_in<'t>(
        &self,
        kind: Costly,
        terms: impl IntoIterator<Item = &'t Term>,
    ) -> Vec<Term> {
        let reached = self.reached(terms, &mut Declared::default());
        reached.iter().flat_map(|entry| entry.costly(kind)).collect()
    }

    /// Notes that a symbol stands for an expression whose value is not known.
    pub(crate) fn unexplained(&mut self, symbol: &str, span: Span) {
        self.entry(symbol).unexplained = Some(span);
    }

    /// A new sort without structure.
    pub(crate) fn sort(&mut self, hint: &str) -> Term {
        let symbol = self.reserve(hint);
        self.declare(&symbol, format!("(declare-sort {symbol} 0)"));
        Term::new(symbol)
    }

    /// A new function without a definition.
    pub(crate) fn function<'t>(
        &mut self,
        hint: &str,
        params: impl IntoIterator<Item = &'t Term>,
        result: &Term,
    ) -> String {
        let symbol = self.reserve(hint);
        let params: Vec<&str> = params.into_iter().map(Term::text).collect();
        self.declare(&symbol, format!("(declare-fun {symbol} ({}) {result})", params.join(" ")));
        symbol
    }

    /// The function with a definition.
    pub(crate) fn define(
        &mut self,
        hint: &str,
        params: &[Variable],
        result: &Term,
        body: &Term,
    ) -> String {
        let definition = format!("({}) {result} {body}", binders(params));
        self.share(&definition, |this| {
            let symbol = this.reserve(hint);
            this.declare(&symbol, format!("(define-fun {symbol} {definition})"));
            this.entry(&symbol).definition = Some((names(params).cloned().collect(), body.clone()));
            symbol
        })
    }

    /// The parameters and the body of a word, if it is a symbol with a definition.
    pub(crate) fn definition(&self, word: &str) -> Option<&(Vec<Term>, Term)> {
        self.entries[index(word).filter(|_| !word.contains('.'))?].definition.as_ref()
    }

    /// The symbol for a description, if it has been asked for.
    pub(crate) fn shared(&self, description: &str) -> Option<String> {
        self.shared.get(&canonical(description)).cloned()
    }

    /// The symbol for a description, which `make` declares when it is first asked for.
    pub(crate) fn share(
        &mut self,
        description: &str,
        make: impl FnOnce(&mut Self) -> String,
    ) -> String {
        let description = canonical(description);
        if let Some(known) = self.shared.get(&description) {
            return known.clone();
        }
        let symbol = make(self);
        self.shared.insert(description, symbol.clone());
        symbol
    }

    /// The commands that declare the symbols which some terms reach, and assert their axioms.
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

    /// The expressions with unknown values that some terms reach.
    pub(crate) fn unexplained_in<'t>(
        &self,
        terms: impl IntoIterator<Item = &'t Term>,
    ) -> BTreeSet<Span> {
        let reached = self.reached(terms, &mut Declared::default());
        reached.iter().filter_map(|entry| entry.unexplained).collect()
    }

    /// The symbols that some terms reach.
    pub(crate) fn needed_by<'t>(&self, terms: impl IntoIterator<Item = &'t Term>) -> Declared {
        let mut declared = Declared::default();
        self.reached(terms, &mut declared);
        declared
    }

    /// The entries that some terms reach, each after those that its declaration needs.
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

/// A text whose variables are numbered in the order in which they first occur.
fn canonical(text: &str) -> String {
    let mut numbers = BTreeMap::new();
    let mut renamed = String::new();
    for (word, separators) in pieces(text) {
        if word.len() > 1 && word.contains('!') {
            let next = numbers.len();
            let number = numbers.entry(word).or_insert(next);
            write!(renamed, "!{number}").expect("a string takes any text");
        } else {
            renamed += word;
        }
        renamed += separators;
    }
    renamed
}
