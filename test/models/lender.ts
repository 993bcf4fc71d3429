import { seeded } from './applicants.ts';

export const dayOf = (month: number, day: number): string =>
  new Date(Date.UTC(2024, month, day)).toISOString().slice(0, 10);

export type Applicant = {
  readonly id: string;
  readonly month: number;
  readonly appliedOn: string;
  readonly nota: number;
  readonly canal: string;
  readonly idade: number;
  /** Null if the application was refused. */
  readonly signedOn: string | null;
  /** The day on which the loan defaults, whether or not the lender knows it yet. */
  readonly defaultsOn: string | null;
};

type Lender = {
  readonly seed: number;
  readonly months: number;
  readonly perMonth: number;
  readonly refusedBelow?: number;
};

/** A lender's applicants from January 2024 on. It refuses four in five of those whose `nota` is below `refusedBelow`. */
export const lenderApplicants = ({ seed, months, perMonth, refusedBelow = 0 }: Lender): Applicant[] => {
  const draw = seeded(seed);
  const between = (low: number, high: number): number => low + Math.floor(draw() * (high - low + 1));

  return Array.from({ length: months * perMonth }, (_, at) => {
    const [month, day, nota] = [Math.floor(at / perMonth), between(1, 28), between(300, 899)];
    const canal = draw() < 0.5 ? 'app' : 'loja';
    const signingDay = day + between(0, 9);
    const isGranted = nota >= refusedBelow || draw() < 0.2;
    const defaults = draw() < 1 / (1 + Math.exp((nota - 380) / 170 + (canal === 'app' ? -0.4 : 0.4)));

    return {
      id: `p${at}`,
      month,
      appliedOn: dayOf(month, day),
      nota,
      canal,
      idade: between(16, 80),
      signedOn: isGranted ? dayOf(month, signingDay) : null,
      defaultsOn: isGranted && defaults ? dayOf(month, signingDay + between(20, 105)) : null,
    };
  });
};
