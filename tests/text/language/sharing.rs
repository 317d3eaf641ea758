//! Random programs whose classes use the same few classes again and again.
//!
//! Lowering evaluates a shared class once, before its users and under the conditions of all of
//! them. So these classes halt, start sub-processes, exist only at some locations, and have
//! constants that lowering takes to be able to fault. None does fault.

use std::fmt::Write as _;

use evc_runtime::rng::Rng;

/// The declarations of every program.
const HEAD: &str = "\
specification sharing
parameter peer : Loc
input go : Int
output gone : Int
letrec pair k = if k <= 0 then (4, 5) else pair (k - 1) ;;
let six = 6 ;;
class Odd = (\\l. \\x. {x | x = 1 or x = 3}) o go'base ;;
";

/// The forms of classes. `$X` stands for a smaller class and `$N` for a number. The variable `k` is
/// a number, too.
const FORMS: &[&str] = &[
    "Once ($X)",
    "Skip ($X)",
    "Prior ($X)",
    "Output (\\l. {$N})",
    "$X until $X",
    "$X || $X",
    "$X ?? $X",
    "$X >>= (\\k. $X)",
    "Once ($X) >>= (\\k. Once ($X))",
    "Once ($X) >>= (\\_. Once (Skip ($X)))",
    "(\\l. \\x. {x + $N | x <> k}) o $X",
    "(\\l. \\x. \\y. {x + y}) o ($X, $X)",
    "(\\l. \\all. {$N | all = {}}) O $X",
    "State (\\l. $N, \\l. \\x. \\s. x + 1, Once ($X))",
    "case k of 1 => $X of _ => $X",
    "if $N = 1 then $X else $X",
    "OnLoc (\\l. if l = peer then $X else $X)",
    "($X @ {peer}) || $X",
    "let (k, _) = pair 1 in $X",
];

/// The forms of numbers.
const NUMBERS: &[&str] = &["k", "k", "k", "1", "(k + 1)", "(six / 2)", "(fst (pair 1))"];

/// The program of a seed.
pub fn program(seed: u64) -> String {
    let mut writer = Writer { rng: Rng::new(seed), defined: 0 };
    let mut text = HEAD.to_owned();
    for number in 0..=writer.rng.below(3) {
        let depth = 1 + writer.rng.below(2);
        let class = writer.class(depth);
        writeln!(text, "class C{number} (k : Int) = {class} ;;").expect("a string takes all text");
        writer.defined += 1;
    }
    let told = (0..3).map(|number| {
        let depth = writer.rng.below(2);
        format!("((\\l. \\x. {{gone'send peer (10 * x + {number})}}) o {})", writer.class(depth))
    });
    format!(
        "{text}class All (k : Int) = {} ;;\nmain All 1\n",
        told.collect::<Vec<_>>().join(" || ")
    )
}

struct Writer {
    rng: Rng,
    /// The number of classes that have been defined.
    defined: u64,
}

impl Writer {
    fn one_of(&mut self, texts: &[&'static str]) -> &'static str {
        texts.get(self.rng.below(texts.len() as u64) as usize).expect("the index is in range")
    }

    /// A class of at most that depth, in parentheses.
    fn class(&mut self, depth: u64) -> String {
        if depth == 0 && self.defined > 0 && self.rng.below(4) > 0 {
            return format!("(C{} {})", self.rng.below(self.defined), self.one_of(NUMBERS));
        }
        let mut parts =
            self.one_of(if depth == 0 { &["go'base", "Odd"] } else { FORMS }).split('$');
        let mut text = parts.next().expect("a text has a first part").to_owned();
        for part in parts {
            let (kind, rest) = part.split_at(1);
            if kind == "N" {
                text += self.one_of(NUMBERS);
            } else {
                let depth = self.rng.below(depth);
                text += &self.class(depth);
            }
            text += rest;
        }
        format!("({text})")
    }
}
