import { getRouteApi } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import type { CompanyMandate } from '../../../../../src/client/openapi.ts';
import { useApiQuery } from '../../../parts/api-query.ts';
import { Notice } from '../../../parts/notice.tsx';
import { Page } from '../../../parts/page.tsx';
import { QueryResult } from '../../../parts/query-result.tsx';
import { WithSavedDraft } from '../../../session/saved-drafts.tsx';
import { CompanyLink, companiesLink } from '../links.tsx';
import { useRejected } from '../rejected.tsx';
import { BoardForm } from './board-form.tsx';
import { ReplacementPage, RevocationPage } from './ending-forms.tsx';
import { entryKey } from './entry-key.ts';
import { GrantPage } from './grant-page.tsx';
import type { Opening } from './use-proposal.ts';

const route = getRouteApi('/empresas/$cnpj/lancar');

type Search = ReturnType<typeof route.useSearch>;

/** Returns the form that the address asks for, or undefined if its person or instrument is not in the record. */
const formFor = (
  view: CompanyMandate,
  { tipo, item }: Search,
): ((saved: Opening) => ReactNode) | undefined => {
  const { people = [], instruments = [] } = view.record;
  const person = people.findIndex((entry, index) => entryKey(entry, index) === item);
  const instrument = instruments.findIndex(({ id }) => id === item);

  if (tipo === 'ata' || tipo === 'alteracao')
    return (saved) => <BoardForm {...{ view, saved }} kind={tipo} />;
  if (tipo === 'procuracao') return (saved) => <GrantPage {...{ view, saved }} />;
  if (tipo === 'renovacao' && instrument >= 0)
    return (saved) => <GrantPage {...{ view, saved }} previous={instruments[instrument]} />;
  if (tipo === 'revogacao' && instrument >= 0)
    return (saved) => <RevocationPage {...{ view, saved }} list="instruments" index={instrument} />;
  if (tipo === 'saida' && person >= 0)
    return (saved) => <RevocationPage {...{ view, saved }} list="people" index={person} />;
  if (tipo === 'substituicao' && person >= 0)
    return (saved) => <ReplacementPage {...{ view, saved }} index={person} />;
  return undefined;
};

/** The short form of an everyday paper. */
export const ShortFormPage = () => {
  const { cnpj } = route.useParams();
  const search = route.useSearch();
  const company = useApiQuery('GET /v1/mandates/companies/{cnpj}', { path: { cnpj }, uncached: true });
  const { rejected, ...change } = useRejected();

  const form = change.isReady && company.data && formFor(company.data, search);
  const name = (rejected ? [search.tipo, rejected.id] : [search.tipo, cnpj, search.item])
    .filter(Boolean)
    .join('-');
  const origin = { kind: search.tipo ?? '', item: search.item, keepsState: true };
  if (form)
    return (
      <WithSavedDraft key={name} name={name}>
        {(saved) => form({ ...saved, rejected, origin })}
      </WithSavedDraft>
    );

  return (
    <Page title="Novo documento" above={companiesLink}>
      <QueryResult<unknown> to={change.isReady ? company : change.answer} waiting="Carregando a empresa">
        {() => (
          <Notice tone="off" title="O cadastro mudou, e este endereço não vale mais">
            <CompanyLink cnpj={cnpj} name="Ver o cadastro atual" />
          </Notice>
        )}
      </QueryResult>
    </Page>
  );
};
