//! Finds the parameter values that a failed step reads, apart from those that the counterexample's
//! table of processes already shows.
//!
//! A function in a model cannot be printed, and a list in a model need not contain the elements
//! that `member` says it has. So functions and collections are shown at the arguments that the step
//! or the claim uses, as in `home 3` or `3 in keys`.

use std::collections::BTreeSet;

use evc_ir::Ty;
use evc_solver::Row;

use crate::logic::context::Context;
use crate::logic::counting::known_group_size;
use crate::logic::query::Query;
use crate::logic::symbols::Symbols;
use crate::logic::term::{Term, Variable, variable_names};
use crate::logic::value::parts_of_type;
use crate::proof::model::Model;
use crate::theory::Theory;

/// The maximum number of definitions that are unfolded in search of applications.
const UNFOLDINGS_MAX: usize = 2000;

/// The maximum number of arguments at which one function or collection is shown.
const ARGUMENTS_MAX: usize = 6;

/// A term with its type.
type Typed = (Ty, Term);

/// A value that a step or claim reads from a parameter, such as `home 3` or `3 in keys`.
#[derive(Clone)]
pub(crate) struct Reading {
    name: String,
    /// The arguments to which the parameter is applied.
    args: Vec<Typed>,
    /// The element whose membership is tested, if the result is a list or bag.
    element: Option<Typed>,
    value: Typed,
}

impl Reading {
    /// The terms that the solver has to evaluate.
    pub(crate) fn terms(&self) -> impl Iterator<Item = Term> {
        self.args.iter().chain(&self.element).chain([&self.value]).map(|(_, term)| term.clone())
    }

    /// Builds the counterexample row for this reading from the next values of `model`.
    pub(crate) fn read_row(&self, model: &mut Model<'_, '_>) -> Row {
        let mut name = self.name.clone();
        for (ty, _) in &self.args {
            let arg = model.format_next_value(ty);
            let is_simple = !arg.contains(' ') || arg.starts_with(['(', '{', '[', '"']);
            name += &if is_simple { format!(" {arg}") } else { format!(" ({arg})") };
        }
        if let Some((ty, _)) = &self.element {
            name = format!("{} in {name}", model.format_next_value(ty));
        }
        Row { name, values: vec![model.format_next_value(&self.value.0)] }
    }
}

/// Returns the values that the facts and the goal of `query` read from parameters. If a parameter
/// is applied only to bound variables, the parts of the `known` values are used as its arguments
/// instead.
pub(crate) fn parameter_readings(
    theory: &mut Theory<'_>,
    query: &Query,
    known: &[Typed],
) -> Vec<Reading> {
    let roots: Vec<&Term> = query.facts.iter().chain(query.goal_premise()).collect();
    let needed = theory.context.symbols.symbols_needed_by(roots.iter().copied());
    let mut wholes = Vec::new();
    for (index, param) in theory.context.system.params.iter().enumerate() {
        let term = theory.scope(&[]).parameter_term(index, &param.ty);
        let reading = |name, value| Reading { name, args: Vec::new(), element: None, value };
        // A parameter that represents an intrinsic has a space in its name.
        if needed.contains_symbol_of(&term) && !param.name.contains(' ') && !is_in_table(&param.ty)
        {
            wholes.push(reading(param.name.to_string(), (param.ty.clone(), term.clone())));
        }
        if let Some(size) =
            known_group_size(&theory.context, &term).filter(|it| needed.contains_symbol_of(it))
        {
            let function = if matches!(param.ty, Ty::Bag(_)) { "bag-size" } else { "length" };
            wholes.push(reading(format!("{function} {}", param.name), (Ty::Int, size)));
        }
    }
    if wholes.is_empty() {
        return wholes;
    }
    let context = &mut theory.context;
    let applications = ground_applications(&roots, &query.constants, &mut context.symbols);
    let mut reader = Reader { context, applications, known, readings: Vec::new() };
    for whole in wholes {
        reader.add_reading(whole);
    }
    reader.readings
}

