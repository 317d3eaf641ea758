//! Parameters: values that a configuration sets in generated specifications.

use crate::datum::{Bag, Datum, Real, Sum};
use crate::digest::Digest;
use crate::fault::{Fault, FaultKind, Site};
use crate::function::Function;
use crate::header::Tok;
use crate::loc::Loc;
use crate::map::Map;
use crate::signed::Signed;
use crate::value::Value;

/// A Rust type that a parameter may have: data, functions, or tuples of them.
pub trait Parameter: Sized {
    /// Converts `value`, if it is of this type.
    fn from_value(value: &Value) -> Option<Self>;

    /// Converts `self` back to a `Value`, so that it can be passed to a function parameter.
    fn into_value(self) -> Value;
}

/// The parameter values of a configuration, in order.
#[derive(Debug)]
pub struct Values<'v>(std::slice::Iter<'v, Value>);

impl<'v> Values<'v> {
    /// Creates a cursor over `values`.
    pub fn new(values: &'v [Value]) -> Self {
        Self(values.iter())
    }

    /// Takes the next value and converts it to `P`. `name` and `ty` are the parameter's name and
    /// evml type, for the error message.
    ///
    /// # Errors
    /// If it is missing or has another type.
    pub fn next<P: Parameter>(&mut self, name: &str, ty: &str) -> Result<P, String> {
        let value = self.0.next().and_then(P::from_value);
        value.ok_or_else(|| format!("`{name}` must be of type `{ty}`"))
    }
}

/// Implements the conversion from the values of a configuration to the struct of a specification's
/// parameters. List the fields in order, each with the parameter's evml type, and with its evml
/// name if that differs.
///
/// ```
/// use evc_runtime::Value;
///
/// struct Params {
///     limit: i64,
///     is_open: bool,
/// }
///
/// evc_runtime::params! {
///     Params;
///     limit: "Int",
///     is_open as "is-open": "Bool",
/// }
///
/// assert_eq!(Params::NAMES, ["limit", "is-open"]);
/// let params = Params::from_values(&[Value::Int(3), Value::Bool(true)]);
/// assert!(params.is_ok_and(|params| params.limit == 3 && params.is_open));
/// let found = Params::from_values(&[Value::Bool(true)]).err();
/// let expected = "`limit` must be of type `Int`; `is-open` must be of type `Bool`";
/// assert_eq!(found.as_deref(), Some(expected));
/// ```
#[macro_export]
macro_rules! params {
    (
        $Params:ident $(<$($Param:ident),+>)?
            $(with $params:ident $(where $what:literal { $holds:expr })+)?;
        $($field:ident $(as $name:literal)?: $ty:literal,)*
    ) => {
        impl $(<$($Param: $crate::Datum + $crate::Parameter),+>)? $Params $(<$($Param),+>)? {
            /// The parameters' names in the specification, in order.
            pub const NAMES: &'static [&'static ::core::primitive::str] =
                &[$($crate::named!($field $($name)?)),*];

            /// Builds the parameters from `values`, which are in the order of [`Self::NAMES`].
            ///
            /// # Errors
            /// A message that lists every value that is missing or has the wrong type, or the error
            /// of [`Self::check_constraints`].
            pub fn from_values(
                values: &[$crate::Value],
            ) -> ::core::result::Result<Self, ::std::string::String> {
                let mut values = $crate::Values::new(values);
                let _ = &mut values;
                $(let $field = values.next($crate::named!($field $($name)?), $ty);)*
                $crate::parameter::join_errors(&[$($field.as_ref().err()),*])?;
                let params = Self { $($field: $field?),* };
                params.check_constraints()?;
                ::core::result::Result::Ok(params)
            }

            /// Checks the constraints of the parameters, and the assumptions about them.
            ///
            /// # Errors
            /// A message that names the first one that is false.
            pub fn check_constraints(&self) -> ::core::result::Result<(), ::std::string::String> {
                $(
                    let $params = &$crate::Fixed::new(::core::clone::Clone::clone(self));
                    let _ = $params;
                    $($crate::parameter::require(
                        $what,
                        $crate::fault::attempt(|| ::core::result::Result::Ok($holds)),
                    )?;)+
                )?
                ::core::result::Result::Ok(())
            }
        }
    };
}

