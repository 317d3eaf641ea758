//! Writes the source text of two proofs: an internal proof that only states predicates for
//! analysis, and the proof with the guessed lemmas.

use std::collections::BTreeMap;

use evc_spec::Analysis;

use crate::guess::{Form, Guess, Literal, Predicate};
use crate::scope::Scope;
use crate::text::{as_operand, fill_holes};

/// The maximum length of a line that can be broken.
const WIDTH: usize = 100;

/// Analyses a generated proof with one guarantee for each of `predicates`. Returns the analysis and
/// the indices of the predicates without errors.
pub(crate) fn analyse_predicates(
    scope: &Scope<'_>,
    predicates: &[Predicate],
) -> Option<(Analysis, Vec<usize>)> {
    let line = |(index, Predicate { text, types }): (usize, &Predicate)| {
        let variable = |index: usize| scope.names.unused_name(&format!("argument_{index}"));
        let variables: Vec<String> = (0..types.len()).map(variable).collect();
        let binders = variables.iter().zip(types).map(|(it, ty)| format!("forall {it} : {ty}. "));
        let binders: String = binders.collect();
        let body = as_proposition(&fill_holes(text, &variables));
        let name = scope.names.unused_name(&format!("predicate_{index}"));
        format!("let {name} : Prop = {binders}true => {body} ;; guarantee {name}")
    };
    scope.analyse_lines(&Vec::from_iter(predicates.iter().enumerate().map(line)))
}

/// Returns a name for each guess, which says what it is about: `about_epoch`, `about_epoch_2`.
pub(crate) fn name_lemmas(scope: &Scope<'_>, guesses: &[&Guess]) -> Vec<String> {
    let mut names = Vec::new();
    for guess in guesses {
        let subject = guess.subject.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "_");
        names.push(scope.names.unused_name_besides(&format!("about_{subject}"), &names));
    }
    names
}

/// Writes a proof with one lemma for each guess.
pub(crate) fn write_lemmas(scope: &Scope<'_>, guesses: &[&Guess]) -> String {
    let mut lemmas = Vec::new();
    for (guess, name) in guesses.iter().zip(name_lemmas(scope, guesses)) {
        let statement = write_statement(scope, guess);
        lemmas.push(format!("let {name} : Prop ={statement} ;;\nguarantee {name}\n"));
    }
    let text = lemmas.join("\n");
    scope.preamble_for(&text) + &text
}

/// Writes `guess` as a quantified implication, such as `forall a b : Loc.` followed by
/// `P a /\ P b => a = b`.
fn write_statement(scope: &Scope<'_>, guess: &Guess) -> String {
    // The one-point rule: two variables that the premise equates become one.
    let mut representatives: Vec<usize> = (0..guess.variables.len()).collect();
    let mut literals: Vec<&Literal> = Vec::new();
    for literal in &guess.literals {
        if literal.equates_variables() {
            let [kept, merged] = [0, 1].map(|side| representatives[literal.arguments[side]]);
            for representative in representatives.iter_mut().filter(|it| **it == merged) {
                *representative = kept;
            }
        } else {
            literals.push(literal);
        }
    }
    let mut names: Vec<String> = vec![String::new(); representatives.len()];
    let mut binders: BTreeMap<(bool, &str), Vec<String>> = BTreeMap::new();
    let mut letters = "abcdefghijklmn".chars().map(String::from);
    for (index, variable) in guess.variables.iter().enumerate() {
        if representatives[index] == index {
            let name = variable.name.as_ref().map(ToString::to_string).or_else(|| letters.next());
            names[index] =
                scope.names.unused_name_besides(name.as_deref().unwrap_or("node"), &names);
            let alike = binders.entry((variable.ty != "Loc", &variable.ty));
            alike.or_default().push(names[index].clone());
        }
    }
    let write = |literal: &Literal, is_positive: bool| {
        let arguments = literal.arguments.iter().map(|it| names[representatives[*it]].clone());
        as_proposition(&fill_holes(
            &text_with_polarity(literal, is_positive),
            &Vec::from_iter(arguments),
        ))
    };
    let (premises, conclusions) = split_implication(literals);
    let premises: Vec<String> = premises.iter().map(|it| write(it, it.is_positive)).collect();
    let conclusions: Vec<String> =
        conclusions.iter().map(|it| write(it, !it.is_positive)).collect();
    let binders =
        binders.iter().map(|((_, ty), names)| format!("forall {} : {ty}.", names.join(" ")));
    let binders = binders.collect::<Vec<_>>().join(" ");
    let premise = join_operands(&premises, "/\\", "true");
    let conclusion = join_operands(&conclusions, "\\/", "false");
    let line = format!("{premise} => {conclusion}");
    let body = if premises.is_empty() {
        conclusion
    } else if fits_on_line(&line) {
        line
    } else {
        format!("{premise}\n    => {conclusion}")
    };
    if binders.is_empty() { format!("\n  {body}") } else { format!("\n  {binders}\n    {body}") }
}

/// Splits the `literals` of a cube into the premises of an implication, and the literals whose
/// negations are its conclusions. There is always a conclusion, unless the only literal is a guard.
fn split_implication(literals: Vec<&Literal>) -> (Vec<&Literal>, Vec<&Literal>) {
    let is_premise = |it: &&Literal| it.is_positive || matches!(it.form, Form::Less(..));
    let (mut premises, mut conclusions): (Vec<_>, Vec<_>) =
        literals.into_iter().partition(is_premise);
    let is_only_guard = matches!(premises[..], [Literal { form: Form::Guard, .. }]);
    if conclusions.is_empty() && !is_only_guard {
        conclusions.extend(premises.pop());
    }
    (premises, conclusions)
}

/// Returns the text of the predicate of `literal`, negated unless `is_positive` is set. For
/// example, the negation of `a < b` is `b <= a`.
fn text_with_polarity(literal: &Literal, is_positive: bool) -> String {
    match &literal.form {
        _ if is_positive => literal.predicate.text.clone(),
        Form::Less(one, other) => format!("{other} <= {one}"),
        Form::Equal(one, other) => format!("{one} <> {other}"),
        Form::Guard | Form::Other => format!("!{}", as_operand(&literal.predicate.text)),
    }
}

fn fits_on_line(line: &str) -> bool {
    !line.contains('\n') && line.len() + "    =>  ;;".len() <= WIDTH
}

/// Joins propositions with a connective, on one line if they fit.
fn join_operands(operands: &[String], connective: &str, neutral: &str) -> String {
    let line = operands.join(&format!(" {connective} "));
    match operands {
        [] => neutral.to_owned(),
        _ if fits_on_line(&line) => line,
        _ => operands.join(&format!("\n    {connective} ")),
    }
}

/// Writes the boolean `expression` as a proposition, wrapping a `case`, a `let` or a quantifier in
/// `assert`. Otherwise the branches of a `case` would be propositions, which a claim cannot
/// compute, and the scope of a quantifier would extend too far.
fn as_proposition(expression: &str) -> String {
    let starts = ["(case ", "(let ", "forall ", "exists "];
    if starts.iter().any(|start| expression.starts_with(start)) {
        format!("assert {}", as_operand(expression))
    } else {
        expression.to_owned()
    }
}
