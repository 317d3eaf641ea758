//! Decides whether an argument of a class is a key: a value that only selects an instance.
//!
//! A key is passed on and compared for equality with data, as `n` is in
//! `class Votes n = (\slf. \(m, v). if m = n then {v} else {}) o vote'base`. So the instances for
//! the values that occur react to something, and one more instance stands for all others. An
//! argument with which the text computes, or which it stores, can make a difference for any value.
//!
//! Data are the parts of messages and parameters, because searches see these. A class that
//! computes, such as a counter, has other values. If a key is compared with them, searches have to
//! observe that class, too.

use std::collections::{BTreeMap, BTreeSet};
use std::ptr::from_ref;

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Builtin, ClassForm, DefId, Expr, ExprKind, Hir, LocalId, Pat, PatKind};
use evc_reference::constructor::{Constructor, Instruction};

use crate::step::Observed;

/// The primitives of the library that only compare their first argument.
const LOOKUPS: [&str; 2] = ["map-find", "map-remove"];

/// The primitives of the library that only take values apart or combine them.
const STRUCTURAL: [&str; 9] = [
    "bag-elements",
    "content",
    "map-empty",
    "map-entries",
    "map-find",
    "map-put",
    "map-remove",
    "nth",
    "signer",
];

/// The flow of a key through the text.
struct Flow<'h> {
    hir: &'h Hir,
    /// The variables whose values contain the key, or a part of it.
    carriers: BTreeSet<LocalId>,
    /// The variables of quantifiers and of predicates. An equation passes the key on to them.
    quantified: BTreeSet<LocalId>,
    /// The variables whose values are literals or computed.
    computed: BTreeSet<LocalId>,
    /// The values of the variables that `let` binds.
    definitions: BTreeMap<LocalId, &'h Expr>,
    /// The addresses of the functions whose bodies this pass has visited.
    followed: BTreeSet<usize>,
    /// The functions whose computed arguments this pass has marked, each with their positions.
    fed: BTreeSet<(usize, Vec<bool>)>,
    /// The computing classes whose values count as data, if that is allowed.
    observed: Option<BTreeSet<Observed>>,
    /// Whether the expressions begin a class later than at the first event, or on other events.
    /// That class then has other values than a search would observe.
    has_late_classes: bool,
}

/// If some expressions use a variable only as a key, returns the computing classes with whose
/// values they may compare it. They are in the scope of a quantifier for the `quantified`
/// variables.
pub(crate) fn as_key<'h>(
    hir: &'h Hir,
    variable: LocalId,
    quantified: &[LocalId],
    exprs: &[&'h Expr],
) -> Option<Vec<Observed>> {
    let flow = |observed| Flow {
        hir,
        carriers: [variable].into(),
        quantified: quantified.iter().copied().collect(),
        computed: BTreeSet::new(),
        definitions: BTreeMap::new(),
        followed: BTreeSet::new(),
        fed: BTreeSet::new(),
        observed,
        has_late_classes: false,
    };
    if flow(None).is_key(exprs) {
        return Some(Vec::new());
    }
    let mut flow = flow(Some(BTreeSet::new()));
    let is_key = flow.is_key(exprs) && !flow.has_late_classes;
    is_key.then(|| flow.observed.into_iter().flatten().collect())
}

impl<'h> Flow<'h> {
    /// Whether some expressions only compare the key.
    fn is_key(&mut self, exprs: &[&'h Expr]) -> bool {
        // What one pass learns of a variable may concern a use that it has left behind.
        loop {
            let known = self.size();
            self.followed.clear();
            self.fed.clear();
            if !exprs.iter().all(|expr| self.only_compares(expr)) {
                return false;
            }
            if self.size() == known {
                return true;
            }
        }
    }

    /// How much is known of the variables.
    fn size(&self) -> usize {
        self.carriers.len() + self.quantified.len() + self.computed.len()
    }

    /// Whether an expression does nothing with the key but to compare it.
    fn only_compares(&mut self, expr: &'h Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(id, _) => !self.carriers.contains(id),
            ExprKind::Observes(class, value, _) => {
                self.only_compares(class) && self.only_carries(value)
            }
            ExprKind::Member(value, list) => self.equation(value, list),
            ExprKind::Quantified(_, variables, body) => {
                self.quantified.extend(variables);
                self.only_compares(body)
            }
            ExprKind::Lambda(pat, body) => {
                if let View::Con(Con::Prop, _) = self.hir.types.view(body.ty) {
                    pat.each_variable(&mut |id| self.quantified.extend([id]));
                }
                self.only_compares(body)
            }
            ExprKind::Let(pat, value, body) => {
                if let PatKind::Var(id) = pat.kind {
                    self.definitions.insert(id, value);
                }
                self.binds(pat, value) && self.only_compares(body)
            }
            ExprKind::LetRec(id, function, body) => {
                self.definitions.insert(*id, function);
                self.only_compares(function) && self.only_compares(body)
            }
            ExprKind::Case(value, arms) => {
                self.feed_all(value);
                arms.iter().all(|(pat, arm)| self.binds(pat, value) && self.only_compares(arm))
            }
            ExprKind::Apply(..) => self.application(expr),
            _ => {
                self.feed_functions(expr);
                children(expr).into_iter().all(|child| self.only_compares(child))
            }
        }
    }

