//! Expressions: pure, and total except for faults.

mod same;

use evc_base::Span;
use smol_str::SmolStr;

use crate::ids::{FunctionId, GroupId, LocalId, MessageId, ParamId, VarId};
use crate::ty::Ty;

/// An expression with its type and its source location. Faults in the expression report this
/// location.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Expr {
    /// Its form.
    pub kind: ExprKind,
    /// Its type.
    pub ty: Ty,
    /// Its source location.
    pub span: Span,
    /// For a condition, its relation to the text at its source location.
    pub origin: Origin,
}

/// The relation of a condition to the text at its source location. It remains true if the form of
/// the condition is replaced by an equivalent one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Origin {
    /// The condition holds if and only if the text does.
    Written,
    /// The condition holds if and only if the text does not.
    Negated,
    /// The compiler has made the condition, and the text says nothing about its value.
    Derived,
}

impl Origin {
    /// The origin of the negation, at the same source location.
    #[must_use]
    pub fn negated(self) -> Self {
        match self {
            Self::Written => Self::Negated,
            Self::Negated => Self::Written,
            Self::Derived => Self::Derived,
        }
    }
}

/// Operators with one operand.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Unary {
    /// Boolean negation.
    Not,
    /// Integer negation; faults on overflow.
    Negate,
    /// Whether a value of a disjoint union is a left one.
    IsLeft,
    /// Whether a list or bag has no elements.
    IsEmpty,
    /// A list as a bag.
    ToBag,
    /// A bag as the list of its elements, in the order in which the bag was built.
    ToList,
    /// The field of a record at this place, from 0. In a normalised system, it may also be a
    /// component of a tuple.
    Field(u32),
    /// The argument of the constructor with this number, which the operand is known to have. It
    /// occurs only in the [places](crate::place) of a system that updates in place.
    Payload(u32),
}

/// Operators with two operands, both always evaluated, left first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Binary {
    /// Sum; faults on overflow.
    Add,
    /// Difference; faults on overflow.
    Subtract,
    /// Product; faults on overflow.
    Multiply,
    /// Quotient, truncated toward zero; faults on zero divisors and overflow.
    Divide,
    /// Less than, on integers.
    Less,
    /// Greater than, on integers.
    Greater,
    /// At most, on integers.
    AtMost,
    /// At least, on integers.
    AtLeast,
    /// Equality on values without functions; bags compare as multisets.
    Equal,
    /// Inequality; the negation of [`Binary::Equal`].
    Unequal,
    /// Whether the left operand, a bag, has the right one as an element.
    Contains,
    /// The left operand before the elements of the right one, a list.
    Cons,
    /// The elements of one list or bag before those of another.
    Append,
}

/// Library functions that the engines implement. All are total.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Primitive {
    /// The number of elements of a list.
    Length,
    /// The element of a list at an index from 0, as a left value; `inr ()` if the index is out of
    /// range.
    Nth,
    /// The first elements of a list: `take(2, [7; 8; 9])` is `[7; 8]`. Only a system that is
    /// lowered for Rust has this primitive and the next one.
    Take,
    /// A list without its first elements: `drop(2, [7; 8; 9])` is `[9]`.
    Drop,
    /// The list of the integers from the first argument, inclusive, to the second, exclusive.
    FromUpto,
    /// Whether two values have the same structure, whatever their type. Bags are multisets.
    Identical,
    /// The empty map.
    MapEmpty,
    /// The value of a key in a map, as a left value; `inr ()` if the map does not contain the key.
    MapFind,
    /// A map with a key set to a value.
    MapPut,
    /// A map without a key.
    MapRemove,
    /// The number of keys of a map.
    MapSize,
    /// The entries of a map, in ascending order of keys.
    MapEntries,
    /// Whether two lists are equal, given a decider for their elements.
    SameLists,
    /// Whether two bags are equal as multisets, given a decider for their elements.
    SameBags,
    /// A value signed by a location, which is the process's own: lowering ensures this.
    Sign,
    /// The signer of a value.
    Signer,
    /// The content of a signed value.
    Content,
    /// The digest of a value.
    Digest,
}

impl Primitive {
    /// The primitives whose names no function of a system may have: all but `take` and `drop`.
    pub const ALL: [Self; 16] = [
        Self::Length,
        Self::Nth,
        Self::FromUpto,
        Self::Identical,
        Self::MapEmpty,
        Self::MapFind,
        Self::MapPut,
        Self::MapRemove,
        Self::MapSize,
        Self::MapEntries,
        Self::SameLists,
        Self::SameBags,
        Self::Sign,
        Self::Signer,
        Self::Content,
        Self::Digest,
    ];

