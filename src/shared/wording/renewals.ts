/** How the advice to renew an officer's term begins. The officer follows. */
export const renewalAdvice = 'registrar a eleição ou a nomeação que renova o mandato';

export const isRenewal = (step: string): boolean => step.toLowerCase().startsWith(renewalAdvice);

const and = new Intl.ListFormat('pt-BR', { type: 'conjunction' });

/** Joins the steps of a remedy that one election settles: `… o mandato de Ana como diretor e de Rui como diretor`. */
export const withOneRenewal = (steps: readonly string[]): string[] => {
  const [first, ...others] = steps.filter(isRenewal);
  const officers = others.map((step) => step.slice(renewalAdvice.length + 1));

  return steps
    .filter((step) => step === first || !isRenewal(step))
    .map((step) => (step === first ? and.format([step, ...officers]) : step));
};
