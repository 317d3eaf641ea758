//! Random lemmas with the intrinsics of proofs.
//!
//! A run cannot judge these words. So each lemma has a twin: a claim about events, or about a few
//! values, that follows from it. The lemma `lemma_N` must not be proved if a run violates `twin_N`.

use evc_runtime::rng::Rng;

use crate::protocols::Protocol;

/// The number of lemmas about a protocol.
const LEMMAS: usize = 10;

/// The numbers that twins try, which include all that occur in runs.
const NUMBERS: &str = "[~1; 0; 1; 2; 3]";

/// A proposition in its two spellings.
#[derive(Clone)]
struct Pair {
    lemma: String,
    twin: String,
}

impl Pair {
    fn same(text: String) -> Self {
        Self { lemma: text.clone(), twin: text }
    }

    fn map(&self, write: impl Fn(&str) -> String) -> Self {
        Self { lemma: write(&self.lemma), twin: write(&self.twin) }
    }

    fn join(&self, connective: &str, other: &Self) -> Self {
        Self {
            lemma: format!("({} {connective} {})", self.lemma, other.lemma),
            twin: format!("({} {connective} {})", self.twin, other.twin),
        }
    }

    /// The proposition for all integers, or for some in the twin.
    fn for_numbers(&self, names: &[&str]) -> Self {
        let bounds: String =
            names.iter().map(|it| format!("forall {it} in {NUMBERS} : ")).collect();
        Self {
            lemma: format!("forall {} : Int. {}", names.join(" "), self.lemma),
            twin: bounds + &self.twin,
        }
    }
}

/// A random protocol with a proof. In some, the lemmas are those of an included text, to which the
/// including one sends further messages.
pub fn lemmas(rng: &mut Rng) -> Protocol {
    let mut writer = Writer::new(rng);
    let code = writer.code();
    let mut twins = String::new();
    let mut lemmas = String::new();
    for number in 0..LEMMAS {
        let Pair { lemma, twin } = writer.lemma();
        twins += &format!("let twin_{number} = true => {twin} ;;\nguarantee twin_{number}\n");
        lemmas += &format!("let lemma_{number} = {lemma} ;;\nguarantee lemma_{number}\n");
    }
    let (definitions, twin_definitions): (String, String) =
        writer.definitions.iter().map(|it| (&*it.lemma, &*it.twin)).unzip();
    let text = format!("{code}{twin_definitions}{twins}main (Go || Keys >>= Worker) @ nodes\n");
    let proof = format!(
        "type Machine = {{at : Loc; s : Int; copy : Int}}\n\
         let workers : Machine Bag = instances \"Worker\" ;;\n{definitions}{lemmas}"
    );
    let mut protocol = Protocol {
        specification: format!("specification f\n{text}"),
        refined: None,
        configuration: writer.configuration(&["a", "b"]),
        options: ["--dup", "1"].map(str::to_owned).into(),
        truths: None,
        proofs: vec![("f.proof", proof.clone())],
    };
    if writer.rng.below(4) == 0 {
        let [key, number] = [(); 2].map(|()| writer.rng.below(3));
        protocol.specification = format!(
            "specification f\nparameter nodes : Loc Bag\nparameter members : Loc List\n\
             input go : Int\ninternal further, ``g x`` : Int * Int\n\
             include g where nodes = nodes and members = members\n\
             main g_main || ((\\slf. \\n. {{further'send slf ({key}, {number})}}) o go'base) @ nodes\n"
        );
        protocol.refined = Some(format!("specification g\n{text}"));
        let named: String = (0..LEMMAS).map(|number| format!(" g_lemma_{number}")).collect();
        protocol.proofs =
            vec![("f.proof", format!("include g\nguarantee{named}\n")), ("g.proof", proof)];
    }
    protocol
}

