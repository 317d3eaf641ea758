//! A fixed sample of random specifications uses the whole library and the whole grammar.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use evc_base::FileId;
use evc_runtime::rng::Rng;
use evc_syntax::ast::{
    ClassForm, Clause, Collected, Composition, Connective, Direction, ExprKind, Fairness, ItemKind,
    LetKind, Literal, PatternKind, PriorSelf, Program, Quantifier, StateKind, TypeKind,
};
use evc_syntax::parts::Part;

use crate::signatures::SIGNATURES;
use crate::specification;

/// The number of specifications in the sample.
const SAMPLE: u64 = 1700;

/// The functions and forms that random specifications do not use, with the reason.
const EXCEPTIONS: &[(&str, &str)] = &[
    (
        "No run evaluates a proposition.",
        "assert bag-inject bag-member inject is-ring iseg l-ordered l_member linearizable \
         no_repeats sub-bag sublist Quantified Observes Conj Disj Implies Iff Property Assume \
         Guarantee Refines Constraint",
    ),
    (
        "Only a configuration or an including file can give a value to such a parameter.",
        "map-implementation mk-lookup-list-map ordered-map ordered-set set-implementation \
         MapParameter SetParameter TypeParameter",
    ),
    ("It needs a second file, or a second version.", "Include Carry"),
    ("It has no value, so it cannot run.", "Constant TypeConstant Any"),
    ("It has no effect.", "Export Options TypeOf DependentArrow"),
    ("No tree of a valid text has it.", "ItemError ExprError Run"),
];

/// Defines a function that names the form of a node, and the list of these names. The `match` has
/// no default, so a new form of the grammar needs a name here.
macro_rules! forms {
    ($function:ident, $names:ident, $Node:ident:
     $($name:ident = $pattern:pat $(if $guard:expr)?,)*) => {
        const $names: &[&str] = &[$(stringify!($name)),*];

        fn $function(node: &$Node) -> &'static str {
            use $Node::*;
            match node {
                $($pattern $(if $guard)? => stringify!($name),)*
            }
        }
    };
}

forms! { item, ITEMS, ItemKind:
    Parameter = Parameter { constraint: None, .. },
    Constraint = Parameter { constraint: Some(_), .. },
    TypeParameter = TypeParameter { .. },
    SetParameter = SetParameter { .. },
    MapParameter = MapParameter { .. },
    Constant = Constant { .. },
    TypeConstant = TypeConstant { .. },
    TypeAlias = TypeAlias { .. },
    Data = Data { .. },
    VariableDeclaration = Variable { .. },
    MessageWithHeader = Message { header: Some(_), .. },
    Input = Message { direction: Direction::Input, .. },
    Internal = Message { direction: Direction::Internal, .. },
    OutputMessage = Message { direction: Direction::Output, .. },
    Action = Message { direction: Direction::Action, fairness: None, .. },
    FairAction = Message { fairness: Some(Fairness::Weak), .. },
    StronglyFairAction = Message { fairness: Some(Fairness::Strong), .. },
    Volatile = Volatile(_),
    Import = Import(_),
    ImportType = ImportType(_),
    Export = Export(_),
    Assume = Assume(_),
    Guarantee = Guarantee(_),
    Options = Options(_),
    Include = Include { .. },
    TypeOf = TypeOf(_),
    Fixity = Fixity(_),
    Let = Let(_),
    LetRec = LetRec(_),
    Class = Class { single: false, .. },
    SingleClass = Class { single: true, .. },
    ClassRec = ClassRec(_),
    Process = Process(_),
    Enable = Enable { after, .. } if after.is_empty(),
    EnableWithin = Enable { is_deadline: true, .. },
    EnableAfter = Enable { after, .. } if after.len() == 1,
    EnableRange = Enable { .. },
    Carry = Carry { .. },
    Refines = Refines { .. },
    AbsType = AbsType { .. },
    Property = Property(_),
    ItemError = Error(_),
}

forms! { expr, EXPRS, ExprKind:
    Name = Name(_),
    Op = Op(_),
    Int = Lit(Literal::Int(_)),
    Real = Lit(Literal::Real(_)),
    Str = Lit(Literal::Str(_)),
    Token = Lit(Literal::Token(_)),
    TokenList = Lit(Literal::TokenList(_)),
    TypeArg = TypeArg(_),
    Unit = Unit,
    Tuple = Tuple(_),
    List = List(_),
    Bag = Bag(_),
    Map = Map(_),
    Set = Set(_),
    Record = Record(_),
    Update = Update(..),
    Access = Access(..),
    Comprehension = Comprehension(..),
    Forall = Bounded(Quantifier::Forall, ..),
    Exists = Bounded(Quantifier::Exists, ..),
    Negate = Negate(_),
    Apply = Apply(..),
    Infix = Infix(..),
    Row = Row(..),
    Run = Run(_),
    And = Connective(self::Connective::And, ..),
    Or = Connective(self::Connective::Or, ..),
    Conj = Connective(self::Connective::Conj, ..),
    Disj = Connective(self::Connective::Disj, ..),
    Implies = Connective(self::Connective::Implies, ..),
    Iff = Connective(self::Connective::Iff, ..),
    Quantified = Quantified { .. },
    Observes = Observes(..),
    Ascribe = Ascribe(..),
    Lambda = Lambda(..),
    If = If(..),
    LocalLet = Let(LetKind::Let, ..),
    LocalLetRec = Let(LetKind::LetRec, ..),
    LocalClass = Let(LetKind::Class, ..),
    Where = Let(LetKind::Where, ..),
    Case = Case(..),
    ToBag = ToBag(_),
    ToInt = ToInt(_),
    Compose = Compose { composition: Composition::Simple, prior: None, .. },
    ComposeBags = Compose { composition: Composition::General, prior: None, .. },
    PriorSelf = Compose { prior: Some(PriorSelf { default: None, .. }), .. },
    PriorSelfOrDefault = Compose { prior: Some(PriorSelf { default: Some(_), .. }), .. },
    State = State { kind: StateKind::State, .. },
    Memory = State { kind: StateKind::Memory, .. },
    Prior = Form(ClassForm::Prior, _),
    Once = Form(ClassForm::Once, _),
    Output = Form(ClassForm::Output, _),
    OnLoc = Form(ClassForm::OnLoc, _),
    Skip = Form(ClassForm::Skip, _),
    Null = Null,
    Local = Local(..),
    Delegate = Delegate(..),
    Any = Any(_),
    Msg = Msg(..),
    Wait = Wait(..),
    ExprError = Error,
}

