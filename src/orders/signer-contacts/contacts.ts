import { z } from 'zod';
import { PartnerUnconfigured, type PersonContact } from '../../partners/partners.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import type { Reader } from '../callers.ts';
import type { OrdersDeps } from '../dependencies.ts';
import { partnerProblem } from '../placing/check-order.ts';
import { conflict } from '../problems.ts';
import { mayBeContactedSql } from '../store/notices.ts';
import { getOrder } from '../view/find-orders.ts';
import type { OrderView } from '../view/view.ts';

const signerSchema = z.object({
  id: z.string().describe("The person's id in the order's `parties`."),
  document: z.string(),
  name: z.string().nullable(),
  email: z.string().nullable(),
  phone: z.string().nullable(),
});
type Signer = z.output<typeof signerSchema>;

export const signerContactsSchema = z.object({ items: z.array(signerSchema) }).meta({
  title: 'SignerContacts',
  examples: [
    {
      items: [
        {
          id: 'pes_4f1c9a0b7d2e6f83',
          document: '52998224725',
          name: 'Ana Moraes',
          email: 'ana@empresa.example',
          phone: null,
        },
      ],
    },
  ],
});

const assertSignable = ({ presentation, status, signingState }: OrderView): void => {
  if (presentation.signable || signingState === 'not_tracked') return;

  const reason = signingState ?? (status === 'failed' ? 'no_quorum' : 'not_decided');
  throw conflict(
    reason === 'awaiting_signatures' ? 'on_hold' : reason,
    'The order may not be signed now, so it has no signers to contact.',
  );
};

/** Asks the source of people again, because an address may have been corrected since the decision. */
const currentContacts = async (
  { partners }: OrdersDeps,
  order: OrderView,
  signers: readonly Signer[],
  requestId: string,
): Promise<PersonContact[]> => {
  // An order that declares its signers also declares their contacts.
  if (order.presentation.signersDeclared || signers.length === 0) return [];

  const documents = signers.map(({ document }) => document).sort();
  const companies = order.parties.flatMap(({ type, document }) => (type === 'company' ? [document] : []));
  try {
    const account = { areaId: order.areaId, flow: 'notification' } as const;
    return (await partners.people(documents, { requestId, companies, account })).value;
  } catch (error) {
    if (error instanceof PartnerUnconfigured) return [];
    throw partnerProblem(error);
  }
};

/**
 * Returns the contacts of the people whom an order asks to sign, and records the read in the audit trail.
 * @throws Problem `not-found`; `partner-unavailable`; `conflict` unless the order may be signed now, or is not tracked
 */
export const readSignerContacts = async (
  deps: OrdersDeps,
  reader: Reader,
  orderKey: string,
): Promise<{ items: Signer[] }> => {
  const { principal, requestId } = reader;
  const order = await getOrder(deps, reader, orderKey);
  assertSignable(order);

  const ids = order.parties.flatMap(({ people }) =>
    people.filter(({ signer }) => signer).map(({ id }) => id),
  );
  const { rows: stored } = await deps.db.query<Signer>(
    `SELECT DISTINCT ON (documento) pessoa_id AS id, documento AS document, nome AS name, email, telefone AS phone
     FROM participantes p JOIN order_states e USING (envelope_id)
     WHERE envelope_id = $1 AND pessoa_id = ANY ($2) AND ${mayBeContactedSql} ORDER BY documento, parte`,
    [orderKey, ids],
  );
  const current = await currentContacts(deps, order, stored, requestId);
  const items = stored.map((signer) => {
    // A source that has no contact for somebody leaves the one that the order or a reviewer gave.
    const known = current.find((one) => one.document === signer.document && (one.email ?? one.phone));
    const { name, email, phone } = known ?? signer;
    return { ...signer, name: signer.name ?? name, email, phone };
  });

  await recordAudit(deps.db, {
    at: deps.clock(),
    by: principal.subject,
    requestId,
    action: 'order.contacts',
    resource: orderKey,
    areaId: order.areaId,
    detail: { people: items.length },
  });
  return { items };
};
