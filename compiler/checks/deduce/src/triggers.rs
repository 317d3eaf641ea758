//! The triggers of a quantifier: the solver instantiates it where it sees these terms.
//!
//! A trigger consists of the first applications in the body that together have all variables. So a
//! lemma decides by the order of its premises when it is used.

use crate::term::{Op, Term};

/// Whether the solver interprets a function itself. A trigger cannot contain such a function.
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

/// The triggers of a quantifier, each of which suffices; none if it has no suitable terms.
pub(crate) fn of(quantifier: &Term) -> Vec<Vec<Term>> {
    let body = quantifier.body();
    if *body.op() == Op::Trigger {
        let triggers = body.args()[1..].iter().map(|trigger| trigger.args().to_vec());
        return triggers.filter(|trigger| trigger.iter().all(is_pattern)).collect();
    }
    let mut search =
        Search { left: quantifier.bound().to_vec(), found: Vec::new(), takes_fields: false };
    search.visit(body, &[]);
    search.takes_fields = true;
    search.visit(body, &[]);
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

/// Whether a term can be a part of a trigger. The script gives each closed term a name.
fn is_pattern(term: &Term) -> bool {
    term.is_closed() || !is_interpreted(term.op()) && term.args().iter().all(is_pattern)
}

struct Search {
    /// The variables that no term has so far.
    left: Vec<Term>,
    found: Vec<Term>,
    /// Whether a field of a record will do. Each record has it, so this is the last resort.
    takes_fields: bool,
}

impl Search {
    /// `inner` has the variables of the binders between the quantifier and the term.
    fn visit(&mut self, term: &Term, inner: &[Term]) {
        if !term.mentions_any(&self.left) {
            return;
        }
        let is_application = match term.op() {
            Op::Variable(..) | Op::Construct(_) => false,
            Op::Select { .. } => self.takes_fields,
            // The term itself is the trigger, unless it is only a label, such as a tuple.
            Op::Using => matches!(term.args()[0].op(), Op::Construct(_) | Op::Variable(..)),
            _ => true,
        };
        if is_application && is_pattern(term) && !term.mentions_any(inner) {
            self.left.retain(|variable| !term.mentions(variable));
            self.found.push(term.clone());
        } else if term.op().is_binder() {
            self.visit(term.body(), &[inner, term.bound()].concat());
        } else {
            term.args().iter().for_each(|arg| self.visit(arg, inner));
        }
    }
}
