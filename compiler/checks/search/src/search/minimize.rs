//! Shortens runs.

#[cfg(test)]
mod tests;

/// Removes the choices that a run does not need to pass the test `does`, until no single choice can
/// be removed. `does` receives some of the choices in their order. If the test succeeds, it returns
/// the choices that were possible, because removing a choice can make later ones impossible.
///
/// Large parts are removed first, then smaller ones (A. Zeller and R. Hildebrandt, "Simplifying and
/// Isolating Failure-Inducing Input", IEEE TSE 28(2), 2002).
///
/// # Errors
/// Those of `does`.
pub fn shorten<C: Clone, E>(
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
