import { Button, Kbd } from '@mantine/core';
import { useHotkeys } from '@mantine/hooks';
import IconMenu from '@tabler/icons-react/icons/IconMenu2';
import IconPlus from '@tabler/icons-react/icons/IconPlus';
import IconSearch from '@tabler/icons-react/icons/IconSearch';
import IconSelector from '@tabler/icons-react/icons/IconSelector';
import { Link, Outlet, useMatches, useNavigate, useParams } from '@tanstack/react-router';
import { lazy, type ReactNode, Suspense, useEffect, useState } from 'react';
import { time } from '../format.ts';
import { useIsClient } from '../pages/companies/links.tsx';
import { useErasuresToRepeat } from '../pages/erasures/requests.ts';
import { useApiQuery } from '../parts/api-query.ts';
import { Dialog } from '../parts/dialog.tsx';
import { ButtonLink } from '../parts/links.tsx';
import { StateWord } from '../parts/state.tsx';
import { useUnsentWarning } from '../session/drafts.ts';
import { useLive } from '../session/live.tsx';
import { signIn } from '../session/person.ts';
import { useBankName, useDesk } from '../session/session.tsx';
import { Brand } from './brand.tsx';
import { useFocusRecovery } from './focus.ts';
import { useLetterKeys } from './keys.ts';
import { KeysDialog } from './keys-dialog.tsx';
import { Denied } from './missing.tsx';
import { PersonMenu } from './person-menu.tsx';
import { useSearchState } from './search.ts';
import { reportScopes, type Section, useSections } from './sections.ts';

const loadPalette = () => import('./palette.tsx');
const Palette = lazy(loadPalette);

/** Where *Nova ordem* leads. On a company's pages, the order starts with that company. */
const useNewOrder = () =>
  ({ to: '/ordens/nova', search: { cnpj: useParams({ strict: false }).cnpj } }) as const;

const NewOrderLink = ({ children }: { children: ReactNode }) => <Link {...useNewOrder()}>{children}</Link>;

/** The layout around every page: menu, global search, user menu and session-expired dialog. */
export const Frame = () => {
  const { may } = useDesk();
  const bankName = useBankName();
  const navigate = useNavigate();
  const { text, open: search, ...palette } = useSearchState();
  const [isHelping, setHelping] = useState(false);
  const page = useMatches().at(-1);
  const scope = page?.staticData.scope;
  const path = page?.pathname ?? '/';
  const mayCreate = may('orders:write');
  const newOrder = useNewOrder();
  useFocusRecovery();
  useUnsentWarning();
  // Preload the search palette so that it opens at once.
  useEffect(() => {
    const timer = setTimeout(loadPalette, 1_000);
    return () => clearTimeout(timer);
  }, []);
  useHotkeys(
    [
      ['mod+K', search],
      ['mod+Enter', sendForm],
    ],
    [],
  );
  useLetterKeys([
    ['/', search],
    ['N', () => mayCreate && void navigate(newOrder)],
    ['shift+?', () => setHelping(true)],
  ]);
  // The laboratory opens from a company's page and from the search.
  const shown = useSections().filter(({ to }) => to !== '/laboratorio' || !may('mandates:read'));
  return (
    <div className="shell">
      <a className="skip" href="#conteudo">
        Ir para o conteúdo
      </a>
      <Side shown={shown} path={path} />
      <div className="main">
        <header className="top">
          {bankName && <strong className="top-brand cut">{bankName}</strong>}
          <button type="button" className="find" onClick={search}>
            <IconSearch size={16} stroke={1.8} aria-hidden />
            <span className="cut">
              {may('orders:read') ? 'Empresa, pessoa, CNPJ ou contrato' : 'Ir para'}
            </span>
            <Kbd>Ctrl K</Kbd>
          </button>
          {mayCreate && path !== '/ordens/nova' && (
            <ButtonLink
              {...newOrder}
              className="wide-only"
              // Show only one filled button per page: other pages have their own primary action.
              variant={path === '/ordens' || path === '/hoje' ? 'filled' : 'default'}
              leftSection={<IconPlus size={15} stroke={2} aria-hidden />}
            >
              Nova ordem
            </ButtonLink>
          )}
        </header>
        <Lost />
        <main id="conteudo" tabIndex={-1}>
          {scope && !may(scope) ? <Denied /> : <Outlet />}
        </main>
      </div>
      <Bottom shown={shown} path={path} mayCreate={mayCreate} />
      <Expired />
      {isHelping && <KeysDialog onClose={() => setHelping(false)} />}
      {text !== null && (
        <Suspense>
          <Palette text={text} {...palette} />
        </Suspense>
      )}
    </div>
  );
};

/** Clicks the submit button of the focused form or dialog, or else of the page's form. */
const sendForm = (): void => {
  const place =
    window.document.activeElement?.closest('form, [role="dialog"]') ??
    window.document.querySelector('main form');
  // A form's button may stand outside it.
  const controls =
    place instanceof HTMLFormElement ? place.elements : (place?.querySelectorAll('button') ?? []);
  [...controls].find((control): control is HTMLElement => control.matches('[type="submit"]'))?.click();
};

