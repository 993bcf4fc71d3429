import assert from 'node:assert/strict';
import { cnpjNumber, cpfNumber } from '../../services/builders/document-numbers.ts';
import { type Lastro, put } from '../driver.ts';
import { placeLoan, sign } from '../loans.ts';
import { isSince, type Version } from '../releases.ts';
import { savePdf, storedValuesOf } from './orders.ts';
import type { Store } from './store.ts';

export const cnpj = cnpjNumber(1);

export const [hilda, osmar, alice, breno] = ['Hilda Reis', 'Osmar Luz', 'Alice Mota', 'Breno Sá'].map(
  (name, at) => ({ cpf: cpfNumber(at + 1), name, role: 'diretor' }),
);

/** Any two directors sign. Releases before 0.7.0 spell that rule with `signers`. */
const recordOf = (people: object[], version: Version) => ({
  cnpj,
  name: 'Aurora Ltda',
  people,
  rules: [{ power: '*', [isSince(version, '0.7.0') ? 'allow' : 'signers']: [{ diretor: 2 }] }],
});

const apply = ({ site, text }: Lastro, record: object): Promise<string> => {
  put(site, 'inputs/mandates.json', { companies: [record] });
  return text('mandates', 'apply', 'inputs/mandates.json');
};

const readCompany = ({ call }: Lastro) =>
  call('GET', `/v1/mandates/companies/${cnpj}`, { area: '*', scope: 'mandates:read' });

type Kept = { signed: ReturnType<typeof storedValuesOf>; halfSigned: string };

/** Two versions of a company's mandate, its statement of powers, and a signed and a half-signed order. */
export const mandates: Store<Kept> = {
  since: '0.3.0',
  isServed: true,

  fill: async (old, version) => {
    await apply(old, recordOf([hilda, osmar], version));
    await apply(old, recordOf([hilda, osmar, alice], version));

    const [signed, halfSigned] = [await placeLoan(old, cnpj), await placeLoan(old, cnpj)];
    await sign(old, halfSigned, hilda.cpf);
    await sign(old, signed, hilda.cpf);
    await sign(old, signed, alice.cpf);

    await savePdf(old, signed, 'signed/order.pdf');
    if (isSince(version, '0.4.0')) {
      await old.text('mandates', 'statement', cnpj, '--out', 'signed/statement.pdf');
    }

    return { signed: storedValuesOf(await old.decided(signed)), halfSigned };
  },

  read: async (current, { signed }) => {
    const { record, history } = await readCompany(current);
    assert.deepEqual(record.people.map(({ name }) => name).sort(), [alice.name, hilda.name, osmar.name]);
    assert.equal(history.length, 2);

    const reader = { area: '*', scope: 'mandates:read' };
    const { items } = await current.call('GET', `/v1/mandates/companies/${cnpj}/versions`, reader);
    assert.deepEqual(
      items[0].differences.map(({ after }) => after?.name),
      [alice.name],
    );

    const order = await current.call('GET', `/v1/orders/${signed.orderKey}`);
    assert.deepEqual(storedValuesOf(order), signed);
    assert.deepEqual([order.state, order.signing.signatures.length], ['signed', 2]);

    await savePdf(current, signed.orderKey, 'inputs/order.pdf');
    await current.text('quorum', 'verify', 'inputs/order.pdf', '--jwks', 'signed/jwks.json');
  },

  write: async (current, { halfSigned }) => {
    assert.equal(await sign(current, halfSigned, alice.cpf), 'signed');

    const { companies } = await current.json('mandates', 'export', '--company', cnpj);
    await apply(current, { ...companies[0], people: [...companies[0].people, breno] });

    const orderKey = await placeLoan(current, cnpj);
    assert.equal(await sign(current, orderKey, breno.cpf), 'awaiting_signatures');
    assert.equal(await sign(current, orderKey, osmar.cpf), 'signed');

    const author = { area: '*', scope: 'mandates:read mandates:write' };
    const form = { kind: 'procuracao' };
    const [stored] = (await current.json('mandates', 'export', '--company', cnpj)).companies;
    const records = { companies: [{ ...stored, name: 'Aurora S.A.' }] };
    const body = { records, form, reason: 'Nova razão social.' };
    const { id } = await current.call('POST', '/v1/mandates/changes', { ...author, body });
    const path = `/v1/mandates/changes/${id}`;
    await current.call('POST', `${path}/reject`, { ...author, body: { reason: 'Falta a ata.' } });
    assert.deepEqual((await current.call('GET', path, author)).correction.form, form);
  },
};
