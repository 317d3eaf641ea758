use super::*;

/// Reads the field `key` of a text, and gives the value or the place and text of the error.
fn read<T: ToString>(text: &str, read: impl Fn(Field<'_>) -> Read<T>) -> String {
    let file = File::parse(FileId(0), text, "key = 1").expect("it is TOML");
    let error = match read(file.root_table().get("key").expect("the text has it")) {
        Ok(value) => return value.to_string(),
        Err(error) => error,
    };
    let Span { start, end, .. } = error.primary.span;
    format!("{start}..{end} {}; {}", error.message, error.help.expect("an error has a hint"))
}

#[test]
fn numbers_have_the_forms_of_toml_and_a_range() {
    let number = |value: &str| read(&format!("key = {value}"), |field| field.read_number(1_000));
    assert_eq!(["0", "+7", "1_000", "0x10"].map(number), ["0", "7", "1000", "16"]);
    assert_eq!(number("1001"), "6..10 `key` is too large; write a number from 0 to 1000");
    assert_eq!(number("-1"), "6..8 `key` is negative; write a number from 0 to 1000");
    assert_eq!(number("0.5"), "6..9 `key` has the wrong form; write it as in `key = 1`");
}

#[test]
fn fields_keep_the_order_of_the_file_and_elements_have_their_own_places() {
    let file = File::parse(FileId(0), "b = 1\na = [\"x\", 2]", "key = 1").expect("it is TOML");
    let fields = file.root_table().fields.into_iter().flat_map(Field::one_or_more);
    let found: Vec<_> = fields.map(|field| (field.key, field.source_text())).collect();
    assert_eq!(found, [("b", "1"), ("a", "\"x\""), ("a", "2")]);
}

#[test]
fn an_unknown_key_gets_a_similar_one_or_all_of_them() {
    let unknown = |known: &[&str]| {
        read("key = 1", |field| Read::<u8>::Err(field.unknown_key_error("it", known)))
    };
    assert_eq!(unknown(&["to", "keys"]), "0..3 unknown key `key` in it; did you mean `keys`?");
    assert_eq!(unknown(&["to"]), "0..3 unknown key `key` in it; the only key is `to`");
    let many = unknown(&["from"; 20]);
    assert_eq!(many.matches("`from`").count(), 20, "{many}");
}
