// Compares Lastro's scorecard with optbinning's by hold-out AUC and training time, on the same splits of
// public data sets. Needs Python 3, and the data sets under credit/ in the folder that LASTRO_TEST_DATA
// names.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { currentAlgorithm } from '../../src/models/scorecard/algorithm.ts';
import { openDuckDb, quoteText } from '../../src/platform/duckdb/session.ts';
import { sum } from '../../src/shared/sum.ts';
import { holdOutSql, referenceSets, scoreSplits } from '../../test/models/reference-sets.ts';
import { pythonPrograms } from '../../test/services/runner/python.ts';
import { testData } from '../../test/services/runner/test-data.ts';

type Split = { auc: number; seconds: number };

const mean = (splits: Split[], figure: keyof Split): number =>
  sum(splits.map((each) => each[figure])) / splits.length;
const describe = (splits: Split[]): string =>
  `AUC ${mean(splits, 'auc').toFixed(4)} in ${mean(splits, 'seconds').toFixed(2)} s`;

const python = join(await pythonPrograms('optbinning', '1.0.0'), 'python');
execFileSync(python, ['-m', 'pip', 'install', '-q', 'pyarrow']);
const session = await openDuckDb({ threads: 1 });
try {
  for (const set of referenceSets) {
    const { path, skip } = testData(`credit/${set.file}`);
    if (skip) {
      console.log(`${set.name}: skipped, ${skip}`);
      continue;
    }
    const { variables, splits } = await scoreSplits(session, set, path, currentAlgorithm);
    const file = join(session.folder, 'rows.parquet');
    const holdOuts = set.aucs.map((_, split) => `${holdOutSql(split)} AS _split${split}`).join(', ');
    await session.connection.run(`COPY (SELECT *, ${holdOuts} FROM todos) TO ${quoteText(file)}`);
    const script = join(import.meta.dirname, 'scorecards-optbinning.py');
    const output = execFileSync(python, [script, file, JSON.stringify(variables)], { encoding: 'utf8' });
    const theirs: Split[] = JSON.parse(output.trim().split('\n').at(-1) ?? '');
    const ratio = (mean(splits, 'seconds') / mean(theirs, 'seconds')).toFixed(2);
    console.log(
      `${set.name}, ${splits.length} splits: Lastro ${describe(splits)}; optbinning ${describe(theirs)}; time ratio ${ratio}`,
    );
  }
} finally {
  await session.close();
}
