//! The command line: results, diagnostics and exit statuses, as scripts and people see them.
//!
//! `UPDATE_EXPECT=1 cargo test -p evc --test cli` updates the expected texts.

#[path = "cli/actions.rs"]
mod actions;
#[path = "cli/attacks.rs"]
mod attacks;
#[path = "cli/automata.rs"]
mod automata;
#[path = "kit/browser.rs"]
mod browser;
#[path = "cli/byzantine.rs"]
mod byzantine;
#[path = "cli/cases.rs"]
mod cases;
#[path = "cli/chain.rs"]
mod chain;
#[path = "cli/claims.rs"]
mod claims;
#[path = "kit/command.rs"]
mod command;
#[path = "cli/confirmations.rs"]
mod confirmations;
#[path = "cli/conformance.rs"]
mod conformance;
#[path = "cli/convergences.rs"]
mod convergences;
#[path = "cli/discovery.rs"]
mod discovery;
#[path = "cli/domains.rs"]
mod domains;
#[path = "cli/driving.rs"]
mod driving;
#[path = "cli/endless.rs"]
mod endless;
#[path = "cli/environments.rs"]
mod environments;
#[path = "cli/excerpts.rs"]
mod excerpts;
#[path = "cli/explorer.rs"]
mod explorer;
#[path = "cli/findings.rs"]
mod findings;
#[path = "cli/forgetting.rs"]
mod forgetting;
#[path = "kit/geometry.rs"]
mod geometry;
#[path = "cli/halted.rs"]
mod halted;
#[path = "cli/jobs.rs"]
mod jobs;
#[path = "cli/liars.rs"]
mod liars;
#[path = "cli/limits.rs"]
mod limits;
#[path = "cli/machines.rs"]
mod machines;
#[path = "cli/mappings.rs"]
mod mappings;
#[path = "cli/outputs.rs"]
mod outputs;
#[path = "cli/overwriting.rs"]
mod overwriting;
#[path = "cli/pages.rs"]
mod pages;
#[cfg(unix)]
#[path = "cli/parts.rs"]
mod parts;
#[path = "cli/pbft.rs"]
mod pbft;
#[path = "cli/pictures.rs"]
mod pictures;
#[path = "cli/projects.rs"]
mod projects;
#[path = "cli/proofs.rs"]
mod proofs;
#[path = "cli/raft.rs"]
mod raft;
#[path = "cli/reach.rs"]
mod reach;
#[path = "cli/reasons.rs"]
mod reasons;
#[path = "cli/recoveries.rs"]
mod recoveries;
#[path = "cli/refinements.rs"]
mod refinements;
#[path = "cli/repairs.rs"]
mod repairs;
#[path = "cli/repl.rs"]
mod repl;
#[path = "cli/results.rs"]
mod results;
#[path = "cli/retellings.rs"]
mod retellings;
#[path = "cli/saved.rs"]
mod saved;
#[path = "cli/silence.rs"]
mod silence;
#[path = "cli/simulations.rs"]
mod simulations;
#[path = "kit/sketch.rs"]
mod sketch;
#[path = "kit/solver.rs"]
mod solver;
#[path = "cli/soundness.rs"]
mod soundness;
#[path = "cli/states.rs"]
mod states;
#[path = "cli/statuses.rs"]
mod statuses;
#[path = "cli/systems.rs"]
mod systems;
#[path = "kit/terminal.rs"]
mod terminal;
#[path = "cli/terminals.rs"]
mod terminals;
#[path = "cli/tools.rs"]
mod tools;
#[path = "cli/turns.rs"]
mod turns;
#[path = "cli/verdicts.rs"]
mod verdicts;
#[path = "cli/verifications.rs"]
mod verifications;

/// The configuration of a ring of three, relative to the repository's root.
const CONFIG: &str = "examples/leader-ring/three.toml";

/// The output of a run of the ring example, without the verdicts on its properties at the end.
fn without_verdicts(out: &str) -> String {
    let verdicts = ["{\"claim\":", "invariant ", "guarantee "];
    let is_kept = |line: &&str| !verdicts.iter().any(|start| line.starts_with(start));
    out.split_inclusive('\n').filter(is_kept).collect()
}
