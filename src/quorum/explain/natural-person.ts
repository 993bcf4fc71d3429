import { pendingSummary, whoSigns } from './headline.ts';
import type { Presentation, PresentedPerson } from './presentation-schema.ts';
import type { Scene } from './scene.ts';

type Parts = Pick<Presentation, 'headline' | 'rule' | 'details' | 'people'>;

/** Who must sign with a natural person, read from the rules `own-signature` and `assisted-signature`. */
const coSigners = ({ input, rules }: Scene, holder: string) => {
  const mandatory = (id: string, among = input.rules): string[] =>
    (among.find((rule) => rule.id === id)?.alternatives?.[0]?.mandatory ?? []).filter(
      (one) => one !== holder,
    );
  // An adult's `own-signature` rule has no co-signer other than the spouse. Under curatorship that rule does
  // not exist.
  const stated = input.context?.spouse;
  const spouse = typeof stated === 'string' ? [stated] : mandatory('own-signature');
  const assisted = rules.find(({ id }) => id === 'assisted-signature');
  return {
    spouse,
    assistants: mandatory('assisted-signature', rules).filter((id) => !spouse.includes(id)),
    // A minor needs an assisting signer until the 18th birthday, so the rule has an end date; under
    // curatorship it has none.
    ground: assisted && (assisted.to == null ? ('curator' as const) : ('minor' as const)),
  };
};

/** Returns who gave `attorney` a power of attorney. `context.grantors` maps each group of attorneys to its grantor. */
const grantorsOf = ({ input }: Scene, attorney: string): string[] => {
  const held = input.groups.filter(({ members }) => members.some(({ person }) => person === attorney));
  const grantors: unknown[] = held.map(({ id }) => Reflect.get(Object(input.context?.grantors), id));
  return [...new Set(grantors.filter((grantor) => typeof grantor === 'string'))];
};

const refusal = (scene: Scene, holder: PresentedPerson | undefined): Pick<Parts, 'headline' | 'details'> => {
  const { say, party, input, output } = scene;
  if (party.person === 'unknown') return { headline: say.person.unknown, details: [] };
  if (party.person === 'deceased') return { headline: say.person.deceased, details: [] };
  if (output.verdict === 'quorum') return { headline: say.chosenNotEnough, details: [] };
  if (input.facts?.some(({ id, holds }) => holds === false && id.startsWith('declared:')))
    return { headline: say.person.unconfirmed, details: [] };
  return holder?.standing === 'eligible'
    ? {
        headline: say.person.helperMissing(
          scene.names(output.people.flatMap(({ id, status }) => (status === 'blocked' ? id : []))),
        ),
        details: [],
      }
    : {
        headline: say.person.cannotSign(holder?.name ?? say.unnamed),
        details: [say.person.needsRepresentative],
      };
};

/**
 * Presents the decision for a natural person who signs for themselves: alone, assisted, or with spousal
 * consent.
 */
export const presentNaturalPerson = (
  scene: Scene,
  { people, combinations }: Pick<Presentation, 'people' | 'combinations'>,
): Parts => {
  const { say, input, verdict, names, words } = scene;
  const [own] = input.people;
  const name = own ? scene.person(own.id) : '';
  const { spouse, assistants, ground } = coSigners(scene, own?.id ?? '');
  const ofAgeFrom = own?.reservations?.findLast((one) => one.kind === 'validity')?.from;
  const isTooYoung = scene.output.people[0]?.reasons.some(({ code }) => code === 'validity') ?? false;

  const inPerson = [own?.id, ...spouse, ...assistants];
  const isByProxy = scene.coalitions.minimal.some((set) => inPerson.some((id) => id && !set.includes(id)));
  const hasAttorneys = input.context?.grantors !== undefined;

  const describe = (person: PresentedPerson): PresentedPerson => {
    const role = (capacity: string, note: string): PresentedPerson => ({
      ...person,
      capacity,
      notes: person.standing === 'signs' ? [note] : person.notes,
    });
    const grantors = grantorsOf(scene, person.id);
    if (grantors.length > 0 && !inPerson.includes(person.id))
      return { ...person, capacity: say.person.attorney(names(grantors)) };
    if (spouse.includes(person.id)) return role(say.person.spouse, say.person.consents);
    if (person.id !== own?.id)
      return role(ground === 'curator' ? say.person.curator : say.person.assistant, say.person.assists(name));
    const notes = isTooYoung && ofAgeFrom ? [say.person.tooYoung(words.day(ofAgeFrom))] : person.notes;
    return { ...person, capacity: say.person.holder, notes };
  };
  const described = people
    .map(describe)
    .sort((one, other) => Number(other.id === own?.id) - Number(one.id === own?.id));
  const spouseRule = input.context?.realEstate ? say.person.realEstateRule : say.person.spouseRule;
  const rule = [
    ...(ground ? [ground === 'minor' ? say.person.minorRule : say.person.curatorRule] : []),
    ...(spouse.length > 0 ? [input.context?.spouseAsked ? say.person.spouseAsked : spouseRule] : []),
  ];
  const summary = {
    quorum: () =>
      hasAttorneys && isByProxy
        ? { headline: whoSigns(scene, combinations), details: [say.person.byProxy] }
        : { headline: say.person.signs(name, names(assistants), names(spouse)), details: [] },
    no_quorum: () => refusal(scene, described[0]),
    undetermined: () => ({
      ...pendingSummary(scene),
      ...(scene.output.reasons.includes('facts_missing') && { headline: say.person.toConfirm }),
    }),
  }[verdict]();
  return { ...summary, rule: rule.join(' ') || null, people: described };
};
