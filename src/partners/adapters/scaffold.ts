import type { Operation } from './adapter.ts';

type Template = {
  /** Further imports of `lastro/partners`, each followed by a comma. */
  readonly helpers?: string;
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
      // How pages and reports name the area, and where its costs belong.
      sigla: areaId,
      name: body.name,
      costCentre: '',
      // An inactive area can place no orders.
      active: body.active,
      // For signing rules and reservations that apply only to some products.
      product: null,
      // What an order may name. Platforms, methods and powers are keys of the domains.
      platforms: ['bankline'],
      signatureMethods: ['digital'],
      requesterTypes: ['company'],
      // With consultsPowers: false, the order itself declares who signs.
      // A married guarantor needs the spouse for a 'fianca', but not for an 'aval'.
      powers: body.powers.map((power) => ({ power, consultsPowers: true, guarantee: 'fianca' })),
      // The power that a guarantor company needs.
      guarantorPower: 'sign_guarantee',
      // true: a mortgage secures the requester's own debt, unless the order says otherwise.
      securesOwnDebt: false,
      // The limits of an order, inclusive. null: no limit.
      amount: { required: true, minCents: null, maxCents: null },
      guarantors: { min: 0, max: 5 },
      // How many representatives an order may declare.
      maxRepresentatives: 20,
      // false: an individual's missing civil data needs no review, and the decision says what was not checked.
      requiresCivilRecords: true,
      // false: an order ends at its quorum, and your own system collects the signatures.
      tracksSignatures: true,
      // Only if signatures are tracked: the time to sign, and the most that an order may ask for. Default: no deadline.
      // signingLimitSeconds: 30 * 86_400,
      // maxSigningLimitSeconds: 90 * 86_400,
      // true: a signature waits while a proposed change of a stored mandate would take its signer's power.
      awaitPendingChanges: false,
      // With 0, powers, operators and these parameters are read in the attempt that decides an order.
      evidenceMaxAgeSeconds: 0,
      // How long an order may wait for a partner or a reviewer before it ends without a verdict.
      undeterminedLimitSeconds: 86_400,
      // How long cancelled and abandoned orders are kept, and how long decided ones.
      draftRetentionDays: 30,
      evidenceRetentionDays: 3_650,
      // Whether an order may name a callbackUrl for its messages.
      callbackAllowed: false,
      // Whether Lastro invites the signers once there is a quorum.
      notifyParticipants: false,
      // The link in invitations, and the other hosts that an order's own link may name.
      // signingUrl: 'https://sign.bank.example/{orderKey}',
      // signingHosts: ['app.bank.example'],
      // The area's mailbox for notices of refused orders.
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
    helpers: 'birthdaysOf, ',
    schema: `{
  people: z.array(
    z.object({
      ${contact},
      born: z.iso.date(),
      capacity: z.enum(['full', 'assisted', 'represented']),
      marriage: z.object({ spouse: z.string().nullable(), regime: z.string() }).nullable(),
    }),
  ),
}`,
    result: `body.people.map(({ born, capacity, marriage, ...person }) => ({
      // Return the people in \`documents\`, their spouses and their assistants.
      // Below, null means "not known". If the decision needs that field, a person reviews the order.
      ...person,
      alive: null,
      // The instants at which the person turns 16 and 18.
      birthdays: birthdaysOf(born),
      emancipated: false,
      // 'full' signs alone, 'assisted' signs with all assistants, and 'represented' cannot sign.
      capacity,
      // The CPFs of those who sign with a minor or an assisted person.
      assistants: null,
      // \`spouse\` is a CPF. \`separate\` is true only under separação convencional, where a fiança needs no spouse.
      marriage: marriage
        ? { married: true, separate: marriage.regime === 'separacao_convencional', spouse: marriage.spouse }
        : { married: false },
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
  const { helpers = '', input, request, schema, result, example } = templates[operation];
  return `import { ${helpers}definePartnerAdapter, z } from 'lastro/partners';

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
