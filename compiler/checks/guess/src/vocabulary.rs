//! Derives the symbols of a specification from its messages, its states, its parameters and its
//! excerpts.

mod types;

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{
    Component, Def, DefId, DefKind, Direction, Expr, ExprKind, Hir, MessageId, Param, ParamId,
    StateKind,
};
use evc_spec::Analysis;
use smol_str::SmolStr;

use self::types::{Typed, Types};
use crate::excerpts::{self, Excerpt, is_scalar};
use crate::names::Names;
use crate::patterns::Pattern;
use crate::roles::{FIRST, Label, Owner, SECOND};
use crate::sorts::{NODES, Parameter};
use crate::symbols::{ARITY_MAX, Access, Helper, Meaning, Probe, StateClass, Symbol, Vocabulary};
use crate::text::{as_operand, fill_holes, hole_names};

/// The maximum nesting depth of excerpts, which is 2 in `is_majority (votes e s)`.
const NESTING_MAX: usize = 2;

/// The maximum number of integer literals that the values of one sort are compared with.
const LITERALS_MAX: usize = 2;

/// Derives the vocabulary of the specification `plain`. `observed` lists the classes whose past
/// values its claims read.
pub(crate) fn derive_vocabulary(plain: &Analysis, observed: &[&Expr]) -> Vocabulary {
    let hir = &plain.hir;
    let running = hir.main.iter().chain(hir.enables.iter().map(|enable| &enable.class));
    let definitions = hir.definitions_used_by(running.chain(observed.iter().copied()));
    let excerpts = excerpts::collect_excerpts(hir, &plain.sources, &definitions);
    let mut builder = Builder {
        plain,
        hir,
        names: Names::declared_in(plain),
        types: Types::new(hir),
        excerpts: &excerpts,
        made: Vocabulary::default(),
    };
    builder.add_messages(observed);
    for class in observed {
        builder.add_observed_class(class);
    }
    builder.add_collections_in_messages();
    builder.add_states(&definitions);
    for (id, param) in (0..).map(ParamId).zip(&hir.params) {
        builder.add_parameter(id, param);
    }
    for excerpt in excerpts.iter().filter(|excerpt| excerpt.structured.is_none()) {
        builder.apply_excerpt(excerpt, None);
    }
    builder.add_literals();
    builder.add_quantifiers();
    Vocabulary { sorts: builder.types.sorts, ..builder.made }
}

/// A value for which symbols are generated: a state, a parameter, or a part or function of these.
#[derive(Clone)]
struct Subject {
    /// The source text of the value, with a hole for each parameter.
    text: String,
    name: SmolStr,
    parameters: Vec<Parameter>,
    access: Access,
    typed: Typed,
    /// The node whose state the value belongs to, as source text and as an expression.
    node: Option<(String, Access)>,
    /// The number of excerpts that were applied to obtain the value.
    nesting: usize,
}

struct Builder<'b> {
    plain: &'b Analysis,
    hir: &'b Hir,
    names: Names,
    types: Types<'b>,
    excerpts: &'b [Excerpt<'b>],
    made: Vocabulary,
}

