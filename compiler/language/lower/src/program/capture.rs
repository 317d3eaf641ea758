//! Closure conversion: turns parts of the program into spawned machines and functions of the
//! system.
//!
//! The values of their free variables become arguments if they are known only at run time; other
//! values are fixed in the code. Two parts with the same [key](super::key) share one machine or
//! function.

use std::rc::Rc;

use evc_hir as hir;
use evc_ir::hints::{Access, Captured, CapturedValue};
use evc_ir::{Expr, ExprKind, LocalId, VarId, visit};
use smol_str::SmolStr;

use crate::Lowering;
use crate::program::value::{Bound, ClassValue, Closure, Env, OperatorKind, Value};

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
    /// For each argument, the source variable that it comes from, and its position in that
    /// variable's value.
    places: Vec<Place>,
    /// The variable and position of the value that is captured next.
    place: Place,
    /// For a machine, all captured values, including those that need no argument.
    pub captured: Vec<Captured>,
    /// The access path from the class to the value that is captured next.
    path: Vec<Access>,
}

/// A source variable, with the indices that lead to one component of its value.
type Place = (Option<hir::LocalId>, Vec<usize>);

/// The maximum size of an expression over parameters and literals that is computed again instead of
/// being passed.
const REPEATED_MAX: usize = 8;

impl Capture {
    pub fn new(target: Target) -> Self {
        Self {
            target,
            args: Vec::new(),
            places: Vec::new(),
            place: Place::default(),
            captured: Vec::new(),
            path: Vec::new(),
        }
    }

