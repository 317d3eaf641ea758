//! The syntax tree: what was written and where, but not what it means.
//!
//! Every construct of the language has a node with a span. The grammar produces [`ExprKind::Run`]
//! for infix expressions, and [`fixity`](crate::fixity) groups them, because users can declare
//! operators. A tree that [`parse`](crate::parse) returns contains no `Run`.

mod property_kind;

use evc_base::Span;
use smol_str::SmolStr;

pub use self::property_kind::PropertyKind;

/// A name as written, with its source location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Name {
    /// The characters.
    pub text: SmolStr,
    /// The source location.
    pub span: Span,
}

/// The names that a declaration with an error seems to declare.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unread {
    /// The name of a value, function, class or process.
    pub defined: Option<SmolStr>,
    /// The fields of its record types.
    pub fields: Vec<SmolStr>,
}

/// A whole source file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Program {
    /// The name after `specification`, which prefixes internal headers.
    pub name: Option<Name>,
    /// The declarations before `main`, in order.
    pub items: Vec<Item>,
    /// The class after `main`.
    pub main: Option<Expr>,
    /// The properties after `main`.
    pub properties: Vec<Item>,
}

/// One declaration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// The text of the documentation comment before it, without its delimiters.
    pub doc: Option<String>,
    /// The declaration.
    pub kind: ItemKind,
    /// The span from its first to its last token, excluding `;;`.
    pub span: Span,
}

/// The direction of a message: its senders and receivers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Direction {
    /// Sent by the environment to the system.
    Input,
    /// Sent by the system to itself.
    Internal,
    /// Sent by the system to the environment.
    Output,
    /// Has no sender: it is a step that a process takes by itself.
    Action,
}

/// The condition under which an action must eventually happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fairness {
    /// `fair`: it stays enabled.
    Weak,
    /// `strongly fair`: it is enabled infinitely often.
    Strong,
}

