// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type ChangingDesk,
  openChangingDesk,
  representative,
} from '../../test/services/builders/changing-desk.ts';
import { cnpjNumber } from '../../test/services/builders/document-numbers.ts';
import type { OrderView } from '../orders/view/view.ts';
import type { Preview } from './changes/schema.ts';
import { areaWarningLines } from './conversion/stored-warnings.ts';
import type { Area } from './model/schema.ts';

const loan = 'sign_credit_contract';
const area = {
  id: 'JUR01',
  name: 'Jurídico',
  notify: false,
  product: 'giro',
  platforms: ['bankline', 'mobile'],
  signingHosts: ['a.example', 'b.example'],
  maxAmount: '900000.00',
};
const people = [representative('A', 'diretor')];
const forbidding = (product: string) => [
  { power: '*', allow: [{ diretor: 1 }] },
  { power: '*', products: [product], forbid: true },
];

let desk: ChangingDesk;
let cnpj: string;
let order: OrderView;

beforeAll(async () => {
  desk = await openChangingDesk();
  await desk.apply({ areas: [area] });
  ({ cnpj } = await desk.company(people, forbidding('rural')));

  order = await desk.orderFor(cnpj);
  await desk.orderFor(cnpj, { power: 'open_account', amountCents: null });
  await desk.sign(await desk.orderFor(cnpj), 'A');
});
afterAll(() => desk.close());

const dryRun = (file: object, ...flags: string[]) => desk.apply(file, '--dry-run', ...flags);

const findingsOf = async (edit: Partial<Area>): Promise<Preview['findings']> =>
  JSON.parse((await dryRun({ areas: [{ ...area, ...edit }] }, '--json')).stdout).preview[0].findings;

describe('an edit of an area with two open orders and a signed one', () => {
  const edits: { [Field in Exclude<keyof Area, 'id'>]: [value: Area[Field], isReported: boolean][] } = {
    name: [['Outro', false]],
    acronym: [['JU', false]],
    costCenter: [['1', false]],
    active: [[false, true]],
    product: [
      ['rural', true],
      [undefined, true],
    ],
    platforms: [
      [['mobile'], true],
      [['mobile', 'branch'], true],
      [undefined, false],
    ],
    signatureMethods: [[['handwritten'], true]],
    powers: [[[loan], true]],
    declaredPowers: [[[loan], true]],
    guarantorPower: [[loan, true]],
    securesOwnDebt: [[true, true]],
    requesters: [[['person'], true]],
    requiresCivilRecords: [[false, true]],
    amountRequired: [[true, true]],
    minAmount: [['500000.00', true]],
    maxAmount: [
      ['10.00', true],
      ['990000.00', false],
      [undefined, false],
    ],
    minGuarantors: [[1, true]],
    maxGuarantors: [[0, true]],
    decisionDeadlineDays: [[9, true]],
    tracksSignatures: [[false, true]],
    signingDeadlineDays: [[5, true]],
    maxSigningDeadlineDays: [[5, false]],
    awaitPendingChanges: [[true, true]],
    draftRetentionDays: [[5, true]],
    evidenceRetentionDays: [[4_000, false]],
    signingUrl: [['https://a.example/{orderKey}', true]],
    signingHosts: [[['a.example'], true]],
    callbacks: [[false, true]],
    notify: [[true, true]],
    refusalEmail: [['recusas@banco.example', true]],
  };
  const cases = Object.entries(edits).flatMap(([field, values]) =>
    values.map(([value, isReported]) => ({ field, value, isReported })),
  );

  it.each(cases)('$field: $value is reported: $isReported', async ({ field, value, isReported }) => {
    const finding = { code: 'open_orders_unchanged', parameters: [field], openOrders: 2 };

    expect(await findingsOf({ [field]: value })).toMatchObject(isReported ? [finding] : []);
  });

  it('counts an undecided order only for a setting that it keeps, not for a limit that reaches it', async () => {
    const rules = [{ power: '*', allow: [{ diretor: 1 }], needs: ['conselho'] }];
    const waiting = await desk.orderFor((await desk.company(people, rules)).cnpj);

    const findings = await findingsOf({ maxAmount: '10.00', product: 'rural' });
    await desk.post(waiting, 'cancel');

    expect(waiting.state).toBe('needs_review');
    expect(findings).toMatchObject([
      { parameters: ['maxAmount'], openOrders: 2 },
      { parameters: ['product'], openOrders: 3 },
    ]);
  });

  it('is reported to the approver', async () => {
    const as = await desk.token('*', 'mandates:read mandates:write');
    const body = { records: { areas: [{ ...area, active: false }] }, reason: 'Área encerrada.' };
    const change = await desk.call<{ records: Preview[] }>('POST', '/v1/mandates/changes', { as, body });

    expect(change.body.records[0]?.findings).toMatchObject([{ parameters: ['active'], openOrders: 2 }]);
  });

  it('is reported after the first 20 changes of a file, for an area with open orders only', async () => {
    const others = Array.from({ length: 20 }, (_, n) => ({ id: `N${n}`, name: 'Nova', maxAmount: '1.00' }));
    const { stdout, stderr } = await dryRun({ areas: [...others, { ...area, active: false }] });

    expect(stdout).not.toContain('open order');
    expect(stderr).toMatch(/^Jurídico: warning: the edit of active does not reach 2 open orders.*\n$/);
  });
});

