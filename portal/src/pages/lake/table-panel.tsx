import { Button } from '@mantine/core';
import type { LakeTable } from '../../../../src/client/openapi.ts';
import { count, counted, instantInWords, shortInstant, size } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Panel } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Facts, Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { flowKinds, flowState } from '../flows/flow-words.ts';
import { FlowLink, useFlows } from '../flows/links.tsx';
import { ClosedTable } from './closed-table.tsx';

const shownAs = { clear: null, masked: 'com máscara', hidden: 'oculta' } as const;
const readers = {
  everyone: 'todos',
  own_areas: 'cada área, as suas linhas',
  administrators: 'administradores',
} as const;

/** Shows a table's columns, who may read it, and its versions, which can be inserted into the query. */
export const TablePanel = ({ table, insert }: { table: string; insert: (text: string) => void }) => {
  const found = useApiQuery('GET /v1/tables/{table}', { path: { table } });
  if (found.error?.status === 404)
    return (
      <Panel label="Tabela" title={table} narrow>
        <ClosedTable table={table} />
      </Panel>
    );

  return (
    <Panel label="Tabela" title={table} narrow>
      <QueryResult to={found}>
        {(data) => (
          <>
            <p className="soft">{data.about}</p>
            <Button variant="default" size="xs" onClick={() => insert(table)}>
              Pôr na consulta
            </Button>
            <Facts
              rows={[
                ['Linhas', data.rows === null ? null : count(data.rows)],
                [
                  'Tamanho',
                  data.bytes === null
                    ? null
                    : `${size(data.bytes)} em ${counted(data.files ?? 0, 'arquivo', 'arquivos')}`,
                ],
                ['Partição', data.partitionBy.join(', ') || null],
                ['Atualizada', data.changed && instantInWords(data.changed)],
                ['Origem', data.source || null],
                ['Quem lê', readers[data.readers]],
              ]}
            />
            <Writers table={table} />
            <Section title="Colunas">
              <ul className="pairs described">
                {data.columns.map(({ name, type, about, shown }) => (
                  <li key={name}>
                    <code>{name}</code>
                    <small>{shownAs[shown] ?? type}</small>
                    {about !== '' && <p className="soft">{about}</p>}
                  </li>
                ))}
              </ul>
            </Section>
            {data.versions.length > 0 && (
              <Section title="Versões">
                <ul className="pairs">
                  {data.versions.map((version) => (
                    <li key={version.id}>
                      <span>
                        <span className="faint">{shortInstant(version.at)}</span> {changeWords(version)}
                      </span>
                      <Button
                        variant="subtle"
                        size="compact-xs"
                        aria-label={`Usar a versão de ${instantInWords(version.at)}`}
                        onClick={() => insert(`${table} AT (VERSION => ${version.id})`)}
                      >
                        Usar
                      </Button>
                    </li>
                  ))}
                </ul>
              </Section>
            )}
          </>
        )}
      </QueryResult>
    </Panel>
  );
};

/** Links to the runs and the quarantine of each data flow that writes the table. */
const Writers = ({ table }: { table: string }) =>
  useFlows()
    .data?.items.filter((flow) =>
      [flow.table, flow.quarantine?.table, flow.kind === 'pipeline' && `bronze.${flow.name}`].includes(table),
    )
    .map((flow) => (
      <Section
        key={flow.kind}
        title={flowKinds[flow.kind].one}
        aside={<StateWord tone={flowState(flow).tone}>{flowState(flow).word}</StateWord>}
      >
        <Facts
          rows={[
            [
              'Execuções',
              flow.lastRun && (
                <FlowLink key="runs" flow={flow} className="link">
                  a última, {instantInWords(flow.lastRun.startedAt)}
                </FlowLink>
              ),
            ],
            [
              'Quarentena',
              flow.quarantine ? (
                <FlowLink key="quarantine" flow={flow} className="link">
                  {counted(flow.quarantine.entries, 'linha', 'linhas')}
                </FlowLink>
              ) : (
                'vazia'
              ),
            ],
          ]}
        />
      </Section>
    ));

const changeWords = ({ addedRows, addedFiles, removedFiles }: LakeTable['versions'][number]): string =>
  removedFiles > addedFiles
    ? `compactada, ${removedFiles} para ${counted(addedFiles, 'arquivo', 'arquivos')}`
    : `+${counted(addedRows, 'linha', 'linhas')}`;
