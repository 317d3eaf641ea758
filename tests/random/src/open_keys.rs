//! Random specifications whose maps have a type parameter in their keys.
//!
//! The values of that parameter are bags in any order. A handler changes the entries of two keys,
//! which are often equal, and then may fault. So an engine has to find an entry by an equal key,
//! and a fault has to bring back the old entries with the old order of their bags.

use evc_runtime::rng::Rng;

/// The types of keys, each with the key for a value `it` of the type parameter.
const KEYS: [(&str, &str); 7] = [
    ("Item", "it"),
    ("Int * Item", "(7, it)"),
    ("Item * Bool", "(it, true)"),
    ("Item List", "[it; it]"),
    ("Item + Unit", "some it"),
    ("Entry", "{epoch := 1; item := it}"),
    ("Post", "Held it"),
];

/// A type for the values of the map.
struct Content {
    ty: &'static str,
    first: &'static str,
    /// Next versions of a value `old`, given a number `n` and a value `b` of the type parameter.
    changes: &'static [&'static str],
}

const CONTENTS: [Content; 4] = [
    Content { ty: "Int", first: "0", changes: &["n", "old + 1"] },
    Content { ty: "Int List", first: "[]", changes: &["old", "[n]", "old ++ [n]", "n . old"] },
    Content {
        ty: "Ballot",
        first: "{term := 0; log := []}",
        changes: &[
            "{old with term := n}",
            "{old with log := old.log ++ [n]}",
            "if n > 2 then {old with term := old.term + 1} else old",
        ],
    },
    Content {
        ty: "(Item, Int List) Map",
        first: "{->}",
        changes: &["map-remove b old", "map-put b (map-get [] b old ++ [n]) old"],
    },
];

/// The number of messages that change the map.
const HANDLERS: usize = 3;

/// The text of such a specification.
pub fn open_keys(rng: &mut Rng) -> String {
    let (key_type, key) = *one_of(&KEYS, rng);
    let content = one_of(&CONTENTS, rng);
    let map_type = format!("({key_type}, {}) Map", content.ty);
    // In Rust, the body of this message may compete with a declared type for its name.
    let output = one_of(&["shown", "entry", "post", "store"], rng);
    let mut lines = vec![
        "specification random".to_owned(),
        "parameter Item, same : Type * Item Deq".to_owned(),
        "parameter c : Loc".to_owned(),
        "parameter item : Item".to_owned(),
        "parameter other : Item".to_owned(),
        "type Entry = {epoch : Int; item : Item}".to_owned(),
        "data Post = Vacant | Held of Item".to_owned(),
        "type Ballot = {term : Int; log : Int List}".to_owned(),
        format!("type Store = {{entries : {map_type}; spare : Int}}"),
        format!("let alter (it : Item) : {key_type} = {key} ;;"),
        format!("output {output} : {{all : {map_type}; flag : Bool}}"),
    ];
    lines.extend((0..HANDLERS).map(|number| format!("input in{number} : Item * Item * Int")));
    let is_record = rng.below(4) > 0;
    // The map begins with entries, so that also the events of a short run find some.
    let first = format!("{{alter it -> {} | it in [item; other]}}", content.first);
    let first = if is_record { format!("{{entries := {first}; spare := 0}}") } else { first };
    lines.push(format!("process Server = \\slf. {first}"));
    for number in 0..HANDLERS {
        let (state_type, map) = if is_record { ("Store", "s.entries") } else { (&*map_type, "s") };
        lines.push(format!("  on in{number} slf (a, b, n) (s : {state_type}) ="));
        for _ in 0..rng.within(1, 3) {
            let changed = changed_map(map, content, rng);
            let state =
                if is_record { format!("{{s with entries := {changed}}}") } else { changed };
            lines.push(format!("    let s = {state} in"));
        }
        let flag = one_of(&["identical a b", "1 / (n - n / 3 * 3) > 0", "1 / (n / 4) > 0"], rng);
        lines.push(format!("    (s, {{{output}'send c {{all := {map}; flag := {flag}}}}})"));
    }
    let main = if rng.below(5) == 0 { "Once(in0'base) >> _ >> Server" } else { "Server" };
    lines.push(format!("  ;;\nmain {main}\n"));
    lines.join("\n")
}

/// The next version of a map.
fn changed_map(map: &str, content: &Content, rng: &mut Rng) -> String {
    let key = format!("(alter {})", one_of(&["a", "b"], rng));
    let first = format!("({} : {})", content.first, content.ty);
    let put = format!("map-put {key} ({}) {map}", one_of(content.changes, rng));
    match rng.below(6) {
        0 => format!("map-remove {key} {map}"),
        1 => format!("map-put {key} {first} {map}"),
        2 | 3 => format!("(case map-find {key} {map} of some old => {put} of none => {map})"),
        _ => format!("(let old = map-get {first} {key} {map} in {put})"),
    }
}

fn one_of<'c, T>(choices: &'c [T], rng: &mut Rng) -> &'c T {
    &choices[rng.below(choices.len() as u64) as usize]
}
