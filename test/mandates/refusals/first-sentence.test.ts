// @module-tag slow

import { expect, test } from 'vitest';
import type { QuorumInput } from '../../../src/quorum/contract.ts';
import { cnpjNumber } from '../../services/builders/document-numbers.ts';
import { company, director } from '../records.ts';
import { presentationFor, wordCount } from './present.ts';
import { order, randomRefusal } from './random-refusal.ts';

test('the first sentence of 200 refusals is short, and gives the clause, who or what is missing, and why', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const { sound, record, options, cause, mentions } = randomRefusal(seed);
    const { verdict, headline, details } = presentationFor(record, order, options);
    const english = presentationFor(record, order, { ...options, language: 'en' }).headline;
    const context = `seed ${seed}: ${cause}: ${headline}`;

    expect([presentationFor(sound, order).verdict, verdict], context).toEqual(['quorum', 'no_quorum']);
    expect(
      mentions.filter((text) => !headline.includes(text)),
      context,
    ).toEqual([]);
    expect(headline, context).not.toContain(options.names['D']);
    expect(Math.max(wordCount(headline), wordCount(english)), context).toBeLessThanOrEqual(35);
    expect(details, context).toHaveLength(1);
  }
});

const names = { A: 'Helena Duarte Pires', B: 'Rui Sá', C: 'Yara Nakamura' };
const revokedAt = '2026-06-02T14:00:00Z';

test('a revoked president is named with her clause, then the cure, and the rule counts roles', () => {
  const record = company(
    [director('A', { role: 'presidente', revokedAt }), director('B'), director('C')],
    [
      { power: '*', allow: [{ diretor: 2 }] },
      { power: order.power, require: [{ presidente: 1, diretor: 1 }], clause: '9ª' },
    ],
  );

  expect(presentationFor(record, order, { names })).toMatchObject({
    headline:
      'A cláusula 9ª exige 1 presidente, e os poderes de Helena Duarte Pires foram revogados em 02/06/2026',
    details: [
      'Para resolver, é preciso registrar nova ata ou procuração para Helena Duarte Pires como presidente, ou cadastrar quem assumiu a função.',
    ],
    rule: expect.stringContaining('1 presidente e 1 diretor'),
  });
});

test.each([
  [{ until: '2026-04-30' }, 'o mandato de Helena Duarte Pires e Rui Sá terminou em 30/04/2026'],
  [
    { suspended: true },
    'os poderes de Rui Sá estão suspensos; o mandato de Helena Duarte Pires terminou em 30/04/2026',
  ],
])('two missing directors are both named: %j', (second, causes) => {
  const record = company(
    [director('A', { until: '2026-04-30' }), director('B', second)],
    [{ power: '*', allow: [{ diretor: 2 }] }],
  );

  expect(presentationFor(record, order, { names }).headline).toBe(`A regra exige 2 diretores, e ${causes}`);
});

const pair = [{ power: '*', allow: [{ diretor: 2 }] }];

test("a prohibition's refusal quotes its text", () => {
  const record = company([director('A'), director('B')], pair);
  const text = 'CNPJ com situação Baixada';
  const edit = (input: QuorumInput): QuorumInput => ({
    ...input,
    rules: [
      ...input.rules,
      { id: 'baixada', version: 1, effect: 'forbid', power: '*', coverage: 'complete', text },
    ],
  });

  expect(presentationFor(record, order, { names, edit })).toMatchObject({
    headline: 'A empresa proíbe este ato',
    details: [expect.stringContaining('Ninguém pode'), `A vedação diz: “${text}”.`],
  });
});

const formerBoard = ['A', 'B'].map((name) => director(name, { until: '2026-04-30' }));

test('one election renews both terms', () => {
  expect(presentationFor(company(formerBoard, pair), order, { names }).details[0]).toContain(
    'renova o mandato de Helena Duarte Pires como diretor e de Rui Sá como diretor',
  );
});

test('before an elected board takes office, the first advice is the day of its quorum', () => {
  const elected = ['A', 'C'].map((name) => director(name, { from: '2026-07-15' }));
  const { details, remedies } = presentationFor(company([...formerBoard, ...elected], pair), order, {
    names,
  });

  expect(details[0]).toContain('aguardar até 15/07/2026');
  expect(remedies[0]?.steps).toMatchObject([{ text: expect.stringContaining('15/07/2026') }]);
});

test('a holding that need not sign has neither its rule nor its people shown', () => {
  const holding = { ...company([director('B'), director('C')], pair), cnpj: cnpjNumber(2), name: 'Holding' };
  const record = company(
    [director('A', { role: 'administrador' }), { cnpj: holding.cnpj, name: holding.name, role: 'sócio' }],
    [{ power: '*', allow: [{ administrador: 1 }] }],
  );
  const { rule, people } = presentationFor(record, { ...order, holding }, { names });

  expect(rule).not.toContain('diretores');
  expect(people.map(({ name }) => name)).not.toContain(names.B);
});
