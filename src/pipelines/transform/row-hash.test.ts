import { expect, it } from 'vitest';
import { allRows, openDuckDb } from '../../platform/duckdb/session.ts';
import { rowHashSql } from './row-hash.ts';

// Tables store these hashes. If a new DuckDB printed a value differently, the next run would restate its rows.
const stored = [
  ['string', '\'Conceição \\ "1"\'', '5bbe15abace904a150f30b026fb3fddd'],
  ['boolean', 'true', '89826bb264b1e57c5ea075a83192a8e7'],
  ['long', '9007199254740993', '45abda5e9054eaefaa6ec28755e8f59c'],
  ['float', '0.1::FLOAT', '7e0c63a412ebbbe79384d372b4b4060d'],
  ['double', '12::DOUBLE', 'bdaf78a2d83fbfdc035afeb20452dfdd'],
  ['double', '1e21', '2bfb3194ed093e2b5aa8182e8d489c63'],
  ['double', '1e-7', 'eb916d890f251e34065bdeec78de61c6'],
  ['decimal(18,2)', '-0.5::DECIMAL(18,2)', 'c840dee030ee20b734bb3473c1adc05a'],
  ['date', "DATE '0001-01-01'", '982f8170e0518f4cc82f023fbc0f6e5d'],
  ['timestamp', "TIMESTAMP '2026-01-01 10:00:00.120'", '6aa768b3c2e79b8a0569cda83730d3b3'],
  ['timestamptz', "TIMESTAMPTZ '2026-01-01 10:00:00.5-03'", '532fa0b03b1197aed894757c1a340ac2'],
  ['timestamptz', "TIMESTAMPTZ '1753-01-01 00:00:00+00'", '48c4fa15ac986258dc703f6550d811cb'],
];

it('gives a value of each type the hash that is stored for it', async () => {
  await using session = await openDuckDb();

  for (const [type, value, hash] of stored) {
    const sql = `SELECT ${rowHashSql([{ name: 'v', type }])} AS hash FROM (SELECT ${value} AS v)`;
    expect(await allRows(session.connection, sql), value).toEqual([{ hash }]);
  }
});
