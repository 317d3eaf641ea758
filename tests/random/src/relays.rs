//! Random chains of relays, each with a liveness property and a ranking for it.
//!
//! The location `p0` receives the input `m0`, and each `pi` passes the number on to the next
//! location. Half of the proofs have lemmas that say what each relay sends, also if it drops some
//! numbers. So it is mostly the ranking rule that decides whether the claim `arrives` is proved. In
//! the other half, the prover has to guess these lemmas.

use evc_runtime::rng::Rng;

/// A specification with its proof.
pub struct Relays {
    /// The text of the specification.
    pub specification: String,
    /// The text of the proof.
    pub proof: String,
    /// Whether the proof has lemmas, besides the ranking.
    pub has_lemmas: bool,
    /// The configurations. The first has only nodes, and in each other one a `pi` is the client.
    pub placements: Vec<Placement>,
}

/// A configuration of relays.
pub struct Placement {
    /// Its text.
    pub configuration: String,
    /// Whether an internal message may go to the client.
    pub has_internal_output: bool,
}

const PRELUDE: &str = r"specification f
parameter p0 : Loc
parameter same : Loc -> Loc
parameter pause : Int
input m0 : Int
output aside : Int
let share n = 6 / n ;;
letrec spin n = if n = 0 then spin n else n ;;
";

/// The ways to send the message `NEXT` to `TO`. The last three may fault.
const SENDS: [&str; 8] = [
    "{NEXT'send TO n}",
    "{NEXT''send 5 TO n}",
    "NEXT'broadcast {TO; TO} n",
    "{NEXT'send TO n; aside'send (same slf) n}",
    "{NEXT'send TO k | k in {n; 1}}",
    "{NEXT'send TO (n + 1 - 1)}",
    "{NEXT''send pause TO n}",
    "{NEXT'send TO n; aside'send slf (share (n - 2))}",
];

/// The classes that fault for some number in the message `NEXT`.
const FAULTY: [&str; 6] = [
    r"(\slf. \n. {aside'send slf (share n)}) o NEXT'base",
    r"(\slf. \n. {aside'send slf (spin n)}) o NEXT'base",
    r"(\slf. \n. {aside''send n slf n}) o NEXT'base",
    r"(\slf. \n. {aside'send slf (9223372036854775807 - n + 1)}) o NEXT'base",
    r"(\slf. \n. \s. {aside'send slf s}) o (NEXT'base, Memory (\l. 0, \l. \n. \s. s / n, NEXT'base))",
    r"NEXT'base >>= (\k. (\slf. \n. {aside'send slf (k / n)}) o NEXT'base)",
];

/// The state of a relay with two phases, which each number switches.
const BUSY: &str = r"Memory (\l. false, \l. \n. \was_busy. !was_busy, OWN'base)";

/// The conditions under which a relay passes a number on, or the claim expects it.
const CONDITIONS: [&str; 2] = ["n > 0", "n <> 0"];

/// A reason why a number may not get past a relay. A text has at most one, since the refusal of one
/// flaw would hide the others.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Flaw {
    /// The next location faults when it receives the number.
    Fault,
    /// The relay sends an output, so the next location may be a client.
    Output,
    /// The relay has a condition.
    Drop,
    /// The relay halts after its first number.
    Halt,
    /// The relay drops the numbers that arrive in one of its two phases.
    Phase,
    /// The relay runs only at `p0`.
    Absence,
}

fn pick<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.below(choices.len() as u64) as usize]
}

