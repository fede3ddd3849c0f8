//! An Avro schema as a table of types that refer to each other by index.

use std::collections::HashMap;

use super::{fingerprint::fingerprint, parser::Parser};
use crate::protocol::value_format::field::TimeUnit;
use crate::protocol::value_format::literal::Literal;

#[derive(Debug, Default)]
pub(in crate::protocol::value_format) struct AvroSchema {
    pub(super) types: Vec<Type>,
    /// The index of each named type, by full name.
    pub(super) names: HashMap<String, usize>,
    pub(super) root: usize,
    /// Identifies the type of the data in the single-object encoding.
    pub(in crate::protocol::value_format) fingerprint: [u8; 8],
}

#[derive(Debug)]
pub(super) struct Type {
    /// The name of a named or logical type, or else of the primitive.
    pub name: String,
    /// The full name of a named type, or else the primitive under any logical type.
    pub base: String,
    pub kind: Kind,
}

/// A size of `None` means that a length precedes the bytes.
#[derive(Debug)]
pub(super) enum Kind {
    /// The named type with this index.
    Reference(usize),
    /// A name without a definition.
    Undefined,
    Null,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    String,
    Bytes {
        size: Option<usize>,
    },
    Decimal {
        size: Option<usize>,
        scale: usize,
    },
    BigDecimal,
    Uuid {
        size: Option<usize>,
    },
    Time(TimeUnit),
    Duration,
    Enum(Vec<String>),
    Array(usize),
    Map(usize),
    Union(Vec<usize>),
    Record(Vec<(String, usize)>),
}

impl AvroSchema {
    /// Whether a name, a symbol or a formatted value of this schema can contain `literal`.
    pub(in crate::protocol::value_format) fn may_supply(&self, literal: &Literal) -> bool {
        let has = |name: &String| literal.is_in(name.as_bytes());
        self.types.iter().any(|ty| match &ty.kind {
            Kind::Enum(symbols) => symbols.iter().any(has),
            Kind::Record(fields) => fields.iter().any(|(name, _)| has(name)),
            Kind::Duration => literal.is_in(b"months days milliseconds"),
            Kind::Bytes { .. } => literal.is_like_hex(),
            Kind::Decimal { .. } | Kind::BigDecimal | Kind::Uuid { .. } => literal.is_like_number(),
            Kind::Reference(_)
            | Kind::Undefined
            | Kind::Null
            | Kind::Boolean
            | Kind::Int
            | Kind::Long
            | Kind::Float
            | Kind::Double
            | Kind::String
            | Kind::Time(_)
            | Kind::Array(_)
            | Kind::Map(_)
            | Kind::Union(_) => false,
        })
    }

    /// Compiles `text`, which may use the types that `references` define. `name` is the full or
    /// simple name of the type of the data, if that is not the schema itself.
    pub(in crate::protocol::value_format) fn compile(
        text: &str,
        references: &[&str],
        name: Option<&str>,
    ) -> Result<AvroSchema, String> {
        let mut parser = Parser::default();
        let mut root = parser.document(text)?;
        for text in references {
            parser.document(text)?;
        }
        let mut schema = parser.finish();
        if let Some(name) = name {
            let mut types = schema.types.iter();
            let simple = || types.position(|ty| ty.name == name);
            let idx = schema.names.get(name).copied().or_else(simple);
            root = idx.ok_or_else(|| format!("it defines no type {name}"))?;
        }
        schema.root = root;
        schema.fingerprint = fingerprint(&schema)?;
        Ok(schema)
    }

    /// The index of the definition of type `idx`.
    pub(super) fn resolve(&self, idx: usize) -> usize {
        match self.types.get(idx).map(|ty| &ty.kind) {
            Some(&Kind::Reference(definition)) => definition,
            _ => idx,
        }
    }

    pub(super) fn get(&self, idx: usize) -> Option<&Type> {
        self.types.get(self.resolve(idx))
    }
}
