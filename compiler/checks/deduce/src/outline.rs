//! The outline of a proof: its lemmas classified by form, its writes to ghost state, and the state
//! machines of its specification. Building the outline evaluates nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::ptr::from_ref;

use evc_base::{SourceMap, Span};
use evc_hir::ty::{Con, View};
use evc_hir::{
    Component, Connective, DefId, Expr, ExprKind, Hir, LocalId, MessageId, Property, Quantifier,
    Reset, StateKind,
};
use evc_solver::Refusal;

use crate::types::{Generics, Sorts};
use crate::words::{Word, Words, each_reached};

/// A lemma of the proof file.
pub(crate) struct Lemma<'h> {
    pub(crate) name: String,
    pub(crate) span: Span,
    pub(crate) form: Form<'h>,
    /// The indices of the lemmas after `follows`.
    pub(crate) premises: Vec<usize>,
    /// Whether a `guarantee` names the lemma. This can be false only for a `definition` or a
    /// `writes` hook.
    pub(crate) is_claimed: bool,
}

/// The forms of lemmas.
pub(crate) enum Form<'h> {
    /// A statement that holds at the start, and that each step preserves.
    Invariant(Statement<'h>),
    /// A proposition that follows from its premises.
    Theorem(&'h Expr),
    /// The equation of a function.
    Definition(Instance<'h>),
    Contract(Contract<'h>),
    Loop(Contract<'h>),
    /// A `writes` hook. Its `have` hints have to be proved.
    Hook,
}

/// The typed tree of an invariant or a claim.
#[derive(Clone, Copy)]
pub(crate) enum Statement<'h> {
    Proposition(&'h Expr),
    /// A property that is declared with a keyword, such as `invariant`.
    Property(&'h Property),
}

/// A function that a lemma is about. If it is generic, the lemma is about one choice of types.
#[derive(Clone, Copy)]
pub(crate) struct Instance<'h> {
    pub(crate) id: DefId,
    /// The expression that names the function in the lemma, with its type arguments.
    pub(crate) name: &'h Expr,
}

/// The universally quantified variables of a contract or a `writes` hook.
pub(crate) struct Params {
    /// The variables for the arguments of the call.
    pub(crate) args: Vec<LocalId>,
    /// An extra variable for the location of the process, if that is not an argument of the
    /// function.
    pub(crate) location: Option<LocalId>,
}

/// The contract of a function, or the invariant of a fold in it.
pub(crate) struct Contract<'h> {
    pub(crate) function: Instance<'h>,
    pub(crate) params: Params,
    pub(crate) requires: Option<&'h Expr>,
    /// The postcondition, as a predicate on the result. For a loop, it is a predicate on the
    /// accumulator and the elements processed so far.
    pub(crate) ensures: &'h Expr,
    /// Whether the contract uses `invariants`. It then cuts a step into parts that each preserve
    /// all invariants.
    pub(crate) is_cut: bool,
}

/// A change of ghost state, which a call or a message causes.
pub(crate) struct Hook<'h> {
    pub(crate) cause: Cause,
    /// The index of the hook among the lemmas.
    pub(crate) lemma: usize,
    /// The variables of the hook. For a message, the arguments are its destination and its body.
    pub(crate) params: Params,
    pub(crate) effect: &'h Expr,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Cause {
    Call(DefId),
    Send(MessageId),
}

/// A state machine: a `State` or a `Memory` class. The classes of one `process` are one machine.
pub(crate) struct Machine<'h> {
    pub(crate) class: &'h Expr,
    pub(crate) initial: &'h Expr,
    /// Each transition function, with the class that produces its inputs.
    pub(crate) transitions: &'h [(Expr, Expr)],
    pub(crate) reset: Option<&'h Reset>,
}

/// The parts of a proof.
pub(crate) struct Outline<'h> {
    pub(crate) hir: &'h Hir,
    pub(crate) words: Words<'h>,
    /// The hooks, definitions and properties, then the other lemmas in the order of the proof file.
    pub(crate) lemmas: Vec<Lemma<'h>>,
    pub(crate) hooks: Vec<Hook<'h>>,
    pub(crate) machines: Vec<Machine<'h>>,
    /// The index of the machine of each `State` and `Memory`, by the address of that expression.
    classes: BTreeMap<usize, usize>,
    /// Whether the proof covers Byzantine nodes.
    pub(crate) has_liars: bool,
}

