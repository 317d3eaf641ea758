//! The description of stored states, which the compiler writes and data folders keep.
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
//! A name that ends in `#` and a number is ambiguous: the text does not tell this part from
//! another.

use std::any::type_name;
use std::fmt;

use super::ty::{Codec, Ty, Types};
use crate::rust_type::TypeNames;
use crate::text;
use crate::value::Value;

/// A description as text, with the codecs that its program has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Description {
    /// The lines.
    pub lines: Vec<String>,
    /// The codecs of the types that the lines name.
    pub codecs: Vec<Codec>,
}

impl Description {
    /// The description of a program, with the types that it has for type parameters.
    pub fn new(lines: &[impl AsRef<str>], codecs: &[Codec]) -> Self {
        let native = codecs.iter().filter(|codec| codec.rust != type_name::<Value>());
        let codecs: Vec<Codec> = native.cloned().collect();
        let typed =
            codecs.iter().map(|codec| format!("parameter {} = {}", codec.parameter, codec.label()));
        let lines = lines.iter().map(|line| line.as_ref().to_owned()).chain(typed).collect();
        Self { lines, codecs }
    }

    /// The names of the Rust types of its codecs.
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

    /// The layout that it describes.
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
                layout.add(word, rest).ok_or_else(malformed)?;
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

/// Why a description gives no layout.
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
    /// The part with a number.
    pub fn part(&self, number: usize) -> &Part {
        self.parts.get(number).expect("a plan names the parts of its layouts")
    }
}

/// A variable or a group of a machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Part {
    pub name: String,
    pub aliases: Vec<String>,
    pub role: Role,
    /// The type of a variable.
    pub typed: Option<Typed>,
    /// Its initial value, if that is a literal.
    pub initial: Option<Value>,
    pub carry: Option<Carry>,
}

/// The role of a part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    State,
    Argument,
    Constant,
    /// Spawned machines of these kinds.
    Group(Vec<usize>),
}

/// A type with its text.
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

/// A `carry`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Carry {
    /// The name of the old part.
    pub from: String,
    /// The number of its function among all `carry` functions of the specification, and the type of
    /// the argument.
    pub function: Option<(usize, Typed)>,
}

impl Layout {
    /// Whether a part or a data type contains the type with a name.
    pub(crate) fn mentions(&self, name: &str) -> bool {
        let parts = self.kinds.iter().flat_map(|kind| &kind.parts);
        let typed = parts.filter_map(|part| part.typed.as_ref()).map(|typed| &typed.ty);
        let arguments = self.types.data.values().flatten().map(|(_, ty)| ty);
        typed.chain(arguments).any(|ty| ty.mentions(name))
    }

    /// The machine of a location.
    pub(crate) fn root(&self) -> &Kind {
        self.kinds.first().expect("a layout has a machine")
    }

    /// The kind of machine with a number.
    pub(crate) fn kind(&self, number: usize) -> &Kind {
        self.kinds.get(number).expect("the groups of a layout name its kinds")
    }

    /// Whether the bytes alone could not tell two parts of a machine apart: they are uses of one
    /// class or one combinator, and have the same type.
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

    /// Adds a line that begins with `word`; `None` if it is malformed.
    fn add(&mut self, word: &str, rest: &str) -> Option<()> {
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

    /// Whether a user who writes `name` means this part. Parentheses and layout do not count.
    pub fn is_called(&self, name: &str) -> bool {
        self.role != Role::Constant && self.names().any(|known| is_same_name(known, name))
    }

    /// All its names.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        std::iter::once(&self.name).chain(&self.aliases).map(String::as_str)
    }

    /// The kinds of machines in a group.
    pub fn kinds(&self) -> &[usize] {
        if let Role::Group(kinds) = &self.role { kinds } else { &[] }
    }

    /// The parameters from which a constant is computed.
    pub fn parameters(&self) -> impl Iterator<Item = &str> {
        self.name.split(' ').skip(1)
    }

    /// Its type as text; `Class` for a group.
    pub fn type_text(&self) -> &str {
        self.typed.as_ref().map_or("Class", |typed| &typed.text)
    }

    /// Its name with its type.
    pub fn declaration(&self) -> String {
        match &self.typed {
            Some(typed) => format!("{} : {}", self.name, typed.text),
            None => self.name.clone(),
        }
    }
}

/// Whether the text does not tell the part with this name from another.
pub(crate) fn is_ambiguous(name: &str) -> bool {
    name.contains(" #")
}

/// Whether two names differ at most in parentheses and layout.
pub(crate) fn is_same_name(one: &str, other: &str) -> bool {
    words(one).eq(words(other))
}

fn words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|c: char| c.is_whitespace() || "(),".contains(c)).filter(|word| !word.is_empty())
}
