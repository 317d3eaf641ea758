//! Converts values of the interpreter to SMT terms.

use std::collections::BTreeMap;

use evc_ir::Ty;
use evc_runtime::{Loc, Value};

use crate::logic::context::{Context, map_entry_type};
use crate::logic::term::Term;
use crate::logic::value::Scope;

/// The constants for the values whose sorts have no structure.
#[derive(Default)]
pub(super) struct Literals(BTreeMap<Ty, BTreeMap<Value, Term>>);

impl Literals {
    pub(super) fn location_term(&mut self, context: &mut Context<'_>, loc: Loc) -> Term {
        self.value_term(context, &Ty::Loc, &Value::Loc(loc))
    }

    /// Returns the term for the interpreter's `value` of type `ty`. A value whose sort has no
    /// structure gets a constant of its own.
    pub(super) fn value_term(&mut self, context: &mut Context<'_>, ty: &Ty, value: &Value) -> Term {
        let constructors = context.constructors(ty);
        let mut build = |label: &str, fields: &[Value]| {
            let own = constructors.iter().find(|own| own.label == label).expect("it has the type");
            let fields = own.fields.iter().zip(fields);
            own.build(
                &fields.map(|(ty, field)| self.value_term(context, ty, field)).collect::<Vec<_>>(),
            )
        };
        match (ty, value) {
            (Ty::Bool, Value::Bool(value)) => Term::new(value),
            (Ty::Int, Value::Int(value)) => Term::int(*value),
            (Ty::Str, Value::Str(text)) => context.intern_text(text),
            (Ty::Tok, Value::Tok(text)) => context.intern_text(text.as_str()),
            (Ty::Unit, _) => build("", &[]),
            // If the last component of a tuple type is itself a tuple, the interpreter's value is
            // flat, so regroup it.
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
                let [nil, cons] = context.list_constructors(ty);
                let prepend =
                    |rest: Term, own| cons.build([&self.value_term(context, element, own), &rest]);
                all.iter().rev().fold(nil.build([]), prepend)
            }
            (Ty::Map(from, to), Value::Map(map)) if context.equality_is_identity(from) => {
                let absent =
                    self.value_term(context, &map_entry_type(to), &Value::Inr(Value::Unit.into()));
                let empty = Term::constant_array(&context.sort_of(ty), &absent);
                map.iter().fold(empty, |rest, (key, value)| {
                    let found = self.value_term(
                        context,
                        &map_entry_type(to),
                        &Value::Inl(value.clone().into()),
                    );
                    Term::apply("store", [&rest, &self.value_term(context, from, key), &found])
                })
            }
            _ => {
                let known = self.0.entry(ty.clone()).or_default().entry(value.clone());
                known.or_insert_with(|| context.fresh_unknown(&[], ty)).clone()
            }
        }
    }

    /// Returns the facts that the parameters have these `values`, and that all constants are
    /// distinct. A function parameter is specified only at the locations.
    pub(super) fn background_facts(mut self, context: &mut Context<'_>, values: &[Value]) -> Term {
        let mut facts = Vec::new();
        let params = || context.system.params.iter().zip(values).enumerate();
        let (functions, data): (Vec<_>, Vec<_>) =
            params().partition(|(_, (param, _))| matches!(param.ty, Ty::Function(..)));
        for (index, (param, value)) in data {
            let named = Scope { context, bound: Vec::new() }.parameter_term(index, &param.ty);
            facts.push(named.equals(&self.value_term(context, &param.ty, value)));
        }
        for (index, (param, value)) in functions {
            let (Ty::Function(from, to), Value::Function(function)) = (&param.ty, value) else {
                panic!("a function is the value of `{}`", param.name);
            };
            let named = Scope { context, bound: Vec::new() }.parameter_term(index, &param.ty);
            let apply = context.operation_symbol("apply", &[&param.ty, from], to);
            if !to.is_data() {
                continue;
            }
            let arguments = self.0.get(from).cloned().unwrap_or_default();
            for (argument, term) in arguments {
                // A function may be undefined for a client.
                if let Ok(result) = function.call(argument) {
                    let result = self.value_term(context, to, &result);
                    facts.push(Term::apply(&apply, [&named, &term]).equals(&result));
                }
            }
        }
        let several = self.0.values().filter(|constants| constants.len() > 1);
        facts.extend(several.map(|constants| Term::apply("distinct", constants.values())));
        Term::all(facts)
    }
}
