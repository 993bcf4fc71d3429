import { expect, it, onTestFinished } from 'vitest';
import { testDatabase } from '../../../../test/services/servers/postgres.ts';
import { migrate, readApplied, readMigrations } from '../migrations.ts';
import { openPool } from '../pool.ts';

const triggersSql = `SELECT tgrelid::regclass || '.' || tgname AS name, proname AS calls
  FROM pg_trigger JOIN pg_proc ON pg_proc.oid = tgfoid WHERE NOT tgisinternal ORDER BY 1`;
const functionsSql = `SELECT proname AS name, prosrc AS body FROM pg_proc
  WHERE pronamespace = current_schema()::regnamespace`;

it.each(['public', 'lastro'])(
  'migration 0133 drops every rollback guard in the schema %s, and no other rule',
  async (schema) => {
    const database = await testDatabase();
    await database.pool.query(`DROP SCHEMA public CASCADE; CREATE SCHEMA ${schema}`);
    const pool = openPool({ url: database.url, setUp: `SET search_path = ${schema}` });
    onTestFinished(() => pool.end().then(database.drop));
    const rowsOf = async (sql) => (await pool.query(sql)).rows;
    const shipped = await readMigrations();

    await migrate(pool, shipped.slice(0, 132));
    await pool.query(
      "UPDATE lastro_migrations SET name = name || ' (restrictions are stored)' WHERE number = 55",
    );
    const [triggers, functions] = [await rowsOf(triggersSql), await rowsOf(functionsSql)];
    await migrate(pool, shipped.slice(0, 133));

    const servesOldRelease = ({ calls }) => /^(forbid_rollback|forward_|retirar_nao_assinado)/.test(calls);
    expect(await rowsOf(triggersSql)).toEqual(triggers.filter((trigger) => !servesOldRelease(trigger)));

    // PostgreSQL does not track what a function's body refers to.
    const left = await rowsOf(functionsSql);
    const dropped = functions
      .map(({ name }) => name)
      .filter((name) => !left.some((each) => each.name === name));
    const mention = new RegExp(
      [...dropped, 'rollback', 'linked_tables', 'pipeline_gold', 'consolidate_domain'].join('|'),
    );
    expect(dropped).toHaveLength(25);
    expect(left.filter(({ name, body }) => mention.test(`${name} ${body}`))).toEqual([]);

    // Releases up to 0.11.0 accept an unknown migration whose row says `compatible`.
    const applied = await readApplied(pool);
    expect(applied.map(({ name }) => name)).toEqual(shipped.slice(0, 133).map(({ name }) => name));
    expect(applied.at(-1)).not.toHaveProperty('compatible');
  },
);