    /// Its name: the library's, if the library defines it.
    pub fn name(self) -> &'static str {
        match self {
            Self::Length => "length",
            Self::Nth => "nth",
            Self::Take => "take",
            Self::Drop => "drop",
            Self::FromUpto => "from-upto",
            Self::Identical => "identical",
            Self::MapEmpty => "map-empty",
            Self::MapFind => "map-find",
            Self::MapPut => "map-put",
            Self::MapRemove => "map-remove",
            Self::MapSize => "map-size",
            Self::MapEntries => "map-entries",
            Self::SameLists => "same-lists",
            Self::SameBags => "same-bags",
            Self::Sign => "sign",
            Self::Signer => "signer",
            Self::Content => "content",
            Self::Digest => "digest",
        }
    }

    /// The primitive with that name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|primitive| primitive.name() == name)
    }

    /// The number of its arguments.
    pub fn arity(self) -> usize {
        match self {
            Self::MapEmpty => 0,
            Self::Length | Self::MapSize | Self::MapEntries => 1,
            Self::Signer | Self::Content | Self::Digest => 1,
            Self::Nth | Self::FromUpto | Self::Identical | Self::MapFind | Self::MapRemove => 2,
            Self::Take | Self::Drop | Self::Sign => 2,
            Self::MapPut | Self::SameLists | Self::SameBags => 3,
        }
    }
}

/// Why an expression never has a value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reason {
    /// The specification raises an error with this text, an expression of type `String`.
    Raised(Box<Expr>),
    /// It is a hole in the specification.
    Hole,
    /// The constant of this name is declared with a type only.
    NoValue(SmolStr),
    /// The function of this name was applied to a value of another constructor.
    WrongConstructor(SmolStr),
}

/// The direction of a fold over a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum FoldKind {
    /// From the first element to the last. The state is the result of the previous step.
    Forward,
    /// From the last element to the first. The state is the result for all elements that follow. If
    /// a step faults, the fold faults only if an earlier element's step reads that state; see
    /// [`ExprKind::Lazy`].
    Backward,
    /// Forward, where each step also produces a list: a step returns a pair of the next state and a
    /// list, and the fold a pair of the last state and all lists joined.
    Writing,
}

/// A fold over a list.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Fold {
    /// The direction.
    pub kind: FoldKind,
    /// The list.
    pub list: Expr,
    /// The state at the start, which is the result for the empty list.
    pub start: Expr,
    /// Binds the state.
    pub state: Pat,
    /// Binds the element.
    pub element: Pat,
    /// Binds the list of all elements after this one; `_` unless the fold goes backward.
    pub tail: Pat,
    /// The next state.
    pub step: Expr,
}

/// The forms of expression.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ExprKind {
    /// `()`
    Unit,
    /// A boolean.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A real number, as written.
    Real(SmolStr),
    /// A string.
    Str(SmolStr),
    /// A token.
    Tok(SmolStr),
    /// The location of the machine.
    SelfLoc,
    /// Whether the event is the first that the machine handles.
    First,
    /// Whether the received message is signed by a process.
    Authentic,
    /// Whether a group currently has no machine.
    Childless(GroupId),
    /// A local variable.
    Local(LocalId),
    /// The state of a backward fold. Reading it faults if the step that computed it did.
    Lazy(LocalId),
    /// A parameter of the system.
    Param(ParamId),
    /// A state variable before the event.
    When(VarId),
    /// A state variable after the event; no update of it may follow.
    After(VarId),
    /// A tuple of at least two components, or a record if the expression has a record type.
    Tuple(Vec<Expr>),
    /// A list.
    List(Vec<Expr>),
    /// A bag.
    Bag(Vec<Expr>),
    /// The left injection into a disjoint union.
    Inl(Box<Expr>),
    /// The right injection into a disjoint union.
    Inr(Box<Expr>),
    /// A constructor of a data type applied to its argument.
    Data(SmolStr, Box<Expr>),
    /// A message: its kind, its body, and whether it is signed.
    Message(MessageId, Box<Expr>, bool),
    /// A local definition.
    Let(Pat, Box<Expr>, Box<Expr>),
    /// A conditional; only the chosen branch is evaluated.
    If(Box<Expr>, Box<Expr>, Box<Expr>),
    /// A match on the shape of a value; only the matching arm is evaluated. There is one arm for
    /// each shape of the value's type, in the order of [`Shape`] or of the constructors.
    Case(Box<Expr>, Vec<(Shape, Expr)>),
    /// Conjunction; the right operand is evaluated only if the left holds.
    And(Box<Expr>, Box<Expr>),
    /// Disjunction; the right operand is evaluated only if the left does not hold.
    Or(Box<Expr>, Box<Expr>),
    /// An operator with one operand.
    Unary(Unary, Box<Expr>),
    /// An operator with two operands.
    Binary(Binary, Box<Expr>, Box<Expr>),
    /// A library function with its arguments.
    Primitive(Primitive, Vec<Expr>),
    /// Maps each element of a list or bag to a list or bag, in order, and joins the results.
    Each(Pat, Box<Expr>, Box<Expr>),
    /// A fold over a list.
    Fold(Box<Fold>),
    /// A function of the system with its arguments.
    Invoke(FunctionId, Vec<Expr>),
    /// A function as a value.
    Lambda(Pat, Box<Expr>),
    /// The application of a function value; faults where the function does.
    Call(Box<Expr>, Box<Expr>),
    /// An expression without a value: a fault.
    Fault(Reason),
}

