//! The reductions of large searches against an explorer that shares no code with evc, on protocols
//! with quorums. The thresholds are low, so that small systems get these reductions.

use std::collections::BTreeSet;

use evc_hir::MessageId;
use evc_random::Protocol;
use evc_random::quorums::{Expected, Explored, Quorums, Truth};
use evc_reference::Claim;
use evc_runtime::rng::Rng;
use evc_search::Faults;
use evc_verify::{Bounds, Conclusion, Findings, Length, Shortcut, Status};

use super::case::{Case, Compared};
use super::input::Input;
use super::relations::{VERIFIED, VIOLATED};
use super::verification::Verification;

/// The words for what a comparison has had. Most are followed by a verdict.
pub const SATURATION: &str = "saturation";
pub const SYMMETRY: &str = "symmetry";
pub const RESTARTS: &str = "restarts";
pub const LATE: &str = "a late message";
pub const LATE_WITH_RESTARTS: &str = "a late message, with restarts";
pub const LATE_FAULT: &str = "a fault by a late message";
pub const FAULT: &str = "a fault";
pub const SHORTEST: &str = "a shortest run";
pub const VACUOUS: &str = "vacuous";
pub const EXACT: &str = "exactly what never happens";

/// The options of all searches. No limit is reached, and no random run can hide a mistake.
const OPTIONS: [&str; 6] = ["--search", "breadth", "--max-states", "1000000", "--memory", "512"];

/// The number of searches for a violation that needs a message which was once ignored.
const LATE_SEARCHES: u64 = 3;

/// The reductions, with their names for `--without`.
const REDUCTIONS: [(Shortcut, &str); 5] = [
    (Shortcut::Proof, "proof"),
    (Shortcut::Alike, "alike"),
    (Shortcut::Order, "order"),
    (Shortcut::Symmetry, "symmetry"),
    (Shortcut::Saturation, "saturation"),
];

/// A protocol without claims. They are drawn when its states are known.
pub fn protocol(rng: &mut Rng) -> Protocol {
    Quorums::draw(rng).protocol()
}

/// Compares searches without claims, for single claims, and for several claims.
pub fn compare(case: &Case) -> Compared<Vec<String>> {
    let rng = &mut Rng::new(case.seed);
    let Some(explored) = Quorums::draw(rng).explore(rng) else { return Ok(Vec::new()) };
    let is_late = explored.has_late_fault || explored.claims.iter().any(|claim| claim.is_late);
    // Small protocols without late messages are frequent, and leave little to reductions.
    if !is_late && explored.states < 100 && rng.below(4) > 0 {
        return Ok(Vec::new());
    }
    let case = case.variant(Input::new(explored.protocol.clone()), "claims");
    let verification = Verification::new(&case, &OPTIONS)?;
    let usual = verification.scope.bounds.shortcuts.clone();
    let mut searches = Searches { case: &case, explored: &explored, verification, usual };
    let mut words = vec![format!("states: under 10^{}", explored.states.ilog10() + 1)];
    for _ in 0..if explored.has_late_fault { LATE_SEARCHES } else { 1 } {
        words.extend(searches.compare(&[], Faults::Violations, rng)?);
    }
    for claim in &explored.claims {
        // A wrong reduction mostly loses a violation. A search that finds none costs more, because
        // the definition confirms its steps.
        let count = match claim.truth {
            Truth::Violated(_) if claim.is_late => LATE_SEARCHES,
            Truth::Violated(_) => 1,
            Truth::Held | Truth::Vacuous => u64::from(rng.below(3) == 0),
        };
        for _ in 0..count {
            // A fault would end most searches before they have decided their claim.
            let is_allowed = match explored.fault {
                Some(_) => claim.form == "refinement" || rng.below(8) > 0,
                None => rng.below(8) == 0,
            };
            let faults = if is_allowed { Faults::Allowed } else { Faults::Violations };
            words.extend(searches.compare(&[claim], faults, rng)?);
        }
    }
    let several = explored.claims.iter().filter(|it| it.form != "refinement" && rng.below(3) == 0);
    words.extend(searches.compare(&several.collect::<Vec<_>>(), Faults::Allowed, rng)?);
    Ok(words)
}

/// The searches for one protocol.
struct Searches<'a> {
    case: &'a Case,
    explored: &'a Explored,
    verification: Verification,
    /// The reductions that are sound for the protocol.
    usual: BTreeSet<Shortcut>,
}

