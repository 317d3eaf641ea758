//! The explanation pages for the diagnostic codes.
//!
//! A diagnostic says what is wrong at one source location. The page for its code explains why this
//! is an error and how it usually happens, and shows a wrong example and a corrected one. The pages
//! are Markdown files in the directory `explain` of this package, and are compiled in. Tests
//! compile their examples: the wrong example must produce exactly the page's code, and the
//! corrected one no diagnostic.

#[cfg(test)]
mod tests;

use evc_base::{Code, codes};

/// The page of every code, in ascending order.
const PAGES: &[(Code, &str)] = &[
    (codes::UNKNOWN_CHARACTER, include_str!("../explain/EV0001.md")),
    (codes::UNCLOSED_COMMENT, include_str!("../explain/EV0002.md")),
    (codes::STRAY_COMMENT_END, include_str!("../explain/EV0003.md")),
    (codes::MALFORMED_LITERAL, include_str!("../explain/EV0004.md")),
    (codes::SYNTAX, include_str!("../explain/EV0010.md")),
    (codes::MISSING_TERMINATOR, include_str!("../explain/EV0011.md")),
    (codes::BAD_FIXITY, include_str!("../explain/EV0012.md")),
    (codes::ILLEGAL_PATTERN, include_str!("../explain/EV0013.md")),
    (codes::NESTED_TOO_DEEPLY, include_str!("../explain/EV0014.md")),
    (codes::FILE_TOO_LARGE, include_str!("../explain/EV0015.md")),
    (codes::MALFORMED_RUST, include_str!("../explain/EV0016.md")),
    (codes::NOT_ONE_SPECIFICATION, include_str!("../explain/EV0017.md")),
    (codes::BAD_MACRO_CALL, include_str!("../explain/EV0018.md")),
    (codes::NOT_YET, include_str!("../explain/EV0090.md")),
    (codes::UNKNOWN_NAME, include_str!("../explain/EV0101.md")),
    (codes::UNKNOWN_TYPE, include_str!("../explain/EV0102.md")),
    (codes::ALREADY_DECLARED, include_str!("../explain/EV0103.md")),
    (codes::RESERVED_CONSTRUCTOR, include_str!("../explain/EV0104.md")),
    (codes::DUPLICATE_VARIABLE, include_str!("../explain/EV0105.md")),
    (codes::DUPLICATE_HEADER, include_str!("../explain/EV0106.md")),
    (codes::INPUT_IS_NEVER_SENT, include_str!("../explain/EV0107.md")),
    (codes::RESERVED_HEADER, include_str!("../explain/EV0108.md")),
    (codes::UNKNOWN_HEADER, include_str!("../explain/EV0109.md")),
    (codes::INCLUDE_NOT_FOUND, include_str!("../explain/EV0110.md")),
    (codes::INCLUDE_CYCLE, include_str!("../explain/EV0111.md")),
    (codes::INCLUDED_TWICE, include_str!("../explain/EV0112.md")),
    (codes::INCLUDE_ARGUMENT, include_str!("../explain/EV0113.md")),
    (codes::UNKNOWN_ARGUMENT, include_str!("../explain/EV0114.md")),
    (codes::SEVERAL_NAMES, include_str!("../explain/EV0115.md")),
    (codes::DUPLICATE_KEY, include_str!("../explain/EV0116.md")),
    (codes::NOT_AN_ACTION, include_str!("../explain/EV0117.md")),
    (codes::ACTION_IS_NEVER_SENT, include_str!("../explain/EV0118.md")),
    (codes::DUPLICATE_FIELD, include_str!("../explain/EV0119.md")),
    (codes::DUPLICATE_HANDLER, include_str!("../explain/EV0120.md")),
    (codes::TYPE_MISMATCH, include_str!("../explain/EV0201.md")),
    (codes::INFINITE_TYPE, include_str!("../explain/EV0202.md")),
    (codes::NO_EQUALITY, include_str!("../explain/EV0203.md")),
    (codes::EQUALITY_NOT_GROUND, include_str!("../explain/EV0204.md")),
    (codes::EXPLICIT_TYPE_VARIABLE, include_str!("../explain/EV0205.md")),
    (codes::TYPE_ARITY, include_str!("../explain/EV0206.md")),
    (codes::NOT_A_CLASS, include_str!("../explain/EV0207.md")),
    (codes::UNSOLVED_TYPE, include_str!("../explain/EV0208.md")),
    (codes::TYPE_TOO_LARGE, include_str!("../explain/EV0209.md")),
    (codes::NOT_EXHAUSTIVE, include_str!("../explain/EV0210.md")),
    (codes::REDUNDANT_ARM, include_str!("../explain/EV0211.md")),
    (codes::UNRESOLVED_OVERLOADING, include_str!("../explain/EV0212.md")),
    (codes::BAD_OVERLOADING, include_str!("../explain/EV0213.md")),
    (codes::NOT_A_PROPOSITION, include_str!("../explain/EV0214.md")),
    (codes::BAD_RECURSION, include_str!("../explain/EV0215.md")),
    (codes::DECIDER_EXPECTED, include_str!("../explain/EV0216.md")),
    (codes::TYPE_OF, include_str!("../explain/EV0217.md")),
    (codes::UNKNOWN_FIELD, include_str!("../explain/EV0218.md")),
    (codes::MISSING_FIELD, include_str!("../explain/EV0219.md")),
    (codes::FIELD_ORDER, include_str!("../explain/EV0220.md")),
    (codes::NOT_A_COLLECTION, include_str!("../explain/EV0221.md")),
    (codes::NO_MAIN, include_str!("../explain/EV0301.md")),
    (codes::UNUSED, include_str!("../explain/EV0302.md")),
    (codes::NEVER_SENT, include_str!("../explain/EV0303.md")),
    (codes::NEVER_RECEIVED, include_str!("../explain/EV0304.md")),
    (codes::NEVER_PRODUCES, include_str!("../explain/EV0305.md")),
    (codes::FIRE_TOGETHER, include_str!("../explain/EV0306.md")),
    (codes::PRODUCES_ALWAYS, include_str!("../explain/EV0307.md")),
    (codes::OUTPUT_STAYS_INSIDE, include_str!("../explain/EV0308.md")),
    (codes::CANNOT_RUN, include_str!("../explain/EV0309.md")),
    (codes::NEGATIVE_DELAY, include_str!("../explain/EV0310.md")),
    (codes::DEPENDS_ON_EVENT, include_str!("../explain/EV0311.md")),
    (codes::NEVER_ENABLED, include_str!("../explain/EV0312.md")),
    (codes::SIGNS_FOR_ANOTHER, include_str!("../explain/EV0313.md")),
    (codes::NOT_A_STATE, include_str!("../explain/EV0314.md")),
    (codes::SIGNATURE_IGNORED, include_str!("../explain/EV0315.md")),
    (codes::BAD_CARRY, include_str!("../explain/EV0316.md")),
    (codes::FIRST_EVENT_PAST, include_str!("../explain/EV0317.md")),
    (codes::UPGRADE_REFUSED, include_str!("../explain/EV0318.md")),
    (codes::BAD_DEADLINE, include_str!("../explain/EV0319.md")),
    (codes::HIDDEN_CONSTRUCTOR, include_str!("../explain/EV0320.md")),
    (codes::DROPPED_STATE, include_str!("../explain/EV0321.md")),
    (codes::BAD_VOLATILE, include_str!("../explain/EV0322.md")),
    (codes::COPIED_COLLECTION, include_str!("../explain/EV0323.md")),
    (codes::RETYPED_SIGNATURE, include_str!("../explain/EV0324.md")),
    (codes::CONFIG_SYNTAX, include_str!("../explain/EV0401.md")),
    (codes::UNKNOWN_LOCATION, include_str!("../explain/EV0402.md")),
    (codes::MISSING_PARAMETER, include_str!("../explain/EV0403.md")),
    (codes::UNKNOWN_PARAMETER, include_str!("../explain/EV0404.md")),
    (codes::UNKNOWN_MESSAGE, include_str!("../explain/EV0405.md")),
    (codes::BAD_ADDRESS, include_str!("../explain/EV0406.md")),
    (codes::EXTERNAL_LOCATION, include_str!("../explain/EV0407.md")),
    (codes::PARAMETER_FAULT, include_str!("../explain/EV0408.md")),
    (codes::NOT_CONFIGURABLE, include_str!("../explain/EV0409.md")),
    (codes::BAD_CONNECTION, include_str!("../explain/EV0410.md")),
    (codes::NEEDS_COMPILER, include_str!("../explain/EV0411.md")),
    (codes::BAD_SIGNATURE, include_str!("../explain/EV0412.md")),
    (codes::NO_CLIENT, include_str!("../explain/EV0413.md")),
];

