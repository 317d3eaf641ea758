//! Deadlines and timers for a random protocol, with paces that differ by little.

use evc_runtime::rng::Rng;

use super::{Protocol, pick};

/// Adds a process to a [random protocol](super::protocol) that holds and grants leases. Its
/// messages lead to the other classes, so the claims of the protocol depend on their order.
pub fn add_leases(protocol: &mut Protocol, rng: &mut Rng) {
    let mut sends = || {
        let all = [
            "{}",
            "{out'send ann 0}",
            "{out'send ann 1}",
            "{y'send (next slf) 0}",
            "{y'send (next slf) 1}",
            "{z'send slf 1}",
        ];
        pick(&all, rng)
    };
    let [lapsed, released] = [sends(), sends()];
    let holds = pick(&["false", "false", "true"], rng);
    let holder = pick(&["true", "slf = home"], rng);
    let renews = pick(&["", "", "& !l.holds"], rng);
    let grant = pick(&["n + 1", "1", "if l.granted = 0 then 1 else 0"], rng);
    let trust = pick(&["10", "20", "20"], rng);
    // Many timers are longer than the deadline, but by less than the drift.
    let honour = pick(&["10", "11", "20", "21", "21", "22", "23", "30", "10..30", "21..30"], rng);
    let has_faults = rng.below(4) == 0;
    let still_holds = if has_faults { "0 / (l.round - 1) > 0" } else { "false" };
    let mut text = format!(
        "action lapse : Int\n\
         action release : Int\n\
         type Leases = {{holds : Bool; round : Int; granted : Int; left : Int}}\n\
         process Leases = \\slf. {{holds := {holds} & {holder}; round := 0; granted := 0; left := 2}}\n\
         on go slf n l = if {holder} & l.round < 2 {renews} then\n\
         ({{l with holds := true; round := l.round + 1}}, {{x'send (next slf) l.round}})\n\
         else (l, {{}})\n\
         on x slf n l = if l.left > 0 then {{l with granted := {grant}}} else l\n\
         on lapse slf n l = ({{l with holds := {still_holds}}}, {lapsed})\n\
         on release slf n l = ({{l with granted := 0; left := l.left - 1}}, {released}) ;;\n\
         enable lapse within {trust} from (\\slf. \\l. {{l.round | l.holds}}) o Leases'memory ;;\n\
         enable release after {honour} from\n\
         (\\slf. \\l. {{l.granted | l.granted > 0}}) o Leases'memory ;;\n"
    );
    // A second pace, which begins to hold while the timer runs.
    if rng.below(4) == 0 {
        let pace = pick(&["5", "20"], rng);
        text += &format!(
            "enable release after {pace} from\n\
             (\\slf. \\l. {{l.granted | l.granted > 0, l.round > 0}}) o Leases'memory ;;\n"
        );
    }
    protocol.add(&text, "Leases");
    if has_faults && !protocol.options.iter().any(|option| option == "--allow-faults") {
        protocol.options.push("--allow-faults".to_owned());
    }
    protocol.options.extend(["--drift", pick(&["0", "10", "50", "50"], rng)].map(str::to_owned));
}
