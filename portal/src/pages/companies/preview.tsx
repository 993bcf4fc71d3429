import { type ReactNode, use } from 'react';
import type { MandatePreview } from '../../../../src/client/openapi.ts';
import { and, combinationWords, given, type Names } from '../../../../src/shared/wording/mandates.ts';
import { isUrgent } from '../../../../src/shared/wording/shown-findings.ts';
import { date } from '../../format.ts';
import { Notice } from '../../parts/notice.tsx';
import { Section } from '../../parts/section.tsx';
import { Verdict } from '../../parts/state.tsx';
import { upperFirst } from '../../words/words.ts';
import { RecordDifferences } from '../records/differences.tsx';
import { Collapsed, Row } from './change-parts.tsx';
import { useClauseNames } from './clause-names.ts';
import { Differences } from './differences.tsx';
import { Confirming, PreviewDoubts } from './doubts.tsx';
import { Parameters } from './parameters.tsx';
import { Combinations, SigningTable } from './signing-table.tsx';
import { actLines, signerLines } from './words/acts.ts';
import { sortFindings } from './words/findings.ts';
import { effectNotes, titleOf } from './words/headline.ts';

type Props = { preview: MandatePreview; names: Names };

const confirmedWords = 'Quem dependia das dúvidas marcadas passa a assinar sem revisão';

/** Shows who gains and who loses signing power through a proposed change, and the warnings about it. */
export const Impact = ({
  preview,
  word = preview.name,
  title = titleOf(preview),
}: {
  preview: MandatePreview;
  word?: string;
  title?: string;
}) => {
  const { acts, isWhole } = preview;
  const notes = effectNotes(preview);
  const isConfirming = use(Confirming)?.confirmed[preview.key] !== undefined;
  const changesSigners = acts.length > 0 || !isWhole;
  const isOnlyEffect = isConfirming && !changesSigners;

  return (
    <>
      <Verdict
        tone={changesSigners || isConfirming || notes.length > 0 ? 'warn' : 'off'}
        word={word}
        title={isOnlyEffect ? confirmedWords : title}
        detail={[...notes, ...(isConfirming && changesSigners ? [`${confirmedWords}.`] : [])].join(' ')}
      />
      <OfficeChanges preview={preview} />
      <NotAnalysed preview={preview} />
      <PreviewDoubts preview={preview} />
      <Warnings preview={preview} />
    </>
  );
};

const Bullets = ({ lines }: { lines: readonly string[] }) => (
  <ul className="dotted">
    {lines.map((text) => (
      <li key={text}>{text}</li>
    ))}
  </ul>
);

const OfficeChanges = ({ preview: { officeChanges = [] } }: Pick<Props, 'preview'>) =>
  officeChanges.length > 0 && (
    <Notice tone="warn" title="Mudança de cargo">
      <Bullets
        lines={officeChanges.map(
          ({ name, before, after }) => `${name}: de ${and.format(before)} para ${after}`,
        )}
      />
    </Notice>
  );

const Warnings = ({ preview }: Pick<Props, 'preview'>) => {
  const { warnings } = sortFindings(preview);
  return (
    warnings.length > 0 && (
      <Notice tone="warn" title="Confira antes de aprovar">
        <Bullets lines={warnings} />
      </Notice>
    )
  );
};

export const Remarks = ({ preview, isOpen = false }: { preview: MandatePreview; isOpen?: boolean }) => {
  const { remarks } = sortFindings(preview);
  return (
    remarks.length > 0 && (
      <Collapsed title={`Observações (${remarks.length})`} isOpen={isOpen}>
        <Bullets lines={remarks} />
      </Collapsed>
    )
  );
};

const NotAnalysed = ({ preview: { notAnalysed, namedPowers, names } }: Pick<Props, 'preview'>) => {
  const { acts = [], from, mayGain = [] } = notAnalysed ?? {};
  const lines = given([
    from && `Todos os atos, a partir de ${date(from)}`,
    ...actLines(acts, namedPowers, names),
  ]);
  return (
    lines.length > 0 && (
      <Notice tone="warn" title="Não foi possível comparar todas as combinações destes atos">
        <Bullets lines={lines} />
        <p>
          Confira cada mudança no documento.
          {mayGain.length > 0 && ` Também podem ganhar poderes: ${and.format(mayGain)}.`}
        </p>
      </Notice>
    )
  );
};

const sides = { gained: 'Passam a poder assinar', lost: 'Deixam de poder assinar' };

const SignerChanges = ({ preview, names, side }: Props & { side: keyof typeof sides }) => {
  const lines = signerLines(preview, side, names);
  return (
    lines.length > 0 && (
      <Section title={sides[side]}>
        <ul>
          {lines.map(({ key, sets, isSample, acts, condition }) => (
            <Row
              key={key}
              subject={
                isSample ? (
                  `${combinationWords(sets[0] ?? [])}, e outras combinações entre ${and.format(new Set(sets.flat()))}`
                ) : (
                  <Combinations sets={sets} maxLines={sets.length} />
                )
              }
            >
              {acts.map((text) => (
                <p key={text}>{text}</p>
              ))}
              {condition && <p className="soft">{upperFirst(condition)}</p>}
            </Row>
          ))}
        </ul>
      </Section>
    )
  );
};

/**
 * Shows a proposed change of one record: old and new values, then who gains and loses. `children` follow a company's
 * differences. With `word`, the page has already named the record.
 */
export const RecordPreview = ({
  preview,
  names,
  word,
  children,
}: Props & { word?: string | undefined; children?: ReactNode }) => {
  const known = { ...useClauseNames(), ...preview.names, ...names };
  const urgent = <Warnings preview={{ ...preview, findings: preview.findings.filter(isUrgent) }} />;
  const rest = { ...preview, officeChanges: [], findings: preview.findings.filter((one) => !isUrgent(one)) };

  if (preview.kind !== 'companies')
    return (
      <>
        {urgent}
        <RecordDifferences kind={preview.kind} preview={preview} names={names} />
        <Parameters preview={preview} names={names} />
        <Warnings preview={rest} />
        <SignerChanges preview={preview} names={known} side="gained" />
        <SignerChanges preview={preview} names={known} side="lost" />
      </>
    );

  return (
    <>
      {urgent}
      <OfficeChanges preview={preview} />
      <Section title={word ? 'O que muda' : `O que muda em ${preview.name}`}>
        <Differences differences={preview.differences} names={known} />
      </Section>
      {children}
      <Impact preview={rest} word={word ?? preview.name} title={titleOf(preview)} />
      <SignerChanges preview={preview} names={known} side="gained" />
      <SignerChanges preview={preview} names={known} side="lost" />
    </>
  );
};

/** The collapsed rest of a company's preview: everybody who signs afterwards, and remarks that need no action. */
export const RecordDetails = ({ preview, names }: Props) => {
  const { signing = [], notAnalysed, name } = preview;
  return (
    <>
      {signing.length > 0 && (
        <Collapsed title={`Quem assina por ${name} com esta alteração`}>
          <SigningTable signing={signing} names={{ ...preview.names, ...names }} />
          {notAnalysed?.signing && <p className="soft">O cadastro é extenso, e faltam atos nesta tabela.</p>}
        </Collapsed>
      )}
      <Remarks preview={preview} />
    </>
  );
};
