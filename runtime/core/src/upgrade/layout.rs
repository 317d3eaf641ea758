//! The description of stored states, which the compiler writes and data directories keep.
//!
//! It consists of these lines. The parts of a machine follow its `machine` line, in the order of
//! their bytes:
//!
//! | line | describes |
//! |---|---|
//! | `version DIGEST` | the specification; comments, layout, claims and order do not count |
//! | `machine NAME` | a kind of machine; the first one is that of the location |
//! | `state NAME : TYPE = VALUE` | what events change; `VALUE` is the initial one, if literal |
//! | `argument NAME : TYPE` | what a spawned machine was given |
//! | `constant DIGEST PARAMETER… : TYPE = VALUE` | what no event changes, with its definition |
//! | `group NAME : KIND…` | spawned machines, with the numbers of their kinds |
//! | `also NAME` | another name of the part above: equal classes share one part |
//! | `from NAME : TYPE` | the `carry` of the part above; `TYPE` is what its function takes |
//! | `first TEXT` | a class that acts at the first event of a location |
//! | `data NAME = C of TYPE \| …` | a data type |
//! | `parameter NAME = TYPE` | the [label](crate::rust_type) of the Rust type for a parameter |
//!
//! A name that ends in `#` and a number is ambiguous: the specification does not distinguish this
//! part from another.

use std::any::type_name;
use std::fmt;

use crate::rust_type::TypeNames;
use crate::text;
use crate::ty::{Codec, Ty, Types};
use crate::value::Value;

/// The textual description of a program's stored state, with the codecs of its Rust types.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Description {
    /// The lines of the description.
    pub lines: Vec<String>,
    /// The codecs of the types that the lines name.
    pub codecs: Vec<Codec>,
}

impl Description {
    /// Creates a description from `lines`, and appends a `parameter` line for each of the `codecs`
    /// whose Rust type is not `Value`.
    pub fn new(lines: &[impl AsRef<str>], codecs: &[Codec]) -> Self {
        let native = codecs.iter().filter(|codec| codec.rust != type_name::<Value>());
        let codecs: Vec<Codec> = native.cloned().collect();
        let typed =
            codecs.iter().map(|codec| format!("parameter {} = {}", codec.parameter, codec.label()));
        let lines = lines.iter().map(|line| line.as_ref().to_owned()).chain(typed).collect();
        Self { lines, codecs }
    }

    /// Returns the stable names of the Rust types that the codecs use.
    pub fn type_names(&self) -> TypeNames {
        TypeNames::of(&self.codecs.iter().flat_map(Codec::rust_types).collect::<Vec<_>>())
    }

    /// The digest of the specification's version.
    ///
    /// # Errors
    /// If the first line is not that of a version.
    pub fn version(&self) -> Result<u128, Malformed> {
        let line = self.lines.first().map_or("", String::as_str);
        let digits = line.strip_prefix("version ");
        let version = digits.and_then(|digits| u128::from_str_radix(digits, 16).ok());
        version.ok_or_else(|| Malformed::Line(line.to_owned()))
    }

    /// Parses the description into a layout.
    ///
    /// # Errors
    /// If a line cannot be read, states cannot be stored, or a codec is missing.
    pub fn layout(&self) -> Result<Layout, Malformed> {
        let mut layout = Layout {
            version: self.version()?,
            kinds: Vec::new(),
            firsts: Vec::new(),
            types: Types::default(),
        };
        for line in self.lines.iter().skip(1) {
            let malformed = || Malformed::Line(line.clone());
            let (word, rest) = line.trim_start().split_once(' ').ok_or_else(malformed)?;
            if word != "parameter" {
                layout.add_line(word, rest).ok_or_else(malformed)?;
                continue;
            }
            let (parameter, rust) = rest.split_once(" = ").ok_or_else(malformed)?;
            let codec = self.codecs.iter().find(|codec| codec.label() == rust);
            let codec = codec.ok_or_else(|| Malformed::Codec(rust.to_owned()))?;
            layout.types.codecs.insert(parameter.to_owned(), codec.clone());
        }
        let mut parts = layout.kinds.iter().flat_map(|kind| &kind.parts);
        if let Some(part) =
            parts.find(|part| part.kinds().iter().any(|it| *it >= layout.kinds.len()))
        {
            return Err(Malformed::Line(part.name.clone()));
        }
        if layout.kinds.is_empty() { Err(Malformed::Unstorable) } else { Ok(layout) }
    }
}

