// @module-tag slow
// @module-tag extended
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { givenVersion } from '../../../test/models/given-version.ts';
import { type Installation, openInstallation } from '../../../test/recovery/installation.ts';
import { openSnapshots, type Snapshots } from '../../../test/recovery/snapshots.ts';
import { applyMandates } from '../../../test/recovery/stored-desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import { contractPdf, signPdf } from '../../../test/services/builders/signed-pdfs.ts';
import { testAuthority } from '../../../test/services/builders/signing-authority.ts';
import { guardUnconfirmed } from '../../mandates/mandates.ts';
import { loadWithCutOff } from '../../models/versions/cut-off.ts';
import { currentRoles } from '../../models/versions/roles.ts';
import type { Call, Partners } from '../../partners/partners.ts';
import { publishOrWarn } from '../../platform/journal/watch.ts';

let site: Installation;
let snapshots: Snapshots;

beforeEach(async () => {
  site = await openInstallation();
  snapshots = await openSnapshots(site);
});
afterEach(async () => {
  await snapshots.close();
  await site.close();
});

/**
 * Runs `changes`, then restores the database to its earlier state. When this returns, Lastro has not yet
 * detected the restore.
 */
const lose = async (changes: () => Promise<unknown>): Promise<void> => {
  await publishOrWarn(site.context());
  const restore = await snapshots.take();
  await changes();
  await publishOrWarn(site.context());
  await restore();
};
const reconcile = () => site.lastro('database', 'restored', '--reason', 'test');

const [cnpj, helena, otavio, rita] = [cnpjNumber(1), cpfNumber(1), cpfNumber(2), cpfNumber(3)];
const companyOf = (cpf: string, instrument: object = {}) => ({
  companies: [
    {
      cnpj,
      name: 'Padaria Aurora Ltda',
      instruments: [{ id: 'ata', kind: 'ata', ...instrument }],
      people: [{ cpf, name: 'Diretor', role: 'diretor', instrument: 'ata' }],
      rules: [{ power: '*', signers: [{ diretor: 1 }] }],
    },
  ],
});
const deathOf = (...cpfs: string[]) => ({
  people: cpfs.map((cpf) => ({ cpf, name: 'Diretor', deceased: true })),
});
const unconfirmed = async () =>
  (await site.lastro<{ key: string }[]>('mandates', 'unconfirmed')).map(({ key }) => key);

const authority = testAuthority();
const checkSignatureOf = async (cpf: string) => {
  site.env['SIGNATURE_TRUST'] = await authority.writeTrust(site.folder);
  const file = join(site.folder, 'signed.pdf');
  await writeFile(file, signPdf(contractPdf(), authority.person('Diretor', cpf)));
  const act = ['--company', cnpj, '--power', 'sign_credit_contract', '--amount', '10.00'];
  const { stdout, exitCode } = await site.attempt('signatures', 'check', file, ...act, '--json');
  return { exitCode, ...JSON.parse(stdout) };
};
const undetermined = { exitCode: 1, authority: 'undetermined', authorityReason: 'unconfirmed_mandate' };

it("a signer's authority is undetermined if a restore lost the revocation of the legal instrument that empowers them", async () => {
  const revoked = companyOf(helena, { revokedAt: '2020-01-01T00:00:00Z' });
  const warning = async () => (await site.attempt('mandates', 'show', cnpj)).stderr;
  await applyMandates(site, companyOf(helena));
  expect(await checkSignatureOf(helena)).toMatchObject({ exitCode: 0, authority: 'sufficient' });
  await lose(() => applyMandates(site, revoked));
  expect(await checkSignatureOf(helena)).toMatchObject(undetermined);
  expect(await warning()).toContain('older than the object store');
  await reconcile();
  expect(await checkSignatureOf(helena)).toMatchObject(undetermined);
  expect(await warning()).toContain('lastro mandates unconfirmed');
  await applyMandates(site, revoked);
  expect(await checkSignatureOf(helena)).toMatchObject({ exitCode: 1, authority: 'insufficient' });
  expect(await warning()).toBe('');
});

