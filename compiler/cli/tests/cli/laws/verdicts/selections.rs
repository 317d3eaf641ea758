//! The law of `--only`, of expectations and of scenarios: a command checks just the selected
//! claims, each has the verdict of its own search, and the answer is yes only if that is the
//! expected one.

use evc_api::verify::{Report, verify};
use evc_api::{Answer, Disk, Plain, Specification};
use evc_options::verify::Arguments;
use evc_runtime::rng::Rng;
use evc_verify::{Conclusion, Status};

use super::case::{Case, Compared};
use super::laws::pick;
use super::verification::{Verification, told};
use crate::laws::arguments::parse;

const VERDICTS: [&str; 5] = ["held", "violated", "vacuous", "no violation found", "not evaluated"];

/// Compares a command with the searches for single claims. Returns their verdicts.
pub fn compare(single: &Verification, command: &Case) -> Compared<Vec<&'static str>> {
    let rng = &mut Rng::new(command.seed);
    let mut verdicts = Vec::new();
    for claim in &single.claims {
        let name = single.reference.name(*claim);
        let findings = single.search(&[*claim])?;
        let own = words(&findings.claims[0].status);
        let expected =
            if VERDICTS.contains(&own) && rng.below(2) == 0 { own } else { pick(&VERDICTS, rng) };
        let is_scenario = rng.below(2) == 0;
        let table = if is_scenario { "verify.scenarios.drawn.expect" } else { "verify.expect" };
        let mut input = command.input.with("--only", &name);
        input.protocol.configuration += &format!("[{table}]\n'{name}' = '{expected}'\n");
        let case = command.variant(input, &name);
        let report = report(&case, is_scenario)?;
        let wrong = |what: &str| Err(format!("{what}\n{report}  {}", case.command(&[])));
        if report
            .cases()
            .iter()
            .any(|it| it.findings.claims.len() != 1 || it.status(&name).is_none())
        {
            return wrong("it checks other claims");
        }
        // The single search has only the first set of liars, and reduces more.
        let is_exact = report.cases().len() == 1 && findings.lies.is_none();
        let statuses = report.cases().iter().filter_map(|case| case.status(&name));
        let found = words(statuses.max().expect("there is a search"));
        if is_exact && [own, found].iter().all(|it| VERDICTS[..2].contains(it)) && own != found {
            return wrong(&format!("{name} alone is {own}"));
        }
        let is_decided = report.cases().iter().all(|case| match case.findings.conclusion() {
            Conclusion::Verified | Conclusion::Vacuous => true,
            _ => case.status(&name) == Some(&Status::Violated),
        });
        let is_met = report.answer() == Answer::Yes;
        let may_be_met =
            found == expected && (is_decided || expected != "held" && expected != "vacuous");
        if is_met && !may_be_met || !is_met && found == expected && is_decided {
            return wrong(&format!("the answer is {:?}", report.answer()));
        }
        verdicts.push(found);
    }
    Ok(verdicts)
}

/// The report of the command of a case, or that of its only scenario.
fn report(case: &Case, is_scenario: bool) -> Compared<Report> {
    let arguments: Arguments = parse(["verify".to_owned()].into_iter().chain(case.words(&[])));
    let specification = Specification::load(Disk, &case.path("f.evml")).expect("it is sound");
    let deployment = &specification.configure(case.path("f.toml")).map_err(told)?;
    let mut settings = arguments.to_settings();
    if is_scenario {
        settings = settings.scenarios(deployment).pop().expect("it has the claim");
    }
    verify(deployment, &settings, &Plain).map_err(told)
}

fn words(status: &Status) -> &'static str {
    match status {
        Status::Held(_) => "held",
        Status::Violated => "violated",
        Status::Vacuous(_) | Status::Unsupposed(_) => "vacuous",
        Status::Covered => "no violation found",
        Status::Unasked => "not checked",
        Status::NotEvaluated(_) => "not evaluated",
    }
}
