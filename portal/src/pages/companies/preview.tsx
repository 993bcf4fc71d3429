import type { ReactNode } from 'react';
import type { MandatePreview } from '../../../../src/client/openapi.ts';
import { amountWords, type Names } from '../../../../src/shared/wording/mandates.ts';
import { date } from '../../format.ts';
import { Notice } from '../../parts/notice.tsx';
import { Section } from '../../parts/section.tsx';
import { Verdict } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { RecordDifferences } from '../records/differences.tsx';
import { useClauseNames } from './clause-names.ts';
import { Differences } from './differences.tsx';
import { Parameters } from './parameters.tsx';
import { Combinations, SigningTable } from './signing-table.tsx';
import { actWords, allButWords, withoutRepeats } from './words/acts.ts';
import { findingWords } from './words/findings.ts';
import { headlineOf, peopleWords } from './words/headline.ts';

const and = new Intl.ListFormat('pt-BR');

/**
 * Shows who gains and who loses signing power through a proposed change, and the warnings about the resulting
 * mandate.
 */
export const Impact = ({
  preview,
  word = preview.name,
  isNumbered = false,
}: {
  preview: MandatePreview;
  word?: string;
  /** Whether the page numbers the rules, so that a warning can name one by its number. */
  isNumbered?: boolean;
}) => {
  const { differences, losesCosigner, acts, findings, isWhole, represents, names } = preview;
  const unchanged = isWhole
    ? 'As combinações de assinatura não mudam'
    : 'Não foi possível comparar todas as combinações';
  const changesApprovals = differences.some(({ section }) => section === 'approvals');
  const undoesRevocation = differences.some(
    ({ before, after }) =>
      before?.revokedAt && after && String(after.revokedAt ?? '9') > String(before.revokedAt),
  );
  return (
    <>
      <Verdict
        tone={acts.length > 0 || !isWhole || changesApprovals || undoesRevocation ? 'warn' : 'off'}
        word={word}
        title={headlineOf(preview) || (acts.length > 0 ? 'Mudam as combinações de assinatura' : unchanged)}
        detail={[
          !isWhole && 'A lista é parcial: confira o que muda no cadastro.',
          ...peopleWords(losesCosigner, 'perde um cossignatário.', 'perdem um cossignatário.'),
          acts.some(({ ifReviewed, gained }) => ifReviewed && gained.length > 0) &&
            'Há quem só assine se um revisor confirmar uma condição.',
          undoesRevocation && 'Uma revogação é desfeita ou adiada.',
          changesApprovals && 'Mudam aprovações, que liberam ordens sem revisão.',
          isWhole && acts.length === 0 && differences.length > 0 && 'Confira o que muda no cadastro.',
          represents.length > 0 && `Também muda quem assina por ${and.format(represents)}.`,
        ]
          .filter(Boolean)
          .join(' ')}
      />
      <Warnings findings={findings} names={names} isNumbered={isNumbered} />
    </>
  );
};

const Warnings = ({
  findings,
  names,
  isNumbered = false,
}: Pick<MandatePreview, 'findings' | 'names'> & { isNumbered?: boolean }) => {
  const warnings = [
    ...new Set(
      findings
        .filter(({ severity }) => severity !== 'info')
        .map((one) => findingWords(one, names, isNumbered)),
    ),
  ];
  return (
    warnings.length > 0 && (
      <Notice tone="warn" title="Confira antes de aprovar">
        <ul className="dotted">
          {warnings.map((text) => (
            <li key={text}>{text}</li>
          ))}
        </ul>
      </Notice>
    )
  );
};

/** Shows every effect of a proposed change on one record. `children` follow a company's headline. */
export const RecordPreview = ({
  preview,
  names,
  children,
}: {
  preview: MandatePreview;
  names: Names;
  children?: ReactNode;
}) => {
  const { acts, differences } = preview;
  const known = { ...useClauseNames(), ...preview.names, ...names };
  if (preview.kind !== 'companies')
    return (
      <>
        <Warnings findings={preview.findings} names={preview.names} />
        <RecordDifferences kind={preview.kind} preview={preview} names={names} />
        <Parameters preview={preview} names={names} />
      </>
    );
  return (
    <>
      <Impact preview={preview} />
      {children}
      {acts.length > 0 && (
        <Section title="O que muda nas assinaturas">
          <Table
            items={withoutRepeats(acts)}
            keyOf={(act) => JSON.stringify(act)}
            className="mandate stacked"
            columns={[
              {
                name: 'Ato',
                of: (act) => (
                  <>
                    {actWords(act, allButWords(preview.namedPowers, names), names)}
                    <small>
                      {[
                        amountWords(act),
                        act.from && `a partir de ${date(act.from)}`,
                        act.ifApproved && 'com a aprovação exigida',
                        act.ifReviewed && 'se um revisor confirmar a ressalva ou o mandato',
                      ]
                        .filter(Boolean)
                        .join(', ')}
                    </small>
                  </>
                ),
              },
              {
                name: 'Passam a poder assinar',
                of: ({ gained }) => <Side label="Passam a poder assinar" sets={gained} />,
              },
              {
                name: 'Deixam de poder assinar',
                of: ({ lost }) => <Side label="Deixam de poder assinar" sets={lost} />,
              },
            ]}
          />
        </Section>
      )}
      {preview.signing && preview.signing.length > 0 && (
        <Section title="Quem assina com esta alteração">
          <SigningTable signing={preview.signing} names={known} />
        </Section>
      )}
      <Section title={`O que muda no cadastro de ${preview.name}`}>
        <Differences differences={differences} names={known} />
      </Section>
    </>
  );
};

/**
 * A cell of gained or lost signer combinations. It repeats its label on phones, where column titles are
 * hidden.
 */
const Side = ({ label, sets }: { label: string; sets: readonly string[][] }) =>
  sets.length > 0 && (
    <>
      <p className="phone-only faint">{label}</p>
      <Combinations sets={sets} />
    </>
  );
