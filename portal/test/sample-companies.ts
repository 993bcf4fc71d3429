import fc from 'fast-check';
import type { MandateCompany } from '../../src/client/openapi.ts';
import { mandateTemplates } from '../../src/mandates/changes/templates.ts';
import { checkEntry } from '../../src/mandates/model/check.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';

export const [ana, bia, caio] = [cpfNumber(1), cpfNumber(2), cpfNumber(3)];
const holding = cnpjNumber(2);
const document = `sha256:${'a'.repeat(64)}`;
const term = { from: '2020-01-01', until: '2030-01-01' };
const revokedAt = '2029-03-01T17:30:12.345Z';
const citation = { instrument: 'contrato', clause: '7ª, § 2º', text: 'Conforme o acordo.', document };
const scope = { channels: ['mobile'], products: ['fx'] };

const shares = (['all', 'majority'] as const).flatMap((count) => [
  { roles: { diretor: count }, excludesRequester: true },
  { roles: { diretor: { weight: count } } },
]);

/**
 * A company whose instruments, people, rules and approvals together use every field of the mandates file
 * format.
 */
export const fullCompany: MandateCompany = {
  cnpj: cnpjNumber(1),
  name: 'Empresa',
  instruments: [
    {
      id: 'contrato',
      kind: 'contrato_social',
      title: '3ª alteração',
      issued: '2019-12-01',
      ...term,
      registry: 'JUCESP 1',
      maxAttorneyMonths: 12,
      capital: 3,
      document,
    },
    {
      id: 'procuracao',
      kind: 'procuracao',
      delegatedFrom: 'contrato',
      grantedBy: [ana],
      powers: ['open_account'],
      upTo: '7.50',
      grantorsConfirmed: true,
      adJudicia: true,
      formerHolders: [{ role: 'procurador', title: 'Grupo A' }],
      revokedAt,
    },
    { id: 'sem-reserva', kind: 'substabelecimento', delegatedFrom: 'procuracao', withoutReserve: true },
    {
      id: 'nova',
      kind: 'contrato_social',
      issued: '2029-06-01',
      replaces: ['contrato'],
      replacesRules: ['geral'],
    },
  ],
  people: [
    {
      cpf: ana,
      name: 'Ana',
      role: 'diretor',
      title: 'Diretora Financeira',
      email: 'a@example.com',
      phone: '11999990000',
      ...term,
      upTo: '1000.50',
      weight: 3,
      access: false,
      ...citation,
    },
    {
      cpf: bia,
      name: 'Bia',
      role: 'procurador',
      until: '2030-01-01',
      afterTerm: 'stays',
      afterTermUntil: '2031-01-01',
      delegatedBy: { cpf: ana, role: 'diretor' },
      limits: [{ per: 'quarter', upTo: '9.00', powers: ['open_account'], ...scope }],
      suspended: ['open_account'],
      reservations: ['Só com aval.'],
      revokedAt,
    },
    { cnpj: holding, name: 'Holding', role: 'sócia', onlyConsents: true },
  ],
  rules: [
    {
      id: 'geral',
      power: '*',
      exceptPowers: ['open_account'],
      above: '1.00',
      upTo: '2.00',
      ...term,
      ...scope,
      signers: [{ diretor: 'all' }],
      needs: ['ata'],
      prevails: true,
      ...citation,
    },
    {
      power: 'open_account',
      for: holding,
      signers: [
        {
          roles: { diretor: { weight: 2 } },
          mandatory: [ana],
          notTogether: [[ana, bia]],
          excludesRequester: true,
        },
      ],
    },
    {
      power: '*',
      template: 'em-conjunto',
      with: { administradores: 'diretor', quantos: 2 },
      prevails: false,
    },
    { power: 'sign_guarantee', forbid: true, unless: ['ata'] },
    { power: '*', review: true, text: 'Conforme o acordo.' },
    { power: '*', review: true, addsSigners: true, text: 'Ou quem a assembleia indicar.' },
    { power: '*', signers: [{ diretor: 'majority' }, ...shares] },
    { power: 'open_account', signers: [{ procurador: 2 }], holdersOnly: true, instrument: 'procuracao' },
    { power: 'sign_guarantee', forbid: true, binds: 'holders', instrument: 'procuracao' },
    { power: 'close_fx_contract', forbid: true, binds: 'company', instrument: 'procuracao' },
  ],
  approvals: [
    { fact: 'ata', upTo: '5.00', perOrder: true, instrument: 'contrato' },
    {
      fact: 'ata',
      holds: false,
      upTo: '5.00',
      ...term,
      powers: ['open_account'],
      contract: 'CT-1',
      ...citation,
    },
  ],
  facts: { ata: 'ata da assembleia' },
};

type Members = Record<string, fc.Arbitrary<unknown>>;

const one = fc.constantFrom;
const some = <Item>(...items: Item[]) => fc.shuffledSubarray(items, { minLength: 1 });
const list = <Item>(item: fc.Arbitrary<Item>, minLength = 0) => fc.array(item, { minLength, maxLength: 3 });
const object = (required: Members, optional: Members = {}) =>
  fc.record({ ...required, ...optional }, { requiredKeys: Object.keys(required), noNullPrototype: true });
