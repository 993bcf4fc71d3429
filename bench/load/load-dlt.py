"""dlt's side of load.ts: a CSV file to Parquet files, by its fastest reader (DuckDB to Arrow).

usage: load-dlt.py CSV FOLDER
"""
import os
import sys

os.environ["RUNTIME__DLTHUB_TELEMETRY"] = "false"

import dlt
from dlt.sources.filesystem import filesystem, read_csv_duckdb

csv, folder = sys.argv[1:]
files = filesystem(bucket_url=os.path.dirname(csv), file_glob=os.path.basename(csv))
pipeline = dlt.pipeline(
    "bench",
    pipelines_dir=f"{folder}/pipelines",
    destination=dlt.destinations.filesystem(f"{folder}/lake"),
    dataset_name="lake",
)
rows = files | read_csv_duckdb(chunk_size=100_000, use_pyarrow=True)
pipeline.run(rows.with_name("portfolio"), loader_file_format="parquet")
print(pipeline.last_trace.last_normalize_info.row_counts["portfolio"])
