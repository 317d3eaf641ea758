//! The glob patterns of `SCAN`: `*`, `?`, `[a-z]`, `[^a]`, and `\` to escape the next byte.

/// If the first element of `pattern`, which must not be `*`, matches `byte`, returns the length of
/// that element. For example, `[a-c]x` and the byte `b` give 5.
fn match_first_element(pattern: &[u8], byte: u8) -> Option<usize> {
    let mut rest = match pattern {
        [] => return None,
        [b'?', ..] => return Some(1),
        [b'\\', escaped, ..] => return (*escaped == byte).then_some(2),
        [b'[', rest @ ..] => rest,
        [plain, ..] => return (*plain == byte).then_some(1),
    };
    let is_negated = rest.starts_with(b"^");
    rest = rest.strip_prefix(b"^").unwrap_or(rest);
    let mut is_listed = false;
    loop {
        let (low, high, behind) = match rest {
            [] => break,
            [b']', behind @ ..] => {
                rest = behind;
                break;
            }
            [b'\\', one, behind @ ..] => (one, one, behind),
            [low, b'-', high, behind @ ..] if *high != b']' => {
                (low.min(high), high.max(low), behind)
            }
            [one, behind @ ..] => (one, one, behind),
        };
        is_listed |= (low..=high).contains(&&byte);
        rest = behind;
    }
    (is_listed != is_negated).then_some(pattern.len() - rest.len())
}

/// Returns whether `pattern` matches the whole `key`. Only the last `*` is backtracked, so the time
/// is at most the product of the lengths.
pub fn matches(mut pattern: &[u8], mut key: &[u8]) -> bool {
    let mut retry = None;
    loop {
        if let [b'*', rest @ ..] = pattern {
            pattern = rest;
            retry = Some((pattern, key));
            continue;
        }
        let Some((byte, behind)) = key.split_first() else { return pattern.is_empty() };
        match (match_first_element(pattern, *byte).and_then(|length| pattern.get(length..)), retry)
        {
            (Some(rest), _) => {
                pattern = rest;
                key = behind;
            }
            (None, Some((after_star, [_, later @ ..]))) => {
                pattern = after_star;
                key = later;
                retry = Some((pattern, key));
            }
            (None, _) => return false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::matches;

    #[test]
    fn patterns_match_as_in_redis() {
        let cases = [
            ("*", "", true),
            ("user:*:name", "user:1:2:name", true),
            ("user:*:name", "user:1:names", false),
            ("h?llo", "hllo", false),
            ("h[a-e]llo", "hello", true),
            ("h[^e]llo", "hello", false),
            ("h[^e]llo", "hallo", true),
            (r"a\*", "a*", true),
            (r"a\*", "ab", false),
            ("*a*a*b", "aaaaaaaa", false),
        ];
        for (pattern, key, expected) in cases {
            assert_eq!(matches(pattern.as_bytes(), key.as_bytes()), expected, "{pattern} {key}");
        }
    }
}
