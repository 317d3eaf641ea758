//! Parses the claims that a configuration lists, the verdicts that it expects, and its scenarios.

use evc_base::alternatives;

use super::{Tables, key, parameter};
use crate::failures::Failures;
use crate::fields::{Field, Read, Table, missing_key};
use crate::suite::{Expectation, Expected, ExpectedGoal, Scenario};
use crate::text::Word;

/// A value in a table `expect`.
#[derive(Clone, Copy)]
enum Verdict {
    OfClaim(Expected),
    OfGoal { is_reached: bool },
}

impl Verdict {
    fn words(self) -> &'static str {
        match self {
            Self::OfClaim(verdict) => verdict.words(),
            Self::OfGoal { is_reached } => ExpectedGoal::word(is_reached),
        }
    }
}

impl Tables {
    /// Reads `claims` and `bound`, and the tables `expect` and `scenarios`, within `[verify]`.
    pub(super) fn suite(&mut self, verify: &Table<'_>) {
        let names = self.found.optional(verify, "claims", elements_of_claims).unwrap_or_default();
        self.document.suite.claims =
            names.into_iter().filter_map(|name| self.found.keep(claim_name(name))).collect();
        self.document.suite.bound = self.found.optional(verify, "bound", condition_name);
        self.document.suite.expectations = self.expectations(verify, "verify", None);
        let all = self.found.optional(verify, "scenarios", |it| it.table("verify.scenarios.NAME"));
        self.each(all.map_or(Vec::new(), |table| table.fields), Self::scenario);
    }

    fn scenario(&mut self, field: Field<'_>) -> Read {
        let path = &format!("verify.scenarios.{}", field.key);
        let table = &field.table(path)?;
        let keys = [&["with", "expect"], &Failures::KEYS[..]].concat();
        let has_known_keys = self.found.check_keys(table, "a scenario", &keys);
        let is_empty = |expect: Field<'_>| expect.as_table().is_some_and(|it| it.fields.is_empty());
        if has_known_keys && table.get("expect").is_none_or(is_empty) {
            let example = "{ CLAIM = \"violated\" }";
            self.found.add(missing_key(field.key_span, "a scenario", "expect", example));
        }
        let with = self.found.optional(table, "with", |it| it.table(&format!("{path}.with")));
        let value = |field| Some((key(field), self.found.keep(parameter(field))?));
        let scenario = Scenario {
            name: field.key.to_owned(),
            with: with.into_iter().flat_map(|table| table.fields).filter_map(value).collect(),
            failures: self.failures(table),
            expectations: self.expectations(table, path, Some(field.key)).unwrap_or_default(),
        };
        self.document.suite.scenarios.push(scenario);
        Ok(())
    }

    /// Reads the table `expect` within the table at a path. Adds its goals to the suite, and
    /// returns its claims.
    fn expectations(
        &mut self,
        outer: &Table<'_>,
        path: &str,
        scenario: Option<&str>,
    ) -> Option<Vec<Expectation>> {
        let table =
            self.found.optional(outer, "expect", |it| it.table(&format!("{path}.expect")))?;
        let mut expectations = Vec::new();
        for field in table.fields {
            match self.found.keep(verdict(field)) {
                Some(Verdict::OfClaim(verdict)) => {
                    expectations.push(Expectation { claim: key(field), verdict });
                }
                Some(Verdict::OfGoal { is_reached }) => {
                    let scenario = scenario.map(str::to_owned);
                    let goal = ExpectedGoal { scenario, name: key(field), is_reached };
                    self.document.suite.goals.push(goal);
                }
                None => {}
            }
        }
        Some(expectations)
    }
}

fn elements_of_claims(field: Field<'_>) -> Read<Vec<Field<'_>>> {
    let help = "write it as in `claims = [\"agreement\"]`";
    let names = field.as_array().ok_or_else(|| field.wrong_form("an array of names", help))?;
    if names.is_empty() {
        let help = "name at least one claim, or remove the line to check all claims";
        return Err(field.invalid("no claim", help));
    }
    Ok(names)
}

fn claim_name(field: Field<'_>) -> Read<Word> {
    Ok(Word { text: field.string("the name of a claim")?.into(), span: field.span })
}

fn condition_name(field: Field<'_>) -> Read<Word> {
    Ok(Word { text: field.string("the name of a condition")?.into(), span: field.span })
}

fn verdict(field: Field<'_>) -> Read<Verdict> {
    let written = field.string("a verdict in quotes")?;
    let mut all = Vec::from(Expected::ALL.map(Verdict::OfClaim));
    all.extend([true, false].map(|is_reached| Verdict::OfGoal { is_reached }));
    let words: Vec<&str> = all.iter().map(|verdict| verdict.words()).collect();
    all.into_iter().find(|verdict| verdict.words() == written).ok_or_else(|| {
        // The most similar word may mean the opposite, as for `unreached` and `reachable`.
        let help = if written.contains("reach") {
            "write `reached` if some run has to reach it, or `unreachable` if no run may".to_owned()
        } else {
            alternatives(written, "verdict", "verdicts", &words)
        };
        field.invalid("not a verdict", help)
    })
}
