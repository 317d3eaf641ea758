//! Shortens runs.

#[cfg(test)]
mod tests;

/// Shrinks a run by delta debugging: removes choices as long as the run passes the test `does`,
/// until no single choice can be removed. `does` receives a subsequence of `choices`. If the test
/// passes, `does` returns the choices that could be taken, because removing a choice can make later
/// choices impossible.
///
/// Large parts are removed first, then smaller ones (A. Zeller and R. Hildebrandt, "Simplifying and
/// Isolating Failure-Inducing Input", IEEE TSE 28(2), 2002).
///
/// # Errors
/// Any error that `does` returns.
pub fn shorten_run<C: Clone, E>(
    choices: Vec<C>,
    mut does: impl FnMut(&[C]) -> Result<Option<Vec<C>>, E>,
) -> Result<Vec<C>, E> {
    let mut left = choices;
    let mut size = left.len().div_ceil(2);
    while size > 0 {
        // Start from the end, so that the choices that depend on a part are tried before it.
        let mut end = left.len();
        let before = left.len();
        while end > 0 {
            let start = end.saturating_sub(size);
            let mut fewer = left.clone();
            fewer.drain(start..end);
            if let Some(made) = does(&fewer)? {
                left = made;
            }
            end = start.min(left.len());
        }
        // A choice can now be removed if only removed choices depended on it.
        let is_done = size == 1 && left.len() == before;
        size = if is_done { 0 } else { (size / 2).max(1) };
    }
    Ok(left)
}
