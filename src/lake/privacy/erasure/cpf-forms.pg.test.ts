import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { cpfOf } from '../../../../sandbox/documents.ts';
import { testDatabase } from '../../../../test/services/servers/postgres.ts';
import { allRows, openDuckDb, quoteText } from '../../../platform/duckdb/session.ts';
import type { Hold } from '../../../platform/privacy/holds.ts';
import { openScreening } from '../../../platform/privacy/screening.ts';
import { startSuppression } from '../../../platform/privacy/suppressions.ts';
import { cpfCandidatesPostgres } from '../../../shared/cpf-mentions.ts';
import type { Field } from '../../iceberg/schema/schema.ts';
import { readPolicies } from '../../policies/policies.ts';
import { ownPolicy } from '../../policies/table-policy.ts';
import { holdSql } from '../holds/held-rows.ts';
import { mentionSql } from './mentions.ts';
import { mayHaveCpfSql } from './returns/candidates.ts';

const separator = fc.constantFrom('', '', '.', ' ', '-', '/');
const noise = fc
  .array(
    fc.constantFrom(
      'PIX 15/03/2026',
      '101',
      '0341',
      '000',
      '12345678',
      '111.444.777-35',
      '.0',
      '.00',
      'x',
      'é',
      ...' ./-,;:"[]}\n_',
    ),
    { maxLength: 3 },
  )
  .map((parts) => parts.join(''));

const textsWith = (cpf: string): string[] => {
  const grouped = fc
    .tuple(separator, separator, separator)
    .map(([a, b, c]) => cpf.replace(/(...)(...)(...)/, `$1${a}$2${b}$3${c}`));
  const spelling = fc.oneof(grouped, fc.constantFrom(cpf, `000${cpf}`, String(Number(cpf))));
  return fc.sample(fc.tuple(noise, spelling, noise), 2_000).map((parts) => parts.join(''));
};

it('whatever form of a CPF the erasure finds, holds and screening find too', async () => {
  const { pool: db, drop } = await testDatabase();
  onTestFinished(drop);
  await using session = await openDuckDb({ threads: 1 });
  const field: Field = { id: 1, name: 'nota', type: 'string', required: false };
  const [key, at, policy] = ['ab'.repeat(32), new Date(), ownPolicy(await readPolicies(), 'a.b')];
  const erasures = { db, personIdKeys: () => [key] };

  for (const cpf of [529_982_247, 29_982_247, 9_982_247, 982_247].map((base) => cpfOf(base))) {
    await startSuppression(erasures, { cpf, reference: 'R1', at, key });
    const screening = await openScreening(erasures);
    const hold: Hold = {
      id: 'hld_1',
      kind: 'person',
      subject: cpf,
      reason: '',
      by: '',
      since: at,
      isBroad: false,
    };
    const column = { name: 'nota', text: 'nota', subject: undefined };

    const found = await allRows(
      session.connection,
      `SELECT nota, ${holdSql({ holds: [hold], heldCodes: [], heldPseudonyms: {} }, policy, { type: 'struct', 'schema-id': 0, fields: [field] })} AS hold,
         ${mayHaveCpfSql(column, [...screening.buckets])} AS in_column,
         ${mayHaveCpfSql({ ...column, isDocument: true }, [...screening.buckets])} AS in_document
       FROM unnest([${textsWith(cpf).map(quoteText)}]) t (nota) WHERE ${mentionSql(field, cpf)}`,
    );
    const texts = found.map(({ nota }) => String(nota));
    const missedInOrders = await db.query(
      `SELECT nota FROM unnest($1::text[]) nota WHERE $2 NOT IN (${cpfCandidatesPostgres('nota')})`,
      [texts, cpf],
    );

    expect(texts.length).toBeGreaterThan(500);
    expect(found.filter((row) => !Object.values(row).every(Boolean))).toEqual([]);
    expect(texts.filter((text) => !screening.namedIn(text).some((person) => person.cpf === cpf))).toEqual([]);
    expect(missedInOrders.rows).toEqual([]);
  }
});
