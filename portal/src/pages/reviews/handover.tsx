import { useState } from 'react';
import type { Order } from '../../../../src/client/openapi.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { SelectField } from '../../parts/field.tsx';
import { Owner } from '../../parts/owner.tsx';
import { PaperView } from '../../parts/paper/paper-view.tsx';
import { usePaper } from '../../parts/paper/use-paper.ts';
import { Section } from '../../parts/section.tsx';
import { useDesk } from '../../session/session.tsx';

export const ReviewOwner = ({ order: { orderKey, createdBy } }: { order: Order }) => {
  const { call, person } = useDesk();
  const path = { orderKey };
  const review = useApiQuery('GET /v1/reviews').data?.items.find((item) => item.orderKey === orderKey);
  const colleagues = useApiQuery('GET /v1/orders/{orderKey}/review/colleagues', { path }).data?.items;

  return (
    review && (
      <Owner
        owner={review.owner}
        colleagues={colleagues}
        mayTake={createdBy.id !== person.id}
        assign={(owner) => call('POST /v1/orders/{orderKey}/review/owner', { path, body: { owner } })}
      />
    )
  );
};

/** Shows the reviewer what was attached to the order for them. */
export const AttachedAuthorisations = ({ orderKey }: { orderKey: string }) => {
  const { items = [] } =
    useApiQuery('GET /v1/orders/{orderKey}/authorisations', { path: { orderKey } }).data ?? {};
  const [chosen, choose] = useState('');
  const shown = items.find(({ sha256 }) => sha256 === chosen) ?? items[0];
  const paper = usePaper(
    shown && {
      key: shown.sha256,
      name: shown.name,
      address: `/v1/orders/${orderKey}/review/documents/${shown.sha256}`,
    },
  );
  if (!shown) return null;

  return (
    <Section title="Anexado a esta ordem">
      {items.length > 1 && (
        <SelectField
          label="Anexo"
          required
          options={items.map(({ sha256, name }) => ({ value: sha256, name }))}
          value={shown.sha256}
          onChange={choose}
        />
      )}
      <PaperView paper={paper} />
    </Section>
  );
};
