//! Specifications with their proofs, and the verdicts on them.

use std::fs;

use evc_driver::{Analysis, Loader};
use evc_solver::{Control, Findings, Solver, Task, Verdict};

use super::kit::root;
use crate::prove;

/// A specification with the text of its proof, if it has one.
#[derive(Clone)]
pub struct Texts {
    /// Its path from the root, without the ending.
    pub path: String,
    pub specification: String,
    pub proof: Option<String>,
}

/// The files of the repository, with another text for one of them.
impl Loader for Texts {
    fn load(&self, path: &str) -> Result<String, evc_driver::LoadError> {
        if path.strip_suffix(".evml") == Some(&self.path) {
            Ok(self.specification.clone())
        } else {
            evc_driver::loader::read(&root().join(path))
        }
    }
}

impl Texts {
    pub fn read(path: &str) -> Self {
        let read = |ending| fs::read_to_string(root().join(format!("{path}.{ending}")));
        let specification = read("evml").expect("the specification is there");
        Self { path: path.to_owned(), specification, proof: read("proof").ok() }
    }

    pub fn new(specification: &str, proof: Option<&str>) -> Self {
        let proof = proof.map(str::to_owned);
        Self { path: "test".to_owned(), specification: specification.to_owned(), proof }
    }

    /// The texts with a replacement in the specification, or else in the proof.
    pub fn with(&self, old: &str, new: &str) -> Self {
        let mut edited = self.clone();
        let text = match &mut edited.proof {
            Some(proof) if !edited.specification.contains(old) => proof,
            _ => &mut edited.specification,
        };
        assert!(text.contains(old), "no text has `{old}`");
        *text = text.replacen(old, new, 1);
        edited
    }

    pub fn analysis(&self) -> Analysis {
        let path = format!("{}.evml", self.path);
        let analysis = match &self.proof {
            Some(proof) => evc_driver::analyse_with_proof(self, &path, "test.proof", proof),
            None => evc_driver::analyse(self, &path),
        };
        let analysis = analysis.expect("the specification is there");
        assert!(analysis.has_no_errors(), "{:#?}", analysis.diagnostics);
        analysis
    }

    /// The findings for the claims with some names, or for all.
    pub fn prove(&self, names: &str, solver: &mut Solver) -> Findings {
        let Analysis { hir, sources, file, included, .. } = &self.analysis();
        let proof = if self.proof.is_some() { included.last().copied() } else { None };
        let selected: Vec<String> = names.split_whitespace().map(str::to_owned).collect();
        let task = Task { hir, sources, file: *file, proof, selected: &selected };
        prove(&task, solver, &Control::QUIET).expect("the texts can be lowered")
    }

    /// A line for each verdict, then those for the assumptions and the impossible steps.
    pub fn verdicts(&self, names: &str, solver: &mut Solver) -> String {
        let Findings { judgements, assumed, impossible } = self.prove(names, solver);
        let mut text = String::new();
        for own in judgements {
            let verdict = match own.verdict {
                Verdict::Proved => "proved".to_owned(),
                Verdict::Vacuous => "vacuous".to_owned(),
                Verdict::NoStep => "no step".to_owned(),
                Verdict::NotProved(_) | Verdict::Dependent(_) | Verdict::NotEnsured(_) => {
                    "not proved".to_owned()
                }
                Verdict::NotEvaluated(refusal) => refusal.reason,
            };
            text += &format!("{}: {verdict}", own.name);
            text.extend(own.assumed.iter().map(|name| format!(", assuming {name}")));
            text.extend(own.impossible.iter().map(|name| format!(", never {name}")));
            text.push('\n');
        }
        text.extend(assumed.iter().map(|own| format!("assumed: {own}\n")));
        text.extend(impossible.iter().map(|own| format!("never: {own}\n")));
        text
    }

    pub fn is_proved(&self, name: &str, solver: &mut Solver) -> bool {
        let judgements = self.prove(name, solver).judgements;
        let own = judgements.iter().find(|own| own.name == name).expect("it was selected");
        matches!(own.verdict, Verdict::Proved)
    }
}
