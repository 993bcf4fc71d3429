import { Navigate } from '@tanstack/react-router';
import { useDesk } from '../session/session.tsx';
import { Denied } from './missing.tsx';
import { sections } from './sections.ts';

/** Redirects to the first page that the user may see. */
export const Start = () => {
  const { may } = useDesk();
  const first = sections.find(({ scope }) => may(scope));

  // An analyst's reports are only the files of their dashboards and queries.
  if (first?.to === '/relatorios' && may('lake:read')) return <Navigate to="/paineis" replace />;
  return first ? <Navigate to={first.to} replace /> : <Denied />;
};
