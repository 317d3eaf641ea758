//! Further forms for a [random protocol](super::protocol), to combine them with its own.

use evc_runtime::rng::Rng;

use super::{Protocol, pick};

/// Adds a message that `Local` delivers to a class with a state. The outputs or messages of that
/// class lead to the other classes.
pub fn add_local(protocol: &mut Protocol, rng: &mut Rng) {
    let place = pick(&["slf", "(next slf)"], rng);
    let send = pick(&["out'send ann", "y'send home", "z'send home"], rng);
    let declarations = format!(
        "internal outer, ``outer`` : Loc * Msg\n\
         internal inner, ``inner`` : Int\n\
         class Enclose =\n\
         (\\slf. \\(n : Int). {{outer'send {place} (ann, MSG (``inner``, n))}}) o go'base ;;\n\
         class Last = Memory (\\slf. 0, \\slf. \\n. \\s. n, inner'base) ;;\n\
         class Inner = (\\slf. \\n. \\s. {{{send} (wrap (n + s))}}) o (inner'base, Last) ;;\n"
    );
    protocol.add(&declarations, "(Enclose || Local (Inner, ann, ``outer``))");
}

/// Adds the claim that the calls with each number are linearizable.
pub fn add_keyed_calls(protocol: &mut Protocol, rng: &mut Rng) {
    let answered = pick(&["x'base", "y'base", "G"], rng);
    let result = pick(&["0", "n", "s"], rng);
    let perform = pick(&["(0, s)", "(n, s)", "(s, n)"], rng);
    let declarations = format!(
        "class Asked k = (\\slf. \\n. {{(n, n) | n = k}}) o go'base ;;\n\
         class Told k = (\\slf. \\n. \\s. {{(n, {result}) | n = k}}) o ({answered}, S) ;;\n\
         let each : Prop = forall k : Int. linearizable (Asked k) (Told k) 0 (\\n. \\s. {perform}) ;;\n\
         guarantee each\n"
    );
    protocol.add(&declarations, "Null");
}
