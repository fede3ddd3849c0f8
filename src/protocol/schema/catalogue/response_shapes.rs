//! The distinct wire layouts of all responses.
//!
//! Identifying a response without its request means trying every API and version. Many of them
//! share a layout, which then needs to be tried only once.

use std::collections::HashMap;

use super::{Catalogue, Direction};
use crate::protocol::event::Role;
use crate::protocol::schema::{
    ApiKey, FieldPlan, Plan, StructPlan, TypePlan, response_header_version,
};

/// A response layout and the APIs that use it.
#[derive(Debug)]
pub struct ResponseShape {
    pub header_version: i16,
    /// One of the plans with this layout.
    pub plan: &'static Plan,
    /// The minimum size of a body, in bytes.
    pub least: usize,
    /// The APIs that use this layout in some version, in ascending order.
    pub apis: Vec<ApiKey>,
}

impl Catalogue {
    /// The distinct response layouts across all APIs and versions.
    pub fn response_shapes(&'static self) -> &'static [ResponseShape] {
        self.shapes.get_or_init(|| shapes(self))
    }
}

fn shapes(catalogue: &'static Catalogue) -> Vec<ResponseShape> {
    let mut shapes: Vec<ResponseShape> = Vec::new();
    let mut by_layout: HashMap<(i16, Vec<LayoutToken>), usize> = HashMap::new();
    let api_keys = 0..i16::try_from(catalogue.n_apis()).unwrap_or(i16::MAX);
    for api in api_keys.map(ApiKey) {
        let Some(definition) = catalogue.api(api, Direction::Response) else {
            continue;
        };
        for version in definition.ever.iter() {
            let Some(plan) = catalogue.api_plan(api, Direction::Response, version) else {
                continue;
            };
            let header_version = response_header_version(definition, version);
            let mut key = Vec::new();
            plan.body.append_layout(&mut key);
            let idx = *by_layout.entry((header_version, key)).or_insert(shapes.len());
            match shapes.get_mut(idx) {
                Some(shape) if shape.apis.last() == Some(&api) => {}
                Some(shape) => shape.apis.push(api),
                None => shapes.push(ResponseShape {
                    header_version,
                    plan,
                    least: plan.body.min_size(),
                    apis: vec![api],
                }),
            }
        }
    }
    shapes
}

/// An element of the key by which layouts are compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum LayoutToken {
    Value {
        ty: &'static str,
        compact: bool,
        nullable: bool,
        /// Included because it changes how the value is interpreted.
        role: Role,
    },
    /// A tagged fields section follows the regular fields.
    Flexible,
    Tag(u32),
    End,
}

impl StructPlan {
    /// Appends everything that distinguishes this struct's wire layout to `key`.
    fn append_layout(&self, key: &mut Vec<LayoutToken>) {
        for field in &self.fields {
            field.append_layout(key);
        }
        if self.flexible {
            key.push(LayoutToken::Flexible);
        }
        for (tag, field) in &self.tagged {
            key.push(LayoutToken::Tag(*tag));
            field.append_layout(key);
        }
        key.push(LayoutToken::End);
    }

    /// The minimum encoded size, in bytes.
    fn min_size(&self) -> usize {
        let fields: usize = self.fields.iter().map(FieldPlan::min_size).sum();
        fields + usize::from(self.flexible)
    }
}

impl FieldPlan {
    fn append_layout(&self, key: &mut Vec<LayoutToken>) {
        key.push(LayoutToken::Value {
            ty: self.ty.name(),
            compact: self.compact,
            nullable: self.nullable,
            role: self.node.role,
        });
        match &self.ty {
            TypePlan::Struct(structure) => structure.append_layout(key),
            TypePlan::Array(element) => element.append_layout(key),
            _ => {}
        }
    }

    fn min_size(&self) -> usize {
        match &self.ty {
            TypePlan::Bool | TypePlan::Int8 => 1,
            TypePlan::Int16 | TypePlan::Uint16 => 2,
            TypePlan::Int32 | TypePlan::Uint32 => 4,
            TypePlan::Int64 | TypePlan::Float64 => 8,
            TypePlan::Uuid => 16,
            TypePlan::Struct(_) if self.nullable => 1,
            TypePlan::Struct(structure) => structure.min_size(),
            _ if self.compact => 1,
            TypePlan::String => 2,
            TypePlan::Bytes | TypePlan::Records | TypePlan::Array(_) => 4,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_response_has_a_shape() {
        let catalogue = Catalogue::current();
        let shapes = catalogue.response_shapes();
        let n_versions: usize = ApiKey::all()
            .filter_map(|api| catalogue.api(api, Direction::Response))
            .map(|definition| definition.ever.iter().count())
            .sum();
        // Many versions have the same layout as the previous one.
        assert!(shapes.len() * 3 < n_versions * 2);
        for api in ApiKey::all() {
            assert!(shapes.iter().any(|shape| shape.apis.contains(&api)), "{api:?}");
        }
    }

    #[test]
    fn no_body_is_shorter_than_the_minimum_size() {
        for shape in Catalogue::current().response_shapes() {
            let zeros = vec![0; shape.least];
            assert!(!shape.plan.fits(&zeros[1.min(zeros.len())..]) || shape.least == 0);
        }
    }
}
