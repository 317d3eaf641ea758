use std::collections::BTreeSet;

use evc_runtime::rng::Rng;

use super::{Widths, shorten_together, shortened};
use crate::columns::columns;

fn at_most(columns: usize) -> Widths {
    Widths { shared: columns, differing: columns, distinct: columns }
}

#[test]
fn shared_parts_are_left_out() {
    let cases = [
        // Values that fit are not shortened.
        (20, ["(1, [2; 3])", "(1, [2; 4])"], ["(1, [2; 3])", "(1, [2; 4])"]),
        (16, ["(1, [10; 11; 12; 13], a)", "(2, [10; 11; 12; 13], a)"], ["(1, …)", "(2, …)"]),
        (16, ["(1, [10; 11; 12; 13], a)", "(1, [10; 11; 12; 13], b)"], ["(…, a)", "(…, b)"]),
        // Lists may differ in length.
        (12, ["[10; 11; 12]", "[10; 11; 12; 13]"], ["[10; 11; 12]", "[…; 13]"]),
        (12, ["[11; 12; 13]", "[10; 11; 12; 13]"], ["[11; 12; 13]", "[10; …]"]),
        // Maps are compared by key, and sets by membership.
        (
            20,
            ["{1 -> true; 2 -> true}", "{1 -> true; 2 -> true; 3 -> false}"],
            ["{…; 2 -> true}", "{…; 3 -> false}"],
        ),
        (
            20,
            ["{1 -> (a, true); 2 -> true}", "{1 -> (a, false); 2 -> true}"],
            ["{1 -> (…, true); …}", "{1 -> (…, false); …}"],
        ),
        (16, ["{| 10; 11; 12; 13 |}", "{| 10; 12; 13; 21 |}"], ["{| …; 11; … |}", "{| …; 21 |}"]),
        (
            16,
            ["inl (1, \"a long text of all\")", "inl (2, \"a long text of all\")"],
            ["inl (1, …)", "inl (2, …)"],
        ),
        // Strings are compared word by word, whatever stands before them.
        (
            26,
            ["put \"one,two,three,four,five,six\"", "get → \"one,two,four,three,five,six\""],
            ["put \"one,two,three,four,…\"", "get → \"…,four,three,…\""],
        ),
    ];
    for (columns_max, texts, shown) in cases {
        assert_eq!(shorten_together(&texts, at_most(columns_max)), shown, "{texts:?}");
    }
}

#[test]
fn a_single_text_keeps_its_ends() {
    let cases = [
        (12, "[10; 11; 12; 13]", "[10; 11; …]"),
        (20, "(1, [10; 11; 12; 13; 14; 15], a)", "(1, [10; 11; …], a)"),
        (24, "{1 -> true; 2 -> true; 3 -> false}", "{1 -> true; …}"),
        (20, "{command := inl (\"a long key\", 7)}", "{command := inl (…)}"),
        (30, "{mode := pessimistic; ok := true}", "{mode := pessimistic; …}"),
        (20, "the divisor of this quotient is zero", "the divisor … zero"),
        (10, "漢字 漢字 漢字", "漢字 …"),
        // A gap of an earlier shortening joins the new one.
        (14, "[10; 11; …; 18; 19]", "[10; 11; …]"),
        // A word is not cut, but a digest is no word.
        (8, "pessimistic", "…"),
        (10, "0123456789abcdef0123456789abcdef01234567", "012345…567"),
    ];
    for (columns_max, text, shown) in cases {
        assert_eq!(shortened(text, columns_max), shown);
    }
}

/// Trying each length, or each number of omitted parts, would take hours here.
#[test]
fn very_long_and_very_deep_values_are_shortened_like_others() {
    let list = |odd: &str| format!("[{}]", vec![format!("100; {odd}"); 20_000].join("; "));
    assert_eq!(shortened(&list("1"), 16), "[100; 1; …; 1]");
    assert_eq!(
        shorten_together(&[list("1"), list("2")], at_most(16)),
        ["[…; 1; …; 1; …]", "[…; 2; …; 2; …]"]
    );
    let deep = format!("{}Zero{}", "Succ (".repeat(50_000), ")".repeat(50_000));
    assert_eq!(shortened(&deep, 16), "Succ (Succ (…))");
}

#[test]
fn differences_may_be_wider_than_shared_parts() {
    let view = |chain: &str| format!("{{name := \"the only view\"; chain := [{chain}]}}");
    let first = "{node := a; since := 1}";
    let views = [view(&format!("{first}; {{node := b; since := 1}}")), view(first)];
    assert_eq!(
        shorten_together(&views, Widths { shared: 32, differing: 200, distinct: 200 }),
        ["{…; chain := […; {node := b; since := 1}]}", "{…; chain := [{node := a; since := 1}]}"]
    );
}

