//! The check that the integers in a witness have 64 bits.
//!
//! The solver's integers have no bound, so it would prove `exists m : Int. m > n` for the greatest
//! `n`. A *witness* is a value that the solver may choose: that of an `exists` in a conclusion, or
//! of a `forall` in a premise or an assumption. It *fits* if the formula ties it to values of the
//! run. The check reads only the text, so it adds nothing to a query.

use std::collections::BTreeSet;

use evc_hir::scope::{Scope, apply_scope, reduce_application, scope_with_pattern};
use evc_hir::ty::{Con, GenericId, TyId, View};
use evc_hir::{Builtin, Connective, DataFunction, DefId, Expr, ExprKind, Hir, LocalId, Quantifier};

use crate::verdict::Refusal;

/// The maximum number of nested definitions that the search for the bounds of a variable unfolds.
const DEPTH_MAX: usize = 8;

/// The maximum number of definitions that the check of one proposition unfolds. Each definition in
/// a chain can double the number.
const UNFOLDED_MAX: usize = 100_000;

/// What a call has to do with the built-in functions of proofs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Call {
    /// It calls a relation that holds only of values that the run has had, such as `was-sent`.
    History,
    /// It reads the state of the proof in another way, such as through a definition.
    Ghost,
    /// It is a hint for the solver, and means the same as its last argument.
    Hint,
    /// It does not read the state of the proof.
    Plain,
}

/// The check of the witnesses of one claim, lemma or assumption.
pub struct Witnesses<'a> {
    hir: &'a Hir,
    is_lemma: bool,
    classify: &'a dyn Fn(&Expr) -> Call,
    /// The type variables that stand for types without integers.
    plain_generics: BTreeSet<GenericId>,
    /// The definitions that have been checked for both truth values.
    checked: BTreeSet<DefId>,
    unfolded: usize,
}

/// The ends of the range of `Int` that a variable cannot pass.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Bounds {
    has_lower: bool,
    has_upper: bool,
}

impl Bounds {
    const NONE: Self = Self::both_if(false);
    const BOTH: Self = Self::both_if(true);

    const fn both_if(is_tied: bool) -> Self {
        Self { has_lower: is_tied, has_upper: is_tied }
    }

    /// Returns the bounds that a conjunction gives if `is_all`, and otherwise a disjunction.
    fn join(self, is_all: bool, other: Self) -> Self {
        let join = |a: bool, b: bool| if is_all { a || b } else { a && b };
        Self {
            has_lower: join(self.has_lower, other.has_lower),
            has_upper: join(self.has_upper, other.has_upper),
        }
    }
}

/// The search for the bounds of one variable.
#[derive(Clone)]
struct Search {
    variable: LocalId,
    /// The variables that are not known to fit, so that they bound nothing.
    loose: BTreeSet<LocalId>,
    /// The number of definitions that have been unfolded on the way here.
    depth: usize,
}

impl<'a> Witnesses<'a> {
    /// Creates the check for a lemma if `is_lemma`, and otherwise for a claim or an assumption.
    /// Only a lemma may take a witness from ghost state, whose integers have no bound.
    pub fn new(hir: &'a Hir, is_lemma: bool, classify: &'a dyn Fn(&Expr) -> Call) -> Self {
        Self {
            hir,
            is_lemma,
            classify,
            plain_generics: BTreeSet::new(),
            checked: BTreeSet::new(),
            unfolded: 0,
        }
    }

    /// Checks each witness that the solver may choose to show that `expr` has the value `truth`.
    ///
    /// # Errors
    /// If a witness may not fit.
    pub fn check_proposition(&mut self, expr: &Expr, truth: bool) -> Result<(), Refusal> {
        // A predicate stands for its result.
        let is_proposition =
            matches!(self.hir.types.view(expr.ty), View::Con(Con::Prop | Con::Arrow, _));
        match &expr.kind {
            ExprKind::Lambda(_, body) => self.check_proposition(body, truth),
            _ if !is_proposition => self.check_parts(expr),
            ExprKind::Logic(connective, a, b) if *connective != Connective::Iff => {
                self.check_proposition(a, truth != (*connective == Connective::Implies))?;
                self.check_proposition(b, truth)
            }
            ExprKind::Quantified(quantifier, variables, body) => {
                if truth == (*quantifier == Quantifier::Exists) {
                    self.check_variables(*quantifier, variables, body)?;
                }
                // The variables fit from here on. A constant takes their place, because the body
                // may call the same definition again, which would capture them.
                let constant = |id: &LocalId| {
                    let ty = self.hir[*id].scheme.ty;
                    (*id, Expr { kind: ExprKind::Unit, ty, span: expr.span })
                };
                let scope = variables.iter().map(constant).collect();
                self.check_proposition(&apply_scope(body, &scope), truth)
            }
            ExprKind::Let(pat, value, body) => {
                let scope = scope_with_pattern(self.hir, pat, (**value).clone(), &Scope::new());
                self.check_proposition(&apply_scope(body, &scope), truth)
            }
            ExprKind::If(condition, yes, no) => {
                self.check_both_values(condition)?;
                [yes, no].into_iter().try_for_each(|branch| self.check_proposition(branch, truth))
            }
            ExprKind::Case(value, arms) => {
                self.check_both_values(value)?;
                arms.iter().try_for_each(|(_, arm)| self.check_proposition(arm, truth))
            }
            _ => self.check_call(expr, truth),
        }
    }

