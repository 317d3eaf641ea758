//! Terms: the values in formulas, which may contain variables.

use std::sync::Arc;

use evc_hir::{Expr, LocalId};
use evc_reference::Reference;
use evc_reference::constructor::Constructor;
use evc_reference::datum::{Datum, NoDatum};
use evc_runtime::Value;
use evc_runtime::record::Fields;
use foldhash::fast::FixedState;

/// A table that is never iterated.
pub(crate) type Table<K, V> = hashbrown::HashMap<K, V, FixedState>;

/// The ID of a known value that is interned in [`Values`]. Equal values have equal IDs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Constant(u32);

/// A value that may be partly unknown.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Term {
    /// A known value.
    Constant(Constant),
    /// An unknown value.
    Variable(LocalId),
    /// A tuple whose last component is not a tuple.
    Tuple(Box<[Term]>),
    /// A record.
    Record(Fields, Box<[Term]>),
    /// A constructor with its arguments.
    Built(Constructor, Box<[Term]>),
    /// An unevaluated expression, with the values of those of its variables that are known.
    Computed(Code, Box<[(LocalId, Constant)]>),
}

/// The ID of an expression that is stored in [`Values`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Code(u32);

/// The known values and the expressions of some formulas.
#[derive(Clone)]
pub(crate) struct Values {
    reference: Reference,
    /// The interned values by ID. `numbers` is the reverse map.
    constants: Vec<Datum>,
    numbers: Table<Value, Constant>,
    /// Each expression with its variables.
    codes: Vec<(Arc<Expr>, Box<[LocalId]>)>,
}

impl Values {
    pub(crate) fn new(reference: &Reference) -> Self {
        let reference = reference.clone();
        Self { reference, constants: Vec::new(), numbers: Table::default(), codes: Vec::new() }
    }

    /// Interns `datum`, and returns its ID.
    pub(crate) fn intern_constant(&mut self, datum: Datum) -> Constant {
        let next = Constant(self.constants.len() as u32);
        let number = *self.numbers.entry(datum.structure().clone()).or_insert(next);
        if number == next {
            self.constants.push(datum);
        }
        number
    }

    /// Returns the value with the ID `constant`.
    pub(crate) fn datum(&self, constant: Constant) -> &Datum {
        &self.constants[constant.0 as usize]
    }

    /// Stores `expr` with its free `variables`, and returns its ID.
    pub(crate) fn store_expression(&mut self, expr: Arc<Expr>, variables: Box<[LocalId]>) -> Code {
        self.codes.push((expr, variables));
        Code(self.codes.len() as u32 - 1)
    }

    /// Returns the expression with the ID `code`.
    pub(crate) fn expression(&self, code: Code) -> &Expr {
        &self.codes[code.0 as usize].0
    }

    /// Returns the free variables of the expression with the ID `code`.
    pub(crate) fn variables_of(&self, code: Code) -> &[LocalId] {
        &self.codes[code.0 as usize].1
    }
}

impl Term {
    /// Appends the variables of the term that have no value yet to `found`.
    pub(crate) fn collect_variables(&self, values: &Values, found: &mut Vec<LocalId>) {
        match self {
            Self::Constant(_) => {}
            Self::Variable(variable) => found.push(*variable),
            Self::Tuple(parts) | Self::Record(_, parts) | Self::Built(_, parts) => {
                for part in parts {
                    part.collect_variables(values, found);
                }
            }
            Self::Computed(code, known) => {
                let is_known =
                    |variable: &&LocalId| known.iter().any(|(known, _)| known == *variable);
                found.extend(
                    values.variables_of(*code).iter().filter(|variable| !is_known(variable)),
                );
            }
        }
    }

    /// Returns whether `variable` occurs in an unevaluated expression of the term, so that its
    /// actual value matters.
    pub(crate) fn computes_with(&self, values: &Values, variable: LocalId) -> bool {
        match self {
            Self::Constant(_) | Self::Variable(_) => false,
            Self::Tuple(parts) | Self::Record(_, parts) | Self::Built(_, parts) => {
                parts.iter().any(|part| part.computes_with(values, variable))
            }
            Self::Computed(code, known) => {
                values.variables_of(*code).contains(&variable)
                    && !known.iter().any(|(known, _)| *known == variable)
            }
        }
    }
}

