//! Rule 2: the types of expressions.

use super::{Checker, Path, Reads, require};
use crate::expr::{Binary, Expr, ExprKind, Fold, FoldKind, Primitive, Reason, Unary};
use crate::place::Selector;
use crate::system::{FunctionId, GroupId, LocalId, VarId};
use crate::ty::Ty;
use crate::{binder, constructor, literal, read};

type Checked = Result<(), String>;

impl Checker<'_> {
    /// Checks that `expr` is well typed and has the type `ty`.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub(super) fn check_expr(&self, expr: &Expr, ty: &Ty, path: &mut Path) -> Checked {
        if expr.ty != *ty {
            return Err(format!("an expression of type {} where {ty} is needed", expr.ty));
        }
        match &expr.kind {
            ExprKind::Tuple(parts) => match ty.components() {
                Some(types) if types.len() == parts.len() => parts
                    .iter()
                    .zip(types.iter())
                    .try_for_each(|(part, ty)| self.check_expr(part, ty, path)),
                _ => Err("a tuple of another type".to_owned()),
            },
            ExprKind::List(parts) | ExprKind::Bag(parts) => {
                let is_list = matches!(expr.kind, ExprKind::List(_));
                require(is_list == matches!(ty, Ty::List(_)), "a list or bag of another type")?;
                let element =
                    ty.element_type().ok_or_else(|| "elements of what has none".to_owned())?;
                parts.iter().try_for_each(|part| self.check_expr(part, element, path))
            }
            ExprKind::Inl(part) | ExprKind::Inr(part) => match (ty, &expr.kind) {
                (Ty::Sum(ty, _), ExprKind::Inl(_)) | (Ty::Sum(_, ty), _) => {
                    self.check_expr(part, ty, path)
                }
                _ => Err("an injection of another type".to_owned()),
            },
            ExprKind::Data(name, part) => {
                let found = self.constructors(ty)?.iter().find(|(tag, _)| tag == name);
                let (_, ty) = found.ok_or_else(|| format!("{name} is no constructor of {ty}"))?;
                self.check_expr(part, ty, path)
            }
            ExprKind::Message(id, body, _) => {
                let message = self.system.messages.get(id.index());
                let message = message.ok_or_else(|| format!("{id:?} names no message"))?;
                require_same_type(ty, &Ty::Msg)?;
                self.check_expr(body, &message.ty, path)
            }
            ExprKind::And(a, b) | ExprKind::Or(a, b) => {
                require_same_type(ty, &Ty::Bool)?;
                self.check_expr(a, &Ty::Bool, path)?;
                self.check_expr(b, &Ty::Bool, path)
            }
            ExprKind::If(condition, yes, no) => {
                self.check_expr(condition, &Ty::Bool, path)?;
                self.check_expr(yes, ty, path)?;
                self.check_expr(no, ty, path)
            }
            ExprKind::Unary(op, a) => self.check_unary(*op, a, ty, path),
            ExprKind::Binary(op, a, b) => self.check_binary(*op, a, b, ty, path),
            ExprKind::Primitive(primitive, args) => {
                self.check_primitive(*primitive, args, ty, path)
            }
            ExprKind::Invoke(id, args) => self.check_call(*id, args, ty, path),
            ExprKind::Call(function, argument) => {
                let Ty::Function(from, to) = &function.ty else {
                    return Err("an application of something that is no function".to_owned());
                };
                require_same_type(ty, to)?;
                self.check_expr(function, &function.ty, path)?;
                self.check_expr(argument, from, path)
            }
            ExprKind::Fault(reason) => match reason {
                Reason::Raised(text) => self.check_expr(text, &Ty::Str, path),
                Reason::Hole | Reason::NoValue(_) | Reason::WrongConstructor(_) => Ok(()),
            },
            binder!() => self.check_binding_expr(expr, path),
            literal!() | read!() => self.check_leaf(expr, path),
        }
    }

    fn check_call(&self, id: FunctionId, args: &[Expr], ty: &Ty, path: &mut Path) -> Checked {
        let function = self.system.functions.get(id.index());
        let function = function.ok_or_else(|| format!("{id:?} names no function"))?;
        require_same_type(ty, &function.body.ty)?;
        require(args.len() == function.params, "a function without all its arguments")?;
        let mut params = args.iter().zip(&function.locals);
        params.try_for_each(|(arg, param)| self.check_expr(arg, &param.ty, path))
    }

    /// Checks an expression that binds locals: a `let`, a match, a loop or a lambda.
    fn check_binding_expr(&self, expr: &Expr, path: &mut Path) -> Checked {
        let ty = &expr.ty;
        match &expr.kind {
            ExprKind::Let(pat, value, body) => {
                self.check_expr(value, &value.ty, path)?;
                self.check_expr_in_scope(body, ty, path, |path| {
                    self.bind_pattern(pat, &value.ty, path)
                })
            }
            ExprKind::Case(value, arms) => {
                self.check_expr(value, &value.ty, path)?;
                self.check_arms_complete(&value.ty, arms.iter().map(|(shape, _)| shape))?;
                arms.iter().try_for_each(|(shape, arm)| {
                    self.check_expr_in_scope(arm, ty, path, |path| {
                        self.bind_shape(shape, &value.ty, path)
                    })
                })
            }
            ExprKind::Each(pat, source, body) => {
                self.check_expr(source, &source.ty, path)?;
                let element = source.ty.element_type();
                let element =
                    element.ok_or_else(|| "a loop over what has no elements".to_owned())?;
                require(ty.element_type().is_some(), "a loop that gives no list and no bag")?;
                self.check_expr_in_scope(body, ty, path, |path| {
                    self.bind_pattern(pat, element, path)
                })
            }
            ExprKind::Fold(fold) => self.check_fold(fold, ty, path),
            ExprKind::Lambda(pat, body) => match ty {
                Ty::Function(from, to) => self
                    .check_expr_in_scope(body, to, path, |path| self.bind_pattern(pat, from, path)),
                _ => Err("a function of another type".to_owned()),
            },
            _ => Ok(()),
        }
    }

    fn check_fold(&self, fold: &Fold, ty: &Ty, path: &mut Path) -> Checked {
        let Ty::List(element) = &fold.list.ty else {
            return Err("a fold over something that is no list".to_owned());
        };
        self.check_expr(&fold.list, &fold.list.ty, path)?;
        let state = match (fold.kind, ty) {
            (FoldKind::Writing, Ty::Tuple(parts)) => match &parts[..] {
                [state, Ty::List(_)] => state,
                _ => return Err("a writing fold of another type".to_owned()),
            },
            (FoldKind::Writing, _) => return Err("a writing fold of another type".to_owned()),
            (FoldKind::Forward | FoldKind::Backward, ty) => ty,
        };
        self.check_expr(&fold.start, state, path)?;
        self.check_expr_in_scope(&fold.step, ty, path, |path| {
            self.bind_pattern(&fold.state, state, path)?;
            self.bind_pattern(&fold.element, element, path)?;
            self.bind_pattern(&fold.tail, &fold.list.ty, path)
        })
    }

    /// Checks the type of an expression without subexpressions, and that it may be read at this
    /// point.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn check_leaf(&self, expr: &Expr, path: &mut Path) -> Checked {
        let found = match &expr.kind {
            ExprKind::Unit => Ty::Unit,
            ExprKind::Bool(_) => Ty::Bool,
            ExprKind::Int(_) => Ty::Int,
            ExprKind::Real(_) => Ty::Real,
            ExprKind::Str(_) => Ty::Str,
            ExprKind::Tok(_) => Ty::Tok,
            ExprKind::SelfLoc => {
                require(self.reads != Reads::Nothing, "a location outside any machine")?;
                Ty::Loc
            }
            ExprKind::First | ExprKind::Authentic | ExprKind::Childless(_) => {
                let at_event = matches!(self.reads, Reads::When | Reads::All);
                let is_known =
                    at_event || (self.reads, &expr.kind) == (Reads::Offer, &ExprKind::First);
                require(is_known, "something about an event where there is none")?;
                if let ExprKind::Childless(id) = expr.kind {
                    self.type_of_group_test(id)?
                } else {
                    Ty::Bool
                }
            }
            ExprKind::Local(id) | ExprKind::Lazy(id) => self.type_of_local(*id, path)?,
            ExprKind::Param(id) => {
                let param = self.system.params.get(id.index());
                param.ok_or_else(|| format!("{id:?} names no parameter"))?.ty.clone()
            }
            ExprKind::When(id) => self.type_of_var(*id)?,
            ExprKind::After(id) => {
                require(self.reads == Reads::All, "the state after an event, before it")?;
                path.uses.read_after.insert(*id);
                self.type_of_var(*id)?
            }
            constructor!()
            | binder!()
            | ExprKind::If(..)
            | ExprKind::And(..)
            | ExprKind::Or(..)
            | ExprKind::Unary(..)
            | ExprKind::Binary(..)
            | ExprKind::Primitive(..)
            | ExprKind::Invoke(..)
            | ExprKind::Call(..)
            | ExprKind::Fault(_) => return Err("an expression that is no leaf".to_owned()),
        };
        require_same_type(&expr.ty, &found)
    }

    /// Checks that the current machine has the group `id`, and returns `Bool`, the type of the test
    /// whether the group is empty.
    fn type_of_group_test(&self, id: GroupId) -> Result<Ty, String> {
        let groups = self.machine.map(|machine| machine.groups.len());
        require(groups.is_some_and(|count| id.index() < count), "a test of no group")?;
        Ok(Ty::Bool)
    }

    /// Returns the type of the local `id`, or an error if it is not in scope.
    fn type_of_local(&self, id: LocalId, path: &Path) -> Result<Ty, String> {
        let local = self.locals.get(id.index());
        let local = local.ok_or_else(|| format!("{id:?} names no local"))?;
        let bound = path.is_in_scope(id);
        if bound { Ok(local.ty.clone()) } else { Err(format!("`{}` is not bound", local.name)) }
    }

    /// Returns the type of the state variable `id`, or an error if it may not be read here.
    fn type_of_var(&self, id: VarId) -> Result<Ty, String> {
        let readable = match self.reads {
            Reads::Nothing => false,
            Reads::Before(count) => id.index() < count,
            Reads::Offer | Reads::When | Reads::All => true,
        };
        require(readable, "a state is read where there is none")?;
        let var = self.machine.and_then(|machine| machine.vars.get(id.index()));
        Ok(var.ok_or_else(|| format!("{id:?} names no variable"))?.ty.clone())
    }

    fn check_unary(&self, op: Unary, a: &Expr, ty: &Ty, path: &mut Path) -> Checked {
        let result = match (op, &a.ty) {
            (Unary::Not, Ty::Bool) | (Unary::IsLeft, Ty::Sum(..)) => Ty::Bool,
            (Unary::IsEmpty, Ty::List(_) | Ty::Bag(_)) => Ty::Bool,
            (Unary::Negate, Ty::Int) => Ty::Int,
            (Unary::ToBag, Ty::List(element)) => Ty::Bag(element.clone()),
            (Unary::ToList, Ty::Bag(element)) => Ty::List(element.clone()),
            (Unary::Field(at), Ty::Record(_, types) | Ty::Tuple(types))
                if let Some(ty) = types.get(at as usize) =>
            {
                ty.clone()
            }
            (Unary::Payload(number), whole)
                if let Some(ty) = self.system.type_of_part(whole, Selector::Payload(number)) =>
            {
                ty.clone()
            }
            (op, other) => return Err(format!("{op:?} of a value of type {other}")),
        };
        require_same_type(ty, &result)?;
        self.check_expr(a, &a.ty, path)
    }

    fn check_binary(&self, op: Binary, a: &Expr, b: &Expr, ty: &Ty, path: &mut Path) -> Checked {
        let (left, right, result) = match op {
            Binary::Add | Binary::Subtract | Binary::Multiply | Binary::Divide => {
                (Ty::Int, Ty::Int, Ty::Int)
            }
            Binary::Less | Binary::Greater | Binary::AtMost | Binary::AtLeast => {
                (Ty::Int, Ty::Int, Ty::Bool)
            }
            Binary::Equal | Binary::Unequal => {
                require(a.ty.is_data(), "a comparison of functions")?;
                (a.ty.clone(), a.ty.clone(), Ty::Bool)
            }
            Binary::Cons => {
                let list = Ty::List(a.ty.clone().into());
                (a.ty.clone(), list.clone(), list)
            }
            Binary::Append => {
                require(ty.element_type().is_some(), "an operator of another result type")?;
                (ty.clone(), ty.clone(), ty.clone())
            }
            Binary::Contains => (Ty::Bag(b.ty.clone().into()), b.ty.clone(), Ty::Bool),
        };
        require_same_type(ty, &result)?;
        self.check_expr(a, &left, path)?;
        self.check_expr(b, &right, path)
    }

    fn check_primitive(&self, op: Primitive, args: &[Expr], ty: &Ty, path: &mut Path) -> Checked {
        let types: Vec<_> = args.iter().map(|arg| &arg.ty).collect();
        let found = |value: &Ty| Ty::Sum(value.clone().into(), Ty::Unit.into());
        let decides = |decider: &Ty, element: &Ty| {
            *decider == Ty::curried_function([element.clone(), element.clone()], Ty::Bool)
        };
        let result = match (op, &types[..]) {
            (Primitive::Length, [Ty::List(_)]) | (Primitive::MapSize, [Ty::Map(..)]) => {
                Some(Ty::Int)
            }
            (Primitive::Nth, [Ty::Int, Ty::List(element)]) => Some(found(element)),
            (Primitive::Take | Primitive::Drop, [Ty::Int, list @ Ty::List(_)]) => {
                Some((*list).clone())
            }
            (Primitive::FromUpto, [Ty::Int, Ty::Int]) => Some(Ty::List(Ty::Int.into())),
            (Primitive::Identical, [a, b]) if a == b => Some(Ty::Bool),
            (Primitive::MapEmpty, []) if matches!(ty, Ty::Map(..)) => Some(ty.clone()),
            (Primitive::MapFind, [key, Ty::Map(k, value)]) if *key == &**k => Some(found(value)),
            (Primitive::MapPut, [key, value, map @ Ty::Map(k, v)])
                if *key == &**k && *value == &**v =>
            {
                Some((*map).clone())
            }
            (Primitive::MapRemove, [key, map @ Ty::Map(k, _)]) if *key == &**k => {
                Some((*map).clone())
            }
            (Primitive::MapEntries, [Ty::Map(key, value)]) => {
                let parts = vec![(**key).clone(), (**value).clone()];
                // A value of an abstract type remains one component when the type is revealed.
                let pairs = Ty::List(Ty::Tuple(parts.clone().into()).into());
                Some(if *ty == pairs { pairs } else { Ty::List(Ty::product(parts).into()) })
            }
            (Primitive::SameLists, [decider, Ty::List(a), Ty::List(b)])
            | (Primitive::SameBags, [decider, Ty::Bag(a), Ty::Bag(b)])
                if a == b && decides(decider, a) =>
            {
                Some(Ty::Bool)
            }
            (Primitive::Sign, [Ty::Loc, content]) => Some(Ty::Signed((*content).clone().into())),
            (Primitive::Signer, [Ty::Signed(_)]) => Some(Ty::Loc),
            (Primitive::Content, [Ty::Signed(content)]) => Some((**content).clone()),
            (Primitive::Digest, [of]) if of.is_data() => Some(Ty::Digest),
            _ => None,
        };
        let result = result.ok_or_else(|| format!("{} of other types", op.name()))?;
        require_same_type(ty, &result)?;
        args.iter().try_for_each(|arg| self.check_expr(arg, &arg.ty, path))
    }
}

fn require_same_type(found: &Ty, wanted: &Ty) -> Checked {
    if found == wanted {
        Ok(())
    } else {
        Err(format!("a result of type {wanted} where {found} is"))
    }
}
