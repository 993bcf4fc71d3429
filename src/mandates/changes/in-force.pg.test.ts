import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { demo } from '../../../test/services/builders/desk.ts';
import { cnpjNumber, cpfNumber } from '../../../test/services/builders/document-numbers.ts';
import {
  type MandatesDesk,
  ofGraveActs,
  openMandatesDesk,
} from '../../../test/services/builders/mandates.ts';
import { type StandInIssuer, startIssuer } from '../../../test/services/servers/issuer.ts';
import { register } from '../../entry/commands/access.ts';
import { PartnerUnavailable } from '../../partners/partners.ts';
import { register as registerMandates } from '../cli.ts';
import { mandateOf, powersFor } from '../model/powers.ts';
import type { Company } from '../model/schema.ts';
import { civilRecordOf } from '../source/people.ts';
import { responseOf } from '../source/responses.ts';
import { previewRecords } from './preview.ts';

let issuer: StandInIssuer;
let desk: MandatesDesk;
beforeAll(async () => {
  issuer = await startIssuer();
  desk = await openMandatesDesk({
    OIDC_ISSUER: issuer.url,
    OIDC_FILTERS_SCOPES: 'true',
    PARTNERS_URL: undefined,
    MANDATES_FIRST: 'true',
  });
});
afterAll(() => Promise.all([desk.close(), issuer.close()]));

const scope = 'mandates:read mandates:write mandates:approve';
const person = (sub: string, area: string, given = scope) =>
  issuer.token({ aud: 'lastro', azp: 'portal', sub, auth_time: 1, scope: given, areas: [area] });
const propose = async (records: object, as: string) =>
  (await desk.call('POST', '/v1/mandates/changes', { as, body: { records, reason: 'Ajuste.' } })).body;
const approve = ({ id, digest }, as: string) =>
  desk.call('POST', `/v1/mandates/changes/${id}/approve`, { as, body: { digest } });
const newcomer = {
  name: 'Outra',
  people: [{ cpf: cpfNumber(1), name: 'Nuno Reis', role: 'procurador' }],
  rules: [{ power: '*', signers: [{ procurador: 1 }] }],
};

describe('the first record of a company', () => {
  const { cnpj } = demo('joint').company;

  it("compares a company's first stored mandate with the signers that the partner system lists", async () => {
    const [preview] = (await propose({ companies: [{ ...newcomer, cnpj }] }, await person('ana', 'CRD02')))
      .records;
    expect(preview).toMatchObject({ comparedWith: 'source', gains: ['Nuno Reis'], isWhole: true });
    expect(preview.loses.length).toBeGreaterThan(1);
    expect(preview.findings[0].code).toBe('replaces_source');
  });

  it("reports that a company's first stored mandate replaces nothing if the partner system does not know the company", async () => {
    const change = await propose(
      { companies: [{ ...newcomer, rules: [...newcomer.rules, ofGraveActs], cnpj: cnpjNumber(1) }] },
      await person('ana', 'CRD02'),
    );
    expect(change.records[0]).toMatchObject({ comparedWith: 'nothing', loses: [], findings: [] });
  });

  it("a dry run reports if a company's first mandate cannot be compared (partner system down) or will not be read by orders", async () => {
    const dryRun = async (env: object) =>
      (
        await runCommand(registerMandates, ['mandates', 'apply', '-', '--dry-run'], {
          pool: desk.db,
          env: { LASTRO_HOME: desk.home, PARTNERS_URL: `${desk.url}/no-partner`, ...env },
          stdin: JSON.stringify({ companies: [{ ...newcomer, cnpj }] }),
        })
      ).stdout;
    expect(await dryRun({ MANDATES_FIRST: 'true' })).toContain('could not be read for a comparison');
    expect(await dryRun({})).toContain('will not read this record');
  });

  it('`access withdraw` lists the pending changes that the person proposed', async () => {
    const { id } = await propose(
      { companies: [{ ...newcomer, cnpj: cnpjNumber(2) }] },
      await person('caio', 'CRD02'),
    );
    const args = ['access', 'withdraw', '--subject', 'caio', '--reason', 'Desligado', '--json'];
    const { stdout } = await runCommand(register, args, { pool: desk.db, env: { LASTRO_HOME: desk.home } });
    expect(JSON.parse(stdout)).toMatchObject({ pendingChanges: [id], keptAnswers: [] });
  });
});

