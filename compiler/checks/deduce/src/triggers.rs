//! Chooses the triggers of a quantifier: the term patterns for which the solver instantiates it.
//!
//! A trigger consists of the first applications in the body that together mention all bound
//! variables. So the order of a lemma's premises determines when the solver uses the lemma.

use crate::term::{Op, Term};

/// Returns whether the solver interprets `op` itself. A trigger cannot contain such a function.
pub(crate) fn is_interpreted(op: &Op) -> bool {
    op.is_binder()
        || matches!(
            op,
            Op::Not
                | Op::And
                | Op::Or
                | Op::Ite
                | Op::Equal
                | Op::Less
                | Op::AtMost
                | Op::Add
                | Op::Multiply
                | Op::Quotient
                | Op::Test(_)
                | Op::Have
                | Op::Induction
                | Op::Trigger
                | Op::Sequence
        )
}

/// Returns the alternative triggers of `quantifier`, or none if it has no suitable terms. For
/// example, `forall x. p(x) => q(x)` gets the trigger `p(x)`.
pub(crate) fn choose_triggers(quantifier: &Term) -> Vec<Vec<Term>> {
    let body = quantifier.body();
    if *body.op() == Op::Trigger {
        let triggers = body.args()[1..].iter().map(|trigger| trigger.args().to_vec());
        return triggers.filter(|trigger| trigger.iter().all(is_pattern)).collect();
    }
    let mut search = Search {
        left: quantifier.bound_variables().to_vec(),
        found: Vec::new(),
        takes_fields: false,
    };
    search.collect_patterns(body, &[]);
    search.takes_fields = true;
    search.collect_patterns(body, &[]);
    if !search.left.is_empty() {
        return Vec::new();
    }
    // A lemma about the entries of a map also applies where only the value of a key occurs.
    let with_value = |term: &Term| match (term.op(), term.args()) {
        (Op::Has, [map, key]) if !map.value_sort().is_unit() => {
            Term::raw(Op::Get, vec![map.clone(), key.clone()], map.value_sort().clone())
        }
        _ => term.clone(),
    };
    let mut triggers = vec![search.found.iter().map(with_value).collect(), search.found];
    triggers.dedup();
    triggers
}

/// Returns whether `term` can appear in a trigger. A closed term always can, since the script
/// replaces it by a name.
fn is_pattern(term: &Term) -> bool {
    term.is_closed() || !is_interpreted(term.op()) && term.args().iter().all(is_pattern)
}

struct Search {
    /// The bound variables that no term in `found` mentions yet.
    left: Vec<Term>,
    found: Vec<Term>,
    /// Whether a field selection may be part of the trigger. It matches every record, so it is the
    /// last resort.
    takes_fields: bool,
}

impl Search {
    /// Adds to `found` the first applications in `term` that mention a variable in `left`. `inner`
    /// lists the variables of the binders between the quantifier and `term`.
    fn collect_patterns(&mut self, term: &Term, inner: &[Term]) {
        if !term.mentions_any(&self.left) {
            return;
        }
        let is_application = match term.op() {
            Op::Variable(..) | Op::Construct(_) => false,
            Op::Select { .. } => self.takes_fields,
            // The argument of `using` is the trigger, unless it is only a label, such as a tuple.
            Op::Using => matches!(term.args()[0].op(), Op::Construct(_) | Op::Variable(..)),
            _ => true,
        };
        if is_application && is_pattern(term) && !term.mentions_any(inner) {
            self.left.retain(|variable| !term.mentions(variable));
            self.found.push(term.clone());
        } else if term.op().is_binder() {
            self.collect_patterns(term.body(), &[inner, term.bound_variables()].concat());
        } else {
            for arg in term.args() {
                self.collect_patterns(arg, inner);
            }
        }
    }
}
