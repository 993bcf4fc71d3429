import type { QuorumInput } from '../../quorum/contract.ts';
import { namesIn, ruleApplies } from '../../quorum/quorum.ts';
import { analyse } from '../analysis/analyse.ts';
import type { ChangedActs, SignerChanges } from '../analysis/signer-changes.ts';
import type { Party, Setting } from '../doubts/open-doubts.ts';
import { checkEntry, withPowersUsed } from '../model/check.ts';
import { reaisOf } from '../model/fields.ts';
import type { Versioned } from '../model/holdings.ts';
import { citesPowerOfAttorney } from '../model/papers/attorneys.ts';
import { isTitleDoubt } from '../model/papers/titles.ts';
import { mandateAsWritten } from '../model/powers.ts';
import { caseOf } from '../model/quorum-case.ts';
import { impliedActsOf } from '../model/reading/implied-acts.ts';
import { type Company, documentOf, isInferred, type MandateRule } from '../model/schema.ts';
import { type Rewritten, rewrite, sourceOf, type Unconverted } from './rewrite.ts';

/** Returns a party's engine input, with `record` in place of the stored one. People are identified by CPF. */
export const inputOf = (
  { own, holdings }: Party,
  { powers, now }: Setting,
  record?: Company,
): QuorumInput => {
  const replaced = ({ content, version, headOffice }: Versioned): Versioned => ({
    content: content.cnpj === record?.cnpj ? record : content,
    version,
    ...(headOffice && { headOffice: replaced(headOffice) }),
  });
  const others = new Map([...holdings].map(([cnpj, holding]) => [cnpj, replaced(holding)]));
  return caseOf(
    mandateAsWritten(replaced(own), others, impliedActsOf(powers)),
    now.toISOString(),
    (id) => id,
  );
};

/** `added` has the rows in which a new set signs. */
export type PartyChanges = { party: Party; changes: SignerChanges; added: ChangedActs[] };

const notCompared: SignerChanges = { gains: [], loses: [], needsReview: [], acts: [], isWhole: false };

const compare = async (party: Party, record: Company, setting: Setting): Promise<PartyChanges> => {
  const [before, input] = [inputOf(party, setting), inputOf(party, setting, record)];
  const bounds = new Set(namesIn([before, input], ['from', 'to']).map((at) => new Date(at).toISOString()));
  const later = [...bounds].filter((at) => at > input.at).sort();
  const powers = withPowersUsed(party.own, setting.powers);
  const changes =
    (await analyse(setting.caller, 'signerChanges', { before, input, powers, later, withReviews: true })) ??
    notCompared;

  // Today a reviewer says whether "all partners" includes a sócio-administrador. Counting them adds no signers.
  const countsTitles = ({ powers: acts, amount, channel, product, from }: ChangedActs): boolean =>
    acts.every((power) => {
      const act = {
        power,
        amountCents: amount?.from ?? null,
        channel: channel ?? '',
        product: product ?? undefined,
      };
      const hasDoubt = ({ rules }: QuorumInput): boolean =>
        [power, ...impliedActsOf(powers).flatMap((one) => (one.act === power ? one.also : []))].some((as) =>
          rules.some(
            (rule) =>
              isTitleDoubt(rule) && ruleApplies(rule, { at: from ?? input.at, act: { ...act, power: as } }),
          ),
        );
      return hasDoubt(before) && !hasDoubt(input);
    });
  return { party, changes, added: changes.acts.filter((row) => row.gained.length > 0 && !countsTitles(row)) };
};

