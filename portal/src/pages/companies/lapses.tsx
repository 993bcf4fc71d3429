import type { CompanyMandate } from '../../../../src/client/openapi.ts';
import { date } from '../../format.ts';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { AfterLapse } from './entry-state.tsx';
import { lapseWords } from './words/findings.ts';

/** Whether every representative's term is over once this day has passed. */
const leavesNobody = ({ record, states }: CompanyMandate, day: string): boolean =>
  states.people.every(
    ({ state, until }, index) =>
      state === 'revoked' || (until !== null && until <= day && !record.people?.[index]?.afterTerm),
  );

/** Lists what expires soon, one row for each day. */
export const Lapses = ({ view }: { view: CompanyMandate }) => (
  <Section title="Vence nos próximos 90 dias">
    <Table
      items={[...Map.groupBy(view.lapses, ({ day }) => day)]}
      keyOf={([day]) => day}
      className="mandate stacked"
      empty="Nada vence nos próximos 90 dias."
      columns={[
        { name: 'Último dia', of: ([day]) => date(day) },
        {
          name: 'O que vence',
          of: ([, lapses]) => [...new Set(lapses.map(lapseWords))].map((words) => <p key={words}>{words}</p>),
        },
        {
          name: 'Depois',
          of: ([day, lapses]) =>
            leavesNobody(view, day) ? (
              <StateWord tone="bad">Ninguém mais assina</StateWord>
            ) : (
              <AfterLapse
                kind={lapses.every(({ kind }) => kind === 'approval') ? 'approval' : 'term'}
                losesQuorum={lapses.some(({ losesQuorum }) => losesQuorum) || (view.isWhole ? false : null)}
              />
            ),
        },
      ]}
    />
  </Section>
);
