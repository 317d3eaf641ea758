//! Guessed lemmas, in the form that the prover and the lemma writer use.

use smol_str::SmolStr;

use crate::frame::{Atom, Frame, Term};
use crate::implied;
use crate::sorts::NODES;
use crate::symbols::Vocabulary;
use crate::text::fill_holes;

/// The statement that some literals never hold together, whatever values the variables have.
pub struct Guess {
    /// The number of guards and other literals in the guess, plus a penalty if it is unlikely to
    /// help. A prover should try the small guesses first.
    pub size: usize,
    /// The literals, with the guards first. Their variables are numbered from 0 without gaps.
    pub literals: Vec<Literal>,
    pub(crate) variables: Vec<Variable>,
    /// A name from the specification that says what the guess is about.
    pub(crate) subject: SmolStr,
}

/// A predicate with variables as its arguments, or the negation of that.
pub struct Literal {
    /// The predicate.
    pub predicate: Predicate,
    /// The index of the variable for each parameter.
    pub arguments: Vec<usize>,
    /// Whether the predicate holds.
    pub is_positive: bool,
    pub(crate) form: Form,
}

/// A statement about a state of the system and some values.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Predicate {
    /// The source text of the predicate, with a hole for each parameter.
    pub(crate) text: String,
    /// The type of each parameter, as evml text.
    pub(crate) types: Vec<String>,
}

/// The form of a literal, with the texts of its operands if it is a comparison.
pub(crate) enum Form {
    Guard,
    Other,
    Less(String, String),
    Equal(String, String),
}

/// A variable of a guess.
pub(crate) struct Variable {
    /// A suitable name for the variable; `None` for a node, which is named by a letter.
    pub(crate) name: Option<SmolStr>,
    pub(crate) ty: String,
}

impl Literal {
    /// Returns whether the literal equates two variables. The written lemma then uses one variable
    /// for both.
    pub(crate) fn equates_variables(&self) -> bool {
        self.is_positive && self.predicate.text == "$0 = $1"
    }
}

impl Guess {
    /// Returns the guess that no state satisfies `cube` together with the guards of `frame`.
    pub(crate) fn new(
        frame: &Frame,
        cube: &[implied::Literal],
        size: usize,
        vocabulary: &Vocabulary,
    ) -> Self {
        let symbols = &vocabulary.symbols;
        let mut literals = Vec::new();
        let mut fields = Vec::new();
        for guard in &frame.guards {
            let symbol = &symbols[guard.symbol];
            fields.extend(symbol.parameters.iter().map(|parameter| parameter.field.clone()));
            if !symbol.is_any() {
                let atom = Atom::Holds(guard.symbol, guard.variables.clone());
                literals.push(Literal {
                    form: Form::Guard,
                    ..literal_of_atom(frame, &atom, true, vocabulary)
                });
            }
        }
        literals.extend(cube.iter().map(|it| {
            literal_of_atom(frame, &frame.atoms[it / 2], implied::is_positive(*it), vocabulary)
        }));

        let mut used = Vec::new();
        for variable in literals.iter_mut().flat_map(|literal| &mut literal.arguments) {
            *variable = position_or_push(&mut used, *variable);
        }
        let variable = |index: usize| {
            let sort = frame.sorts[index];
            let usual = (sort != NODES).then(|| vocabulary.sorts[sort].name.clone());
            Variable {
                name: fields[index].clone().or(usual),
                ty: vocabulary.sorts[sort].ty.clone(),
            }
        };
        let guards = frame.guards.iter().map(|guard| guard.symbol);
        let others = cube.iter().flat_map(|it| frame.symbols_in_atom(it / 2));
        let subject = guards.chain(others).map(|it| &symbols[it]).find(|it| !it.is_rigid());
        let subject = subject.expect("a guess is not rigid").subject.clone();
        let size = size - literals.iter().filter(|literal| literal.equates_variables()).count();
        Self { size, literals, variables: used.into_iter().map(variable).collect(), subject }
    }
}

/// Returns the position of `variable` in `variables`, appending it first if it is absent.
fn position_or_push(variables: &mut Vec<usize>, variable: usize) -> usize {
    variables.iter().position(|known| *known == variable).unwrap_or_else(|| {
        variables.push(variable);
        variables.len() - 1
    })
}

/// Converts `atom` of `frame` to a literal. The variables of the atom become the parameters of its
/// predicate, so `x < f y` has the text `$0 < f $1`.
fn literal_of_atom(
    frame: &Frame,
    atom: &Atom,
    is_positive: bool,
    vocabulary: &Vocabulary,
) -> Literal {
    let mut arguments = Vec::new();
    let mut hole = |variable: &usize| format!("${}", position_or_push(&mut arguments, *variable));
    let write_term = |term: usize| match &frame.terms[term] {
        Term::Variable(variable) => hole(variable),
        Term::Applied(symbol, variables) => {
            let holes: Vec<String> = variables.iter().map(&mut hole).collect();
            fill_holes(&vocabulary.symbols[*symbol].text, &holes)
        }
    };
    let terms: Vec<String> = atom.terms().into_iter().map(write_term).collect();
    let (text, form) = match atom {
        Atom::Holds(symbol, _) => {
            (fill_holes(&vocabulary.symbols[*symbol].text, &terms), Form::Other)
        }
        Atom::Less(..) => (terms.join(" < "), Form::Less(terms[0].clone(), terms[1].clone())),
        Atom::Equal(..) => (terms.join(" = "), Form::Equal(terms[0].clone(), terms[1].clone())),
    };
    let types = arguments.iter().map(|it| vocabulary.sorts[frame.sorts[*it]].ty.clone()).collect();
    Literal { predicate: Predicate { text, types }, arguments, is_positive, form }
}
