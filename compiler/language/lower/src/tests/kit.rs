//! Helpers for tests.

use evc_base::{Diagnostic, SourceMap};
use evc_hir::Hir;
use evc_ir::System;
use expect_test::Expect;

use crate::budget::{Budget, PARTS_MAX};
use crate::{Lowering, Passes};

const HEAD: &str = "
parameter c : Loc
parameter ls : Loc Bag
parameter p : Int
parameter f : Int -> Int
parameter q : Int * Bool
input a : Int
input b : Int * Bool
internal m : Unit
output ou : Int
";

/// A specification without errors, after some declarations.
pub fn analysed(text: &str) -> Hir {
    let text = format!("{HEAD}{text}");
    let mut sources = SourceMap::new();
    let file = sources.add("test.evml", &*text);
    let (program, findings) = evc_syntax::parse(file, &text);
    assert!(findings.is_empty(), "{findings:#?}");
    let (hir, findings) = evc_sema::analyse(&program);
    assert!(!findings.iter().any(Diagnostic::is_error), "{findings:#?}");
    hir
}

/// Lowers a specification.
pub fn try_lower(text: &str) -> Result<System, Vec<Diagnostic>> {
    crate::lower(&analysed(text), "test.evml")
}

/// The number of parts to which a specification unfolds.
pub fn parts(text: &str, passes: &Passes) -> u32 {
    let hir = analysed(text);
    let main = hir.main.as_ref().expect("there is a main class");
    let mut lowering = Lowering::new(&hir, main.span, passes, &[], Budget::new(PARTS_MAX, 100));
    lowering.build_root_machine(main).unwrap_or_else(|_| panic!("{:#?}", lowering.diagnostics));
    lowering.budget.used()
}

/// Compares the functions and machines of a specification.
pub fn check_ir(text: &str, expected: &Expect) {
    let system = try_lower(text).unwrap_or_else(|findings| panic!("{findings:#?}"));
    check_system(&system, expected);
}

/// Compares the functions and machines of a system.
pub fn check_system(system: &System, expected: &Expect) {
    let printed = evc_ir::text::print_system(system);
    let start =
        ["\nfunction ", "\nmachine "].into_iter().filter_map(|word| printed.find(word)).min();
    expected.assert_eq(start.map_or("", |start| &printed[start + 1..]));
}

/// Compares the reported diagnostics.
pub fn check_refused(text: &str, expected: &Expect) {
    let findings = try_lower(text).expect_err("this is not compiled yet");
    let texts: Vec<_> = findings.iter().map(|finding| format!("{}\n", finding.message)).collect();
    expected.assert_eq(&texts.concat());
}
