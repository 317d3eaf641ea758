//! The page of measurements has all its rows, and the README quotes its figures.

use evc_tests::{read, root};

const MEASUREMENTS: &str = "tests/bench/README.md";

/// The cells of a line of a table.
fn cells(line: &str) -> Vec<&str> {
    line.trim_matches('|').split('|').map(str::trim).collect()
}

/// The measured number in the only row whose name begins and ends like this, without its unit.
fn measured(start: &str, end: &str, column: &str) -> f64 {
    let page = read(&root().join(MEASUREMENTS));
    let mut found = Vec::new();
    for table in page.split("\n\n").filter(|block| block.starts_with('|')) {
        let mut rows = table.lines().map(cells);
        let header = rows.next().expect("a table has a header");
        let Some(index) = header.iter().position(|name| *name == column) else { continue };
        let is_wanted = |name: &&str| name.starts_with(start) && name.ends_with(end);
        let rows = rows.filter(|row| row.first().is_some_and(is_wanted));
        found.extend(rows.filter_map(|row| row.get(index).copied()));
    }
    let [cell] = found[..] else { panic!("`{start}…{end}` has the `{column}` {found:?}") };
    let number = cell.split(' ').next().and_then(|number| number.replace(',', "").parse().ok());
    number.unwrap_or_else(|| panic!("`{cell}` begins with no number"))
}

#[test]
fn the_readme_has_the_measured_figures() {
    let wait = measured("Paxos, 1 outstanding", "", "p50");
    let rate = measured("Paxos, 64 outstanding", "", "decisions/s");
    let share = rate / measured("Paxos by hand", "64 outstanding", "decisions/s");
    let thousands = rate / 1000.0;

    let speed = |system, checker| measured(system, checker, "per CPU second");
    let ring = speed("ring", "interpreter") / speed("ring", "stateright");
    let paxos = speed("Paxos", "interpreter") / speed("Paxos", "stateright");
    let packed = speed("ring", "interpreter") / speed("ring", "packed");

    let kv_time = measured("50 clients: processor time", "", "ratio");
    let kv_wait = measured("50 clients: wait", "", "ratio");

    let expected = [
        format!(
            "{wait:.2} ms for a decision; {thousands:.0},000 a second with 64 outstanding, \
             {share:.1} of the rate of a hand-written one"
        ),
        format!(
            "{:.0} to {:.0} times as fast as its actor models, and {packed:.0} times as fast as a \
             packed model",
            ring.min(paxos),
            ring.max(paxos)
        ),
        format!("{kv_time:.1} of the processor time for a write, and {kv_wait:.1} of the wait"),
    ];
    let readme = read(&root().join("README.md"));
    let table = readme.split("\n\n").find(|block| block.starts_with("| [measured]"));
    let rows = table.expect("the README has a table of figures").lines().skip(2);
    let quoted: Vec<&str> = rows.filter_map(|row| cells(row).pop()).collect();
    assert_eq!(quoted, expected);
}

/// Two cores need between half of the processor time and all of it.
#[test]
fn the_installation_takes_the_measured_time() {
    let minutes = measured("`cargo install`", "", "processor time") / 60.0;
    let rounded = |minutes: f64| (minutes / 5.0).round() * 5.0;
    let expected =
        format!("{} to {} minutes on two cores", rounded(minutes / 2.0), rounded(minutes));
    let text = read(&root().join("README.md")).replace('\n', " ");
    assert!(text.contains(&expected), "README.md does not say `{expected}`");
}

/// The rows of the table below `<!-- table: NAME -->`, each as its cells without backticks.
fn rows_of_table<'a>(page: &'a str, table_name: &str) -> Vec<Vec<&'a str>> {
    let marker = format!("<!-- table: {table_name} -->\n\n");
    let (_, below_marker) = page.split_once(&marker).expect("the page has this table");
    let rows = below_marker.lines().take_while(|line| line.starts_with('|')).skip(2);
    rows.map(|row| cells(row).into_iter().map(|cell| cell.trim_matches('`')).collect()).collect()
}

/// A table without the mistakes that evc misses would promise too much.
#[test]
fn each_planted_mistake_has_a_row() {
    let page = read(&root().join(MEASUREMENTS));
    for name in ["mistakes", "unaided"] {
        let list = read(&root().join(format!("tests/bench/specs/{name}/mistakes.txt")));
        let planted = list.lines().filter_map(|line| line.split_once(" ¦ "));
        let planted: Vec<&str> = planted.map(|(mistake, _)| mistake).collect();
        let rows = rows_of_table(&page, name);
        let measured: Vec<&str> = rows.iter().filter_map(|row| row.first().copied()).collect();
        assert_eq!(measured, planted, "run `.ci/measure`");
    }
}

/// `.ci/measure` writes only the tables, so the sentences below one could keep an earlier result.
#[test]
fn the_sums_of_found_mistakes_are_those_of_the_table() {
    let page = read(&root().join(MEASUREMENTS));
    let rows = rows_of_table(&page, "mistakes");
    let count_rows_with = |cell| rows.iter().filter(|row| row.contains(&cell)).count();

    let (_, list) = page.split_once("The untuned mistakes are ").expect("the page names them");
    let (list, _) = list.split_once('.').expect("the sentence ends");
    let untuned: Vec<&str> = list.split('`').skip(1).step_by(2).collect();
    let is_found = |name| rows.iter().any(|row| row.contains(name) && !row.contains(&"0 of 3"));
    let found_untuned = untuned.iter().filter(|name| is_found(*name)).count();

    let sum_of_all = format!(
        "Of these {} mistakes, evc finds {} with every seed, and {} with none.",
        rows.len(),
        count_rows_with("3 of 3"),
        count_rows_with("0 of 3")
    );
    let sum_of_untuned = format!("evc finds {found_untuned} of these {}", untuned.len());
    for sentence in [sum_of_all, sum_of_untuned] {
        assert!(page.contains(&sentence), "{MEASUREMENTS} does not say `{sentence}`");
    }
}