it('a change takes effect only when a second person approves what was shown', async () => {
  const cnpj = cnpjNumber(77);
  const [author, approver] = [await person('ana', 'CRD02'), await person('bia', 'CRD02')];
  const readCompany = () => desk.call('GET', `/v1/mandates/companies/${cnpj}`, { as: approver });
  const change = await propose({ companies: [{ ...newcomer, cnpj }] }, author);
  const other = await propose({ companies: [{ ...newcomer, cnpj: cnpjNumber(78) }] }, author);
  expect(change.records).toMatchObject([{ gains: ['Nuno Reis'] }]);

  for (const as of [author, await person('ANA', 'CRD01')])
    expect((await approve(change, as)).body.type).toBe('/problems/second-person-required');
  expect((await approve({ ...change, digest: other.digest }, approver)).status).toBe(409);
  expect((await readCompany()).status).toBe(404);

  expect((await approve(change, approver)).status).toBe(200);
  expect((await readCompany()).body.record).toMatchObject(newcomer);
});

describe('a change of an area', () => {
  it("lists the partner system's parameters that an area change drops, and requires an approver from another area", async () => {
    const change = await propose(
      { areas: [{ id: 'CRD02', name: 'Outro nome' }] },
      await person('ana', 'CRD02'),
    );
    expect(change.records[0]).toMatchObject({ comparedWith: 'source', needsOutsideApprover: true });
    expect(change).toMatchObject({ names: { handwritten: 'Assinatura de próprio punho' } });
    expect(change.records[0].parameters).toContainEqual({
      name: 'maxAmount',
      before: '50000000.00',
      after: null,
      loosens: true,
    });
    expect((await approve(change, await person('bia', 'CRD02'))).body.type).toContain(
      'second-person-required',
    );

    const listed = async (as: string) =>
      (await desk.call('GET', '/v1/mandates/changes', { as })).body.items.map(({ id }) => id);
    expect(await listed(await person('duda', 'CRD01', 'mandates:read'))).not.toContain(change.id);
    const outsider = await person('duda', 'CRD01');
    expect(await listed(outsider)).toContain(change.id);
    expect((await approve(change, outsider)).status).toBe(200);
  });

  const area = {
    id: 'JUR01',
    name: 'Jurídico',
    maxAmount: '1000.00',
    signingDeadlineDays: 10,
    powers: ['open_account'],
  };

  it.each([
    [{ declaredPowers: ['open_account'] }, true],
    [{ powers: ['open_account', 'sign_guarantee'] }, true],
    [{ maxAmount: '1000.01' }, true],
    [{ signingDeadlineDays: undefined }, true],
    [{ evidenceRetentionDays: 1 }, true],
    [{ product: 'outro' }, true],
    [{ maxAmount: '999.00', evidenceRetentionDays: 4000, active: false, minGuarantors: 1 }, false],
    [{ name: 'Outro nome' }, false],
  ])(
    "a change to a department's settings (%j) needs an outside approver or an admin only if it loosens a restriction (loosens: %s)",
    async (edit, loosens) => {
      await desk.apply({ areas: [area] });
      const change = await propose({ areas: [{ ...area, ...edit }] }, await person('ana', 'JUR01'));
      expect(change.records[0].parameters.map(({ name }) => name).sort()).toEqual(Object.keys(edit).sort());
      if (!loosens) expect((await approve(change, await person('duda', 'CRD01'))).status).toBe(404);
      expect((await approve(change, await person('bia', 'JUR01'))).status).toBe(loosens ? 403 : 200);
      if (loosens) expect((await approve(change, await person('eva', 'JUR01', 'admin'))).status).toBe(200);
    },
  );
});

