import {
  createRootRoute,
  createRoute,
  createRouter,
  lazyRouteComponent,
  type RouteComponent,
} from '@tanstack/react-router';
import { Frame } from './frame/frame.tsx';
import { Missing } from './frame/missing.tsx';
import { reportScopes, todayScopes } from './frame/sections.ts';
import { Start } from './frame/start.tsx';
import { hideCpf, revealCpf } from './session/hidden-cpfs.ts';

export type Scope =
  | 'consorcios:read'
  | 'lake:read'
  | 'mandates:read'
  | 'mandates:write'
  | 'models:read'
  | 'ops:read'
  | 'admin'
  | 'audit:read'
  | 'privacy:read'
  | 'orders:read'
  | 'orders:write'
  | 'orders:review'
  | 'reports:read'
  | 'reports:write'
  | 'quorum:decide';

declare module '@tanstack/react-router' {
  interface StaticDataRouteOption {
    /** The scope that the page needs. It affects only the display: the server enforces permissions. */
    scope?: Scope | readonly Scope[];
  }
  interface HistoryState {
    /**
     * The person to show or to edit. Passed in the browser's history state, so that the CPF stays out of
     * the URL.
     */
    person?: { cpf: string; name: string };
  }
  interface Register {
    router: ReturnType<typeof createPortalRouter>;
  }
}

/** Returns a validator that keeps only the named, non-empty string parameters of a URL query. */
const texts =
  <Name extends string>(...names: Name[]) =>
  (search: Record<string, unknown>): { [N in Name]?: string } =>
    Object.fromEntries(
      names.flatMap((name) =>
        typeof search[name] === 'string' && search[name] ? [[name, search[name]]] : [],
      ),
    ) as { [N in Name]?: string };

const root = createRootRoute({ component: Frame, notFoundComponent: Missing });

/** Defines the route of a lazily loaded page. `names` lists its allowed query parameters. */
const page = <Path extends string, Name extends string = never>(
  path: Path,
  scope: Scope | readonly Scope[],
  component: RouteComponent,
  ...names: Name[]
) =>
  createRoute({
    getParentRoute: () => root,
    path,
    staticData: { scope },
    validateSearch: texts(...names),
    component,
  });

const start = createRoute({ getParentRoute: () => root, path: '/', component: Start });

const today = lazyRouteComponent(() => import('./pages/today/today.tsx'), 'TodayPage');
const orders = lazyRouteComponent(() => import('./pages/orders/orders.tsx'), 'OrdersPage');
const clientOrders = lazyRouteComponent(
  () => import('./pages/client-orders/client-orders.tsx'),
  'ClientOrdersPage',
);
const newOrder = lazyRouteComponent(() => import('./pages/new-order/new-order.tsx'), 'NewOrderPage');
const orderSheet = lazyRouteComponent(() => import('./pages/order-sheet/order-sheet.tsx'), 'OrderSheetPage');
const order = lazyRouteComponent(() => import('./pages/order/order.tsx'), 'OrderPage');
const reviews = lazyRouteComponent(() => import('./pages/reviews/reviews.tsx'), 'ReviewsPage');
const reports = lazyRouteComponent(() => import('./pages/reports/reports.tsx'), 'ReportsPage');
const report = lazyRouteComponent(() => import('./pages/reports/report.tsx'), 'ReportPage');
const companies = lazyRouteComponent(() => import('./pages/companies/companies.tsx'), 'CompaniesPage');
const company = lazyRouteComponent(() => import('./pages/companies/company.tsx'), 'CompanyPage');
const editCompany = lazyRouteComponent(() => import('./pages/companies/edit-company.tsx'), 'EditCompanyPage');
const shortForm = lazyRouteComponent(
  () => import('./pages/companies/proposal/short-forms.tsx'),
  'ShortFormPage',
);
const person = lazyRouteComponent(() => import('./pages/companies/person.tsx'), 'PersonPage');
const workList = lazyRouteComponent(() => import('./pages/worklist/worklist.tsx'), 'WorkListPage');
const companySheet = lazyRouteComponent(() => import('./pages/companies/sheet.tsx'), 'SheetPage');
const companyChange = lazyRouteComponent(() => import('./pages/companies/change.tsx'), 'ChangePage');
const records = lazyRouteComponent(() => import('./pages/records/records.tsx'), 'RecordsPage');
const editRecord = lazyRouteComponent(() => import('./pages/records/edit-record.tsx'), 'EditRecordPage');
const laboratory = lazyRouteComponent(() => import('./pages/laboratory/laboratory.tsx'), 'LaboratoryPage');
const consorcios = lazyRouteComponent(() => import('./pages/consorcios/consorcios.tsx'), 'ConsorciosPage');
const quota = lazyRouteComponent(() => import('./pages/consorcios/quota.tsx'), 'QuotaPage');
const insights = lazyRouteComponent(() => import('./pages/insights/insights.tsx'), 'InsightsPage');
const operations = lazyRouteComponent(() => import('./pages/operations/operations.tsx'), 'OperationsPage');
const flows = lazyRouteComponent(() => import('./pages/flows/flows.tsx'), 'FlowsPage');
const lake = lazyRouteComponent(() => import('./pages/lake/lake.tsx'), 'LakePage');
const dashboards = lazyRouteComponent(() => import('./pages/dashboards/dashboards.tsx'), 'DashboardsPage');
const dashboard = lazyRouteComponent(() => import('./pages/dashboards/dashboard.tsx'), 'DashboardPage');
const models = lazyRouteComponent(() => import('./pages/models/models.tsx'), 'ModelsPage');
const model = lazyRouteComponent(() => import('./pages/models/model.tsx'), 'ModelPage');
const migration = lazyRouteComponent(() => import('./pages/migrations/migration.tsx'), 'MigrationPage');
const erasures = lazyRouteComponent(() => import('./pages/erasures/erasures.tsx'), 'ErasuresPage');
const admin = lazyRouteComponent(() => import('./pages/admin/admin.tsx'), 'AdminPage');

