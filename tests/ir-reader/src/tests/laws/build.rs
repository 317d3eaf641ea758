//! Generates well-formed systems from lists of numbers: each number makes one choice.

use evc_base::{FileId, Span};

use crate::tests::kit::actions;
use evc_ir::expr::{Binary, Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Reason, Shape, Unary};
use evc_ir::system::{Local, LocalId, ParamId, Stmt, StmtKind, System, VarId};
use evc_ir::ty::Ty;

/// A system with an action that defines a value.
pub fn system(choices: &[u16]) -> System {
    let mut system = actions("on ask (a, b)\n  let _ = a");
    let action = &mut system.machines[0].actions[0];
    let visible = vec![LocalId(0), LocalId(1)];
    let mut build = Build { choices, locals: action.locals.clone(), visible };
    let ty = build.ty(2);
    let value = build.expr(&ty, 5);
    action.body = vec![Stmt { kind: StmtKind::Let(Pat::Wild, value), span: span() }];
    action.locals = build.locals;
    evc_ir::locals::number(&mut system);
    system
}

fn span() -> Span {
    Span::new(FileId(0), 0, 0)
}

struct Build<'c> {
    choices: &'c [u16],
    locals: Vec<Local>,
    visible: Vec<LocalId>,
}

/// A record type with a field whose name needs quotes.
fn record(first: Ty, second: Ty) -> Ty {
    Ty::Record(["max-bal".into(), "first".into()].into(), [first, second].into())
}