    /// Marks the computed arguments of the functions that a form of class applies. A function in a
    /// tuple, a record or a collection may get any arguments.
    fn feed_functions(&mut self, class: &'h Expr) {
        // The first argument is the location.
        let mut computed = vec![false];
        match &class.kind {
            ExprKind::Compose(function, inputs, own) => {
                computed.extend(inputs.iter().map(|input| self.is_hidden(input)));
                computed.extend(own.iter().map(|_| self.computes(class)));
                self.feed(function, &computed);
            }
            ExprKind::ComposeBags(function, inputs) => {
                computed.extend(inputs.iter().map(|input| self.is_hidden(input)));
                self.feed(function, &computed);
            }
            ExprKind::State(_, _, transitions) => {
                for (function, input) in transitions {
                    let computed = [false, self.is_hidden(input), self.computes(class)];
                    self.feed(function, &computed);
                }
            }
            ExprKind::Delegate(input, function) => {
                self.has_late_classes = true;
                self.feed(function, &[self.computes(input)]);
            }
            ExprKind::ClassRec(pat, _, next) => {
                self.has_late_classes = true;
                if self.computes(next) {
                    pat.each_variable(&mut |id| self.computed.extend([id]));
                }
            }
            ExprKind::Simulated(..) | ExprKind::Form(ClassForm::Skip, _) => {
                self.has_late_classes = true;
            }
            ExprKind::Tuple(_)
            | ExprKind::Record(_)
            | ExprKind::Update(..)
            | ExprKind::List(_)
            | ExprKind::Bag(_) => children(class).into_iter().for_each(|part| self.feed_all(part)),
            _ => {}
        }
    }

    /// Whether a class may have values that searches do not see.
    fn is_hidden(&mut self, class: &Expr) -> bool {
        if !self.computes(class) {
            return false;
        }
        let is_generic = |view: View<'_>| matches!(view, View::Var | View::Generic(_));
        let mut is_closed = class.free_variables().is_empty();
        class.each(&mut |part| is_closed &= !self.hir.types.any(part.ty, &is_generic));
        let Some(observed) = self.observed.as_mut().filter(|_| is_closed) else { return true };
        observed.insert(Observed::whole(class.clone().into()));
        false
    }

    /// Marks the parameters of a function that get computed values.
    fn feed(&mut self, function: &'h Expr, computed: &[bool]) {
        let address = from_ref(function).addr();
        if !computed.contains(&true) || !self.fed.insert((address, computed.to_vec())) {
            return;
        }
        let (head, given) = function.spine();
        let computed = [&vec![false; given.len()], computed].concat();
        match &head.kind {
            ExprKind::Lambda(pat, body) => {
                if computed[0] {
                    pat.each_variable(&mut |id| self.computed.extend([id]));
                }
                self.feed(body, &computed[1..]);
            }
            ExprKind::Global(id, _) => self.feed(&self.hir[*id].body, &computed),
            ExprKind::Local(id, _) if let Some(body) = self.definitions.get(id) => {
                self.feed(body, &computed);
            }
            // Such forms as `let` and `if` have a function as their result.
            _ => children(head).into_iter().for_each(|part| self.feed(part, &computed)),
        }
        // The function may pass these values on to the functions that it has got.
        given.into_iter().for_each(|argument| self.feed_all(argument));
    }

