//! Keys for sharing: two classes, functions or spawned machines with equal keys are lowered once.
//!
//! A key is a copy of the tree, and its equality is derived. The copy loses only what this file
//! erases: spans, the ids of variables, and types that the rest determines. So any form or field
//! that is added to the tree becomes part of each key automatically.

#![deny(clippy::wildcard_enum_match_arm)]

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_base::{FileId, Span};
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{
    self as hir, ExprKind, FunctionName, LocalId, PatKind, SelfReference, StateKind, literal,
};
use evc_ir::{self as ir, Ty, visit};
use smol_str::SmolStr;

use crate::Lowering;
use crate::program::value::{Bound, ClassValue, Closure, Env, Operator, OperatorKind, Value};

/// The span that replaces all spans in a key.
const NOWHERE: Span = Span { file: FileId(0), start: 0, end: 0 };

/// The id that replaces all free variables in a key.
const FREE: LocalId = LocalId(u32::MAX);

/// The key of a function of the system.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct FunctionKey {
    /// Its name, if only this definition may use it.
    pub definition: Option<FunctionName>,
    /// Its name, if it calls itself. The same code under another name has no tail calls.
    pub itself: Option<FunctionName>,
    /// Its type. The code does not determine the type of a parameter that the function ignores.
    pub ty: Ty,
    pub code: Code,
    /// The location for which it signs.
    pub own: Option<RunTime>,
}

/// The key of a spawned machine.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct MachineKey {
    pub class: NodeKey,
    /// The type of the values that it yields, unless it sends them.
    pub yields: Option<Ty>,
    /// Whether it produces nothing at its first event.
    pub skips: bool,
    /// The location for which it signs.
    pub own: Option<RunTime>,
}

/// The key of a node in the graph of classes.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct NodeKey {
    /// The declaration that contains the class, if only this declaration may use the node.
    declaration: Option<Declaration>,
    class: ClassNumber,
}

/// The id of an interned [`Class`]. Equal classes have the same id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct ClassNumber(usize);

/// The interned classes of all keys (hash consing). Without interning, the key of each handler of a
/// process would contain a copy of the memory, and so of all handlers.
#[derive(Debug, Default)]
pub(crate) struct Classes<'a> {
    numbers: BTreeMap<Class, ClassNumber>,
    /// The ids of the classes that variables are bound to, by address. Each entry keeps its class
    /// alive, so that the address is not reused.
    values: BTreeMap<usize, (ClassNumber, Rc<ClassValue<'a>>)>,
}

impl Classes<'_> {
    fn intern(&mut self, class: Class) -> ClassNumber {
        let next = ClassNumber(self.numbers.len());
        *self.numbers.entry(class).or_insert(next)
    }
}

/// A declaration, identified by its include and its name. The three classes of a process share one
/// declaration.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Declaration(Option<hir::IncludeId>, SmolStr);

/// An expression with the values of its free variables.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Code {
    /// The declaration whose value it is, if sharing between declarations is off. An argument that
    /// is written in place has none, so that `Count (a'base)` in a claim is the same class as in
    /// the program.
    declaration: Option<Declaration>,
    tree: hir::Expr,
    /// The types that the tree does not determine, in the order of the tree.
    types: Vec<Ty>,
    /// The value of each occurrence of a free variable, in the order of the tree.
    free: Vec<Binding>,
}

/// The value of a free variable.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Binding {
    Value(Static),
    /// A polymorphic definition. The variable is included if the pattern binds only a part of the
    /// value to it.
    General(Code, Option<LocalId>),
    Recursive(Code),
    /// A reference to a local recursive function from its own body.
    Itself(LocalId),
}

/// The key of a [`Value`].
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Static {
    Dynamic(RunTime),
    Tuple(Vec<Static>),
    Record(Ty, Vec<Static>),
    List(Vec<Static>),
    Closure(Code),
    Operator(OperatorKind, Ty, Vec<Static>),
    Class(ClassNumber),
}

