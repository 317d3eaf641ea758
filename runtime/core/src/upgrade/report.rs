//! The report of a takeover: the changes of the parts of a state, and the reasons for a refusal.

use std::fmt;

use super::growth::Growth;
use crate::fault::Fault;
use crate::value::Value;

/// The change of a part. The name of a part of a spawned machine is prefixed with the machine's
/// kind and a dot.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Change {
    /// It keeps its value.
    Kept(String),
    /// A `carry` gives it a value.
    Carried {
        /// The new part.
        part: String,
        /// The old one.
        from: String,
    },
    /// It is new.
    Begins {
        /// Its name and type.
        part: String,
        /// Its initial value, if that is a literal.
        value: Option<Value>,
    },
    /// The configuration drops it.
    Dropped(String),
    /// It is gone, so it must still have its initial value.
    Gone(String),
    /// It is kept unless its value contains a constructor that is gone.
    Narrowed {
        /// Its name.
        part: String,
        /// The constructors.
        constructors: Vec<String>,
    },
    /// Its records have more or fewer fields at their ends.
    Grown {
        /// Its name.
        part: String,
        /// The fields that it gains, and the fields and constructors that it loses.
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

    /// The changes on one line, with the number of the parts that are kept.
    pub fn summary<'c>(changes: impl IntoIterator<Item = &'c Self>) -> String {
        let (kept, others): (Vec<&Self>, Vec<&Self>) =
            changes.into_iter().partition(|change| matches!(change, Self::Kept(_)));
        let plural = if kept.len() == 1 { "" } else { "s" };
        let kept = format!("{} part{plural} kept", kept.len());
        others.iter().fold(kept, |line, change| format!("{line}; {change}"))
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Kept(part) => write!(f, "`{part}` is kept"),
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
                write!(f, "`{part}` is gone: once it has changed, that needs {or}drop = [{part:?}]")
            }
            Self::Narrowed { part, constructors } => {
                write!(f, "`{part}` is kept unless it contains `{}`", constructors.join("` or `"))
            }
            Self::Grown { part, growth: Growth { filled, missing } } => {
                write!(f, "`{part}` is kept")?;
                if !filled.is_empty() {
                    let fields: Vec<&str> = filled.iter().map(String::as_str).collect();
                    write!(f, " with a zero as `{}`", fields.join("` and `"))?;
                }
                if !missing.is_empty() {
                    let names: Vec<&str> = missing.iter().map(String::as_str).collect();
                    write!(f, " unless it uses `{}`", names.join("` or `"))?;
                }
                Ok(())
            }
        }
    }
}

/// Why a version cannot take over a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// A part has another type.
    Type {
        /// Its name.
        part: String,
        /// Its old type.
        old: String,
        /// Its new type.
        new: String,
    },
    /// A part is gone, and a new one has its type.
    Renamed {
        /// The name of the old part.
        old: String,
        /// The name of the new part.
        new: String,
    },
    /// A part is gone whose `carry` has converted a part that is new.
    Converted {
        /// The name of the old part.
        old: String,
        /// Its type.
        ty: String,
        /// The name of the new part.
        new: String,
    },
    /// The function of a `carry` does not take the type of the old part.
    Carry {
        /// The name of the new part.
        part: String,
        /// The old part with its type.
        from: String,
        /// The type that the old part would need.
        expected: String,
    },
    /// The function of a `carry` has no value.
    Fault {
        /// The name of the new part.
        part: String,
        /// The fault.
        fault: Fault,
    },
    /// This part is gone, and is not known to have its initial value.
    Gone(String),
    /// The value of this part contains a constructor that is gone.
    Constructor(String),
    /// The value of this part has a field that is gone and not zero, or such a constructor.
    Field(String),
    /// A sub-process cannot go on.
    Running {
        /// The name of its kind.
        kind: String,
        /// The group that contains it.
        group: String,
        /// The reason.
        why: String,
    },
    /// The process has halted.
    Halted,
    /// The description or the bytes of the state cannot be read.
    Unreadable(String),
}

/// Whether a part belongs to the machine of a location. Those of spawned machines have no `carry`.
fn can_be_carried(part: &str) -> bool {
    !part.contains('.')
}

/// The beginning of the function of a `carry` for an old part of this type. Without the annotation,
/// the compiler may infer the new type.
fn function(ty: &str) -> String {
    format!("\\slf. \\(old : {ty}). …")
}

/// A name as it is written after `from` in a `carry`.
fn source(name: &str) -> String {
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
                source(part),
                function(old)
            ),
            Self::Converted { old, ty, new } => write!(
                f,
                "`{old}` was carried from `{new}`, which would now be reset. To convert it back: \
                 `carry {new} from {} by {} ;;`. To lose it: drop = [{old:?}] in the configuration",
                source(old),
                function(ty)
            ),
            Self::Renamed { old, new } if source(new) != *new => write!(
                f,
                "`{old}` is gone and `{new}` is new, with the same type. If they are the same, \
                 define the new one as a class `X`, with `carry X from {} ;;`. If not: \
                 drop = [{old:?}] in the configuration",
                source(old)
            ),
            Self::Renamed { old, new } => write!(
                f,
                "`{old}` is gone and `{new}` is new, with the same type. If this is a new name: \
                 `carry {new} from {} ;;`. If not: drop = [{old:?}] in the configuration",
                source(old)
            ),
            Self::Carry { part, from, expected } => write!(
                f,
                "the `carry` of `{part}` takes a value of type `{expected}`, but the old version has \
                 `{from}`. Convert it with `by {}`",
                function(from.split_once(" : ").map_or("Class", |(_, ty)| ty))
            ),
            Self::Fault { part, fault } => write!(f, "the `carry` of `{part}` faults: {fault}"),
            Self::Gone(part) => {
                write!(f, "`{part}` is gone, but may have changed since the start. ")?;
                if can_be_carried(part) {
                    write!(f, "To keep it: `carry … from {}`. ", source(part))?;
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
