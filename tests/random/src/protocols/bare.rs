//! Random protocols that do little, so that what is added to them decides the verdicts.

use evc_runtime::rng::Rng;

use super::leases::add_leases;
use super::{Protocol, pick};

/// A protocol with the messages and parameters of a [random one](super::protocol). Half of them
/// have leases, with a claim that only deadlines can make true. The others do nothing.
pub fn bare(rng: &mut Rng) -> Protocol {
    let specification = "specification f\n\
                         parameter nodes : Loc Bag\n\
                         parameter home : Loc\n\
                         parameter next : Loc -> Loc\n\
                         parameter ann : Loc\n\
                         parameter bob : Loc\n\
                         input go : Int\n\
                         output out : Int\n\
                         internal x : Int\n\
                         internal y : Int\n\
                         internal z : Int\n\
                         main Null\n";
    let next = pick(&["a", "a", "b"], rng);
    let value = rng.below(2);
    let configuration = format!(
        "boot = false\n[locations]\na = '127.0.0.1:7001'\nb = '127.0.0.1:7002'\n\
         ann = '127.0.0.1:7011'\nbob = '127.0.0.1:7012'\n[groups]\nexternal = ['ann', 'bob']\n\
         [parameters]\nnodes = '{{a; b}}'\nhome = 'a'\nnext = '\\l. {next}'\n\
         ann = 'ann'\nbob = 'bob'\n\
         [[messages]]\nto = 'a'\nheader = 'go'\nvalue = '{value}'\n[verify]\n"
    );
    let mut protocol = Protocol {
        specification: specification.to_owned(),
        refined: None,
        configuration,
        options: Vec::new(),
        truths: None,
        proofs: Vec::new(),
    };
    if rng.below(2) == 0 {
        add_leases(&mut protocol, rng);
        let claim = "class Early = (\\slf. \\n. \\l. {l.holds}) o \
                     (release'base, Leases'memory) ;;\n\
                     let timely = forall e : Event. forall early : Bool.\n\
                     Early observes early @ e => !early ;;\n\
                     guarantee timely\n";
        protocol.add(claim, "Null");
    }
    protocol
}