/// The key of a [`ClassValue`].
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Class {
    /// A state with its operands, and the type of its values. The operands end with those of the
    /// reset if the state is volatile.
    State {
        kind: StateKind,
        is_volatile: bool,
        operands: Vec<Code>,
        ty: Ty,
    },
    /// Another class, with the type of its values: `Output (\l. {})` can have any type.
    Other(Code, Ty),
    Recursive(Code, Static),
}

/// A run-time expression with its spans erased.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RunTime(ir::Expr);

impl RunTime {
    /// Copies `expr`, and erases its spans and origins.
    pub fn from_expr(expr: &ir::Expr) -> Self {
        let mut expr = expr.clone();
        visit::each_subexpr_mut(&mut expr, &mut |part| {
            part.span = NOWHERE;
            part.origin = ir::Origin::Derived;
        });
        Self(expr)
    }

    /// Returns the expression with `span` as its outermost span.
    pub fn to_expr_at(&self, span: Span) -> ir::Expr {
        ir::Expr { span, ..self.0.clone() }
    }
}

/// Returns whether the class `code` may need a state variable. Such a class is shared across
/// declarations: specifications repeat it, as in a `State` and its `Memory`, and their proofs need
/// one variable for all copies.
fn may_need_variable(code: &hir::Expr) -> bool {
    matches!(
        code.kind,
        ExprKind::State(..)
            | ExprKind::Compose(_, _, Some(_))
            | ExprKind::Form(..)
            | ExprKind::Until(..)
            | ExprKind::Default(..)
            | ExprKind::Otherwise(..)
            | ExprKind::Delegate(..)
            | ExprKind::Simulated(..)
    )
}

impl<'a> Lowering<'a> {
    /// The key of the node for a class.
    pub(crate) fn node_key(&mut self, class: &ClassValue<'a>) -> NodeKey {
        let (code, env) = class.code();
        // The class of a message belongs to no declaration.
        let is_common = matches!(code.kind, ExprKind::Component(..)) || may_need_variable(code);
        let declaration = if is_common { None } else { self.declaration_key(env.owner) };
        NodeKey { declaration, class: self.class_key(class) }
    }

    /// Returns the key of the variable behind the `State` or `Memory` expression `code`. Both use
    /// the key of the `State`.
    pub(crate) fn state_key(&mut self, code: &'a hir::Expr, env: &Env<'a>) -> NodeKey {
        let class = self.state_class_key(StateKind::State, code, env);
        NodeKey { declaration: None, class: self.classes.intern(class) }
    }

    /// The key of an expression in an environment.
    pub(crate) fn code_key(&mut self, code: &'a hir::Expr, env: &Env<'a>) -> Code {
        let hir = self.hir;
        let is_whole =
            |id: &hir::DefId| std::ptr::eq(hir[*id].body.strip_lambdas().0, code.strip_lambdas().0);
        let declaration =
            self.declaration_key(env.owner.filter(is_whole).filter(|_| !may_need_variable(code)));
        let mut tree = code.clone();
        let mut eraser = Eraser {
            lowering: self,
            env,
            numbers: BTreeMap::new(),
            types: Vec::new(),
            free: Vec::new(),
        };
        tree.for_each_subexpr_mut(&mut |part| eraser.erase_expr_node(part));
        Code { declaration, tree, types: eraser.types, free: eraser.free }
    }

    /// Returns the declaration of the definition `id` for use in a key, or `None` if declarations
    /// may share code.
    fn declaration_key(&self, id: Option<hir::DefId>) -> Option<Declaration> {
        if self.passes.merge {
            return None;
        }
        let def = &self.hir[id?];
        Some(Declaration(def.include, def.declared_name().into()))
    }

