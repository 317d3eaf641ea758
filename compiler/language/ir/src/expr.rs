//! Expressions of the IR. They have no side effects, and always yield a value unless they fail at
//! run time.

use evc_base::Span;
use smol_str::SmolStr;

use crate::ids::{FunctionId, GroupId, LocalId, MessageId, ParamId, VarId};
use crate::ty::Ty;

/// An expression with its type and its source location. Run-time errors in the expression report
/// this location.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Expr {
    /// Its form.
    pub kind: ExprKind,
    /// Its type.
    pub ty: Ty,
    /// Its source location.
    pub span: Span,
    /// If the expression is a condition, how it relates to the source text at `span`.
    pub origin: Origin,
}

/// How a condition relates to the source text at its location. The relation remains true if the
/// condition is replaced by an equivalent one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Origin {
    /// The condition holds if and only if the condition in the source text holds.
    Written,
    /// The condition is the negation of the condition in the source text.
    Negated,
    /// The compiler generated the condition, and the source text says nothing about its value.
    Derived,
}

impl Origin {
    /// Returns the origin that the negated condition has at the same source location.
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
    /// Integer negation. Overflow is a run-time error.
    Negate,
    /// Tests whether a value of a disjoint union is an `inl`.
    IsLeft,
    /// Whether a list or bag has no elements.
    IsEmpty,
    /// Converts a list to a bag.
    ToBag,
    /// Converts a bag to the list of its elements, in the order in which the bag was built.
    ToList,
    /// Selects the record field with this index, counted from 0. In a normalised system, it may
    /// also select a component of a tuple.
    Field(u32),
    /// Extracts the argument of the constructor with this index; the operand is known to have that
    /// constructor. The operator occurs only in the [places](crate::place) of a system that updates
    /// in place.
    Payload(u32),
}

/// Operators with two operands. Both operands are always evaluated, the left one first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Binary {
    /// Addition. Overflow is a run-time error.
    Add,
    /// Subtraction. Overflow is a run-time error.
    Subtract,
    /// Multiplication. Overflow is a run-time error.
    Multiply,
    /// Division, truncated toward zero. A zero divisor and overflow are run-time errors.
    Divide,
    /// Less than, on integers.
    Less,
    /// Greater than, on integers.
    Greater,
    /// At most, on integers.
    AtMost,
    /// At least, on integers.
    AtLeast,
    /// Equality of values that contain no functions. Bags are compared as multisets.
    Equal,
    /// Inequality; the negation of [`Binary::Equal`].
    Unequal,
    /// Tests whether the bag on the left contains the element on the right.
    Contains,
    /// Prepends the element on the left to the list on the right.
    Cons,
    /// Concatenates two lists or two bags.
    Append,
}

/// Library functions that the engines implement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Primitive {
    /// The number of elements of a list.
    Length,
    /// Returns `inl` of the list element at an index counted from 0, or `inr ()` if the index is
    /// out of range.
    Nth,
    /// The first elements of a list: `take(2, [7; 8; 9])` is `[7; 8]`. `Take` and `Drop` occur only
    /// in a system that is lowered for Rust.
    Take,
    /// A list without its first elements: `drop(2, [7; 8; 9])` is `[9]`.
    Drop,
    /// The list of the integers from the first argument, inclusive, to the second, exclusive.
    /// A range that is too long is a run-time error.
    FromUpto,
    /// Tests two values of any type for structural equality. Bags are compared as multisets.
    Identical,
    /// The empty map.
    MapEmpty,
    /// Returns `inl` of the value that a map has for a key, or `inr ()` if the map does not contain
    /// the key.
    MapFind,
    /// Sets a key of a map to a value.
    MapPut,
    /// Removes a key from a map.
    MapRemove,
    /// The number of keys of a map.
    MapSize,
    /// The entries of a map, in ascending order of keys.
    MapEntries,
    /// Tests whether two lists are equal, given an equality function for their elements.
    SameLists,
    /// Tests whether two bags are equal as multisets, given an equality function for their
    /// elements.
    SameBags,
    /// Signs a value with a location. Lowering ensures that this is the location of the process
    /// itself.
    Sign,
    /// The signer of a value.
    Signer,
    /// The content of a signed value.
    Content,
    /// The digest of a value.
    Digest,
}

impl Primitive {
    /// All primitives except `take` and `drop`. No function of a system may have one of their
    /// names.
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

    /// Returns the name of the primitive, which is its name in the library if the library defines
    /// it.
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

    /// Returns the primitive in `ALL` that is called `name`.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|primitive| primitive.name() == name)
    }

    /// Returns the number of arguments that the primitive takes.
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

