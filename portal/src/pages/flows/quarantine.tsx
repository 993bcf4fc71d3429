import { Button } from '@mantine/core';
import { useState } from 'react';
import type { DataFlow, QuarantinePage } from '../../../../src/client/openapi.ts';
import { count, instantInWords } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useInAddress } from '../../parts/in-address.ts';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { quarantineAdvice, reasonWords, sourceWords, typeWords } from './flow-words.ts';

const limit = 50;

/** The quarantined rows of a flow, or of one of its runs. Their values are fetched only if the user asks. */
export const Quarantine = ({ flow: { kind, name }, runId }: { flow: DataFlow; runId?: string }) => {
  // A run's panel opens beside the whole flow's quarantine, which owns the address.
  const [inAddress, inPanel] = [useInAddress('motivo'), useState('')];
  const [reason, setReason] = runId ? inPanel : inAddress;
  const [hasContent, setHasContent] = useState(false);
  const page = useApiQuery('GET /v1/flows/{kind}/{name}/quarantine', {
    path: { kind, name },
    query: { runId, reason, limit, content: hasContent ? 'true' : 'false' },
    keep: true,
  });

  return (
    <Section
      title={runId ? 'Quarentena desta execução' : 'Quarentena'}
      aside={
        page.data?.mayReadContent && (
          <Button variant="default" size="xs" onClick={() => setHasContent(!hasContent)}>
            {hasContent ? 'Ocultar os valores' : 'Mostrar os valores'}
          </Button>
        )
      }
    >
      <QueryResult to={page} waiting="Carregando a quarentena">
        {({ reasons, items, mayReadContent }) => (
          <div className="stack">
            <p className="soft">
              {items.length === 0 ? 'Nenhuma linha continua em quarentena.' : quarantineAdvice[kind]}
            </p>
            {kind === 'load' && items.length > 0 && <Rollback items={items} />}
            <div className="actions">
              {reasons.map((one) => (
                <Button
                  key={one.reason}
                  variant={one.reason === reason ? 'light' : 'default'}
                  size="compact-sm"
                  aria-pressed={one.reason === reason}
                  onClick={() => setReason(one.reason === reason ? '' : one.reason)}
                >
                  {reasonWords(one.reason)}: {count(one.entries)}
                </Button>
              ))}
            </div>
            <ul className="lines quarantined">
              {items.map((entry) => (
                <Entry key={entry.id} entry={entry} kind={kind} />
              ))}
            </ul>
            <p className="faint">
              {items.length === limit && `Aparecem as ${limit} mais recentes. `}
              {mayReadContent
                ? 'Os valores podem ser dados pessoais: quem os vê fica na trilha de auditoria.'
                : 'Os valores podem ser dados pessoais. Só os vê quem pode ler a tabela de quarentena, em geral um administrador.'}
            </p>
          </div>
        )}
      </QueryResult>
    </Section>
  );
};

type Item = QuarantinePage['items'][number];

/** How to undo the loads that set rows aside. Lastro cannot tell whether a later load brought the same rows. */
const Rollback = ({ items }: { items: readonly Item[] }) => (
  <>
    <ul className="lines quarantined">
      {[...Map.groupBy(items, ({ runId }) => runId)].map(([runId, entries]) => (
        <li key={runId}>
          <small>Para desfazer a carga de {sourceWords(entries[0]?.origin ?? '')}</small>
          <pre>lastro load rollback {runId}</pre>
        </li>
      ))}
    </ul>
    <p className="soft">
      Antes, confira as execuções posteriores: uma linha que já foi corrigida e carregada à parte continua
      nesta lista, e entraria duas vezes.
    </p>
  </>
);

const placeWords = ({ origin, position }: Item, kind: DataFlow['kind']): string => {
  if (kind === 'load') return `Linha ${position} de ${sourceWords(origin)}`;
  if (kind === 'stream') return `Posição ${position} da partição ${origin}`;
  return `Registro ${Number(position) + 1} ${kind === 'pipeline' ? 'da resposta' : `de ${sourceWords(origin)}`}`;
};

const Entry = ({ entry, kind }: { entry: Item; kind: DataFlow['kind'] }) => (
  <li>
    <p>
      <strong>{reasonWords(entry.reason)}</strong>
      {entry.column && (
        <>
          {' '}
          na coluna <code>{entry.column}</code>
          {entry.columnType && `, que espera ${typeWords(entry.columnType)}`}
        </>
      )}
    </p>
    <small>
      {placeWords(entry, kind)} · {instantInWords(entry.quarantinedAt)}
    </small>
    {entry.content !== null && <pre>{[entry.message, entry.content].filter(Boolean).join('\n')}</pre>}
  </li>
);