it('a person whose record was lost in a restore stays unconfirmed until the record is entered again, even if no restored mandate names them', async () => {
  await applyMandates(site, companyOf(helena));
  await lose(() => applyMandates(site, { ...companyOf(otavio), ...deathOf(otavio) }));
  await reconcile();
  await applyMandates(site, companyOf(otavio));
  expect(await unconfirmed()).toEqual([otavio]);
  expect(await checkSignatureOf(otavio)).toMatchObject(undetermined);
  await applyMandates(site, deathOf(otavio));
  expect(await unconfirmed()).toEqual([]);
  expect((await site.pool().query('SELECT FROM lost_subject_keys')).rowCount).toBe(0);
});

it('partner lookups fail for a person whose record a restore lost, until the record is re-entered or an operator confirms it by CPF or hash', async () => {
  await lose(() => applyMandates(site, deathOf(helena, otavio, rita)));
  await reconcile();
  const partner = { civilRecords: async () => ({ raw: '[]' }) } as unknown as Partners;
  const ask = (cpf: string) => guardUnconfirmed(site.pool(), partner).civilRecords([cpf], {} as Call);
  await expect(ask(otavio)).rejects.toThrow('a restore undid');
  await expect(ask(cpfNumber(4))).resolves.toEqual({ raw: '[]' });
  const restoreAgain = await snapshots.take();
  await applyMandates(site, deathOf(helena));
  await site.lastro('mandates', 'confirm', otavio, '--reason', 'Entered by mistake');
  const left = await unconfirmed();
  expect(left).toEqual([expect.stringMatching(/^[0-9a-f]{64}$/)]);
  await site.lastro('mandates', 'confirm', ...left, '--reason', 'Entered by mistake');
  expect(await unconfirmed()).toEqual([]);
  await publishOrWarn(site.context());
  await restoreAgain();
  await reconcile();
  await expect(ask(helena)).rejects.toThrow('a restore undid');
  expect(await unconfirmed()).toHaveLength(1);
});

const model = (command: string, ...args: string[]) =>
  site.lastro('model', command, 'giro', ...args, '--reason', 'Decidido no comitê');
const promote = async (...numbers: number[]): Promise<void> => {
  for (const number of numbers) await model('promote', String(number), '--despite-objections');
};
const givenChampions = async (...numbers: number[]): Promise<void> => {
  for (const months of [6, 7, 8]) await givenVersion(site.pool(), { months });
  await promote(...numbers);
};
const champion = async () => (await currentRoles(site.pool(), 'giro')).champion;

it('after a database restore, a credit model that had been rolled back is neither used for scoring nor the target of a later rollback', async () => {
  await givenChampions(1, 2, 3);
  await lose(() => model('rollback').then(() => model('rollback')));
  const score = await site.attempt('model', 'score', 'giro', '--from', 'a.b', '--table', 'a.c');
  expect(score).toMatchObject({ exitCode: 1, error: expect.stringContaining('lastro database restored') });
  await reconcile();
  expect(await champion()).toBe(1);
  const again = await site.attempt('model', 'rollback', 'giro', '--reason', 'test');
  expect(again.error).toContain('no previous champion');
});

it("if a restore loses a credit model's rollback from version 2 to 3 and a later promotion of version 1, reconciliation makes 3 the champion", async () => {
  await givenChampions(3, 2);
  await lose(() => model('rollback').then(() => promote(1)));
  await reconcile();
  expect(await champion()).toBe(3);
});

it('a credit model that was retired stays retired after a restore', async () => {
  await givenChampions(1);
  await lose(() => model('retire'));
  await reconcile();
  expect(await champion()).toBeUndefined();
});

it('reconciliation does not apply the score cut-off of a rolled-back credit model to the model in production', async () => {
  await givenChampions(1);
  const cutOff = async () => (await loadWithCutOff(site.pool(), 'giro', 1)).approve.from;
  const before = await cutOff();
  await lose(async () => {
    await promote(2);
    await model('cut-off', String(before + 50));
    await model('rollback');
  });
  await reconcile();
  expect(await cutOff()).toBe(before);
});
