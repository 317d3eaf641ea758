//! Builds the IR functions of the system, which are the functions that are not inlined.
//!
//! Inlining a function lets its computations use what is known at the application. Recursive
//! functions cannot be inlined, and large ones would make the system grow without bounds. So these
//! become functions of the system, one for each combination of their types and fixed values.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_hir::ty::{Con, View};
use evc_hir::{self as hir, DefId, ExprKind};
use evc_ir::{self as ir, Expr, FunctionId, Ty};
use smol_str::{SmolStr, format_smolstr};

use crate::program::builder::ActionBuilder;
use crate::program::capture::{Capture, Target};
use crate::program::key::{FunctionKey, RunTime};
use crate::program::types::contains_class;
use crate::program::value::{Bound, Closure, Env, Operator, OperatorKind, Value};
use crate::{Block, Lowered, Lowering};

/// The maximum size of an inlined function, in expressions, including the functions that it
/// applies.
pub(crate) const WRITTEN_OUT_MAX: u32 = 120;

/// The inlining limit for a function that returns a record with lists or maps. Such a function can
/// update some fields in place only if it is inlined.
const UPDATE_MAX: u32 = 600;

/// The inlining limit for a function that is applied in several places, and either takes and
/// returns plain data or is a [query](Lowering::is_query). Inlining repeats the same code at each
/// place. Other functions of lists or maps are inlined, because only then can they change the lists
/// or maps in place.
const REPEATED_MAX: u32 = 12;

/// The inlining limit for a step that is applied in several places. A step is a function that
/// returns a state and instructions to send. Steps apply each other, so their copies multiply.
const STEP_MAX: u32 = 200;

/// The name of a function in the program, with its documentation.
#[derive(Clone, Copy)]
pub(crate) struct Named<'a> {
    pub(crate) name: &'a SmolStr,
    pub(crate) doc: Option<&'a String>,
    pub(crate) id: hir::FunctionName,
}

/// The minimum size at which a constant is computed by one function instead of being inlined.
const COMPUTED_MIN: u32 = 4;

/// A function of the system.
#[derive(Debug)]
struct Known {
    params: Vec<Ty>,
    result: Ty,
    span: Span,
    /// `None` while its body is being evaluated.
    function: Option<ir::Function>,
}

/// The functions of the system.
#[derive(Debug, Default)]
pub(crate) struct Functions {
    all: Vec<Known>,
    by_key: BTreeMap<FunctionKey, FunctionId>,
    weights: BTreeMap<DefId, u32>,
    step_weights: BTreeMap<DefId, u32>,
    /// The number of references to each definition; empty until it is needed.
    uses: BTreeMap<DefId, u32>,
    /// The definitions that occur in the condition of a record update; `None` until it is needed.
    guards: Option<BTreeSet<DefId>>,
}

impl Functions {
    fn get(&self, id: FunctionId) -> &Known {
        self.all.get(id.index()).expect("an id comes from its own table")
    }

    /// Returns the number of parameters of the function `id`, including those for captured
    /// variables.
    pub fn param_count(&self, id: FunctionId) -> usize {
        self.get(id).params.len()
    }

    /// Returns the type of parameter `index` of the function `id`.
    pub fn param_ty(&self, id: FunctionId, index: usize) -> Ty {
        self.get(id).params.get(index).cloned().unwrap_or(Ty::Unit)
    }

    /// The source location of a function.
    pub fn span(&self, id: FunctionId) -> Span {
        self.get(id).span
    }

    /// The result type of a function.
    pub fn result_ty(&self, id: FunctionId) -> Ty {
        self.get(id).result.clone()
    }

    /// Removes and returns all completed functions.
    pub fn take_all(&mut self) -> Vec<ir::Function> {
        std::mem::take(&mut self.all).into_iter().filter_map(|known| known.function).collect()
    }
}

impl<'a> Lowering<'a> {
    /// Returns whether the definition `id` is a function that is called rather than inlined,
    /// usually because it is too large. Functions with send instructions are inlined unless they
    /// are large steps, because each instruction becomes a statement.
    pub(crate) fn is_called_not_inlined(&mut self, id: DefId, env: &Env<'a>) -> bool {
        let hir = self.hir;
        let (body, params) = hir[id].body.strip_lambdas();
        params > 0
            && match self.keeps_function(id, env) {
                _ if self.is_outlined(id) => true,
                Some(is_kept) => is_kept,
                None if self.has_instructions(id) => self.is_large_step(id),
                None => {
                    !self.passes.inline || self.definition_weight(id) > self.inlining_limit(id, env)
                }
            }
            && !contains_class(&self.lower_type(hir[id].body.ty, env))
            && !matches!(self.hir.types.view(body.ty), View::Con(Con::Prop | Con::Type, _))
    }

