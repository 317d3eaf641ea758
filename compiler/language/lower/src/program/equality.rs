//! Equality (`types.md` of the manual): `=` depends on the type of its operands. Only type
//! parameters have their own deciders, which also apply inside other types.

use evc_base::Span;
use evc_ir::{Binary, Expr, ExprKind, ParamId, Pat, Primitive, Shape, Ty, Unary};

use crate::program::value::Value;
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Whether two values of a type are equal.
    pub(crate) fn equal(&mut self, ty: &Ty, a: Expr, b: Expr, span: Span, out: &mut Block) -> Expr {
        if !self.has_decider(ty) {
            let kind = ExprKind::Binary(Binary::Equal, a.into(), b.into());
            return Expr::new(kind, Ty::Bool, span);
        }
        match ty {
            Ty::Named(name) => {
                let Some(decider) = self.types.deciders.get(name).copied() else {
                    let kind = ExprKind::Binary(Binary::Equal, a.into(), b.into());
                    return Expr::new(kind, Ty::Bool, span);
                };
                let decides = Ty::functions([ty.clone(), ty.clone()], Ty::Bool);
                let decider = Expr::new(ExprKind::Param(ParamId(decider.0)), decides, span);
                let with_one = Ty::Function(ty.clone().into(), Ty::Bool.into());
                let one = Expr::new(ExprKind::Call(decider.into(), a.into()), with_one, span);
                Expr::new(ExprKind::Call(one.into(), b.into()), Ty::Bool, span)
            }
            Ty::Tuple(types) | Ty::Record(_, types) => {
                // All components are evaluated, although the first difference ends the comparison.
                let [a, b] = [a, b].map(|operand| self.evaluated_parts(operand, out));
                let mut all: Option<Expr> = None;
                for ((ty, a), b) in types.iter().zip(a).zip(b).rev() {
                    let same = self.closed_equal(ty, a, b, span);
                    all = Some(match all {
                        Some(rest) => {
                            Expr::new(ExprKind::And(same.into(), rest.into()), Ty::Bool, span)
                        }
                        None => same,
                    });
                }
                all.unwrap_or_else(|| Expr::new(ExprKind::Bool(true), Ty::Bool, span))
            }
            Ty::List(element) => self.same_elements(Primitive::SameLists, element, a, b, span),
            Ty::Bag(element) => self.same_elements(Primitive::SameBags, element, a, b, span),
            Ty::Map(key, value) => {
                let entry = Ty::product(vec![(**key).clone(), (**value).clone()]);
                let list = Ty::List(entry.clone().into());
                let entries = |map: Expr| {
                    let kind = ExprKind::Primitive(Primitive::MapEntries, vec![map]);
                    Expr::new(kind, list.clone(), span)
                };
                let a = entries(a);
                let b = entries(b);
                self.same_elements(Primitive::SameLists, &entry, a, b, span)
            }
            Ty::Signed(content) => self.same_signed(content, a, b, span, out),
            // `a = none`
            Ty::Sum(..) if matches!(&b.kind, ExprKind::Inr(v) if v.kind == ExprKind::Unit) => {
                let is_left = Expr::new(ExprKind::Unary(Unary::IsLeft, a.into()), Ty::Bool, span);
                Expr::new(ExprKind::Unary(Unary::Not, is_left.into()), Ty::Bool, span)
            }
            Ty::Sum(left, right) => self.same_sides(left, right, a, b, span),
            _ => {
                let kind = ExprKind::Binary(Binary::Equal, a.into(), b.into());
                Expr::new(kind, Ty::Bool, span)
            }
        }
    }

    /// The components of a tuple or record, with locals for those that may fault.
    fn evaluated_parts(&mut self, whole: Expr, out: &mut Block) -> Vec<Expr> {
        let parts = self.split(whole, &[], out).into_iter();
        let evaluated = |part| match self.tuple_of(part, self.main_span) {
            part if part.may_fault() => self.bound(ANONYMOUS, part, out),
            part => part,
        };
        parts.map(evaluated).collect()
    }

    fn same_signed(&mut self, content: &Ty, a: Expr, b: Expr, span: Span, out: &mut Block) -> Expr {
        let parts = [a, b].map(|signed| {
            let signed = self.bound(ANONYMOUS, signed, out);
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
        let content = self.closed_equal(content, a, b, span);
        Expr::new(ExprKind::And(signer.into(), content.into()), Ty::Bool, span)
    }

    fn has_decider(&self, ty: &Ty) -> bool {
        matches!(ty, Ty::Named(name) if self.types.deciders.contains_key(name))
            || ty.parts().into_iter().any(|part| self.has_decider(part))
    }

    /// Like [`Self::equal`], as an expression that contains its own definitions.
    fn closed_equal(&mut self, ty: &Ty, a: Expr, b: Expr, span: Span) -> Expr {
        let otherwise = Expr::new(ExprKind::Bool(false), Ty::Bool, span);
        let same: Lowered<Expr> =
            self.closed(span, |this, out| Ok(Value::Dynamic(this.equal(ty, a, b, span, out))));
        same.unwrap_or(otherwise)
    }

    fn same_elements(
        &mut self,
        primitive: Primitive,
        element: &Ty,
        a: Expr,
        b: Expr,
        span: Span,
    ) -> Expr {
        let ids = [(); 2].map(|()| self.action.local("x", element.clone()));
        let [x, y] = ids.map(|id| Expr::new(ExprKind::Local(id), element.clone(), span));
        let mut decider = self.closed_equal(element, x, y, span);
        for id in ids.into_iter().rev() {
            let ty = Ty::Function(element.clone().into(), decider.ty.clone().into());
            decider = Expr::new(ExprKind::Lambda(Pat::Local(id), decider.into()), ty, span);
        }
        Expr::new(ExprKind::Primitive(primitive, vec![decider, a, b]), Ty::Bool, span)
    }

    fn same_sides(&mut self, left: &Ty, right: &Ty, a: Expr, b: Expr, span: Span) -> Expr {
        let different = || Expr::new(ExprKind::Bool(false), Ty::Bool, span);
        let mut arms = Vec::new();
        // Each arm matches the second value, so this value is bound to a local.
        let ty = b.ty.clone();
        let other = self.action.local(ANONYMOUS, ty.clone());
        for (is_left, ty) in [(true, left), (false, right)] {
            let ids = [(); 2].map(|()| self.action.local(ANONYMOUS, ty.clone()));
            let [x, y] = ids.map(|id| Expr::new(ExprKind::Local(id), ty.clone(), span));
            let [x_pat, y_pat] = ids.map(Pat::Local);
            let same = self.closed_equal(ty, x, y, span);
            let shape = |pat| if is_left { Shape::Inl(pat) } else { Shape::Inr(pat) };
            let inner = match is_left {
                true => vec![(shape(y_pat), same), (Shape::Inr(Pat::Wild), different())],
                false => vec![(Shape::Inl(Pat::Wild), different()), (shape(y_pat), same)],
            };
            let value = Expr::new(ExprKind::Local(other), b.ty.clone(), span);
            let inner = Expr::new(ExprKind::Case(value.into(), inner), Ty::Bool, span);
            arms.push((shape(x_pat), inner));
        }
        let choice = Expr::new(ExprKind::Case(a.into(), arms), Ty::Bool, span);
        let kind = ExprKind::Let(Pat::Local(other), b.into(), choice.into());
        Expr::new(kind, Ty::Bool, span)
    }
}