/// The reason why a description cannot be parsed into a layout.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Malformed {
    /// This line cannot be read.
    Line(String),
    /// The state contains values of this Rust type, which the program lacks.
    Codec(String),
    /// The state contains functions or messages.
    Unstorable,
}

impl fmt::Display for Malformed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Line(line) => write!(f, "the description of the state has the line {line:?}"),
            Self::Codec(rust) => write!(
                f,
                "the state contains values of `{rust}`, which this program does not have. If the \
                 type has only moved, give it its old path as `Datum::TYPE_NAME`. If it has a new \
                 `TYPE_VERSION`, add a `Predecessor` with the old type"
            ),
            Self::Unstorable => f.write_str("the state contains functions or messages"),
        }
    }
}

impl std::error::Error for Malformed {}

/// The parts of the stored states of a version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Layout {
    pub(crate) version: u128,
    pub(crate) kinds: Vec<Kind>,
    /// The classes that act at the first event.
    pub(crate) firsts: Vec<String>,
    pub(crate) types: Types,
}

/// A kind of machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Kind {
    pub name: String,
    pub parts: Vec<Part>,
}

impl Kind {
    /// Returns the part with the index `number`.
    pub fn part(&self, number: usize) -> &Part {
        self.parts.get(number).expect("a plan names the parts of its layouts")
    }
}

/// A part of a machine's state: a variable, or a group of spawned machines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Part {
    pub name: String,
    pub aliases: Vec<String>,
    pub role: Role,
    /// The type of a variable.
    pub typed: Option<Typed>,
    /// The initial value, if it is a literal.
    pub initial: Option<Value>,
    pub carry: Option<Carry>,
}

/// The role of a part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    State,
    Argument,
    Constant,
    /// A group of spawned machines, with the indices of their kinds.
    Group(Vec<usize>),
}

/// A parsed type with its source text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Typed {
    pub ty: Ty,
    pub text: String,
}

impl Typed {
    fn parse(text: &str) -> Option<Self> {
        Some(Self { ty: Ty::parse(text)?, text: text.to_owned() })
    }
}

/// A `carry` declaration, which initialises a new part from a part of the old version's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Carry {
    /// The name of the old part.
    pub from: String,
    /// If the `carry` has a function, its index among all `carry` functions of the specification,
    /// and the type of its argument.
    pub function: Option<(usize, Typed)>,
}

impl Layout {
    /// Returns whether the type called `name` occurs in the type of a part or in a data type.
    pub(crate) fn mentions_type(&self, name: &str) -> bool {
        let parts = self.kinds.iter().flat_map(|kind| &kind.parts);
        let typed = parts.filter_map(|part| part.typed.as_ref()).map(|typed| &typed.ty);
        let arguments = self.types.data.values().flatten().map(|(_, ty)| ty);
        typed.chain(arguments).any(|ty| ty.mentions_type(name))
    }

    /// Returns the kind of the top-level machine, which runs at a location.
    pub(crate) fn root_kind(&self) -> &Kind {
        self.kinds.first().expect("a layout has a machine")
    }

    /// Returns the kind of machine with the index `number`.
    pub(crate) fn kind(&self, number: usize) -> &Kind {
        self.kinds.get(number).expect("the groups of a layout name its kinds")
    }

    /// Returns whether a machine has two parts that its stored bytes cannot distinguish, because
    /// they use the same class or combinator and have the same type.
    pub fn has_twins(&self) -> bool {
        self.kinds.iter().any(|kind| {
            let named = kind.parts.iter().filter(|part| part.role != Role::Constant);
            let mut seen = std::collections::BTreeSet::new();
            !named.into_iter().all(|part| {
                let class = part.name.split([' ', '(', '.']).next();
                seen.insert((class, part.typed.as_ref().map(|typed| &typed.text)))
            })
        })
    }

