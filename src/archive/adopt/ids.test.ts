import { expect, it } from 'vitest';
import { severalItemsMapping } from '../../../test/archive/keyed-tables.ts';
import { itemOf, lia, type Plain, requester, rui } from '../../../test/archive/table-shapes.ts';
import { doubtsOf } from './doubts.ts';
import { proposeMapping } from './propose.ts';

type Fields = Record<string, Plain>;

const propose = (fields: Fields) => {
  const sample = [itemOf({ id: '1', ...fields })];
  const mapping = proposeMapping({
    name: 't',
    items: 1,
    keys: [{ name: 'id', type: 'S' }],
    indexes: [],
    ttl: null,
    sample,
  });
  return { ...mapping, doubts: doubtsOf(sample, mapping) };
};

const email = 'lia@example.com';
const unidentified = expect.stringContaining('no valid CPF, CNPJ or e-mail address');

it.each<[Plain, string | null, unknown]>([
  [[{ recipientId: '1', email }], 'email', undefined],
  [[{ key: 'a7006381', email, documentation: '529.982.247-25' }], 'documentation', undefined],
  [[{ signerId: '1', cnpj: requester, login: lia }], 'login', undefined],
  [[{ cpf: '***.982.247-**', email }], 'email', undefined],
  [[{ cpf: lia, email }, { email: 'b@example.com' }, { email: 'c@example.com' }], 'email', undefined],
  [[{ cpf: lia }, { cpf: rui }, { email }], 'cpf', expect.stringContaining('1 of 3 participants')],
  [[{ recipientId: '1', name: 'Lia' }], 'recipientId', unidentified],
  [{ [lia]: { email }, [rui]: { email: 'rui@example.com' } }, null, undefined],
  [[lia, rui], null, undefined],
  [['7', '8'], null, unidentified],
])('the id of the participants %j is at %s', (signers, place, doubt) => {
  const { participant, doubts } = propose({ signers });

  expect(participant?.cliente_participante_id).toBe(place);
  expect(doubts.cliente_participante_id).toEqual(doubt);
});

it.each<[Fields, string, unknown]>([
  [{ customer: { id: '7', email, taxId: requester } }, 'customer.taxId', undefined],
  [{ customer: { id: '7', email } }, 'customer.email', expect.stringContaining('a guess')],
  [{ customerId: '7', sender: { email } }, 'customerId', unidentified],
  [{ customerId: '7', inscricao: requester }, 'inscricao', expect.stringContaining('a guess')],
  [{ sender: { email }, signers: [{ cpf: lia }] }, '?', undefined],
  [{ signer: { cpf: lia } }, '?', undefined],
  [{ fields: [{ name: 'CNPJ', value: requester }] }, 'fields.name=CNPJ.value', undefined],
])("the customer's id in %j is at %s", (fields, place, doubt) => {
  const { attributes, doubts } = propose(fields);

  expect(attributes.cliente_requisitante_id).toBe(place);
  expect(doubts.cliente_requisitante_id).toEqual(doubt);
});

it('the related items that a run would delete are among the doubts', () => {
  expect(doubtsOf([], severalItemsMapping).relatedItems).toMatch(
    /SK starts with .*#SIGNER#.*#EVENT#.* deleted/,
  );
  expect(propose({}).doubts).not.toHaveProperty('relatedItems');
});
