//! `evc prove`: proves properties for any number of processes.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::Instant;

use evc_driver::{Analysis, Disk, Loader, Memory};
use evc_prove::{Assumption, Findings, Program, ProveError, Sameness, Solver, Task, Verdict};

use super::verify;
use crate::answer::Answer;
use crate::deployment::{analyse, lower};
use crate::discovery;
use crate::failure::{Failure, Outcome, environment, input, write};
use crate::output::{Output, print};

mod breach;
mod chart;
mod deadline;
mod report;
mod trial;

use deadline::Deadline;
use trial::{Subject, Trial};

/// The hint for a solver that is missing, or too old.
const INSTALL: &str = "install a recent z3 with `pip install z3-solver`, and put it on the PATH";

/// Prove the properties of a specification for any number of processes, with an SMT solver
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification, or a folder with one. Its lemmas are in the file beside it that ends in
    /// `.proof`, which evc writes if it finds them itself
    file: String,
    /// Prove only this property or guarantee; repeatable
    #[arg(long, value_name = "NAME")]
    check: Vec<String>,
    /// Only check that the compiled automaton does what the classes define
    #[arg(long, conflicts_with_all = ["check", "config"])]
    same: bool,
    /// The configuration in which to look for a run that violates a claim, proved or not [default:
    /// the one beside the specification]
    #[arg(long, short, value_name = "CONFIG")]
    config: Option<PathBuf>,
    /// Give up after this many seconds [default: when the solver needs much too long for one
    /// question]
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
    time: Option<u64>,
}

/// Why a proof has no verdicts.
enum Stop {
    /// The solver was ended, because it did not answer in time.
    Late(io::Error),
    Failed(Failure),
}

impl From<Failure> for Stop {
    fn from(failure: Failure) -> Self {
        Self::Failed(failure)
    }
}

/// Compares the automaton with the classes, tries to prove the claims, and prints the verdicts.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let deadline = arguments.time.map(Deadline::after).transpose()?;
    let answer = answer(arguments, deadline.as_ref().and_then(|deadline| deadline.end), output);
    let limit = deadline.map(|deadline| deadline.reason.clone());
    let answer = match answer {
        Ok(answer) => answer,
        Err(Stop::Failed(failure)) => return Err(failure),
        Err(Stop::Late(error)) => report::given_up(
            &limit.unwrap_or_else(|| format!("{error}; `--time` gives it longer")),
        )?,
    };
    answer.outcome()
}

fn answer(arguments: &Arguments, end: Option<Instant>, output: &Output) -> Result<Answer, Stop> {
    let Arguments { file, check, same, config, .. } = arguments;
    let file = &discovery::specification(Path::new(file))?.display().to_string();
    let analysis = &analyse(file, output)?;
    let system = lower(analysis, output)?;
    let mut solver = start(end)?;
    let sameness = evc_prove::same(&analysis.hir, &system, &system.file, &mut solver)
        .map_err(|error| stop(error, analysis, output))?;
    let compiled = report::sameness(&sameness, &analysis.sources)?;
    if *same || compiled == Answer::No {
        return Ok(compiled);
    }

    let path = Path::new(file).with_extension("proof").display().to_string();
    let mut proof = match Disk.load(&path) {
        Ok(text) => Some(with_proof(file, &path, &text, output)?),
        Err(error) if error.is_not_found() => None,
        Err(error) => return Err(environment(error).into()),
    };
    let mut findings = prove(analysis, proof.as_ref(), check, &mut solver, output)?;
    if proof.is_none()
        && let Some(text) = learn(analysis, file, &path, &findings, &mut solver, output)?
    {
        write(Path::new(&path), &text)?;
        print(&format!("learned lemmas: written to `{path}`\n"))?;
        proof = Some(with_proof(file, &path, &text, output)?);
        findings = prove(analysis, proof.as_ref(), check, &mut solver, output)?;
    }
    drop(solver);
    if !matches!(sameness, Sameness::Equal) {
        findings.assumed.push(Assumption::CompiledAsDefined);
    }

    let subject = Subject { analysis, proof: proof.as_ref(), findings: &findings };
    let trial = Trial::of(subject, Path::new(file), config.as_deref(), output)?;
    let sources = &proof.as_ref().unwrap_or(analysis).sources;
    print(&report::verdicts(&findings, &trial, sources, &path))?;
    if let Trial::Searched(searched) = &trial
        && searched.refutation.is_some()
    {
        return Ok(searched.brief.print(output)?.max(Answer::Unknown));
    }

    let unproved = unproved(&findings);
    // Without a configuration there is no run to look for.
    if !unproved.is_empty()
        && let Ok(pair) = discovery::usual(Path::new(file), config.as_deref())
    {
        verify::look_for_violation(analysis.clone(), &pair.configuration, &unproved, output)?;
    }
    Ok(report::conclusion(&findings)?)
}

