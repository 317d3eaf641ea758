//! Represents the values of a class at one event, as far as they are known at compile time.
//!
//! If the elements of a bag are known individually, no bag is built at run time: the code that uses
//! an element is generated where the element is computed. So lowering keeps the branches and loops
//! that produce elements, and builds a run-time bag only if necessary: if two classes use the same
//! bag, if it is used as a whole, or if the code for each element is so large that it should be
//! generated only once.

use evc_ir::{self as ir, Binary, Expr, ExprKind, GroupId, Pat, Shape, Stmt, StmtKind, Ty, Unary};

use crate::conditions::{bool_literal, disjoin, not};
use crate::program::collections::to_bag;
use crate::program::value::{Value, is_cheap};
use crate::{ANONYMOUS, Block, Lowered, Lowering};

/// The maximum number of elements that are kept individually in a bag that is used several times.
const KNOWN_MAX: usize = 16;

/// A compile-time description of a bag: its known elements, and the branches and loops that produce
/// them.
#[derive(Clone, Debug)]
pub(crate) enum Bag<'a> {
    /// Individual elements.
    Elements(Vec<Value<'a>>),
    /// A run-time bag.
    Dynamic(Expr),
    /// A bag of at most one element, stored as a sum: `inl v` is the element `v`, and `inr` is the
    /// empty bag.
    Option(Expr),
    /// A loop over a run-time list or bag, with the bag for each element.
    Each(Pat, Expr, Part<'a>),
    /// A conditional.
    If(Expr, Part<'a>, Part<'a>),
    /// A match on the shape of a value.
    Case(Expr, Vec<(Shape, Part<'a>)>),
    /// The values that the machines of a group yield when they handle the current event, or the
    /// given message if there is one.
    Children(GroupId, Option<Expr>),
    /// The union of several bags.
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

    /// Returns whether the bag is known to be empty at compile time.
    pub fn is_empty(&self) -> bool {
        match self {
            Self::Elements(elements) => elements.is_empty(),
            Self::Joined(parts) => parts.iter().all(Self::is_empty),
            _ => false,
        }
    }

    /// Returns the union of `parts`, omitting those that are known to be empty.
    pub fn union_of(parts: Vec<Self>) -> Self {
        let mut kept: Vec<Self> = parts.into_iter().filter(|part| !part.is_empty()).collect();
        match kept.len() {
            0 => Self::EMPTY,
            1 => kept.pop().unwrap_or(Self::EMPTY),
            _ => Self::Joined(kept),
        }
    }

    /// Returns the minimum number of elements, and the maximum if it is known.
    pub fn size_bounds(&self) -> (usize, Option<usize>) {
        let most = |sizes: &mut dyn Iterator<Item = (usize, Option<usize>)>| {
            sizes.fold((usize::MAX, Some(0)), |(least, most), (a, b)| {
                (least.min(a), most.zip(b).map(|(most, b)| most.max(b)))
            })
        };
        match self {
            Self::Elements(elements) => (elements.len(), Some(elements.len())),
            Self::Option(_) => (0, Some(1)),
            Self::Dynamic(_) | Self::Each(..) | Self::Children(..) => (0, None),
            Self::If(_, yes, no) => {
                most(&mut [yes, no].into_iter().map(|part| part.bag.size_bounds()))
            }
            Self::Case(_, arms) => most(&mut arms.iter().map(|(_, part)| part.bag.size_bounds())),
            Self::Joined(parts) => parts.iter().fold((0, Some(0)), |(least, most), part| {
                let (a, b) = part.size_bounds();
                (least + a, most.zip(b).map(|(most, b)| most + b))
            }),
        }
    }

    /// Returns whether the bag is a single known element.
    pub fn is_singleton(&self) -> bool {
        matches!(self, Self::Elements(elements) if elements.len() == 1)
    }

    /// Returns the number of code sites that produce elements, and their maximum nesting depth in
    /// branches and loops.
    fn site_count_and_depth(&self) -> (usize, usize) {
        let inner = |parts: &mut dyn Iterator<Item = &Part<'a>>| {
            parts.fold((0, 0), |(count, depth), part| {
                let (more, deep) = part.bag.site_count_and_depth();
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
                let (more, deep) = part.site_count_and_depth();
                (count + more, depth.max(deep))
            }),
        }
    }

    /// Returns whether the bag must be evaluated exactly once, because it may fail at run time or
    /// has effects.
    pub fn must_be_evaluated(&self) -> bool {
        let part = |part: &Part<'a>| {
            ir::frames::may_fault(&part.first)
                || ir::frames::has_effect(&part.first)
                || part.bag.must_be_evaluated()
        };
        match self {
            Self::Elements(elements) => elements.iter().any(Value::may_fault),
            Self::Dynamic(expr) | Self::Option(expr) => expr.may_fault(),
            Self::Each(_, source, inner) => source.may_fault() || part(inner),
            Self::If(condition, yes, no) => condition.may_fault() || part(yes) || part(no),
            Self::Case(value, arms) => value.may_fault() || arms.iter().any(|(_, arm)| part(arm)),
            Self::Children(..) => true,
            Self::Joined(parts) => parts.iter().any(Self::must_be_evaluated),
        }
    }

    /// Returns whether evaluating the bag has effects, so that it cannot become an expression.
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
    /// Creates a part from `bag` and the statements `first`. Drops the statements that define
    /// nothing, have no effect and cannot fail.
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

    /// Returns whether the part can be evaluated unconditionally at no cost: it cannot fail, has no
    /// effect, and only refers to existing values.
    fn is_cheap(&self) -> bool {
        let named = |stmt: &Stmt| matches!(&stmt.kind, StmtKind::Let(_, value) if is_cheap(value));
        let bag = match &*self.bag {
            Bag::Elements(elements) => elements.len() < 2 && elements.iter().all(Value::is_cheap),
            Bag::If(condition, yes, no) => is_cheap(condition) && yes.is_cheap() && no.is_cheap(),
            _ => false,
        };
        bag && self.first.iter().all(named)
    }

    /// Returns a part with no statements and no elements.
    pub fn empty() -> Self {
        Self::new(Block::new(), Bag::EMPTY)
    }
}

/// Converts the bag or list expression `expr` to a `Bag`, and appends the statements that must run
/// before it to `out`. For example, `if c then [x] else []` becomes a `Bag::If` whose first branch
/// has the element `x`.
pub(crate) fn bag_from_expr<'a>(expr: Expr, out: &mut Block) -> Bag<'a> {
    let part = |expr: Expr| {
        let mut first = Block::new();
        let bag = bag_from_expr(expr, &mut first);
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
            if !try_inline_named_bag(&pat, &value, &mut body) {
                out.push(Stmt { kind: StmtKind::Let(pat, *value), span });
            }
            bag_from_expr(*body, out)
        }
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => bag_from_expr(*inner, out),
        ExprKind::Binary(Binary::Append, a, b) => {
            let a = bag_from_expr(*a, out);
            let b = bag_from_expr(*b, out);
            Bag::union_of(vec![a, b])
        }
        kind => Bag::Dynamic(Expr { kind, ty, span, origin }),
    }
}

