import { expect, test } from 'vitest';
import { smallEvaluation } from '../../../test/models/given-version.ts';
import { allRows, openDuckDb } from '../../platform/duckdb/session.ts';
import { gate } from '../gate/gate.ts';
import { compareScores } from '../scorecard/compare.ts';
import { fitScorecard } from '../scorecard/fit-scorecard.ts';
import { scoreSql } from '../scorecard/score-sql.ts';

test('the gate rejects a scorecard that beats the champion only among the applicants whom the champion approved', async () => {
  const session = await openDuckDb();
  try {
    const { connection } = session;
    // Low cash predicts default. Among applicants with enough cash, only debts predict it.
    await connection.run(`CREATE TABLE people AS SELECT *, 1 AS _peso,
      (hash(i, 3) % 10000) / 10000.0 < 1 / (1 + exp(4 - 5 * greatest(0, 50 - cash) / 50 - 2 * debts / 100)) AS _mau
      FROM (SELECT i, (hash(i, 1) % 100)::DOUBLE AS cash, (hash(i, 2) % 100)::DOUBLE AS debts FROM range(40000) r(i))`);
    const learn = async (where: string, names: readonly string[]) => {
      await connection.run(`CREATE OR REPLACE VIEW sample AS SELECT * FROM people WHERE ${where}`);
      const variables = names.map((name) => ({ name, kind: 'number' as const }));
      return (await fitScorecard({ connection, relation: 'sample' }, variables)).card;
    };
    const champion = await learn('i < 5000', ['cash']);
    const candidate = await learn('i BETWEEN 5000 AND 19999 AND cash >= 50', ['cash', 'debts']);
    const compare = async (where: string) => {
      const rows = await allRows(
        connection,
        `SELECT ${scoreSql(champion)} AS one, ${scoreSql(candidate)} AS other, _mau AS bad, count(*) AS people
         FROM people WHERE i >= 20000 AND ${where} GROUP BY ALL ORDER BY ALL`,
      );
      return compareScores(
        rows.map(({ one, other, bad, people }) => ({
          scores: [Number(one), Number(other)] as const,
          isBad: bad === true,
          weight: Number(people),
          squares: Number(people),
        })),
      );
    };
    expect(gate({ evaluation: smallEvaluation, againstChampion: await compare('cash >= 50') })).toEqual([]);
    const [objection] = gate({ evaluation: smallEvaluation, againstChampion: await compare('true') });
    expect(objection).toMatchObject({ code: 'worse' });
  } finally {
    await session.close();
  }
});