/// An irrefutable pattern.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Pat {
    /// Ignores the value.
    Wild,
    /// Binds the value.
    Local(LocalId),
    /// Destructures a tuple or a record of two fields or more; has a pattern for each component.
    Tuple(Vec<Pat>),
}

/// A pattern for one alternative of a disjoint union, a list or a data type, one level deep.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shape {
    /// A left value.
    Inl(Pat),
    /// A right value.
    Inr(Pat),
    /// The empty list.
    Nil,
    /// A non-empty list: its first element and the list of all others.
    Cons(Pat, Pat),
    /// A value of this constructor, with its argument.
    Data(SmolStr, Pat),
}

impl Shape {
    /// The patterns in it, in order.
    pub fn pats(&self) -> Vec<&Pat> {
        match self {
            Self::Inl(pat) | Self::Inr(pat) | Self::Data(_, pat) => vec![pat],
            Self::Nil => Vec::new(),
            Self::Cons(head, tail) => vec![head, tail],
        }
    }

    /// The patterns in it, mutable.
    pub fn pats_mut(&mut self) -> Vec<&mut Pat> {
        match self {
            Self::Inl(pat) | Self::Inr(pat) | Self::Data(_, pat) => vec![pat],
            Self::Nil => Vec::new(),
            Self::Cons(head, tail) => vec![head, tail],
        }
    }
}

/// The parts of an expression `take(count, list)` or `drop(count, list)`.
pub struct Sublist<'e> {
    /// [`Primitive::Take`] or [`Primitive::Drop`].
    pub primitive: Primitive,
    /// The number of elements that are taken or dropped.
    pub count: &'e Expr,
    /// The whole list.
    pub list: &'e Expr,
}

impl Expr {
    /// An expression of that form and type, from that source location.
    pub fn new(kind: ExprKind, ty: Ty, span: Span) -> Self {
        Self { kind, ty, span, origin: Origin::Derived }
    }

    /// Whether it is a literal.
    pub fn is_literal(&self) -> bool {
        matches!(
            self.kind,
            ExprKind::Unit
                | ExprKind::Bool(_)
                | ExprKind::Int(_)
                | ExprKind::Real(_)
                | ExprKind::Str(_)
                | ExprKind::Tok(_)
        )
    }

    /// Whether it costs nothing, cannot fault, and is not worth a local.
    pub fn is_atomic(&self) -> bool {
        matches!(
            self.kind,
            ExprKind::Unit
                | ExprKind::Bool(_)
                | ExprKind::Int(_)
                | ExprKind::SelfLoc
                | ExprKind::First
                | ExprKind::Authentic
                | ExprKind::Local(_)
                | ExprKind::Param(_)
                | ExprKind::When(_)
                | ExprKind::After(_)
        )
    }

    /// Whether it is [atomic](Self::is_atomic), or a field of a path.
    pub fn is_path(&self) -> bool {
        match &self.kind {
            ExprKind::Unary(Unary::Field(_), record) => record.is_path(),
            _ => self.is_atomic(),
        }
    }

