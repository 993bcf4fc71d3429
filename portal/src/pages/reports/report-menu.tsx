import { Button, Menu } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { useApiQuery } from '../../parts/api-query.ts';
import { useDesk } from '../../session/session.tsx';
import { kindTitle, kindWords } from '../../words/reports.ts';

/** Opens the request form of any report kind that the user may ask for. */
export const ReportMenu = () => {
  const { may, person } = useDesk();
  const clientId = person.clients?.find((id) => id !== '*');
  const { data } = useApiQuery('GET /v1/reports/kinds');

  // A user without `orders:read` is a client of the bank, and is offered only the client reports.
  const isOffered = (kind: string) =>
    may('orders:read') || data?.items.some(({ name, audience }) => name === kind && audience === 'client');
  const kinds = Object.entries(kindWords).filter(([kind]) => isOffered(kind));

  return (
    <Menu withinPortal={false} withInitialFocusPlaceholder={false}>
      <Menu.Target>
        <Button variant="default">Novo relatório</Button>
      </Menu.Target>
      <Menu.Dropdown>
        {kinds.map(([kind, { about }]) => (
          <Menu.Item
            key={kind}
            renderRoot={(props) => <Link to="/relatorios" search={{ pedir: kind, clientId }} {...props} />}
          >
            {kindTitle(kind, !may('orders:read'))} <small className="soft wide-only">{about}</small>
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
};
