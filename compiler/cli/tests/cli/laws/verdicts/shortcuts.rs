//! The list of shortcuts is complete: it has each option that changes the runs of a search, and
//! each value of `--without`. The manual shows the same list.

use std::collections::BTreeSet;

use clap::{Command, CommandFactory};
use evc::Line;
use evc_config::Failures;
use evc_verify::{Feature, Shortcut};
use expect_test::expect_file;

/// The options and the keys of a configuration that give a search a feature.
const SETTINGS: [(&str, &[Feature]); 19] = [
    ("allow-faults", &[Feature::Faults]),
    ("bound", &[Feature::Bound]),
    ("byzantine", &[Feature::Liars, Feature::LiarsInRefinement]),
    ("copies", &[Feature::Copies, Feature::CountedCopies]),
    ("crashes", &[Feature::Restarts, Feature::BrokenOrder]),
    ("cuts", &[Feature::Losses, Feature::BlockingCuts]),
    ("delays", &[Feature::TimedDelays]),
    ("depth", &[Feature::DepthLimit]),
    ("drift", &[Feature::Deadlines]),
    ("drop", &[Feature::Losses]),
    ("dup", &[Feature::Duplicates]),
    ("follow", &[Feature::MixedRuns]),
    ("from", &[Feature::Upgrade]),
    ("lies", &[Feature::Liars]),
    ("links", &[Feature::OrderedLinks]),
    ("recovery", &[Feature::Restarts]),
    ("search", &[Feature::OtherOrder, Feature::MixedRuns]),
    ("stops", &[Feature::Stops]),
    ("when-upgraded", &[Feature::Upgrade]),
];

/// The features that come from the specification, or from a section of the configuration.
const OF_TEXTS: [Feature; 11] = [
    Feature::Undelivered,
    Feature::NoticedRestarts,
    Feature::CompleteRuns,
    Feature::Refinement,
    Feature::GlobalInvariants,
    Feature::ClassArguments,
    Feature::ArgumentsFromStates,
    Feature::Clients,
    Feature::Filter,
    Feature::Forgetting,
    Feature::Fairness,
];

/// The settings that choose the question, the shortcuts, the resources or the output.
const WITHOUT_FEATURE: &str = "agree bodies calm chart check config disk emit-test engine explore \
                               json local max-states memory only part plain progress promises \
                               reach runs seed threads time trace with without";

fn verify_command() -> Command {
    Line::command().find_subcommand("verify").expect("there is such a command").clone()
}

#[test]
fn each_setting_has_its_features() {
    let command = verify_command();
    let options = command.get_arguments().filter_map(|option| option.get_long());
    let settings: BTreeSet<_> = options.chain(Failures::KEYS).chain(["bound"]).collect();
    let listed = SETTINGS.iter().map(|(name, _)| *name).chain(WITHOUT_FEATURE.split(' '));
    assert_eq!(
        settings,
        listed.collect(),
        "say in `scope/shortcuts.rs` which needs a setting breaks"
    );
    let features = SETTINGS.iter().flat_map(|(_, features)| *features).chain(&OF_TEXTS);
    assert_eq!(BTreeSet::from_iter(features), BTreeSet::from_iter(Feature::ALL));
}

#[test]
fn each_shortcut_but_the_limit_on_copies_can_be_turned_off() {
    let command = verify_command();
    let without = command.get_arguments().find(|option| option.get_long() == Some("without"));
    let values = without.expect("there is such an option").get_possible_values();
    let values: BTreeSet<_> = values.iter().map(|value| Some(value.get_name())).collect();
    assert_eq!(values, Shortcut::optional().into_iter().map(Shortcut::name).collect());
}

#[test]
fn each_need_is_broken_by_some_feature() {
    let broken: Vec<_> = Feature::ALL.iter().flat_map(|feature| feature.breaks()).collect();
    for shortcut in Shortcut::ALL {
        assert!(!shortcut.needs().is_empty(), "{shortcut:?} needs nothing");
        for need in shortcut.needs() {
            assert!(broken.contains(&need), "no feature breaks {need:?}");
        }
    }
}

#[test]
fn the_manual_says_which_features_exclude_each_shortcut() {
    const HEAD: &str = "| if | a search does without |\n|---|---|\n";
    let mut table = HEAD.to_owned();
    for feature in Feature::ALL {
        let mut excluded = Vec::new();
        for shortcut in Shortcut::ALL.into_iter().filter(|it| feature.excludes(*it)) {
            excluded.push(format!("`{shortcut:?}`").to_lowercase());
        }
        if !excluded.is_empty() {
            table += &format!("| {} | {} |\n", feature.reason(), excluded.join(", "));
        }
    }
    let path = evc_tests::root().join("stdlib/doc/internals.md");
    let page = evc_tests::read(&path);
    let (before, rest) = page.split_once(HEAD).expect("the page has the table");
    let after = &rest[rest.find("\n\n").expect("a paragraph follows") + 1..];
    expect_file![path].assert_eq(&format!("{before}{table}{after}"));
}
