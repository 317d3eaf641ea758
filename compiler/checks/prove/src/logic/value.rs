//! Symbolic values: terms, or structures of them as far as the structure is known.

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_ir::{Expr, LocalId, MessageId, Pat, Ty};

use crate::logic::context::{Context, Interpretation};
use crate::logic::counting::{count_values, group_size};
use crate::logic::term::{Term, Variable, variable_names};

/// The values of local variables.
pub(crate) type Locals<'a> = BTreeMap<LocalId, Value<'a>>;

/// A symbolic value of an IR type.
#[derive(Clone)]
pub(crate) struct Value<'a> {
    pub(crate) ty: Ty,
    pub(crate) form: Form<'a>,
}

/// The representations of a symbolic value.
#[derive(Clone)]
pub(crate) enum Form<'a> {
    Term(Term),
    /// A tuple or a record.
    Tuple(Rc<[Value<'a>]>),
    /// A list or bag, with the elements of these generators in order.
    Elements(Vec<Generator<'a>>),
    Message(MessageId, Rc<Value<'a>>),
    Closure(&'a Pat, &'a Expr, Rc<Locals<'a>>),
    /// An intrinsic that is partially applied to these arguments.
    Partial(Interpretation, Vec<Term>),
}

/// A family of elements of a list or bag: one element for each assignment to `variables` that
/// satisfies `guard`. Without variables, that is one element or none. With variables, the order of
/// the elements is unknown.
#[derive(Clone)]
pub(crate) struct Generator<'a> {
    pub(crate) variables: Vec<Variable>,
    pub(crate) guard: Term,
    pub(crate) element: Value<'a>,
    /// Whether each assignment to the variables is known to yield its element at most once.
    pub(crate) is_once: bool,
}

impl<'a> Generator<'a> {
    pub(crate) fn single_element(element: Value<'a>) -> Self {
        Self { variables: Vec::new(), guard: Term::new(true), element, is_once: true }
    }
}

impl Value<'_> {
    pub(crate) fn from_term(ty: &Ty, term: Term) -> Self {
        Self { ty: ty.clone(), form: Form::Term(term) }
    }
}

/// The context and the bound variables, with which values are converted to terms and back.
pub(crate) struct Scope<'s, 'a> {
    pub(crate) context: &'s mut Context<'a>,
    /// The variables that the enclosing quantifiers bind.
    pub(crate) bound: Vec<Variable>,
}

impl<'a> Scope<'_, 'a> {
    /// Wraps `term` as a value of type `ty`, naming the term if it is large.
    pub(crate) fn value_from_term(&mut self, ty: &Ty, term: Term) -> Value<'a> {
        Value::from_term(ty, self.context.name_if_large(&self.bound, ty, term))
    }

    pub(crate) fn unknown_value(&mut self, ty: &Ty) -> Value<'a> {
        Value::from_term(ty, self.context.fresh_unknown(&self.bound, ty))
    }

    /// Applies the uninterpreted operation called `name` to `args`, and returns a term of type
    /// `ty`.
    pub(crate) fn apply_uninterpreted(&mut self, name: &str, args: &[Value<'a>], ty: &Ty) -> Term {
        let terms: Vec<Term> = args.iter().map(|arg| self.term_of(arg)).collect();
        let types: Vec<&Ty> = args.iter().map(|arg| &arg.ty).collect();
        Term::apply(self.context.operation_symbol(name, &types, ty), &terms)
    }

    /// Returns the constant for the specification's parameter with this `index`, and records it if
    /// it is a list or bag.
    pub(crate) fn parameter_term(&mut self, index: usize, ty: &Ty) -> Term {
        let term = self.apply_uninterpreted(&format!("parameter {index}"), &[], ty);
        if ty.element_type() == Some(&Ty::Loc) {
            self.context.groups.insert(term.clone());
        } else if ty.element_type().is_some() {
            self.context.collections.insert(term.clone());
        }
        term
    }

    /// Converts `value` to an SMT term. Whatever the theory cannot express, such as a closure,
    /// becomes an unknown value.
    pub(crate) fn term_of(&mut self, value: &Value<'a>) -> Term {
        match &value.form {
            Form::Term(term) => term.clone(),
            Form::Tuple(parts) => {
                let parts: Vec<Term> = parts.iter().map(|part| self.term_of(part)).collect();
                self.context.constructors(&value.ty)[0].build(&parts)
            }
            Form::Elements(all) if all.iter().all(|generator| generator.variables.is_empty()) => {
                let [nil, cons] = self.context.list_constructors(&value.ty);
                all.iter().rev().fold(nil.build([]), |rest, generator| {
                    let longer = cons.build([&self.term_of(&generator.element), &rest]);
                    self.context.name_if_large(
                        &self.bound,
                        &value.ty,
                        generator.guard.if_then_else(&longer, &rest),
                    )
                })
            }
            Form::Elements(_) => {
                let symbol = self.context.declare_skolem("elements", &self.bound, &value.ty);
                self.context.symbols.mark_vague(&symbol);
                let whole = Term::apply(&symbol, variable_names(&self.bound));
                let element = value.ty.element_type().expect("only lists and bags have elements");
                let sought = self.context.fresh_variable("sought", element);
                let member = self.context.member_term(&value.ty, &whole, &sought.name);
                self.bound.push(sought.clone());
                let fact = member.equals(&self.encode_contains(value, &sought.name));
                self.context
                    .symbols
                    .add_axiom(&symbol, Term::forall_with_trigger(&self.bound, &[&member], &fact));
                self.bound.pop();
                whole
            }
            Form::Message(id, body)
                if let Some(constructor) = self.context.message_constructor(*id) =>
            {
                let signature = self.context.fresh_unknown(&self.bound, &Ty::Int);
                constructor.build([&self.term_of(body), &signature])
            }
            Form::Message(..) | Form::Closure(..) | Form::Partial(..) => {
                self.context.fresh_unknown(&self.bound, &value.ty)
            }
        }
    }

    /// Returns the components of `value`, which must be a tuple or a record.
    pub(crate) fn components(&mut self, value: &Value<'a>) -> Rc<[Value<'a>]> {
        if let Form::Tuple(parts) = &value.form {
            return parts.clone();
        }
        let whole = self.term_of(value);
        let tuple = &self.context.constructors(&value.ty)[0];
        let fields = tuple.fields.iter().enumerate();
        fields.map(|(at, ty)| Value::from_term(ty, tuple.select_field(at, &whole))).collect()
    }

    /// Returns generators for the elements of the list or bag `value`. Their variables are distinct
    /// from the variables in scope.
    pub(crate) fn element_generators(&mut self, value: &Value<'a>) -> Vec<Generator<'a>> {
        let captures = |generator: &Generator<'_>| {
            generator.variables.iter().any(|it| self.bound.contains(it))
        };
        if let Form::Elements(all) = &value.form
            && !all.iter().any(captures)
        {
            return all.clone();
        }
        let ty = value.ty.element_type().expect("only lists and bags have elements");
        let element = self.context.fresh_variable("element", ty);
        let guard = match &value.form {
            // The generators' variables shadow those in scope that have the same names. The outer
            // ones are removed here, so that no definition gets the same parameter twice.
            Form::Elements(all) => {
                let outer = self.bound.clone();
                let hidden =
                    |it: &Variable| all.iter().any(|generator| generator.variables.contains(it));
                self.bound.retain(|it| !hidden(it));
                let guard = self.encode_contains(value, &element.name);
                self.bound = outer;
                guard
            }
            _ => {
                let whole = self.term_of(value);
                self.context.member_term(&value.ty, &whole, &element.name)
            }
        };
        vec![Generator {
            guard,
            element: Value::from_term(ty, element.name.clone()),
            variables: vec![element],
            is_once: self.as_group(value).is_some() || self.is_assumed_duplicate_free(value),
        }]
    }

    /// Returns whether `value` is a parameter that is assumed to contain no duplicates. This is
    /// assumed only in a refinement, where a duplicate would make an action happen twice.
    fn is_assumed_duplicate_free(&self, value: &Value<'a>) -> bool {
        let is_parameter =
            matches!(&value.form, Form::Term(term) if self.context.collections.contains(term));
        is_parameter && self.context.has_refinement()
    }

    /// Returns the term of `value` if it is a group: a parameter that is a bag or list of
    /// locations.
    fn as_group<'v>(&self, value: &'v Value<'a>) -> Option<&'v Term> {
        match &value.form {
            Form::Term(term) if self.context.groups.contains(term) => Some(term),
            _ => None,
        }
    }

    /// Returns the term for the number of elements of the list or bag `value`.
    pub(crate) fn encode_length(&mut self, value: &Value<'a>) -> Term {
        if let Some(group) = self.as_group(value) {
            return group_size(self.context, &value.ty, group);
        }
        let generators = self.element_generators(value);
        if generators.iter().any(|generator| !generator.is_once || generator.variables.len() > 1) {
            let whole = Value::from_term(&value.ty, self.term_of(value));
            return Term::apply("abs", [&self.apply_uninterpreted("length", &[whole], &Ty::Int)]);
        }
        let lengths = generators.iter().map(|generator| match &generator.variables[..] {
            [] => generator.guard.if_then_else(&Term::int(1), &Term::int(0)),
            [variable, ..] => {
                count_values(self.context, &self.bound, variable, &generator.guard, None)
            }
        });
        lengths.reduce(|sum, next| sum.plus(&next)).unwrap_or_else(|| Term::int(0))
    }

    /// Returns the formula that the list or bag `value` has an element that is identical to
    /// `sought`.
    pub(crate) fn encode_contains(&mut self, value: &Value<'a>, sought: &Term) -> Term {
        if let Form::Term(whole) = &value.form {
            return self.context.member_term(&value.ty, whole, sought);
        }
        let mut ways = Vec::new();
        for Generator { variables, guard, element, .. } in self.element_generators(value) {
            let outer = self.bound.len();
            self.bound.extend(variables.iter().cloned());
            ways.push(Term::exists(&variables, &guard.and(&self.term_of(&element).equals(sought))));
            self.bound.truncate(outer);
        }
        Term::any(ways)
    }

    /// Returns the formula that `one` and `other` are equal in the sense of evml's `=`.
    pub(crate) fn encode_equality(&mut self, one: &Value<'a>, other: &Value<'a>) -> Term {
        let one = Value::from_term(&one.ty, self.term_of(one));
        let other = Value::from_term(&other.ty, self.term_of(other));
        let identical = self.term_of(&one).equals(&self.term_of(&other));
        if self.context.equality_is_identity(&one.ty) {
            identical
        } else {
            identical.or(&self.apply_uninterpreted("equal", &[one, other], &Ty::Bool))
        }
    }

    /// Returns the value that is `yes` if `condition` holds, and `no` otherwise.
    pub(crate) fn if_then_else(
        &mut self,
        condition: &Term,
        yes: &Value<'a>,
        no: &Value<'a>,
    ) -> Value<'a> {
        let form = match (&yes.form, &no.form) {
            (Form::Tuple(_), _) | (_, Form::Tuple(_)) => {
                let these = self.components(yes);
                let those = self.components(no);
                let both = these.iter().zip(those.iter());
                Form::Tuple(both.map(|(yes, no)| self.if_then_else(condition, yes, no)).collect())
            }
            (Form::Elements(_), Form::Elements(_)) => {
                let these = self.element_generators(yes);
                let those = self.element_generators(no);
                let guarded = |generator: &Generator<'a>, condition: &Term| Generator {
                    guard: condition.and(&generator.guard),
                    ..generator.clone()
                };
                let these = these.iter().map(|generator| guarded(generator, condition));
                let those = those.iter().map(|generator| guarded(generator, &condition.not()));
                Form::Elements(these.chain(those).collect())
            }
            _ => {
                let term = condition.if_then_else(&self.term_of(yes), &self.term_of(no));
                return self.value_from_term(&yes.ty, term);
            }
        };
        Value { ty: yes.ty.clone(), form }
    }
}

/// A part of a value.
pub(crate) struct Part {
    /// The condition that the value has this part.
    pub(crate) guard: Term,
    pub(crate) term: Term,
}

/// Returns the parts of `whole`, a value of type `ty`, that have the `wanted` type. Elements of
/// collections are not included.
pub(crate) fn parts_of_type(
    context: &mut Context<'_>,
    ty: &Ty,
    whole: &Term,
    wanted: &Ty,
) -> Vec<Part> {
    if ty == wanted {
        return vec![Part { guard: Term::new(true), term: whole.clone() }];
    }
    if ty.element_type().is_some() {
        return Vec::new();
    }
    let constructors = context.constructors(ty);
    let mut found = Vec::new();
    for constructor in &constructors {
        let test =
            if constructors.len() == 1 { Term::new(true) } else { constructor.test_term(whole) };
        for (at, ty) in constructor.fields.iter().enumerate() {
            let inner = parts_of_type(context, ty, &constructor.select_field(at, whole), wanted)
                .into_iter();
            found.extend(inner.map(|part| Part { guard: test.and(&part.guard), ..part }));
        }
    }
    found
}
