//! Names and calls. A call of a definition is evaluated in place, unless the proof hides the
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
    /// The value of a name: a function that collects its arguments, if it takes any.
    pub(super) fn name(&mut self, head: &'h Expr, env: &Env<'h>) -> Evaluated<'h> {
        let arity = match &head.kind {
            ExprKind::Global(id, _) => self.hir[*id].body.under_lambdas().1,
            ExprKind::Constant(id, _) => self.arrows(self.hir[*id].scheme.ty),
            ExprKind::Builtin(Builtin::EqualBy) | ExprKind::Abstract(..) | ExprKind::Data(..) => 1,
            _ if matches!(self.hir.types.view(head.ty), View::Con(Con::Deq, _)) => 2,
            ExprKind::Builtin(Builtin::First | Builtin::Second) => 1,
            _ => self.arrows(head.ty),
        };
        if arity == 0 {
            return self.call(head, env, Vec::new());
        }
        Ok(Function::Partial { head, env: env.clone(), arity, args: Vec::new() }.into())
    }

    /// The number of the arguments that a type takes.
    pub(super) fn arrows(&self, ty: TyId) -> usize {
        match self.hir.types.view(ty) {
            View::Con(Con::Arrow, [_, result]) => 1 + self.arrows(*result),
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
                return self.branch(self.span, condition, false, &with(0), &with(1));
            }
            _ => panic!("a tree without errors applies only functions"),
        };
        match &**function {
            Function::Lambda { pat, body, env } => {
                let env = self.bind(pat, &argument, env)?;
                self.value(body, &env)
            }
            Function::Partial { head, env, arity, args } => {
                let args = [&args[..], &[argument]].concat();
                if args.len() == *arity {
                    return self.call(head, env, args);
                }
                Ok(Function::Partial { head, env: env.clone(), arity: *arity, args }.into())
            }
        }
    }

    pub(super) fn apply_all(&mut self, function: &Value<'h>, args: &[Value<'h>]) -> Evaluated<'h> {
        args.iter().try_fold(function.clone(), |function, arg| self.apply(&function, arg.clone()))
    }

    /// The sort of the result of a name with so many arguments.
    pub(super) fn result_sort(
        &mut self,
        head: &Expr,
        count: usize,
        env: &Env<'h>,
    ) -> Evaluated<'h, Sort> {
        self.sort(self.result_type(head.ty, count), env)
    }

    fn call(&mut self, head: &'h Expr, env: &Env<'h>, args: Vec<Value<'h>>) -> Evaluated<'h> {
        if let Some(word) = self.outline.words.of(head) {
            let value = self.word(word, head, env, &args)?;
            self.require_authentic(&value, Source::Other);
            return Ok(value);
        }
        match &head.kind {
            ExprKind::Global(id, _) if (id.0 as usize) < self.hir.library => {
                match self.library(&self.hir[*id].name, head, env, &args)? {
                    Some(value) => Ok(value),
                    None => self.unfolded(head, env, args),
                }
            }
            ExprKind::Global(id, _) => self.remembered(*id, head, env, args),
            ExprKind::Constant(id, _) => {
                let constant = &self.hir[*id];
                let value = if constant.library {
                    self.library(&constant.name, head, env, &args)?
                } else {
                    None
                };
                value.map_or_else(
                    || self.refuse(format!("such proofs do not support `{}`", constant.name)),
                    Ok,
                )
            }
            ExprKind::Param(id) => self.parameter(*id, head, env, &args),
            ExprKind::Builtin(builtin) => self.builtin(*builtin, head, env, &args),
            ExprKind::Component(_, Component::Sign | Component::SignAll) => {
                self.refuse("such proofs do not support signed messages: send a value of `sign`")
            }
            ExprKind::Component(message, component) => {
                let sort = self.result_sort(head, args.len(), env)?;
                self.instructions(*message, *component, &sort, &args)
            }
            ExprKind::Data(_, variant, function) => {
                let variant = *variant as usize;
                let argument = self.packed(&args[0])?;
                Ok(Value::Term(match function {
                    DataFunction::Build => {
                        Term::construct(&self.result_sort(head, 1, env)?, variant, vec![argument])
                    }
                    DataFunction::Test => argument.test(variant),
                    DataFunction::Get => self.unwrapped(&argument, variant),
                }))
            }
            ExprKind::Abstract(..) => Ok(args[0].clone()),
            _ => panic!("only names are called"),
        }
    }

    fn parameter(
        &mut self,
        id: ParamId,
        head: &Expr,
        env: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h> {
        if matches!(self.hir.types.view(head.ty), View::Con(Con::Deq, _)) {
            return self.equal(&args[0], &args[1]).map(Value::from);
        }
        let name = format!("{} parameter {}", self.hir[id].name, id.0);
        let sort = self.data_sort(self.result_type(head.ty, args.len()), env)?;
        if self.outline.has_liars && sort.any(&|part| part.shape() == Some(Shape::Signed)) {
            return self.refuse("a parameter with signed values could forge them");
        }
        if args.is_empty() && sort.element() == Some(&Sort::loc()) {
            return Ok(Term::raw(Op::Group(name.into()), Vec::new(), sort).into());
        }
        Ok(Term::function(&name, self.all_packed(args)?, &sort).into())
    }

    /// A call that the path may have made before: two classes often compute the same one. It then
    /// has the same result, also where that is an unknown value.
    fn remembered(
        &mut self,
        id: DefId,
        head: &'h Expr,
        env: &Env<'h>,
        args: Vec<Value<'h>>,
    ) -> Evaluated<'h> {
        let terms: Option<Vec<Term>> = args.iter().map(Value::term).collect();
        let Some(terms) = terms.filter(|_| !self.scope.is_stating) else {
            return self.definition(id, head, env, args);
        };
        let call = (id, self.generics(head, env)?, terms);
        if let Some(known) = self.path.calls.get(&call) {
            return Ok(known.clone());
        }
        let result = self.definition(id, head, env, args)?;
        if !self.scope.is_merging {
            self.path.calls.insert(call, result.clone());
        }
        Ok(result)
    }

    /// A call of a definition of the text or the proof.
    fn definition(
        &mut self,
        id: DefId,
        head: &'h Expr,
        env: &Env<'h>,
        args: Vec<Value<'h>>,
    ) -> Evaluated<'h> {
        let outline = self.outline;
        let def = &self.hir[id];
        if outline.words.applied::<1>(Word::Ghost, def.body.under_lambdas().0).is_some() {
            let ghost = self.declared_ghost(id)?;
            let keys = self.all_packed(&args)?;
            let value = self.read(ghost, &keys).into();
            self.require_authentic(&value, Source::Other);
            return Ok(value);
        }
        if !self.scope.is_stating {
            self.fire(Cause::Call(id), &args)?;
        }
        let generics = self.generics(head, env)?;
        let mut contract = outline.contract_of(id);
        if let Some((_, own)) = contract
            && self.generics(own.function.name, &Env::default())? != generics
        {
            contract = None;
        }
        let is_hidden = match outline.hidden(id) {
            Some((_, own)) => self.generics(own.name, &Env::default())? == generics,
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
                return self.cut(lemma, contract, &args, &sort);
            }
            Some((_, contract)) if contract.is_cut && !is_recursive => {
                return self.unfolded(head, env, args);
            }
            None if !is_recursive && !is_hidden => return self.unfolded(head, env, args),
            _ => {}
        }
        if !self.scope.is_stating && !self.footprint(id).is_empty() {
            if is_hidden {
                return self.unfolded(head, env, args);
            }
            let name = &def.name;
            return self.refuse(format!(
                "`{name}` sends, signs or writes ghost state: give it a contract with `invariants`"
            ));
        }
        let atom = self.atom(id, self.result_type(head.ty, args.len()), env, &args)?;
        // The proof of a contract may assume it for the recursive calls.
        if let Some((lemma, contract)) = contract
            && self.path.contract == Some(lemma)
            && !self.scope.is_stating
        {
            let fact = self.promise(contract, &args, &atom.clone().into())?;
            self.assume(self.whenever(()).forall(&fact));
        }
        if atom.sort().any(&|part| self.theory.records(part))
            && let Some(source) = self.source_in(head, env)
        {
            self.require_authentic(&atom.clone().into(), source);
        }
        Ok(atom.into())
    }

    /// The term for a call that is not evaluated: a function of its arguments, and of the ghost
    /// state that it reads.
    pub(super) fn atom(
        &mut self,
        id: DefId,
        ty: TyId,
        env: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h, Term> {
        let def = &self.hir[id];
        let mut terms = match self.hidden.get(&id) {
            Some(ghosts) => ghosts.iter().map(|ghost| self.version(*ghost)).collect(),
            None if self.outline.words.occur_in(&def.body, &|_| true) => {
                return self.refuse(
                    "a function that is recursive or has a contract cannot use the words of proofs",
                );
            }
            None => Vec::new(),
        };
        terms.extend(self.all_packed(args)?);
        if self.sort(ty, env)?.any(&Sort::is_sends) {
            let name = &def.name;
            return self.refuse(format!(
                "`{name}` returns messages: it needs a contract with `invariants`"
            ));
        }
        let sort = self.data_sort(ty, env)?;
        Ok(Term::function(&format!("{} definition {}", def.name, id.0), terms, &sort))
    }

    /// The sorts for the type variables of a scheme.
    pub(super) fn instance(
        &mut self,
        scheme: &Scheme,
        types: &[TyId],
        env: &Env<'h>,
    ) -> Evaluated<'h, Generics> {
        scheme.generics.iter().zip(types).map(|(id, ty)| Ok((*id, self.sort(*ty, env)?))).collect()
    }

    /// The sorts for the type variables of a definition, where an expression names it.
    pub(super) fn generics(&mut self, name: &Expr, env: &Env<'h>) -> Evaluated<'h, Generics> {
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
        self.instance(scheme, types, env)
    }

    /// The value of the body of a function that a lemma is about.
    pub(super) fn run(&mut self, function: Instance<'h>, args: Vec<Value<'h>>) -> Evaluated<'h> {
        let generics = self.generics(function.name, &Env::default())?;
        self.body(function.id, generics, None, args)
    }

    fn unfolded(&mut self, head: &'h Expr, env: &Env<'h>, args: Vec<Value<'h>>) -> Evaluated<'h> {
        let ExprKind::Global(id, _) = &head.kind else { panic!("only a definition has a body") };
        let generics = self.generics(head, env)?;
        let value = self.body(*id, generics, env.call.clone(), args)?;
        Ok(match value {
            Value::Class(class, env, _) if self.names_one_class(*id) => {
                Value::Class(class, env, Some(*id))
            }
            value => value,
        })
    }

    /// Whether a definition is a class whose values have one sort. The classes of a process that
    /// sends nothing are generic, but only in what it sends.
    fn names_one_class(&mut self, id: DefId) -> bool {
        let hir = self.hir;
        matches!(hir.types.view(hir[id].scheme.ty), View::Con(Con::Class, [values])
            if self.sort(*values, &Env::default()).is_ok())
    }

    /// The value of the body of a definition with its arguments.
    pub(super) fn body(
        &mut self,
        id: DefId,
        generics: Generics,
        caller: Option<Rc<Call<'h>>>,
        args: Vec<Value<'h>>,
    ) -> Evaluated<'h> {
        if self.depth == DEPTH_MAX {
            return self.refuse(format!("more than {DEPTH_MAX} calls are nested here"));
        }
        self.calls = if self.depth == 0 { 0 } else { self.calls + 1 };
        if self.calls > CALLS_MAX {
            return self.refuse(format!(
                "this takes more than {CALLS_MAX} calls: hide a function with `definition`"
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
        let function = self.value(&self.hir[id].body, &Env::inside(generics, call, is_library));
        let value = function.and_then(|function| self.apply_all(&function, &args));
        self.depth -= 1;
        value
    }

    /// The `=` of evml.
    pub(super) fn equal(&mut self, a: &Value<'h>, b: &Value<'h>) -> Evaluated<'h, Term> {
        let sort = a.sort();
        if sort.has_bag() {
            return self.refuse("such proofs cannot compare bags");
        }
        Ok(self.packed(a)?.equals(&self.packed(b)?))
    }
}
