//! Literals and comparisons that stop compiling when their type gets another field or variant.

/// A struct literal in which each field without a value gets [`Sampler::any`](crate::Sampler::any).
#[macro_export]
macro_rules! fill {
    (@value $s:ident) => { $s.any() };
    (@value $s:ident $value:expr) => { $value };
    ($s:ident, $($name:ident)::+ { $($field:ident $(: $value:expr)?),* $(,)? }) => {
        $($name)::+ { $($field: $crate::fill!(@value $s $($value)?)),* }
    };
}

/// One of the variants of an enum, which must all be listed. Named fields are written as in [`fill!`].
#[macro_export]
macro_rules! variant {
    ($s:ident, $name:ident { $(
        $variant:ident $(($($item:expr),+))? $({ $($field:ident $(: $value:expr)?),+ $(,)? })?
    ),+ $(,)? }) => {{
        let chosen = match $s.pick(&[$(stringify!($variant)),+]) {
            $(stringify!($variant) => $name::$variant
                $(($($item),+))?
                $({ $($field: $crate::fill!(@value $s $($value)?)),+ })?,)+
            _ => unreachable!("each name has its arm"),
        };
        match chosen {
            $($name::$variant { .. })|+ => chosen,
        }
    }};
}

/// Implements [`Sample`](crate::Sample) for each `struct` by [`fill!`], for each `enum` by [`variant!`], and for each
/// `type` by an expression.
#[macro_export]
macro_rules! samples {
    ($s:ident,) => {};
    ($s:ident, struct $name:ident $fields:tt $($rest:tt)*) => {
        $crate::samples!($s, type $name = $crate::fill!($s, $name $fields); $($rest)*);
    };
    ($s:ident, enum $name:ident $variants:tt $($rest:tt)*) => {
        $crate::samples!($s, type $name = $crate::variant!($s, $name $variants); $($rest)*);
    };
    ($s:ident, type $($name:ty),+ = $value:expr; $($rest:tt)*) => {
        $(impl $crate::Sample for $name {
            fn sample($s: &mut $crate::Sampler) -> Self {
                $value
            }
        })+
        $crate::samples!($s, $($rest)*);
    };
}

/// Compares two structs without `PartialEq` field by field. The fields after `;` are left to the caller.
#[macro_export]
macro_rules! assert_same_fields {
    ($read:expr, $sent:expr, $name:ident { $($field:ident),+ $(; $($other:ident),+)? }) => {{
        let $name { $($field,)+ $($($other: _,)+)? } = &$sent;
        $(assert!($read.$field == *$field, "{}.{} has changed", stringify!($name), stringify!($field));)+
    }};
}
