//! The symbols of a theory, with their declarations and axioms.
//!
//! A query declares only the symbols that its terms depend on: their cone of influence. Definitions
//! that differ only in the names of their variables are one symbol, so equal expressions of a
//! program and a claim become equal terms.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use evc_base::Span;

use crate::logic::term::{Term, Variable, binder_list, symbol_index, variable_names};

/// The declaration and axioms of one symbol. The symbol's name has the form `_hint_index`.
#[derive(Default)]
struct Entry {
    declaration: Option<Term>,
    /// Its parameters and its body, if it has a definition.
    definition: Option<(Vec<Term>, Term)>,
    axioms: Vec<Term>,
    /// The optional axioms, which a query includes only on request.
    optional: Vec<(AxiomGroup, Term)>,
    /// The span of the expression that the symbol abstracts by an unknown value.
    abstracted: Option<Span>,
    /// Whether the symbol is a list or a size that its axioms describe only partially.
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
    /// The equation of a recursive predicate, as clauses with explicit triggers.
    Clauses,
    /// The equation of a function that is not a predicate, and that only claims call. Queries about
    /// steps do not include it.
    Unfolding,
    /// A fact that compares the size of a set with its elements, or with the size of another.
    Sizes,
    /// The fact that the larger of two subsets has an element that the other lacks.
    Comparison,
    /// A fact that derives the members of a list from its head and tail.
    Membership,
    /// The induction principle of a fold, for a predicate derived from a conclusion.
    Induction,
    /// The definition of a stable predicate in a post-state. Its monotonicity is often enough.
    PostDefinition,
    /// A fact about the subsets of a group of locations.
    Subsets,
}

/// The key that identifies a shared symbol by its meaning. The names of its variables are ignored.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Description {
    kind: String,
    /// The canonical text of the terms that distinguish the symbols of one kind.
    terms: String,
}

impl Description {
    pub(crate) fn new(kind: &str, terms: &[&Term]) -> Self {
        Self {
            kind: kind.to_owned(),
            terms: Term::list(terms.iter().copied().cloned()).canonical_text(),
        }
    }
}

/// The table of all symbols declared so far.
#[derive(Default)]
pub(crate) struct Symbols {
    entries: Vec<Entry>,
    /// The symbols that are shared, by their descriptions.
    shared: BTreeMap<Description, String>,
    /// The number of variables. Their names are `hint!number`.
    variables: usize,
}

/// A set of symbols, such as those already declared to a solver.
#[derive(Clone, Default)]
pub(crate) struct Declared(Vec<bool>);

impl Declared {
    /// Returns whether the first symbol in `term` is in this set.
    pub(crate) fn contains_symbol_of(&self, term: &Term) -> bool {
        term.symbol_indices().first().is_some_and(|index| self.0.get(*index) == Some(&true))
    }
}

impl Symbols {
    /// Returns a fresh variable name of the form `hint!number`.
    pub(crate) fn fresh_variable_name(&mut self, hint: &str) -> Term {
        self.variables += 1;
        Term::new(format_args!("{}!{}", ascii_letters_of(hint), self.variables))
    }

    /// Creates a new symbol, and returns its name. The caller still has to declare it.
    pub(crate) fn reserve_symbol(&mut self, hint: &str) -> String {
        self.entries.push(Entry::default());
        format!("_{}_{}", ascii_letters_of(hint), self.entries.len() - 1)
    }

    fn entry(&mut self, symbol: &str) -> &mut Entry {
        &mut self.entries[symbol_index(symbol).expect("only symbols have entries")]
    }

    /// Sets the declaration of `symbol` to the SMT-LIB `command` with the arguments `args`.
    pub(crate) fn set_declaration(&mut self, symbol: &str, command: &str, args: &[&Term]) {
        self.entry(symbol).declaration = Some(Term::apply(command, args.iter().copied()));
    }

    /// Adds `fact` as an axiom that every query that uses `symbol` assumes.
    pub(crate) fn add_axiom(&mut self, symbol: &str, fact: Term) {
        self.entry(symbol).axioms.push(fact);
    }

    /// Adds `fact` as an axiom about `symbol` that a query includes only if it requests the group
    /// `kind`.
    pub(crate) fn add_optional_axiom(&mut self, symbol: &str, kind: AxiomGroup, fact: Term) {
        self.entry(symbol).optional.push((kind, fact));
    }

