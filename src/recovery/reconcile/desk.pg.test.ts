import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { givenVersion } from '../../../test/models/given-version.ts';
import { type Installation, openInstallation, storedKeys } from '../../../test/recovery/installation.ts';
import { openSnapshots, type Snapshots } from '../../../test/recovery/snapshots.ts';
import {
  type AreaClient,
  applyMandates,
  areaClient,
  companies,
  mandatesOf,
} from '../../../test/recovery/stored-desk.ts';
import { type Desk, eventually, openDesk } from '../../../test/services/builders/desk.ts';
import { setProperties } from '../../lake/iceberg/tables.ts';
import { ensureTable, loadTable } from '../../lake/lake.ts';
import { grantedTables } from '../../lake/policies/data-access.ts';
import { revokeAnswer } from '../../mandates/store/answers.ts';
import { loadWithCutOff } from '../../models/versions/cut-off.ts';
import { currentRoles } from '../../models/versions/roles.ts';
import { parseConfig } from '../../platform/config.ts';
import { expireSegments } from '../../platform/journal/expiry.ts';
import { openJournal, readSegment } from '../../platform/journal/journal.ts';
import { isBehind, segmentFolder } from '../../platform/journal/state.ts';
import { undoneText } from '../../platform/journal/undone.ts';
import { hasUnpublishedEntries } from '../../platform/journal/watch.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { installationSecret, newSecrets } from '../../platform/security/installation-secrets.ts';
import type { Reconciliation } from './reconciliation.ts';

// These tests share one setup: it performs every kind of journaled operation, then restores the database to a
// point before them.
const { aurora, limited, other } = companies;
let site: Installation;
let snapshots: Snapshots;
let desk: Desk | undefined;
let area: AreaClient;
let leaked: string;
let leakedIdKey: string;
let startWithLeakedKey: unknown;
let keys: Record<'open' | 'withdrawn' | 'signed' | 'undecided' | 'lostSigned' | 'lostOpen', string>;

const start = async (worker = true, env = {}): Promise<Desk> => {
  const database = { pool: site.pool(), url: snapshots.url(), drop: async () => {} };
  desk = await openDesk({ worker, database, env: { ...site.env, PARTNERS_URL: '', ...env } });
  area = await areaClient(desk);
  return desk;
};
const stop = async (): Promise<void> => {
  await desk?.close();
  desk = undefined;
};
const setReaders = (name: string, readers: 'lake' | 'admin' | { areas: string[] }) =>
  site.withLake((lake) =>
    ensureTable(lake, name, { owner: 'test', readers, columns: [{ name: 'id', type: 'string' }] }),
  );
const model = (...args: string[]) => site.lastro('model', ...args, '--reason', 'Decidido no comitê');