impl Build<'_> {
    /// One of `count` options; the first one when no numbers are left.
    fn choose(&mut self, count: usize) -> usize {
        match self.choices.split_first() {
            Some((first, rest)) => {
                self.choices = rest;
                usize::from(*first) % count
            }
            None => 0,
        }
    }

    fn ty(&mut self, depth: usize) -> Ty {
        let simple =
            [Ty::Int, Ty::Bool, Ty::Unit, Ty::Str, Ty::Tok, Ty::Loc, Ty::Msg, Ty::Real, Ty::Digest];
        let choice = self.choose(if depth == 0 { 9 } else { 18 });
        if let Some(ty) = simple.get(choice) {
            return ty.clone();
        }
        let mut part = || self.ty(depth - 1);
        match choice {
            9 => Ty::List(part().into()),
            10 => Ty::Bag(part().into()),
            11 => Ty::Sum(part().into(), part().into()),
            12 => Ty::Map(part().into(), part().into()),
            13 => Ty::Tuple([part(), part()].into()),
            14 => Ty::Function(part().into(), part().into()),
            15 => Ty::Signed(part().into()),
            16 => record(part(), part()),
            _ => Ty::Named("Shape".into()),
        }
    }

    fn bind(&mut self, ty: &Ty) -> Pat {
        if self.choose(4) == 0 {
            return Pat::Wild;
        }
        if let Ty::Tuple(parts) = ty
            && self.choose(2) == 0
        {
            return Pat::Tuple(parts.iter().map(|part| self.bind(part)).collect());
        }
        // Use few names, so that they clash.
        let name = ["a", "b", "count", "limit", "first", "Point"][self.choose(6)];
        let id = LocalId(self.locals.len() as u32);
        self.locals.push(Local { name: name.into(), ty: ty.clone() });
        self.visible.push(id);
        Pat::Local(id)
    }

    /// An expression in a nested scope.
    fn inside<T>(&mut self, build: impl FnOnce(&mut Self) -> T) -> T {
        let before = self.visible.len();
        let result = build(self);
        self.visible.truncate(before);
        result
    }

    fn expr(&mut self, ty: &Ty, depth: usize) -> Expr {
        let kind = if depth == 0 { self.leaf(ty) } else { self.form(ty, depth - 1) };
        Expr::new(kind, ty.clone(), span())
    }

    fn boxed(&mut self, ty: &Ty, depth: usize) -> Box<Expr> {
        self.expr(ty, depth).into()
    }

    fn leaf(&mut self, ty: &Ty) -> ExprKind {
        let known: Vec<_> =
            self.visible.iter().filter(|id| self.locals[id.index()].ty == *ty).copied().collect();
        if !known.is_empty() && self.choose(2) == 0 {
            return ExprKind::Local(known[self.choose(known.len())]);
        }
        let text = ["", "a b", "`\\\"'\n", "é\u{7}"][self.choose(4)];
        match ty {
            Ty::Unit => ExprKind::Unit,
            Ty::Bool => {
                [ExprKind::Bool(true), ExprKind::First, ExprKind::Authentic][self.choose(3)].clone()
            }
            Ty::Int => [
                ExprKind::Int([0, 7, -7, i64::MIN, i64::MAX][self.choose(5)]),
                ExprKind::When(VarId(0)),
                ExprKind::After(VarId(0)),
                ExprKind::Param(ParamId(0)),
            ][self.choose(4)]
            .clone(),
            Ty::Real => ExprKind::Real("~1.5e~3".into()),
            Ty::Str => ExprKind::Str(text.into()),
            Ty::Tok => ExprKind::Tok(text.into()),
            Ty::Loc => ExprKind::SelfLoc,
            Ty::Msg => {
                let id = evc_ir::MessageId(3);
                ExprKind::Message(id, self.boxed(&Ty::Int, 0), self.choose(2) == 0)
            }
            Ty::List(_) => ExprKind::List(vec![]),
            Ty::Bag(_) => ExprKind::Bag(vec![]),
            Ty::Map(..) => ExprKind::Primitive(Primitive::MapEmpty, vec![]),
            Ty::Digest => ExprKind::Primitive(Primitive::Digest, vec![self.expr(&Ty::Int, 0)]),
            Ty::Signed(content) => {
                let signer = self.expr(&Ty::Loc, 0);
                ExprKind::Primitive(Primitive::Sign, vec![signer, self.expr(content, 0)])
            }
            Ty::Sum(left, right) => match self.choose(2) {
                0 => ExprKind::Inl(self.boxed(left, 0)),
                _ => ExprKind::Inr(self.boxed(right, 0)),
            },
            Ty::Tuple(parts) | Ty::Record(_, parts) => {
                ExprKind::Tuple(parts.iter().map(|part| self.expr(part, 0)).collect())
            }
            Ty::Function(from, to) => self.inside(|own| {
                let pat = own.bind(from);
                ExprKind::Lambda(pat, own.boxed(to, 0))
            }),
            Ty::Named(_) => ExprKind::Data("Point".into(), self.boxed(&Ty::Unit, 0)),
        }
    }

    fn form(&mut self, ty: &Ty, depth: usize) -> ExprKind {
        match self.choose(12) {
            0 => self.leaf(ty),
            1 => {
                let other = self.ty(1);
                let value = self.boxed(&other, depth);
                self.inside(|own| {
                    let pat = own.bind(&other);
                    ExprKind::Let(pat, value, own.boxed(ty, depth))
                })
            }
            2 => {
                let condition = self.boxed(&Ty::Bool, depth);
                ExprKind::If(condition, self.boxed(ty, depth), self.boxed(ty, depth))
            }
            3 => self.case(ty, depth),
            4 => {
                let from = self.ty(1);
                let function = Ty::Function(from.clone().into(), ty.clone().into());
                ExprKind::Call(self.boxed(&function, depth), self.boxed(&from, depth))
            }
            5 => ExprKind::Fault(match self.choose(4) {
                0 => Reason::Hole,
                1 => Reason::NoValue("some-name".into()),
                2 => Reason::WrongConstructor("in".into()),
                _ => Reason::Raised(self.boxed(&Ty::Str, depth)),
            }),
            6 => self.fold(ty, depth),
            7 => {
                let record = record(self.ty(1), ty.clone());
                self.expr(&record, depth).field(1).kind
            }
            _ => self.own(ty, depth),
        }
    }

    fn case(&mut self, ty: &Ty, depth: usize) -> ExprKind {
        let arm = |own: &mut Self, shape: &dyn Fn(&mut Self) -> Shape| {
            own.inside(|own| (shape(own), own.expr(ty, depth)))
        };
        let element = self.ty(1);
        if self.choose(2) == 0 {
            let list = Ty::List(element.clone().into());
            let value = self.boxed(&list, depth);
            let full = |own: &mut Self| Shape::Cons(own.bind(&element), own.bind(&list));
            let arms = vec![arm(self, &|_| Shape::Nil), arm(self, &full)];
            return ExprKind::Case(value, arms);
        }
        let value = self.boxed(&Ty::Named("Shape".into()), depth);
        let pair = Ty::Tuple([Ty::Int, Ty::Int].into());
        let point = |own: &mut Self| Shape::Data("Point".into(), own.bind(&Ty::Unit));
        let line = |own: &mut Self| Shape::Data("Line".into(), own.bind(&pair));
        ExprKind::Case(value, vec![arm(self, &point), arm(self, &line)])
    }

    fn fold(&mut self, ty: &Ty, depth: usize) -> ExprKind {
        let element = self.ty(1);
        let kind = self.choose(3);
        let list_ty = Ty::List(element.clone().into());
        let list = self.expr(&list_ty, depth);
        let (kind, state_ty) = match (kind, ty) {
            (0, Ty::Tuple(parts)) if matches!(parts[..], [_, Ty::List(_)]) => {
                (FoldKind::Writing, &parts[0])
            }
            (1, _) => (FoldKind::Backward, ty),
            _ => (FoldKind::Forward, ty),
        };
        let start = self.expr(state_ty, depth);
        self.inside(|own| {
            let state = own.bind(state_ty);
            let element = own.bind(&element);
            let tail = if kind == FoldKind::Backward { own.bind(&list_ty) } else { Pat::Wild };
            let mut step = own.expr(ty, depth);
            if let (FoldKind::Backward, Pat::Local(id)) = (kind, &state) {
                evc_ir::visit::each_mut(&mut step, &mut |part| {
                    if part.kind == ExprKind::Local(*id) {
                        part.kind = ExprKind::Lazy(*id);
                    }
                });
            }
            ExprKind::Fold(Fold { kind, list, start, state, element, tail, step }.into())
        })
    }

    /// A form that only some types have.
    fn own(&mut self, ty: &Ty, depth: usize) -> ExprKind {
        let other = self.ty(1);
        let list = Ty::List(other.clone().into());
        let bag = Ty::Bag(other.clone().into());
        let map = Ty::Map(Ty::Int.into(), other.clone().into());
        let choice = self.choose(6);
        let mut part = |ty: &Ty| self.boxed(ty, depth);
        match (ty, choice) {
            (Ty::Int, 0) => ExprKind::Unary(Unary::Negate, part(&Ty::Int)),
            (Ty::Int, 1) => ExprKind::Primitive(Primitive::Length, vec![*part(&list)]),
            (Ty::Int, 2) => ExprKind::Primitive(Primitive::MapSize, vec![*part(&map)]),
            (Ty::Int, n) => {
                let op = [Binary::Add, Binary::Subtract, Binary::Divide][n % 3];
                ExprKind::Binary(op, part(&Ty::Int), part(&Ty::Int))
            }
            (Ty::Bool, 0) => ExprKind::Unary(Unary::Not, part(ty)),
            (Ty::Bool, 1) => ExprKind::Unary(Unary::IsEmpty, part(&bag)),
            (Ty::Bool, 2) => ExprKind::And(part(ty), part(ty)),
            (Ty::Bool, 3) => ExprKind::Or(part(ty), part(ty)),
            (Ty::Bool, 4) if other.is_data() => {
                ExprKind::Binary(Binary::Equal, part(&other), part(&other))
            }
            (Ty::Bool, 4) => ExprKind::Binary(Binary::AtMost, part(&Ty::Int), part(&Ty::Int)),
            (Ty::Bool, _) => ExprKind::Binary(Binary::Contains, part(&bag), part(&other)),
            (Ty::List(element), 0) => ExprKind::Binary(Binary::Cons, part(element), part(ty)),
            (Ty::List(_) | Ty::Bag(_), 1) => ExprKind::Binary(Binary::Append, part(ty), part(ty)),
            (Ty::List(element), 2) => {
                ExprKind::Unary(Unary::ToList, part(&Ty::Bag(element.clone())))
            }
            (Ty::Bag(element), 2) => {
                ExprKind::Unary(Unary::ToBag, part(&Ty::List(element.clone())))
            }
            (Ty::List(element), 3) => ExprKind::List(vec![*part(element), *part(element)]),
            (Ty::Bag(element), 3) => ExprKind::Bag(vec![*part(element), *part(element)]),
            (Ty::List(_) | Ty::Bag(_), _) => {
                let source = part(&list);
                self.inside(|own| {
                    let pat = own.bind(&other);
                    ExprKind::Each(pat, source, own.boxed(ty, depth))
                })
            }
            (Ty::Sum(value, right), 0) if **right == Ty::Unit => {
                let list = Ty::List(value.clone());
                ExprKind::Primitive(Primitive::Nth, vec![*part(&Ty::Int), *part(&list)])
            }
            (Ty::Sum(left, _), 1 | 2) => ExprKind::Inl(part(left)),
            (Ty::Sum(_, right), _) => ExprKind::Inr(part(right)),
            (Ty::Map(key, value), _) => {
                let args = vec![*part(key), *part(value), *part(ty)];
                ExprKind::Primitive(Primitive::MapPut, args)
            }
            (Ty::Tuple(parts), _) => ExprKind::Tuple(parts.iter().map(|ty| *part(ty)).collect()),
            (Ty::Loc, 0) => {
                ExprKind::Primitive(Primitive::Signer, vec![*part(&Ty::Signed(other.into()))])
            }
            (Ty::Digest, _) if other.is_data() => {
                ExprKind::Primitive(Primitive::Digest, vec![*part(&other)])
            }
            (_, 5) => {
                let signed = Ty::Signed(ty.clone().into());
                ExprKind::Primitive(Primitive::Content, vec![*part(&signed)])
            }
            _ => self.leaf(ty),
        }
    }
}