pub(crate) fn refusal(span: Span, reason: impl Into<String>) -> Refusal {
    Refusal { span, reason: reason.into() }
}

pub(crate) fn is_in_proof(sources: &SourceMap, span: Span) -> bool {
    sources.source(span.file).name.ends_with(".proof")
}

/// Returns the IDs and the bodies of the definitions in the proof files.
pub(crate) fn proof_definitions<'h>(
    hir: &'h Hir,
    sources: &SourceMap,
) -> impl Iterator<Item = (DefId, &'h Expr)> {
    let own = (0..).map(DefId).zip(&hir.defs).filter(|(_, def)| is_in_proof(sources, def.span));
    own.map(|(id, def)| (id, &def.body))
}

/// Returns the top-level expressions of the definitions and properties in the proof files, and the
/// constraints of the parameters.
fn proof_expressions<'h>(hir: &'h Hir, sources: &SourceMap) -> impl Iterator<Item = &'h Expr> {
    let properties = hir.properties.iter().filter(|it| is_in_proof(sources, it.span));
    let bodies = proof_definitions(hir, sources).map(|(_, body)| body);
    bodies.chain(parameter_constraints(hir)).chain(properties.flat_map(|it| [&it.class, &it.body]))
}

/// Returns whether this prover handles the proof: it uses a proof built-in that `evc-prove` does
/// not support.
pub fn applies(hir: &Hir, sources: &SourceMap) -> bool {
    choosing_word(hir, sources).is_some()
}

/// Returns the source location of the first proof built-in that only this prover supports.
pub fn choosing_word(hir: &Hir, sources: &SourceMap) -> Option<Span> {
    let words = Words::new(hir, sources);
    let is_own = |part: &Expr| words.word_named_by(part).is_some_and(|word| !word.is_shared());
    let mut found = None;
    for body in proof_expressions(hir, sources) {
        body.for_each_subexpr(&mut |part| {
            found = found.or_else(|| is_own(part).then_some(part.span))
        });
    }
    found
}

/// Returns the constraints of the parameters, which may also use proof built-ins.
pub(crate) fn parameter_constraints(hir: &Hir) -> impl Iterator<Item = &Expr> {
    hir.params.iter().filter_map(|param| param.constraint.as_ref())
}

/// Returns some source location in the proof, or `None` if the proof is empty.
pub(crate) fn any_proof_span(hir: &Hir, sources: &SourceMap) -> Option<Span> {
    proof_expressions(hir, sources).map(|body| body.span).next()
}

/// Returns the definition that `proposition` refers to, if it is just a name, as in
/// `guarantee name`.
pub(crate) fn named_definition(proposition: &Expr) -> Option<DefId> {
    match &proposition.kind {
        ExprKind::Holds(inner) => named_definition(inner),
        ExprKind::Global(id, _) => Some(*id),
        _ => None,
    }
}

impl<'h> Lemma<'h> {
    /// Creates a lemma without premises that no `guarantee` names.
    fn unclaimed(name: String, span: Span, form: Form<'h>) -> Self {
        Self { name, span, form, premises: Vec::new(), is_claimed: false }
    }
}

impl Machine<'_> {
    /// Returns whether `class` is the `State` or the `Memory` of this state machine.
    fn matches_class(&self, class: &Expr) -> bool {
        let ExprKind::State(_, initial, transitions, reset) = &class.kind else { return false };
        *self.initial == **initial
            && self.transitions == transitions
            && self.reset == reset.as_deref()
    }
}

impl<'h> Outline<'h> {
    fn empty(hir: &'h Hir, sources: &SourceMap) -> Self {
        Self {
            hir,
            words: Words::new(hir, sources),
            lemmas: Vec::new(),
            hooks: Vec::new(),
            machines: Vec::new(),
            classes: BTreeMap::new(),
            has_liars: false,
        }
    }

    /// Builds the outline of a proof for `evc-prove`, without its lemmas. It contains the state
    /// machines that the proof reads, provided that they take no arguments and the solver can
    /// represent their states.
    pub(crate) fn for_plain_proof(hir: &'h Hir, sources: &SourceMap) -> Self {
        let mut outline = Self::empty(hir, sources);
        let mut sorts = Sorts::new(hir);
        for machine in
            reachable_machines(hir, proof_definitions(hir, sources).map(|(_, body)| body))
        {
            let sort = sorts.translate_type(hir.value_type(machine.class), &Generics::new());
            if machine.class.free_variables().is_empty() && sort.is_ok_and(|sort| sort.is_data()) {
                outline.add_machine(machine);
            }
        }
        outline
    }

