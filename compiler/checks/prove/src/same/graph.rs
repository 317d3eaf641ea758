//! The classes of a specification as a graph, read from the typed tree.
//!
//! Definitions of classes are unfolded until a combinator appears. Its operands that are not
//! classes, such as the transitions of a state, become pure functions whose first parameter is the
//! location.
//!
//! A sub-process has a graph of its own, because its history begins later. Its pure functions also
//! take the values that have started it and the sub-processes around it.

mod sub_processes;

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_hir::ty::{Con, Scheme, TyId, View};
use evc_hir::{
    ClassForm, Component, DefId, DefKind, Expr, ExprKind, Hir, Local, LocalId, PatKind, StateKind,
    aggregate, conversion, global_name, literal, logical_form, scope,
};
use evc_ir::hints::Access;
use evc_ir::{MessageId, System};
use evc_lower::observe::{Function, Observation};
use smol_str::SmolStr;

use crate::claim::{Translated, reject_claim};
use crate::same::substitution::{Environment, instantiate_generics};

/// The maximum number of classes in a graph.
const NODES_MAX: usize = 5000;

/// The index of a class in its graph. It is greater than the indices of the class's inputs.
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
    /// A composition with `Prior(self)`. `default` is the bag that is used before its first value.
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
        /// For a volatile state: the restart message, and the function that resets the state.
        reset: Option<(MessageId, Pure)>,
    },
    Parallel,
    /// `X @ ls`, with the locations.
    At(Pure),
    /// A branch of a conditional. It exists at the locations where `condition` has the value
    /// `holds`.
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
    /// The identity function on the values of the class, which gives their type.
    pub(super) produced: Pure,
    /// The classes that `F x` can evaluate to, as far as the compiled system has machines for them.
    pub(super) sub_processes: Vec<SubProcess>,
}

/// A class that `F x` evaluates to under some conditions on `x`. All its pure functions take `x`.
pub(super) struct SubProcess {
    /// The conditions of the `if`s that lead to the class, each with the truth value that it must
    /// have.
    pub(super) conditions: Vec<(Pure, bool)>,
    /// The source location of the class's outermost combinator.
    pub(super) span: Span,
    /// The captured variables that hints refer to, keyed by the access paths that end in them.
    pub(super) variables: BTreeMap<Vec<Access>, Pure>,
    pub(super) captured_code: CapturedCode,
    pub(super) graph: Graph,
}

/// Says whether a sub-process captures functions or classes. No hint records their code.
#[derive(Clone, Copy)]
pub(super) enum CapturedCode {
    None,
    /// Their code is the same for all starting values.
    Fixed,
    /// The code of one of them can depend on a starting value.
    Chosen,
}

/// The kind of state that a class keeps between events.
#[derive(Clone, Copy)]
pub(super) enum Memory {
    /// A flag that records whether the class has ended.
    Flag,
    /// A bag of the class's values. The function is the identity on those values, and gives their
    /// type.
    Bag(Pure),
    /// The running sub-processes of the class. Enclosing classes see only whether there are any.
    SubProcesses,
}

/// A class in the graph: a combinator with its inputs.
pub(super) struct Node {
    pub(super) form: Form,
    pub(super) inputs: Vec<NodeId>,
    pub(super) memory: Option<Memory>,
    /// The name of the innermost definition of the specification that contains the class.
    pub(super) name: SmolStr,
    pub(super) span: Span,
}

/// An `enable` declaration, which offers `action` for the values of `class`.
pub(super) struct Offer {
    pub(super) action: MessageId,
    pub(super) class: NodeId,
    pub(super) paces: Vec<Pure>,
    /// Whether its delay is a deadline, written with `within`.
    pub(super) is_deadline: bool,
}

/// A class that a proof observes. The lowered system sends its values to itself as `message`.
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
    /// The classes that are evaluated at all locations, even after the main class has halted.
    pub(super) observed: Vec<Observed>,
    /// For each `>>=` that encloses the graph, outermost first, the identity function on the values
    /// that start its sub-processes.
    pub(super) starting_values: Vec<Pure>,
}