    /// Returns its parts if it is a sublist.
    pub fn as_sublist(&self) -> Option<Sublist<'_>> {
        let ExprKind::Primitive(primitive @ (Primitive::Take | Primitive::Drop), args) = &self.kind
        else {
            return None;
        };
        let [count, list] = &args[..] else {
            panic!("verified IR gives a primitive its arguments")
        };
        Some(Sublist { primitive: *primitive, count, list })
    }

    /// Returns the list or bag whose elements it has: `xs` for `take(n, drop(k, bag-elements xs))`.
    pub fn without_sublists(&self) -> &Self {
        let bare = self.bare();
        bare.as_sublist().map_or(bare, |sublist| sublist.list.without_sublists())
    }

    /// Returns `drop(1, list)` for a list.
    #[must_use]
    pub fn without_first(self) -> Self {
        let ty = self.ty.clone();
        let span = self.span;
        let one = Self::new(ExprKind::Int(1), Ty::Int, span);
        Self::new(ExprKind::Primitive(Primitive::Drop, vec![one, self]), ty, span)
    }

    /// The field of a record at a place, or the component of a tuple.
    ///
    /// # Panics
    /// If its type has no such field.
    #[must_use]
    pub fn field(self, at: usize) -> Self {
        let Some(types) = self.ty.components() else { panic!("`{}` has no fields", self.ty) };
        let ty = types.get(at).expect("a field is one of its record").clone();
        let span = self.span;
        Self::new(ExprKind::Unary(Unary::Field(at as u32), self.into()), ty, span)
    }

    /// The argument of its constructor, which has that number and takes that type.
    #[must_use]
    pub fn payload(self, number: u32, ty: &Ty) -> Self {
        let span = self.span;
        Self::new(ExprKind::Unary(Unary::Payload(number), self.into()), ty.clone(), span)
    }

    /// The value of a key in a map that has this key, and values of that type.
    #[must_use]
    pub fn entry(self, key: Self, ty: &Ty) -> Self {
        let span = self.span;
        let found = ExprKind::Primitive(Primitive::MapFind, vec![key, self]);
        Self::new(found, Ty::Sum(ty.clone().into(), Ty::Unit.into()), span).payload(0, ty)
    }

    /// The expression without its outer conversions between list and bag, which keep the order.
    pub fn bare(&self) -> &Self {
        match &self.kind {
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => inner.bare(),
            _ => self,
        }
    }

    /// The expressions that may give it its value, after definitions and in all branches.
    pub fn results(&self) -> Vec<&Self> {
        match &self.kind {
            ExprKind::Let(_, _, body) => body.results(),
            ExprKind::If(_, yes, no) => [yes.results(), no.results()].concat(),
            ExprKind::Case(_, arms) => arms.iter().flat_map(|(_, arm)| arm.results()).collect(),
            _ => vec![self],
        }
    }

    /// Whether it is a condition that can hold only at the first event of a machine.
    pub fn needs_first(&self) -> bool {
        match &self.kind {
            ExprKind::First => true,
            ExprKind::And(a, _) => a.needs_first(),
            _ => false,
        }
    }
}

impl Binary {
    /// The result of an arithmetic operator, unless it faults.
    pub fn calculate(self, a: i64, b: i64) -> Option<i64> {
        match self {
            Self::Add => a.checked_add(b),
            Self::Subtract => a.checked_sub(b),
            Self::Multiply => a.checked_mul(b),
            Self::Divide => a.checked_div(b),
            _ => None,
        }
    }

    /// Whether the operator can fault.
    pub fn may_fault(self) -> bool {
        matches!(self, Self::Add | Self::Subtract | Self::Multiply | Self::Divide)
    }

    /// Whether the operator compares values.
    pub fn compares(self) -> bool {
        use Binary::{AtLeast, AtMost, Equal, Greater, Less, Unequal};
        matches!(self, Less | Greater | AtMost | AtLeast | Equal | Unequal)
    }

    /// The operator in evml syntax; `contains` for [`Binary::Contains`], which has none.
    pub fn symbol(self) -> &'static str {
        match self {
            Self::Add => "+",
            Self::Subtract => "-",
            Self::Multiply => "*",
            Self::Divide => "/",
            Self::Less => "<",
            Self::Greater => ">",
            Self::AtMost => "<=",
            Self::AtLeast => ">=",
            Self::Equal => "=",
            Self::Unequal => "<>",
            Self::Contains => "contains",
            Self::Cons => ".",
            Self::Append => "++",
        }
    }
}
