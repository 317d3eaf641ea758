//! The parameters that have a meaning in the theory, such as the words of proofs.

use evc_ir::{FunctionId, Ty};

use super::Evaluation;
use crate::counting::{Sets, is_subset};
use crate::script::{Meaning, Population};
use crate::term::{Term, Variable, names};
use crate::tree::Tree;
use crate::value::{Form, Generator, Scope, Value};

impl<'a> Evaluation<'_, 'a> {
    /// The value of such a parameter for its first arguments.
    pub(super) fn word(&mut self, meaning: Meaning, args: Vec<Term>, ty: &Ty) -> Value<'a> {
        let script = &mut *self.scope.script;
        let term = match (&meaning, &args[..]) {
            (Meaning::Decider, [a, b]) => Term::apply("=", [a, b]),
            (Meaning::Momentary { symbol, arity }, _) if args.len() == *arity => {
                script.momentary_uses += 1;
                let term = Term::apply(symbol, &args);
                if ty.components().is_some() {
                    return self.field_by_field(ty, &Tree::of(&term));
                }
                term
            }
            (Meaning::Timeless(symbol), [_]) => Term::apply(symbol, &args),
            (Meaning::Instances(population), []) => {
                script.momentary_uses += 1;
                return self.instances(population, ty);
            }
            (Meaning::Refined(id), _) if !matches!(ty, Ty::Function(..)) => {
                return self.refined(*id, args);
            }
            (Meaning::SubsetSize, [set]) => Sets::of_locations(script).size(set),
            (Meaning::SubsetHas, [loc, set]) => Sets::of_locations(script).has(set, loc),
            (Meaning::IsSubset, [set, group]) => is_subset(script, set, group),
            _ => return Value { ty: ty.clone(), form: Form::Partial(meaning, args) },
        };
        self.scope.value(ty, term)
    }

    /// A state whose fields are terms of their own. A field that a step leaves alone has the same
    /// term after it, so lemmas about that field need no argument.
    fn field_by_field(&mut self, ty: &Ty, whole: &Tree) -> Value<'a> {
        let Some(types) = ty.components() else { return self.scope.value(ty, Term::new(whole)) };
        let tuple = self.scope.script.constructors(ty).remove(0).symbol;
        let field = |(at, ty)| {
            let field = whole.selected(&format!("{tuple}.{at}"), &mut self.scope.script.symbols);
            self.field_by_field(ty, &field)
        };
        Value { ty: ty.clone(), form: Form::Tuple(types.iter().enumerate().map(field).collect()) }
    }

    /// The result of a function of the refined system.
    fn refined(&mut self, id: FunctionId, args: Vec<Term>) -> Value<'a> {
        let script = &mut *self.scope.script;
        script.exchange_systems();
        let locals = script.system[id].locals.iter();
        let args = locals.zip(args).map(|(local, arg)| Value::term(&local.ty, arg)).collect();
        let bound = self.scope.bound.clone();
        let result = Evaluation::new(Scope { script, bound }, None).invoke(id, args);
        script.exchange_systems();
        result
    }

    /// The bag of the records that describe the instances of a machine.
    fn instances(&mut self, population: &Population, ty: &Ty) -> Value<'a> {
        let script = &mut *self.scope.script;
        let variables: Vec<Variable> =
            population.key.iter().map(|ty| script.variable("instance", ty)).collect();
        let record = ty.element().expect("the instances are a bag");
        let types = record.components().expect("an instance is a record");
        let field = |(symbol, ty)| Value::term(ty, Term::apply(symbol, names(&variables)));
        let form = Form::Tuple(population.fields.iter().zip(types).map(field).collect());
        let instances = Generator {
            guard: Term::apply(&population.spawned, names(&variables)),
            element: Value { ty: record.clone(), form },
            variables,
            is_once: true,
        };
        Value { ty: ty.clone(), form: Form::Elements(vec![instances]) }
    }
}