/// Whether a counterexample shows a parameter of this type anyway: a location, a group, or a
/// function from locations to data.
fn is_in_table(ty: &Ty) -> bool {
    match ty {
        Ty::Function(from, to) => **from == Ty::Loc && to.is_data(),
        _ => *ty == Ty::Loc || ty.element_type() == Some(&Ty::Loc),
    }
}

/// The collector of the readings of a query.
struct Reader<'r, 'a> {
    context: &'r mut Context<'a>,
    /// The ground terms of the query that have two arguments.
    applications: Vec<Term>,
    known: &'r [Typed],
    readings: Vec<Reading>,
}

impl Reader<'_, '_> {
    /// Adds `reading`. If its value is a function or a collection with known arguments, adds a
    /// reading for each application instead.
    fn add_reading(&mut self, reading: Reading) {
        let (ty, whole) = &reading.value;
        let (symbol, from, to) = match (ty, ty.element_type()) {
            (Ty::Function(from, to), _) => {
                (self.context.operation_symbol("apply", &[ty, from], to), &**from, &**to)
            }
            (_, Some(element)) => (self.context.member_symbol(ty), element, &Ty::Bool),
            (_, None) => return self.readings.push(reading),
        };
        let args = self.find_arguments(&symbol, whole, from);
        if args.is_empty() {
            return self.readings.push(reading);
        }
        for arg in args.into_iter().take(ARGUMENTS_MAX) {
            let value = (to.clone(), Term::apply(&symbol, [whole, &arg]));
            let mut applied = Reading { value, ..reading.clone() };
            if ty.element_type().is_some() {
                applied.element = Some((from.clone(), arg));
            } else {
                applied.args.push((from.clone(), arg));
            }
            self.add_reading(applied);
        }
    }

    /// Returns the arguments `x`, of type `ty`, for which the query contains `(symbol whole x)`. If
    /// there are none, returns the parts of the `known` values that have this type.
    fn find_arguments(&mut self, symbol: &str, whole: &Term, ty: &Ty) -> Vec<Term> {
        let mut found = Vec::new();
        for application in self.applications.iter().filter(|it| it.head_symbol() == symbol) {
            let mut first = application.args()[0].clone();
            while let Some(body) = first.unfold_definition(&mut self.context.symbols) {
                first = body;
            }
            found.extend((first == *whole).then(|| application.args()[1].clone()));
        }
        if found.is_empty() {
            let all = self
                .known
                .iter()
                .flat_map(|(own, term)| parts_of_type(self.context, own, term, ty));
            found.extend(all.map(|part| part.term));
        }
        found
    }
}

/// Returns the two-argument applications in `roots`, and in the definitions that they use, that
/// contain no variables other than `constants`.
fn ground_applications(
    roots: &[&Term],
    constants: &[Variable],
    symbols: &mut Symbols,
) -> Vec<Term> {
    let is_bound =
        |token: &Term| token.has_variable() && variable_names(constants).all(|it| it != token);
    let mut left: Vec<Term> =
        roots.iter().map(|root| root.substitute_variables(&[], symbols)).collect();
    #[expect(clippy::mutable_key_type, reason = "caching its text does not change a term")]
    let mut seen = BTreeSet::new();
    let mut unfoldings = 0;
    let mut found = Vec::new();
    while let Some(term) = left.pop() {
        if !seen.insert(term.clone()) {
            continue;
        }
        // The symbol at the head of an application is not a term by itself.
        let parts = if term.head_symbol().is_empty() { term.parts() } else { term.args() };
        left.extend(parts.iter().rev().cloned());
        if term.args().len() == 2 && !term.any_token(&is_bound) {
            found.push(term.clone());
        }
        if unfoldings < UNFOLDINGS_MAX
            && let Some(body) = term.unfold_definition(symbols)
        {
            unfoldings += 1;
            left.push(body);
        }
    }
    found
}
