//! `evc verify` and `evc sim` find the configuration beside a specification.

use std::fs;
use std::path::PathBuf;

use expect_test::{expect, expect_file};

use crate::command::{end_of, evc, folder, root, run, run_in};
use crate::kit::sketch::lines;

fn shop(file: &str) -> String {
    fs::read_to_string(root().join("examples/shop").join(file)).expect("the example is there")
}

/// A folder with the corrected shop, and these configurations, each with further text.
fn corrected(name: &str, configurations: &[(&str, &str)]) -> PathBuf {
    let folder = folder(name);
    let write = |name: &str, text| fs::write(folder.join(name), text).expect("it can be written");
    let order = "{charge'send bank buyer}";
    write("shop.evml", shop("shop.evml").replace(order, &format!("(true, {order})")));
    write("Cargo.toml", "[package]\nname = 'shop'\n".to_owned());
    for (name, more) in configurations.iter() {
        write(name, shop("shop.toml") + more);
    }
    folder
}

#[test]
fn the_configuration_has_the_name_of_the_specification_or_is_the_only_one() {
    for names in [&["shop.toml", "other.toml"][..], &["small.toml"]] {
        let configurations: Vec<_> = names.iter().map(|name| (*name, "")).collect();
        let folder = corrected("discovery-one", &configurations);
        for path in ["shop.evml", "."] {
            let verified = run_in(&folder, &["verify", path]);
            assert_eq!(verified.status, Some(0), "{}", verified.err);
            assert_eq!(
                lines(&verified.out, "configuration"),
                format!("configuration: {}\n", names[0])
            );
            assert_eq!(run_in(&folder, &["sim", path]).status, Some(0));
        }
    }
}

#[test]
fn each_result_says_to_which_configuration_it_belongs() {
    let configurations = [("one.toml", "[verify]\n"), ("two.toml", "[verify]\ncrashes = 1\n")];
    let ended = run_in(&corrected("discovery-several", &configurations), &["verify", "."]);
    let starts = ["configuration", "guarantee"];
    let said = ended.out.lines().filter(|line| starts.iter().any(|start| line.starts_with(start)));
    expect![[r#"
        configuration: one.toml
        guarantee one_owner: held
        configuration: two.toml
        guarantee one_owner: violated"#]]
    .assert_eq(&said.collect::<Vec<_>>().join("\n"));
}

#[test]
fn none_and_several_are_errors() {
    let none = corrected("discovery-none", &[]);
    let several = corrected("discovery-ambiguous", &[("one.toml", ""), ("two.toml", "")]);
    let mut errors = String::new();
    for (folder, file) in [(&none, "shop.evml"), (&several, "shop.evml"), (&several, "shp.evml")] {
        let ended = run_in(folder, &["sim", file]);
        assert_eq!(ended.status, Some(2));
        assert_eq!(run_in(folder, &["verify", file]).err, ended.err);
        errors += &ended.err;
    }
    expect![[r#"
        error: there is no configuration beside `shop.evml`
          help: write `shop.toml`, or name one with `--config`
        error: there are several configurations beside `shop.evml`
          help: name one of `one.toml`, `two.toml` with `--config`
        error: cannot read `shp.evml`: No such file or directory (os error 2)
    "#]]
    .assert_eq(&errors);
}

#[test]
fn the_tutorial_shows_the_shop_and_the_readme_its_counterexample() {
    let chart = folder("discovery-chart").join("chart.svg");
    let ended = run(&["verify", "examples/shop", "--chart", chart.to_str().expect("it is text")]);
    assert_eq!(ended.status, Some(1), "{}", ended.err);
    let chart = fs::read_to_string(chart).expect("it was written");
    expect_file!["../../../../examples/shop/two-tickets.svg"].assert_eq(&chart);
    let page = |path| fs::read_to_string(root().join(path)).expect("the page is there");
    let tutorial = page("stdlib/doc/tutorial.md");
    assert!(tutorial.contains(&shop("shop.evml")) && tutorial.contains(&shop("shop.toml")));
    assert!(page("README.md").contains("](examples/shop/two-tickets.svg)"));
}

#[test]
fn a_specification_with_own_configurations_leaves_the_others_to_that_of_the_folder() {
    let configurations = [("small.toml", "[verify]\n"), ("kiosk.toml", "[verify]\n")];
    let folder = corrected("shop", &configurations);
    fs::copy(folder.join("shop.evml"), folder.join("kiosk.evml")).expect("it can be copied");
    for (file, configuration) in [("kiosk.evml", "kiosk.toml"), ("shop.evml", "small.toml")] {
        let verified = run_in(&folder, &["verify", file]);
        let expected = format!("configuration: {configuration}\n");
        assert_eq!(lines(&verified.out, "configuration"), expected);
    }
}

/// The search for a configuration must not consume the specification.
#[test]
fn standard_input_has_no_configuration_beside_it() {
    let folder = corrected("discovery-standard-input", &[("shop.toml", "")]);
    let ended = end_of(evc(&["sim", "-"]).current_dir(&folder), shop("shop.evml").as_bytes());
    let told = "error: a specification on standard input has no configuration beside it\n  \
                help: name one with `--config`\n";
    assert_eq!((ended.status, &*ended.err), (Some(2), told));
}
