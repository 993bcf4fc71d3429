import type { Operation } from './adapter.ts';

type Template = {
  readonly input: string;
  readonly request: string;
  readonly schema: string;
  readonly result: string;
  readonly example: string;
};

const documents = { input: '{ documents }', example: "{ documents: ['52998224725'] }" };
const contact =
  'document: z.string(), name: z.string(), email: z.string().nullable(), phone: z.string().nullable()';

const templates: Record<Operation, Template> = {
  powers: {
    input: '{ company, power }',
    request: "http.post('/v1/powers', { company, power }, { allow: [404] })",
    schema: '{ signers: z.array(z.object({ cpf: z.string(), name: z.string() })), required: z.int() }',
    result: `{
      representatives: body.signers.map(({ cpf, name }) => ({ document: cpf, name })),
      groups: [{ id: 'signers', members: body.signers.map(({ cpf }) => ({ person: cpf })) }],
      // What pages and PDFs call a member of each group, in Portuguese.
      groupNames: { signers: 'representante' },
      rules: [
        {
          id: 'main',
          version: 1,
          power,
          coverage: 'complete',
          alternatives: [{ id: 'main', requires: [{ group: 'signers', min: body.required }] }],
        },
      ],
    }`,
    example: "{ company: '12ABC34501DE35', power: 'sign_credit_contract' }",
  },
  parameters: {
    input: '{ areaId }',
    request: "http.get('/v1/areas', { query: { id: areaId }, allow: [404] })",
    schema: '{ name: z.string(), active: z.boolean(), powers: z.array(z.string()) }',
    result: `{
      areaId,
      sigla: areaId,
      name: body.name,
      costCentre: '',
      active: body.active,
      product: null,
      platforms: ['bankline'],
      signatureMethods: ['digital'],
      requesterTypes: ['company'],
      powers: body.powers.map((power) => ({ power, consultsPowers: true, guarantee: 'fianca' })),
      amount: { required: true, minCents: null, maxCents: null },
      guarantors: { min: 0, max: 5 },
      maxRepresentatives: 20,
      evidenceMaxAgeSeconds: 0,
      undeterminedLimitSeconds: 86_400,
      draftRetentionDays: 30,
      evidenceRetentionDays: 3_650,
      callbackAllowed: false,
      notifyParticipants: false,
      refusalEmail: null,
    }`,
    example: "{ areaId: 'CRD01' }",
  },
  domains: {
    input: '_',
    request: "http.get('/v1/domains')",
    schema: '{ powers: z.array(z.object({ key: z.string(), name: z.string() })) }',
    result: `{
      platforms: [{ key: 'bankline', name: 'Bankline', kind: 'web', requiresRegistry: true }],
      signatureMethods: [{ key: 'digital', name: 'Digital' }],
      powers: body.powers,
    }`,
    example: '{}',
  },
  people: {
    ...documents,
    request: "http.post('/v1/people', { documents })",
    schema: `{ people: z.array(z.object({ ${contact} })) }`,
    result: 'body.people.map((person) => ({ ...person, alive: null }))',
  },
  civilRecords: {
    ...documents,
    request: "http.post('/v1/people', { documents, withRelatives: true })",
    schema: `{ people: z.array(z.object({ ${contact} })) }`,
    result: `body.people.map((person) => ({
      ...person,
      // null: not known, so a person reviews the order.
      alive: null,
      birthdays: null,
      emancipated: false,
      capacity: null,
      assistants: null,
      marriage: null,
    }))`,
  },
  registry: {
    input: '{ company, documents }',
    request: "http.post('/v1/operators', { company, documents }, { allow: [404] })",
    schema:
      '{ operators: z.array(z.object({ document: z.string(), active: z.boolean(), accountAccess: z.boolean() })) }',
    result: 'body.operators',
    example: "{ company: '12ABC34501DE35', documents: ['52998224725'] }",
  },
  companies: {
    ...documents,
    request: "http.post('/v1/companies', { documents })",
    schema: '{ companies: z.array(z.object({ document: z.string(), name: z.string() })) }',
    result: 'body.companies',
    example: "{ documents: ['12ABC34501DE35'] }",
  },
  notify: {
    input: '{ idempotencyKey, recipient, message }',
    request:
      "http.post('/v1/messages', { to: recipient.email, ...message }, { headers: { 'idempotency-key': idempotencyKey } })",
    schema: '{ id: z.string() }',
    result: "{ id: body.id, channel: 'email' }",
    example:
      "{ idempotencyKey: 'check-1', orderKey: 'ord_check', areaId: 'CRD01', template: 'signature_requested', recipient: { document: null, name: 'Test', email: 'test@bank.example', phone: null } }",
  },
  arrivals: {
    input: '{ ids }',
    request: "http.post('/v1/messages/status', { ids })",
    schema: '{ messages: z.array(z.object({ id: z.string(), arrived: z.boolean(), at: z.string() })) }',
    result: "body.messages.map((message) => ({ ...message, channel: 'email' }))",
    example: "{ ids: ['message-1'] }",
  },
};

const notFound = `
    if (response.status === 404) {
      // Only the service's own code means "not found". Any other 404 throws, and the order waits.
      z.object({ code: z.literal('NOT_FOUND') }).parse(response.json);
      return null;
    }`;

/** The text of a new adapter file, for a made-up service. */
export const adapterTemplate = (operation: Operation): string => {
  const { input, request, schema, result, example } = templates[operation];
  return `import { definePartnerAdapter, z } from 'lastro/partners';

// Change the request, this schema and the conversion to match your service. See docs/desk/partners.md.
const schema = z.object(${schema});

export default definePartnerAdapter(
  '${operation}',
  async (${input}, http) => {
    const response = await ${request};${request.includes('404') ? notFound : ''}
    const body = schema.parse(response.json);
    return ${result};
  },
  // Questions for \`lastro partner check\`. Use records of your test system, and add one with \`found: false\`.
  { examples: [{ input: ${example}, found: true }] },
);
`;
};