/// Inlines the comprehension `value`, which `pat` names, if it cannot fail and `body` reads it only
/// once, as a part of the resulting bag. Returns whether it was inlined.
fn try_inline_named_bag(pat: &Pat, value: &Expr, body: &mut Expr) -> bool {
    let (Pat::Local(id), ExprKind::Each(..)) = (pat, &value.kind) else { return false };
    let mut reads = 0;
    ir::visit::each_subexpr(body, &mut |part| {
        reads += usize::from(part.kind == ExprKind::Local(*id))
    });
    reads == 1 && !value.may_fault() && replace_bag_operand(*id, value, body)
}

/// Replaces the local `id` by `value` where it is a part of the bag that `body` returns. Returns
/// whether it was found there.
fn replace_bag_operand(id: ir::LocalId, value: &Expr, body: &mut Expr) -> bool {
    match &mut body.kind {
        ExprKind::Local(local) if *local == id => {
            *body = value.clone();
            true
        }
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) | ExprKind::Let(_, _, inner) => {
            replace_bag_operand(id, value, inner)
        }
        ExprKind::Binary(Binary::Append, a, b) => {
            replace_bag_operand(id, value, a) || replace_bag_operand(id, value, b)
        }
        _ => false,
    }
}

impl<'a> Lowering<'a> {
    /// Calls `then` to generate code for each element of `bag`, in order, inside the branches and
    /// loops that produce the element.
    pub(crate) fn emit_for_each(
        &mut self,
        bag: Bag<'a>,
        out: &mut Block,
        then: Then<'_, 'a>,
    ) -> Lowered<()> {
        let span = self.main_span;
        let mut block = |this: &mut Self, part: Part<'a>| -> Lowered<Block> {
            let mut block = part.first;
            this.emit_for_each(*part.bag, &mut block, then)?;
            Ok(block)
        };
        let kind = match bag {
            Bag::Elements(elements) => {
                return elements.into_iter().try_for_each(|element| then(self, element, out));
            }
            Bag::Joined(parts) => {
                return parts.into_iter().try_for_each(|part| self.emit_for_each(part, out, then));
            }
            Bag::Dynamic(source) => {
                let (pat, element) = self.new_loop_variable(&source);
                let mut block = Block::new();
                then(self, element, &mut block)?;
                StmtKind::For(pat, source, block)
            }
            Bag::Option(sum) => {
                let bag = self.option_to_bag(sum);
                return self.emit_for_each(bag, out, then);
            }
            Bag::Children(group, message) => {
                let yielded = self.emit_group_step(group, message, out);
                return self.emit_for_each(Bag::Dynamic(yielded), out, then);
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

    /// Creates the loop variable for iterating over the run-time list or bag `source`. Returns it
    /// as a pattern and as a value.
    fn new_loop_variable(&mut self, source: &Expr) -> (Pat, Value<'a>) {
        let ty = self.types.element_ty(&source.ty);
        let id = self.action.add_local(ANONYMOUS, ty.clone());
        (Pat::Local(id), Value::Dynamic(Expr::new(ExprKind::Local(id), ty, source.span)))
    }

    /// Emits a step of the machines of `group`. Returns the bag of the values that they yield.
    fn emit_group_step(&mut self, group: GroupId, message: Option<Expr>, out: &mut Block) -> Expr {
        let ty = self.yielded_bag_ty(group);
        let span = self.main_span;
        let id = self.action.add_local("yielded", ty.clone());
        out.push(Stmt { kind: StmtKind::Step { group, message, into: Some(id) }, span });
        Expr::new(ExprKind::Local(id), ty, span)
    }

    /// Evaluates `bag` and discards its values, if the evaluation may fail at run time or has
    /// effects.
    pub(crate) fn evaluate_bag_for_faults(&mut self, bag: Bag<'a>, out: &mut Block) -> Lowered<()> {
        if !bag.must_be_evaluated() {
            return Ok(());
        }
        self.emit_for_each(bag, out, &mut |this, element, out| {
            this.evaluate_for_faults(element, out);
            Ok(())
        })
    }

    /// Maps each element of `bag` to a bag with `make`, and joins the results. `weight` estimates
    /// the size of the code for each element.
    pub(crate) fn flat_map_bag(
        &mut self,
        mut bag: Bag<'a>,
        weight: u32,
        ty: &Ty,
        out: &mut Block,
        make: Make<'_, 'a>,
    ) -> Lowered<Bag<'a>> {
        let (count, depth) = bag.site_count_and_depth();
        // The code is copied to every site that produces an element. If the copies would be too
        // large or too deep, build the bag first.
        if count > 1 && count.saturating_mul(weight as usize) > 200 || depth > 20 {
            bag = self.materialize_bag(bag, ty, out)?;
        }
        self.flat_map_in_place(bag, out, make)
    }

    /// Calls `make` at every site of `bag` that produces an element, and returns a bag of the same
    /// shape with the results.
    fn flat_map_in_place(
        &mut self,
        bag: Bag<'a>,
        out: &mut Block,
        make: Make<'_, 'a>,
    ) -> Lowered<Bag<'a>> {
        let mut inner = |this: &mut Self, part: Part<'a>| -> Lowered<Part<'a>> {
            let mut first = part.first;
            let bag = this.flat_map_in_place(*part.bag, &mut first, make)?;
            Ok(Part::new(first, bag))
        };
        Ok(match bag {
            Bag::Elements(elements) => {
                let several = elements.len() > 1;
                let mut named = Vec::new();
                for element in elements {
                    // Evaluate all elements before the first is used.
                    named.push(if several {
                        self.bind_once(ANONYMOUS, element, out)
                    } else {
                        element
                    });
                }
                let mut parts = Vec::new();
                for element in named {
                    parts.push(make(self, element, out)?);
                }
                Bag::union_of(parts)
            }
            Bag::Joined(parts) => {
                let mut made = Vec::new();
                for part in parts {
                    made.push(self.flat_map_in_place(part, out, make)?);
                }
                Bag::union_of(made)
            }
            Bag::Dynamic(source) => {
                let (pat, element) = self.new_loop_variable(&source);
                let mut first = Block::new();
                let bag = make(self, element, &mut first)?;
                Bag::Each(pat, source, Part::new(first, bag))
            }
            Bag::Option(sum) => {
                let bag = self.option_to_bag(sum);
                self.flat_map_in_place(bag, out, make)?
            }
            Bag::Children(group, message) => {
                let yielded = self.emit_group_step(group, message, out);
                self.flat_map_in_place(Bag::Dynamic(yielded), out, make)?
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
    pub(crate) fn materialize_bag(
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
            Bag::Children(group, message) => {
                Ok(Bag::Dynamic(self.emit_group_step(group, message, out)))
            }
            Bag::If(condition, yes, no) if yes.is_cheap() && no.is_cheap() => {
                // Bind only the condition. The branches are cheap, so they are evaluated
                // unconditionally.
                let condition = if condition.is_atomic() {
                    condition
                } else {
                    self.bind_to_local("concerned", condition, out)
                };
                let mut part = |part: Part<'a>| -> Lowered<Part<'a>> {
                    out.extend(part.first);
                    Ok(Part::new(Block::new(), self.materialize_bag(*part.bag, ty, out)?))
                };
                Ok(Bag::If(condition, part(yes)?, part(no)?))
            }
            bag if bag.has_effect() => self.spill_to_scratch(bag, ty, out),
            bag if bag.is_option() => {
                let sum = self.bag_to_option(bag, ty)?;
                Ok(Bag::Option(self.bind_to_local("found", sum, out)))
            }
            bag => {
                let expr = self.bag_to_expr(bag, ty)?;
                Ok(Bag::Dynamic(self.bind_to_local("all", expr, out)))
            }
        }
    }

    /// Stores `bag` in a scratch variable, and returns a bag that reads the variable. This is for
    /// bags with effects in some branches.
    fn spill_to_scratch(&mut self, bag: Bag<'a>, ty: &Ty, out: &mut Block) -> Lowered<Bag<'a>> {
        let bag_ty = Ty::Bag(ty.clone().into());
        let span = self.main_span;
        let init = Expr::new(ExprKind::Bag(Vec::new()), bag_ty.clone(), span);
        let var = self.scope().allocate_scratch(init);
        self.store_bag(bag, ty, var, out)?;
        Ok(Bag::Dynamic(Expr::new(ExprKind::After(var), bag_ty, span)))
    }

    /// Emits statements that assign `bag` to `var` in each of its branches.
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
                    settled.push(self.materialize_bag(part, ty, out)?);
                }
                StmtKind::Set(var, self.bag_to_expr(Bag::union_of(settled), ty)?)
            }
            bag => {
                let settled = self.materialize_bag(bag, ty, out)?;
                StmtKind::Set(var, self.bag_to_expr(settled, ty)?)
            }
        };
        out.push(Stmt { kind, span });
        Ok(())
    }

