//! Checked arithmetic for generated code: a result that does not fit into 64 bits is a run-time
//! error.
//!
//! Everything is inlined, so that a step pays only for the check, not for constructing the source
//! location.

use crate::fault::{Fault, FaultKind, Site};

/// Creates an overflow error. The source location is passed as separate arguments, so that callers
/// build no `Site` unless the error occurs.
#[cold]
#[inline(never)]
fn overflow_error(file: &'static str, line: u32, column: u32) -> Fault {
    Fault::new(FaultKind::Overflow, Site::new(file, line, column))
}

/// Unwraps the `result` of a checked operation, or returns an overflow error at `site`.
#[inline(always)]
fn check_overflow(result: Option<i64>, site: Site) -> Result<i64, Fault> {
    match result {
        Some(number) => Ok(number),
        None => Err(overflow_error(site.file, site.line, site.column)),
    }
}

/// Computes `a + b`, and checks for overflow.
///
/// # Errors
/// [`FaultKind::Overflow`] at `site`.
#[inline]
pub fn add(a: i64, b: i64, site: Site) -> Result<i64, Fault> {
    check_overflow(a.checked_add(b), site)
}

/// Computes `a - b`, and checks for overflow.
///
/// # Errors
/// [`FaultKind::Overflow`] at `site`.
#[inline]
pub fn subtract(a: i64, b: i64, site: Site) -> Result<i64, Fault> {
    check_overflow(a.checked_sub(b), site)
}

/// Computes `a * b`, and checks for overflow.
///
/// # Errors
/// [`FaultKind::Overflow`] at `site`.
#[inline]
pub fn multiply(a: i64, b: i64, site: Site) -> Result<i64, Fault> {
    check_overflow(a.checked_mul(b), site)
}

/// Computes `a / b`, truncated toward zero.
///
/// # Errors
/// [`FaultKind::DivisionByZero`] or [`FaultKind::Overflow`] at `site`.
#[inline]
pub fn divide(a: i64, b: i64, site: Site) -> Result<i64, Fault> {
    if b == 0 {
        return Err(Fault::new(FaultKind::DivisionByZero, site));
    }
    check_overflow(a.checked_div(b), site)
}

/// Computes the negation of `a` (`~ a` in evml), and checks for overflow.
///
/// # Errors
/// [`FaultKind::Overflow`] at `site`.
#[inline]
pub fn negate(a: i64, site: Site) -> Result<i64, Fault> {
    check_overflow(a.checked_neg(), site)
}

/// Checks that the delay `a`, in milliseconds, is not negative, and returns it as an unsigned
/// number.
///
/// # Errors
/// [`FaultKind::NegativeDelay`] at `site`.
#[inline]
pub fn delay(a: i64, site: Site) -> Result<u64, Fault> {
    if a < 0 { Err(Fault::new(FaultKind::NegativeDelay(a), site)) } else { Ok(a as u64) }
}
