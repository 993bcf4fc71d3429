import { money } from '../../../../src/shared/wording/formats.ts';
import { violationText } from '../../../../src/shared/wording/violations/violations.ts';
import type { Query } from '../../api/client.ts';
import type { Violation } from '../../api/problem.ts';
import { centsOf, plainDocument, startOfDay } from '../../format.ts';
import { badAmount, badPeriod, mistakeIf } from '../../parts/checks.ts';

type AnyListQuery = Query<'GET /v1/orders'>;

/** A view of the list has at most one state. */
type ListQuery = Omit<AnyListQuery, 'state'> & { state?: Extract<AnyListQuery['state'], string[]>[number] };

/** The order list's URL parameters: the view and additional filters. */
export type OrderSearch = {
  visao?: string;
  busca?: string;
  area?: string;
  /** Filters by the reason for no quorum, given as the API's code. */
  motivo?: string;
  de?: string;
  ate?: string;
  /** The lowest and the highest amount, in reais as typed. */
  minimo?: string;
  maximo?: string;
  pagina?: string;
  /** The key of the order open in the preview panel. */
  ordem?: string;
};

/** `needs` is the kind of orders without which the view has no tab. */
type View = { name: string; query: ListQuery; needs?: 'tracked' | 'untracked'; isLinkedOnly?: true };

/** The built-in views other than "Todas", by their name in the URL. */
export const views: Readonly<Record<string, View>> = {
  minhas: { name: 'Minhas', query: { mine: 'true' } },
  decididas: { name: 'Com quórum', query: { state: 'not_tracked' }, needs: 'untracked' },
  revisao: { name: 'Em revisão', query: { waiting: 'needs_review' } },
  parceiro: { name: 'Aguardam parceiro', query: { waiting: 'waiting_partner' } },
  assinatura: {
    name: 'Aguardam assinaturas',
    query: { signingState: 'awaiting_signatures' },
    needs: 'tracked',
  },
  assinadas: { name: 'Assinadas', query: { state: 'signed' }, needs: 'tracked' },
  suspensas: { name: 'Suspensas', query: { state: 'on_hold' }, needs: 'tracked' },
  'sem-quorum': { name: 'Sem quórum', query: { verdict: 'no_quorum' } },
  retiradas: { name: 'Retiradas', query: { state: 'withdrawn' } },
  expiradas: { name: 'Expiradas', query: { state: 'expired' }, needs: 'tracked' },
  // The Indicadores page links to this view. Unlike "Sem quórum", this view excludes orders on hold.
  recusadas: { name: 'Encerradas sem quórum', query: { state: 'refused' }, isLinkedOnly: true },
};

const filters = ['visao', 'busca', 'area', 'motivo', 'de', 'ate', 'minimo', 'maximo'] as const;

/** Whether two sets of URL parameters have the same filters, ignoring the page and the previewed order. */
export const sameFilters = (one: OrderSearch, other: OrderSearch): boolean =>
  filters.every((name) => (one[name] ?? '') === (other[name] ?? ''));

const pageSize = 25;

/** Converts the list's URL parameters to an API query. */
export const orderQuery = ({
  visao,
  busca,
  area,
  motivo,
  de,
  ate,
  minimo,
  maximo,
  pagina,
}: OrderSearch): ListQuery => ({
  limit: pageSize,
  ...views[visao ?? '']?.query,
  q: busca,
  areaId: area,
  failureReason: motivo as ListQuery['failureReason'],
  from: startOfDay(de ?? ''),
  to: startOfDay(ate ?? '', 1),
  minAmountCents: centsOf(minimo ?? '') ?? undefined,
  maxAmountCents: centsOf(maximo ?? '') ?? undefined,
  cursor: pagina,
});

/** Returns what is wrong with the filters. The list shows nothing rather than ignore one. */
export const filterMistakes = ({ busca, de, ate, minimo = '', maximo = '' }: OrderSearch): Violation[] => [
  ...mistakeIf(busca?.trim().length === 1, '/busca', violationText('too_short', { min: 2 })),
  ...badPeriod(['/de', de], ['/ate', ate]),
  ...badAmount('/minimo', minimo),
  ...badAmount('/maximo', maximo),
  ...mistakeIf(
    (centsOf(maximo) ?? Infinity) < (centsOf(minimo) ?? 0),
    '/maximo',
    'O máximo é menor que o mínimo.',
  ),
];

/** Returns a label for each amount filter that is set, such as "até R$ 500,00". */
export const amountWords = (search: OrderSearch): Record<'minimo' | 'maximo', string | undefined> => {
  const { minAmountCents: min, maxAmountCents: max } = orderQuery(search);
  return {
    minimo: min === undefined ? undefined : `a partir de ${money(min)}`,
    maximo: max === undefined ? undefined : `até ${money(max)}`,
  };
};

/** Returns the report parameters that repeat the search in the archive: by client, by order, by text or by area. */
export const archiveSearch = ({ busca = '', area }: OrderSearch): Record<string, string | undefined> => {
  const plain = plainDocument(busca);
  if (/^(\d{11}|[0-9A-Z]{12}\d{2})$/.test(plain)) return { pedir: 'client-orders', clientId: plain };
  if (/^ord_/.test(busca)) return { pedir: 'order-participants', orderId: busca };
  if (busca.trim().length >= 2) return { pedir: 'orders-overview', busca, areaId: area };
  return { pedir: 'area-orders', areaId: area };
};

/** Returns the report page's URL parameters that export the list with its filters. */
export const exportSearch = ({ visao, busca, area, motivo, de, ate, minimo, maximo }: OrderSearch) => ({
  source: 'desk',
  areaId: area,
  visao,
  busca,
  motivo,
  de,
  ate,
  minimo,
  maximo,
});
