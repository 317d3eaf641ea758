//! States as values, for display.

use std::sync::Arc;

use crate::datum::Datum;
use crate::header::Tok;
use crate::schema::body;
use crate::value::Value;

/// A part of a state that can be displayed as a value.
pub trait Shown {
    /// Converts this part of the state to a value for display.
    fn shown(&self) -> Value;
}

impl<T: Datum> Shown for T {
    fn shown(&self) -> Value {
        self.to_value()
    }
}

/// Makes a struct display and store as the tuple that it represents. Generated code uses such
/// structs to give names to the components of a state.
///
/// ```
/// use evc_runtime::{Value, shown};
///
/// struct Ring {
///     epoch: i64,
///     voted: bool,
/// }
///
/// evc_runtime::tuple!(Ring { epoch, voted });
///
/// let ring = Ring { epoch: 2, voted: true };
/// let tuple = Value::tuple([Value::Int(2), Value::Bool(true)]);
/// assert_eq!(shown::state([("ring", &ring)]), [("ring".to_owned(), tuple)]);
/// ```
#[macro_export]
macro_rules! tuple {
    ($Struct:ident $(<$($Param:ident),+>)? { $($field:ident),* }) => {
        impl $(<$($Param: $crate::Datum),+>)? $crate::shown::Shown for $Struct $(<$($Param),+>)? {
            fn shown(&self) -> $crate::Value {
                $crate::Value::tuple([$($crate::Datum::to_value(&self.$field)),*])
            }
        }

        impl $(<$($Param: $crate::Datum),+>)? $crate::Saved for $Struct $(<$($Param),+>)? {
            fn save(&self, out: &mut ::std::vec::Vec<::core::primitive::u8>) {
                $($crate::Datum::encode(&self.$field, out);)*
            }
        }

        impl $(<$($Param: $crate::Datum),+>)? $crate::saved::Loaded
            for $Struct $(<$($Param),+>)?
        {
            fn load(
                input: &mut $crate::wire::Reader<'_>,
            ) -> ::core::result::Result<Self, $crate::wire::WireError> {
                ::core::result::Result::Ok(Self { $($field: $crate::Datum::decode(input)?),* })
            }
        }
    };
}

/// Converts the named `parts` of a process's state to pairs of a name and a value, for display.
pub fn state<const COUNT: usize>(parts: [(&str, &dyn Shown); COUNT]) -> Vec<(String, Value)> {
    parts.into_iter().map(|(name, part)| (name.to_owned(), part.shown())).collect()
}

/// Builds the display value of a spawned machine: the constructor `name`, applied to the `parts` of
/// its state.
pub fn machine<const COUNT: usize>(name: &str, parts: [&dyn Shown; COUNT]) -> Value {
    Value::Data(Tok::new(name), Arc::new(body(parts.map(Shown::shown))))
}
