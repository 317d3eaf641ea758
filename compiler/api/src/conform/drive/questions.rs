//! The parameters that a tested program receives at its start, and the counts of the questions that
//! it answered.

use std::collections::BTreeMap;

use evc_base::{count_with_noun, join_with_and};
use evc_conform::drive::Coverage;
use evc_runtime::Value;
use serde::Serialize;

use crate::deployment::Deployment;

/// The number of questions of each kind that the program answered.
#[derive(Serialize)]
pub(super) struct Questions {
    receives: BTreeMap<String, u64>,
    time: u64,
    restarts: u64,
}

impl Questions {
    pub(super) fn from_coverage(coverage: &Coverage) -> Self {
        Self {
            receives: coverage.receipts.clone(),
            time: coverage.ticks,
            restarts: coverage.restarts,
        }
    }

    /// Returns a line that counts the questions, such as ``12 deliveries of `add` ``.
    pub(super) fn text(&self) -> String {
        let receipts = self.receives.iter().map(|(name, count)| match count {
            1 => format!("1 delivery of `{name}`"),
            _ => format!("{count} deliveries of `{name}`"),
        });
        let mut kinds: Vec<String> = receipts.collect();
        if self.time > 0 {
            kinds.push(count_with_noun(self.time, "clock tick"));
        }
        if self.restarts > 0 {
            kinds.push(count_with_noun(self.restarts, "restart"));
        }
        format!("the program answered {}\n", join_with_and(&kinds))
    }
}

/// Returns the names and values of the parameters that can be sent as JSON, that is, all except
/// functions.
pub(super) fn json_parameters(deployment: &Deployment) -> Vec<(String, Value)> {
    let names = deployment.analysis.hir.params.iter().map(|param| param.name.to_string());
    let all = names.zip(deployment.values.iter().cloned());
    all.filter(|(_, value)| !matches!(value, Value::Function(_))).collect()
}
