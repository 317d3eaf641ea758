use super::*;

fn of(arguments: &[&str]) -> Option<Color> {
    find_colour_option(arguments.iter().map(OsString::from))
}

#[test]
fn colour_is_found_wherever_it_is_asked_for() {
    assert_eq!(of(&["evc", "sim", "x.evml"]), None);
    assert_eq!(of(&["evc", "sim", "--color", "never", "--hlep"]), Some(Color::Never));
    assert_eq!(of(&["evc", "--color=always", "--help"]), Some(Color::Always));
    assert_eq!(of(&["evc", "--color=always", "sim", "--color", "auto"]), Some(Color::Auto));
    assert_eq!(of(&["evc", "--color=sometimes"]), None);
    assert_eq!(of(&["evc", "--color"]), None);
    assert_eq!(of(&["evc", "--", "--color=never"]), None);
}
