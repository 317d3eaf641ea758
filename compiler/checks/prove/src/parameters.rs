//! The values that a failed step reads of the parameters, apart from those that the table of its
//! processes shows.
//!
//! A model has no text for a function, and its lists need not have the members that it claims. So
//! these are shown where the step or the claim applies them, as in `home 3` or `3 in keys`.

use std::collections::BTreeSet;

use evc_ir::Ty;
use evc_solver::Row;

use crate::context::Context;
use crate::counting::known_group_size;
use crate::model::Model;
use crate::query::Query;
use crate::symbols::Symbols;
use crate::term::{Term, Variable, names};
use crate::theory::Theory;
use crate::value::parts;

/// The maximum number of definitions that are unfolded in search of applications.
const UNFOLDINGS_MAX: usize = 2000;

/// The maximum number of arguments at which one function or collection is shown.
const ARGUMENTS_MAX: usize = 6;

/// A term with its type.
type Typed = (Ty, Term);

/// A value that is read of a parameter.
#[derive(Clone)]
pub(crate) struct Reading {
    name: String,
    /// The arguments to which the parameter is applied.
    args: Vec<Typed>,
    /// The value that is sought in the result, if that is a list or bag.
    element: Option<Typed>,
    value: Typed,
}

impl Reading {
    /// The terms that the solver has to evaluate.
    pub(crate) fn terms(&self) -> impl Iterator<Item = Term> {
        self.args.iter().chain(&self.element).chain([&self.value]).map(|(_, term)| term.clone())
    }

    /// The row with the next values of a model.
    pub(crate) fn row(&self, model: &mut Model<'_, '_>) -> Row {
        let mut name = self.name.clone();
        for (ty, _) in &self.args {
            let arg = model.next(ty);
            let is_simple = !arg.contains(' ') || arg.starts_with(['(', '{', '[', '"']);
            name += &if is_simple { format!(" {arg}") } else { format!(" ({arg})") };
        }
        if let Some((ty, _)) = &self.element {
            name = format!("{} in {name}", model.next(ty));
        }
        Row { name, values: vec![model.next(&self.value.0)] }
    }
}

/// The readings of all parameters on which the facts and the goal of a query depend. If a parameter
/// is applied only to bound variables, then the parts of the `known` values stand for these.
pub(crate) fn readings(theory: &mut Theory<'_>, query: &Query, known: &[Typed]) -> Vec<Reading> {
    let roots: Vec<&Term> = query.facts.iter().chain(query.goal()).collect();
    let needed = theory.context.symbols.needed_by(roots.iter().copied());
    let mut wholes = Vec::new();
    for (index, param) in theory.context.system.params.iter().enumerate() {
        let term = theory.scope(&[]).parameter(index, &param.ty);
        let reading = |name, value| Reading { name, args: Vec::new(), element: None, value };
        // The name of a parameter that stands for an intrinsic has a space.
        if needed.has(&term) && !param.name.contains(' ') && !is_in_table(&param.ty) {
            wholes.push(reading(param.name.to_string(), (param.ty.clone(), term.clone())));
        }
        if let Some(size) = known_group_size(&theory.context, &term).filter(|it| needed.has(it)) {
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
        reader.read(whole);
    }
    reader.readings
}

/// Whether a counterexample shows a parameter of this type anyway: a location, a group, or a
/// function from locations to data.
fn is_in_table(ty: &Ty) -> bool {
    match ty {
        Ty::Function(from, to) => **from == Ty::Loc && to.is_data(),
        _ => *ty == Ty::Loc || ty.element() == Some(&Ty::Loc),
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
    /// Adds a reading, or else its applications if its value is a function or a collection.
    fn read(&mut self, reading: Reading) {
        let (ty, whole) = &reading.value;
        let (symbol, from, to) = match (ty, ty.element()) {
            (Ty::Function(from, to), _) => {
                (self.context.operation("apply", &[ty, from], to), &**from, &**to)
            }
            (_, Some(element)) => (self.context.membership(ty), element, &Ty::Bool),
            (_, None) => return self.readings.push(reading),
        };
        let args = self.arguments(&symbol, whole, from);
        if args.is_empty() {
            return self.readings.push(reading);
        }
        for arg in args.into_iter().take(ARGUMENTS_MAX) {
            let value = (to.clone(), Term::apply(&symbol, [whole, &arg]));
            let mut applied = Reading { value, ..reading.clone() };
            if ty.element().is_some() {
                applied.element = Some((from.clone(), arg));
            } else {
                applied.args.push((from.clone(), arg));
            }
            self.read(applied);
        }
    }

    /// The second arguments of a symbol whose first argument is `whole`. They have the type `ty`.
    fn arguments(&mut self, symbol: &str, whole: &Term, ty: &Ty) -> Vec<Term> {
        let mut found = Vec::new();
        for application in self.applications.iter().filter(|it| it.function() == symbol) {
            let mut first = application.args()[0].clone();
            while let Some(body) = first.unfolded(&mut self.context.symbols) {
                first = body;
            }
            found.extend((first == *whole).then(|| application.args()[1].clone()));
        }
        if found.is_empty() {
            let all = self.known.iter().flat_map(|(own, term)| parts(self.context, own, term, ty));
            found.extend(all.map(|part| part.term));
        }
        found
    }
}

/// The subterms of some terms and of their definitions that have two arguments, and no variables
/// but `constants`.
fn ground_applications(
    roots: &[&Term],
    constants: &[Variable],
    symbols: &mut Symbols,
) -> Vec<Term> {
    let is_bound = |token: &Term| token.has_variable() && names(constants).all(|it| it != token);
    let mut left: Vec<Term> = roots.iter().map(|root| root.substituted(&[], symbols)).collect();
    #[expect(clippy::mutable_key_type, reason = "caching its text does not change a term")]
    let mut seen = BTreeSet::new();
    let mut unfoldings = 0;
    let mut found = Vec::new();
    while let Some(term) = left.pop() {
        if !seen.insert(term.clone()) {
            continue;
        }
        // The symbol at the head of an application is no term by itself.
        let parts = if term.function().is_empty() { term.parts() } else { term.args() };
        left.extend(parts.iter().rev().cloned());
        if term.args().len() == 2 && !term.has(&is_bound) {
            found.push(term.clone());
        }
        if unfoldings < UNFOLDINGS_MAX
            && let Some(body) = term.unfolded(symbols)
        {
            unfoldings += 1;
            left.push(body);
        }
    }
    found
}
