//! Variants of the text of a random protocol, for laws that compare their verdicts.

use evc_runtime::rng::Rng;

/// The classes that claims observe, and that have no arguments.
const OBSERVED: [&str; 7] = ["S", "T", "G", "H", "N", "Q", "Both"];

/// The classes that have no state of their own, so that an upgrade may rename them.
const STATELESS: [&str; 8] = ["G", "H", "N", "Q", "H0", "H1", "H2", "H3"];

/// Spellings with the same meaning.
const SYNONYMS: [[&str; 2]; 4] = [
    ["(s + 1)", "(1 + s)"],
    ["if n = s ", "if s = n "],
    ["if n > s ", "if s < n "],
    ["if true & ", "if "],
];

/// The name of the [included](including) copy that does not run.
pub const IDLE_COPY: &str = "idle";

/// The same specification in which some classes have other names.
pub fn renamed(text: &str, rng: &mut Rng) -> String {
    rename(text, &[&OBSERVED[..], &["K", "F", "At"]].concat(), rng)
}

/// The same specification in which the names of some classes are aliases of other names.
pub fn aliased(text: &str, rng: &mut Rng) -> String {
    let alias = |line: &str| {
        let is_defined = |name: &&str| line.starts_with(&format!("class {name} = "));
        match OBSERVED.into_iter().find(is_defined).filter(|_| rng.below(4) > 0) {
            Some(name) => {
                let first = line.replacen(name, &format!("First{name}"), 1);
                format!("{first}\nclass {name} = First{name} ;;\n")
            }
            None => format!("{line}\n"),
        }
    };
    text.lines().map(alias).collect()
}

/// A version of a specification that behaves alike, and has the same parts of the state.
pub fn respelled(text: &str, rng: &mut Rng) -> String {
    // The part of the sub-processes has the name of the class that spawns them.
    let spawns = |class: &&str| text.contains(&format!("({class} >>="));
    let mut classes: Vec<&str> = STATELESS.into_iter().filter(|class| !spawns(class)).collect();
    // The part of a `Once` or `until` in the main class may be named after the classes inside it.
    let (_, main) = text.rsplit_once("main ").expect("it has a main class");
    if main.contains("Once (") || main.contains(" until ") {
        classes.clear();
    }
    let mut text = rename(text, &classes, rng);
    for [one, other] in SYNONYMS.into_iter().filter(|_| rng.below(2) == 0) {
        text = text.replace(one, other);
    }
    text
}

/// A version of a specification in which one handler sends other messages. The classes that claims
/// observe are the same.
pub fn with_other_handler(text: &str, rng: &mut Rng) -> String {
    let start = format!("class H{} = (\\slf. \\n. \\s. if ", rng.below(4));
    let change = ["n = 0 or ", "s = 1 or ", "n = 1 & ", "s = 0 & "][rng.below(4) as usize];
    assert!(text.contains(&start), "each message has a handler");
    text.replace(&start, &format!("{start}{change}"))
}

/// A version of a specification in which a state class or a process counts differently.
pub fn with_other_state(text: &str, rng: &mut Rng) -> String {
    let (start, update) = match rng.below(3) {
        0 => ("class S = ", "\\s. "),
        1 => ("class T = ", "\\s. "),
        _ => ("process P = ", "on go slf n s = "),
    };
    let change = |line: &str| {
        if line.starts_with(start) {
            line.replacen(update, &format!("{update}if n = 1 then wrap (s + 1) else "), 1) + "\n"
        } else {
            format!("{line}\n")
        }
    };
    text.lines().map(change).collect()
}

/// A text that only includes a specification from the file `part.evml`, under another name. A
/// second copy may follow, which does not run.
pub fn including(text: &str, rng: &mut Rng) -> String {
    let has_idle_copy = is_inert(text) && rng.below(3) > 0;
    let file = ["part", "\"part.evml\""][rng.below(2) as usize];
    let idle = has_idle_copy.then_some((file, IDLE_COPY));
    with_includes(text, [(file, "one")].into_iter().chain(idle), "one_main")
}

/// Two versions of a text that includes a specification twice, if it can be. The second copy is a
/// part of the main class, but runs at no node. The old version takes it from `old_part.evml`.
pub fn including_twice(text: &str) -> Option<[String; 2]> {
    let main = format!("one_main || {IDLE_COPY}_main @ {{}}");
    let version = |file| with_includes(text, [("part", "one"), (file, IDLE_COPY)], &main);
    is_inert(text).then(|| ["old_part", "part"].map(version))
}

