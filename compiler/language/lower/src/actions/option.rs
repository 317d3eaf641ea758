//! Bags with at most one element, which are stored as sums.

use evc_ir::{Expr, ExprKind, Pat, Shape, Ty};

use crate::actions::bag::{Bag, Part};
use crate::program::value::Value;
use crate::{ANONYMOUS, Block, Lowered, Lowering};

impl Bag<'_> {
    /// Returns whether the bag is known to have at most one element in each of its branches.
    pub fn is_option(&self) -> bool {
        match self {
            Self::Elements(elements) => elements.len() <= 1,
            Self::Option(_) => true,
            Self::If(_, yes, no) => yes.bag.is_option() && no.bag.is_option(),
            Self::Case(_, arms) => arms.iter().all(|(_, arm)| arm.bag.is_option()),
            Self::Dynamic(_) | Self::Each(..) | Self::Children(..) | Self::Joined(_) => false,
        }
    }
}

impl<'a> Lowering<'a> {
    /// Converts a bag that [is an option](Bag::is_option) to a sum: `inl` of its element, or
    /// `inr ()` if it is empty.
    pub(crate) fn bag_to_option(&mut self, bag: Bag<'a>, ty: &Ty) -> Lowered<Expr> {
        let sum = Ty::Sum(ty.clone().into(), Ty::Unit.into());
        let span = self.main_span;
        let inner = |this: &mut Self, part: Part<'a>| {
            let expr = this.bag_to_option(*part.bag, ty)?;
            this.wrap_in_lets(part.first, expr)
        };
        let (kind, span) = match bag {
            Bag::Option(sum) => return Ok(sum),
            Bag::If(condition, yes, no) => {
                let span = condition.span;
                let yes = inner(self, yes)?;
                let no = inner(self, no)?;
                (ExprKind::If(condition.into(), yes.into(), no.into()), span)
            }
            Bag::Case(value, arms) => {
                let mut exprs = Vec::new();
                for (shape, part) in arms {
                    exprs.push((shape, inner(self, part)?));
                }
                let span = value.span;
                (ExprKind::Case(value.into(), exprs), span)
            }
            Bag::Elements(elements) => match elements.into_iter().next() {
                Some(element) => {
                    let element = self.reify_value(element, span)?;
                    let span = element.span;
                    (ExprKind::Inl(element.into()), span)
                }
                None => {
                    let unit = Expr::new(ExprKind::Unit, Ty::Unit, span);
                    (ExprKind::Inr(unit.into()), span)
                }
            },
            Bag::Dynamic(_) | Bag::Each(..) | Bag::Children(..) | Bag::Joined(_) => {
                return Err(self.report_unsupported(span, "this conversion of a bag to an option"));
            }
        };
        Ok(Expr::new(kind, sum, span))
    }

    /// Converts a sum that represents an option back to a bag, with a branch for each case.
    pub(crate) fn option_to_bag(&mut self, sum: Expr) -> Bag<'a> {
        let (ty, span) = match &sum.ty {
            Ty::Sum(left, _) => ((**left).clone(), sum.span),
            other => (other.clone(), sum.span),
        };
        let id = self.action.add_local(ANONYMOUS, ty.clone());
        let element = Value::Dynamic(Expr::new(ExprKind::Local(id), ty, span));
        let found = Part::new(Block::new(), Bag::Elements(vec![element]));
        let arms =
            vec![(Shape::Inl(Pat::Local(id)), found), (Shape::Inr(Pat::Wild), Part::empty())];
        Bag::Case(sum, arms)
    }
}
