import type { LegalHold } from '../../../../src/client/openapi.ts';
import { day, document } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { QueryResult } from '../../parts/query-result.tsx';
import { Table } from '../../parts/table.tsx';
import { everyHalfMinute } from './requests.ts';

const kinds: Record<LegalHold['kind'], string> = {
  person: 'Pessoa',
  company: 'Empresa',
  order: 'Ordem',
  contract: 'Contrato',
  area: 'Área',
};

export const holdName = ({ kind, subject }: LegalHold): string =>
  `${kinds[kind]} ${kind === 'person' || kind === 'company' ? document(subject) : subject}`;

export const useHolds = () => useApiQuery('GET /v1/privacy/holds', { again: everyHalfMinute });

/** Lists the legal holds in force. */
export const Holds = () => (
  <QueryResult to={useHolds()} waiting="Carregando as guardas legais">
    {({ items }) => (
      <Table
        label="Guardas legais"
        className="erasures mandate stacked"
        items={items}
        keyOf={({ id }) => id}
        empty="Nenhuma guarda legal em vigor. A operação põe e encerra guardas com “lastro hold”."
        columns={[
          { name: 'O que guarda', of: holdName },
          { name: 'Motivo', of: ({ reason }) => reason },
          { name: 'Desde', className: 'soft', of: ({ since, by }) => `${day(since)}, por ${by}` },
        ]}
      />
    )}
  </QueryResult>
);
