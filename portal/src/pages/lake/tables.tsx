import { TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { Link } from '@tanstack/react-router';
import { useApiQuery } from '../../parts/api-query.ts';
import { useInAddress } from '../../parts/in-address.ts';
import { QueryResult } from '../../parts/query-result.tsx';

/** Labels of the lake's layers (the first part of a table name), most useful layer first. */
const layers: Record<string, string> = { gold: 'refinadas', silver: 'conferidas', bronze: 'como chegaram' };

const layerOf = (table: string): string => table.split('.')[0] ?? '';

const layerRank = (layer: string): number => {
  const known = Object.keys(layers);
  return known.includes(layer) ? known.indexOf(layer) : known.length;
};

const columnWords = ({ name, about }: { name: string; about: string }): string =>
  about === '' ? name : `${name}: ${about}`;

/** Lists the tables by layer, and searches their names, descriptions and columns. */
export const Tables = ({ chosen }: { chosen: string | undefined }) => {
  const [wanted, setWanted] = useInAddress('busca');
  const [text] = useDebouncedValue(wanted.trim(), 200);
  const tables = useApiQuery('GET /v1/tables', { query: text === '' ? undefined : { q: text }, keep: true });
  return (
    <>
      <TextInput
        aria-label="Procurar tabela"
        placeholder="Tabela ou assunto"
        maxLength={200}
        value={wanted}
        onChange={({ currentTarget }) => setWanted(currentTarget.value)}
      />
      <QueryResult to={tables} waiting="Carregando tabelas">
        {({ items: found }) => {
          if (found.length === 0)
            return (
              <p className="soft">
                {text === ''
                  ? 'Nenhuma tabela ainda. As primeiras aparecem segundos depois da primeira ordem.'
                  : `Nenhuma tabela com “${text}”. Tente parte do nome, do assunto ou de uma coluna.`}
              </p>
            );
          const groups = [...Map.groupBy(found, ({ table }) => layerOf(table))];
          return groups
            .toSorted(([one], [other]) => layerRank(one) - layerRank(other))
            .map(([layer, inLayer]) => (
              <details key={layer} open={text !== '' || layer === 'gold' || layer === layerOf(chosen ?? '')}>
                <summary>
                  <strong>{layer}</strong> <small>{layers[layer]}</small>
                </summary>
                <ul>
                  {(text === ''
                    ? inLayer.toSorted((one, other) => one.table.localeCompare(other.table))
                    : inLayer
                  ).map(({ table, about, matches }) => (
                    <li key={table}>
                      <Link
                        from="/lake"
                        to="/lake"
                        search={(search) => ({ ...search, tabela: table })}
                        hash
                        replace
                        className="cut"
                        aria-current={table === chosen ? 'true' : undefined}
                      >
                        {table.slice(layer.length + 1)}
                      </Link>
                      <small className={text === '' ? 'table-about' : undefined} title={about}>
                        {matches?.length ? matches.slice(0, 3).map(columnWords).join('; ') : about}
                      </small>
                    </li>
                  ))}
                </ul>
              </details>
            ));
        }}
      </QueryResult>
    </>
  );
};
