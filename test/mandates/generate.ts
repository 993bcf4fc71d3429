/**
 * Generates seeded random scenarios (stories) of orders, signatures and mandate changes. The reference model
 * runs alongside the generator, so that most steps concern an order that is still open.
 */
import { type Dice, diceOf, people, powers, themes } from './dice.ts';
import { approvalOf, isSound, limitsOf, ruleOf, worldFor } from './generate-companies.ts';
import { instrumentChangeOf, transferOf, wasListed } from './generate-instruments.ts';
import { afterStep, type Bank, type Order, openBank, verdictOf, worldOf } from './model-orders.ts';
import { factsIn } from './model-rules.ts';
import {
  type Change,
  type Company,
  changed,
  headOffice,
  type Request,
  type Step,
  type Story,
  Unspecified,
  type World,
} from './story.ts';

const requestOf = (dice: Dice, world: World): Request => {
  const { pick, odds, maybe } = dice;
  const requester = odds(0.8)
    ? pick('P', 'P', 'P', 'P', 'P', 'P', 'P2')
    : pick(...Object.keys(world), ...(odds(0.2) ? ['T'] : []));
  return {
    area: pick('JUR01', 'JUR01', 'JUR02'),
    parties: [
      requester,
      ...(world['Q'] && requester !== 'Q' && odds(0.7) ? [pick('Q', 'Q', 'Q', 'Q', 'Q2')] : []),
    ],
    power: pick('sign_credit_contract', 'sign_credit_contract', ...powers),
    platform: pick('bankline', 'bankline', 'mobile'),
    ...(odds(0.87)
      ? { amount: dice.often('limits', 0.8) ? 101 : pick(50, 100, 100, 100, 101, 150, 200, 301) }
      : maybe(0.25, { amount: 'open' })),
    ...maybe(0.5, { contract: pick('CCB-1', 'CCB-2') }),
    requestedBy: pick(...people, 'J'),
  };
};

const isCountedByWeight = ({ rules }: Company): boolean =>
  rules
    .flatMap(({ signers = [] }) => signers)
    .some(({ roles }) => Object.values(roles).some((count) => typeof count === 'object'));

const changeOf = (dice: Dice, bank: Bank, order: Order | undefined, step: number): Change => {
  const { pick, odds, maybe } = dice;
  const world = worldOf(bank);
  const company =
    order && odds(0.7) ? headOffice(pick(...order.request.parties)) : pick(...Object.keys(world));
  const record = world[company];
  const base = { do: 'change', company } as const;
  if (!record || odds(record.active === false ? 0.7 : 0.03))
    return { ...base, active: record?.active === false };
  const signers = order?.signatures.length ? order.signatures.map(({ who }) => who) : (order?.asked ?? []);
  const involved = record.people.filter(({ who }) => signers.includes(who));
  const grant = pick(...(involved.length > 0 && odds(0.8) ? involved : record.people));
  const { versions } = bank;
  const holders = record.people.filter(({ weight }) => weight !== undefined);
  if (holders.length > 0 && isCountedByWeight(record) && odds(0.7))
    return transferOf(dice, { company, record, grant: pick(...holders), step, versions });
  if (dice.often('instruments', 0.85) || dice.often('revocations', 1) || odds(0.1))
    return instrumentChangeOf(dice, { company, record, grant, step, versions });
  const dated = maybe(0.5, { from: -dice.key() });
  const dates = pick(
    { until: -1 },
    { until: -1 },
    { until: -1 },
    { until: 0 },
    { until: null },
    { from: 1 },
    { from: null },
    { from: -5 },
  );
  const isRare = odds(0.5);
  if (dice.often('limits', 0.7))
    return { ...base, section: 'people', edit: grant.key, set: { limits: limitsOf(dice) } };
  const kind = pick(
    'dates',
    'dates',
    'remove',
    'restrict',
    'appoint',
    'rule',
    'rule',
    ...factsIn(record.rules).flatMap(() => ['approval', 'approval']),
  );
  if (kind === 'dates') return { ...base, section: 'people', edit: grant.key, set: dates };
  if (kind === 'remove') return { ...base, section: 'people', remove: grant.key };
  if (kind === 'restrict') {
    const set = pick(
      { suspended: true },
      { upTo: 50 },
      { limits: limitsOf(dice) },
      { reservations: ['Sob consulta'] },
      { suspended: null, upTo: null, reservations: null },
    );
    return { ...base, section: 'people', edit: grant.key, set };
  }
  if (kind === 'appoint') {
    const add = { key: dice.key(), who: pick(...people), role: pick('diretor', 'procurador'), ...dated };
    return wasListed(versions, company, add)
      ? changeOf(dice, bank, order, step)
      : { ...base, section: 'people', add };
  }
  const section = kind === 'rule' ? 'rules' : 'approvals';
  const key = pick(...record[section].map((entry) => entry.key));
  if (key !== undefined && isRare)
    return odds(0.5) ? { ...base, section, remove: key } : { ...base, section, edit: key, set: dates };
  return {
    ...base,
    section,
    add: { ...(kind === 'rule' ? ruleOf(dice, record.people) : approvalOf(dice, record.rules)), ...dated },
  };
};