    /// Interns the key of `class`, and returns its id.
    fn class_key(&mut self, class: &ClassValue<'a>) -> ClassNumber {
        if let Some((number, _)) = self.classes.values.get(&std::ptr::from_ref(class).addr()) {
            return *number;
        }
        let class = match class {
            ClassValue::Form(code, env) if let ExprKind::State(kind, ..) = code.kind => {
                self.state_class_key(kind, code, env)
            }
            ClassValue::Form(code, env) | ClassValue::Choice(code, env) => {
                Class::Other(self.code_key(code, env), self.element_ty(code.ty, env))
            }
            ClassValue::Recursive(closure, value) => {
                Class::Recursive(self.closure_key(closure), self.value_key(value))
            }
        };
        self.classes.intern(class)
    }

    /// Returns the key of the state expression `code`, taken as a class of the given `kind`.
    fn state_class_key(&mut self, kind: StateKind, code: &'a hir::Expr, env: &Env<'a>) -> Class {
        let mut operands = Vec::new();
        code.for_each_child(&mut |operand| operands.push(self.code_key(operand, env)));
        let is_volatile = matches!(code.kind, ExprKind::State(.., Some(_)));
        Class::State { kind, is_volatile, operands, ty: self.element_ty(code.ty, env) }
    }

    fn closure_key(&mut self, Closure { code, env }: &Closure<'a>) -> Code {
        self.code_key(code, env)
    }

    fn value_keys(&mut self, values: &[Value<'a>]) -> Vec<Static> {
        values.iter().map(|value| self.value_key(value)).collect()
    }

    fn value_key(&mut self, value: &Value<'a>) -> Static {
        match value {
            Value::Dynamic(expr) => Static::Dynamic(RunTime::from_expr(expr)),
            Value::Tuple(parts) => Static::Tuple(self.value_keys(parts)),
            Value::Record(ty, parts) => Static::Record(ty.clone(), self.value_keys(parts)),
            Value::List(parts) => Static::List(self.value_keys(parts)),
            Value::Closure(closure) => Static::Closure(self.closure_key(closure)),
            Value::Operator(operator, args) => {
                // The definition has the same meaning as the function that `kind` names.
                let Operator { kind, ty, env, definition: _ } = &**operator;
                Static::Operator(kind.clone(), self.lower_type(*ty, env), self.value_keys(args))
            }
            Value::Class(class) => {
                let number = self.class_key(class);
                self.classes.values.insert(Rc::as_ptr(class).addr(), (number, class.clone()));
                Static::Class(number)
            }
        }
    }
}

/// Turns the copy of an expression into the tree of a [`Code`].
struct Eraser<'l, 'a> {
    lowering: &'l mut Lowering<'a>,
    env: &'l Env<'a>,
    /// The variables bound inside, numbered in the order in which they occur.
    numbers: BTreeMap<LocalId, LocalId>,
    types: Vec<Ty>,
    free: Vec<Binding>,
}

impl Eraser<'_, '_> {
    /// Erases the span, type and variable ids of one expression node, but not those of its
    /// subexpressions.
    fn erase_expr_node(&mut self, hir::Expr { kind, ty, span }: &mut hir::Expr) {
        *span = NOWHERE;
        let ty = std::mem::replace(ty, TyId::ERASED);
        match kind {
            ExprKind::Local(id, instances) => {
                self.renumber_use(id);
                for instance in instances.iter_mut() {
                    self.erase_and_record_type(instance);
                }
            }
            ExprKind::Global(_, instances) | ExprKind::Constant(_, instances) => {
                for instance in instances.iter_mut() {
                    self.erase_and_record_type(instance);
                }
            }
            ExprKind::Type(argument) => self.erase_and_record_type(argument),
            ExprKind::Lambda(pat, _) | ExprKind::Let(pat, _, _) | ExprKind::ClassRec(pat, _, _) => {
                pat.for_each_subpattern_mut(&mut |part| self.erase_pattern_node(part));
            }
            ExprKind::Case(_, arms) => {
                for (pat, _) in arms.iter_mut() {
                    pat.for_each_subpattern_mut(&mut |part| self.erase_pattern_node(part))
                }
            }
            ExprKind::LetRec(id, _, _) => self.renumber_binder(id),
            ExprKind::Quantified(_, ids, _) => {
                for id in ids.iter_mut() {
                    self.renumber_binder(id);
                }
            }
            ExprKind::Compose(_, _, Some(SelfReference { default: _, span })) => *span = NOWHERE,
            // The operands of these forms do not determine their types.
            ExprKind::Builtin(_)
            | ExprKind::Data(..)
            | ExprKind::Abstract(..)
            | ExprKind::Record(_)
            | ExprKind::Elements(_)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::State(..)
            | ExprKind::Null
            | ExprKind::Any(_) => self.record_type(ty),
            ExprKind::Param(_)
            | ExprKind::Component(..)
            | ExprKind::Operation(..)
            | literal!()
            | ExprKind::Tuple(_)
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | ExprKind::Member(..)
            | ExprKind::ToBag(_)
            | ExprKind::ToInt(_)
            | ExprKind::Apply(..)
            | ExprKind::If(..)
            | ExprKind::Compose(_, _, None)
            | ExprKind::ComposeBags(..)
            | ExprKind::Parallel(..)
            | ExprKind::At(..)
            | ExprKind::Delegate(..)
            | ExprKind::Until(..)
            | ExprKind::Default(..)
            | ExprKind::Otherwise(..)
            | ExprKind::Form(..)
            | ExprKind::Simulated(..)
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Holds(_)
            | ExprKind::Logic(..)
            | ExprKind::Observes(..)
            | ExprKind::Error => {}
        }
    }

