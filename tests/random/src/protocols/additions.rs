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

/// Adds an invariant about two nodes, and one about all.
pub fn add_global_invariants(protocol: &mut Protocol, rng: &mut Rng) {
    let mut declarations = String::new();
    for is_map in [false, true] {
        let (class, parts): (_, &[&str]) = match rng.below(3) {
            0 => (pick(&["R'state", "R'memory"], rng), &[".one", ".other"]),
            _ => (pick(&["S", "T", "K k", "P'state", "P'memory", "Same", "Twice"], rng), &[""]),
        };
        let nodes = pick(&["", "", " @ nodes", " @ {home}", " @ {home; next home; ann}"], rng);
        let x = format!("x{}", pick(parts, rng));
        let y = format!("y{}", pick(parts, rng));
        let relation = pick(&["<", "<=", "<=", "<>", "="], rng);
        let bound = 1 + rng.below(3);
        declarations += &match (is_map, rng.below(3)) {
            (false, 0) => format!("invariant two on x and y in {class}{nodes} == {x} * {y} = 0"),
            (false, _) => format!(
                "invariant two on x and y in {class}{nodes} == {x} = 0 or {x} {relation} {y} + 1"
            ),
            (true, 0) => format!(
                "invariant whole on all m in {class}{nodes} == \
                 forall (l, x) in m : l = home or {x} {relation} {bound}"
            ),
            (true, _) => format!(
                "invariant whole on all m in {class}{nodes} == \
                 map-size {{l -> x | (l, x) in m, {x} > 0}} < {bound}"
            ),
        };
        declarations += " ;;\n";
    }
    let twice =
        pick(&["(\\slf. \\p. \\r. {p; r.one}) o (P'state, R'state)", "P'state @ {home}"], rng);
    protocol.add(&format!("class Twice = {twice} ;;\n{declarations}"), "Null");
}

/// Adds volatile state, a process that counts its lives, and crashes that keep the other state.
pub fn add_restarts(protocol: &mut Protocol, rng: &mut Rng) {
    let send = pick(&["x'send (next slf)", "y'send slf", "out'send ann"], rng);
    let mut states = vec![pick(&["Life.other", "Life.other", "Life"], rng)];
    states.extend(["P", "R.one", "R.other", "K"].into_iter().filter(|_| rng.below(2) == 0));
    let if_forgotten = "((\\slf. \\(). \\p. {() | p = 0}) o (restarted'base, P'memory))";
    let restart = pick(&["restarted", "restarted", "(Once (restarted'base))", if_forgotten], rng);
    let declarations = format!(
        "input restarted, ``evc restarted`` : Unit\n\
         process Life = \\slf. {{one := 0; other := 0}}\n\
         on go slf n s = {{s with other := n}}\n\
         on {restart} slf () s =\n\
         ({{s with one := wrap (s.one + 1)}}, {{{send} (wrap (s.one + s.other))}}) ;;\n\
         volatile {} ;;\n\
         ordering lives on x then y in Life'state == x.one <= y.one /\\ x.other <= y.other ;;\n",
        states.join(", ")
    );
    protocol.add(&declarations, "Life");
    let options = &mut protocol.options;
    for name in ["--delays", "--crashes", "--recovery"] {
        if let Some(at) = options.iter().position(|option| option == name) {
            options.drain(at..at + 2);
        }
    }
    let crashes = pick(&["1", "1", "a", "2 of a"], rng);
    let recovery = pick(&["kept", "kept", "a=kept"], rng);
    options.extend(["--crashes", crashes, "--recovery", recovery].map(str::to_owned));
}

