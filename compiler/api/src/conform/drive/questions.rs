//! What a program is told at its start, and how many questions it has answered.

use std::collections::BTreeMap;

use evc_conform::drive::Coverage;
use evc_runtime::Value;
use serde::Serialize;

use crate::deployment::Deployment;

/// The numbers of the questions, by their kinds.
#[derive(Serialize)]
pub(super) struct Questions {
    receives: BTreeMap<String, u64>,
    time: u64,
    restarts: u64,
}

impl Questions {
    pub(super) fn of(coverage: &Coverage) -> Self {
        Self {
            receives: coverage.receipts.clone(),
            time: coverage.ticks,
            restarts: coverage.restarts,
        }
    }

    /// Returns a line such as ``questions: 12 with `add`, 30 about the time``.
    pub(super) fn text(&self) -> String {
        let receipts = self.receives.iter().map(|(name, count)| format!("{count} with `{name}`"));
        let mut kinds: Vec<String> = receipts.collect();
        if self.time > 0 {
            kinds.push(format!("{} about the time", self.time));
        }
        if self.restarts > 0 {
            kinds.push(format!("{} about a restart", self.restarts));
        }
        format!("questions: {}\n", kinds.join(", "))
    }
}

/// Returns the parameters whose values have a form in JSON.
pub(super) fn parameters(deployment: &Deployment) -> Vec<(String, Value)> {
    let names = deployment.analysis.hir.params.iter().map(|param| param.name.to_string());
    let all = names.zip(deployment.values.iter().cloned());
    all.filter(|(_, value)| !matches!(value, Value::Function(_))).collect()
}
