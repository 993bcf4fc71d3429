import type { OrderParty } from '../../../../src/client/openapi.ts';
import { Section } from '../../parts/section.tsx';
import { Table } from '../../parts/table.tsx';
import { unbroken } from '../../parts/unbroken.tsx';
import { useDesk } from '../../session/session.tsx';
import { partyName } from '../../words/words.ts';
import { documentAddress } from '../companies/links.tsx';
import styles from './order.module.css';
import tables from './people.module.css';

type Ground = NonNullable<OrderParty['presentation']['grounds']>[number];

const Source = ({ company, citation }: { company: string; citation: Ground['citations'][number] }) => {
  const mayRead = useDesk().may('mandates:read');
  return (
    <div>
      {citation.source && <div>{citation.source}</div>}
      {citation.text && <div className="soft">“{unbroken(citation.text)}”</div>}
      {citation.documents.map(({ sha256, name }) => (
        <div key={sha256}>
          {mayRead && name ? (
            <a href={documentAddress(company, sha256)} download>
              {name}
            </a>
          ) : (
            (name ?? 'O arquivo já não está guardado')
          )}
        </div>
      ))}
    </div>
  );
};

/** Shows the instruments, clauses and mandate versions that give a party's signers their powers. */
export const Grounds = ({ party }: { party: OrderParty }) => {
  const { grounds = [] } = party.presentation;
  if (grounds.length === 0) return null;
  return (
    <Section
      title={party.role === 'guarantor' ? `Origem dos poderes: ${partyName(party)}` : 'Origem dos poderes'}
    >
      {grounds.map(({ company, text, citations }, index) => (
        <div className={styles.ground} key={`${company} ${String(index)}`}>
          <p className="soft">{text}</p>
          {citations.length > 0 && (
            <Table
              className={`${tables.explained} stacked`}
              label={text}
              items={citations}
              keyOf={(citation) => String(citations.indexOf(citation))}
              columns={[
                { name: 'Poder', of: ({ subject }) => subject },
                { name: 'Fundamento', of: (citation) => <Source company={company} citation={citation} /> },
              ]}
            />
          )}
        </div>
      ))}
    </Section>
  );
};