    /// Returns the optional axioms in the group `kind`, for all symbols that `terms` depend on.
    pub(crate) fn optional_axioms_in<'t>(
        &self,
        kind: AxiomGroup,
        terms: impl IntoIterator<Item = &'t Term>,
    ) -> Vec<Term> {
        let reached = self.collect_dependencies(terms, &mut Declared::default());
        reached.iter().flat_map(|entry| entry.optional_axioms(kind)).collect()
    }

    /// Records that `symbol` is an unknown value that replaces the expression at `span`.
    pub(crate) fn mark_abstracted(&mut self, symbol: &str, span: Span) {
        self.entry(symbol).abstracted = Some(span);
    }

    /// Declares a new uninterpreted sort, and returns it.
    pub(crate) fn declare_sort(&mut self, hint: &str) -> Term {
        let sort = Term::new(self.reserve_symbol(hint));
        self.set_declaration(sort.text(), "declare-sort", &[&sort, &Term::int(0)]);
        sort
    }

    /// Declares a new uninterpreted function from the sorts `params` to the sort `result`, and
    /// returns its symbol.
    pub(crate) fn declare_function<'t>(
        &mut self,
        hint: &str,
        params: impl IntoIterator<Item = &'t Term>,
        result: &Term,
    ) -> String {
        let symbol = self.reserve_symbol(hint);
        let params = Term::list(params.into_iter().cloned());
        self.set_declaration(&symbol, "declare-fun", &[&Term::new(&symbol), &params, result]);
        symbol
    }

    /// Defines a function with `params` and `body`, and returns its symbol. Definitions that differ
    /// only in the names of their variables share one symbol.
    pub(crate) fn define_function(
        &mut self,
        hint: &str,
        params: &[Variable],
        result: &Term,
        body: &Term,
    ) -> String {
        let binders = binder_list(params);
        self.get_or_declare(&Description::new("definition", &[&binders, result, body]), |this| {
            let symbol = this.reserve_symbol(hint);
            this.set_declaration(
                &symbol,
                "define-fun",
                &[&Term::new(&symbol), &binders, result, body],
            );
            this.entry(&symbol).definition =
                Some((variable_names(params).cloned().collect(), body.clone()));
            symbol
        })
    }

    /// Returns the parameters and the body of `token`, if it is a defined symbol.
    pub(crate) fn definition_of(&self, token: &str) -> Option<&(Vec<Term>, Term)> {
        let index = symbol_index(token)?;
        if token.contains('.') { None } else { self.entries[index].definition.as_ref() }
    }

    /// Returns the symbol for `description`, if [`Self::get_or_declare`] has created one.
    pub(crate) fn find_shared(&self, description: &Description) -> Option<String> {
        self.shared.get(description).cloned()
    }

    /// Returns the symbol for `description`, calling `make` to declare it on first use.
    pub(crate) fn get_or_declare(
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

    /// Returns the SMT commands that declare the symbols that `terms` depend on, and that assert
    /// their axioms. Symbols already in `declared` are left out, and the others are added to
    /// `declared`.
    pub(crate) fn declaration_commands<'t>(
        &self,
        terms: impl IntoIterator<Item = &'t Term>,
        declared: &mut Declared,
    ) -> String {
        let reached = self.collect_dependencies(terms, declared);
        let mut commands = String::new();
        for entry in &reached {
            writeln!(commands, "{}", entry.declaration()).expect("a string takes any text");
        }
        for axiom in reached.iter().flat_map(|entry| &entry.axioms) {
            writeln!(commands, "(assert {axiom})").expect("a string takes any text");
        }
        commands
    }

    /// Returns the spans of the expressions that were replaced by unknown values, and that `terms`
    /// depend on.
    pub(crate) fn abstracted_spans_in<'t>(
        &self,
        terms: impl IntoIterator<Item = &'t Term>,
    ) -> BTreeSet<Span> {
        let reached = self.collect_dependencies(terms, &mut Declared::default());
        reached.iter().filter_map(|entry| entry.abstracted).collect()
    }

    /// Marks `symbol` as a list or a size that its axioms describe only partially.
    pub(crate) fn mark_vague(&mut self, symbol: &str) {
        self.entry(symbol).is_vague = true;
    }

    /// Returns whether `terms` depend on a list or a size that its axioms describe only partially.
    pub(crate) fn depends_on_vague_symbol<'t>(
        &self,
        terms: impl IntoIterator<Item = &'t Term>,
    ) -> bool {
        self.collect_dependencies(terms, &mut Declared::default())
            .iter()
            .any(|entry| entry.is_vague)
    }

    /// Returns the set of symbols that `terms` depend on, directly or through declarations and
    /// axioms.
    pub(crate) fn symbols_needed_by<'t>(
        &self,
        terms: impl IntoIterator<Item = &'t Term>,
    ) -> Declared {
        let mut declared = Declared::default();
        self.collect_dependencies(terms, &mut declared);
        declared
    }

    /// Returns the entries that `terms` depend on and that are not yet in `declared`, and adds them
    /// to it. Each entry comes after the entries that its declaration needs.
    fn collect_dependencies<'t>(
        &self,
        terms: impl IntoIterator<Item = &'t Term>,
        declared: &mut Declared,
    ) -> Vec<&Entry> {
        let mut reached = Vec::new();
        declared.0.resize(self.entries.len(), false);
        for term in terms {
            self.visit_declarations(term, declared, &mut reached);
        }
        let mut next = 0;
        while let Some(entry) = reached.get(next).copied() {
            for axiom in &entry.axioms {
                self.visit_declarations(axiom, declared, &mut reached);
            }
            next += 1;
        }
        reached
    }

    /// Appends to `reached` the entries of the symbols in `term` that are not yet in `declared`,
    /// each after those that its declaration needs.
    fn visit_declarations<'s>(
        &'s self,
        term: &Term,
        declared: &mut Declared,
        reached: &mut Vec<&'s Entry>,
    ) {
        for &index in term.symbol_indices() {
            if !std::mem::replace(&mut declared.0[index], true) {
                self.visit_declarations(self.entries[index].declaration(), declared, reached);
                reached.push(&self.entries[index]);
            }
        }
    }
}

fn ascii_letters_of(hint: &str) -> String {
    hint.chars().filter(char::is_ascii_alphabetic).collect()
}
