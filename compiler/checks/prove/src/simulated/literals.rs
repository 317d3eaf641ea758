//! The terms for values of the interpreter.

use std::collections::BTreeMap;

use evc_ir::Ty;
use evc_runtime::{Loc, Value};

use crate::context::{Context, entry};
use crate::term::Term;
use crate::value::Scope;

/// The constants for the values whose sorts have no structure.
#[derive(Default)]
pub(super) struct Literals(BTreeMap<Ty, BTreeMap<Value, Term>>);

impl Literals {
    pub(super) fn location(&mut self, context: &mut Context<'_>, loc: Loc) -> Term {
        self.term(context, &Ty::Loc, &Value::Loc(loc))
    }

    pub(super) fn term(&mut self, context: &mut Context<'_>, ty: &Ty, value: &Value) -> Term {
        let constructors = context.constructors(ty);
        let mut build = |label: &str, fields: &[Value]| {
            let own = constructors.iter().find(|own| own.label == label).expect("it has the type");
            let fields = own.fields.iter().zip(fields);
            own.build(&fields.map(|(ty, field)| self.term(context, ty, field)).collect::<Vec<_>>())
        };
        match (ty, value) {
            (Ty::Bool, Value::Bool(value)) => Term::new(value),
            (Ty::Int, Value::Int(value)) => Term::int(*value),
            (Ty::Str, Value::Str(text)) => context.text(text),
            (Ty::Tok, Value::Tok(text)) => context.text(text.as_str()),
            (Ty::Unit, _) => build("", &[]),
            // Values are flat where the last component of a type may be a tuple.
            (Ty::Tuple(types), Value::Tuple(parts)) if parts.len() > types.len() => {
                let (leading, last) = parts.split_at(types.len() - 1);
                build("", &[leading, &[Value::Tuple(last.into())]].concat())
            }
            (Ty::Tuple(_), Value::Tuple(parts)) => build("", parts),
            (Ty::Record(..), Value::Record(record)) => build("", record.values()),
            (Ty::Sum(..), Value::Inl(inner)) => build("inl", &[(**inner).clone()]),
            (Ty::Sum(..), Value::Inr(inner)) => build("inr", &[(**inner).clone()]),
            (Ty::Named(_), Value::Data(label, inner)) if !constructors.is_empty() => {
                build(label.as_str(), &[(**inner).clone()])
            }
            (Ty::List(element) | Ty::Bag(element), Value::List(all) | Value::Bag(all)) => {
                let [nil, cons] = context.list(ty);
                let prepend =
                    |rest: Term, own| cons.build([&self.term(context, element, own), &rest]);
                all.iter().rev().fold(nil.build([]), prepend)
            }
            (Ty::Map(from, to), Value::Map(map)) if context.equality_is_identity(from) => {
                let absent = self.term(context, &entry(to), &Value::Inr(Value::Unit.into()));
                let empty = Term::constant_array(&context.sort(ty), &absent);
                map.iter().fold(empty, |rest, (key, value)| {
                    let found = self.term(context, &entry(to), &Value::Inl(value.clone().into()));
                    Term::apply("store", [&rest, &self.term(context, from, key), &found])
                })
            }
            _ => {
                let known = self.0.entry(ty.clone()).or_default().entry(value.clone());
                known.or_insert_with(|| context.unknown(&[], ty)).clone()
            }
        }
    }

    /// The facts that the parameters have some values, and that all constants differ. A function
    /// is known only of the locations.
    pub(super) fn background(mut self, context: &mut Context<'_>, values: &[Value]) -> Term {
        let mut facts = Vec::new();
        let params = || context.system.params.iter().zip(values).enumerate();
        let (functions, data): (Vec<_>, Vec<_>) =
            params().partition(|(_, (param, _))| matches!(param.ty, Ty::Function(..)));
        for (index, (param, value)) in data {
            let named = Scope { context, bound: Vec::new() }.parameter(index, &param.ty);
            facts.push(named.equals(&self.term(context, &param.ty, value)));
        }
        for (index, (param, value)) in functions {
            let (Ty::Function(from, to), Value::Function(function)) = (&param.ty, value) else {
                panic!("a function is the value of `{}`", param.name);
            };
            let named = Scope { context, bound: Vec::new() }.parameter(index, &param.ty);
            let apply = context.operation("apply", &[&param.ty, from], to);
            let arguments = self.0.get(from).filter(|_| to.is_data()).cloned().unwrap_or_default();
            for (argument, term) in arguments {
                // A function may be undefined for a client.
                if let Ok(result) = function.call(argument) {
                    let result = self.term(context, to, &result);
                    facts.push(Term::apply(&apply, [&named, &term]).equals(&result));
                }
            }
        }
        let several = self.0.values().filter(|constants| constants.len() > 1);
        facts.extend(several.map(|constants| Term::apply("distinct", constants.values())));
        Term::all(facts)
    }
}
