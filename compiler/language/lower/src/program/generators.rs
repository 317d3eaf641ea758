//! Evaluates the collection of a generator to the list of its values.

use evc_hir::{self as hir, Source};
use evc_ir::{Expr, ExprKind, Pat, Primitive, Shape, Ty};

use crate::program::collections::to_list;
use crate::program::value::{Env, Value};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Evaluates `collection` to the list of values that the generator `expr` iterates over. For
    /// example, the option `inl v` gives `[v]`, and a set gives its elements.
    pub(crate) fn eval_generator_source(
        &mut self,
        expr: &'a hir::Expr,
        collection: &'a hir::Expr,
        env: &Env<'a>,
        out: &mut Block,
    ) -> Lowered<Value<'a>> {
        let source = self.hir.generator_source(expr, collection);
        let value = self.eval(collection, env, out)?;
        if source == Source::List {
            return Ok(value);
        }
        let span = self.runtime_error_span(expr.span);
        let collection = self.reify_value(value, span)?;
        let ty = self.lower_type(expr.ty, env);
        let element = self.types.element_ty(&ty);
        let list = |elements| Expr::new(ExprKind::List(elements), ty.clone(), span);
        let mut one = || {
            let id = self.action.add_local(ANONYMOUS, element.clone());
            (Pat::Local(id), list(vec![Expr::new(ExprKind::Local(id), element.clone(), span)]))
        };
        let kind = match source {
            Source::List | Source::Bag => return Ok(Value::Dynamic(to_list(collection, span))),
            Source::Map => ExprKind::Primitive(Primitive::MapEntries, vec![collection]),
            Source::Set => {
                let (key, only) = one();
                let entry = Ty::Tuple([element.clone(), Ty::Unit].into());
                let entries = ExprKind::Primitive(Primitive::MapEntries, vec![collection]);
                let entries = Expr::new(entries, Ty::List(entry.into()), span);
                ExprKind::Each(Pat::Tuple(vec![key, Pat::Wild]), entries.into(), only.into())
            }
            Source::Option => {
                let (value, only) = one();
                let arms =
                    vec![(Shape::Inl(value), only), (Shape::Inr(Pat::Wild), list(Vec::new()))];
                ExprKind::Case(collection.into(), arms)
            }
        };
        Ok(Value::Dynamic(Expr::new(kind, ty, span)))
    }
}
