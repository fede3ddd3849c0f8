"""Prints the rows of the Parquet files that match a pattern as JSON lines."""

import sys

import duckdb

if __name__ == "__main__":
    query = "SELECT to_json(t) FROM read_parquet(?) AS t"
    for (row,) in duckdb.execute(query, [sys.argv[1]]).fetchall():
        print(row)
