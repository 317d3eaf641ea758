//! Closure conversion: turns parts of the program into spawned machines and functions of the
//! system.
//!
//! The values of their free variables become arguments if they are known only at run time; other
//! values are fixed in the code. Two parts with the same text and the same fixed values share one
//! machine or function. [`Lowering::text`] computes this text. It also distinguishes the classes of
//! one machine, so that a class that is written twice is one node.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use evc_hir::{self as hir, Pat, PatKind, StateKind};
use evc_ir::{Expr, ExprKind, LocalId, Ty, VarId, visit};
use smol_str::SmolStr;

use crate::Lowering;
use crate::program::value::{Bound, ClassValue, Closure, Env, Operator, OperatorKind, Value};

/// The receiver of the captured values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    /// A machine at the same location.
    Machine,
    /// A machine that simulates another location.
    Elsewhere,
    /// A function, which has no location.
    Function,
}

/// The arguments of a separate machine or function.
#[derive(Debug)]
pub(crate) struct Capture {
    target: Target,
    /// The name of each argument, and its value at the place of creation.
    pub args: Vec<(SmolStr, Expr)>,
    /// For each argument, the variable that it belongs to, and its position in this variable.
    places: Vec<Place>,
    /// The place of the value that is captured next.
    place: Place,
}

/// A component of a variable's value.
type Place = (Option<hir::LocalId>, Vec<usize>);

/// The maximum size of an expression over parameters and literals that is computed again instead of
/// being passed.
const REPEATED_MAX: usize = 8;

impl Capture {
    pub fn new(target: Target) -> Self {
        Self { target, args: Vec::new(), places: Vec::new(), place: Place::default() }
    }

    /// The expression for a captured value inside the new part.
    pub fn expr(&mut self, name: &str, expr: Expr) -> Expr {
        if self.is_fixed(&expr) {
            return expr;
        }
        let ty = expr.ty.clone();
        let span = expr.span;
        // Equal literals in two variables may differ in other machines of the same kind.
        let mut all = self.args.iter().zip(&self.places);
        let known = all.position(|((_, arg), place)| {
            arg.is_same(&expr) && (!expr.is_literal() || *place == self.place)
        });
        let place = known.unwrap_or_else(|| {
            self.args.push((name.into(), expr));
            self.places.push(self.place.clone());
            self.args.len() - 1
        }) as u32;
        let kind = match self.target {
            Target::Machine | Target::Elsewhere => ExprKind::When(VarId(place)),
            Target::Function => ExprKind::Local(LocalId(place)),
        };
        Expr::new(kind, ty, span)
    }

    /// The name by which other versions know each argument: the name of its variable, with the
    /// argument's position in the variable.
    pub fn part_names(&self) -> impl Iterator<Item = SmolStr> {
        self.args.iter().zip(&self.places).map(|((name, _), (_, position))| {
            position.iter().fold(name.to_string(), |name, index| format!("{name}.{index}")).into()
        })
    }

    /// Whether an expression has the same value inside the new part.
    fn is_fixed(&self, expr: &Expr) -> bool {
        let mut size = 0;
        let mut fixed = !expr.may_fault();
        visit::each(expr, &mut |part| {
            size += 1;
            fixed &= match part.kind {
                ExprKind::SelfLoc => self.target == Target::Machine,
                ExprKind::Unit
                | ExprKind::Param(_)
                | ExprKind::Tuple(_)
                | ExprKind::List(_)
                | ExprKind::Bag(_)
                | ExprKind::Inl(_)
                | ExprKind::Inr(_)
                | ExprKind::Data(..) => true,
                // Literals are arguments, so that one kind of machine serves all places that spawn
                // it.
                _ => part.is_literal() && self.target == Target::Function,
            };
        });
        fixed && size <= REPEATED_MAX
    }
}

