import type { Compiled } from '../../compile.ts';
import { doubtPrefix } from '../../reading/implied-acts.ts';
import type { Doubt } from '../doubt.ts';
import { inPortuguese } from '../sentences.ts';
import { withActsWait, withProductWait } from './acts.ts';
import type { WaitedPart } from './additions.ts';
import { withCountWait } from './counts.ts';
import { withHoldersWait } from './holders.ts';

/**
 * Adds a record's doubts to its compiled mandate. Nothing here lets a new set sign: signers must meet the record as it
 * is written, and either its stricter reading or a question for a reviewer.
 */

export const withWaits = (written: Compiled, doubts: readonly Doubt[], part: WaitedPart): Compiled => {
  let compiled = written;

  // A count splits rules into periods, so it comes after the waits that refer to them.
  for (const kinds of [['acts', 'holders'], ['product'], ['count']]) {
    for (const [position, { confirmation, sentence, path, waits }] of doubts.entries()) {
      const question = {
        id: `${part.prefix}${doubtPrefix}${confirmation}`,
        holds: null,
        text: inPortuguese(sentence),
      };

      for (const [index, wait] of waits.entries()) {
        if (!kinds.includes(wait.kind)) continue;

        const context = { ...part, path, question, id: `duvida-${position + 1}-${index + 1}` };
        if (wait.kind === 'holders') compiled = withHoldersWait(compiled, wait, context);
        else if (wait.kind === 'acts') compiled = withActsWait(compiled, wait, context);
        else if (wait.kind === 'product') compiled = withProductWait(compiled, wait, context);
        else compiled = withCountWait(compiled, wait, context);
      }
    }
  }
  return compiled;
};
