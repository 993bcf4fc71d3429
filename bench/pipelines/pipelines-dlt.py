"""dlt's side of pipelines-dlt.ts: one load of the stand-in's whole list into DuckDB, with history.

usage: pipelines-dlt.py BASE FOLDER ROWS
"""
import sys

import dlt
from dlt.sources.helpers.rest_client import RESTClient
from dlt.sources.helpers.rest_client.paginators import OffsetPaginator

base, folder, rows = sys.argv[1:]
client = RESTClient(
    base_url=base,
    paginator=OffsetPaginator(limit=500, total_path=None),
    data_selector="items",
)


@dlt.resource(
    name="bench",
    write_disposition={"disposition": "merge", "strategy": "scd2"},
    columns={
        "data": {"data_type": "date"},
        "valor": {"data_type": "decimal", "precision": 18, "scale": 2},
    },
)
def records():
    yield from client.paginate("rows", params={"total": rows})


pipeline = dlt.pipeline(
    "bench",
    pipelines_dir=f"{folder}/pipelines",
    destination=dlt.destinations.duckdb(f"{folder}/dlt.duckdb"),
    dataset_name="lake",
)
# The default, INSERT statements, takes far longer to load.
pipeline.run(records(), loader_file_format="parquet")