    /// Erases the span, type and variable id of one pattern node, but not those of its subpatterns.
    fn erase_pattern_node(&mut self, hir::Pat { kind, ty, span }: &mut hir::Pat) {
        *span = NOWHERE;
        let ty = std::mem::replace(ty, TyId::ERASED);
        if let PatKind::Var(id) = kind {
            self.renumber_binder(id);
            self.record_type(ty);
        }
    }

    /// Renumbers a variable where it is bound.
    fn renumber_binder(&mut self, id: &mut LocalId) {
        let next = LocalId(self.numbers.len() as u32);
        *id = *self.numbers.entry(*id).or_insert(next);
    }

    /// Renumbers a use of the variable `id`. If the variable is free, its value is added to the
    /// key.
    fn renumber_use(&mut self, id: &mut LocalId) {
        if let Some(number) = self.numbers.get(id) {
            *id = *number;
            return;
        }
        self.free.push(match self.env.lookup_local(*id) {
            Some(Bound::Value(value)) => Binding::Value(self.lowering.value_key(value)),
            Some(Bound::General(pat, code, env)) => {
                let is_part = !matches!(pat.kind, hir::PatKind::Var(_));
                Binding::General(self.lowering.code_key(code, env), is_part.then_some(*id))
            }
            Some(Bound::Recursive(code, env)) => {
                Binding::Recursive(self.lowering.code_key(code, env))
            }
            None => Binding::Itself(*id),
        });
        *id = FREE;
    }

    /// Erases `ty` from the tree and records its IR type instead, because equal types may have
    /// different ids.
    fn erase_and_record_type(&mut self, ty: &mut TyId) {
        self.record_type(std::mem::replace(ty, TyId::ERASED));
    }

    /// Adds the IR type of `ty` to the key. All classes have the same IR type, so a class also adds
    /// its element type.
    fn record_type(&mut self, ty: TyId) {
        self.types.push(self.lowering.lower_type(ty, self.env));
        if let View::Con(Con::Class, _) = self.lowering.hir.types.view(ty) {
            self.types.push(self.lowering.element_ty(ty, self.env));
        }
    }
}
