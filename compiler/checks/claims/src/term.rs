//! Terms: values in formulas, some of which are still unknown.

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

/// A known value, by its number in [`Values`]. Equal values have equal numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Constant(u32);

/// A value, as far as it is known.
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
    /// An expression, with values of some of its variables.
    Computed(Code, Box<[(LocalId, Constant)]>),
}

/// An expression, by its number in [`Values`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Code(u32);

/// The known values and the expressions of some formulas.
#[derive(Clone)]
pub(crate) struct Values {
    reference: Reference,
    /// The constants by number, and their numbers.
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

    /// The number of a value.
    pub(crate) fn constant(&mut self, datum: Datum) -> Constant {
        let next = Constant(self.constants.len() as u32);
        let number = *self.numbers.entry(datum.structure().clone()).or_insert(next);
        if number == next {
            self.constants.push(datum);
        }
        number
    }

    /// The value with that number.
    pub(crate) fn datum(&self, constant: Constant) -> &Datum {
        &self.constants[constant.0 as usize]
    }

    /// Stores an expression with these variables, and returns its number.
    pub(crate) fn code(&mut self, expr: Arc<Expr>, variables: Box<[LocalId]>) -> Code {
        self.codes.push((expr, variables));
        Code(self.codes.len() as u32 - 1)
    }

    /// The expression with that number.
    pub(crate) fn expression(&self, code: Code) -> &Expr {
        &self.codes[code.0 as usize].0
    }

    /// The variables of an expression.
    pub(crate) fn variables_of(&self, code: Code) -> &[LocalId] {
        &self.codes[code.0 as usize].1
    }
}

impl Term {
    /// Adds the variables without a value.
    pub(crate) fn variables(&self, values: &Values, found: &mut Vec<LocalId>) {
        match self {
            Self::Constant(_) => {}
            Self::Variable(variable) => found.push(*variable),
            Self::Tuple(parts) | Self::Record(_, parts) | Self::Built(_, parts) => {
                parts.iter().for_each(|part| part.variables(values, found));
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

    /// Whether a variable occurs in an expression, so that it matters what its value is.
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
    /// A term with a value for a variable.
    ///
    /// # Errors
    /// If the term then has no value.
    pub(crate) fn with_value(
        &mut self,
        term: &Term,
        variable: LocalId,
        value: Constant,
    ) -> Result<Term, NoDatum> {
        Ok(match term {
            Term::Variable(other) if *other == variable => Term::Constant(value),
            Term::Constant(_) | Term::Variable(_) => term.clone(),
            Term::Tuple(parts) => {
                let parts = parts.iter().map(|part| self.with_value(part, variable, value));
                let parts: Vec<Term> = parts.collect::<Result<_, _>>()?;
                self.tuple(parts)
            }
            Term::Record(fields, parts) => {
                let parts = parts.iter().map(|part| self.with_value(part, variable, value));
                let parts: Vec<Term> = parts.collect::<Result<_, _>>()?;
                self.record(fields.clone(), parts)
            }
            Term::Built(constructor, args) => {
                let args = args.iter().map(|arg| self.with_value(arg, variable, value));
                let args: Vec<Term> = args.collect::<Result<_, _>>()?;
                self.built(*constructor, args)
            }
            Term::Computed(code, known) => {
                if !term.computes_with(self, variable) {
                    return Ok(term.clone());
                }
                let mut known = known.to_vec();
                known.push((variable, value));
                known.sort_unstable();
                self.computed(*code, known.into())?
            }
        })
    }

    /// The term of an expression with values of some of its variables.
    ///
    /// # Errors
    /// If all variables are known and the expression has no value.
    pub(crate) fn computed(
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
        Ok(Term::Constant(self.constant(datum)))
    }

    /// A tuple of these parts.
    pub(crate) fn tuple(&mut self, mut parts: Vec<Term>) -> Term {
        if let Some(Term::Tuple(last)) = parts.last().cloned() {
            parts.pop();
            parts.extend(last);
        }
        match self.known(&parts) {
            Some(known) => Term::Constant(self.constant(Datum::tuple(known))),
            None => Term::Tuple(parts.into()),
        }
    }

    /// A record with these values.
    pub(crate) fn record(&mut self, fields: Fields, parts: Vec<Term>) -> Term {
        match self.known(&parts) {
            Some(known) => Term::Constant(self.constant(Datum::record(fields, known))),
            None => Term::Record(fields, parts.into()),
        }
    }

    /// The values of some terms, if all are known.
    fn known(&self, terms: &[Term]) -> Option<Vec<Datum>> {
        let known = terms.iter().map(|term| match term {
            Term::Constant(constant) => Some(self.datum(*constant).clone()),
            _ => None,
        });
        known.collect()
    }

    /// The values of the fields of a known record, or the elements of a known list.
    pub(crate) fn parts(&mut self, whole: Constant) -> Option<Vec<Term>> {
        let parts = self.datum(whole).parts()?;
        Some(parts.into_iter().map(|part| Term::Constant(self.constant(part))).collect())
    }

    /// The result of a constructor.
    pub(crate) fn built(&mut self, constructor: Constructor, args: Vec<Term>) -> Term {
        match self.known(&args).and_then(|known| self.reference.construct(constructor, &known)) {
            Some(datum) => Term::Constant(self.constant(datum)),
            None => Term::Built(constructor, args.into()),
        }
    }

    /// The arguments from which a constructor makes a known value, if there are any.
    pub(crate) fn arguments(
        &mut self,
        constructor: Constructor,
        whole: Constant,
    ) -> Option<Vec<Term>> {
        let args = self.reference.deconstruct(constructor, self.datum(whole))?;
        Some(args.into_iter().map(|arg| Term::Constant(self.constant(arg))).collect())
    }
}
