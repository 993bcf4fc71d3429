import { getRouteApi, Link } from '@tanstack/react-router';
import { useApiQuery } from '../../parts/api-query.ts';
import { Page, WithList } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { QueryEditor } from './query-editor.tsx';
import { Tables } from './tables.tsx';
import './lake.css';

const route = getRouteApi('/lake');

/** The lake page: saved queries and tables, a SQL editor, and the details of the selected table. */
export const LakePage = () => {
  const { tabela, consulta } = route.useSearch();
  const saved = useApiQuery('GET /v1/queries/{id}', {
    path: { id: consulta ?? '' },
    when: consulta !== undefined,
  });

  const list = (
    <>
      <SavedQueries chosen={consulta} />
      <Tables chosen={tabela} />
    </>
  );
  return (
    <WithList title="Lake e SQL" label="Tabelas" className="tables" list={list}>
      {consulta === undefined || saved.data ? (
        <QueryEditor key={consulta} saved={saved.data} table={tabela} />
      ) : (
        <Page title="Consulta salva">
          {saved.error?.status === 404 ? (
            <p>
              Esta consulta foi excluída, ou não foi compartilhada com uma área sua. Peça a quem enviou o
              link.
            </p>
          ) : (
            <QueryResult to={saved} waiting="Carregando a consulta">
              {() => null}
            </QueryResult>
          )}
        </Page>
      )}
    </WithList>
  );
};

const SavedQueries = ({ chosen }: { chosen: string | undefined }) => {
  const { data } = useApiQuery('GET /v1/queries');
  if (!data?.items.length) return null;

  return (
    <details
      className="saved"
      open={chosen !== undefined || data.items.some(({ isOwn, redactedAt }) => isOwn && redactedAt)}
    >
      <summary>
        <strong>Consultas salvas</strong> <small>{data.items.length}</small>
      </summary>
      <ul>
        {[{ id: undefined, name: 'Nova consulta', redactedAt: undefined }, ...data.items].map(
          ({ id, name, redactedAt }) => (
            <li key={id ?? ''}>
              <Link
                to="/lake"
                search={{ consulta: id }}
                activeOptions={{ exact: true }}
                aria-current={id === chosen ? 'true' : undefined}
              >
                {name}
                {redactedAt && <small> alterada (LGPD)</small>}
              </Link>
            </li>
          ),
        )}
      </ul>
    </details>
  );
};
