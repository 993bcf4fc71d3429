/**
 * 24,000 synthetic credit applications from 2024-01 to 2025-12, the same on every call, as CSV:
 * - `nota` predicts default; `loja` is noise with 150 values; `setor` has a few rare values
 * - `restricao` is a rare flag with a high default rate, and `vencido` is known for one applicant in twenty
 * - `dias_sem_atraso` is 9999 if the credit bureau has no record
 * - `mau_choque` is the outcome if all odds of default are 2.5 times as high from 2025 on
 */
export const syntheticPortfolio = () => {
  let state = 20_261;
  const uniform = () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return (state + 0.5) / 2 ** 32;
  };
  const sectorOdds = { comercio: 0.4, industria: -0.4 };
  const rows = Array.from({ length: 24_000 }, (_, id) => {
    const month = Math.floor(id / 1_000);
    const day = new Date(Date.UTC(2024, month, 1 + (id % 28))).toISOString().slice(0, 10);
    const skill = Math.sqrt(-2 * Math.log(uniform())) * Math.cos(2 * Math.PI * uniform());
    const flag = uniform() < 0.025 ? 1 : 0;
    const overdue = uniform() < 0.05 ? Math.round(uniform() * 1_000) : '';
    const days = uniform() < 0.02 ? 9999 : Math.round(uniform() * 720);
    const shop = `L${Math.floor(uniform() * 150)}`;
    const pick = uniform();
    const sector =
      pick < 0.003 ? `raro${id % 7}` : pick < 0.4 ? 'comercio' : pick < 0.75 ? 'servicos' : 'industria';
    const odds =
      -2.6 -
      0.9 * skill +
      3.5 * flag +
      (overdue === '' ? 0 : (overdue - 500) / 170) +
      (days === 9999 ? 2 : (360 - days) / 500) +
      (sectorOdds[sector] ?? 0);
    const draw = uniform();
    const isBad = (shift) => (draw < 1 / (1 + Math.exp(-odds - shift)) ? 1 : 0);
    return [
      id,
      day,
      Math.round(600 + 100 * skill),
      flag,
      overdue,
      days,
      shop,
      sector,
      isBad(0),
      isBad(month >= 12 ? 0.92 : 0),
    ].join();
  });
  return `id,dia,nota,restricao,vencido,dias_sem_atraso,loja,setor,mau,mau_choque\n${rows.join('\n')}\n`;
};

/**
 * Returns a model definition over the synthetic portfolio in `credito.carteira`. Each variable is given as
 * its `kind` alone, or as an object of declaration fields.
 */
export const portfolioModel = (
  name,
  variables,
  { columns = Object.keys(variables).join(', '), bad = 'mau', ...more } = {},
) => ({
  name,
  about: name,
  area: 'CRD01',
  months: 3,
  // The file has every default that its loans will ever have.
  defaultsKnownUntil: '2099-12-31',
  applications: `SELECT id AS proposta_id, dia AS data_proposta, id % 2 AS metade, ${columns} FROM credito.carteira`,
  contracts: `SELECT id AS proposta_id, dia AS data_contrato, CASE WHEN ${bad} = 1 THEN dia + 60 END AS data_inadimplencia FROM credito.carteira`,
  variables: Object.fromEntries(
    Object.entries(variables).map(([variable, fields]) => [
      variable,
      {
        reason: `Dado ${variable}`,
        source: 'cadastro',
        ...(variable === 'vencido' && { missing: 'Sem dívida vencida' }),
        ...(typeof fields === 'string' ? { kind: fields } : fields),
      },
    ]),
  ),
  groups: ['metade'],
  approve: { from: 545 },
  ...more,
});