describe('a mistake in an area', () => {
  const mistakes: [edit: Partial<Area>, warning: string][] = [
    [{ product: 'rurall' }, 'product: no rule or limit names the product "rurall"'],
    [{ product: 'Rural' }, 'did you mean "rural"?'],
    [{ id: 'jur01' }, 'id: "jur01" is a new area, and the area "JUR01" stays as it is'],
    [{ signingDeadlineDays: 30, maxSigningDeadlineDays: 5 }, 'orders get the 30 days'],
    [{ tracksSignatures: false, awaitPendingChanges: true }, 'awaitPendingChanges: has no effect'],
    [{ maxGuarantors: 0, guarantorPower: loan }, 'guarantorPower: has no effect'],
    [
      { requesters: ['company'], maxGuarantors: 0, requiresCivilRecords: false },
      'requiresCivilRecords: has no effect',
    ],
  ];

  it.each(mistakes)('%j gets a warning', async (edit, warning) => {
    const { stdout } = await dryRun({ areas: [{ id: 'NEW', name: 'Nova', ...edit }] });

    expect(stdout).toContain(warning);
  });

  it.each<Partial<Area>>([
    { product: 'rural' },
    { product: 'rural2' },
    { product: 'cambio' },
    { signingDeadlineDays: 5, maxSigningDeadlineDays: 5 },
    { requesters: ['company'], requiresCivilRecords: false },
  ])('%j gets none', async (edit) => {
    const { stdout, stderr } = await dryRun({ areas: [{ id: 'NEW', name: 'Nova', ...edit }] });

    expect(stdout + stderr).not.toContain('warning');
  });

  it("warns of a product that a rule misspells, and compares an area with the same file's rules", async () => {
    const company = (product: string) => ({
      cnpj: cnpjNumber(9),
      name: 'Nova',
      people,
      rules: forbidding(product),
    });
    const areas = [{ id: 'NEW', name: 'Nova', product: 'consignado' }];

    expect((await dryRun({ companies: [company('gyro')] })).stdout).toContain(
      'no area has the product "gyro"',
    );
    expect((await dryRun({ areas, companies: [company('consginado')] })).stdout).toContain(
      'write "consignado"',
    );
    const right = await dryRun({ areas, companies: [company('consignado')] });
    expect(right.stderr).not.toContain('warning');
    expect(right.stdout).not.toContain('no area has');
  });
});

describe('a stored edit', () => {
  it('refuses a new order, and leaves the open one as the warning says', async () => {
    const { stderr } = await desk.apply({ areas: [{ ...area, product: 'rural' }] });

    expect(stderr).toContain('the edit of product does not reach 2 open orders');
    expect(await desk.orderFor(cnpj)).toMatchObject({ state: 'refused', failureReason: 'forbidden' });
    expect((await desk.post(order, 'revalidate')).body.state).toBe('awaiting_signatures');
  });

  it('questions a product once, and settings that cancel each other until they are corrected', async () => {
    const odd = { id: 'ODD', name: 'Outra', product: 'rurai', maxGuarantors: 0, guarantorPower: loan };
    const first = await desk.apply({ areas: [odd] });
    const second = await desk.apply({ areas: [{ ...odd, name: 'Mais uma' }] });

    expect(first.stderr.match(/did you mean|has no effect/g)).toEqual(['did you mean', 'has no effect']);
    expect(second.stderr.match(/did you mean|has no effect/g)).toEqual(['has no effect']);
    expect(await areaWarningLines(desk.db, new Date(Date.now() + 60_000))).toEqual([
      expect.stringContaining('area ODD: guarantorPower: has no effect'),
    ]);
  });

  it('says nothing about the stored areas that a file leaves out', async () => {
    const { stderr } = await desk.apply({ areas: [area, { id: 'EVEN', name: 'Outra' }] });
    expect(stderr).not.toContain('ODD');
  });
});
