//! The signatures of the CEL functions and arithmetic operators that a filter may use.

use cel::{
    IdedExpr,
    common::ast::{Expr, operators as op},
};

use crate::analysis::query::types::Ty;

/// The types that a parameter accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Param {
    Anything,
    Text,
    /// The parameter accepts a string, list or bytes.
    Sized,
    /// The parameter accepts a timestamp or duration.
    TimeOrDuration,
    /// The parameter accepts a number, or a string to be parsed.
    TextOrNumber,
    TextOrBool,
    TextOrBytes,
    Time,
}

/// One overload of a function. A method has a `receiver`.
pub(super) struct Function {
    pub(super) name: &'static str,
    pub(super) receiver: Option<Param>,
    pub(super) args: &'static [Param],
    pub(super) returns: Ty,
}

macro_rules! functions {
    ($($(($receiver:ident))? $name:literal ($($arg:ident),*) -> $returns:ident;)*) => {
        /// All functions, with one entry per overload.
        pub(super) const FUNCTIONS: &[Function] = &[$(Function {
            name: $name,
            receiver: functions!(@receiver $($receiver)?),
            args: &[$(Param::$arg),*],
            returns: Ty::$returns,
        }),*];
    };
    (@receiver) => { None };
    (@receiver $receiver:ident) => { Some(Param::$receiver) };
}

functions! {
    (Text) "contains"(Text) -> Bool;
    (Text) "startsWith"(Text) -> Bool;
    (Text) "endsWith"(Text) -> Bool;
    (Text) "matches"(Text) -> Bool;
    "matches"(Text, Text) -> Bool;
    (Text) "inSubnet"(Text) -> Bool;
    (Sized) "size"() -> Int;
    "size"(Sized) -> Int;
    "timestamp"(TextOrNumber) -> Time;
    "duration"(Text) -> Duration;
    "int"(Anything) -> Int;
    "double"(TextOrNumber) -> Double;
    "string"(Anything) -> Text;
    "uint"(TextOrNumber) -> Int;
    "bool"(TextOrBool) -> Bool;
    "bytes"(TextOrBytes) -> Bytes;
    "dyn"(Anything) -> Any;
    "type"(Anything) -> Any;
    (Time) "getFullYear"() -> Int;
    (Time) "getFullYear"(Text) -> Int;
    (Time) "getMonth"() -> Int;
    (Time) "getMonth"(Text) -> Int;
    (Time) "getDate"() -> Int;
    (Time) "getDate"(Text) -> Int;
    (Time) "getDayOfMonth"() -> Int;
    (Time) "getDayOfMonth"(Text) -> Int;
    (Time) "getDayOfWeek"() -> Int;
    (Time) "getDayOfWeek"(Text) -> Int;
    (Time) "getDayOfYear"() -> Int;
    (Time) "getDayOfYear"(Text) -> Int;
    (TimeOrDuration) "getHours"() -> Int;
    (Time) "getHours"(Text) -> Int;
    (TimeOrDuration) "getMinutes"() -> Int;
    (Time) "getMinutes"(Text) -> Int;
    (TimeOrDuration) "getSeconds"() -> Int;
    (Time) "getSeconds"(Text) -> Int;
    (TimeOrDuration) "getMilliseconds"() -> Int;
    (Time) "getMilliseconds"(Text) -> Int;
}