    /// Returns whether the type of the definition `id` mentions `Msg`, as send instructions do.
    fn has_instructions(&self, id: DefId) -> bool {
        let sends = |view: View<'_>| matches!(view, View::Con(Con::Msg, _));
        self.hir.types.any_part(self.hir[id].body.ty, &sends)
    }

    /// Returns whether the definition `id`, a function with send instructions, takes only data,
    /// returns a tuple, is used more than once and is larger than `STEP_MAX`.
    fn is_large_step(&mut self, id: DefId) -> bool {
        let mut ty = self.lower_type(self.hir[id].body.ty, &Env::default());
        let mut takes_data = true;
        for _ in 0..self.hir[id].body.strip_lambdas().1 {
            let Ty::Function(from, to) = ty else { return false };
            takes_data &= from.is_data();
            ty = (*to).clone();
        }
        takes_data
            && matches!(ty, Ty::Tuple(_))
            && self.reference_count(id) > 1
            && self.step_weight(id) > STEP_MAX
    }

    /// Returns the size of the step function `id`, including the other step functions that are
    /// inlined into it.
    fn step_weight(&mut self, id: DefId) -> u32 {
        if let Some(weight) = self.functions.step_weights.get(&id) {
            return *weight;
        }
        // Recursive definitions are not inlined.
        self.functions.step_weights.insert(id, 0);
        let mut applied = Vec::new();
        self.hir[id].body.for_each_subexpr(&mut |part| {
            if let ExprKind::Global(other, _) = part.kind {
                applied.push(other);
            }
        });
        let mut weight = self.definition_weight(id);
        for other in applied {
            // `definition_weight` has already counted the small functions.
            let is_large =
                self.has_instructions(other) && self.definition_weight(other) > WRITTEN_OUT_MAX;
            if is_large && !self.is_large_step(other) {
                weight = weight.saturating_add(self.step_weight(other));
            }
        }
        self.functions.step_weights.insert(id, weight);
        weight
    }

    /// Returns whether the constant `id` is computed by one function instead of being inlined. This
    /// holds for a number or boolean that depends on parameters and is read in several places, and
    /// for any outlined data.
    pub(crate) fn is_computed_by_function(&mut self, id: DefId, env: &Env<'a>) -> bool {
        let hir = self.hir;
        if self.is_outlined(id) {
            let ty = self.lower_type(hir[id].body.ty, env);
            return ty.is_data() && !contains_class(&ty);
        }
        let is_library = (id.0 as usize) < self.hir.library;
        let mut depends = false;
        hir[id]
            .body
            .for_each_subexpr(&mut |part| depends |= matches!(part.kind, ExprKind::Param(_)));
        depends
            && !is_library
            && self.passes.inline
            && matches!(self.lower_type(hir[id].body.ty, env), Ty::Int | Ty::Bool)
            && self.definition_weight(id) >= COMPUTED_MIN
            && self.reference_count(id) > 1
    }

    /// Returns the number of references to the definition `id`.
    fn reference_count(&mut self, id: DefId) -> u32 {
        if self.functions.uses.is_empty() {
            let all = self.hir.defs.iter().map(|def| &def.body).chain(&self.hir.main);
            // The classes of a process contain copies of its handlers with the same spans, which
            // count only once.
            let mut places = BTreeSet::new();
            let mut count = |part: &hir::Expr| {
                if let ExprKind::Global(id, _) = part.kind
                    && places.insert((id, part.span, part.ty))
                {
                    *self.functions.uses.entry(id).or_default() += 1;
                }
            };
            for expr in all {
                expr.for_each_subexpr(&mut count);
            }
        }
        self.functions.uses.get(&id).copied().unwrap_or_default()
    }