/**
 * Makes the router mark a link as active only on an exact path match. The menu's current section, which
 * includes subpages, is determined by `isIn` instead.
 */
const exactly = { exact: true };

const isIn = (path: string, { to }: Pick<Section, 'to'>): boolean => path === to || path.startsWith(`${to}/`);

/** Returns the menu's badge counts. Only items that need the user's attention are counted. */
const useWaiting = (): Partial<Record<Section['to'], number>> => {
  const { expired, may } = useDesk();
  const reviews = useApiQuery('GET /v1/orders/counts', {
    when: !expired && may('orders:review'),
  });
  const isClient = useIsClient();
  const documents = useApiQuery('GET /v1/reviews/documents', {
    when: !expired && may('orders:review') && !isClient,
  });
  const changes = useApiQuery('GET /v1/mandates/changes', { when: !expired && may('mandates:approve') });
  const reports = useApiQuery('GET /v1/reports', {
    query: { unread: 'true', limit: 1 },
    when: !expired && may(reportScopes),
  });
  const alerts = useApiQuery('GET /v1/alerts', {
    when: !expired && may('ops:read'),
    again: () => 30_000,
  });
  const erasures = useErasuresToRepeat();
  return {
    '/empresas': changes.data?.items.length ?? 0,
    '/revisao': (reviews.data?.needsReview ?? 0) + (documents.data?.total ?? 0),
    '/relatorios': reports.data?.unread ?? 0,
    '/operacao':
      alerts.data?.items.filter(({ acknowledged, silenced }) => !acknowledged && !silenced).length ?? 0,
    '/eliminacoes': erasures.toRepeat.length,
  };
};

const Side = ({ shown, path }: { shown: readonly Section[]; path: string }) => {
  const { person } = useDesk();
  const bankName = useBankName();
  const waiting = useWaiting();
  return (
    <aside className="side" aria-label="Menu">
      <Link to="/" className="brand">
        <Brand bankName={bankName} />
      </Link>
      <nav aria-label="Principal">
        {[...Map.groupBy(shown, ({ group }) => group)].map(([group, members]) => (
          <div key={group}>
            {group && <p className="nav-group">{group}</p>}
            {members.map((section) => (
              <Link
                key={section.to}
                to={section.to}
                className="nav"
                activeOptions={exactly}
                aria-current={isIn(path, section) ? 'page' : undefined}
              >
                <section.Icon size={17} stroke={1.6} aria-hidden />
                {section.name}
                {waiting[section.to] ? (
                  <b className={section.to === '/operacao' ? 'error' : undefined}>{waiting[section.to]}</b>
                ) : null}
              </Link>
            ))}
          </div>
        ))}
      </nav>
      <PersonMenu>
        <button type="button" className="nav me">
          <span className="cut">{person.name}</span>
          <IconSelector size={15} aria-hidden />
        </button>
      </PersonMenu>
    </aside>
  );
};

/** The bottom navigation bar on phones. */
const Bottom = ({
  shown,
  path,
  mayCreate,
}: {
  shown: readonly Section[];
  path: string;
  mayCreate: boolean;
}) => (
  <nav className="bottom" aria-label="Atalhos">
    {shown.slice(0, 2).map((section) => (
      <BottomLink key={section.to} section={section} path={path} />
    ))}
    {mayCreate && (
      <NewOrderLink>
        <IconPlus size={21} stroke={1.6} aria-hidden />
        Nova
      </NewOrderLink>
    )}
    {shown.slice(2, 3).map((section) => (
      <BottomLink key={section.to} section={section} path={path} />
    ))}
    <PersonMenu more={shown.slice(3)}>
      <button type="button">
        <IconMenu size={21} stroke={1.6} aria-hidden />
        Mais
      </button>
    </PersonMenu>
  </nav>
);

const BottomLink = ({ section, path }: { section: Section; path: string }) => (
  <Link
    to={section.to}
    activeOptions={exactly}
    aria-current={isIn(path, section) && path !== '/ordens/nova' ? 'page' : undefined}
  >
    <section.Icon size={21} stroke={1.6} aria-hidden />
    {section.name}
  </Link>
);

/** Offline banner that shows how old the displayed data is. */
const Lost = () => {
  const { lostAt } = useLive();
  return (
    <p role="status" className={lostAt ? 'lost' : 'hidden'}>
      {lostAt && <StateWord tone="warn">Sem conexão. Você vê os dados de {time(lostAt)}.</StateWord>}
    </p>
  );
};

const Expired = () => {
  const { expired } = useDesk();
  return (
    <Dialog
      opened={expired}
      onClose={() => {}}
      closeOnEscape={false}
      closeOnClickOutside={false}
      title="Entre de novo para continuar"
      actions={
        <Button onClick={signIn} data-autofocus>
          Entrar
        </Button>
      }
    >
      <p>Sua sessão terminou. O que você preencheu está guardado nesta página.</p>
    </Dialog>
  );
};
