import { Link } from '@tanstack/react-router';
import { money } from '../../../../src/shared/wording/formats.ts';
import type { ResponseOf } from '../../api/client.ts';
import { useAreaNames } from '../../parts/names.ts';
import { Section } from '../../parts/section.tsx';
import { partyName } from '../../words/words.ts';

const stepWords = { acceptance: 'Falta aceitar', confirmation: 'Falta confirmar' };

/** Links to the open orders with a signed file that awaits a reviewer. */
export const WaitingDocuments = ({ items, total }: ResponseOf<'GET /v1/reviews/documents'>) => {
  const areaName = useAreaNames();
  if (total === 0) return null;

  return (
    <Section title="Documentos assinados a revisar">
      <ul className="waiting-documents">
        {items.map(({ orderKey, requester, awaits, areaId, contractId, amountCents }) => (
          <li key={orderKey}>
            <Link to="/ordens/$orderKey" params={{ orderKey }}>
              <strong>{partyName(requester)}</strong>
              <small>
                {[stepWords[awaits], areaName(areaId), contractId, amountCents !== null && money(amountCents)]
                  .filter(Boolean)
                  .join(' · ')}
              </small>
            </Link>
          </li>
        ))}
      </ul>
      {total > items.length && (
        <p className="soft">
          As {items.length} ordens mais urgentes, de {total}.
        </p>
      )}
    </Section>
  );
};
