//! Random protocols whose claims have class arguments, and are false for values that are hard to
//! find: each occurs only in a state, and only after some orders of messages that commute.

use evc_runtime::rng::Rng;

use super::{Protocol, pick};

/// A node that adds up some powers of two, so that each set of them has its own sum.
pub fn keyed(rng: &mut Rng) -> Protocol {
    let count = 3 + rng.below(2);
    let total = (1 << count) - 1;
    let marked = 1 + rng.below(total + 2);
    let bound = 2 + rng.below(total);
    let last = 1 << rng.below(count);
    let least = rng.below(total);
    let output = pick(&["{ok'send user ()}", "{}"], rng);
    let specification = format!(
        "specification f\n\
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
         guarantee now later early\n\
         main Sum @ {{node}}\n"
    );
    let mut configuration = "boot = false\n[locations]\na = '127.0.0.1:7001'\n\
                             user = '127.0.0.1:7002'\n[groups]\nexternal = ['user']\n\
                             [parameters]\nnode = 'a'\nuser = 'user'\n"
        .to_owned();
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
        truths: Some(vec![is_small, is_small, total - last <= least]),
        proofs: Vec::new(),
    }
}
