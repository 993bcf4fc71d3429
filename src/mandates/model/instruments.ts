import type { Company, Instrument } from './schema.ts';

/** Returns an instrument and those that it is delegated from, nearest first. Stops at a cycle. */
export const chainOf = ({ instruments = [] }: Company, id: string | undefined): Instrument[] => {
  const chain: Instrument[] = [];
  for (let next = id; next !== undefined; ) {
    const found = instruments.find((one) => one.id === next);
    if (!found || chain.includes(found)) break;
    chain.push(found);
    next = found.delegatedFrom;
  }
  return chain;
};
