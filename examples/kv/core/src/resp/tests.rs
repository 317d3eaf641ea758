//! Requests, replies, and bytes that are neither.

use proptest::collection::vec;
use proptest::prelude::*;

use super::{
    ARGUMENTS_MAX, LINE_BYTES_MAX, Malformed, REQUEST_BYTES_MAX, Reply, Version, integer,
    put_request, read, read_line,
};

fn request(arguments: &[Vec<u8>]) -> Vec<u8> {
    let arguments: Vec<&[u8]> = arguments.iter().map(Vec::as_slice).collect();
    let mut bytes = Vec::new();
    put_request(&arguments, &mut bytes);
    bytes
}

#[test]
fn a_request_is_an_array_of_strings_or_a_line_of_words() {
    let bytes = b"*2\r\n$3\r\nGET\r\n$1\r\na\r\nPING\r\n";
    let (arguments, length) = read(bytes).unwrap().unwrap();
    assert_eq!((arguments, length), (vec![&b"GET"[..], b"a"], 20));
    assert_eq!(read_line(&bytes[length..]), Ok(Some((vec![b"PING".to_vec()], 6))));
    assert_eq!(read(b"*0\r\n"), Ok(Some((vec![], 4))));
    assert_eq!(read(b"*-1\r\n"), Ok(Some((vec![], 5))));
}

/// The words as text, in which each character stands for one byte.
fn words(line: &[u8]) -> Result<Vec<String>, Malformed> {
    let (words, length) = read_line(line)?.unwrap();
    assert_eq!(length, line.len());
    Ok(words.iter().map(|word| word.iter().copied().map(char::from).collect()).collect())
}

/// The right sides are those of Redis 7.0.15.
#[test]
fn words_of_a_line_have_the_quotes_of_redis() {
    let cases: [(&[u8], &[&str]); 11] = [
        (b" set  a\tb \n", &["set", "a", "b"]),
        (b"\r\n", &[]),
        (b"set g \"hello world\"\r\n", &["set", "g", "hello world"]),
        (b"\"a\\x41\\n\\\"b\\q\\\\\"\r\n", &["aA\n\"bq\\"]),
        (b"\"\\xff\\xfg\\t\\r\\b\\a\"\r\n", &["\u{ff}xfg\t\r\u{8}\u{7}"]),
        (b"'a\\'b\\n' \"it's\"\r\n", &["a'b\\n", "it's"]),
        (b"echo ab\"c d\"\r\n", &["echo", "abc d"]),
        (b"echo \"\" ''\r\n", &["echo", "", ""]),
        (b"echo \\n\r\n", &["echo", "\\n"]),
        (b"\xc3\xa4 1\r\n", &["\u{c3}\u{a4}", "1"]),
        (b"*\r\n", &["*"]),
    ];
    for (line, expected) in cases {
        assert_eq!(words(line).unwrap(), expected, "{}", line.escape_ascii());
    }
    for line in ["a \"b\"c\r\n", "\"a\r\n", "'a\r\n", "'a'b'\r\n", "\"a\\\"\r\n", "a\"\r\n"] {
        assert_eq!(words(line.as_bytes()), Err(Malformed::Quotes), "{line:?}");
    }
}

#[test]
fn what_is_no_request_is_named() {
    let cases: [(&[u8], Malformed); 10] = [
        (b"PING\r\n", Malformed::ArgumentCount),
        (b"*x\r\n", Malformed::ArgumentCount),
        (b"*1\n", Malformed::ArgumentCount),
        (b"*99999999\r\n", Malformed::TooMany),
        (b"*1111111111111111111", Malformed::ArgumentCount),
        (b"*1\r\n:1\r\n", Malformed::NoString),
        (b"*1\r\n$-1\r\n", Malformed::Length),
        (b"*1\r\n$+1\r\n", Malformed::Length),
        (b"*1\r\n$999999999\r\n", Malformed::TooLong),
        (b"*1\r\n$1\r\nabc", Malformed::NoEnd),
    ];
    for (bytes, problem) in cases {
        assert_eq!(read(bytes), Err(problem), "{}", bytes.escape_ascii());
    }
}