/// The kinds of declaration (`declarations.md` of the manual).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ItemKind {
    /// `parameter x : T | P`
    Parameter {
        /// The value parameter.
        name: Name,
        /// Its type; the type `Type` makes it a type parameter.
        ty: Type,
        /// The logical constraint after `|`.
        constraint: Option<Expr>,
    },
    /// `parameter 'a T : Type` or, with a decider, `parameter T, d : Type * T Deq`
    TypeParameter {
        /// The type variables the constructor takes.
        vars: Vec<Name>,
        /// The type.
        name: Name,
        /// The name of its equality decider.
        decider: Option<Name>,
        /// The written type of the pair, or `Type`.
        ty: Type,
    },
    /// `[set] S : T`
    SetParameter {
        /// The prefix of the operations.
        name: Name,
        /// The element type.
        element: Type,
    },
    /// `[map] M : K, V`
    MapParameter {
        /// The prefix of the operations.
        name: Name,
        /// The key type.
        key: Type,
        /// The value type.
        value: Type,
    },
    /// `constant f : T`, in any of its forms. It declares a function or value of a library.
    Constant {
        /// The constant.
        name: Name,
        /// Declared argument names, as in `f(x : T; y : U)`.
        args: Vec<ConstantArg>,
        /// Its type.
        ty: Type,
        /// `with ('a, 'b) in {…}`
        overloads: Option<Overloads>,
    },
    /// `constant 'a T : Type` or `constant T, d : Type * T Deq`
    TypeConstant {
        /// The type variables the constructor takes.
        vars: Vec<Name>,
        /// The type.
        name: Name,
        /// The name of its equality decider.
        decider: Option<Name>,
        /// The written type.
        ty: Type,
    },
    /// `type ('a, 'b) T = U`
    TypeAlias {
        /// The type variables.
        vars: Vec<Name>,
        /// The alias.
        name: Name,
        /// The type that it abbreviates.
        ty: Type,
    },
    /// `data D = C1 of T1 | C2 of T2`
    Data {
        /// The type.
        name: Name,
        /// Its constructors, each with the type of its argument if it has one.
        constructors: Vec<(Name, Option<Type>)>,
    },
    /// `variable x y : T`
    Variable {
        /// The names that have this type wherever they are bound.
        names: Vec<Name>,
        /// The type.
        ty: Type,
    },
    /// `input m, hdr : T`, `internal …`, `output …`, `action …`
    Message {
        /// Which way it travels.
        direction: Direction,
        /// The fairness of an action that was written with `fair`.
        fairness: Option<Fairness>,
        /// The message.
        name: Name,
        /// The header expression after the comma.
        header: Option<Expr>,
        /// The type of the body.
        ty: Type,
    },
    /// `import a b c`
    Import(Vec<Name>),
    /// `import type a b c`
    ImportType(Vec<Name>),
    /// `export a b c`
    Export(Vec<Name>),
    /// `assume p q`
    Assume(Vec<Name>),
    /// `guarantee p q`
    Guarantee(Vec<Name>),
    /// `options o1 o2`
    Options(Vec<Name>),
    /// `include F as a where …`
    Include {
        /// The file as it is written. [`Included::parse`] parses it.
        file: Name,
        /// The name after `as`.
        alias: Option<Name>,
        /// The arguments after `where`.
        args: Vec<IncludeArg>,
    },
    /// `typeof (x)`
    TypeOf(Name),
    /// `infix 4 op` or `infixr 5 op`
    Fixity(Fixity),
    /// `let f x = e`
    Let(Binding),
    /// `letrec f x = e`
    LetRec(Binding),
    /// `class X = e`, or `class* X = e` when `single` holds
    Class {
        /// Whether it was written `class*`: meant to be single-valued.
        single: bool,
        /// The definition.
        binding: Binding,
    },
    /// `classrec F p = X || Y >>= F`
    ClassRec(Binding),
    /// `process P p = i on X q = e on …`
    Process(Process),
    /// `enable a after t from X`
    Enable {
        /// The action.
        action: Name,
        /// The delays in milliseconds: none, the one in `after t`, or both ends of `after t..u`.
        after: Vec<Expr>,
        /// Whether its single delay is written with `within`.
        is_deadline: bool,
        /// The class of the values with which the action may happen.
        class: Expr,
    },
    /// `carry X from Old by f`
    Carry {
        /// The class whose state is migrated.
        part: Expr,
        /// The name of the old version's state: the name of a class, or a string.
        from: Expr,
        /// The function from the location and the old value to the new one.
        by: Option<Expr>,
    },
    /// `volatile X, P.f`
    Volatile(Vec<Volatile>),
    /// `refines F where … with a from X and b from Y`
    Refines {
        /// The file name without its extension.
        file: Name,
        /// The arguments after `where`.
        args: Vec<IncludeArg>,
        /// The actions of the other specification, each with a class. The action happens with the
        /// values of that class.
        steps: Vec<(Name, Expr)>,
    },
    /// `abstype T = U with b1 and b2`
    AbsType {
        /// The type.
        name: Name,
        /// Its representation.
        ty: Type,
        /// The bindings in which `abs_T` and `rep_T` are in scope.
        bindings: Vec<Binding>,
    },
    /// `invariant`, `ordering`, `consistency`, `convergence`, `condition`, `progress`, `memory`
    Property(Property),
    /// A declaration that could not be parsed. Its error has been reported.
    Error(Unread),
}

/// One declared argument of a `constant`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConstantArg {
    /// The argument's name; a type variable for `'a : Type`.
    pub name: Name,
    /// Its own arguments, as in `f[x : T]`.
    pub args: Vec<ConstantArg>,
    /// Its type.
    pub ty: Type,
}

/// The alternatives of an overloaded constant (`declarations.md` of the manual).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overloads {
    /// The type variables that each alternative instantiates together.
    pub vars: Vec<Name>,
    /// The alternatives, each with the library's own name for it and one type for each variable.
    pub choices: Vec<(Option<Name>, Vec<Type>)>,
}

/// The file that an `include` names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Included {
    /// `F`: a file name without its extension.
    Name(SmolStr),
    /// `"blocks/F.evml"`: a path relative to the directory of the including file.
    Path(SmolStr),
    /// `std/F`: a building block that comes with evc.
    Standard(SmolStr),
}

impl Included {
    /// Parses the file reference `written` that follows `include`.
    pub fn parse(written: &str) -> Self {
        let quoted = written.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
        match (written.strip_prefix("std/"), quoted) {
            (Some(name), _) => Self::Standard(name.into()),
            (_, Some(path)) => Self::Path(crate::literal::value(path)),
            (None, None) => Self::Name(written.into()),
        }
    }