impl Searches<'_> {
    /// Compares one search with random settings.
    fn compare(
        &mut self,
        claims: &[&Expected],
        faults: Faults,
        rng: &mut Rng,
    ) -> Compared<Vec<String>> {
        let mut options = self.draw_settings(rng);
        self.verification.scope.bounds.faults = faults;
        if faults == Faults::Allowed {
            options += " --allow-faults";
        }
        options.extend(claims.iter().map(|claim| format!(" --only {}", claim.name)));
        let asked: Vec<Claim> = claims.iter().map(|claim| self.claim(claim)).collect();
        let fault = if faults == Faults::Violations { self.explored.fault } else { None };
        let findings = self.verification.search(&asked);
        let words = findings.and_then(|findings| self.check(claims, fault, &findings));
        words.map_err(|difference| {
            let options: Vec<&str> =
                OPTIONS.into_iter().chain(options.split_whitespace()).collect();
            let Bounds { thresholds, local_max, .. } = self.verification.scope.bounds;
            let command = self.case.command(&options);
            let names: Vec<_> = claims.iter().map(|claim| &claim.name).collect();
            format!(
                "{names:?}: {difference}\n  \
                 with {thresholds:?} and the local limit {local_max:?}:\n  \
                 {command}\n  without claims:"
            )
        })
    }

    fn claim(&self, expected: &Expected) -> Claim {
        let Verification { claims, reference, .. } = &self.verification;
        let claim = claims.iter().find(|claim| reference.name(**claim) == expected.name);
        *claim.expect("the text has this claim")
    }

    /// Draws the reductions and their thresholds. Returns the options that say the same, as far as
    /// there are any.
    fn draw_settings(&mut self, rng: &mut Rng) -> String {
        let bounds = &mut self.verification.scope.bounds;
        bounds.threads = if rng.below(6) == 0 { 2 } else { 1 };
        let mut options = format!("--threads {}", bounds.threads);
        bounds.shortcuts.clone_from(&self.usual);
        for (kind, name) in REDUCTIONS {
            if rng.below(if kind == Shortcut::Saturation { 16 } else { 5 }) == 0 {
                bounds.shortcuts.remove(&kind);
                options += &format!(" --without {name}");
            }
        }
        bounds.thresholds.saturation_states = [0, 0, 1, 5, 20, 100][rng.below(6) as usize];
        // Most reductions of large searches are used only where the local analysis has given up.
        bounds.local_max = [Some(0), Some(0), Some(0), Some(0), Some(0), None, None, Some(2_000)]
            [rng.below(8) as usize];
        bounds.thresholds.local_steps = rng.within(1, 20);
        bounds.thresholds.reanalysis_states = [1, 100, 1_000_000][rng.below(3) as usize];
        options.extend(bounds.local_max.map(|steps| format!(" --local {steps}")));
        options
    }

    /// Checks the findings of a search. `fault` is the distance of a fault that it has to report.
    fn check(
        &self,
        claims: &[&Expected],
        fault: Option<usize>,
        findings: &Findings,
    ) -> Compared<Vec<String>> {
        let distances = claims.iter().filter_map(|claim| claim.truth.distance());
        let nearest = distances.chain(fault).min();
        let mut words = Vec::new();
        match (nearest, &findings.found, findings.conclusion()) {
            (Some(distance), Some(found), _) => {
                let length = found.choices.len();
                let is_shortest = found.length == Length::Shortest;
                if length < distance || is_shortest && length > distance {
                    let kind = found.length;
                    return Err(format!("a run ({kind:?}) has {length} steps, not {distance}"));
                }
                if found.claim.is_none() && fault.is_none() {
                    return Err("a step faults, which none should".to_owned());
                }
                let word = if self.explored.has_late_fault { LATE_FAULT } else { FAULT };
                words.extend(found.claim.is_none().then(|| word.to_owned()));
                words.extend(is_shortest.then(|| SHORTEST.to_owned()));
            }
            (None, None, Conclusion::Verified | Conclusion::Vacuous) => {
                words.extend(self.check_unreached(findings)?.then(|| EXACT.to_owned()));
            }
            (_, _, conclusion) => {
                let statuses: Vec<_> = findings.claims.iter().map(|it| &it.status).collect();
                return Err(format!(
                    "{conclusion:?} with {statuses:?}, but the nearest violation is at {nearest:?}"
                ));
            }
        }
        let symmetry = findings.remarks.symmetry.as_ref();
        for (claim, judgement) in claims.iter().zip(&findings.claims) {
            let verdict = match (&judgement.status, claim.truth) {
                (Status::Held(_), Truth::Held) => VERIFIED,
                (Status::Vacuous(_), Truth::Vacuous) => VACUOUS,
                (Status::Violated, Truth::Violated(_)) => VIOLATED,
                (Status::Covered | Status::Unasked, _) if findings.found.is_some() => continue,
                (status, truth) => {
                    return Err(format!("{} is {status:?}, but should be {truth:?}", claim.name));
                }
            };
            let features = [
                (claim.form, true),
                (SATURATION, findings.remarks.is_saturated),
                (SYMMETRY, symmetry.is_some_and(|it| it.starts_with("symmetry"))),
                (RESTARTS, self.explored.has_restarts),
                (LATE, claim.is_late),
                (LATE_WITH_RESTARTS, claim.is_late && self.explored.has_restarts),
            ];
            let present = features.into_iter().filter(|(_, is_present)| *is_present);
            words.extend(present.map(|(feature, _)| format!("{feature}: {verdict}")));
        }
        Ok(words)
    }

    /// Checks what never happens according to a complete search. Some outputs stand for process
    /// states, so this compares the states that the search has computed. Returns whether the list
    /// had to be exact: the local analysis also has steps that no run has.
    fn check_unreached(&self, findings: &Findings) -> Compared<bool> {
        let unreached = &findings.unreached;
        let headers = self.verification.reference.headers();
        let header = |message: &MessageId| headers[message.0 as usize].to_string();
        let occurs = |message: &MessageId| {
            let header = header(message);
            self.explored.occurring.contains(header.rsplit(' ').next().expect("it has a word"))
        };
        let handled = unreached.handlers.iter().flat_map(|handler| &handler.messages);
        let handled: BTreeSet<&MessageId> = handled.collect();
        if let Some(message) =
            unreached.messages.iter().chain(handled.clone()).find(|it| occurs(it))
        {
            return Err(format!("`{}` never happens, but a run has it", header(message)));
        }
        // The findings do not name a local analysis that has led to no reduction, or that was made
        // for a refinement.
        let may_be_analysed = self.verification.scope.bounds.local_max != Some(0);
        if !unreached.is_certain || may_be_analysed {
            return Ok(false);
        }
        let mut declared = (0..headers.len() as u32).map(MessageId);
        match declared.find(|it| !occurs(it) && !unreached.messages.contains(it)) {
            Some(message) => Err(format!("no run has `{}`, but it is not named", header(&message))),
            None => Ok(true),
        }
    }
}