/// A process that may refine another one, with a lemma that relates their states.
pub fn refinement(rng: &mut Rng) -> Protocol {
    let mut writer = Writer::new(rng);
    let update = writer.number();
    let offer = writer.condition();
    let own_update = if writer.rng.below(3) == 0 { writer.number() } else { update.clone() };
    let own_offer = if writer.rng.below(3) == 0 { writer.condition() } else { offer.clone() };
    let value = writer.pick(&["n", "n", "n", "s", "n; n"]);
    let relation = writer.pick(&["=", "=", "=", "<=", ">="]);
    // No run has a 7. Without it, the compiler may find that the state is not needed.
    let refined = format!(
        "specification g\n{WRAP}action step : Int\n\
         class T = Memory (\\slf. 0, \\slf. \\n. \\s. if n = 7 then n else {update}, step'base) ;;\n\
         enable step from (\\slf. \\s. {{n | n in [0; 1; 2], s <> 7, {offer}}}) o T ;;\nmain Null\n"
    );
    let specification = format!(
        "specification f\n{WRAP}parameter nodes : Loc Bag\nparameter members : Loc List\n\
         input go : Int\n\
         let takes n (s : Int) = 0 <= n & n < 3 & {own_offer} ;;\n\
         class S = Memory (\\slf. 0, \\slf. \\n. \\s. if takes n s then {own_update} else s, go'base) ;;\n\
         class Choice = (\\slf. \\n. \\s. if takes n s then {{{value}}} else {{}}) o (go'base, S) ;;\n\
         refines g with step from Choice ;;\nmain Null\n"
    );
    let proof = format!(
        "let recorded : Loc -> Int = refined \"T\" ;;\n\
         let coupled = forall l : Loc. recorded l {relation} value-at S l ;;\nguarantee coupled\n"
    );
    Protocol {
        specification,
        refined: Some(refined),
        configuration: writer.configuration(&["a"]),
        options: ["--dup", "1"].map(str::to_owned).into(),
        truths: None,
        proofs: vec![("f.proof", proof)],
    }
}

/// A function that keeps numbers below 3.
const WRAP: &str = "let wrap n = if 0 <= n & n < 3 then n else 0 ;;\n";

struct Writer<'r> {
    rng: &'r mut Rng,
    /// The declarations that lemmas and twins use.
    definitions: Vec<Pair>,
    /// The number of stable predicates, each of a location and a number.
    predicates: u64,
    /// The premise of the current lemma. Its conclusion often repeats it, so that it is true, or
    /// true only until a later step.
    premise: Option<Pair>,
}

impl<'r> Writer<'r> {
    fn new(rng: &'r mut Rng) -> Self {
        Self { rng, definitions: Vec::new(), predicates: 0, premise: None }
    }