    /// Returns the file name without its directory and extension.
    pub fn stem(&self) -> &str {
        match self {
            Self::Name(name) | Self::Standard(name) => name,
            Self::Path(path) => {
                let file = path.rsplit(['/', '\\']).next().unwrap_or(path);
                file.split_once('.').map_or(file, |(stem, _)| stem)
            }
        }
    }
}

/// One argument of an `include`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IncludeArg {
    /// `x = e`
    Value(Name, Expr),
    /// `type T = ty`
    Type(Name, Type),
    /// ``interface h = ``a b`` ``
    Interface(Name, Expr),
}

/// A declared operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fixity {
    /// `infixr` rather than `infix`.
    pub right: bool,
    /// The written precedence; 0 when absent.
    pub precedence: i64,
    /// The operator.
    pub operator: Name,
}

/// A definition of a function, a value or an operator (`declarations.md` of the manual).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Binding {
    /// The fixity, if the binding also declares its name as an operator.
    pub fixity: Option<Fixity>,
    /// The bound name, or the pattern that destructures the value.
    pub target: Pattern,
    /// The curried arguments; none for a value.
    pub args: Vec<Pattern>,
    /// The annotated type of the body.
    pub ty: Option<Type>,
    /// The body.
    pub body: Expr,
    /// The span from the target to the end of the body.
    pub span: Span,
}

/// A state with a handler for each kind of message (`classes.md` of the manual).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Process {
    /// Its name.
    pub name: Name,
    /// The curried arguments.
    pub args: Vec<Pattern>,
    /// The initial state, a function of the location.
    pub init: Expr,
    /// One handler or more.
    pub handlers: Vec<Handler>,
}

/// `on X slf m s = e` in a process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handler {
    /// The name of a message, or a class.
    pub class: Expr,
    /// The curried arguments.
    pub args: Vec<Pattern>,
    /// The body.
    pub body: Expr,
    /// The span from `on` to the end of the body.
    pub span: Span,
}

/// A state that is reset when the node restarts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Volatile {
    /// The process or class.
    pub class: Name,
    /// The field of its state; `None` for the whole state.
    pub field: Option<Name>,
}

/// A field of a record with its type, pattern or value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Field<T> {
    /// Its name.
    pub name: Name,
    /// The part after `:` or `:=`. For the short form `g`, this is the variable `g` with the span
    /// of the name.
    pub value: T,
}

/// A property declaration (`properties.md` of the manual).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Property {
    /// Which statement it makes.
    pub kind: PropertyKind,
    /// Its name.
    pub name: Name,
    /// The pattern for the value at the first event or node, or for the map of all nodes' values.
    pub first: Pattern,
    /// The pattern for the value at the second event or node.
    pub second: Option<Pattern>,
    /// The class observed.
    pub class: Name,
    /// The patterns of its arguments.
    pub args: Vec<Pattern>,
    /// The nodes after `@`, in a property about several nodes.
    pub nodes: Option<Expr>,
    /// The binders after the first, in a head that begins with `on all`.
    pub further: Vec<Binder>,
    /// `with q in X`, for progress and memory.
    pub with: Option<PropertyWith>,
    /// The statement.
    pub body: Expr,
}

/// `all m in X @ nodes`, after an `and` in the head of a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Binder {
    /// The pattern for the map of the nodes' values, or for the undelivered messages.
    pub pattern: Pattern,
    /// The name of the class, or `m'undelivered`.
    pub class: Name,
    /// The nodes after `@`.
    pub nodes: Option<Expr>,
}

/// The class that a progress or memory property is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PropertyWith {
    /// The pattern for the input; absent in plain progress.
    pub pattern: Option<Pattern>,
    /// The class of the input.
    pub class: Name,
    /// `and condition (s). Q` of progress: a pattern for the state, and the condition.
    pub condition: Option<(Pattern, Expr)>,
}

/// A pattern with its source location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pattern {
    /// Its form.
    pub kind: PatternKind,
    /// Its source location.
    pub span: Span,
}

