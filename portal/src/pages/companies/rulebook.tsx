import type { CompanyMandate } from '../../../../src/client/openapi.ts';
import { and } from '../../../../src/shared/wording/mandates.ts';
import { Section } from '../../parts/section.tsx';
import classes from './companies.module.css';

type Lists = NonNullable<CompanyMandate['rulebook']>;

const lists: { key: keyof Lists; title: string; about: string; empty: string }[] = [
  { key: 'permissions', title: 'Formas de assinar', about: 'Basta uma delas.', empty: 'Nenhuma em vigor.' },
  {
    key: 'restrictions',
    title: 'Restrições da empresa',
    about: 'Valem todas, para quem quer que assine.',
    empty: 'Nenhuma.',
  },
  { key: 'limits', title: 'Limites de cada pessoa', about: 'Valem só para quem é citado.', empty: 'Nenhum.' },
];

/** Shows how a company's record is read: its permissions, its restrictions and the limits of its grants. */
export const Rulebook = ({ view: { rulebook } }: { view: Pick<CompanyMandate, 'rulebook'> }) =>
  rulebook && (
    <Section title="Como o cadastro é lido">
      {lists.map(({ key, title, about, empty }) => (
        <section key={key} className={classes.rulebook} aria-label={title}>
          <h3>
            {title} <span className="faint">{rulebook[key].length > 0 ? about : empty}</span>
          </h3>
          <ul className="lines mandate-lines">
            {rulebook[key].map(({ people, text, source }) => (
              <li key={JSON.stringify([people, text, source])}>
                <span>
                  {people.length > 0 && <strong>{and.format(people)} · </strong>}
                  {text}
                  {source && <span className="faint"> ({source})</span>}
                </span>
              </li>
            ))}
          </ul>
        </section>
      ))}
    </Section>
  );
