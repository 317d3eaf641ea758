//! What the compiler makes of the examples, compared with committed text.

use evc_tests::{Spec, ring};
use expect_test::expect_file;

#[test]
fn leader_ring_as_message_automata() {
    let spec = Spec::leader_ring();
    expect_file!["../goldens/leader-ring.ir"].assert_eq(&evc_driver::dump::ir(&spec.system));
}

#[test]
fn leader_ring_as_rust() {
    let spec = Spec::leader_ring();
    let rust = evc_codegen::generate(&spec.system, &spec.analysis.sources);
    let module = rust
        .expect("the example becomes Rust")
        .in_place(|usual| evc_driver::lower_keeping_functions(&spec.analysis, usual))
        .module();
    expect_file!["../codegen/leader-ring.rs"].assert_eq(&module);
}

#[test]
fn leader_ring_simulated() {
    let ran = ring::three(1).interpret(&Spec::leader_ring());
    expect_file!["../goldens/leader-ring-three-seed-1.jsonl"].assert_eq(&ran.trace.to_json_lines());
}
