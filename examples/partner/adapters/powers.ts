import {
  decimalCents,
  definePartnerAdapter,
  type PartnerHttp,
  type Rule,
  validityOf,
  z,
} from 'lastro/partners';

const role = z.enum(['DIRECTOR', 'ATTORNEY']);

const notFound = z.object({ errors: z.tuple([z.object({ code: z.literal('COMPANY_NOT_FOUND') })]) });

// Reject unknown fields in the partner's signing clause, because such a field might restrict who may sign.
const clause = z.strictObject({
  number: z.int(),
  upTo: decimalCents.nullable(),
  signers: z.partialRecord(role, z.int()),
  needsBoardApproval: z.boolean(),
});

const officer = z.strictObject({
  taxId: z.string().transform((text) => text.replaceAll(/\D/g, '')),
  fullName: z.string(),
  role,
  termEnds: z.iso.date().nullable(),
});

const officersPage = z.object({ items: z.array(officer), next: z.string().nullable() });

const readOfficers = async (http: PartnerHttp, company: string) => {
  const officers: z.output<typeof officer>[] = [];
  let cursor: string | null = null;
  do {
    const { json } = await http.get(`/companies/${company}/officers`, { query: { cursor } });
    const page: z.output<typeof officersPage> = officersPage.parse(json);
    officers.push(...page.items);
    cursor = page.next;
  } while (cursor !== null);
  return officers;
};

const ruleOf = ({ number, upTo, signers, needsBoardApproval }: z.output<typeof clause>): Rule => ({
  id: `clause-${number}`,
  version: 1,
  power: '*',
  coverage: 'complete',
  // Add one cent: the partner's amount limit is inclusive, but `maxCents` in Lastro's signing rules is
  // exclusive.
  band: { maxCents: upTo === null ? null : upTo + 1 },
  alternatives: [
    {
      id: 'signers',
      requires: Object.entries(signers).map(([group, min]) => ({ group, min })),
      needs: needsBoardApproval ? ['board-approval'] : [],
    },
  ],
});

export default definePartnerAdapter(
  'powers',
  async ({ company }, http) => {
    const response = await http.get(`/companies/${company}/clauses`, { allow: [404] });
    if (response.status === 404) {
      // Only the partner's COMPANY_NOT_FOUND error means an unknown company. Any other 404, such as a
      // gateway's, throws here, so that the order waits instead of failing.
      notFound.parse(response.json);
      return null;
    }
    const { legalName, clauses } = z
      .object({ legalName: z.string(), clauses: z.array(clause) })
      .parse(response.json);
    const officers = await readOfficers(http, company);
    return {
      name: legalName,
      representatives: officers.map(({ taxId, fullName }) => ({ document: taxId, name: fullName })),
      groups: role.options.map((id) => ({
        id,
        members: officers
          .filter((each) => each.role === id)
          .map(({ taxId, termEnds }) => ({ person: taxId, ...validityOf(null, termEnds) })),
      })),
      groupNames: { DIRECTOR: 'Diretores', ATTORNEY: 'Procuradores' },
      rules: clauses.map(ruleOf),
      facts: [{ id: 'board-approval', holds: null, text: 'Aprovação do conselho' }],
    };
  },
  {
    examples: [
      { input: { company: '12ABC34501DE35', power: 'sign_credit_contract' }, found: true },
      { input: { company: '11222333000181', power: 'sign_credit_contract' }, found: false },
    ],
  },
);