/// The forms of pattern (`expressions.md` of the manual).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PatternKind {
    /// `_`
    Wild,
    /// `x`
    Var(Name),
    /// A literal, in `case` only.
    Lit(Literal),
    /// `()`
    Unit,
    /// `(p, q, r)`
    Tuple(Vec<Pattern>),
    /// `{f := p; g}`: a record with at least these fields.
    Record(Vec<Field<Pattern>>),
    /// `[p; q]`, in `case` only.
    List(Vec<Pattern>),
    /// `p . q`, in `case` only.
    Cons(Box<Pattern>, Box<Pattern>),
    /// `inl p`, or a data constructor, in `case` only.
    Constructor(Name, Box<Pattern>),
    /// `p : T`
    Ascribe(Box<Pattern>, Type),
}

/// A type with its source location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Type {
    /// Its form.
    pub kind: TypeKind,
    /// Its source location.
    pub span: Span,
}

impl Type {
    /// Whether it is `Type`, the type of types.
    pub fn is_type(&self) -> bool {
        matches!(&self.kind, TypeKind::Constructor(name, args)
            if name.text == "Type" && args.is_empty())
    }
}

/// The forms of type (`types.md` of the manual).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TypeKind {
    /// `'a`, with its quote or quotes.
    Var(Name),
    /// `(A, B) T`, `A T` or `T`
    Constructor(Name, Vec<Type>),
    /// `A * B * C`, two components or more
    Product(Vec<Type>),
    /// `{f : A; g : B}`
    Record(Vec<Field<Type>>),
    /// `A + B`
    Sum(Box<Type>, Box<Type>),
    /// `A -> B`
    Arrow(Box<Type>, Box<Type>),
    /// `x : A -> B`; typing ignores the name
    DependentArrow(Name, Box<Type>, Box<Type>),
    /// `{x : T | P}`
    Subset(Name, Box<Type>, Box<Expr>),
}

/// A literal constant (`types.md` of the manual).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Literal {
    /// A decimal or hexadecimal integer, in the range of 64 bits.
    Int(i64),
    /// A real, as written.
    Real(SmolStr),
    /// A string, with its escapes resolved.
    Str(SmolStr),
    /// `` `abc` ``, with its escapes resolved.
    Token(SmolStr),
    /// ``` ``a b c`` ```
    TokenList(Vec<SmolStr>),
}

/// An expression with its source location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expr {
    /// Its form.
    pub kind: ExprKind,
    /// Its source location.
    pub span: Span,
}

/// The binary logical connectives, which form precedence layer 2 (`expressions.md` of the manual).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Connective {
    /// `&`
    And,
    /// `or`
    Or,
    /// `/\`
    Conj,
    /// `\/`
    Disj,
    /// `=>`
    Implies,
    /// `<=>`
    Iff,
}

/// `forall` or `exists`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Quantifier {
    /// `forall`
    Forall,
    /// `exists`
    Exists,
}

/// Which composition operator was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Composition {
    /// `f o (…)`: applies `f` once for every combination of values.
    Simple,
    /// `F O (…)` or `F oo (…)`: applies `F` once, to the whole bags.
    General,
}

/// The last component `Prior(self)` of a composition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PriorSelf {
    /// The default after `?`.
    pub default: Option<Box<Expr>>,
    /// The source location of `Prior(self)`.
    pub span: Span,
}

/// How a local definition was introduced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum LetKind {
    /// `let b in e`
    Let,
    /// `letrec b in e`
    LetRec,
    /// `class b in e`
    Class,
    /// `e where b`
    Where,
}

/// `State` or `Memory`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum StateKind {
    /// The value after the event.
    State,
    /// The value before the event.
    Memory,
}

/// The class forms that take one argument.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ClassForm {
    /// `Prior(X)`
    Prior,
    /// `Once(X)`
    Once,
    /// `Output(f)`
    Output,
    /// `OnLoc(F)`
    OnLoc,
    /// `Skip(X)`
    Skip,
}

/// A clause of a comprehension or of a quantifier over a collection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Clause {
    /// `p in xs`
    Generator(Pattern, Expr),
    /// A `Bool` condition that filters the values.
    Condition(Expr),
}

/// The collection that a comprehension builds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Collected {
    /// `[e | …]`
    List(Expr),
    /// `{e | …}`
    Bag(Expr),
    /// `{| e | … |}`
    Set(Expr),
    /// `{k -> e | …}`
    Map(Expr, Expr),
}

