import { describe, expect, it } from 'vitest';
import { order } from '../../../test/archive/test-archive.ts';
import { type AttributeValue, canonicalItem, type Item } from '../items/item.ts';
import { parsed } from '../mapping/values.ts';
import { anonymous, hasRemains, withoutMentions } from './anonymise.ts';
import { openFinder } from './pii-scan.ts';

const [cpf, email, name] = ['52998224725', 'jp@example.com', 'João Pedro Sampaio'];
const finder = openFinder([
  { kind: 'cpf', value: cpf },
  { kind: 'email', value: email },
]);

const typed = (value: object): AttributeValue => parsed({ S: JSON.stringify(value) });
const entry = { cliente_participante_id: cpf, nome: name, email };
const signedWith = (events: AttributeValue): Item =>
  order('o1', { participantes: typed([entry]), logs_eventos: events });

describe("an erased person's name", () => {
  it.each([
    { name: 'sign', data: { signer: { name, email } } },
    { name: 'sign', by: cpf, data: { signer: { name: 'João Sampaio' } } },
    { name: 'sign', signer: { firstName: 'João', lastName: 'Sampaio', email } },
    { name: 'sign', signer: { nome_completo: 'J. P. Sampaio Jr.', cpf: '529.982.247-25' } },
    { name: 'sign', text: 'Assinado por JOAO PEDRO SAMPAIO.' },
  ])('leaves the event %j, which keeps its own name', (event) => {
    for (const events of [typed([event]), { S: JSON.stringify([event]) }]) {
      const erased = anonymous(signedWith(events), cpf, finder);
      expect(canonicalItem(erased)).not.toMatch(/jo[aã]o|sampaio/i);
      expect(canonicalItem(erased)).toContain('"name":{"S":"sign"}');
      expect(hasRemains(erased)).toBe(false);
    }
  });

  it.each([
    { signer: { name: 'João Pedro Sampaio Filho', cpf: '11144477735' } },
    { signer: { name: 'Maria Sampaio', email: 'maria@example.com' } },
    { document: { name: 'Contrato de Câmbio' } },
  ])('does not take %j with it', (event) => {
    const events = typed([event]);
    expect(anonymous(signedWith(events), cpf, finder).logs_eventos).toEqual(events);
  });

  it("leaves somebody else's order, if it stands beside their e-mail address", () => {
    const erased = withoutMentions(order('o1', { copias: typed([{ name, email }]) }), finder);
    expect(erased.copias).toEqual(typed([{ name: 'anonimizado', email: 'anonimizado' }]));
  });

  it('is found where an earlier erasure replaced only the e-mail address', () => {
    const earlier = order('o1', {
      participantes: typed([{ cliente_participante_id: 'anonimizado' }]),
      logs_eventos: typed([{ signer: { name, email: 'anonimizado' } }]),
    });
    expect(hasRemains(earlier)).toBe(true);
    expect(canonicalItem(withoutMentions(earlier, openFinder([])))).not.toContain('Sampaio');
  });
});
