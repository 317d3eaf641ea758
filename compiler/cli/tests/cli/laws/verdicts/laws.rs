//! Laws: pairs of verifications whose verdicts are related, whatever the protocol does. They need
//! no oracle, so they reach liars, upgrades and systems with too many runs to list.

use evc_random::{Protocol, add_leases, variants};
use evc_runtime::rng::Rng;

use super::input::Input;

/// How the verdicts on a claim in two verifications are related.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Relation {
    /// They are the same, or one is open.
    Same,
    /// The second has all runs of the first, so it does not verify what the first violates.
    MoreRuns,
    /// The same for violations by a prefix of a run. The second need not have the complete runs.
    MorePrefixes,
    /// The same for claims about what single nodes receive, if this node, which lies in the second,
    /// has no part in the violation.
    Liar(&'static str),
    /// The second searches for `goal`, and reaches it just if the first violates `avoided`.
    Goal,
    /// A supervisor ends the second at some call. It then does not verify what the first violates.
    Interrupted,
    /// The second is a whole command with `--only` or with expectations. It has the verdicts of the
    /// first, and its answer is yes just if these are the expected ones.
    Selected,
}

/// An instance of a law.
pub struct Instance {
    pub first: Input,
    pub second: Input,
    pub relation: Relation,
}

/// A law. It may have no instance for an input.
#[derive(Clone, Copy)]
pub struct Law {
    pub name: &'static str,
    pub instance: fn(&Input, &mut Rng) -> Option<Instance>,
}

/// The law that few claims fall under.
pub const LIAR: Law = Law { name: "a liar", instance: liar };

pub const UNCHANGED: Law =
    Law { name: "an upgrade without change", instance: upgrade_without_change };
pub const GROWTH: Law = Law { name: "a message that grows", instance: growth };

/// The laws that guard the shortcuts for lies, for `before` and for copies.
pub const OF_SHORTCUTS: [Law; 3] = [LIES, CAUSES, COPIES];

const LIES: Law = Law { name: "liars that may lie", instance: liars_that_may_lie };
const CAUSES: Law = Law { name: "a search that follows causes", instance: following_causes };
const COPIES: Law = Law { name: "no limit on copies", instance: no_limit_on_copies };

pub const LAWS: [Law; 26] = [
    Law { name: "more failures", instance: more_failures },
    Law { name: "a freer network", instance: freer_network },
    Law { name: "more clients", instance: more_clients },
    Law { name: "more drift", instance: more_drift },
    Law { name: "more lies", instance: more_lies },
    LIAR,
    Law { name: "a silent liar", instance: silent_liar },
    Law { name: "other names", instance: other_names },
    Law { name: "aliases", instance: aliases },
    Law { name: "an include", instance: include },
    Law { name: "another search", instance: another_search },
    Law { name: "no reductions", instance: no_reductions },
    Law { name: "an interruption", instance: interruption },
    Law { name: "mixed runs", instance: mixed_runs },
    Law { name: "a limit", instance: limit },
    Law { name: "a goal", instance: goal },
    Law { name: "an override", instance: overridden },
    Law { name: "a selection", instance: selected },
    UNCHANGED,
    Law { name: "an upgrade at once", instance: upgrade_at_once },
    Law { name: "an upgrade that waits", instance: upgrade_that_waits },
    Law { name: "an upgrade of another copy", instance: upgrade_of_another_copy },
    GROWTH,
    LIES,
    CAUSES,
    COPIES,
];

pub fn pick<'a>(all: &[&'a str], rng: &mut Rng) -> &'a str {
    all[rng.below(all.len() as u64) as usize]
}

fn same(first: Input, second: Input) -> Option<Instance> {
    Some(Instance { first, second, relation: Relation::Same })
}

/// The instance for a second input with more runs. More runs can be more ways to fulfil a promise,
/// and fewer messages that exceed `--copies`.
fn wider(first: Input, second: Input) -> Option<Instance> {
    let relation = match first.option("--promises").or(first.option("--copies")) {
        Some(_) => Relation::MorePrefixes,
        None => Relation::MoreRuns,
    };
    Some(Instance { first, second, relation })
}

fn more_failures(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let (name, values): (_, &[&str]) = match rng.below(6) {
        0 => ("--drop", &["2"]),
        1 | 2 if input.is_timed() => ("--dup", &["2"]),
        1 | 2 if input.option("--dup") == Some("any") => return None,
        1 | 2 => ("--dup", &["2", "any"]),
        3 if !input.is_timed() => ("--crashes", &["2"]),
        4 if !input.is_timed() => ("--stops", &["2"]),
        _ => ("--cuts", &["a:b"]),
    };
    wider(input.clone(), input.with(name, pick(values, rng)))
}

