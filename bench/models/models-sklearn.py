"""AUC of a file of scored people by scikit-learn: prints seconds to read, seconds to compute, and the value."""

import sys
import time

import pyarrow.parquet
from sklearn.metrics import roc_auc_score

start = time.perf_counter()
table = pyarrow.parquet.read_table(sys.argv[1])
score, bad = table["score"].to_numpy(), table["bad"].to_numpy()
read = time.perf_counter()
auc = roc_auc_score(bad, -score)
print(read - start, time.perf_counter() - read, auc)
