//! From the Rust of two versions to the messages about their differences.

use std::fs;
use std::process::Command;

use expect_test::expect;

use crate::{Crates, Listing, breaks, list};

/// The listing of the promised crate `api`. The text before a line `---` is the crate `inner`.
fn listing(text: &str, released: &Listing) -> Listing {
    listing_as("api", text, released)
}

/// The same for a crate of any name.
fn listing_as(name: &str, text: &str, released: &Listing) -> Listing {
    let folder = tempfile::tempdir().unwrap();
    let run = |program: &str, arguments: &str| {
        let mut command = Command::new(program);
        command.args(["--edition=2024", "--crate-type=lib", "--cap-lints=allow"]);
        command.args(arguments.split(' ')).current_dir(&folder).env("RUSTC_BOOTSTRAP", "1");
        let output = command.output().unwrap();
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    };
    let api = format!("api.rs --crate-name={name}");
    let json = "-Zunstable-options --output-format=json --document-hidden-items -o .";
    if let Some((inner, own)) = text.split_once("---\n") {
        fs::write(folder.path().join("inner.rs"), inner).unwrap();
        fs::write(folder.path().join("api.rs"), own).unwrap();
        run("rustc", "inner.rs --emit=metadata");
        run("rustdoc", &format!("inner.rs {json}"));
        run("rustdoc", &format!("{api} --extern=inner=libinner.rmeta {json}"));
    } else {
        fs::write(folder.path().join("api.rs"), text).unwrap();
        run("rustdoc", &format!("{api} {json}"));
    }
    let listing = list(&Crates::read(folder.path()).unwrap(), &[name], released).unwrap();
    assert_eq!(listing.to_string().parse::<Listing>().unwrap(), listing);
    listing
}

fn compare(released: &str, today: &str) -> String {
    let released = listing(released, &Listing::default());
    let found = breaks(&released, &listing(today, &released));
    found.iter().map(|message| format!("{message}\n")).collect()
}

