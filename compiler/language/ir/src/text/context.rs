//! Determines which types follow from the context, and which the printed IR has to state.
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
    /// A list literal.
    List,
    /// A bag literal.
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
    /// `map-entries` on a map whose values are tuples, where each entry stays a pair because the
    /// type of the values was abstract.
    Pairs,
    /// The application of a function value.
    Call,
    /// A run-time error with a message.
    Raised,
    /// A run-time error without operands.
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

fn type_var(name: &'static str) -> Ty {
    Ty::Named(SmolStr::new_static(name))
}

/// Returns a distinct type variable for each of `count` components.
fn component_type_vars(count: usize) -> Vec<Ty> {
    (0..count).map(|place| Ty::Named(format_smolstr!("'{place}"))).collect()
}

fn list_type(element: Ty) -> Ty {
    Ty::List(element.into())
}

fn bag_type(element: Ty) -> Ty {
    Ty::Bag(element.into())
}

fn sum_type(left: Ty, right: Ty) -> Ty {
    Ty::Sum(left.into(), right.into())
}

impl Form {
    /// The name of [`Self::Pairs`] in the printed IR.
    pub const PAIRS: &str = "map-pairs";

    /// Returns the form of an application of the primitive `op` that has the type `result`.
    pub fn of_primitive(op: Primitive, result: &Ty) -> Self {
        match (op, result.element_type()) {
            (Primitive::MapEntries, Some(Ty::Tuple(parts)))
                if matches!(parts[..], [_, Ty::Tuple(_)]) =>
            {
                Self::Pairs
            }
            _ => Self::Primitive(op),
        }
    }

    /// Returns the polymorphic signature of this form when it has `count` operands.
    pub fn signature(&self, count: usize) -> Signature {
        let a = || type_var("'a");
        let b = || type_var("'b");
        let same = |element: Ty| vec![element; count];
        let (parts, result) = match self {
            Self::Tuple => {
                (component_type_vars(count), Ty::Tuple(component_type_vars(count).into()))
            }
            Self::Record(fields) => (
                component_type_vars(count),
                Ty::Record(fields.clone(), component_type_vars(count).into()),
            ),
            Self::List => (same(a()), list_type(a())),
            Self::Bag => (same(a()), bag_type(a())),
            Self::Inl => (vec![a()], sum_type(a(), b())),
            Self::Inr => (vec![b()], sum_type(a(), b())),
            Self::If => (vec![Ty::Bool, a(), a()], a()),
            Self::And | Self::Or => (vec![Ty::Bool, Ty::Bool], Ty::Bool),
            Self::Unary(op) => unary_signature(*op),
            Self::Binary(op) => binary_signature(*op),
            Self::Primitive(op) => primitive_signature(*op),
            Self::Pairs => {
                (vec![Ty::Map(a().into(), b().into())], list_type(Ty::Tuple([a(), b()].into())))
            }
            Self::Call => (vec![Ty::Function(a().into(), b().into()), a()], b()),
            Self::Raised => (vec![Ty::Str], a()),
            Self::Fault(_) => (Vec::new(), a()),
        };
        Signature { parts, result }
    }
}

/// Returns the operand types and the result type of `op`.
fn unary_signature(op: Unary) -> (Vec<Ty>, Ty) {
    let a = || type_var("'a");
    let b = || type_var("'b");
    match op {
        Unary::Not => (vec![Ty::Bool], Ty::Bool),
        Unary::Negate => (vec![Ty::Int], Ty::Int),
        Unary::IsLeft => (vec![sum_type(a(), b())], Ty::Bool),
        Unary::IsEmpty => (vec![a()], Ty::Bool),
        Unary::ToBag => (vec![list_type(a())], bag_type(a())),
        Unary::ToList => (vec![bag_type(a())], list_type(a())),
        Unary::Payload(_) => panic!("only the generator of Rust gets partial places"),
        Unary::Field(_) => panic!("the type of a field follows from that of its record"),
    }
}

