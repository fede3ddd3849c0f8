//! The functions of CEL that an expression may call, with what each takes and gives.

use cel::{IdedExpr, common::ast::Expr};

use super::ty::Ty;

/// What an argument may be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Takes {
    Anything,
    Text,
    /// A text, a list or bytes.
    Sized,
    /// A time or a duration.
    Moment,
    /// A text that says it, or a number.
    TextOrNumber,
    TextOrBool,
    TextOrBytes,
    Time,
}

/// A function; `of` is what it is called on, as in `of.name(args)`, if it is called like that.
pub(super) struct Function {
    pub(super) name: &'static str,
    pub(super) of: Option<Takes>,
    pub(super) args: &'static [Takes],
    pub(super) gives: Ty,
}

macro_rules! functions {
    ($($(($of:ident))? $name:literal ($($arg:ident),*) -> $gives:ident;)*) => {
        /// All of them; one of several forms stands once for each.
        pub(super) const FUNCTIONS: &[Function] = &[$(Function {
            name: $name,
            of: functions!(@of $($of)?),
            args: &[$(Takes::$arg),*],
            gives: Ty::$gives,
        }),*];
    };
    (@of) => { None };
    (@of $of:ident) => { Some(Takes::$of) };
}

functions! {
    (Text) "contains"(Text) -> Bool;
    (Text) "startsWith"(Text) -> Bool;
    (Text) "endsWith"(Text) -> Bool;
    (Text) "matches"(Text) -> Bool;
    "matches"(Text, Text) -> Bool;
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
    (Moment) "getHours"() -> Int;
    (Time) "getHours"(Text) -> Int;
    (Moment) "getMinutes"() -> Int;
    (Time) "getMinutes"(Text) -> Int;
    (Moment) "getSeconds"() -> Int;
    (Time) "getSeconds"(Text) -> Int;
    (Moment) "getMilliseconds"() -> Int;
    (Time) "getMilliseconds"(Text) -> Int;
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
    /// How it is called, as in `x.contains(y)`.
    pub(super) fn usage(&self) -> String {
        let args = |arg: &str| vec![arg; self.args.len()].join(", ");
        match self.of {
            Some(_) => format!("x.{}({})", self.name, args("y")),
            None => format!("{}({})", self.name, args("x")),
        }
    }

    /// Whether the argument of the function `name` is a time zone.
    pub(super) fn takes_time_zone(name: &str) -> bool {
        FUNCTIONS
            .iter()
            .any(|f| f.name == name && f.of == Some(Takes::Time))
    }
}

impl Takes {
    /// Whether a value of type `ty` will do.
    pub(super) fn takes(self, ty: &Ty) -> bool {
        match (self, ty) {
            (_, Ty::Any | Ty::Null) | (Takes::Anything, _) => true,
            (Takes::Text, ty) => matches!(ty, Ty::Text),
            (Takes::Sized, ty) => {
                matches!(ty, Ty::Text | Ty::Bytes | Ty::List(_) | Ty::Structs(_))
            }
            (Takes::TextOrBool, ty) => matches!(ty, Ty::Text | Ty::Bool),
            (Takes::TextOrBytes, ty) => matches!(ty, Ty::Text | Ty::Bytes),
            (Takes::Time, ty) => matches!(ty, Ty::Time),
            (Takes::Moment, ty) => matches!(ty, Ty::Time | Ty::Duration),
            (Takes::TextOrNumber, ty) => matches!(ty, Ty::Text | Ty::Int | Ty::Double),
        }
    }

    /// What people call it.
    pub(super) fn word(self) -> &'static str {
        match self {
            Takes::Anything => "a value",
            Takes::Text => "a text",
            Takes::Sized => "a text or a list",
            Takes::TextOrBool => "a text or a boolean",
            Takes::TextOrBytes => "a text or bytes",
            Takes::Time => "a time",
            Takes::Moment => "a time or a duration",
            Takes::TextOrNumber => "a text or a number",
        }
    }
}
