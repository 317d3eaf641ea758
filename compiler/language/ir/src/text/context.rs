//! Determines which types follow from the context, and which the text has to state.
//!
//! The typing of the text form is bidirectional: an expression is either *checked* against a
//! type that the context gives, or its own form makes its type *known*. The type of `[]` is not
//! known; if the context gives none, it is written `([] : Int List)`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use smol_str::{SmolStr, format_smolstr};

use crate::expr::{Binary, Expr, ExprKind, FoldKind, Primitive, Reason, Unary};
use crate::system::{Action, Function, Machine, StmtKind, System};
use crate::ty::Ty;
use crate::visit;

/// A form of expression whose type depends only on the types of its parts.
#[derive(Clone, Debug, PartialEq)]
pub enum Form {
    /// A tuple.
    Tuple,
    /// A record with these fields.
    Record(Arc<[SmolStr]>),
    /// A list of its parts.
    List,
    /// A bag of its parts.
    Bag,
    /// The left injection.
    Inl,
    /// The right injection.
    Inr,
    /// A conditional.
    If,
    /// A conjunction.
    And,
    /// A disjunction.
    Or,
    /// An operator with one operand.
    Unary(Unary),
    /// An operator with two operands.
    Binary(Binary),
    /// A function of the library.
    Primitive(Primitive),
    /// The entries of a map as pairs, although the values are tuples: their type was abstract.
    Pairs,
    /// The application of a function value.
    Call,
    /// A fault with a message.
    Raised,
    /// A fault without operands.
    Fault(Reason),
}

/// The types of an expression's parts and of its result. They may contain type variables.
#[derive(Clone, Debug)]
pub struct Signature {
    /// The types of the parts, in order.
    pub parts: Vec<Ty>,
    /// The type of the result.
    pub result: Ty,
}

/// The type variables of a signature that have been determined.
pub type Known = BTreeMap<SmolStr, Ty>;

/// The type of the entries of a map from `'k` to `'v`: their flattened product.
const ENTRY: &str = "'entry";

fn var(name: &'static str) -> Ty {
    Ty::Named(SmolStr::new_static(name))
}

/// A type variable for each of `count` components.
fn components(count: usize) -> Vec<Ty> {
    (0..count).map(|place| Ty::Named(format_smolstr!("'{place}"))).collect()
}

fn list(element: Ty) -> Ty {
    Ty::List(element.into())
}

fn bag(element: Ty) -> Ty {
    Ty::Bag(element.into())
}

fn sum(left: Ty, right: Ty) -> Ty {
    Ty::Sum(left.into(), right.into())
}

impl Form {
    /// The name of [`Self::Pairs`] in the text.
    pub const PAIRS: &str = "map-pairs";

    /// The form of an application of a primitive with a result of a type.
    pub fn of_primitive(op: Primitive, result: &Ty) -> Self {
        match (op, result.element()) {
            (Primitive::MapEntries, Some(Ty::Tuple(parts)))
                if matches!(parts[..], [_, Ty::Tuple(_)]) =>
            {
                Self::Pairs
            }
            _ => Self::Primitive(op),
        }
    }

    /// The signature for `count` parts.
    pub fn signature(&self, count: usize) -> Signature {
        let a = || var("'a");
        let b = || var("'b");
        let same = |element: Ty| vec![element; count];
        let (parts, result) = match self {
            Self::Tuple => (components(count), Ty::Tuple(components(count).into())),
            Self::Record(fields) => {
                (components(count), Ty::Record(fields.clone(), components(count).into()))
            }
            Self::List => (same(a()), list(a())),
            Self::Bag => (same(a()), bag(a())),
            Self::Inl => (vec![a()], sum(a(), b())),
            Self::Inr => (vec![b()], sum(a(), b())),
            Self::If => (vec![Ty::Bool, a(), a()], a()),
            Self::And | Self::Or => (vec![Ty::Bool, Ty::Bool], Ty::Bool),
            Self::Unary(op) => unary(*op),
            Self::Binary(op) => binary(*op),
            Self::Primitive(op) => primitive(*op),
            Self::Pairs => {
                (vec![Ty::Map(a().into(), b().into())], list(Ty::Tuple([a(), b()].into())))
            }
            Self::Call => (vec![Ty::Function(a().into(), b().into()), a()], b()),
            Self::Raised => (vec![Ty::Str], a()),
            Self::Fault(_) => (Vec::new(), a()),
        };
        Signature { parts, result }
    }
}