    /// Builds the outline of the proof files in `hir`. Fails at the first lemma or hook that has no
    /// valid form.
    pub(crate) fn read(hir: &'h Hir, sources: &SourceMap) -> Result<Self, Refusal> {
        let mut outline = Self::empty(hir, sources);
        let is_about_liars = |word| matches!(word, Word::Lies | Word::WasSigned);
        outline.has_liars = proof_expressions(hir, sources)
            .any(|text| outline.words.any_occurs_in(text, &is_about_liars));
        let mut hidden = BTreeMap::new();
        for (id, body) in proof_definitions(hir, sources) {
            let mut functions = Vec::new();
            body.for_each_subexpr(&mut |part| {
                functions.extend(outline.words.match_call(Word::Definition, part).map(|[it]| it));
            });
            for function in functions {
                let function = outline.resolve_function(function)?;
                hidden.entry(function.id).or_insert(function);
            }
            let (variables, inner) = strip_foralls(body);
            if let Some([call, effect]) = outline.words.match_call(Word::Writes, inner) {
                outline.hooks.push(outline.parse_hook(call, &variables, effect)?);
                outline.lemmas.push(Lemma::unclaimed(
                    hir[id].name.to_string(),
                    hir[id].span,
                    Form::Hook,
                ));
            }
        }
        for (id, function) in hidden {
            let name = format!("definition {}", hir[id].name);
            outline.lemmas.push(Lemma::unclaimed(name, hir[id].span, Form::Definition(function)));
        }
        outline.read_lemmas(sources)?;
        outline.read_machines(sources);
        Ok(outline)
    }

    fn read_lemmas(&mut self, sources: &SourceMap) -> Result<(), Refusal> {
        let hir = self.hir;
        let properties = hir.properties.iter().filter(|it| it.is_claim());
        for property in properties.filter(|it| is_in_proof(sources, it.span)) {
            let form = Form::Invariant(Statement::Property(property));
            let lemma = Lemma::unclaimed(property.name.to_string(), property.span, form);
            self.lemmas.push(Lemma { is_claimed: true, ..lemma });
        }
        let mut claimed = BTreeSet::new();
        for claim in hir.guarantees.iter().map(|it| &it.proposition) {
            if is_in_proof(sources, claim.span) {
                claimed.insert(named_definition(claim).ok_or_else(|| {
                    refusal(
                        claim.span,
                        "a lemma needs a name: define it with `let`, and write that name after \
                         `guarantee`",
                    )
                })?);
            }
        }
        let mut indices = BTreeMap::new();
        for id in claimed {
            let def = &hir[id];
            if let Some(at) = self.definition_lemma(&def.body) {
                self.lemmas[at].is_claimed = true;
                continue;
            }
            if self.words.match_call::<2>(Word::Writes, strip_foralls(&def.body).1).is_some() {
                continue;
            }
            let mut premises = Vec::new();
            let follows = self.words.match_call(Word::Follows, &def.body);
            if let Some([list, _]) = follows {
                self.collect_premises(list, &indices, &mut premises)?;
            }
            let body = follows.map_or(&def.body, |[_, body]| body);
            let form = match self.parse_contract(body)? {
                Some(Form::Contract(Contract { is_cut: true, .. }) | Form::Loop(_))
                    if follows.is_some() =>
                {
                    return Err(refusal(
                        def.span,
                        "this lemma is proved along with the steps of the protocol: leave out \
                         `follows`",
                    ));
                }
                Some(form) => form,
                None if follows.is_some() => Form::Theorem(body),
                None => Form::Invariant(Statement::Proposition(body)),
            };
            indices.insert(id, self.lemmas.len());
            self.lemmas.push(Lemma {
                name: def.name.to_string(),
                span: def.span,
                form,
                premises,
                is_claimed: true,
            });
        }
        Ok(())
    }

    /// If `expr` is `definition f`, returns the index of the lemma with the equation of `f`.
    fn definition_lemma(&self, expr: &Expr) -> Option<usize> {
        let [function] = self.words.match_call(Word::Definition, expr)?;
        self.hidden_function(named_definition(function)?).map(|(at, _)| at)
    }

