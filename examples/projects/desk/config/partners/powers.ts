import { decimalCents, definePartnerAdapter, type Rule, validityOf, z } from 'lastro/partners';

// Strict objects, so that a new kind of restriction stops the order instead of being ignored.
const representative = z.strictObject({
  cpf: z.string(),
  grupo: z.string(),
  mandatoAte: z.iso.date(),
  ressalvas: z.array(z.string()),
});
const grouping = z.strictObject({
  id: z.int(),
  valorAte: decimalCents.nullable(),
  exige: z.record(z.string(), z.int()),
});
const schema = z.object({
  razaoSocial: z.string(),
  representantes: z.array(representative),
  agrupamentos: z.array(grouping),
});

const ruleOf = ({ id, valorAte, exige }: z.output<typeof grouping>, power: string): Rule => ({
  id: String(id),
  version: 1,
  power,
  coverage: 'complete',
  // The service's limit is inclusive, and a band's is exclusive.
  band: { maxCents: valorAte === null ? null : valorAte + 1 },
  alternatives: [{ id: 'main', requires: Object.entries(exige).map(([group, min]) => ({ group, min })) }],
});

export default definePartnerAdapter(
  'powers',
  async ({ company, power }, http) => {
    const { status, json } = await http.post(
      '/poderes/consulta',
      { cnpj: company, poder: power },
      { allow: [404] },
    );
    if (status === 404) {
      // Any other 404 may come from a wrong address. It throws, and the order waits.
      z.object({ erro: z.literal('SEM_CADASTRO') }).parse(json);
      return null;
    }

    const { razaoSocial, representantes, agrupamentos } = schema.parse(json);
    const groups = new Set(representantes.map(({ grupo }) => grupo));

    return {
      name: razaoSocial,
      representatives: representantes.map(({ cpf, ressalvas }) => ({
        document: cpf,
        reservations: ressalvas.map((text) => ({ kind: 'suspended', text })),
      })),
      groups: [...groups].map((id) => ({
        id,
        members: representantes
          .filter(({ grupo }) => grupo === id)
          .map(({ cpf, mandatoAte }) => ({ person: cpf, ...validityOf(null, mandatoAte) })),
      })),
      groupNames: { A: 'diretor', B: 'procurador' },
      rules: agrupamentos.map((each) => ruleOf(each, power)),
    };
  },
  {
    examples: [
      { input: { company: '91000002000136', power: 'P10' }, found: true },
      { input: { company: '91000004000125', power: 'P10' }, found: false },
    ],
  },
);
