//! The classes of a specification as a graph, read from the typed tree.
//!
//! Definitions of classes are unfolded until a combinator appears. Its operands that are not
//! classes, such as the transitions of a state, become pure functions whose first parameter is the
//! location.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_hir::ty::{Con, Scheme, TyId, View};
use evc_hir::{
    ClassForm, Component, DefId, DefKind, Expr, ExprKind, Hir, Local, LocalId, PatKind, StateKind,
    scope,
};
use evc_ir::MessageId;
use evc_lower::observe::Function;
use smol_str::SmolStr;

use crate::claim::{Translated, refuse};
use crate::same::substitution::{Environment, instance};

/// The maximum number of classes in a graph.
const NODES_MAX: usize = 5000;

/// The index of a class in its graph. It is greater than those of its inputs.
pub(super) type NodeId = usize;

/// The index of a pure function in its graph.
#[derive(Clone, Copy)]
pub(super) struct Pure(pub(super) usize);

/// The combinators, without their inputs.
pub(super) enum Form {
    Null,
    Base(MessageId),
    Verify(MessageId),
    Compose(Pure),
    /// A composition with `Prior(self)`, and the bag before its first value.
    Feedback {
        function: Pure,
        default: Option<Pure>,
    },
    ComposeBags(Pure),
    /// A state with a transition for each input.
    State {
        kind: StateKind,
        init: Pure,
        transitions: Vec<Pure>,
        /// For a volatile state, the input for a restart and the function that resets the state.
        reset: Option<(MessageId, Pure)>,
    },
    Parallel,
    /// `X @ ls`, with the locations.
    At(Pure),
    /// A branch of a conditional, which exists where the condition has this value.
    Branch {
        condition: Pure,
        holds: bool,
    },
    Until,
    Once,
    Prior,
    Skip,
    Default(Pure),
    Otherwise,
    Output(Pure),
}

/// The kind of state that a class keeps between events.
#[derive(Clone, Copy)]
pub(super) enum Memory {
    /// Whether it has ended.
    Flag,
    /// A bag of its values. The function is the identity on these values, and gives their type.
    Bag(Pure),
}

/// A class.
pub(super) struct Node {
    pub(super) form: Form,
    pub(super) inputs: Vec<NodeId>,
    pub(super) memory: Option<Memory>,
    /// The innermost definition of the specification that contains it.
    pub(super) name: SmolStr,
    pub(super) span: Span,
}

/// An `enable`.
pub(super) struct Offer {
    pub(super) action: MessageId,
    pub(super) class: NodeId,
    pub(super) paces: Vec<Pure>,
    /// Whether its delay is a deadline, written with `within`.
    pub(super) is_deadline: bool,
}

/// The classes of a specification.
pub(super) struct Graph {
    pub(super) nodes: Vec<Node>,
    pub(super) main: NodeId,
    pub(super) offers: Vec<Offer>,
    pub(super) functions: Vec<Function>,
    /// The specification in which the functions are lowered. Its main class is `Null`, so lowering
    /// meets no other class.
    pub(super) hir: Hir,
}

impl Graph {
    /// The graph of a specification with this main class.
    pub(super) fn of(hir: &Hir, main: &Expr) -> Translated<Self> {
        let mut copy = hir.clone();
        copy.main = Some(Expr { kind: ExprKind::Null, ty: main.ty, span: main.span });
        copy.enables.clear();
        copy.carries.clear();
        let loc_ty = copy.types.atom(Con::Loc);
        let mut builder = Builder {
            loc: variable(&mut copy, loc_ty, main.span),
            hir: copy,
            nodes: Vec::new(),
            functions: Vec::new(),
            shared: BTreeMap::new(),
            name: "main".into(),
        };
        let outermost = Environment::default();
        let main = builder.class(main, &outermost, Vec::new())?;
        let mut offers = Vec::new();
        for enable in &hir.enables {
            let class = builder.class(&enable.class, &outermost, Vec::new())?;
            let paces = enable.after.iter().map(|pace| builder.constant(pace, &outermost));
            let paces = paces.collect();
            let action = MessageId(enable.action.0);
            offers.push(Offer { action, class, paces, is_deadline: enable.is_deadline });
        }
        let Builder { hir, nodes, functions, .. } = builder;
        Ok(Self { nodes, main, offers, functions, hir })
    }
}

/// A new local variable.
fn variable(hir: &mut Hir, ty: TyId, span: Span) -> LocalId {
    let scheme = Scheme { generics: Vec::new(), ty };
    hir.locals.push(Local { name: "argument".into(), scheme, span });
    LocalId(hir.locals.len() as u32 - 1)
}

