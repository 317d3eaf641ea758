//! Calls of functions. A call is replaced by the body of its function, unless the function is
//! recursive.

use evc_ir::{Expr, ExprKind, FunctionId, LocalId, Ty};

use super::Evaluation;
use crate::logic::context::Recursive;
use crate::logic::postcondition::Postcondition;
use crate::logic::symbols::AxiomGroup;
use crate::logic::term::{Term, Variable, variable_names};
use crate::logic::triggers;
use crate::logic::value::{Form, Locals, Scope, Value};

/// The maximum number of calls that one evaluation inlines.
const CALLS_MAX: usize = 2000;

/// A recursive function whose body is being evaluated on symbolic parameters.
#[derive(Clone)]
pub(super) struct Equation {
    function: FunctionId,
    params: Vec<Variable>,
    /// The symbols for its recursive calls: the first for calls that decrease a natural number, and
    /// the second for all others.
    symbols: [String; 2],
}

impl<'a> Evaluation<'_, 'a> {
    /// Evaluates a call of the system's function `id` with `args`. The body is inlined unless the
    /// function is recursive.
    pub(crate) fn invoke_function(&mut self, id: FunctionId, args: Vec<Value<'a>>) -> Value<'a> {
        let system = self.scope.context.system;
        let body = &system[id].body;
        self.calls += 1;
        if self.calls > CALLS_MAX {
            return self.abstract_as_unknown(body);
        }
        if !self.scope.context.recursion.may_recurse(id) {
            return self.eval_with_locals((0..).map(LocalId).zip(args).collect(), body);
        }
        let args: Vec<Term> = args.iter().map(|arg| self.scope.term_of(arg)).collect();
        let term = match self.equations.iter().find(|equation| equation.function == id) {
            Some(Equation { params, symbols, .. }) => {
                self.recurring.insert(id);
                let [smaller, other] = symbols.each_ref().map(|symbol| Term::apply(symbol, &args));
                decrease_condition(params, &args).if_then_else(&smaller, &other)
            }
            None => Term::apply(self.recursive_symbol(id), &args),
        };
        self.scope.value_from_term(&body.ty, term)
    }

    /// Returns the SMT symbol for the recursive function `id`, declaring it on first use. If the
    /// function is a predicate, or only claims call it, its defining equation becomes an axiom of
    /// the symbol.
    ///
    /// The equation of a function that does not terminate may be contradictory. So the equation
    /// calls the function itself only where a natural number gets smaller, and an unknown function
    /// elsewhere.
    fn recursive_symbol(&mut self, id: FunctionId) -> String {
        let context = &mut *self.scope.context;
        if let Some(known) = context.recursive.get(&id) {
            return known.symbol.clone();
        }
        let function = &context.system[id];
        let result = &function.body.ty;
        let locals = function.locals[..function.params].iter();
        let params: Vec<Variable> =
            locals.map(|local| context.fresh_variable("param", &local.ty)).collect();
        let [symbol, other, inner] =
            [(); 3].map(|()| context.declare_skolem(&function.name, &params, result));
        let state_reads = context.state_reads;
        let (body, is_closed) =
            self.eval_recursive_body(id, &params, [inner.clone(), inner.clone()]);
        let has_equation = is_closed && (*result == Ty::Bool || self.scope.context.has_all_code);
        let call = Term::apply(&symbol, variable_names(&params));
        let equation = has_equation.then(|| {
            let (unfolded, _) =
                self.eval_recursive_body(id, &params, [symbol.clone(), other.clone()]);
            match result {
                Ty::Bool => self.add_predicate_equation(&symbol, &params, &unfolded),
                _ => self.add_unfold_once_equation(id, &symbol, &params, other),
            }
            call.equals(&unfolded)
        });
        let context = &mut *self.scope.context;
        if !has_equation {
            context.symbols.mark_abstracted(&symbol, function.span);
        }
        if context.state_reads == state_reads && is_closed {
            let same = params.iter().find(|param| param.ty == *result);
            let recursive = Recursive {
                name: function.name.clone(),
                symbol: symbol.clone(),
                default: same
                    .map_or_else(|| context.default_value(result), |param| param.name.clone()),
                params,
                result: result.clone(),
                inner,
                body,
                equation,
            };
            // A likely contract: an integer result is at least the first integer argument, or else
            // 0. Many functions search upward from an argument, or count.
            if *result == Ty::Int {
                let value = context.fresh_variable("result", result);
                let grows = recursive.default.at_most(&value.name);
                let contract = Postcondition::from_formula(value, grows)
                    .contract_by_recursion(context, &recursive);
                context.contracts.push(contract);
            }
            context.recursive.insert(id, recursive);
        }
        symbol
    }

    /// Adds the equation of a recursive predicate twice: with the call as its only trigger, and as
    /// clauses with explicit triggers.
    fn add_predicate_equation(&mut self, symbol: &str, params: &[Variable], body: &Term) {
        let context = &mut *self.scope.context;
        let call = Term::apply(symbol, variable_names(params));
        let equation = Term::forall_with_trigger(params, &[&call], &call.equals(body));
        context.symbols.add_optional_axiom(symbol, AxiomGroup::Equation, equation);
        let clauses = triggers::definition_axiom(context, params, &call, body);
        context.symbols.add_optional_axiom(symbol, AxiomGroup::Clauses, clauses);
    }

    /// Adds the defining equation of a recursive function that is not a predicate. The body calls a
    /// synonym without an equation, so the solver unfolds each call only once (Amin, Leino and
    /// Rompf 2014, "Computing with an SMT solver").
    fn add_unfold_once_equation(
        &mut self,
        id: FunctionId,
        symbol: &str,
        params: &[Variable],
        other: String,
    ) {
        let function = &self.scope.context.system[id];
        let synonym = self.scope.context.declare_skolem(&function.name, params, &function.body.ty);
        let [call, same] = [symbol, &synonym].map(|it| Term::apply(it, variable_names(params)));
        let (body, _) = self.eval_recursive_body(id, params, [synonym, other]);
        let equation = Term::forall_with_trigger(
            params,
            &[&call],
            &call.equals(&same).and(&call.equals(&body)),
        );
        self.scope.context.symbols.add_optional_axiom(symbol, AxiomGroup::Unfolding, equation);
    }

    /// Evaluates the body of the recursive function `id`, using the given
    /// [symbols](Equation::symbols) for its own calls. Also returns whether the body is closed. In
    /// a mutual recursion it is not, because it contains the variables of the outer function.
    fn eval_recursive_body(
        &mut self,
        id: FunctionId,
        params: &[Variable],
        symbols: [String; 2],
    ) -> (Term, bool) {
        let context = &mut *self.scope.context;
        let function = &context.system[id];
        let mut inner = Evaluation::new(Scope { context, bound: params.to_vec() }, None);
        inner.equations.clone_from(&self.equations);
        inner.equations.push(Equation { function: id, params: params.to_vec(), symbols });
        let args = params.iter().map(|param| Value::from_term(&param.ty, param.name.clone()));
        inner.locals = (0..).map(LocalId).zip(args).collect();
        let body = inner.eval_to_term(&function.body);
        let recurring = inner.recurring;
        let is_closed = self.equations.iter().all(|outer| !recurring.contains(&outer.function));
        self.recurring.extend(recurring);
        (body, is_closed)
    }

    /// Evaluates the call of a function value.
    pub(super) fn eval_call(
        &mut self,
        whole: &'a Expr,
        function: &'a Expr,
        arg: &'a Expr,
    ) -> Value<'a> {
        let function = self.eval_expr(function);
        let arg = self.eval_expr(arg);
        self.apply_function_value(whole, function, arg)
    }

    /// Applies a function value to an argument. `whole` is the expression of the call.
    pub(super) fn apply_function_value(
        &mut self,
        whole: &Expr,
        function: Value<'a>,
        arg: Value<'a>,
    ) -> Value<'a> {
        let Ty::Function(_, ty) = function.ty.clone() else { panic!("only functions are applied") };
        let ty = &*ty;
        self.calls += 1;
        let term = match &function.form {
            Form::Closure(..) if self.calls > CALLS_MAX => {
                return self.abstract_as_unknown(&Expr::new(
                    ExprKind::Unit,
                    ty.clone(),
                    whole.span,
                ));
            }
            Form::Closure(pat, body, locals) => {
                let outer = std::mem::replace(&mut self.locals, (**locals).clone());
                self.bind_pattern(pat, arg);
                let locals = std::mem::replace(&mut self.locals, outer);
                return self.eval_with_locals(locals, body);
            }
            Form::Partial(interpretation, earlier) => {
                let args = [&earlier[..], &[self.scope.term_of(&arg)]].concat();
                return self.apply_intrinsic(interpretation.clone(), args, ty);
            }
            _ => self.scope.apply_uninterpreted("apply", &[function, arg], ty),
        };
        self.scope.value_from_term(ty, term)
    }

    /// Evaluates `body` with `locals` in place of the current local variables.
    fn eval_with_locals(&mut self, locals: Locals<'a>, body: &'a Expr) -> Value<'a> {
        let outer = std::mem::replace(&mut self.locals, locals);
        let result = self.eval_expr(body);
        self.locals = outer;
        result
    }
}

/// Returns the formula that a recursive call decreases: the argument for the first integer
/// parameter is a natural number smaller than that parameter.
fn decrease_condition(params: &[Variable], args: &[Term]) -> Term {
    match params.iter().zip(args).find(|(param, _)| param.ty == Ty::Int) {
        Some((param, arg)) => Term::int(0).at_most(arg).and(&arg.less(&param.name)),
        None => Term::new(false),
    }
}