const tree = root.addChildren([
  start,
  page('/hoje', todayScopes, today, 'lista'),
  page(
    '/ordens',
    'orders:read',
    orders,
    'visao',
    'busca',
    'area',
    'motivo',
    'de',
    'ate',
    'minimo',
    'maximo',
    'ordem',
    'pagina',
  ),
  page('/minhas-ordens', 'reports:write', clientOrders, 'clientId', 'contrato', 'de', 'ate'),
  page('/ordens/nova', 'orders:write', newOrder, 'cnpj', 'como', 'refazer', 'ato', 'valor', 'garantia'),
  page('/ordens/planilha', 'orders:write', orderSheet),
  page('/ordens/$orderKey', 'orders:read', order),
  page('/revisao', 'orders:review', reviews),
  page('/revisao/$orderKey', 'orders:review', reviews),
  page(
    '/relatorios',
    reportScopes,
    reports,
    'pedir',
    'areaId',
    'contractId',
    'clientId',
    'requesterId',
    'participantId',
    'orderId',
    'source',
    'visao',
    'busca',
    'motivo',
    'de',
    'ate',
    'minimo',
    'maximo',
    'pagina',
    'repetir',
  ),
  page('/relatorios/$reportId', reportScopes, report),
  page('/empresas', 'mandates:read', companies, 'busca'),
  page('/empresas/nova', 'mandates:write', editCompany, 'cnpj', 'corrigir', 'rascunho'),
  page('/empresas/pendencias', 'mandates:read', workList, 'lista', 'dias', 'pagina'),
  page('/empresas/pessoa', 'mandates:read', person),
  page('/empresas/planilha', 'mandates:write', companySheet),
  page('/empresas/alteracoes/$changeId', 'mandates:read', companyChange),
  page(
    '/empresas/$cnpj',
    'mandates:read',
    company,
    'dia',
    'leitura',
    'versao',
    'aba',
    'pagina',
    'ato',
    'valor',
    'garantia',
  ),
  page('/empresas/$cnpj/lancar', 'mandates:write', shortForm, 'tipo', 'item', 'corrigir'),
  page('/empresas/$cnpj/editar', 'mandates:write', editCompany, 'corrigir', 'linha'),
  page('/cadastros', 'mandates:read', records, 'aba', 'item', 'busca'),
  page('/cadastros/$tipo', 'mandates:write', editRecord, 'item', 'corrigir'),
  page('/laboratorio', 'quorum:decide', laboratory, 'cnpj'),
  page('/consorcios', 'consorcios:read', consorcios),
  page('/consorcios/$grupo/$cota', 'consorcios:read', quota),
  page('/indicadores', 'orders:read', insights, 'area', 'dias', 'motivo', 'por'),
  page('/operacao', 'ops:read', operations),
  page('/eliminacoes', 'privacy:read', erasures, 'aba', 'busca', 'item'),
  page('/dados', 'ops:read', flows, 'tipo', 'nome', 'execucao', 'tabela', 'pagina', 'motivo'),
  page('/lake', 'lake:read', lake, 'tabela', 'consulta', 'busca'),
  page('/paineis', 'lake:read', dashboards),
  page('/paineis/$id', 'lake:read', dashboard),
  page('/modelos', 'models:read', models),
  page('/modelos/$model', 'models:read', model, 'decisao'),
  page('/migracao', 'ops:read', migration, 'nome'),
  page('/administracao', 'ops:read', admin, 'aba', 'item', 'busca', 'pagina'),
]);

/** Creates the router. Query parameters are plain strings, so that links can be written by hand. */
export const createPortalRouter = () =>
  createRouter({
    routeTree: tree,
    basepath: '/portal',
    scrollRestoration: true,
    defaultPreload: 'intent',
    parseSearch: (text) =>
      Object.fromEntries([...new URLSearchParams(text)].map(([name, value]) => [name, revealCpf(value)])),
    stringifySearch: (search) => {
      const text = new URLSearchParams(
        Object.entries(search).flatMap(([name, value]) =>
          value ? [[name, hideCpf(name, String(value))]] : [],
        ),
      ).toString();
      return text ? `?${text}` : '';
    },
  });
