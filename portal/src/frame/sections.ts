import IconActivity from '@tabler/icons-react/icons/IconActivity';
import IconArrowsExchange from '@tabler/icons-react/icons/IconArrowsExchange';
import IconBuilding from '@tabler/icons-react/icons/IconBuilding';
import IconChartLine from '@tabler/icons-react/icons/IconChartLine';
import IconChecklist from '@tabler/icons-react/icons/IconChecklist';
import IconDatabase from '@tabler/icons-react/icons/IconDatabase';
import IconEraser from '@tabler/icons-react/icons/IconEraser';
import IconFileText from '@tabler/icons-react/icons/IconFileText';
import IconFlask from '@tabler/icons-react/icons/IconFlask';
import IconGauge from '@tabler/icons-react/icons/IconGauge';
import IconHomeDollar from '@tabler/icons-react/icons/IconHomeDollar';
import IconInbox from '@tabler/icons-react/icons/IconInbox';
import IconLayoutDashboard from '@tabler/icons-react/icons/IconLayoutDashboard';
import IconListDetails from '@tabler/icons-react/icons/IconListDetails';
import IconReportAnalytics from '@tabler/icons-react/icons/IconReportAnalytics';
import IconRoute from '@tabler/icons-react/icons/IconRoute';
import IconSettings from '@tabler/icons-react/icons/IconSettings';
import { useIsClient } from '../pages/companies/links.tsx';
import { useApiQuery } from '../parts/api-query.ts';
import { useDesk } from '../session/session.tsx';

/** Either scope opens the reports' pages: `lake:read` covers the results of queries. */
export const reportScopes = ['reports:read', 'lake:read'] as const;

/** *Hoje* lists the work of the desk, and that of the data protection officer. */
export const todayScopes = ['orders:read', 'privacy:read'] as const;

/** A bank's customer sees only sections with these scopes, whose API routes can filter their data by customer. */
const customerScopes = /^(reports|mandates|consorcios|quorum):/;

/** The portal's sections in menu order. Each is shown only to users with its scope. */
export const sections = [
  { to: '/minhas-ordens', name: 'Suas ordens', scope: 'reports:write', group: null, Icon: IconFileText },
  { to: '/hoje', name: 'Hoje', scope: todayScopes, group: null, Icon: IconInbox },
  { to: '/ordens', name: 'Ordens', scope: 'orders:read', group: null, Icon: IconFileText },
  { to: '/revisao', name: 'Revisão', scope: 'orders:review', group: null, Icon: IconChecklist },
  { to: '/relatorios', name: 'Relatórios', scope: reportScopes, group: null, Icon: IconReportAnalytics },
  { to: '/empresas', name: 'Empresas', scope: 'mandates:read', group: null, Icon: IconBuilding },
  { to: '/laboratorio', name: 'Laboratório', scope: 'quorum:decide', group: null, Icon: IconFlask },
  { to: '/consorcios', name: 'Consórcio', scope: 'consorcios:read', group: null, Icon: IconHomeDollar },
  { to: '/indicadores', name: 'Indicadores', scope: 'orders:read', group: 'Acompanhar', Icon: IconChartLine },
  { to: '/operacao', name: 'Operação', scope: 'ops:read', group: 'Acompanhar', Icon: IconActivity },
  { to: '/eliminacoes', name: 'Eliminações', scope: 'privacy:read', group: 'Acompanhar', Icon: IconEraser },
  { to: '/dados', name: 'Cargas e pipelines', scope: 'ops:read', group: 'Dados', Icon: IconRoute },
  { to: '/lake', name: 'Lake e SQL', scope: 'lake:read', group: 'Dados', Icon: IconDatabase },
  { to: '/paineis', name: 'Painéis', scope: 'lake:read', group: 'Dados', Icon: IconLayoutDashboard },
  { to: '/modelos', name: 'Modelos de crédito', scope: 'models:read', group: 'Dados', Icon: IconGauge },
  { to: '/migracao', name: 'Migração', scope: 'ops:read', group: 'Dados', Icon: IconArrowsExchange },
  {
    to: '/cadastros',
    name: 'Áreas e tabelas',
    scope: 'mandates:read',
    group: 'Configurar',
    Icon: IconListDetails,
  },
  { to: '/administracao', name: 'Administração', scope: 'ops:read', group: 'Configurar', Icon: IconSettings },
] as const;

export type Section = (typeof sections)[number];

/**
 * Returns the sections that the user may see. Migration and consórcio appear only if the installation has
 * them, and a customer gets no page that would be empty or refused.
 */
export const useSections = (): readonly Section[] => {
  const { expired, may, person } = useDesk();
  const { data } = useApiQuery('GET /v1/migrations', { when: !expired && may('ops:read') });
  const isClient = useIsClient();
  const own = useApiQuery('POST /v1/mandates/search', {
    body: { q: '' },
    when: !expired && isClient && may('mandates:read'),
  });

  const isThere: Partial<Record<Section['to'], boolean>> = {
    '/migracao': (data?.migrations.length ?? 0) > 0,
    '/cadastros': !isClient,
    '/minhas-ordens': isClient && may('reports:read'),
    '/empresas': !isClient || (own.data?.companies.length ?? 0) > 0,
    '/consorcios': person.hasConsorcio,
  };
  const servesReader = (scope: Section['scope']): boolean =>
    !isClient || [scope].flat().some((name) => customerScopes.test(name));
  return sections.filter(({ to, scope }) => may(scope) && servesReader(scope) && isThere[to] !== false);
};