    /// Marks all parameters of an expression, if it is a function.
    fn feed_all(&mut self, function: &'h Expr) {
        self.feed(function, &vec![true; self.arity(function)]);
    }

    /// The number of arguments that the value of an expression takes.
    fn arity(&self, expr: &Expr) -> usize {
        let result = |ty: &TyId| match self.hir.types.view(*ty) {
            View::Con(Con::Arrow, [_, result]) => Some(*result),
            _ => None,
        };
        std::iter::successors(result(&expr.ty), result).count()
    }

    /// Marks the parameters of a head that get computed arguments. Also marks those of the
    /// functions among the arguments, if the head may store them, or apply them to computed values:
    /// to another argument, to their own results as in a fold, or to its own.
    fn feed_arguments(&mut self, head: &'h Expr, args: &[&'h Expr]) {
        let is_library = match head.kind {
            ExprKind::Global(id, _) => (id.0 as usize) < self.hir.library,
            ExprKind::Constant(..) | ExprKind::Builtin(_) => true,
            _ => false,
        };
        let computed: Vec<bool> = args.iter().map(|arg| self.computes(arg)).collect();
        // A definition that does not get the key compares nothing with it.
        if !matches!(head.kind, ExprKind::Global(..)) || args.iter().any(|arg| self.carries(arg)) {
            self.feed(head, &computed);
        }
        let may_store = matches!(
            head.kind,
            ExprKind::Data(..)
                | ExprKind::Builtin(_)
                | ExprKind::Abstract(..)
                | ExprKind::Local(..)
        ) || self.primitive(head) == Some("map-put");
        for (at, arg) in args.iter().enumerate() {
            let arity = self.arity(arg);
            let mut sources = computed.iter().enumerate().filter(|(_, computes)| **computes);
            let is_fed = may_store || sources.any(|(other, _)| other != at || arity > 1);
            if arity > 0 && (is_fed || !is_library && self.computes(head)) {
                self.feed_all(arg);
            }
        }
    }

    /// Whether the value of an expression may be one that occurs nowhere.
    fn computes(&self, expr: &Expr) -> bool {
        !self.is_data(expr, &mut BTreeSet::new())
    }

    fn application(&mut self, expr: &'h Expr) -> bool {
        let (head, args) = expr.spine();
        match (&head.kind, &args[..]) {
            (ExprKind::Builtin(Builtin::Equal | Builtin::Unequal | Builtin::Decider), &[a, b]) => {
                self.equation(a, b)
            }
            (ExprKind::Builtin(Builtin::EqualBy), &[decider, a, b]) => {
                self.only_compares(decider) && self.equation(a, b)
            }
            (_, &[a, b]) if self.primitive(head) == Some("identical") => self.equation(a, b),
            (_, &[key, map]) if self.primitive(head).is_some_and(|it| LOOKUPS.contains(&it)) => {
                let is_hidden = self.carries(key) && self.computes(map);
                !is_hidden && self.only_carries(key) && self.only_compares(map)
            }
            _ => self.call(head, &args),
        }
    }

    /// Whether the application of a function only compares the key.
    fn call(&mut self, head: &'h Expr, args: &[&'h Expr]) -> bool {
        self.feed_arguments(head, args);
        let is_passed = args.iter().any(|arg| self.carries(arg));
        let function = match &head.kind {
            ExprKind::Global(id, _) if is_passed => &self.hir[*id].body,
            ExprKind::Local(id, _) if let Some(function) = self.definitions.get(id) => function,
            _ => head,
        };
        let mut body = function;
        for (at, arg) in args.iter().enumerate() {
            let pat = match &body.kind {
                ExprKind::Lambda(pat, inner) => {
                    body = inner;
                    pat
                }
                ExprKind::ClassRec(pat, ..) if at + 1 == args.len() => pat,
                _ if self.only_compares(arg) => continue,
                _ => return false,
            };
            if !self.binds(pat, arg) {
                return false;
            }
        }
        !self.followed.insert(from_ref(function).addr()) || self.only_compares(function)
    }

    /// Whether an equation compares the key with data, or passes it on.
    fn equation(&mut self, a: &'h Expr, b: &'h Expr) -> bool {
        for (side, other) in [(a, b), (b, a)] {
            if self.carries(side) {
                if self.computes(other) {
                    return false;
                }
                self.carriers.extend(other.free_variables().intersection(&self.quantified));
            }
        }
        self.only_carries(a) && self.only_carries(b)
    }

    /// Passes the key from a value to the variables of a pattern. Returns whether that is all that
    /// happens to it.
    fn binds(&mut self, pat: &Pat, value: &'h Expr) -> bool {
        if let (PatKind::Tuple(pats), ExprKind::Tuple(parts)) = (&pat.kind, &value.kind)
            && pats.len() == parts.len()
        {
            self.feed_functions(value);
            return pats.iter().zip(parts).all(|(pat, part)| self.binds(pat, part));
        }
        if self.computes(value) {
            pat.each_variable(&mut |id| self.computed.extend([id]));
        }
        if !self.carries(value) {
            return self.only_compares(value);
        }
        pat.each_variable(&mut |id| self.carriers.extend([id]));
        is_irrefutable(pat) && self.only_carries(value)
    }

    /// Whether the value of an expression contains the key, or a part of it.
    fn carries(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(id, _) => self.carriers.contains(id),
            _ => components(expr).is_some_and(|parts| parts.iter().any(|part| self.carries(part))),
        }
    }

    /// Whether an expression carries the key or compares it, and does nothing else with it.
    fn only_carries(&mut self, expr: &'h Expr) -> bool {
        match components(expr) {
            Some(parts) => {
                parts.iter().for_each(|part| self.feed_all(part));
                parts.into_iter().all(|part| self.only_carries(part))
            }
            None => matches!(expr.kind, ExprKind::Local(..)) || self.only_compares(expr),
        }
    }

    /// Whether an expression only takes values apart and combines them, also in helpers that are
    /// not `visited` yet. A literal or a sum may be a value that occurs nowhere.
    fn is_data(&self, expr: &Expr, visited: &mut BTreeSet<DefId>) -> bool {
        match &expr.kind {
            ExprKind::Int(_) | ExprKind::Real(_) | ExprKind::Str(_) | ExprKind::Tok(_) => false,
            ExprKind::Builtin(builtin) => !matches!(
                builtin,
                Builtin::Add
                    | Builtin::Subtract
                    | Builtin::Multiply
                    | Builtin::Divide
                    | Builtin::Negate
                    | Builtin::Append
            ),
            ExprKind::Constant(..) => {
                self.primitive(expr).is_some_and(|it| STRUCTURAL.contains(&it))
            }
            ExprKind::Global(id, _) => {
                !visited.insert(*id) || self.is_data(&self.hir[*id].body, visited)
            }
            ExprKind::Local(id, _) => !self.computed.contains(id),
            // A condition only chooses among values.
            ExprKind::If(_, a, b) => self.is_data(a, visited) && self.is_data(b, visited),
            _ => children(expr).into_iter().all(|child| self.is_data(child, visited)),
        }
    }

    /// The name of a primitive of the library.
    fn primitive(&self, expr: &Expr) -> Option<&'h str> {
        let ExprKind::Constant(id, _) = expr.kind else { return None };
        let constant = &self.hir[id];
        constant.library.then(|| constant.name.as_str())
    }
}

