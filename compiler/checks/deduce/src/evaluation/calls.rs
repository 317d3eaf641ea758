//! Evaluates names and calls. A call of a definition is inlined, unless the proof hides the
//! function or gives it a contract.

use std::rc::Rc;

use evc_hir::ty::{Con, Scheme, TyId, View};
use evc_hir::{Builtin, Component, DataFunction, DefId, Expr, ExprKind, ParamId};

use super::signatures::Source;
use super::{CALLS_MAX, DEPTH_MAX, Evaluated, Evaluator};
use crate::outline::{Cause, Instance};
use crate::sort::{Shape, Sort};
use crate::term::{Op, Term};
use crate::types::Generics;
use crate::value::{Call, Env, Function, Value};
use crate::words::Word;

impl<'h> Evaluator<'h> {
    /// Evaluates the name `head`. If it takes arguments, the result is a partial application that
    /// collects them.
    pub(super) fn evaluate_name(&mut self, head: &'h Expr, env: &Env<'h>) -> Evaluated<'h> {
        let arity = match &head.kind {
            ExprKind::Global(id, _) => self.hir[*id].body.strip_lambdas().1,
            ExprKind::Constant(id, _) => self.arity_of_type(self.hir[*id].scheme.ty),
            ExprKind::Builtin(Builtin::EqualBy) | ExprKind::Abstract(..) | ExprKind::Data(..) => 1,
            _ if matches!(self.hir.types.view(head.ty), View::Con(Con::Deq, _)) => 2,
            ExprKind::Builtin(Builtin::First | Builtin::Second) => 1,
            _ => self.arity_of_type(head.ty),
        };
        if arity == 0 {
            return self.evaluate_call(head, env, Vec::new());
        }
        Ok(Function::Partial { head, env: env.clone(), arity, args: Vec::new() }.into())
    }

    /// Returns the number of arguments that a function of type `ty` takes.
    pub(super) fn arity_of_type(&self, ty: TyId) -> usize {
        match self.hir.types.view(ty) {
            View::Con(Con::Arrow, [_, result]) => 1 + self.arity_of_type(*result),
            _ => 0,
        }
    }

    pub(super) fn apply(&mut self, function: &Value<'h>, argument: Value<'h>) -> Evaluated<'h> {
        let function = match function {
            Value::Function(function) => function,
            Value::Choice(condition, functions) => {
                let with = |at: usize| {
                    let argument = &argument;
                    move |this: &mut Self| this.apply(&functions[at], argument.clone())
                };
                return self.evaluate_conditional(self.span, condition, false, &with(0), &with(1));
            }
            _ => panic!("a tree without errors applies only functions"),
        };
        match &**function {
            Function::Lambda { pat, body, env } => {
                let env = self.bind_pattern(pat, &argument, env)?;
                self.evaluate(body, &env)
            }
            Function::Partial { head, env, arity, args } => {
                let args = [&args[..], &[argument]].concat();
                if args.len() == *arity {
                    return self.evaluate_call(head, env, args);
                }
                Ok(Function::Partial { head, env: env.clone(), arity: *arity, args }.into())
            }
        }
    }

    pub(super) fn apply_all(&mut self, function: &Value<'h>, args: &[Value<'h>]) -> Evaluated<'h> {
        args.iter().try_fold(function.clone(), |function, arg| self.apply(&function, arg.clone()))
    }

    /// Returns the sort of the result of applying `head` to `count` arguments.
    pub(super) fn result_sort(
        &mut self,
        head: &Expr,
        count: usize,
        env: &Env<'h>,
    ) -> Evaluated<'h, Sort> {
        self.sort_of_type(self.result_type(head.ty, count), env)
    }

    /// Evaluates a call of the name `head` with all its arguments.
    fn evaluate_call(
        &mut self,
        head: &'h Expr,
        env: &Env<'h>,
        args: Vec<Value<'h>>,
    ) -> Evaluated<'h> {
        if let Some(word) = self.outline.words.word_named_by(head) {
            let value = self.call_proof_builtin(word, head, env, &args)?;
            self.require_authentic(&value, Source::Other);
            return Ok(value);
        }
        match &head.kind {
            ExprKind::Global(id, _) if (id.0 as usize) < self.hir.library => {
                match self.call_library_function(&self.hir[*id].name, head, env, &args)? {
                    Some(value) => Ok(value),
                    None => self.inline_call(head, env, args),
                }
            }
            ExprKind::Global(id, _) => self.call_memoised(*id, head, env, args),
            ExprKind::Constant(id, _) => {
                let constant = &self.hir[*id];
                let value = if constant.library {
                    self.call_library_function(&constant.name, head, env, &args)?
                } else {
                    None
                };
                value.map_or_else(
                    || {
                        self.reject(format!(
                            "path-by-path proofs do not support `{}`",
                            constant.name
                        ))
                    },
                    Ok,
                )
            }
            ExprKind::Param(id) => self.call_parameter(*id, head, env, &args),
            ExprKind::Builtin(builtin) => self.call_builtin(*builtin, head, env, &args),
            ExprKind::Component(_, Component::Sign | Component::SignAll) => self.reject(
                "path-by-path proofs do not support signed messages: send a value of `sign`",
            ),
            ExprKind::Component(message, component) => {
                let sort = self.result_sort(head, args.len(), env)?;
                self.build_instructions(*message, *component, &sort, &args)
            }
            ExprKind::Data(_, variant, function) => {
                let variant = *variant as usize;
                let argument = self.value_to_term(&args[0])?;
                Ok(Value::Term(match function {
                    DataFunction::Build => {
                        Term::construct(&self.result_sort(head, 1, env)?, variant, vec![argument])
                    }
                    DataFunction::Test => argument.is_variant(variant),
                    DataFunction::Get => self.unwrap_variant(&argument, variant),
                }))
            }
            ExprKind::Abstract(..) => Ok(args[0].clone()),
            _ => panic!("only names are called"),
        }
    }

    /// Evaluates a parameter of the specification, applied to `args`, as an uninterpreted function.
    /// A parameter that decides equality becomes `=`.
    fn call_parameter(
        &mut self,
        id: ParamId,
        head: &Expr,
        env: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h> {
        if matches!(self.hir.types.view(head.ty), View::Con(Con::Deq, _)) {
            return self.equality_formula(&args[0], &args[1]).map(Value::from);
        }
        let name = format!("{} parameter {}", self.hir[id].name, id.0);
        let sort = self.data_sort(self.result_type(head.ty, args.len()), env)?;
        if self.outline.has_liars && sort.has_part(&|part| part.shape() == Some(Shape::Signed)) {
            return self.reject(
                "a parameter cannot contain signed values, because their signatures could be \
                 forged",
            );
        }
        if args.is_empty() && sort.element() == Some(&Sort::loc()) {
            return Ok(Term::raw(Op::Group(name.into()), Vec::new(), sort).into());
        }
        Ok(Term::function(&name, self.values_to_terms(args)?, &sort).into())
    }

    /// Evaluates a call of the definition `id`, and reuses the result if the path has made the same
    /// call before. Two classes often make the same call, and must get the same result even if it
    /// is an unknown value.
    fn call_memoised(
        &mut self,
        id: DefId,
        head: &'h Expr,
        env: &Env<'h>,
        args: Vec<Value<'h>>,
    ) -> Evaluated<'h> {
        let terms: Option<Vec<Term>> =
            if self.scope.is_stating { None } else { args.iter().map(Value::as_term).collect() };
        let Some(terms) = terms else {
            return self.call_definition(id, head, env, args);
        };
        let call = (id, self.type_argument_sorts(head, env)?, terms);
        if let Some(known) = self.path.calls.get(&call) {
            return Ok(known.clone());
        }
        let result = self.call_definition(id, head, env, args)?;
        if !self.scope.is_merging {
            self.path.calls.insert(call, result.clone());
        }
        Ok(result)
    }

    /// Evaluates a call of the definition `id` from the specification or the proof. Depending on
    /// the definition, this reads a ghost variable, inlines the body, applies a contract, or
    /// returns an uninterpreted term.
    fn call_definition(
        &mut self,
        id: DefId,
        head: &'h Expr,
        env: &Env<'h>,
        args: Vec<Value<'h>>,
    ) -> Evaluated<'h> {
        let outline = self.outline;
        let def = &self.hir[id];
        if outline.words.match_call::<1>(Word::Ghost, def.body.strip_lambdas().0).is_some() {
            let ghost = self.declared_ghost(id)?;
            let keys = self.values_to_terms(&args)?;
            let value = self.read_ghost(ghost, &keys).into();
            self.require_authentic(&value, Source::Other);
            return Ok(value);
        }
        if !self.scope.is_stating {
            self.run_hooks(Cause::Call(id), &args)?;
        }
        let generics = self.type_argument_sorts(head, env)?;
        let mut contract = outline.contract_of(id);
        // A contract for a generic function applies to only one choice of types.
        if let Some((_, own)) = contract
            && self.type_argument_sorts(own.function.name, &Env::default())? != generics
        {
            contract = None;
        }
        let is_hidden = match outline.hidden_function(id) {
            Some((_, own)) => self.type_argument_sorts(own.name, &Env::default())? == generics,
            None => false,
        };
        let is_recursive = self.is_recursive(id);
        #[cfg(test)]
        if is_recursive && self.callees.is_some() {
            return self.recursive_call(id, head, env, &args);
        }
        match contract {
            Some((lemma, contract)) if contract.is_cut && !self.scope.is_stating => {
                let sort = self.result_sort(head, args.len(), env)?;
                return self.call_at_cut(lemma, contract, &args, &sort);
            }
            Some((_, contract)) if contract.is_cut && !is_recursive => {
                return self.inline_call(head, env, args);
            }
            None if !is_recursive && !is_hidden => return self.inline_call(head, env, args),
            _ => {}
        }
        if !self.scope.is_stating && !self.definition_footprint(id).is_empty() {
            if is_hidden {
                return self.inline_call(head, env, args);
            }
            let name = &def.name;
            return self.reject(format!(
                "`{name}` sends, signs or writes ghost state: give it a contract with `invariants`"
            ));
        }
        let atom =
            self.uninterpreted_call(id, self.result_type(head.ty, args.len()), env, &args)?;
        // The proof of a contract may assume it for the recursive calls.
        if let Some((lemma, contract)) = contract
            && self.path.contract == Some(lemma)
            && !self.scope.is_stating
        {
            let fact = self.contract_formula(contract, &args, &atom.clone().into())?;
            self.assume(self.clause_in_scope(()).forall(&fact));
        }
        if atom.sort().has_part(&|part| self.theory.records_signed(part))
            && let Some(source) = self.strongest_forgery_source(head, env)
        {
            self.require_authentic(&atom.clone().into(), source);
        }
        Ok(atom.into())
    }

    /// Returns the uninterpreted term for a call of `id` that is not inlined. The term is a
    /// function of `args` and of the ghost state that `id` reads. `ty` is the result type.
    pub(super) fn uninterpreted_call(
        &mut self,
        id: DefId,
        ty: TyId,
        env: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h, Term> {
        let def = &self.hir[id];
        let mut terms = match self.hidden.get(&id) {
            Some(ghosts) => ghosts.iter().map(|ghost| self.current_version(*ghost)).collect(),
            None if self.outline.words.any_occurs_in(&def.body, &|_| true) => {
                return self.reject(
                    "a function that is recursive or has a contract cannot use the built-in \
                     functions of proofs, such as `value-at`",
                );
            }
            None => Vec::new(),
        };
        terms.extend(self.values_to_terms(args)?);
        if self.sort_of_type(ty, env)?.has_part(&Sort::is_sends) {
            let name = &def.name;
            return self.reject(format!(
                "`{name}` returns messages: it needs a contract with `invariants`"
            ));
        }
        let sort = self.data_sort(ty, env)?;
        Ok(Term::function(&format!("{} definition {}", def.name, id.0), terms, &sort))
    }

    /// Maps each type variable of `scheme` to the sort of the corresponding type in `types`.
    pub(super) fn instantiate_scheme(
        &mut self,
        scheme: &Scheme,
        types: &[TyId],
        env: &Env<'h>,
    ) -> Evaluated<'h, Generics> {
        scheme
            .generics
            .iter()
            .zip(types)
            .map(|(id, ty)| Ok((*id, self.sort_of_type(*ty, env)?)))
            .collect()
    }

    /// Returns the sorts of the type arguments with which the expression `name` refers to a
    /// definition.
    pub(super) fn type_argument_sorts(
        &mut self,
        name: &Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h, Generics> {
        let ExprKind::Global(id, types) = &name.kind else {
            panic!("only a definition has a scheme")
        };
        let scheme = &self.hir[*id].scheme;
        if types.is_empty() {
            // A recursive call has the types of its caller.
            return Ok(scheme
                .generics
                .iter()
                .filter_map(|id| Some((*id, env.generics.get(id)?.clone())))
                .collect());
        }
        self.instantiate_scheme(scheme, types, env)
    }

    /// Evaluates the body of `function`, which a lemma is about, for `args`.
    pub(super) fn evaluate_instance(
        &mut self,
        function: Instance<'h>,
        args: Vec<Value<'h>>,
    ) -> Evaluated<'h> {
        let generics = self.type_argument_sorts(function.name, &Env::default())?;
        self.evaluate_body(function.id, generics, None, args)
    }

    /// Evaluates a call of the definition `head` by evaluating its body for `args`.
    fn inline_call(
        &mut self,
        head: &'h Expr,
        env: &Env<'h>,
        args: Vec<Value<'h>>,
    ) -> Evaluated<'h> {
        let ExprKind::Global(id, _) = &head.kind else { panic!("only a definition has a body") };
        let generics = self.type_argument_sorts(head, env)?;
        let value = self.evaluate_body(*id, generics, env.call.clone(), args)?;
        Ok(match value {
            Value::Class(class, env, _) if self.names_one_class(*id) => {
                Value::Class(class, env, Some(*id))
            }
            value => value,
        })
    }

    /// Returns whether the definition `id` is a class whose value type is not generic. The classes
    /// of a process that sends nothing count too: they are generic only in what the process sends.
    fn names_one_class(&mut self, id: DefId) -> bool {
        let hir = self.hir;
        matches!(hir.types.view(hir[id].scheme.ty), View::Con(Con::Class, [values])
            if self.sort_of_type(*values, &Env::default()).is_ok())
    }

    /// Evaluates the body of the definition `id` for `args`. Fails if there are too many calls, or
    /// if they are nested too deeply.
    pub(super) fn evaluate_body(
        &mut self,
        id: DefId,
        generics: Generics,
        caller: Option<Rc<Call<'h>>>,
        args: Vec<Value<'h>>,
    ) -> Evaluated<'h> {
        if self.depth == DEPTH_MAX {
            return self
                .reject(format!("path-by-path proofs support at most {DEPTH_MAX} nested calls"));
        }
        self.calls = if self.depth == 0 { 0 } else { self.calls + 1 };
        if self.calls > CALLS_MAX {
            return self.reject(format!(
                "expanding this call exceeds the limit of {CALLS_MAX} calls; hide the body of a \
                 function with `definition`"
            ));
        }
        let is_library = (id.0 as usize) < self.hir.library;
        let call = if is_library {
            caller
        } else {
            Some(
                Call { function: id, generics: generics.clone().into(), args: args.clone() }.into(),
            )
        };
        self.depth += 1;
        let function =
            self.evaluate(&self.hir[id].body, &Env::for_body(generics, call, is_library));
        let value = function.and_then(|function| self.apply_all(&function, &args));
        self.depth -= 1;
        value
    }

    /// Returns the formula for evml's `a = b`. Rejects values that contain bags.
    pub(super) fn equality_formula(&mut self, a: &Value<'h>, b: &Value<'h>) -> Evaluated<'h, Term> {
        let sort = a.sort();
        if sort.has_bag() {
            return self.reject("path-by-path proofs cannot compare bags");
        }
        Ok(self.value_to_term(a)?.equals(&self.value_to_term(b)?))
    }
}
