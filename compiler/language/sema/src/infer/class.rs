//! Type-checks the class forms and the operators on classes (`classes.md` of the manual).

use evc_base::Span;
use evc_syntax::ast;

use super::given::{Given, Role};
use super::{Infer, Reason};
use crate::hir::{ClassForm, Expr, ExprKind, Pat, PatKind, SelfReference};
use crate::names::{ClassOperator, Entry};
use crate::problems;
use crate::ty::{Con, TyId, View};

/// The note in diagnostics that says which arguments the function of a composition receives.
const COMPOSITION_GIVES: &str =
    "a composition gives its function the location and a value of each class";

/// The note in diagnostics that says which arguments the function of `O` receives.
const BAGS_GIVES: &str = "`O` gives its function the location and the bag of each class";

/// The note in diagnostics for a class form that passes only the location to its function.
const LOCATION_GIVES: &str = "this form gives its function the location";

impl Infer {
    /// Returns the class operator that `op` denotes in the current scope, if any.
    pub(super) fn class_operator_of(&self, op: &ast::Name) -> Option<ClassOperator> {
        match self.scope.get(&op.text) {
            Some(Entry::ClassOperator(operator)) => Some(operator),
            _ => None,
        }
    }

    /// Whether a type is an event class.
    pub(super) fn is_class(&self, ty: TyId) -> bool {
        matches!(self.hir.types.view(ty), View::Con(Con::Class, _))
    }

    fn class_type_of(&mut self, element: TyId) -> TyId {
        self.hir.types.con(Con::Class, vec![element])
    }

    fn bag_type_of(&mut self, element: TyId) -> TyId {
        self.hir.types.con(Con::Bag, vec![element])
    }

    /// Returns `T` for the type `T Class`, and a fresh type variable for any other type.
    fn class_element_type(&mut self, class: TyId) -> TyId {
        match self.hir.types.view(class) {
            View::Con(Con::Class, [element]) => *element,
            View::Con(..) | View::Var | View::Generic(_) => self.fresh_type(),
        }
    }