fn unary(op: Unary) -> (Vec<Ty>, Ty) {
    let a = || var("'a");
    let b = || var("'b");
    match op {
        Unary::Not => (vec![Ty::Bool], Ty::Bool),
        Unary::Negate => (vec![Ty::Int], Ty::Int),
        Unary::IsLeft => (vec![sum(a(), b())], Ty::Bool),
        Unary::IsEmpty => (vec![a()], Ty::Bool),
        Unary::ToBag => (vec![list(a())], bag(a())),
        Unary::ToList => (vec![bag(a())], list(a())),
        Unary::Payload(_) => panic!("only the generator of Rust gets partial places"),
        Unary::Field(_) => panic!("the type of a field follows from that of its record"),
    }
}

fn binary(op: Binary) -> (Vec<Ty>, Ty) {
    let a = || var("'a");
    match op {
        Binary::Add | Binary::Subtract | Binary::Multiply | Binary::Divide => {
            (vec![Ty::Int, Ty::Int], Ty::Int)
        }
        Binary::Less | Binary::Greater | Binary::AtMost | Binary::AtLeast => {
            (vec![Ty::Int, Ty::Int], Ty::Bool)
        }
        Binary::Equal | Binary::Unequal => (vec![a(), a()], Ty::Bool),
        Binary::Contains => (vec![bag(a()), a()], Ty::Bool),
        Binary::Cons => (vec![a(), list(a())], list(a())),
        Binary::Append => (vec![a(), a()], a()),
    }
}

fn primitive(op: Primitive) -> (Vec<Ty>, Ty) {
    let a = || var("'a");
    let k = || var("'k");
    let v = || var("'v");
    let map = || Ty::Map(k().into(), v().into());
    let decider = || Ty::functions([a(), a()], Ty::Bool);
    let signed = || Ty::Signed(a().into());
    match op {
        Primitive::Length => (vec![list(a())], Ty::Int),
        Primitive::Nth => (vec![Ty::Int, list(a())], sum(a(), Ty::Unit)),
        Primitive::Take | Primitive::Drop => (vec![Ty::Int, list(a())], list(a())),
        Primitive::FromUpto => (vec![Ty::Int, Ty::Int], list(Ty::Int)),
        Primitive::Identical => (vec![a(), a()], Ty::Bool),
        Primitive::MapEmpty => (Vec::new(), map()),
        Primitive::MapFind => (vec![k(), map()], sum(v(), Ty::Unit)),
        Primitive::MapPut => (vec![k(), v(), map()], map()),
        Primitive::MapRemove => (vec![k(), map()], map()),
        Primitive::MapSize => (vec![map()], Ty::Int),
        Primitive::MapEntries => (vec![map()], list(var(ENTRY))),
        Primitive::SameLists => (vec![decider(), list(a()), list(a())], Ty::Bool),
        Primitive::SameBags => (vec![decider(), bag(a()), bag(a())], Ty::Bool),
        Primitive::Sign => (vec![Ty::Loc, a()], signed()),
        Primitive::Signer => (vec![signed()], Ty::Loc),
        Primitive::Content => (vec![signed()], a()),
        Primitive::Digest => (vec![a()], Ty::Digest),
    }
}

/// The parts of an expression that have been typed.
#[derive(Debug, Default)]
pub struct Done {
    all: BTreeSet<usize>,
    /// The first part that has not been typed.
    first: usize,
}

impl Done {
    fn is(&self, place: usize) -> bool {
        place < self.first || self.all.contains(&place)
    }

    /// Records that the part at a place is done.
    pub fn add(&mut self, place: usize) {
        self.all.insert(place);
        while self.all.remove(&self.first) {
            self.first += 1;
        }
    }
}

impl Signature {
    /// The part to type next, with its type if that is determined: first parts with a determined
    /// type, then parts whose own form makes their type known.
    pub fn next(
        &self,
        known: &Known,
        done: &Done,
        says: &dyn Fn(usize) -> bool,
    ) -> Option<(usize, Option<Ty>)> {
        let left = || self.parts.iter().enumerate().skip(done.first).filter(|(i, _)| !done.is(*i));
        let checked = left().find_map(|(i, part)| fill(part, known).map(|ty| (i, Some(ty))));
        let infers = |i: usize| (i, None);
        let said = || left().map(|(i, _)| i).find(|i| says(*i)).map(infers);
        checked.or_else(said).or_else(|| left().map(|(i, _)| i).next().map(infers))
    }

    /// Whether the result type is determined by the parts whose own form makes their types known.
    pub fn is_known(&self, says: &dyn Fn(usize) -> bool) -> bool {
        let mut wanted = BTreeSet::new();
        vars(&self.result, &mut wanted);
        if wanted.is_empty() {
            return true;
        }
        let mut found = BTreeSet::new();
        for (place, part) in self.parts.iter().enumerate() {
            let mut needed = BTreeSet::new();
            vars(part, &mut needed);
            if !needed.is_subset(&found) && says(place) {
                found.extend(needed);
            }
        }
        wanted.is_subset(&found)
    }
}