    /// If the proof hides `function`, returns the lemma index of its equation, and the instance
    /// that is hidden.
    pub(crate) fn hidden_function(&self, function: DefId) -> Option<(usize, Instance<'h>)> {
        self.lemmas.iter().enumerate().find_map(|(at, lemma)| match lemma.form {
            Form::Definition(own) if own.id == function => Some((at, own)),
            _ => None,
        })
    }

    /// Returns the lemma index and the contract of `function`, if it has one.
    pub(crate) fn contract_of(&self, function: DefId) -> Option<(usize, &Contract<'h>)> {
        self.lemmas.iter().enumerate().find_map(|(at, lemma)| match &lemma.form {
            Form::Contract(contract) if contract.function.id == function => Some((at, contract)),
            _ => None,
        })
    }

    /// Appends to `found` the indices of the lemmas that `expr` names. `expr` is one lemma, or a
    /// list or a conjunction of lemmas.
    fn collect_premises(
        &self,
        expr: &Expr,
        indices: &BTreeMap<DefId, usize>,
        found: &mut Vec<usize>,
    ) -> Result<(), Refusal> {
        let expected =
            || refusal(expr.span, "expected an earlier lemma: name it after `guarantee`");
        match &expr.kind {
            ExprKind::List(parts) => {
                parts.iter().try_for_each(|it| self.collect_premises(it, indices, found))?
            }
            ExprKind::Logic(Connective::And(_), a, b) => {
                self.collect_premises(a, indices, found)?;
                self.collect_premises(b, indices, found)?;
            }
            ExprKind::Holds(inner) => self.collect_premises(inner, indices, found)?,
            ExprKind::Global(id, _) if let Some(at) = indices.get(id) => found.push(*at),
            ExprKind::Global(id, _) => {
                self.collect_premises(&self.hir[*id].body, indices, found)
                    .map_err(|_| expected())?;
            }
            _ => found.push(self.definition_lemma(expr).ok_or_else(expected)?),
        }
        Ok(())
    }

    /// Parses `lemma` as a contract (`ensures`) or a loop invariant (`loop`). Returns `None` if it
    /// is neither.
    fn parse_contract(&self, lemma: &'h Expr) -> Result<Option<Form<'h>>, Refusal> {
        let (variables, body) = strip_foralls(lemma);
        let (requires, promise) = match &body.kind {
            ExprKind::Logic(Connective::Implies, requires, promise) => {
                (Some(&**requires), &**promise)
            }
            _ => (None, body),
        };
        let looped = self.words.match_call(Word::Loop, promise);
        let Some([call, ensures]) = looped.or(self.words.match_call(Word::Ensures, promise)) else {
            return Ok(None);
        };
        let (head, args) = call.head_and_args();
        let function = self.resolve_function(head)?;
        if args.len() != self.hir[function.id].body.strip_lambdas().1 {
            return Err(refusal(
                call.span,
                "expected one argument for each parameter of the definition",
            ));
        }
        let params = self.parse_params(call, &variables)?;
        let is_cut = self.words.any_occurs_in(lemma, &|word| word == Word::Invariants);
        let contract = Contract { function, params, requires, ensures, is_cut };
        match (looped, requires) {
            (Some(_), Some(requires)) => {
                Err(refusal(requires.span, "a loop has no precondition: add this to its invariant"))
            }
            (None, _) if !is_cut && contract.params.location.is_some() => Err(refusal(
                call.span,
                "only a contract with `invariants` can refer to the location",
            )),
            (Some(_), None) => Ok(Some(Form::Loop(contract))),
            (None, _) if self.contract_of(function.id).is_some() => {
                Err(refusal(call.span, "this function has a contract already: join the two"))
            }
            (None, _) if self.hidden_function(function.id).is_some() => {
                Err(refusal(call.span, "a function has a contract or a `definition`, but not both"))
            }
            (None, _) => Ok(Some(Form::Contract(contract))),
        }
    }

    /// Builds the hook that runs `effect` at each `call`, which is a function call or an `m'send`
    /// over the quantified `variables`.
    fn parse_hook(
        &self,
        call: &'h Expr,
        variables: &[LocalId],
        effect: &'h Expr,
    ) -> Result<Hook<'h>, Refusal> {
        let (head, args) = call.head_and_args();
        let (cause, arity) = match head.kind {
            ExprKind::Component(id, Component::Send) => (Cause::Send(id), 2),
            _ => {
                let id = self.resolve_function(head)?.id;
                (Cause::Call(id), self.hir[id].body.strip_lambdas().1)
            }
        };
        if args.len() != arity {
            return Err(refusal(
                call.span,
                "expected one argument for each parameter of the definition",
            ));
        }
        Ok(Hook {
            cause,
            lemma: self.lemmas.len(),
            params: self.parse_params(call, variables)?,
            effect,
        })
    }