const undo = (bank: Bank, { and, ...last }: Change): Change => {
  if (and) return { ...undo(bank, last), and: undo(bank, and) };
  const base = { do: 'change', company: last.company } as const;
  if ('active' in last) return { ...base, active: !last.active };
  if ('add' in last) return { ...base, section: last.section, remove: last.add.key };
  if ('remove' in last) return last;
  const before = bank.versions
    .at(-2)
    ?.world[last.company]?.[last.section].find(({ key }) => key === last.edit);
  const fields: Record<string, unknown> = { ...before };
  return {
    ...last,
    set: Object.fromEntries(Object.keys(last.set).map((name) => [name, fields[name] ?? null])),
  };
};

/**
 * Generates a signing step by people who have just lost their power to sign the order. The signature is dated
 * before or after that loss.
 */
const formerSignersOf = (dice: Dice, order: Order, id: number): Step | undefined => {
  const lost = order.asked.filter((who) => !order.parties.some(({ empowered }) => empowered.includes(who)));
  if (lost.length === 0) return undefined;
  const after = dice.pick(order.id, Math.max(order.id, id - 2), id);
  return { id, do: 'sign', order: order.id, who: dice.odds(0.5) ? lost : order.asked, after };
};

const stepOf = (dice: Dice, bank: Bank, steps: Step[]): Step => {
  const { pick, odds, often } = dice;
  const id = steps.length;
  const live = bank.orders.filter(({ state }) => state !== 'failed' && state !== 'withdrawn');
  const open = live.filter(({ state }) => state === 'awaiting_signatures');
  const placed = live.at(-1)?.request;
  if (placed && often('limits', steps.at(-1)?.do === 'place' ? 0.5 : 0.85)) {
    const parties =
      odds(0.5) && worldOf(bank)['R'] ? [placed.parties[0] === 'R' ? 'P' : 'R'] : placed.parties;
    return { id, do: 'place', request: { ...placed, parties } };
  }
  if (id === 0 || odds(live.length === 0 ? 0.75 : 0.12))
    return { id, do: 'place', request: requestOf(dice, worldOf(bank)) };
  const order = open.length > 0 ? pick(...open) : undefined;
  if (order && (odds(0.06) || often('limits', 0.1))) return { id, do: 'withdraw', order: order.id };
  const isAfterChange =
    steps.at(-1)?.do === 'change' &&
    (often('revocations', 0.85) || often('instruments', 0.6) || often('capital', 0.85));
  const former = order && isAfterChange ? formerSignersOf(dice, order, id) : undefined;
  if (former) return former;
  const isEarly = steps.at(-1)?.do === 'place' && (often('revocations', 0.8) || often('capital', 0.6));
  const isSigned = steps.at(-1)?.do === 'sign' && (often('revocations', 0.8) || often('instruments', 0.6));
  if (order && !isEarly && !isSigned && odds(0.45)) {
    const wanted = order.parties.flatMap(({ combinations }) => pick(...combinations) ?? order.asked);
    const chosen = odds(0.6) ? wanted : odds(0.75) ? [pick(...order.asked)] : [pick(...people)];
    const who = [...new Set(chosen)].filter(
      (one) => odds(0.2) || !order.signatures.some((old) => old.who === one),
    );
    const after =
      odds(0.6) && !often('revocations', 0.4) ? id : pick(...steps.slice(order.id).map((step) => step.id));
    if (who.length > 0) return { id, do: 'sign', order: order.id, who, after };
  }
  const last = steps.findLast((step) => step.do === 'change');
  const change =
    last && odds(open.some((one) => verdictOf(one) !== 'quorum') || isSigned ? 0.7 : 0.15)
      ? undo(bank, last)
      : changeOf(dice, bank, order ?? pick(...live), id);
  const [before, after] = [worldOf(bank), changed(worldOf(bank), change)];
  const isUseful = JSON.stringify(before) !== JSON.stringify(after) && Object.values(after).every(isSound);
  return isUseful ? { ...change, id } : stepOf(dice, bank, steps);
};

/**
 * Generates the story for a seed, and counts the steps that were redrawn because the documentation does not
 * specify their result.
 */
export const storyOf = (seed: number): { story: Story; unspecified: number } => {
  const plainDice = diceOf(seed);
  const favoured = [
    themes[seed % themes.length],
    plainDice.pick(
      ...themes,
      'limits',
      'delegation',
      'needs',
      'needs',
      'clauses',
      'clauses',
      'holdings',
      'capital',
      'delegation',
    ),
    plainDice.odds(0.35) && plainDice.pick('instruments', 'revocations'),
  ];
  const dice: Dice = {
    ...plainDice,
    often: (theme, chance = 0.5) => plainDice.odds(favoured.includes(theme) ? chance : chance / 15),
  };
  const story: Story = {
    world: worldFor(dice),
    deceased: dice.odds(0.08) ? [dice.pick(...people)] : [],
    steps: [],
  };
  let unspecified = 0;
  let bank = openBank(story);
  for (let tries = 0; story.steps.length < 8 && tries < 16; tries += 1) {
    const step = stepOf(dice, bank, story.steps);
    try {
      bank = afterStep(bank, step);
      story.steps.push(step);
    } catch (error) {
      if (!(error instanceof Unspecified)) throw error;
      unspecified += 1;
    }
  }
  return { story, unspecified };
};
