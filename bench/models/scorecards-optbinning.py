"""Trains optbinning's default scorecard on each split of a Parquet file. Prints the AUC and seconds of each as JSON."""

import json
import sys
import time

import pandas
from optbinning import BinningProcess, Scorecard
from sklearn.linear_model import LogisticRegression
from sklearn.metrics import roc_auc_score

rows = pandas.read_parquet(sys.argv[1])
variables = json.loads(sys.argv[2])
names = [each["name"] for each in variables]
categories = [each["name"] for each in variables if each["kind"] == "category"]
rows[categories] = rows[categories].astype(object)
results = []
for split in [column for column in rows if column.startswith("_split")]:
    train, test = rows[~rows[split]], rows[rows[split]]
    start = time.perf_counter()
    card = Scorecard(BinningProcess(names, categorical_variables=categories), LogisticRegression(max_iter=1000))
    card.fit(train[names], train["_mau"].astype(int), metric_missing="empirical")
    seconds = time.perf_counter() - start
    results.append({"auc": roc_auc_score(test["_mau"], card.predict_proba(test[names])[:, 1]), "seconds": seconds})
print(json.dumps(results))
