//! Lists the claims and lemmas that a proof has not tried, or has not proved.

use evc_base::count_with_noun;

use super::text;
use super::verdicts::Verdicts;
use crate::answer::Answer;
use crate::left_out::{LeftOut, Omission, OmissionKind};

/// The reason given for a claim or lemma that was tried but not proved.
pub const NO_PROOF: &str = "no proof was found";

/// Lists the claims and lemmas that `verdicts` leaves unproved or untried. `unselected` names the
/// claims that `--check` did not select.
pub fn proof_omissions(verdicts: &Verdicts, unselected: &[String]) -> LeftOut {
    let Verdicts { findings, searched, .. } = verdicts;
    let judgements = &findings.judgements;
    let mut left_out = LeftOut::default();
    let mut open_lemmas = 0_u64;
    for judgement in judgements {
        if text::answer_for_verdict(&judgement.verdict) == Answer::Yes {
            continue;
        }
        if judgement.is_lemma {
            open_lemmas += 1;
        } else {
            let name = judgement.name.as_str();
            left_out.add(Omission::named(OmissionKind::Claim, [name], NO_PROOF));
        }
    }
    if open_lemmas > 0 {
        let lemmas = count_with_noun(open_lemmas, "lemma");
        left_out.add(Omission::described(OmissionKind::Lemma, lemmas, NO_PROOF));
    }
    if judgements.is_empty() && searched.is_empty() {
        left_out.add(Omission::described(OmissionKind::Claim, "all claims", "nothing is claimed"));
    }
    let has_other_claim = judgements.iter().any(|judgement| !judgement.is_lemma);
    let reason = "the proof file says `only-searched`; check with `evc verify` instead";
    let omission = Omission::named(OmissionKind::Claim, searched, reason);
    left_out.add(omission.accepted_if(has_other_claim));
    // A selected claim may depend on unselected claims, which then have verdicts too.
    let is_untried = |name: &&String| judgements.iter().all(|it| it.is_lemma || it.name != **name);
    let untried = unselected.iter().filter(is_untried);
    let reason = "`--check` selects something else";
    left_out.add(Omission::named(OmissionKind::Claim, untried, reason).accepted());
    left_out
}
