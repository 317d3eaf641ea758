//! The values of a class at one event, as far as lowering knows them.
//!
//! If the elements of a bag are known individually, no bag is built at run time: the code that uses
//! an element is generated where the element is computed. So lowering keeps the branches and loops
//! that produce elements, and builds a run-time bag only if necessary: if two classes use the same
//! bag, if it is used as a whole, or if the code for each element is so large that it should be
//! generated only once.

use evc_ir::{self as ir, Binary, Expr, ExprKind, GroupId, Pat, Shape, Stmt, StmtKind, Ty, Unary};

use crate::conditions::{either, not, truth};
use crate::program::collections::to_bag;
use crate::program::value::{Value, is_cheap};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

/// The maximum number of elements that are kept individually in a bag that is used several times.
const KNOWN_MAX: usize = 16;

/// A bag.
#[derive(Clone, Debug)]
pub(crate) enum Bag<'a> {
    /// Individual elements.
    Elements(Vec<Value<'a>>),
    /// A run-time bag.
    Dynamic(Expr),
    /// The left value of a run-time sum; empty if that is a right value.
    Option(Expr),
    /// A loop over a run-time list or bag, with the bag for each element.
    Each(Pat, Expr, Part<'a>),
    /// A conditional.
    If(Expr, Part<'a>, Part<'a>),
    /// A match on the shape of a value.
    Case(Expr, Vec<(Shape, Part<'a>)>),
    /// The values that the machines of a group yield when they handle the event, or the given
    /// message.
    Children(GroupId, Option<Expr>),
    /// The sum of several bags.
    Joined(Vec<Bag<'a>>),
}

/// A bag with the statements that must run before it.
#[derive(Clone, Debug)]
pub(crate) struct Part<'a> {
    pub first: Block,
    pub bag: Box<Bag<'a>>,
}

/// Generates the code that uses an element.
type Then<'k, 'a> = &'k mut dyn FnMut(&mut Lowering<'a>, Value<'a>, &mut Block) -> Lowered<()>;

/// Generates the bag for an element.
type Make<'k, 'a> = &'k mut dyn FnMut(&mut Lowering<'a>, Value<'a>, &mut Block) -> Lowered<Bag<'a>>;

impl<'a> Bag<'a> {
    pub const EMPTY: Self = Self::Elements(Vec::new());

    pub fn is_empty(&self) -> bool {
        match self {
            Self::Elements(elements) => elements.is_empty(),
            Self::Joined(parts) => parts.iter().all(Self::is_empty),
            _ => false,
        }
    }

    /// The sum of several bags.
    pub fn joined(parts: Vec<Self>) -> Self {
        let mut kept: Vec<Self> = parts.into_iter().filter(|part| !part.is_empty()).collect();
        match kept.len() {
            0 => Self::EMPTY,
            1 => kept.pop().unwrap_or(Self::EMPTY),
            _ => Self::Joined(kept),
        }
    }

    /// The minimum number of elements, and the maximum if it is known.
    pub fn size(&self) -> (usize, Option<usize>) {
        let most = |sizes: &mut dyn Iterator<Item = (usize, Option<usize>)>| {
            sizes.fold((usize::MAX, Some(0)), |(least, most), (a, b)| {
                (least.min(a), most.zip(b).map(|(most, b)| most.max(b)))
            })
        };
        match self {
            Self::Elements(elements) => (elements.len(), Some(elements.len())),
            Self::Option(_) => (0, Some(1)),
            Self::Dynamic(_) | Self::Each(..) | Self::Children(..) => (0, None),
            Self::If(_, yes, no) => most(&mut [yes, no].into_iter().map(|part| part.bag.size())),
            Self::Case(_, arms) => most(&mut arms.iter().map(|(_, part)| part.bag.size())),
            Self::Joined(parts) => parts.iter().fold((0, Some(0)), |(least, most), part| {
                let (a, b) = part.size();
                (least + a, most.zip(b).map(|(most, b)| most + b))
            }),
        }
    }

    /// Whether it always has exactly one element.
    pub fn is_one(&self) -> bool {
        matches!(self, Self::Elements(elements) if elements.len() == 1)
    }

    /// The number of places that produce elements, and their nesting depth in branches and loops.
    fn places(&self) -> (usize, usize) {
        let inner = |parts: &mut dyn Iterator<Item = &Part<'a>>| {
            parts.fold((0, 0), |(count, depth), part| {
                let (more, deep) = part.bag.places();
                (count + more, depth.max(deep + 1))
            })
        };
        match self {
            Self::Elements(elements) => (elements.len(), 0),
            Self::Dynamic(_) | Self::Option(_) | Self::Children(..) => (1, 1),
            Self::Each(_, _, part) => inner(&mut [part].into_iter()),
            Self::If(_, yes, no) => inner(&mut [yes, no].into_iter()),
            Self::Case(_, arms) => inner(&mut arms.iter().map(|(_, part)| part)),
            Self::Joined(parts) => parts.iter().fold((0, 0), |(count, depth), part| {
                let (more, deep) = part.places();
                (count + more, depth.max(deep))
            }),
        }
    }

    /// Whether it has to be evaluated exactly once, because it may fault or has effects.
    pub fn must_run(&self) -> bool {
        let part = |part: &Part<'a>| {
            ir::frames::may_fault(&part.first)
                || ir::frames::has_effect(&part.first)
                || part.bag.must_run()
        };
        match self {
            Self::Elements(elements) => elements.iter().any(Value::may_fault),
            Self::Dynamic(expr) | Self::Option(expr) => expr.may_fault(),
            Self::Each(_, source, inner) => source.may_fault() || part(inner),
            Self::If(condition, yes, no) => condition.may_fault() || part(yes) || part(no),
            Self::Case(value, arms) => value.may_fault() || arms.iter().any(|(_, arm)| part(arm)),
            Self::Children(..) => true,
            Self::Joined(parts) => parts.iter().any(Self::must_run),
        }
    }

    /// Whether evaluating it has effects, so that it cannot become an expression.
    fn has_effect(&self) -> bool {
        let defines = |stmt: &Stmt| matches!(stmt.kind, StmtKind::Let(..));
        let part = |part: &Part<'a>| !part.first.iter().all(defines) || part.bag.has_effect();
        match self {
            Self::Elements(_) | Self::Dynamic(_) | Self::Option(_) => false,
            Self::Each(_, _, inner) => part(inner),
            Self::If(_, yes, no) => part(yes) || part(no),
            Self::Case(_, arms) => arms.iter().any(|(_, arm)| part(arm)),
            Self::Children(..) => true,
            Self::Joined(parts) => parts.iter().any(Self::has_effect),
        }
    }
}

impl<'a> Part<'a> {
    pub fn new(mut first: Block, bag: Bag<'a>) -> Self {
        // An expression can contain definitions but no other statements, even if they have no
        // effect.
        first.retain(|stmt| {
            let alone = std::slice::from_ref(stmt);
            let defines = matches!(stmt.kind, StmtKind::Let(..));
            defines || ir::frames::has_effect(alone) || ir::frames::may_fault(alone)
        });
        Self { first, bag: bag.into() }
    }

    /// Whether it can be evaluated unconditionally at no cost: it cannot fault, has no effect, and
    /// only refers to existing values.
    fn is_cheap(&self) -> bool {
        let named = |stmt: &Stmt| matches!(&stmt.kind, StmtKind::Let(_, value) if is_cheap(value));
        let bag = match &*self.bag {
            Bag::Elements(elements) => elements.len() < 2 && elements.iter().all(Value::is_cheap),
            Bag::If(condition, yes, no) => is_cheap(condition) && yes.is_cheap() && no.is_cheap(),
            _ => false,
        };
        bag && self.first.iter().all(named)
    }

    /// No statements and no elements.
    pub fn none() -> Self {
        Self::new(Block::new(), Bag::EMPTY)
    }
}

/// The elements of a bag or list expression. The statements that must run before it are appended to
/// `out`.
pub(crate) fn elements<'a>(expr: Expr, out: &mut Block) -> Bag<'a> {
    let part = |expr: Expr| {
        let mut first = Block::new();
        let bag = elements(expr, &mut first);
        Part::new(first, bag)
    };
    let Expr { kind, ty, span, origin } = expr;
    match kind {
        ExprKind::Bag(parts) | ExprKind::List(parts) => {
            Bag::Elements(parts.into_iter().map(Value::Dynamic).collect())
        }
        ExprKind::If(condition, yes, no) => Bag::If(*condition, part(*yes), part(*no)),
        ExprKind::Case(value, arms) => {
            Bag::Case(*value, arms.into_iter().map(|(shape, arm)| (shape, part(arm))).collect())
        }
        ExprKind::Each(pat, source, body) => Bag::Each(pat, *source, part(*body)),
        ExprKind::Let(pat, value, mut body) => {
            if !is_placed(&pat, &value, &mut body) {
                out.push(Stmt { kind: StmtKind::Let(pat, *value), span });
            }
            elements(*body, out)
        }
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => elements(*inner, out),
        ExprKind::Binary(Binary::Append, a, b) => {
            let a = elements(*a, out);
            let b = elements(*b, out);
            Bag::joined(vec![a, b])
        }
        kind => Bag::Dynamic(Expr { kind, ty, span, origin }),
    }
}

/// Inlines a named bag if `body` reads it only once, as a part of the resulting bag.
fn is_placed(pat: &Pat, value: &Expr, body: &mut Expr) -> bool {
    let (Pat::Local(id), ExprKind::Each(..)) = (pat, &value.kind) else { return false };
    let mut reads = 0;
    ir::visit::each(body, &mut |part| reads += usize::from(part.kind == ExprKind::Local(*id)));
    reads == 1 && !value.may_fault() && place(*id, value, body)
}

fn place(id: ir::LocalId, value: &Expr, body: &mut Expr) -> bool {
    match &mut body.kind {
        ExprKind::Local(local) if *local == id => {
            *body = value.clone();
            true
        }
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) | ExprKind::Let(_, _, inner) => {
            place(id, value, inner)
        }
        ExprKind::Binary(Binary::Append, a, b) => place(id, value, a) || place(id, value, b),
        _ => false,
    }
}

