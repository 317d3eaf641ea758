//! Reports on a state migration: how the parts of the state change, and why a migration is
//! rejected.

use std::fmt;

use super::growth::Growth;
use crate::fault::Fault;
use crate::value::Value;

/// What a migration does to one part of the state. The name of a part of a spawned machine is
/// prefixed with the machine's kind and a dot.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Change {
    /// The part keeps its value.
    Kept(String),
    /// A `carry` initialises the part from an old part.
    Carried {
        /// The new part.
        part: String,
        /// The old part.
        from: String,
    },
    /// The part is new, and starts with its initial value.
    Begins {
        /// The part's name and type.
        part: String,
        /// The part's initial value, if that is a literal.
        value: Option<Value>,
    },
    /// The configuration discards the part.
    Dropped(String),
    /// The part is removed, so it must still have its initial value.
    Gone(String),
    /// The part is kept, unless its value contains a constructor that has been removed.
    Narrowed {
        /// The name of the part.
        part: String,
        /// The removed constructors.
        constructors: Vec<String>,
    },
    /// The records in the part gain or lose trailing fields.
    Grown {
        /// The name of the part.
        part: String,
        /// The fields that the type gains, and the fields and constructors that it loses.
        growth: Growth,
    },
}

impl Change {
    /// Whether a node accepts the change only for some states.
    pub fn is_conditional(&self) -> bool {
        match self {
            Self::Grown { growth, .. } => !growth.missing.is_empty(),
            _ => matches!(self, Self::Gone(_) | Self::Narrowed { .. }),
        }
    }

    /// Summarises `changes` on one line: the number of parts that are kept, if there are any,
    /// followed by each other change.
    pub fn summary<'c>(changes: impl IntoIterator<Item = &'c Self>) -> String {
        let (kept, others): (Vec<&Self>, Vec<&Self>) =
            changes.into_iter().partition(|change| matches!(change, Self::Kept(_)));
        let kept = match kept.len() {
            0 => others.is_empty().then(|| "nothing to keep".to_owned()),
            1 => Some("1 part kept".to_owned()),
            count => Some(format!("{count} parts kept")),
        };
        let others = others.iter().map(ToString::to_string);
        kept.into_iter().chain(others).collect::<Vec<_>>().join("; ")
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Kept(part) => write!(f, "`{part}` is kept"),
            Self::Carried { part, from } if part == from => {
                write!(f, "`{part}` is carried from `{from}` of the previous version")
            }
            Self::Carried { part, from } => write!(f, "`{part}` is carried from `{from}`"),
            Self::Begins { part, value: Some(value) } => {
                write!(f, "`{part}` begins with {}", crate::text::Written::untyped(value))
            }
            Self::Begins { part, value: None } => {
                write!(f, "`{part}` begins with its initial value")
            }
            Self::Dropped(part) => write!(f, "`{part}` is dropped"),
            Self::Gone(part) => {
                let or = if can_be_carried(part) { "a `carry` or " } else { "" };
                write!(
                    f,
                    "`{part}` is gone: unless it still has its initial value, it needs {or}drop = \
                     [{part:?}]"
                )
            }
            Self::Narrowed { part, constructors } => {
                write!(f, "`{part}` is kept unless it contains `{}`", constructors.join("` or `"))
            }
            Self::Grown { part, growth: Growth { filled, missing } } => {
                write!(f, "`{part}` is kept")?;
                if !filled.is_empty() {
                    let fields: Vec<&str> = filled.iter().map(String::as_str).collect();
                    let noun = if fields.len() == 1 { "field" } else { "fields" };
                    let fields = fields.join("`, `");
                    write!(f, " with the new {noun} `{fields}` set to zero or empty")?;
                }
                if !missing.is_empty() {
                    let names: Vec<&str> = missing.iter().map(String::as_str).collect();
                    write!(
                        f,
                        ", but only if it does not use `{}` (a field that is zero or empty counts \
                         as unused)",
                        names.join("` or `")
                    )?;
                }
                Ok(())
            }
        }
    }
}

/// Why a version cannot take over a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The type of a part has changed.
    Type {
        /// The name of the part.
        part: String,
        /// The old type.
        old: String,
        /// The new type.
        new: String,
    },
    /// A part was removed and a new part has the same type, so it may have been renamed.
    Renamed {
        /// The name of the old part.
        old: String,
        /// The name of the new part.
        new: String,
    },
    /// A removed part had a `carry` that converted it from a part which the new version has again,
    /// as in a downgrade.
    Converted {
        /// The name of the old part.
        old: String,
        /// The type of the old part.
        ty: String,
        /// The name of the new part.
        new: String,
    },
    /// The function of a `carry` does not accept the type of the old part.
    Carry {
        /// The name of the new part.
        part: String,
        /// The old part with its type.
        from: String,
        /// The type that the old part would need.
        expected: String,
    },
    /// The function of a `carry` failed at run time.
    Fault {
        /// The name of the new part.
        part: String,
        /// The run-time error.
        fault: Fault,
    },
    /// This part was removed, and is not known to have its initial value.
    Gone(String),
    /// The value of this part contains a constructor that was removed.
    Constructor(String),
    /// The value of this part has a non-zero field or a constructor that was removed.
    Field(String),
    /// A running sub-process cannot continue in the new version.
    Running {
        /// The name of the sub-process's kind.
        kind: String,
        /// The group that contains the sub-process.
        group: String,
        /// The reason.
        why: String,
    },
    /// The process has halted.
    Halted,
    /// The description or the bytes of the state cannot be read.
    Unreadable(String),
}

