//! The classes of a specification as a graph, read from the typed tree.
//!
//! Definitions of classes are unfolded until a combinator appears. Its operands that are not
//! classes, such as the transitions of a state, become pure functions whose first parameter is the
//! location.
//!
//! A sub-process has a graph of its own, because its history begins later. Its pure functions also
//! take the values that have started it and the sub-processes around it.

mod sub_processes;

use std::collections::BTreeMap;

use evc_base::Span;
use evc_hir::ty::{Con, Scheme, TyId, View};
use evc_hir::{
    ClassForm, Component, DefId, DefKind, Expr, ExprKind, Hir, Local, LocalId, PatKind, StateKind,
    scope,
};
use evc_ir::hints::Access;
use evc_ir::{MessageId, System};
use evc_lower::observe::{Function, Observation};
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
    Delegate(Box<Delegation>),
}

/// A class `X >>= F`, without `X`.
pub(super) struct Delegation {
    /// The identity on the values of the class.
    pub(super) produced: Pure,
    /// The classes that `F x` can be, as far as the compiled system has machines for them.
    pub(super) sub_processes: Vec<SubProcess>,
}

/// The class that `F x` is under some conditions on `x`. All its pure functions take `x`.
pub(super) struct SubProcess {
    /// The conditions of the `if`s that lead to the class, each with the value that it has there.
    pub(super) conditions: Vec<(Pure, bool)>,
    /// The place of its outermost combinator.
    pub(super) span: Span,
    /// The variables that hints name, by the paths that end in them.
    pub(super) variables: BTreeMap<Vec<Access>, Pure>,
    /// Whether one of its free variables holds a function or a class.
    pub(super) captures_code: bool,
    pub(super) graph: Graph,
}

/// The kind of state that a class keeps between events.
#[derive(Clone, Copy)]
pub(super) enum Memory {
    /// Whether it has ended.
    Flag,
    /// A bag of its values. The function is the identity on these values, and gives their type.
    Bag(Pure),
    /// Its running sub-processes. The classes around them only see whether there are none.
    SubProcesses,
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

/// A class whose values the system for a proof sends to itself.
pub(super) struct Observed {
    pub(super) class: NodeId,
    pub(super) message: MessageId,
    /// Whether the values are the states before the event.
    pub(super) is_before: bool,
}

/// The classes of a process or of a sub-process.
pub(super) struct Graph {
    pub(super) nodes: Vec<Node>,
    pub(super) main: NodeId,
    pub(super) offers: Vec<Offer>,
    /// The classes that are evaluated at all locations, also after the main class has halted.
    pub(super) observed: Vec<Observed>,
    /// For each `>>=` around the graph, the outermost first, the identity on the values that start
    /// its sub-processes.
    pub(super) starting_values: Vec<Pure>,
}

/// The classes of a specification, with the pure functions of all their graphs.
pub(super) struct Definition {
    pub(super) process: Graph,
    pub(super) functions: Vec<Function>,
    /// The specification in which the functions are lowered. Its main class is `Null`, so lowering
    /// meets no other class.
    pub(super) hir: Hir,
}

impl Definition {
    /// Reads a main class and some observed classes. Of the system, only the hints are used.
    pub(super) fn of(
        hir: &Hir,
        main: &Expr,
        observations: &[Observation<'_>],
        system: &System,
    ) -> Translated<Self> {
        let mut copy = hir.clone();
        copy.main = Some(Expr { kind: ExprKind::Null, ty: main.ty, span: main.span });
        copy.enables.clear();
        copy.carries.clear();
        let loc_ty = copy.types.atom(Con::Loc);
        let mut builder = Builder {
            loc: variable(&mut copy, loc_ty, main.span),
            hir: copy,
            system,
            nodes: Vec::new(),
            functions: Vec::new(),
            shared: BTreeMap::new(),
            starting_values: Vec::new(),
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
        let mut observed = Vec::new();
        for (number, observation) in (hir.messages.len() as u32..).zip(observations) {
            let class = builder.class(observation.class, &outermost, Vec::new())?;
            observed.push(Observed {
                class,
                message: MessageId(number),
                is_before: observation.before,
            });
        }
        let Builder { hir, nodes, functions, .. } = builder;
        let process = Graph { nodes, main, offers, observed, starting_values: Vec::new() };
        Ok(Self { process, functions, hir })
    }
}

/// A new local variable.
fn variable(hir: &mut Hir, ty: TyId, span: Span) -> LocalId {
    let scheme = Scheme { generics: Vec::new(), ty };
    hir.locals.push(Local { name: "argument".into(), scheme, span });
    LocalId(hir.locals.len() as u32 - 1)
}

/// A graph under construction.
struct Builder<'s> {
    hir: Hir,
    /// The compiled system, whose hints say which sub-processes and variables are needed.
    system: &'s System,
    /// The variable for the location. A closed expression may contain it.
    loc: LocalId,
    nodes: Vec<Node>,
    functions: Vec<Function>,
    /// The classes of the definitions without parameters.
    shared: BTreeMap<DefId, NodeId>,
    /// For each `>>=` around the current class, the variable for the value that has started the
    /// sub-process, with the identity on such values. A closed expression may contain these, too.
    starting_values: Vec<(LocalId, Pure)>,
    /// The innermost definition of the specification that is being unfolded.
    name: SmolStr,
}

impl Builder<'_> {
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
                let Some(value) = self.value_of_local(*id, instances, env) else {
                    return refuse(expr.span, "a class is a part of a value");
                };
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

    /// The closed expression that a variable stands for; `None` if it stands only for a part of
    /// one, or for a value of an event.
    fn value_of_local(
        &mut self,
        id: LocalId,
        instances: &[TyId],
        env: &Environment,
    ) -> Option<Expr> {
        let binding = env.binding(id).filter(|it| matches!(it.pat.kind, PatKind::Var(_)))?;
        let generics = self.hir[id].scheme.generics.clone();
        Some(instance(&mut self.hir.types, &generics, instances, binding.value.clone()))
    }

    /// The body of a definition; `None` if it is recursive. A definition of the specification gives
    /// its name to the following classes.
    fn unfold(&mut self, id: DefId, instances: &[TyId]) -> Option<Expr> {
        let def = self.hir[id].clone();
        if matches!(def.kind, DefKind::LetRec | DefKind::ClassRec) {
            return None;
        }
        if id.0 as usize >= self.hir.library {
            self.name = def.declared_name().into();
        }
        Some(instance(&mut self.hir.types, &def.scheme.generics, instances, def.body))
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
        let outer = self.name.clone();
        let Some(body) = self.unfold(id, instances) else {
            return refuse(span, "a class is recursive");
        };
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
            ExprKind::Delegate(source, function) => {
                inputs.push(source);
                let produced = self.identity(expr);
                let sub_processes = self.sub_processes(expr.span, source, env.close(function))?;
                Form::Delegate(Delegation { produced, sub_processes }.into())
            }
            ExprKind::ClassRec(..) => return refuse(expr.span, "a class is recursive"),
            ExprKind::Simulated(..) => return refuse(expr.span, "it simulates a location"),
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
            Form::Delegate(_) => Some(Memory::SubProcesses),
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
        let ty = self.hir.value_type(class);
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

    /// Adds a pure function. It takes the starting values behind its first parameter, the location.
    fn pure(&mut self, mut params: Vec<LocalId>, body: Expr) -> Pure {
        params.splice(1..1, self.starting_values.iter().map(|(variable, _)| *variable));
        self.functions.push(Function { params, body, own: Some(self.loc) });
        Pure(self.functions.len() - 1)
    }
}