forms! { collected, COLLECTIONS, Collected:
    ListComprehension = List(_),
    BagComprehension = Bag(_),
    SetComprehension = Set(_),
    MapComprehension = Map(..),
}

forms! { clause, CLAUSES, Clause:
    Generator = Generator(..),
    Condition = Condition(_),
}

forms! { pattern, PATTERNS, PatternKind:
    WildPattern = Wild,
    VarPattern = Var(_),
    LitPattern = Lit(_),
    UnitPattern = Unit,
    TuplePattern = Tuple(_),
    RecordPattern = Record(_),
    ListPattern = List(_),
    ConsPattern = Cons(..),
    ConstructorPattern = Constructor(..),
    AscribePattern = Ascribe(..),
}

forms! { ty, TYPES, TypeKind:
    TypeVariable = Var(_),
    TypeConstructor = Constructor(..),
    Product = Product(_),
    RecordType = Record(_),
    Sum = Sum(..),
    Arrow = Arrow(..),
    DependentArrow = DependentArrow(..),
    Subset = Subset(..),
}

/// The operators that have no signature, so that the generator knows them by name.
const OPERATORS: &[&str] = &["=", "<>", "!", "||", "@", ">>=", "until", "?", "??"];

/// The forms and the names in the expressions of the sample.
static USED: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let mut used = BTreeSet::new();
    for seed in 0..SAMPLE {
        let (program, errors) = evc_syntax::parse(FileId(0), &specification(&mut Rng::new(seed)));
        assert!(errors.is_empty(), "seed {seed}: {errors:#?}");
        used.extend(uses(&program).into_iter().map(str::to_owned));
    }
    used
});

fn uses(program: &Program) -> BTreeSet<&str> {
    let mut used = BTreeSet::new();
    let mut left: Vec<Part<'_>> = program.parts().collect();
    while let Some(part) = left.pop() {
        part.for_each_child(&mut |child| left.push(child));
        used.extend(match part {
            Part::Item(node) => Some(item(&node.kind)),
            Part::Expr(node) => Some(expr(&node.kind)),
            Part::Pattern(node) => Some(pattern(&node.kind)),
            Part::Type(node) => Some(ty(&node.kind)),
            Part::Binding(_) | Part::Name(_) | Part::Arm(_) | Part::Handler(_) => None,
        });
        let Part::Expr(node) = part else { continue };
        match &node.kind {
            ExprKind::Name(name) | ExprKind::Infix(_, name, _) => used.extend([name.text.as_str()]),
            ExprKind::Comprehension(result, clauses) => {
                used.insert(collected(result));
                for each in clauses {
                    used.insert(clause(each));
                }
            }
            _ => {}
        }
    }
    used
}

fn exceptions() -> impl Iterator<Item = &'static str> {
    EXCEPTIONS.iter().flat_map(|(_, names)| names.split_whitespace())
}

fn forms() -> Vec<&'static str> {
    [ITEMS, EXPRS, COLLECTIONS, CLAUSES, PATTERNS, TYPES, OPERATORS].concat()
}

/// Those of some names that are neither used nor excepted.
fn missing<'n>(names: impl IntoIterator<Item = &'n str>) -> Vec<&'n str> {
    let is_missing = |name: &&str| !USED.contains(*name) && exceptions().all(|it| it != *name);
    names.into_iter().filter(is_missing).collect()
}

#[test]
fn the_sample_uses_every_function() {
    let library = SIGNATURES.library.iter();
    let all = library.chain(SIGNATURES.functions.iter().map(|function| &function.name));
    assert_eq!(missing(all.map(String::as_str)), [""; 0]);
}

#[test]
fn the_sample_uses_every_form() {
    assert_eq!(missing(forms()), [""; 0]);
}

#[test]
fn every_exception_is_needed() {
    for name in exceptions() {
        let exists = forms().contains(&name) || SIGNATURES.library.contains(name);
        assert!(exists, "`{name}` is no form and no function");
        assert!(!USED.contains(name), "the sample uses `{name}`");
    }
}

#[test]
fn the_sample_has_short_first_fields_and_compares_data_with_contents() {
    let forms = ["{f0; f1 := f1", ": Shape) = ", ": Tree) <> "];
    for form in forms {
        assert!(
            (0..SAMPLE).any(|seed| specification(&mut Rng::new(seed)).contains(form)),
            "{form}"
        );
    }
}

#[test]
fn the_sample_has_recursions_that_are_too_long_to_nest() {
    let start = format!(" {} 0)", evc_runtime::depth::CALLS_MAX + 50);
    let is_long = |seed: &u64| specification(&mut Rng::new(*seed)).contains(&start);
    assert!((0..SAMPLE).filter(is_long).nth(4).is_some());
}