impl Builder<'_> {
    /// Adds `symbol`, unless the vocabulary has it already or it has too many parameters.
    fn add_symbol(&mut self, symbol: Symbol) {
        let is_new = self.made.symbols.iter().all(|known| {
            known.text != symbol.text || known.result != symbol.result || known.is_any()
        });
        if is_new && symbol.parameters.len() <= ARITY_MAX {
            self.made.symbols.push(symbol);
        }
    }

    /// Adds the generators for input messages, and the `was-sent` symbols for sent messages. No
    /// process reads an output, so an output gets symbols only if an `observed` class reads it.
    fn add_messages(&mut self, observed: &[&Expr]) {
        for (id, message) in (0..).map(MessageId).zip(&self.hir.messages) {
            let body =
                Typed { ty: message.ty, role: self.types.roles.role_of_owner(Owner::Body(id)) };
            if message.direction == Direction::Input || message.input_of.contains(&None) {
                self.made.inputs.extend(self.types.generator_for(body).map(|it| (id, it)));
            }
            let reads_it = |class: &&Expr| {
                let mut reads = false;
                class.for_each_subexpr(&mut |part| {
                    reads |= matches!(part.kind, ExprKind::Component(own, _) if own == id);
                });
                reads
            };
            let is_read = message.direction == Direction::Internal
                || message.direction == Direction::Output && observed.iter().any(reads_it);
            if is_read && message.include.is_none() {
                let receivers = self.types.roles.role_of_receivers(id);
                let receiver = Parameter { sort: self.types.location_sort(receivers), field: None };
                let relation = format!("was-sent {}'base", message.name);
                let meaning = |pattern| Meaning::Sent(id, pattern);
                self.add_history_symbols(&relation, &message.name, &receiver, body, &meaning);
            }
        }
    }

    /// Adds the `was-observed` symbols for the past values of `class`, unless the `was-sent`
    /// symbols already cover them.
    fn add_observed_class(&mut self, class: &Expr) {
        let (text, name) = match class.kind {
            ExprKind::Component(id, Component::Base) => {
                let message = &self.hir[id];
                let is_sent = matches!(message.direction, Direction::Internal | Direction::Output);
                if is_sent || message.include.is_some() {
                    return;
                }
                (format!("{}'base", message.name), &message.name)
            }
            ExprKind::Global(id, _) if is_nameable(&self.hir[id]) => {
                (self.hir[id].name.to_string(), &self.hir[id].name)
            }
            _ => return,
        };
        let value =
            Typed { ty: self.value_type(class), role: self.types.roles.element_role(class) };
        let index = self.made.observed.len();
        self.made.observed.push(class.clone());
        let node = Parameter { sort: NODES, field: None };
        let meaning = |pattern| Meaning::Observed(index, pattern);
        self.add_history_symbols(&format!("was-observed {text}"), name, &node, value, &meaning);
    }

    /// Adds the symbols about the sets and maps that messages carry, such as `set-has $1 $0`.
    fn add_collections_in_messages(&mut self) {
        for (sort, typed) in self.types.collections.clone() {
            self.add_subject(&Subject {
                text: "$0".to_owned(),
                name: self.types.sorts[sort].name.clone(),
                parameters: vec![Parameter { sort, field: None }],
                access: Access::Argument(0),
                typed,
                node: None,
                nesting: NESTING_MAX - 1,
            });
        }
    }

    fn value_type(&self, class: &Expr) -> TyId {
        let View::Con(Con::Class, [ty]) = self.hir.types.view(class.ty) else {
            panic!("a class has the type of a class");
        };
        *ty
    }

    /// Adds the symbols for `relation`, a `was-sent` or `was-observed` relation between a location
    /// and a value. Each pattern of the value gets one symbol.
    fn add_history_symbols(
        &mut self,
        relation: &str,
        name: &SmolStr,
        location: &Parameter,
        value: Typed,
        meaning: &dyn Fn(Pattern) -> Meaning,
    ) {
        for pattern in self.types.whole_patterns(value) {
            self.add_symbol(Symbol {
                text: format!("{relation} $0 {}", as_operand(&pattern.as_expression(&mut 1))),
                subject: name.clone(),
                parameters: [vec![location.clone()], pattern.variables()].concat(),
                result: None,
                meaning: meaning(pattern),
            });
        }
    }

    /// Adds the symbols for the state classes in `definitions`, including the state classes of
    /// processes.
    fn add_states(&mut self, definitions: &BTreeSet<DefId>) {
        let hir = self.hir;
        let placements = single_node_placements(hir);
        let mut texts = BTreeSet::new();
        for id in definitions {
            let own = &hir[*id];
            let def = match own.kind {
                DefKind::Process | DefKind::ProcessState => {
                    let name = format!("{}'state", own.declared_name());
                    hir.defs.iter().rfind(|def| def.name == name && def.include == own.include)
                }
                _ => Some(own),
            };
            let Some(def) = def.filter(|def| is_nameable(def)) else { continue };
            let ExprKind::State(_, first, transitions, reset) = def.body.kind.clone() else {
                continue;
            };
            // A `Memory` and a `State` with the same arguments have the same state.
            let text = self.plain.sources.text(def.body.span);
            if texts.insert(text.trim_start_matches("Memory").trim_start_matches("State")) {
                let kind = ExprKind::State(StateKind::State, first, transitions, reset);
                let expr = Expr { kind, ..def.body };
                let only_node = placements.get(def.declared_name()).copied().flatten();
                self.add_state(def, StateClass { expr, only_node });
            }
        }
    }

    fn add_state(&mut self, def: &Def, class: StateClass) {
        let (node, access, parameters) = match class.only_node {
            Some(param) => (self.hir[param].name.to_string(), Access::Parameter(param), Vec::new()),
            None => {
                ("$0".into(), Access::Argument(0), vec![Parameter { sort: NODES, field: None }])
            }
        };
        let role = self.types.roles.element_role(&def.body);
        let subject = Subject {
            text: format!("value-at {} {node}", def.name),
            name: def.declared_name().into(),
            parameters,
            access: Access::State(self.made.states.len()),
            typed: Typed { ty: self.value_type(&def.body), role },
            node: Some((node, access)),
            nesting: 0,
        };
        self.made.states.push(class);
        self.add_subject(&subject);
    }

    fn add_parameter(&mut self, id: ParamId, param: &Param) {
        let typed =
            Typed { ty: param.ty, role: self.types.roles.role_of_owner(Owner::Parameter(id)) };
        self.made.parameters.push(self.types.generator_for(typed));
        let mut subject = Subject {
            text: param.name.to_string(),
            name: param.name.clone(),
            parameters: Vec::new(),
            access: Access::Parameter(id),
            typed,
            node: None,
            nesting: NESTING_MAX,
        };
        while let View::Con(Con::Arrow, [from, to]) = self.hir.types.view(subject.typed.ty) {
            if !is_scalar(self.hir, *from) {
                return;
            }
            let role = self.types.roles.role_of_part(subject.typed.role, FIRST);
            let argument = Access::Argument(subject.parameters.len());
            subject.text += &format!(" ${}", subject.parameters.len());
            subject.parameters.push(self.types.parameter_for(Typed { ty: *from, role }));
            subject.access = Access::Call(subject.access.into(), argument.into());
            subject.typed =
                Typed { ty: *to, role: self.types.roles.role_of_part(subject.typed.role, SECOND) };
        }
        match ring_members(self.hir, param) {
            Some(members) => self.add_order_of_ring(members, &param.name),
            None => self.add_subject(&subject),
        }
    }

    /// Adds a predicate for the order of three nodes in the ring that `next` forms on `members`.
    /// With only the successor function, lemmas would need chains of any length.
    fn add_order_of_ring(&mut self, members: &str, next: &str) {
        let name = self.names.unused_name(&format!("in_order_of_{}", next.replace('-', "_")));
        let [a, b, c, member] = ["a", "b", "c", "member"].map(|name| self.names.unused_name(name));
        let is_member = |node| format!("(exists {member} in {members} : {member} = {node})");
        let tests = [&a, &b, &c].map(is_member).join("\n  & ");
        let between = format!("is-between {members} {next} {a} {b} {c}");
        let declaration = format!("let {name} {a} {b} {c} =\n  {tests}\n  & {between} ;;");
        let text = format!("{name} $0 $1 $2");
        let probe = self.add_probe(Probe { text: text.clone(), types: vec!["Loc".to_owned(); 3] });
        self.made.helpers.push(Helper { name, declaration });
        self.add_symbol(Symbol {
            text,
            subject: next.into(),
            parameters: vec![Parameter { sort: NODES, field: None }; 3],
            result: None,
            meaning: Meaning::Value(Access::Probe(probe, (0..3).map(Access::Argument).collect())),
        });
    }

    fn add_probe(&mut self, probe: Probe) -> usize {
        let probes = &mut self.made.probes;
        probes.iter().position(|known| *known == probe).unwrap_or_else(|| {
            probes.push(probe);
            probes.len() - 1
        })
    }

    /// Adds the symbols about the value `subject`, about its parts, and about the excerpts that
    /// apply to them.
    fn add_subject(&mut self, subject: &Subject) {
        let Subject { text, name, parameters, access, typed, nesting, .. } = subject;
        let hir = self.hir;
        let symbol = |text: String, further: Vec<Parameter>, result, meaning| Symbol {
            text,
            subject: name.clone(),
            parameters: [parameters.clone(), further].concat(),
            result,
            meaning,
        };
        let view = hir.types.view(typed.ty);
        if is_scalar(hir, typed.ty) || matches!(view, View::Con(Con::Bool, _)) {
            let result = is_scalar(hir, typed.ty).then(|| self.types.parameter_for(*typed).sort);
            let meaning = Meaning::Value(access.clone());
            return self.add_symbol(symbol(text.clone(), Vec::new(), result, meaning));
        }
        if matches!(view, View::Con(Con::Record(_) | Con::Product, _)) {
            for part in self.subject_parts(subject) {
                self.add_subject(&part);
            }
        } else {
            for pattern in self.types.partial_patterns(*typed) {
                let inputs = parameters.len();
                let mut names =
                    ["x", "y", "z"].into_iter().cycle().map(|it| self.names.unused_name(it));
                let fresh = &mut || names.next().expect("the names repeat");
                let test = pattern.as_test(text, &mut inputs.clone(), fresh);
                let variables = pattern.variables();
                let meaning = Meaning::Matches { value: access.clone(), inputs, pattern };
                self.add_symbol(symbol(test, variables, None, meaning));
            }
        }
        if *nesting < NESTING_MAX {
            for excerpt in self.excerpts {
                let hole = excerpt.structured.map(|hole| excerpt.holes[hole]);
                if hole.is_some_and(|hole| hir.types.is_same(hole.ty, typed.ty)) {
                    self.apply_excerpt(excerpt, Some(subject));
                }
            }
        }
    }

    /// Returns a subject for each field of the record `whole`, or for each component of the tuple
    /// `whole`.
    fn subject_parts(&mut self, whole: &Subject) -> Vec<Subject> {
        let operand = as_operand(&whole.text);
        let part = |position: usize, text: String, name: &SmolStr, typed: Typed| Subject {
            text,
            name: name.clone(),
            access: Access::Component(whole.access.clone().into(), position),
            typed,
            ..whole.clone()
        };
        let mut parts = Vec::new();
        if let View::Con(Con::Record(names), types) = self.hir.types.view(whole.typed.ty) {
            for (position, (name, ty)) in names.iter().zip(types).enumerate() {
                let role =
                    self.types.roles.role_of_part(whole.typed.role, Label::Field(name.clone()));
                parts.push(part(
                    position,
                    format!("{operand}.{name}"),
                    name,
                    Typed { ty: *ty, role },
                ));
            }
            return parts;
        }
        let components = self.types.components(whole.typed);
        let mut rest = whole.text.clone();
        for (position, typed) in components.iter().enumerate() {
            let is_last = position + 1 == components.len();
            let text = if is_last { rest.clone() } else { format!("fst {}", as_operand(&rest)) };
            parts.push(part(position, text, &whole.name, *typed));
            rest = format!("snd {}", as_operand(&rest));
        }
        parts
    }

    /// Adds the symbols about `excerpt`, with `value` in its hole for a record or a collection. A
    /// hole for `slf` gets the node of `value`, and the other holes become parameters.
    fn apply_excerpt(&mut self, excerpt: &Excerpt<'_>, value: Option<&Subject>) {
        let hir = self.hir;
        let node = value.and_then(|value| value.node.clone());
        let mut parameters = value.map_or_else(Vec::new, |value| value.parameters.clone());
        let mut texts = Vec::new();
        let mut arguments = Vec::new();
        for (number, hole) in excerpt.holes.iter().enumerate() {
            let is_own_location =
                matches!(hole.kind, ExprKind::Local(id, _) if hir[id].name == "slf");
            let (text, access) = match (value, &node) {
                (Some(value), _) if excerpt.structured == Some(number) => {
                    (value.text.clone(), value.access.clone())
                }
                (_, Some(node)) if is_own_location => node.clone(),
                _ => {
                    let role = self.types.roles.role_of_expr(hole);
                    parameters.push(self.types.parameter_for(Typed { ty: hole.ty, role }));
                    (format!("${}", parameters.len() - 1), Access::Argument(parameters.len() - 1))
                }
            };
            texts.push(text);
            arguments.push(access);
        }
        let types = excerpt.holes.iter().map(|hole| hir.types.show(hole.ty)).collect();
        let probe = self.add_probe(Probe { text: excerpt.text.clone(), types });
        let role = self.types.roles.role_of_expr(excerpt.expr);
        let function = excerpt.text.split(' ').next().expect("a text has a first word");
        self.add_subject(&Subject {
            text: fill_holes(&excerpt.text, &texts),
            name: value.map_or_else(|| function.into(), |value| value.name.clone()),
            parameters,
            access: Access::Probe(probe, arguments),
            typed: Typed { ty: excerpt.expr.ty, role },
            node,
            nesting: value.map_or(0, |value| value.nesting) + 1,
        });
    }

    /// Adds the integer literals of the specification, each as a constant of its sort.
    fn add_literals(&mut self) {
        for sort in 0..self.types.sorts.len() {
            for literal in self.types.literals_of_sort(sort).into_iter().take(LITERALS_MAX) {
                self.add_symbol(Symbol {
                    text: literal.to_string().replace('-', "~"),
                    subject: self.types.sorts[sort].name.clone(),
                    parameters: Vec::new(),
                    result: Some(sort),
                    meaning: Meaning::Value(Access::Integer(literal)),
                });
            }
        }
    }

    /// Adds the guards for any node and any key, and the predicates that say "at some node".
    fn add_quantifiers(&mut self) {
        let mut sorts = BTreeSet::from([NODES]);
        let mut quantified = Vec::new();
        for (index, symbol) in self.made.symbols.iter().enumerate() {
            let Symbol { text, subject, parameters, result, meaning } = symbol;
            if symbol.state_class().is_some() && !symbol.is_guard() {
                sorts.extend(parameters.iter().map(|parameter| parameter.sort));
            }
            let is_about_node = self.made.takes_node(symbol);
            let is_history = matches!(meaning, Meaning::Sent(..) | Meaning::Observed(..));
            if result.is_none() && (is_about_node && !symbol.is_guard() || is_history) {
                let node = self.names.unused_name("some_node");
                let arguments = [vec![node.clone()], hole_names(0..parameters.len() - 1)].concat();
                quantified.push(Symbol {
                    text: format!("(exists {node} : Loc. {})", fill_holes(text, &arguments)),
                    subject: subject.clone(),
                    parameters: parameters[1..].to_vec(),
                    result: None,
                    meaning: Meaning::Exists(index),
                });
            }
        }
        self.made.symbols.extend(quantified);
        for sort in sorts {
            self.made.symbols.push(Symbol {
                text: "true".to_owned(),
                subject: self.types.sorts[sort].name.clone(),
                parameters: vec![Parameter { sort, field: None }],
                result: None,
                meaning: Meaning::Any,
            });
        }
    }
}

