import { dayWords } from '../../shared/wording/formats.ts';
import { fieldOf } from '../file/read.ts';
import { fewerSigners } from '../model/departure-warnings.ts';
import { inEnglish } from '../model/doubts/sentences.ts';
import type { Versioned } from '../model/holdings.ts';
import { openDoubts, type Party, type Setting } from './open-doubts.ts';
import type { OpenDoubt } from './schema.ts';

/** A finding that `confirmedReadings` can end: a doubt, or the note that an officer's departure lowers a count. */
export type OpenReading = Omit<OpenDoubt, 'code'> & { code: OpenDoubt['code'] | 'fewer_signers' };

export const loweredBoards = (record: Versioned, now: Date): OpenReading[] =>
  fewerSigners(record, now)
    .filter(({ confirmation }) => !record.content.confirmedReadings?.includes(confirmation))
    .map(({ path, day = '', message, confirmation }) => ({
      code: 'fewer_signers',
      field: fieldOf(path),
      message: inEnglish({ en: message }, confirmation),
      text: `A partir de ${dayWords(day)}, com uma saída, menos pessoas bastam para “todos” ou “a maioria”. Cadastre quem sucede, fixe o número na regra ou confirme o cadastro.`,
      confirmation,
      day,
    }));

/** Returns what a person should check against a company's papers, and then correct or confirm. */
export const openReadings = async (party: Party, setting: Setting): Promise<OpenReading[]> =>
  party.own.content.active === false
    ? []
    : [...(await openDoubts(party, setting)), ...loweredBoards(party.own, setting.now)];
