import type { CompanyMandate } from '../../../../src/client/openapi.ts';
import { instrumentName, type Names } from '../../../../src/shared/wording/mandates.ts';
import { Section } from '../../parts/section.tsx';
import { Table } from '../../parts/table.tsx';
import { upperFirst } from '../../words/words.ts';
import classes from './companies.module.css';
import { EntryTerm } from './entry-state.tsx';
import { documentAddress } from './links.tsx';
import { EditLink, FormLink } from './proposal/links.tsx';
import { grantWords } from './words/entries.ts';

/**
 * Lists the company's legal instruments, each with its file, its period of validity and the people whom it
 * names.
 */
export const Instruments = ({ view, names }: { view: CompanyMandate; names: Names }) => {
  const { cnpj, instruments = [], people = [] } = view.record;
  if (instruments.length === 0) return null;
  return (
    <Section title="Documentos">
      <Table
        label="Documentos"
        items={instruments.map((instrument, index) => ({ instrument, index }))}
        keyOf={({ instrument }) => instrument.id}
        className="mandate stacked"
        columns={[
          {
            name: 'Documento',
            of: ({ instrument }) => {
              const source = instruments.find(({ id }) => id === instrument.delegatedFrom);
              return (
                <>
                  {instrument.document ? (
                    <a href={documentAddress(cnpj, instrument.document.replace('sha256:', ''))} download>
                      {instrumentName(instrument)}
                    </a>
                  ) : (
                    instrumentName(instrument)
                  )}
                  {grantWords(instrument, names).map((words) => (
                    <small key={words}>{upperFirst(words)}</small>
                  ))}
                  {instrument.registry && <small>{instrument.registry}</small>}
                  {source && <small>Decorre de {instrumentName(source)}</small>}
                </>
              );
            },
          },
          {
            name: 'Vigência',
            of: ({ instrument, index }) => (
              <>
                <EntryTerm state={view.states.instruments[index]} />
                {view.states.instruments[index]?.state !== 'revoked' && (
                  <div className={classes.entryActions}>
                    <EditLink
                      cnpj={cnpj}
                      list="instruments"
                      index={index}
                      subject={instrumentName(instrument)}
                    />
                    {instrument.kind === 'procuracao' && (
                      <FormLink
                        cnpj={cnpj}
                        form="renovacao"
                        item={instrument.id}
                        subject={instrumentName(instrument)}
                      />
                    )}
                    <FormLink
                      cnpj={cnpj}
                      form="revogacao"
                      item={instrument.id}
                      subject={instrumentName(instrument)}
                    />
                  </div>
                )}
              </>
            ),
          },
          {
            name: 'Nomeia',
            className: 'soft',
            of: ({ instrument }) =>
              [
                ...new Set(
                  people.filter((entry) => entry.instrument === instrument.id).map(({ name }) => name),
                ),
              ].join(', '),
          },
        ]}
      />
    </Section>
  );
};
