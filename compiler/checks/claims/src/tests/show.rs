//! Formulas as text.

use evc_hir::LocalId;

use crate::formula::{Atom, Events, Formula, Formulas, Node};
use crate::term::Term;

impl Formulas {
    /// A formula with numbers for its variables, classes and expressions.
    pub(crate) fn show(&self, formula: Formula) -> String {
        let joined = |parts: &[Formula], between| {
            let parts: Vec<String> = parts.iter().map(|part| self.show(*part)).collect();
            format!("({})", parts.join(between))
        };
        match &**self.node(formula) {
            Node::False => "false".to_owned(),
            Node::True => "true".to_owned(),
            Node::Unknown(_) => "unknown".to_owned(),
            Node::All(parts) => joined(parts, " ∧ "),
            Node::Any(parts) => joined(parts, " ∨ "),
            Node::Event(events, variable, body) => {
                let quantifier = if *events == Events::Some { "∃" } else { "∀" };
                format!("{quantifier}e{}. {}", self.number(*variable), self.show(*body))
            }
            Node::Value { is_some, variable, others, body } => {
                let others =
                    others.iter().map(|own| format!("≠{}", self.term(&Term::Constant(*own))));
                let quantifier = if *is_some { "∃" } else { "∀" };
                format!(
                    "{quantifier}v{}{}. {}",
                    self.number(*variable),
                    others.collect::<String>(),
                    self.show(*body)
                )
            }
            Node::Literal(atom, truth) => {
                format!("{}{}", if *truth { "" } else { "¬" }, self.atom(atom))
            }
        }
    }

    /// The number of a variable among those of formulas.
    fn number(&self, variable: LocalId) -> usize {
        variable.0 as usize - self.reference.hir().locals.len()
    }

    fn atom(&self, atom: &Atom) -> String {
        match atom {
            Atom::Observes { class, value, event } => {
                format!("C{class}({}, e{})", self.term(value), self.number(*event))
            }
            Atom::Before { first, second, here: None } => {
                format!("e{}<e{}", self.number(*first), self.number(*second))
            }
            Atom::Before { first, second, here: Some(_) } => {
                format!("e{}<<e{}", self.number(*first), self.number(*second))
            }
            Atom::Coloured(colour, event) => format!("colour{colour}(e{})", self.number(*event)),
            Atom::Same(a, b) => format!("e{}=e{}", self.number(*a), self.number(*b)),
            Atom::At(event, here) => format!("e{}@{}", self.number(*event), self.term(here)),
            Atom::Equal(a, b) => format!("{}={}", self.term(a), self.term(b)),
            Atom::Member { value, list } => format!("{} in {}", self.term(value), self.term(list)),
            Atom::Holds(term) => self.term(term),
        }
    }

    fn term(&self, term: &Term) -> String {
        let all = |terms: Vec<String>| terms.join(", ");
        match term {
            Term::Constant(own) => self.values.datum(*own).structure().to_string(),
            Term::Variable(own) => format!("v{}", self.number(*own)),
            Term::Tuple(parts) | Term::Record(_, parts) => {
                format!("({})", all(parts.iter().map(|own| self.term(own)).collect()))
            }
            Term::Built(constructor, args) => {
                format!("{constructor:?}({})", all(args.iter().map(|own| self.term(own)).collect()))
            }
            Term::Computed(_, known) => {
                format!(
                    "f({})",
                    all(known.iter().map(|(_, own)| self.term(&Term::Constant(*own))).collect())
                )
            }
        }
    }
}