/// A random chain of one to three relays.
pub fn relays(rng: &mut Rng) -> Relays {
    use Flaw::{Absence, Drop, Fault, Halt, Output, Phase};
    let last = rng.within(1, 3);
    let flaw = pick(rng, &[Fault, Fault, Fault, Output, Output, Drop, Drop, Halt, Phase, Absence]);
    let flawed = rng.below(last + 1);
    let has_lemmas = rng.below(2) == 0;
    // Each faulty class faults at 0, so other numbers are needed for runs without a fault.
    let numbers: &[&str] = if flaw == Fault { &["0", "2", "3"] } else { &["0"] };
    let mut specification = PRELUDE.to_owned();
    let mut proof = String::new();
    let mut classes = Vec::new();
    let mut helpful = Vec::new();
    let mut placements = vec![Placement {
        configuration: configuration(rng, last, None, numbers),
        has_internal_output: false,
    }];
    for next in 1..=last {
        let own = next - 1;
        let flaw = (own == flawed).then_some(flaw);
        let is_output = flaw == Some(Output) || next == last && rng.below(2) == 0;
        let direction = if is_output { "output" } else { "internal" };
        let condition = if flaw == Some(Drop) { pick(rng, &CONDITIONS) } else { "true" };
        let class = relay(rng, own, condition, flaw);
        specification += &format!(
            "parameter p{next} : Loc\n{direction} m{next} : Int\nclass R{own} = {class} ;;\n"
        );
        classes.push(format!("R{own}"));
        if has_lemmas {
            proof += &format!(
                "let passes{own} = forall n : Int.\n  was-observed m{own}'base p{own} n /\\ \
                 {condition} => was-sent m{next}'base p{next} n ;;\nguarantee passes{own}\n"
            );
        }
        let body = if rng.below(20) == 0 { "1" } else { "n" };
        helpful.push(format!("m{next}'send p{next} {body}"));
        placements.push(Placement {
            configuration: configuration(rng, last, Some(next), numbers),
            has_internal_output: !is_output,
        });
    }
    let premise = if rng.below(4) == 0 { pick(rng, &CONDITIONS) } else { "true" };
    let place = if rng.below(20) == 0 { 0 } else { last };
    specification += &format!(
        "let arrives = forall e1 : Event. forall n : Int.\n  \
         m0'base observes n @ e1 /\\ location e1 = p0 /\\ {premise}\n  \
         => exists e2 : Event. location e2 = p{place} /\\ m{last}'base observes n @ e2 ;;\n\
         guarantee arrives\nmain {}\n",
        classes.join(" || ")
    );
    proof += &format!("let rank = forall n : Int. ranking arrives {{{}}} ;;\n", helpful.join("; "));
    Relays { specification, proof, has_lemmas, placements }
}

/// The class of the relay with a number.
fn relay(rng: &mut Rng, own: u64, condition: &str, flaw: Option<Flaw>) -> String {
    let sends = pick(rng, &SENDS);
    let class = if flaw == Some(Flaw::Phase) || rng.below(4) == 0 {
        let later = if flaw == Some(Flaw::Phase) { "{}" } else { pick(rng, &SENDS) };
        let sends = format!("(if is_busy then {later} else {sends})");
        format!(r"(\slf. \n. \is_busy. if {condition} then {sends} else {{}}) o (OWN'base, {BUSY})")
    } else {
        format!(r"(\slf. \n. if {condition} then {sends} else {{}}) o OWN'base")
    };
    let class = match flaw {
        Some(Flaw::Fault) => format!("({class}) || ({})", pick(rng, &FAULTY)),
        Some(Flaw::Halt) => format!("Once ({class})"),
        Some(Flaw::Absence) => format!("({class}) @ {{p0}}"),
        _ if rng.below(2) == 0 => format!("({class}) @ {{p{own}}}"),
        _ => class,
    };
    class
        .replace("OWN", &format!("m{own}"))
        .replace("NEXT", &format!("m{}", own + 1))
        .replace("TO", &format!("p{}", own + 1))
}

/// A configuration for the locations up to `last`, of which that with the number `client` is
/// external. Its first input is one of `numbers`.
fn configuration(rng: &mut Rng, last: u64, client: Option<u64>, numbers: &[&str]) -> String {
    let mut text = "[locations]\na = \"127.0.0.1:7001\"\nb = \"127.0.0.1:7002\"\n\
                    c = \"127.0.0.1:7003\"\n[groups]\nexternal = [\"c\"]\n\
                    [parameters]\nsame = '\\l. l'\np0 = \"a\"\n"
        .to_owned();
    text += &format!("pause = {}\n", pick(rng, &[0, 5, 5, -1]));
    for number in 1..=last {
        let location = if client == Some(number) { "c" } else { pick(rng, &["a", "b"]) };
        text += &format!("p{number} = \"{location}\"\n");
    }
    for value in [pick(rng, numbers), pick(rng, &["1", "~1"])] {
        text += &format!("[[messages]]\nto = \"a\"\nheader = \"m0\"\nvalue = \"{value}\"\n");
    }
    text
}
