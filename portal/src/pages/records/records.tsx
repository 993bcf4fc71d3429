import { TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import IconSearch from '@tabler/icons-react/icons/IconSearch';
import { getRouteApi, Link } from '@tanstack/react-router';
import { document } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useInAddress } from '../../parts/in-address.ts';
import { ButtonLink } from '../../parts/links.tsx';
import { Page } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { Table } from '../../parts/table.tsx';
import { useDesk } from '../../session/session.tsx';
import { AreaPanel, PartnerAreas } from './areas.tsx';
import { type CatalogKind, kindNames, kindOfSlug, type RecordKind, recordKinds } from './kinds.ts';

import './records.css';

const route = getRouteApi('/cadastros');

/** Lists the areas, individuals, powers, platforms and signature methods that are stored here. */
export const RecordsPage = () => {
  const { may } = useDesk();
  const { aba, item } = route.useSearch();
  const navigate = route.useNavigate();
  const kind = kindOfSlug(aba) ?? 'areas';
  const { slug, newOne } = recordKinds[kind];
  return (
    <Page
      title="Áreas e tabelas"
      panel={
        kind === 'areas' &&
        item && (
          <AreaPanel
            key={item}
            areaId={item}
            close={() => void navigate({ search: { aba }, replace: true })}
          />
        )
      }
      actions={
        may('mandates:write') && (
          <ButtonLink to="/cadastros/$tipo" params={{ tipo: slug }}>
            {newOne}
          </ButtonLink>
        )
      }
    >
      <nav className="tabs" aria-label="Partes">
        {kindNames.map((one) => (
          <Link
            key={one}
            to="/cadastros"
            search={{ aba: recordKinds[one].slug }}
            activeOptions={{ exact: true }}
            aria-current={one === kind ? 'page' : undefined}
          >
            {recordKinds[one].plural}
          </Link>
        ))}
      </nav>
      {kind === 'areas' && <Areas chosen={item} />}
      {kind === 'people' && <People />}
      {kind !== 'areas' && kind !== 'people' && <Keys kind={kind} />}
    </Page>
  );
};

type Row = { key: string; name: string; standing: string };

const Rows = ({ kind, rows, empty }: { kind: RecordKind; rows: readonly Row[]; empty?: string }) => {
  const { may } = useDesk();
  const params = { tipo: recordKinds[kind].slug };
  const isPerson = kind === 'people';
  const open = ({ key, name }: Row) =>
    may('mandates:write') ? (
      <Link
        to="/cadastros/$tipo"
        params={params}
        {...(isPerson ? { state: { person: { cpf: key, name } } } : { search: { item: key } })}
      >
        {name}
      </Link>
    ) : (
      name
    );
  return (
    <Table
      items={rows}
      keyOf={({ key }) => key}
      empty={empty}
      className="record-table stacked"
      columns={[
        { name: 'Nome', of: open },
        {
          name: isPerson ? 'CPF' : 'Código',
          className: 'soft',
          of: ({ key }) => (isPerson ? document(key) : key),
        },
        { name: 'Situação', className: 'soft', of: ({ standing }) => standing },
      ]}
    />
  );
};

const Areas = ({ chosen }: { chosen: string | undefined }) => (
  <QueryResult to={useApiQuery('GET /v1/mandates/areas')} waiting="Carregando áreas">
    {({ items }) => (
      <>
        <Rows
          kind="areas"
          empty="Nenhuma área cadastrada aqui. Toda ordem pertence a uma área."
          rows={items.map(({ record: { id, name, active } }) => ({
            key: id,
            name,
            standing: active === false ? 'Encerrada' : 'Ativa',
          }))}
        />
        <PartnerAreas stored={items.map(({ record }) => record.id)} chosen={chosen} />
      </>
    )}
  </QueryResult>
);

const DisabledPowers = ({ powers }: { powers: readonly { key: string; name: string }[] }) =>
  powers.length > 0 && (
    <Section title="Atos usuais a ativar">
      <p className="soft">
        Para ativar um ato, abra-o e envie para aprovação. Não ative o que já existe acima com outro nome: as
        proibições de um não valem para o outro.
      </p>
      <Rows kind="powers" rows={powers.map(({ key, name }) => ({ key, name, standing: 'Desativado' }))} />
    </Section>
  );

const Keys = ({ kind }: { kind: CatalogKind }) => (
  <QueryResult to={useApiQuery('GET /v1/mandates/catalog')} waiting="Carregando a lista">
    {(catalog) => (
      <>
        <Rows
          kind={kind}
          rows={catalog[kind].map(({ version, record: { key, name } }) => ({
            key,
            name,
            standing: version === 0 ? 'Vem com o Lastro' : `Versão ${version}`,
          }))}
        />
        {kind === 'powers' && <DisabledPowers powers={catalog.disabledPowers ?? []} />}
      </>
    )}
  </QueryResult>
);

/**
 * Searches individuals. Company representatives are included, because a death or an incapacity is entered in
 * their personal record.
 */
const People = () => {
  const [text, setText] = useInAddress('busca');
  const [q] = useDebouncedValue(text.trim(), 250);
  const found = useApiQuery('POST /v1/mandates/search', { body: { q }, when: q !== '' });
  return (
    <>
      <TextInput
        type="search"
        aria-label="Buscar pessoa"
        placeholder="Nome ou CPF"
        leftSection={<IconSearch size={16} aria-hidden />}
        maxLength={200}
        value={text}
        onChange={({ currentTarget }) => setText(currentTarget.value)}
      />
      {q === '' && (
        <p className="soft">
          Busque um cliente, garantidor, cônjuge ou representante para informar casamento, capacidade civil ou
          falecimento.
        </p>
      )}
      <QueryResult to={found} waiting="Buscando pessoas">
        {({ people }) => {
          const individuals = people.filter((one) => one.document.length === 11);
          const rows = [...Map.groupBy(individuals, (one) => one.document)].map(([key, entries]): Row => {
            const own = entries.find(({ record }) => record)?.record;
            const standing = own?.deceased ? 'Faleceu' : 'Tem cadastro próprio';
            return {
              key,
              name: own?.name ?? entries[0]?.name ?? '',
              standing: own ? standing : `Representa ${entries[0]?.company?.name}`,
            };
          });
          return (
            <>
              <Rows kind="people" rows={rows} empty="Ninguém com este nome ou CPF." />
              {people.length === 20 && <p className="faint">Há mais resultados. Escreva mais do nome.</p>}
            </>
          );
        }}
      </QueryResult>
    </>
  );
};
