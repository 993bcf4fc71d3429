"""Places, reads and signs an order with the client that openapi-python-client generated into the working folder."""

import json
import os
import sys
import time
from datetime import datetime, timezone
from urllib.parse import urljoin

sys.path.insert(0, os.getcwd())

import httpx
from lastro_client import AuthenticatedClient
from lastro_client.api.desk import get_decision_document
from lastro_client.api.messages import list_messages
from lastro_client.api.orders import create_order, get_order, report_signatures
from lastro_client.api.reports import download_report
from lastro_client.models import NewOrder, SignatureReport

given = json.loads(sys.argv[1])
client = AuthenticatedClient(given["url"], token=given["token"], raise_on_unexpected_status=True)

key = create_order.sync(client=client, body=NewOrder.from_dict(given["order"])).order_key
while (order := get_order.sync(key, client=client)).signing is None:
    time.sleep(0.2)
now = datetime.now(timezone.utc).isoformat()
report = SignatureReport.from_dict({"signatures": [{"document": cpf, "signedAt": now} for cpf in given["signers"]]})
signed = report_signatures.sync(key, client=client, body=report)
own = []
while len(own) < 2:
    time.sleep(0.2)
    own = [each for each in list_messages.sync(client=client).messages if getattr(each, "order_key", None) == key]

files = AuthenticatedClient(given["filesUrl"], token=given["token"], raise_on_unexpected_status=True)
assert get_decision_document.sync(key, client=files).payload.read().startswith(b"%PDF-")

wanted = {"kind": "area-orders", "parameters": {"areaId": "CRD01"}, "format": "csv", "purpose": "Fechamento"}
report_id = files.get_httpx_client().post("/v1/reports", json=wanted).json()["reportId"]
while not files.get_httpx_client().get(f"/v1/reports/{report_id}").json()["finishedAt"]:
    time.sleep(0.2)
link = download_report.sync(report_id, client=files.with_headers({"Accept": "application/json"}))
assert key.encode() in httpx.get(urljoin(given["filesUrl"], link.url)).content

print(json.dumps({
    "status": order.status,
    "signingState": signed.signing_state,
    "messages": [[each.type_, each.contract_id, each.metadata.to_dict()] for each in own],
}))
