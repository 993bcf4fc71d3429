"""Writes rows as a partitioned data set, and prints those that PyArrow reads back: FOLDER FORMAT ROWS_AS_JSON."""

import json
import sys

import pyarrow as pa
import pyarrow.dataset as ds

folder, file_format, rows = sys.argv[1:]
table = pa.Table.from_pylist(json.loads(rows))
ds.write_dataset(table, folder, format=file_format, partitioning=["dt", "lote", "praca"], partitioning_flavor="hive")
print(json.dumps(ds.dataset(folder, format=file_format, partitioning="hive").to_table().to_pylist()))
