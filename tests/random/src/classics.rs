//! Random variants of two classic protocols, for which evc has to find the lemmas itself: a lock
//! that is passed on, and an election by quorums. A third of them have a mistake.

use evc_runtime::rng::Rng;

/// A specification with one claim, `safe`.
pub struct Classic {
    /// Its text.
    pub specification: String,
    /// A configuration in which a mistake violates the claim.
    pub configuration: String,
    /// Whether it has a mistake.
    pub has_mistake: bool,
}

const HEAD: &str = "specification f
parameter nodes : Loc Bag
parameter first : Loc
parameter client : Loc
input go : Loc
output won : Int * Loc
data Status = Active | Passive
";

const CONFIGURATION: &str = r#"only-inputs = true
[locations]
a = "127.0.0.1:7001"
b = "127.0.0.1:7002"
user = "127.0.0.1:7003"
[groups]
external = ["user"]
[parameters]
nodes = ["a", "b"]
first = "a"
client = "user"
[[clients]]
to = ["a", "b"]
header = "go"
values = ["a", "b"]
times = 3
[environment]
dup = "any"
"#;

/// The claim that the outputs name one winner for each number.
const ONE_WINNER: &str = "let safe = forall e1 e2 : Event. forall n : Int. forall a b : Loc.
  won'base observes (n, a) @ e1 /\\ won'base observes (n, b) @ e2 => a = b ;;
guarantee safe";

/// A way to store whether a node is active: the two values, and the test of the state `STATE`.
struct Flag {
    on: &'static str,
    off: &'static str,
    test: &'static str,
}

const FLAGS: [Flag; 3] = [
    Flag { on: "true", off: "false", test: "STATE.flag" },
    Flag { on: "Active", off: "Passive", test: "(STATE.flag = Active)" },
    Flag { on: "true", off: "false", test: "(is_active STATE)" },
];

impl Flag {
    fn test_of(&self, state: &str) -> String {
        self.test.replace("STATE", state)
    }

    /// The declarations of the type `Node`, which has the flag and further fields.
    fn declarations(&self, fields: &str) -> String {
        let ty = if self.on == "true" { "Bool" } else { "Status" };
        let Self { on, .. } = self;
        format!(
            "type Node = {{flag : {ty}; {fields}}}\nlet is_active (s : Node) = s.flag = {on} ;;"
        )
    }

    /// The claim that at most one node is active.
    fn exclusion(&self) -> String {
        let [a, b] = ["a", "b"].map(|state| self.test_of(state));
        format!("invariant safe on a and b in Node'state @ nodes == !({a} & {b}) ;;")
    }
}

fn one_of<'a, T>(rng: &mut Rng, choices: &'a [T]) -> &'a T {
    choices.get(rng.below(choices.len() as u64) as usize).expect("there is a choice")
}

/// Draws a specification.
pub fn classic(rng: &mut Rng) -> Classic {
    let has_mistake = rng.below(3) == 0;
    let flag = one_of(rng, &FLAGS);
    let process = if rng.below(2) == 0 { lock } else { election };
    let process = process(rng, flag, has_mistake);
    let claim = if rng.below(2) == 0 { flag.exclusion() } else { ONE_WINNER.to_owned() };
    Classic {
        specification: format!("{HEAD}{process}\n{claim}\nmain Node @ nodes\n"),
        configuration: CONFIGURATION.to_owned(),
        has_mistake,
    }
}

/// A lock with epochs. With the mistake, a node keeps the lock that it has passed on.
fn lock(rng: &mut Rng, flag: &Flag, has_mistake: bool) -> String {
    let Flag { on, off, .. } = flag;
    let start = one_of(rng, &["0", "1", "7", "~2"]);
    let others = one_of(rng, &["", " - 1"]);
    let step = one_of(rng, &[1, 2]);
    let [ty, body, pattern] = one_of(
        rng,
        &[
            ["Int", "next", "epoch"],
            ["Loc * Int", "(slf, next)", "(_, epoch)"],
            ["{number : Int}", "{number := next}", "{number := epoch}"],
        ],
    );
    let after = if has_mistake { on } else { off };
    let holds = flag.test_of("s");
    let declarations = flag.declarations("epoch : Int");
    format!(
        "internal transfer : {ty}
{declarations}
process Node = \\slf. if slf = first then {{flag := {on}; epoch := {start}}}
                     else {{flag := {off}; epoch := {start}{others}}}
  on go slf heir s =
    let next = s.epoch + {step}
    in if {holds} then ({{s with flag := {after}}}, {{transfer'send heir {body}}}) else s
  on transfer slf {pattern} s =
    if epoch > s.epoch then ({{flag := {on}; epoch}}, {{won'send client (epoch, slf)}}) else s ;;"
    )
}

/// An election with one vote for each node. With the mistake, a node votes again.
fn election(rng: &mut Rng, flag: &Flag, has_mistake: bool) -> String {
    let Flag { on, off, .. } = flag;
    let quorum = one_of(
        rng,
        &[
            "2 * set-size votes > bag-size nodes",
            "3 * set-size votes > 2 * bag-size nodes",
            "set-size votes > bag-size nodes / 2",
            "forall node in nodes : set-has node votes",
        ],
    );
    let test = *one_of(rng, &[quorum, "is_quorum votes"]);
    let [ty, not_yet, done] =
        one_of(rng, &[["Bool", "false", "true"], ["Loc + Unit", "none", "some candidate"]]);
    let after = if has_mistake { not_yet } else { done };
    let declarations = flag.declarations(&format!("vote : {ty}; votes : Loc Set"));
    format!(
        "internal ask : Loc
internal grant : Loc
{declarations}
let is_quorum (votes : Loc Set) = {quorum} ;;
process Node = \\slf. {{flag := {off}; vote := {not_yet}; votes := {{| |}}}}
  on go slf _ s = ask'broadcast nodes slf
  on ask slf candidate s =
    if s.vote = {not_yet} then ({{s with vote := {after}}}, {{grant'send candidate slf}}) else s
  on grant slf voter s =
    let votes = set-add voter s.votes
    in if {test} then ({{s with flag := {on}; votes}}, {{won'send client (0, slf)}})
       else {{s with votes}} ;;"
    )
}
