//! Protocols with proofs that both provers can read. Each claim says that some number is at most 1,
//! and a few of the choices let a 2 through.

use evc_runtime::rng::Rng;

use super::{Protocol, pick};

const MESSAGES: &str = "\
let told = forall l : Loc. forall m : Told. was-sent tell'base l m => number m <= 1 ;;
let reported = forall l : Loc. forall n : Int. was-sent out'base l n => n <= 1 ;;
let read = forall l : Loc. forall n : Int. was-observed out'base l n => n <= 1 ;;
let greeted = forall l : Loc. forall n : Int. was-sent hello'base l n => n <= 1 ;;
let heard = forall l : Loc. forall n : Int. was-observed hello'base l n => n <= 1 ;;
guarantee told reported read greeted heard
";

const HONEST: &str = "let honest = assert (!(lies home)) ;;\nassume honest\n";

const SIGNED: &str =
    "let signed = forall m : Told. was-signed m => number m <= 1 ;;\nguarantee signed\n";

/// A protocol with three proofs: `f.proof` has only the words that both provers know, `paths.proof`
/// chooses symbolic execution, and `liars.proof` covers any liars but `home`.
pub fn bounded(rng: &mut Rng) -> Protocol {
    let is_signed = rng.below(3) == 0;
    let specification = specification(is_signed, rng);
    let assumption = mostly(
        &["true", "forall x y : Loc. x <> y => uid x <> uid y"],
        &["forall x y : Loc. uid x <> uid y", "forall x : Loc. uid x < 0 /\\ uid home > 0"],
        rng,
    );
    let class = pick(&["P'state", "P'memory"], rng);
    let state = mostly(&["s.a <= 1 /\\ s.b <= 1"], &["s.a <= 1 /\\ s.a <= s.b"], rng);
    let common = format!(
        "let supposed : Prop = {assumption} ;;
assume supposed
let kept = forall l : Loc. let s = value-at {class} l in {state} ;;
guarantee kept
invariant small on s in P'state == s.b <= 1 ;;
"
    );
    let signed = if is_signed { SIGNED } else { "" };
    // Liars can send any message, so the lemmas about messages are false with them.
    let trusting = mostly(&[""], &[MESSAGES], rng);
    let proofs = vec![
        ("f.proof", format!("{common}{MESSAGES}")),
        ("paths.proof", format!("{common}{MESSAGES}let method = using 0 ;;\n")),
        ("liars.proof", format!("{common}{HONEST}{signed}{trusting}")),
    ];
    let boots = pick(&["true", "false"], rng);
    let configuration = format!(
        "boot = {boots}
messages = [{{to = 'a', header = 'go', value = '()'}}, {{to = 'b', header = 'go', value = '()'}}]
[locations]
a = '127.0.0.1:7001'
b = '127.0.0.1:7002'
ann = '127.0.0.1:7010'
[groups]
external = ['ann']
[parameters]
nodes = ['a', 'b']
home = 'a'
user = 'ann'
uid = '\\l. if l = a then 1 else if l = b then 2 else 3'
"
    );
    let options = ["--crashes", "1", "--recovery", "kept"].map(str::to_owned).into();
    Protocol { specification, refined: None, configuration, options, truths: None, proofs }
}

fn specification(is_signed: bool, rng: &mut Rng) -> String {
    let [ty, wrapped, number] =
        if is_signed { ["Int Signed", "sign slf n", "content m"] } else { ["Int", "n", "m"] };
    let trusted = if is_signed { "signer m = home" } else { "m = 0 or m = 1" };
    let accepted = pick(&[trusted, trusted, "true"], rng);
    let first = mostly(&["0", "0", "1"], &["(if slf = home then 0 else 2)"], rng);
    let [stored, told, reported, restored] = [(); 4].map(|()| value(rng));
    let received = mostly(&["number m", "max s.b (number m)"], &["min 2 (number m + s.a)"], rng);
    let volatile = pick(&["", "volatile P ;;", "volatile P.a ;;", "volatile P.b ;;"], rng);
    // An increment keeps the bound only if the restart has reset its field.
    let [safe, risky] = match volatile {
        "" => [restored, "min 2 (s.a + 1)"],
        "volatile P.a ;;" => ["min 2 (s.a + 1)", "min 2 (s.b + 1)"],
        _ => ["min 2 (s.b + 1)", "min 2 (s.a + 1)"],
    };
    let restored = mostly(&[restored, safe], &[risky], rng);
    let greeting = pick(&["1", "1", "(if slf = home then 1 else 2)"], rng);
    let greeters = pick(&["{home}", "{home}", "nodes"], rng);
    // With two inputs at one event, `Choice` has two values, and one event reports both.
    let offered = mostly(&["{0}"], &["{0; 2}"], rng);
    let sum = pick(&["1", "2", "2"], rng);
    format!(
        "specification f
parameter nodes : Loc Bag
parameter home : Loc
parameter user : Loc
parameter uid : Loc -> Int
type Told = {ty}
type Pair = {{a : Int; b : Int}}
input go : Unit
input restarted, ``evc restarted`` : Unit
internal tell : Told
output out : Int
output hello : Int
let number (m : Told) = {number} ;;
let spread (slf : Loc) (n : Int) = tell'broadcast nodes ({wrapped}) ;;
process P = \\slf. {{a := 0; b := {first}}}
  on go slf () s = ({{s with a := {stored}}}, spread slf ({told}))
  on tell slf m s =
    if {accepted} then ({{s with b := {received}}}, {{out'send user ({reported})}}) else s
  on restarted slf () s = {{s with a := {restored}}} ;;
{volatile}
class Greeter = (\\slf. \\(). {{hello'send user {greeting}}}) o go'base ;;
class Choice = State (\\slf. 0, \\slf. \\n. \\s. n, (\\slf. \\(). {offered}) o go'base) ;;
class Spread = (\\slf. \\(). \\x. \\y. {{out'send user 2 | x <> y}}) o (go'base, Choice, Choice) ;;
let outputs = forall e : Event. forall n : Int. out'base observes n @ e => n <= 1 ;;
let greetings = forall e : Event. forall n : Int. hello'base observes n @ e => n <= 1 ;;
guarantee outputs greetings
invariant local on s in P'state == s.b <= 1 ;;
invariant global on x and y in P'state == x.a + y.b <= {sum} ;;
main (P || Spread) @ nodes || Greeter @ {greeters}
"
    )
}

/// A number in a handler with the state `s`.
fn value(rng: &mut Rng) -> &'static str {
    mostly(
        &["1", "1", "s.a", "s.b", "max s.a s.b", "min 1 (s.b + 1)"],
        &["min 2 (s.a + s.b)", "(if slf = home then s.b else 2)", "(if s.a < s.b then 2 else 0)"],
        rng,
    )
}

/// One of the usual texts, or sometimes a rare one.
fn mostly(usual: &[&'static str], rare: &[&'static str], rng: &mut Rng) -> &'static str {
    pick(if rng.below(16) == 0 { rare } else { usual }, rng)
}
