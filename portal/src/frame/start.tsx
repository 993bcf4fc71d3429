import { Navigate } from '@tanstack/react-router';
import { useDesk } from '../session/session.tsx';
import { Denied } from './missing.tsx';
import { useSections } from './sections.ts';

/** Redirects to the first page that the user may see. */
export const Start = () => {
  const { may } = useDesk();
  const [first] = useSections();

  // An analyst's reports are only the files of their dashboards and queries.
  if (first?.to === '/relatorios' && may('lake:read')) return <Navigate to="/paineis" replace />;
  if (first) return <Navigate to={first.to} replace />;

  // A customer's menu lacks Empresas until their company has been found, so an empty menu need not mean no access.
  return may('mandates:read') ? <Navigate to="/empresas" replace /> : <Denied />;
};