/// Whether a copy of a specification has no effect unless its main class runs. Actions and
/// assumptions hold anyway.
fn is_inert(text: &str) -> bool {
    !["\nenable ", "\nassume "].iter().any(|word| text.contains(word))
}

/// A text with the parameters of a specification, and includes of it: each a file with a name.
fn with_includes<'a>(
    text: &str,
    copies: impl IntoIterator<Item = (&'a str, &'a str)>,
    main: &str,
) -> String {
    let parameters: Vec<&str> = text.lines().filter(|it| it.starts_with("parameter ")).collect();
    let names = parameters.iter().filter_map(|line| line.split(' ').nth(1));
    let arguments: Vec<String> = names.map(|name| format!("{name} = {name}")).collect();
    let arguments = arguments.join(" and ");
    let include = |(file, copy)| format!("include {file} as {copy} where {arguments}\n");
    let includes: String = copies.into_iter().map(include).collect();
    format!("specification whole\n{}\n{includes}main {main}\n", parameters.join("\n"))
}

/// Two versions of a specification. The newer has appended a constructor or a field to a message.
pub struct Growth {
    /// The older text.
    pub old: String,
    /// The newer text.
    pub new: String,
    /// Whether the newer sends values that the older cannot express.
    pub is_lossy: bool,
}

/// Versions of a specification with a further message, which grows. They behave alike on their own.
pub fn grown(text: &str, rng: &mut Rng) -> Growth {
    let heard = ["z'send slf", "out'send ann"][rng.below(2) as usize];
    let loud = rng.below(2);
    let (head, main) = text.rsplit_once("main ").expect("it has a main class");
    let version = |constructor: &str, field: &str, body: &str, number: &str| {
        format!(
            "{head}data Kind = Zero of Unit | Some of Int{constructor}\n\
             internal wide : {{kind : Kind; sender : Loc{field}}}\n\
             let plain n = if n = 0 then Zero () else Some n ;;\n\
             class Tell = (\\slf. \\n. {{wide'send (next slf) {{{body}}} | true}}) o go'base ;;\n\
             let number kind = {number}if is_Some kind then get_Some kind else 0 ;;\n\
             class Hear = (\\slf. \\it. {{{heard} (number it.kind)}}) o wide'base ;;\n\
             output echo : Int\n\
             class Echo = (\\slf. \\it. {{echo'send bob (number it.kind) | true}}) o wide'base ;;\n\
             let quiet : Prop = forall e : Event. forall n : Int. \
             echo'base observes n @ e => n <> {loud} ;;\n\
             class Heard = (\\slf. \\it. {{number it.kind}}) o wide'base ;;\n\
             let unheard : Prop = forall e : Event. forall n : Int. \
             Heard observes n @ e => n <> {loud} ;;\n\
             guarantee quiet unheard\n\
             main ({}) || (Tell || Hear || Echo) @ nodes\n",
            main.trim_end()
        )
    };
    let usual = "kind := plain n; sender := slf";
    let is_lossy = rng.below(2) == 0;
    let new = match rng.below(2) {
        0 => {
            let rich = "kind := if n = 1 then One () else plain n; sender := slf";
            let body = if is_lossy { rich } else { usual };
            version(" | One of Unit", "", body, "if is_One kind then 1 else ")
        }
        _ => {
            let more = if is_lossy { "n" } else { "0" };
            version("", "; more : Int", &format!("{usual}; more := {more}"), "")
        }
    };
    Growth { old: version("", "", usual, ""), new, is_lossy }
}

/// A [grown] text that never violates the claims about the further message.
pub fn silenced(text: &str) -> String {
    let text = text.replace("(number it.kind) | true}", "(number it.kind) | false}");
    text.replace("} | true}) o go'base", "} | false}) o go'base")
}

/// Gives most of these classes other names.
fn rename(text: &str, classes: &[&str], rng: &mut Rng) -> String {
    let chosen: Vec<&str> = classes.iter().copied().filter(|_| rng.below(4) > 0).collect();
    let is_separator = |character: char| !character.is_alphanumeric();
    let rename = |piece: &str| {
        if chosen.contains(&piece.trim_end_matches(is_separator)) {
            format!("Other{piece}")
        } else {
            piece.to_owned()
        }
    };
    text.split_inclusive(is_separator).map(rename).collect()
}