impl Values {
    /// Substitutes `value` for `variable` in `term`, and evaluates the expressions whose variables
    /// are then all known.
    ///
    /// # Errors
    /// If such an expression has no value.
    pub(crate) fn substitute(
        &mut self,
        term: &Term,
        variable: LocalId,
        value: Constant,
    ) -> Result<Term, NoDatum> {
        Ok(match term {
            Term::Variable(other) if *other == variable => Term::Constant(value),
            Term::Constant(_) | Term::Variable(_) => term.clone(),
            Term::Tuple(parts) => {
                let parts = parts.iter().map(|part| self.substitute(part, variable, value));
                let parts: Vec<Term> = parts.collect::<Result<_, _>>()?;
                self.tuple_term(parts)
            }
            Term::Record(fields, parts) => {
                let parts = parts.iter().map(|part| self.substitute(part, variable, value));
                let parts: Vec<Term> = parts.collect::<Result<_, _>>()?;
                self.record_term(fields.clone(), parts)
            }
            Term::Built(constructor, args) => {
                let args = args.iter().map(|arg| self.substitute(arg, variable, value));
                let args: Vec<Term> = args.collect::<Result<_, _>>()?;
                self.constructor_term(*constructor, args)
            }
            Term::Computed(code, known) => {
                if !term.computes_with(self, variable) {
                    return Ok(term.clone());
                }
                let mut known = known.to_vec();
                known.push((variable, value));
                known.sort_unstable();
                self.computed_term(*code, known.into())?
            }
        })
    }

    /// Returns the term for the expression `code` with the `known` values of its variables. It is
    /// evaluated to a constant if all its variables are known.
    ///
    /// # Errors
    /// If all variables are known and the expression has no value.
    pub(crate) fn computed_term(
        &mut self,
        code: Code,
        known: Box<[(LocalId, Constant)]>,
    ) -> Result<Term, NoDatum> {
        let (expr, variables) = &self.codes[code.0 as usize];
        if known.len() < variables.len() {
            return Ok(Term::Computed(code, known));
        }
        let given = known.iter().map(|(variable, value)| (*variable, self.datum(*value)));
        let datum = self.reference.evaluate(expr, given)?;
        Ok(Term::Constant(self.intern_constant(datum)))
    }

    /// Returns the tuple of `parts`, as a constant if all parts are known.
    pub(crate) fn tuple_term(&mut self, mut parts: Vec<Term>) -> Term {
        if let Some(Term::Tuple(last)) = parts.last().cloned() {
            parts.pop();
            parts.extend(last);
        }
        match self.known_values(&parts) {
            Some(known) => Term::Constant(self.intern_constant(Datum::tuple(known))),
            None => Term::Tuple(parts.into()),
        }
    }

    /// Returns the record with `parts` as the values of `fields`, as a constant if all parts are
    /// known.
    pub(crate) fn record_term(&mut self, fields: Fields, parts: Vec<Term>) -> Term {
        match self.known_values(&parts) {
            Some(known) => Term::Constant(self.intern_constant(Datum::record(fields, known))),
            None => Term::Record(fields, parts.into()),
        }
    }

    /// Returns the values of `terms`, if all of them are constants.
    fn known_values(&self, terms: &[Term]) -> Option<Vec<Datum>> {
        let known = terms.iter().map(|term| match term {
            Term::Constant(constant) => Some(self.datum(*constant).clone()),
            _ => None,
        });
        known.collect()
    }

    /// Returns the fields of the known record `whole`, or the elements of the known list `whole`,
    /// as constants.
    pub(crate) fn constant_parts(&mut self, whole: Constant) -> Option<Vec<Term>> {
        let parts = self.datum(whole).parts()?;
        Some(parts.into_iter().map(|part| Term::Constant(self.intern_constant(part))).collect())
    }

    /// Applies `constructor` to `args`. The result is a constant if all arguments are known.
    pub(crate) fn constructor_term(&mut self, constructor: Constructor, args: Vec<Term>) -> Term {
        match self
            .known_values(&args)
            .and_then(|known| self.reference.construct(constructor, &known))
        {
            Some(datum) => Term::Constant(self.intern_constant(datum)),
            None => Term::Built(constructor, args.into()),
        }
    }

    /// Returns the arguments of `constructor` in the known value `whole`, or `None` if `whole` has
    /// another constructor.
    pub(crate) fn constructor_arguments(
        &mut self,
        constructor: Constructor,
        whole: Constant,
    ) -> Option<Vec<Term>> {
        let args = self.reference.deconstruct(constructor, self.datum(whole))?;
        Some(args.into_iter().map(|arg| Term::Constant(self.intern_constant(arg))).collect())
    }
}