    /// Captures `expr` as an argument called `name`, and returns the expression that reads it
    /// inside the new machine or function. A small constant expression is returned unchanged.
    pub fn capture_expr(&mut self, name: &str, expr: Expr) -> Expr {
        if self.can_be_copied_inside(&expr) {
            self.add_hint(|| CapturedValue::Fixed(expr.clone()));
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
        self.add_hint(|| CapturedValue::Argument(VarId(place)));
        let kind = match self.target {
            Target::Machine | Target::Elsewhere => ExprKind::When(VarId(place)),
            Target::Function => ExprKind::Local(LocalId(place)),
        };
        Expr::new(kind, ty, span)
    }

    /// Records how the spawned machine receives the value at the current access path.
    fn add_hint(&mut self, value: impl FnOnce() -> CapturedValue) {
        if self.target == Target::Machine && !self.path.is_empty() {
            self.captured.push(Captured { path: self.path.clone(), value: value() });
        }
    }

    /// Runs `capture` with `access` appended to the current access path.
    fn with_access<T>(&mut self, access: Access, capture: impl FnOnce(&mut Self) -> T) -> T {
        self.path.push(access);
        let inside = capture(self);
        self.path.pop();
        inside
    }

    /// Runs `capture` for component `index` of a value that has `count` components.
    fn with_component<T>(
        &mut self,
        index: usize,
        count: usize,
        capture: impl FnOnce(&mut Self) -> T,
    ) -> T {
        self.place.1.push(index);
        let inside =
            self.with_access(Access::Component { index, is_last: index + 1 == count }, capture);
        self.place.1.pop();
        inside
    }

    /// Returns the name by which other versions identify each argument: its variable's name
    /// followed by its position in the variable, as in `x.0.1`.
    pub fn part_names(&self) -> impl Iterator<Item = SmolStr> {
        self.args.iter().zip(&self.places).map(|((name, _), (_, position))| {
            position.iter().fold(name.to_string(), |name, index| format!("{name}.{index}")).into()
        })
    }

    /// Returns whether `expr` can be copied into the new machine or function instead of being
    /// passed: it is small, cannot fail, and has the same value there.
    fn can_be_copied_inside(&self, expr: &Expr) -> bool {
        let mut size = 0;
        let mut fixed = !expr.may_fault();
        visit::each_subexpr(expr, &mut |part| {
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
    /// Captures the free variables of `code`, and returns the environment in which `code` is
    /// evaluated inside the new machine or function.
    pub(crate) fn capture_env(
        &mut self,
        code: &'a hir::Expr,
        env: &Env<'a>,
        capture: &mut Capture,
    ) -> Env<'a> {
        let mut inside = env.without_locals();
        for id in self.cached_free_variables(code).iter() {
            let Some(bound) = env.lookup_local(*id).cloned() else { continue };
            capture.place = (Some(*id), Vec::new());
            let bound = capture.with_access(Access::Variable(id.0), |capture| match bound {
                Bound::Value(value) => {
                    Bound::Value(self.capture_value(&self.hir[*id].name, value, capture))
                }
                Bound::General(pat, code, env) => {
                    Bound::General(pat, code, self.capture_env(code, &env, capture))
                }
                Bound::Recursive(code, env) => {
                    Bound::Recursive(code, self.capture_env(code, &env, capture))
                }
            });
            inside.bind(*id, bound);
        }
        inside
    }

    /// Captures the run-time parts of `value`, and returns the value as it appears inside the new
    /// machine or function.
    fn capture_value(
        &mut self,
        name: &SmolStr,
        value: Value<'a>,
        capture: &mut Capture,
    ) -> Value<'a> {
        let all = |this: &mut Self, values: Vec<Value<'a>>, capture: &mut Capture| {
            let count = values.len();
            let each = |(index, value)| {
                capture.with_component(index, count, |capture| {
                    this.capture_value(name, value, capture)
                })
            };
            values.into_iter().enumerate().map(each).collect::<Vec<_>>()
        };
        match value {
            // A record becomes its fields, so that one kind of machine serves all places that spawn
            // it, and a message can find a machine by a field.
            Value::Dynamic(record)
                if record.ty.field_names().is_some()
                    && (matches!(record.kind, ExprKind::Tuple(_))
                        || record.is_path() && capture.target != Target::Function) =>
            {
                let ty = record.ty.clone();
                let parts = self.fields_of_path(record);
                self.capture_value(name, Value::Record(ty, parts), capture)
            }
            Value::Record(ty, parts) => {
                let fields = ty.field_names().expect("it is the type of a record");
                let field = |(index, (field, part))| {
                    let capture_field = |capture: &mut _| self.capture_value(field, part, capture);
                    capture.with_component(index, fields.len(), capture_field)
                };
                let parts = fields.iter().zip(parts).enumerate().map(field).collect();
                Value::Record(ty, parts)
            }
            Value::Dynamic(Expr { kind: ExprKind::Tuple(parts), .. }) => {
                let parts = parts.into_iter().map(Value::Dynamic).collect();
                Value::Tuple(all(self, parts, capture))
            }
            Value::Dynamic(expr) => Value::Dynamic(capture.capture_expr(name, expr)),
            Value::Tuple(parts) => Value::Tuple(all(self, parts, capture)),
            Value::List(parts) => Value::List(all(self, parts, capture)),
            Value::Closure(closure) => {
                let Closure { code, env } = &*closure;
                Value::Closure(Closure { code, env: self.capture_env(code, env, capture) }.into())
            }
            Value::Operator(operator, args) => capture.with_access(Access::Operand, |capture| {
                let mut operator = (*operator).clone();
                if let OperatorKind::Function(_, around) = &mut operator.kind {
                    let inside = std::mem::take(around).into_iter();
                    *around = inside.map(|arg| capture.capture_expr(name, arg)).collect();
                }
                Value::Operator(operator.into(), all(self, args, capture))
            }),
            Value::Class(class) => Value::Class(self.capture_class(&class, capture).into()),
        }
    }

    /// Captures the run-time values that `class` uses, and returns the class as it appears inside
    /// the new machine.
    pub(crate) fn capture_class(
        &mut self,
        class: &ClassValue<'a>,
        capture: &mut Capture,
    ) -> ClassValue<'a> {
        match class {
            ClassValue::Form(code, env) => {
                ClassValue::Form(code, self.capture_env(code, env, capture))
            }
            ClassValue::Choice(code, env) => {
                ClassValue::Choice(code, self.capture_env(code, env, capture))
            }
            ClassValue::Recursive(closure, value) => {
                let code = closure.code;
                let env = self.capture_env(code, &closure.env, capture);
                let value = self.capture_value(&"value".into(), value.clone(), capture);
                ClassValue::Recursive(Closure { code, env }.into(), value)
            }
        }
    }

    /// Returns the free variables of `code`, and caches them.
    pub(crate) fn cached_free_variables(&mut self, code: &'a hir::Expr) -> Rc<[hir::LocalId]> {
        let place = std::ptr::from_ref(code) as usize;
        if let Some(free) = self.free.get(&place) {
            return free.clone();
        }
        let free: Rc<[_]> = code.free_variables().into_iter().collect();
        self.free.insert(place, free.clone());
        free
    }
}