fn freer_network(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let (first, name) = match rng.below(3) {
        0 if input.is_timed() => (input.clone(), "--delays"),
        1 => (input.with("--copies", "1"), "--copies"),
        _ => (input.with("--links", "fifo"), "--links"),
    };
    wider(first.clone(), first.without(name))
}

fn more_clients(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let first = input.plain();
    let to = pick(&["a", "b"], rng);
    let times = pick(&["1", "'any'"], rng);
    let client =
        format!("[[clients]]\nto = '{to}'\nheader = 'go'\nvalues = ['0', '1']\ntimes = {times}\n");
    wider(first.clone(), first.configured(&client, "[verify]"))
}

fn more_drift(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let mut first = input.plain();
    if first.option("--drift").is_none() {
        add_leases(&mut first.protocol, rng);
    }
    wider(first.clone(), first.with("--drift", pick(&["50", "100"], rng)))
}

fn more_lies(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let liar = input.plain().with("--byzantine", pick(&["a", "b"], rng));
    let first = liar.with("--lies", pick(&["0", "1"], rng));
    let second = liar.with("--lies", pick(&["1", "2", "any"], rng));
    match rng.below(4) {
        0 => wider(first, second.with("--bodies", pick(&["0", "1"], rng))),
        _ => wider(first, second),
    }
}

/// A liar may be silent, so what is violated or reached with `--lies 0` is so with lies.
fn liars_that_may_lie(input: &Input, rng: &mut Rng) -> Option<Instance> {
    // With a further node as the liar, all messages of the protocol are still sent.
    let liar = pick(&["a", "b", "d", "d"], rng);
    let mut silent = input.plain().with("--byzantine", liar).with("--lies", "0");
    if liar == "d" {
        silent = silent.configured("d = \"127.0.0.1:7004\"\n", "[groups]");
    }
    if input.text().contains("\ncondition seen on ") && rng.below(4) == 0 {
        silent = silent.with("--reach", "seen");
    }
    wider(silent.clone(), silent.with("--lies", pick(&["1", "any", "any"], rng)))
}

fn following_causes(input: &Input, _: &mut Rng) -> Option<Instance> {
    same(input.with("--without", "earlier"), input.clone())
}

/// A limit on copies adds no violation, also of liveness.
fn no_limit_on_copies(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let first = input.without("--promises").with("--copies", pick(&["1", "1", "2"], rng));
    Some(Instance { second: first.without("--copies"), first, relation: Relation::MoreRuns })
}

fn liar(input: &Input, rng: &mut Rng) -> Option<Instance> {
    // An assumption may need events of the node, which a liar does not have.
    (!input.protocol.specification.contains("assume ")).then_some(())?;
    let first = input.plain();
    let liar = pick(&["a", "b"], rng);
    Some(Instance {
        second: first.with("--byzantine", liar),
        first,
        relation: Relation::Liar(liar),
    })
}

fn silent_liar(input: &Input, _: &mut Rng) -> Option<Instance> {
    // Claims observe the boot message of an honest node, even if it has no process.
    input.protocol.configuration.starts_with("boot = false").then_some(())?;
    let first = input.plain().configured("d = \"127.0.0.1:7004\"\n", "[groups]");
    same(first.clone(), first.with("--byzantine", "d").with("--lies", "0"))
}

fn other_names(input: &Input, rng: &mut Rng) -> Option<Instance> {
    same(input.clone(), input.with_text(variants::renamed(&input.protocol.specification, rng)))
}

fn aliases(input: &Input, rng: &mut Rng) -> Option<Instance> {
    same(input.clone(), input.with_text(variants::aliased(&input.protocol.specification, rng)))
}

fn include(input: &Input, rng: &mut Rng) -> Option<Instance> {
    if input.has_internal_message() {
        return None;
    }
    // Liars would also send the messages of a second copy.
    let first = input.honest();
    let part = &input.protocol.specification;
    let second = first.with_text(variants::including(part, rng));
    same(first, Input { part: Some(part.clone()), ..second })
}

fn another_search(input: &Input, rng: &mut Rng) -> Option<Instance> {
    // Reductions give liars further values.
    let first = input.honest();
    let second = match rng.below(8) {
        0..3 => {
            let reductions = ["proof", "alike", "order", "symmetry", "saturation", "boots"];
            first.with("--without", pick(&reductions, rng))
        }
        3 => first.with("--local", pick(&["0", "20", "5000"], rng)),
        4 => first.with("--threads", "3"),
        5 => first.with("--search", "random").with("--seed", &rng.below(100).to_string()),
        6 => first.with("--search", "swarm").with("--part", "1/2"),
        _ => first.with("--runs", "20"),
    };
    same(first, second)
}

fn no_reductions(input: &Input, rng: &mut Rng) -> Option<Instance> {
    if input.option("--byzantine").is_some() && rng.below(2) == 0 {
        return same(input.with("--without", pick(&["replay", "lies"], rng)), input.clone());
    }
    same(input.with("--plain", ""), input.clone())
}

