//! The registry of diagnostic codes. A code is never reused and never changes its meaning.

/// A stable diagnostic code, printed as `EV0101`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Code(u16);

impl std::fmt::Display for Code {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "EV{:04}", self.0)
    }
}

macro_rules! codes {
    ($($name:ident = $number:literal, $meaning:literal;)*) => {
        $(#[doc = $meaning] pub const $name: Code = Code($number);)*
        /// Every code with its one-line meaning, in ascending order.
        pub const ALL: &[(Code, &str)] = &[$(($name, $meaning)),*];
    };
}

codes! {
    // 0001-0099: characters and syntax
    UNKNOWN_CHARACTER = 1, "an unexpected character";
    UNCLOSED_COMMENT = 2, "a comment that is never closed";
    STRAY_COMMENT_END = 3, "a `*)` without its `(*`";
    MALFORMED_LITERAL = 4, "a malformed number, string or token";
    SYNTAX = 10, "an unexpected word or symbol";
    MISSING_TERMINATOR = 11, "a declaration without its final `;;`";
    BAD_FIXITY = 12, "an operator without an operand, or with a wrong precedence";
    ILLEGAL_PATTERN = 13, "a pattern that is not allowed in this place";
    NESTED_TOO_DEEPLY = 14, "an expression that is nested too deeply";
    FILE_TOO_LARGE = 15, "a source text of 4 GiB or more";
    MALFORMED_RUST = 16, "a Rust file that cannot be split into tokens";
    NOT_ONE_SPECIFICATION = 17, "a Rust file without a specification, or with several";
    BAD_MACRO_CALL = 18, "a call of `event_class!` that cannot be translated to evml";
    NOT_YET = 90, "a construct of the language that this version does not compile yet";
    // 0100-0199: names
    UNKNOWN_NAME = 101, "an unknown name";
    UNKNOWN_TYPE = 102, "an unknown type";
    ALREADY_DECLARED = 103, "a name that may not be declared again";
    RESERVED_CONSTRUCTOR = 104, "a built-in constructor used as a variable";
    DUPLICATE_VARIABLE = 105, "one variable twice in a pattern";
    DUPLICATE_HEADER = 106, "two messages with the same header";
    INPUT_IS_NEVER_SENT = 107, "sending an input message";
    RESERVED_HEADER = 108, "a message with the header of the boot event";
    UNKNOWN_HEADER = 109, "`MSG` with an unknown header";
    INCLUDE_NOT_FOUND = 110, "an included file that cannot be found or read";
    INCLUDE_CYCLE = 111, "a file that includes itself";
    INCLUDED_TWICE = 112, "a specification that is included twice";
    INCLUDE_ARGUMENT = 113, "an include with a missing or wrong argument";
    UNKNOWN_ARGUMENT = 114, "an include argument for an unknown parameter";
    SEVERAL_NAMES = 115, "two messages or two properties with the same name";
    DUPLICATE_KEY = 116, "one key twice in a map";
    NOT_AN_ACTION = 117, "an `enable` of a message that is not an action";
    ACTION_IS_NEVER_SENT = 118, "sending an action";
    DUPLICATE_FIELD = 119, "one field twice in a record";
    DUPLICATE_HANDLER = 120, "two handlers that change the state at one message";
    // 0200-0299: types
    TYPE_MISMATCH = 201, "a type mismatch";
    INFINITE_TYPE = 202, "a type that contains itself";
    NO_EQUALITY = 203, "a comparison of values without equality";
    EQUALITY_NOT_GROUND = 204, "a comparison of values of unknown type";
    EXPLICIT_TYPE_VARIABLE = 205, "a type variable that is not general";
    TYPE_ARITY = 206, "a type constructor with the wrong number of arguments";
    NOT_A_CLASS = 207, "a class declaration whose value is not a class";
    UNSOLVED_TYPE = 208, "an undetermined type";
    TYPE_TOO_LARGE = 209, "a type that is too large";
    NOT_EXHAUSTIVE = 210, "a `case` that does not cover all values";
    REDUNDANT_ARM = 211, "an unreachable arm of a `case`";
    UNRESOLVED_OVERLOADING = 212, "an ambiguous use of an overloaded constant";
    BAD_OVERLOADING = 213, "indistinguishable alternatives of an overloaded constant";
    NOT_A_PROPOSITION = 214, "a value where a proposition is needed";
    BAD_RECURSION = 215, "a recursive class of the wrong form";
    DECIDER_EXPECTED = 216, "a function instead of an equality decider";
    TYPE_OF = 217, "the type that `typeof` asks for";
    UNKNOWN_FIELD = 218, "a field that the record does not have";
    MISSING_FIELD = 219, "a record without one of its fields";
    FIELD_ORDER = 220, "the same fields in two orders";
    NOT_A_COLLECTION = 221, "a generator without a suitable collection";
    // 0300-0399: well-formedness
    NO_MAIN = 301, "a specification without `main`, which cannot be run";
    UNUSED = 302, "an unused declaration";
    NEVER_SENT = 303, "a message that is never sent";
    NEVER_RECEIVED = 304, "a message that is never received";
    NEVER_PRODUCES = 305, "a class that never produces";
    FIRE_TOGETHER = 306, "transitions of one state that fire at the same event";
    PRODUCES_ALWAYS = 307, "a class that produces at every event, probably by mistake";
    OUTPUT_STAYS_INSIDE = 308, "an output that is sent to a node";
    CANNOT_RUN = 309, "an expression or constant without a value";
    NEGATIVE_DELAY = 310, "a negative delay";
    DEPENDS_ON_EVENT = 311, "an action enabled by the event itself";
    NEVER_ENABLED = 312, "an action that never happens";
    SIGNS_FOR_ANOTHER = 313, "a signature for another location";
    NOT_A_STATE = 314, "a property about states, of a class that is not a state";
    SIGNATURE_IGNORED = 315, "a signed message whose signature no class checks";
    BAD_CARRY = 316, "a `carry` that cannot apply";
    FIRST_EVENT_PAST = 317, "a new class for the first event, which never acts on an upgraded node";
    UPGRADE_REFUSED = 318, "a version that cannot take over from the version given with `--from`";
    BAD_DEADLINE = 319, "a deadline where its time has no meaning";
    HIDDEN_CONSTRUCTOR = 320, "a variable that hides a constructor";
    DROPPED_STATE = 321, "a process whose state is not kept";
    BAD_VOLATILE = 322, "a `volatile` that cannot apply";
    COPIED_COLLECTION = 323, "an event that copies a whole list or bag of the state";
    RETYPED_SIGNATURE = 324, "a stored signed value whose type changes in an upgrade";
    // 0400-0499: configurations and values from outside
    CONFIG_SYNTAX = 401, "a malformed configuration";
    UNKNOWN_LOCATION = 402, "an unknown location in a configuration";
    MISSING_PARAMETER = 403, "a parameter without a value";
    UNKNOWN_PARAMETER = 404, "a value for an unknown parameter";
    UNKNOWN_MESSAGE = 405, "an unknown header in a configuration";
    BAD_ADDRESS = 406, "an invalid network address";
    EXTERNAL_LOCATION = 407, "an external location where a node is needed";
    PARAMETER_FAULT = 408, "a parameter whose value cannot be computed";
    NOT_CONFIGURABLE = 409, "a parameter that a configuration cannot set";
    BAD_CONNECTION = 410, "a connection of an unknown group";
    NEEDS_COMPILER = 411, "a value that only the compiler can compute";
    BAD_SIGNATURE = 412, "a signature that cannot be made or checked";
    NO_CLIENT = 413, "a location that has no process and is not external";
}

#[cfg(test)]
mod tests {
    use super::ALL;

    #[test]
    fn codes_ascend_and_are_distinct() {
        assert!(ALL.windows(2).all(|pair| pair[0].0 < pair[1].0));
    }
}
