//! The claims that are vacuous in every verification of a command.
//!
//! One configuration need not exercise every claim. But if none does, the claim is unchecked, and
//! may well be false.

use std::collections::BTreeMap;

use evc_base::join_with_and;
use evc_config::Expected;
use evc_verify::{Judgement, Status};

use super::case::Case;
use crate::left_out::{LeftOut, Omission, OmissionKind};

/// For each claim so far, by its file and name, whether it was only ever vacuous, and never
/// expected to be.
#[derive(Default)]
pub struct VacuousClaims(BTreeMap<(String, String, usize), bool>);

impl VacuousClaims {
    /// Adds the verdicts of the searches of one verification.
    pub fn record(&mut self, cases: &[Case]) {
        for case in cases.iter().filter(|case| case.goal.is_none()) {
            let deployment = &case.scope.deployment;
            let analysis = &deployment.analysis;
            let file = analysis.sources.source(analysis.file).path();
            let suite = &deployment.configuration.suite;
            let of_scenarios = suite.scenarios.iter().flat_map(|it| &it.expectations);
            let expectations: Vec<_> =
                suite.expectations.iter().flatten().chain(of_scenarios).collect();
            let all = case.reference.claims();
            for Judgement { claim, status, .. } in &case.findings.claims {
                let name = case.reference.name(*claim);
                let is_expected = expectations
                    .iter()
                    .any(|it| it.claim.text == name && it.verdict == Expected::Vacuous);
                let is_vacuous = matches!(status, Status::Vacuous(_) | Status::Unsupposed(_));
                // Several claims can have the same name.
                let earlier = all.iter().take_while(|other| *other != claim);
                let number = earlier.filter(|other| case.reference.name(**other) == name).count();
                let key = (file.to_owned(), name, number);
                *self.0.entry(key).or_insert(true) &= is_vacuous && !is_expected;
            }
        }
    }

    /// Returns the file and the name of each claim that was only ever vacuous.
    fn claims(&self) -> impl Iterator<Item = (&String, &String)> {
        let vacuous = self.0.iter().filter(|(_, is_vacuous)| **is_vacuous);
        vacuous.map(|((file, name, _), _)| (file, name))
    }

    /// Lists the claims as left out.
    pub fn left_out(&self) -> LeftOut {
        let mut left_out = LeftOut::default();
        let names = self.claims().map(|(_, name)| name);
        left_out.add(Omission::named(OmissionKind::Claim, names, VACUOUS));
        left_out
    }

    /// Returns the last line of a command that would pass without these claims, if there are any.
    pub fn last_line(&self) -> Option<String> {
        let (first_file, first) = self.claims().next()?;
        let has_one_file = self.0.keys().all(|(file, ..)| file == first_file);
        let describe = |(file, name)| {
            if has_one_file { format!("`{name}`") } else { format!("`{name}` of `{file}`") }
        };
        let names: Vec<String> = self.claims().map(describe).collect();
        Some(format!(
            "incomplete: no run tests {}; add the messages or clients for such a run, or write \
             `{first} = \"vacuous\"` in `[verify.expect]`\n",
            join_with_and(&names)
        ))
    }
}

/// Why a vacuous claim is left out.
pub(super) const VACUOUS: &str = "the verdict `vacuous` proves nothing";
