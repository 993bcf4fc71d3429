import { Button } from '@mantine/core';
import { type ReactNode, useState } from 'react';
import { clauseWords } from '../../../../src/shared/wording/mandates.ts';
import { count } from '../../format.ts';
import { upperFirst } from '../../words/words.ts';
import styles from './paper.module.css';
import { type Sentence, signingFirst, topicNames } from './sentences.ts';
import type { Span } from './text.ts';
import type { Paper } from './use-paper.ts';

/** A value or sentence of the paper. A click shows where it stands. */
export const Passage = ({ paper, at, children }: { paper: Paper; at: Span; children: ReactNode }) => (
  <button
    type="button"
    className={styles.passage}
    title="Mostrar no documento"
    onClick={() => paper.reveal(at)}
  >
    {children}
  </button>
);

const firstShown = 6;

/** Lists marked sentences, each with its clause and topics. */
export const MarkedSentences = ({
  paper,
  sentences,
  actionOf,
}: {
  paper: Paper;
  sentences: readonly Sentence[];
  actionOf?: ((sentence: Sentence) => ReactNode) | undefined;
}) => {
  const [isWhole, setWhole] = useState(false);
  const shown = signingFirst(sentences).slice(0, isWhole ? undefined : firstShown);

  return (
    <>
      <ul className="lines sentences">
        {shown.map((sentence) => (
          <li key={sentence.start}>
            <div className="sentence-head">
              <small>
                {[
                  sentence.clause && upperFirst(clauseWords(sentence.clause)),
                  ...sentence.topics.map((topic) => topicNames[topic]),
                ]
                  .filter(Boolean)
                  .join(' · ')}
              </small>
              {actionOf?.(sentence)}
            </div>
            <Passage paper={paper} at={sentence}>
              {sentence.text}
            </Passage>
          </li>
        ))}
      </ul>
      {shown.length < sentences.length && (
        <Button variant="subtle" size="compact-xs" onClick={() => setWhole(true)}>
          Mostrar mais {count(sentences.length - shown.length)}
        </Button>
      )}
    </>
  );
};
