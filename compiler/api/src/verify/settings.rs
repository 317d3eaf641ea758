//! The settings of a verification, and the scope to which they resolve.

use std::path::PathBuf;

use evc_config::Scenario;
use evc_driver::Silent;
use evc_reference::{Claim, Reference};
use evc_verify::{Resources, Scope};

use super::case::Case;
use super::upgrade::Upgrade;
use super::{bound, reach};
use crate::deployment::Deployment;
use crate::error::Result;
use crate::host::Host;

/// The settings of a verification. The default leaves all choices to the configuration: it checks
/// the claims that the configuration lists, or else all claims, without expected verdicts.
#[derive(Clone, Default)]
#[non_exhaustive]
pub struct Settings<'a> {
    /// The failures, the Byzantine nodes, the limits and the search order.
    pub search: evc_verify::Settings,
    /// What the search looks for.
    pub question: Question,
    /// The engine that steps the processes.
    pub engine: Engine,
    /// The upgrade that the nodes go through, if any.
    pub upgrade: Option<Upgrade>,
    /// The claims or propositions that are checked instead of the default, if any are named.
    pub only: Vec<String>,
    /// Whether the verdicts are compared with `[verify.expect]`, if the configuration has that
    /// table.
    pub has_expectations: bool,
    /// Whether other verifications may test a claim that is vacuous in this one. The caller then
    /// collects the [`VacuousClaims`](super::VacuousClaims).
    pub is_one_of_several: bool,
    /// The files of a trace. If there are any, the search consists of mixed runs. Half of them
    /// continue from all steps of the trace that are still possible, and half from a random prefix
    /// of those steps.
    pub follow: Vec<PathBuf>,
    /// Receives each case as soon as its search ends. An error ends the verification.
    pub on_case: Option<&'a (dyn Fn(&Case) -> Result + Sync)>,
    pub(crate) scenario: Option<Scenario>,
    /// Whether the list `claims` of the configuration has no effect, as in commands other than
    /// `evc verify`.
    pub(crate) ignores_list: bool,
}

/// What a search looks for.
#[derive(Clone, Debug)]
pub enum Question {
    /// A run that violates a claim of the specification, or one of these further propositions.
    Claims(Vec<String>),
    /// A shortest run in which a proposition becomes true, a class produces a value, or a message
    /// is received.
    Reach(String),
}

impl Default for Question {
    fn default() -> Self {
        Self::Claims(Vec::new())
    }
}

/// An engine that steps the processes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Engine {
    /// The interpreter.
    #[default]
    Interp,
    /// Generated Rust, which the host builds.
    Native,
}

/// A verification whose settings are resolved.
pub struct Task {
    /// The runs that the verification covers.
    pub scope: Scope,
    /// The claim that no run reaches the goal, if there is a goal.
    pub goal: Option<Claim>,
    question: Question,
}

impl Settings<'_> {
    /// Resolves these settings into a task. They take precedence over the configuration.
    ///
    /// # Errors
    /// If the settings name something that does not exist, or exclude each other.
    pub fn resolve(&self, deployment: &Deployment, host: &dyn Host) -> Result<Task> {
        bound::check_bound_name(deployment)?;
        let mut changed = deployment.clone_inner();
        let hir = &mut changed.analysis.hir;
        let mut search = self.search.clone();
        let goal = match &self.question {
            Question::Claims(named) => {
                reach::reject_condition_names(hir, named)?;
                // Real nodes do not run processes that send nothing. So run-time errors in such
                // processes must not undo the steps of others, and an upgrade must not see their
                // states.
                if !search.allows_faults && self.upgrade.is_none() {
                    Silent::for_search(hir, named).keep_states(hir);
                }
                None
            }
            Question::Reach(name) => {
                search.allows_faults = true;
                Some(reach::add_goal_claim(hir, name)?)
            }
        };
        let mut scope = resolve_scope(search, changed, host)?;
        if let Some(upgrade) = &self.upgrade {
            upgrade.add_to_scope(&mut scope, &*deployment.files, host)?;
        }
        Ok(Task { scope, goal, question: self.question.clone() })
    }
}

impl Task {
    /// Returns the claims that the search checks, looked up in the `reference` interpreter of one
    /// of its cases.
    ///
    /// # Errors
    /// If a name is not that of a proposition, or later events can undo the goal.
    pub fn claims(&self, reference: &Reference) -> Result<Vec<Claim>> {
        match &self.question {
            Question::Claims(named) => Ok(evc_sim::claims_including_named(reference, named)?),
            Question::Reach(name) => {
                let goal = self.goal.expect("a goal has its claim");
                reach::check(reference, goal, name).map(|()| vec![goal])
            }
        }
    }

    /// The name of the goal, if the question is whether a run reaches it.
    pub(super) fn goal_name(&self) -> Option<&str> {
        let Question::Reach(name) = &self.question else { return None };
        Some(name)
    }
}

/// Resolves the settings `search` for `deployment` into a scope, using the threads, memory and disk
/// of `host`.
pub(crate) fn resolve_scope(
    search: evc_verify::Settings,
    deployment: evc_deployment::Deployment,
    host: &dyn Host,
) -> Result<Scope> {
    let memory = &|asked| host.memory(asked);
    Ok(search
        .resolve(deployment, Resources { threads: host.threads(), memory, disk: host.disk() })?)
}