/// The reason why an expression always fails at run time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reason {
    /// The specification raises an error with this text, an expression of type `String`.
    Raised(Box<Expr>),
    /// The expression is a hole in the specification.
    Hole,
    /// The constant with this name is declared with a type but without a value.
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
    /// a step fails at run time, the fold fails only if an earlier element's step reads that state;
    /// see [`ExprKind::Lazy`].
    Backward,
    /// A forward fold in which each step also produces a list. A step returns a pair of the next
    /// state and a list. The fold returns a pair of the last state and the concatenation of all
    /// these lists.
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
    /// Binds the list of all elements after the current one. It is `_` unless the fold goes
    /// backward.
    pub tail: Pat,
    /// The next state.
    pub step: Expr,
}

/// The forms of expression.
///
/// The macros after this type name groups of forms. A new form breaks every exhaustive `match`,
/// unless it joins a group. So check each use of a group before you add a form to it.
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
    /// Reads the state of a backward fold. The read fails at run time if the step that computed the
    /// state failed.
    Lazy(LocalId),
    /// A parameter of the system.
    Param(ParamId),
    /// A state variable before the event.
    When(VarId),
    /// The value of a state variable after the event. No update of the variable may follow this
    /// read.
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
    /// A flat map: maps each element of a list or bag to a list or bag, in order, and concatenates
    /// the results.
    Each(Pat, Box<Expr>, Box<Expr>),
    /// A fold over a list.
    Fold(Box<Fold>),
    /// A call of a function of the system, with its arguments.
    Invoke(FunctionId, Vec<Expr>),
    /// A function as a value.
    Lambda(Pat, Box<Expr>),
    /// The application of a function value to an argument. It fails at run time if the function
    /// does.
    Call(Box<Expr>, Box<Expr>),
    /// An expression that always fails at run time.
    Fault(Reason),
}

/// Expands to a pattern for a literal: `()`, a boolean, a number, a string or a token. Its value is
/// in the expression itself.
#[macro_export]
macro_rules! literal {
    () => {
        $crate::ExprKind::Unit
            | $crate::ExprKind::Bool(_)
            | $crate::ExprKind::Int(_)
            | $crate::ExprKind::Real(_)
            | $crate::ExprKind::Str(_)
            | $crate::ExprKind::Tok(_)
    };
}

/// Expands to a pattern for a read of a variable, of a parameter, or of a fact about the machine or
/// the event. It has no operands, and takes its value from its context. Of these forms, only
/// [`ExprKind::Lazy`] can fail.
#[macro_export]
macro_rules! read {
    () => {
        $crate::ExprKind::SelfLoc
            | $crate::ExprKind::First
            | $crate::ExprKind::Authentic
            | $crate::ExprKind::Childless(_)
            | $crate::ExprKind::Local(_)
            | $crate::ExprKind::Lazy(_)
            | $crate::ExprKind::Param(_)
            | $crate::ExprKind::When(_)
            | $crate::ExprKind::After(_)
    };
}

/// Expands to a pattern for a constructor. It evaluates all its operands, and builds a value that
/// contains them. It binds no local, and fails only if an operand does.
#[macro_export]
macro_rules! constructor {
    () => {
        $crate::ExprKind::Tuple(_)
            | $crate::ExprKind::List(_)
            | $crate::ExprKind::Bag(_)
            | $crate::ExprKind::Inl(_)
            | $crate::ExprKind::Inr(_)
            | $crate::ExprKind::Data(..)
            | $crate::ExprKind::Message(..)
    };
}

