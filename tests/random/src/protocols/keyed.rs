//! Random protocols whose claims have class arguments, and are false for values that are hard to
//! find: each occurs only in a state, and only after some orders of messages that commute. Or it
//! occurs nowhere, and only its parts do.

use evc_runtime::rng::Rng;

use super::{Protocol, pick};

/// The name of the claim whose key is compared only with data and literals, so that a search has to
/// evaluate it.
pub const KEY_OF_DATA: &str = "kept";

/// The name of the claim whose key has parts with few combinations, so that a search has to
/// evaluate it.
pub const KEY_OF_PARTS: &str = "combined";

/// A node that adds up some powers of two, so that each set of them has its own sum.
pub fn keyed(rng: &mut Rng) -> Protocol {
    let count = 3 + rng.below(2);
    let total = (1 << count) - 1;
    let marked = 1 + rng.below(total + 2);
    let bound = 2 + rng.below(total);
    let last = 1 << rng.below(count);
    let least = rng.below(total);
    let output = pick(&["{ok'send user ()}", "{}"], rng);
    let part = PartClaim::draw(count, rng);
    let PartClaim { text, name, .. } = &part;
    let compound = CompoundClaim::draw(count, rng);
    let CompoundClaim { text: compound_text, name: compound_name, .. } = &compound;
    let specification = format!(
        "specification f\n\
         import identical\n\
         parameter node : Loc\n\
         parameter user : Loc\n\
         input add : Int\n\
         output ok : Unit\n\
         process Sum = \\slf. 0 on add slf n sum = (sum + n, {output}) ;;\n\
         class Marked = (\\slf. \\sum. {{sum | sum = 1 or sum = {marked}}}) o Sum'state ;;\n\
         class Small k = (\\slf. \\sum. {{() | k < {bound}}}) o Sum'state ;;\n\
         class Late = (\\slf. \\n. \\sum. {{(sum, n) | sum > {least}}}) o (add'base, Sum'memory) ;;\n\
         class After k = (\\slf. \\(sum, n). {{n | sum = k}}) o Late ;;\n\
         let now = forall k : Int. forall e : Event.\n\
         Marked observes k @ e => (Small k) observes () @ e ;;\n\
         let later = forall k : Int. forall e1 : Event.\n\
         Marked observes k @ e1 => exists e2 : Event. (Small k) observes () @ e2 ;;\n\
         let early = forall k n : Int. forall e : Event. (After k) observes n @ e => n <> {last} ;;\n\
         {text}\
         {compound_text}\
         guarantee now later early {name} {compound_name}\n\
         main Sum @ {{node}}\n"
    );
    let mut configuration = "boot = false\n[locations]\na = '127.0.0.1:7001'\n\
                             user = '127.0.0.1:7002'\n[groups]\nexternal = ['user']\n\
                             [parameters]\nnode = 'a'\nuser = 'user'\n"
        .to_owned();
    configuration += &compound.parameters;
    for power in 0..count {
        let value = 1 << power;
        configuration += &format!("[[messages]]\nto = 'a'\nheader = 'add'\nvalue = '{value}'\n");
    }
    let is_small = marked > total || marked < bound;
    Protocol {
        specification,
        refined: None,
        configuration,
        options: Vec::new(),
        truths: Some(vec![is_small, is_small, total - last <= least, part.holds, compound.holds]),
        proofs: Vec::new(),
    }
}

/// A claim whose key is compared with one part of a state: the last number, or the sum of all.
struct PartClaim {
    text: String,
    name: &'static str,
    holds: bool,
}

impl PartClaim {
    /// Draws a claim for a node that receives `count` powers of two.
    fn draw(count: u64, rng: &mut Rng) -> Self {
        let total = (1 << count) - 1;
        let first = [0, 40][rng.below(2) as usize];
        let is_sum = rng.below(2) == 0;
        let is_before = rng.below(2) == 0;
        let excluded = [first, total, rng.below(total + 2)][rng.below(3) as usize];
        let is_reached = match (is_sum, is_before) {
            (true, true) => excluded < total,
            (true, false) => (1..=total).contains(&excluded),
            (false, _) => {
                excluded.is_power_of_two() && excluded < total || is_before && excluded == first
            }
        };

        // Each shape is both a pattern and an expression.
        let shapes = [
            "(LAST, SUM)",
            "(SUM, LAST)",
            "((), SUM, LAST)",
            "((SUM, ()), (LAST, ()))",
            "{last := LAST; sum := SUM}",
            "({last := LAST; sum := SUM}, ())",
        ];
        let shape = pick(&shapes, rng);
        let state = |last: &str, sum: &str| shape.replace("LAST", last).replace("SUM", sum);
        let pattern = state("last", "sum");
        let initial = state(&first.to_string(), "0");
        let next = state("n", "sum + n * factor");
        let kind = if is_before { "Memory" } else { "State" };
        let (header, both) = match rng.below(2) {
            0 => ("class Both factor =", "Both 1"),
            _ => ("let factor = 1 ;;\nclass Both =", "Both"),
        };
        let part = if is_sum { "sum" } else { "last" };
        let test = format!("{{{part} | {part} = k}}");
        let chosen = match rng.below(3) {
            0 => format!("(\\slf. \\{pattern}. {test}) o Added"),
            1 => format!("(\\slf. \\both. let {pattern} = both in {test}) o Added"),
            _ => format!("Added >>= (\\{pattern}. Output (\\slf. {test}))"),
        };
        let name = if is_sum { "summed" } else { KEY_OF_DATA };
        let text = format!(
            "type Parts = {{last : Int; sum : Int}}\n\
             {header} {kind} (\\slf. {initial}, \\slf. \\n. \\{pattern}. {next}, add'base) ;;\n\
             class Added = (\\slf. \\n. \\both. {{both}}) o (add'base, {both}) ;;\n\
             class Chosen k = {chosen} ;;\n\
             let {name} = forall k n : Int. forall e : Event.\n\
             (Chosen k) observes n @ e => n <> {excluded} ;;\n"
        );
        Self { text, name, holds: !is_reached }
    }
}