    /// Checks that `class` is an event class of any element type, and returns the typed expression
    /// and that element type. `why` is the label for a mismatch.
    pub(super) fn check_any_class(
        &mut self,
        class: &ast::Expr,
        why: (Span, &'static str),
    ) -> (Expr, TyId) {
        let element = self.fresh_type();
        let ty = self.class_type_of(element);
        (self.check_expr(class, ty, &Some((why.0, why.1.into()))), element)
    }

    /// Type-checks `left op right`, where `op` is a class operator such as `||`, against the class
    /// type `class`.
    pub(super) fn check_class_operator(
        &mut self,
        span: Span,
        left: &ast::Expr,
        op: &ast::Name,
        right: &ast::Expr,
        class: TyId,
        reason: &Reason,
    ) -> Expr {
        let Some(operator) = self.class_operator_of(op) else { return self.error_expr(span) };
        if operator == ClassOperator::Delegate {
            return self.check_delegation(span, left, right, class, reason);
        }
        let fallback = Some((op.span, operand_explanation(operator).into()));
        let before = self.diagnostics.len();
        let left = self.check_expr(left, class, if reason.is_some() { reason } else { &fallback });
        let kind: fn(Box<Expr>, Box<Expr>) -> ExprKind = match operator {
            ClassOperator::At => ExprKind::At,
            ClassOperator::Until => ExprKind::Until,
            ClassOperator::Default => ExprKind::Default,
            ClassOperator::Otherwise => ExprKind::Otherwise,
            ClassOperator::Parallel | ClassOperator::Delegate => ExprKind::Parallel,
        };
        let right = match operator {
            ClassOperator::At => {
                let loc = self.atomic_type(Con::Loc);
                let locations = self.bag_type_of(loc);
                let why = Some((op.span, "`@` takes a bag of locations".into()));
                self.check_expr(right, locations, &why)
            }
            ClassOperator::Until => {
                self.check_any_class(right, (op.span, operand_explanation(operator))).0
            }
            ClassOperator::Default => {
                let element = self.class_element_type(class);
                let same = Some((left.span, "the class has values of this type".into()));
                self.check_class_default(right, op.span, element, &same)
            }
            // If the left operand is not a class, the operator is not a class operator.
            _ if self.diagnostics.len() > before && !self.is_class(left.ty) => {
                self.infer_expr(right)
            }
            ClassOperator::Parallel | ClassOperator::Otherwise | ClassOperator::Delegate => {
                let same = Some((left.span, "the left side has this type".into()));
                self.check_expr(right, class, if reason.is_some() { reason } else { &same })
            }
        };
        Expr { kind: kind(left.into(), right.into()), ty: class, span }
    }

    /// Type-checks the delegation `X >>= F` against the class type `class`.
    fn check_delegation(
        &mut self,
        span: Span,
        left: &ast::Expr,
        right: &ast::Expr,
        class: TyId,
        reason: &Reason,
    ) -> Expr {
        let (left, element) =
            self.check_any_class(left, (span, "`>>=` takes the values of a class"));
        let from = Some((left.span, "`>>=` gives each value of this class to the function"));
        let role = Role {
            form: span,
            args: vec![Given { ty: element, from }],
            gives: "`>>=` gives each value of the class to this function",
            result: class,
            needs: Some("`>>=` starts the class that the function returns"),
            outer: reason.clone(),
            wrap: "write a function that takes the value and returns a class, as in `\\_. X`",
            order: "take one value of the class, as in `\\x. …`",
            unsound: false,
        };
        let right = self.check_form_function(right, &role);
        Expr { kind: ExprKind::Delegate(left.into(), right.into()), ty: class, span }
    }

    /// Type-checks the default `b` in `X ? b` or `Prior(self) ? b`, which must be a function from
    /// the location to a bag of `element`.
    fn check_class_default(
        &mut self,
        default: &ast::Expr,
        form: Span,
        element: TyId,
        outer: &Reason,
    ) -> Expr {
        let result = self.bag_type_of(element);
        self.check_location_function(
            default,
            form,
            result,
            "`?` needs a function of the location to a bag",
            outer,
        )
    }

    /// Checks that `function`, an operand of the class form at `form`, maps a location to `result`.
    pub(super) fn check_location_function(
        &mut self,
        function: &ast::Expr,
        form: Span,
        result: TyId,
        needs: &'static str,
        outer: &Reason,
    ) -> Expr {
        let loc = self.atomic_type(Con::Loc);
        let role = Role {
            form,
            args: vec![Given::location(loc)],
            gives: LOCATION_GIVES,
            result,
            needs: Some(needs),
            outer: outer.clone(),
            wrap: "write a function of the location, as in `\\slf. value`",
            order: "take the location only, as in `\\slf. …`",
            unsound: false,
        };
        self.check_form_function(function, &role)
    }

    /// Builds the function that a class operator denotes as a value: `op ||` becomes
    /// `\x.\y. x || y`.
    pub(super) fn class_operator_as_function(
        &mut self,
        span: Span,
        operator: ClassOperator,
    ) -> Expr {
        let a = self.fresh_type();
        let b = self.fresh_type();
        let class = self.class_type_of(a);
        let other = self.class_type_of(b);
        let loc = self.atomic_type(Con::Loc);
        let (right, result) = match operator {
            ClassOperator::Parallel | ClassOperator::Otherwise => (class, class),
            ClassOperator::At => (self.bag_type_of(loc), class),
            ClassOperator::Until => (other, class),
            ClassOperator::Delegate => (self.hir.types.arrow(a, other), other),
            ClassOperator::Default => {
                let bag = self.bag_type_of(a);
                (self.hir.types.arrow(loc, bag), class)
            }
        };
        let build: fn(Box<Expr>, Box<Expr>) -> ExprKind = match operator {
            ClassOperator::Parallel => ExprKind::Parallel,
            ClassOperator::At => ExprKind::At,
            ClassOperator::Delegate => ExprKind::Delegate,
            ClassOperator::Until => ExprKind::Until,
            ClassOperator::Default => ExprKind::Default,
            ClassOperator::Otherwise => ExprKind::Otherwise,
        };
        let (left_pat, left) = self.fresh_variable(span, "x", class);
        let (right_pat, right) = self.fresh_variable(span, "y", right);
        let body = Expr { kind: build(left.into(), right.into()), ty: result, span };
        let inner = self.build_lambda(right_pat, body);
        self.build_lambda(left_pat, inner)
    }

    /// Type-checks a class form (`classes.md` of the manual), such as `State (…)` or `f o X`,
    /// against the class type `class`.
    pub(super) fn check_class_form(
        &mut self,
        expr: &ast::Expr,
        class: TyId,
        reason: &Reason,
    ) -> Expr {
        let span = expr.span;
        let kind = match &expr.kind {
            ast::ExprKind::Compose { function, composition, inputs, prior } => {
                if let Some(meant) = self.regroup_composition(span, function, expr) {
                    return self.check_expr(&meant, class, reason);
                }
                return self.check_composition(
                    span,
                    *composition,
                    function,
                    &inputs[..],
                    prior.as_ref(),
                    class,
                    reason,
                );
            }
            ast::ExprKind::State { kind, init, transitions } => {
                return self.check_state_form(span, *kind, init, transitions, class, reason);
            }
            ast::ExprKind::Form(form, argument) => {
                return self.check_unary_class_form(span, *form, argument, class, reason);
            }
            ast::ExprKind::Local(simulated, location, header) => {
                self.check_local_simulation(span, class, reason, simulated, location, header)
            }
            ast::ExprKind::Delegate(left, pat, right) => {
                let (left, element) =
                    self.check_any_class(left, (span, "`>>` takes the values of a class"));
                let from = "`>>` takes the values of this class apart";
                let fallback = Some((span, "`>>` starts a class for each value".into()));
                let reason = if reason.is_some() { reason } else { &fallback };
                let place = pat.span.to(right.span);
                let lambda = self.check_lambda(
                    place,
                    pat,
                    element,
                    &Some((left.span, from.into())),
                    |infer| infer.check_expr(right, class, reason),
                );
                ExprKind::Delegate(left.into(), lambda.into())
            }
            _ => ExprKind::Null,
        };
        Expr { kind, ty: class, span }
    }

    /// Type-checks a class form with one argument, such as `Once(X)`, against the class type
    /// `class`.
    fn check_unary_class_form(
        &mut self,
        span: Span,
        form: ClassForm,
        argument: &ast::Expr,
        class: TyId,
        reason: &Reason,
    ) -> Expr {
        let argument = match form {
            ClassForm::Prior | ClassForm::Once | ClassForm::Skip => {
                let fallback = Some((span, "this form takes an event class".into()));
                self.check_expr(argument, class, if reason.is_some() { reason } else { &fallback })
            }
            ClassForm::Output => {
                let element = self.class_element_type(class);
                let bag = self.bag_type_of(element);
                let needs = "`Output` needs a function of the location to a bag";
                self.check_location_function(argument, span, bag, needs, reason)
            }
            ClassForm::OnLoc => {
                let needs = "`OnLoc` needs a function of the location to a class";
                self.check_location_function(argument, span, class, needs, reason)
            }
        };
        Expr { kind: ExprKind::Form(form, argument.into()), ty: class, span }
    }

    /// Type-checks `Local(X, l, h)`, which simulates the class `X` at the location `l`.
    fn check_local_simulation(
        &mut self,
        span: Span,
        class: TyId,
        reason: &Reason,
        simulated: &ast::Expr,
        location: &ast::Expr,
        header: &ast::Expr,
    ) -> ExprKind {
        let fallback = Some((span, "`Local` simulates an event class".into()));
        let reason = if reason.is_some() { reason } else { &fallback };
        let simulated = self.check_expr(simulated, class, reason);
        let loc = self.atomic_type(Con::Loc);
        let why = Some((span, "`Local` simulates the class at a location".into()));
        let location = self.check_expr(location, loc, &why);
        let tok = self.atomic_type(Con::Tok);
        let tokens = self.hir.types.con(Con::List, vec![tok]);
        let why = Some((span, "`Local` takes a header, which is a list of tokens".into()));
        let header = self.check_expr(header, tokens, &why);
        ExprKind::Simulated(simulated.into(), location.into(), header.into())
    }

    /// If `compose` has the form `A || f o X`, which parses as `(A || f) o X`, reports an error and
    /// returns the intended `A || (f o X)`. The same applies to the other class operators.
    fn regroup_composition(
        &mut self,
        span: Span,
        function: &ast::Expr,
        compose: &ast::Expr,
    ) -> Option<ast::Expr> {
        let ast::ExprKind::Infix(left, op, right) = &function.kind else { return None };
        self.class_operator_of(op)?;
        self.report(problems::operator_in_composition(function.span, right.span, &op.text, span));
        let mut inner = compose.clone();
        inner.span = right.span.to(span);
        if let ast::ExprKind::Compose { function, .. } = &mut inner.kind {
            *function = right.clone();
        }
        let kind = ast::ExprKind::Infix(left.clone(), op.clone(), inner.into());
        Some(ast::Expr { kind, span })
    }

    /// Type-checks the composition `f o (X, Y)` or `F O (X, Y)`. `prior` is its `Prior(self)`
    /// input, if it has one.
    fn check_composition(
        &mut self,
        span: Span,
        composition: ast::Composition,
        function: &ast::Expr,
        inputs: &[ast::Expr],
        prior: Option<&ast::PriorSelf>,
        class: TyId,
        reason: &Reason,
    ) -> Expr {
        let bags = composition == ast::Composition::General;
        let element = self.class_element_type(class);
        let before = self.diagnostics.len();
        let mut args = vec![Given::location(self.atomic_type(Con::Loc))];
        let mut classes = Vec::new();
        for input in inputs {
            let why = "a composition combines event classes";
            let (input, value) = self.check_any_class(input, (span, why));
            let ty = if bags { self.bag_type_of(value) } else { value };
            let words = if bags {
                "the function gets the bag of this class"
            } else {
                "the function gets the values of this class"
            };
            args.push(Given { ty, from: Some((input.span, words)) });
            classes.push(input);
        }
        if let Some(prior) = prior {
            args.push(Given {
                ty: element,
                from: Some((prior.span, "the function gets its own prior values")),
            });
        }
        let result = self.bag_type_of(element);
        let role = Role {
            form: span,
            args,
            gives: if bags { BAGS_GIVES } else { COMPOSITION_GIVES },
            result,
            needs: Some("the function of a composition returns a bag"),
            outer: reason.clone(),
            wrap: "write a function on the left, as in `(\\slf.\\x. {x}) o (X)`",
            order: "take the location first and then what each class gives, as in `\\slf.\\x. {x}`",
            unsound: self.diagnostics.len() > before,
        };
        let function = self.check_form_function(function, &role).into();
        let prior = prior.map(|prior| self.check_prior_self(prior, element));
        let kind = match (bags, prior) {
            (false, prior) => ExprKind::Compose(function, classes, prior),
            (true, None) => ExprKind::ComposeBags(function, classes),
            (true, Some(prior)) => {
                self.report(problems::prior_self_in_bag_composition(prior.span));
                ExprKind::Error
            }
        };
        Expr { kind, ty: class, span }
    }

    /// Type-checks the default of `Prior(self)`, if it has one. A bag literal `b` as the default
    /// becomes the constant function `\_. b`.
    fn check_prior_self(&mut self, prior: &ast::PriorSelf, element: TyId) -> SelfReference {
        let default = prior.default.as_ref().map(|default| {
            let why = Some((
                prior.span,
                "the default of `Prior(self)` has the type of the composition's values".into(),
            ));
            if !matches!(default.kind, ast::ExprKind::Bag(_)) {
                return Box::new(self.check_class_default(default, prior.span, element, &why));
            }
            let bag = self.bag_type_of(element);
            let bag = self.check_expr(default, bag, &why);
            let loc = self.atomic_type(Con::Loc);
            let wild = Pat { kind: PatKind::Wild, ty: loc, span: default.span };
            Box::new(self.build_lambda(wild, bag))
        });
        SelfReference { default, span: prior.span }
    }

    /// Type-checks `State (i, t1, X1, …)` or `Memory (i, t1, X1, …)` against the class type
    /// `class`.
    fn check_state_form(
        &mut self,
        span: Span,
        kind: ast::StateKind,
        init: &ast::Expr,
        transitions: &[(ast::Expr, ast::Expr)],
        class: TyId,
        reason: &Reason,
    ) -> Expr {
        let state = self.class_element_type(class);
        let needs = "the initial state is a function of the location";
        let init = self.check_location_function(init, span, state, needs, reason);
        let mut checked = Vec::new();
        for (transition, input) in transitions {
            checked.push(self.check_transition(span, init.span, state, transition, input));
        }
        Expr { kind: ExprKind::State(kind, init.into(), checked, None), ty: class, span }
    }

    /// Type-checks one transition function of a `State` or `Memory` and the class `input` that
    /// triggers it. Returns both, in that order.
    fn check_transition(
        &mut self,
        form: Span,
        init: Span,
        state: TyId,
        transition: &ast::Expr,
        input: &ast::Expr,
    ) -> (Expr, Expr) {
        let before = self.diagnostics.len();
        let input = self.infer_expr(input);
        // A function in place of the class suggests that the two arguments are swapped.
        if matches!(self.hir.types.view(input.ty), View::Con(Con::Arrow, _)) {
            let transition = self.infer_expr(transition);
            if self.is_class(transition.ty) {
                self.report(problems::transition_after_class(input.span, transition.span));
                return (input, transition);
            }
        }
        let value = self.fresh_type();
        let class = self.class_type_of(value);
        let why = "every second argument after the initial state is an event class";
        let input = self.coerce_to(input, class, &Some((form, why.into())));
        let loc = self.atomic_type(Con::Loc);
        let from_input = Some((input.span, "the transition gets the values of this class"));
        let from_state = Some((init, "the transition gets the old state"));
        let role = Role {
            form,
            args: vec![
                Given::location(loc),
                Given { ty: value, from: from_input },
                Given { ty: state, from: from_state },
            ],
            gives: "a transition takes the location, an input and the old state",
            result: state,
            needs: None,
            outer: Some((init, "the initial state has this type".into())),
            wrap: "write a transition, as in `\\slf.\\x.\\s. s`",
            order: "take the location, the input and the old state, in this order, as in \
                    `\\slf.\\x.\\s. …`",
            unsound: self.diagnostics.len() > before,
        };
        (self.check_form_function(transition, &role), input)
    }
}

/// Returns the phrase that explains in a diagnostic which operands `operator` takes.
fn operand_explanation(operator: ClassOperator) -> &'static str {
    match operator {
        ClassOperator::Parallel => "`||` joins two event classes",
        ClassOperator::At => "`@` places an event class at locations",
        ClassOperator::Delegate => "`>>=` takes the values of a class",
        ClassOperator::Until => "`until` ends one event class with another",
        ClassOperator::Default => "`?` gives an event class a default",
        ClassOperator::Otherwise => "`??` joins two event classes",
    }
}
