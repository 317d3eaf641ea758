//! Finds the locations that a message contains as values, for symmetry reduction.

use evc_interp::Message;
use evc_runtime::Value;
use evc_search::Mention;

/// Returns the locations in the body of `msg`, each with a hash of its position.
pub(crate) fn mentioned_locations(msg: &Message) -> Vec<Mention> {
    let mut found = Vec::new();
    collect_mentions(&msg.body, 0, &mut found);
    found
}

/// Appends the locations in `value`, whose position has the hash `place`. Two positions may get the
/// same hash, which only makes the search for an automorphism less exact.
fn collect_mentions(value: &Value, place: u64, found: &mut Vec<Mention>) {
    // Renaming locations can reorder a collection, so its elements share one position. A map has
    // one for keys and one for values.
    let places = match value {
        Value::Loc(loc) => return found.push(Mention { place, loc: *loc }),
        Value::List(_) | Value::Bag(_) => 1,
        Value::Map(_) => 2,
        _ => u64::MAX,
    };
    let mut index = 0;
    value.each_inside(&mut |part| {
        collect_mentions(part, place.wrapping_mul(31).wrapping_add(index % places + 1), found);
        index += 1;
    });
}
