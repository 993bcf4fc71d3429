import { Navigate } from '@tanstack/react-router';
import { useDesk } from '../session/session.tsx';
import { Denied } from './missing.tsx';
import { sections } from './sections.ts';

/** Redirects to the first page that the user may see. */
export const Start = () => {
  const { may } = useDesk();
  const first = sections.find(({ scope }) => may(scope));
  return first ? <Navigate to={first.to} replace /> : <Denied />;
};
