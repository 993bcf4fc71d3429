import type { MandatePreview } from '../../../../src/client/openapi.ts';
import { withMaskedCpfs } from '../../../../src/shared/wording/documents.ts';
import { instrumentName, type Names } from '../../../../src/shared/wording/mandates.ts';
import { StateWord } from '../../parts/state.tsx';
import { unbroken } from '../../parts/unbroken.tsx';
import styles from './change.module.css';
import { Row } from './change-parts.tsx';
import { fieldChanges } from './words/changes.ts';
import { itemWords } from './words/entries.ts';
import { instrumentOf } from './words/phrases.ts';

type Difference = MandatePreview['differences'][number];

const subjectOf = (section: string | null, item: Record<string, unknown>, names: Names): string => {
  if (section === null) return 'Empresa';
  if (section === 'instruments') return instrumentName(item);
  if (section === 'rules')
    return itemWords(section, { ...item, text: undefined, document: undefined }, names);
  if (section !== 'people') return itemWords(section, item, names);
  return `${item.name} (${[item.role, item.instrument && instrumentOf(String(item.instrument), names)].filter(Boolean).join(', ')})`;
};

const OldAndNew = ({ before, after }: { before: string; after: string }) => (
  <>
    <del>{unbroken(before)}</del> → <ins>{unbroken(after)}</ins>
  </>
);

type Shown = { names: Names; hide: (text: string) => string };

const Line = ({ section, before, after, names, hide }: Difference & Shown) => {
  const changes = before && after && fieldChanges(before, after, names);
  if (changes)
    return (
      <Row subject={hide(subjectOf(section, after, names))}>
        {changes.map((change) => (
          <p key={change.label}>
            {change.label}: <OldAndNew before={hide(change.before)} after={hide(change.after)} />
          </p>
        ))}
      </Row>
    );

  const [old, next] = [before, after].map(
    (item) => item && hide(itemWords(section, item, names) || 'em branco'),
  );
  return (
    <li className={`${styles.row} ${styles.entry}`}>
      {old && next ? (
        <StateWord tone="warn">Muda</StateWord>
      ) : (
        <StateWord tone={next ? 'good' : 'bad'}>{next ? 'Entra' : 'Sai'}</StateWord>
      )}
      <p>{old && next ? <OldAndNew before={old} after={next} /> : unbroken(next ?? old)}</p>
    </li>
  );
};

/** Lists what enters and leaves a company's record. An edited entry shows only the fields that change. */
export const Differences = ({
  differences,
  names,
  masksCpfs = false,
}: {
  differences: readonly Difference[];
  names: Names;
  masksCpfs?: boolean;
}) => (
  <ul aria-label="Diferenças">
    {differences.map((difference) => (
      <Line
        key={JSON.stringify(difference)}
        {...difference}
        names={names}
        hide={masksCpfs ? withMaskedCpfs : (text) => text}
      />
    ))}
  </ul>
);
