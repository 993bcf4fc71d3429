import { spawnSync } from 'node:child_process';
import { cnpjOf, cpfOf } from '../../../sandbox/documents.ts';
import type { OrderView } from '../../../src/orders/view/view.ts';
import type { QuorumInput } from '../../../src/quorum/contract.ts';
import { decide } from '../../../src/quorum/engine/engine.ts';
import type { Random } from '../../quorum/random.ts';
import { randomCase2 } from '../../quorum/random-case-2.ts';
import { type Desk, orderOf } from './desk.ts';

export const hasPoppler = spawnSync('pdftotext', ['-v']).error === undefined;

/** The text of a PDF's pages, as poppler reads it, with line breaks as spaces. */
export const pagesOf = (pdf: Buffer): string[] =>
  spawnSync('pdftotext', ['-raw', '-', '-'], { input: pdf, encoding: 'utf8' })
    .stdout.split('\f')
    .slice(0, -1)
    .map((page) => page.replace(/\s+/g, ' '));

export const pdfOf = async (desk: Desk, orderKey: string, as?: string): Promise<Buffer> => {
  const response = await fetch(`${desk.url}/v1/orders/${orderKey}/document`, {
    headers: {
      authorization: `Bearer ${as ?? (await desk.token('CRD01', 'orders:read'))}`,
      'accept-language': 'en',
    },
  });
  if (!response.ok) throw new Error(`expected a PDF, found ${await response.text()}`);
  return Buffer.from(await response.arrayBuffer());
};

const names = ['Alice Prates', 'Beto Quadros', 'Cora Rezende', 'Dino Sabino', 'Eva Toledo', 'Fred Uchoa'];

/** Returns an order that declares its own signers and rules, built from a random version 2 quorum case. */
export const randomOrder = (random: Random) => {
  const input = randomCase2(random);
  const power = 'sign_receipt_term';
  const documentOf = (id: string): string => {
    const index = input.people.findIndex((person) => person.id === id);
    return input.people[index]?.company ? cnpjOf(`7300000${index}0001`) : cpfOf(990_000_030 + index);
  };
  const people = input.people.map(({ id, company, reservations }, index) => ({
    id,
    company,
    reservations,
    name: names[index % names.length],
  }));
  const translate = (value: unknown, key = ''): unknown => {
    if (Array.isArray(value)) return value.map((item) => translate(item, key));
    if (typeof value === 'object' && value !== null)
      return Object.fromEntries(
        Object.entries(value).map(([name, member]) => [name, translate(member, name)]),
      );
    if (typeof value !== 'string') return value;
    if (['person', 'mandatory', 'notTogether', 'for'].includes(key)) return documentOf(value);
    return { sign: power, bankline: 'web_portal' }[value] ?? value;
  };
  const { groups, rules, facts } = input;
  return orderOf('alone', {
    power,
    platform: 'web_portal',
    amountCents: Math.min(Math.max(input.act.amountCents ?? 0, 100), 1e9),
    ...(input.requester === undefined ? {} : { requestedBy: documentOf(input.requester) }),
    representatives: people
      .filter(({ company }) => !company)
      .map(({ id, name }) => ({ document: documentOf(id), name, email: 'pessoa@declarada.example' })),
    signing: [
      {
        ...(translate({ version: 2, groups, rules, facts }) as object),
        people: people.map(({ id, company, reservations }) => ({
          id: documentOf(id),
          ...(company && { name: `Holding ${id}` }),
          reservations: translate(reservations),
        })),
      },
    ],
  });
};

/**
 * Returns each party's signer combinations as sorted names, from the engine directly and independently of the
 * presentation code. `chosen` lists the CPFs that the order names as signers.
 */
export const expectedCombinations = (
  { verdict, parties }: OrderView,
  chosen?: readonly string[],
): string[][][] =>
  parties.map(({ input, people, acts = [{ input }] }) => {
    if (verdict !== 'quorum') return [];
    const person = (id: string) => people.find((one) => one.id === id);
    const sets = acts.map((act) => decide(act.input as QuorumInput).coalitions.minimal).reduce(minimalUnions);
    return sets
      .filter((set) => set.every((id) => chosen?.includes(person(id)?.document ?? '') ?? true))
      .map((set) => set.map((id) => person(id)?.name ?? '').sort())
      .sort();
  });

/** The smallest sets that include one set of each list. */
const minimalUnions = (left: string[][], right: string[][]): string[][] =>
  left
    .flatMap((one) => right.map((other) => [...new Set([...one, ...other])]))
    .sort((one, other) => one.length - other.length)
    .filter((set, at, all) => !all.slice(0, at).some((earlier) => earlier.every((id) => set.includes(id))));
