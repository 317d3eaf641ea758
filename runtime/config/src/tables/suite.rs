//! Parses the claims that a configuration lists, the verdicts that it expects, and its scenarios.

use evc_base::unknown_name_hint;

use super::{Tables, key_as_word, read_parameter_value};
use crate::failures::Failures;
use crate::fields::{Field, Read, Table, missing_key_error};
use crate::suite::{Expectation, Expected, ExpectedGoal, Scenario};
use crate::text::Word;

/// An expected result in an `expect` table, for a claim or for a goal.
#[derive(Clone, Copy)]
enum Verdict {
    OfClaim(Expected),
    OfGoal { is_reached: bool },
}

impl Verdict {
    fn as_str(self) -> &'static str {
        match self {
            Self::OfClaim(verdict) => verdict.as_str(),
            Self::OfGoal { is_reached } => ExpectedGoal::result_name(is_reached),
        }
    }
}

impl Tables {
    /// Reads `claims` and `bound`, and the tables `expect` and `scenarios`, within `[verify]`.
    pub(super) fn read_suite(&mut self, verify: &Table<'_>) {
        let names =
            self.found.read_optional(verify, "claims", read_claims_array).unwrap_or_default();
        self.document.suite.claims = names
            .into_iter()
            .filter_map(|name| self.found.ok_or_report(read_claim_name(name)))
            .collect();
        self.document.suite.bound = self.found.read_optional(verify, "bound", read_condition_name);
        self.document.suite.expectations = self.read_expectations(verify, "verify", None);
        let all = self
            .found
            .read_optional(verify, "scenarios", |it| it.read_table("verify.scenarios.NAME"));
        self.read_each(all.map_or(Vec::new(), |table| table.fields), Self::read_scenario);
    }

    /// Reads one table `[verify.scenarios.NAME]`, and adds the scenario to the suite.
    fn read_scenario(&mut self, field: Field<'_>) -> Read {
        let path = &format!("verify.scenarios.{}", field.key);
        let table = &field.read_table(path)?;
        let keys = [&["with", "expect"], &Failures::KEYS[..]].concat();
        let has_known_keys = self.found.check_keys(table, "a scenario", &keys);
        let is_empty = |expect: Field<'_>| expect.as_table().is_some_and(|it| it.fields.is_empty());
        if has_known_keys && table.get("expect").is_none_or(is_empty) {
            let example = "{ CLAIM = \"violated\" }";
            self.found.add(missing_key_error(field.key_span, "a scenario", "expect", example));
        }
        let with =
            self.found.read_optional(table, "with", |it| it.read_table(&format!("{path}.with")));
        let value = |field| {
            Some((key_as_word(field), self.found.ok_or_report(read_parameter_value(field))?))
        };
        let scenario = Scenario {
            name: field.key.to_owned(),
            with: with.into_iter().flat_map(|table| table.fields).filter_map(value).collect(),
            failures: self.read_failures(table),
            expectations: self.read_expectations(table, path, Some(field.key)).unwrap_or_default(),
        };
        self.document.suite.scenarios.push(scenario);
        Ok(())
    }

    /// Reads the table `expect` within `outer`, whose name is `path`. Adds its goals to the suite,
    /// and returns the expectations for its claims.
    fn read_expectations(
        &mut self,
        outer: &Table<'_>,
        path: &str,
        scenario: Option<&str>,
    ) -> Option<Vec<Expectation>> {
        let table = self
            .found
            .read_optional(outer, "expect", |it| it.read_table(&format!("{path}.expect")))?;
        let mut expectations = Vec::new();
        for field in table.fields {
            match self.found.ok_or_report(read_verdict(field)) {
                Some(Verdict::OfClaim(verdict)) => {
                    expectations.push(Expectation { claim: key_as_word(field), verdict });
                }
                Some(Verdict::OfGoal { is_reached }) => {
                    let scenario = scenario.map(str::to_owned);
                    let goal = ExpectedGoal { scenario, name: key_as_word(field), is_reached };
                    self.document.suite.goals.push(goal);
                }
                None => {}
            }
        }
        Some(expectations)
    }
}

/// Returns the elements of the array `claims`, which must not be empty.
fn read_claims_array(field: Field<'_>) -> Read<Vec<Field<'_>>> {
    let help = "write it as in `claims = [\"agreement\"]`";
    let names =
        field.as_array().ok_or_else(|| field.wrong_type_error("an array of names", help))?;
    if names.is_empty() {
        let help = "name at least one claim, or remove the line to check all claims";
        return Err(field.invalid_value_error("no claim", help));
    }
    Ok(names)
}

fn read_claim_name(field: Field<'_>) -> Read<Word> {
    Ok(Word { text: field.read_string("the name of a claim")?.into(), span: field.span })
}

fn read_condition_name(field: Field<'_>) -> Read<Word> {
    Ok(Word { text: field.read_string("the name of a condition")?.into(), span: field.span })
}

fn read_verdict(field: Field<'_>) -> Read<Verdict> {
    let written = field.read_string("a verdict in quotes")?;
    let mut all = Vec::from(Expected::ALL.map(Verdict::OfClaim));
    all.extend([true, false].map(|is_reached| Verdict::OfGoal { is_reached }));
    let words: Vec<&str> = all.iter().map(|verdict| verdict.as_str()).collect();
    all.into_iter().find(|verdict| verdict.as_str() == written).ok_or_else(|| {
        // The most similar word may mean the opposite, as for `unreached` and `reachable`.
        let help = if written.contains("reach") {
            "write `reached` if some run has to reach it, or `unreachable` if no run may".to_owned()
        } else {
            unknown_name_hint(written, "verdict", "verdicts", &words)
        };
        field.invalid_value_error("not a verdict", help)
    })
}
