//! Calls of functions. A call is replaced by the body of its function, unless the function is
//! recursive.

use evc_ir::{Expr, ExprKind, FunctionId, LocalId, Ty};

use super::Evaluation;
use crate::postcondition;
use crate::script::Recursive;
use crate::symbols::Costly;
use crate::term::{Term, Variable, names};
use crate::triggers;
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
            return known.symbols[0].clone();
        }
        let function = &script.system[id];
        let result = &function.body.ty;
        let locals = function.locals[..function.params].iter();
        let params: Vec<Variable> =
            locals.map(|local| script.variable("param", &local.ty)).collect();
        let symbols = [(); 2].map(|()| script.skolem(&function.name, &params, result));
        let [symbol, _] = symbols.clone();
        let momentary_uses = script.momentary_uses;

        let mut inner = Evaluation::new(Scope { script, bound: params.clone() }, None);
        inner.equations.clone_from(&self.equations);
        inner.equations.push(Equation {
            function: id,
            params: params.clone(),
            symbols: symbols.clone(),
        });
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
            let clauses = triggers::definition(script, &params, &call, &body);
            script.symbols.costly(&symbol, Costly::Clauses, clauses);
        } else {
            script.symbols.unexplained(&symbol, function.span);
        }
        if script.momentary_uses == momentary_uses && is_closed {
            let name = function.name.clone();
            let same = params.iter().find(|param| param.ty == *result);
            let default = same.map_or_else(|| script.empty(result), |param| param.name.clone());
            let recursive =
                Recursive { name, symbols, params, result: result.clone(), body, default };
            // A number is often searched upward from an argument, or counted from 0.
            if *result == Ty::Int {
                let value = script.variable("result", result);
                let grows = recursive.default.at_most(&value.name);
                let contract = postcondition::contract(script, &recursive, &value, &grows);
                script.contracts.push(contract);
            }
            script.recursive.insert(id, recursive);
        }
        symbol
    }

    /// The result of a function that is a value.
    pub(super) fn call(&mut self, whole: &'a Expr, function: &'a Expr, arg: &'a Expr) -> Value<'a> {
        let function = self.expr(function);
        let arg = self.expr(arg);
        self.apply(whole, function, arg)
    }

    /// The result of a function for an argument, in an expression.
    pub(super) fn apply(&mut self, whole: &Expr, function: Value<'a>, arg: Value<'a>) -> Value<'a> {
        let Ty::Function(_, ty) = function.ty.clone() else { panic!("only functions are applied") };
        let ty = &*ty;
        self.calls += 1;
        let term = match &function.form {
            Form::Closure(..) if self.calls > CALLS_MAX => {
                return self.unexplained(&Expr::new(ExprKind::Unit, ty.clone(), whole.span));
            }
            Form::Closure(pat, body, locals) => {
                let outer = std::mem::replace(&mut self.locals, (**locals).clone());
                self.bind(pat, arg);
                let locals = std::mem::replace(&mut self.locals, outer);
                return self.with(locals, body);
            }
            Form::Partial(meaning, earlier) => {
                let args = [&earlier[..], &[self.scope.term(&arg)]].concat();
                return self.word(meaning.clone(), args, ty);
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
