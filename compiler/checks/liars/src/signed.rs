//! The signed parts of values.

use evc_runtime::{Loc, Value};

/// The parts of a value that honest nodes have signed. Signed values nested in such a part are left
/// out unless `is_deep`.
pub fn signatures(value: &Value, liars: &[Loc], is_deep: bool) -> Vec<Value> {
    let mut found = Vec::new();
    let mut left = vec![value.clone()];
    while let Some(value) = left.pop() {
        let is_honest = matches!(&value, Value::Signed(own) if !liars.contains(own.signer()));
        if !is_honest || is_deep {
            value.each_inside(&mut |part| left.push(part.clone()));
        }
        if is_honest {
            found.push(value);
        }
    }
    found
}