beforeAll(async () => {
  site = await openInstallation();
  snapshots = await openSnapshots(site);
  await applyMandates(site, mandatesOf());
  for (const months of [6, 7]) {
    const { number } = await givenVersion(site.pool(), { months });
    await model('promote', 'giro', String(number));
  }
  await setReaders('dados.narrowed', 'lake');
  await setReaders('dados.widened', 'admin');
  await start();
  const [open, withdrawn, signed] = await Promise.all([
    area.order(aurora),
    area.order(other),
    area.order(other),
  ]);
  await site.pool().query(
    `INSERT INTO respostas_revisao (resposta_id, parte, revisao_id, envelope_id, area_id, poder, acerto, revisor, revisada_em)
     VALUES ('apr_1', $1, 'rev_1', $2, 'JUR01', 'sign_credit_contract', '{}', 'ana', now())`,
    [other.cnpj, signed.orderKey],
  );
  await site.pool().query(
    `INSERT INTO acessos_dados VALUES
       ('acc_1', 'portal', 'bia', 'dados.narrowed', 'audit', 'x', now() + interval '1 day', 'concedido', now(), 'ana', now());
     INSERT INTO relatorios_programados VALUES
       ('sch_1', 'portal', 'bia', '{}', '{}', 'day', 1, now() + interval '1 day', now() + interval '9 days');
     INSERT INTO saved_analyses VALUES ('query', 'qry_1', 'portal', 'bia', 'CRD01', '{}', now());
     INSERT INTO publications VALUES ('bi', 'pub_1', 'bi', 'CRD01', '{}', '{}', 15, now());
     INSERT INTO publication_copies VALUES ('bi', 'postgres://bi/bi', '[]', now());
     INSERT INTO usuarios_portal VALUES ('bia', 'Bia', now());
     INSERT INTO sessoes_portal VALUES ('session', 'bia', 'x', now(), now() + interval '1 day')`,
  );
  await stop();
  await start(false);
  const undecided = await area.place(other);
  await stop();

  const restore = await snapshots.take();
  await start();
  await eventually('a decision', async () => (await area.read(undecided.orderKey)).body.verdict ?? undefined);
  for (const { orderKey } of [withdrawn, undecided]) await area.withdraw(orderKey);
  const lostSigned = await area.order(limited, 60_000, `CCB-${limited.cpf}`);
  await area.sign(lostSigned.orderKey, limited);
  await stop();
  // Rotate PERSON_ID_KEY, which changes both the person ids and the journal's key.
  leakedIdKey = site.env['PERSON_ID_KEY'] ?? '';
  site.env['PERSON_ID_KEY'] = (await newSecrets()).PERSON_ID_KEY;
  site.env['PREVIOUS_PERSON_ID_KEYS'] = leakedIdKey;
  await site.lastro('secrets', 'accept', 'PERSON_ID_KEY');
  await start();
  await area.sign(signed.orderKey, other);
  await site.pool().query(`UPDATE acessos_dados SET situacao = 'encerrado';
    UPDATE saved_analyses SET shared_with = NULL;
    UPDATE publications SET changed_at = now(), removed_at = now();
    DELETE FROM relatorios_programados; DELETE FROM sessoes_portal`);
  const lostOpen = await area.order(limited, 30_000, 'CCB 2026/17');
  await applyMandates(site, mandatesOf({ suspended: true }));
  await applyMandates(site, { people: [{ cpf: other.cpf, name: 'Helena Prado', deceased: true }] });
  await revokeAnswer(site.pool(), {
    id: 'apr_1',
    areas: null,
    by: 'ana',
    at: new Date(),
    requestId: 'req_1',
  });
  await model('rollback', 'giro');
  await model('cut-off', 'giro', '600');
  await setReaders('dados.narrowed', { areas: ['JUR01'] });
  await site.withLake((lake) =>
    setProperties(lake, 'dados.narrowed', { 'lastro.personal': '{"id":"hidden"}' }),
  );
  await setReaders('dados.widened', 'lake');
  leaked = site.env['WEBHOOK_SECRET'] ?? '';
  site.env['WEBHOOK_SECRET'] = (await newSecrets()).WEBHOOK_SECRET;
  await site.lastro('secrets', 'accept', 'WEBHOOK_SECRET');
  // Wait for the running process to publish the journal in the background.
  await eventually('the journal', async () => !(await hasUnpublishedEntries(site.pool())) || undefined);
  await stop();
  const orders = { open, withdrawn, signed, undecided, lostSigned, lostOpen };
  keys = Object.fromEntries(
    Object.entries(orders).map(([name, { orderKey }]) => [name, orderKey]),
  ) as typeof keys;
  await restore();
  startWithLeakedKey = await start(false, { PERSON_ID_KEY: leakedIdKey }).then(
    stop,
    (error: unknown) => error,
  );
  await start();
});
afterAll(async () => {
  await stop();
  await snapshots.close();
  await site.close();
});

