import type { ReactNode } from 'react';
import { unbroken } from '../../parts/unbroken.tsx';
import styles from './change.module.css';

/** A line of an approval: what it is about, and what happens to it. */
export const Row = ({ subject, children }: { subject: ReactNode; children: ReactNode }) => (
  <li className={styles.row}>
    <div>{unbroken(subject)}</div>
    <div>{unbroken(children)}</div>
  </li>
);

export const Collapsed = ({
  title,
  isOpen = false,
  children,
}: {
  title: string;
  isOpen?: boolean;
  children: ReactNode;
}) => (
  <details className={styles.collapsed} open={isOpen}>
    <summary>{title}</summary>
    {children}
  </details>
);