#[test]
fn texts_that_would_read_alike_become_wider_or_get_numbers() {
    let texts = ["{a := 1; long_name := some 1}", "{a := 1; long_name := some 2}"];
    assert_eq!(
        shorten_together(&texts, Widths { shared: 12, differing: 12, distinct: 25 }),
        ["{…; long_name := some 1}", "{…; long_name := some 2}"]
    );
    assert_eq!(shorten_together(&texts, at_most(15)), ["{a := 1; …} #1", "{a := 1; …} #2"]);
}

/// No word is a part of another one, so a piece of a word is not in this list.
const WORDS: [&str; 9] =
    ["pessimistic", "true", "catch_up", "map-put", "4711", "~23", "9.5", "漢字", "Difference"];

/// A random value. The word with the index `changed` in it, if it has that many, is `other`.
struct RandomValue {
    rng: Rng,
    words: u64,
    changed: u64,
}

impl RandomValue {
    fn word(&mut self) -> String {
        let word = WORDS.get(self.rng.below(WORDS.len() as u64) as usize).expect("it is an index");
        self.words += 1;
        if self.words == self.changed { "other" } else { word }.to_owned()
    }

    fn joined(&mut self, separator: &str, part: impl Fn(&mut Self) -> String) -> String {
        let count = self.rng.within(1, 7);
        (0..count).map(|_| part(self)).collect::<Vec<_>>().join(separator)
    }

    fn text(&mut self, depth: u64) -> String {
        let Some(depth) = depth.checked_sub(1) else { return self.word() };
        let inner = |this: &mut Self| this.text(depth);
        let labelled = |this: &mut Self, sign| format!("{} {sign} {}", this.word(), inner(this));
        match self.rng.below(8) {
            0 => format!("[{}]", self.joined("; ", inner)),
            1 => format!("({})", self.joined(", ", inner)),
            2 => format!("{{| {} |}}", self.joined("; ", inner)),
            3 => format!("{{{}}}", self.joined("; ", |this| labelled(this, ":="))),
            4 => format!("{{{}}}", self.joined("; ", |this| labelled(this, "->"))),
            5 => format!("{} ({})", self.word(), inner(self)),
            6 => format!("\"{}\"", self.joined(",", |this| this.word() + " ]")),
            _ => self.word(),
        }
    }
}

fn random_text(seed: u64, changed: u64) -> String {
    RandomValue { rng: Rng::new(seed), words: 0, changed }.text(3)
}

#[test]
fn short_forms_fit_have_whole_words_and_differ() {
    let mut shortened_count = 0;
    for seed in 0..1_000 {
        let mut rng = Rng::new(seed);
        let mut text = |_| random_text(seed + rng.below(2), rng.below(30));
        let texts: Vec<String> = (0..=seed % 9).map(&mut text).collect();
        let shared = rng.within(8, 60) as usize;
        let differing = shared + rng.below(20) as usize;
        let widths = Widths { shared, differing, distinct: differing + rng.below(20) as usize };
        let short = shorten_together(&texts, widths);
        let count = |texts: &[String]| BTreeSet::from_iter(texts).len();
        assert_eq!(count(&short), count(&texts), "seed {seed}: {short:?}");
        for (text, short) in texts.iter().zip(&short) {
            assert!(columns(short) <= widths.distinct, "seed {seed}: {short}");
            let without_number = short.split(" #").next().expect("a text has a start");
            let words = without_number.replace(" -> ", " ");
            let words = words.split(|sign| " …,;:=|\"()[]{}".contains(sign));
            for word in words.filter(|word| !word.is_empty()) {
                assert!(word == "other" || WORDS.contains(&word), "seed {seed}: {short}");
            }
            shortened_count += usize::from(short != text);
        }
    }
    assert!(shortened_count > 2_000, "only {shortened_count} texts were too long");
}

#[test]
fn the_word_that_differs_is_shown() {
    for seed in 0..1_000 {
        let texts = [random_text(seed, 0), random_text(seed, 1 + seed % 30)];
        let short = shorten_together(&texts, Widths { shared: 20, differing: 120, distinct: 120 });
        let has_other = |texts: &[String]| texts.iter().any(|text| text.contains("other"));
        assert_eq!(has_other(&short), has_other(&texts), "seed {seed}: {short:?}");
    }
}
