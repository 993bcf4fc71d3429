import type { Order, OrderParty } from '../../../../src/client/openapi.ts';
import { partyName } from '../../words/words.ts';
import { Combinations } from '../companies/signing-table.tsx';
import { MandateLink } from './company-links.tsx';
import styles from './order.module.css';
import { Signers } from './people.tsx';
import { Progress } from './progress.tsx';
import { whoSigns } from './who-signs.ts';

const PartySigners = ({ order, party }: { order: Order; party: OrderParty }) => {
  const { role, combinationsTotal } = party.presentation;
  const { sentence, unsaid } = whoSigns(party);

  return (
    <div>
      {party.role === 'guarantor' && (
        <>
          <h3>
            {role}: {partyName(party)}
          </h3>
          <p className="soft">
            <span>{sentence}</span> {party.type === 'company' && <MandateLink cnpj={party.document} />}
          </p>
        </>
      )}
      {unsaid.length > 0 && <Combinations sets={unsaid} total={combinationsTotal} maxLines={unsaid.length} />}
      <Signers order={order} party={party} />
    </div>
  );
};

/** Who has signed an order that may be signed now, and who has not, for all its parties. */
export const Checklist = ({ order }: { order: Order }) => (
  <div className={styles.checklist}>
    <Progress order={order} />
    {order.parties.map((party) => (
      <PartySigners key={party.document} order={order} party={party} />
    ))}
  </div>
);
