use super::{Command, command_names, is_unfinished, parse_command, split_class_and_location};

#[test]
fn a_command_begins_with_a_colon_and_may_be_short() {
    assert_eq!(parse_command(" :undo 2"), Ok(Some((Command::Undo, 6..8))));
    assert_eq!(parse_command(":e add 3"), Ok(Some((Command::Event, 2..8))));
    assert_eq!(parse_command("undo"), Ok(None));
    for name in command_names() {
        assert!(matches!(parse_command(&name), Ok(Some(_))), "{name}");
    }
}

#[test]
fn an_unknown_command_is_told_what_it_resembles() {
    let wrong = |text| parse_command(text).expect_err("there is no such command");
    assert_eq!(wrong(":clas X"), "there is no command `:clas`: did you mean `:class`?");
    assert_eq!(wrong(":"), "there is no command `:`: `:help` lists them");
}

#[test]
fn the_location_of_a_class_stands_behind_it() {
    let parts = |text| {
        let (class, location) = split_class_and_location(text, 2..text.len());
        (text.get(class).unwrap_or_default().trim(), location)
    };
    assert_eq!(parts(":c f o (X)"), ("f o (X)", None));
    assert_eq!(parts(":c f o (X) at n1 "), ("f o (X)", Some("n1")));
    assert_eq!(parts(":c at n1"), ("", Some("n1")));
    assert_eq!(parts(":c Flat n1"), ("Flat n1", None));
}

#[test]
fn the_evml_in_a_command_may_go_on() {
    assert!(is_unfinished(&[], ":class f o ("));
    assert!(is_unfinished(&[], ":event add (1,"));
    assert!(!is_unfinished(&[], ":event add 1"));
    assert!(!is_unfinished(&[], ":help"));
}