describe('a process that starts on a restored database', () => {
  it('after a database restore, withdrawn orders stay withdrawn and signed orders stay signed', async () => {
    expect((await area.sign(keys.withdrawn, other)).status).toBe(409);
    expect((await area.read(keys.withdrawn)).body.signing?.withdrawal?.cause).toBe('requested');
    expect((await area.withdraw(keys.signed)).status).toBe(409);
    expect((await area.read(keys.signed)).body.signing).toMatchObject({
      state: 'signed',
      signatures: [{ document: other.cpf }],
    });
  });

  it('does not decide an order again if it was withdrawn after the restore point', async () => {
    expect((await area.read(keys.undecided)).body).toMatchObject({
      status: 'failed',
      failureReason: 'cancelada',
    });
  });

  it("a company's orders stay undecided if a restore lost a change to its mandate or its director", async () => {
    for (const company of [aurora, other])
      expect(await area.order(company)).toMatchObject({ status: 'processing', signingState: null });
  });

  it('open orders of a company with a lost mandate change are put on hold, and signatures do not complete them', async () => {
    await expect.poll(async () => (await area.read(keys.open)).body.presentation?.signable).toBe(false);
    expect((await area.sign(keys.open, aurora)).body.signingState).toBe('awaiting_signatures');
  });

  it("orders lost in a restore still count against the signers' yearly amount limit", async () => {
    expect((await area.order(limited, 20_000)).verdict).toBe('no_quorum');
  });

  it('rejects a leaked secret that was rotated after the restore point', async () => {
    const config = parseConfig({ ...site.env, WEBHOOK_SECRET: leaked });
    await expect(installationSecret(config, site.pool(), 'WEBHOOK_SECRET')).rejects.toThrow('does not match');
  });

  it('a process refuses to start if it cannot read the recovery journal, as when it runs with a PERSON_ID_KEY that was since replaced', () => {
    expect(String(startWithLeakedKey)).toMatch(/not starting.*PREVIOUS_PERSON_ID_KEYS/);
  });

  it('a restore does not undo restrictions on who may read a table, or bring back ended access to personal columns', async () => {
    const { metadata } = await site.withLake((lake) => loadTable(lake, 'dados.narrowed'));
    expect(metadata.properties['lastro.readers']).toBe('areas:JUR01');
    expect(metadata.properties['lastro.personal']).toContain('hidden');
    expect(await grantedTables(site.pool(), { clientId: 'portal', subject: 'bia' }, new Date())).toEqual(
      new Set(),
    );
  });

  it('a removed publication stays so after a restore, and the record of its copy is forgotten', async () => {
    expect((await site.pool().query('SELECT FROM publications WHERE removed_at IS NOT NULL')).rowCount).toBe(
      1,
    );
    expect((await site.pool().query('SELECT FROM publication_copies')).rowCount).toBe(0);
  });

  it('a query that is no longer shared stays so after a restore', async () => {
    expect((await site.pool().query('SELECT shared_with FROM saved_analyses')).rows).toEqual([
      { shared_with: null },
    ]);
  });

  it.each(['relatorios_programados', 'sessoes_portal'])(
    'scheduled reports and portal sessions that were deleted stay deleted after a restore (table %s)',
    async (table) => {
      expect((await site.pool().query(`SELECT FROM ${table}`)).rowCount).toBe(0);
    },
  );

  it("a restore does not undo a credit model's rollback, a raised score cut-off, or the revocation of a reviewer's answer saved for reuse", async () => {
    const db = site.pool();
    expect((await db.query('SELECT FROM respostas_revisao WHERE revogada_em IS NULL')).rowCount).toBe(0);
    expect((await currentRoles(db, 'giro')).champion).toBe(1);
    expect((await loadWithCutOff(db, 'giro', 1)).approve.from).toBe(600);
  });
});

describe('the reconciliation', () => {
  let firstResult: Reconciliation;

  it('reconciliation lists by bank area the operations that a restore undid, except mandate changes that an operator has already confirmed', async () => {
    await site.lastro('mandates', 'confirm', '900.000.303-25', '--reason', 'Entered by mistake');
    const { reconciliation } = await site.lastro<{ reconciliation: Reconciliation }>(
      ...['database', 'restored', '--reason', 'test'],
    );
    firstResult = reconciliation;
    const outcomes = reconciliation.undone.map(({ area, id, reapplied }) => `${area} ${id} ${reapplied}`);
    expect(outcomes.sort()).toEqual(
      [
        ...[keys.withdrawn, keys.signed, keys.undecided, 'apr_1'].map((id) => `JUR01 ${id} true`),
        ...[keys.lostSigned, keys.lostOpen].map((id) => `JUR01 ${id} false`),
        ...['CRD01 giro true', 'CRD01 giro true', 'null WEBHOOK_SECRET true', `null ${aurora.cnpj} false`],
        ...['null dados.narrowed true', 'null dados.narrowed true', 'null dados.widened false'],
        ...['null dados.narrowed true', 'null PERSON_ID_KEY true'],
      ].sort(),
    );
    expect(reconciliation).toMatchObject({ finished: true, unconfirmedMandates: 1 });

    // The other lost order's contract has a CPF, which the journal must not keep.
    expect(undoneText(reconciliation.undone).filter((line) => /\bCCB/.test(line))).toEqual([
      expect.stringMatching(`LOST .*${keys.lostOpen}.*area JUR01, contract "CCB 2026/17"`),
    ]);
  });

  it('the list of lost changes can be printed again, even after the reconciliation is repeated', async () => {
    await site.lastro('database', 'restored', '--reason', 'The first output is lost');

    const { stdout } = await site.attempt('database', 'reconciliations');
    expect(stdout).toMatch(new RegExp(`LOST .*${keys.lostOpen}.*area JUR01, contract "CCB 2026/17"`));
    expect(stdout).toMatch(new RegExp(`LOST .*${keys.lostSigned}`));
    expect(stdout).not.toContain(limited.cpf);
    expect(await site.lastro('database', 'reconciliations')).toEqual([
      { finishedAt: expect.any(String), reconciliation: firstResult },
    ]);
  });

  it('after a restore, reconciliation reapplies a lost change that narrowed who may read a table, but not one that widened it', async () => {
    const readersOf = (name: string) =>
      site.withLake(async (lake) => (await loadTable(lake, name)).metadata.properties['lastro.readers']);
    expect([await readersOf('dados.narrowed'), await readersOf('dados.widened')]).toEqual([
      'areas:JUR01',
      'admin',
    ]);
  });
});