impl<'a> Lowering<'a> {
    /// The environment of an expression inside a separate machine or function.
    pub(crate) fn capture(
        &mut self,
        code: &'a hir::Expr,
        env: &Env<'a>,
        capture: &mut Capture,
    ) -> Env<'a> {
        let mut inside = env.without_locals();
        for id in self.free(code).iter() {
            let Some(bound) = env.local(*id).cloned() else { continue };
            capture.place = (Some(*id), Vec::new());
            let bound = match bound {
                Bound::Value(value) => {
                    Bound::Value(self.capture_value(&self.hir[*id].name, value, capture))
                }
                Bound::General(code, env) => {
                    Bound::General(code, self.capture(code, &env, capture))
                }
                Bound::Recursive(code, env) => {
                    Bound::Recursive(code, self.capture(code, &env, capture))
                }
            };
            inside.bind(*id, bound);
        }
        inside
    }

    fn capture_value(
        &mut self,
        name: &SmolStr,
        value: Value<'a>,
        capture: &mut Capture,
    ) -> Value<'a> {
        let all = |this: &mut Self, values: Vec<Value<'a>>, capture: &mut Capture| {
            let each = |(index, value)| {
                capture.place.1.push(index);
                let value = this.capture_value(name, value, capture);
                capture.place.1.pop();
                value
            };
            values.into_iter().enumerate().map(each).collect::<Vec<_>>()
        };
        match value {
            // A record becomes its fields, so that one kind of machine serves all places that spawn
            // it, and a message can find a machine by a field.
            Value::Dynamic(record)
                if record.ty.fields().is_some()
                    && (matches!(record.kind, ExprKind::Tuple(_))
                        || record.is_path() && capture.target != Target::Function) =>
            {
                let ty = record.ty.clone();
                let parts = self.fields_of_path(record);
                self.capture_value(name, Value::Record(ty, parts), capture)
            }
            Value::Record(ty, parts) => {
                let fields = ty.fields().expect("it is the type of a record");
                let field = |(index, (field, part))| {
                    capture.place.1.push(index);
                    let part = self.capture_value(field, part, capture);
                    capture.place.1.pop();
                    part
                };
                let parts = fields.iter().zip(parts).enumerate().map(field).collect();
                Value::Record(ty, parts)
            }
            Value::Dynamic(Expr { kind: ExprKind::Tuple(parts), .. }) => {
                let parts = parts.into_iter().map(Value::Dynamic).collect();
                Value::Tuple(all(self, parts, capture))
            }
            Value::Dynamic(expr) => Value::Dynamic(capture.expr(name, expr)),
            Value::Tuple(parts) => Value::Tuple(all(self, parts, capture)),
            Value::List(parts) => Value::List(all(self, parts, capture)),
            Value::Closure(closure) => {
                let Closure { code, env } = &*closure;
                Value::Closure(Closure { code, env: self.capture(code, env, capture) }.into())
            }
            Value::Operator(operator, args) => {
                let mut operator = (*operator).clone();
                if let OperatorKind::Function(_, around) = &mut operator.kind {
                    let inside = std::mem::take(around).into_iter();
                    *around = inside.map(|arg| capture.expr(name, arg)).collect();
                }
                Value::Operator(operator.into(), all(self, args, capture))
            }
            Value::Class(class) => Value::Class(self.capture_class(&class, capture).into()),
        }
    }

    /// A class inside a separate machine.
    pub(crate) fn capture_class(
        &mut self,
        class: &ClassValue<'a>,
        capture: &mut Capture,
    ) -> ClassValue<'a> {
        match class {
            ClassValue::Form(code, env) => ClassValue::Form(code, self.capture(code, env, capture)),
            ClassValue::Choice(code, env) => {
                ClassValue::Choice(code, self.capture(code, env, capture))
            }
            ClassValue::Recursive(closure, value) => {
                let code = closure.code;
                let env = self.capture(code, &closure.env, capture);
                let value = self.capture_value(&"value".into(), value.clone(), capture);
                ClassValue::Recursive(Closure { code, env }.into(), value)
            }
        }
    }

    /// The free variables of an expression.
    pub(crate) fn free(&mut self, code: &'a hir::Expr) -> Rc<[hir::LocalId]> {
        let place = std::ptr::from_ref(code) as usize;
        if let Some(free) = self.free.get(&place) {
            return free.clone();
        }
        let mut used = BTreeSet::new();
        let mut bound = BTreeSet::new();
        code.each(&mut |part| {
            if let hir::ExprKind::Local(id, _) = part.kind {
                used.insert(id);
            }
            each_bound(part, &mut |id| {
                bound.insert(id);
            });
        });
        let free: Rc<[_]> = used.difference(&bound).copied().collect();
        self.free.insert(place, free.clone());
        free
    }

    /// A text that is equal for equivalent classes.
    pub(crate) fn class_text(&mut self, class: &ClassValue<'a>) -> String {
        let mut out = String::new();
        match class {
            ClassValue::Form(code, env) if let hir::ExprKind::State(kind, ..) = &code.kind => {
                if *kind == StateKind::Memory {
                    out.push_str("before ");
                }
                out.push_str(&self.state_text(code, env));
            }
            ClassValue::Form(code, env) | ClassValue::Choice(code, env) => {
                self.text(code, env, &mut out);
                // Classes of different types may have the same text: `Output (\l. {})` has any
                // type.
                let ty = self.element_ty(code.ty, env);
                let _ = write!(out, ":{ty}");
            }
            ClassValue::Recursive(closure, value) => {
                self.text(closure.code, &closure.env, &mut out);
                out.push('!');
                self.value_text(value, &mut out);
            }
        }
        out
    }

    /// The text of a state with its transitions, whether a class observes it before or after
    /// events.
    pub(crate) fn state_text(&mut self, code: &'a hir::Expr, env: &Env<'a>) -> String {
        let mut out = "state(".to_owned();
        let mut texts = Texts { lowering: self, env, names: BTreeMap::new() };
        code.each_child(&mut |child| texts.expr(child, &mut out));
        let ty = self.element_ty(code.ty, env);
        let _ = write!(out, "):{ty}");
        out
    }

    /// A text that is equal for equivalent expressions. It depends on the values of free variables,
    /// but not on names and source locations.
    pub(crate) fn text(&mut self, code: &'a hir::Expr, env: &Env<'a>, out: &mut String) {
        Texts { lowering: self, env, names: BTreeMap::new() }.expr(code, out);
    }

    fn value_text(&mut self, value: &Value<'a>, out: &mut String) {
        match value {
            Value::Dynamic(expr) => expr_text(expr, out),
            Value::Tuple(parts) | Value::Record(_, parts) | Value::List(parts) => {
                if let Value::Record(ty, _) = value {
                    let _ = write!(out, "{ty}");
                }
                out.push('(');
                parts.iter().for_each(|part| self.value_text(part, out));
                out.push(')');
            }
            Value::Closure(closure) => self.text(closure.code, &closure.env, out),
            Value::Operator(operator, args) => {
                let Operator { kind, ty, env, .. } = &**operator;
                let ty = self.ty(*ty, env);
                let _ = write!(out, "{kind:?}:{ty}(");
                args.iter().for_each(|arg| self.value_text(arg, out));
                out.push(')');
            }
            Value::Class(class) => out.push_str(&self.class_text(class)),
        }
    }
}