const merged = (...parts: fc.Arbitrary<object>[]) =>
  fc.tuple(...parts).map((all): object => Object.assign({}, ...all));

const words = fc.string({ unit: 'grapheme', maxLength: 8 }).map((text) => `a${text}z`);
const reais = fc
  .integer({ min: 100, max: 999_999_999_999_999 })
  .map((cents) => String(cents).replace(/..$/, '.$&'));
const powers = some('open_account', 'sign_guarantee', 'close_fx_contract');
const facts = some('ata', 'aprovação do conselho');
const roles = ['diretor', 'Sócio Gerente', 'roles'];
const days = { from: one('2020-01-01', '2024-02-29'), until: one('2025-01-01', '2030-12-31') };
const cited = { instrument: one('a', 'b'), clause: words, text: words, document: one(document) };
const scoped = { channels: some('mobile', 'branch'), products: some('fx', 'giro') };

const instrument = (id: string, more: Members = {}) =>
  object(
    {
      id: one(id),
      kind: one('contrato_social', 'estatuto', 'ata', 'procuracao', 'substabelecimento', 'outro'),
    },
    {
      title: words,
      issued: days.from,
      ...days,
      registry: words,
      document: one(document),
      revokedAt: one(revokedAt),
      ...more,
    },
  );

const person = (who: object, more: Members = {}, after = ['stays']) =>
  merged(
    one(who),
    object(
      { name: words, role: one(...roles), weight: fc.integer({ min: 1, max: 1_000_000_000 }) },
      {
        email: one('a@example.com'),
        phone: one('+5511999990000'),
        from: days.from,
        upTo: reais,
        limits: list(
          object(
            { per: one('act', 'day', 'week', 'month', 'quarter', 'half_year', 'year'), upTo: reais },
            { powers, ...scoped },
          ),
        ),
        suspended: fc.oneof(fc.boolean(), powers),
        reservations: list(words),
        access: fc.boolean(),
        revokedAt: one(revokedAt),
        ...cited,
        ...more,
      },
    ),
    fc.oneof(
      object({}, { until: days.until }),
      object({ until: days.until, afterTerm: one(...after) }, { afterTermUntil: one('2031-06-30') }),
    ),
  );

const count = one<number | string>(1, 2, 12, 'all', 'majority');
const seats = fc.dictionary(one(...roles), fc.oneof(count, object({ weight: count })), {
  minKeys: 1,
  maxKeys: 2,
  noNullPrototype: true,
});
const alternative = fc.oneof(
  seats,
  object(
    { roles: seats },
    {
      mandatory: one([ana]),
      mandatoryCounts: fc.boolean(),
      notTogether: one([[ana, bia]]),
      excludesRequester: fc.boolean(),
      counting: one('distinct', 'cumulative'),
      needs: facts,
    },
  ),
  object({ mandatory: one([ana]) }),
);

const parameters = {
  people: one(...roles),
  cents: fc.oneof(reais, one<number | string>(5000, 10.5, '1.000,00')),
  count: one(1, 3),
  powers,
};
const band = { above: one('0.00', '0.99'), upTo: reais };
const effect = fc.oneof(
  object(
    { signers: list(alternative, 1) },
    { needs: facts, forbid: one(false), review: one(false), ...band },
  ),
  object({ forbid: one(true), text: words }, { unless: facts, review: fc.boolean(), ...band }),
  object({ review: one(true), text: words }, { addsSigners: fc.boolean(), ...band }),
  one(...mandateTemplates()).chain(({ id, parameters: own }) =>
    object({
      template: one(id),
      with: object(Object.fromEntries(own.map(({ name, kind }) => [name, parameters[kind]]))),
    }),
  ),
);
const rule = merged(
  fc.oneof(
    object({ power: one('*') }, { exceptPowers: powers }),
    object({ power: fc.oneof(one('open_account'), powers) }),
  ),
  object({}, { id: words, ...days, ...scoped, for: one(holding), ...cited }),
  effect,
);

const approval = object(
  { fact: one('ata') },
  { holds: fc.boolean(), upTo: reais, perOrder: fc.boolean(), ...days, powers, contract: words, ...cited },
);

/** Generates valid companies as the API returns them, in every notation that the file format allows. */
export const companies: fc.Arbitrary<MandateCompany> = object(
  {
    cnpj: one(cnpjNumber(1)),
    name: words,
    instruments: fc.tuple(instrument('a'), instrument('b', { delegatedFrom: one('a') })),
    people: fc.tuple(
      person({ cpf: ana }),
      person({ cpf: bia }, { delegatedBy: object({ cpf: one(ana) }, { role: one(...roles) }) }, [
        'stays',
        'unconfirmed',
      ]),
      fc.oneof(person({ cnpj: holding }), person({ cpf: caio })),
    ),
  },
  {
    active: fc.boolean(),
    rules: list(rule),
    facts: fc.dictionary(one('ata', 'outra'), words, { noNullPrototype: true }),
    approvals: list(approval),
    documents: list(one(document)),
  },
)
  .map((company) => checkEntry('companies', company).entry?.content as MandateCompany | undefined)
  .filter((company) => company !== undefined);