/// A graph under construction.
struct Builder {
    hir: Hir,
    /// The variable for the location. A closed expression may contain it.
    loc: LocalId,
    nodes: Vec<Node>,
    functions: Vec<Function>,
    /// The classes of the definitions without parameters.
    shared: BTreeMap<DefId, NodeId>,
    /// The innermost definition of the specification that is being unfolded.
    name: SmolStr,
}

impl Builder {
    /// The class of an expression that is applied to `args`. These are closed, and in reverse
    /// order.
    fn class(&mut self, expr: &Expr, env: &Environment, mut args: Vec<Expr>) -> Translated<NodeId> {
        match &expr.kind {
            ExprKind::Apply(function, arg) => {
                args.push(env.close(arg));
                self.class(function, env, args)
            }
            ExprKind::Lambda(pat, body) => {
                let arg = args.pop().expect("a function is no class");
                self.class(body, &env.with(pat, arg), args)
            }
            ExprKind::Let(pat, value, body) => {
                self.class(body, &env.with(pat, env.close(value)), args)
            }
            ExprKind::Local(id, instances) => {
                let binding = env.binding(*id);
                if !matches!(binding.pat.kind, PatKind::Var(_)) {
                    return refuse(expr.span, "a class is a part of a value");
                }
                let generics = self.hir[*id].scheme.generics.clone();
                let value =
                    instance(&mut self.hir.types, &generics, instances, binding.value.clone());
                self.class(&value, &Environment::default(), args)
            }
            ExprKind::Global(id, instances) => self.definition(*id, instances, args, expr.span),
            ExprKind::If(condition, yes, no) => {
                let condition = self.constant(condition, env);
                let mut branches = Vec::new();
                for (holds, branch) in [(true, yes), (false, no)] {
                    let inputs = vec![self.class(branch, env, args.clone())?];
                    branches.push(self.add(
                        Form::Branch { condition, holds },
                        inputs,
                        None,
                        expr,
                    )?);
                }
                self.add(Form::Parallel, branches, None, expr)
            }
            ExprKind::Form(ClassForm::OnLoc, function) => {
                self.class(function, env, vec![scope::name(&self.hir, self.loc)])
            }
            _ => self.combinator(expr, env),
        }
    }

