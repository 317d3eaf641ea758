//! Random protocols whose verdicts depend on what a restart does.

use evc_runtime::rng::Rng;

use super::{Protocol, pick};

/// A protocol in which the leader `a` greets its followers, and may greet them with another number
/// after a restart. A restart may also be the only way to an answer. The options allow no crash,
/// and each claim or `volatile` declaration has a line of its own.
pub fn restarting(rng: &mut Rng) -> Protocol {
    // With three followers, the second greeting can be hundreds of states away.
    let followers: &[&str] = if rng.below(3) == 0 { &["b", "c", "d"] } else { &["b"] };
    Protocol {
        specification: specification(rng),
        refined: None,
        configuration: configuration(followers, rng),
        options: ["--recovery", pick(&["kept", "a=kept"], rng)].map(str::to_owned).into(),
        truths: None,
        proofs: Vec::new(),
    }
}

fn specification(rng: &mut Rng) -> String {
    // With the last header, the input is no restart and never arrives.
    let header = pick(&["``evc restarted``", "wake", "``other``"], rng);
    let volatile = match header {
        "wake" => "",
        _ => {
            pick(&["", "volatile Leader.cached ;;", "volatile Leader.cached, Leader.acks ;;"], rng)
        }
    };
    let ready = pick(&["false", "false", "true"], rng);
    let quorum = pick(&["1", "bag-size followers", "bag-size followers"], rng);
    let number = pick(&["1", "2", "2", "2"], rng);
    format!(
        "specification f\n\
         parameter followers : Loc Bag\n\
         parameter home : Loc\n\
         parameter ann : Loc\n\
         parameter wake : Tok List\n\
         input woken, {header} : Unit\n\
         input go : Unit\n\
         internal hello : Int\n\
         internal ack : Loc\n\
         output out : Unit\n\
         type Leader = {{ready : Bool; asked : Bool; cached : Bool; acks : Loc Set}}\n\
         let greet n = hello'broadcast followers n ;;\n\
         process Leader =\n\
         \\slf. {{ready := {ready}; asked := false; cached := false; acks := {{| |}}}}\n\
         on go slf () s =\n\
         ({{s with asked := true; cached := true}},\n\
         bag-append (greet 1) {{out'send ann () | s.ready}})\n\
         on ack slf l s =\n\
         ({{s with acks := set-add l s.acks}}, if s.asked = s.cached then {{}} else greet 3)\n\
         on woken slf () s = ({{s with ready := true}}, bag-append {{out'send ann () | s.asked}}\n\
         (if set-size s.acks < {quorum} then {{}} else greet {number})) ;;\n\
         {volatile}\n\
         class Follower = (\\slf. \\n. {{ack'send home slf | n = 1}}) o hello'base ;;\n\
         let local = forall e : Event. forall n : Int. hello'base observes n @ e => n = 1 ;;\n\
         let served = forall e1 : Event.\n\
         go'base observes () @ e1 => exists e2 : Event. out'base observes () @ e2 ;;\n\
         guarantee local\n\
         guarantee served\n\
         main Leader @ {{home}} || Follower @ followers\n"
    )
}

fn configuration(followers: &[&str], rng: &mut Rng) -> String {
    let boot = pick(&["false", "true"], rng);
    let names = ["a", "ann"].iter().chain(followers);
    let locations: String =
        names.zip(7001..).map(|(name, port)| format!("{name} = '127.0.0.1:{port}'\n")).collect();
    format!(
        "boot = {boot}\n[locations]\n{locations}[groups]\nexternal = ['ann']\n\
         [parameters]\nfollowers = {followers:?}\nhome = 'a'\nann = 'ann'\n\
         wake = '``evc restarted``'\n\
         [[messages]]\nto = 'a'\nheader = 'go'\nvalue = '()'\n"
    )
}
