//! The text form of systems and types.

use evc_ir::Ty;

use crate::kit::{UNOPTIMISED, lowered, shown};

#[test]
fn cases() {
    evc_corpus::check("tests/text", |case| shown(&lowered(case.text(), &UNOPTIMISED)));
}

#[test]
fn types_are_evml() {
    let pair = |a, b| Ty::Tuple([a, b].into());
    let function = |a: Ty, b: Ty| Ty::Function(a.into(), b.into());
    let sum = |a: Ty, b: Ty| Ty::Sum(a.into(), b.into());
    let cases = [
        (pair(pair(Ty::Int, Ty::Bool), Ty::Tok), "(Int * Bool) * Tok"),
        (pair(Ty::Int, pair(Ty::Bool, Ty::Tok)), "Int * (Bool * Tok)"),
        (Ty::List(pair(Ty::Int, Ty::Bool).into()), "(Int * Bool) List"),
        (Ty::Bag(Ty::List(Ty::Loc.into()).into()), "Loc List Bag"),
        (Ty::Map(Ty::Str.into(), pair(Ty::Real, Ty::Msg).into()), "(String, Real * Msg) Map"),
        (
            function(function(Ty::Int, Ty::Int), function(Ty::Int, Ty::Int)),
            "(Int -> Int) -> Int -> Int",
        ),
        (sum(sum(Ty::Int, Ty::Unit), sum(Ty::Str, Ty::Unit)), "(Int + Unit) + (String + Unit)"),
        (pair(sum(Ty::Int, Ty::Unit), Ty::Int), "(Int + Unit) * Int"),
        (Ty::Signed(pair(Ty::Int, Ty::Digest).into()), "(Int * Digest) Signed"),
        (Ty::List(Ty::Signed(Ty::Signed(Ty::Loc.into()).into()).into()), "Loc Signed Signed List"),
    ];
    for (ty, text) in cases {
        assert_eq!(ty.to_string(), text);
    }
    assert_eq!(Ty::product(vec![Ty::Int, pair(Ty::Bool, Ty::Tok)]).to_string(), "Int * Bool * Tok");
    assert_eq!(Ty::product(vec![Ty::Int]), Ty::Int);
}
