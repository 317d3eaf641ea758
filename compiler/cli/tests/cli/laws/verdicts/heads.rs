//! The head `on all x in X and all w in m'undelivered`: its verdicts against the definition on all
//! runs, against the monitors of mixed runs and against the older heads, and its undelivered
//! messages against the queue of the simulator.

use std::collections::BTreeSet;

use evc_random::Protocol;
use evc_reference::{Run, Verdict};
use evc_runtime::rng::Rng;
use evc_runtime::sim::Pending;
use evc_runtime::{Header, Value};
use evc_search::{Network, Stops};
use evc_verify::Status;

use super::case::{Case, Compared};
use super::input::Input;
use super::oracle::Runs;
use super::relations::{UNSTORABLE, VERIFIED, VIOLATED, verdict};
use super::verification::{Verification, told};
use super::{mixed, witnesses};

/// The word for a protocol in which a run has a queue that is not empty, and an equal bag.
pub const EQUAL_QUEUE: &str = "the bag equals a queue with messages";

/// The messages that the random protocols send between nodes.
const MESSAGES: [&str; 3] = ["x", "y", "z"];

/// A protocol with the claims and the condition of [`evc_random::add_heads`]. Most have no other
/// claims, which saves time.
pub fn protocol(rng: &mut Rng) -> Protocol {
    let mut protocol = evc_random::protocol(rng);
    if rng.below(5) > 0 {
        let words = ["guarantee", "invariant", "ordering", "consistency", "memory", "progress"];
        protocol.specification = without_lines(&protocol.specification, &words);
    }
    if rng.below(5) == 0 {
        evc_random::add_restarts(&mut protocol, rng);
    }
    evc_random::add_heads(&mut protocol, rng);
    protocol
}

/// Makes all comparisons, and returns the verdicts, each after the name of its comparison.
pub fn compare(case: &Case) -> Compared<Vec<String>> {
    let reaching = case.variant(case.input.with("--reach", "seen"), "reach");
    let comparisons = [
        ("claims", witnesses::verdicts(case)),
        ("condition", witnesses::verdicts(&reaching)),
        ("monitors", mixed::monitors(case)),
        ("monitor of the condition", mixed::monitors(&reaching)),
        ("twins", compare_with_older_heads(case)),
        ("upgrade", check_upgrade_to_itself(case)),
        ("queue", compare_with_queues(case)),
    ];
    let mut words = Vec::new();
    for (name, compared) in comparisons {
        let verdicts = compared.map_err(|difference| format!("{name}: {difference}"))?;
        words.extend(verdicts.iter().map(|word| format!("{name}: {word}")));
    }
    Ok(words)
}

/// Checks that a claim about two nodes has the verdict of its twin with `on all` and `forall`.
fn compare_with_older_heads(case: &Case) -> Compared<Vec<String>> {
    let verification = Verification::new(case, &[])?;
    let search = |name: String| -> Compared<_> {
        let claim = verification.reference.claim(&name).expect("the text has this claim");
        Ok(verdict(&verification.search(&[claim])?))
    };
    let mut words = Vec::new();
    for kind in ["invariant", "convergence"] {
        let on_two = search(format!("{kind}_on_two"))?;
        let on_all = search(format!("{kind}_on_all"))?;
        if matches!((on_two, on_all), (VERIFIED, VIOLATED) | (VIOLATED, VERIFIED)) {
            return Err(format!("{kind}_on_two is {on_two}, but {kind}_on_all is {on_all}"));
        }
        if on_two == on_all {
            words.push(format!("{kind} {on_all}"));
        }
    }
    Ok(words)
}

/// Checks that an upgrade to the same text keeps each state that the claims about two nodes read.
fn check_upgrade_to_itself(case: &Case) -> Compared<Vec<String>> {
    let plain = case.input.plain();
    let upgraded = case.variant(Input { old: Some(plain.text().to_owned()), ..plain }, "itself");
    let verification = match Verification::new(&upgraded, &[]) {
        Err(why) if UNSTORABLE.iter().any(|reason| why.contains(reason)) => return Ok(Vec::new()),
        prepared => prepared?,
    };
    let mut words = Vec::new();
    for name in ["invariant_on_two", "convergence_on_two"] {
        let claim = verification.reference.claim(name).expect("the text has this claim");
        let findings = verification.search(&[claim])?;
        if let Status::NotEvaluated(reason) = &findings.claims[0].status
            && reason.contains("the two versions")
        {
            return Err(format!("{name} is not evaluated: {reason}"));
        }
        words.push(verdict(&findings).to_owned());
    }
    Ok(words)
}

