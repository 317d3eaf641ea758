//! Each protocol of the tutorial and the guides has a claim that its obvious mistakes violate.

use std::collections::BTreeSet;

use evc_fixtures::manual::Kind;

use super::page::{Page, paths};
use crate::command::{file, folder, run_in};

/// A planted mistake.
struct Mistake {
    /// The name of the protocol.
    protocol: &'static str,
    right: &'static str,
    wrong: &'static str,
    /// The claim that it violates.
    claim: &'static str,
}

const MISTAKES: [Mistake; 16] = [
    Mistake { protocol: "tally", right: "= (sum + n,", wrong: "= (n,", claim: "only_grows" },
    // The backup adds a repeated request again.
    Mistake {
        protocol: "counter",
        right: "= b.applied +",
        wrong: "<= b.applied +",
        claim: "same_sum",
    },
    Mistake { protocol: "counter", right: "b.sum + entry", wrong: "entry", claim: "same_sum" },
    Mistake { protocol: "watchdog", right: "n last = n", wrong: "n last = last", claim: "noticed" },
    Mistake { protocol: "watchdog", right: "fair action", wrong: "action", claim: "noticed" },
    Mistake { protocol: "quorum", right: "Once (", wrong: "(", claim: "answered_once" },
    Mistake { protocol: "lock", right: "if s.free", wrong: "if true", claim: "one_holder" },
    Mistake { protocol: "lock", right: "if loan = s.loan", wrong: "if true", claim: "one_holder" },
    Mistake { protocol: "store", right: "map-put key value", wrong: "", claim: "same_keys" },
    Mistake { protocol: "notes", right: "{s with owns := false}", wrong: "s", claim: "one_owner" },
    Mistake { protocol: "notes", right: "to s.notes", wrong: "to []", claim: "never_lost" },
    Mistake { protocol: "roles", right: "= (false,", wrong: "= (has,", claim: "one_token" },
    Mistake {
        protocol: "retry",
        right: "with waits := false",
        wrong: "with waits := true",
        claim: "stops_asking",
    },
    Mistake { protocol: "tickets", right: "s.next + 1", wrong: "s.next", claim: "behind" },
    Mistake { protocol: "bank", right: "(2 - fee)", wrong: "(1 - fee)", claim: "conserved" },
    Mistake { protocol: "ring", right: "!mistake or", wrong: "mistake or", claim: "goes_on" },
];

/// The protocols that the manual shows with a mistake.
const WRONG: [&str; 4] = ["commit", "lamp", "seats", "shop"];

/// A configuration for the guide to proofs, which has none.
const TICKETS: &str = "locations = { s = '127.0.0.1:7001' }
    parameters = { server = 's', client = 's' }
    messages = [{ to = 's', header = 'take', value = '()' }]";

#[test]
#[ignore = "slow"]
fn a_claim_is_violated_only_with_its_planted_mistake() {
    let home = &folder("mistakes of the manual");
    file(home, "tickets.toml", TICKETS);
    let mut protocols = BTreeSet::new();
    for path in paths().iter().filter(|it| it.contains("/guides/") || it.ends_with("/tutorial.md"))
    {
        for block in Page::read(path).unwrap_or_else(|wrong| panic!("{wrong}")).blocks {
            if let Some(Kind::Whole(Some(name)) | Kind::Toml(name)) = Kind::of(&block.info) {
                file(home, &name, &block.text);
                protocols.extend(name.strip_suffix(".evml").map(str::to_owned));
            }
        }
    }
    let covered = MISTAKES.iter().map(|mistake| mistake.protocol).chain(WRONG);
    assert_eq!(protocols, covered.map(str::to_owned).collect());
    for Mistake { protocol, right, wrong, claim } in MISTAKES {
        let text = evc_tests::read(&home.join(format!("{protocol}.evml")));
        assert_eq!(text.matches(right).count(), 1, "`{right}` in {protocol}");
        let config = &format!("{protocol}.toml");
        for (text, is_wrong) in [(text.replace(right, wrong), true), (text, false)] {
            file(home, "tried.evml", &text);
            let options = ["--config", config, "--only", claim, "--max-states", "1000"];
            let ended = run_in(home, &[&["verify", "tried.evml"], &options[..]].concat());
            let is_violated = ended.out.contains(&format!(" {claim}: violated\n"));
            assert_eq!(is_violated, is_wrong, "{text}{}{}", ended.out, ended.err);
        }
    }
}