/// The operands of an expression that only combines values, or selects a part of one.
fn components(expr: &Expr) -> Option<Vec<&Expr>> {
    match &expr.kind {
        ExprKind::Tuple(parts) | ExprKind::Record(parts) => Some(parts.iter().collect()),
        ExprKind::Access(whole, _) | ExprKind::ToInt(whole) => Some(vec![whole]),
        ExprKind::Apply(function, pair)
            if let ExprKind::Builtin(Builtin::First | Builtin::Second) = function.kind =>
        {
            Some(vec![pair])
        }
        _ if let Some(Instruction { delay: None, to, body, .. }) = Instruction::of(expr) => {
            Some(vec![to, body])
        }
        _ => Constructor::of(expr).map(|(_, args)| args),
    }
}

fn children(expr: &Expr) -> Vec<&Expr> {
    let mut found = Vec::new();
    expr.each_child(&mut |child| found.push(child));
    found
}

/// Whether a pattern matches every value of its type.
fn is_irrefutable(pat: &Pat) -> bool {
    match &pat.kind {
        PatKind::Wild | PatKind::Var(_) | PatKind::Unit => true,
        PatKind::Tuple(pats) => pats.iter().all(is_irrefutable),
        PatKind::Record(fields) => fields.iter().all(|(_, pat)| is_irrefutable(pat)),
        _ => false,
    }
}
