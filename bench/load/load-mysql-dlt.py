"""dlt's side of load-mysql.ts: a MySQL table to Parquet files, by one of its back ends.

usage: load-mysql-dlt.py URL BACKEND FOLDER
"""
import os
import sys

os.environ["RUNTIME__DLTHUB_TELEMETRY"] = "false"

import dlt
from dlt.sources.sql_database import sql_table

url, backend, folder = sys.argv[1:]
pipeline = dlt.pipeline(
    "bench",
    pipelines_dir=f"{folder}/pipelines",
    destination=dlt.destinations.filesystem(f"{folder}/lake"),
    dataset_name="lake",
)
rows = sql_table(
    credentials=url.replace("mysql://", "mysql+pymysql://"),
    table="pedidos",
    backend=backend,
    backend_kwargs={"conn": url} if backend == "connectorx" else {"tz": "UTC"},
    chunk_size=100_000,
)
pipeline.run(rows, loader_file_format="parquet")
print(pipeline.last_trace.last_normalize_info.row_counts["pedidos"])
