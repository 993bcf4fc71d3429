/** DuckDB's SQL for distinct, scattered CPFs with right check digits, each with a balance of 100. */
export const customersSql = (count: number): string => {
  const withCheckDigit = (
    rows: string,
  ): string => `SELECT cpf || list_sum(list_transform(string_split(cpf, ''),
    lambda digit, n: digit::INT * (len(cpf) + 2 - n)))::INT * 10 % 11 % 10 AS cpf FROM (${rows})`;
  // The hash repeats the six digits that a mask shows, and the rank keeps those people apart.
  const bases = `SELECT lpad(((shown + row_number() OVER (PARTITION BY shown)) % 1000 * 1000000 + shown)::VARCHAR, 9, '0') AS cpf
    FROM (SELECT (hash(i) % 1000000)::BIGINT AS shown FROM range(${count}) t(i))`;

  return `SELECT cpf, 100 AS saldo FROM (${withCheckDigit(withCheckDigit(bases))})`;
};