/// Expands to a pattern for a form with patterns, which bind locals for some of its subexpressions.
#[macro_export]
macro_rules! binder {
    () => {
        $crate::ExprKind::Let(..)
            | $crate::ExprKind::Case(..)
            | $crate::ExprKind::Each(..)
            | $crate::ExprKind::Fold(_)
            | $crate::ExprKind::Lambda(..)
    };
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
    /// Returns the patterns inside the shape, in order.
    pub fn pats(&self) -> Vec<&Pat> {
        match self {
            Self::Inl(pat) | Self::Inr(pat) | Self::Data(_, pat) => vec![pat],
            Self::Nil => Vec::new(),
            Self::Cons(head, tail) => vec![head, tail],
        }
    }

    /// Returns mutable references to the patterns inside the shape, in order.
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
    /// Creates an expression whose origin is `Origin::Derived`.
    pub fn new(kind: ExprKind, ty: Ty, span: Span) -> Self {
        Self { kind, ty, span, origin: Origin::Derived }
    }

    /// Returns whether the expression is `()` or a boolean, integer, real, string or token literal.
    pub fn is_literal(&self) -> bool {
        matches!(self.kind, literal!())
    }

    /// Returns whether the expression costs nothing to evaluate and cannot fail, so that it is not
    /// worth a local. Variables and integer literals are examples.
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

    /// Returns whether the expression is [atomic](Self::is_atomic), or a chain of field selections
    /// on an atomic expression, such as `s.a.b`.
    pub fn is_path(&self) -> bool {
        match &self.kind {
            ExprKind::Unary(Unary::Field(_), record) => record.is_path(),
            _ => self.is_atomic(),
        }
    }

    /// If the expression is `take(count, list)` or `drop(count, list)`, returns its parts.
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

    /// Strips all outer `take`, `drop` and list-bag conversions. For example,
    /// `take(n, drop(k, bag-elements xs))` gives `xs`.
    pub fn without_sublists(&self) -> &Self {
        let bare = self.without_conversions();
        bare.as_sublist().map_or(bare, |sublist| sublist.list.without_sublists())
    }

    /// Builds `drop(1, self)`, the tail of this list.
    #[must_use]
    pub fn without_first(self) -> Self {
        let ty = self.ty.clone();
        let span = self.span;
        let one = Self::new(ExprKind::Int(1), Ty::Int, span);
        Self::new(ExprKind::Primitive(Primitive::Drop, vec![one, self]), ty, span)
    }

    /// Builds the expression that selects field `at` of this record, or component `at` of this
    /// tuple.
    ///
    /// # Panics
    /// If its type has no such field.
    #[must_use]
    pub fn select_field(self, at: usize) -> Self {
        let Some(types) = self.ty.components() else { panic!("`{}` has no fields", self.ty) };
        let ty = types.get(at).expect("a field is one of its record").clone();
        let span = self.span;
        Self::new(ExprKind::Unary(Unary::Field(at as u32), self.into()), ty, span)
    }

    /// Builds the expression that extracts this value's constructor argument. The constructor has
    /// the index `number`, and its argument has the type `ty`.
    #[must_use]
    pub fn select_payload(self, number: u32, ty: &Ty) -> Self {
        let span = self.span;
        Self::new(ExprKind::Unary(Unary::Payload(number), self.into()), ty.clone(), span)
    }

    /// Builds the expression that reads the value for `key` in this map. The map must contain the
    /// key, and its values have the type `ty`.
    #[must_use]
    pub fn select_entry(self, key: Self, ty: &Ty) -> Self {
        let span = self.span;
        let found = ExprKind::Primitive(Primitive::MapFind, vec![key, self]);
        Self::new(found, Ty::Sum(ty.clone().into(), Ty::Unit.into()), span).select_payload(0, ty)
    }

    /// Returns the expression without its outer conversions between list and bag. These conversions
    /// preserve the order of the elements.
    pub fn without_conversions(&self) -> &Self {
        match &self.kind {
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => inner.without_conversions(),
            _ => self,
        }
    }

    /// Returns the subexpressions in tail position, looking through `let`, `if` and matches. For
    /// example, `let x = e in if c then a else b` gives `a` and `b`.
    pub fn tail_expressions(&self) -> Vec<&Self> {
        match &self.kind {
            ExprKind::Let(_, _, body) => body.tail_expressions(),
            ExprKind::If(_, yes, no) => [yes.tail_expressions(), no.tail_expressions()].concat(),
            ExprKind::Case(_, arms) => {
                arms.iter().flat_map(|(_, arm)| arm.tail_expressions()).collect()
            }
            _ => vec![self],
        }
    }

    /// Returns whether the expression is `First`, or a conjunction that begins with it. Such a
    /// condition can hold only at the first event of a machine.
    pub fn requires_first_event(&self) -> bool {
        match &self.kind {
            ExprKind::First => true,
            ExprKind::And(a, _) => a.requires_first_event(),
            _ => false,
        }
    }
}

impl Binary {
    /// Applies an arithmetic operator to `a` and `b`. Returns `None` on overflow or division by
    /// zero, and for all other operators.
    pub fn checked_arithmetic(self, a: i64, b: i64) -> Option<i64> {
        match self {
            Self::Add => a.checked_add(b),
            Self::Subtract => a.checked_sub(b),
            Self::Multiply => a.checked_mul(b),
            Self::Divide => a.checked_div(b),
            _ => None,
        }
    }

    /// Returns whether the operator can fail at run time.
    pub fn may_fault(self) -> bool {
        matches!(self, Self::Add | Self::Subtract | Self::Multiply | Self::Divide)
    }

    /// Returns whether the operator is one of `<`, `>`, `<=`, `>=`, `=` and `<>`.
    pub fn is_comparison(self) -> bool {
        use Binary::{AtLeast, AtMost, Equal, Greater, Less, Unequal};
        matches!(self, Less | Greater | AtMost | AtLeast | Equal | Unequal)
    }

    /// Returns the operator's symbol in evml, or `contains` for [`Binary::Contains`], which has no
    /// symbol.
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