/// Returns whether `part` belongs to the top-level machine. The parts of spawned machines cannot
/// have a `carry`.
fn can_be_carried(part: &str) -> bool {
    !part.contains('.')
}

/// Returns a template of a `carry` function for an old part of type `ty`, such as
/// `\slf. \(old : Int). …`. Without the annotation, the compiler may infer the new type.
fn carry_function_template(ty: &str) -> String {
    format!("\\slf. \\(old : {ty}). …")
}

/// Formats `name` as it is written after `from` in a `carry`, with quotes if necessary.
fn carry_source_syntax(name: &str) -> String {
    let is_plain = |c: char| c.is_alphanumeric() || "_-'() ".contains(c);
    let is_plain = name.chars().all(is_plain) && !name.contains(" in ");
    if is_plain { name.to_owned() } else { format!("{name:?}") }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Type { part, old, new } if old == new => write!(
                f,
                "a constructor in `{part} : {old}` has another argument. Give the constructor a \
                 new name, or reset the value with drop = [{part:?}] in the configuration"
            ),
            Self::Type { part, old, new } => write!(
                f,
                "`{part} : {old}` has become `{part} : {new}`. To convert it: `carry {part} from \
                 {} by {} ;;`",
                carry_source_syntax(part),
                carry_function_template(old)
            ),
            Self::Converted { old, ty, new } => write!(
                f,
                "a `carry` has converted `{new}` to `{old}`, but none converts it back. To keep \
                 the value, add `carry {new} from {} by {} ;;`. To reset `{new}` instead, set \
                 drop = [{old:?}] in the configuration",
                carry_source_syntax(old),
                carry_function_template(ty)
            ),
            Self::Renamed { old, new } if carry_source_syntax(new) != *new => write!(
                f,
                "`{old}` is gone and `{new}` is new, with the same type. If they are the same, \
                 define the new one as a class `X`, with `carry X from {} ;;`. If not: \
                 drop = [{old:?}] in the configuration",
                carry_source_syntax(old)
            ),
            Self::Renamed { old, new } => write!(
                f,
                "`{old}` is gone and `{new}` is new, with the same type. If this is a new name: \
                 `carry {new} from {} ;;`. If not: drop = [{old:?}] in the configuration",
                carry_source_syntax(old)
            ),
            Self::Carry { part, from, expected } => write!(
                f,
                "the `carry` of `{part}` takes a value of type `{expected}`, but the old version has \
                 `{from}`. Convert it with `by {}`",
                carry_function_template(from.split_once(" : ").map_or("Class", |(_, ty)| ty))
            ),
            Self::Fault { part, fault } => write!(f, "the `carry` of `{part}` faults: {fault}"),
            Self::Gone(part) => {
                write!(f, "`{part}` is gone, but may have changed since the start. ")?;
                if can_be_carried(part) {
                    write!(f, "To keep it: `carry … from {}`. ", carry_source_syntax(part))?;
                }
                write!(f, "To lose it: drop = [{part:?}] in the configuration")
            }
            Self::Constructor(part) => write!(
                f,
                "`{part}` contains a constructor that is gone. Keep the constructor for one more \
                 version"
            ),
            Self::Field(part) => write!(
                f,
                "`{part}` uses a field or a constructor that is gone. Keep it, or convert the part \
                 with a `carry`"
            ),
            Self::Running { kind, group, why } => write!(
                f,
                "a running sub-process `{kind}` cannot go on: {why}. Wait until it has ended, or \
                 end it with drop = [{group:?}] in the configuration"
            ),
            Self::Halted => f.write_str("the process has halted, and cannot begin again"),
            Self::Unreadable(problem) => f.write_str(problem),
        }
    }
}

impl std::error::Error for Refusal {}

/// A signed value in the state whose content has another type after a takeover. Its signature may
/// have the [tag](crate::signed_types::TypeTag) of the old type.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct RetypedSignature {
    /// The name of the part of the new state that contains the value.
    pub part: String,
    /// The old type of the content, as evml text.
    pub old: String,
    /// The new type of the content.
    pub new: String,
}
