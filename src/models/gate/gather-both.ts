import { allRows, quoteName } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { asRival } from '../features/rivals.ts';
import { ruleValues } from '../knock-outs/rules-sql.ts';
import { columnsOf } from '../queries.ts';
import {
  currentSnapshots,
  type GatherOptions,
  gatherPeople,
  type PeopleDeps,
  people,
} from '../training/people.ts';
import { scoringDeclaration, type TrainedVersion } from '../versions/versions.ts';

/**
 * Creates the table `pessoas` with the later version's applications, and the variables of both versions. Those that the
 * later definition no longer selects are read with the earlier one, from the same snapshots.
 * @throws ExpectedError if the earlier definition cannot supply them for every application
 */
export const gatherForBoth = async (
  deps: PeopleDeps,
  earlier: TrainedVersion,
  { artefact, declaration, moment }: TrainedVersion,
  given: Pick<GatherOptions, 'awaitsDefaults' | 'signal'>,
): Promise<void> => {
  const { session } = deps;
  const rival = asRival(earlier.artefact, declaration);
  const options = { ...given, algorithm: artefact.algorithm ?? 1 };
  const { knownUntil } = await gatherPeople(deps, declaration, moment, { ...options, rivals: [rival] });

  const columns = await columnsOf(session, people);
  const variables = rival.card.characteristics.map(({ variable }) => variable);
  const dropped = [...variables, ...ruleValues(rival.knockOuts).keys()].filter((name) => !columns.has(name));
  if (dropped.length === 0) return;

  const snapshots = { ...(await currentSnapshots(deps, earlier.declaration)), ...moment.snapshots };
  await gatherPeople(
    deps,
    { ...scoringDeclaration(earlier), defaultsKnownUntil: knownUntil },
    { ...moment, snapshots },
    { ...options, into: 'rivais' },
  );

  // Month and outcome must agree too, because another table may use the same ids for other applications.
  const unmatched = await allRows(
    session.connection,
    `SELECT _chave, _mes, _resultado FROM ${people} EXCEPT SELECT _chave, _mes, _resultado FROM rivais LIMIT 1`,
  );
  if (unmatched.length > 0)
    throw new ExpectedError(
      `applications: the champion or challenger reads ${dropped.join(', ')}, and its own query gives other rows or keys. Keep the column in the SELECT, though not in \`variables\`, and train again.`,
    );

  await session.connection.run(`CREATE OR REPLACE TABLE ${people} AS
    SELECT ${people}.*, ${dropped.map(quoteName).join(', ')} FROM ${people} JOIN rivais USING (_chave)`);
};