/// Appends a run-time expression without its source locations.
pub(crate) fn expr_text(expr: &Expr, out: &mut String) {
    match visit::parts(expr)[..] {
        [] => {
            let _ = write!(out, "{:?}:{} ", expr.kind, expr.ty);
        }
        ref parts => {
            let _ = write!(out, "{}:{}(", variant(&expr.kind), expr.ty);
            match &expr.kind {
                ExprKind::Unary(op, _) => {
                    let _ = write!(out, "{op:?}");
                }
                ExprKind::Binary(op, ..) => {
                    let _ = write!(out, "{op:?}");
                }
                ExprKind::Primitive(primitive, _) => {
                    let _ = write!(out, "{primitive:?}");
                }
                ExprKind::Invoke(id, _) => {
                    let _ = write!(out, "{id:?}");
                }
                ExprKind::Data(name, _) => out.push_str(name),
                ExprKind::Message(id, _, signed) => {
                    let _ = write!(out, "{id:?}{signed}");
                }
                _ => {}
            }
            visit::patterns(expr).into_iter().for_each(|pat| {
                let _ = write!(out, "{pat:?}");
            });
            parts.iter().for_each(|part| expr_text(part, out));
            out.push(')');
        }
    }
}

/// A character that identifies the variant of a value. Short, because there are many of these
/// texts.
fn variant<T>(value: &T) -> char {
    struct Number(u32);
    impl Hasher for Number {
        fn write(&mut self, bytes: &[u8]) {
            bytes.iter().for_each(|byte| self.0 += u32::from(*byte));
        }
        fn finish(&self) -> u64 {
            self.0.into()
        }
    }
    let mut number = Number(u32::from('A'));
    std::mem::discriminant(value).hash(&mut number);
    char::from_u32(number.0).unwrap_or('?')
}

