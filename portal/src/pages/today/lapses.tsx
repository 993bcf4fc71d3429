import { Link } from '@tanstack/react-router';
import { date } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useDesk } from '../../session/session.tsx';
import { partyName } from '../../words/words.ts';
import { CompanyLink, useIsClient } from '../companies/links.tsx';
import { joined, type Task, type TaskList } from './task-list.ts';

/** Lists each company once, by its earliest lapse. */
export const useLapses = (): Record<'expired' | 'expiring', TaskList> => {
  const isClient = useIsClient();
  const when = useDesk().may('mandates:read') && !isClient;
  const found = useApiQuery('GET /v1/mandates/worklist', { query: { list: 'lapses', days: '30' }, when });
  const { items = [], day: today = '', next = null } = found.data ?? {};

  const byCompany = Map.groupBy(
    items.toSorted((one, other) => one.day.localeCompare(other.day)),
    ({ company, kind, ref }) => company?.cnpj ?? joined(kind, ref),
  );
  const tasks = [...byCompany].map(([key, lapses]): Task & { isOver: boolean } => {
    const { company, what, day } = lapses[0] as (typeof items)[number];
    const losesQuorum = lapses.some((lapse) => lapse.losesQuorum);
    const isOver = day < today;
    const others = lapses.length > 1 ? ` e mais ${lapses.length - 1}` : '';

    return {
      key,
      isOver,
      link: company ? (
        <CompanyLink cnpj={company.cnpj} name={partyName({ ...company, document: company.cnpj })} />
      ) : (
        what
      ),
      about: joined(company && `Renovar: ${what}${others}`, losesQuorum && 'há atos que ficam sem quórum'),
      state: {
        tone: losesQuorum ? 'bad' : 'warn',
        word: `${isOver ? 'venceu em' : 'vale até'} ${date(day)}`,
      },
    };
  });

  const [expired, expiring] = [tasks.filter(({ isOver }) => isOver), tasks.filter(({ isOver }) => !isOver)];
  const shared = {
    page: <Link to="/empresas/pendencias">Ver as pendências</Link>,
    isCut: next !== null,
    queries: [found],
  };
  return {
    expired: { ...shared, name: 'vencidos', title: 'Poderes vencidos', tasks: expired },
    expiring: { ...shared, name: 'vencimentos', title: 'Poderes que vencem em 30 dias', tasks: expiring },
  };
};