/// The classes of a specification, with the pure functions of all their graphs.
pub(super) struct Definition {
    pub(super) process: Graph,
    pub(super) functions: Vec<Function>,
    /// The source locations that several sub-processes share, such as the body of `Map` in
    /// `if up then Map inc else Map dec`. A hint does not say to which of them it belongs.
    pub(super) shared_spans: BTreeSet<Span>,
    /// The specification in which the functions are lowered. Its main class is `Null`, so lowering
    /// encounters no other class.
    pub(super) hir: Hir,
}

impl Definition {
    /// Builds the class graph for `main` and `observations` from the typed tree. Only the hints of
    /// `system` are used.
    pub(super) fn from_typed_tree(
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
            loc: new_local_variable(&mut copy, loc_ty, main.span),
            hir: copy,
            system,
            nodes: Vec::new(),
            functions: Vec::new(),
            shared: BTreeMap::new(),
            starting_values: Vec::new(),
            sub_process_counts: BTreeMap::new(),
            name: "main".into(),
        };
        let outermost = Environment::default();
        let main = builder.read_class(main, &outermost, Vec::new())?;
        let mut offers = Vec::new();
        for enable in &hir.enables {
            let class = builder.read_class(&enable.class, &outermost, Vec::new())?;
            let paces =
                enable.after.iter().map(|pace| builder.add_constant_function(pace, &outermost));
            let paces = paces.collect();
            let action = MessageId(enable.action.0);
            offers.push(Offer { action, class, paces, is_deadline: enable.is_deadline });
        }
        let mut observed = Vec::new();
        for (number, observation) in (hir.messages.len() as u32..).zip(observations) {
            let class = builder.read_class(observation.class, &outermost, Vec::new())?;
            observed.push(Observed {
                class,
                message: MessageId(number),
                is_before: observation.before,
            });
        }
        let Builder { hir, nodes, functions, sub_process_counts, .. } = builder;
        let shared = sub_process_counts.into_iter().filter(|(_, count)| *count > 1);
        let shared_spans = shared.map(|(span, _)| span).collect();
        let process = Graph { nodes, main, offers, observed, starting_values: Vec::new() };
        Ok(Self { process, functions, shared_spans, hir })
    }
}

/// Adds a new local variable of type `ty` to `hir`, and returns its ID.
fn new_local_variable(hir: &mut Hir, ty: TyId, span: Span) -> LocalId {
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
    /// The nodes already built for definitions without parameters, which all their uses share.
    shared: BTreeMap<DefId, NodeId>,
    /// For each `>>=` that encloses the current class: the variable for the value that started the
    /// sub-process, and the identity function on such values. A closed expression may contain these
    /// variables too.
    starting_values: Vec<(LocalId, Pure)>,
    /// The number of sub-processes that have been read for each source location.
    sub_process_counts: BTreeMap<Span, usize>,
    /// The innermost definition of the specification that is being unfolded.
    name: SmolStr,
}