/// A claim whose key holds two numbers, which come from two messages or from a parameter.
struct CompoundClaim {
    text: String,
    /// The lines of the configuration for its parameters.
    parameters: String,
    name: &'static str,
    holds: bool,
}

/// A type of key, and an expression that builds it from `ONE` and `TWO`.
struct Shape {
    ty: &'static str,
    value: &'static str,
    /// Whether the expression is also a pattern that matches all values.
    is_pattern: bool,
}

const SHAPES: [Shape; 10] = [
    Shape { ty: "Int * Int", value: "(ONE, TWO)", is_pattern: true },
    Shape { ty: "Int * Int", value: "(TWO, ONE)", is_pattern: true },
    Shape { ty: "Unit * Int * Int", value: "((), ONE, TWO)", is_pattern: true },
    Shape { ty: "(Int * Unit) * Int", value: "((ONE, ()), TWO)", is_pattern: true },
    Shape { ty: "Two", value: "{one := ONE; two := TWO}", is_pattern: true },
    Shape { ty: "Two * Unit", value: "({one := ONE; two := TWO}, ())", is_pattern: true },
    Shape { ty: "(Int * Int) + Unit", value: "inl (ONE, TWO)", is_pattern: false },
    Shape { ty: "Int * (Unit + Int)", value: "(ONE, inr TWO)", is_pattern: false },
    Shape { ty: "Wrapped", value: "Full (ONE, TWO)", is_pattern: false },
    Shape { ty: "Int List", value: "[ONE; TWO]", is_pattern: false },
];

impl CompoundClaim {
    /// Draws a claim for a node that receives `count` powers of two.
    fn draw(count: u64, rng: &mut Rng) -> Self {
        let Shape { ty, value, is_pattern } = SHAPES[rng.below(SHAPES.len() as u64) as usize];
        let shape = |one: &str, two: &str| value.replace("ONE", one).replace("TWO", two);
        let is_given = rng.below(3) == 0;
        let powers = if is_given { 2 } else { count };
        let first = 1 << rng.below(powers);
        let second = 1 << rng.below(powers);
        let is_reached = if is_given { (first, second) == (1, 2) } else { first != second };
        let excluded = 10 * first + second;

        let built = shape("x", "y");
        let test = match rng.below(if is_pattern { 4 } else { 2 }) {
            // A data type has no `=`.
            0 if ty != "Wrapped" => format!("({built}) = k"),
            0 | 1 => "same k (build x y)".to_owned(),
            _ => format!("(let {} = k in one = x & two = y)", shape("one", "two")),
        };
        let result = format!("{{10 * x + y | {test}}}");
        let picked = if is_given {
            format!("(\\slf. \\n. let (x, y) = given in {result}) o add'base")
        } else {
            format!("(\\slf. \\y. \\x. {result}) o (add'base, Prior(add'base))")
        };
        let name = if ty.ends_with("List") { "chained" } else { KEY_OF_PARTS };
        let text = format!(
            "type Two = {{one : Int; two : Int}}\n\
             data Wrapped = Empty of Unit | Full of Int * Int\n\
             parameter given : Int * Int\n\
             parameter whole : {ty}\n\
             let same a b = identical a b ;;\n\
             let build x y : {ty} = {built} ;;\n\
             class Picked (k : {ty}) = {picked} ;;\n\
             let {name} = forall k : {ty}. forall n : Int. forall e : Event.\n\
             (Picked k) observes n @ e => n <> {excluded} ;;\n"
        );
        // A search that tries only whole values has one, and it does not violate the claim.
        let parameters = format!("given = '(1, 2)'\nwhole = '{}'\n", shape("1", "1"));
        Self { text, parameters, name, holds: !is_reached }
    }
}
