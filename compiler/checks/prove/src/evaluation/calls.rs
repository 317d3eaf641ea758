//! Calls of functions. A call is replaced by the body of its function, unless the function is
//! recursive.

use evc_ir::{Expr, FunctionId, LocalId, Ty};

use super::Evaluation;
use crate::symbols::Costly;
use crate::term::{Term, Variable, names};
use crate::value::{Form, Locals, Scope, Value};

/// The maximum number of calls that one evaluation replaces by the bodies of their functions.
const CALLS_MAX: usize = 2000;

/// A recursive function whose body is being evaluated for all arguments.
#[derive(Clone)]
pub(super) struct Equation {
    function: FunctionId,
    params: Vec<Variable>,
    /// Its symbol, and another one for the calls that are not known to terminate.
    symbols: [String; 2],
}

impl<'a> Evaluation<'_, 'a> {
    /// The result of a function of the system.
    pub(crate) fn invoke(&mut self, id: FunctionId, args: Vec<Value<'a>>) -> Value<'a> {
        let system = self.scope.script.system;
        let body = &system[id].body;
        self.calls += 1;
        if self.calls > CALLS_MAX {
            return self.unexplained(body);
        }
        if !self.scope.script.recursion.recurs(id) {
            return self.with((0..).map(LocalId).zip(args).collect(), body);
        }
        let args: Vec<Term> = args.iter().map(|arg| self.scope.term(arg)).collect();
        let term = match self.equations.iter().find(|equation| equation.function == id) {
            Some(Equation { params, symbols, .. }) => {
                let [smaller, other] = symbols.each_ref().map(|symbol| Term::apply(symbol, &args));
                descends(params, &args).choose(&smaller, &other)
            }
            None => Term::apply(self.recursive(id), &args),
        };
        self.scope.value(&body.ty, term)
    }

    /// The symbol of a recursive function. If the function is a predicate, the symbol has the
    /// defining equation as an axiom.
    ///
    /// The equation of a function that does not terminate may be contradictory. So the equation
    /// calls the function itself only where a natural number gets smaller, and an unknown function
    /// elsewhere.
    fn recursive(&mut self, id: FunctionId) -> String {
        let script = &mut *self.scope.script;
        if let Some(known) = script.recursive.get(&id) {
            return known.clone();
        }
        let function = &script.system[id];
        let result = &function.body.ty;
        let locals = function.locals[..function.params].iter();
        let params: Vec<Variable> =
            locals.map(|local| script.variable("param", &local.ty)).collect();
        let symbols = [(); 2].map(|()| script.skolem(&function.name, &params, result));
        let [symbol, _] = symbols.clone();
        let changing_uses = script.changing_uses;

        let mut inner = Evaluation::new(Scope { script, bound: params.clone() }, None);
        inner.equations.clone_from(&self.equations);
        inner.equations.push(Equation { function: id, params: params.clone(), symbols });
        let args = params.iter().map(|param| Value::term(&param.ty, param.name.clone()));
        inner.locals = (0..).map(LocalId).zip(args).collect();
        let body = inner.term(&function.body);

        // Inside another recursion, the body has the variables of the outer function.
        let is_closed = self.equations.is_empty();
        if *result == Ty::Bool && is_closed {
            let call = Term::apply(&symbol, names(&params));
            script.symbols.costly(
                &symbol,
                Costly::Equation,
                Term::triggered(&params, &[&call], &call.equals(&body)),
            );
        } else {
            script.symbols.unexplained(&symbol, function.span);
        }
        if script.changing_uses == changing_uses && is_closed {
            script.recursive.insert(id, symbol.clone());
        }
        symbol
    }

    /// The result of a function that is a value.
    pub(super) fn call(&mut self, whole: &'a Expr, function: &'a Expr, arg: &'a Expr) -> Value<'a> {
        let ty = &whole.ty;
        let function = self.expr(function);
        let arg = self.expr(arg);
        self.calls += 1;
        let term = match &function.form {
            Form::Closure(..) if self.calls > CALLS_MAX => return self.unexplained(whole),
            Form::Closure(pat, body, locals) => {
                let outer = std::mem::replace(&mut self.locals, (**locals).clone());
                self.bind(pat, arg);
                let locals = std::mem::replace(&mut self.locals, outer);
                return self.with(locals, body);
            }
            Form::Partial(meaning, earlier) => {
                let args = [&earlier[..], &[self.scope.term(&arg)]].concat();
                if args.len() < meaning.arity {
                    return Value { ty: ty.clone(), form: Form::Partial(meaning.clone(), args) };
                }
                Term::apply(&meaning.symbol, &args)
            }
            _ => self.scope.opaque("apply", &[function, arg], ty),
        };
        self.scope.value(ty, term)
    }

    /// The value of an expression with other local variables.
    fn with(&mut self, locals: Locals<'a>, body: &'a Expr) -> Value<'a> {
        let outer = std::mem::replace(&mut self.locals, locals);
        let result = self.expr(body);
        self.locals = outer;
        result
    }
}

/// Whether the first integer of some arguments is a natural number below the first integer
/// parameter.
fn descends(params: &[Variable], args: &[Term]) -> Term {
    match params.iter().zip(args).find(|(param, _)| param.ty == Ty::Int) {
        Some((param, arg)) => Term::int(0).at_most(arg).and(&arg.less(&param.name)),
        None => Term::new(false),
    }
}
