//! Claims with class arguments whose truth is known, with and without reductions, and with a
//! supervisor that ends the work.

use evc_random::{KEY_OF_DATA, KEY_OF_PARTS};
use evc_verify::Status;

use super::case::{Case, Compared};
use super::interruption;
use super::relations::{VERIFIED, VIOLATED, verdict};
use super::verification::Verification;
use super::witnesses::PLAIN;

/// Compares the verdicts with the truths, and returns those of the searches that have ended.
pub fn truths(case: &Case) -> Compared<Vec<String>> {
    let truths = case.input.protocol.truths.as_ref().expect("the generator knows them");
    let options = if case.seed % 4 == 3 { PLAIN } else { &[] };
    let verification = Verification::new(case, options)?;
    let mut words = Vec::new();
    for (claim, holds) in verification.claims.iter().zip(truths) {
        let name = verification.reference.name(*claim);
        let all = interruption::findings(&verification, *claim, case.seed)?;
        let wrong = if *holds { VIOLATED } else { VERIFIED };
        if let Some(at) = all.iter().position(|findings| verdict(findings) == wrong) {
            let when = if at == 0 { "" } else { " after an interruption" };
            return Err(format!(
                "{name} is {holds}, but {wrong}{when}; further options: {options:?}"
            ));
        }
        if let Status::NotEvaluated(reason) = &all[0].claims[0].status
            && (name == KEY_OF_DATA || name == KEY_OF_PARTS)
        {
            return Err(format!("{name} is not evaluated: {reason}"));
        }
        words.push(format!("{name}: {}", verdict(&all[0])));
    }
    Ok(words)
}