#[test]
fn a_request_has_a_greatest_length() {
    let long = [b"SET".to_vec(), b"a".to_vec(), vec![0; REQUEST_BYTES_MAX - 40]];
    assert!(read(&request(&long)).unwrap().is_some());
    let too_long = [b"SET".to_vec(), b"a".to_vec(), vec![0; REQUEST_BYTES_MAX]];
    assert_eq!(read(&request(&too_long)), Err(Malformed::TooLong));
    // Without its end too, so that nobody keeps more of it.
    let endless = &request(&too_long)[..REQUEST_BYTES_MAX];
    assert_eq!(read(endless), Err(Malformed::TooLong));
    assert_eq!(read_line(&[b'a'; LINE_BYTES_MAX]), Err(Malformed::TooLong));
}

#[test]
fn what_a_line_says_can_be_said_as_an_array() {
    let mut line = b"a ".repeat(ARGUMENTS_MAX);
    line.extend(b"\n");
    let (words, _) = read_line(&line).unwrap().unwrap();
    assert_eq!(read(&request(&words)).unwrap().unwrap().0, words);
    line.splice(0..0, *b"a ");
    assert_eq!(read_line(&line), Err(Malformed::TooMany));
}

#[test]
fn replies_are_those_of_the_protocol() {
    let texts = vec![Reply::String(Some(b"a\r\n")), Reply::String(None), Reply::Integer(-3)];
    let replies = [
        Reply::Array(texts),
        Reply::Done("OK"),
        Reply::Error("ERR a\r\nb".to_owned()),
        Reply::Map(vec![("save", Reply::String(None))]),
    ];
    let written = |version| {
        let mut out = Vec::new();
        for reply in &replies {
            reply.write(version, &mut out);
        }
        String::from_utf8(out).unwrap()
    };
    let two = "*3\r\n$3\r\na\r\n\r\n$-1\r\n:-3\r\n+OK\r\n-ERR a  b\r\n*2\r\n$4\r\nsave\r\n$-1\r\n";
    assert_eq!(written(Version::Two), two);
    let three = "*3\r\n$3\r\na\r\n\r\n_\r\n:-3\r\n+OK\r\n-ERR a  b\r\n%1\r\n$4\r\nsave\r\n_\r\n";
    assert_eq!(written(Version::Three), three);
}

#[test]
fn an_integer_is_written_in_one_way() {
    assert_eq!(integer(b"-9223372036854775808"), Some(i64::MIN));
    for other in ["", "-", "+1", "01", "-0", " 1", "9223372036854775808", "1.0"] {
        assert_eq!(integer(other.as_bytes()), None, "{other:?}");
    }
}

/// Bytes that look like requests, mostly.
fn noise() -> impl Strategy<Value = Vec<u8>> {
    let pieces = prop_oneof![
        Just(b"*2\r\n".to_vec()),
        Just(b"$3\r\nGET\r\n".to_vec()),
        Just(b"\r\n".to_vec()),
        Just(b"$".to_vec()),
        (-9i64..20_000_000).prop_map(|number| number.to_string().into_bytes()),
        vec(any::<u8>(), 0..5),
    ];
    vec(pieces, 0..12).prop_map(|pieces| pieces.concat())
}

proptest! {
    #[test]
    fn what_is_written_is_read(arguments in vec(vec(any::<u8>(), 0..20), 0..6), rest in noise()) {
        let mut bytes = request(&arguments);
        let length = bytes.len();
        // Until it has come whole, there is nothing.
        for part in 0..length {
            prop_assert_eq!(read(&bytes[..part]), Ok(None));
        }
        bytes.extend(rest);
        let (found, taken) = read(&bytes).unwrap().unwrap();
        prop_assert_eq!(found, arguments);
        prop_assert_eq!(taken, length);
    }

    /// Whatever comes, reading it ends, takes no more than is there, and does not change its mind
    /// when more comes.
    #[test]
    fn anything_can_be_read(bytes in noise(), more in noise()) {
        let longer = [bytes.clone(), more].concat();
        match read(&bytes) {
            Ok(Some((arguments, length))) => {
                prop_assert!(length > 0 && length <= bytes.len());
                prop_assert_eq!(read(&longer), Ok(Some((arguments, length))));
            }
            Err(problem) => prop_assert_eq!(read(&longer), Err(problem)),
            Ok(None) => {}
        }
        if let Ok(Some((words, length))) = read_line(&bytes) {
            prop_assert!(length > 0 && length <= bytes.len());
            prop_assert_eq!(read_line(&longer), Ok(Some((words, length))));
        }
    }
}