impl<'a> Lowering<'a> {
    /// Generates code for each element, in order.
    pub(crate) fn each_element(
        &mut self,
        bag: Bag<'a>,
        out: &mut Block,
        then: Then<'_, 'a>,
    ) -> Lowered<()> {
        let span = self.main_span;
        let mut block = |this: &mut Self, part: Part<'a>| -> Lowered<Block> {
            let mut block = part.first;
            this.each_element(*part.bag, &mut block, then)?;
            Ok(block)
        };
        let kind = match bag {
            Bag::Elements(elements) => {
                return elements.into_iter().try_for_each(|element| then(self, element, out));
            }
            Bag::Joined(parts) => {
                return parts.into_iter().try_for_each(|part| self.each_element(part, out, then));
            }
            Bag::Dynamic(source) => {
                let (pat, element) = self.loop_local(&source);
                let mut block = Block::new();
                then(self, element, &mut block)?;
                StmtKind::For(pat, source, block)
            }
            Bag::Option(sum) => {
                let bag = self.opened(sum);
                return self.each_element(bag, out, then);
            }
            Bag::Children(group, message) => {
                let yielded = self.stepped(group, message, out);
                return self.each_element(Bag::Dynamic(yielded), out, then);
            }
            Bag::Each(pat, source, part) => StmtKind::For(pat, source, block(self, part)?),
            Bag::If(condition, yes, no) => {
                StmtKind::If(condition, block(self, yes)?, block(self, no)?)
            }
            Bag::Case(value, arms) => {
                let mut blocks = Vec::new();
                for (shape, part) in arms {
                    blocks.push((shape, block(self, part)?));
                }
                StmtKind::Case(value, blocks)
            }
        };
        let span = match &kind {
            StmtKind::For(_, expr, _) | StmtKind::If(expr, ..) | StmtKind::Case(expr, _) => {
                expr.span
            }
            _ => span,
        };
        out.push(Stmt { kind, span });
        Ok(())
    }

    /// Binds a local to the elements of a run-time list or bag.
    fn loop_local(&mut self, source: &Expr) -> (Pat, Value<'a>) {
        let ty = self.types.element(&source.ty);
        let id = self.action.local(ANONYMOUS, ty.clone());
        (Pat::Local(id), Value::Dynamic(Expr::new(ExprKind::Local(id), ty, source.span)))
    }

    /// Steps the machines of a group. Returns the bag of the values that they yield.
    fn stepped(&mut self, group: GroupId, message: Option<Expr>, out: &mut Block) -> Expr {
        let ty = self.yielded(group);
        let span = self.main_span;
        let id = self.action.local("yielded", ty.clone());
        out.push(Stmt { kind: StmtKind::Step { group, message, into: Some(id) }, span });
        Expr::new(ExprKind::Local(id), ty, span)
    }

    /// Evaluates an unused bag, because that may fault or have effects.
    pub(crate) fn evaluate_bag_for_faults(&mut self, bag: Bag<'a>, out: &mut Block) -> Lowered<()> {
        if !bag.must_run() {
            return Ok(());
        }
        self.each_element(bag, out, &mut |this, element, out| {
            this.evaluate_for_faults(element, out);
            Ok(())
        })
    }

    /// Maps each element of a bag to a bag, and joins the results. `weight` estimates the size of
    /// the code for each element.
    pub(crate) fn bind_bag(
        &mut self,
        mut bag: Bag<'a>,
        weight: u32,
        ty: &Ty,
        out: &mut Block,
        make: Make<'_, 'a>,
    ) -> Lowered<Bag<'a>> {
        let (count, depth) = bag.places();
        if count > 1 && count.saturating_mul(weight as usize) > 200 || depth > 20 {
            bag = self.materialize(bag, ty, out)?;
        }
        self.bind_each(bag, out, make)
    }

    fn bind_each(&mut self, bag: Bag<'a>, out: &mut Block, make: Make<'_, 'a>) -> Lowered<Bag<'a>> {
        let mut inner = |this: &mut Self, part: Part<'a>| -> Lowered<Part<'a>> {
            let mut first = part.first;
            let bag = this.bind_each(*part.bag, &mut first, make)?;
            Ok(Part::new(first, bag))
        };
        Ok(match bag {
            Bag::Elements(elements) => {
                let several = elements.len() > 1;
                let mut named = Vec::new();
                for element in elements {
                    // Evaluate all elements before the first is used.
                    named.push(match several {
                        true => self.bind_once(ANONYMOUS, element, out),
                        false => element,
                    });
                }
                let mut parts = Vec::new();
                for element in named {
                    parts.push(make(self, element, out)?);
                }
                Bag::joined(parts)
            }
            Bag::Joined(parts) => {
                let mut made = Vec::new();
                for part in parts {
                    made.push(self.bind_each(part, out, make)?);
                }
                Bag::joined(made)
            }
            Bag::Dynamic(source) => {
                let (pat, element) = self.loop_local(&source);
                let mut first = Block::new();
                let bag = make(self, element, &mut first)?;
                Bag::Each(pat, source, Part::new(first, bag))
            }
            Bag::Option(sum) => {
                let bag = self.opened(sum);
                self.bind_each(bag, out, make)?
            }
            Bag::Children(group, message) => {
                let yielded = self.stepped(group, message, out);
                self.bind_each(Bag::Dynamic(yielded), out, make)?
            }
            Bag::Each(pat, source, part) => Bag::Each(pat, source, inner(self, part)?),
            Bag::If(condition, yes, no) => Bag::If(condition, inner(self, yes)?, inner(self, no)?),
            Bag::Case(value, arms) => {
                let mut made = Vec::new();
                for (shape, part) in arms {
                    made.push((shape, inner(self, part)?));
                }
                Bag::Case(value, made)
            }
        })
    }

    /// Evaluates a bag now, so that it can be used any number of times or never. `ty` is the type
    /// of its elements.
    pub(crate) fn materialize(
        &mut self,
        bag: Bag<'a>,
        ty: &Ty,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        match bag {
            Bag::Elements(elements) if elements.len() <= KNOWN_MAX => {
                let named =
                    elements.into_iter().map(|it| self.bind_once(ANONYMOUS, it, out)).collect();
                Ok(Bag::Elements(named))
            }
            Bag::Dynamic(expr) if expr.is_atomic() => Ok(Bag::Dynamic(expr)),
            Bag::Option(sum) if sum.is_atomic() => Ok(Bag::Option(sum)),
            Bag::Children(group, message) => Ok(Bag::Dynamic(self.stepped(group, message, out))),
            Bag::If(condition, yes, no) if yes.is_cheap() && no.is_cheap() => {
                // Bind only the condition. The branches are cheap, so they are evaluated
                // unconditionally.
                let condition = match condition.is_atomic() {
                    true => condition,
                    false => self.bound("concerned", condition, out),
                };
                let mut part = |part: Part<'a>| -> Lowered<Part<'a>> {
                    out.extend(part.first);
                    Ok(Part::new(Block::new(), self.materialize(*part.bag, ty, out)?))
                };
                Ok(Bag::If(condition, part(yes)?, part(no)?))
            }
            bag if bag.has_effect() => self.stored(bag, ty, out),
            bag if bag.is_option() => {
                let sum = self.option_expr(bag, ty)?;
                Ok(Bag::Option(self.bound("found", sum, out)))
            }
            bag => {
                let expr = self.bag_expr(bag, ty)?;
                Ok(Bag::Dynamic(self.bound("all", expr, out)))
            }
        }
    }

    /// Stores a bag in a variable, because some branches have effects.
    fn stored(&mut self, bag: Bag<'a>, ty: &Ty, out: &mut Block) -> Lowered<Bag<'a>> {
        let bag_ty = Ty::Bag(ty.clone().into());
        let span = self.main_span;
        let init = Expr::new(ExprKind::Bag(Vec::new()), bag_ty.clone(), span);
        let var = self.scope().scratch(init);
        self.store_bag(bag, ty, var, out)?;
        Ok(Bag::Dynamic(Expr::new(ExprKind::After(var), bag_ty, span)))
    }

    fn store_bag(&mut self, bag: Bag<'a>, ty: &Ty, var: ir::VarId, out: &mut Block) -> Lowered<()> {
        let span = self.main_span;
        let block = |this: &mut Self, part: Part<'a>| -> Lowered<Block> {
            let mut block = part.first;
            this.store_bag(*part.bag, ty, var, &mut block)?;
            Ok(block)
        };
        let kind = match bag {
            Bag::If(condition, yes, no) => {
                StmtKind::If(condition, block(self, yes)?, block(self, no)?)
            }
            Bag::Case(value, arms) => {
                let mut blocks = Vec::new();
                for (shape, part) in arms {
                    blocks.push((shape, block(self, part)?));
                }
                StmtKind::Case(value, blocks)
            }
            Bag::Joined(parts) => {
                let mut settled = Vec::new();
                for part in parts {
                    settled.push(self.materialize(part, ty, out)?);
                }
                StmtKind::Set(var, self.bag_expr(Bag::joined(settled), ty)?)
            }
            bag => {
                let settled = self.materialize(bag, ty, out)?;
                StmtKind::Set(var, self.bag_expr(settled, ty)?)
            }
        };
        out.push(Stmt { kind, span });
        Ok(())
    }

    /// Turns a bag without effects into an expression.
    pub(crate) fn bag_expr(&mut self, bag: Bag<'a>, ty: &Ty) -> Lowered<Expr> {
        let bag_ty = Ty::Bag(ty.clone().into());
        let span = self.main_span;
        let inner = |this: &mut Self, part: Part<'a>| {
            let expr = this.bag_expr(*part.bag, ty)?;
            this.wrap(part.first, expr)
        };
        let (kind, span) = match bag {
            Bag::Elements(elements) => {
                let mut exprs = Vec::new();
                for element in elements {
                    exprs.push(self.reify(element, span)?);
                }
                let span = exprs.first().map_or(span, |first| first.span);
                (ExprKind::Bag(exprs), span)
            }
            Bag::Dynamic(expr) if matches!(expr.ty, Ty::List(_)) => {
                let span = expr.span;
                return Ok(to_bag(expr, span));
            }
            Bag::Dynamic(expr) => return Ok(expr),
            Bag::Option(sum) => {
                let bag = self.opened(sum);
                return self.bag_expr(bag, ty);
            }
            Bag::Each(pat, source, part) => {
                let span = source.span;
                (ExprKind::Each(pat, source.into(), inner(self, part)?.into()), span)
            }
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
            Bag::Joined(parts) => {
                let mut all: Option<Expr> = None;
                for part in parts.into_iter().rev() {
                    let part = self.bag_expr(part, ty)?;
                    all = Some(match all {
                        None => part,
                        Some(rest) => {
                            let span = part.span;
                            let kind = ExprKind::Binary(Binary::Append, part.into(), rest.into());
                            Expr::new(kind, bag_ty.clone(), span)
                        }
                    });
                }
                return Ok(all.unwrap_or_else(|| {
                    Expr::new(ExprKind::Bag(Vec::new()), bag_ty.clone(), span)
                }));
            }
            Bag::Children(..) => {
                return Err(self.mistaken(span, "sub-processes inside an expression"));
            }
        };
        Ok(Expr::new(kind, bag_ty, span))
    }

    /// Emits `mark` under the condition that a bag is not empty. Returns the bag, which the caller
    /// must still use.
    pub(crate) fn guard_with(
        &mut self,
        bag: Bag<'a>,
        ty: &Ty,
        mark: &StmtKind,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let span = self.main_span;
        let inner = |this: &mut Self, part: Part<'a>| -> Lowered<Part<'a>> {
            let mut first = part.first;
            let bag = this.guard_with(*part.bag, ty, mark, &mut first)?;
            Ok(Part::new(first, bag))
        };
        match bag {
            bag if bag.is_empty() => Ok(bag),
            Bag::Option(sum) => {
                let bag = self.opened(sum);
                self.guard_with(bag, ty, mark, out)
            }
            Bag::Elements(elements) => {
                out.push(Stmt { kind: mark.clone(), span });
                Ok(Bag::Elements(elements))
            }
            Bag::If(condition, yes, no) => {
                Ok(Bag::If(condition, inner(self, yes)?, inner(self, no)?))
            }
            Bag::Case(value, arms) => {
                let mut made = Vec::new();
                for (shape, part) in arms {
                    made.push((shape, inner(self, part)?));
                }
                Ok(Bag::Case(value, made))
            }
            mut bag => {
                let condition = match self.filled(&mut bag, out) {
                    Some(condition) => condition,
                    None => {
                        bag = self.materialize(bag, ty, out)?;
                        match bag.size() {
                            (1.., _) => truth(true, span),
                            _ => filled(self.bag_expr(bag.clone(), ty)?),
                        }
                    }
                };
                let block = vec![Stmt { kind: mark.clone(), span }];
                out.push(Stmt { kind: StmtKind::If(condition, block, Block::new()), span });
                Ok(bag)
            }
        }
    }

    /// The condition under which a bag is not empty, if evaluating only the bag's source decides
    /// this.
    fn filled(&mut self, bag: &mut Bag<'a>, out: &mut Block) -> Option<Expr> {
        match bag {
            Bag::Elements(elements) => Some(truth(!elements.is_empty(), self.main_span)),
            Bag::Each(_, source, part) if part.bag.size().0 > 0 => {
                if !source.is_atomic() {
                    *source = self.bound("all", source.clone(), out);
                }
                Some(filled(source.clone()))
            }
            Bag::Joined(parts) => {
                let known = parts.iter().all(|part| match part {
                    Bag::Elements(_) => true,
                    Bag::Each(_, _, part) => part.bag.size().0 > 0,
                    _ => false,
                });
                let parts = parts.iter_mut().filter(|_| known);
                let conditions = parts.filter_map(|part| self.filled(part, out));
                conditions.reduce(either)
            }
            _ => None,
        }
    }
}

/// Whether a run-time bag or list is not empty.
fn filled(all: Expr) -> Expr {
    let span = all.span;
    not(Expr::new(ExprKind::Unary(Unary::IsEmpty, all.into()), Ty::Bool, span))
}
