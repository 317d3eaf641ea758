//! Records: as structs, and as values whose type is only known at run time.

pub use crate::value::record::{Fields, Record};

/// Implements the traits that make a struct represent an evml record. List the fields in order,
/// each with its evml name if that differs.
///
/// ```
/// use evc_runtime::Datum;
///
/// #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
/// struct Vote {
///     term: i64,
///     is_granted: bool,
/// }
///
/// evc_runtime::record!(Vote { term, is_granted as "is-granted" });
///
/// let vote = Vote { term: 2, is_granted: true };
/// assert_eq!(vote.to_value().to_string(), "{term := 2; is-granted := true}");
/// assert_eq!(Vote::from_value(&vote.to_value()), Some(vote));
/// ```
///
/// A record that contains functions cannot be a [`Datum`](crate::Datum). Write `parameter` before
/// its name to implement only [`Parameter`](crate::Parameter).
#[macro_export]
macro_rules! record {
    (
        parameter $Struct:ident $(<$($Param:ident),+>)? { $($field:ident $(as $name:literal)?),+ }
    ) => {
        impl $(<$($Param: $crate::Datum + $crate::Parameter),+>)? $crate::Parameter
            for $Struct $(<$($Param),+>)?
        {
            fn from_value(value: &$crate::Value) -> ::core::option::Option<Self> {
                $crate::record!(@read Parameter, value, $($field $($name)?),+)
            }

            fn into_value(self) -> $crate::Value {
                let values = [$($crate::Parameter::into_value(self.$field)),+];
                $crate::record!(@fields $($field $($name)?),+).with(values)
            }
        }
    };
    ($Struct:ident $(<$($Param:ident),+>)? { $($field:ident $(as $name:literal)?),+ }) => {
        impl $(<$($Param: $crate::Datum),+>)? $crate::Datum for $Struct $(<$($Param),+>)? {
            fn to_value(&self) -> $crate::Value {
                let values = [$($crate::Datum::to_value(&self.$field)),+];
                $crate::record!(@fields $($field $($name)?),+).with(values)
            }

            fn from_value(value: &$crate::Value) -> ::core::option::Option<Self> {
                $crate::record!(@read Datum, value, $($field $($name)?),+)
            }

            fn encode(&self, out: &mut ::std::vec::Vec<::core::primitive::u8>) {
                $($crate::Datum::encode(&self.$field, out);)+
            }

            fn decode(
                input: &mut $crate::wire::Reader<'_>,
            ) -> ::core::result::Result<Self, $crate::wire::WireError> {
                ::core::result::Result::Ok(Self { $($field: $crate::Datum::decode(input)?),+ })
            }

            fn each_signed(&self, visit: &mut $crate::canonical::Visit<'_>) {
                $($crate::Datum::each_signed(&self.$field, visit);)+
            }
        }

        impl $(<$($Param: $crate::Datum),+>)? $crate::Parameter for $Struct $(<$($Param),+>)? {
            fn from_value(value: &$crate::Value) -> ::core::option::Option<Self> {
                $crate::Datum::from_value(value)
            }

            fn into_value(self) -> $crate::Value {
                $crate::Datum::to_value(&self)
            }
        }
    };
    (@fields $($field:ident $($name:literal)?),+) => {{
        static FIELDS: ::std::sync::LazyLock<$crate::record::Fields> =
            ::std::sync::LazyLock::new(|| {
                $crate::record::Fields::new([$($crate::named!($field $($name)?)),+])
            });
        &*FIELDS
    }};
    (@read $Trait:ident, $value:ident, $($field:ident $($name:literal)?),+) => {{
        let $crate::Value::Record(record) = $value else { return ::core::option::Option::None };
        let values = record.in_order(&[$($crate::named!($field $($name)?)),+])?;
        let mut values = ::core::iter::IntoIterator::into_iter(values);
        ::core::option::Option::Some(Self {
            $($field: $crate::$Trait::from_value(::core::iter::Iterator::next(&mut values)?)?),+
        })
    }};
}
