// Checks that this checkout and release 0.7.0 reach the same signing decisions on random company records, and that
// 0.7.0's certificates still verify. Decisions may differ only if a partner left, or if a person signs in two
// capacities: as a partner, and for a holding company that is also a partner.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Party } from '../../src/mandates/conversion/propose.ts';
import { loadSigningKeys } from '../../src/platform/security/signing-keys.ts';
import { verify } from '../../src/quorum/certificate/verify.ts';
import type { QuorumInput, QuorumOutput } from '../../src/quorum/contract.ts';
import { canonicalJson } from '../../src/shared/canonical-json.ts';
import { type Group, generatorOf } from '../mandates/clauses/random-company.ts';
import { groupWithDepartures } from '../mandates/clauses/random-departures.ts';
import { nameOfDocument, now } from '../mandates/records.ts';
import { acts, signersCase } from '../mandates/signers-records.ts';
import { checkout, installRelease, type Version } from './releases.ts';

type Decision = { input: QuorumInput; output: QuorumOutput };

const openRelease = async (root: string) => {
  const load = (path: string) => import(join(root, 'src', path));
  const { mandateOf } = await load('mandates/model/powers.ts');
  const { caseOf, caseFor } = await load('mandates/model/quorum-case.ts');
  const { decide } = await load('quorum/quorum.ts');
  const { signCertificate } = await load('quorum/certificate/certificate.ts');

  const decisionsOf = ({ own, holdings }: Party, seed: number): Decision[] => {
    const whole = caseOf(mandateOf(own, holdings), now, nameOfDocument);
    return acts
      .filter((_, index) => (index + seed) % 3 === 0)
      .map((act) => JSON.parse(JSON.stringify({ ...caseFor(whole, act), limit: 1_000 })))
      .map((input) => ({ input, output: decide(input) }));
  };
  return { decisionsOf, signCertificate };
};

const asParty = ({ head, holding }: Group): Party => ({
  own: { content: head, version: 1 },
  holdings: new Map(holding && [[holding.cnpj, { content: holding, version: 1 }]]),
});

const partyOf = (seed: number): Party => {
  if (seed % 5 < 2) return signersCase(seed).party;
  if (seed % 5 < 4) return asParty(generatorOf(seed).group());

  const { head, holding } = groupWithDepartures(seed);
  const people = head.people.map(({ onlyConsents: _, ...entry }) => entry);
  return asParty({ head: { ...head, people, instruments: [] }, holding });
};

const answerOf = ({ output: { verdict, coalitions } }: Decision) => ({
  verdict,
  sets: verdict === 'quorum' ? coalitions.minimal : [],
});

/**
 * Names the deliberate fix that explains why two releases accept different signers, or returns undefined if none does.
 * `quotas without a holder`: a partner with shares left, and this checkout is stricter. `two capacities`: a person may
 * sign both as a partner and for a holding company that is also a partner.
 */
const correctionFor = (
  { own, holdings }: Party,
  before: string[][],
  after: string[][],
): string | undefined => {
  const partners = (own.content.people ?? []).filter(({ role }) => role.startsWith('sóci'));
  const inTwoCapacities = partners
    .flatMap(({ cnpj = '' }) => holdings.get(cnpj)?.content.people ?? [])
    .filter(({ cpf }) => cpf && partners.some((partner) => partner.cpf === cpf));
  const gained = after.filter((set) => !before.some((old) => old.every((person) => set.includes(person))));

  if (gained.length === 0 && partners.some(({ until, weight }) => until && weight))
    return 'quotas without a holder';
  const isExplained = gained.every((set) => inTwoCapacities.some(({ name }) => set.includes(name)));
  return inTwoCapacities.length > 0 && isExplained ? 'two capacities' : undefined;
};

export const compareReleasedDecisions = async (
  version: Version,
  folder: string,
  { short }: { short?: boolean },
): Promise<void> => {
  const records = short ? 100 : 2_000;
  const [released, current] = [await openRelease(installRelease(version)), await openRelease(checkout)];
  const keys = await loadSigningKeys({ path: join(folder, 'signing-keys.json') });
  const counts: Record<string, number> = {};
  const wrong: string[] = [];

  for (let seed = 0; seed < records; seed++) {
    const party = partyOf(seed);
    const [before, after] = [released.decisionsOf(party, seed), current.decisionsOf(party, seed)];

    for (const [index, decision] of before.entries()) {
      const [old, next] = [answerOf(decision), answerOf(after[index])];
      const outcome = isDeepStrictEqual(old, next) ? 'equal' : correctionFor(party, old.sets, next.sets);
      if (outcome) counts[outcome] = (counts[outcome] ?? 0) + 1;
      else wrong.push(`seed ${seed}: ${JSON.stringify([decision.input.act, old, next])}`);
    }

    const { input, output } = before[seed % before.length];
    const facts = { orderKey: 'order', party: 'party', input: canonicalJson(input), output, evidence: [] };
    const jws = await released.signCertificate({ keys }, facts);
    assert.equal((await verify(keys, { jws, input })).status, 'verified', `seed ${seed}`);
  }

  console.log(`decisions of ${version} on ${records} records, with one certificate each:`, counts);
  assert.deepEqual(wrong.slice(0, 10), []);
  if (!short) assert.equal(Object.keys(counts).length, 3, 'the records must reach both corrections');
};