/// The first solver on the PATH.
fn start(end: Option<Instant>) -> Result<Solver, Stop> {
    for program in Program::ALL {
        match Solver::start_until(program, end) {
            Ok(solver) => return Ok(solver),
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) if error.kind() == ErrorKind::TimedOut => return Err(Stop::Late(error)),
            Err(error) => {
                let reason = format!("cannot run `{}`: {error}", program.name());
                return Err(environment(reason).help(INSTALL).into());
            }
        }
    }
    Err(environment("no SMT solver is on the PATH: expected `z3` or `cvc5`").help(INSTALL).into())
}

/// Analyses a specification with the text of its proof, and prints the errors.
fn with_proof(file: &str, path: &str, text: &str, output: &Output) -> Outcome<Analysis> {
    let analysis = evc_driver::analyse_with_proof(&Disk, file, path, text).map_err(environment)?;
    let errors = analysis.diagnostics.iter().filter(|diagnostic| diagnostic.is_error());
    output.report(&analysis.sources, &errors.cloned().collect::<Vec<_>>())?;
    Ok(analysis)
}

/// Tries to prove the claims of a specification, which may have been analysed again with a proof.
fn prove(
    plain: &Analysis,
    with_proof: Option<&Analysis>,
    selected: &[String],
    solver: &mut Solver,
    output: &Output,
) -> Result<Findings, Stop> {
    let analysis = with_proof.unwrap_or(plain);
    let Analysis { hir, sources, file, .. } = analysis;
    let proof = with_proof.and_then(|analysis| analysis.included.last().copied());
    let task = Task { hir, sources, file: *file, proof, selected };
    evc_prove::prove(&task, solver).map_err(|error| stop(error, analysis, output))
}

/// Searches for the text of a proof for some of the claims that are not proved.
fn learn(
    analysis: &Analysis,
    file: &str,
    path: &str,
    findings: &Findings,
    solver: &mut Solver,
    output: &Output,
) -> Result<Option<String>, Stop> {
    let unproved = unproved(findings);
    if unproved.is_empty() {
        return Ok(None);
    }
    // The files may change while the search goes on.
    let mut texts = Memory::default();
    for id in [&analysis.file].into_iter().chain(&analysis.included) {
        let source = analysis.sources.source(*id);
        texts.insert(&source.name, &*source.text);
    }
    let analyse = |text: &str| {
        evc_driver::analyse_with_proof(&texts, file, path, text).expect("the text is in memory")
    };
    evc_prove::learn(&unproved, &analyse, solver).map_err(|error| stop(error, analysis, output))
}

/// The names of the claims of the specification whose induction has failed.
fn unproved(findings: &Findings) -> Vec<String> {
    let claims = findings.judgements.iter().filter(|judgement| !judgement.is_lemma);
    let failed = claims
        .filter(|claim| matches!(claim.verdict, Verdict::NotProved(_) | Verdict::Dependent(_)));
    failed.map(|claim| claim.name.clone()).collect()
}

fn stop(error: ProveError, analysis: &Analysis, output: &Output) -> Stop {
    Stop::Failed(match error {
        ProveError::Solver(error) if error.kind() == ErrorKind::TimedOut => {
            return Stop::Late(error);
        }
        ProveError::NotLowered(found) => match output.report(&analysis.sources, &found) {
            Err(failure) => failure,
            Ok(()) => input("the specification cannot be lowered"),
        },
        ProveError::UnknownClaim { name, known } => {
            let help = match evc_sema::similar(&name, known.iter()) {
                Some(similar) => format!("did you mean `{similar}`?"),
                None => "name a property, or a proposition after `guarantee`".to_owned(),
            };
            input(format!("nothing claims `{name}`")).help(help)
        }
        ProveError::Solver(error) => {
            environment(format!("the solver has failed: {error}")).help(INSTALL)
        }
    })
}
