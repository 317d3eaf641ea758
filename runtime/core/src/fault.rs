//! Run-time errors (`Fault`), which occur when a partial operation has no result.
//!
//! A run-time error ends the step in which it occurs: the message is consumed, the state does not
//! change, nothing is sent, and the error is reported with its location in the specification.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::Deref;
use std::sync::{Mutex, PoisonError};

/// A source location in a specification: file, line and column, counted from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Site {
    /// The specification's file name.
    pub file: &'static str,
    /// Line, from 1.
    pub line: u32,
    /// Column in characters, from 1.
    pub column: u32,
}

impl Site {
    /// A placeholder for a source location that the caller fills in.
    pub const UNKNOWN: Self = Self::new("", 0, 0);

    /// Creates a source location whose file name is known at compile time.
    pub const fn new(file: &'static str, line: u32, column: u32) -> Self {
        Self { file, line, column }
    }

    /// Creates a source location whose file name is only known at run time. The name is interned
    /// for the life of the program.
    pub fn of(file: &str, line: u32, column: u32) -> Self {
        static FILES: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
        let mut files = FILES.lock().unwrap_or_else(PoisonError::into_inner);
        let known = files.get(file).copied().unwrap_or_else(|| {
            let kept: &'static str = Box::leak(file.into());
            files.insert(kept);
            kept
        });
        Self::new(known, line, column)
    }
}

impl fmt::Display for Site {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}", self.file, self.line, self.column)
    }
}

/// The kind of a run-time error.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum FaultKind {
    /// An integer operation whose result does not fit in 64 bits.
    Overflow,
    /// A division by zero.
    DivisionByZero,
    /// A message sent with a negative delay, in milliseconds.
    NegativeDelay(i64),
    /// A call of the library function `fault`, with its message.
    Raised(String),
    /// A selector `get_C` was applied to a value of another constructor. Contains the selector's
    /// name.
    WrongConstructor(String),
    /// An unfinished part of the specification, `any(e)`, which has a type but no value.
    Hole,
    /// A constant that has a type but no value was evaluated. Contains the constant's name.
    NoValue(String),
    /// A recursion that is too deep, or has too many tail calls in a row.
    TooDeep,
    /// A range of more than [`RANGE_MAX`](crate::list::RANGE_MAX) integers.
    RangeTooLong,
    /// A parameter's function returned a value that is not of its declared type.
    IllTyped,
}

impl fmt::Display for FaultKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Overflow => f.write_str("integer overflow"),
            Self::DivisionByZero => f.write_str("division by zero"),
            Self::NegativeDelay(ms) => write!(f, "negative delay of {ms} ms"),
            Self::Raised(text) => f.write_str(text),
            Self::WrongConstructor(name) => {
                write!(f, "`{name}` of a value that another constructor built")
            }
            Self::Hole => f.write_str("a hole has no value"),
            Self::NoValue(name) => write!(f, "the constant `{name}` has no value"),
            Self::TooDeep => f.write_str("the recursion is too deep"),
            Self::RangeTooLong => f.write_str("the range of `from-upto` is too long"),
            Self::IllTyped => f.write_str("a parameter's value is not of its declared type"),
        }
    }
}

/// A run-time error with its source location. It is boxed to the size of one pointer, because every
/// step returns a `Result` with this error type.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Fault(Box<Details>);

/// The kind and the source location of a run-time error.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Details {
    /// The kind of the error.
    pub kind: FaultKind,
    /// The location of the error in the specification.
    pub site: Site,
}

impl Deref for Fault {
    type Target = Details;

    fn deref(&self) -> &Details {
        &self.0
    }
}

impl fmt::Debug for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Fault {
    /// Creates a run-time error of the given `kind` at `site`.
    // The location is passed on as separate arguments. Otherwise callers would write it to memory
    // before they know whether there is an error.
    #[inline(always)]
    pub fn new(kind: FaultKind, site: Site) -> Self {
        Self::allocate(kind, site.file, site.line, site.column)
    }

    /// Allocates the error. This is the cold part of `new`.
    #[cold]
    #[inline(never)]
    fn allocate(kind: FaultKind, file: &'static str, line: u32, column: u32) -> Self {
        let site = Site { file, line, column };
        Self(Box::new(Details { kind, site }))
    }

    /// Sets the source location of the error to `site`, unless it already has a location.
    #[must_use]
    #[inline(always)]
    pub fn at(self, site: Site) -> Self {
        self.with_default_site(site.file, site.line, site.column)
    }

    /// Sets the source location if it is unknown. This is the cold part of `at`.
    #[cold]
    #[inline(never)]
    fn with_default_site(mut self, file: &'static str, line: u32, column: u32) -> Self {
        if self.site == Site::UNKNOWN {
            self.0.site = Site { file, line, column };
        }
        self
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.site == Site::UNKNOWN {
            self.kind.fmt(f)
        } else {
            write!(f, "{}: {}", self.site, self.kind)
        }
    }
}

impl std::error::Error for Fault {}

/// Fails with a run-time error of the given `kind` at `site`. It can replace an expression of any
/// type.
///
/// # Errors
/// Always.
pub fn raise<T>(kind: FaultKind, site: Site) -> Result<T, Fault> {
    Err(Fault::new(kind, site))
}

/// Fails with the specification's own error message `text` at `site`, as the library function
/// `fault` does.
///
/// # Errors
/// Always.
pub fn raised<T>(text: impl Into<String>, site: Site) -> Result<T, Fault> {
    raise(FaultKind::Raised(text.into()), site)
}

/// Runs `code` and returns its result. This works as a `try` block: a `?` in `code` leaves only the
/// closure.
///
/// # Errors
/// If `code` fails.
pub fn attempt<T>(code: impl FnOnce() -> Result<T, Fault>) -> Result<T, Fault> {
    code()
}