fn is_var(name: &str) -> bool {
    name.starts_with('\'')
}

fn vars(ty: &Ty, found: &mut BTreeSet<SmolStr>) {
    match ty {
        Ty::Named(name) if name == ENTRY => {
            found.extend([SmolStr::new_static("'k"), SmolStr::new_static("'v")]);
        }
        Ty::Named(name) if is_var(name) => {
            found.insert(name.clone());
        }
        _ => ty.parts().into_iter().for_each(|part| vars(part, found)),
    }
}

/// Substitutes the variables of a type; `None` if some are not determined.
pub fn fill(ty: &Ty, known: &Known) -> Option<Ty> {
    let part = |part: &Ty| fill(part, known);
    let shared = |ty: &Ty| part(ty).map(Arc::new);
    Some(match ty {
        Ty::Named(name) if name == ENTRY => {
            Ty::product(vec![known.get("'k")?.clone(), known.get("'v")?.clone()])
        }
        Ty::Named(name) if is_var(name) => known.get(name)?.clone(),
        Ty::Tuple(parts) => Ty::Tuple(parts.iter().map(part).collect::<Option<_>>()?),
        Ty::Record(fields, parts) => {
            Ty::Record(fields.clone(), parts.iter().map(part).collect::<Option<_>>()?)
        }
        Ty::List(a) => Ty::List(shared(a)?),
        Ty::Bag(a) => Ty::Bag(shared(a)?),
        Ty::Signed(a) => Ty::Signed(shared(a)?),
        Ty::Map(a, b) => Ty::Map(shared(a)?, shared(b)?),
        Ty::Sum(a, b) => Ty::Sum(shared(a)?, shared(b)?),
        Ty::Function(a, b) => Ty::Function(shared(a)?, shared(b)?),
        other => other.clone(),
    })
}

/// Determines variables by matching a type. Returns whether the types have the same form.
pub fn learn(wanted: &Ty, found: &Ty, known: &mut Known) -> bool {
    match wanted {
        // The product follows from its parts; the caller compares the complete type.
        Ty::Named(name) if name == ENTRY => true,
        Ty::Named(name) if is_var(name) => {
            known.entry(name.clone()).or_insert_with(|| found.clone()) == found
        }
        Ty::Named(_) => wanted == found,
        _ => {
            let mine = wanted.parts();
            let theirs = found.parts();
            std::mem::discriminant(wanted) == std::mem::discriminant(found)
                && wanted.fields() == found.fields()
                && mine.len() == theirs.len()
                && mine.into_iter().zip(theirs).all(|(a, b)| learn(a, b, known))
        }
    }
}

/// The data type that a constructor's name determines, if only one type has such a constructor.
pub fn type_of_constructor<'a>(
    types: &'a [crate::system::TypeDef],
    name: &str,
) -> Option<(&'a SmolStr, &'a Ty)> {
    let all = types.iter().flat_map(|def| match &def.kind {
        crate::system::TypeKind::Data(all) => {
            all.iter().map(|variant| (&def.name, variant)).collect()
        }
        _ => Vec::new(),
    });
    let mut all = all.filter(|(_, (tag, _))| tag == name).map(|(ty, (_, arg))| (ty, arg));
    all.next().filter(|_| all.next().is_none())
}

/// The signature of an expression, if it has one. Signatures of names that the text declares have
/// no variables.
fn signature(system: &System, expr: &Expr) -> Option<Signature> {
    let form = match &expr.kind {
        ExprKind::Tuple(_) if let Ty::Record(fields, _) = &expr.ty => Form::Record(fields.clone()),
        ExprKind::Tuple(_) => Form::Tuple,
        ExprKind::Unary(Unary::Field(_), _) => return None,
        ExprKind::List(_) => Form::List,
        ExprKind::Bag(_) => Form::Bag,
        ExprKind::Inl(_) => Form::Inl,
        ExprKind::Inr(_) => Form::Inr,
        ExprKind::If(..) => Form::If,
        ExprKind::And(..) => Form::And,
        ExprKind::Or(..) => Form::Or,
        ExprKind::Unary(op, _) => Form::Unary(*op),
        ExprKind::Binary(op, ..) => Form::Binary(*op),
        ExprKind::Primitive(op, _) => Form::of_primitive(*op, &expr.ty),
        ExprKind::Call(..) => Form::Call,
        ExprKind::Fault(Reason::Raised(_)) => Form::Raised,
        ExprKind::Fault(reason) => Form::Fault(reason.clone()),
        ExprKind::Data(name, part) => {
            let ty = type_of_constructor(&system.types, name);
            let result = ty.map_or(var("'a"), |(name, _)| Ty::Named(name.clone()));
            return Some(Signature { parts: vec![part.ty.clone()], result });
        }
        ExprKind::Message(_, body, _) => {
            return Some(Signature { parts: vec![body.ty.clone()], result: Ty::Msg });
        }
        ExprKind::Invoke(_, args) => {
            let parts = args.iter().map(|arg| arg.ty.clone()).collect();
            return Some(Signature { parts, result: expr.ty.clone() });
        }
        _ => return None,
    };
    Some(form.signature(visit::parts(expr).len()))
}

