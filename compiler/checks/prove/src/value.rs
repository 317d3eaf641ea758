//! Symbolic values: terms, or structures of them as far as the structure is known.

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_ir::{Expr, LocalId, MessageId, Pat, Ty};

use crate::context::{Context, Interpretation};
use crate::counting::{count, group_size};
use crate::term::{Term, Variable, names};

/// The values of local variables.
pub(crate) type Locals<'a> = BTreeMap<LocalId, Value<'a>>;

/// A value of the IR.
#[derive(Clone)]
pub(crate) struct Value<'a> {
    pub(crate) ty: Ty,
    pub(crate) form: Form<'a>,
}

/// The forms of value.
#[derive(Clone)]
pub(crate) enum Form<'a> {
    Term(Term),
    /// A tuple or a record.
    Tuple(Rc<[Value<'a>]>),
    /// A list or bag, with the elements of these generators in order.
    Elements(Vec<Generator<'a>>),
    Message(MessageId, Rc<Value<'a>>),
    Closure(&'a Pat, &'a Expr, Rc<Locals<'a>>),
    /// An intrinsic that is applied to its first arguments.
    Partial(Interpretation, Vec<Term>),
}

/// Elements of a list or bag: one for each value of some variables for which a guard holds. Without
/// variables, that is one element or none; otherwise their order is unknown.
#[derive(Clone)]
pub(crate) struct Generator<'a> {
    pub(crate) variables: Vec<Variable>,
    pub(crate) guard: Term,
    pub(crate) element: Value<'a>,
    /// Whether each assignment to the variables is known to give its element at most once.
    pub(crate) is_once: bool,
}

impl<'a> Generator<'a> {
    pub(crate) fn one(element: Value<'a>) -> Self {
        Self { variables: Vec::new(), guard: Term::new(true), element, is_once: true }
    }
}

impl Value<'_> {
    pub(crate) fn term(ty: &Ty, term: Term) -> Self {
        Self { ty: ty.clone(), form: Form::Term(term) }
    }
}

/// The context and the bound variables, with which values are converted to terms and back.
pub(crate) struct Scope<'s, 'a> {
    pub(crate) context: &'s mut Context<'a>,
    /// The variables of the quantifiers.
    pub(crate) bound: Vec<Variable>,
}

impl<'a> Scope<'_, 'a> {
    /// The value of a term, which gets a name if it is long.
    pub(crate) fn value(&mut self, ty: &Ty, term: Term) -> Value<'a> {
        Value::term(ty, self.context.named(&self.bound, ty, term))
    }

    pub(crate) fn unknown(&mut self, ty: &Ty) -> Value<'a> {
        Value::term(ty, self.context.unknown(&self.bound, ty))
    }

    /// The result of an uninterpreted operation.
    pub(crate) fn opaque(&mut self, name: &str, args: &[Value<'a>], ty: &Ty) -> Term {
        let terms: Vec<Term> = args.iter().map(|arg| self.term(arg)).collect();
        let types: Vec<&Ty> = args.iter().map(|arg| &arg.ty).collect();
        Term::apply(self.context.operation(name, &types, ty), &terms)
    }

    /// The value of the parameter with this index.
    pub(crate) fn parameter(&mut self, index: usize, ty: &Ty) -> Term {
        let term = self.opaque(&format!("parameter {index}"), &[], ty);
        if ty.element() == Some(&Ty::Loc) {
            self.context.groups.insert(term.clone());
        } else if ty.element().is_some() {
            self.context.collections.insert(term.clone());
        }
        term
    }

    /// The term of a value.
    pub(crate) fn term(&mut self, value: &Value<'a>) -> Term {
        match &value.form {
            Form::Term(term) => term.clone(),
            Form::Tuple(parts) => {
                let parts: Vec<Term> = parts.iter().map(|part| self.term(part)).collect();
                self.context.constructors(&value.ty)[0].build(&parts)
            }
            Form::Elements(all) if all.iter().all(|generator| generator.variables.is_empty()) => {
                let [nil, cons] = self.context.list(&value.ty);
                all.iter().rev().fold(nil.build([]), |rest, generator| {
                    let longer = cons.build([&self.term(&generator.element), &rest]);
                    self.context.named(
                        &self.bound,
                        &value.ty,
                        generator.guard.choose(&longer, &rest),
                    )
                })
            }
            Form::Elements(_) => {
                let symbol = self.context.skolem("elements", &self.bound, &value.ty);
                self.context.symbols.vague(&symbol);
                let whole = Term::apply(&symbol, names(&self.bound));
                let element = value.ty.element().expect("only lists and bags have elements");
                let sought = self.context.variable("sought", element);
                let member = self.context.member(&value.ty, &whole, &sought.name);
                self.bound.push(sought.clone());
                let fact = member.equals(&self.contains(value, &sought.name));
                self.context
                    .symbols
                    .axiom(&symbol, Term::triggered(&self.bound, &[&member], &fact));
                self.bound.pop();
                whole
            }
            Form::Message(id, body) if let Some(constructor) = self.context.message(*id) => {
                let signature = self.context.unknown(&self.bound, &Ty::Int);
                constructor.build([&self.term(body), &signature])
            }
            Form::Message(..) | Form::Closure(..) | Form::Partial(..) => {
                self.context.unknown(&self.bound, &value.ty)
            }
        }
    }

    /// The components of a tuple or record.
    pub(crate) fn components(&mut self, value: &Value<'a>) -> Rc<[Value<'a>]> {
        if let Form::Tuple(parts) = &value.form {
            return parts.clone();
        }
        let whole = self.term(value);
        let tuple = &self.context.constructors(&value.ty)[0];
        let fields = tuple.fields.iter().enumerate();
        fields.map(|(at, ty)| Value::term(ty, tuple.field(at, &whole))).collect()
    }

    /// The generators of a list or bag. Their variables are none of those in scope.
    pub(crate) fn generators(&mut self, value: &Value<'a>) -> Vec<Generator<'a>> {
        let captures = |generator: &Generator<'_>| {
            generator.variables.iter().any(|it| self.bound.contains(it))
        };
        if let Form::Elements(all) = &value.form
            && !all.iter().any(captures)
        {
            return all.clone();
        }
        let ty = value.ty.element().expect("only lists and bags have elements");
        let element = self.context.variable("element", ty);
        let guard = match &value.form {
            // The generators' variables shadow those in scope that have the same names. The outer
            // ones are removed here, so that no definition gets the same parameter twice.
            Form::Elements(all) => {
                let outer = self.bound.clone();
                let hidden =
                    |it: &Variable| all.iter().any(|generator| generator.variables.contains(it));
                self.bound.retain(|it| !hidden(it));
                let guard = self.contains(value, &element.name);
                self.bound = outer;
                guard
            }
            _ => {
                let whole = self.term(value);
                self.context.member(&value.ty, &whole, &element.name)
            }
        };
        vec![Generator {
            guard,
            element: Value::term(ty, element.name.clone()),
            variables: vec![element],
            is_once: self.group(value).is_some() || self.is_distinct(value),
        }]
    }

    /// Whether a value is a parameter that is assumed to list no value twice. In a refinement, an
    /// action would happen twice for such a value.
    fn is_distinct(&self, value: &Value<'a>) -> bool {
        let is_parameter =
            matches!(&value.form, Form::Term(term) if self.context.collections.contains(term));
        is_parameter && self.context.has_refinement()
    }

    /// The term of a value, if it is a group.
    fn group<'v>(&self, value: &'v Value<'a>) -> Option<&'v Term> {
        match &value.form {
            Form::Term(term) if self.context.groups.contains(term) => Some(term),
            _ => None,
        }
    }

    /// The number of the elements of a list or bag.
    pub(crate) fn length(&mut self, value: &Value<'a>) -> Term {
        if let Some(group) = self.group(value) {
            return group_size(self.context, &value.ty, group);
        }
        let generators = self.generators(value);
        if generators.iter().any(|generator| !generator.is_once || generator.variables.len() > 1) {
            let whole = Value::term(&value.ty, self.term(value));
            return Term::apply("abs", [&self.opaque("length", &[whole], &Ty::Int)]);
        }
        let lengths = generators.iter().map(|generator| match &generator.variables[..] {
            [] => generator.guard.choose(&Term::int(1), &Term::int(0)),
            [variable, ..] => count(self.context, &self.bound, variable, &generator.guard, None),
        });
        lengths.reduce(|sum, next| sum.plus(&next)).unwrap_or_else(|| Term::int(0))
    }

    /// Whether a list or bag has an element that is identical to a term.
    pub(crate) fn contains(&mut self, value: &Value<'a>, sought: &Term) -> Term {
        if let Form::Term(whole) = &value.form {
            return self.context.member(&value.ty, whole, sought);
        }
        let mut ways = Vec::new();
        for Generator { variables, guard, element, .. } in self.generators(value) {
            let outer = self.bound.len();
            self.bound.extend(variables.iter().cloned());
            ways.push(Term::exists(&variables, &guard.and(&self.term(&element).equals(sought))));
            self.bound.truncate(outer);
        }
        Term::any(ways)
    }

    /// Whether two values are equal.
    pub(crate) fn equal(&mut self, one: &Value<'a>, other: &Value<'a>) -> Term {
        let one = Value::term(&one.ty, self.term(one));
        let other = Value::term(&other.ty, self.term(other));
        let identical = self.term(&one).equals(&self.term(&other));
        match self.context.equality_is_identity(&one.ty) {
            true => identical,
            false => identical.or(&self.opaque("equal", &[one, other], &Ty::Bool)),
        }
    }

    /// One of two values, chosen by a condition.
    pub(crate) fn choose(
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
                Form::Tuple(both.map(|(yes, no)| self.choose(condition, yes, no)).collect())
            }
            (Form::Elements(_), Form::Elements(_)) => {
                let these = self.generators(yes);
                let those = self.generators(no);
                let guarded = |generator: &Generator<'a>, condition: &Term| Generator {
                    guard: condition.and(&generator.guard),
                    ..generator.clone()
                };
                let these = these.iter().map(|generator| guarded(generator, condition));
                let those = those.iter().map(|generator| guarded(generator, &condition.not()));
                Form::Elements(these.chain(those).collect())
            }
            _ => {
                let term = condition.choose(&self.term(yes), &self.term(no));
                return self.value(&yes.ty, term);
            }
        };
        Value { ty: yes.ty.clone(), form }
    }
}

/// A part of a value.
pub(crate) struct Part {
    /// Whether the value has it.
    pub(crate) guard: Term,
    pub(crate) term: Term,
}

/// The parts of a value that have the `wanted` type, outside of collections.
pub(crate) fn parts(context: &mut Context<'_>, ty: &Ty, whole: &Term, wanted: &Ty) -> Vec<Part> {
    if ty == wanted {
        return vec![Part { guard: Term::new(true), term: whole.clone() }];
    }
    if ty.element().is_some() {
        return Vec::new();
    }
    let constructors = context.constructors(ty);
    let mut found = Vec::new();
    for constructor in &constructors {
        let test = if constructors.len() == 1 { Term::new(true) } else { constructor.test(whole) };
        for (at, ty) in constructor.fields.iter().enumerate() {
            let inner = parts(context, ty, &constructor.field(at, whole), wanted).into_iter();
            found.extend(inner.map(|part| Part { guard: test.and(&part.guard), ..part }));
        }
    }
    found
}
