//! The messages of transfers, which members of different releases exchange.

use serde::Serialize;
use serde_json::{Value, json};

use super::{FetchResponse, Request};
use crate::storage::snapshot::{Cursor, Header};

/// The structure of a message as it is sent, with the names of its fields and variants.
fn sent(message: &impl Serialize) -> Value {
    rmp_serde::from_slice(&rmp_serde::to_vec_named(message).unwrap()).unwrap()
}

#[test]
fn fields_and_variants_have_their_released_names() {
    let cursor =
        Cursor::at_first_chunk(Header { position: 1, index: 2, nonce: 3, has_ledger: false });
    let named = json!({"head": {"position": 1, "index": 2, "nonce": 3}, "offset": 36});
    assert_eq!(sent(&Request::AssignCluster { cluster: 4 }), json!({"Enlist": {"cluster": 4}}));
    assert_eq!(
        sent(&Request::Fetch { after: 5, resume: Some(cursor) }),
        json!({"Fetch": {"after": 5, "resume": named}})
    );
    assert_eq!(sent(&FetchResponse::Batches { last: 6 }), json!({"Batches": {"last": 6}}));
    assert_eq!(sent(&FetchResponse::Snapshot(cursor)), json!({"Snapshot": named}));
}
