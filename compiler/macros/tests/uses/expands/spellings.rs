//! These spellings depend on spaces, on includes, or on what another macro inserts.

use evc_runtime::{Effects, Fault, Fixed, Loc, Process};

mod signs {
    evc_macros::event_class! {
        specification signs
        include "tests/uses/echo.evml"
        parameter client : Loc
        input go : Int
        output told : Int List
        type state = Int
        ///) The documentation may begin with a bracket.
        process Last = fn slf => -1
          on go slf n (last : state) =
            let set = fst (7, [~1.5; 1.5E0]) in
            (n, {told::send client ([last; n-1; n -2; n * -3;-4; ~9223372036854775808] ++ [ set ])});;
        main Last || ((fn slf => fn n => {told::send client [n]}) o echo_Echo::state)
    }
}

/// Returns the lists that a process tells at a message.
fn told(message: signs::Msg) -> Result<Vec<signs::Msg>, Fault> {
    let client = Loc::new("c");
    let process = signs::at(&Fixed::new(signs::Params { client }), Loc::new("n"))?;
    let mut effects = Effects::new();
    process.expect("it runs everywhere").step(message, &mut effects)?;
    Ok(effects.drain().map(|send| send.msg).collect())
}

#[test]
fn signs_and_included_states_mean_what_they_do_in_a_file() -> Result<(), Fault> {
    use signs::Msg::{Go, Say, Told};

    assert!(told(Go(10))?.contains(&Told(vec![-1, 9, 8, -30, -4, i64::MIN, 7])));
    assert_eq!(told(Say(5))?, [Told(vec![5])]);
    Ok(())
}

macro_rules! constant {
    ($record:expr, $number:literal, $text:literal) => {
        evc_macros::event_class! {
            specification inserted
            input go : {x : Int}
            output told : Int * Tok
            #[doc = $text]
            let tell slf m = {told::send slf ($record.x * $number, tok!($text))};;
            main tell o go::base
        }
    };
}

mod inserted {
    constant!(m, -2, "a");
}

#[test]
fn another_macro_may_insert_expressions_and_literals() -> Result<(), Fault> {
    let process = inserted::at(&Fixed::new(inserted::Params {}), Loc::new("n"))?;
    let mut effects = Effects::new();
    let message = inserted::Msg::Go(inserted::Go { x: 4 });
    process.expect("it runs everywhere").step(message, &mut effects)?;
    assert!(matches!(&effects.sends(), [send] if matches!(send.msg, inserted::Msg::Told(-8, _))));
    Ok(())
}
