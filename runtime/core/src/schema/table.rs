//! Defines the schema of a specification's messages.

use crate::datum::Datum;
use crate::header::Header;
use crate::schema::{SchemaError, sections};
use crate::value::Value;

/// Declares the schema of a specification's messages: a struct with the header of each message, the
/// struct's constructor, and its [`Schema`](crate::Schema). Generated code uses it to describe its
/// messages, one per line:
///
/// ```
/// use evc_runtime::{Header, Schema, Value};
///
/// #[derive(Clone, Debug, PartialEq)]
/// enum Msg {
///     Boot,
///     Play,
///     Ping(i64, bool),
/// }
///
/// evc_runtime::schema! {
///     /// What the messages look like from outside.
///     struct Messages of Msg;
///     // number on the wire, field for the header, header, type of the body, variant and parts
///     0 play ["play"] "Unit" => Play,
///     1 ping ["game", "ping"] "Int * Bool" => Ping(a, b),
/// }
///
/// let messages = Messages::new();
/// let body = Value::tuple([Value::Int(7), Value::Bool(true)]);
/// let msg = messages.message(&Header::new(["game", "ping"]), &body);
/// assert_eq!(msg, Ok(Msg::Ping(7, true)));
/// ```
///
/// A specification with type parameters lists them after both names: `struct Messages<Cmd> of Msg`.
///
/// After the message type, `foreign` and `signed` name the variants for undeclared and for signed
/// messages, and `actions(Vote, Tick)` names the variants for actions, which processes take by
/// themselves. `ranges(Tick)` names the actions whose wait is random. `inputs(play, ping)` names
/// the fields of the messages that clients may send, and `naturals(ping "Nat * Bool")` lists the
/// declared types that contain a `Nat`. Each clause is optional.
///
/// If headers depend on parameters, `with params: Params` follows. Expressions can then replace
/// literal headers. The constructor takes the parameters, and reports duplicate headers and headers
/// without a value. `as` gives the name in the specification if it differs from the Rust name:
///
/// ```
/// use evc_runtime::{Fixed, Header, Schema, Tok};
///
/// #[derive(Clone, Debug, PartialEq)]
/// enum Msg {
///     Boot,
///     Play,
///     GoOn(i64),
/// }
///
/// struct Params {
///     header: Vec<Tok>,
/// }
///
/// evc_runtime::schema! {
///     /// What the messages look like from outside.
///     struct Messages of Msg with params: Params;
///     0 play ["play"] "Unit" => Play,
///     1 go_on as "go-on" { params.header.clone() } "Int" => GoOn(a),
/// }
///
/// let with = |header| Messages::new(&Fixed::new(Params { header: vec![Tok::new(header)] }));
/// assert_eq!(with("on").map(|it| it.header(&Msg::GoOn(1)).clone()), Ok(Header::new(["on"])));
/// let same = "the messages `play` and `go-on` have the same header ``play``";
/// assert_eq!(with("play").err().as_deref(), Some(same));
/// ```
#[macro_export]
macro_rules! schema {
    (
        $(#[$doc:meta])*
        $vis:vis struct $Messages:ident $(<$($Param:ident),+>)? of $Msg:ident
            $(foreign $Foreign:ident)? $(signed $Signed:ident)?
            $(actions($($Action:ident),+))? $(ranges($($Ranged:ident),+))?
            $(deadlines($($Deadline:ident),+))?
            $(inputs($($input:ident),*))?
            $(naturals($($natural:ident $declared:literal),+))?
            $(types($($Open:ident $open:literal),+))?;
        $($number:literal $field:ident [$($token:literal),+] $ty:literal =>
            $Variant:ident $(($($part:ident),+))?,)*
    ) => {
        $crate::schema! {
            $(#[$doc])*
            $vis struct $Messages $(<$($Param),+>)? of $Msg
                $(foreign $Foreign)? $(signed $Signed)? $(actions($($Action),+))?
                $(ranges($($Ranged),+))? $(deadlines($($Deadline),+))?
                $(inputs($($input),*))? $(naturals($($natural $declared),+))?
                $(types($($Open $open),+))?;
            $($number $field $ty => $Variant $(($($part),+))?,)*
        }

        impl $(<$($Param: $crate::Datum),+>)? $Messages $(<$($Param),+>)? {
            /// Creates the schema of the specification's messages.
            $vis fn new() -> Self {
                Self {
                    boot: $crate::Header::boot(),
                    $($field: $crate::Header::new([$($token),+]),)*
                    types: ::core::marker::PhantomData,
                }
            }

            /// Creates the schema. The parameters are ignored, because no header depends on them.
            #[allow(dead_code, reason = "only programs that read a configuration need it")]
            $vis fn of<Params>(
                _: &$crate::Fixed<Params>,
            ) -> ::core::result::Result<Self, ::std::string::String> {
                ::core::result::Result::Ok(Self::new())
            }
        }

        impl $(<$($Param: $crate::Datum),+>)? ::core::default::Default
            for $Messages $(<$($Param),+>)?
        {
            fn default() -> Self {
                Self::new()
            }
        }
    };
    (
        $(#[$doc:meta])*
        $vis:vis struct $Messages:ident $(<$($Param:ident),+>)? of $Msg:ident
            $(foreign $Foreign:ident)? $(signed $Signed:ident)?
            $(actions($($Action:ident),+))? $(ranges($($Ranged:ident),+))?
            $(deadlines($($Deadline:ident),+))?
            $(inputs($($input:ident),*))?
            $(naturals($($natural:ident $declared:literal),+))?
            $(types($($Open:ident $open:literal),+))? with $params:ident: $Params:ty;
        $($number:literal $field:ident $(as $name:literal)? $([$($token:literal),+])?
            $({ $tokens:expr })? $ty:literal =>
            $Variant:ident $(($($part:ident),+))?,)*
    ) => {
        $crate::schema! {
            $(#[$doc])*
            $vis struct $Messages $(<$($Param),+>)? of $Msg
                $(foreign $Foreign)? $(signed $Signed)? $(actions($($Action),+))?
                $(ranges($($Ranged),+))? $(deadlines($($Deadline),+))?
                $(inputs($($input),*))? $(naturals($($natural $declared),+))?
                $(types($($Open $open),+))?;
            $($number $field $ty => $Variant $(($($part),+))?,)*
        }

        impl $(<$($Param: $crate::Datum),+>)? $Messages $(<$($Param),+>)? {
            /// Creates the schema, and computes its headers from the parameters.
            ///
            /// # Errors
            /// If a header cannot be computed, or two messages have the same header.
            $vis fn new(
                $params: &$crate::Fixed<$Params>,
            ) -> ::core::result::Result<Self, ::std::string::String> {
                let messages = Self {
                    boot: $crate::Header::boot(),
                    $($field: $crate::schema!(
                        @header ($field $($name)?) $([$($token),+])? $({ $tokens })?
                    ),)*
                    types: ::core::marker::PhantomData,
                };
                $crate::schema::distinct(&[
                    $(($crate::named!($field $($name)?), &messages.$field)),*
                ])?;
                ::core::result::Result::Ok(messages)
            }

            /// Creates the schema as `new` does. Unlike `new`, this constructor has the same
            /// signature in every specification.
            ///
            /// # Errors
            /// As `new`.
            #[allow(dead_code, reason = "only programs that read a configuration need it")]
            $vis fn of(
                params: &$crate::Fixed<$Params>,
            ) -> ::core::result::Result<Self, ::std::string::String> {
                Self::new(params)
            }
        }
    };
    (@types $($Param:ident)*) => {
        [::std::vec::Vec::<$crate::rust_type::RustType>::new(), $(
            <$Param as $crate::Datum>::rust_types()
        ),*].concat()
    };
    (@labels $($Param:ident)*) => {
        $crate::schema::labels::<($($Param,)*)>(&$crate::schema!(@types $($Param)*))
    };
    (@header $name:tt [$($token:literal),+]) => {
        $crate::Header::new([$($token),+])
    };
    (@header $name:tt { $tokens:expr }) => {
        $crate::schema::header(
            $crate::named! $name,
            $crate::fault::attempt(|| ::core::result::Result::Ok($tokens)),
        )?
    };
    (
        $(#[$doc:meta])*
        $vis:vis struct $Messages:ident $(<$($Param:ident),+>)? of $Msg:ident
            $(foreign $Foreign:ident)? $(signed $Signed:ident)?
            $(actions($($Action:ident),+))? $(ranges($($Ranged:ident),+))?
            $(deadlines($($Deadline:ident),+))?
            $(inputs($($input:ident),*))?
            $(naturals($($natural:ident $declared:literal),+))?
            $(types($($Open:ident $open:literal),+))?;
        $($number:literal $field:ident $ty:literal => $Variant:ident $(($($part:ident),+))?,)*
    ) => {
        $(#[$doc])*
        #[derive(::core::clone::Clone, ::core::fmt::Debug)]
        $vis struct $Messages $(<$($Param: $crate::Datum = $crate::Value),+>)? {
            boot: $crate::Header,
            $($field: $crate::Header,)*
            types: ::core::marker::PhantomData<fn() -> ($($($Param,)+)?)>,
        }

        impl $(<$($Param: $crate::Datum),+>)? $crate::Schema for $Messages $(<$($Param),+>)? {
            type Msg = $Msg $(<$($Param),+>)?;

            fn boot(&self) -> Self::Msg {
                $Msg::Boot
            }

            fn headers(&self) -> ::std::vec::Vec<&$crate::Header> {
                ::std::vec![$(&self.$field),*]
            }

            fn bodies(&self) -> ::std::vec::Vec<::std::string::String> {
                let labels = $crate::schema!(@labels $($($Param)+)?);
                $crate::schema::bodies(&[$($ty),*], labels.as_deref())
            }

            fn type_names(&self) -> $crate::rust_type::TypeNames {
                $crate::rust_type::TypeNames::of(&$crate::schema!(@types $($($Param)+)?))
            }

            $(fn codecs(&self) -> ::std::vec::Vec<$crate::schema::Codec> {
                ::std::vec![$($crate::schema::Codec::of::<$Open>($open)),+]
            })?

            $(fn inputs(&self) -> ::core::option::Option<::std::vec::Vec<&$crate::Header>> {
                ::core::option::Option::Some(::std::vec![$(&self.$input),*])
            })?

            $(fn naturals(&self) -> ::std::vec::Vec<(&$crate::Header, &::core::primitive::str)> {
                ::std::vec![$((&self.$natural, $declared)),+]
            })?

            fn header<'a>(&'a self, msg: &'a Self::Msg) -> &'a $crate::Header {
                match msg {
                    $Msg::Boot => &self.boot,
                    $($Msg::$Variant { .. } => &self.$field,)*
                    $($Msg::$Foreign(msg) => &msg.header,)?
                    $($Msg::$Signed(msg) => $crate::Schema::header(self, msg),)?
                }
            }

            fn body(&self, msg: &Self::Msg) -> $crate::Value {
                match msg {
                    $Msg::Boot => $crate::Value::Unit,
                    $($Msg::$Variant $(($($part),+))? => {
                        $crate::schema::body([$($($crate::Datum::to_value($part)),+)?])
                    })*
                    $($Msg::$Foreign(msg) => ::core::clone::Clone::clone(&msg.body),)?
                    $($Msg::$Signed(msg) => $crate::Schema::body(self, msg),)?
                }
            }

            fn is_action(&self, msg: &Self::Msg) -> ::core::primitive::bool {
                $($(if let $Msg::$Action { .. } = msg {
                    return true;
                })+)?
                let _ = msg;
                false
            }

            $(fn has_range(&self, msg: &Self::Msg) -> ::core::primitive::bool {
                ::core::matches!(msg, $($Msg::$Ranged { .. })|+)
            })?

            $(fn is_deadline(&self, msg: &Self::Msg) -> ::core::primitive::bool {
                ::core::matches!(msg, $($Msg::$Deadline { .. })|+)
            })?

            fn is_flat(&self, msg: &Self::Msg) -> ::core::primitive::bool {
                match msg {
                    $Msg::Boot => true,
                    $($Msg::$Variant $(($($part),+))? => {
                        true $($(&& $crate::schema::is_flat($part))+)?
                    })*
                    $($Msg::$Foreign(_) => false,)?
                    $($Msg::$Signed(_) => false,)?
                }
            }

            fn authentic(&self, msg: &Self::Msg) -> ::core::primitive::bool {
                $(if let $Msg::$Signed(_) = msg {
                    return true;
                })?
                let _ = msg;
                false
            }

            fn authenticates(&self) -> ::core::primitive::bool {
                let signed: &[&::core::primitive::str] = &[$(::core::stringify!($Signed))?];
                !signed.is_empty()
            }

            fn has_signed_values(&self) -> ::core::primitive::bool {
                false $(|| $crate::schema::mentions_signed($ty))*
            }

            fn mark(&self, msg: Self::Msg, authentic: ::core::primitive::bool) -> Self::Msg {
                $(let msg = match msg {
                    $Msg::$Signed(msg) => *msg,
                    msg => msg,
                };
                if authentic {
                    return $Msg::$Signed(::std::boxed::Box::new(msg));
                })?
                let _ = authentic;
                msg
            }

            fn message(
                &self,
                header: &$crate::Header,
                body: &$crate::Value,
            ) -> ::core::result::Result<Self::Msg, $crate::SchemaError> {
                $(if *header == self.$field {
                    #[allow(unused_mut, reason = "a message may have no parts")]
                    let mut read = || {
                        let names: &[&::core::primitive::str] =
                            &[$($(::core::stringify!($part)),+)?];
                        let mut parts = $crate::schema::Parts::of(body, names.len())?;
                        let _ = &mut parts;
                        ::core::option::Option::Some($Msg::$Variant $(($({
                            let $part = parts.take()?;
                            $part
                        }),+))?)
                    };
                    return read().ok_or_else(|| $crate::schema::ill_typed(header, $ty));
                })*
                let _ = body;
                let header = ::core::clone::Clone::clone(header);
                ::core::result::Result::Err($crate::SchemaError::UnknownHeader(header))
            }

            fn each_signed(&self, msg: &Self::Msg, visit: &mut $crate::canonical::Visit<'_>) {
                match msg {
                    $Msg::Boot => {}
                    $($Msg::$Variant $(($($part),+))? => {
                        $($($crate::Datum::each_signed($part, visit);)+)?
                    })*
                    $($Msg::$Foreign(msg) => $crate::Datum::each_signed(&msg.body, visit),)?
                    $($Msg::$Signed(msg) => $crate::Schema::each_signed(self, msg, visit),)?
                }
                let _ = visit;
            }

            fn encode(&self, msg: &Self::Msg, out: &mut ::std::vec::Vec<::core::primitive::u8>) {
                match msg {
                    $Msg::Boot => {}
                    $($Msg::$Variant $(($($part),+))? => {
                        $crate::wire::put_variant($number, out);
                        $($($crate::Datum::encode($part, out);)+)?
                    })*
                    $($Msg::$Foreign(msg) => $crate::Datum::encode(&msg.body, out),)?
                    $($Msg::$Signed(msg) => $crate::Schema::encode(self, msg, out),)?
                }
            }

            fn decode(
                &self,
                input: &mut $crate::wire::Reader<'_>,
            ) -> ::core::result::Result<Self::Msg, $crate::wire::WireError> {
                match input.take_variant()? {
                    $($number => ::core::result::Result::Ok($Msg::$Variant $(($({
                        let $part = $crate::Datum::decode(input)?;
                        $part
                    }),+))?),)*
                    other => {
                        ::core::result::Result::Err($crate::wire::WireError::UnknownMessage(other))
                    }
                }
            }

            fn fingerprint(&self) -> ::core::primitive::u128 {
                let table = $crate::schema::fingerprint([$((&self.$field, $ty)),*]);
                $crate::schema::typed(table, $crate::schema!(@labels $($($Param)+)?).as_deref())
            }
        }
    };
}

/// Builds a message body from its `parts`: `()` for none, the part itself for one, and a tuple for
/// several.
pub fn body<const COUNT: usize>(parts: [Value; COUNT]) -> Value {
    match COUNT {
        0 => Value::Unit,
        1 => parts.into_iter().next().unwrap_or(Value::Unit),
        _ => Value::tuple(parts),
    }
}

/// Returns whether values of type `T` own no heap memory. The argument only selects the type.
#[inline(always)]
pub const fn is_flat<T>(_part: &T) -> bool {
    !std::mem::needs_drop::<T>()
}

/// The parts of a message body, in order.
#[derive(Debug)]
pub struct Parts<'v>(&'v [Value]);

impl<'v> Parts<'v> {
    /// Splits `body` into `count` parts, or returns `None` if it has a different number of parts.
    pub fn of(body: &'v Value, count: usize) -> Option<Self> {
        let parts = match (body, count) {
            (Value::Unit, 0) => &[],
            (_, 0) => return None,
            (body, 1) => std::slice::from_ref(body),
            (Value::Tuple(parts), _) => parts,
            _ => return None,
        };
        (parts.len() == count).then_some(Self(parts))
    }

    /// Takes the next part and converts it to `T`. Returns `None` if no part is left or its type
    /// differs.
    pub fn take<T: Datum>(&mut self) -> Option<T> {
        let (first, rest) = self.0.split_first()?;
        self.0 = rest;
        T::from_value(first)
    }
}

/// Creates the error for a message with `header` whose body is not of the `expected` type.
pub fn ill_typed(header: &Header, expected: &str) -> SchemaError {
    // Omits the declarations of the data types that the type uses.
    let expected = sections(expected).next().unwrap_or(expected).to_owned();
    SchemaError::BodyType { header: header.clone(), expected }
}