/// The result type of an arithmetic operator, or why its operands are invalid.
pub(super) fn arithmetic_type(operator: &str, a: &Ty, b: &Ty) -> Result<Ty, String> {
    match (operator, a, b) {
        (_, Ty::Any, other) | (_, other, Ty::Any) => Ok(match other {
            Ty::List(_) => other.clone(),
            _ => Ty::Any,
        }),
        (_, Ty::Int, Ty::Int) => Ok(Ty::Int),
        (_, Ty::Double, Ty::Double) if operator != op::MODULO => Ok(Ty::Double),
        (_, Ty::Int, Ty::Double) | (_, Ty::Double, Ty::Int) => {
            Err("cannot mix integers and doubles; write 2.0 for 2, or use double(n)".to_owned())
        }
        (op::ADD, Ty::Text, Ty::Text) => Ok(Ty::Text),
        (op::ADD, Ty::Bytes, Ty::Bytes) => Ok(Ty::Bytes),
        (op::ADD, Ty::List(_), Ty::List(_)) => Ok(a.clone().or(b.clone())),
        (op::SUBSTRACT, Ty::Time, Ty::Time) => Ok(Ty::Duration),
        (op::ADD | op::SUBSTRACT, Ty::Time, Ty::Duration) => Ok(Ty::Time),
        (op::ADD | op::SUBSTRACT, Ty::Duration, Ty::Duration) => Ok(Ty::Duration),
        _ => Err(format!(
            "this operator cannot be applied to {} and {}",
            a.description(),
            b.description()
        )),
    }
}

/// CEL's type names, except `bytes` and `type`, which are members of an exchange.
const TYPE_NAMES: [&str; 10] = [
    "bool",
    "double",
    "int",
    "list",
    "map",
    "null_type",
    "string",
    "uint",
    "google.protobuf.Duration",
    "google.protobuf.Timestamp",
];

/// Whether `expr` names a type, as in `type(n) == int`.
pub(super) fn is_type_name(expr: &IdedExpr) -> bool {
    TYPE_NAMES.iter().any(|name| is_named(expr, name))
}

fn is_named(expr: &IdedExpr, name: &str) -> bool {
    match (&expr.expr, name.rsplit_once('.')) {
        (Expr::Ident(ident), None) => ident == name,
        (Expr::Select(select), Some((parent, field))) => {
            select.field == field && is_named(&select.operand, parent)
        }
        _ => false,
    }
}

/// Whether `expr` is `type(...)`.
pub(super) fn is_type_call(expr: &IdedExpr) -> bool {
    matches!(&expr.expr, Expr::Call(call) if call.func_name == "type")
}

impl Function {
    /// The call syntax, e.g. `x.contains(y)`.
    pub(super) fn usage(&self) -> String {
        let args = |arg: &str| vec![arg; self.args.len()].join(", ");
        match self.receiver {
            Some(_) => format!("x.{}({})", self.name, args("y")),
            None => format!("{}({})", self.name, args("x")),
        }
    }

    /// Whether the argument of the function `name` is a time zone.
    pub(super) fn takes_time_zone(name: &str) -> bool {
        FUNCTIONS.iter().any(|f| f.name == name && f.receiver == Some(Param::Time))
    }
}

impl Param {
    /// Whether the parameter accepts a value of type `ty`.
    pub(super) fn accepts(self, ty: &Ty) -> bool {
        match (self, ty) {
            (_, Ty::Any | Ty::Null) | (Param::Anything, _) => true,
            (Param::Text, ty) => matches!(ty, Ty::Text),
            (Param::Sized, ty) => {
                matches!(ty, Ty::Text | Ty::Bytes | Ty::List(_) | Ty::Structs(_))
            }
            (Param::TextOrBool, ty) => matches!(ty, Ty::Text | Ty::Bool),
            (Param::TextOrBytes, ty) => matches!(ty, Ty::Text | Ty::Bytes),
            (Param::Time, ty) => matches!(ty, Ty::Time),
            (Param::TimeOrDuration, ty) => matches!(ty, Ty::Time | Ty::Duration),
            (Param::TextOrNumber, ty) => matches!(ty, Ty::Text | Ty::Int | Ty::Double),
        }
    }

    /// Describes the types that a parameter accepts, for error messages.
    pub(super) fn description(self) -> &'static str {
        match self {
            Param::Anything => "a value",
            Param::Text => "a string",
            Param::Sized => "a string or a list",
            Param::TextOrBool => "a string or a boolean",
            Param::TextOrBytes => "a string or bytes",
            Param::Time => "a timestamp",
            Param::TimeOrDuration => "a timestamp or a duration",
            Param::TextOrNumber => "a string or a number",
        }
    }
}
