//! The table, CSV, raw and Parquet outputs.

use std::{fs, process::Command};

use parquet::{
    file::reader::{FileReader, SerializedFileReader},
    record::{Field, Row},
};

use super::{CLUSTER, mixed, partition, run};

#[test]
fn the_table_and_csv_escape_binary_data() {
    let (_root, dir) = partition("orders-0", &mixed());
    let expected = r"batch  topic   part  offset  record_time               marks  key       value
    1  orders     0       1  2026-09-21T14:13:20.005Z         \xff\x00  \xfeneedle
    1  orders     0       2  2026-09-21T14:13:20.009Z
";
    assert_eq!(run(&dir, &["--filter=offset > 0"]).stdout, expected);
    let csv = run(&dir, &["--csv", "--columns=offset,key,value.amount"]).stdout;
    let expected = "offset,key,value.amount\r\n0,order-17,150\r\n\
                    1,\"{\"\"hex\"\":\"\"ff00\"\"}\",\r\n2,,\r\n";
    assert_eq!(csv, expected);
}

#[test]
fn raw_values_are_unchanged() {
    let (_root, dir) = partition("orders-0", &mixed());
    let output = Command::new(env!("CARGO_BIN_EXE_kafscope"))
        .args(["records", &dir, "--raw", r"--delimiter=\0|\xff", "--filter=offset > 0"])
        .output();
    assert_eq!(output.unwrap().stdout, b"\xfeneedle\0|\xff\0|\xff");
}

#[test]
fn parquet_has_one_schema_and_binary_values() {
    let (root, dir) = partition("orders-0", &mixed());
    let path = root.path().join("records.parquet");
    let write = |input: &str, args: &[&str]| {
        run(input, &[&["--parquet", path.to_str().unwrap()], args].concat());
        let reader = SerializedFileReader::new(fs::File::open(&path).unwrap()).unwrap();
        let rows = reader.get_row_iter(None).unwrap().map(Result::unwrap);
        let rows: Vec<Row> = rows.collect();
        (reader.metadata().file_metadata().schema().clone(), rows)
    };
    let cell = |row: &Row, name: &str| {
        let mut columns = row.get_column_iter();
        columns.find(|(known, _)| *known == name).unwrap().1.clone()
    };
    let (schema, rows) = write(&dir, &["--sort=-offset"]);
    assert_eq!(cell(&rows[0], "value"), Field::Null);
    assert_eq!(cell(&rows[1], "key"), Field::Bytes(vec![0xff, 0].into()));
    assert_eq!(cell(&rows[2], "key"), Field::Bytes("order-17".into()));
    let headers = r#"[{key: "trace", value: [97, 49]}, {key: "bin", value: [255]}]"#;
    assert_eq!(cell(&rows[2], "headers").to_string(), headers);
    let (captured_schema, rows) = write(CLUSTER, &[]);
    assert_eq!(rows.len(), run(CLUSTER, &["--json"]).stdout.lines().count());
    let (empty_schema, rows) = write(&dir, &["--filter=false"]);
    assert!(rows.is_empty() && schema == captured_schema && schema == empty_schema);
}

#[test]
fn parquet_does_not_replace_an_input() {
    let (_root, dir) = partition("orders-0", &mixed());
    let segment = format!("{dir}/00000000000000000000.log");
    for input in [&dir, &segment] {
        assert_eq!(run(input, &["--parquet", &segment]).status, 2);
        assert_eq!(fs::read(&segment).unwrap(), mixed());
    }
}