/// Checks that the undelivered messages are those in the queue of the simulator, after each step of
/// runs without failures. A convergence reads the bag at the end of a run, so each queue that
/// occurs becomes a convergence, and each prefix counts as a run that has ended.
fn compare_with_queues(case: &Case) -> Compared<Vec<String>> {
    let mut protocol = case.input.protocol.clone();
    protocol.options.clear();
    protocol.specification = without_lines(&protocol.specification, &["assume"]);
    let calm = Input::new(protocol);
    let verification = Verification::new(&case.variant(calm.clone(), "calm"), &[])?;
    let deployment = &verification.scope.deployment;
    let program = verification.program()?;
    let rng = &mut Rng::new(case.seed);
    let runs = Runs::new(deployment, &program, Network::RELIABLE, &Stops::default(), rng);
    let runs = runs.map_err(told)?;
    let ends: Vec<_> = runs.queues().map(|(trace, queue)| (trace, bags_as_text(&queue))).collect();
    let queues: BTreeSet<&String> = ends.iter().map(|(_, queue)| queue).collect();
    let queues: Vec<&String> = queues.into_iter().collect();

    let claiming = calm.with_text(with_claims_on_queues(calm.text(), &queues));
    let reference = Verification::new(&case.variant(claiming, "queues"), &[])?.reference;
    let first_messages = deployment.reference_messages(&reference).expect("the runs have begun");
    for (trace, queue) in &ends {
        let run = Run::of(trace).expect("it was simulated").among(deployment.config.internal());
        let run = run.with_initial_messages(first_messages.clone()).ended(BTreeSet::new());
        let own = queues.binary_search(&queue).expect("each queue is listed");
        // The claim about another queue shows that the comparison can fail.
        for index in [own, (own + 1) % queues.len()] {
            let claim = reference.claim(&format!("queue_{index}")).expect("it was added");
            let is_right = match reference.judge(&run, &[claim])[..] {
                [Verdict::Held(_)] => index == own,
                [Verdict::Violated(_)] => index != own,
                _ => false,
            };
            if !is_right {
                let run = trace.to_json_lines();
                return Err(format!("queue_{index} is misjudged for the queue {queue}:\n{run}"));
            }
        }
    }
    Ok((queues.len() > 1).then(|| EQUAL_QUEUE.to_owned()).into_iter().collect())
}

/// Adds the convergences `queue_0`, `queue_1` and so on, which say that the bags equal that queue.
fn with_claims_on_queues(text: &str, queues: &[&String]) -> String {
    let (mut declarations, main) = match text.rsplit_once("main ") {
        Some((declarations, main)) => (declarations.to_owned(), main),
        None => panic!("it has a main class"),
    };
    let head = MESSAGES.map(|name| format!("all {name}s in {name}'undelivered")).join(" and ");
    for (index, queue) in queues.iter().enumerate() {
        declarations +=
            &format!("convergence queue_{index} on {head} == (xs, ys, zs) = {queue} ;;\n");
    }
    format!("{declarations}main {main}")
}

/// Writes a queue as one bag for each message, as in `({(home, 1)}, {}, {})`.
fn bags_as_text(queue: &[Pending]) -> String {
    let entry = |message: &Pending| {
        let Value::Int(body) = &message.value else { panic!("these messages carry numbers") };
        match message.to.name() {
            "a" => format!("(home, {body})"),
            "b" => format!("(next home, {body})"),
            _ => format!("(next (next home), {body})"),
        }
    };
    let bags = MESSAGES.map(|name| {
        let header = Header::new(["f", name]);
        let own = queue.iter().filter(|message| message.header == header);
        let mut entries: Vec<String> = own.map(entry).collect();
        entries.sort();
        format!("{{{}}}", entries.join("; "))
    });
    format!("({})", bags.join(", "))
}

/// Removes the lines that begin with one of these words.
pub fn without_lines(text: &str, words: &[&str]) -> String {
    let kept = text.lines().filter(|line| !words.iter().any(|word| line.starts_with(word)));
    kept.map(|line| format!("{line}\n")).collect()
}
