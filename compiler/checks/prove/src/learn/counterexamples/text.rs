//! Writes two proof files: one that states the predicates, and one that contains the learned
//! lemmas.

use std::collections::BTreeMap;

use super::cube::{Cube, Literal};
use super::names::Names;
use super::predicates::{Helper, Kind, Predicate, fill_template, negate_atom_text};

/// The library functions that predicates use.
pub(super) const LIBRARY: [&str; 4] = ["assert", "is-between", "map-find", "map-has"];

/// The maximum length of a line that can be broken.
const WIDTH: usize = 100;

/// Writes the source text of proof files for a specification.
pub(super) struct Writer<'w> {
    pub(super) names: &'w Names,
    pub(super) helpers: &'w [Helper],
    /// The library functions that the specification does not import.
    pub(super) missing: Vec<&'static str>,
}

impl Writer<'_> {
    /// Returns a proof file with one guarantee for each predicate, so that the front end translates
    /// the predicates. For example, `$0 < $1` becomes `forall v1 : Int. forall v2 : Int. true => v1
    /// < v2`.
    pub(super) fn write_predicate_statements(&self, predicates: &[Predicate]) -> String {
        let statements = predicates.iter().map(|predicate| {
            let args: Vec<String> =
                (0..predicate.types.len()).map(|at| self.names.fresh_name("v", at)).collect();
            let binders = args.iter().zip(&predicate.types);
            let binders: String =
                binders.map(|(name, ty)| format!("forall {name} : {ty}. ")).collect();
            format!("{binders}true => {}", as_proposition_text(&predicate.text_with_args(&args)))
        });
        self.write_guarantees(&statements.collect::<Vec<_>>())
    }

    /// Returns a proof file with one lemma for each of `cubes`.
    pub(super) fn write_lemmas(&self, predicates: &[Predicate], cubes: &[Cube]) -> String {
        let mut cubes = cubes.to_vec();
        cubes.sort_by(|one, other| one.0.cmp(&other.0));
        let lemmas: Vec<String> =
            cubes.iter().map(|cube| self.write_lemma(predicates, cube)).collect();
        self.write_guarantees(&lemmas)
    }

    /// Returns a proof file that declares and guarantees each of `propositions`, as in
    /// `let lemma_1 = … ;; guarantee lemma_1`. The imports and helpers that they use come first.
    fn write_guarantees(&self, propositions: &[String]) -> String {
        let mut text = String::new();
        let is_used = |name: &str| propositions.iter().any(|formula| formula.contains(name));
        let helpers = self.helpers.iter().filter(|helper| is_used(&helper.name));
        let helpers: String = helpers.map(|helper| format!("{}\n\n", helper.declaration)).collect();
        let is_imported = |name: &&str| is_used(name) || helpers.contains(name);
        let imports: Vec<&str> = self.missing.iter().copied().filter(is_imported).collect();
        if !imports.is_empty() {
            text += &format!("import {}\n\n", imports.join(" "));
        }
        text += &helpers;
        for (at, proposition) in propositions.iter().enumerate() {
            let name = self.names.fresh_name("lemma_", at);
            text += &format!("let {name} =\n  {proposition} ;;\nguarantee {name}\n\n");
        }
        text.pop();
        text
    }

    /// Returns the source text for the negation of `cube`, as an implication from its positive
    /// literals to its negative literals. For example, the cube `p x` and not `q x` over a location
    /// becomes `forall l1 : Loc. p l1 => q l1`.
    fn write_lemma(&self, predicates: &[Predicate], cube: &Cube) -> String {
        let mut literals: Vec<&Literal> = cube.0.iter().collect();
        // The one-point rule: a variable that is equal to an expression is replaced by it.
        let mut defined: Vec<&Literal> = Vec::new();
        literals.retain(|literal| {
            let is_taken = |other: &&Literal| {
                other.args.contains(&literal.args[0]) || literal.args.contains(&other.args[0])
            };
            let defines = literal.is_positive
                && matches!(predicates[literal.predicate].kind, Kind::Definition(_))
                && !literal.args[1..].contains(&literal.args[0])
                && !defined.iter().any(is_taken);
            defined.extend(defines.then_some(*literal));
            !defines
        });

        let mut args = BTreeMap::new();
        let mut binders: BTreeMap<&str, Vec<String>> = BTreeMap::new();
        for literal in &cube.0 {
            for (variable, ty) in literal.args.iter().zip(&predicates[literal.predicate].types) {
                if args.contains_key(variable)
                    || defined.iter().any(|other| other.args[0] == *variable)
                {
                    continue;
                }
                let alike = binders.entry(ty).or_default();
                let name = match ty.as_str() {
                    "Loc" => self.names.fresh_name("l", alike.len()),
                    "Int" => self.names.fresh_name("n", alike.len()),
                    _ => self.names.fresh_name("v", args.len()),
                };
                alike.push(name.clone());
                args.insert(*variable, name);
            }
        }
        for literal in defined {
            let Kind::Definition(value) = &predicates[literal.predicate].kind else {
                panic!("only definitions define");
            };
            let others = literal.args[1..].iter().map(|arg| args[arg].clone());
            let value = fill_template(
                value,
                &[String::new()].into_iter().chain(others).collect::<Vec<_>>(),
            );
            args.insert(
                literal.args[0],
                if value.contains(' ') { format!("({value})") } else { value },
            );
        }

        let atom = |literal: &Literal| {
            let args: Vec<String> = literal.args.iter().map(|arg| args[arg].clone()).collect();
            predicates[literal.predicate].text_with_args(&args)
        };
        let mut premises: Vec<String> = literals
            .iter()
            .filter(|literal| literal.is_positive)
            .map(|literal| atom(literal))
            .collect();
        let mut conclusions: Vec<String> = literals
            .iter()
            .filter(|literal| !literal.is_positive)
            .map(|literal| atom(literal))
            .collect();
        if conclusions.is_empty() && premises.len() > 1 {
            conclusions.extend(premises.pop().map(|last| negate_atom_text(&last)));
        }
        let binders =
            binders.iter().rev().map(|(ty, names)| format!("forall {} : {ty}.", names.join(" ")));
        let binders = binders.collect::<Vec<_>>().join(" ");
        let premise = join_propositions(&premises, "/\\", "true");
        let conclusion = join_propositions(&conclusions, "\\/", "false");
        format!("{binders}\n    {premise}\n    => {conclusion}")
    }
}

/// Joins `operands`, written as propositions, with `connective`, on one line if they fit. Returns
/// `neutral` if there are no operands.
fn join_propositions(operands: &[String], connective: &str, neutral: &str) -> String {
    let operands: Vec<String> =
        operands.iter().map(|operand| as_proposition_text(operand)).collect();
    let line = operands.join(&format!(" {connective} "));
    match operands[..] {
        [] => neutral.to_owned(),
        _ if line.len() + "    =>  ;;".len() <= WIDTH => line,
        _ => operands.join(&format!("\n    {connective} ")),
    }
}

/// Returns the source text for the proposition that `expression` is true. A `case` or `let` gets
/// the prefix `assert`. Without it, the branches of a `case` would be propositions, which a claim
/// cannot compute.
fn as_proposition_text(expression: &str) -> String {
    match expression.starts_with("(case ") || expression.starts_with("(let ") {
        true if expression.len() + "    => assert  ;;".len() > WIDTH => {
            format!("assert\n      {}", expression.replace(" of ", "\n         of "))
        }
        true => format!("assert {expression}"),
        false => expression.to_owned(),
    }
}