    /// Checks a proposition that is a name, an application or an atom.
    fn check_call(&mut self, expr: &Expr, truth: bool) -> Result<(), Refusal> {
        let (head, args) = expr.head_and_args();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(Builtin::Negation), [operand]) => {
                return self.check_proposition(operand, !truth);
            }
            (ExprKind::Constant(..), [.., last]) if (self.classify)(expr) == Call::Hint => {
                return self.check_proposition(last, truth);
            }
            _ => {}
        }
        let Some(body) = self.unfold(expr) else { return self.check_parts(expr) };
        self.unfolded += 1;
        if self.unfolded > UNFOLDED_MAX {
            let reason =
                "this formula is too large for the prover once its definitions are expanded";
            return Err(Refusal { span: expr.span, reason: reason.to_owned() });
        }
        let outer = self.plain_generics.clone();
        if let ExprKind::Global(id, types) = &head.kind {
            for (generic, ty) in self.hir[*id].scheme.generics.iter().zip(types) {
                if self.has_integers(*ty) {
                    self.plain_generics.remove(generic);
                } else {
                    self.plain_generics.insert(*generic);
                }
            }
        }
        let result = self.check_proposition(&body, truth);
        self.plain_generics = outer;
        result
    }

    /// Checks the propositions inside `expr` for both truth values, since their use is unknown.
    fn check_parts(&mut self, expr: &Expr) -> Result<(), Refusal> {
        let mut parts = Vec::new();
        expr.for_each_child(&mut |part| parts.push(part));
        if let ExprKind::Global(id, _) = expr.kind
            && self.checked.insert(id)
        {
            parts.push(&self.hir[id].body);
        }
        parts.into_iter().try_for_each(|part| self.check_both_values(part))
    }

    fn check_both_values(&mut self, expr: &Expr) -> Result<(), Refusal> {
        if !matches!(self.hir.types.view(expr.ty), View::Con(Con::Prop, _)) {
            return self.check_parts(expr);
        }
        self.check_proposition(expr, true)?;
        self.check_proposition(expr, false)
    }

    /// Checks the `variables` of one quantifier, whose values are witnesses. The other free
    /// variables of `body` have to fit.
    ///
    /// # Errors
    /// If one of them may not fit.
    pub fn check_variables(
        &self,
        quantifier: Quantifier,
        variables: &[LocalId],
        body: &Expr,
    ) -> Result<(), Refusal> {
        let mut loose: BTreeSet<LocalId> = variables.iter().copied().collect();
        for variable in variables.iter().copied() {
            let search = Search { variable, loose: loose.clone(), depth: 0 };
            if !self.fits(&search, body, quantifier == Quantifier::Exists)
                && !self.is_only_argument_of_parameters(variable, body)
            {
                let reason = "the solver could pick an integer with more than 64 bits for this \
                              variable; take it from an event or a collection, or bound it on both \
                              sides without arithmetic, as in `0 <= k /\\ k < n`";
                return Err(Refusal { span: self.hir[variable].span, reason: reason.to_owned() });
            }
            loose.remove(&variable);
        }
        Ok(())
    }

    /// Returns whether the variable of `search` fits if `body` has the value `truth`.
    fn fits(&self, search: &Search, body: &Expr, truth: bool) -> bool {
        !self.has_integers(self.hir[search.variable].scheme.ty)
            || self.implied_bounds(search, body, truth) == Bounds::BOTH
    }

    /// Returns whether `body` only passes `variable` to functions of the configuration, as in
    /// `weight n > 0`. Beyond 64 bits, these may repeat their result for the nearest `Int`, so a
    /// larger witness shows nothing new.
    fn is_only_argument_of_parameters(&self, variable: LocalId, body: &Expr) -> bool {
        let is_it = |expr: &Expr| matches!(expr.kind, ExprKind::Local(id, _) if id == variable);
        let mut reads = 0;
        let mut arguments = 0;
        body.for_each_subexpr(&mut |part| {
            reads += usize::from(is_it(part));
            if let ExprKind::Apply(function, argument) = &part.kind
                && is_it(argument)
                && let (head @ Expr { kind: ExprKind::Param(_), .. }, _) = function.head_and_args()
                && matches!(self.hir.types.view(head.ty), View::Con(Con::Arrow, _))
                && (self.classify)(head) == Call::Plain
            {
                arguments += 1;
            }
        });
        reads == arguments
    }

    /// Returns whether a value of `ty` may contain an `Int`.
    fn has_integers(&self, ty: TyId) -> bool {
        self.hir.any_type_within(ty, &|view| match view {
            View::Con(Con::Int | Con::Msg, _) => true,
            View::Generic(id) => !self.plain_generics.contains(&id),
            _ => false,
        })
    }

    /// Returns the bounds that the variable of `search` has if `expr` has the value `truth`.
    fn implied_bounds(&self, search: &Search, expr: &Expr, truth: bool) -> Bounds {
        let bounds = |part: &Expr, truth: bool| self.implied_bounds(search, part, truth);
        match &expr.kind {
            // A case that cannot occur needs no bound.
            ExprKind::Bool(value) => Bounds::both_if(*value != truth),
            ExprKind::Holds(inner) => bounds(inner, truth),
            ExprKind::Logic(Connective::And(_), a, b) => {
                bounds(a, truth).join(truth, bounds(b, truth))
            }
            ExprKind::Logic(Connective::Or(_), a, b) => {
                bounds(a, truth).join(!truth, bounds(b, truth))
            }
            ExprKind::Logic(Connective::Implies, a, b) => {
                bounds(a, !truth).join(!truth, bounds(b, truth))
            }
            ExprKind::If(condition, yes, no) => {
                let yes = bounds(condition, true).join(true, bounds(yes, truth));
                yes.join(false, bounds(condition, false).join(true, bounds(no, truth)))
            }
            ExprKind::Let(pat, value, body) => {
                let scope = scope_with_pattern(self.hir, pat, (**value).clone(), &Scope::new());
                bounds(&apply_scope(body, &scope), truth)
            }
            ExprKind::Quantified(quantifier, variables, body)
                if truth == (*quantifier == Quantifier::Exists)
                    && !variables.contains(&search.variable) =>
            {
                self.bounds_under_witnesses(search, variables, body, truth)
            }
            ExprKind::Observes(_, value, _) => {
                Bounds::both_if(truth && self.has_component(search.variable, value))
            }
            ExprKind::Member(value, collection) => {
                Bounds::both_if(truth && self.is_taken_from(search, value, collection))
            }
            ExprKind::Apply(..) => self.bounds_of_call(search, expr, truth),
            _ => Bounds::NONE,
        }
    }

    /// Returns the bounds that `body` gives under a further quantifier over the witnesses
    /// `variables`. Those that fit by themselves are bounds too, like `x` in
    /// `exists x in xs : m = x`.
    fn bounds_under_witnesses(
        &self,
        search: &Search,
        variables: &[LocalId],
        body: &Expr,
        truth: bool,
    ) -> Bounds {
        let mut search = search.clone();
        search.loose.extend(variables);
        let bounds = self.implied_bounds(&search, body, truth);
        if bounds == Bounds::BOTH {
            return bounds;
        }
        for variable in variables.iter().copied() {
            if self.fits(&Search { variable, ..search.clone() }, body, truth) {
                search.loose.remove(&variable);
            }
        }
        self.implied_bounds(&search, body, truth)
    }

    /// Returns the bounds that the variable of `search` has if `call` has the value `truth`.
    fn bounds_of_call(&self, search: &Search, call: &Expr, truth: bool) -> Bounds {
        if !call.free_variables().contains(&search.variable) {
            return Bounds::NONE;
        }
        let (head, args) = call.head_and_args();
        match (&head.kind, &args[..], (self.classify)(call)) {
            (ExprKind::Builtin(Builtin::Not | Builtin::Negation), [operand], _) => {
                self.implied_bounds(search, operand, !truth)
            }
            (ExprKind::Builtin(Builtin::IsLeft), [option], _) => {
                Bounds::both_if(truth && self.is_key_of_lookup(search, option))
            }
            (ExprKind::Builtin(operator), [a, b], _) => {
                self.bounds_of_comparison(search, *operator, a, b, truth)
            }
            (_, [a, b], _) if self.names_primitive(head, "identical") => {
                self.bounds_of_comparison(search, Builtin::Equal, a, b, truth)
            }
            (_, [.., last], Call::Hint) => self.implied_bounds(search, last, truth),
            (.., Call::History | Call::Ghost) if truth && self.is_lemma => Bounds::BOTH,
            (.., Call::History) => Bounds::both_if(
                truth && args.iter().any(|arg| self.has_component(search.variable, arg)),
            ),
            _ if search.depth == DEPTH_MAX => Bounds::NONE,
            _ => self.unfold(call).map_or(Bounds::NONE, |body| {
                let deeper = Search { depth: search.depth + 1, ..search.clone() };
                self.implied_bounds(&deeper, &body, truth)
            }),
        }
    }

    /// Returns the bounds that the variable of `search` has if `a operator b` has the value
    /// `truth`. For example, `k < n` gives `k` an upper bound, and `n` a lower one.
    fn bounds_of_comparison(
        &self,
        search: &Search,
        operator: Builtin,
        a: &Expr,
        b: &Expr,
        truth: bool,
    ) -> Bounds {
        let is_tied = |own: &Expr, other: &Expr| {
            self.has_component(search.variable, own) && self.is_known_to_fit(search, other)
        };
        let is_bounded = |own: &Expr, other: &Expr| {
            matches!(own.kind, ExprKind::Local(..))
                && matches!(self.hir.types.view(own.ty), View::Con(Con::Int, _))
                && is_tied(own, other)
        };
        match (operator, truth) {
            (Builtin::Equal, true) | (Builtin::Unequal, false) => {
                Bounds::both_if(is_tied(a, b) || is_tied(b, a))
            }
            (Builtin::Less | Builtin::AtMost, true)
            | (Builtin::Greater | Builtin::AtLeast, false) => {
                Bounds { has_lower: is_bounded(b, a), has_upper: is_bounded(a, b) }
            }
            (Builtin::Less | Builtin::AtMost, false)
            | (Builtin::Greater | Builtin::AtLeast, true) => {
                Bounds { has_lower: is_bounded(a, b), has_upper: is_bounded(b, a) }
            }
            _ => Bounds::NONE,
        }
    }

    /// Returns whether `option` is `map-find key map`, and the variable of `search` is in the key.
    fn is_key_of_lookup(&self, search: &Search, option: &Expr) -> bool {
        let (head, args) = option.head_and_args();
        let [key, map] = args[..] else { return false };
        self.names_primitive(head, "map-find") && self.is_taken_from(search, key, map)
    }

    /// Returns whether `expr` is the library's constant with this `name`.
    fn names_primitive(&self, expr: &Expr, name: &str) -> bool {
        let ExprKind::Constant(id, _) = expr.kind else { return false };
        self.hir[id].library && self.hir[id].name == name
    }

    /// Returns whether the variable of `search` is a component of `element`, and `collection`
    /// depends on no loose variable.
    fn is_taken_from(&self, search: &Search, element: &Expr, collection: &Expr) -> bool {
        self.has_component(search.variable, element)
            && collection.free_variables().is_disjoint(&search.loose)
    }

    /// Returns whether `expr` has no loose variable and no arithmetic, which is exact for the
    /// solver.
    fn is_known_to_fit(&self, search: &Search, expr: &Expr) -> bool {
        use Builtin::{Add, Divide, Multiply, Negate, Subtract};
        let mut calculates = false;
        let callees = self.hir.definitions_used_by([expr]).into_iter().map(|id| &self.hir[id].body);
        for whole in callees.chain([expr]) {
            whole.for_each_subexpr(&mut |part| {
                calculates |= match &part.kind {
                    ExprKind::Builtin(Add | Subtract | Multiply | Divide) => true,
                    // A negative literal is a negation too.
                    ExprKind::Apply(function, operand) => {
                        function.kind == ExprKind::Builtin(Negate)
                            && !matches!(operand.kind, ExprKind::Int(0..))
                    }
                    _ => false,
                };
            });
        }
        !calculates && expr.free_variables().is_disjoint(&search.loose)
    }

    /// Returns whether `value` is `variable`, or is built from it by tuples, records, constructors
    /// and signatures.
    fn has_component(&self, variable: LocalId, value: &Expr) -> bool {
        match &value.kind {
            ExprKind::Local(id, _) => *id == variable,
            ExprKind::Tuple(parts) | ExprKind::Record(parts) => {
                parts.iter().any(|part| self.has_component(variable, part))
            }
            ExprKind::ToInt(inner) => self.has_component(variable, inner),
            ExprKind::Apply(function, argument) => match function.kind {
                ExprKind::Builtin(Builtin::Inl | Builtin::Inr)
                | ExprKind::Data(.., DataFunction::Build) => self.has_component(variable, argument),
                ExprKind::Apply(ref head, _) if self.names_primitive(head, "sign") => {
                    self.has_component(variable, argument)
                }
                _ => self.unfold(value).is_some_and(|body| self.has_component(variable, &body)),
            },
            _ => false,
        }
    }

    /// If `call` names or applies a definition that is not recursive, returns its body with the
    /// arguments.
    fn unfold(&self, call: &Expr) -> Option<Expr> {
        if matches!(call.head_and_args().0.kind, ExprKind::Builtin(_)) {
            return None;
        }
        let (body, scope) = reduce_application(self.hir, call, Vec::new(), &Scope::new())?;
        Some(apply_scope(&body, &scope))
    }
}
