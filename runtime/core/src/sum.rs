//! Disjoint unions.

/// A value of a disjoint union `A + B`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Sum<A, B> {
    /// The left injection, `inl a`.
    Inl(A),
    /// The right injection, `inr b`.
    Inr(B),
}

/// An option is a value of `T + Unit`.
impl<T> Sum<T, ()> {
    /// The empty option, `none`.
    pub const NONE: Self = Self::Inr(());

    /// Creates the option `some content`.
    pub const fn some(content: T) -> Self {
        Self::Inl(content)
    }

    /// Returns whether the option contains a value.
    pub const fn is_some(&self) -> bool {
        matches!(self, Self::Inl(_))
    }

    /// Returns whether the option is empty.
    pub const fn is_none(&self) -> bool {
        !self.is_some()
    }

    /// Converts the evml option to a Rust `Option` of a reference to its content.
    pub const fn as_option(&self) -> Option<&T> {
        if let Self::Inl(content) = self { Some(content) } else { None }
    }

    /// Converts the evml option to a Rust `Option`.
    pub fn into_option(self) -> Option<T> {
        if let Self::Inl(content) = self { Some(content) } else { None }
    }
}

/// These methods return the content of a value whose variant is known. Each panics for the other
/// variant.
impl<A, B> Sum<A, B> {
    /// Returns the content of an `Inl`. Panics for an `Inr`.
    pub const fn outl(&self) -> &A {
        let Self::Inl(content) = self else { panic!("the value is no left one") };
        content
    }

    /// Returns a mutable reference to the content of an `Inl`. Panics for an `Inr`.
    pub const fn outl_mut(&mut self) -> &mut A {
        let Self::Inl(content) = self else { panic!("the value is no left one") };
        content
    }

    /// Returns the content of an `Inr`. Panics for an `Inl`.
    pub const fn outr(&self) -> &B {
        let Self::Inr(content) = self else { panic!("the value is no right one") };
        content
    }

    /// Returns a mutable reference to the content of an `Inr`. Panics for an `Inl`.
    pub const fn outr_mut(&mut self) -> &mut B {
        let Self::Inr(content) = self else { panic!("the value is no right one") };
        content
    }
}
