import type { MandatePreview } from '../../../../src/client/openapi.ts';
import { instrumentName, type Names } from '../../../../src/shared/wording/mandates.ts';
import { StateWord } from '../../parts/state.tsx';
import { unbroken } from '../../parts/unbroken.tsx';
import { fieldChanges } from './words/changes.ts';
import { itemWords } from './words/entries.ts';
import { instrumentOf } from './words/phrases.ts';

type Difference = MandatePreview['differences'][number];

const subjectOf = (section: string | null, item: Record<string, unknown>, names: Names): string => {
  if (section === null) return 'Empresa';
  if (section === 'instruments') return instrumentName(item);
  if (section !== 'people') return itemWords(section, item, names);
  return `${item.name} (${[item.role, item.instrument && instrumentOf(String(item.instrument), names)].filter(Boolean).join(', ')})`;
};

const Lines = ({ section, before, after, names }: Difference & { names: Names }) => {
  const changes = before && after && fieldChanges(before, after, names);
  if (changes) {
    const isRevocation = after.revokedAt !== undefined && before.revokedAt === undefined;
    return (
      <>
        <StateWord tone={isRevocation ? 'bad' : 'warn'}>{isRevocation ? 'Sai' : 'Muda'}</StateWord>
        <div>
          <p>{subjectOf(section, after, names)}</p>
          {changes.map((change) => (
            <p key={change.label}>
              {change.label}: <span className="soft">{unbroken(change.before)}</span> →{' '}
              <strong>{unbroken(change.after)}</strong>
            </p>
          ))}
        </div>
      </>
    );
  }

  return (
    <>
      {before && <StateWord tone="bad">{after ? 'Antes' : 'Sai'}</StateWord>}
      {before && <span>{unbroken(itemWords(section, before, names) || '–')}</span>}
      {after && <StateWord tone="good">{before ? 'Depois' : 'Entra'}</StateWord>}
      {after && <span>{unbroken(itemWords(section, after, names) || '–')}</span>}
    </>
  );
};

/** Lists what enters and leaves a company's record. An edited entry shows only the fields that change. */
export const Differences = ({ differences, names }: { differences: readonly Difference[]; names: Names }) => (
  <ul className="lines mandate-lines">
    {differences.map((difference) => (
      <li key={JSON.stringify(difference)} className="difference">
        <Lines {...difference} names={names} />
      </li>
    ))}
  </ul>
);
