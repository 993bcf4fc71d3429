import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { knockOutsOf } from '../definition/declaration.ts';
import { featureNames } from '../definition/features.ts';
import { ruleColumn } from '../knock-outs/rules-sql.ts';
import { columnsOf } from '../queries.ts';
import { gatherPeople, type PeopleDeps, people, type Snapshots, undatedMonth } from '../training/people.ts';
import { dateSql } from '../training/periods.ts';
import { scoresOf } from '../training/scores.ts';
import type { TrainedVersion } from '../versions/versions.ts';

/**
 * Reads a version's applications as its training did, from these snapshots. The result has every variable, group, rule's
 * field and feature, whether or not training kept it, with each row's outcome, sample and score.
 */
export const gatherTrainingRows = async (
  deps: PeopleDeps,
  { artefact, declaration, moment }: TrainedVersion,
  snapshots: Snapshots,
  signal: AbortSignal,
): Promise<{ relation: string; count: number }> => {
  const { session } = deps;
  const algorithm = artefact.algorithm ?? 1;
  const alsoSelect = featureNames(declaration.features);
  await gatherPeople(deps, declaration, { ...moment, snapshots }, { algorithm, signal, alsoSelect });

  const { score, isFresh } = await scoresOf(deps, artefact, { exact: algorithm < 3 });
  const until = artefact.onnx?.learnedUntil ?? artefact.periods?.trainedUntil;
  const isLater = until === undefined ? 'false' : `_mes > ${dateSql(until)}`;

  const values = new Map([
    ...knockOutsOf(declaration).map((rule) => [rule.field, ruleColumn(rule)] as const),
    ...[...(await columnsOf(session, people)).keys()]
      .filter((name) => /^[a-z]\w*$/.test(name))
      .map((name) => [name, name] as const),
  ]);
  const own = Object.entries({
    proposta_id: '_chave',
    data_proposta: `nullif(_dia, ${undatedMonth})`,
    aprovada: '_aprovada',
    inadimplente: `if(_resultado = 'imaturo', NULL, _mau)`,
    amostra: `CASE WHEN _resultado IS NULL THEN NULL WHEN _resultado = 'imaturo' THEN 'imaturo'
      WHEN ${isLater} THEN 'fora_do_tempo' WHEN ${isFresh} THEN 'teste' ELSE 'treino' END`,
    peso: '_peso::DOUBLE',
    pontuacao: `(${score})::INTEGER`,
  });

  // A variable keeps its name, even if it is `peso` or `pontuacao`.
  const selected = [
    ...own.map(([name, sql]) => `${sql} AS ${values.has(name) ? `${name}_modelo` : name}`),
    ...[...values].map(([name, column]) => `${people}.${quoteName(column)} AS ${quoteName(name)}`),
  ];
  const [row] = await allRows(session.connection, `SELECT count(*) AS linhas FROM ${people}`);
  return {
    relation: `(SELECT ${selected.join(', ')} FROM ${people} ORDER BY _dia, _chave)`,
    count: Number(row?.['linhas']),
  };
};