/// Calls `f` on the variables that an expression binds.
fn each_bound(expr: &hir::Expr, f: &mut dyn FnMut(hir::LocalId)) {
    match &expr.kind {
        hir::ExprKind::Lambda(pat, _)
        | hir::ExprKind::Let(pat, ..)
        | hir::ExprKind::ClassRec(pat, ..) => pat.each_variable(f),
        hir::ExprKind::Case(_, arms) => arms.iter().for_each(|(pat, _)| pat.each_variable(f)),
        hir::ExprKind::LetRec(id, ..) => f(*id),
        hir::ExprKind::Quantified(_, ids, _) => ids.iter().for_each(|id| f(*id)),
        _ => {}
    }
}

/// Writes the text of one expression.
struct Texts<'l, 'a> {
    lowering: &'l mut Lowering<'a>,
    env: &'l Env<'a>,
    /// The variables bound inside, numbered in the order in which they occur.
    names: BTreeMap<hir::LocalId, usize>,
}

impl<'a> Texts<'_, 'a> {
    fn expr(&mut self, expr: &'a hir::Expr, out: &mut String) {
        let mut bound = Vec::new();
        each_bound(expr, &mut |id| bound.push(id));
        for id in bound {
            let next = self.names.len();
            self.names.entry(id).or_insert(next);
        }
        match &expr.kind {
            hir::ExprKind::Local(id, args) => self.local(*id, args, out),
            hir::ExprKind::Global(id, args) => {
                let _ = write!(out, "g{}", id.0);
                self.types(args, out);
            }
            hir::ExprKind::Constant(id, args) => {
                let _ = write!(out, "c{}", id.0);
                self.types(args, out);
            }
            kind => {
                out.push(variant(kind));
                self.payload(expr, out);
            }
        }
        out.push('(');
        expr.each_child(&mut |child| self.expr(child, out));
        out.push(')');
    }

    fn local(&mut self, id: hir::LocalId, args: &[evc_hir::ty::TyId], out: &mut String) {
        if let Some(name) = self.names.get(&id) {
            let _ = write!(out, "b{name}");
            return;
        }
        match self.env.local(id) {
            Some(Bound::Value(value)) => self.lowering.value_text(value, out),
            Some(Bound::General(code, env)) => self.lowering.text(code, env, out),
            Some(Bound::Recursive(code, env)) => {
                out.push_str("rec");
                self.lowering.text(code, env, out);
            }
            None => {
                let _ = write!(out, "l{}", id.0);
            }
        }
        self.types(args, out);
    }

    fn types(&mut self, args: &[evc_hir::ty::TyId], out: &mut String) {
        for arg in args {
            let ty = self.lowering.ty(*arg, self.env);
            let _ = write!(out, "<{ty}>");
        }
    }

    /// Appends what distinguishes an expression besides its parts. This may include its type.
    fn payload(&mut self, expr: &'a hir::Expr, out: &mut String) {
        match &expr.kind {
            hir::ExprKind::Int(_)
            | hir::ExprKind::Real(_)
            | hir::ExprKind::Bool(_)
            | hir::ExprKind::Str(_)
            | hir::ExprKind::Tok(_)
            | hir::ExprKind::Param(_)
            | hir::ExprKind::Component(..) => {
                let _ = write!(out, "{:?}", expr.kind);
            }
            hir::ExprKind::Null => {
                let ty = self.lowering.element_ty(expr.ty, self.env);
                let _ = write!(out, "{ty}");
            }
            hir::ExprKind::Builtin(_) | hir::ExprKind::Data(..) => {
                let ty: Ty = self.lowering.ty(expr.ty, self.env);
                let _ = write!(out, "{:?}:{ty}", expr.kind);
            }
            hir::ExprKind::Access(_, field) => {
                let _ = write!(out, "{field} ");
            }
            hir::ExprKind::Update(_, fields) => {
                out.extend(fields.iter().flat_map(|(field, _)| [field, " "]));
            }
            hir::ExprKind::Record(_)
            | hir::ExprKind::Elements(_)
            | hir::ExprKind::List(_)
            | hir::ExprKind::Bag(_)
            | hir::ExprKind::State(..) => {
                let ty: Ty = self.lowering.ty(expr.ty, self.env);
                let _ = write!(out, "{ty}");
                if let hir::ExprKind::State(kind, ..) = &expr.kind {
                    let _ = write!(out, "{kind:?}");
                }
            }
            hir::ExprKind::Operation(_, operation) => {
                let _ = write!(out, "{operation:?}");
            }
            hir::ExprKind::Form(form, _) => {
                let _ = write!(out, "{form:?}");
            }
            hir::ExprKind::Msg(id, _) => {
                let _ = write!(out, "{id:?}");
            }
            hir::ExprKind::Compose(_, _, prior) => {
                let _ = write!(out, "{}", prior.is_some());
            }
            hir::ExprKind::Lambda(pat, _)
            | hir::ExprKind::Let(pat, ..)
            | hir::ExprKind::ClassRec(pat, ..) => self.pat(pat, out),
            hir::ExprKind::Case(_, arms) => arms.iter().for_each(|(pat, _)| self.pat(pat, out)),
            _ => {}
        }
    }

    fn pat(&mut self, pat: &Pat, out: &mut String) {
        match &pat.kind {
            PatKind::Var(id) => {
                let ty = self.lowering.ty(pat.ty, self.env);
                let _ = write!(out, "b{}:{ty}", self.names.get(id).copied().unwrap_or_default());
            }
            PatKind::Tuple(parts) => {
                out.push('(');
                parts.iter().for_each(|part| self.pat(part, out));
                out.push(')');
            }
            PatKind::Record(fields) => {
                for (field, part) in fields {
                    let _ = write!(out, "{{{field} ");
                    self.pat(part, out);
                    out.push('}');
                }
            }
            PatKind::Inl(inner) | PatKind::Inr(inner) | PatKind::Constructor(_, _, inner) => {
                out.push(variant(&pat.kind));
                if let PatKind::Constructor(_, index, _) = pat.kind {
                    let _ = write!(out, "{index}");
                }
                self.pat(inner, out);
            }
            PatKind::Cons(head, tail) => {
                self.pat(head, out);
                out.push('.');
                self.pat(tail, out);
            }
            kind => {
                let _ = write!(out, "{kind:?}");
            }
        }
    }
}
