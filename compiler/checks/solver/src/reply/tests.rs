use super::{Reply, SExpr, Satisfiability};

fn reply(text: &str) -> Reply {
    Reply(text.to_owned())
}

#[test]
fn a_core_is_one_list_of_the_names_of_the_query() {
    let core = |text| reply(text).core("premise", |number| number < 3).ok();
    assert_eq!(core("()\n"), Some([].into()));
    assert_eq!(core("(\npremise2\npremise0\n)\n"), Some([0, 2].into()));
    for text in [
        "",
        "unsupported",
        "premise1",
        "(premise3)",
        "(premise1 other)",
        "((premise1))",
        "(premise1",
        "premise1)",
        "(premise1))",
        "() (premise1)",
        "(error \"premise1\")",
    ] {
        assert_eq!(core(text), None, "{text}");
    }
}

#[test]
fn each_term_has_one_value() {
    let values = reply("((a 1)\n ((f |x )|) \"(\"\"\"))").values(2).unwrap();
    assert_eq!(values, ["1", "\"(\"\"\""].map(|text| SExpr::Atom(text.to_owned())));
    let deep = format!("((a 1) (b {}{}))", "(".repeat(100_000), ")".repeat(100_000));
    for text in ["", "()", "((a 1))", "((a 1) (b))", "((a 1) b)", "((a 1) (b 2) (c 3))", &deep] {
        assert!(reply(text).values(2).is_err(), "{text}");
    }
}

#[test]
fn nothing_stands_beside_a_reply() {
    assert_eq!(reply("unsat\n").satisfiability().unwrap(), Satisfiability::Unsat);
    assert_eq!(reply("(:rlimit 12)\n").work().unwrap(), 12);
    assert!(reply("(error \"no model (yet)\")\n").is_error());
    for text in ["unsupported\nunsat\n", "unsat\nsat\n", "12", "(:rlimit 1) 2", "(error \"\") x"] {
        let reply = reply(text);
        assert!(reply.satisfiability().is_err() && reply.work().is_err(), "{text}");
        assert!(reply.nothing().is_err() && !reply.is_error(), "{text}");
    }
}
