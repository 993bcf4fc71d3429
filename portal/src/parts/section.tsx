import type { ReactNode } from 'react';
import { unbroken } from './unbroken.tsx';

/** A page section with a heading. `aside` holds actions at the end of the heading row. */
export const Section = ({
  title,
  aside,
  children,
}: {
  title: string;
  aside?: ReactNode;
  children: ReactNode;
}) => (
  <section className="section">
    <div className="section-head">
      <h2>{unbroken(title)}</h2>
      {aside}
    </div>
    {unbroken(children)}
  </section>
);

/** A list of labels and values. Rows with a null or undefined value are omitted. */
export const Facts = ({ rows }: { rows: readonly (readonly [name: string, value: ReactNode])[] }) => (
  <dl className="facts">
    {rows
      .filter(([, value]) => value !== null && value !== undefined)
      .map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{unbroken(value)}</dd>
        </div>
      ))}
  </dl>
);
