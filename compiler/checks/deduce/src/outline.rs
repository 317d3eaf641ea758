//! The outline of a proof: its lemmas by their forms, its writes to ghost state, and the machines
//! of its specification. Reading it evaluates nothing.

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
    /// Whether a `guarantee` names it. Only a definition or a hook may lack one.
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
    /// A hook. Its hints have to be proved.
    Hook,
}

/// The text of an invariant or a claim.
#[derive(Clone, Copy)]
pub(crate) enum Statement<'h> {
    Proposition(&'h Expr),
    /// A declaration with a keyword.
    Property(&'h Property),
}

/// A function that a lemma is about. If it is generic, the lemma is about one choice of types.
#[derive(Clone, Copy)]
pub(crate) struct Instance<'h> {
    pub(crate) id: DefId,
    /// Its name in the lemma, with those types.
    pub(crate) name: &'h Expr,
}

/// The variables in front of a contract or a hook.
pub(crate) struct Params {
    /// Those for the arguments of the call.
    pub(crate) args: Vec<LocalId>,
    /// One more, for the location of the process, if the function does not get that.
    pub(crate) location: Option<LocalId>,
}

/// The contract of a function, or the invariant of a fold in it.
pub(crate) struct Contract<'h> {
    pub(crate) function: Instance<'h>,
    pub(crate) params: Params,
    pub(crate) requires: Option<&'h Expr>,
    /// A predicate of the result, or of the state of the fold and the elements so far.
    pub(crate) ensures: &'h Expr,
    /// Whether it uses `invariants`, and so cuts a step into parts that each keep all invariants.
    pub(crate) is_cut: bool,
}

/// A change of ghost state, which a call or a message causes.
pub(crate) struct Hook<'h> {
    pub(crate) cause: Cause,
    /// Its index among the lemmas.
    pub(crate) lemma: usize,
    /// The arguments of a message are its destination and its body.
    pub(crate) params: Params,
    pub(crate) effect: &'h Expr,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Cause {
    Call(DefId),
    Send(MessageId),
}

/// A `State` or a `Memory`. The classes of one `process` are one machine.
pub(crate) struct Machine<'h> {
    pub(crate) class: &'h Expr,
    pub(crate) initial: &'h Expr,
    /// Each function with the class of its inputs.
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
    /// Whether the proof covers liars.
    pub(crate) has_liars: bool,
}

pub(crate) fn refusal(span: Span, reason: impl Into<String>) -> Refusal {
    Refusal { span, reason: reason.into() }
}

pub(crate) fn is_in_proof(sources: &SourceMap, span: Span) -> bool {
    sources.source(span.file).name.ends_with(".proof")
}

/// The definitions in the proof files of a typed tree.
pub(crate) fn definitions<'h>(
    hir: &'h Hir,
    sources: &SourceMap,
) -> impl Iterator<Item = (DefId, &'h Expr)> {
    let own = (0..).map(DefId).zip(&hir.defs).filter(|(_, def)| is_in_proof(sources, def.span));
    own.map(|(id, def)| (id, &def.body))
}

/// The expressions in the definitions and the properties of the proof files, and in constraints.
fn texts<'h>(hir: &'h Hir, sources: &SourceMap) -> impl Iterator<Item = &'h Expr> {
    let properties = hir.properties.iter().filter(|it| is_in_proof(sources, it.span));
    let bodies = definitions(hir, sources).map(|(_, body)| body);
    bodies.chain(constraints(hir)).chain(properties.flat_map(|it| [&it.class, &it.body]))
}

/// Whether a proof is for this prover: it uses a word that `evc-prove` does not know.
pub fn applies(hir: &Hir, sources: &SourceMap) -> bool {
    choosing_word(hir, sources).is_some()
}

/// The place of the first word in a proof that only this prover knows.
pub fn choosing_word(hir: &Hir, sources: &SourceMap) -> Option<Span> {
    let words = Words::new(hir, sources);
    let is_own = |part: &Expr| words.of(part).is_some_and(|word| !word.is_shared());
    let mut found = None;
    for body in texts(hir, sources) {
        body.each(&mut |part| found = found.or_else(|| is_own(part).then_some(part.span)));
    }
    found
}

/// The constraints of the parameters, which may use the words of proofs too.
pub(crate) fn constraints(hir: &Hir) -> impl Iterator<Item = &Expr> {
    hir.params.iter().filter_map(|param| param.constraint.as_ref())
}

/// Any place in the text of a proof that is not empty.
pub(crate) fn any_place(hir: &Hir, sources: &SourceMap) -> Option<Span> {
    texts(hir, sources).map(|body| body.span).next()
}

/// The definition that a `guarantee` names.
pub(crate) fn named(proposition: &Expr) -> Option<DefId> {
    match &proposition.kind {
        ExprKind::Holds(inner) => named(inner),
        ExprKind::Global(id, _) => Some(*id),
        _ => None,
    }
}

impl<'h> Lemma<'h> {
    fn unclaimed(name: String, span: Span, form: Form<'h>) -> Self {
        Self { name, span, form, premises: Vec::new(), is_claimed: false }
    }
}

