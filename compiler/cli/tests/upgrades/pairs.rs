//! Random pairs of versions: what `evc check --from` says is what the start does, and the values
//! are those of a model of the rules.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use evc_runtime::rng::Rng;

use crate::cluster::free_port;
use crate::command::{Ended, end_of, evc, folder};

/// How many pairs are tried, unless `EVC_PAIRS` says so.
const PAIRS: u64 = 60;

/// The names of parts, each with the message that it counts.
const NAMES: [(&str, &str); 5] =
    [("A", "x"), ("B", "y"), ("C", "x"), ("Count (x'base)", "x"), ("Count (y'base)", "y")];

/// A part, which counts its message from its initial value on.
#[derive(Clone, Copy, Debug)]
struct Part {
    name: &'static str,
    message: &'static str,
    initial: i64,
    /// Whether its type is `Int * Int`, not `Int`.
    is_pair: bool,
    /// The old part of its `carry`, and whether that is a pair.
    from: Option<(&'static str, bool)>,
}

/// Some parts in a random order. Those of a new version may be carried from `old`.
fn parts(rng: &mut Rng, old: &[Part]) -> Vec<Part> {
    let mut parts = Vec::new();
    for (number, (name, message)) in (0..).zip(NAMES) {
        let is_class = !name.starts_with("Count");
        let was = old.iter().find(|own| own.name == name);
        if rng.below(if was.is_some() { 6 } else { 2 }) == 0 {
            continue;
        }
        let is_pair = is_class && was.is_some_and(|own| own.is_pair) != (rng.below(5) == 0);
        let source = old.get(rng.below(2 * old.len() as u64 + 1) as usize);
        let source = source.filter(|own| own.name != name || own.is_pair != is_pair);
        // Equal classes would share a part.
        let initial = if is_class { 10 * (number + 1) + rng.below(2) as i64 } else { 0 };
        let from = source.map(|own| (own.name, own.is_pair));
        let part = Part { name, message, initial, is_pair, from };
        parts.insert(rng.below(parts.len() as u64 + 1) as usize, part);
    }
    parts
}

/// The text of a version, which tells the values of its parts at `end` and after a takeover.
fn text(parts: &[Part], is_new: bool) -> String {
    let mut text = "specification pair\nparameter a : Loc\nparameter user : Loc\n\
        input x : Unit\ninput y : Unit\ninput end : Unit\noutput told : Int List\n\
        class Count X = State (\\slf. 0, \\slf. \\(). \\n. n + 1, X) ;;\n"
        .to_owned();
    let mut patterns = String::new();
    let mut values = Vec::new();
    let mut inputs = String::new();
    for (number, Part { name, message, initial, is_pair, from }) in parts.iter().enumerate() {
        let wrap = |value: &str| if *is_pair { format!("({value}, 0)") } else { value.to_owned() };
        if !name.starts_with("Count") {
            let [initial, old, new] = [&*initial.to_string(), "n", "n + 1"].map(wrap);
            let old = old.replace('0', "m");
            text += &format!(
                "class {name} = State (\\slf. {initial}, \\slf. \\(). \\{old}. {new}, {message}'base) ;;\n"
            );
        }
        text += &match from {
            None => String::new(),
            Some((old, was_pair)) if was_pair == is_pair => format!("carry {name} from {old} ;;\n"),
            Some((old, true)) => {
                format!("carry {name} from {old} by \\slf. \\(p : Int * Int). fst p ;;\n")
            }
            Some((old, false)) => format!("carry {name} from {old} by \\slf. \\n. (n, 0) ;;\n"),
        };
        patterns += &format!(" \\v{number}.");
        values.push(format!("{}v{number}", if *is_pair { "fst " } else { "" }));
        inputs += &format!(", {name}");
    }
    let trigger = if is_new { "upgraded" } else { "end" };
    let upgraded = if is_new { "input upgraded, ``evc upgraded`` : Unit\n" } else { "" };
    let values = values.join("; ");
    format!(
        "{text}{upgraded}main ((\\slf. \\().{patterns} {{told'send user [{values}]}}) o ({trigger}'base{inputs})) @ {{a}}\n"
    )
}

/// The values of the new parts, by the rules; `None` if the state is refused. Also returns whether
/// every state is refused.
fn model(old: &[Part], new: &[Part], sent: &str, drop: &[&str]) -> (Option<Vec<i64>>, bool) {
    let value = |part: &Part| part.initial + i64::from(part.message == sent);
    let mut left: BTreeMap<&str, &Part> = old.iter().map(|part| (part.name, part)).collect();
    let mut values = Vec::new();
    let mut fresh: Vec<&Part> = Vec::new();
    let mut is_always_refused = false;
    for part in new {
        let find = |name: &str| old.iter().find(|own| own.name == name);
        let kept = find(part.name).filter(|own| own.is_pair == part.is_pair);
        let source = kept.or_else(|| find(part.from?.0));
        is_always_refused |=
            source.is_none() && find(part.name).is_some() && !drop.contains(&part.name);
        left.remove(source.map_or("", |own| own.name));
        fresh.extend(source.is_none().then_some(part));
        values.push(source.map_or(part.initial, value));
    }
    left.retain(|name, _| !drop.contains(name));
    is_always_refused |=
        left.values().any(|gone| fresh.iter().any(|new| new.is_pair == gone.is_pair));
    let is_refused = is_always_refused || left.values().any(|gone| gone.message == sent);
    ((!is_refused).then_some(values), is_always_refused)
}

fn run(folder: &Path, arguments: &[&str]) -> Ended {
    end_of(evc(arguments).args(["--config", "pair.toml"]).current_dir(folder), b"")
}

#[test]
#[ignore = "slow"]
fn the_check_the_start_and_a_model_agree() {
    let count = std::env::var("EVC_PAIRS").map_or(PAIRS, |text| text.parse().expect("a number"));
    let a = free_port();
    let user = free_port();
    let mut outcomes: BTreeMap<(bool, bool), u64> = BTreeMap::new();
    for seed in 0..count {
        let rng = &mut Rng::new(seed);
        let folder = folder("upgrades/pair");
        let old = parts(rng, &[]);
        let new = parts(rng, &old);
        let drop: Vec<&str> =
            old.iter().map(|part| part.name).filter(|_| rng.below(4) == 0).collect();
        let sent = ["x", "y"][rng.below(2) as usize];
        let message =
            |header| format!("[[messages]]\nto = \"a\"\nheader = \"{header}\"\nvalue = \"()\"\n");
        let config = format!(
            "drop = {drop:?}\n[locations]\na = \"127.0.0.1:{a}\"\nuser = \"127.0.0.1:{user}\"\n\
             [groups]\nexternal = [\"user\"]\n[parameters]\na = \"a\"\nuser = \"user\"\n{}{}",
            message(sent),
            message("end")
        );
        let files = [
            ("old.evml", text(&old, false)),
            ("new.evml", text(&new, true)),
            ("pair.toml", config),
        ];
        for (name, text) in files.iter() {
            fs::write(folder.join(name), text).expect("a new folder");
        }
        let until = ["--data", "data", "--until", "told"];
        let first = run(&folder, &[&["run", "old.evml"], &until[..]].concat());
        assert_eq!(first.status, Some(0), "{seed}: {}", first.err);
        let checked = run(&folder, &["check", "new.evml", "--from", "old.evml"]);
        let started = run(&folder, &[&["run", "new.evml"], &until[..]].concat());
        let said = format!("{seed}: {files:#?}\n{checked:#?}\n{started:#?}");

        let (values, is_always_refused) = model(&old, &new, sent, &drop);
        assert_eq!(checked.status, Some(is_always_refused.into()), "{said}");
        assert_eq!(started.status, Some(if values.is_some() { 0 } else { 2 }), "{said}");
        *outcomes.entry((values.is_some(), is_always_refused)).or_default() += 1;
        let state = checked.out.lines().find_map(|line| line.strip_prefix("state")).unwrap_or("");
        let Some(values) = values else {
            assert!(is_always_refused || state.contains("is gone: unless it still has"), "{said}");
            continue;
        };
        let values: Vec<String> = values.iter().map(ToString::to_string).collect();
        assert_eq!(started.out, format!("a -> user  told [{}]\n", values.join("; ")), "{said}");
        let mut changes = state.trim().split("; ").map(|change| change.split(" is gone").next());
        assert!(
            changes.all(|change| change.is_some_and(|own| started.err.contains(own))),
            "{said}"
        );
    }
    assert!(outcomes.len() == 3 && outcomes.values().all(|count| *count >= 3), "{outcomes:?}");
}
