//! The proofs of the examples, and the mistakes that they have to refuse.

use std::fs;
use std::ops::Range;

use evc_driver::Memory;
use evc_solver::{Control, Solver, Task, Verdict};

use super::kit::solver;
use super::mistakes::{self, Mistake};
use crate::Deduction;

/// A specification with its proof.
struct Example {
    /// The path of both files, without their endings.
    path: &'static str,
    claims: &'static [&'static str],
    mistakes: &'static [Mistake],
}

const RAFT: Example = Example {
    path: "examples/raft-server/raft-server",
    claims: &[
        "election_safety",
        "log_matching",
        "leader_completeness",
        "state_machine_safety",
        "same_state",
        "same_outputs",
        "applied_once",
        "fresh_reads",
    ],
    mistakes: mistakes::RAFT,
};

const PBFT: Example = Example {
    path: "examples/pbft/pbft",
    claims: &["agreement", "right_replies"],
    mistakes: mistakes::PBFT,
};

const PBFT_PAPER: Example = Example {
    path: "examples/pbft/pbft-paper",
    claims: &["agreement", "right_replies"],
    mistakes: mistakes::PBFT_PAPER,
};

const FOUR_FIFTHS: Example = Example {
    path: "examples/four-fifths/four-fifths",
    claims: &["agreement"],
    mistakes: mistakes::FOUR_FIFTHS,
};

impl Example {
    fn read(&self, ending: &str) -> String {
        let root = concat!(env!("CARGO_MANIFEST_DIR"), "/../../..");
        fs::read_to_string(format!("{root}/{}.{ending}", self.path)).unwrap()
    }

    /// The results for some claims or lemmas, with a text in place of the specification.
    fn deduction(
        &self,
        text: &str,
        selected: &[&str],
        solver: &mut Solver,
        seed: u32,
    ) -> Deduction {
        let files: Memory = [("p.evml", text)].into_iter().collect();
        let analysis =
            evc_driver::analyse_with_proof(&files, "p.evml", "p.proof", &self.read("proof"))
                .unwrap();
        assert!(analysis.has_no_errors(), "{}: {:?}", self.path, analysis.diagnostics);
        let task = Task {
            hir: &analysis.hir,
            sources: &analysis.sources,
            file: analysis.file,
            proof: analysis.included.last().copied(),
            selected: &selected.iter().map(ToString::to_string).collect::<Vec<_>>(),
        };
        let is_alone = selected != self.claims;
        let prove = || crate::prove(&task, solver, seed, &Control { is_alone, ..Control::QUIET });
        evc_runtime::stack::ample_once(prove).unwrap()
    }

    /// Checks that the claims are proved with some seeds of the solver, and that each step is
    /// possible.
    fn check_proof(&self, seeds: Range<u32>) {
        let Some(solver) = &mut solver() else { return };
        for seed in seeds {
            let Deduction { findings, failures, .. } =
                self.deduction(&self.read("evml"), self.claims, solver, seed);
            let failure = failures.first().map(|it| (&it.name, &it.place));
            let open = findings.judgements.iter().find(|it| !matches!(it.verdict, Verdict::Proved));
            assert!(open.is_none(), "{} with seed {seed}: {failure:?} {open:?}", self.path);
            assert_eq!(
                findings.judgements.iter().filter(|it| !it.is_lemma).count(),
                self.claims.len()
            );
            assert!(findings.impossible.is_empty(), "{}: {:?}", self.path, findings.impossible);
        }
    }

    /// Checks that the proof fails after each mistake, at the lemma that is about it.
    fn check_mistakes(&self) {
        let Some(solver) = &mut solver() else { return };
        let text = self.read("evml");
        for Mistake { lemma, right, wrong } in self.mistakes {
            assert_eq!(text.matches(right).count(), 1, "{}: `{right}`", self.path);
            let deduction = self.deduction(&text.replace(right, wrong), &[lemma], solver, 0);
            let failed: Vec<&str> =
                deduction.failures.iter().map(|failure| &*failure.name).collect();
            assert_eq!(failed, [*lemma], "{} with `{wrong}` for `{right}`", self.path);
        }
    }
}

#[test]
#[ignore = "slow"]
fn raft_is_proved() {
    RAFT.check_proof(0..1);
}

#[test]
#[ignore = "slow"]
fn pbft_is_proved() {
    PBFT.check_proof(0..1);
}

#[test]
#[ignore = "slow"]
fn the_pbft_of_the_paper_and_four_fifths_are_proved() {
    PBFT_PAPER.check_proof(0..1);
    FOUR_FIFTHS.check_proof(0..1);
}

#[test]
#[ignore = "long"]
fn no_proof_depends_on_the_seed_of_the_solver() {
    for example in &[FOUR_FIFTHS, PBFT_PAPER, PBFT, RAFT] {
        example.check_proof(1..3);
    }
}

#[test]
#[ignore = "slow"]
fn mistakes_in_the_small_texts_are_not_proved() {
    PBFT_PAPER.check_mistakes();
    FOUR_FIFTHS.check_mistakes();
}

#[test]
#[ignore = "long"]
fn mistakes_in_raft_are_not_proved() {
    RAFT.check_mistakes();
}

#[test]
#[ignore = "long"]
fn mistakes_in_pbft_are_not_proved() {
    PBFT.check_mistakes();
}