    /// Adds a line of the description, split into its keyword `word` and the `rest`. Returns `None`
    /// if the line is malformed.
    fn add_line(&mut self, word: &str, rest: &str) -> Option<()> {
        match word {
            "machine" => self.kinds.push(Kind { name: rest.to_owned(), parts: Vec::new() }),
            "data" => {
                let (name, constructors) = rest.split_once(" = ")?;
                let constructors = constructors.split(" | ").map(|constructor| {
                    let (name, ty) = constructor.split_once(" of ")?;
                    Some((name.to_owned(), Ty::parse(ty)?))
                });
                self.types.data.insert(name.to_owned(), constructors.collect::<Option<_>>()?);
            }
            "first" => self.firsts.push(rest.to_owned()),
            "also" => self.kinds.last_mut()?.parts.last_mut()?.aliases.push(rest.to_owned()),
            "from" => {
                let carries = self.kinds.iter().flat_map(|kind| &kind.parts);
                let number =
                    carries.filter_map(|part| part.carry.as_ref()?.function.as_ref()).count();
                let (from, function) = match rest.split_once(" : ") {
                    Some((from, ty)) => (from, Some((number, Typed::parse(ty)?))),
                    None => (rest, None),
                };
                let part = self.kinds.last_mut()?.parts.last_mut()?;
                part.carry = Some(Carry { from: from.to_owned(), function });
            }
            _ => self.kinds.last_mut()?.parts.push(Part::parse(word, rest)?),
        }
        Some(())
    }
}

impl Part {
    /// Parses a `state`, `argument`, `constant` or `group` line, split into its keyword `word` and
    /// the `rest`.
    fn parse(word: &str, rest: &str) -> Option<Self> {
        let (name, rest) = rest.split_once(" : ")?;
        let name = name.to_owned();
        let aliases = Vec::new();
        let role = match word {
            "state" => Role::State,
            "argument" => Role::Argument,
            "constant" => Role::Constant,
            "group" => {
                let kinds = rest.split(' ').map(|kind| kind.parse().ok());
                let role = Role::Group(kinds.collect::<Option<_>>()?);
                return Some(Self { name, aliases, role, typed: None, initial: None, carry: None });
            }
            _ => return None,
        };
        let (ty, initial) = match rest.split_once(" = ") {
            Some((ty, literal)) => (ty, Some(text::eval(literal, &|_| None).ok()?)),
            None => (rest, None),
        };
        Some(Self { name, aliases, role, typed: Some(Typed::parse(ty)?), initial, carry: None })
    }

    /// Returns whether the user-written `name` refers to this part. Parentheses and white space are
    /// ignored.
    pub fn is_called(&self, name: &str) -> bool {
        self.role != Role::Constant && self.names().any(|known| is_same_name(known, name))
    }

    /// Iterates over the part's name and its aliases.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        std::iter::once(&self.name).chain(&self.aliases).map(String::as_str)
    }

    /// Returns the indices of the machine kinds in this group, or nothing if the part is not a
    /// group.
    pub fn kinds(&self) -> &[usize] {
        if let Role::Group(kinds) = &self.role { kinds } else { &[] }
    }

    /// Iterates over the names of the parameters from which this constant is computed.
    pub fn parameters(&self) -> impl Iterator<Item = &str> {
        self.name.split(' ').skip(1)
    }

    /// Returns the part's type as text, or `Class` for a group.
    pub fn type_text(&self) -> &str {
        self.typed.as_ref().map_or("Class", |typed| &typed.text)
    }

    /// Formats the part as `name : type`, or as only its name for a group.
    pub fn declaration(&self) -> String {
        match &self.typed {
            Some(typed) => format!("{} : {}", self.name, typed.text),
            None => self.name.clone(),
        }
    }
}

/// Returns whether `name` has a `#` suffix, which means that the specification does not distinguish
/// this part from another.
pub(crate) fn is_ambiguous(name: &str) -> bool {
    name.contains(" #")
}

/// Returns whether two names differ at most in parentheses, commas and white space.
pub(crate) fn is_same_name(one: &str, other: &str) -> bool {
    name_words(one).eq(name_words(other))
}

fn name_words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|c: char| c.is_whitespace() || "(),".contains(c)).filter(|word| !word.is_empty())
}
