//! Equality (`types.md` of the manual): `=` depends on the type of its operands. Only type
//! parameters have their own deciders, which also apply inside other types.

use evc_base::Span;
use evc_ir::{
    Binary, Expr, ExprKind, Function, FunctionId, LocalId, ParamId, Pat, Primitive, Shape, Ty,
    Unary,
};
use smol_str::{SmolStr, format_smolstr};

use crate::program::builder::ActionBuilder;
use crate::program::value::Value;
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Returns an expression that tests `a` and `b`, of type `ty`, for equality. It calls the
    /// deciders of any type parameters in `ty`.
    pub(crate) fn equality_test(
        &mut self,
        ty: &Ty,
        a: Expr,
        b: Expr,
        span: Span,
        out: &mut Block,
    ) -> Expr {
        if !self.has_decider(ty) {
            let kind = ExprKind::Binary(Binary::Equal, a.into(), b.into());
            return Expr::new(kind, Ty::Bool, span);
        }
        match ty {
            Ty::Named(name) => {
                let Some(decider) = self.types.deciders.get(name).copied() else {
                    let kind =
                        ExprKind::Invoke(self.data_equality_function(name, span), vec![a, b]);
                    return Expr::new(kind, Ty::Bool, span);
                };
                let decides = Ty::curried_function([ty.clone(), ty.clone()], Ty::Bool);
                let decider = Expr::new(ExprKind::Param(ParamId(decider.0)), decides, span);
                let with_one = Ty::Function(ty.clone().into(), Ty::Bool.into());
                let one = Expr::new(ExprKind::Call(decider.into(), a.into()), with_one, span);
                Expr::new(ExprKind::Call(one.into(), b.into()), Ty::Bool, span)
            }
            Ty::Tuple(types) | Ty::Record(_, types) => {
                // All components are evaluated, although the first difference ends the comparison.
                let [a, b] = [a, b].map(|operand| self.evaluated_components(operand, out));
                let mut all: Option<Expr> = None;
                for ((ty, a), b) in types.iter().zip(a).zip(b).rev() {
                    let same = self.closed_equality_test(ty, a, b, span);
                    all = Some(match all {
                        Some(rest) => {
                            Expr::new(ExprKind::And(same.into(), rest.into()), Ty::Bool, span)
                        }
                        None => same,
                    });
                }
                all.unwrap_or_else(|| Expr::new(ExprKind::Bool(true), Ty::Bool, span))
            }
            Ty::List(element) => {
                self.collection_equality_test(Primitive::SameLists, element, a, b, span)
            }
            Ty::Bag(element) => {
                self.collection_equality_test(Primitive::SameBags, element, a, b, span)
            }
            Ty::Map(key, value) => {
                let entry = Ty::product(vec![(**key).clone(), (**value).clone()]);
                let list = Ty::List(entry.clone().into());
                let entries = |map: Expr| {
                    let kind = ExprKind::Primitive(Primitive::MapEntries, vec![map]);
                    Expr::new(kind, list.clone(), span)
                };
                let a = entries(a);
                let b = entries(b);
                self.collection_equality_test(Primitive::SameLists, &entry, a, b, span)
            }
            Ty::Signed(content) => self.signed_equality_test(content, a, b, span, out),
            // `a = none` only needs to test the constructor.
            Ty::Sum(..) if matches!(&b.kind, ExprKind::Inr(v) if v.kind == ExprKind::Unit) => {
                let is_left = Expr::new(ExprKind::Unary(Unary::IsLeft, a.into()), Ty::Bool, span);
                Expr::new(ExprKind::Unary(Unary::Not, is_left.into()), Ty::Bool, span)
            }
            Ty::Sum(left, right) => {
                let sides = [(Shape::Inl(Pat::Wild), left), (Shape::Inr(Pat::Wild), right)];
                self.variant_equality_test(
                    &sides.map(|(shape, ty)| (shape, Ty::clone(ty))),
                    a,
                    b,
                    span,
                )
            }
            _ => {
                let kind = ExprKind::Binary(Binary::Equal, a.into(), b.into());
                Expr::new(kind, Ty::Bool, span)
            }
        }
    }

    /// Returns the components of the tuple or record `whole`, binding to locals those that may fail
    /// at run time.
    fn evaluated_components(&mut self, whole: Expr, out: &mut Block) -> Vec<Expr> {
        let parts = self.destructure(whole, &[], out).into_iter();
        let evaluated = |part| match self.data_value_to_expr(part, self.main_span) {
            part if part.may_fault() => self.bind_to_local(ANONYMOUS, part, out),
            part => part,
        };
        parts.map(evaluated).collect()
    }

    /// Returns an expression that compares the signers and then the contents of the signed values
    /// `a` and `b`.
    fn signed_equality_test(
        &mut self,
        content: &Ty,
        a: Expr,
        b: Expr,
        span: Span,
        out: &mut Block,
    ) -> Expr {
        let parts = [a, b].map(|signed| {
            let signed = self.bind_to_local(ANONYMOUS, signed, out);
            let part = |primitive, ty| {
                let kind = ExprKind::Primitive(primitive, vec![signed.clone()]);
                Expr::new(kind, ty, span)
            };
            let signer = part(Primitive::Signer, Ty::Loc);
            (signer, part(Primitive::Content, content.clone()))
        });
        let [(signer, a), (other, b)] = parts;
        let kind = ExprKind::Binary(Binary::Equal, signer.into(), other.into());
        let signer = Expr::new(kind, Ty::Bool, span);
        let content = self.closed_equality_test(content, a, b, span);
        Expr::new(ExprKind::And(signer.into(), content.into()), Ty::Bool, span)
    }

    /// Returns whether `ty` contains a type parameter with its own equality decider.
    fn has_decider(&self, ty: &Ty) -> bool {
        self.types.contains_named(ty, &|name| self.types.deciders.contains_key(name))
    }

    /// Returns the function that compares two values of the data type `name`, which contains a type
    /// with a decider. Each comparison has its own function, because a run-time error reports the
    /// comparison's `span`.
    fn data_equality_function(&mut self, name: &SmolStr, span: Span) -> FunctionId {
        if let Some(id) = self.types.equalities.get(&(name.clone(), span)) {
            return *id;
        }
        let ty = Ty::Named(name.clone());
        let params = ["a", "b"].map(|name| (SmolStr::new(name), ty.clone()));
        let id = self.declare_function(&params, Ty::Bool, span);
        self.types.equalities.insert((name.clone(), span), id);
        let constructors = self.types.constructors(name).iter().cloned();
        let variants: Vec<_> =
            constructors.map(|(name, ty)| (Shape::Data(name, Pat::Wild), ty)).collect();
        let is_recursive =
            variants.iter().any(|(_, ty)| self.types.contains_named(ty, &|inner| inner == name));
        let outer = std::mem::replace(&mut self.action, ActionBuilder::for_function(&params));
        let [a, b] = [0, 1].map(|at| Expr::new(ExprKind::Local(LocalId(at)), ty.clone(), span));
        let body = self.variant_equality_test(&variants, a, b, span);
        let function = Function {
            name: self.reserve_function_name(format_smolstr!("equal_{name}")),
            params: params.len(),
            locals: std::mem::replace(&mut self.action, outer).locals,
            body,
            is_recursive,
            tail_calls: Vec::new(),
            doc: None,
            span,
        };
        self.define_function(id, function);
        id
    }

    /// Like [`Self::equality_test`], but any `let` definitions are placed inside the resulting
    /// expression.
    fn closed_equality_test(&mut self, ty: &Ty, a: Expr, b: Expr, span: Span) -> Expr {
        let otherwise = Expr::new(ExprKind::Bool(false), Ty::Bool, span);
        let same: Lowered<Expr> = self.build_closed_expr(span, |this, out| {
            Ok(Value::Dynamic(this.equality_test(ty, a, b, span, out)))
        });
        same.unwrap_or(otherwise)
    }

    /// Returns an expression that compares the lists or bags `a` and `b` with `primitive`, passing
    /// it a lambda that compares elements.
    fn collection_equality_test(
        &mut self,
        primitive: Primitive,
        element: &Ty,
        a: Expr,
        b: Expr,
        span: Span,
    ) -> Expr {
        let ids = [(); 2].map(|()| self.action.add_local("x", element.clone()));
        let [x, y] = ids.map(|id| Expr::new(ExprKind::Local(id), element.clone(), span));
        let mut decider = self.closed_equality_test(element, x, y, span);
        for id in ids.into_iter().rev() {
            let ty = Ty::Function(element.clone().into(), decider.ty.clone().into());
            decider = Expr::new(ExprKind::Lambda(Pat::Local(id), decider.into()), ty, span);
        }
        Expr::new(ExprKind::Primitive(primitive, vec![decider, a, b]), Ty::Bool, span)
    }

    /// Returns nested `case` expressions that compare `a` and `b`, two values of a sum or data
    /// type. `variants` has each variant's shape, with a wildcard, and the type of its content.
    fn variant_equality_test(
        &mut self,
        variants: &[(Shape, Ty)],
        a: Expr,
        b: Expr,
        span: Span,
    ) -> Expr {
        let binding = |shape: &Shape, id| match shape {
            Shape::Inl(_) => Shape::Inl(Pat::Local(id)),
            Shape::Inr(_) => Shape::Inr(Pat::Local(id)),
            Shape::Data(name, _) => Shape::Data(name.clone(), Pat::Local(id)),
            Shape::Nil | Shape::Cons(..) => panic!("a list has no variants"),
        };
        let mut arms = Vec::new();
        // Each arm matches the second value, so this value is bound to a local.
        let other = self.action.add_local(ANONYMOUS, b.ty.clone());
        for (shape, ty) in variants {
            let ids @ [x_id, y_id] = [(); 2].map(|()| self.action.add_local(ANONYMOUS, ty.clone()));
            let [x, y] = ids.map(|id| Expr::new(ExprKind::Local(id), ty.clone(), span));
            let same = self.closed_equality_test(ty, x, y, span);
            let inner = variants.iter().map(|(second, _)| {
                if second == shape {
                    (binding(shape, y_id), same.clone())
                } else {
                    (second.clone(), Expr::new(ExprKind::Bool(false), Ty::Bool, span))
                }
            });
            let value = Expr::new(ExprKind::Local(other), b.ty.clone(), span);
            let inner = Expr::new(ExprKind::Case(value.into(), inner.collect()), Ty::Bool, span);
            arms.push((binding(shape, x_id), inner));
        }
        let choice = Expr::new(ExprKind::Case(a.into(), arms), Ty::Bool, span);
        let kind = ExprKind::Let(Pat::Local(other), b.into(), choice.into());
        Expr::new(kind, Ty::Bool, span)
    }
}
