//! The texts of proofs: the one that states the predicates, and the one with the lemmas.

use std::collections::BTreeMap;

use super::cube::{Cube, Literal};
use super::names::Names;
use super::predicates::{Helper, Kind, Predicate, filled, negated};

/// The names of the library that predicates use.
pub(super) const LIBRARY: [&str; 4] = ["assert", "is-between", "map-find", "map-has"];

/// The maximum length of a line that can be broken.
const WIDTH: usize = 100;

/// The writer of the proofs of a specification.
pub(super) struct Writer<'w> {
    pub(super) names: &'w Names,
    pub(super) helpers: &'w [Helper],
    /// The names of the library that the specification does not import.
    pub(super) missing: Vec<&'static str>,
}

impl Writer<'_> {
    /// A text with one guarantee for each predicate, so that the front end translates it.
    pub(super) fn statements(&self, predicates: &[Predicate]) -> String {
        let statements = predicates.iter().map(|predicate| {
            let args: Vec<String> =
                (0..predicate.types.len()).map(|at| self.names.fresh("v", at)).collect();
            let binders = args.iter().zip(&predicate.types);
            let binders: String =
                binders.map(|(name, ty)| format!("forall {name} : {ty}. ")).collect();
            format!("{binders}true => {}", proposition(&predicate.applied(&args)))
        });
        self.guarantees(&statements.collect::<Vec<_>>())
    }

    /// The lemmas for some cubes.
    pub(super) fn lemmas(&self, predicates: &[Predicate], cubes: &[Cube]) -> String {
        let mut cubes = cubes.to_vec();
        cubes.sort_by(|one, other| one.0.cmp(&other.0));
        let lemmas: Vec<String> = cubes.iter().map(|cube| self.lemma(predicates, cube)).collect();
        self.guarantees(&lemmas)
    }

    /// The declarations that guarantee some propositions.
    fn guarantees(&self, propositions: &[String]) -> String {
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
            let name = self.names.fresh("lemma_", at);
            text += &format!("let {name} =\n  {proposition} ;;\nguarantee {name}\n\n");
        }
        text.pop();
        text
    }

    /// The negation of a cube, as an implication.
    fn lemma(&self, predicates: &[Predicate], cube: &Cube) -> String {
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
                    "Loc" => self.names.fresh("l", alike.len()),
                    "Int" => self.names.fresh("n", alike.len()),
                    _ => self.names.fresh("v", args.len()),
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
            let value =
                filled(value, &[String::new()].into_iter().chain(others).collect::<Vec<_>>());
            args.insert(
                literal.args[0],
                if value.contains(' ') { format!("({value})") } else { value },
            );
        }

        let atom = |literal: &Literal| {
            let args: Vec<String> = literal.args.iter().map(|arg| args[arg].clone()).collect();
            predicates[literal.predicate].applied(&args)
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
            conclusions.extend(premises.pop().map(|last| negated(&last)));
        }
        let binders =
            binders.iter().rev().map(|(ty, names)| format!("forall {} : {ty}.", names.join(" ")));
        let binders = binders.collect::<Vec<_>>().join(" ");
        let premise = joined(&premises, "/\\", "true");
        let conclusion = joined(&conclusions, "\\/", "false");
        format!("{binders}\n    {premise}\n    => {conclusion}")
    }
}

/// The propositions for some expressions with a connective between them, on one line if they fit.
fn joined(operands: &[String], connective: &str, neutral: &str) -> String {
    let operands: Vec<String> = operands.iter().map(|operand| proposition(operand)).collect();
    let line = operands.join(&format!(" {connective} "));
    match operands[..] {
        [] => neutral.to_owned(),
        _ if line.len() + "    =>  ;;".len() <= WIDTH => line,
        _ => operands.join(&format!("\n    {connective} ")),
    }
}

/// The proposition that an expression is true. Without `assert`, the branches of a `case` would be
/// propositions, which a claim cannot compute.
fn proposition(expression: &str) -> String {
    match expression.starts_with("(case ") || expression.starts_with("(let ") {
        true if expression.len() + "    => assert  ;;".len() > WIDTH => {
            format!("assert\n      {}", expression.replace(" of ", "\n         of "))
        }
        true => format!("assert {expression}"),
        false => expression.to_owned(),
    }
}