/// Returns the operand types and the result type of `op`.
fn binary_signature(op: Binary) -> (Vec<Ty>, Ty) {
    let a = || type_var("'a");
    match op {
        Binary::Add | Binary::Subtract | Binary::Multiply | Binary::Divide => {
            (vec![Ty::Int, Ty::Int], Ty::Int)
        }
        Binary::Less | Binary::Greater | Binary::AtMost | Binary::AtLeast => {
            (vec![Ty::Int, Ty::Int], Ty::Bool)
        }
        Binary::Equal | Binary::Unequal => (vec![a(), a()], Ty::Bool),
        Binary::Contains => (vec![bag_type(a()), a()], Ty::Bool),
        Binary::Cons => (vec![a(), list_type(a())], list_type(a())),
        Binary::Append => (vec![a(), a()], a()),
    }
}

/// Returns the argument types and the result type of `op`.
fn primitive_signature(op: Primitive) -> (Vec<Ty>, Ty) {
    let a = || type_var("'a");
    let k = || type_var("'k");
    let v = || type_var("'v");
    let map = || Ty::Map(k().into(), v().into());
    let decider = || Ty::curried_function([a(), a()], Ty::Bool);
    let signed = || Ty::Signed(a().into());
    match op {
        Primitive::Length => (vec![list_type(a())], Ty::Int),
        Primitive::Nth => (vec![Ty::Int, list_type(a())], sum_type(a(), Ty::Unit)),
        Primitive::Take | Primitive::Drop => (vec![Ty::Int, list_type(a())], list_type(a())),
        Primitive::FromUpto => (vec![Ty::Int, Ty::Int], list_type(Ty::Int)),
        Primitive::Identical => (vec![a(), a()], Ty::Bool),
        Primitive::MapEmpty => (Vec::new(), map()),
        Primitive::MapFind => (vec![k(), map()], sum_type(v(), Ty::Unit)),
        Primitive::MapPut => (vec![k(), v(), map()], map()),
        Primitive::MapRemove => (vec![k(), map()], map()),
        Primitive::MapSize => (vec![map()], Ty::Int),
        Primitive::MapEntries => (vec![map()], list_type(type_var(ENTRY))),
        Primitive::SameLists => (vec![decider(), list_type(a()), list_type(a())], Ty::Bool),
        Primitive::SameBags => (vec![decider(), bag_type(a()), bag_type(a())], Ty::Bool),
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
    fn contains(&self, place: usize) -> bool {
        place < self.first || self.all.contains(&place)
    }

    /// Records that the part at index `place` has been typed.
    pub fn add(&mut self, place: usize) {
        self.all.insert(place);
        while self.all.remove(&self.first) {
            self.first += 1;
        }
    }
}

impl Signature {
    /// Returns the index of the part to type next, with its type if `known` determines it. Parts
    /// with a determined type come first, then the parts whose own form makes their type known,
    /// according to `says`.
    pub fn next_part_to_type(
        &self,
        known: &Known,
        done: &Done,
        says: &dyn Fn(usize) -> bool,
    ) -> Option<(usize, Option<Ty>)> {
        let left =
            || self.parts.iter().enumerate().skip(done.first).filter(|(i, _)| !done.contains(*i));
        let checked =
            left().find_map(|(i, part)| substitute_type_vars(part, known).map(|ty| (i, Some(ty))));
        let infers = |i: usize| (i, None);
        let said = || left().map(|(i, _)| i).find(|i| says(*i)).map(infers);
        checked.or_else(said).or_else(|| left().map(|(i, _)| i).next().map(infers))
    }

    /// Returns whether the result type is determined by the parts whose own form makes their type
    /// known, according to `says`.
    pub fn is_result_known(&self, says: &dyn Fn(usize) -> bool) -> bool {
        let mut wanted = BTreeSet::new();
        collect_type_vars(&self.result, &mut wanted);
        if wanted.is_empty() {
            return true;
        }
        let mut found = BTreeSet::new();
        for (place, part) in self.parts.iter().enumerate() {
            let mut needed = BTreeSet::new();
            collect_type_vars(part, &mut needed);
            if !needed.is_subset(&found) && says(place) {
                found.extend(needed);
            }
        }
        wanted.is_subset(&found)
    }
}

fn is_type_var(name: &str) -> bool {
    name.starts_with('\'')
}

/// Adds the type variables in `ty` to `found`.
fn collect_type_vars(ty: &Ty, found: &mut BTreeSet<SmolStr>) {
    match ty {
        Ty::Named(name) if name == ENTRY => {
            found.extend([SmolStr::new_static("'k"), SmolStr::new_static("'v")]);
        }
        Ty::Named(name) if is_type_var(name) => {
            found.insert(name.clone());
        }
        _ => {
            for part in ty.parts() {
                collect_type_vars(part, found);
            }
        }
    }
}

/// Replaces the type variables in `ty` by their `known` types. Returns `None` if some are not
/// determined.
pub fn substitute_type_vars(ty: &Ty, known: &Known) -> Option<Ty> {
    let part = |part: &Ty| substitute_type_vars(part, known);
    let shared = |ty: &Ty| part(ty).map(Arc::new);
    Some(match ty {
        Ty::Named(name) if name == ENTRY => {
            Ty::product(vec![known.get("'k")?.clone(), known.get("'v")?.clone()])
        }
        Ty::Named(name) if is_type_var(name) => known.get(name)?.clone(),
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

/// Matches the type `found` against `wanted`, and records the bindings of the type variables of
/// `wanted` in `known`. Returns whether the types match.
pub fn match_type(wanted: &Ty, found: &Ty, known: &mut Known) -> bool {
    match wanted {
        // The product follows from its parts; the caller compares the complete type.
        Ty::Named(name) if name == ENTRY => true,
        Ty::Named(name) if is_type_var(name) => {
            known.entry(name.clone()).or_insert_with(|| found.clone()) == found
        }
        Ty::Named(_) => wanted == found,
        _ => {
            let mine = wanted.parts();
            let theirs = found.parts();
            std::mem::discriminant(wanted) == std::mem::discriminant(found)
                && wanted.field_names() == found.field_names()
                && mine.len() == theirs.len()
                && mine.into_iter().zip(theirs).all(|(a, b)| match_type(a, b, known))
        }
    }
}

/// Returns the data type that has the constructor `name`, and the constructor's argument type, if
/// exactly one type has such a constructor.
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
    let first = all.next()?;
    all.next().is_none().then_some(first)
}

/// Returns the types of the operands and the result of `expr`, if its form has a signature. The
/// signatures of declared constructors, messages and functions have no type variables, unless a
/// constructor's name is ambiguous.
fn signature_of(system: &System, expr: &Expr) -> Option<Signature> {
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
            let result = ty.map_or(type_var("'a"), |(name, _)| Ty::Named(name.clone()));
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

/// Returns whether the type of `expr` follows from its own form, without a type from the context.
fn can_infer_type(system: &System, expr: &Expr) -> bool {
    let says = |part: &Expr| can_infer_type(system, part);
    match &expr.kind {
        ExprKind::Let(_, _, body) | ExprKind::Each(_, _, body) => says(body),
        ExprKind::Case(_, arms) => arms.iter().any(|(_, arm)| says(arm)),
        ExprKind::Fold(fold) => {
            says(&fold.start) && (fold.kind != FoldKind::Writing || says(&fold.step))
        }
        ExprKind::Lambda(..) => false,
        _ => signature_of(system, expr).is_none_or(|signature| {
            let parts = visit::parts(expr);
            signature.is_result_known(&|place| parts.get(place).is_some_and(|part| says(part)))
        }),
    }
}

/// Returns the address of `expr`, which distinguishes it from equal expressions.
pub(super) fn address_of(expr: &Expr) -> usize {
    std::ptr::from_ref(expr).addr()
}

/// The expressions that must be printed with their types.
pub(super) struct Typed<'a> {
    system: &'a System,
    pub places: BTreeSet<usize>,
}

impl<'a> Typed<'a> {
    /// Finds the subexpressions of `all` that must be printed with their types. Each expression in
    /// `all` is paired with whether the context determines its type.
    pub fn find_in<'e>(
        system: &'a System,
        all: impl IntoIterator<Item = (&'e Expr, bool)>,
    ) -> Self {
        let mut typed = Self { system, places: BTreeSet::new() };
        for (expr, checked) in all {
            typed.visit_expr(expr, checked);
        }
        typed
    }

    /// Records the parts of `expr` that need a type annotation. `checked` says whether the context
    /// determines the type of `expr`.
    fn visit_expr(&mut self, expr: &Expr, checked: bool) {
        let checked =
            checked || !can_infer_type(self.system, expr) && self.places.insert(address_of(expr));
        match &expr.kind {
            ExprKind::Let(_, value, body) | ExprKind::Each(_, value, body) => {
                self.visit_expr(value, false);
                self.visit_expr(body, checked);
            }
            ExprKind::Case(value, arms) => {
                self.visit_expr(value, false);
                let says = arms.iter().position(|(_, arm)| can_infer_type(self.system, arm));
                for (place, (_, arm)) in arms.iter().enumerate() {
                    self.visit_expr(arm, checked || says != Some(place));
                }
            }
            ExprKind::Fold(fold) => {
                self.visit_expr(&fold.list, false);
                self.visit_expr(&fold.start, checked);
                self.visit_expr(&fold.step, checked || fold.kind != FoldKind::Writing);
            }
            ExprKind::Lambda(_, body) => self.visit_expr(body, true),
            ExprKind::Unary(Unary::Field(_), record) => self.visit_expr(record, false),
            _ => self.visit_operands(expr, checked),
        }
    }

    /// Visits the operands of `expr` in the order in which its signature determines their types.
    fn visit_operands(&mut self, expr: &Expr, checked: bool) {
        let Some(signature) = signature_of(self.system, expr) else { return };
        let parts = visit::parts(expr);
        let mut known = Known::new();
        if checked {
            match_type(&signature.result, &expr.ty, &mut known);
        }
        let mut done = Done::default();
        let system = self.system;
        let says = |place: usize| parts.get(place).is_some_and(|part| can_infer_type(system, part));
        while let Some((place, ty)) = signature.next_part_to_type(&known, &done, &says) {
            done.add(place);
            if let (Some(part), Some(wanted)) = (parts.get(place), signature.parts.get(place)) {
                self.visit_expr(part, ty.is_some());
                match_type(wanted, &part.ty, &mut known);
            }
        }
    }
}

/// Returns the top-level expressions of `action`, each with whether the context determines its
/// type.
pub(super) fn action_exprs(action: &Action) -> Vec<(&Expr, bool)> {
    let keys = action.key.iter().map(|(_, value)| value);
    let mut found: Vec<_> = action.guard.iter().chain(keys).map(|expr| (expr, true)).collect();
    visit::each_stmt(&action.body, &mut |stmt| {
        let checked =
            !matches!(stmt.kind, StmtKind::Let(..) | StmtKind::For(..) | StmtKind::Case(..));
        found.extend(visit::exprs(stmt).into_iter().map(|expr| (expr, checked)));
    });
    found
}

/// Returns the placement and the initial values of `machine`, each marked as having a type that the
/// context determines.
pub(super) fn machine_exprs(machine: &Machine) -> Vec<(&Expr, bool)> {
    let inits = machine.vars.iter().filter_map(|var| var.init.as_ref());
    std::iter::once(&machine.placement).chain(inits).map(|expr| (expr, true)).collect()
}

/// Returns the body of `function`, marked as having a type that the context determines.
pub(super) fn function_exprs(function: &Function) -> Vec<(&Expr, bool)> {
    vec![(&function.body, true)]
}