    fn definition(
        &mut self,
        id: DefId,
        instances: &[TyId],
        args: Vec<Expr>,
        span: Span,
    ) -> Translated<NodeId> {
        let is_shared = args.is_empty() && instances.is_empty();
        if is_shared && let Some(known) = self.shared.get(&id) {
            return Ok(*known);
        }
        let def = self.hir[id].clone();
        if matches!(def.kind, DefKind::LetRec | DefKind::ClassRec) {
            return refuse(span, "a class is recursive");
        }
        let outer = self.name.clone();
        if id.0 as usize >= self.hir.library {
            self.name = def.declared_name().into();
        }
        let body = instance(&mut self.hir.types, &def.scheme.generics, instances, def.body);
        let node = self.class(&body, &Environment::default(), args)?;
        self.name = outer;
        if is_shared {
            self.shared.insert(id, node);
        }
        Ok(node)
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn combinator(&mut self, expr: &Expr, env: &Environment) -> Translated<NodeId> {
        let mut inputs: Vec<&Expr> = Vec::new();
        let form = match &expr.kind {
            ExprKind::Null => Form::Null,
            ExprKind::Component(id, Component::Base) => Form::Base(MessageId(id.0)),
            ExprKind::Component(id, Component::Verify) => Form::Verify(MessageId(id.0)),
            ExprKind::Compose(function, classes, None) => {
                inputs.extend(classes);
                Form::Compose(self.applied(function, env, classes.len()))
            }
            ExprKind::Compose(function, classes, Some(prior)) => {
                inputs.extend(classes);
                let function = self.applied(function, env, classes.len() + 1);
                let default = prior.default.as_ref().map(|default| self.applied(default, env, 0));
                Form::Feedback { function, default }
            }
            ExprKind::ComposeBags(function, classes) => {
                inputs.extend(classes);
                Form::ComposeBags(self.applied(function, env, classes.len()))
            }
            ExprKind::State(kind, init, pairs, reset) => {
                inputs.extend(pairs.iter().map(|(_, class)| class));
                let init = self.applied(init, env, 0);
                let reset = reset.as_ref().map(|reset| {
                    (MessageId(reset.message().0), self.applied(&reset.function, env, 1))
                });
                let transitions = pairs.iter().map(|(function, _)| self.applied(function, env, 2));
                Form::State { kind: *kind, init, transitions: transitions.collect(), reset }
            }
            ExprKind::Parallel(left, right) => {
                inputs.extend([&**left, &**right]);
                Form::Parallel
            }
            ExprKind::Until(class, end) => {
                inputs.extend([&**class, &**end]);
                Form::Until
            }
            ExprKind::Otherwise(class, other) => {
                inputs.extend([&**class, &**other]);
                Form::Otherwise
            }
            ExprKind::At(class, locations) => {
                inputs.push(class);
                Form::At(self.constant(locations, env))
            }
            ExprKind::Default(class, default) => {
                inputs.push(class);
                Form::Default(self.applied(default, env, 0))
            }
            ExprKind::Form(ClassForm::Output, function) => {
                Form::Output(self.applied(function, env, 0))
            }
            ExprKind::Form(ClassForm::Once, class) => {
                inputs.push(class);
                Form::Once
            }
            ExprKind::Form(ClassForm::Prior, class) => {
                inputs.push(class);
                Form::Prior
            }
            ExprKind::Form(ClassForm::Skip, class) => {
                inputs.push(class);
                Form::Skip
            }
            ExprKind::Delegate(..) | ExprKind::ClassRec(..) | ExprKind::Simulated(..) => {
                return refuse(expr.span, "it spawns machines");
            }
            ExprKind::Local(..)
            | ExprKind::Global(..)
            | ExprKind::Param(_)
            | ExprKind::Constant(..)
            | ExprKind::Builtin(_)
            | ExprKind::Component(..)
            | ExprKind::Data(..)
            | ExprKind::Abstract(..)
            | ExprKind::Operation(..)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Bool(_)
            | ExprKind::Unit
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Type(_)
            | ExprKind::Tuple(_)
            | ExprKind::Record(_)
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | ExprKind::Elements(_)
            | ExprKind::Member(..)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::ToBag(_)
            | ExprKind::ToInt(_)
            | ExprKind::Apply(..)
            | ExprKind::Lambda(..)
            | ExprKind::Let(..)
            | ExprKind::LetRec(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | ExprKind::Form(..)
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | ExprKind::Holds(_)
            | ExprKind::Logic(..)
            | ExprKind::Quantified(..)
            | ExprKind::Observes(..)
            | ExprKind::Error => {
                return refuse(expr.span, "a class is the result of a computation");
            }
        };
        let inputs = inputs.into_iter().map(|input| self.class(input, env, Vec::new()));
        let inputs = inputs.collect::<Translated<_>>()?;
        let memory = match form {
            Form::Until | Form::Once => Some(Memory::Flag),
            Form::State { .. } | Form::Feedback { .. } | Form::Prior => {
                Some(Memory::Bag(self.identity(expr)))
            }
            Form::Null
            | Form::Base(_)
            | Form::Verify(_)
            | Form::Compose(_)
            | Form::ComposeBags(_)
            | Form::Parallel
            | Form::At(_)
            | Form::Branch { .. }
            | Form::Skip
            | Form::Default(_)
            | Form::Otherwise
            | Form::Output(_) => None,
        };
        self.add(form, inputs, memory, expr)
    }

    fn add(
        &mut self,
        form: Form,
        inputs: Vec<NodeId>,
        memory: Option<Memory>,
        expr: &Expr,
    ) -> Translated<NodeId> {
        if self.nodes.len() == NODES_MAX {
            return refuse(expr.span, "it has too many classes");
        }
        self.nodes.push(Node { form, inputs, memory, name: self.name.clone(), span: expr.span });
        Ok(self.nodes.len() - 1)
    }

    /// The identity on the values of a class.
    fn identity(&mut self, class: &Expr) -> Pure {
        let View::Con(Con::Class, &[ty]) = self.hir.types.view(class.ty) else {
            panic!("a combinator has the type of a class");
        };
        let value = variable(&mut self.hir, ty, class.span);
        self.pure(vec![self.loc, value], scope::name(&self.hir, value))
    }

    /// An expression, as a function of the location.
    fn constant(&mut self, expr: &Expr, env: &Environment) -> Pure {
        self.pure(vec![self.loc], env.close(expr))
    }

    /// The pure function that applies `function` to the location and to `further` more arguments.
    fn applied(&mut self, function: &Expr, env: &Environment, further: usize) -> Pure {
        let span = function.span;
        let mut body = env.close(function);
        let mut params = Vec::new();
        for at in 0..=further {
            let View::Con(Con::Arrow, &[from, to]) = self.hir.types.view(body.ty) else {
                panic!("the type checker accepts only functions here");
            };
            let param = if at == 0 { self.loc } else { variable(&mut self.hir, from, span) };
            let kind = ExprKind::Apply(body.into(), scope::name(&self.hir, param).into());
            body = Expr { kind, ty: to, span };
            params.push(param);
        }
        self.pure(params, body)
    }

    fn pure(&mut self, params: Vec<LocalId>, body: Expr) -> Pure {
        self.functions.push(Function { params, body, own: Some(self.loc) });
        Pure(self.functions.len() - 1)
    }
}