describe('operation after reconciliation', () => {
  it("re-entering a lost mandate change clears the company's unconfirmed status and keeps the change's original time, but a different change does not clear it", async () => {
    const unconfirmed = () => site.lastro<{ key: string; changedAt: string }[]>('mandates', 'unconfirmed');
    const [lost] = await unconfirmed();
    await applyMandates(site, mandatesOf({ suspended: true }));
    expect(await unconfirmed()).toEqual([]);
    const { rows } = await site
      .pool()
      .query('SELECT vigente_desde FROM versoes_mandato WHERE chave = $1 AND versao = 2', [aurora.cnpj]);
    expect(rows[0].vigente_desde.toISOString()).toBe(lost?.changedAt);
    expect((await area.order(aurora)).verdict).toBe('no_quorum');
    // The director signed while the restored database lacked their suspension, so that signature must not
    // complete the order.
    const signing = async () => (await area.read(keys.open)).body.signing;
    await expect.poll(signing).toMatchObject({ state: 'awaiting_signatures', hold: { reason: 'no_quorum' } });
    await site
      .pool()
      .query(`INSERT INTO unconfirmed_mandates VALUES ('companies', $1, 'lost', now())`, [aurora.cnpj]);
    await applyMandates(site, mandatesOf());
    expect(await unconfirmed()).toHaveLength(1);
  });

  it('an operator can release the amount that a lost order counts against a signing limit, but not that of an existing order', async () => {
    const release = (key: string) =>
      site.attempt('database', 'release-limits', key, '--reason', 'Not signed');
    expect((await release(keys.lostOpen)).exitCode).toBe(0);
    const { verdict, orderKey } = await area.order(limited, 20_000);
    expect(verdict).toBe('quorum');
    expect((await release(orderKey)).exitCode).toBe(1);
  });

  it('a metric reports how long a journal entry has waited to be published to the object store', async () => {
    const waited = async (): Promise<number> => {
      const metrics = await (await fetch(`${desk?.url}/metrics`)).text();
      return Number(/^lastro_journal_unpublished_seconds\S* (.+)$/m.exec(metrics)?.[1]);
    };
    await transaction(site.pool(), async (tx) => {
      // Holding this lock blocks publication of the journal.
      await tx.query('SELECT FROM recovery_state FOR UPDATE');
      await site
        .pool()
        .query(
          `INSERT INTO journal_entries (kind, body, created_at) VALUES ('desk.test', '{}', now() - interval '2 minutes')`,
        );
      await expect.poll(waited).toBeGreaterThan(119);
    });
    await expect.poll(waited).toBeLessThan(60);
  });

  it('the recovery journal contains no personal data, and its old entries about the order desk expire while the other entries are kept', async () => {
    await stop();
    await site.withLake(async ({ store }) => {
      const journal = openJournal(parseConfig(site.env), site.pool(), store);
      const segments = async () =>
        (await storedKeys(site))
          .filter((key) => key.startsWith(segmentFolder))
          .map((key) => key.slice(segmentFolder.length));
      const all = await segments();
      const text = JSON.stringify(await Promise.all(all.map((id) => readSegment(journal, id))));
      expect(text).toContain(keys.lostSigned);
      expect(text).not.toMatch(/90000030\d{3}|Helena|fraude|comitê/);
      await site.pool().query(`UPDATE journal_segments SET created_at = created_at - interval '40 days'
        WHERE created_at < (SELECT max(created_at) FROM journal_segments)`);
      await expireSegments(journal, 36);
      expect(await site.lastro('database', 'reconciliations')).toHaveLength(1);
      await site.pool().query(`UPDATE reconciliations SET finished_at = finished_at - interval '40 days'`);
      await expireSegments(journal, 36);
      expect(await site.lastro('database', 'reconciliations')).toEqual([]);

      const left = await segments();
      expect(left.filter((id) => id.startsWith('recent/')).length).toBeLessThanOrEqual(1);
      expect(left.length).toBeLessThan(all.length);
      expect(left).toEqual(expect.arrayContaining(all.filter((id) => id.startsWith('jrn_'))));
      expect(await isBehind(journal, 'all')).toBe(false);
    });
  });
});
