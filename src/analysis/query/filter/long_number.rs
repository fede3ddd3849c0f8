//! The CEL value of a number that fits neither a 64-bit integer nor a double.

use std::{any::Any, cmp::Ordering};

use cel::{
    ExecutionError,
    common::{
        traits::{Adder, Comparer, Divider, Multiplier, Negator, Sizer, Subtractor},
        types::{CelDouble, CelInt, CelString, CelUInt, DOUBLE_TYPE, STRING_TYPE, Type},
        value::{Builtin, BuiltinRef, CowVal, Val},
    },
};

use crate::protocol::value_format::Number;

/// The only value that downcasts both to a string, its digits, and to a double, the nearest one.
/// String functions and arithmetic therefore accept it.
#[derive(Clone, Debug)]
pub(super) struct LongNumber {
    digits: CelString<'static>,
    nearest: CelDouble,
    /// Whether JSON output has it as a string, which is then also its CEL type.
    is_quoted: bool,
}

impl LongNumber {
    /// Parses a number, which may be in quotes.
    pub(super) fn parse(json: &str) -> Option<LongNumber> {
        let digits = json.trim_matches('"');
        Some(LongNumber {
            digits: CelString::from(digits.to_owned()),
            nearest: CelDouble::from(digits.parse::<f64>().ok()?),
            is_quoted: digits.len() < json.len(),
        })
    }
}

/// The exact order of two values; `None` unless both are numbers.
pub(super) fn numeric_order(a: &dyn Val, b: &dyn Val) -> Option<Ordering> {
    number(a)?.compare(number(b)?)
}

fn number<'b>(value: &'b (dyn Val + 'b)) -> Option<Number<'b>> {
    if let Some(int) = value.downcast_ref::<CelInt>() {
        return Some(Number::Int((*int.inner()).into()));
    }
    if let Some(uint) = value.downcast_ref::<CelUInt>() {
        return Some(Number::Int((*uint.inner()).into()));
    }
    let nearest = *value.downcast_ref::<CelDouble>()?.inner();
    Some(match value.downcast_ref::<CelString<'_>>() {
        Some(digits) => Number::Digits(nearest, digits.inner()),
        None => Number::Float(nearest),
    })
}

macro_rules! operators {
    ($($method:ident -> $operator:ident $(by $field:ident)?;)*) => {$(
        fn $method<'b, 'v>(&'b self) -> Option<&'b (dyn $operator + 'v)>
        where
            Self: 'v,
        {
            Some(&(*self)$(.$field)?)
        }
    )*};
}

impl Val for LongNumber {
    operators! {
        as_adder -> Adder;
        as_subtractor -> Subtractor by nearest;
        as_multiplier -> Multiplier by nearest;
        as_divider -> Divider by nearest;
        as_negator -> Negator by nearest;
    }

    fn get_type(&self) -> &Type {
        if self.is_quoted { &STRING_TYPE } else { &DOUBLE_TYPE }
    }

    fn cel_type() -> &'static Type {
        &DOUBLE_TYPE
    }

    fn as_comparer(&self) -> Option<&dyn Comparer> {
        Some(self)
    }

    fn as_sizer(&self) -> Option<&dyn Sizer> {
        self.digits.as_sizer()
    }

    fn equals(&self, other: &dyn Val) -> bool {
        numeric_order(self, other).map_or_else(|| self.digits.equals(other), Ordering::is_eq)
    }

    fn clone_as_boxed<'v>(&self) -> Box<dyn Val + 'v>
    where
        Self: 'v,
    {
        Box::new(self.clone())
    }

    fn as_any(&self) -> Option<&dyn Any> {
        Some(&self.nearest)
    }

    fn as_builtin<'b, 'v>(&'b self) -> BuiltinRef<'b, 'v>
    where
        Self: 'v,
    {
        BuiltinRef::String(&self.digits)
    }

    fn into_builtin<'v>(self: Box<Self>) -> Option<Builtin<'v>>
    where
        Self: 'v,
    {
        Some(Builtin::String(self.digits))
    }
}

impl Comparer for LongNumber {
    fn compare(&self, other: &dyn Val) -> Result<Ordering, ExecutionError> {
        numeric_order(self, other).map_or_else(|| self.digits.compare(other), Ok)
    }
}

impl Adder for LongNumber {
    fn add<'b, 'v>(&'b self, other: &(dyn Val + 'v)) -> Result<CowVal<'b, 'v>, ExecutionError>
    where
        Self: 'v,
    {
        self.nearest.add(other).or_else(|_| self.digits.add(other))
    }
}