/// Adds an invariant, a convergence and the condition `seen`, whose heads bind states and
/// undelivered messages. For `KIND` = `invariant` and `convergence`, it also adds `KIND_on_two`
/// with an older head, and `KIND_on_all`, which says the same with `forall`.
///
/// The condition `inside` holds in most first states, so it can be a bound. The invariant
/// `stays_inside` has the same text. The condition `anywhere` reads as much, but is always true.
/// Nodes store the state of the process `Fixed`, which never changes.
pub fn add_heads(protocol: &mut Protocol, rng: &mut Rng) {
    let mut declarations = "class Several = (\\slf. \\p. \\r. {p; r.one}) o (P'state, R'state) ;;\n\
                            process Fixed = \\slf. 1 on go slf n s = {out'send ann s | n > 99} ;;\n\
                            let weight (w : (Loc * Int) Bag) = bag-size w + bag-size {n | (l, n) in w, n > 0} ;;\n"
        .to_owned();
    for property in ["invariant joint", "convergence settles", "condition seen"] {
        let relation = pick(&["<=", "<=", "<>", "=", ">"], rng);
        let limit = rng.below(3);
        declarations += &format!("{property} on {} {relation} {limit} ;;\n", head_with_sum(rng));
    }
    let bound = format!("{} <= {}", head_with_sum(rng), rng.below(4));
    declarations += &format!(
        "condition inside on {bound} ;;\ninvariant stays_inside on {bound} ;;\n\
         condition anywhere on {bound} + 1000000 ;;\n"
    );
    for kind in ["invariant", "convergence"] {
        let class = pick(&["S", "T", "P'state", "Same", "Fixed'state"], rng);
        let relation = pick(&["x = y", "x <= y + 1", "x = y or x * y = 0"], rng);
        // The older convergence is about all nodes, and takes no `@`.
        let (older_nodes, nodes) = match kind {
            "invariant" => {
                let nodes = pick(&["", " @ nodes", " @ {home; next home}"], rng);
                (nodes, nodes)
            }
            _ => ("", " @ nodes"),
        };
        let (further, second) = match rng.below(2) {
            0 => (format!(" and all n in {class}{nodes}"), "n"),
            _ => (String::new(), "m"),
        };
        declarations += &format!(
            "{kind} {kind}_on_two on x and y in {class}{older_nodes} == {relation} ;;\n\
             {kind} {kind}_on_all on all m in {class}{nodes}{further} == \
             forall (_, x) in m : forall (_, y) in {second} : {relation} ;;\n"
        );
    }
    protocol.add(&declarations, "Fixed");
    if rng.below(4) == 0 {
        let header = pick(&["f x", "f y", "f z"], rng);
        let first = format!("[[messages]]\nto = \"a\"\nheader = \"{header}\"\nvalue = \"1\"\n");
        let end = protocol.configuration.find("[verify]").expect("it has this table");
        protocol.configuration.insert_str(end, &first);
    }
}

/// Draws one to three binders, and a number that is computed from all of them, as in
/// `all v0 in x'undelivered == weight v0`.
fn head_with_sum(rng: &mut Rng) -> String {
    let mut binders = Vec::new();
    let mut numbers = Vec::new();
    for index in 0..=rng.below(3) {
        let name = format!("v{index}");
        let filter = pick(&["true", "n > 0", "n > 0", "l = home", "l <> home & n = 0"], rng);
        if rng.below(2) == 0 {
            binders.push(format!("all {name} in {}'undelivered", pick(&["x", "y", "z"], rng)));
            numbers.push(match rng.below(3) {
                0 => format!("weight {name}"),
                _ => format!("bag-size {{n | (l, n) in {name}, {filter}}}"),
            });
        } else {
            let class = pick(&["S", "T", "P'state", "P'memory", "Same", "Several"], rng);
            let nodes = pick(&["", "", " @ nodes", " @ {home}", " @ {next home; ann}"], rng);
            binders.push(format!("all {name} in {class}{nodes}"));
            numbers.push(format!("map-size {{l -> n | (l, n) in {name}, {filter}}}"));
        }
    }
    let operator = pick(&[" + ", " + ", " - "], rng);
    format!("{} == {}", binders.join(" and "), numbers.join(operator))
}
