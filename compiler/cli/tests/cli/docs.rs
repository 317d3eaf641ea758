//! The manual is true: its programs compile, its commands exist, its outputs are what is printed.
//!
//! Every fenced block of a page says behind its fence what it is ([`evc_fixtures::manual`]), and is
//! judged by it. `UPDATE_EXPECT=1 cargo test --test cli docs::` writes the outputs anew.

mod command;
mod exercises;
mod front_page;
mod judge;
mod links;
mod mistakes;
mod page;
mod papers;
mod world;
mod wrong;

use std::path::Path;

use evc_tests::root;

use command::Evc;
use judge::judge;
use page::Page;

evc_tests::test_each! {
    paths: page::paths,
    check: assert_true,
    actions,
    byzantine,
    classes,
    clients,
    commands,
    conditions,
    configuration,
    #[ignore = "slow"]
    conform,
    #[ignore = "slow"]
    contracts,
    database,
    deadlock,
    declarations,
    deployment,
    examples,
    expressions,
    #[ignore = "slow"]
    failing_proofs,
    glossary,
    histories,
    host,
    internals,
    laws,
    library,
    limits,
    log,
    #[ignore = "slow"]
    long_searches,
    one_page,
    operations,
    papers,
    programs,
    proofs,
    properties,
    readme,
    restarts,
    rust,
    service,
    simulation,
    tla,
    tools,
    #[ignore = "slow"]
    tutorial,
    types,
    upgrades,
    verify,
    #[ignore = "slow"]
    writing_properties,
}

/// Judges each block of a page.
fn assert_true(path: &str) {
    let page = Page::read(path).unwrap_or_else(|malformed| panic!("{malformed}"));
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("manual").join(page.stem());
    let judgement = judge(&page, Evc::built(), &folder);
    let blesses = std::env::var("UPDATE_EXPECT").is_ok_and(|value| value == "1");
    if blesses && judgement.lines != page.lines {
        let text = format!("{}\n", judgement.lines.join("\n"));
        std::fs::write(root().join(path), text).expect("the manual can be written");
    }
    let wrong: Vec<String> = judgement.wrong.iter().map(ToString::to_string).collect();
    let count = page.blocks.len();
    assert!(wrong.is_empty(), "{} of {count} blocks:\n{}", wrong.len(), wrong.join("\n"));
}