    /// Returns the maximum size at which the definition `id` is inlined.
    fn inlining_limit(&mut self, id: DefId, env: &Env<'a>) -> u32 {
        let hir = self.hir;
        let repeated = self.reference_count(id) > 1;
        // An initial value that contains a call is computed only where its class is placed. So
        // calling a query there would change what other nodes store.
        let is_initial = !(self.action.at_event || self.action.is_offer || self.action.is_function);
        let mut ty = self.lower_type(hir[id].body.ty, env);
        let mut data = true;
        while let Ty::Function(from, to) = ty {
            data &= from.is_data() && !contains_collection(&from);
            ty = (*to).clone();
        }
        match ty {
            Ty::Record(..) if contains_collection(&ty) => UPDATE_MAX,
            _ if repeated && data && ty.is_data() => REPEATED_MAX,
            _ if repeated && !is_initial && self.is_query(id, env) => REPEATED_MAX,
            _ => WRITTEN_OUT_MAX,
        }
    }

    /// Returns whether the definition `id` is a query: a function of the specification that
    /// computes plain data from records, lists or maps, which it can borrow.
    fn is_query(&mut self, id: DefId, env: &Env<'a>) -> bool {
        let mut ty = self.lower_type(self.hir[id].body.ty, env);
        let mut borrows = false;
        while let Ty::Function(from, to) = ty {
            let is_lent = matches!(*from, Ty::Record(..) | Ty::List(_) | Ty::Map(..));
            if !from.is_data() || (contains_collection(&from) && !is_lent) {
                return false;
            }
            borrows |= contains_collection(&from);
            ty = (*to).clone();
        }
        let is_own = id.0 as usize >= self.hir.library;
        borrows && is_own && ty.is_data() && !contains_collection(&ty) && !self.guards_update(id)
    }

    /// Returns whether the definition `id` occurs in the condition of an
    /// `if … then {s with …} else s`. No pass moves a call, because it may fail, so a call there
    /// would make the update change a copy.
    fn guards_update(&mut self, id: DefId) -> bool {
        let hir = self.hir;
        let guards = self.functions.guards.get_or_insert_with(|| {
            let mut guards = BTreeSet::new();
            let mut add = |part: &hir::Expr| {
                if let ExprKind::Global(id, _) = part.kind {
                    guards.insert(id);
                }
            };
            let mut look = |part: &hir::Expr| {
                if let ExprKind::If(condition, yes, no) = &part.kind
                    && let (ExprKind::Update(..), ExprKind::Local(..))
                    | (ExprKind::Local(..), ExprKind::Update(..)) = (&yes.kind, &no.kind)
                {
                    condition.for_each_subexpr(&mut add);
                }
            };
            for def in &hir.defs {
                def.body.for_each_subexpr(&mut look);
            }
            guards
        });
        guards.contains(&id)
    }

