use super::Words;

fn words() -> Words {
    let all = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    Words {
        declarations: Vec::new(),
        names: all(&["add'base", "add'verify", "adder", "length"]),
        messages: all(&["add", "total"]),
        locations: all(&["n1", "n2"]),
    }
}

#[test]
fn names_components_commands_messages_and_locations_complete() {
    let completed = |text| words().complete_last_word(text);
    assert_eq!(completed("1 + le"), (4, vec!["length".to_owned()]));
    assert_eq!(completed("add'b"), (0, vec!["add'base".to_owned()]));
    assert_eq!(completed(":un"), (0, vec![":undo".to_owned()]));
    assert_eq!(completed(":event to"), (7, vec!["total".to_owned()]));
    assert_eq!(completed(":event "), (7, vec!["add".to_owned(), "total".to_owned()]));
    assert_eq!(completed(":event add le"), (11, vec!["length".to_owned()]));
    assert_eq!(completed(":class adder at n"), (16, vec!["n1".to_owned(), "n2".to_owned()]));
    assert_eq!(completed("1 + "), (4, vec![]));
}