/// The forms of expression (`expressions.md` of the manual).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExprKind {
    /// A name in value position.
    Name(Name),
    /// `op +`
    Op(Name),
    /// A literal.
    Lit(Literal),
    /// `::T`
    TypeArg(Type),
    /// `()`
    Unit,
    /// `(a, b, c)`
    Tuple(Vec<Expr>),
    /// `[a; b]`
    List(Vec<Expr>),
    /// `{a; b}`
    Bag(Vec<Expr>),
    /// `{a -> x; b -> y}`
    Map(Vec<(Expr, Expr)>),
    /// `{| a; b |}`
    Set(Vec<Expr>),
    /// `{f := a; g}`
    Record(Vec<Field<Expr>>),
    /// `{r with f := a; g}`
    Update(Box<Expr>, Vec<Field<Expr>>),
    /// `r.f`
    Access(Box<Expr>, Name),
    /// `{e | x in xs, c}` and the same for other collections.
    Comprehension(Box<Collected>, Vec<Clause>),
    /// `forall x in xs, c : e`: a bounded quantifier.
    Bounded(Quantifier, Vec<Clause>, Box<Expr>),
    /// `~ e`
    Negate(Box<Expr>),
    /// `f x`
    Apply(Box<Expr>, Box<Expr>),
    /// `a + b` and every other infix operator of layer 1.
    Infix(Box<Expr>, Name, Box<Expr>),
    /// A long chain of associative operators of one precedence, as in `a + b - c + …`: the first
    /// operand, and each operator with the operand after it. Shorter chains are nested.
    Row(Box<Expr>, Vec<(Name, Expr)>),
    /// An ungrouped run of operands and operators; occurs only inside the parser.
    Run(Vec<Expr>),
    /// `a & b` and the other connectives of layer 2.
    Connective(Connective, Box<Expr>, Box<Expr>),
    /// `forall x y : T. e`
    Quantified {
        /// Which quantifier.
        quantifier: Quantifier,
        /// The bound names.
        names: Vec<Name>,
        /// Their type.
        ty: Type,
        /// The statement.
        body: Box<Expr>,
    },
    /// `c observes v @ e`
    Observes(Box<Expr>, Box<Expr>, Box<Expr>),
    /// `e : T`
    Ascribe(Box<Expr>, Type),
    /// `\p. e`
    Lambda(Pattern, Box<Expr>),
    /// `if a then b else c`
    If(Box<Expr>, Box<Expr>, Box<Expr>),
    /// A local definition.
    Let(LetKind, Box<Binding>, Box<Expr>),
    /// `case e of p => a of q => b`
    Case(Box<Expr>, Vec<(Pattern, Expr)>),
    /// `xs /~`
    ToBag(Box<Expr>),
    /// `n #`
    ToInt(Box<Expr>),
    /// `f o (X, Y)` and its relatives.
    Compose {
        /// The combining function.
        function: Box<Expr>,
        /// `o`, or `O` and `oo`.
        composition: Composition,
        /// The component classes.
        inputs: Vec<Expr>,
        /// `Prior(self)` as the last component.
        prior: Option<PriorSelf>,
    },
    /// `State (i, t1, X1, …)` or `Memory (i, t1, X1, …)`
    State {
        /// `State` or `Memory`.
        kind: StateKind,
        /// The initial value, a function of the location.
        init: Box<Expr>,
        /// Each transition with the class of its inputs.
        transitions: Vec<(Expr, Expr)>,
    },
    /// `Once(X)` and the other forms with one argument.
    Form(ClassForm, Box<Expr>),
    /// `Null`
    Null,
    /// `Local(X, l, h)`
    Local(Box<Expr>, Box<Expr>, Box<Expr>),
    /// `X >> p >> Y`
    Delegate(Box<Expr>, Pattern, Box<Expr>),
    /// `any(e)`
    Any(Box<Expr>),
    /// ``MSG(``h``, e)``
    Msg(Box<Expr>, Box<Expr>),
    /// `wait(t, e)`
    Wait(Box<Expr>, Box<Expr>),
    /// An expression that could not be parsed. Its error has been reported.
    Error,
}