#[test]
fn a_listing_has_one_fact_on_each_line() {
    let text = "
        pub mod shapes { pub enum Shape<T> { Dot, Line(T) } }
        pub use shapes::Shape;
        pub trait Draw { fn draw<'a>(&self, into: &'a mut String) -> &'a str; }
        impl<T: Copy> Shape<T> { pub const fn dot() -> Self { Self::Dot } }";
    expect![[r#"
        path api::Draw
        trait api::Draw
        dyn-compatible api::Draw
        trait-fn api::Draw::draw = fn(self: &Self, &'l1 mut String) -> &'l1 str
        required api::Draw::draw
        path api::Shape
        enum api::Shape = <T1> where T1: Sized
        exhaustive api::Shape
        variant api::Shape::Dot
        exhaustive api::Shape::Dot
        variant api::Shape::Line
        exhaustive api::Shape::Line = (..)
        field api::Shape::Line::0 = T1
        impl api::Shape<T1>: RefUnwindSafe where T1: RefUnwindSafe and T1: Sized
        impl api::Shape<T1>: Send where T1: Send and T1: Sized
        impl api::Shape<T1>: Sync where T1: Sized and T1: Sync
        impl api::Shape<T1>: Unpin where T1: Sized and T1: Unpin
        impl api::Shape<T1>: UnwindSafe where T1: Sized and T1: UnwindSafe
        fn api::Shape<T1>::dot = fn() -> api::Shape<T1> where T1: Copy and T1: Sized
        const-fn api::Shape<T1>::dot
        mod api::shapes
        path api::shapes::Shape = api::Shape
    "#]]
    .assert_eq(&listing(text, &Listing::default()).to_string());
}

#[test]
fn removed_and_moved_items_are_breaks() {
    let released = "
        pub fn removed() {}
        #[doc(hidden)] pub fn hidden() {}
        pub mod a { pub struct Moved; pub struct Twice; pub fn f(_: Twice) {} }
        pub use a::Twice;
        pub struct Gone { pub field: u8 }
        pub enum E { Kept, Lost(u8) }
        impl E { pub fn method(&self) {} }
        #[macro_export] macro_rules! m { () => {} }";
    let today = "
        pub mod a { pub struct Twice; pub fn f(_: Twice) {} }
        pub mod b { pub struct Moved; }
        pub enum E { Kept }
        impl E { fn method(&self) {} }";
    expect![[r#"
        `api::E::Lost` is gone or private. Restore it under this name
        `api::E::method` is gone or private. Restore it under this name
        `api::Gone` is gone. Restore it, or re-export it here if it has moved
        `api::Twice` is gone. Restore it, or re-export it here if it has moved
        `api::a::Moved` is gone. Restore it, or re-export it here if it has moved
        `api::hidden` is gone. Restore it, or re-export it here if it has moved
        `api::m!` is gone. Restore it, or re-export it here if it has moved
        `api::removed` is gone. Restore it, or re-export it here if it has moved
    "#]]
    .assert_eq(&compare(released, today));
}

#[test]
fn changed_signatures_and_further_bounds_are_breaks() {
    let released = "
        pub fn parameter(_: u8) {}
        pub fn bound<T: Clone>(_: T) {}
        pub fn sized<T: ?Sized>(_: &T) {}
        pub fn borrows<'a>(a: &'a str, _: &str) -> &'a str { a }
        pub const fn constant() {}
        pub struct S { pub field: std::fmt::Error }";
    let today = "
        pub fn parameter(_: u16) {}
        pub fn bound<T: Clone + Send>(_: T) {}
        pub fn sized<T>(_: &T) {}
        pub fn borrows<'a>(a: &'a str, _: &'a str) -> &'a str { a }
        pub fn constant() {}
        pub struct S { pub field: std::io::ErrorKind }";
    expect![[r#"
        `api::S::field` has changed. Restore it, and give the new form another name
          released: fmt::Error
          today:    io::ErrorKind
        `api::borrows` has changed. Restore it, and give the new form another name
          released: fn(&'l1 str, &str) -> &'l1 str
          today:    fn(&'l1 str, &'l1 str) -> &'l1 str
        `api::bound` has changed. Restore it, and give the new form another name
          released: <T1> fn(T1) where T1: Clone and T1: Sized
          today:    <T1> fn(T1) where T1: Clone and T1: Send and T1: Sized
        `api::constant` is no longer a `const fn`. Make it one again
        `api::parameter` has changed. Restore it, and give the new form another name
          released: fn(u8)
          today:    fn(u16)
        `api::sized` has changed. Restore it, and give the new form another name
          released: <T1> fn(&T1)
          today:    <T1> fn(&T1) where T1: Sized
    "#]]
    .assert_eq(&compare(released, today));
}

#[test]
fn exhaustive_types_are_frozen() {
    let released = "
        pub enum Grows { A { x: u8 }, B(u8), C }
        pub enum Marked { A }
        pub struct Field { pub x: u8 }
        pub struct FirstPrivate { pub x: u8 }
        pub struct NowPrivate { pub x: u8, y: u8 }";
    let today = "
        pub enum Grows { A { x: u8, y: u8 }, B(u8, u8), C {}, D }
        #[non_exhaustive] pub enum Marked { A }
        pub struct Field { pub x: u8, #[doc(hidden)] pub y: u8 }
        pub struct FirstPrivate { pub x: u8, y: u8 }
        pub struct NowPrivate { x: u8, y: u8 }";
    expect![[r#"
        `api::FirstPrivate` has become non-exhaustive or has a private field, which breaks literals and full patterns. Undo that, and put what is new into a new type
        `api::Grows::C` has changed. Restore it, and give the new form another name
          released: (no parameters or bounds)
          today:    {..}
        `api::Marked` has become non-exhaustive or has a private field, which breaks literals and full patterns. Undo that, and put what is new into a new type
        `api::NowPrivate::x` is gone or private. Restore it under this name
        `api::Field` has the new field `y`, which breaks literals and full patterns. Put the field into a new type
        `api::Grows::A` has the new field `y`, which breaks literals and full patterns. Put the field into a new type
        `api::Grows::B` has the new field `1`, which breaks literals and full patterns. Put the field into a new type
        `api::Grows` has the new variant `D`, which breaks a full `match`. Use a released variant, or a new type
    "#]].assert_eq(&compare(released, today));
}

#[test]
fn traits_keep_their_implementations_valid() {
    let released = "
        pub trait Grows { fn provided(&self) {} }
        pub trait Super {}
        pub trait Loosened { fn f<T: Clone>(_: T); }";
    let today = "
        pub trait Grows { fn provided(&self); fn new(&self); fn generic<T>(&self) {} }
        pub trait Super: Send {}
        pub trait Loosened { fn f<T>(_: T); }";
    expect![[r#"
        `dyn api::Grows` is no longer a type. Give the trait's new items `where Self: Sized`
        `api::Loosened::f` has changed. Restore it, and give the new form another name
          released: <T1> fn(T1) where T1: Clone and T1: Sized
          today:    <T1> fn(T1) where T1: Sized
        `api::Super` has changed. Restore it, and give the new form another name
          released: (no parameters or bounds)
          today:    Send
        `api::Grows` requires `new`, which breaks its implementations. Give it a default
        `api::Grows` requires `provided`, which breaks its implementations. Give it a default
    "#]]
    .assert_eq(&compare(released, today));
}

#[test]
fn lost_implementations_are_breaks() {
    let released = "
        #[derive(Clone)] pub struct S(u8);
        pub trait T {}
        impl T for u8 {}
        impl<X: T> T for Vec<X> {}";
    let today = "
        pub struct S(Box<dyn Fn()>);
        pub trait T {}
        impl<X: T + Ord> T for Vec<X> {}";
    expect![[r#"
        `Vec<T1>: api::T` has changed. Restore it, and give the new form another name
          released: where T1: Sized and T1: api::T
          today:    where T1: Ord and T1: Sized and T1: api::T
        `api::S: Clone` no longer holds. Restore the implementation; for an auto trait such as `Send`, change the field that lacks it
        `api::S: RefUnwindSafe` no longer holds. Restore the implementation; for an auto trait such as `Send`, change the field that lacks it
        `api::S: Send` no longer holds. Restore the implementation; for an auto trait such as `Send`, change the field that lacks it
        `api::S: Sync` no longer holds. Restore the implementation; for an auto trait such as `Send`, change the field that lacks it
        `api::S: UnwindSafe` no longer holds. Restore the implementation; for an auto trait such as `Send`, change the field that lacks it
        `u8: api::T` no longer holds. Restore the implementation; for an auto trait such as `Send`, change the field that lacks it
    "#]].assert_eq(&compare(released, today));
}

#[test]
fn only_exposed_types_of_inner_crates_count() {
    let version = |more: &str| {
        format!(
            "mod private {{
                pub enum Exported {{ A, {more} }}
                pub enum Unnameable {{ A, {more} }}
                pub struct Returned {{ pub field: Unnameable }}
            }}
            pub use private::{{Exported, Returned}};
            pub mod module {{ pub enum InModule {{ A, {more} }} }}
            pub enum Target {{ A, {more} }}
            pub enum Unexposed {{ A, {more} }}
            ---
            pub use inner::{{Exported, module}};
            pub fn f() -> Option<inner::Returned> {{ None }}
            pub struct S(inner::Unexposed, inner::Target);
            impl std::ops::Deref for S {{
                type Target = inner::Target;
                fn deref(&self) -> &inner::Target {{ &self.1 }}
            }}"
        )
    };
    expect![[r#"
        `api::Exported` has the new variant `B`, which breaks a full `match`. Use a released variant, or a new type
        `api::module::InModule` has the new variant `B`, which breaks a full `match`. Use a released variant, or a new type
        `inner::Target` has the new variant `B`, which breaks a full `match`. Use a released variant, or a new type
        `inner::Unnameable` has the new variant `B`, which breaks a full `match`. Use a released variant, or a new type
    "#]].assert_eq(&compare(&version(""), &version("B")));
}

#[test]
fn compatible_changes_are_no_breaks() {
    let released = "
        pub mod before { pub struct Inner; }
        ---
        mod old { pub struct Moved { secret: u8 } }
        pub mod deep { pub use crate::old::Moved; }
        impl deep::Moved {
            pub fn renamed<'a, T: Clone + Send>(&self, a: &'a T) -> (Self, &'a T) { loop {} }
            fn private() {}
        }
        pub fn inner(_: inner::before::Inner) {}
        #[non_exhaustive] pub enum Open { A }
        pub trait Trait { fn required(&self); }";
    let today = "
        pub mod after { pub struct Inner; }
        ---
        mod new { pub struct Moved { pub added: u8, other: u16 } }
        #[doc(hidden)] pub mod deep { pub use crate::new::*; }
        pub use new::Moved;
        impl Moved {
            pub const fn renamed<'b, U>(&self, b: &'b U) -> (Moved, &'b U) where U: Clone { loop {} }
        }
        pub fn inner(_: inner::after::Inner) {}
        #[non_exhaustive] #[derive(Clone)] pub enum Open { A, B }
        pub trait Trait { fn required(&self) {} fn provided(&self) {} }
        pub trait New { fn required(&self); }";
    assert_eq!(compare(released, today), "");
}

#[test]
fn a_removed_feature_is_a_break() {
    let released = "feature api/old\nfeature api/tls\n".parse().unwrap();
    let today = "feature api/new\nfeature api/tls\n".parse().unwrap();
    expect!["the feature `api/old` is gone. Keep it, even without effect"]
        .assert_eq(&breaks(&released, &today).join("\n"));
}

#[test]
fn a_damaged_listing_is_refused() {
    assert_eq!("".parse::<Listing>().unwrap_err(), "the listing is empty");
    assert_eq!("fun f".parse::<Listing>().unwrap_err(), "`fun f` is not a line of a listing");
}

#[test]
fn a_generated_module_may_give_a_type_an_alias() {
    let released = "pub struct Log<C> { pub entries: Vec<((i64, i64), C)> }";
    let released = listing_as("generated", released, &Listing::default());
    let breaks_with = |ballot: &str| {
        let today = format!(
            "pub type Ballot = {ballot};
             pub type Entry<Cmd = u8> = (Ballot, Cmd);
             pub type Entries<Op = u8> = Vec<Entry<Op>>;
             pub struct Log<C> {{ pub entries: Entries<C> }}"
        );
        breaks(&released, &listing_as("generated", &today, &released)).len()
    };
    assert_eq!(breaks_with("(i64, i64)"), 0);
    assert_eq!(breaks_with("(i64, bool)"), 1);
}
