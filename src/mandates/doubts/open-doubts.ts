import { dayInBrazil } from '../../shared/brazil-time.ts';
import { instrumentName } from '../../shared/wording/mandates.ts';
import { analyse } from '../analysis/analyse.ts';
import { lookAheadDays } from '../analysis/tasks.ts';
import { fieldOf } from '../file/read.ts';
import { withPowersUsed } from '../model/check.ts';
import type { Doubt } from '../model/doubts/doubt.ts';
import { ownDoubtsOf } from '../model/doubts/find-doubts.ts';
import { inEnglish, inPortuguese } from '../model/doubts/sentences.ts';
import type { DoubtCode } from '../model/finding-classes.ts';
import type { Versioned } from '../model/holdings.ts';
import { mandateWith } from '../model/powers.ts';
import { caseOf, openIds } from '../model/quorum-case.ts';
import { impliedActsOf } from '../model/reading/implied-acts.ts';
import { coversAct } from '../model/reading/wording.ts';
import type { Company, Content } from '../model/schema.ts';
import type { OpenDoubt } from './schema.ts';

/** Lists the doubts that a person should settle, in the words that every command and page uses. */

/** The records that decide for one company. */
export type Party = { own: Versioned; holdings: ReadonlyMap<string, Versioned> };

export type Setting = { powers: Content<'powers'>[]; now: Date; caller: string };

/** Returns whom or what a doubt is about, if its sentence does not say so. */
const subjectOf = (
  { people, instruments }: Company,
  [list, position]: Doubt['path'],
): Record<'en' | 'pt', string> => {
  const entry = list === 'people' ? people?.[position] : undefined;
  const paper = list === 'instruments' ? instruments?.[position] : undefined;
  if (entry) return { en: `${entry.name}: `, pt: `${entry.name}: ` };

  return paper ? { en: `"${paper.id}": `, pt: `${instrumentName(paper)}: ` } : { en: '', pt: '' };
};

export const describeDoubt = (company: Company, doubt: Doubt, now: Date): OpenDoubt => {
  const { code, path, sentence, confirmation, span } = doubt;
  const subject = subjectOf(company, path);

  return {
    code,
    field: fieldOf(path),
    message: `${subject.en}${inEnglish(sentence, confirmation)}`,
    text: `${subject.pt}${inPortuguese(sentence)}.`,
    confirmation,
    ...(span.start > now.getTime() && { day: dayInBrazil(new Date(span.start)) }),
  };
};

/** These are found by the rules' wording, so the people on record may meet both readings. */
const byWording: readonly DoubtCode[] = ['older_rule_remains', 'stricter_allow', 'two_readings'];

/** Whether a doubt makes some signers wait, now or when it begins. It is taken to, if the company is too large to tell. */
const affectsSigners = async ({ own, holdings }: Party, doubt: Doubt, setting: Setting): Promise<boolean> => {
  const { now, caller } = setting;
  const reaches = doubt.waits.flatMap((wait) => (wait.kind === 'acts' ? wait.reach : []));
  const concerned = (powers: Setting['powers']) =>
    powers.filter(({ key }) => reaches.some((reach) => coversAct(reach, key)));
  if (doubt.code === 'acts_unnamed') return concerned(setting.powers).length > 0;
  if (doubt.code === 'grant_unbounded') {
    const acts = doubt.waits.flatMap((wait) => (wait.kind === 'holders' && wait.powers) || []);
    return setting.powers.some(({ key }) => acts.includes(key));
  }
  if (!byWording.includes(doubt.code)) return true;

  const powers = withPowersUsed(own.content, setting.powers);
  const idOf = openIds();
  const inputWith = (doubts: Doubt[]) => {
    const mandate = mandateWith(own, holdings, impliedActsOf(powers), (record) =>
      record === own ? doubts : [],
    );
    return caseOf(mandate, now.toISOString(), idOf);
  };

  const starts = new Set(reaches.flatMap(({ from }) => (from && new Date(from) > now ? from : [])));
  const comparison = {
    before: inputWith([]),
    input: inputWith([doubt]),
    powers: concerned(powers),
    later: [...starts],
  };
  const changes = await analyse(caller, 'signerChanges', comparison);
  return !changes?.isWhole || changes.acts.length > 0;
};

const isDue = ({ span, isAfterTerm }: Doubt, now: number): boolean =>
  span.end > now && (!isAfterTerm || span.start <= now + lookAheadDays * 86_400_000);

/** Returns the doubts about a company's own record that make signers wait, now or later. */
export const openDoubts = async (party: Party, setting: Setting): Promise<OpenDoubt[]> => {
  const open: OpenDoubt[] = [];
  for (const doubt of ownDoubtsOf(party.own)) {
    if (isDue(doubt, setting.now.getTime()) && (await affectsSigners(party, doubt, setting))) {
      open.push(describeDoubt(party.own.content, doubt, setting.now));
    }
  }

  // One rule can be in doubt in several periods.
  const isFirst = (one: OpenDoubt): boolean =>
    open.find(({ field, confirmation }) => field === one.field && confirmation === one.confirmation) === one;
  return open.filter(isFirst);
};