impl Builder<'_> {
    /// Adds the nodes for the class that `expr` evaluates to when applied to `args`, and returns
    /// its ID. `args` are closed, and in reverse order.
    fn read_class(
        &mut self,
        expr: &Expr,
        env: &Environment,
        mut args: Vec<Expr>,
    ) -> Translated<NodeId> {
        match &expr.kind {
            ExprKind::Apply(function, arg) => {
                args.push(env.close_expr(arg));
                self.read_class(function, env, args)
            }
            ExprKind::Lambda(pat, body) => {
                let arg = args.pop().expect("a function is no class");
                self.read_class(body, &env.with_binding(pat, arg), args)
            }
            ExprKind::Let(pat, value, body) => {
                self.read_class(body, &env.with_binding(pat, env.close_expr(value)), args)
            }
            ExprKind::Local(id, instances) => {
                let Some(value) = self.value_of_local(*id, instances, env) else {
                    return reject_claim(
                        expr.span,
                        "this check does not support a class inside a value",
                    );
                };
                self.read_class(&value, &Environment::default(), args)
            }
            ExprKind::Global(id, instances) => {
                self.read_definition(*id, instances, args, expr.span)
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.add_constant_function(condition, env);
                let mut branches = Vec::new();
                for (holds, branch) in [(true, yes), (false, no)] {
                    let inputs = vec![self.read_class(branch, env, args.clone())?];
                    branches.push(self.add_node(
                        Form::Branch { condition, holds },
                        inputs,
                        None,
                        expr,
                    )?);
                }
                self.add_node(Form::Parallel, branches, None, expr)
            }
            ExprKind::Form(ClassForm::OnLoc, function) => self.read_class(
                function,
                env,
                vec![scope::local_variable_expr(&self.hir, self.loc)],
            ),
            _ => self.read_combinator(expr, env),
        }
    }

    /// Returns the closed expression that the variable `id` is bound to. Returns `None` if the
    /// variable is bound only to a part of an expression, or to a value of an event.
    fn value_of_local(
        &mut self,
        id: LocalId,
        instances: &[TyId],
        env: &Environment,
    ) -> Option<Expr> {
        let binding = env.binding(id).filter(|it| matches!(it.pat.kind, PatKind::Var(_)))?;
        let generics = self.hir[id].scheme.generics.clone();
        Some(instantiate_generics(&mut self.hir.types, &generics, instances, binding.value.clone()))
    }

    /// Returns the body of the definition `id`, instantiated with the types `instances`, or `None`
    /// if it is recursive. Unless the definition is in the library, the following classes get its
    /// name.
    fn unfold_definition(&mut self, id: DefId, instances: &[TyId]) -> Option<Expr> {
        let def = self.hir[id].clone();
        if matches!(def.kind, DefKind::LetRec | DefKind::ClassRec) {
            return None;
        }
        if id.0 as usize >= self.hir.library {
            self.name = def.declared_name().into();
        }
        Some(instantiate_generics(&mut self.hir.types, &def.scheme.generics, instances, def.body))
    }

    /// Adds the nodes for the class that the definition `id` yields for `args`. A definition
    /// without arguments or type arguments is read once and shared.
    fn read_definition(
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
        let Some(body) = self.unfold_definition(id, instances) else {
            return reject_claim(span, "this check does not support recursive classes");
        };
        let node = self.read_class(&body, &Environment::default(), args)?;
        self.name = outer;
        if is_shared {
            self.shared.insert(id, node);
        }
        Ok(node)
    }

    // Adds the node for the combinator `expr`, after the nodes for its inputs. Rejects any other
    // expression.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn read_combinator(&mut self, expr: &Expr, env: &Environment) -> Translated<NodeId> {
        let mut inputs: Vec<&Expr> = Vec::new();
        let form = match &expr.kind {
            ExprKind::Null => Form::Null,
            ExprKind::Component(id, Component::Base) => Form::Base(MessageId(id.0)),
            ExprKind::Component(id, Component::Verify) => Form::Verify(MessageId(id.0)),
            ExprKind::Compose(function, classes, None) => {
                inputs.extend(classes);
                Form::Compose(self.add_applied_function(function, env, classes.len()))
            }
            ExprKind::Compose(function, classes, Some(prior)) => {
                inputs.extend(classes);
                let function = self.add_applied_function(function, env, classes.len() + 1);
                let default = prior
                    .default
                    .as_ref()
                    .map(|default| self.add_applied_function(default, env, 0));
                Form::Feedback { function, default }
            }
            ExprKind::ComposeBags(function, classes) => {
                inputs.extend(classes);
                Form::ComposeBags(self.add_applied_function(function, env, classes.len()))
            }
            ExprKind::State(kind, init, pairs, reset) => {
                inputs.extend(pairs.iter().map(|(_, class)| class));
                let init = self.add_applied_function(init, env, 0);
                let reset = reset.as_ref().map(|reset| {
                    (
                        MessageId(reset.restart_message().0),
                        self.add_applied_function(&reset.function, env, 1),
                    )
                });
                let transitions =
                    pairs.iter().map(|(function, _)| self.add_applied_function(function, env, 2));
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
                Form::At(self.add_constant_function(locations, env))
            }
            ExprKind::Default(class, default) => {
                inputs.push(class);
                Form::Default(self.add_applied_function(default, env, 0))
            }
            ExprKind::Form(ClassForm::Output, function) => {
                Form::Output(self.add_applied_function(function, env, 0))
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
                let produced = self.add_identity_function(expr);
                let sub_processes =
                    self.read_sub_processes(expr.span, source, env.close_expr(function))?;
                Form::Delegate(Delegation { produced, sub_processes }.into())
            }
            ExprKind::ClassRec(..) => {
                return reject_claim(expr.span, "this check does not support recursive classes");
            }
            ExprKind::Simulated(..) => {
                return reject_claim(
                    expr.span,
                    "this check does not support a class that simulates a location",
                );
            }
            ExprKind::Local(..)
            | global_name!()
            | ExprKind::Operation(..)
            | literal!()
            | ExprKind::Type(_)
            | aggregate!()
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | conversion!()
            | ExprKind::Member(..)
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
            | logical_form!()
            | ExprKind::Error => {
                return reject_claim(
                    expr.span,
                    "this check does not support a class that an expression computes",
                );
            }
        };
        let inputs = inputs.into_iter().map(|input| self.read_class(input, env, Vec::new()));
        let inputs = inputs.collect::<Translated<_>>()?;
        let memory = match form {
            Form::Until | Form::Once => Some(Memory::Flag),
            Form::State { .. } | Form::Feedback { .. } | Form::Prior => {
                Some(Memory::Bag(self.add_identity_function(expr)))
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
        self.add_node(form, inputs, memory, expr)
    }

    fn add_node(
        &mut self,
        form: Form,
        inputs: Vec<NodeId>,
        memory: Option<Memory>,
        expr: &Expr,
    ) -> Translated<NodeId> {
        if self.nodes.len() == NODES_MAX {
            return reject_claim(expr.span, "there are too many classes for this check");
        }
        self.nodes.push(Node { form, inputs, memory, name: self.name.clone(), span: expr.span });
        Ok(self.nodes.len() - 1)
    }

    /// Adds the identity function on the values of `class`.
    fn add_identity_function(&mut self, class: &Expr) -> Pure {
        let ty = self.hir.value_type(class);
        let value = new_local_variable(&mut self.hir, ty, class.span);
        self.add_pure_function(vec![self.loc, value], scope::local_variable_expr(&self.hir, value))
    }

    /// Adds a pure function that takes the location and returns the value of `expr`.
    fn add_constant_function(&mut self, expr: &Expr, env: &Environment) -> Pure {
        self.add_pure_function(vec![self.loc], env.close_expr(expr))
    }

    /// Adds a pure function that applies `function` to the location and to `further` more
    /// arguments.
    fn add_applied_function(&mut self, function: &Expr, env: &Environment, further: usize) -> Pure {
        let span = function.span;
        let mut body = env.close_expr(function);
        let mut params = Vec::new();
        for at in 0..=further {
            let View::Con(Con::Arrow, &[from, to]) = self.hir.types.view(body.ty) else {
                panic!("the type checker accepts only functions here");
            };
            let param =
                if at == 0 { self.loc } else { new_local_variable(&mut self.hir, from, span) };
            let kind =
                ExprKind::Apply(body.into(), scope::local_variable_expr(&self.hir, param).into());
            body = Expr { kind, ty: to, span };
            params.push(param);
        }
        self.add_pure_function(params, body)
    }

    /// Adds a pure function with `params` and `body`. The starting values are inserted as
    /// parameters after the first one, the location.
    fn add_pure_function(&mut self, mut params: Vec<LocalId>, body: Expr) -> Pure {
        params.splice(1..1, self.starting_values.iter().map(|(variable, _)| *variable));
        self.functions.push(Function { params, body, own: Some(self.loc) });
        Pure(self.functions.len() - 1)
    }
}