describe('the preview of a first record', () => {
  const now = new Date();
  const down = () => Promise.reject(new PartnerUnavailable('domains', 'timeout', 'no response'));
  const preview = async (kind: string, content: object, partners: object) => {
    const deps = { db: desk.db, partners: { ...desk.parts.partners, ...partners }, usesStored: () => true };
    return (await previewRecords(deps, [{ kind, content, basedOn: 0 } as never], now))[0];
  };
  const [nuno] = newcomer.people;
  const record = { ...newcomer, cnpj: cnpjNumber(10) };
  const serving = (company: object, more: object = {}) => {
    const content = { ...record, ...company } as Company;
    const mandate = mandateOf({ content, version: 1 });
    return {
      powers: async ({ power }) =>
        responseOf('powers', { ...powersFor(content, mandate, power), ...more }, now),
    };
  };
  const [rule] = record.rules;
  const guarantee = ['sign_guarantee'];

  it('still shows who gained the power to sign after the record is stored', async () => {
    const content = { ...record, cnpj: cnpjNumber(19) } as Company;
    await desk.apply({ companies: [content] });

    const deps = { db: desk.db, partners: desk.parts.partners, usesStored: () => true };
    const [shown] = await previewRecords(deps, [{ kind: 'companies', content, basedOn: 0 }], now, true);
    expect(shown?.gains).toEqual(['Nuno Reis']);
  });

  it.each<[string, object, (string | null)[]]>([
    ['nothing', {}, []],
    ['a suspension for one power', { people: [{ ...nuno, suspended: guarantee }] }, guarantee],
    ['an excepted power', { rules: [{ ...rule, exceptPowers: guarantee }] }, [null]],
    ['a ceiling', { people: [{ ...nuno, upTo: '100.00' }] }, [...guarantee, 'open_account']],
    ['a required approval', { rules: [{ ...rule, needs: ['conselho'] }] }, [...guarantee, 'open_account']],
  ])(
    "the preview of a company's first stored mandate shows the powers gained by dropping %s from the partner's mandate",
    async (_, theirs, powers) => {
      const keys = ['open_account', ...guarantee].map((key) => ({ key, name: key }));
      const domains = async () => responseOf('domains', { powers: keys }, now);
      const { gains, acts, isWhole } = await preview('companies', record, { ...serving(theirs), domains });
      expect([gains, isWhole]).toEqual([powers.length > 0 ? ['Nuno Reis'] : [], true]);
      expect(new Set(acts.map(({ power }) => power))).toEqual(new Set(powers));
    },
  );

  it("the preview of a company's first stored mandate is marked incomplete if the partner system's mandate is invalid", async () => {
    expect(await preview('companies', record, serving({}, { groups: [] }))).toMatchObject({ isWhole: false });
  });

  it("a department's first stored settings need an approver from another department if the partner systems with its current settings are down", async () => {
    const area = { id: 'NOVA1', name: 'Nova' };
    expect(await preview('areas', area, { domains: down, parameters: down })).toMatchObject({
      comparedWith: 'unavailable',
      needsOutsideApprover: true,
      isWhole: false,
    });
  });

  it.each<[object, string[], string[]]>([
    [{ deceased: true }, ['deceased'], ['Outra']],
    [{ capacity: 'represented' }, ['capacity'], ['Outra']],
    [{ maritalStatus: 'married', spouse: cpfNumber(12) }, ['married', 'separateProperty', 'spouse'], []],
  ])(
    "a change preview lists the civil data from the partner system (%j) that a person's first stored record would override",
    async (theirs, changed, represents) => {
      const own = { cpf: cpfNumber(11), name: 'Olga Reis' };
      await desk.apply({ companies: [{ ...record, cnpj: cnpjNumber(11), people: [{ ...nuno, ...own }] }] });
      const contact = {
        document: own.cpf,
        name: own.name,
        email: null,
        phone: null,
        alive: !('deceased' in theirs),
      };
      const civilRecords = async () =>
        responseOf('people', [civilRecordOf(contact, { ...own, ...theirs })], now);
      const found = await preview('people', own, { civilRecords });
      expect([found.parameters.map(({ name }) => name), found.represents]).toEqual([changed, represents]);
    },
  );
});