/// Whether the form of an expression makes its type known.
fn says(system: &System, expr: &Expr) -> bool {
    let says = |part: &Expr| says(system, part);
    match &expr.kind {
        ExprKind::Let(_, _, body) | ExprKind::Each(_, _, body) => says(body),
        ExprKind::Case(_, arms) => arms.iter().any(|(_, arm)| says(arm)),
        ExprKind::Fold(fold) => {
            says(&fold.start) && (fold.kind != FoldKind::Writing || says(&fold.step))
        }
        ExprKind::Lambda(..) => false,
        _ => signature(system, expr).is_none_or(|signature| {
            let parts = visit::parts(expr);
            signature.is_known(&|place| parts.get(place).is_some_and(|part| says(part)))
        }),
    }
}

/// The address of an expression, which distinguishes it from equal ones.
pub(super) fn place(expr: &Expr) -> usize {
    std::ptr::from_ref(expr).addr()
}

/// The expressions that must be printed with their types.
pub(super) struct Typed<'a> {
    system: &'a System,
    pub places: BTreeSet<usize>,
}

impl<'a> Typed<'a> {
    /// Finds them in some expressions, each with whether the context determines its type.
    pub fn of<'e>(system: &'a System, all: impl IntoIterator<Item = (&'e Expr, bool)>) -> Self {
        let mut typed = Self { system, places: BTreeSet::new() };
        all.into_iter().for_each(|(expr, checked)| typed.expr(expr, checked));
        typed
    }

    fn expr(&mut self, expr: &Expr, checked: bool) {
        let checked = checked || !says(self.system, expr) && self.places.insert(place(expr));
        match &expr.kind {
            ExprKind::Let(_, value, body) | ExprKind::Each(_, value, body) => {
                self.expr(value, false);
                self.expr(body, checked);
            }
            ExprKind::Case(value, arms) => {
                self.expr(value, false);
                let says = arms.iter().position(|(_, arm)| says(self.system, arm));
                for (place, (_, arm)) in arms.iter().enumerate() {
                    self.expr(arm, checked || says != Some(place));
                }
            }
            ExprKind::Fold(fold) => {
                self.expr(&fold.list, false);
                self.expr(&fold.start, checked);
                self.expr(&fold.step, checked || fold.kind != FoldKind::Writing);
            }
            ExprKind::Lambda(_, body) => self.expr(body, true),
            ExprKind::Unary(Unary::Field(_), record) => self.expr(record, false),
            _ => self.parts(expr, checked),
        }
    }

    fn parts(&mut self, expr: &Expr, checked: bool) {
        let Some(signature) = signature(self.system, expr) else { return };
        let parts = visit::parts(expr);
        let mut known = Known::new();
        if checked {
            learn(&signature.result, &expr.ty, &mut known);
        }
        let mut done = Done::default();
        let system = self.system;
        let says = |place: usize| parts.get(place).is_some_and(|part| says(system, part));
        while let Some((place, ty)) = signature.next(&known, &done, &says) {
            done.add(place);
            if let (Some(part), Some(wanted)) = (parts.get(place), signature.parts.get(place)) {
                self.expr(part, ty.is_some());
                learn(wanted, &part.ty, &mut known);
            }
        }
    }
}

/// The expressions of an action, each with whether the context determines its type.
pub(super) fn of_action(action: &Action) -> Vec<(&Expr, bool)> {
    let keys = action.key.iter().map(|(_, value)| value);
    let mut found: Vec<_> = action.guard.iter().chain(keys).map(|expr| (expr, true)).collect();
    visit::each_stmt(&action.body, &mut |stmt| {
        let checked =
            !matches!(stmt.kind, StmtKind::Let(..) | StmtKind::For(..) | StmtKind::Case(..));
        found.extend(visit::exprs(stmt).into_iter().map(|expr| (expr, checked)));
    });
    found
}

/// The expressions of a machine's placement and initial values.
pub(super) fn of_machine(machine: &Machine) -> Vec<(&Expr, bool)> {
    let inits = machine.vars.iter().filter_map(|var| var.init.as_ref());
    std::iter::once(&machine.placement).chain(inits).map(|expr| (expr, true)).collect()
}

/// The expression of a function.
pub(super) fn of_function(function: &Function) -> Vec<(&Expr, bool)> {
    vec![(&function.body, true)]
}