    /// Converts `bag`, which must have no effects, to an expression. `ty` is the type of its
    /// elements.
    pub(crate) fn bag_to_expr(&mut self, bag: Bag<'a>, ty: &Ty) -> Lowered<Expr> {
        let bag_ty = Ty::Bag(ty.clone().into());
        let span = self.main_span;
        let inner = |this: &mut Self, part: Part<'a>| {
            let expr = this.bag_to_expr(*part.bag, ty)?;
            this.wrap_in_lets(part.first, expr)
        };
        let (kind, span) = match bag {
            Bag::Elements(elements) => {
                let mut exprs = Vec::new();
                for element in elements {
                    exprs.push(self.reify_value(element, span)?);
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
                let bag = self.option_to_bag(sum);
                return self.bag_to_expr(bag, ty);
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
                    let part = self.bag_to_expr(part, ty)?;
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
                return Err(self.report_unsupported(span, "sub-processes inside an expression"));
            }
        };
        Ok(Expr::new(kind, bag_ty, span))
    }

    /// Emits the statement `mark` so that it runs only if `bag` is not empty. Returns the bag,
    /// which the caller must still use.
    pub(crate) fn emit_if_nonempty(
        &mut self,
        bag: Bag<'a>,
        ty: &Ty,
        mark: &StmtKind,
        out: &mut Block,
    ) -> Lowered<Bag<'a>> {
        let span = self.main_span;
        let inner = |this: &mut Self, part: Part<'a>| -> Lowered<Part<'a>> {
            let mut first = part.first;
            let bag = this.emit_if_nonempty(*part.bag, ty, mark, &mut first)?;
            Ok(Part::new(first, bag))
        };
        match bag {
            bag if bag.is_empty() => Ok(bag),
            Bag::Option(sum) => {
                let bag = self.option_to_bag(sum);
                self.emit_if_nonempty(bag, ty, mark, out)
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
                let condition = match self.nonempty_condition(&mut bag, out) {
                    Some(condition) => condition,
                    None => {
                        bag = self.materialize_bag(bag, ty, out)?;
                        match bag.size_bounds() {
                            (1.., _) => bool_literal(true, span),
                            _ => nonempty_test(self.bag_to_expr(bag.clone(), ty)?),
                        }
                    }
                };
                let block = vec![Stmt { kind: mark.clone(), span }];
                out.push(Stmt { kind: StmtKind::If(condition, block, Block::new()), span });
                Ok(bag)
            }
        }
    }

    /// Returns the condition that `bag` is not empty, if that can be decided by evaluating only the
    /// collections that it loops over.
    fn nonempty_condition(&mut self, bag: &mut Bag<'a>, out: &mut Block) -> Option<Expr> {
        match bag {
            Bag::Elements(elements) => Some(bool_literal(!elements.is_empty(), self.main_span)),
            Bag::Each(_, source, part) if part.bag.size_bounds().0 > 0 => {
                if !source.is_atomic() {
                    *source = self.bind_to_local("all", source.clone(), out);
                }
                Some(nonempty_test(source.clone()))
            }
            Bag::Joined(parts) => {
                let known = parts.iter().all(|part| match part {
                    Bag::Elements(_) => true,
                    Bag::Each(_, _, part) => part.bag.size_bounds().0 > 0,
                    _ => false,
                });
                if !known {
                    return None;
                }
                parts
                    .iter_mut()
                    .filter_map(|part| self.nonempty_condition(part, out))
                    .reduce(disjoin)
            }
            _ => None,
        }
    }
}

/// Returns the expression that tests whether the run-time bag or list `all` is not empty.
fn nonempty_test(all: Expr) -> Expr {
    let span = all.span;
    not(Expr::new(ExprKind::Unary(Unary::IsEmpty, all.into()), Ty::Bool, span))
}
