//! Reads Parquet files with an independent reader.

use std::fs::File;

use parquet::{
    file::reader::{FileReader, SerializedFileReader},
    record::{Field, Row},
};
use serde_json::{Value as Json, json};

use crate::support::program::{Run, kafscope};

/// The contents of a Parquet file.
pub(crate) struct Table {
    /// The schema as text, one column per line.
    pub(crate) schema: String,
    pub(crate) rows: Vec<Json>,
    /// Row count of each row group.
    pub(crate) groups: Vec<i64>,
}

/// Exports to a Parquet file and reads it back.
pub(crate) fn table(args: &[&str], input: impl AsRef<[u8]>) -> (Run, Table) {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("exchanges.parquet");
    let name = path.to_str().unwrap();
    let run = kafscope(&[&["export"], args, &["-o", name]].concat(), input);
    assert!(path.exists(), "{args:?}: {}", run.stderr);
    let reader = SerializedFileReader::new(File::open(&path).unwrap()).unwrap();
    let metadata = reader.metadata();
    let mut schema = Vec::new();
    parquet::schema::printer::print_schema(&mut schema, metadata.file_metadata().schema());
    let groups = metadata.row_groups().iter();
    let table = Table {
        schema: String::from_utf8(schema).unwrap(),
        groups: groups.map(|group| group.num_rows()).collect(),
        rows: reader.get_row_iter(None).unwrap().map(row).collect(),
    };
    assert_eq!(table.groups.iter().sum::<i64>(), table.rows.len() as i64);
    (run, table)
}

pub(crate) fn row(row: parquet::errors::Result<Row>) -> Json {
    let columns = row.unwrap().into_columns().into_iter();
    Json::Object(columns.map(|(name, field)| (name, cell(&field))).collect())
}

/// Converts a cell to its documented JSON representation.
pub(crate) fn cell(field: &Field) -> Json {
    match field {
        Field::Null => Json::Null,
        Field::Bool(value) => json!(value),
        Field::Long(value) => json!(value),
        Field::Double(value) => json!(value),
        Field::Str(value) => json!(value),
        Field::TimestampMicros(micros) => {
            let time = jiff::Timestamp::from_microsecond(*micros).unwrap();
            json!(format!("{time:.6}"))
        }
        Field::ListInternal(list) => list.elements().iter().map(cell).collect(),
        Field::Group(row) => {
            let members = row.get_column_iter();
            Json::Object(members.map(|(name, field)| (name.clone(), cell(field))).collect())
        }
        other => panic!("unexpected column type: {other:?}"),
    }
}