fn interruption(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let second = if rng.below(2) == 0 { input.with("--plain", "") } else { input.clone() };
    Some(Instance { first: input.clone(), second, relation: Relation::Interrupted })
}

/// Mixed runs stay within the scope, so they violate no claim that a search verifies.
fn mixed_runs(input: &Input, rng: &mut Rng) -> Option<Instance> {
    // With liars, they have other values than the search.
    let first = match rng.below(4) {
        0 => Input { old: Some(input.protocol.specification.clone()), ..input.plain() },
        _ => input.honest(),
    };
    let mixed = first.with("--search", "mixed").with("--calm", pick(&["0", "40", "200"], rng));
    // Only a long series resumes runs.
    same(first, mixed.with("--runs", if rng.below(8) == 0 { "700" } else { "12" }))
}

fn limit(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let name = pick(&["--max-states", "--depth"], rng);
    same(input.clone(), input.with(name, pick(&["0", "1", "2", "5", "20"], rng)))
}

fn goal(input: &Input, _: &mut Rng) -> Option<Instance> {
    let first = input.with("--allow-faults", "").with("--check", "avoided");
    Some(Instance { first, second: input.with("--reach", "goal"), relation: Relation::Goal })
}

/// The file has other values for some parameters, and `--with` gives the original ones back.
fn overridden(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let mut second = input.clone();
    let Protocol { configuration, options, .. } = &mut second.protocol;
    for (name, other) in [("home", "b"), ("nodes", "{}"), ("next", "\\l. l")] {
        let line = configuration.lines().find(|line| line.starts_with(&format!("{name} = ")))?;
        let value = line[name.len() + 3..].trim_matches(['"', '\'']);
        if rng.below(3) > 0 {
            options.extend(["--with".to_owned(), format!("{name}={value}")]);
            *configuration = configuration.replace(line, &format!("{name} = '{other}'"));
        }
    }
    same(input.clone(), second)
}

/// The check draws the claim for `--only`, because contexts rename the claims.
fn selected(input: &Input, _: &mut Rng) -> Option<Instance> {
    let second = input.with("--only", "some claim");
    Some(Instance { first: input.clone(), second, relation: Relation::Selected })
}

fn upgrade_without_change(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let first = input.plain();
    let old = Some(variants::respelled(&input.protocol.specification, rng));
    let has_first_messages = input.protocol.configuration.contains("[[messages]]");
    match rng.below(4) {
        // In further runs, a node stays old and the first messages are never sent.
        0 if has_first_messages => {
            wider(first.clone(), Input { old, ..first.with("--when-upgraded", "go") })
        }
        _ => same(first.clone(), Input { old, ..first }),
    }
}

/// In some runs, all nodes take over before anything else happens.
fn upgrade_at_once(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let first = input.plain();
    let change =
        if rng.below(2) == 0 { variants::with_other_state } else { variants::with_other_handler };
    let old = Some(change(&input.protocol.specification, rng));
    wider(first.clone(), Input { old, ..first })
}

/// In some prefixes of runs, no node has taken over yet.
fn upgrade_that_waits(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let second = input.plain();
    let old = variants::with_other_handler(&input.protocol.specification, rng);
    let first = second.with_text(old.clone());
    let second = Input { old: Some(old), ..second };
    Some(Instance { first, second, relation: Relation::MorePrefixes })
}

/// A file is included twice, and only the copy that does not run changes.
fn upgrade_of_another_copy(input: &Input, rng: &mut Rng) -> Option<Instance> {
    if input.has_internal_message() {
        return None;
    }
    let part = &input.protocol.specification;
    let [old, new] = variants::including_twice(part)?;
    let first = input.plain().with("--runs", "20").with_text(new);
    let first = Input { part: Some(part.clone()), ..first };
    let old_part = Some(variants::with_other_state(part, rng));
    same(first.clone(), Input { old: Some(old), old_part, ..first })
}

/// An appended constructor or field changes no verdict, unless nodes without it miss values
/// with it. The same holds for the way back.
fn growth(input: &Input, rng: &mut Rng) -> Option<Instance> {
    // No message can grow if one contains others.
    if input.protocol.specification.contains(" * Msg") {
        return None;
    }
    let variants::Growth { old, new, is_lossy } =
        variants::grown(&input.protocol.specification, rng);
    let (old, new) = if rng.below(3) == 0 { (new, old) } else { (old, new) };
    if rng.below(2) == 0 {
        // Only old nodes violate the added claim, so their own messages have to reach them.
        let first = input.plain().with_text(old.clone());
        let second = Input { old: Some(old), ..first.with_text(variants::silenced(&new)) };
        return Some(Instance { first, second, relation: Relation::MorePrefixes });
    }
    let first = input.plain().with_text(new);
    let second = Input { old: Some(old), ..first.clone() };
    if is_lossy { wider(first, second) } else { same(first, second) }
}
