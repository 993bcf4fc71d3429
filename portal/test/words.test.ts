import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { areas } from '../../sandbox/areas.ts';
import { demoPeople } from '../../sandbox/demo-people.ts';
import { checkEntry } from '../../src/mandates/model/check.ts';
import { parseOrderRequest } from '../../src/orders/request/request.ts';
import { checkStandards } from '../../src/orders/request/standards.ts';
import { areaSchema } from '../../src/partners/parameters.ts';
import { problemTypes } from '../../src/platform/http/problem.ts';
import { readBySchema } from '../../src/platform/http/violations.ts';
import { checkInput } from '../../src/quorum/quorum.ts';
import { parseReportRequest, reportKinds } from '../../src/reports/reports.ts';
import { failsWith } from '../../src/shared/schema-violations.ts';
import { translateViolation } from '../../src/shared/wording/violations/violations.ts';
import { archiveAge } from '../src/words/archive-age.ts';
import { problemWords } from '../src/words/problems.ts';
import { coverageWords, kindTitle } from '../src/words/reports.ts';

it('formats the age at which orders are archived in Portuguese', () => {
  expect(['6mo', '1y', '90d', '1mo', '2y'].map(archiveAge)).toEqual([
    'seis meses',
    'um ano',
    '90 dias',
    'um mês',
    'dois anos',
  ]);
});

describe('API error messages', () => {
  /** Errors about signed links, ranges and media types, which the portal's own requests never cause. */
  const elsewhere = ['unsupported-media-type', 'link-invalid', 'link-expired', 'range-not-satisfiable'];

  it('has a specific message for every API problem type', () => {
    const types = Object.keys(problemTypes).filter((type) => !elsewhere.includes(type));
    const unknown = types.filter(
      (type) => problemWords({ type, status: 400 }).title === 'O pedido não foi aceito',
    );
    expect(unknown).toEqual([]);
  });

  it('falls back to a message by HTTP status for unknown problem types', () => {
    expect(problemWords({ type: 'unknown', status: 502 }).title).toContain('indisponível');
    expect(problemWords({ type: 'unknown', status: 400 }).title).toBe('O pedido não foi aceito');
  });
});

