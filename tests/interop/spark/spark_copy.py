"""Reads the datasets in one directory with Spark and writes them, unpartitioned, to another."""

import sys
from pathlib import Path

from pyspark.sql import SparkSession

if __name__ == "__main__":
    datasets, copies = map(Path, sys.argv[1:])
    with SparkSession.builder.getOrCreate() as spark:
        spark.conf.set("spark.sql.parquet.outputTimestampType", "TIMESTAMP_MICROS")
        for dataset in datasets.iterdir():
            spark.read.parquet(str(dataset)).write.parquet(str(copies / dataset.name))