    /// Splits the quantified `variables` into the arguments of `call` and an optional variable for
    /// the location.
    fn parse_params(&self, call: &Expr, variables: &[LocalId]) -> Result<Params, Refusal> {
        let expected = || {
            let reason = "expected the variables after `forall` as the arguments, each of them once; \
                          one more may stand for the location";
            refusal(call.span, reason)
        };
        let mut args = Vec::new();
        for arg in call.head_and_args().1 {
            match arg.kind {
                ExprKind::Local(id, _) if !args.contains(&id) => args.push(id),
                _ => return Err(expected()),
            }
        }
        let is_location = |id: LocalId| {
            matches!(self.hir.types.view(self.hir[id].scheme.ty), View::Con(Con::Loc, _))
        };
        match variables.iter().copied().filter(|id| !args.contains(id)).collect::<Vec<_>>()[..] {
            [] => Ok(Params { args, location: None }),
            [id] if is_location(id) => Ok(Params { args, location: Some(id) }),
            _ => Err(expected()),
        }
    }

    /// Resolves `head` to the function that a lemma is about. Fails unless the specification or the
    /// proof defines it.
    fn resolve_function(&self, head: &'h Expr) -> Result<Instance<'h>, Refusal> {
        match head.kind {
            ExprKind::Global(id, _) if id.0 as usize >= self.hir.library => {
                Ok(Instance { id, name: head })
            }
            _ => Err(refusal(
                head.span,
                "expected a function that the specification or the proof defines",
            )),
        }
    }

    /// Finds the machines of the system, and those that only the proof observes.
    fn read_machines(&mut self, sources: &SourceMap) {
        let hir = self.hir;
        let system = hir.main.iter().chain(hir.enables.iter().map(|enable| &enable.class));
        for machine in reachable_machines(hir, system.chain(proof_expressions(hir, sources))) {
            self.add_machine(machine);
        }
    }

    fn add_machine(&mut self, machine: Machine<'h>) {
        let address = from_ref(machine.class).addr();
        if self.classes.contains_key(&address) {
            return;
        }
        let known = self.machines.iter().position(|it| it.matches_class(machine.class));
        self.classes.insert(address, known.unwrap_or(self.machines.len()));
        if known.is_none() {
            self.machines.push(machine);
        }
    }

    /// Returns the index and the reset of each volatile state machine that `message` restarts.
    pub(crate) fn resets_for_message(
        &self,
        message: MessageId,
    ) -> impl Iterator<Item = (usize, &'h Reset)> {
        let all = self.machines.iter().enumerate().filter_map(|(at, it)| Some((at, it.reset?)));
        all.filter(move |(_, reset)| reset.restart_message() == message)
    }

    /// If `class` is a `State` or a `Memory`, returns the index of its state machine and which of
    /// the two it is.
    pub(crate) fn machine_of_class(&self, class: &Expr) -> Option<(usize, StateKind)> {
        let ExprKind::State(kind, ..) = class.kind else { return None };
        let known = self.classes.get(&from_ref(class).addr()).copied();
        // A class that occurs only in a claim is not in `classes`, so compare it with each machine.
        Some((known.or_else(|| self.machines.iter().position(|it| it.matches_class(class)))?, kind))
    }
}

/// Returns each `State` and `Memory` in `roots` and in the definitions that they use.
fn reachable_machines<'h>(hir: &'h Hir, roots: impl Iterator<Item = &'h Expr>) -> Vec<Machine<'h>> {
    let mut machines = Vec::new();
    for root in roots {
        each_reached(hir, root, &mut |part| {
            if let ExprKind::State(_, initial, transitions, reset) = &part.kind {
                machines.push(Machine {
                    class: part,
                    initial,
                    transitions,
                    reset: reset.as_deref(),
                });
            }
        });
    }
    machines
}

/// Splits `forall x y. body` into the variables and `body`, through any number of leading
/// quantifiers.
fn strip_foralls(mut proposition: &Expr) -> (Vec<LocalId>, &Expr) {
    let mut variables = Vec::new();
    while let ExprKind::Quantified(Quantifier::Forall, own, body) = &proposition.kind {
        variables.extend(own);
        proposition = body;
    }
    (variables, proposition)
}