/// The error for a string that is not a diagnostic code.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there is no diagnostic code `{}`", .written.escape_debug())]
pub struct UnknownCode {
    /// The string that the user gave.
    pub written: String,
    /// The code with the nearest number, if the string is a number.
    pub nearest: Option<Code>,
}

impl UnknownCode {
    /// Returns the help text for the error, which names the nearest code if there is one.
    pub fn help(&self) -> String {
        let list = "`evc explain` lists all codes";
        match self.nearest {
            Some(nearest) => format!("the nearest code is {nearest}; {list}"),
            None => format!("a code is written as in `EV0101`; {list}"),
        }
    }
}

/// Returns the Markdown explanation of the diagnostic code `written`, which may be given as
/// `EV0101`, `ev0101` or `101`.
///
/// # Errors
/// If the text is no code, or no code has this number.
pub fn explanation_page(written: &str) -> Result<&'static str, UnknownCode> {
    let unknown = |nearest| UnknownCode { written: written.to_owned(), nearest };
    let wanted = parse_code_number(written).ok_or_else(|| unknown(None))?;
    let found = PAGES.iter().find(|(code, _)| code_number(*code) == Some(wanted));
    found.map(|(_, page)| *page).ok_or_else(|| unknown(nearest_code(wanted)))
}

/// Formats all diagnostic codes with their meanings, one per line, in ascending order.
pub fn list_codes() -> String {
    codes::ALL.iter().map(|(code, meaning)| format!("{code}  {meaning}\n")).collect()
}

/// Parses a code such as `EV0101` or `101` to its number. A number that overflows becomes
/// `u64::MAX`.
fn parse_code_number(written: &str) -> Option<u64> {
    let written = written.trim();
    let prefix = written.get(..2).filter(|prefix| prefix.eq_ignore_ascii_case("ev"));
    let digits = written.get(prefix.map_or(0, str::len)..)?;
    let is_number = !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| digits.parse().unwrap_or(u64::MAX))
}

/// Returns the number in `code`, such as 101 for `EV0101`.
fn code_number(code: Code) -> Option<u64> {
    parse_code_number(&code.to_string())
}

/// Returns the code whose number is nearest to `wanted`. A tie goes to the smaller code.
fn nearest_code(wanted: u64) -> Option<Code> {
    let codes = codes::ALL.iter().map(|(code, _)| *code);
    codes.min_by_key(|code| code_number(*code).map(|number| number.abs_diff(wanted)))
}
