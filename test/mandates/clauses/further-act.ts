import { powersFor } from '../../../src/mandates/model/powers.ts';
import type { Company } from '../../../src/mandates/model/schema.ts';
import { decideOrder } from '../../../src/orders/decide/decision.ts';
import { actsOf, type OrderTerms } from '../../../src/orders/model.ts';
import { orderRequestSchema } from '../../../src/orders/request/request.ts';
import type { Verdict } from '../../../src/quorum/contract.ts';
import { decideInput } from '../../../src/quorum/threads/decision-responses.ts';
import { compiled, nameOfDocument, now, type Order } from '../records.ts';

/** Decides an order with a further act as the desk does, without a database. */
export const decideWithFurtherAct = async (
  company: Company,
  order: Order,
  furtherAct: string,
): Promise<{ verdict: Verdict; sets: string[][] }> => {
  const { power, reais, at = now } = order;
  const request = orderRequestSchema.parse({
    areaId: 'any',
    platform: 'any',
    signatureMethod: 'any',
    power,
    amountCents: reais && reais * 100,
    requester: { type: 'company', document: company.cnpj },
    furtherActs: [{ power: furtherAct }],
  });
  const terms = { consultsPowers: true, requiresRegistry: false, product: null } as OrderTerms;

  const mandate = compiled(company, order);
  const parties = actsOf(request).map((party) => ({
    party,
    powers: powersFor(company, mandate, party.further?.power ?? power),
    operators: null,
  }));
  const facts = { parties, records: null, contacts: new Map(), names: new Map(), missing: [], evidence: [] };

  const decision = await decideOrder(
    { client: 'test', decisions: { decide: async (_, input) => decideInput(input) } },
    {
      orderKey: '',
      request,
      terms,
      facts,
      settlements: [],
      uses: [],
      at: new Date(at),
      idOf: nameOfDocument,
    },
  );
  return { verdict: decision.verdict, sets: decision.parties[0]?.joint?.minimal ?? [] };
};