/** Takes from the attorneys in a row's new sets the acts and amounts of that row. */
const withholding = (record: Company, { gained, powers, amount, channel, product }: ChangedActs): Company => {
  const smallest = gained.filter(({ length }) => length === gained[0]?.length).flat();
  const attorneys = (record.people ?? []).filter(
    (entry) => smallest.includes(documentOf(entry)) && citesPowerOfAttorney(record, entry),
  );
  const papers = (record.instruments ?? []).filter(({ id }) =>
    attorneys.some(({ instrument }) => instrument === id),
  );

  const scope = {
    ...(amount?.from && { above: reaisOf(amount.from - 1) }),
    ...(amount?.upTo && { upTo: reaisOf(amount.upTo) }),
    ...(channel && { channels: [channel] }),
    ...(product && { products: [product] }),
  };
  const shortened = papers.filter((paper) => paper.powers && Object.keys(scope).length === 0);
  const { rules = [] } = record;
  const prohibitions = papers
    .filter((paper) => !shortened.includes(paper))
    .map(
      ({ id }, index): MandateRule => ({
        id: `vedacao-${rules.length + index + 1}`,
        power: powers,
        ...scope,
        forbid: true,
        binds: 'holders',
        instrument: id,
      }),
    );

  const instruments = record.instruments?.map((paper) =>
    shortened.includes(paper)
      ? { ...paper, powers: paper.powers?.filter((act) => !powers.includes(act)) }
      : paper,
  );
  return papers.length > 0 ? { ...record, instruments, rules: [...rules, ...prohibitions] } : record;
};

/** `record` is null if no proposal is proven to add no signers. */
export type Proposal = { record: Company | null; compared: PartyChanges[]; unconverted: Unconverted[] };

const maxRounds = 4;

const obstacles = {
  adds_signers:
    'the new rules would let other sets sign, as when a sócio-administrador starts to count as administrador, or a partner also for her holding; rewrite the rules by hand',
  too_large: 'the signers are too many to compare in full; rewrite the rules by hand',
};

/** Compares a rewritten record with the stored one for each party, and withholds what it would add. */
const verify = async (
  rewritten: Rewritten,
  parties: readonly Party[],
  setting: Setting,
  round = 1,
): Promise<Proposal> => {
  const { entry, issues } = checkEntry('companies', rewritten.record);
  if (entry?.kind !== 'companies') {
    const messages = [...new Set(issues.map(({ message }) => `the new rules would be refused: ${message}`))];
    return {
      record: null,
      compared: [],
      unconverted: messages.map((message) => ({ code: 'invalid', path: [], message })),
    };
  }

  const compared: PartyChanges[] = [];
  for (const party of parties) compared.push(await compare(party, entry.content, setting));
  const refusal = (code: keyof typeof obstacles): Proposal => ({
    record: null,
    compared,
    unconverted: [{ code, path: [], message: obstacles[code] }],
  });
  if (compared.some(({ changes }) => !changes.isWhole)) return refusal('too_large');

  const added = compared.flatMap((one) => one.added);
  if (added.length === 0) return { record: entry.content, compared, unconverted: rewritten.unconverted };

  const record = added.reduce(withholding, entry.content);
  const isStuck = record === entry.content || round === maxRounds;
  return isStuck ? refusal('adds_signers') : verify({ ...rewritten, record }, parties, setting, round + 1);
};

const differencesOf = ({ compared }: Proposal): ChangedActs[] =>
  compared.flatMap(({ changes }) => changes.acts);

/**
 * Proposes a company's record with `allow` and `require`. The proposal lets no new set sign, now or on a later day.
 * @param parties the company itself, its branches and the companies that it represents
 */
export const proposeConversion = async (
  company: Company,
  parties: readonly Party[],
  setting: Setting,
): Promise<Proposal> => {
  const rules = (company.rules ?? []).filter(isInferred);
  if (rules.length === 0) return { record: company, compared: [], unconverted: [] };

  const powers = withPowersUsed(company, setting.powers);
  const source = sourceOf(company, powers, setting.now);
  const inPerson = await verify(rewrite(source, false), parties, { ...setting, powers });
  const isExact = inPerson.record && differencesOf(inPerson).length === 0;
  if (isExact || !rules.some((rule) => citesPowerOfAttorney(company, rule))) return inPerson;

  // `delegable` also empowers future attorneys, so it is proposed only if today's need it.
  const delegable = await verify(rewrite(source, true), parties, { ...setting, powers });
  const isNeeded = JSON.stringify(differencesOf(delegable)) !== JSON.stringify(differencesOf(inPerson));
  return delegable.record && isNeeded ? delegable : inPerson;
};
