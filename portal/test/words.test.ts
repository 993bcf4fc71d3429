import { describe, expect, it } from 'vitest';
import { areas } from '../../sandbox/areas.ts';
import { demoPeople } from '../../sandbox/demo-people.ts';
import { parseOrderRequest } from '../../src/orders/request/request.ts';
import { checkStandards } from '../../src/orders/request/standards.ts';
import { areaSchema } from '../../src/partners/parameters.ts';
import { problemTypes } from '../../src/platform/http/problem.ts';
import { parseReportRequest, reportKinds } from '../../src/reports/reports.ts';
import { archiveAge } from '../src/words/archive-age.ts';
import { problemWords } from '../src/words/problems.ts';
import { kindTitle, reportGroups } from '../src/words/reports.ts';
import { violationWords } from '../src/words/violations.ts';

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

const fallback = /^Valor não aceito/;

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
      expect(all.map(({ message }) => message).filter((text) => fallback.test(violationWords(text)))).toEqual(
        [],
      );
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
    expect(all.map(({ message }) => message).filter((text) => fallback.test(violationWords(text)))).toEqual(
      [],
    );
  });

  it('a validation message says which numbers a field accepts', () => {
    expect(['expected at most 100', 'expected at least 1', 'expected a number'].map(violationWords)).toEqual([
      'O máximo é 100.',
      'O mínimo é 1.',
      'Escreva só o número.',
    ]);
  });

  it('quotes an unknown validation error inside a generic message', () => {
    expect(violationWords('expected the moon')).toBe('Valor não aceito (expected the moon).');
  });
});

it("lists every report kind on the portal's reports page, each with a display title", () => {
  const shown = reportGroups.flatMap(({ kinds }) => kinds.map(({ kind }) => kind));
  expect(shown.toSorted()).toEqual(reportKinds.map(({ name }) => name).toSorted());
  expect(shown.filter((kind) => kindTitle(kind) === kind)).toEqual([]);
});

it('for each scope needed to read, create or review orders or to request reports, at least one demo user has it', () => {
  const all = new Set(demoPeople.flatMap(({ scopes }) => scopes));
  for (const scope of ['orders:read', 'orders:write', 'orders:review', 'reports:write'])
    expect(all).toContain(scope);
});
