import { useState } from 'react';
import type { Order } from '../../../../src/client/openapi.ts';
import { shortInstant } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useUpload } from '../../parts/documents.tsx';
import { SelectField } from '../../parts/field.tsx';
import { Section } from '../../parts/section.tsx';
import { useDesk } from '../../session/session.tsx';
import { partyName } from '../../words/words.ts';
import { useIsClient } from '../companies/links.tsx';

/** Lets a clerk attach the authorisation that an order in review waits for. */
export const Authorisations = ({ order: { orderKey, parties, waiting } }: { order: Order }) => {
  const { call, may } = useDesk();
  const isOffered = !useIsClient() && waiting?.reason === 'needs_review';
  const { data } = useApiQuery('GET /v1/orders/{orderKey}/authorisations', {
    path: { orderKey },
    when: isOffered,
  });

  const inDoubt = parties.flatMap((party, index) =>
    party.presentation.verdict === 'quorum' ? [] : [{ value: String(index), name: partyName(party) }],
  );
  const [chosen, choose] = useState<string>();
  const party = chosen ?? inDoubt[0]?.value ?? '0';
  const upload = useUpload('Anexar autorização', async (file) => {
    const query = { name: file.name, party: Number(party) };
    await call('POST /v1/orders/{orderKey}/authorisations', { path: { orderKey }, query, body: file });
  });
  if (!isOffered || !data) return null;

  return (
    <Section title="Para o revisor" aside={may('orders:write') && upload.button}>
      {upload.problem}
      {inDoubt.length > 1 && (
        <SelectField label="O documento é de" required options={inDoubt} value={party} onChange={choose} />
      )}
      {data.items.length === 0 && (
        <p className="soft">Anexe a ata ou a autorização que a ordem espera. O revisor a lê e decide.</p>
      )}
      <ul className="lines">
        {data.items.map(({ sha256, name, uploadedBy, uploadedAt }) => (
          <li key={sha256}>
            {name} <small>{[uploadedBy, shortInstant(uploadedAt)].join(' · ')}</small>
          </li>
        ))}
      </ul>
    </Section>
  );
};
