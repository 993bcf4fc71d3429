import type { MandatePreview } from '../../../../src/client/openapi.ts';
import { type Names, nameIn, reais } from '../../../../src/shared/wording/mandates.ts';
import { date } from '../../format.ts';
import { Notice } from '../../parts/notice.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { parameterNames } from './words/parameter-names.ts';

const valueNames: Names = {
  company: 'empresas',
  person: 'pessoas',
  fianca: 'fiança',
  full: 'plena',
  assisted: 'assistida',
  represented: 'representada',
};

/** The settings whose values are acts or people. Any other value, such as a number, may equal an act's code. */
const namedSettings = [
  'powers',
  'declaredPowers',
  'avalPowers',
  'guarantorPower',
  'alsoIs',
  'assistants',
  'spouse',
];

const valueWords = (name: string, value: unknown, names: Names): string => {
  if (value === null || value === undefined) return /^(min|max)|Deadline/.test(name) ? 'Sem limite' : '–';
  if (typeof value === 'boolean') return value ? 'Sim' : 'Não';
  if (name === 'adultFrom') return date(String(value));
  if (name === 'minAmount' || name === 'maxAmount') return reais(String(value));
  const texts = [value].flat().map((one) => (typeof one === 'object' ? JSON.stringify(one) : String(one)));
  const wordsOf = (text: string): string =>
    name === 'platforms' || name === 'signatureMethods'
      ? nameIn(name, text, names)
      : ((namedSettings.includes(name) ? names : valueNames)[text] ?? text);
  return texts.map(wordsOf).join(', ') || 'Nenhum';
};

/**
 * Lists every setting of a record, such as an area's limits and deadlines, that a proposed change alters,
 * including those that it alters by omitting them.
 */
export const Parameters = ({ preview, names }: { preview: MandatePreview; names: Names }) => {
  const side = (label: string, which: 'before' | 'after') => ({
    name: label,
    of: (change: MandatePreview['parameters'][number]) => (
      <>
        <p className="phone-only faint">{label}</p>
        {valueWords(change.name, change[which], names)}
      </>
    ),
  });
  return (
    <>
      {preview.needsOutsideApprover && (
        <Notice tone="warn" title="Esta alteração afrouxa os limites da área">
          <p>Só pode aprovar quem é de fora da área, ou um administrador.</p>
        </Notice>
      )}
      {preview.parameters.length > 0 && (
        <Section title={`O que passa a valer para ${preview.name}`}>
          <Table
            items={preview.parameters}
            keyOf={({ name }) => name}
            className="mandate stacked"
            columns={[
              {
                name: 'Parâmetro',
                of: ({ name, loosens }) => (
                  <>
                    {parameterNames[name] ?? name} {loosens && <StateWord tone="warn">Afrouxa</StateWord>}
                  </>
                ),
              },
              side('Antes', 'before'),
              side('Depois', 'after'),
            ]}
          />
        </Section>
      )}
    </>
  );
};
