//! Constructors: the functions whose arguments can be read off their results.
//!
//! If a variable appears only inside constructors, the value of the whole expression determines it.
//! An example is `t` in `Role observes (Leader t) @ e`.

use evc_hir::ty::TypeDefId;
use evc_hir::{Builtin, Component, DataFunction, Expr, ExprKind, MessageId, TypeDefKind};
use evc_runtime::Tok;

use crate::Reference;
use crate::boundary::import_value;
use crate::comparable::Datum;
use crate::meaning::Meaning;

/// A constructor other than that of a tuple or a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Constructor {
    /// `inl`
    Left,
    /// `inr`
    Right,
    /// A constructor of a data type, by its index.
    Data(TypeDefId, u32),
    /// The list constructor `.`, whose arguments are the head and the tail.
    Cons,
    /// A message, with its body as the argument.
    Message {
        /// Its declaration.
        id: MessageId,
        /// Whether its sender signs it.
        is_authentic: bool,
    },
}

/// An expression that sends one message. Its value is a tuple: delay, receiver, message.
pub struct Instruction<'e> {
    /// The delay, if it is not 0.
    pub delay: Option<&'e Expr>,
    /// The receiver.
    pub to: &'e Expr,
    /// The constructor of the message.
    pub message: Constructor,
    /// The body of the message.
    pub body: &'e Expr,
}

impl Constructor {
    /// If `expr` applies a constructor, returns the constructor and its arguments. For example,
    /// `inl x` gives `Left` and `[x]`.
    pub fn of(expr: &Expr) -> Option<(Self, Vec<&Expr>)> {
        let (head, args) = expr.head_and_args();
        let constructor = match (&head.kind, args.len()) {
            (ExprKind::Builtin(Builtin::Inl), 1) => Self::Left,
            (ExprKind::Builtin(Builtin::Inr), 1) => Self::Right,
            (ExprKind::Builtin(Builtin::Cons), 2) => Self::Cons,
            (ExprKind::Data(ty, index, DataFunction::Build), 1) => Self::Data(*ty, *index),
            (ExprKind::Msg(id, body), 0) => {
                return Some((Self::Message { id: *id, is_authentic: false }, vec![body]));
            }
            _ => return None,
        };
        Some((constructor, args))
    }
}

impl<'e> Instruction<'e> {
    /// Splits `expr` into its parts, if it is a full application of `m'send`, `m''send` or
    /// `m'sign`.
    pub fn from_expr(expr: &'e Expr) -> Option<Self> {
        let (head, args) = expr.head_and_args();
        let ExprKind::Component(id, component) = head.kind else { return None };
        let message = Constructor::Message { id, is_authentic: component == Component::Sign };
        match (component, &args[..]) {
            (Component::Send | Component::Sign, [to, body]) => {
                Some(Self { delay: None, to, message, body })
            }
            (Component::SendAfter, [delay, to, body]) => {
                Some(Self { delay: Some(delay), to, message, body })
            }
            _ => None,
        }
    }
}

impl Reference {
    /// Applies `constructor` to `args`. Returns `None` if an argument is [fresh](Datum::fresh) and
    /// the constructor needs a concrete value there.
    pub fn construct(&self, constructor: Constructor, args: &[Datum]) -> Option<Datum> {
        let args: Vec<Meaning> = args.iter().map(|arg| arg.meaning.clone()).collect();
        Datum::new(match (constructor, &args[..]) {
            (Constructor::Left, [arg]) => Meaning::Inl(arg.clone().into()),
            (Constructor::Right, [arg]) => Meaning::Inr(arg.clone().into()),
            (Constructor::Data(ty, index), [arg]) => {
                Meaning::Data(Tok::new(self.variant_name(ty, index)), arg.clone().into())
            }
            (Constructor::Cons, [first, rest]) => {
                Meaning::list([std::slice::from_ref(first), rest.as_list()?.elements()].concat())
            }
            (Constructor::Message { id, is_authentic }, [body]) => {
                self.build_message(id, body, is_authentic, None, self.program.hir[id].span).ok()?
            }
            _ => panic!("the type checker counts the arguments of constructors"),
        })
    }

    /// Returns the arguments from which `constructor` builds `value`, or `None` if it cannot build
    /// `value`.
    pub fn deconstruct(&self, constructor: Constructor, value: &Datum) -> Option<Vec<Datum>> {
        let count = if constructor == Constructor::Cons { 2 } else { 1 };
        (0..count)
            .map(|at| Datum::new(self.constructor_argument(constructor, at, &value.meaning)?))
            .collect()
    }

    /// Returns argument number `at` of `constructor` in `value`, or `None` if `constructor` did not
    /// build `value`.
    pub(crate) fn constructor_argument(
        &self,
        constructor: Constructor,
        at: usize,
        value: &Meaning,
    ) -> Option<Meaning> {
        match (constructor, value) {
            (Constructor::Left, Meaning::Inl(arg)) | (Constructor::Right, Meaning::Inr(arg)) => {
                Some((**arg).clone())
            }
            (Constructor::Data(ty, index), Meaning::Data(name, arg)) => {
                (name.as_str() == self.variant_name(ty, index)).then(|| (**arg).clone())
            }
            (Constructor::Cons, Meaning::List(list)) => {
                let (first, rest) = list.split_first()?;
                Some(if at == 0 { first.clone() } else { Meaning::List(rest) })
            }
            (Constructor::Message { id, is_authentic }, Meaning::Msg(msg))
                if msg.content.header == *self.header(id)
                    && msg.content.authentic == is_authentic =>
            {
                import_value(self, &msg.content.body, self.program.hir[id].ty)
            }
            _ => None,
        }
    }

    fn variant_name(&self, ty: TypeDefId, index: u32) -> &str {
        let TypeDefKind::Data(variants) = &self.program.hir[ty].kind else {
            panic!("only a data type has constructors");
        };
        &variants.get(index as usize).expect("the type has this constructor").name
    }
}