    /// Returns whether this application of `query` is inlined although the function is usually
    /// called. That is so for a small query whose `args` would copy lists or maps into a record
    /// that is built only for the call.
    pub(crate) fn is_cheaper_inlined(&mut self, query: &Operator<'a>, args: &[Value<'a>]) -> bool {
        let is_new = |arg: &Value<'a>| match arg {
            Value::Record(ty, _)
            | Value::Dynamic(Expr { kind: ir::ExprKind::Tuple(_), ty, .. }) => {
                contains_collection(ty)
            }
            _ => false,
        };
        let is_plain =
            matches!(&query.kind, OperatorKind::Function(_, around) if around.is_empty());
        if let Some(is_kept) = query.definition.and_then(|id| self.keeps_function(id, &query.env)) {
            return is_plain && !is_kept;
        }
        let is_small =
            |id| self.is_query(id, &query.env) && self.definition_weight(id) <= WRITTEN_OUT_MAX;
        is_plain && args.iter().any(is_new) && query.definition.is_some_and(is_small)
    }

    /// Returns the size of the definition `id` after inlining the small definitions that it uses.
    pub(crate) fn definition_weight(&mut self, id: DefId) -> u32 {
        if let Some(weight) = self.functions.weights.get(&id) {
            return *weight;
        }
        // Recursive definitions are not inlined.
        self.functions.weights.insert(id, u32::MAX);
        let weight = self.expr_weight(&self.hir[id].body);
        self.functions.weights.insert(id, weight);
        weight
    }

    /// Returns the size of `expr` after inlining the small definitions that it uses.
    pub(crate) fn expr_weight(&mut self, expr: &'a hir::Expr) -> u32 {
        let mut parts = Vec::new();
        expr.for_each_subexpr(&mut |part| parts.push(part));
        parts.into_iter().fold(0, |sum: u32, part| {
            sum.saturating_add(match part.kind {
                ExprKind::Global(id, _) => match self.definition_weight(id) {
                    weight if weight > WRITTEN_OUT_MAX => 1,
                    weight => weight,
                },
                ExprKind::Lambda(..) => 0,
                _ => 1,
            })
        })
    }

    /// Lowers the recursive function `code` to an IR function. If it returns classes, it stays a
    /// closure that is unfolded instead.
    pub(crate) fn lower_recursive_function(
        &mut self,
        code: &'a hir::Expr,
        mut env: Env<'a>,
        named: Named<'a>,
        span: Span,
    ) -> Lowered<Value<'a>> {
        if contains_class(&self.lower_type(code.ty, &env)) {
            env.unfolds = true;
            return Ok(Value::Closure(Closure { code, env }.into()));
        }
        self.lower_function(code, &env, named, None, span)
    }

    /// Returns an inlined form of `function` if it is a definition that [is
    /// called](Self::is_called_not_inlined), and otherwise returns it unchanged.
    pub(crate) fn force_inline(
        &mut self,
        function: Value<'a>,
        span: Span,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let Value::Operator(operator, args) = &function else { return Ok(function) };
        let Some(id) = operator.definition else { return Ok(function) };
        // A definition captures only the location that it signs for, and that location may not be
        // available here.
        if let OperatorKind::Function(_, around) = &operator.kind
            && !around.iter().all(|own| own.is_same(&self.own))
        {
            return Ok(function);
        }
        let closure = self.eval(&self.hir[id].body, &operator.env, out)?;
        self.apply_to_args(closure, args.clone(), span, out)
    }

    /// Lowers the lambda `code` to an IR function, or reuses an equivalent function, and returns it
    /// as a value. `definition` is the definition whose body it is, if it could also be inlined.
    pub(crate) fn lower_function(
        &mut self,
        code: &'a hir::Expr,
        env: &Env<'a>,
        named: Named<'a>,
        definition: Option<DefId>,
        span: Span,
    ) -> Lowered<Value<'a>> {
        let mut capture = Capture::new(Target::Function);
        let inside = self.capture_env(code, env, &mut capture);
        let signs = self.code_may_sign(code, env);
        let key = FunctionKey {
            definition: (!self.passes.merge).then_some(named.id),
            itself: named.id.occurs_in(code).then_some(named.id),
            ty: self.lower_type(code.ty, env),
            code: self.code_key(code, &inside),
            own: self.capture_own_location(signs, &mut capture).as_ref().map(RunTime::from_expr),
        };
        let around: Vec<Expr> = capture.args.iter().map(|(_, arg)| arg.clone()).collect();
        let id = match self.functions.by_key.get(&key) {
            Some(id) => *id,
            None => self
                .with_own_location(self.own_location_from_key(key.own.as_ref()), |this| {
                    this.build_function(key, code, &inside, named, &capture.args, span)
                })?,
        };
        let kind = OperatorKind::Function(id, around);
        let env = env.without_locals();
        Ok(Value::Operator(Operator { kind, ty: code.ty, env, definition }.into(), Vec::new()))
    }

    /// Builds the IR function for the lambda `code`, and registers it under `key`. The captured
    /// values `around` become its first parameters.
    fn build_function(
        &mut self,
        key: FunctionKey,
        code: &'a hir::Expr,
        env: &Env<'a>,
        Named { name, doc, .. }: Named<'a>,
        around: &[(SmolStr, Expr)],
        span: Span,
    ) -> Lowered<FunctionId> {
        let (body, _) = code.strip_lambdas();
        let mut params: Vec<(SmolStr, Ty)> =
            around.iter().map(|(name, arg)| (name.clone(), arg.ty.clone())).collect();
        let mut lambda = code;
        while let ExprKind::Lambda(pat, inner) = &lambda.kind {
            params.push((self.pat_name(pat), self.lower_type(pat.ty, env)));
            lambda = inner;
        }
        let result = self.lower_type(body.ty, env);
        let id = self.declare_function(&params, result, span);
        let itself = key.itself;
        self.functions.by_key.insert(key, id);
        let name = self.reserve_function_name(name.clone());
        let count = params.len();
        let outer = std::mem::replace(&mut self.action, ActionBuilder::for_function(&params));
        let expr = self.without_call_site(span, |this| {
            this.build_closed_expr(span, |this, out| {
                this.eval_function_body(code, env.clone(), around.len(), out)
            })
        });
        let draft = std::mem::replace(&mut self.action, outer);
        let function = ir::Function {
            name,
            params: count,
            locals: draft.locals,
            body: expr?,
            is_recursive: itself.is_some(),
            tail_calls: itself.map_or_else(Vec::new, |itself| tail_call_spans(itself, code)),
            doc: doc.cloned(),
            span,
        };
        self.define_function(id, function);
        Ok(id)
    }

    /// Adds a function without its body, so that the body can call the function.
    pub(crate) fn declare_function(
        &mut self,
        params: &[(SmolStr, Ty)],
        result: Ty,
        span: Span,
    ) -> FunctionId {
        let params = params.iter().map(|(_, ty)| ty.clone()).collect();
        self.functions.all.push(Known { params, result, span, function: None });
        FunctionId(self.functions.all.len() as u32 - 1)
    }

    /// Completes a declared function.
    pub(crate) fn define_function(&mut self, id: FunctionId, function: ir::Function) {
        let known = self.functions.all.get_mut(id.index());
        known.expect("the function is declared").function = Some(function);
    }

    /// Adds a finished function, with a number after its name if the name is taken.
    pub(crate) fn add_function(&mut self, function: ir::Function) -> FunctionId {
        let params = function.locals.iter().take(function.params).map(|local| local.ty.clone());
        let params = params.collect();
        let result = function.body.ty.clone();
        let span = function.span;
        let function =
            Some(ir::Function { name: self.reserve_function_name(function.name), ..function });
        self.functions.all.push(Known { params, result, span, function });
        FunctionId(self.functions.all.len() as u32 - 1)
    }

    /// Evaluates the body of the lambda `code`, whose parameters are the locals from index `next`
    /// on.
    fn eval_function_body(
        &mut self,
        code: &'a hir::Expr,
        mut env: Env<'a>,
        mut next: usize,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let mut lambda = code;
        while let ExprKind::Lambda(pat, inner) = &lambda.kind {
            let ty = self.lower_type(pat.ty, &env);
            let local = ir::ExprKind::Local(ir::LocalId(next as u32));
            let value = Value::Dynamic(Expr::new(local, ty, pat.span));
            match pat.kind {
                // The parameter already has its name.
                hir::PatKind::Var(id) => env.bind(id, Bound::Value(value)),
                _ => self.bind_pattern(pat, value, &mut env, out)?,
            }
            next += 1;
            lambda = inner;
        }
        self.eval(lambda, &env, out)
    }

    /// Reserves a name based on `stem` that no function or primitive has. The two share a
    /// namespace, because they are applied with the same syntax.
    pub(crate) fn reserve_function_name(&mut self, stem: SmolStr) -> SmolStr {
        let taken =
            |name: &SmolStr| ir::Primitive::from_name(name).is_some() || self.names.contains(name);
        let numbered = (2..).map(|n| format_smolstr!("{stem}{n}"));
        let name = std::iter::once(stem.clone()).chain(numbered).find(|name| !taken(name));
        let name = name.unwrap_or_default();
        self.names.insert(name.clone());
        name
    }
}

/// Returns the spans of the tail calls that the recursive function `itself` makes in its lambda
/// `code`.
fn tail_call_spans(itself: hir::FunctionName, code: &hir::Expr) -> Vec<Span> {
    let (body, params) = code.strip_lambdas();
    let mut places = Vec::new();
    let mut ends = vec![body];
    while let Some(end) = ends.pop() {
        match &end.kind {
            ExprKind::Let(_, _, last) | ExprKind::LetRec(_, _, last) => ends.push(last),
            ExprKind::Logic(connective, _, last) if connective.is_boolean() => ends.push(last),
            ExprKind::If(_, yes, no) => ends.extend([&**yes, &**no]),
            ExprKind::Case(_, arms) => ends.extend(arms.iter().map(|(_, arm)| arm)),
            _ => {
                let (function, args) = end.head_and_args();
                places.extend(
                    (itself.is_named_by(function) && args.len() == params).then_some(end.span),
                );
            }
        }
    }
    places
}

/// Returns whether `ty` is or contains a list, a bag or a map.
fn contains_collection(ty: &Ty) -> bool {
    matches!(ty, Ty::List(_) | Ty::Bag(_) | Ty::Map(..))
        || ty.parts().into_iter().any(contains_collection)
}