/// Returns `Ok` if no parameter has an error. Otherwise returns all `errors`, joined with
/// semicolons.
#[doc(hidden)]
pub fn join_errors(errors: &[Option<&String>]) -> Result<(), String> {
    let errors: Vec<&str> = errors.iter().flatten().map(|error| error.as_str()).collect();
    if errors.is_empty() { Ok(()) } else { Err(errors.join("; ")) }
}

/// Returns an error unless the constraint or assumption `what` has evaluated to true.
#[doc(hidden)]
pub fn require(what: &str, holds: Result<bool, crate::Fault>) -> Result<(), String> {
    match holds {
        Ok(true) => Ok(()),
        Ok(false) => Err(format!(
            "{what} is false. Every check assumes it, so give the parameters values that fulfil it"
        )),
        Err(fault) => Err(format!("{what} cannot be evaluated: {fault}")),
    }
}

/// Expands to the evml name of a field: the given literal, or else the field's Rust name.
#[doc(hidden)]
#[macro_export]
macro_rules! named {
    ($field:ident) => {
        ::core::stringify!($field)
    };
    ($field:ident $name:literal) => {
        $name
    };
}

/// Implements `Parameter` for data types through their `Datum` conversions. Tuples are not
/// included, because they may contain functions.
macro_rules! data {
    ($([$($variable:ident),*] $Type:ty;)*) => {$(
        impl<$($variable: Datum),*> Parameter for $Type {
            fn from_value(value: &Value) -> Option<Self> {
                Datum::from_value(value)
            }

            fn into_value(self) -> Value {
                self.to_value()
            }
        }
    )*};
}

data! {
    [] ();
    [] bool;
    [] i64;
    [] Loc;
    [] Tok;
    [] String;
    [] Real;
    [] Value;
    [] Digest;
    [T] Signed<T>;
    [T] Vec<T>;
    [A, B] Sum<A, B>;
    [K, V] Map<K, V>;
}

impl<T: Datum> Parameter for Bag<T> {
    fn from_value(value: &Value) -> Option<Self> {
        Datum::from_value(&value.as_bag_parameter())
    }

    fn into_value(self) -> Value {
        self.to_value()
    }
}

/// Implements `Parameter` for a tuple type. As for [`Datum`], only a macro can cover all tuple
/// lengths.
macro_rules! tuple {
    ($($Part:ident $part:ident),+) => {
        impl<$($Part: Parameter),+> Parameter for ($($Part,)+) {
            fn from_value(value: &Value) -> Option<Self> {
                let Value::Tuple(components) = value else { return None };
                let mut components = components.iter();
                let tuple = ($($Part::from_value(components.next()?)?,)+);
                components.next().is_none().then_some(tuple)
            }

            fn into_value(self) -> Value {
                let ($($part,)+) = self;
                Value::tuple([$($part.into_value()),+])
            }
        }
    };
}

tuple!(A a, B b);
tuple!(A a, B b, C c);
tuple!(A a, B b, C c, D d);
tuple!(A a, B b, C c, D d, E e);
tuple!(A a, B b, C c, D d, E e, F f);
tuple!(A a, B b, C c, D d, E e, F f, G g);
tuple!(A a, B b, C c, D d, E e, F f, G g, H h);
tuple!(A a, B b, C c, D d, E e, F f, G g, H h, I i);
tuple!(A a, B b, C c, D d, E e, F f, G g, H h, I i, J j);
tuple!(A a, B b, C c, D d, E e, F f, G g, H h, I i, J j, K k);
tuple!(A a, B b, C c, D d, E e, F f, G g, H h, I i, J j, K k, L l);

/// The type of a function can only be checked when it is called: a result that is not of type `B`
/// is a run-time error of kind [`FaultKind::IllTyped`]. The caller adds the source location (see
/// [`Fault::at`]).
impl<A: Parameter + 'static, B: Parameter + 'static> Parameter for Function<A, B> {
    fn from_value(value: &Value) -> Option<Self> {
        let function = crate::text::function(value)?;
        Some(Self::new(move |argument: A| {
            let result = function.call(argument.into_value())?;
            B::from_value(&result).ok_or(Fault::new(FaultKind::IllTyped, Site::UNKNOWN))
        }))
    }

    fn into_value(self) -> Value {
        Value::Function(Function::new(move |argument: Value| {
            let ill_typed = Fault::new(FaultKind::IllTyped, Site::UNKNOWN);
            let argument = A::from_value(&argument).ok_or(ill_typed)?;
            self.call(argument).map(B::into_value)
        }))
    }
}
