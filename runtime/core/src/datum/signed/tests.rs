use std::cmp::Ordering;

use super::*;
use crate::canonical::each_signed;
use crate::loc::Loc;
use crate::signed::{HASH_BYTES, SALT_BYTES};

fn decoded<T: Datum>(bytes: &[u8]) -> Result<(T, bool), WireError> {
    let mut reader = Reader::new(bytes);
    let datum = T::decode(&mut reader)?;
    let has_signed = reader.has_signed();
    reader.finish().map(|()| (datum, has_signed))
}

fn encoded(datum: &impl Datum) -> Vec<u8> {
    let mut out = Vec::new();
    datum.encode(&mut out);
    out
}

#[test]
fn a_proof_is_shared_and_no_part_of_equality() {
    let p = Loc::new("p");
    let q = Loc::new("q");
    let signed = Signed::new(p, (5_i64, true));
    let clone = signed.clone();
    let value = signed.to_value();
    value_of(&value).prove([7; SIGNATURE_BYTES]);
    assert_eq!(clone.proof(), Some([7; SIGNATURE_BYTES].into()));
    let back = Signed::<(i64, bool)>::from_value(&value).expect("it has this type");
    assert_eq!(back.proof(), Some([7; SIGNATURE_BYTES].into()));
    let other = Signed::new(p, (5_i64, true));
    assert_eq!((&other, other.proof()), (&signed, None));
    assert_eq!(other.cmp(&signed), Ordering::Equal);
    assert!(Signed::new(p, 9) < Signed::new(q, 1) && Signed::new(p, 1) < Signed::new(p, 2));
    assert_eq!(Signed::<i64>::from_value(&value), None);
}

fn value_of(value: &Value) -> &Signed<Value> {
    let Value::Signed(signed) = value else { panic!("{value} is not signed") };
    signed
}

#[test]
fn bytes_contain_the_proof() {
    let signed = Signed::new(Loc::new("p"), 5_i64);
    assert_eq!(encoded(&signed), [1, b'p', 10, 0]);
    signed.prove([7; SIGNATURE_BYTES]);
    let bytes = encoded(&signed);
    assert_eq!(bytes, [&[1, b'p', 10, 1][..], &[7; SIGNATURE_BYTES]].concat());
    let (back, has_signed) = decoded::<Signed<i64>>(&bytes).expect("it was written so");
    assert_eq!((&back, back.proof(), has_signed), (&signed, signed.proof(), true));
    for end in 0..bytes.len() {
        assert_eq!(decoded::<Signed<i64>>(&bytes[..end]), Err(WireError::Truncated));
    }
    // The same in a value of unknown type.
    let (back, has_signed) = decoded::<Value>(&encoded(&signed.to_value())).expect("the same");
    assert_eq!((value_of(&back).proof(), has_signed), (signed.proof(), true));
    assert_eq!(decoded::<i64>(&[10]), Ok((5, false)));
}

#[test]
fn each_signed_value_is_visited_once() {
    let p = Loc::new("p");
    let q = Loc::new("q");
    let inner = Signed::new(p, 5_i64);
    let outer = Signed::new(q, (inner.clone(), 6_i64));
    let datum = (vec![outer.clone()], inner.clone());
    let mut seen = Vec::new();
    let mut see = |signed: &Signed<()>, content: &Digest| {
        seen.push((*signed.signer(), content.clone()));
    };
    each_signed(&datum.to_value(), &mut see);
    datum.each_signed(&mut see);
    let of_inner = Digest::of(inner.content());
    let of_outer = Digest::of(outer.content());
    let expected = [(p, of_inner.clone()), (q, of_outer), (p, of_inner)];
    assert_eq!(seen, [expected.clone(), expected].concat());
    // What it signs does not depend on other signatures.
    let before = Digest::of(outer.content());
    inner.prove([7; SIGNATURE_BYTES]);
    assert_eq!(Digest::of(outer.content()), before);
}

#[test]
fn a_signature_can_be_for_several_values() {
    let signed = Signed::new(Loc::new("p"), 5_i64);
    let place = Place { salt: [8; SALT_BYTES], beside: vec![[9; HASH_BYTES], [1; HASH_BYTES]] };
    signed.prove(Proof { signature: [7; SIGNATURE_BYTES], place: Some(Arc::new(place)) });
    let bytes = encoded(&signed);
    let hashes = [[9; HASH_BYTES], [1; HASH_BYTES]].concat();
    let parts = [&[1, b'p', 10, 2][..], &[7; SIGNATURE_BYTES], &[8; SALT_BYTES], &[2], &hashes];
    assert_eq!(bytes, parts.concat());
    let (back, _) = decoded::<Signed<i64>>(&bytes).expect("it was written so");
    assert_eq!(back.proof(), signed.proof());
    for end in 0..bytes.len() {
        assert_eq!(decoded::<Signed<i64>>(&bytes[..end]), Err(WireError::Truncated));
    }
    assert_eq!(decoded::<Signed<i64>>(&[1, b'p', 10, 3]), Err(WireError::UnknownVariant(3)));
}