describe('validation messages', () => {
  const parameters = areaSchema.parse(areas[0]);
  const domains = { platforms: [], signatureMethods: [], powers: [] };
  const cpf = '52998224725';
  const bodies: Record<string, unknown>[] = [
    {},
    { requester: { type: 'company', document: '1' }, amountCents: null },
    { requester: { type: 'person', document: '1' }, amountCents: 1, power: '', platform: '', areaId: '' },
    {
      requester: { type: 'person', document: cpf },
      amountCents: 10 ** 12,
      guarantors: Array.from({ length: 6 }, () => ({ type: 'person', document: cpf })),
      callbackUrl: 'x',
      contractId: 'x'.repeat(65),
      requestedBy: '1',
      representatives: [{ document: cpf, name: '', email: 'x', phone: '1', party: '2' }],
      signing: [{ groups: [], rules: [] }],
      power: 'x',
      platform: 'x',
      signatureMethod: 'x',
    },
    {
      requester: { type: 'company', document: '12ABC34501DE35' },
      power: 'sign_receipt_term',
      amountCents: 100,
    },
    {
      requester: { type: 'company', document: '12ABC34501DE35' },
      power: 'sign_credit_contract',
      representatives: [],
      signing: [{ groups: [], rules: [{}] }],
    },
  ];

  it.each(bodies)(
    'has a Portuguese message for every validation error of an invalid order request (case %#)',
    (body) => {
      const { request, violations } = parseOrderRequest(body);
      const all = [...violations, ...checkStandards(request, parameters, domains)];
      expect(all.length).toBeGreaterThan(0);
      expect(all.filter(({ code }) => !code)).toEqual([]);
    },
  );

  it('translates the violations of report requests into Portuguese', () => {
    const requests = [
      {},
      ...reportKinds.map(({ name: kind }) => ({ kind, format: 'csv' })),
      { kind: 'area-orders', format: 'pdf', from: '2026-02-01T00:00:00Z', to: '2026-01-01T00:00:00Z' },
      { kind: 'area-orders', format: 'pdf', parameters: { areaId: '' }, status: 'X' },
    ];
    const all = requests.flatMap((request) => parseReportRequest(request).violations);
    expect(all.length).toBeGreaterThan(10);
    expect(all.filter(({ code }) => !code)).toEqual([]);
  });

  it.each([
    [z.int().max(100), 101, 'expected at most 100', 'O máximo é 100.'],
    [z.string().min(2), 'a', 'expected at least 2 characters', 'Escreva pelo menos 2 caracteres.'],
    [z.array(z.int()).min(1), [], 'expected at least 1 entry', 'Inclua pelo menos 1.'],
    [z.int(), 'a', 'expected an integer', 'Escreva um número inteiro.'],
    [z.string(), undefined, 'expected a string, found nothing', 'Preencha este campo.'],
    [
      z.string().regex(/@/, failsWith({ code: 'email', message: 'reworded' })),
      '',
      'reworded',
      'Informe um e-mail válido.',
    ],
  ])(
    'translates a schema violation by its code, and keeps its message (case %#)',
    (schema, value, en, pt) => {
      const { violations } = readBySchema(schema, value);

      expect(violations.map((one) => [one.message, translateViolation(one)])).toEqual([[en, pt]]);
    },
  );

  it('gives a code to each misuse of allow and require', () => {
    const one = [{ diretor: 1 }];
    const rules = [
      { power: '*', signers: one, delegable: true },
      { power: '*', allow: one, unless: ['conselho'], prevails: true },
      { power: '*', require: one, needs: ['conselho'] },
    ];

    expect(checkEntry('companies', { cnpj: '12ABC34501DE35', name: 'Alfa', rules }).issues).toMatchObject([
      { code: 'only_with', message: 'allowed only with "allow" or "require"' },
      { code: 'prevails_not_allowed' },
      { code: 'allow_with_unless' },
      { code: 'mixed_spellings', params: { rule: 0 } },
      { code: 'require_with_needs' },
    ]);
  });

  it.each([
    [{}, 'signers_required'],
    [{ requires: [{ group: 'g', min: 0 }] }, 'too_small'],
    [{ requires: [{ group: 'g', min: 1, by: 'weight' }] }, 'weights_required'],
    [{ mandatory: ['ana', 'ana'] }, 'repeated'],
    [{ mandatory: ['rui'] }, 'person_not_listed'],
    [{ mandatory: ['ana'], excludesRequester: true }, 'requester_required'],
  ])("gives a code to the engine's refusal of %j", (alternative, code) => {
    const input = {
      version: 2,
      at: '2026-01-01T00:00:00Z',
      act: { power: 'any', amountCents: null, channel: 'any' },
      requiresChannelAccess: false,
      people: [{ id: 'ana' }],
      groups: [{ id: 'g', members: [{ person: 'ana' }] }],
      rules: [
        {
          id: 'r',
          version: 1,
          coverage: 'complete',
          power: '*',
          alternatives: [{ id: 'a', ...alternative }],
        },
      ],
    };

    expect(checkInput(input)).toMatchObject([{ code }]);
  });

  it('says that it is the CPF, and not the paper, that has two names', () => {
    const people = ['Paula Reis', 'Paula Rios'].map((name) => ({ cpf: '52998224725', name, role: name }));
    const { issues } = checkEntry('companies', { cnpj: '12ABC34501DE35', name: 'Alfa', people });

    expect(issues.map(translateViolation)).toContain('Este CPF ou CNPJ já aparece com outro nome.');
  });

  it('quotes an unknown validation error inside a generic message', () => {
    expect(translateViolation({ code: 'constructor', message: 'expected the moon' })).toBe(
      'Valor não aceito (expected the moon).',
    );
  });
});

it('no two report kinds have the same title', () => {
  expect(new Set(reportKinds.map(({ name }) => kindTitle(name))).size).toBe(reportKinds.length);
});

it('for each scope needed to read, create or review orders or to request reports, at least one demo user has it', () => {
  const all = new Set(demoPeople.flatMap(({ scopes }) => scopes));
  for (const scope of ['orders:read', 'orders:write', 'orders:review', 'reports:write'])
    expect(all).toContain(scope);
});

it("gives a report's requested period, with its last day", () => {
  const period = { from: '2026-01-01T03:00:00.000Z', to: '2026-07-01T03:00:00.000Z' };
  const words = coverageWords({
    request: { kind: 'client-orders', parameters: {}, format: 'xlsx', options: {}, ...period },
    coverage: { until: '2026-12-30T15:00:00.000Z', sources: ['desk', 'archive'] },
  });

  expect(words).toBe('Ordens recentes e arquivadas, criadas de 01/01/2026 até 30/06/2026.');
});
