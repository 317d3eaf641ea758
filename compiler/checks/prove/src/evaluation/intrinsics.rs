//! The evaluation of intrinsics.

use evc_ir::{FunctionId, Ty};

use super::Evaluation;
use crate::context::{InstanceSet, Interpretation};
use crate::counting::{Sets, is_subset};
use crate::term::{Term, Variable, names};
use crate::value::{Form, Generator, Scope, Value};

impl<'a> Evaluation<'_, 'a> {
    /// Applies an intrinsic to `args`. With too few arguments, the result is a partial application.
    pub(super) fn intrinsic(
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
                    return self.field_by_field(ty, &term);
                }
                term
            }
            (Interpretation::Rigid(symbol), [_]) => Term::apply(symbol, &args),
            (Interpretation::Instances(instance_set), []) => {
                context.state_reads += 1;
                return self.instances(instance_set, ty);
            }
            (Interpretation::Refined(id), _) if !matches!(ty, Ty::Function(..)) => {
                return self.refined(*id, args);
            }
            (Interpretation::SubsetSize, [set]) => Sets::of_locations(context).size(set),
            (Interpretation::SubsetHas, [loc, set]) => Sets::of_locations(context).has(set, loc),
            (Interpretation::IsSubset, [set, group]) => is_subset(context, set, group),
            _ => return Value { ty: ty.clone(), form: Form::Partial(interpretation, args) },
        };
        self.scope.value(ty, term)
    }

    /// Splits a state into a term for each field. That gives the frame condition for free: a field
    /// that a step leaves alone has the same term after it, so lemmas about that field need no
    /// query.
    fn field_by_field(&mut self, ty: &Ty, whole: &Term) -> Value<'a> {
        let Some(types) = ty.components() else { return self.scope.value(ty, whole.clone()) };
        let tuple = self.scope.context.constructors(ty).remove(0).symbol;
        let field = |(at, ty)| {
            let selector = Term::new(format_args!("{tuple}.{at}"));
            let field = whole.selected(&selector, &mut self.scope.context.symbols);
            self.field_by_field(ty, &field)
        };
        Value { ty: ty.clone(), form: Form::Tuple(types.iter().enumerate().map(field).collect()) }
    }

    /// The result of a function of the refined system.
    fn refined(&mut self, id: FunctionId, args: Vec<Term>) -> Value<'a> {
        let context = &mut *self.scope.context;
        context.exchange_systems();
        let locals = context.system[id].locals.iter();
        let args = locals.zip(args).map(|(local, arg)| Value::term(&local.ty, arg)).collect();
        let bound = self.scope.bound.clone();
        let result = Evaluation::new(Scope { context, bound }, None).invoke(id, args);
        context.exchange_systems();
        result
    }

    /// The bag of the records that describe the instances of a machine.
    fn instances(&mut self, instance_set: &InstanceSet, ty: &Ty) -> Value<'a> {
        let context = &mut *self.scope.context;
        let variables: Vec<Variable> =
            instance_set.key.iter().map(|ty| context.variable("instance", ty)).collect();
        let record = ty.element().expect("the instances are a bag");
        let types = record.components().expect("an instance is a record");
        let field = |(symbol, ty)| Value::term(ty, Term::apply(symbol, names(&variables)));
        let form = Form::Tuple(instance_set.fields.iter().zip(types).map(field).collect());
        let instances = Generator {
            guard: Term::apply(&instance_set.spawned, names(&variables)),
            element: Value { ty: record.clone(), form },
            variables,
            is_once: true,
        };
        Value { ty: ty.clone(), form: Form::Elements(vec![instances]) }
    }
}