impl Machine<'_> {
    /// Whether a class is its `State` or its `Memory`.
    fn is(&self, class: &Expr) -> bool {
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

    /// The outline of a proof for `evc-prove`, without its lemmas. It has the machines that the
    /// proof reads, as far as they have no arguments and their states have sorts.
    pub(crate) fn of_plain(hir: &'h Hir, sources: &SourceMap) -> Self {
        let mut outline = Self::empty(hir, sources);
        let mut sorts = Sorts::new(hir);
        for machine in machines(hir, definitions(hir, sources).map(|(_, body)| body)) {
            let sort = sorts.of(hir.value_type(machine.class), &Generics::new());
            if machine.class.free_variables().is_empty() && sort.is_ok_and(|sort| sort.is_data()) {
                outline.add_machine(machine);
            }
        }
        outline
    }

    pub(crate) fn read(hir: &'h Hir, sources: &SourceMap) -> Result<Self, Refusal> {
        let mut outline = Self::empty(hir, sources);
        let is_about_liars = |word| matches!(word, Word::Lies | Word::WasSigned);
        outline.has_liars =
            texts(hir, sources).any(|text| outline.words.occur_in(text, &is_about_liars));
        let mut hidden = BTreeMap::new();
        for (id, body) in definitions(hir, sources) {
            let mut functions = Vec::new();
            body.each(&mut |part| {
                functions.extend(outline.words.applied(Word::Definition, part).map(|[it]| it));
            });
            for function in functions {
                let function = outline.function(function)?;
                hidden.entry(function.id).or_insert(function);
            }
            let (variables, inner) = universal(body);
            if let Some([call, effect]) = outline.words.applied(Word::Writes, inner) {
                outline.hooks.push(outline.hook(call, &variables, effect)?);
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
                claimed.insert(
                    named(claim)
                        .ok_or_else(|| refusal(claim.span, "a lemma needs a definition"))?,
                );
            }
        }
        let mut indices = BTreeMap::new();
        for id in claimed {
            let def = &hir[id];
            if let Some(at) = self.definition(&def.body) {
                self.lemmas[at].is_claimed = true;
                continue;
            }
            if self.words.applied::<2>(Word::Writes, universal(&def.body).1).is_some() {
                continue;
            }
            let mut premises = Vec::new();
            let follows = self.words.applied(Word::Follows, &def.body);
            if let Some([list, _]) = follows {
                self.premises(list, &indices, &mut premises)?;
            }
            let body = follows.map_or(&def.body, |[_, body]| body);
            let form = match self.contract(body)? {
                Some(Form::Contract(Contract { is_cut: true, .. }) | Form::Loop(_))
                    if follows.is_some() =>
                {
                    return Err(refusal(
                        def.span,
                        "this lemma is a part of steps: leave out `follows`",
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

    /// The index of the lemma for an expression `definition f`.
    fn definition(&self, expr: &Expr) -> Option<usize> {
        let [function] = self.words.applied(Word::Definition, expr)?;
        self.hidden(named(function)?).map(|(at, _)| at)
    }

    /// The index of the equation of a function that the proof hides, with that function.
    pub(crate) fn hidden(&self, function: DefId) -> Option<(usize, Instance<'h>)> {
        self.lemmas.iter().enumerate().find_map(|(at, lemma)| match lemma.form {
            Form::Definition(own) if own.id == function => Some((at, own)),
            _ => None,
        })
    }

    /// The contract of a function, with its index.
    pub(crate) fn contract_of(&self, function: DefId) -> Option<(usize, &Contract<'h>)> {
        self.lemmas.iter().enumerate().find_map(|(at, lemma)| match &lemma.form {
            Form::Contract(contract) if contract.function.id == function => Some((at, contract)),
            _ => None,
        })
    }

    /// Adds the lemmas that an expression names: one, or a list or a conjunction of them.
    fn premises(
        &self,
        expr: &Expr,
        indices: &BTreeMap<DefId, usize>,
        found: &mut Vec<usize>,
    ) -> Result<(), Refusal> {
        let expected =
            || refusal(expr.span, "expected an earlier lemma: name it after `guarantee`");
        match &expr.kind {
            ExprKind::List(parts) => {
                parts.iter().try_for_each(|it| self.premises(it, indices, found))?
            }
            ExprKind::Logic(Connective::And(_), a, b) => {
                self.premises(a, indices, found)?;
                self.premises(b, indices, found)?;
            }
            ExprKind::Holds(inner) => self.premises(inner, indices, found)?,
            ExprKind::Global(id, _) if let Some(at) = indices.get(id) => found.push(*at),
            ExprKind::Global(id, _) => {
                self.premises(&self.hir[*id].body, indices, found).map_err(|_| expected())?;
            }
            _ => found.push(self.definition(expr).ok_or_else(expected)?),
        }
        Ok(())
    }

    /// The form of a lemma, if it is a contract or the invariant of a loop.
    fn contract(&self, lemma: &'h Expr) -> Result<Option<Form<'h>>, Refusal> {
        let (variables, body) = universal(lemma);
        let (requires, promise) = match &body.kind {
            ExprKind::Logic(Connective::Implies, requires, promise) => {
                (Some(&**requires), &**promise)
            }
            _ => (None, body),
        };
        let looped = self.words.applied(Word::Loop, promise);
        let Some([call, ensures]) = looped.or(self.words.applied(Word::Ensures, promise)) else {
            return Ok(None);
        };
        let (head, args) = call.spine();
        let function = self.function(head)?;
        if args.len() != self.hir[function.id].body.under_lambdas().1 {
            return Err(refusal(
                call.span,
                "expected one argument for each parameter of the definition",
            ));
        }
        let params = self.params(call, &variables)?;
        let is_cut = self.words.occur_in(lemma, &|word| word == Word::Invariants);
        let contract = Contract { function, params, requires, ensures, is_cut };
        match (looped, requires) {
            (Some(_), Some(requires)) => {
                Err(refusal(requires.span, "a loop has no precondition: add this to its invariant"))
            }
            (None, _) if !is_cut && contract.params.location.is_some() => Err(refusal(
                call.span,
                "only a contract with `invariants` can speak of the location",
            )),
            (Some(_), None) => Ok(Some(Form::Loop(contract))),
            (None, _) if self.contract_of(function.id).is_some() => {
                Err(refusal(call.span, "this function has a contract already: join the two"))
            }
            (None, _) if self.hidden(function.id).is_some() => {
                Err(refusal(call.span, "a function has a contract or a `definition`, but not both"))
            }
            (None, _) => Ok(Some(Form::Contract(contract))),
        }
    }

    fn hook(
        &self,
        call: &'h Expr,
        variables: &[LocalId],
        effect: &'h Expr,
    ) -> Result<Hook<'h>, Refusal> {
        let (head, args) = call.spine();
        let (cause, arity) = match head.kind {
            ExprKind::Component(id, Component::Send) => (Cause::Send(id), 2),
            _ => {
                let id = self.function(head)?.id;
                (Cause::Call(id), self.hir[id].body.under_lambdas().1)
            }
        };
        if args.len() != arity {
            return Err(refusal(
                call.span,
                "expected one argument for each parameter of the definition",
            ));
        }
        Ok(Hook { cause, lemma: self.lemmas.len(), params: self.params(call, variables)?, effect })
    }

    /// The roles of the quantified variables in front of a call.
    fn params(&self, call: &Expr, variables: &[LocalId]) -> Result<Params, Refusal> {
        let expected = || {
            let reason = "expected the variables after `forall` as the arguments, each of them once; \
                          one more may stand for the location";
            refusal(call.span, reason)
        };
        let mut args = Vec::new();
        for arg in call.spine().1 {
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

    /// The definition of a function that a lemma is about.
    fn function(&self, head: &'h Expr) -> Result<Instance<'h>, Refusal> {
        match head.kind {
            ExprKind::Global(id, _) if id.0 as usize >= self.hir.library => {
                Ok(Instance { id, name: head })
            }
            _ => Err(refusal(head.span, "expected a function that the text or the proof defines")),
        }
    }

    /// Finds the machines of the system, and those that only the proof observes.
    fn read_machines(&mut self, sources: &SourceMap) {
        let hir = self.hir;
        let system = hir.main.iter().chain(hir.enables.iter().map(|enable| &enable.class));
        for machine in machines(hir, system.chain(texts(hir, sources))) {
            self.add_machine(machine);
        }
    }

    fn add_machine(&mut self, machine: Machine<'h>) {
        let address = from_ref(machine.class).addr();
        if self.classes.contains_key(&address) {
            return;
        }
        let known = self.machines.iter().position(|it| it.is(machine.class));
        self.classes.insert(address, known.unwrap_or(self.machines.len()));
        if known.is_none() {
            self.machines.push(machine);
        }
    }

    /// The indices of the volatile machines that a message restarts, each with its reset.
    pub(crate) fn resets(&self, message: MessageId) -> impl Iterator<Item = (usize, &'h Reset)> {
        let all = self.machines.iter().enumerate().filter_map(|(at, it)| Some((at, it.reset?)));
        all.filter(move |(_, reset)| reset.message() == message)
    }

    /// The index of the machine that a class is, and whether it is a `State` or a `Memory`.
    pub(crate) fn machine(&self, class: &Expr) -> Option<(usize, StateKind)> {
        let ExprKind::State(kind, ..) = class.kind else { return None };
        let known = self.classes.get(&from_ref(class).addr()).copied();
        // Only a claim may have this class of the machine.
        Some((known.or_else(|| self.machines.iter().position(|it| it.is(class)))?, kind))
    }
}

/// Each `State` and `Memory` that some expressions reach.
fn machines<'h>(hir: &'h Hir, roots: impl Iterator<Item = &'h Expr>) -> Vec<Machine<'h>> {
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

/// The variables of the universal quantifiers in front of a proposition, and the rest.
fn universal(mut proposition: &Expr) -> (Vec<LocalId>, &Expr) {
    let mut variables = Vec::new();
    while let ExprKind::Quantified(Quantifier::Forall, own, body) = &proposition.kind {
        variables.extend(own);
        proposition = body;
    }
    (variables, proposition)
}