/// Returns whether a proof can refer to `def` by its name alone: it is neither included nor
/// generic.
fn is_nameable(def: &Def) -> bool {
    def.include.is_none() && def.scheme.generics.is_empty()
}

/// Maps each name that `main` uses to the parameter for its only node, or to `None` if there is no
/// such parameter. For example, `main Server @ {server} || Worker @ workers` maps `Server` to
/// `server`, and `Worker` to `None`.
fn single_node_placements(hir: &Hir) -> BTreeMap<&str, Option<ParamId>> {
    let mut placements = BTreeMap::new();
    let mut classes: Vec<&Expr> = hir.main.iter().collect();
    while let Some(class) = classes.pop() {
        let only_node = match &class.kind {
            ExprKind::Parallel(one, other) => {
                classes.extend([&**one, &**other]);
                continue;
            }
            ExprKind::At(_, nodes) => match &nodes.kind {
                ExprKind::Bag(nodes)
                    if let [Expr { kind: ExprKind::Param(id), .. }] = nodes[..] =>
                {
                    Some(id)
                }
                _ => None,
            },
            _ => None,
        };
        for id in hir.definitions_used_by([class]) {
            let known = placements.entry(hir[id].declared_name()).or_insert(only_node);
            if *known != only_node {
                *known = None;
            }
        }
    }
    placements
}

/// If the constraint of `param` contains `is-ring members param`, returns the name of the parameter
/// `members`.
fn ring_members<'h>(hir: &'h Hir, param: &Param) -> Option<&'h str> {
    let mut found = None;
    param.constraint.as_ref()?.for_each_subexpr(&mut |expr| {
        let (function, arguments) = expr.head_and_args();
        if let (ExprKind::Global(id, _), [members, next]) = (&function.kind, &arguments[..])
            && let (ExprKind::Param(members), ExprKind::Param(next)) = (&members.kind, &next.kind)
            && hir[*id].name == "is-ring"
            && hir[*next].name == param.name
        {
            found = Some(hir[*members].name.as_str());
        }
    });
    found
}
