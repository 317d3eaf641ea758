//! The evaluation of intrinsics.

use evc_ir::{FunctionId, Ty};

use super::Evaluation;
use crate::logic::context::{InstanceSet, Interpretation};
use crate::logic::counting::{Sets, subset_formula};
use crate::logic::term::{Term, Variable, variable_names};
use crate::logic::value::{Form, Generator, Scope, Value};

impl<'a> Evaluation<'_, 'a> {
    /// Applies an intrinsic to `args`. With too few arguments, the result is a partial application.
    pub(super) fn apply_intrinsic(
        &mut self,
        interpretation: Interpretation,
        args: Vec<Term>,
        ty: &Ty,
    ) -> Value<'a> {
        let context = &mut *self.scope.context;
        let term = match (&interpretation, &args[..]) {
            (Interpretation::Decider, [a, b]) => Term::apply("=", [a, b]),
            (Interpretation::StateDependent { symbol, arity }, _) if args.len() == *arity => {
                context.state_reads += 1;
                let term = Term::apply(symbol, &args);
                if ty.components().is_some() {
                    return self.split_into_fields(ty, &term);
                }
                term
            }
            (Interpretation::Rigid(symbol), [_]) => Term::apply(symbol, &args),
            (Interpretation::Instances(instance_set), []) => {
                context.state_reads += 1;
                return self.instance_records(instance_set, ty);
            }
            (Interpretation::Refined(id), _) if !matches!(ty, Ty::Function(..)) => {
                return self.invoke_refined_function(*id, args);
            }
            (Interpretation::SubsetSize, [set]) => Sets::for_locations(context).size_term(set),
            (Interpretation::SubsetHas, [loc, set]) => {
                Sets::for_locations(context).contains_term(set, loc)
            }
            (Interpretation::IsSubset, [set, group]) => subset_formula(context, set, group),
            _ => return Value { ty: ty.clone(), form: Form::Partial(interpretation, args) },
        };
        self.scope.value_from_term(ty, term)
    }

    /// Splits the state `whole` into one term for each field, recursively. This yields the frame
    /// condition for free: a field that a step does not change has the same term after the step, so
    /// lemmas about that field need no query.
    fn split_into_fields(&mut self, ty: &Ty, whole: &Term) -> Value<'a> {
        let Some(types) = ty.components() else {
            return self.scope.value_from_term(ty, whole.clone());
        };
        let tuple = self.scope.context.constructors(ty).remove(0).symbol;
        let field = |(at, ty)| {
            let selector = Term::new(format_args!("{tuple}.{at}"));
            let field = whole.push_selector(&selector, &mut self.scope.context.symbols);
            self.split_into_fields(ty, &field)
        };
        Value { ty: ty.clone(), form: Form::Tuple(types.iter().enumerate().map(field).collect()) }
    }

    /// Evaluates a call of the function `id` of the refined system.
    fn invoke_refined_function(&mut self, id: FunctionId, args: Vec<Term>) -> Value<'a> {
        let context = &mut *self.scope.context;
        context.exchange_systems();
        let locals = context.system[id].locals.iter();
        let args = locals.zip(args).map(|(local, arg)| Value::from_term(&local.ty, arg)).collect();
        let bound = self.scope.bound.clone();
        let result = Evaluation::new(Scope { context, bound }, None).invoke_function(id, args);
        context.exchange_systems();
        result
    }

    /// Returns the symbolic bag with one record for each spawned instance in `instance_set`.
    fn instance_records(&mut self, instance_set: &InstanceSet, ty: &Ty) -> Value<'a> {
        let context = &mut *self.scope.context;
        let variables: Vec<Variable> =
            instance_set.key.iter().map(|ty| context.fresh_variable("instance", ty)).collect();
        let record = ty.element_type().expect("the instances are a bag");
        let types = record.components().expect("an instance is a record");
        let field =
            |(symbol, ty)| Value::from_term(ty, Term::apply(symbol, variable_names(&variables)));
        let form = Form::Tuple(instance_set.fields.iter().zip(types).map(field).collect());
        let instances = Generator {
            guard: Term::apply(&instance_set.spawned, variable_names(&variables)),
            element: Value { ty: record.clone(), form },
            variables,
            is_once: true,
        };
        Value { ty: ty.clone(), form: Form::Elements(vec![instances]) }
    }
}
