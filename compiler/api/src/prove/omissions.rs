//! Lists the claims and lemmas that a proof has not tried, or has not proved.

use super::text;
use super::verdicts::Verdicts;
use crate::answer::Answer;
use crate::left_out::{LeftOut, Omission, OmissionKind};

/// The reason given for a claim or lemma that was tried but not proved.
pub const NO_PROOF: &str = "the proof attempt did not succeed";

/// Lists the claims and lemmas that `verdicts` leaves unproved or untried. `unselected` names the
/// claims that `--check` did not select.
pub fn proof_omissions(verdicts: &Verdicts, unselected: &[String]) -> LeftOut {
    let Verdicts { findings, searched, .. } = verdicts;
    let judgements = &findings.judgements;
    let mut left_out = LeftOut::default();
    for (kind, is_lemma) in [(OmissionKind::Claim, false), (OmissionKind::Lemma, true)] {
        for judgement in judgements.iter().filter(|it| it.is_lemma == is_lemma) {
            if text::answer_for_verdict(&judgement.verdict) == Answer::Yes {
                continue;
            }
            let reason = if text::assumes_other_lemmas(judgement) {
                "`--alone` assumes the other lemmas without proof"
            } else {
                NO_PROOF
            };
            left_out.add(Omission::named(kind, [judgement.name.as_str()], reason));
        }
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