    fn pick(&mut self, all: &[&'static str]) -> &'static str {
        all[self.rng.below(all.len() as u64) as usize]
    }

    fn relation(&mut self) -> &'static str {
        self.pick(&["=", "<>", "<", "<=", "<=", ">=", ">=", ">="])
    }

    /// A condition on the numbers `n` and `s`.
    fn condition(&mut self) -> String {
        format!("{} {} {}", self.pick(&["n", "s"]), self.relation(), self.pick(&["s", "0", "1"]))
    }

    /// A number that is made of `n` and `s`.
    fn number(&mut self) -> String {
        match self.rng.below(7) {
            0 => format!("(if {} then {} else {})", self.condition(), self.number(), self.number()),
            _ => self
                .pick(&["n", "n", "s", "1", "(wrap (s + 1))", "(if n > s then n else s)"])
                .to_owned(),
        }
    }

    /// The same, where numbers have no bound.
    fn sum(&mut self, parts: &[&'static str]) -> String {
        match self.rng.below(3) {
            0 => format!("({} {} {})", self.pick(parts), self.pick(&["+", "-"]), self.pick(parts)),
            _ => self.pick(parts).to_owned(),
        }
    }

    /// The declarations of the protocol, with the functions that contracts are about.
    fn code(&mut self) -> String {
        let base = self.sum(&["s", "n", "n", "0"]);
        let argument = self.sum(&["s", "s", "n", "1"]);
        let result = self.sum(&["r", "r", "r", "s", "1"]);
        let step = self.sum(&["s", "s", "n", "1"]);
        let step = format!("if {} then {step} else s", self.condition());
        let [update, key, number] = [(); 3].map(|()| self.number());
        let number = match self.rng.below(4) {
            0 => "wrap (down n s)".to_owned(),
            _ => number,
        };
        let spawns = self.condition();
        let answers = self.condition();
        format!(
            "import assert bag-size length list_accum\nparameter nodes : Loc Bag\n\
             parameter members : Loc List\ninput go : Int\ninternal x : Int * Int\n{WRAP}\
             letrec down n s = if n <= 0 then {base} else let r = down (n - 1) {argument} in {result} ;;\n\
             let folded (s : Int) (all : Int List) = list_accum (\\s. \\n. {step}) s all ;;\n\
             let subsets = list_accum (\\all. \\a. all ++ [a . it | it in all]) [[]] members ;;\n\
             class S = State (\\slf. 0, \\slf. \\(_, n). \\s. {update}, x'base) ;;\n\
             class Go = (\\slf. \\n. \\s. x'broadcast nodes ({key}, {number})) o (go'base, S) ;;\n\
             class Keys = (\\slf. \\(n, s). {{n | {spawns}}}) o x'base ;;\n\
             class Values = (\\slf. \\(_, n). {{n}}) o x'base ;;\n\
             class Worker (s : Int) = (\\slf. \\n. {{x'send slf (s, n) | {answers}}}) o go'base ;;\n"
        )
    }

    fn configuration(&mut self, nodes: &[&'static str]) -> String {
        let mut text = "[locations]\n".to_owned();
        for (name, port) in nodes.iter().zip(7001..) {
            text += &format!("{name} = \"127.0.0.1:{port}\"\n");
        }
        let all = nodes.join("; ");
        text += &format!("[parameters]\nnodes = \"{{{all}}}\"\nmembers = \"[{all}]\"\n");
        for _ in 0..3 {
            let to = self.pick(nodes);
            let value = self.rng.below(3);
            text += &format!("[[messages]]\nto = \"{to}\"\nheader = \"go\"\nvalue = \"{value}\"\n");
        }
        text
    }

    fn lemma(&mut self) -> Pair {
        match self.rng.below(10) {
            0 => self.recursion(),
            1 => self.fold(),
            2 => self.first_values(),
            3 => self.quorums(),
            _ => {
                let premise = self.atom("l", "v");
                self.premise = Some(premise.clone());
                let body = premise.join("=>", &self.proposition(2)).for_numbers(&["v"]);
                body.map(|body| format!("forall l in nodes : {body}"))
            }
        }
    }

    /// A proposition about the location `l` and the number `v`.
    fn proposition(&mut self, depth: u32) -> Pair {
        let number = self.pick(&["v", "v", "v", "v", "(v - 1)", "1"]);
        match if depth == 0 { 0 } else { self.rng.below(10) } {
            0 | 1 if self.rng.below(2) == 0 => self.premise.clone().expect("it is a conclusion"),
            0 | 1 => self.atom("l", number),
            2 => self.proposition(depth - 1).map(|it| format!("not ({it})")),
            3 => {
                let connective = self.pick(&["\\/", "\\/", "/\\"]);
                self.proposition(depth - 1).join(connective, &self.proposition(depth - 1))
            }
            4 | 5 => {
                let quantifier = self.pick(&["exists", "exists", "forall"]);
                self.proposition(depth - 1).map(|it| format!("({quantifier} l in nodes : {it})"))
            }
            _ => {
                let predicate = self.predicate(depth - 1);
                let applied = |name| format!("{name}_{predicate} l {number}");
                Pair { lemma: applied("holds"), twin: applied("is_true") }
            }
        }
    }

    /// The number of a predicate that is called stable, rightly or not.
    fn predicate(&mut self, depth: u32) -> u64 {
        if self.predicates > 0 && self.rng.below(4) == 0 {
            return self.rng.below(self.predicates);
        }
        let Pair { lemma, twin } = self.proposition(depth);
        let number = self.predicates;
        self.predicates += 1;
        self.definitions.push(Pair {
            lemma: format!("let holds_{number} (l : Loc) (v : Int) = stable ({lemma}) ;;\n"),
            twin: format!("let is_true_{number} (l : Loc) (v : Int) = {twin} ;;\n"),
        });
        number
    }

    fn atom(&mut self, location: &str, number: &str) -> Pair {
        let observed = |class: &str, event: &str| {
            format!("location {event} = {location} /\\ {class} observes {number} @ {event}")
        };
        let is_worker = format!("m.at = {location} & m.s = {number}");
        match self.rng.below(7) {
            0 => Pair {
                lemma: format!("assert (exists m in workers : {is_worker})"),
                twin: format!("(exists e : Event. {})", observed("Keys", "e")),
            },
            1 => Pair {
                lemma: format!("assert (exists m in workers : {is_worker} & m.copy <> 0)"),
                twin: format!(
                    "(exists e f : Event. e <> f /\\ {} /\\ {})",
                    observed("Keys", "e"),
                    observed("Keys", "f")
                ),
            },
            2 | 3 => {
                let comparison = format!("{} {number}", self.relation());
                Pair {
                    lemma: format!("assert (value-at S {location} {comparison})"),
                    twin: format!(
                        "((exists e : Event. exists s : Int. location e = {location} /\\ \
                         S observes s @ e /\\ s {comparison} /\\ \
                         forall f : Event. not (e l-before f)) \\/ \
                         0 {comparison} /\\ forall e : Event. location e <> {location})"
                    ),
                }
            }
            _ => {
                let class = self.pick(&["go'base", "Keys", "Values", "S"]);
                Pair {
                    lemma: format!("assert (was-observed {class} {location} {number})"),
                    twin: format!("(exists e : Event. {})", observed(class, "e")),
                }
            }
        }
    }

    /// A contract of the recursive function, or a lemma that may follow from such contracts.
    fn recursion(&mut self) -> Pair {
        let bound = self.sum(&["s", "n", "n", "0", "(down (n - 1) s)"]);
        let premise = self.pick(&["true", "n > 0", "n <= 0", "s >= 0", "n >= 0 & s >= 0"]);
        let holds = format!("{premise} => assert (r {} {bound})", self.relation());
        let twin = format!("let r = down n s in {holds}");
        let contract = format!("ensures (down n s) (\\r. {holds})");
        let lemma = if self.rng.below(4) == 0 { twin.clone() } else { contract };
        Pair { lemma, twin }.for_numbers(&["n", "s"])
    }

    /// A contract of the fold, which may compare two calls.
    fn fold(&mut self) -> Pair {
        let relation = self.relation();
        let holds = match self.rng.below(3) {
            0 => Pair::same(format!("s <= t => r {relation} folded t all")).for_numbers(&["t"]),
            1 => Pair::same(format!("r = s \\/ exists n in all : r {relation} n")),
            _ => Pair::same(format!("assert (r {relation} {})", self.sum(&["s", "s", "0", "1"]))),
        };
        let lists = "[[]; [0]; [2]; [~1; 1]; [1; 1]; [2; 0; 3]]";
        Pair {
            lemma: format!("forall all : Int List. ensures (folded s all) (\\r. {})", holds.lemma),
            twin: format!("forall all in {lists} : let r = folded s all in {}", holds.twin),
        }
        .for_numbers(&["s"])
    }

    /// A comparison of the values of a key with the first one, which is one of them.
    fn first_values(&mut self) -> Pair {
        let relation = self.relation();
        let key = self.pick(&["k", "k", "k", "0"]);
        let is_first = self.pick(&["", "", " /\\ (forall f : Event. f = e)"]);
        let seen = |number: &str| format!("x'base observes (k, {number}) @ e{is_first}");
        let lemma = format!(
            "forall e : Event. forall n : Int. {} => n {relation} first-observed x'base {key}",
            seen("n")
        );
        let twin = format!(
            "exists m in {NUMBERS} : \
             ((exists e : Event. exists n : Int. x'base observes ({key}, n) @ e) \
              => exists e : Event. x'base observes ({key}, m) @ e) /\\ \
             forall e : Event. forall n : Int. {} => n {relation} m",
            seen("n")
        );
        Pair { lemma, twin }.for_numbers(&["k"])
    }

    /// A statement about two large sets of nodes.
    fn quorums(&mut self) -> Pair {
        let mut is_large = |set: &str| {
            let factor = self.pick(&["1", "2", "2", "3"]);
            let bound = self.pick(&["> bag-size nodes", ">= bag-size nodes", "> 0"]);
            Pair {
                lemma: format!("is-subset {set} nodes /\\ {factor} * subset-size {set} {bound}"),
                twin: format!("{factor} * length {set} {bound}"),
            }
        };
        let premise = is_large("p").join("/\\", &is_large("q"));
        let has = |set: &str| Pair {
            lemma: format!("subset-has l {set}"),
            twin: format!("(exists it in {set} : it = l)"),
        };
        let conclusion = match self.rng.below(3) {
            0 => has("p").join("=>", &has("q")).map(|it| format!("forall l in nodes : {it}")),
            1 => has("p").join("/\\", &has("q")).map(|it| format!("exists l in nodes : {it}")),
            _ => {
                let atom = self.atom("l", "1");
                let all =
                    has("p").join("=>", &atom).map(|it| format!("(forall l in nodes : {it})"));
                let some = has("q").join("/\\", &atom);
                all.join("=>", &some.map(|it| format!("exists l in nodes : {it}")))
            }
        };
        let Pair { lemma, twin } = premise.join("=>", &conclusion);
        Pair {
            lemma: format!("forall p q : Subset. {lemma}"),
            twin: format!("forall p in subsets, q in subsets : {twin}"),
        }
    }
}
