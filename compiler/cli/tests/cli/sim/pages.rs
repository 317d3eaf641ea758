//! The HTML chart in a browser: what it shows, and how filters, search and marks work.

use std::fs;

use expect_test::expect;

use crate::CONFIG;
use crate::command::{SPEC, end_of, evc, folder, run};
use crate::kit::browser::Browser;

/// The document of the example's chart, after the browser has opened the part that `address` names.
fn document(name: &str, address: &str) -> String {
    let folder = folder(name);
    let page = folder.join("chart.html");
    let path = page.to_str().expect("a path is text");
    let made = run(&["sim", SPEC, "--config", CONFIG, "--seed", "1", "--chart", path]);
    assert_eq!((made.status, made.err.as_str()), (Some(0), ""));
    let place = fs::canonicalize(&page).expect("the page is there");
    let mut browser = Browser::start(&folder.join("browser"));
    browser.open(&format!("file://{}#{address}", place.display()));
    browser.wait_until("document.querySelector('[id^=row]') != null");
    let document = browser.value("document.documentElement.outerHTML");
    document.as_str().expect("a document is text").to_owned()
}

/// The descriptions of the visible rows for screen readers, each with the classes of its row.
fn rows(document: &str) -> Vec<(String, String)> {
    let row = |part: &str| {
        let (classes, rest) = part.split_once('"')?;
        let (_, words) = rest.split_once("aria-label=\"")?;
        let (words, _) = words.split_once('"')?;
        Some((words.to_owned(), classes.to_owned()))
    };
    document.split("<g class=\"m ").skip(1).filter_map(row).collect()
}

fn words(document: &str) -> Vec<String> {
    rows(document).into_iter().map(|(words, _)| words).collect()
}

#[test]
#[ignore = "needs Chromium"]
fn a_page_shows_every_event() {
    let document = document("page whole", "");
    expect![[r#"
        boot of n1, n2, n3
        event 3, from outside to n1: config (1, n2), 0 sends
        event 4, from outside to n2: config (1, n3), 0 sends
        event 5, from outside to n3: config (1, n1), 0 sends
        event 6, from outside to n1: choose (), 1 send
        event 7, from n1 to n2: leader_ring propose (1, 17), 1 send
        event 8, from n2 to n3: leader_ring propose (1, 42), 2 sends
        event 9, from n3 to n1: leader_ring propose (1, 42), 1 send
        event 10, from n3 to n1: leader_ring propose (1, 23), 1 send
        event 11, from n1 to n2: leader_ring propose (1, 23), 0 sends
        event 12, from n1 to n2: leader_ring propose (1, 42), 1 send
        message from n2 to client: leader (1, n2)"#]]
    .assert_eq(&words(&document).join("\n"));
}

#[test]
#[ignore = "needs Chromium"]
fn a_page_hides_locations_and_headers() {
    let address = "without=n2&without-header=config&without-header=choose";
    let document = document("page filtered", address);
    expect![[r#"
        boot of n1, n2, n3
        event 7, from n1 to n2: leader_ring propose (1, 17), 1 send
        event 8, from n2 to n3: leader_ring propose (1, 42), 2 sends
        event 9, from n3 to n1: leader_ring propose (1, 42), 1 send
        event 10, from n3 to n1: leader_ring propose (1, 23), 1 send
        event 11, from n1 to n2: leader_ring propose (1, 23), 0 sends
        event 12, from n1 to n2: leader_ring propose (1, 42), 1 send
        message from n2 to client: leader (1, n2)"#]]
    .assert_eq(&words(&document).join("\n"));
    assert!(!document.contains(">n2</span>"), "the lane of n2 is hidden");
    assert!(document.contains("(from n2)"), "what comes from a hidden lane says so");
}

#[test]
#[ignore = "needs Chromium"]
fn a_page_finds_values() {
    let document = document("page found", "find=42");
    let rows = rows(&document);
    let found = rows.iter().filter(|(_, classes)| classes.split(' ').any(|class| class == "match"));
    let found: Vec<&str> = found.map(|(words, _)| words.as_str()).collect();
    expect![[r#"
        event 8, from n2 to n3: leader_ring propose (1, 42), 2 sends
        event 9, from n3 to n1: leader_ring propose (1, 42), 1 send
        event 12, from n1 to n2: leader_ring propose (1, 42), 1 send"#]]
    .assert_eq(&found.join("\n"));
}

#[test]
#[ignore = "needs Chromium"]
fn a_page_marks_causes_and_effects() {
    let document = document("page marked", "mark=9");
    let role = |classes: &str| {
        let role = |class: &&str| ["past", "self", "future"].contains(class);
        classes.split(' ').find(role).unwrap_or("-").to_owned()
    };
    let lines = rows(&document).into_iter().map(|(words, classes)| {
        let about = words.split_once(',').map_or(words.as_str(), |(about, _)| about);
        format!("{}: {about}", role(&classes))
    });
    expect![[r#"
        past: boot of n1
        past: event 3
        past: event 4
        past: event 5
        past: event 6
        past: event 7
        past: event 8
        self: event 9
        future: event 10
        future: event 11
        future: event 12
        future: message from n2 to client: leader (1"#]]
    .assert_eq(&lines.collect::<Vec<_>>().join("\n"));
    for part in ["<h2>event 9</h2>", "34 ms", "9 events in its past", "3 in its future", "Ring"] {
        assert!(document.contains(part), "the panel does not say `{part}`:\n{document}");
    }
}

#[test]
#[ignore = "needs Chromium"]
fn a_narrow_page_keeps_constructors_and_the_names_of_events() {
    let specification = r"specification store
data Command = Get of String | Put of String
input request : {client : Loc; id : Int; command : Command}
internal refusal : Unit
let served = forall the_refused_request : Event. not (refusal'base observes () @ the_refused_request) ;;
guarantee served
main (\slf. \m. {refusal'send slf ()}) o request'base";
    let config = "[locations]\na = '127.0.0.1:7001'\n[[messages]]\nto = 'a'\nheader = 'request'\n\
                  value = '{client := a; id := 2; command := Get \"k\"}'\n";
    let folder = folder("page narrow");
    fs::write(folder.join("store.evml"), specification).expect("a new folder");
    fs::write(folder.join("store.toml"), config).expect("a new folder");
    let mut command = evc(&["verify", "store.evml", "--chart", "chart.html"]);
    let made = end_of(command.current_dir(&folder), b"");
    assert_eq!((made.status, made.err.as_str()), (Some(1), ""));
    let place = fs::canonicalize(folder.join("chart.html")).expect("the page is there");
    let mut browser = Browser::start(&folder.join("browser"));
    browser.open(&format!("file://{}", place.display()));
    browser.wait_until("document.querySelector('.seen-as') != null");
    assert_eq!(browser.value("document.querySelector('.seen-as').getBBox().x >= 0"), true);
    let value = r#"'{…; id := 2; command := Get "a long key"}'"#;
    let texts = browser
        .value(&format!("[30, 24, 16, 10].map((most) => shortValue({value}, most)).join('\\n')"));
    expect![[r#"
        {…; id := 2; Get "a long key"}
        {…; 2; Get "a long key"}
        {…; 2; Get "a …}
        …Get "a …}"#]]
    .assert_eq(texts.as_str().expect("it is text"));
}
